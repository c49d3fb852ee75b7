//! Searches for an order of blind writes that keeps a graph acyclic.
//!
//! The versions of a key form *chains*, and of any two chains one must precede the other, which
//! takes [two edges](Chain). Almost all of these choices are either obvious or irrelevant, so none
//! is made in advance. The search starts from a topological order that follows the history's times,
//! and looks only at neighbouring chains that overlap in it. It orders such a pair by adding its
//! edges, which repairs the topological order locally. When no chains overlap, that order is a
//! witness.
//!
//! If both orders of a pair close a cycle, the latest free choice on those cycles is reversed
//! (conflict-directed backjumping: Prosser, 1993). The topological order survives that, so unrelated
//! choices need not be made again. If there is no such choice, no order exists. The problem is
//! NP-complete, so the search has a budget; on histories of real stores it is close to linear.

#[cfg(test)]
mod tests;
mod topological;

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use super::graph::{Edge, Graph};
use topological::Topological;

/// Consecutive versions of a key, as nodes of the graph. Chain A precedes chain B if A's `commit`
/// precedes B's `start`, and A's `readers` precedes B's `visible`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Chain {
    /// The first writer's `start` and `visible`; `None` for the chain of the key's initial state,
    /// which precedes all others.
    pub(crate) head: Option<(u32, u32)>,
    /// The commit of the last writer.
    pub(crate) commit: Option<u32>,
    /// A node after all reads of the last version.
    pub(crate) readers: Option<u32>,
    /// The estimated time of the first commit.
    pub(crate) estimate: u64,
}

/// The result of the search. Chains are named by their index.
pub(crate) enum Solution {
    /// All chains in their order, key by key.
    Order(Vec<u32>),
    /// The nodes and the chains of the cycles that exclude every order.
    None(Vec<u32>, Vec<u32>),
    OutOfSteps,
    OutOfMemory,
}

/// The edges that put one chain before another.
fn edges(earlier: Chain, later: Chain) -> impl Iterator<Item = (u32, u32)> {
    let (start, visible) = later.head.unzip();
    [earlier.commit.zip(start), earlier.readers.zip(visible)].into_iter().flatten()
}

/// Searches for an order. `chains` are grouped by key, each group beginning with the chain of the
/// initial state, and `positions` is a topological order of `graph`.
pub(crate) fn solve(
    graph: Graph,
    positions: Vec<u32>,
    chains: &[Chain],
    (steps, bytes_max): (&Cell<u64>, u64),
) -> Solution {
    let sources = (0..).zip(chains).flat_map(|(to, chain)| {
        [chain.commit, chain.readers].into_iter().flatten().map(move |from| Edge {
            from,
            to,
            why: (),
        })
    });
    let mut search = Search {
        chains,
        watchers: Graph::new(positions.len(), &sources.collect::<Vec<_>>()),
        order: Topological::new(graph, positions),
        sequence: (0..chains.len() as u32).collect(),
        slots: (0..chains.len() as u32).collect(),
        pending: BinaryHeap::new(),
        is_pending: vec![false; chains.len()],
        trail: Vec::new(),
        trail_bytes: 0,
        moved: Vec::new(),
    };
    (0..chains.len()).for_each(|slot| search.examine(slot));
    while let Some(Reverse((_, slot))) = search.pending.pop() {
        if steps.get() == 0 {
            return Solution::OutOfSteps;
        }
        if search.trail_bytes as u64 > bytes_max {
            return Solution::OutOfMemory;
        }
        let repaired = search.repair(slot as usize);
        steps.set(steps.get().saturating_sub(1 + std::mem::take(&mut search.order.steps)));
        if let Err(conflict) = repaired {
            return Solution::None(conflict.nodes, conflict.chains);
        }
    }
    Solution::Order(search.sequence)
}

struct Search<'a> {
    chains: &'a [Chain],
    order: Topological,
    /// For each node the chains that may overlap their successor if it moves.
    watchers: Graph,
    /// The candidate order of the chains, and each chain's slot in it.
    sequence: Vec<u32>,
    slots: Vec<u32>,
    /// The slots whose chain does not precede the next one, earliest first.
    pending: BinaryHeap<Reverse<(u32, u32)>>,
    is_pending: Vec<bool>,
    /// The choices in force. A choice's index labels its edges.
    trail: Vec<Choice>,
    trail_bytes: usize,
    moved: Vec<u32>,
}

struct Choice {
    earlier: u32,
    later: u32,
    /// Why the opposite is impossible; `None` for a free choice.
    forced_by: Option<Box<Conflict>>,
}

