//! What a violation is about, so that a known bug can be matched against it.

use crate::{
    episode::KeyName,
    trace::{Call, End, Method, Record, Trace, Ts},
};
use std::{collections::BTreeSet, rc::Rc};

/// Transactions, by their start timestamps.
pub(crate) type Transactions = BTreeSet<u64>;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Subject {
    /// The transactions whose outcome, lock or value is wrong.
    pub(crate) transactions: Transactions,
    pub(crate) keys: BTreeSet<KeyName>,
    /// The transactions whose locks kept a client from finishing its work.
    pub(crate) obstacles: Rc<Transactions>,
    /// The event at which it was observed. `None` if only the final records show it.
    pub(crate) observed_at: Option<usize>,
    /// True if its check does not say what it is about.
    pub(crate) is_unspecified: bool,
    /// True if it has a value that no client wrote, or that its client did not mean to commit.
    pub(crate) is_invented: bool,
}

impl Subject {
    pub(super) fn of(
        transactions: impl IntoIterator<Item = u64>,
        keys: impl IntoIterator<Item = KeyName>,
    ) -> Self {
        let transactions = transactions.into_iter().filter(|ts| *ts != 0).collect();
        Self { transactions, keys: keys.into_iter().collect(), ..Self::default() }
    }

    /// The subject of a check that may name neither a transaction nor a key.
    pub(super) fn if_named(self) -> Self {
        Self { is_unspecified: self.transactions.is_empty() && self.keys.is_empty(), ..self }
    }

    pub(super) fn of_call(call: &Call) -> Self {
        Self::of(transactions_of(call), call.request.keys.iter().map(|it| it.key))
    }

    #[must_use]
    pub(super) fn at(self, event: usize) -> Self {
        Self { observed_at: Some(event), ..self }
    }

    /// Returns true if one violation may be a consequence of the other.
    pub(crate) fn overlaps(&self, other: &Self) -> bool {
        let blocks = |one: &Self, other: &Self| !one.transactions.is_disjoint(&other.obstacles);
        self.is_unspecified
            || other.is_unspecified
            || !self.transactions.is_disjoint(&other.transactions)
            || !self.keys.is_disjoint(&other.keys)
            || !self.obstacles.is_disjoint(&other.obstacles)
            || blocks(self, other)
            || blocks(other, self)
    }
}

/// For each client, the transactions that it met and did not get past. A client that waits for a
/// stuck client also has that one's obstacles.
pub(super) fn obstacles(trace: &Trace) -> Vec<Rc<Transactions>> {
    let locks = trace.records.values().flatten().filter(|it| Record::is_lock(it));
    let locked: Transactions = locks.map(|it| it.start_ts).collect();
    let mut open = vec![Transactions::new(); trace.clients.len()];
    let mut unresolvable = open.clone();
    for (_, call) in trace.calls() {
        let (open, method) = (&mut open[call.client], call.request.method);
        let in_the_way = call.errors().filter(|it| it.name == "KeyIsLocked");
        open.extend(in_the_way.filter_map(|it| it.ts.get(&Ts::Start)));
        let ends_locks = matches!(method, Method::ResolveLock | Method::PessimisticRollback);
        for start_ts in transactions_of(call) {
            if ends_locks && call.errors().next().is_some() {
                unresolvable[call.client].insert(start_ts);
            } else if ends_locks && call.is_ok() && !locked.contains(&start_ts) {
                open.remove(&start_ts);
            } else if method.resolves() {
                open.insert(start_ts);
            }
        }
    }
    open.iter_mut().zip(unresolvable).for_each(|(open, more)| open.extend(more));
    let stuck = trace.clients.iter().enumerate().filter(|(_, it)| it.end == End::Unfinished);
    let with_indirect = |client: usize| {
        let (mut all, mut others) = (open[client].clone(), stuck.clone().collect::<Vec<_>>());
        while let Some(at) = others.iter().position(|(_, it)| all.contains(&it.start_ts)) {
            all.extend(&open[others.swap_remove(at).0]);
        }
        Rc::new(all)
    };
    (0..open.len()).map(with_indirect).collect()
}

fn transactions_of(call: &Call) -> impl Iterator<Item = u64> {
    let batch = call.request.transactions.iter().map(|it| it.0);
    batch.chain(call.request.ts.get(&Ts::Start).copied())
}
