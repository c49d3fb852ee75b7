//! The earliest position of each node of a graph, while edges are added and removed.
//!
//! Real time needs no edges here. Give each node of an order the latest invocation among the starts
//! up to it: the order respects real time if and only if no commit gets a time after its return. So
//! a node has a time, which never falls along an edge, and a deadline. A rank orders the nodes of
//! one time. A new edge only moves nodes to later positions, and only as far as it must, so it is
//! impossible as soon as a node passes its deadline or the edge's source would have to move.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use crate::transactions::order::graph::Graph;

/// A time and a rank.
pub(super) type Position = (u64, u32);

/// No node, edge or label.
const NONE: u32 = u32::MAX;

/// The most nodes that a conflict names. More would not explain anything.
const NAMED_MAX: usize = 200;

/// Added edges that cannot all hold, and the nodes that show it.
#[derive(Default)]
pub(super) struct Conflict {
    pub(super) labels: BTreeSet<u32>,
    pub(super) nodes: BTreeSet<u32>,
}

/// A state to return to.
#[derive(Clone, Copy)]
pub(super) struct Mark {
    added: usize,
    moves: usize,
}

pub(super) struct Positions {
    fixed: Graph,
    nodes: Vec<Node>,
    /// False if the times are only a guess, and the deadlines may be passed.
    pub(super) is_binding: bool,
    added: Vec<Added>,
    moves: Vec<Move>,
    /// The nodes to move on from, by their former positions.
    queue: BinaryHeap<Reverse<(Position, u32)>>,
    /// The nodes that moved, and the edges that were followed, since the caller last reset them.
    pub(super) moved: Vec<u32>,
    pub(super) steps: u64,
}

#[derive(Clone, Copy)]
struct Node {
    position: Position,
    deadline: u64,
    /// The edge that gave it its time, and the one that moved it last.
    timed_by: Cause,
    moved_by: Cause,
    /// Its newest added edge.
    newest: u32,
    is_queued: bool,
}

/// The source of an edge, and its label if it was added.
#[derive(Clone, Copy)]
struct Cause {
    from: u32,
    label: u32,
}

#[derive(Clone, Copy)]
struct Added {
    from: u32,
    to: u32,
    label: u32,
    /// The previous edge of the same source.
    older: u32,
}

/// A node's state before a move.
struct Move {
    node: u32,
    position: Position,
    timed_by: Cause,
}

impl Conflict {
    pub(super) fn name(&mut self, nodes: impl IntoIterator<Item = u32>) {
        let room = NAMED_MAX.saturating_sub(self.nodes.len());
        self.nodes.extend(nodes.into_iter().take(room));
    }

    pub(super) fn len(&self) -> usize {
        self.labels.len() + self.nodes.len()
    }

    fn include(&mut self, cause: Cause) {
        self.name([cause.from]);
        if cause.label != NONE {
            self.labels.insert(cause.label);
        }
    }
}

impl Positions {
    /// `sorted` is a topological order of the graph, and `bounds` gives a node's own first and last
    /// time.
    pub(super) fn new(
        fixed: Graph,
        sorted: &[u32],
        bounds: impl Fn(u32) -> (u64, u64),
        is_binding: bool,
    ) -> Self {
        let nothing = Cause { from: NONE, label: NONE };
        let node = |(time, deadline)| Node {
            position: (time, 0),
            deadline,
            timed_by: nothing,
            moved_by: nothing,
            newest: NONE,
            is_queued: false,
        };
        let mut nodes: Vec<Node> = (0..sorted.len() as u32).map(bounds).map(node).collect();
        for &from in sorted {
            let (time, rank) = nodes[from as usize].position;
            for to in fixed.from(from) {
                let to = &mut nodes[*to as usize];
                if to.position.0 < time {
                    to.timed_by = Cause { from, label: NONE };
                }
                to.position = to.position.max((time, rank + 1));
            }
        }
        for &from in sorted.iter().rev() {
            let later = fixed.from(from).iter().map(|to| nodes[*to as usize].deadline);
            nodes[from as usize].deadline = later.fold(nodes[from as usize].deadline, u64::min);
        }
        Self {
            fixed,
            nodes,
            is_binding,
            added: Vec::new(),
            moves: Vec::new(),
            queue: BinaryHeap::new(),
            moved: Vec::new(),
            steps: 0,
        }
    }

    pub(super) fn position(&self, node: u32) -> Position {
        self.nodes[node as usize].position
    }

    pub(super) fn time(&self, node: u32) -> u64 {
        self.position(node).0
    }

