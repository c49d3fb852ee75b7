//! The proof of a verdict on transactions.
//!
//! In: a history that was judged without forgetting anything, and the verdict. Out: an order of all
//! starts and commits that explains what was seen, or a few transactions that have none. The crate
//! `verifier` reads it, and shares no code with this one.

use histories::Operation;
use serde::Serialize;

use super::part::Part;
use super::recorded::{Fate, Recorded, Txn, What};
use super::schedule::{NOWHERE, Schedule};
use super::versions::Versions;
use super::versions::lowering::{Absence, Lowering};
use super::versions::omitted::{Refinement, Round};
use super::{
    anomaly::Clock,
    effort::Effort,
    find,
    order::{self, Demands, Order, Searches},
    serial, sources, timestamps,
    versions::accesses::Wrote,
};
use crate::options::Options;
use crate::verdict::{AnomalyKind, Timestamps, TransactionsVerdict, Validity};

/// The most transactions of which the verifier tries every order.
const TRIED_MAX: usize = 8;

/// The proof. Transactions are named by the events that invoked them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransactionsProof {
    /// All are valid: each starts where it is named first, and commits where it is named again.
    Order(Vec<u64>),
    /// Such an order, but nobody had to see what was acknowledged before.
    OrderWithoutRealTime(Vec<u64>),
    /// They are invalid: these alone have no such order.
    NoOrder(Vec<u64>),
    /// They are invalid: these alone have none that is that of their timestamps.
    NotInTimestampOrder(Vec<u64>),
    /// They are invalid: this one read a value that differs from the last read or write of the key
    /// before its timestamp, and no transaction of unknown outcome can have written it in time.
    UnexplainedRead(u64),
    /// It takes too many to show it, or nothing was decided.
    Unproved(Validity),
}

/// Returns the proof of the verdict on a history's transactions.
pub(crate) fn prove(
    recorded: &Recorded,
    verdict: &TransactionsVerdict,
    options: &Options,
) -> TransactionsProof {
    let proof = match verdict.validity {
        // The verifier would compare the order with the timestamps.
        Validity::Valid if verdict.timestamps == Timestamps::Unused => None,
        Validity::Valid => order_of_all(recorded, options),
        Validity::Invalid => refutation(recorded, verdict, options),
        Validity::Unknown => None,
    };
    proof.unwrap_or(TransactionsProof::Unproved(verdict.validity))
}

fn order_of_all(recorded: &Recorded, options: &Options) -> Option<TransactionsProof> {
    let mut refinement = Refinement::default();
    let schedule = loop {
        let mut versions = sources::versions(recorded, &refinement.added, options.real_time);
        let schedule = schedule(recorded, &versions, options)?;
        versions.commit(&schedule);
        match refinement.check((recorded, &versions), &schedule, options.real_time) {
            Round::Confirmed => break schedule,
            Round::Again => {}
            Round::Exhausted => return None,
        }
    };
    let mut moments = Vec::new();
    for (txn, (start, commit)) in
        recorded.all.iter().zip(schedule.starts.into_iter().zip(schedule.commits))
    {
        if commit != NOWHERE {
            // Nobody knows what one of unknown outcome saw. It may have locked that, so it starts late.
            let start = if txn.fate == Fate::Committed { start } else { commit };
            moments.extend([(start, txn.event), (commit, txn.event)]);
        }
    }
    moments.sort_unstable();
    let events = moments.into_iter().map(|(_, event)| event).collect();
    Some(if options.real_time {
        TransactionsProof::Order(events)
    } else {
        TransactionsProof::OrderWithoutRealTime(events)
    })
}

/// An order of the selected reads, without ties.
fn schedule(recorded: &Recorded, versions: &Versions, options: &Options) -> Option<Schedule> {
    let timestamps = !recorded.lacks_timestamps();
    if versions.unjudged > 0 {
        return serial::run(recorded, &versions.accesses.lowering).ok().filter(|_| !timestamps);
    }
    if timestamps
        && timestamps::needs_placement(recorded, versions)
        && let Some(Ok(schedule)) = timestamps::place(recorded, versions, options.real_time)
    {
        return Some(schedule);
    }
    let demands = Demands { timestamps, ..Demands::of(options) };
    let searches = Searches { recorded, versions, options };
    match searches.of_all_reads(demands, &Effort::whole(recorded, options)) {
        Order::Found(next) => order::schedule(recorded, versions, demands, &next),
        Order::Scheduled(schedule) => Some(schedule),
        _ => None,
    }
}

