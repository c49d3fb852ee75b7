//! The writes that may supply a value to a read, the nearest in time first.

use std::collections::BTreeSet;
use std::ops::Range;

use super::lines::Access;
use super::positions::Positions;
use crate::call::{NEVER, ValueId};
use crate::transactions::precedence::commit;
use crate::transactions::recorded::Recorded;
use crate::transactions::versions::Versions;

/// The most writes that one batch takes from each side.
const BATCH: usize = 8;

pub(super) struct Suppliers {
    /// All writes, sorted.
    all: Vec<Supplier>,
    /// The commit and the place of each write that is not known to have committed, sorted.
    optional: Vec<(u32, u32)>,
    /// The places of those that the search has not committed either.
    spare: BTreeSet<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Supplier {
    /// Its key, its value, and true if its outcome is unknown.
    group: (u32, ValueId, bool),
    earliest: u64,
    node: u32,
    /// The latest deadline in its group so far.
    reach: u64,
}

#[derive(Default)]
pub(super) struct Untried {
    /// The places of the writes of each outcome: those that may begin before a read, and later ones.
    places: [[Range<u32>; 2]; 2],
    /// The place of the write that was taken out of turn.
    taken_early: Option<u32>,
}

impl Suppliers {
    pub(super) fn new(recorded: &Recorded, versions: &Versions, positions: &Positions) -> Self {
        let all = versions.accesses.writes.iter().map(|write| {
            let node = commit(write.txn);
            let group = (write.key, write.last, recorded.all[write.txn as usize].finish == NEVER);
            Supplier {
                group,
                earliest: positions.time(node),
                node,
                reach: positions.deadline(node),
            }
        });
        let mut all: Vec<Supplier> = all.collect();
        all.sort_unstable();
        for at in 1..all.len() {
            if all[at].group == all[at - 1].group {
                all[at].reach = all[at].reach.max(all[at - 1].reach);
            }
        }
        let is_optional = |(node, _): &(u32, u32)| !versions.is_committed[*node as usize / 2];
        let mut optional: Vec<(u32, u32)> =
            all.iter().map(|write| write.node).zip(0..).filter(is_optional).collect();
        let spare = optional.iter().map(|(_, place)| *place).collect();
        optional.sort_unstable();
        Self { all, optional, spare }
    }

    /// Notes whether the search commits a transaction of unknown outcome.
    pub(super) fn set_committed(&mut self, txn: u32, is_committed: bool) {
        let first = self.optional.partition_point(|(node, _)| *node < commit(txn));
        for (_, place) in self.optional[first..].iter().take_while(|(node, _)| *node == commit(txn))
        {
            if is_committed {
                self.spare.remove(place);
            } else {
                self.spare.insert(*place);
            }
        }
    }

    /// The writes of a read's value that real time allows between a time and the read.
    pub(super) fn between(&self, since: u64, read: Access, positions: &Positions) -> Untried {
        let (since, until) =
            if positions.is_binding { (since, positions.deadline(read.node)) } else { (0, NEVER) };
        let places = [false, true].map(|is_unknown| {
            let group = (read.key(), read.value, is_unknown);
            let after = |time| {
                self.all.partition_point(|write| (write.group, write.earliest) <= (group, time))
            };
            let first =
                self.all.partition_point(|write| (write.group, write.reach) < (group, since));
            let end = after(until).max(first);
            let middle = after(positions.time(read.node)).clamp(first, end);
            [first as u32..middle as u32, middle as u32..end as u32]
        });
        Untried { places, taken_early: None }
    }

    /// Takes the commits of the nearest untried writes. If earlier reads have used up all of these,
    /// it adds the nearest spare one, so that not every read goes through all that are used.
    pub(super) fn batch(&self, untried: &mut Untried) -> Vec<u32> {
        let [_, [unknown, _]] = untried.places.clone();
        let mut places = Vec::new();
        for [earlier, later] in &mut untried.places {
            places.extend(earlier.rev().take(BATCH).chain(later.take(BATCH)));
        }
        places.retain(|place| Some(*place) != untried.taken_early);
        if untried.taken_early.is_none() {
            let nearest = self.spare.range(unknown).next_back().copied();
            untried.taken_early = nearest.filter(|place| !places.contains(place));
            places.extend(untried.taken_early);
        }
        places.into_iter().map(|place| self.all[place as usize].node).collect()
    }
}
