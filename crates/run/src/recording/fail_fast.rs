//! Ends a run soon after its first failure, instead of at the planned end.
//!
//! In: every event, from the recorder, in the order of its index, and the observers' previews. Out:
//! the first failure that `judge::pipeline::prefix` finds. The events recorded so far are a prefix of the
//! history. An invocation is recorded before anyone can see its effect, and an open operation counts
//! as unknown. A violation in the prefix is therefore a violation in the whole history. The verdict
//! is not decided here: the run ends early, and the judge reads the whole file as always.
//!
//! Judged events are forgotten at once (`checker`'s settling), so memory grows with the keys and
//! the operations open on them, not with time. Transactions stay: only all of them show that one is
//! wrong. After each look it rests nine times as long as the look took, so it uses at most a tenth
//! of a core. If too many operations are open to be forgotten, it leaves them to the judge.

use crate::recording::Recording;
use checker::{Budget, Collector, HistoryVerdict, Options};
use findings::{Finding, Subject};
use histories::Event;
use judge::pipeline::prefix::Prefix;
use nemesis::awake::Instant;
use std::{
    sync::{
        Arc, Weak,
        mpsc::{Receiver, RecvTimeoutError},
    },
    time::Duration,
};
use tokio::sync::watch;

/// The shortest time between two looks.
const REST_MIN: Duration = Duration::from_secs(1);
/// The rest after a look, as a multiple of the look's duration.
const REST: u32 = 9;
/// The search budget of a look; keys that need more are left to the judge.
const CONFIGURATIONS: u64 = 100_000;
/// The number of calls held before judged ones are forgotten; few, since a look copies them.
const HELD_CALLS: usize = 1 << 15;
/// Looking ends when this many calls cannot be settled.
const HELD_CALLS_MAX: usize = 2 << 20;
/// The number of events taken from the queue at once.
const AT_ONCE: usize = 10_000;

/// Looks for failures in a growing history. Ends with the recorder, or when it is dropped.
#[derive(Debug)]
pub struct FailFast {
    seen: watch::Receiver<Option<Finding>>,
}

impl FailFast {
    /// Begins to look at the events that the recorder sends.
    pub fn begin(
        checks: Prefix,
        events: Receiver<Event>,
        recording: &Arc<Recording>,
    ) -> std::io::Result<Self> {
        let (found, seen) = watch::channel(None);
        let pool =
            rayon::ThreadPoolBuilder::new().num_threads(1).thread_name(|_| "fail-fast".into());
        // Without a handler, a panic would abort the tester with its faults active.
        let pool = pool.panic_handler(drop).build().map_err(std::io::Error::other)?;
        recording.previews.enable();
        let recording = Arc::downgrade(recording);
        pool.spawn(move || look(SoFar::new(checks), &events, &recording, &found));
        Ok(Self { seen })
    }
}

/// Waits for a failure. Waits forever if nobody looks.
pub async fn failure(looking: Option<&FailFast>) -> Finding {
    if let Some(looking) = looking
        && let Ok(found) = looking.seen.clone().wait_for(Option::is_some).await
        && let Some(found) = &*found
    {
        return found.clone();
    }
    std::future::pending().await
}

/// Records that the run stops at this failure.
pub(crate) fn note_stop(recording: &super::Recording, failure: &Finding) {
    if let Some(record) = judge::pipeline::prefix::stop_record(failure) {
        recording.note(&record);
    }
}

/// Names a failure in a line of progress.
pub fn describe(failure: &Finding) -> String {
    match &failure.subject {
        Some(Subject::Key(key)) => format!("a violation (key {key})"),
        _ if failure.check == judge::OPERATIONS => {
            format!("a violation ({}: {})", failure.name, failure.sentence)
        }
        _ => format!("a failure ({})", failure.sentence),
    }
}

