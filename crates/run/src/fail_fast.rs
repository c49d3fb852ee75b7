//! Ends a run soon after a violation, instead of at the planned end.
//!
//! In: every event, from the recorder, in the order of its index. Out: a description of the
//! violation, as soon as a key or the transactions have no valid order. The events recorded so far
//! are a prefix of the history. An invocation is recorded before anyone can see its effect, and an
//! open operation counts as unknown. A violation in the prefix is therefore a violation in the
//! whole history. The verdict is not decided here: the run ends early, and the judge reads the
//! whole file as always.
//!
//! Judged events are forgotten at once (`checker`'s settling), so memory grows with the keys and
//! the operations open on them, not with time. Transactions stay: only all of them show that one is
//! wrong. After each look it rests nine times as long as the look took, so it uses at most a tenth
//! of a core. If too many operations are open to be forgotten, it gives up and says so.

#![expect(clippy::disallowed_types, reason = "only real runs use the thread")]

use checker::{Budget, Collector, Options};
use findings::Subject;
use histories::Event;
use std::{
    sync::mpsc::{self, Receiver, RecvTimeoutError, Sender},
    thread,
    time::{Duration, Instant},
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

/// Looks for violations in a growing history. Ends with the recorder, or when it is dropped.
#[derive(Debug)]
pub struct FailFast {
    seen: watch::Receiver<Option<String>>,
}

impl FailFast {
    /// Begins to look. The recorder sends the events to the returned sender.
    pub fn begin() -> std::io::Result<(Self, Sender<Event>)> {
        let (events, receiver) = mpsc::channel();
        let (violation_sender, seen) = watch::channel(None);
        thread::Builder::new()
            .name("fail-fast".into())
            .spawn(move || look(&receiver, &violation_sender))?;
        Ok((Self { seen }, events))
    }
}

/// Waits for a violation and describes it. Waits forever if nobody looks.
pub async fn broken(looking: Option<&FailFast>) -> String {
    if let Some(looking) = looking
        && let Ok(said) = looking.seen.clone().wait_for(Option::is_some).await
    {
        return said.clone().unwrap_or_default();
    }
    std::future::pending().await
}

fn look(events: &Receiver<Event>, violation_sender: &watch::Sender<Option<String>>) {
    let Ok(pool) = rayon::ThreadPoolBuilder::new().num_threads(1).build() else { return };
    let mut collector = collector();
    let mut next = Instant::now() + REST_MIN;
    let mut fresh = false;
    while !violation_sender.is_closed() {
        match events.recv_timeout(next.saturating_duration_since(Instant::now())) {
            Ok(event) => {
                fresh = true;
                let mut all = vec![event];
                all.extend(events.try_iter().take(AT_ONCE));
                let pushed =
                    pool.install(|| all.into_iter().try_for_each(|event| collector.push(event)));
                if pushed.is_err() {
                    // The judge will name the broken rule of histories.
                    return;
                }
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        let began = Instant::now();
        if began < next {
            continue;
        }
        if std::mem::take(&mut fresh) {
            match pool.install(|| look_at(&collector)) {
                Look::Nothing => {}
                Look::Violation(said) => {
                    // The receiver may be gone.
                    let _ = violation_sender.send(Some(said));
                    return;
                }
                Look::GivenUp => return,
            }
        }
        next = Instant::now() + REST_MIN.max(began.elapsed() * REST);
    }
}

/// The result of checking the history so far.
pub enum Look {
    Nothing,
    Violation(String),
    /// The history cannot be checked while it grows. The user has been told.
    GivenUp,
}

/// Returns an empty history that forgets what has been checked.
pub fn collector() -> Collector {
    Collector::settling(HELD_CALLS).holding_transactions()
}

/// Checks the history so far.
pub fn look_at(so_far: &Collector) -> Look {
    let reason = if so_far.is_late() {
        "an operation was recorded too far out of order"
    } else if so_far.held() > HELD_CALLS_MAX {
        "too many operations on the same keys overlap"
    } else {
        return violation(so_far).map_or(Look::Nothing, Look::Violation);
    };
    terminal::note(format_args!("--fail-fast is disabled, the verdict comes at the end: {reason}"));
    Look::GivenUp
}

/// Describes a violation in the history so far, or returns None if there is none.
fn violation(so_far: &Collector) -> Option<String> {
    let budget = Budget { configurations: CONFIGURATIONS, ..Budget::default() };
    let options = Options { budget, ..Options::default() };
    let verdict = checker::check(&so_far.clone().finish(), &options);
    let findings = judge::findings_of_operations(&verdict);
    let first = findings.iter().find(|it| it.severity.is_failure())?;
    Some(match &first.subject {
        Some(Subject::Key(key)) => format!("key {key}"),
        _ => format!("{}: {}", first.name, first.sentence),
    })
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

    #[tokio::test]
    async fn a_violation_is_seen_while_the_run_goes_and_not_before() {
        let all = events(&[
            ("invoke", "put", "\"1\""),
            ("ok", "put", "\"1\""),
            ("invoke", "get", "null"),
            ("ok", "get", "null"),
        ]);
        let mut collector = collector();
        for event in &all[..3] {
            collector.push(event.clone()).expect("taken");
        }
        assert_eq!(violation(&collector), None);
        let (looking, receiver) = FailFast::begin().expect("begun");
        for event in all {
            receiver.send(event).expect("heard");
        }
        let said = tokio::time::timeout(Duration::from_mins(1), broken(Some(&looking)));
        assert_eq!(said.await.expect("seen"), "key a");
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
        let mut collector = collector();
        for event in Reader::new(text.as_bytes()).expect("a header") {
            assert_eq!(violation(&collector), None);
            collector.push(event.expect("well-formed")).expect("taken");
        }
        let said = violation(&collector).expect("a value that nobody wrote");
        assert!(said.contains("T1 saw a = 1, which no transaction wrote"), "{said}");
    }
}
