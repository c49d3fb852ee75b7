//! The calls on ranges that cover the current key, during a sweep over the keys in order.
//!
//! In: calls, each with the runs of keys that it covers. Out: the covering calls around a given
//! time, each found in logarithmic time. A call is named by its *place* in the order of invocation.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use crate::call::{Call, NEVER};

pub(crate) struct Covering {
    /// All calls, in the order of invocation.
    calls: Vec<Call>,
    /// Their invocations, which a binary search reads with fewer cache misses.
    invocations: Vec<u64>,
    /// Each key at which a call begins or ceases to cover, with the call's place; the next is last.
    toggles: Vec<(u32, u32)>,
    /// A binary tree: node `n` sums up `2n` and `2n + 1`, and the second half are the places.
    nodes: Vec<Returns>,
    count: usize,
}

/// The earliest and the latest return among some covering calls.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Returns {
    earliest: u64,
    latest: u64,
}

impl Returns {
    const NONE: Self = Self { earliest: NEVER, latest: 0 };
}

impl Covering {
    /// Starts before the first key. The runs of one call must not overlap.
    pub(crate) fn of<Runs: IntoIterator<Item = Range<usize>>>(
        ranges: impl Iterator<Item = (Call, Runs)>,
    ) -> Self {
        let mut ranges: Vec<(Call, Runs)> = ranges.collect();
        ranges.sort_by_key(|(call, _)| (call.invoke, call.event));
        let mut calls = Vec::with_capacity(ranges.len());
        let mut toggles = Vec::new();
        for (place, (call, runs)) in (0..).zip(ranges) {
            calls.push(call);
            for run in runs.into_iter().filter(|run| !run.is_empty()) {
                toggles.extend([(run.start as u32, place), (run.end as u32, place)]);
            }
        }
        toggles.sort_unstable_by_key(|toggle| Reverse(*toggle));
        let nodes = vec![Returns::NONE; 2 * (calls.len() + 1).next_power_of_two()];
        let invocations = calls.iter().map(|call| call.invoke).collect();
        Self { calls, invocations, toggles, nodes, count: 0 }
    }

    /// Moves on to a later key.
    pub(crate) fn advance(&mut self, key: usize) {
        while let Some((_, place)) = self.toggles.pop_if(|(at, _)| *at as usize <= key) {
            self.toggle(place as usize);
        }
    }

    /// The number of calls that cover the key.
    pub(crate) fn count(&self) -> usize {
        self.count
    }

    pub(crate) fn call(&self, place: usize) -> Call {
        self.calls[place]
    }

    /// The first place whose call was invoked after a time.
    pub(crate) fn place_after(&self, time: u64) -> usize {
        self.invocations.partition_point(|invoke| *invoke <= time)
    }

    /// The first place whose call comes after this invocation and event.
    pub(crate) fn place_behind(&self, last: (u64, u32)) -> usize {
        self.calls.partition_point(|call| (call.invoke, call.event) <= last)
    }

    /// The covering calls from a place on.
    pub(crate) fn places_from(&self, place: usize) -> impl Iterator<Item = usize> {
        self.open_until(place, 0)
    }

    /// The covering calls from a place on that did not return before a time.
    pub(crate) fn open_until(&self, place: usize, time: u64) -> impl Iterator<Item = usize> {
        self.all(place, move |returns| returns.latest >= time.max(1))
    }

    /// The covering calls from a place on that returned before a time.
    pub(crate) fn returned_before(&self, place: usize, time: u64) -> impl Iterator<Item = usize> {
        self.all(place, move |returns| returns.earliest < time)
    }

    /// The covering calls among some places, the last to return first.
    pub(crate) fn by_latest_return(&self, places: Range<usize>) -> impl Iterator<Item = usize> {
        let entry = |node: usize| (self.nodes[node].latest, node);
        let mut subtrees = BinaryHeap::new();
        let (mut from, mut end) = (self.leaves() + places.start, self.leaves() + places.end);
        while from < end {
            subtrees.extend((from % 2 == 1).then(|| entry(from)));
            subtrees.extend((end % 2 == 1).then(|| entry(end - 1)));
            (from, end) = (from.div_ceil(2), end / 2);
        }
        std::iter::from_fn(move || {
            loop {
                let (_, node) = subtrees.pop().filter(|(latest, _)| *latest > 0)?;
                if node >= self.leaves() {
                    return Some(node - self.leaves());
                }
                subtrees.extend([entry(2 * node), entry(2 * node + 1)]);
            }
        })
    }

    /// The covering call that returned first, of those that were invoked after a time.
    pub(crate) fn first_to_return_after(&self, time: u64) -> Option<usize> {
        let place = self.place_after(time);
        let earliest = self.subtrees_from(place).map(|node| self.nodes[node].earliest).min()?;
        self.first(place, |returns| returns != Returns::NONE && returns.earliest <= earliest)
    }

    /// The last covering call before a place.
    pub(crate) fn last_before(&self, place: usize) -> Option<usize> {
        let is_covering = |node: usize| self.nodes[node] != Returns::NONE;
        let mut node = self.leaves() + place;
        while node.is_multiple_of(2) || !is_covering(node - 1) {
            node /= 2;
            if node <= 1 {
                return None;
            }
        }
        node -= 1;
        while node < self.leaves() {
            node = 2 * node + usize::from(is_covering(2 * node + 1));
        }
        Some(node - self.leaves())
    }

    /// The places from this one on that fit. Each is looked for only when it is asked for.
    fn all(&self, mut place: usize, fits: impl Fn(Returns) -> bool) -> impl Iterator<Item = usize> {
        std::iter::from_fn(move || self.first(place, &fits).inspect(|found| place = found + 1))
    }

    /// The first place from this one on that fits. A node must fit if one of its children does.
    fn first(&self, place: usize, fits: impl Fn(Returns) -> bool) -> Option<usize> {
        let mut node = self.subtrees_from(place).find(|node| fits(self.nodes[*node]))?;
        while node < self.leaves() {
            node = 2 * node + usize::from(!fits(self.nodes[2 * node]));
        }
        Some(node - self.leaves())
    }

    /// The nodes that together hold all places from this one on, in order.
    fn subtrees_from(&self, place: usize) -> impl Iterator<Item = usize> {
        let widest = |node: usize| node >> node.trailing_zeros();
        std::iter::successors(Some(widest(self.leaves() + place)), move |node| {
            (!(node + 1).is_power_of_two()).then(|| widest(node + 1))
        })
    }

    fn toggle(&mut self, place: usize) {
        let mut node = self.leaves() + place;
        let mut returns = Returns::NONE;
        if self.nodes[node] == Returns::NONE {
            let finish = self.calls[place].finish;
            returns = Returns { earliest: finish, latest: finish };
            self.count += 1;
        } else {
            self.count -= 1;
        }
        while node > 0 && self.nodes[node] != returns {
            self.nodes[node] = returns;
            let sibling = self.nodes[node ^ 1];
            returns.earliest = returns.earliest.min(sibling.earliest);
            returns.latest = returns.latest.max(sibling.latest);
            node /= 2;
        }
    }

    /// There is always a leaf behind the last call, so that every place has one.
    fn leaves(&self) -> usize {
        self.nodes.len() / 2
    }
}