fn look(
    mut so_far: SoFar,
    events: &Receiver<Event>,
    recording: &Weak<Recording>,
    found: &watch::Sender<Option<Finding>>,
) {
    let mut next = Instant::now() + REST_MIN;
    while !found.is_closed() {
        match events.recv_timeout(next - Instant::now()) {
            Ok(event) => {
                so_far.push(event);
                events.try_iter().take(AT_ONCE).for_each(|event| so_far.push(event));
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        if Instant::now() < next {
            continue;
        }
        let began = Instant::now();
        let Some(previews) = recording.upgrade().map(|it| it.previews.all()) else { return };
        let checked = so_far.check_operations();
        if let Some(failure) = so_far.checks.failure(checked, previews, so_far.latest_ns) {
            found.send_replace(Some(failure));
            return;
        }
        next = Instant::now() + REST_MIN.max(began.elapsed() * REST);
    }
}

/// The history so far.
pub struct SoFar {
    pub checks: Prefix,
    /// `None` once they cannot be checked while they grow.
    operations: Option<Collector>,
    latest_ns: u64,
}

impl SoFar {
    pub fn new(checks: Prefix) -> Self {
        let operations = Some(Collector::settling(HELD_CALLS).holding_transactions());
        Self { checks, operations, latest_ns: 0 }
    }

    pub fn push(&mut self, event: Event) {
        self.latest_ns = self.latest_ns.max(event.time_ns);
        self.checks.record(&event);
        // The judge will name the broken rule of histories.
        self.operations.take_if(|it| it.push(event).is_err());
    }

    /// The number of calls and steps that a check has to copy.
    pub fn held(&self) -> usize {
        self.operations.as_ref().map_or(0, |it| it.held() + it.held_steps())
    }

    pub fn check_operations(&mut self) -> HistoryVerdict {
        if let Some(all) = self.operations.take_if(|it| it.is_late() || it.held() > HELD_CALLS_MAX)
        {
            let reason = if all.is_late() {
                "one was recorded too far out of order"
            } else {
                "too many on the same keys overlap"
            };
            text::note(format_args!("--fail-fast no longer checks the operations: {reason}"));
        }
        let budget = Budget { configurations: CONFIGURATIONS, ..Budget::default() };
        let history = self.operations.clone().unwrap_or_default().finish();
        checker::check(&history, &Options { budget, ..Options::default() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::jsonl::Reader;

    /// Invocations and returns of one client's operations on one key.
    fn events(lines: &[(&str, &str, &str)]) -> Vec<Event> {
        let header = "{\"format\":\"jepsen-tikv history\",\"version\":1}".to_owned();
        let lines = lines.iter().enumerate().map(|(index, (kind, f, value))| {
            format!(
                "{{\"index\":{index},\"time\":{index},\"process\":0,\"type\":\"{kind}\",\"f\":\"{f}\",\"key\":\"a\",\
                 \"value\":{value}}}"
            )
        });
        let text: Vec<String> = std::iter::once(header).chain(lines).collect();
        let text = text.join("\n") + "\n";
        let reader = Reader::new(text.as_bytes()).expect("a header");
        reader.collect::<Result<_, _>>().expect("well-formed")
    }

    fn empty() -> SoFar {
        SoFar::new(Prefix::new(evidence::Header::default(), "history.jsonl".as_ref(), false))
    }

    fn violation(so_far: &mut SoFar) -> Option<String> {
        let checked = so_far.check_operations();
        so_far.checks.failure(checked, Vec::new(), 0).as_ref().map(describe)
    }

    #[test]
    fn a_violation_is_seen_while_the_run_goes_and_not_before() {
        let all = events(&[
            ("invoke", "put", "\"1\""),
            ("ok", "put", "\"1\""),
            ("invoke", "get", "null"),
            ("ok", "get", "null"),
        ]);
        let mut so_far = empty();
        for event in all {
            assert_eq!(violation(&mut so_far), None);
            so_far.push(event);
        }
        assert_eq!(violation(&mut so_far).as_deref(), Some("a violation (key a)"));
    }

    #[test]
    fn a_violation_among_transactions_is_seen() {
        let line = |index: u32, kind: &str, seen: &str| {
            format!(
                r#"{{"index":{index},"time":{index},"process":0,"type":"{kind}","f":"txn","key":null,"value":{{"mode":"optimistic","isolation":"snapshot","steps":[["r","a",{seen}]]}}}}"#
            )
        };
        let header = r#"{"format":"jepsen-tikv history","version":2}"#.to_owned();
        let text = [header, line(0, "invoke", "null"), line(1, "ok", r#""1""#), String::new()];
        let text = text.join("\n");
        let mut so_far = empty();
        for event in Reader::new(text.as_bytes()).expect("a header") {
            assert_eq!(violation(&mut so_far), None);
            so_far.push(event.expect("well-formed"));
        }
        let said = violation(&mut so_far).expect("a value that nobody wrote");
        assert!(said.contains("T1 saw a = 1, which no transaction wrote"), "{said}");
    }
}
