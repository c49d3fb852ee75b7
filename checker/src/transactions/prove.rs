//! The proof of a verdict on transactions.
//!
//! In: a history that was judged without forgetting anything, and the verdict. Out: an order of all
//! starts and commits that explains what was seen, or a few transactions that have none. The crate
//! `verifier` reads it, and shares no code with this one.

use serde::Serialize;

use super::part::Part;
use super::recorded::{Fate, Recorded, Txn};
use super::versions::Versions;
use super::{
    anomaly::Clock,
    effort::Effort,
    find,
    order::{self, Demands, Order},
    precedence, sources, timestamps,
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
        Validity::Valid => order_of_all(recorded, verdict, options),
        Validity::Invalid => {
            none_of_some(recorded, verdict, options).or_else(|| unexplained_read(recorded, options))
        }
        Validity::Unknown => None,
    };
    proof.unwrap_or(TransactionsProof::Unproved(verdict.validity))
}

fn order_of_all(
    recorded: &Recorded,
    verdict: &TransactionsVerdict,
    options: &Options,
) -> Option<TransactionsProof> {
    let effort = Effort::whole(recorded, options);
    let (versions, _) = sources::versions(recorded, options, &effort);
    let proof = if verdict.real_time {
        TransactionsProof::Order
    } else {
        TransactionsProof::OrderWithoutRealTime
    };
    if timestamps::needs_placement(recorded, &versions)
        && let Some(Ok(order)) = timestamps::place(recorded, &versions, verdict.real_time)
    {
        return Some(proof(
            order.iter().map(|(_, txn, _)| recorded.all[*txn as usize].event).collect(),
        ));
    }
    let committed: Vec<u32> =
        (0..).zip(&versions.is_committed).filter(|(_, it)| **it).map(|(txn, _)| txn).collect();
    // Where several transactions may have written what was seen, only timestamps tell them apart.
    let timestamps = verdict.timestamps == Timestamps::Right;
    let has_timestamps = |txn: &u32| recorded.all[*txn as usize].fate == Fate::Committed;
    let mut commits: Vec<u64> =
        committed.iter().filter_map(|txn| recorded.all[*txn as usize].commit_ts).collect();
    commits.sort_unstable();
    let are_ordered = || commits.is_sorted_by(|a, b| a < b) && committed.iter().all(has_timestamps);
    if versions.unsure > 0 && !(timestamps && are_ordered()) {
        return None;
    }
    let demands = Demands { timestamps, ..Demands::of(options) };
    let Order::Found(next) = order::search(recorded, &versions, demands, options, &effort) else {
        return None;
    };
    let places = order::places(recorded, &versions, demands, &next)?;
    let moments = committed.into_iter().flat_map(|txn| {
        let Txn { fate, event, .. } = recorded.all[txn as usize];
        // Nobody knows what one of unknown outcome saw. It may have locked that, so it starts late.
        let is_known = fate == Fate::Committed;
        let start = if is_known { precedence::start(txn) } else { precedence::commit(txn) };
        [start, precedence::commit(txn)].map(|moment| (places[moment as usize], event))
    });
    let mut moments: Vec<(u32, u64)> = moments.collect();
    moments.sort_unstable();
    Some(proof(moments.into_iter().map(|(_, event)| event).collect()))
}

/// The smallest counterexample that is wrong even without every read of what the other
/// transactions may have written: the verifier believes no such read.
fn none_of_some(
    recorded: &Recorded,
    verdict: &TransactionsVerdict,
    options: &Options,
) -> Option<TransactionsProof> {
    let versions = Versions::of(recorded, options.real_time);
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
            Part::of(recorded, &versions, None, &txns.map(|(txn, _)| txn).collect()).recorded();
        let found = find::find(&part, options, &Effort::whole(&part, options));
        if found.anomalies.iter().any(|it| it.kind != AnomalyKind::Timestamps) {
            return Some(TransactionsProof::NoOrder(events.clone()));
        }
        // The moment of a commit without an answer is not known, and a stale read has other promises.
        let has_moments = |(number, txn): (u32, &Txn)| {
            let writes = !found.versions.accesses.writes_of(number).is_empty();
            let has_both = txn.start_ts.is_some() && (txn.commit_ts.is_some() || !writes);
            txn.fate == Fate::Committed && has_both && txn.stale_ms.is_none()
        };
        if !found.anomalies.is_empty() && (0..).zip(&part.all).all(has_moments) {
            by_timestamps.get_or_insert(events);
        }
    }
    by_timestamps.map(|events| TransactionsProof::NotInTimestampOrder(events.clone()))
}

/// A read that differs from the access to its key before it, although no transaction of the whole
/// history can have written its value in between.
fn unexplained_read(recorded: &Recorded, options: &Options) -> Option<TransactionsProof> {
    let versions = Versions::of(recorded, options.real_time);
    let violations = timestamps::place(recorded, &versions, options.real_time)?.err()?;
    // Otherwise the order of a key's accesses may be open.
    let is_read = |clock| matches!(clock, Some(Clock::Read | Clock::Changed));
    let violation = violations.first().filter(|_| violations.iter().all(|it| is_read(it.clock)))?;
    let event = |txn: &u32| recorded.all[*txn as usize].event;
    Some(TransactionsProof::UnexplainedRead(event(violation.txns.first()?)))
}
