//! A topological order that is maintained while edges are added and removed.
//!
//! An edge against the order moves its target, and whatever that reaches, to just after its source
//! (Marchetti-Spaccamela, Nanni and Rohnert, *Maintaining a topological order under edge
//! insertions*, 1996). The cost depends only on the distance between the two. Removing an edge
//! leaves the order valid.

use std::collections::VecDeque;

use crate::transactions::order::graph::Graph;

const NO_EDGE: u32 = u32::MAX;

pub(super) struct Topological {
    fixed: Graph,
    /// The added edges, oldest first, and each node's newest one.
    added: Vec<Added>,
    newest: Vec<u32>,
    /// The position of each node, and the node at each position.
    positions: Vec<u32>,
    nodes: Vec<u32>,
    /// The current search, and each node's index in it if it was reached.
    reached: Vec<Reached>,
    indexes: Vec<u32>,
    queue: VecDeque<Reached>,
    /// The work done since the caller last reset it.
    pub(super) steps: u64,
}

#[derive(Clone, Copy)]
struct Added {
    from: u32,
    to: u32,
    label: u32,
    /// The previous edge of the same source.
    older: u32,
}

#[derive(Clone, Copy)]
struct Reached {
    node: u32,
    /// The index of the node that it was reached from, and the added edge that was followed.
    parent: u32,
    edge: u32,
}

/// The path that a new edge would close: its nodes, and the labels of its added edges.
pub(super) struct Cycle {
    pub(super) nodes: Vec<u32>,
    pub(super) labels: Vec<u32>,
}

impl Topological {
    /// `positions` must be a topological order of the graph.
    pub(super) fn new(fixed: Graph, positions: Vec<u32>) -> Self {
        let mut nodes = vec![0; positions.len()];
        for (node, position) in (0..).zip(&positions) {
            nodes[*position as usize] = node;
        }
        Self {
            fixed,
            added: Vec::new(),
            newest: vec![NO_EDGE; nodes.len()],
            indexes: vec![0; nodes.len()],
            positions,
            nodes,
            reached: Vec::new(),
            queue: VecDeque::new(),
            steps: 0,
        }
    }

    pub(super) fn position(&self, node: u32) -> u32 {
        self.positions[node as usize]
    }

    /// Adds an edge unless it closes a cycle. `moved` gets each node that now comes later than some
    /// node that it preceded. Labels must not decrease.
    pub(super) fn add(
        &mut self,
        (from, to): (u32, u32),
        label: u32,
        moved: &mut Vec<u32>,
    ) -> Result<(), Cycle> {
        let (first, last) = (self.position(to) as usize, self.position(from) as usize);
        if first <= last {
            self.search(to, from)?;
            let (start, mut free) = (moved.len(), first);
            for position in first..=last {
                let node = self.nodes[position];
                if self.is_reached(node) {
                    moved.push(node);
                } else {
                    self.place(node, free);
                    free += 1;
                }
            }
            for (position, node) in (free..).zip(&moved[start..]) {
                self.place(*node, position);
            }
            self.steps += (last - first) as u64 / 2;
        }
        let older = std::mem::replace(&mut self.newest[from as usize], self.added.len() as u32);
        self.added.push(Added { from, to, label, older });
        Ok(())
    }

    /// Removes the edges with this label or a greater one.
    pub(super) fn remove_from(&mut self, label: u32) {
        while let Some(edge) = self.added.pop_if(|edge| edge.label >= label) {
            self.newest[edge.from as usize] = edge.older;
        }
    }

    fn place(&mut self, node: u32, position: usize) {
        self.nodes[position] = node;
        self.positions[node as usize] = position as u32;
    }

    fn is_reached(&self, node: u32) -> bool {
        self.reached.get(self.indexes[node as usize] as usize).is_some_and(|it| it.node == node)
    }

    /// Marks what `start` reaches before `goal`. A path to the goal has the fewest added edges, so
    /// that a conflict involves few decisions.
    fn search(&mut self, start: u32, goal: u32) -> Result<(), Cycle> {
        let bound = self.position(goal);
        self.reached.clear();
        self.queue.clear();
        self.queue.push_back(Reached { node: start, parent: 0, edge: NO_EDGE });
        while let Some(next) = self.queue.pop_front() {
            if self.is_reached(next.node) {
                continue;
            }
            let parent = self.reached.len() as u32;
            self.indexes[next.node as usize] = parent;
            self.reached.push(next);
            if next.node == goal {
                return Err(self.path_to(parent));
            }
            let targets = self.fixed.from(next.node);
            self.steps += 1 + targets.len() as u64;
            for &node in targets.iter().filter(|it| self.positions[**it as usize] <= bound) {
                self.queue.push_front(Reached { node, parent, edge: NO_EDGE });
            }
            let mut edge = self.newest[next.node as usize];
            while let Some(&Added { to: node, older, .. }) = self.added.get(edge as usize) {
                if self.position(node) <= bound {
                    self.queue.push_back(Reached { node, parent, edge });
                }
                self.steps += 1;
                edge = older;
            }
        }
        Ok(())
    }

    fn path_to(&self, index: u32) -> Cycle {
        let parent = |index: &u32| (*index > 0).then(|| self.reached[*index as usize].parent);
        let path = std::iter::successors(Some(index), parent).map(|it| self.reached[it as usize]);
        let edges = path.clone().filter_map(|it| self.added.get(it.edge as usize));
        Cycle {
            nodes: path.map(|it| it.node).collect(),
            labels: edges.map(|it| it.label).collect(),
        }
    }
}
