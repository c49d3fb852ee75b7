//! The proof of a verdict on transactions.
//!
//! In: a history that was judged without forgetting anything, and the verdict. Out: an order of all
//! starts and commits that explains what was seen, or a few transactions that have none. The crate
//! `verifier` reads it, and shares no code with this one.

use serde::Serialize;

use super::Effort;
use super::accesses::Wrote;
use super::order::{self, Demands, Order};
use super::recorded::{Fate, Recorded, Txn, What};
use super::versions::Versions;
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
        Validity::Invalid => none_of_some(recorded, verdict),
        Validity::Unknown => None,
    };
    proof.unwrap_or(TransactionsProof::Unproved(verdict.validity))
}

fn order_of_all(
    recorded: &Recorded,
    verdict: &TransactionsVerdict,
    options: &Options,
) -> Option<TransactionsProof> {
    let versions = Versions::of(recorded);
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
    let demands = Demands { real_time: verdict.real_time, timestamps };
    let search = |budget: &_| order::find(recorded, &versions, demands, budget);
    let Order::Found(graph) = Effort::whole(options).lend(search) else { return None };
    let places = graph.order(|_| 0).ok()?;
    let moments = committed.into_iter().flat_map(|txn| {
        let Txn { fate, event, .. } = recorded.all[txn as usize];
        // Nobody knows what one of unknown outcome saw. It may have locked that, so it starts late.
        let is_known = fate == Fate::Committed;
        let start = if is_known { order::start(txn) } else { order::commit(txn) };
        [start, order::commit(txn)].map(|moment| (places[moment as usize], event))
    });
    let mut moments: Vec<(u32, u64)> = moments.collect();
    moments.sort_unstable();
    let events = moments.into_iter().map(|(_, event)| event).collect();
    Some(if verdict.real_time {
        TransactionsProof::Order(events)
    } else {
        TransactionsProof::OrderWithoutRealTime(events)
    })
}

fn none_of_some(recorded: &Recorded, verdict: &TransactionsVerdict) -> Option<TransactionsProof> {
    // The verifier believes no read of what others may have written, too.
    let accesses = Versions::of(recorded).accesses;
    if accesses.wrote.contains(&Wrote::Many) || accesses.deleted.contains(&true) {
        return None;
    }
    let few = |events: &&Vec<u64>| events.len() <= TRIED_MAX;
    let shown = |is_clock: bool| {
        let anomalies = verdict.anomalies.iter();
        let anomalies =
            anomalies.filter(move |it| (it.kind == AnomalyKind::Timestamps) == is_clock);
        anomalies.map(|it| &it.counterexample.operations).filter(few).min_by_key(|it| it.len())
    };
    if let Some(events) = shown(false) {
        return Some(TransactionsProof::NoOrder(events.clone()));
    }
    let events = shown(true)?;
    // The moment of a commit without an answer is not known, and a stale read has other promises.
    let has_moments = |number: usize| {
        let txn = &recorded.all[number];
        let writes = recorded.acts(number).iter().any(|it| !matches!(it.what, What::Read { .. }));
        let has_both = txn.start_ts.is_some() && (txn.commit_ts.is_some() || !writes);
        txn.fate == Fate::Committed && has_both && txn.stale_ms.is_none()
    };
    let of_these = |number: &usize| events.contains(&recorded.all[*number].event);
    let is_clear = (0..recorded.all.len()).filter(of_these).all(has_moments);
    is_clear.then(|| TransactionsProof::NotInTimestampOrder(events.clone()))
}
