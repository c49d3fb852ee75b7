//! The table of evidence that shows each defect, and its lookup in verdict.json.
//!
//! In: a defect and a judgement. Out: the sentence that shows the defect, if the judgement has such
//! evidence. Evidence is a kind of finding with its participants, their times, and the fault that
//! they met, all from typed fields. A finding that another kind of defect could give as well is not
//! evidence: a stale read that is reported as a lost key is not a catch.
//!
//! *Older state* covers the checker's stale read, lost write and resurrected. The workload's other
//! reads decide by luck which of the three it is. A defect determines who wrote the newer state,
//! when, and whether it was seen.

use super::attempt::JudgedTask;
use checker::{
    AnomalyKind, CallKind, Content, Finding, FindingKind, FindingRole, OlderState, Participant,
};
use cluster::defects::Defect;
use histories::jsonl::Text;
use judge::FaultJudged;
use plan::config::Lie;

/// The fault that makes a deposed leader, or any peer with the defect follower-read, answer after
/// its resume.
const OVERLAP: &str = "pause-overlap";
/// The time after its resume within which an old leader learns that it is deposed.
const DEPOSED_WITHIN_NS: u64 = 1_000_000_000;
/// The time that ack-before-fsync may hold back writes: a second, and some for a busy machine.
const UNSYNCED_NS: u64 = 2_000_000_000;

/// The reason for evidence of transactions.
const ALONE: &str = "no process fails, so only the store's transactions can be wrong; which step of them is, no client can tell";

/// The evidence that is accepted for a defect.
#[derive(Debug, Clone, Copy)]
pub struct Accepted {
    /// A description of the evidence.
    pub evidence: &'static str,
    /// The reason why only this kind of defect gives it under its plan.
    pub reason: &'static str,
    shown: fn(&JudgedTask) -> Option<String>,
}

impl Accepted {
    /// Returns the sentence of the evidence in a judgement; `None` if there is none.
    pub fn in_judgement(&self, judgement: &JudgedTask) -> Option<String> {
        (self.shown)(judgement)
    }
}