    pub(super) fn deadline(&self, node: u32) -> u64 {
        self.nodes[node as usize].deadline
    }

    /// A node that is past its deadline.
    pub(super) fn late(&self) -> Option<u32> {
        let is_late = |node: &u32| self.is_binding && self.time(*node) > self.deadline(*node);
        (0..self.nodes.len() as u32).find(is_late)
    }

    /// The memory of the added edges.
    pub(super) fn bytes(&self) -> usize {
        size_of_val(&self.added[..]) + size_of_val(&self.moves[..])
    }

    pub(super) fn mark(&self) -> Mark {
        Mark { added: self.added.len(), moves: self.moves.len() }
    }

    /// Removes the edges that were added since a mark.
    pub(super) fn undo(&mut self, mark: Mark) {
        for Move { node, position, timed_by } in self.moves.drain(mark.moves..).rev() {
            self.moved.push(node);
            let node = &mut self.nodes[node as usize];
            (node.position, node.timed_by) = (position, timed_by);
        }
        for edge in self.added.drain(mark.added..).rev() {
            self.nodes[edge.from as usize].newest = edge.older;
        }
    }

    /// Adds an edge. If it is impossible, this returns false and adds the reasons to `conflict`,
    /// and the caller must undo it.
    pub(super) fn add(
        &mut self,
        (from, to): (u32, u32),
        label: u32,
        conflict: &mut Conflict,
    ) -> bool {
        let newest = self.added.len() as u32;
        let older = std::mem::replace(&mut self.nodes[from as usize].newest, newest);
        self.added.push(Added { from, to, label, older });
        let mut is_possible = self.follow(Cause { from, label }, to, from, conflict);
        // In the order of the former positions, a node's predecessors are final before it is.
        while let Some(Reverse((_, node))) = self.queue.pop() {
            self.nodes[node as usize].is_queued = false;
            is_possible = is_possible && self.follow_all(node, from, conflict);
        }
        is_possible
    }

    /// Adds a node and the edges that give it its time to a conflict.
    pub(super) fn explain_time(&mut self, mut node: u32, conflict: &mut Conflict) {
        conflict.name([node]);
        while self.nodes[node as usize].timed_by.from != NONE {
            let cause = self.nodes[node as usize].timed_by;
            conflict.include(cause);
            node = cause.from;
            self.steps += 1;
        }
    }

    /// A node, and the path to the one whose return is its deadline.
    pub(super) fn path_to_deadline(&self, node: u32) -> impl Iterator<Item = u32> {
        let deadline = self.deadline(node);
        let is_due = move |node: &u32| deadline != u64::MAX && self.deadline(*node) == deadline;
        let next = move |node: &u32| self.fixed.from(*node).iter().copied().find(is_due);
        std::iter::successors(Some(node), next).take(NAMED_MAX)
    }

    fn follow_all(&mut self, from: u32, source: u32, conflict: &mut Conflict) -> bool {
        for at in 0..self.fixed.from(from).len() {
            let to = self.fixed.from(from)[at];
            if !self.follow(Cause { from, label: NONE }, to, source, conflict) {
                return false;
            }
        }
        let mut edge = self.nodes[from as usize].newest;
        while let Some(&Added { to, label, older, .. }) = self.added.get(edge as usize) {
            if !self.follow(Cause { from, label }, to, source, conflict) {
                return false;
            }
            edge = older;
        }
        true
    }

    /// Moves an edge's target behind its source. `source` is that of the new edge.
    fn follow(&mut self, mut cause: Cause, to: u32, source: u32, conflict: &mut Conflict) -> bool {
        self.steps += 1;
        let (time, rank) = self.position(cause.from);
        let Node { position, deadline, timed_by, .. } = self.nodes[to as usize];
        if position > (time, rank) {
            return true;
        }
        if to == source {
            conflict.include(cause);
            while cause.from != source {
                cause = self.nodes[cause.from as usize].moved_by;
                conflict.include(cause);
            }
            return false;
        }
        if self.is_binding && time > deadline {
            conflict.name([to]);
            conflict.include(cause);
            self.explain_time(cause.from, conflict);
            return false;
        }
        self.moves.push(Move { node: to, position, timed_by });
        self.moved.push(to);
        let node = &mut self.nodes[to as usize];
        node.position = (time, rank + 1);
        node.moved_by = cause;
        if position.0 < time {
            node.timed_by = cause;
        }
        if !std::mem::replace(&mut node.is_queued, true) {
            self.queue.push(Reverse((position, to)));
        }
        true
    }
}
