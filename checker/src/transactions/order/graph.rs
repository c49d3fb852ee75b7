//! A graph of moments: an edge leads from a moment to one that cannot come before it.
//!
//! In: edges, each with a reason. Out: an order of the moments, or the shortest circle of each knot
//! of moments that have none. It does not know what the moments are.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

/// An edge, and the reason for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Edge<W> {
    pub(crate) from: u32,
    pub(crate) to: u32,
    pub(crate) why: W,
}

/// The moments to which the edges of each moment lead.
#[derive(Debug)]
pub(crate) struct Graph {
    targets: Vec<u32>,
    /// For each moment the index of its first target; one more at the end.
    starts: Vec<u32>,
}

/// A circle of edges; each leads to where the next one begins.
pub(crate) type Circle<W> = Vec<Edge<W>>;

/// The most moments of a knot from which a shortest circle is looked for.
const TRIED_MAX: usize = 64;
/// No further one is tried after this many edges, and so many for each moment of the knot.
const FOLLOWED_MIN: u64 = 1 << 18;
const FOLLOWED_PER_MOMENT: u64 = 16;

impl Graph {
    pub(crate) fn new<W>(moments: usize, edges: &[Edge<W>]) -> Self {
        let mut starts = vec![0_u32; moments + 1];
        for edge in edges {
            starts[edge.from as usize + 1] += 1;
        }
        for moment in 0..moments {
            starts[moment + 1] += starts[moment];
        }
        let mut graph = Self { targets: vec![0; edges.len()], starts };
        let mut next = graph.starts.clone();
        for edge in edges {
            graph.targets[place(&mut next, edge)] = edge.to;
        }
        graph
    }

    fn moments(&self) -> usize {
        self.starts.len() - 1
    }

    /// The indexes of a moment's edges.
    fn range(&self, moment: u32) -> std::ops::Range<usize> {
        self.starts[moment as usize] as usize..self.starts[moment as usize + 1] as usize
    }

    pub(crate) fn from(&self, moment: u32) -> &[u32] {
        &self.targets[self.range(moment)]
    }

    /// For each moment the number of edges that lead to it.
    fn waits(&self) -> Vec<u32> {
        let mut waits = vec![0_u32; self.moments()];
        for to in &self.targets {
            waits[*to as usize] += 1;
        }
        waits
    }

    /// For each moment its place in an order that obeys all edges, small hints first; or the
    /// moments that have no place, because they are on a circle or behind one.
    pub(crate) fn order(&self, hint: impl Fn(u32) -> u64) -> Result<Vec<u32>, Vec<bool>> {
        let mut waits = self.waits();
        let free = (0..).zip(&waits).filter(|(_, waits)| **waits == 0);
        let mut free: BinaryHeap<_> =
            free.map(|(moment, _)| Reverse((hint(moment), moment))).collect();
        let mut places = vec![u32::MAX; self.moments()];
        let mut next = 0;
        while let Some(Reverse((_, moment))) = free.pop() {
            places[moment as usize] = next;
            next += 1;
            for to in self.from(moment) {
                waits[*to as usize] -= 1;
                if waits[*to as usize] == 0 {
                    free.push(Reverse((hint(*to), *to)));
                }
            }
        }
        if next as usize == self.moments() {
            return Ok(places);
        }
        Err(places.into_iter().map(|place| place == u32::MAX).collect())
    }

    /// The moments in some order that obeys all edges; or those that have no place.
    pub(crate) fn sorted(&self) -> Result<Vec<u32>, Vec<bool>> {
        let mut waits = self.waits();
        let mut free: Vec<u32> =
            (0..self.moments() as u32).filter(|it| waits[*it as usize] == 0).collect();
        let mut sorted = Vec::with_capacity(self.moments());
        while let Some(moment) = free.pop() {
            sorted.push(moment);
            for to in self.from(moment) {
                let waits = &mut waits[*to as usize];
                *waits -= 1;
                if *waits == 0 {
                    free.push(*to);
                }
            }
        }
        if sorted.len() == self.moments() {
            return Ok(sorted);
        }
        Err(waits.into_iter().map(|waits| waits > 0).collect())
    }

    /// A shortest circle of each knot, at most `most` of them, and the number of edges that were
    /// followed to find them. `edges` are those of the graph, `left` the moments without a place,
    /// `length` is what an edge counts. In a large knot the search covers only circles through some
    /// moments, those with the smallest `rank`.
    pub(crate) fn circles<W: Copy>(
        &self,
        edges: &[Edge<W>],
        left: &[bool],
        most: usize,
        rank: impl Fn(u32) -> u64,
        length: impl Fn(W) -> u32,
    ) -> (Vec<Circle<W>>, u64) {
        let mut knots = self.knots(left);
        for knot in &mut knots {
            knot.sort_by_key(|moment| rank(*moment));
        }
        let mut number = vec![0_u32; self.moments()];
        for (knot, moments) in (1..).zip(&knots) {
            for moment in moments {
                number[*moment as usize] = knot;
            }
        }
        let mut next = self.starts.clone();
        let mut ordered = edges.to_vec();
        for edge in edges {
            ordered[place(&mut next, edge)] = *edge;
        }
        let mut search = Search {
            graph: self,
            edges: &ordered,
            number: &number,
            length: &length,
            reached: vec![u32::MAX; self.moments()],
            by: vec![u32::MAX; self.moments()],
            touched: Vec::new(),
            followed: 0,
        };
        let circles = knots.iter().take(most).filter_map(|knot| search.shortest(knot)).collect();
        (circles, search.followed)
    }

