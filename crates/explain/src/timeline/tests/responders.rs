use super::*;
use crate::timeline::Role::{self, Follower, Leader, StaleLeader};
use histories::{AnswerRef, Attempt, OperationRef, OutcomeRef};

impl Run {
    /// Records a get, and returns the store and role that respond to it.
    fn get(
        &mut self,
        client: u64,
        ms: [u64; 2],
        error: Option<&str>,
        attempts: &[Attempt],
    ) -> (u64, Role) {
        let (get, process) = (OperationRef::Get { key: b"k" }, Process::Client(client));
        let outcome = error.map_or(OutcomeRef::Ok(AnswerRef::Got(None)), |_| OutcomeRef::Fail);
        let index = self.recording.operation_count() as u64;
        for (ms, what) in [(ms[0], WhatRef::Invoke(get)), (ms[1], WhatRef::Complete(get, outcome))]
        {
            let event = EventRef { index, time_ns: ms * MS, process, what, error };
            self.recording.observe(event, attempts);
        }
        let timeline = self.timeline();
        let found =
            timeline.responder(timeline.operation(index).expect("kept"), b"k").expect("one");
        assert_eq!(found.inferred, attempts.is_empty());
        (found.store, found.role.expect("a role"))
    }
}

/// Store-1 is down from 1 s to 5 s, and store-2 is elected at 3 s.
fn failover(down: &str, up: &str) -> Run {
    let mut run = Run::new();
    run.log("store-1", 0, "became leader at term 6");
    run.signal(1_000, down);
    run.log("store-2", 3_000, "became leader at term 7");
    run.sample(3_500, 2);
    run.signal(5_000, up);
    run.log("store-1", 5_010, "became follower at term 7");
    run
}

#[test]
fn requests_around_a_pause_go_to_the_old_or_the_new_leader() {
    let mut run = failover("pause", "resume");
    for (case, client, ms, error, expected) in [
        ("before the pause", 0, [500, 502], None, (1, Leader)),
        ("timed out", 0, [1_500, 3_500], Some("no response"), (1, Leader)),
        ("during the pause", 0, [4_000, 4_002], None, (2, Leader)),
        ("across the resume, without waiting", 0, [4_999, 5_001], None, (2, Leader)),
        ("waited", 1, [2_000, 5_001], None, (1, StaleLeader)),
        ("waited, and arrived after the step-down", 2, [4_500, 5_014], None, (1, StaleLeader)),
        ("next of the client that waited", 1, [5_002, 5_003], None, (1, StaleLeader)),
        ("next of another client", 0, [5_002, 5_003], None, (2, Leader)),
        ("rejected", 1, [5_020, 5_021], Some("NotLeader"), (1, Follower)),
        ("after the step-down", 2, [5_030, 5_031], None, (2, Leader)),
    ] {
        assert_eq!(run.get(client, ms, error, &[]), expected, "{case}");
    }
}

#[test]
fn a_recorded_store_overrides_inference() {
    let (begin_ns, end_ns) = (6_000 * MS, 6_001 * MS);
    let attempt = Attempt { store: Some(1), region: Some(REGION), begin_ns, end_ns, error: None };
    assert_eq!(failover("pause", "resume").get(0, [6_000, 6_001], None, &[attempt]), (1, Follower));
}

#[test]
fn a_kill_ends_leadership() {
    let mut run = failover("kill", "start");
    assert_eq!(run.get(0, [2_000, 5_001], None, &[]), (2, Leader));
    let timeline = run.timeline();
    let state =
        |ms| (timeline.is_down(1, ms * MS), timeline.role(1, REGION, ms * MS).map(|it| it.0));
    let expected = [(false, Some(Leader)), (true, None), (false, Some(Follower))];
    assert_eq!([999, 1_000, 5_001].map(state), expected);
}

#[test]
fn samples_stand_in_for_missing_logs() {
    let mut run = failover("pause", "resume");
    std::fs::remove_dir_all(run.folder.path().join("logs")).expect("removed");
    assert_eq!(run.get(0, [2_000, 5_001], None, &[]), (1, StaleLeader));
    let expected = [
        "1000 store-1 was paused",
        "3500 store-2 was elected?",
        "5000 store-1 was resumed",
        "5000 store-1 stepped down?",
    ];
    assert_eq!(told(&run.timeline()), expected);
    assert_eq!(run.timeline().gaps(), ["the stores' logs are missing"]);
}
