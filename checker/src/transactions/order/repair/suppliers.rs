//! The writes that may supply a value to a read, the nearest in time first.

use std::ops::Range;

use super::lines::Access;
use super::positions::Positions;
use crate::call::{NEVER, ValueId};
use crate::transactions::precedence::commit;
use crate::transactions::recorded::Recorded;
use crate::transactions::versions::Versions;

/// The most writes that one batch takes from each side.
const BATCH: usize = 8;

/// All writes, sorted.
pub(super) struct Suppliers(Vec<Supplier>);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Supplier {
    /// Its key, its value, and true if its outcome is unknown.
    group: (u32, ValueId, bool),
    earliest: u64,
    node: u32,
    /// The latest deadline in its group so far.
    reach: u64,
}

/// The untried writes of each outcome: those that may begin before a read, and the later ones.
#[derive(Default)]
pub(super) struct Untried([[Range<u32>; 2]; 2]);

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
        Self(all)
    }

    /// The writes of a read's value that real time allows between a time and the read.
    pub(super) fn between(&self, since: u64, read: Access, positions: &Positions) -> Untried {
        let (since, until) =
            if positions.is_binding { (since, positions.deadline(read.node)) } else { (0, NEVER) };
        Untried([false, true].map(|is_unknown| {
            let group = (read.key(), read.value, is_unknown);
            let after =
                |time| self.0.partition_point(|it| (it.group, it.earliest) <= (group, time));
            let first = self.0.partition_point(|it| (it.group, it.reach) < (group, since));
            let end = after(until).max(first);
            let middle = after(positions.time(read.node)).clamp(first, end);
            [first as u32..middle as u32, middle as u32..end as u32]
        }))
    }

    /// Takes the commits of the nearest untried writes.
    pub(super) fn batch(&self, untried: &mut Untried) -> Vec<u32> {
        let mut nodes = Vec::new();
        for [earlier, later] in &mut untried.0 {
            let nearest = earlier.rev().take(BATCH).chain(later.take(BATCH));
            nodes.extend(nearest.map(|at| self.0[at as usize].node));
        }
        nodes
    }
}
