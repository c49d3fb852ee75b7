//! Finds the transaction of a counterexample whose reads are impossible by themselves: given the
//! writes alone, whatever the other transactions read.
//!
//! In: a minimal part of a history. Out: that transaction, if there is one. A cycle is wrong only as
//! a whole, so without this a correct read could be marked.

use std::collections::BTreeSet;

use crate::transactions::part::{Part, Taken};
use crate::transactions::recorded::{Recorded, Saw};
use crate::transactions::versions::Versions;

/// The most readers that are examined.
const READERS_MAX: usize = 8;
/// The most writes near a reader that are taken, and the most elements of each list that it saw.
const WRITES_MAX: usize = 100;

/// A reader whose reads are impossible.
pub(super) struct Culprit {
    /// Its place in the part.
    pub(super) at: u32,
    /// A part that shows it without other readers; `None` if the part has no other.
    pub(super) alone: Option<Part>,
}

/// Looks for the culprit of a part; `suspect` is preferred.
pub(super) fn find(
    whole: (&Recorded, &Versions),
    part: &Part,
    suspect: Option<u32>,
    is_anomalous: impl Fn(&Part) -> bool,
) -> Option<Culprit> {
    let readers = (0..).zip(&part.0).filter(|(_, taken)| taken.reads());
    let mut readers: Vec<(u32, &Taken)> = readers.collect();
    if let [(at, _)] = readers[..] {
        return Some(Culprit { at, alone: None });
    }
    readers.sort_by_key(|(at, _)| Some(*at) != suspect);
    readers.truncate(READERS_MAX);
    let among = |writers: &dyn Fn(u64) -> Part| {
        readers.iter().find_map(|(at, Taken { txn, .. })| {
            let alone = writers(txn.event).with_reads_of(txn.event);
            is_anomalous(&alone).then_some(Culprit { at: *at, alone: Some(alone) })
        })
    };
    among(&|_| part.clone()).or_else(|| among(&|event| with_writers(whole, event)))
}

/// The transaction of an event with the writes that it saw, and the nearest others of those keys.
fn with_writers((recorded, versions): (&Recorded, &Versions), event: u64) -> Part {
    let Some((reader, _)) = (0..).zip(&recorded.all).find(|(_, txn)| txn.event == event) else {
        return Part::default();
    };
    let (accesses, mut steps) = (&versions.accesses, BTreeSet::new());
    for read in accesses.reads.iter().filter(|read| read.txn == reader) {
        let value = if let Saw::Value(value) = read.saw { Some(value) } else { None };
        let values = recorded.list(read.saw).iter().rev().take(WRITES_MAX).copied().chain(value);
        let possible = versions.possible.get(&(reader, read.key)).into_iter().flatten().copied();
        let writers = values.filter_map(|value| accesses.writer(value)).chain(possible);
        steps.extend(writers.chain([reader]).map(|txn| (txn, read.key)));
    }
    let others = accesses.writes.iter().filter(|write| steps.contains(&(reader, write.key)));
    let mut others: Vec<(u32, u32)> = others.map(|write| (write.txn, write.key)).collect();
    others.sort_by_key(|(txn, _)| txn.abs_diff(reader));
    steps.extend(others.into_iter().take(WRITES_MAX));
    Part::of_steps(recorded, versions, &steps)
}