/// Returns the evidence that shows a defect.
pub fn of(defect: Defect) -> Accepted {
    let (evidence, reason, shown): (_, _, fn(&JudgedTask) -> Option<String>) = match defect {
        Defect::StaleRead | Defect::LongLease => (
            "older state, returned after a `pause-overlap` had resumed the old leader alone; the newer write was acknowledged while that leader was paused",
            "only a leader that was deposed while it was paused lacks just these writes, and only then does it run alone",
            |judgement| served_alone(judgement, |_| true),
        ),
        Defect::FollowerRead => (
            "older state, returned by a get after a `pause-overlap` had resumed a store alone; the newer write was acknowledged while that store was paused",
            "a store that was paused answers from its own copy when it runs alone; a client cannot tell whether it took itself for the leader",
            |judgement| served_alone(judgement, |older| older.observer.call == CallKind::Get),
        ),
        Defect::AckBeforeCommit => (
            "older state over a put that was acknowledged during a `kill-followers` and that nobody ever saw",
            "a leader without followers cannot commit, so what it acknowledged was in its log alone and went with its leadership",
            |judgement| never_committed(judgement, |_, _| true),
        ),
        Defect::LostOnLeaderChange => (
            "older state over a put that was acknowledged during a `kill-followers`, that nobody ever saw, and that was invoked before the old leader was resumed",
            "it waited in the log of a leader without followers, and its acknowledgement came with the leader's deposition",
            acknowledged_by_deposition,
        ),
        Defect::AckBeforeFsync => (
            "older state after a `kill-all`, and the newer write was acknowledged within two seconds before it",
            "no leader outlives a kill of all stores, so nobody answers from old state; what is gone was not on disk, and only the last writes were not",
            unsynced,
        ),
        Defect::ApplyTwice => (
            "older state after a `kill-all`, and the newer write was acknowledged before it, at any time",
            "no leader outlives a kill of all stores, so nobody answers from old state; the older value came back with the restart",
            value_undone,
        ),
        Defect::ForgetfulSnapshot => (
            "a key that was certainly there is absent, to a get or in a scan, after `replicas` had begun; nothing deletes keys",
            "only a new replica loses whole keys, and only `replicas` makes new ones in this plan",
            |judgement| absent_after(judgement, "replicas"),
        ),
        Defect::TornMembership => (
            "older state over a write that was acknowledged after a `move-replica` had begun and that nobody saw any more, read when no store was paused or seen to stay",
            "it was acknowledged by one of two quorums that do not meet; when all stores run nobody answers from old state, so the write is gone",
            torn,
        ),
        Defect::VoteTwice => (
            "older state after a `kill-leader-last`, over an acknowledged write that nobody saw any more",
            "no leader outlives a kill of all its voters; the write is in the log of one of two leaders of one term, and the log of the other counts as equal",
            |judgement| {
                undone_by(judgement, "kill-leader-last", |older, _| {
                    !older.state.newer_seen_afterwards
                })
            },
        ),
        Defect::KeyLostInSplit => (
            "a key that was certainly there is absent, to a get or in a scan, after a `split` had begun; nothing deletes keys",
            "only a split takes keys out of a region, and no replica is made in this plan",
            |judgement| absent_after(judgement, "split"),
        ),
        Defect::MergeBeforeCatchUp => (
            "older state over a write that was acknowledged before a `merge-lagging` had ended and that nobody saw any more",
            "one store alone is killed, so the others have every write; only a merge makes a leader of a store that lacks some",
            lost_in_merge,
        ),
        Defect::ForgetfulRollback => (
            "a scan lacks twenty keys or more that were certainly there, after a `merge-rollback` had begun; nothing deletes keys",
            "no replica is made in this plan, and what a split loses lies at its bounds, so it is a few keys",
            many_absent_after_rollback,
        ),
        Defect::DeleteResurrects => (
            "a key is there after a `kill-all` although a delete had been acknowledged before it",
            "what is back is a deleted key, not an overwritten value, and it is back with the restart",
            delete_undone,
        ),
        Defect::ScanSkipsBoundary => (
            "a scan lacks keys that were certainly there, each the last one before a region's bound, and no get misses one",
            "the keys are there, only the scan does not return them, and only where it goes from region to region",
            skipped_at_bounds,
        ),
        Defect::FailedCasWrites => (
            "a dirty read of a value of which the only write is a CAS that did not swap",
            "nobody else wrote that value",
            |judgement| dirty(judgement, CallKind::Cas),
        ),
        Defect::CasRace => (
            "two CAS of two clients, open at the same time, swapped one value that was there once",
            "each answers as a correct success would; only both together contradict each other",
            two_winners,
        ),
        Defect::PutReportsFailureButApplies => (
            "a dirty read of a value of which the only write is a put that is said to have failed",
            "nobody else wrote that value",
            |judgement| dirty(judgement, CallKind::Put),
        ),
        Defect::TimestampsGoBack => (
            "a timestamp of PD that is smaller than one that had come before it was asked for, or the same",
            "PD promises that they increase, and nobody else gives any",
            |judgement| judgement.timestamps.as_ref()?.reason(),
        ),
        of_them => return of_transactions(of_them),
    };
    Accepted { evidence, reason, shown }
}

