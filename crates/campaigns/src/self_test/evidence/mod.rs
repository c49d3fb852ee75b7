//! The table of evidence that shows each defect, and its lookup in verdict.json.
//!
//! In: a defect and an assessment. Out: the sentence that shows the defect, if the assessment has such
//! evidence. Evidence is a kind of finding with its participants, their times, and the fault that
//! they met, all from typed fields. A finding that another kind of defect could give as well is not
//! evidence: a stale read that is reported as a lost key is not a catch.
//!
//! *Older state* covers the checker's stale read, lost write and resurrected. The workload's other
//! reads decide by luck which of the three it is. A defect determines who wrote the newer state,
//! when, and whether it was seen.

use checker::{
    AnomalyKind, CallKind, Content, Finding, FindingKind, FindingRole, OlderState, Participant,
};
use cluster_settings::defects::Defect;
use findings::{Kind, Severity};
use histories::jsonl::Text;
use judge::{Verdict, measurements::fault_effect::FaultJudged};
use plan::config::Lie;
use text::words::counted;

/// The fault that makes a deposed leader, or any peer with the defect follower-read, answer after
/// its resume.
const OVERLAP: &str = "pause-overlap";
/// The time after its resume within which an old leader learns that it is deposed.
const DEPOSED_WITHIN_NS: u64 = 1_000_000_000;
/// The time that ack-before-fsync may hold back writes: a second, and some for a busy machine.
const UNSYNCED_NS: u64 = 2_000_000_000;

/// The reason for evidence of transactions.
const ALONE: &str = "no process fails, so only the store's transaction logic can be at fault; a client cannot tell which step";

/// The evidence that is accepted for a defect.
#[derive(Debug, Clone, Copy)]
pub struct Accepted {
    /// A description of the evidence.
    pub evidence: &'static str,
    /// The reason why only this kind of defect gives it under its plan.
    pub reason: &'static str,
    shown: Shown,
}

/// Where the evidence is.
#[derive(Debug, Clone, Copy)]
enum Shown {
    /// In the clients' operations and the faults.
    By(fn(&Verdict) -> Option<String>),
    /// In an episode of interleavings with this symptom.
    Symptom(&'static str),
    /// In an exceeded bound of this check, in a run without wrong data.
    Stall(liveness::Check),
}

impl Accepted {
    /// Returns true if an unknown run can have the evidence. On an overloaded machine an exceeded
    /// bound is reported, but rightly not blamed on the cluster.
    pub(super) fn may_be_undecided(&self) -> bool {
        matches!(self.shown, Shown::Stall(_))
    }

