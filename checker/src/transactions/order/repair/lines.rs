//! The accesses to each key in the order of their positions, and those that this order violates.
//!
//! A read is violated if the access before it has another value. A *hold*, which an optimistic
//! transaction has on each key that it writes or locks, is violated if a write of the key lies
//! between the transaction's start and its commit. A move makes only its neighbours suspect.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use super::positions::{Position, Positions};
use crate::call::{ABSENT, ValueId};
use crate::transactions::precedence::{commit, start};
use crate::transactions::recorded::{Fate, Recorded, Saw};
use crate::transactions::versions::Versions;

/// The cost of an operation on the sorted accesses, in edges of a graph.
const TREE_STEPS: u64 = 8;

/// The accesses of one node are in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Read,
    /// It stands at the transaction's commit.
    Hold,
    Write,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Access {
    pub(super) node: u32,
    pub(super) role: Role,
    /// Each key has a line of its reads and writes, and then one of its holds and writes.
    line: u32,
    pub(super) value: ValueId,
}

/// A violated access, and the node of the access that is in its way, if there is one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Violation {
    access: u32,
    pub(super) rival: Option<u32>,
}

/// A line, a position, and the number of an access.
type Entry = (u32, Position, u32);

pub(super) struct Lines {
    /// Sorted, so that their numbers order the accesses of one position.
    accesses: Vec<Access>,
    /// For each node its first access, and one more at the end.
    firsts: Vec<u32>,
    entries: BTreeSet<Entry>,
    /// For each node the position of its entries; `None` if its transaction does not commit.
    entered: Vec<Option<Position>>,
    suspects: Vec<u32>,
    /// The violated accesses, by the position of what is in their way. Conflicting decisions are
    /// thus made close together, even if a read comes long after the writes that it orders.
    violated: BinaryHeap<Reverse<(Position, u32)>>,
    /// For each access: true if it is suspect or violated.
    is_pending: Vec<bool>,
    /// The work done since the caller last reset it.
    pub(super) steps: u64,
}

impl Access {
    pub(super) fn key(self) -> u32 {
        self.line / 2
    }
}

impl Lines {
    /// Lays out the transactions that are known to have committed.
    pub(super) fn new(recorded: &Recorded, versions: &Versions, positions: &Positions) -> Self {
        let accesses = accesses(recorded, versions);
        let nodes = 2 * recorded.all.len() as u32;
        let mut firsts = vec![0; nodes as usize + 1];
        for access in &accesses {
            firsts[access.node as usize + 1] += 1;
        }
        for node in 0..nodes as usize {
            firsts[node + 1] += firsts[node];
        }
        let position =
            |node: u32| versions.is_committed[node as usize / 2].then(|| positions.position(node));
        let entered: Vec<Option<Position>> = (0..nodes).map(position).collect();
        let entry = |(number, access): (u32, &Access)| {
            Some((access.line, entered[access.node as usize]?, number))
        };
        let mut lines = Self {
            entries: (0..).zip(&accesses).filter_map(entry).collect(),
            is_pending: vec![false; accesses.len()],
            accesses,
            firsts,
            entered,
            suspects: Vec::new(),
            violated: BinaryHeap::new(),
            steps: 0,
        };
        (0..lines.accesses.len() as u32).for_each(|access| lines.suspect(access));
        lines
    }

    pub(super) fn access(&self, violation: Violation) -> Access {
        self.accesses[violation.access as usize]
    }

    /// The violation that comes first. It stays pending until it is repaired.
    pub(super) fn first_violation(&mut self) -> Option<Violation> {
        while let Some(access) = self.suspects.pop() {
            match self.check(access) {
                Some(Violation { rival, .. }) => {
                    let position = rival.and_then(|node| self.entered[node as usize]);
                    self.violated.push(Reverse((position.unwrap_or_default(), access)));
                }
                None => self.is_pending[access as usize] = false,
            }
        }
        loop {
            let Reverse((_, access)) = *self.violated.peek()?;
            if let Some(violation) = self.check(access) {
                return Some(violation);
            }
            self.is_pending[access as usize] = false;
            self.violated.pop();
        }
    }

