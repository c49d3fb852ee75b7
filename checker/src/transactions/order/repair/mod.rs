//! Searches for an order where the value of a read does not name its write: absence after a delete,
//! or a value that was written twice. It uses whatever timestamps there are, as edges.
//!
//! Every start and commit begins at its earliest [position](positions), and no transaction of
//! unknown outcome commits unless it was seen. The search then repairs the first
//! [violation](lines) by adding edges, until none is left:
//!
//! | violation | fixes |
//! |---|---|
//! | A read follows an access with another value | The read precedes that access; or one of the [writes of its value](suppliers) lies between the two |
//! | A write lies within a hold | It precedes the holder's start; or it follows the holder's commit |
//!
//! Every valid order, with the transactions that did not commit at its end, agrees with one of the
//! fixes, so the search is complete. If all fixes fail, it reverses the latest decision that they
//! failed on (conflict-directed backjumping: Prosser, 1993). The problem is NP-complete, so the
//! search has a budget.

mod lines;
mod positions;
mod suppliers;

use std::cell::Cell;
use std::collections::BTreeSet;

use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

use super::graph::Graph;
use crate::call::NEVER;
use crate::transactions::precedence::{commit, start};
use crate::transactions::recorded::Recorded;
use crate::transactions::schedule::Schedule;
use crate::transactions::versions::Versions;
use lines::{Lines, Role, Violation};
use positions::{Conflict, Mark, Positions};
use suppliers::{Suppliers, Untried};

/// The search gives up when it has spent this share of its steps without getting any further, but
/// not before this many.
const STALLED_SHARE: u64 = 8;
const STALLED_MIN: u64 = 1 << 18;

/// The result of the search.
pub(crate) enum Repaired {
    Order(Schedule),
    /// These nodes exclude every order.
    Refuted(Vec<u32>),
    OutOfSteps,
    OutOfMemory,
}

/// Searches for an order. `graph` has the certain edges, except those of real time between all
/// transactions, and `sorted` is a topological order of it.
pub(crate) fn search(
    (recorded, versions): (&Recorded, &Versions),
    (graph, sorted): (Graph, Vec<u32>),
    real_time: bool,
    budget: (&Cell<u64>, u64),
) -> Repaired {
    let bounds = |node: u32| match recorded.all.get(node as usize / 2) {
        None => (0, NEVER),
        Some(txn) if txn.is_latest && real_time => (0, NEVER),
        Some(txn) if node == commit(node / 2) => (0, txn.finish),
        Some(txn) if txn.stale_ms.is_some() => (0, NEVER),
        Some(txn) => (txn.invoke, NEVER),
    };
    let mut positions = Positions::new(graph, &sorted, bounds, real_time);
    if let Some(late) = positions.late() {
        let mut conflict = Conflict::default();
        positions.explain_time(late, &mut conflict);
        return refuted(&positions, &conflict);
    }
    let search = Search {
        lines: Lines::new(recorded, versions, &positions),
        suppliers: Suppliers::new(recorded, versions, &positions),
        positions,
        is_committed: versions.is_committed.clone(),
        decisions: Vec::new(),
        conflict_bytes: 0,
        last_fixes: HashMap::default(),
    };
    search.run(budget)
}