/// Returns the evidence that shows a defect of transactions.
fn of_transactions(defect: Defect) -> Accepted {
    let (evidence, shown): (_, fn(&JudgedTask) -> Option<String>) = match defect {
        Defect::ReadSkipsLock => {
            ("a lost update or read skew among transactions, without a fault", lost_or_skewed)
        }
        Defect::SecondaryCommitsEarly => (
            "read skew: a transaction saw one write of another and missed a second one, without a fault",
            |it| anomaly(it, &[AnomalyKind::ReadSkew]),
        ),
        Defect::CommittedRolledBack => {
            ("a lost update or a broken lock among transactions, without a fault", |it| {
                anomaly(it, &[AnomalyKind::LostUpdate, AnomalyKind::BrokenLock])
            })
        }
        Defect::CommitInThePast => (
            "a lost update or read skew among transactions with asynchronous or one-phase commit, without a fault",
            lost_or_skewed,
        ),
        Defect::ReadsForgotten => (
            "a lost update or a wrong timestamp among transactions with asynchronous or one-phase commit, while leaders moved",
            |it| anomaly(it, &[AnomalyKind::LostUpdate, AnomalyKind::Timestamps]),
        ),
        Defect::GarbageTooEarly => (
            "read skew: a transaction saw nothing where there had been something all the time, without a fault",
            |it| anomaly(it, &[AnomalyKind::ReadSkew]),
        ),
        Defect::ConflictUnchecked => {
            ("a lost update among optimistic transactions, without a fault", |it| {
                anomaly(it, &[AnomalyKind::LostUpdate])
            })
        }
        Defect::RollbackCommits => (
            "a lost update or read skew among transactions, some of which were abandoned in their commits",
            lost_or_skewed,
        ),
        Defect::LockLostInSplit | Defect::LockLostInSnapshot => (
            "a stale read among transactions: a write that was seen, or acknowledged, is gone without another one",
            |it| anomaly(it, &[AnomalyKind::StaleRead]),
        ),
        Defect::SafeTsIgnored => (
            "a stale read that does not see the state of its timestamp, while a replica was cut off",
            |it| anomaly(it, &[AnomalyKind::Timestamps, AnomalyKind::ReadSkew]),
        ),
        _ => unreachable!("it is no defect of transactions"),
    };
    Accepted { evidence, reason: ALONE, shown }
}

fn lost_or_skewed(judgement: &JudgedTask) -> Option<String> {
    anomaly(judgement, &[AnomalyKind::LostUpdate, AnomalyKind::ReadSkew])
}

/// Returns the evidence that shows a lie.
pub fn of_lie(lie: Lie) -> Accepted {
    let (evidence, reason, shown): (_, _, fn(&JudgedTask) -> Option<String>) = match lie {
        Lie::ForgetWrite => (
            "older state over an acknowledged put that nobody ever saw",
            "no fault is in force, so no store can have lost it: none ever got it",
            |judgement| {
                let unseen =
                    |it: &Older<'_>| !it.state.newer_seen_before && !it.state.newer_seen_afterwards;
                older(judgement).find(unseen).map(|it| it.describe())
            },
        ),
        Lie::DenyWrite => (
            "a dirty read of a value of which the only write is a put that is said to have failed",
            "nobody else wrote that value",
            |judgement| dirty(judgement, CallKind::Put),
        ),
        Lie::SwapAnswers => (
            "a read of a value that nobody ever wrote to that key",
            "values are unique, so it is another key's",
            |judgement| {
                let findings = &judgement.checked.findings;
                let phantom = findings.iter().find(|it| it.kind == FindingKind::Phantom);
                phantom.map(|it| it.sentence.clone())
            },
        ),
        Lie::StaleRead | Lie::RepeatWrite | Lie::LoseAnswer | Lie::DelayAnswer => (
            "older state than an acknowledged put that others saw",
            "no fault is in force, so no store answers from old state by itself",
            |judgement| {
                let seen =
                    |it: &Older<'_>| it.state.newer_seen_before || it.state.newer_seen_afterwards;
                older(judgement).find(seen).map(|it| it.describe())
            },
        ),
    };
    Accepted { evidence, reason, shown }
}

/// Returns the sentence of the first anomaly of these kinds among transactions.
fn anomaly(judgement: &JudgedTask, kinds: &[AnomalyKind]) -> Option<String> {
    let judged = judgement.checked.transactions.as_ref()?;
    let found = judged.anomalies.iter().find(|it| kinds.contains(&it.kind))?;
    Some(format!("{}: {}", found.kind, found.counterexample.sentence))
}

/// A finding of older state with its participants.
struct Older<'a> {
    finding: &'a Finding,
    observer: &'a Participant,
    newer: &'a Participant,
    state: OlderState,
}

impl Older<'_> {
    fn describe(&self) -> String {
        describe(self.finding)
    }
}

fn describe(finding: &Finding) -> String {
    format!("{}: {}", finding.kind, finding.sentence)
}