    /// Moves a node's accesses to a position, or removes them.
    pub(super) fn enter(&mut self, node: u32, position: Option<Position>) {
        let old = std::mem::replace(&mut self.entered[node as usize], position);
        if old == position {
            return;
        }
        for access in self.of_node(node) {
            let line = self.accesses[access as usize].line;
            if let Some(old) = old {
                self.entries.remove(&(line, old, access));
            }
            self.entries.extend(position.map(|new| (line, new, access)));
            self.suspect(access);
            for position in old.into_iter().chain(position) {
                self.suspect_successors((line, position, access));
            }
        }
        if node == start(node / 2) {
            for access in self.of_node(commit(node / 2)) {
                if self.accesses[access as usize].role == Role::Hold {
                    self.suspect(access);
                }
            }
        }
    }

    fn of_node(&self, node: u32) -> std::ops::Range<u32> {
        self.firsts[node as usize]..self.firsts[node as usize + 1]
    }

    fn suspect(&mut self, access: u32) {
        if self.accesses[access as usize].role != Role::Write
            && !std::mem::replace(&mut self.is_pending[access as usize], true)
        {
            self.suspects.push(access);
        }
    }

    /// Suspects the read after an entry, or the holds up to the next write. A later hold that has
    /// the entry within it has that write within it too.
    fn suspect_successors(&mut self, entry: Entry) {
        self.steps += 2 * TREE_STEPS;
        let later = self.entries.range((entry.0, entry.1, entry.2 + 1)..);
        for &(_, _, access) in later.take_while(|next| next.0 == entry.0) {
            let role = self.accesses[access as usize].role;
            if role != Role::Write
                && !std::mem::replace(&mut self.is_pending[access as usize], true)
            {
                self.suspects.push(access);
            }
            if role != Role::Hold {
                break;
            }
            self.steps += 1;
        }
    }

    fn check(&mut self, number: u32) -> Option<Violation> {
        self.steps += TREE_STEPS;
        let Access { node, role, line, value } = self.accesses[number as usize];
        let earlier = self.entries.range(..(line, self.entered[node as usize]?, number)).rev();
        let mut earlier = earlier
            .take_while(|entry| entry.0 == line)
            .map(|&(_, position, access)| (position, self.accesses[access as usize]));
        let violation = |rival: Option<(Position, Access)>| Violation {
            access: number,
            rival: rival.map(|(_, access)| access.node),
        };
        if role == Role::Read {
            let last = earlier.next();
            return (last.map_or(ABSENT, |(_, last)| last.value) != value).then(|| violation(last));
        }
        let begin = start(node / 2);
        let begin = (self.entered[begin as usize]?, begin);
        let mut within = earlier.take_while(|(position, access)| (*position, access.node) > begin);
        let write = within.find(|(_, access)| {
            self.steps += 1;
            access.role == Role::Write
        });
        write.is_some().then(|| violation(write))
    }
}

/// All accesses, sorted. The last element of a list stands for the list.
fn accesses(recorded: &Recorded, versions: &Versions) -> Vec<Access> {
    let mut all = Vec::new();
    let mut is_held = vec![false; recorded.key_count as usize];
    let mut hold = |txn: u32, key: u32| {
        is_held[key as usize] = true;
        Access { node: commit(txn), role: Role::Hold, line: 2 * key + 1, value: ABSENT }
    };
    for read in &versions.accesses.reads {
        let node = if read.at_commit { commit(read.txn) } else { start(read.txn) };
        let value = match read.saw {
            Saw::Value(value) => Some(value),
            Saw::List { .. } | Saw::Unsaid => recorded.list(read.saw).last().copied(),
        };
        all.extend(value.map(|value| Access { node, role: Role::Read, line: 2 * read.key, value }));
        if read.holds && !read.at_commit {
            all.push(hold(read.txn, read.key));
        }
    }
    for write in &versions.accesses.writes {
        let txn = &recorded.all[write.txn as usize];
        if txn.fate == Fate::Committed && !txn.is_pessimistic {
            all.push(hold(write.txn, write.key));
        }
    }
    for write in &versions.accesses.writes {
        let last_line = 2 * write.key + u32::from(is_held[write.key as usize]);
        let (node, value) = (commit(write.txn), write.last);
        let lines = 2 * write.key..=last_line;
        all.extend(lines.map(|line| Access { node, role: Role::Write, line, value }));
    }
    all.sort_unstable();
    all.dedup();
    all
}
