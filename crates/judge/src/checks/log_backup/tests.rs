//! Checkpoints above a commit: with it in the storage, without it, and with the signs of known bugs.

use super::{AFTER_PAUSE, EARLY_CHECKPOINT, FAILED_UPLOAD, NAME, REUSED_NAME};
use crate::{
    RunVerdict::{Unknown, Valid},
    checks::tests::samples::{Run, Sample, nemesis, pair, pause, traffic},
};
use findings::{Requested, Status, Topic};
use serde_json::{Value, json};

/// A write of `log/KEY` that commits at `ts`, and began just before.
fn write(at_s: u64, key: &str, ts: u64) -> Vec<Value> {
    let steps = json!([["w", format!("log/{key}"), ts.to_string()]]);
    let invoked = json!({ "mode": "optimistic", "isolation": "snapshot", "steps": steps });
    let mut done = invoked.clone();
    (done["start_ts"], done["commit_ts"]) = ((ts - 1).into(), ts.into());
    pair(at_s, &(700 + at_s).into(), "txn", &Value::Null, [invoked, done])
}

/// Store 1 uploads these commits, and reports a checkpoint for the keys `log/a` to `log/l`.
fn flush(at_s: u64, checkpoint: u64, commits: &[(&str, u64)]) -> Vec<Value> {
    let commits: Vec<_> =
        commits.iter().map(|(key, ts)| json!([format!("log/{key}"), ts])).collect();
    let checkpoint =
        json!({ "store": 1, "region": 2, "start": "log/a", "end": "log/m", "ts": checkpoint });
    let uploaders = Vec::from_iter((!commits.is_empty()).then_some(1));
    nemesis(
        at_s,
        NAME,
        json!({ "checkpoints": [checkpoint], "uploaders": uploaders, "commits": commits }),
    )
}

fn with(mut flush: Vec<Value>, field: &str, value: Value) -> Vec<Value> {
    flush[1]["value"][field] = value;
    flush
}

fn outage(at_s: u64) -> Vec<Value> {
    with(flush(at_s, 0, &[]), "after-outage", true.into())
}

fn run(events: &[&[Value]]) -> Run {
    Run::new(json!({ NAME: true }), &[&traffic()]).with(&events.concat())
}

/// The cause of each gap that a run reports.
fn causes(run: &Run) -> Vec<Option<String>> {
    let findings = run.assess().findings.into_iter();
    findings.filter(|it| it.check == NAME && it.severity.is_failure()).map(|it| it.known).collect()
}

pub(crate) fn sample() -> Sample {
    Sample {
        check: NAME,
        complete: Run::new(
            json!({ NAME: true }),
            &[&write(76, "a", 910), &flush(77, 920, &[("a", 910)])],
        ),
        others: traffic(),
        violation: [write(78, "b", 930), flush(79, 940, &[])].concat(),
    }
}

/// The upload of `a` fails. Its repetition gets a checkpoint above the later commit of `b`.
pub(crate) fn failed_upload() -> Run {
    run(&[&write(2, "a", 10), &outage(3), &write(4, "b", 20), &flush(5, 30, &[("a", 10)])])
}

/// A task backs up `a` and stops. After a commit of `b`, the next one uploads these.
fn restarted(uploads: &[(&str, u64)]) -> Run {
    let of_new_task = with(flush(5, 30, uploads), "new-task", true.into());
    run(&[&write(2, "a", 10), &flush(3, 11, &[("a", 10)]), &write(4, "b", 20), &of_new_task])
}

/// A new task skips what the one before it had backed up.
pub(crate) fn reused_name() -> Run {
    restarted(&[("b", 20)])
}

/// The task resumes at timestamp 20 without the commit of `a`, and gets this checkpoint.
pub(crate) fn resumed(checkpoint: u64) -> Run {
    run(&[&write(2, "a", 10), &with(flush(5, checkpoint, &[]), "resumed-ts", 20.into())])
}