fn older(judgement: &JudgedTask) -> impl Iterator<Item = Older<'_>> {
    judgement.checked.findings.iter().filter_map(|finding| {
        let is_older = matches!(
            finding.kind,
            FindingKind::StaleRead | FindingKind::LostWrite | FindingKind::Resurrected
        );
        let (observer, newer) = (
            finding.participant(FindingRole::Observer)?,
            finding.participant(FindingRole::NewerWrite)?,
        );
        let state = finding.older_state.filter(|_| is_older)?;
        Some(Older { finding, observer, newer, state })
    })
}

fn faults<'a>(judgement: &'a JudgedTask, name: &'a str) -> impl Iterator<Item = &'a FaultJudged> {
    judgement.faults.iter().filter(move |fault| fault.seen.name == name && fault.seen.confirmed)
}

fn served_alone(judgement: &JudgedTask, accepts: fn(&Older<'_>) -> bool) -> Option<String> {
    let alone = |older: &Older<'_>| {
        faults(judgement, OVERLAP).any(|fault| {
            let fault = &fault.seen;
            let resumed = fault.ran_alone_ns.is_some_and(|alone_ns| {
                older.observer.finish_ns.is_some_and(|finish_ns| finish_ns >= alone_ns)
            });
            resumed
                && older.observer.invoke_ns <= fault.end_ns
                && older.newer.finish_ns.is_some_and(|finish_ns| finish_ns >= fault.begin_ns)
        })
    };
    older(judgement).find(|it| alone(it) && accepts(it)).map(|it| it.describe())
}

fn never_committed(
    judgement: &JudgedTask,
    accepts: fn(&Older<'_>, &FaultJudged) -> bool,
) -> Option<String> {
    let unseen = |older: &Older<'_>| {
        let state = older.state;
        !state.newer_seen_before
            && !state.newer_seen_afterwards
            && older.newer.call == CallKind::Put
    };
    let during = |older: &Older<'_>| {
        let Some(finish_ns) = older.newer.finish_ns else { return false };
        faults(judgement, "kill-followers").any(|fault| {
            let (begin_ns, end_ns) = (fault.seen.begin_ns, fault.seen.end_ns);
            (begin_ns..=end_ns + DEPOSED_WITHIN_NS).contains(&finish_ns) && accepts(older, fault)
        })
    };
    older(judgement).find(|it| unseen(it) && during(it)).map(|it| it.describe())
}

fn undone_by(
    judgement: &JudgedTask,
    fault: &str,
    accepts: fn(&Older<'_>, &FaultJudged) -> bool,
) -> Option<String> {
    let undone = |older: &Older<'_>| {
        let Some(finish_ns) = older.newer.finish_ns else { return false };
        faults(judgement, fault).any(|it| {
            finish_ns <= it.seen.end_ns
                && older.observer.invoke_ns >= it.seen.begin_ns
                && accepts(older, it)
        })
    };
    older(judgement).find(undone).map(|it| it.describe())
}

fn acknowledged_by_deposition(judgement: &JudgedTask) -> Option<String> {
    never_committed(judgement, |older, fault| {
        fault.seen.last_resume_ns.is_some_and(|at| older.newer.invoke_ns < at)
    })
}

fn unsynced(judgement: &JudgedTask) -> Option<String> {
    undone_by(judgement, "kill-all", |older, fault| {
        let finish_ns = older.newer.finish_ns.unwrap_or_default();
        older.newer.call != CallKind::Delete && finish_ns + UNSYNCED_NS >= fault.seen.begin_ns
    })
}

fn value_undone(judgement: &JudgedTask) -> Option<String> {
    undone_by(judgement, "kill-all", |older, _| older.newer.call != CallKind::Delete)
}

fn delete_undone(judgement: &JudgedTask) -> Option<String> {
    undone_by(judgement, "kill-all", |older, _| older.newer.call == CallKind::Delete)
}

fn lost_in_merge(judgement: &JudgedTask) -> Option<String> {
    undone_by(judgement, "merge-lagging", |older, _| {
        !older.state.newer_seen_afterwards && older.newer.call != CallKind::Delete
    })
}

