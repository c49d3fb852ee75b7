//! The spans in which each key may change.
//!
//! In: the transactions. Out: for each key, by its place, a span for each write whose time is known.
//! A write of unknown outcome has no such span, but the first snapshot that has a value of its
//! transaction stands for it.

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
}

impl Timing {
    /// Timestamps if no snapshot or write of a committed transaction lacks one.
    pub(super) fn of(recorded: &Recorded) -> Self {
        let is_timed = |(number, txn): (usize, &Txn)| {
            let writes = || recorded.acts(number).iter().any(|act| act.what.written().is_some());
            txn.fate != Fate::Committed
                || txn.is_latest
                || txn.start_ts.is_some() && (txn.commit_ts.is_some() || !writes())
        };
        if recorded.all.iter().enumerate().all(is_timed) {
            Self::Timestamps
        } else {
            Self::RealTime
        }
    }

    /// The span of a transaction's start. Real time gives none to a read of the past.
    pub(super) fn snapshot(self, txn: &Txn) -> Option<Span> {
        match self {
            Self::Timestamps => Some(instant(moment::start(txn.start_ts?)?)),
            Self::RealTime => txn.stale_ms.is_none().then(|| lifetime(txn)),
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

/// Returns the writes of each key.
pub(super) fn of_writes(recorded: &Recorded, places: &[u32], timing: Timing) -> Vec<Changes> {
    let has_unknown = recorded.all.iter().any(|txn| txn.fate == Fate::Unknown);
    let first_seen = if has_unknown { first_seen(recorded, timing) } else { Vec::new() };
    let mut all = vec![Changes::default(); places.len()];
    for (number, txn) in recorded.all.iter().enumerate().filter(|(_, txn)| txn.fate != Fate::Failed)
    {
        let acts = recorded.acts(number).iter();
        let writes = acts.filter_map(|act| Some((act.key, act.what.written()?)));
        let span = if txn.fate == Fate::Unknown {
            let seen = writes.clone().filter_map(|(_, value)| first_seen[value as usize]);
            seen.min_by_key(|span| span.to)
        } else {
            timing.commit(txn)
        };
        for (key, _) in writes {
            let changes = &mut all[places[key as usize] as usize];
            changes.known.extend(span);
            changes.has_open_order |= txn.fate == Fate::Unknown;
        }
    }
    all
}

/// For each value, the first snapshot that has it.
fn first_seen(recorded: &Recorded, timing: Timing) -> Vec<Option<Span>> {
    let mut all: Vec<Option<Span>> = vec![None; recorded.value_count as usize + 1];
    for (number, txn) in recorded.all.iter().enumerate() {
        let Some(snapshot) = timing.snapshot(txn) else { continue };
        let mut see = |value: ValueId| {
            let first = &mut all[value as usize];
            if value != ABSENT && first.is_none_or(|first| snapshot.to < first.to) {
                *first = Some(snapshot);
            }
        };
        for act in recorded.acts(number) {
            match act.what {
                What::Read { saw: Saw::Value(value), .. } => see(value),
                What::Scan(scan) => {
                    for (_, value) in &recorded.scans[scan as usize].pairs {
                        see(*value);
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

fn lifetime(txn: &Txn) -> Span {
    Span { from: txn.invoke, to: txn.finish }
}
