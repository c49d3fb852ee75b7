//! Compares the stated rules with what really happened in a model, and with the checker's verdicts.

mod model;

use super::{
    rules::{Breach, Rule, breaches},
    versions::Versions,
};
use crate::case::transaction_log::TransactionLog;
use checker::{Collector, Options, Validity};
use histories::{
    Answer, Committed, Event, Mode, Operation, Outcome, Process, ReadError, ReadOptions, Scan,
    Seen, Step, Transaction, What, source,
};
use model::{Bug, Model, Real};
use std::collections::BTreeSet;

fn log(events: &[Event], is_two_phase: bool) -> TransactionLog {
    let mut log = TransactionLog::default();
    log.is_two_phase = is_two_phase;
    for event in events {
        log.observe(event.borrowed(), &event.attempts);
    }
    log
}

fn validity(events: &[Event]) -> Validity {
    let mut collector = Collector::new();
    for event in events {
        collector.observe(event.borrowed()).expect("well-formed");
    }
    let options = Options { counterexamples_max: 0, ..Options::default() };
    checker::check(&collector.finish(), &options).validity
}

/// Returns true if what a breach states has happened in the model.
fn has_happened(model: &Model, it: &Breach, key: &[u8]) -> bool {
    let (own, other) = (&model.all[it.wrong], &model.all[it.other]);
    let (start, commit) = (|it: &Real| it.answer.start_ts, |it: &Real| it.answer.commit_ts);
    let commits = |it: &Real| it.request.steps.iter().any(|it| model::locks(it) && it.key() == key);
    // The times of the reads that got an older version than the writer's.
    let misses = |reader: &Real, writer: &Real| -> Vec<u64> {
        let older =
            reader.reads.iter().filter(|it| it.key == key && Some(it.version) < commit(writer));
        older.filter(|_| commits(writer)).map(|it| it.at).collect()
    };
    let saw_other = own.reads.iter().any(|it| it.key == key && Some(it.version) >= commit(other));
    let is_after = other.acknowledged.is_some_and(|at| at < own.invoked);
    let is_locking = it.read.is_some_and(|it| it.is_locking);
    let is_due = commit(other) <= if is_locking { commit(own) } else { start(own) };
    let has_missed = !misses(own, other).is_empty();
    match it.rule {
        Rule::TimestampsWentBack => {
            is_after && start(own) < start(other).max(commit(other).filter(|_| model.is_two_phase))
        }
        Rule::CommitBeforeStart => commit(own).is_some() && commit(own) <= start(own),
        Rule::StartBelowCommit => is_after && start(own) < commit(other),
        Rule::WriteConflict => {
            let overlap = start(own) < commit(other) && start(other) < commit(own);
            commits(own) && commits(other) && overlap && own.request.mode == Mode::Optimistic
        }
        Rule::CommitBelowRead => {
            commit(own) <= start(other) && misses(other, own).iter().any(|at| *at < own.prewritten)
        }
        Rule::PassedLock => is_due && misses(own, other).iter().any(|at| *at > other.prewritten),
        Rule::MissedCommit | Rule::ReadOrCommit | Rule::BrokenLock => is_due && has_missed,
        Rule::MissedAcknowledged => is_after && has_missed,
        Rule::UnplacedWrite => {
            saw_other
                && (!is_due
                    || model.all.iter().any(|it| it.is_guilty && commit(it) > commit(other))
                    || other.is_guilty)
        }
        Rule::FutureRead => !is_due && saw_other,
        Rule::AbortedRead => other.has_failed && saw_other,
        Rule::PartialCommit => {
            has_missed && (is_due || it.witness.is_some_and(|it| model.all[it].is_guilty))
        }
    }
}

#[test]
fn a_correct_history_breaks_no_rule() {
    for seed in 0..210 {
        let model = Model::run(seed, None);
        let found = breaches(&Versions::of(&log(&model.events, model.is_two_phase), true)).all;
        assert!(found.is_empty(), "seed {seed}: {found:?}");
    }
}