    /// Returns the sentence of the evidence in an assessment; `None` if there is none.
    pub(crate) fn in_run(&self, judged: &Verdict) -> Option<String> {
        match self.shown {
            Shown::By(shown) => shown(judged),
            Shown::Stall(check) => only_stalled(judged, check),
            Shown::Symptom(symptom) => {
                let mut new = judged.of_kind(Kind::Episode).filter(|it| it.is_new_failure());
                new.find(|it| it.name == symptom).map(|it| format!("{symptom}: {}", it.sentence))
            }
        }
    }
}

/// Returns the evidence that shows a defect.
#[expect(clippy::too_many_lines, reason = "a table")]
pub fn of(defect: Defect) -> Accepted {
    let (evidence, reason, shown): (_, _, fn(&Verdict) -> Option<String>) = match defect {
        Defect::StaleRead | Defect::LongLease => (
            "a stale read after a paused leader was resumed; the newer write was acknowledged while that leader was paused",
            "only a leader that was deposed while paused lacks exactly these writes",
            |judged| served_when_deposed(judged, |_| true),
        ),
        Defect::FollowerRead => (
            "a stale get after `pause-overlap` resumed only one store; the newer write was acknowledged while that store was paused",
            "the resumed store runs alone and serves its local copy; a client cannot tell whether it considered itself the leader",
            |judged| served_when_deposed(judged, |older| older.observer.call == CallKind::Get),
        ),
        Defect::AckBeforeCommit => (
            "a read that misses a put that was acknowledged during `kill-followers` and never observed",
            "a leader without followers cannot commit, so the acknowledged put was only in its log and was lost with its leadership",
            |judged| never_committed(judged, |_, _| true),
        ),
        Defect::LostOnLeaderChange => (
            "a read that misses a put that was acknowledged during `kill-followers`, never observed, and invoked before the old leader was resumed",
            "the put waited in the log of a leader without followers, and was acknowledged when that leader stepped down",
            acknowledged_by_deposition,
        ),
        Defect::AckBeforeFsync => (
            "a read after `kill-all` that misses a write acknowledged within two seconds before the kill",
            "no leader survives a kill of all stores, so none serves stale state; the lost writes were not on disk, which is true only of the latest ones",
            unsynced,
        ),
        Defect::ApplyTwice => (
            "a read after `kill-all` that misses a write acknowledged at any time before the kill",
            "no leader survives a kill of all stores, so none serves stale state; the restart brought the older value back",
            value_undone,
        ),
        Defect::ForgetfulSnapshot => (
            "a get or scan misses a key that must exist, after `replicas` started; nothing deletes keys",
            "only a new replica loses entire keys, and only `replicas` creates replicas in this plan",
            |judged| absent_after(judged, "replicas"),
        ),
        Defect::TornMembership => (
            "a read that misses a write that was acknowledged after `move-replica` started and not observed again; no store was paused, or successive reads saw the older value",
            "one of two disjoint quorums acknowledged the write; no store serves stale state while all are running, so the write is lost",
            torn,
        ),
        Defect::VoteTwice => (
            "a read after `kill-leader-last` that misses an acknowledged write that was not observed again",
            "no leader survives a kill of all its voters; the write is in the log of one of two leaders of the same term, and the other's log counts as equally up to date",
            |judged| {
                undone_by(judged, "kill-leader-last", |older, _| !older.state.newer_seen_afterwards)
            },
        ),
        Defect::KeyLostInSplit => (
            "a get or scan misses a key that must exist, after `split` started; nothing deletes keys",
            "only a split moves keys out of a region, and this plan creates no replica",
            |judged| absent_after(judged, "split"),
        ),
        Defect::MergeBeforeCatchUp => (
            "a read that misses a write that was acknowledged before `merge-lagging` ended and not observed again",
            "only one store is killed, so the others have every write; only a merge can give leadership to a store that lacks some",
            lost_in_merge,
        ),
        Defect::ForgetfulRollback => (
            "a scan misses 20 or more keys that must exist, after `merge-rollback` started; nothing deletes keys",
            "this plan creates no replica, and a split loses only a few keys at its boundaries",
            many_absent_after_rollback,
        ),
        Defect::DeleteResurrects => (
            "a key exists after `kill-all` although its delete was acknowledged before the kill",
            "a deleted key reappears, not an overwritten value, and it reappears with the restart",
            delete_undone,
        ),
        Defect::ScanSkipsBoundary => (
            "a scan misses keys that must exist, each the last before a region boundary, and no get misses one",
            "the keys exist; only scans omit them, and only when crossing a region boundary",
            skipped_at_bounds,
        ),
        Defect::FailedCasWrites => (
            "a dirty read of a value written only by a CAS that did not swap",
            "no other operation wrote that value",
            |judged| dirty(judged, CallKind::Cas),
        ),
        Defect::CasRace => (
            "two concurrent CAS operations of different clients both replaced a value that was written once",
            "each response is valid in isolation; only together are they contradictory",
            two_winners,
        ),
        Defect::PutReportsFailureButApplies => (
            "a dirty read of a value written only by a put that was reported as failed",
            "no other operation wrote that value",
            |judged| dirty(judged, CallKind::Put),
        ),
        Defect::TimestampsGoBack => (
            "a PD timestamp that is not greater than one received before it was requested",
            "PD guarantees increasing timestamps and is their only source",
            |judged| judged.of_kind(Kind::Timestamps).next().map(|it| it.sentence.clone()),
        ),
        Defect::CommitWithoutMajority => (
            "a write that was sent and acknowledged while half of its region's voters were paused; no other check finds wrong data",
            "no majority can have stored the write, yet it is not lost, because every election needs a voter that has it",
            only_without_majority,
        ),
        Defect::NoFailover => {
            return Accepted {
                evidence: "a region exceeds the failover bound while its leader is paused; no check finds wrong data",
                reason: "a majority of its voters is running and connected, so it only lacks an election",
                shown: Shown::Stall(liveness::Check::Failover),
            };
        }
        Defect::StaleCas => (
            "a CAS returned a stale value, and a deposed leader served it",
            "a CAS goes through the log, so only one that skips it can succeed on a deposed leader",
            stale_cas,
        ),
        of_them => return of_transactions(of_them),
    };
    Accepted { evidence, reason, shown: Shown::By(shown) }
}

fn wrong_data(judged: &Verdict) -> impl Iterator<Item = &findings::Finding> {
    judged.findings.iter().filter(|it| it.severity == Severity::WrongData)
}

/// The checker takes a CAS that did not swap for a get, so only the explanation names it.
fn stale_cas(judged: &Verdict) -> Option<String> {
    let is_from_deposed = |it: &explain::Step| {
        it.part == explain::Part::FirstWrong
            && it.server.is_some_and(|it| it.role == Some(explain::timeline::Role::StaleLeader))
    };
    let explanations = judged.explained();
    let mut of_cas = explanations.iter().filter(|it| it.operations.contains("cas"));
    let shown = of_cas.find(|it| it.example.iter().any(is_from_deposed))?;
    Some(format!("{}: {}", shown.headline, shown.sentence))
}

fn only_without_majority(judged: &Verdict) -> Option<String> {
    let write =
        wrong_data(judged).find(|it| it.identity == "violation/write without a majority")?;
    wrong_data(judged).all(|it| it.check == write.check).then(|| write.reason())
}

fn only_stalled(judged: &Verdict, check: liveness::Check) -> Option<String> {
    let of_kind = |kind| judged.of_kind(kind).find(|it| it.name == check.name());
    let stall = of_kind(Kind::Stall).or_else(|| of_kind(Kind::DoubtfulStall))?;
    wrong_data(judged).next().is_none().then(|| stall.reason())
}

/// Returns the evidence that shows a defect of transactions.
fn of_transactions(defect: Defect) -> Accepted {
    let (evidence, shown): (_, fn(&Verdict) -> Option<String>) = match defect {
        Defect::ReadSkipsLock => {
            ("a lost update or read skew among transactions, without a fault", lost_or_skewed)
        }
        Defect::SecondaryCommitsEarly => {
            let evidence =
                "a torn commit in an interleaving: one transaction has two commit timestamps";
            return Accepted { evidence, reason: ALONE, shown: Shown::Symptom("torn commit") };
        }
        Defect::CommittedRolledBack => {
            let evidence = "a lost commit in an interleaving: an acknowledged transaction has no commit record";
            return Accepted { evidence, reason: ALONE, shown: Shown::Symptom("lost commit") };
        }
        Defect::CommitInThePast => (
            "a lost update or read skew among transactions with asynchronous or one-phase commit, without a fault",
            lost_or_skewed,
        ),
        Defect::ReadsForgotten => (
            "a lost update or a wrong timestamp among transactions with asynchronous or one-phase commit, during leader transfers",
            |it| anomaly(it, &[AnomalyKind::LostUpdate, AnomalyKind::Timestamps]),
        ),
        Defect::GarbageTooEarly => (
            "read skew: a transaction found no value for a key that always had one, without a fault",
            |it| anomaly(it, &[AnomalyKind::ReadSkew]),
        ),
        Defect::ConflictUnchecked => {
            ("a lost update among optimistic transactions, without a fault", |it| {
                anomaly(it, &[AnomalyKind::LostUpdate])
            })
        }
        Defect::RollbackCommits => (
            "a lost update or read skew among transactions, some of which were abandoned mid-commit",
            lost_or_skewed,
        ),
        Defect::LockLostInSplit | Defect::LockLostInSnapshot => (
            "a stale read among transactions: an observed or acknowledged write disappeared without being overwritten",
            |it| anomaly(it, &[AnomalyKind::StaleRead]),
        ),
        Defect::SafeTsIgnored => (
            "a stale read that does not return the state at its timestamp, while a replica was partitioned",
            |it| anomaly(it, &[AnomalyKind::Timestamps, AnomalyKind::ReadSkew]),
        ),
        _ => unreachable!("it is no defect of transactions"),
    };
    Accepted { evidence, reason: ALONE, shown: Shown::By(shown) }
}

fn lost_or_skewed(judged: &Verdict) -> Option<String> {
    anomaly(judged, &[AnomalyKind::LostUpdate, AnomalyKind::ReadSkew])
}

/// Returns the evidence that shows a lie.
pub(crate) fn of_lie(lie: Lie) -> Accepted {
    let (evidence, reason, shown): (_, _, fn(&Verdict) -> Option<String>) = match lie {
        Lie::ForgetWrite => (
            "a read that misses an acknowledged put that was never observed",
            "no fault is active, so no store can have lost the put: none received it",
            |judged| {
                let unseen =
                    |it: &Older<'_>| !it.state.newer_seen_before && !it.state.newer_seen_afterwards;
                older(judged).find(unseen).map(|it| it.describe())
            },
        ),
        Lie::DenyWrite => (
            "a dirty read of a value written only by a put that was reported as failed",
            "no other operation wrote that value",
            |judged| dirty(judged, CallKind::Put),
        ),
        Lie::SwapAnswers => (
            "a read of a value that was never written to that key",
            "values are unique, so it belongs to another key",
            |judged| {
                let findings = &judged.checked.findings;
                let phantom = findings.iter().find(|it| it.kind == FindingKind::Phantom);
                phantom.map(|it| it.sentence.clone())
            },
        ),
        Lie::StaleRead | Lie::RepeatWrite | Lie::LoseAnswer | Lie::DelayAnswer => (
            "a read that misses an acknowledged put that other reads observed",
            "no fault is active, so no store serves stale state on its own",
            |judged| {
                let seen =
                    |it: &Older<'_>| it.state.newer_seen_before || it.state.newer_seen_afterwards;
                older(judged).find(seen).map(|it| it.describe())
            },
        ),
    };
    Accepted { evidence, reason, shown: Shown::By(shown) }
}

/// Returns the sentence of the first anomaly of these kinds among transactions.
fn anomaly(judged: &Verdict, kinds: &[AnomalyKind]) -> Option<String> {
    let judged = judged.checked.transactions.as_ref()?;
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

fn older(judged: &Verdict) -> impl Iterator<Item = Older<'_>> {
    judged.checked.findings.iter().filter_map(|finding| {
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

fn faults<'a>(judged: &'a Verdict, name: &'a str) -> impl Iterator<Item = &'a FaultJudged> {
    judged
        .nemesis
        .faults
        .iter()
        .filter(move |fault| fault.seen.name == name && fault.seen.confirmed)
}

fn served_when_deposed(judged: &Verdict, accepts: fn(&Older<'_>) -> bool) -> Option<String> {
    let alone = |older: &Older<'_>| {
        faults(judged, OVERLAP).chain(faults(judged, "pause-leader")).any(|fault| {
            let fault = &fault.seen;
            let resumed = fault.ran_alone_ns.or(fault.last_resume_ns).is_some_and(|alone_ns| {
                older.observer.finish_ns.is_some_and(|finish_ns| finish_ns >= alone_ns)
            });
            resumed
                && older.observer.invoke_ns <= fault.settled_ns()
                && older.newer.finish_ns.is_some_and(|finish_ns| finish_ns >= fault.begin_ns)
        })
    };
    older(judged).find(|it| alone(it) && accepts(it)).map(|it| it.describe())
}

fn never_committed(
    judged: &Verdict,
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
        faults(judged, "kill-followers").any(|fault| {
            let (begin_ns, end_ns) = (fault.seen.begin_ns, fault.seen.settled_ns());
            (begin_ns..=end_ns + DEPOSED_WITHIN_NS).contains(&finish_ns) && accepts(older, fault)
        })
    };
    older(judged).find(|it| unseen(it) && during(it)).map(|it| it.describe())
}

fn undone_by(
    judged: &Verdict,
    fault: &str,
    accepts: fn(&Older<'_>, &FaultJudged) -> bool,
) -> Option<String> {
    let undone = |older: &Older<'_>| {
        let Some(finish_ns) = older.newer.finish_ns else { return false };
        faults(judged, fault).any(|it| {
            finish_ns <= it.seen.settled_ns()
                && older.observer.invoke_ns >= it.seen.begin_ns
                && accepts(older, it)
        })
    };
    older(judged).find(undone).map(|it| it.describe())
}

fn acknowledged_by_deposition(judged: &Verdict) -> Option<String> {
    never_committed(judged, |older, fault| {
        fault.seen.last_resume_ns.is_some_and(|at| older.newer.invoke_ns < at)
    })
}

fn unsynced(judged: &Verdict) -> Option<String> {
    undone_by(judged, "kill-all", |older, fault| {
        let finish_ns = older.newer.finish_ns.unwrap_or_default();
        older.newer.call != CallKind::Delete && finish_ns + UNSYNCED_NS >= fault.seen.begin_ns
    })
}

fn value_undone(judged: &Verdict) -> Option<String> {
    undone_by(judged, "kill-all", |older, _| older.newer.call != CallKind::Delete)
}

fn delete_undone(judged: &Verdict) -> Option<String> {
    undone_by(judged, "kill-all", |older, _| older.newer.call == CallKind::Delete)
}

fn lost_in_merge(judged: &Verdict) -> Option<String> {
    undone_by(judged, "merge-lagging", |older, _| {
        !older.state.newer_seen_afterwards && older.newer.call != CallKind::Delete
    })
}

fn torn(judged: &Verdict) -> Option<String> {
    let gone = |older: &Older<'_>| {
        let stayed = older.state.stayed || older.finding.kind != FindingKind::StaleRead;
        let is_gone = !older.state.newer_seen_afterwards
            && (stayed || !older.finding.faults.iter().any(|name| name == OVERLAP));
        is_gone
            && older.newer.finish_ns.is_some_and(|finish_ns| {
                let before = |fault: &FaultJudged| fault.seen.begin_ns <= finish_ns;
                faults(judged, "move-replica").any(before)
            })
    };
    older(judged).find(gone).map(|it| it.describe())
}

fn absent_after(judged: &Verdict, fault: &str) -> Option<String> {
    let begun = |at_ns: u64| faults(judged, fault).any(|it| it.seen.begin_ns <= at_ns);
    let absent = |older: &Older<'_>| {
        older.observer.found == Some(Content::Nothing)
            && older.newer.call != CallKind::Delete
            && older.observer.finish_ns.is_some_and(begun)
    };
    if let Some(older) = older(judged).find(absent) {
        return Some(older.describe());
    }
    let mut counts = judged.checked.key_counts.iter();
    let lacking = counts.find(|count| !count.missing.is_empty() && begun(count.finish_ns))?;
    Some(missing(lacking))
}

fn many_absent_after_rollback(judged: &Verdict) -> Option<String> {
    const MANY: u64 = 20;
    let mut counts = judged.checked.key_counts.iter();
    let lacking = counts.find(|count| {
        let begun = |it: &FaultJudged| it.seen.begin_ns <= count.finish_ns;
        count.missing_count() >= MANY && faults(judged, "merge-rollback").any(begun)
    })?;
    Some(missing(lacking))
}

fn missing(scan: &checker::KeyCount) -> String {
    let first = scan.missing.first().map_or_default(ToString::to_string);
    let keys = counted(scan.missing_count(), "key");
    format!("a scan misses {keys} that must exist, starting with {first}")
}

fn skipped_at_bounds(judged: &Verdict) -> Option<String> {
    let bounds = &judged.setup.split_at;
    let last_before_a_bound = |key: &Text| {
        bounds.iter().any(|bound| {
            let between = |it: &Text| it.0 > key.0 && it.0 < bound.0;
            key.0 < bound.0 && !judged.checked.keys.iter().any(|it| between(&it.key))
        })
    };
    // A key that a scan does not return is also reported as a read of that key.
    let of_a_scan =
        |operation: u64| judged.checked.key_counts.iter().any(|count| count.event == operation);
    let got_nothing = older(judged)
        .any(|it| it.observer.found == Some(Content::Nothing) && !of_a_scan(it.observer.operation));
    let lacking: Vec<_> =
        judged.checked.key_counts.iter().filter(|count| !count.missing.is_empty()).collect();
    let all_at_bounds = lacking.iter().flat_map(|count| &count.missing).all(last_before_a_bound);
    let first = lacking.first().filter(|_| all_at_bounds && !got_nothing)?;
    Some(format!("{}, each before a region boundary", missing(first)))
}

fn dirty(judged: &Verdict, call: CallKind) -> Option<String> {
    let failed = |finding: &&Finding| {
        finding.kind == FindingKind::Dirty
            && finding.participant(FindingRole::FailedWrite).is_some_and(|it| it.call == call)
    };
    judged.checked.findings.iter().find(failed).map(describe)
}

fn two_winners(judged: &Verdict) -> Option<String> {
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
    judged.checked.findings.iter().filter(of_kind).find(raced).map(describe)
}

#[cfg(test)]
pub(super) mod tests;