/// Choices that exclude each other, and the cycles that show it.
#[derive(Clone, Default)]
struct Conflict {
    choices: BTreeSet<u32>,
    nodes: Vec<u32>,
    chains: Vec<u32>,
}

impl Conflict {
    fn absorb(&mut self, other: &Self) {
        self.choices.extend(&other.choices);
        for (own, others) in [(&mut self.nodes, &other.nodes), (&mut self.chains, &other.chains)] {
            own.extend(others);
            own.sort_unstable();
            own.dedup();
        }
    }

    fn len(&self) -> usize {
        self.choices.len() + self.nodes.len() + self.chains.len()
    }
}

impl Choice {
    /// An estimate, with its edges and the allocator's overhead.
    fn bytes(&self) -> usize {
        64 + self.forced_by.as_ref().map_or(0, |conflict| 192 + 8 * conflict.len())
    }
}

impl Search<'_> {
    /// Returns true if one chain precedes another in the topological order.
    fn precedes(&self, earlier: u32, later: u32) -> bool {
        let mut edges = edges(self.chains[earlier as usize], self.chains[later as usize]);
        edges.all(|(from, to)| self.order.position(from) < self.order.position(to))
    }

    /// Queues a slot if its chain does not precede the next chain of its key.
    fn examine(&mut self, slot: usize) {
        if let Some(&[earlier, later]) = self.sequence.get(slot..slot + 2)
            && let Some((_, visible)) = self.chains[later as usize].head
            && !self.is_pending[slot]
            && !self.precedes(earlier, later)
        {
            self.is_pending[slot] = true;
            self.pending.push(Reverse((self.order.position(visible), slot as u32)));
        }
    }

    /// Takes one step towards ordering the chain of a slot and the next one.
    fn repair(&mut self, slot: usize) -> Result<(), Conflict> {
        self.is_pending[slot] = false;
        let [first, second] = [slot, slot + 1].map(|slot| self.sequence[slot]);
        let [one, other] = [first, second].map(|chain| self.chains[chain as usize]);
        if self.precedes(first, second) {
            return Ok(());
        } else if one.head.is_none() {
            self.choose(Choice { earlier: first, later: second, forced_by: Some(Box::default()) })?;
        } else if self.precedes(second, first) {
            self.sequence.swap(slot, slot + 1);
            self.slots.swap(first as usize, second as usize);
            self.examine(slot - 1);
            self.examine(slot + 1);
        } else {
            let is_kept = (one.estimate, first) < (other.estimate, second);
            let (earlier, later) = if is_kept { (first, second) } else { (second, first) };
            self.choose(Choice { earlier, later, forced_by: None })?;
        }
        while let Some(node) = self.moved.pop() {
            for watcher in 0..self.watchers.from(node).len() {
                let chain = self.watchers.from(node)[watcher];
                self.examine(self.slots[chain as usize] as usize);
            }
        }
        self.examine(slot);
        Ok(())
    }

    /// Makes a choice, or reverses the latest one that is in conflict with it.
    fn choose(&mut self, mut choice: Choice) -> Result<(), Conflict> {
        loop {
            let Choice { earlier, later, .. } = choice;
            let label = self.trail.len() as u32;
            self.trail_bytes += choice.bytes();
            self.trail.push(choice);
            let added = edges(self.chains[earlier as usize], self.chains[later as usize])
                .try_for_each(|edge| self.order.add(edge, label, &mut self.moved));
            let Err(cycle) = added else { return Ok(()) };
            let choices = cycle.labels.into_iter().chain([label]).collect();
            choice = self.backjump(Conflict { choices, nodes: cycle.nodes, chains: Vec::new() })?;
        }
    }

    /// Undoes the latest free choice of a conflict and all later ones, and returns its opposite.
    fn backjump(&mut self, mut conflict: Conflict) -> Result<Choice, Conflict> {
        while let Some(label) = conflict.choices.pop_last() {
            let Choice { earlier, later, forced_by } = &self.trail[label as usize];
            conflict.chains.extend([earlier, later]);
            self.order.steps += conflict.len() as u64;
            if let Some(cause) = forced_by {
                conflict.absorb(cause);
                continue;
            }
            let (earlier, later) = (*later, *earlier);
            self.order.remove_from(label);
            let undone = self.trail.drain(label as usize..);
            self.trail_bytes -= undone.map(|choice| choice.bytes()).sum::<usize>();
            return Ok(Choice { earlier, later, forced_by: Some(Box::new(conflict)) });
        }
        Err(conflict)
    }
}
