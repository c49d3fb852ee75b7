//! The spans in which each key may change.
//!
//! In: the transactions. Out: for each key, by its place, a span for each write whose time is known,
//! and what the other writes may do.
//!
//! A write of unknown outcome has no such span. But if it alone wrote a value that a snapshot has,
//! nothing deletes the key between its commit and that snapshot, which can therefore stand for it. And
//! a transaction that deletes nothing and that nobody saw is left out of every order.

use crate::call::{ABSENT, ValueId};
use crate::presence::Span;
use crate::transactions::moment;
use crate::transactions::recorded::{Fate, Recorded, Saw, Txn, What};

/// What orders the transactions.
#[derive(Clone, Copy)]
pub(super) enum Timing {
    Timestamps,
    RealTime,
}

/// The changes of one key.
#[derive(Clone, Default)]
pub(super) struct Changes {
    pub(super) known: Vec<Span>,
    /// True if something may be ordered anywhere among the scans between two known spans.
    pub(super) has_open_order: bool,
    may_appear: bool,
    may_disappear: bool,
}

/// What the history did with a value.
#[derive(Clone, Copy, Default)]
struct Usage {
    writes: u32,
    is_seen: bool,
    /// A snapshot that has it.
    snapshot: Option<Span>,
}

impl Timing {
    /// The span of a transaction's start; `None` if it lacks the timestamp.
    pub(super) fn snapshot(self, txn: &Txn) -> Option<Span> {
        match self {
            Self::Timestamps => Some(instant(moment::start(txn.start_ts?)?)),
            Self::RealTime => Some(lifetime(txn)),
        }
    }

    fn commit(self, txn: &Txn) -> Option<Span> {
        match self {
            // This commit may have been guessed, and may then share its moment with a start.
            Self::Timestamps if txn.fate == Fate::Settled => {
                Some(Span { from: txn.moment.saturating_sub(1), to: txn.moment })
            }
            Self::Timestamps => Some(instant(moment::commit(txn.commit_ts?)?)),
            Self::RealTime => Some(lifetime(txn)),
        }
    }
}

impl Changes {
    /// Returns true if the key may be written and deleted again between any two scans.
    pub(super) fn may_come_and_go(&self) -> bool {
        self.may_appear && self.may_disappear
    }
}

/// Returns the writes of each key, or `None` if a committed transaction lacks a timestamp.
pub(super) fn of_writes(
    recorded: &Recorded,
    places: &[u32],
    timing: Timing,
) -> Option<Vec<Changes>> {
    let usages = usages(recorded, timing);
    let mut all = vec![Changes::default(); places.len()];
    for (number, txn) in recorded.all.iter().enumerate().filter(|(_, txn)| txn.fate != Fate::Failed)
    {
        let acts = recorded.acts(number).iter();
        let writes = acts.filter_map(|act| Some((act.key, act.what.written()?)));
        let may_be_needed =
            writes.clone().any(|(_, value)| value == ABSENT || usages[value as usize].is_seen);
        for (key, value) in writes {
            let changes = &mut all[places[key as usize] as usize];
            if txn.fate != Fate::Unknown {
                changes.known.push(timing.commit(txn)?);
                continue;
            }
            changes.has_open_order = true;
            match usages[value as usize] {
                _ if value == ABSENT => changes.may_disappear = true,
                Usage { writes: 1, snapshot: Some(snapshot), .. } => changes.known.push(snapshot),
                _ => changes.may_appear |= may_be_needed,
            }
        }
    }
    Some(all)
}

/// Returns each key's reads at the maximum timestamp, in real time.
pub(super) fn of_latest_reads(recorded: &Recorded, places: &[u32]) -> Vec<Changes> {
    let mut all = vec![Changes::default(); places.len()];
    for (number, txn) in recorded.all.iter().enumerate() {
        if txn.is_latest && txn.fate == Fate::Committed {
            for act in recorded.acts(number) {
                let changes = &mut all[places[act.key as usize] as usize];
                changes.known.push(lifetime(txn));
                changes.has_open_order = true;
            }
        }
    }
    all
}

fn usages(recorded: &Recorded, timing: Timing) -> Vec<Usage> {
    let mut all = vec![Usage::default(); recorded.value_count as usize + 1];
    for (number, txn) in recorded.all.iter().enumerate().filter(|(_, txn)| txn.fate != Fate::Failed)
    {
        let has_snapshot = txn.fate == Fate::Committed && !txn.is_latest;
        let snapshot = if has_snapshot { timing.snapshot(txn) } else { None };
        for act in recorded.acts(number) {
            if let Some(value) = act.what.written() {
                all[value as usize].writes += 1;
            }
            let mut see = |value: ValueId, snapshot: Option<Span>| {
                let usage = &mut all[value as usize];
                usage.is_seen = true;
                usage.snapshot = usage.snapshot.or(snapshot);
            };
            match act.what {
                What::Read { saw: Saw::Value(value), locked: false } => see(value, snapshot),
                What::Read { saw: Saw::Value(value), locked: true } => see(value, None),
                What::Read { saw, .. } => {
                    for value in recorded.list(saw) {
                        see(*value, None);
                    }
                }
                What::Scan(scan) => {
                    for (_, value) in &recorded.scans[scan as usize].pairs {
                        see(*value, snapshot);
                    }
                }
                _ => {}
            }
        }
    }
    all
}

fn instant(time: u64) -> Span {
    Span { from: time, to: time }
}

/// A transaction that reads the past may start before it was invoked.
fn lifetime(txn: &Txn) -> Span {
    Span { from: if txn.stale_ms.is_some() { 0 } else { txn.invoke }, to: txn.finish }
}
