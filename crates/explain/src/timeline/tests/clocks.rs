use super::*;
use crate::timeline::Role::{Follower, Leader, StaleLeader};
use histories::{AnswerRef, Attempt, OperationRef, OutcomeRef};

/// Store-1 is paused from 1 s to 5 s, and store-2 is elected at 3 s.
fn failover(ahead_ms: i64) -> Run {
    let mut run = Run::new();
    for (server, ms, role) in [
        ("store-1", 400_u64, "leader at term 6"),
        ("store-2", 400, "follower at term 6"),
        ("store-2", 3_000, "leader at term 7"),
        ("store-1", 5_010, "follower at term 7"),
    ] {
        run.log(server, ms.strict_add_signed(ahead_ms), &format!("became {role}"));
    }
    run.signal(1_000, "pause");
    run.signal(5_000, "resume");
    run
}

impl Run {
    fn measure(&self, ahead_ms: Option<[i64; 2]>) {
        for server in ["store-1", "store-2"] {
            let bounds = ahead_ms.map(|it| it.map(|ms| ms * 1_000_000));
            let line = json!({ "server": server, "ahead-ns": bounds });
            self.append("clock-offsets.jsonl", &format!("{line}\n"));
        }
    }

    /// Records a successful request, and returns the role of its store.
    fn serve(
        &mut self,
        request: OperationRef<'_>,
        store: u64,
        ms: [u64; 2],
    ) -> Option<crate::timeline::Role> {
        let ([begin_ns, end_ns], store) = (ms.map(|it| it * MS), Some(store));
        let attempts = [Attempt { store, region: Some(REGION), begin_ns, end_ns, error: None }];
        let (index, process) = (self.recording.operation_count() as u64, Process::Client(0));
        let done = WhatRef::Complete(request, OutcomeRef::Ok(AnswerRef::Got(None)));
        for (time_ns, what) in [(begin_ns, WhatRef::Invoke(request)), (end_ns, done)] {
            let event = EventRef { index, time_ns, process, what, error: None };
            self.recording.observe(event, &attempts);
        }
        let timeline = self.timeline();
        timeline.responder(timeline.operation(index)?, b"k")?.role
    }
}

const GET: OperationRef<'static> = OperationRef::Get { key: b"k" };
const DELETE: OperationRef<'static> = OperationRef::Delete { key: b"k" };

#[test]
fn a_measured_offset_is_subtracted_and_no_role_is_claimed_within_its_error() {
    for ahead_ms in [-300, 120, 60_000] {
        let mut run = failover(ahead_ms);
        run.measure(Some([ahead_ms - 40, ahead_ms]));
        run.measure(Some([ahead_ms, ahead_ms + 40]));
        assert_eq!(told(&run.timeline()), told(&failover(0).timeline()));
        assert_eq!(run.timeline().uncertainty_ns(), 40 * MS);
        let roles = [2_900, 2_980, 3_020, 3_100].map(|ms| run.serve(GET, 2, [ms, ms + 1]));
        assert_eq!(roles, [Some(Follower), None, None, Some(Leader)]);
        assert_eq!(run.serve(GET, 1, [4_000, 5_002]), Some(StaleLeader));
        let mut times = Vec::new();
        crate::timeline::visit_logs(&run.files(), |it| times.push(it.at_ns / MS));
        assert_eq!(times, [400, 5_010, 400, 3_000]);
    }
}

#[test]
fn logs_that_contradict_the_history_are_noticed() {
    for (ahead_ms, expected) in [
        (0, None),
        (-300, Some("by its log, store-1 acted during its pause at 4.7 s")),
        (120, Some("by its log, store-2 did not lead when it acknowledged a write at 3 s")),
    ] {
        let mut run = failover(ahead_ms);
        run.serve(DELETE, 2, [3_005, 3_010]);
        assert_eq!(run.serve(GET, 1, [4_000, 5_002]), Some(StaleLeader));
        assert_ne!(run.serve(GET, 2, [3_020, 3_021]), Some(Follower));
        assert_eq!(run.timeline().gaps().first().and_then(|it| it.split(':').next()), expected);
    }
}

#[test]
fn a_clock_that_could_not_be_read_is_not_trusted() {
    let mut run = failover(0);
    run.measure(None);
    assert_eq!(run.serve(GET, 2, [3_100, 3_101]), None);
    assert!(run.timeline().gaps()[0].contains("could not be read"));
}