#[test]
fn every_stated_breach_has_happened_and_its_response_was_wrong() {
    use Rule::*;
    let mut mistakes = Vec::new();
    for (bug, expected) in [
        (Bug::ReadsPassLocks, &[PassedLock, ReadOrCommit][..]),
        (Bug::ReadsNewest, &[FutureRead]),
        (Bug::ReadsOldest, &[MissedCommit, MissedAcknowledged, PartialCommit]),
        (Bug::MaxTsIgnored, &[CommitBelowRead, ReadOrCommit]),
        (Bug::CommitTsTooHigh, &[StartBelowCommit]),
        (Bug::ConflictUnchecked, &[WriteConflict]),
        (Bug::LockForgotten, &[BrokenLock]),
        (Bug::FailsAfterCommit, &[AbortedRead]),
        (Bug::WriteLost, &[UnplacedWrite, PartialCommit]),
        (Bug::PdGoesBack, &[TimestampsWentBack, CommitBeforeStart]),
    ] {
        let mut rules = BTreeSet::new();
        for seed in 0..105 {
            let model = Model::run(seed, Some(bug));
            let log = log(&model.events, model.is_two_phase);
            let versions = Versions::of(&log, true);
            let found = breaches(&versions).all;
            if !found.is_empty() && validity(&model.events) == Validity::Valid {
                mistakes.push(format!("{bug:?}, seed {seed}: valid despite {found:?}"));
            }
            for it in found {
                rules.insert(it.rule);
                let key = it.key.map_or(&[][..], |it| versions.keys[it].name);
                // No response is at fault for a lost write.
                let is_of_lost_write = it.rule == UnplacedWrite
                    || bug == Bug::WriteLost && model.all[it.other].is_guilty;
                let mut blamed = it.alternative().into_iter().chain([it.wrong]);
                if !has_happened(&model, &it, key) {
                    mistakes.push(format!("{bug:?}, seed {seed}: false: {it:?}"));
                } else if !is_of_lost_write && !blamed.any(|it| model.all[it].is_guilty) {
                    mistakes.push(format!("{bug:?}, seed {seed}: innocent: {it:?}"));
                }
            }
        }
        let unseen = expected.iter().filter(|it| !rules.contains(it));
        mistakes.extend(unseen.map(|it| format!("{bug:?}: no seed shows {it:?}")));
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn neither_valid_histories_nor_reordered_lists_of_the_corpus_break_a_rule() {
    let corpus = concat!(env!("CARGO_MANIFEST_DIR"), "/../../histories/transactions");
    let paths = std::fs::read_dir(corpus).expect("a corpus").map(|it| it.expect("a file").path());
    let mut explained = 0;
    for path in paths.filter(|it| !it.ends_with("EXPECTED.toml")) {
        let mut events = Vec::new();
        let read = source::open(&path, ReadOptions::default()).expect("a history").visit(|it| {
            events.push(it.to_event());
            Ok::<(), ReadError>(())
        });
        read.expect("well-formed");
        let found = breaches(&Versions::of(&log(&events, false), true)).all;
        assert!(
            found.is_empty() || validity(&events) == Validity::Invalid,
            "{}: {found:?}",
            path.display()
        );
        let is_reordered = ["order-against-time.edn", "duplicate-behind-another.edn"]
            .iter()
            .any(|it| path.ends_with(it));
        assert!(!is_reordered || found.is_empty(), "{}: {found:?}", path.display());
        explained += usize::from(!found.is_empty());
    }
    assert!(explained >= 20, "{explained}");
}

#[test]
fn a_count_is_incomplete_if_scans_miss_more_keys_than_are_examined() {
    for (count, are_all) in [(100, true), (600, false)] {
        let puts = (0..count).map(|key| (Step::Write(format!("{key}").into(), "v".into()), None));
        let scan = Scan { start: Vec::new(), end: Vec::new(), limit: 0, reverse: false };
        let empty_scan = (Step::Scan(Box::new(scan)), Some(Seen::Pairs(Vec::new())));
        let mut events = Vec::new();
        for (step, seen) in puts.chain(std::iter::repeat_n(empty_scan, count)) {
            let request = Transaction { steps: vec![step], ..Transaction::default() };
            let request = Operation::Transaction(Box::new(request));
            let seen = Vec::from_iter(seen);
            let answer = Committed { start_ts: None, commit_ts: None, for_update_ts: None, seen };
            let outcome = Outcome::Ok(Answer::Committed(Box::new(answer)));
            for what in [What::Invoke(request.clone()), What::Complete(request, outcome)] {
                let index = events.len() as u64;
                let process = Process::Client(0);
                let attempts = Vec::new();
                events.push(Event { index, time_ns: index, process, what, error: None, attempts });
            }
        }
        let found = breaches(&Versions::of(&log(&events, false), true));
        let wrong: BTreeSet<usize> = found.all.iter().map(|breach| breach.wrong).collect();
        assert_eq!((found.are_all, wrong.len() == count), (are_all, are_all), "{count} scans");
    }
}