fn torn(judgement: &JudgedTask) -> Option<String> {
    let gone = |older: &Older<'_>| {
        let stayed = older.finding.kind != FindingKind::StaleRead;
        let is_gone = !older.state.newer_seen_afterwards
            && (stayed || !older.finding.faults.iter().any(|name| name == OVERLAP));
        is_gone
            && older.newer.finish_ns.is_some_and(|finish_ns| {
                let before = |fault: &FaultJudged| fault.seen.begin_ns <= finish_ns;
                faults(judgement, "move-replica").any(before)
            })
    };
    older(judgement).find(gone).map(|it| it.describe())
}

fn absent_after(judgement: &JudgedTask, fault: &str) -> Option<String> {
    let begun = |at_ns: u64| faults(judgement, fault).any(|it| it.seen.begin_ns <= at_ns);
    let absent = |older: &Older<'_>| {
        older.observer.found == Some(Content::Nothing)
            && older.newer.call != CallKind::Delete
            && older.observer.finish_ns.is_some_and(begun)
    };
    if let Some(older) = older(judgement).find(absent) {
        return Some(older.describe());
    }
    let mut counts = judgement.checked.key_counts.iter();
    let lacking = counts.find(|count| !count.missing.is_empty() && begun(count.finish_ns))?;
    Some(missing(&lacking.missing))
}

fn many_absent_after_rollback(judgement: &JudgedTask) -> Option<String> {
    const MANY: usize = 20;
    let mut counts = judgement.checked.key_counts.iter();
    let lacking = counts.find(|count| {
        let begun = |it: &FaultJudged| it.seen.begin_ns <= count.finish_ns;
        count.missing.len() >= MANY && faults(judgement, "merge-rollback").any(begun)
    })?;
    Some(missing(&lacking.missing))
}

fn missing(keys: &[Text]) -> String {
    let first = keys.first().map(ToString::to_string).unwrap_or_default();
    format!("a scan lacks {} keys that were certainly there, the first is {first}", keys.len())
}

fn skipped_at_bounds(judgement: &JudgedTask) -> Option<String> {
    let bounds = &judgement.split_at;
    let last_before_a_bound = |key: &Text| {
        bounds.iter().any(|bound| {
            let between = |it: &Text| it.0 > key.0 && it.0 < bound.0;
            key.0 < bound.0 && !judgement.checked.keys.iter().any(|it| between(&it.key))
        })
    };
    // A key that a scan does not return is also reported as a read of that key.
    let of_a_scan =
        |operation: u64| judgement.checked.key_counts.iter().any(|count| count.event == operation);
    let got_nothing = older(judgement)
        .any(|it| it.observer.found == Some(Content::Nothing) && !of_a_scan(it.observer.operation));
    let lacking: Vec<_> =
        judgement.checked.key_counts.iter().filter(|count| !count.missing.is_empty()).collect();
    let all_at_bounds = lacking.iter().flat_map(|count| &count.missing).all(last_before_a_bound);
    let first = lacking.first().filter(|_| all_at_bounds && !got_nothing)?;
    Some(format!("{}, each before a region's bound", missing(&first.missing)))
}

fn dirty(judgement: &JudgedTask, call: CallKind) -> Option<String> {
    let failed = |finding: &&Finding| {
        finding.kind == FindingKind::Dirty
            && finding.participant(FindingRole::FailedWrite).is_some_and(|it| it.call == call)
    };
    judgement.checked.findings.iter().find(failed).map(describe)
}

fn two_winners(judgement: &JudgedTask) -> Option<String> {
    let raced = |finding: &&Finding| {
        let pair = finding
            .participant(FindingRole::Observer)
            .zip(finding.participant(FindingRole::OtherCas));
        pair.is_some_and(|(one, other)| {
            let swapped = |it: &Participant| it.call == CallKind::Cas && it.finish_ns.is_some();
            let before = |a: &Participant, b: &Participant| {
                a.finish_ns.is_some_and(|finish_ns| finish_ns < b.invoke_ns)
            };
            swapped(one)
                && swapped(other)
                && one.client != other.client
                && one.found == other.found
                && !before(one, other)
                && !before(other, one)
        })
    };
    let of_kind = |it: &&Finding| it.kind == FindingKind::LostUpdate;
    judgement.checked.findings.iter().filter(of_kind).find(raced).map(describe)
}

#[cfg(test)]
pub(super) mod tests;