    /// The knots among the moments that are left: sets of at least two in which each moment leads
    /// to all others. (Tarjan, without recursion.)
    fn knots(&self, left: &[bool]) -> Vec<Vec<u32>> {
        const NEW: u32 = u32::MAX;
        let mut found = vec![NEW; self.moments()];
        let mut low = vec![0_u32; self.moments()];
        let mut is_open = vec![false; self.moments()];
        let (mut open, mut knots, mut next) = (Vec::new(), Vec::new(), 0);
        for root in (0..self.moments() as u32).filter(|it| left[*it as usize]) {
            if found[root as usize] != NEW {
                continue;
            }
            let mut walk = vec![(root, 0)];
            while let Some((moment, edge)) = walk.last_mut() {
                let moment = *moment;
                if *edge == 0 {
                    found[moment as usize] = next;
                    low[moment as usize] = next;
                    next += 1;
                    open.push(moment);
                    is_open[moment as usize] = true;
                }
                if let Some(to) = self.from(moment).get(*edge).copied() {
                    *edge += 1;
                    if left[to as usize] && found[to as usize] == NEW {
                        walk.push((to, 0));
                    } else if is_open[to as usize] {
                        low[moment as usize] = low[moment as usize].min(found[to as usize]);
                    }
                    continue;
                }
                walk.pop();
                if let Some((before, _)) = walk.last() {
                    low[*before as usize] = low[*before as usize].min(low[moment as usize]);
                }
                if low[moment as usize] == found[moment as usize] {
                    let start = open.iter().rposition(|it| *it == moment).unwrap_or(0);
                    let knot = open.split_off(start);
                    for moment in &knot {
                        is_open[*moment as usize] = false;
                    }
                    if knot.len() > 1 {
                        knots.push(knot);
                    }
                }
            }
        }
        knots
    }
}

/// The index of an edge behind those that left its moment before it.
fn place<W>(next: &mut [u32], edge: &Edge<W>) -> usize {
    let place = &mut next[edge.from as usize];
    *place += 1;
    *place as usize - 1
}

/// A search for shortest circles within knots.
struct Search<'a, W, L> {
    graph: &'a Graph,
    /// The edges in the order of the moments that they leave.
    edges: &'a [Edge<W>],
    /// For each moment the number of its knot.
    number: &'a [u32],
    length: &'a L,
    /// For each moment its distance from the beginning, and the edge that leads to it.
    reached: Vec<u32>,
    by: Vec<u32>,
    touched: Vec<u32>,
    /// The number of edges that were followed.
    followed: u64,
}

impl<W: Copy, L: Fn(W) -> u32> Search<'_, W, L> {
    fn shortest(&mut self, knot: &[u32]) -> Option<Circle<W>> {
        let mut best: Option<(u32, Circle<W>)> = None;
        let followed_max = self.followed + FOLLOWED_MIN + FOLLOWED_PER_MOMENT * knot.len() as u64;
        for start in knot.iter().take(TRIED_MAX) {
            let least = best.as_ref().map_or(u32::MAX, |(least, _)| *least);
            best = self.from(*start, least).or(best);
            if self.followed > followed_max {
                break;
            }
        }
        best.map(|(_, circle)| circle)
    }

    /// The shortest circle through a moment, if it is shorter than `bound`. Edges count 0 or more,
    /// small numbers; the queue is searched in the order of the distance.
    fn from(&mut self, start: u32, bound: u32) -> Option<(u32, Circle<W>)> {
        for moment in self.touched.drain(..) {
            self.reached[moment as usize] = u32::MAX;
        }
        let mut queues: Vec<VecDeque<u32>> = vec![VecDeque::from([start])];
        let mut distance = 0;
        while distance < queues.len().min(bound as usize)
            && distance <= self.reached[start as usize] as usize
        {
            let Some(moment) = queues[distance].pop_front() else {
                distance += 1;
                continue;
            };
            let is_late = (self.reached[moment as usize] as usize) < distance;
            if is_late && moment != start {
                continue;
            }
            let range = self.graph.range(moment);
            self.followed += range.len() as u64;
            for (number, edge) in (range.start as u32..).zip(&self.edges[range]) {
                if self.number[edge.to as usize] != self.number[start as usize] {
                    continue;
                }
                let reached = distance + (self.length)(edge.why) as usize;
                if (reached as u32) < self.reached[edge.to as usize] {
                    self.reached[edge.to as usize] = reached as u32;
                    self.by[edge.to as usize] = number;
                    self.touched.push(edge.to);
                    if edge.to != start {
                        queues.resize(queues.len().max(reached + 1), VecDeque::new());
                        queues[reached].push_back(edge.to);
                    }
                }
            }
        }
        let length = self.reached[start as usize];
        if length >= bound {
            return None;
        }
        let mut circle = Vec::new();
        let mut moment = start;
        loop {
            let edge = self.edges[self.by[moment as usize] as usize];
            circle.push(edge);
            moment = edge.from;
            if moment == start {
                circle.reverse();
                return Some((length, circle));
            }
        }
    }
}