fn refuted(positions: &Positions, conflict: &Conflict) -> Repaired {
    let nodes = conflict.nodes.iter().flat_map(|node| positions.path_to_deadline(*node));
    Repaired::Refuted(Vec::from_iter(nodes.collect::<BTreeSet<u32>>()))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fix {
    /// The first node precedes the second.
    Order(u32, u32),
    /// This commit lies between the rival and the read.
    Supply(u32),
}

/// A violation, and the fixes that are left. Its index labels the edges of its current fix.
struct Decision {
    violation: Violation,
    /// The best one last.
    fixes: Vec<Fix>,
    untried: Untried,
    mark: Mark,
    /// The transaction of unknown outcome that the current fix commits.
    commits: Option<u32>,
    /// The reasons why the fixes so far failed.
    conflict: Conflict,
}

struct Search {
    positions: Positions,
    lines: Lines,
    suppliers: Suppliers,
    is_committed: Vec<bool>,
    decisions: Vec<Decision>,
    /// The memory of the conflicts of all decisions.
    conflict_bytes: usize,
    /// A backjump also undoes unrelated decisions. These try their last fix first.
    last_fixes: HashMap<Violation, Fix, FxBuildHasher>,
}

impl Search {
    fn run(mut self, (steps, bytes_max): (&Cell<u64>, u64)) -> Repaired {
        let stalled_max = STALLED_MIN.max(steps.get() / STALLED_SHARE);
        let mut deepest = 0;
        let mut stalled = 0;
        let mut retried = None;
        loop {
            let Some(mut decision) = retried.take().or_else(|| self.next_decision()) else {
                return Repaired::Order(self.schedule());
            };
            let spent =
                std::mem::take(&mut self.lines.steps) + std::mem::take(&mut self.positions.steps);
            steps.set(steps.get().saturating_sub(spent));
            stalled = if self.decisions.len() >= deepest { 0 } else { stalled + spent };
            deepest = deepest.max(self.decisions.len() + 1);
            if steps.get() == 0 || stalled > stalled_max {
                return Repaired::OutOfSteps;
            }
            if self.bytes() as u64 > bytes_max {
                return Repaired::OutOfMemory;
            }
            let Some(fix) = self.next_fix(&mut decision) else {
                match self.backjump(decision) {
                    Ok(cause) => retried = Some(cause),
                    Err(conflict) => return refuted(&self.positions, &conflict),
                }
                continue;
            };
            if self.apply(fix, &mut decision) {
                self.conflict_bytes += conflict_bytes(&decision);
                self.decisions.push(decision);
            } else {
                retried = Some(decision);
            }
        }
    }

    /// An estimate of the memory that grows with the search.
    fn bytes(&self) -> usize {
        let decisions = self.decisions.len() * 2 * size_of::<Decision>() + self.conflict_bytes;
        decisions + self.last_fixes.allocation_size() + self.positions.bytes()
    }

    fn schedule(&self) -> Schedule {
        let count = self.is_committed.len();
        let mut nodes: Vec<u32> = (0..2 * count as u32).collect();
        nodes.retain(|node| self.is_committed[*node as usize / 2]);
        nodes.sort_unstable_by_key(|node| (self.positions.position(*node), *node));
        Schedule::of(count, nodes)
    }

    fn next_decision(&mut self) -> Option<Decision> {
        while let Some(node) = self.positions.moved.pop() {
            if let Some(is_committed) = self.is_committed.get(node as usize / 2) {
                self.lines.enter(node, is_committed.then(|| self.positions.position(node)));
            }
        }
        let violation = self.lines.first_violation()?;
        let access = self.lines.access(violation);
        let mut fixes = Vec::from_iter(violation.rival.map(|rival| Fix::Order(access.node, rival)));
        let mut untried = Untried::default();
        if access.role == Role::Read {
            let since = violation.rival.map_or(0, |rival| self.positions.time(rival));
            untried = self.suppliers.between(since, access, &self.positions);
        } else {
            fixes.extend(violation.rival.map(|rival| Fix::Order(rival, start(access.node / 2))));
        }
        let mut decision = Decision {
            violation,
            fixes,
            untried,
            mark: self.positions.mark(),
            commits: None,
            conflict: Conflict::default(),
        };
        self.add_suppliers(&mut decision);
        Some(decision)
    }

    /// Adds a batch of fixes, and ranks all. A fix that commits no further transaction is better,
    /// and then one that leaves more time until the deadlines.
    fn add_suppliers(&mut self, decision: &mut Decision) {
        let Decision { violation, fixes, untried, .. } = decision;
        fixes.extend(self.suppliers.batch(untried).into_iter().map(Fix::Supply));
        let last = self.last_fixes.get(violation);
        let slack = |(from, to): (u32, u32)| {
            i128::from(self.positions.deadline(to)) - i128::from(self.positions.time(from))
        };
        fixes.sort_by_cached_key(|fix| {
            let slack = self.edges(*violation, *fix).map(slack).min();
            let is_free = self.uncommitted(*fix).is_none();
            (last == Some(fix), slack >= Some(0), is_free, slack)
        });
        self.positions.steps += 4 * fixes.len() as u64;
    }

    fn edges(&self, violation: Violation, fix: Fix) -> impl Iterator<Item = (u32, u32)> + use<> {
        let edges = match fix {
            Fix::Order(from, to) => [Some((from, to)), None],
            Fix::Supply(write) => [
                violation.rival.map(|rival| (rival, write)),
                Some((write, self.lines.access(violation).node)),
            ],
        };
        edges.into_iter().flatten()
    }

    /// The transaction that a fix needs, if it does not commit so far.
    fn uncommitted(&self, fix: Fix) -> Option<u32> {
        let Fix::Supply(write) = fix else { return None };
        Some(write / 2).filter(|txn| !self.is_committed[*txn as usize])
    }

    fn next_fix(&mut self, decision: &mut Decision) -> Option<Fix> {
        if decision.fixes.is_empty() {
            self.add_suppliers(decision);
        }
        decision.fixes.pop()
    }

    /// Applies a fix. Returns false if the earlier decisions do not allow it.
    fn apply(&mut self, fix: Fix, decision: &mut Decision) -> bool {
        let label = self.decisions.len() as u32;
        let mut edges = self.edges(decision.violation, fix);
        if !edges.all(|edge| self.positions.add(edge, label, &mut decision.conflict)) {
            self.positions.undo(decision.mark);
            return false;
        }
        decision.commits = self.uncommitted(fix);
        self.set_committed(decision.commits, true);
        self.last_fixes.insert(decision.violation, fix);
        true
    }

    fn set_committed(&mut self, txn: Option<u32>, is_committed: bool) {
        if let Some(txn) = txn {
            self.is_committed[txn as usize] = is_committed;
            self.suppliers.set_committed(txn, is_committed);
            self.positions.moved.push(commit(txn));
        }
    }

    /// Undoes the latest decision that a failed one depends on, and all later ones. Returns that
    /// decision, or the conflict if it depends on none.
    fn backjump(&mut self, failed: Decision) -> Result<Decision, Conflict> {
        let Decision { violation, mut conflict, .. } = failed;
        conflict.name([self.lines.access(violation).node]);
        // The rival's time ruled out the writes that were not tried.
        if let Some(rival) = violation.rival {
            self.positions.explain_time(rival, &mut conflict);
        }
        conflict.labels.remove(&(self.decisions.len() as u32));
        self.positions.steps += 4 * conflict.len() as u64;
        let Some(label) = conflict.labels.pop_last() else { return Err(conflict) };
        let mut undone = self.decisions.split_off(label as usize);
        for decision in &undone {
            self.conflict_bytes -= conflict_bytes(decision);
            self.set_committed(decision.commits, false);
        }
        let mut cause = undone.swap_remove(0);
        self.positions.undo(cause.mark);
        cause.conflict.labels.extend(conflict.labels);
        cause.conflict.name(conflict.nodes);
        Ok(cause)
    }
}

/// An estimate, with the allocator's overhead.
fn conflict_bytes(decision: &Decision) -> usize {
    12 * decision.conflict.len() + size_of::<Fix>() * decision.fixes.capacity()
}