fn refutation(
    recorded: &Recorded,
    verdict: &TransactionsVerdict,
    options: &Options,
) -> Option<TransactionsProof> {
    let mut versions = Versions::of(recorded, &[]);
    let omitted = omitted_reads(recorded, &versions.accesses.lowering, verdict);
    if !omitted.is_empty() {
        versions = Versions::of(recorded, &omitted);
    }
    none_of_some((recorded, &versions), verdict, options)
        .or_else(|| unexplained_read(recorded, &versions, options))
}

/// The reads of absence that the counterexamples may rest on, and that a lowering leaves out.
fn omitted_reads(
    recorded: &Recorded,
    lowering: &Lowering,
    verdict: &TransactionsVerdict,
) -> Vec<Absence> {
    let mut reads = Vec::new();
    let shown = verdict.anomalies.iter().map(|it| &it.counterexample);
    for shown in shown.filter(|it| lowering.is_abridged() && it.operations.len() <= TRIED_MAX) {
        let steps = shown.events.iter().flat_map(|event| match &event.what {
            histories::What::Invoke(Operation::Transaction(request)) => &request.steps[..],
            _ => &[],
        });
        let places: Vec<u32> =
            steps.map(|step| lowering.below(recorded, step.key()) as u32).collect();
        let txns = (0..recorded.all.len())
            .filter(|txn| shown.operations.contains(&recorded.all[*txn].event));
        for act in txns.flat_map(|txn| recorded.acts(txn)) {
            let What::Scan(scan) = act.what else { continue };
            let covered = places.iter().filter(|place| lowering.covered(scan).contains(place));
            reads.extend(covered.map(|place| (scan, *place)));
        }
    }
    reads.retain(|read| lowering.omits(recorded, *read));
    reads
}

/// The smallest counterexample that is wrong even without every read of what the other
/// transactions may have written: the verifier believes no such read.
fn none_of_some(
    (recorded, versions): (&Recorded, &Versions),
    verdict: &TransactionsVerdict,
    options: &Options,
) -> Option<TransactionsProof> {
    if versions.accesses.wrote.contains(&Wrote::Many) {
        return None;
    }
    let shown = verdict.anomalies.iter().map(|it| &it.counterexample.operations);
    let mut shown: Vec<&Vec<u64>> = shown.filter(|events| events.len() <= TRIED_MAX).collect();
    shown.sort_by_key(|events| events.len());
    let mut by_timestamps = None;
    for events in shown {
        let txns = (0..).zip(&recorded.all).filter(|(_, txn)| events.contains(&txn.event));
        let part =
            Part::of(recorded, versions, None, &txns.map(|(txn, _)| txn).collect()).recorded();
        let effort = Effort::whole(&part, options);
        let found = find::find(&part, options, &effort);
        if found.anomalies.iter().any(|it| it.kind != AnomalyKind::Timestamps) {
            return Some(TransactionsProof::NoOrder(events.clone()));
        }
        // The moment of a commit without an answer is not known, and a stale read has other promises.
        let has_moments = |(number, txn): (u32, &Txn)| {
            let writes = !found.versions.accesses.writes_of(number).is_empty();
            let has_both = txn.start_ts.is_some() && (txn.commit_ts.is_some() || !writes);
            txn.fate == Fate::Committed && has_both && txn.stale_ms.is_none()
        };
        let is_refuted = || {
            let searches = Searches { recorded: &part, versions: &found.versions, options };
            let demands = Demands { timestamps: true, ..Demands::of(options) };
            searches.of_all_reads(demands, &effort).is_refuted()
        };
        if !found.anomalies.is_empty() && ((0..).zip(&part.all).all(has_moments) || is_refuted()) {
            by_timestamps.get_or_insert(events);
        }
    }
    by_timestamps.map(|events| TransactionsProof::NotInTimestampOrder(events.clone()))
}

/// A read that differs from the access to its key before it, although no transaction of the whole
/// history can have written its value in between.
fn unexplained_read(
    recorded: &Recorded,
    versions: &Versions,
    options: &Options,
) -> Option<TransactionsProof> {
    let violations = timestamps::place(recorded, versions, options.real_time)?.err()?;
    // Otherwise the order of a key's accesses may be open.
    let is_read = |clock| matches!(clock, Some(Clock::Read | Clock::Changed));
    let violation = violations.first().filter(|_| violations.iter().all(|it| is_read(it.clock)))?;
    let event = |txn: &u32| recorded.all[*txn as usize].event;
    Some(TransactionsProof::UnexplainedRead(event(violation.txns.first()?)))
}