#[test]
fn a_pause_explains_only_a_checkpoint_from_before_the_task_resumed() {
    assert_eq!(causes(&resumed(15)), [Some(AFTER_PAUSE.to_owned())]);
    assert_eq!(causes(&resumed(25)), [None]);
}

#[test]
fn a_new_task_must_back_up_everything_and_only_skipping_the_old_commits_is_known() {
    assert_eq!(restarted(&[("a", 10), ("b", 20)]).assess().result(), Valid);
    assert_eq!(causes(&reused_name()), [Some(REUSED_NAME.to_owned())]);
    assert_eq!(causes(&restarted(&[("a", 10)])), [None]);
}

#[test]
fn a_commit_must_be_stored_when_the_first_checkpoint_of_its_region_passes_it() {
    let (commit, stored) = (write(2, "a", 10), [("a", 10)]);
    let acknowledged_late = {
        let mut events = commit.clone();
        events[1]["time"] = 9_000_000_000_u64.into();
        events
    };
    for (case, events, gaps) in [
        ("in time", [commit.clone(), flush(3, 10, &[]), flush(4, 11, &stored)], 0),
        ("earlier", [commit.clone(), flush(3, 5, &stored), flush(4, 11, &[])], 0),
        ("too late", [commit.clone(), flush(3, 11, &[]), flush(4, 12, &stored)], 1),
        ("another version", [commit, flush(3, 11, &[("a", 9)]), Vec::new()], 1),
        (
            "unacknowledged",
            [acknowledged_late.clone(), flush(3, 11, &stored), flush(4, 12, &[])],
            0,
        ),
        ("that, too late", [acknowledged_late, flush(3, 11, &[]), flush(4, 12, &stored)], 1),
    ] {
        let run = run(&[&events.concat()]);
        assert_eq!(causes(&run), vec![None; gaps], "{case}");
        assert_eq!(run.assess().result() == Valid, gaps == 0, "{case}");
    }
}

#[test]
fn a_gap_fails_the_read_path_of_the_log_and_no_other() {
    let passed = |path| Requested::new(Topic::ReadPath, path, Status::Passed, "");
    let goals = super::with_failed_path(vec![passed("backup"), passed(NAME)]);
    assert_eq!([goals[0].result, goals[1].result], [Status::Passed, Status::Failed]);
}

#[test]
fn a_run_is_unknown_if_no_checkpoint_passed_a_commit() {
    let of_another_region = run(&[&write(2, "z", 10), &flush(3, 11, &[])]);
    assert_eq!(of_another_region.assess().result(), Unknown);
}

#[test]
fn a_failed_upload_explains_only_the_commits_that_wait_for_the_next_one() {
    let known = [Some(FAILED_UPLOAD.to_owned())];
    let next =
        |commits: &[_]| failed_upload().with(&write(6, "c", 40)).with(&flush(8, 50, commits));
    assert_eq!(causes(&failed_upload()), known);
    assert_eq!(causes(&next(&[("b", 20), ("c", 40)])), known);
    assert_eq!(causes(&next(&[("c", 40)])), [None], "the store has dropped it");
    assert_eq!(causes(&next(&[("c", 40)]).with(&pause(6, 7))), known, "a fault may have");
    assert_eq!(causes(&next(&[("b", 20)])), [None, known[0].clone()], "a gap after its recovery");
}

#[test]
fn a_flushed_lock_explains_only_the_commit_of_its_own_transaction() {
    for (key, start_ts, known) in [("log/a", 9, true), ("log/a", 8, false), ("log/b", 9, false)] {
        let flush = with(flush(3, 11, &[]), "flushed-locks", json!([[key, start_ts]]));
        let expected = known.then(|| EARLY_CHECKPOINT.to_owned());
        assert_eq!(causes(&run(&[&write(2, "a", 10), &flush])), [expected], "{key} {start_ts}");
    }
}
