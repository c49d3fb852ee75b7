//! Looks for an order of all starts and commits that explains what the transactions saw.
//!
//! In: versions. Out: an order, or the circles that forbid every one. Snapshot isolation is exactly
//! this: each transaction has a start and a later commit, sees what had been committed at its
//! start, and commits only if nobody wrote its keys in between. (Adya, *Weak consistency*, 1999,
//! has the same as a graph of transactions with start edges.) So a history keeps it if and only if
//! the moments have an order with these edges:
//!
//! | edge | from | to |
//! |---|---|---|
//! | [`Why::Own`] | start | commit of the same transaction |
//! | [`Why::Saw`] | commit of the writer | start of the reader |
//! | [`Why::Missed`] | start of the reader | commit of whoever wrote the next version |
//! | [`Why::Replaced`] | commit of a version's writer | start of the next version's writer |
//! | [`Why::RealTime`] | commit, acknowledged | start, invoked later, unless it reads the past |
//!
//! A read at the maximum timestamp has real-time edges only with the accesses to its own key.
//!
//! A transaction that locked what it read saw the state at its commit; then the edge is about that
//! moment. A pessimistic writer may start before the version that it replaces was committed.
//!
//! The last edges but one need the order of a key's versions. [Links](super::versions) make chains;
//! the chain of the first version comes first. If more chains are left, which are writes that
//! nobody read before writing, their order is looked for. First it is that of the other edges. If
//! that leads in a circle, one pair of chains on the circle must be the other way round: each is
//! tried. The search is complete, and bounded by a budget in edges.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use crate::call::NEVER;

use super::circle::involved;
use super::graph::{Circle, Edge, Graph};
use super::lowering::Via;
use super::recorded::{Fate, Recorded};
use super::versions::{NONE, Version, Versions};

/// The reason for an edge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Why {
    Own,
    /// A way between moments that have a clock.
    Clock,
    RealTime,
    Timestamp,
    /// The index of a read.
    Saw(u32),
    /// The index of a read.
    Missed(u32),
    /// A version that was replaced.
    Replaced(Version),
}

/// The most circles that are returned.
const CIRCLES_MAX: usize = 16;

/// The length of an edge of what was missed where few of them are looked for.
const MISSED: u32 = 16;

/// The demands on an order beside the answers of the transactions.
#[derive(Debug, Clone, Copy)]
pub(super) struct Demands {
    /// A transaction sees all that had been acknowledged before it began.
    pub(super) real_time: bool,
    /// The order is that of the timestamps.
    pub(super) timestamps: bool,
}

/// The answer to the search.
#[derive(Debug)]
pub(super) enum Order {
    /// Any order of the moments that obeys these edges.
    Found(Graph),
    /// There is none, for these circles.
    Forbidden(Vec<Circle<Why>>),
    /// There is none: whichever way the unread writes of a key are ordered, some of these
    /// transactions are in the way. If only one way is left after a look at each, its circle.
    None(BTreeSet<u32>, Option<Circle<Why>>),
    /// The budget was used up.
    Unknown,
}

/// The moment of a transaction's start.
pub(super) fn start(txn: u32) -> u32 {
    2 * txn
}

/// The moment of a transaction's commit.
pub(super) fn commit(txn: u32) -> u32 {
    2 * txn + 1
}

/// Looks for an order. `budget` is the number of edges that may be followed; what is left of it
/// stays there.
pub(super) fn find(
    recorded: &Recorded,
    versions: &Versions,
    demands: Demands,
    budget: &Cell<u64>,
) -> Order {
    let mut search = Search::new(recorded, versions, demands, budget);
    let hint = search.hint();
    let open = search.open_chains();
    if open.is_empty() {
        let graph = search.graph(&versions.next);
        return match graph.is_ordered() {
            Ok(()) => Order::Found(graph),
            Err(left) => Order::Forbidden(search.circles(&graph, &left, &hint, true)),
        };
    }
    let graph = search.graph(&versions.next);
    let places = match graph.order(|moment| hint.get(moment as usize).copied().unwrap_or(0)) {
        Ok(places) => places,
        Err(left) => return Order::Forbidden(search.circles(&graph, &left, &hint, true)),
    };
    search.chains = open;
    for chains in search.chains.values_mut() {
        chains.sort_by_key(|head| {
            versions.writer(*head).map_or(0, |txn| places[commit(txn) as usize])
        });
    }
    match search.try_order(&mut Vec::new()) {
        Tried::Found(graph) => Order::Found(graph),
        Tried::None => {
            let only = search.first.filter(|_| !search.has_choice);
            Order::None(search.in_the_way, only)
        }
        Tried::Unknown => Order::Unknown,
        Tried::Forbidden(circles) => Order::Forbidden(circles),
    }
}

/// The circles that forbid every order, whatever the order of unread writes is. Of the keys in
/// `lost` an update was lost: an unread version there has no certain place.
pub(super) fn certain_circles(
    recorded: &Recorded,
    versions: &Versions,
    lost: &BTreeSet<u32>,
    budget: &Cell<u64>,
) -> Vec<Circle<Why>> {
    let demands = Demands { real_time: false, timestamps: false };
    let next = certain(versions, lost);
    let mut search = Search::new(recorded, versions, demands, budget);
    let graph = search.graph(&next);
    let left = graph.is_ordered().err();
    left.map_or_else(Vec::new, |left| search.circles(&graph, &left, &search.hint(), true))
}

struct Search<'a> {
    recorded: &'a Recorded,
    versions: &'a Versions,
    /// The edges of the last graph. The first of them do not depend on the order of versions.
    edges: Vec<Edge<Why>>,
    fixed: usize,
    moments: usize,
    /// For each key with chains of unknown order their first versions.
    chains: BTreeMap<u32, Vec<Version>>,
    in_the_way: BTreeSet<u32>,
    /// The first circle that was met.
    first: Option<Circle<Why>>,
    /// True if another way than that of the first circle was open for more than one step.
    has_choice: bool,
    budget: &'a Cell<u64>,
}

enum Tried {
    Found(Graph),
    None,
    Unknown,
    /// No chain is on the circle, so no order helps.
    Forbidden(Vec<Circle<Why>>),
}

/// A pair of chains of one key, by their first versions, the earlier one first.
type Pair = (Version, Version);

impl<'a> Search<'a> {
    fn new(
        recorded: &'a Recorded,
        versions: &'a Versions,
        demands: Demands,
        budget: &'a Cell<u64>,
    ) -> Self {
        let moments = 2 * recorded.all.len();
        let mut search = Self {
            recorded,
            versions,
            edges: Vec::new(),
            fixed: 0,
            moments,
            chains: BTreeMap::new(),
            in_the_way: BTreeSet::new(),
            first: None,
            has_choice: false,
            budget,
        };
        for txn in search.committed() {
            search.edges.push(Edge { from: start(txn), to: commit(txn), why: Why::Own });
        }
        for (number, (read, seen)) in (0..).zip(versions.accesses.reads.iter().zip(&versions.seen))
        {
            if let Some(writer) = versions.writer(*seen) {
                let to = if read.at_commit { commit(read.txn) } else { start(read.txn) };
                search.edges.push(Edge { from: commit(writer), to, why: Why::Saw(number) });
            }
        }
        if demands.real_time {
            let is_global = |txn: &u32| !recorded.all[*txn as usize].is_latest;
            let ends = search
                .committed()
                .filter(is_global)
                .map(|txn| (recorded.all[txn as usize].finish, commit(txn)));
            let ends = ends.filter(|(finish, _)| *finish != NEVER).collect();
            // The timestamps say how far in the past a stale read may be.
            let is_fresh = |txn: &u32| recorded.all[*txn as usize].stale_ms.is_none();
            let begins = search.committed().filter(is_global).filter(is_fresh);
            let begins = begins.map(|txn| (recorded.all[txn as usize].invoke, start(txn)));
            let begins = begins.collect();
            search.clock(ends, begins, Why::RealTime);
            search.latest_reads();
        }
        if demands.timestamps {
            search.timestamps();
        }
        search.fixed = search.edges.len();
        search
    }

    fn committed(&self) -> impl Iterator<Item = u32> + use<'a> {
        let committed = (0..).zip(&self.versions.is_committed);
        committed.filter(|(_, is_committed)| **is_committed).map(|(txn, _)| txn)
    }

    /// Orders in real time the accesses to each key that was read at the maximum timestamp.
    fn latest_reads(&mut self) {
        let (all, accesses) = (&self.recorded.all, &self.versions.accesses);
        let latest = accesses.reads.iter().filter(|read| all[read.txn as usize].is_latest);
        let mut keys: BTreeMap<u32, [Vec<(u64, u32)>; 2]> =
            latest.map(|read| (read.key, Default::default())).collect();
        let reads = accesses.reads.iter().filter(|read| read.via != Via::Lock).map(|read| {
            (read.key, read.txn, if read.at_commit { commit(read.txn) } else { start(read.txn) })
        });
        let writes =
            accesses.writes.iter().filter(|it| self.versions.is_committed[it.txn as usize]);
        for (key, txn, moment) in reads.chain(writes.map(|it| (it.key, it.txn, commit(it.txn)))) {
            let (Some([ends, begins]), txn) = (keys.get_mut(&key), &all[txn as usize]) else {
                continue;
            };
            ends.extend((txn.finish != NEVER).then_some((txn.finish, moment)));
            begins.extend(txn.stale_ms.is_none().then_some((txn.invoke, moment)));
        }
        for [ends, begins] in keys.into_values() {
            self.clock(ends, begins, Why::RealTime);
        }
    }

    /// Puts the moments that have a timestamp into its order. At the same one, commits come first.
    fn timestamps(&mut self) {
        let mut moments = Vec::new();
        for txn in self.committed() {
            let it = &self.recorded.all[txn as usize];
            moments.extend(it.start_ts.map(|ts| ((ts, true), start(txn))));
            moments.extend(it.commit_ts.map(|ts| ((ts, false), commit(txn))));
        }
        // Numbers in place of the pairs; all that is smaller comes before.
        moments.sort_unstable();
        let mut rank = 0;
        let mut before = None;
        let mut ranked = Vec::with_capacity(moments.len());
        for (at, moment) in moments {
            rank += u64::from(before.replace(at).is_some_and(|before| before != at));
            ranked.push((rank, moment));
        }
        self.clock(ranked.clone(), ranked, Why::Timestamp);
    }

    /// Adds edges from each of `ends` to each of `begins` that is later. To be few, they go over
    /// moments between them.
    fn clock(&mut self, mut ends: Vec<(u64, u32)>, begins: Vec<(u64, u32)>, why: Why) {
        ends.sort_unstable();
        let first = self.moments as u32;
        self.moments += ends.len();
        for (between, (_, moment)) in (first..).zip(&ends) {
            self.edges.push(Edge { from: *moment, to: between, why: Why::Clock });
            if between > first {
                self.edges.push(Edge { from: between - 1, to: between, why: Why::Clock });
            }
        }
        for (at, moment) in begins {
            let before = ends.partition_point(|(end, _)| *end < at) as u32;
            if before > 0 {
                self.edges.push(Edge { from: first + before - 1, to: moment, why });
            }
        }
    }

    /// For each moment a time at which it may have been.
    fn hint(&self) -> Vec<u64> {
        let times = self.recorded.all.iter().flat_map(|txn| {
            let commit = if txn.fate == Fate::Committed { txn.finish } else { txn.invoke };
            [txn.invoke, commit]
        });
        times.collect()
    }

    /// For each key the first versions of its chains, without the chain of the key's first version.
    fn open_chains(&self) -> BTreeMap<u32, Vec<Version>> {
        let mut chains: BTreeMap<u32, Vec<Version>> = BTreeMap::new();
        for (version, write) in (0..).zip(&self.versions.accesses.writes) {
            if self.versions.previous[version as usize] == NONE && self.versions.is_there(version) {
                chains.entry(write.key).or_default().push(version);
            }
        }
        chains
    }

    /// The graph for an order of versions.
    fn graph(&mut self, next: &[Version]) -> Graph {
        let Self { recorded, versions, edges, .. } = self;
        edges.truncate(self.fixed);
        let reads = versions.accesses.reads.iter().zip(&versions.seen);
        for (number, (read, seen)) in (0..).zip(reads) {
            if *seen != NONE
                && next[*seen as usize] != NONE
                && let Some(writer) = versions.writer(next[*seen as usize])
                && writer != read.txn
            {
                let from = if read.holds { commit(read.txn) } else { start(read.txn) };
                edges.push(Edge { from, to: commit(writer), why: Why::Missed(number) });
            }
        }
        for (version, next) in (0..).zip(next) {
            if *next != NONE
                && let (Some(writer), Some(after)) =
                    (versions.writer(version), versions.writer(*next))
            {
                let is_pessimistic = recorded.all[after as usize].is_pessimistic;
                let to = if is_pessimistic { commit(after) } else { start(after) };
                edges.push(Edge { from: commit(writer), to, why: Why::Replaced(version) });
            }
        }
        self.spend(self.edges.len() as u64);
        Graph::new(self.moments, &self.edges)
    }

    fn spend(&self, edges: u64) {
        self.budget.set(self.budget.get().saturating_sub(edges));
    }

    /// The shortest circles; if they are to be told, also those on which fewer transactions missed
    /// something: what they show is graver, and takes more transactions.
    fn circles(
        &self,
        graph: &Graph,
        left: &[bool],
        hint: &[u64],
        for_report: bool,
    ) -> Vec<Circle<Why>> {
        // The transaction that missed the youngest version is on a short circle.
        let mut late = vec![u64::MAX; left.len()];
        for edge in self.edges.iter().filter(|edge| matches!(edge.why, Why::Missed(_))) {
            let (from, to) = (edge.from as usize, edge.to as usize);
            if let Some(by) = hint[from].checked_sub(hint[to]) {
                late[from] = late[from].min(by);
            }
        }
        let shortest = |length: u32| {
            let (circles, followed) = graph.circles(
                &self.edges,
                left,
                CIRCLES_MAX,
                |moment| late[moment as usize],
                |why| match why {
                    Why::Own | Why::Clock => 0,
                    Why::Missed(_) => length,
                    _ => 1,
                },
            );
            self.spend(followed);
            circles
        };
        let mut circles = shortest(1);
        let missed = |circle: &Circle<Why>| {
            circle.iter().filter(|edge| matches!(edge.why, Why::Missed(_))).count()
        };
        let least = circles.iter().map(missed).min().filter(|least| for_report && *least > 1);
        if let Some(least) = least {
            let graver = shortest(MISSED).into_iter();
            circles.extend(graver.filter(|circle| missed(circle) < least));
        }
        circles
    }

    /// Tries the order of chains that the hints and these pairs give, and if it leads in a circle
    /// each way out of that.
    fn try_order(&mut self, pairs: &mut Vec<Pair>) -> Tried {
        if self.budget.get() == 0 {
            return Tried::Unknown;
        }
        let mut next = self.versions.next.clone();
        // For the last version of a chain the pair that it makes with the chain behind it.
        let mut decided: BTreeMap<Version, Pair> = BTreeMap::new();
        for (key, chains) in &self.chains {
            let Some(chains) = ordered(chains, pairs) else { return Tried::None };
            let mut last = self.versions.last(self.versions.first(*key));
            let mut before = None;
            for head in chains {
                next[last as usize] = head;
                if let Some(before) = before.replace(head) {
                    decided.insert(last, (before, head));
                }
                last = self.versions.last(head);
            }
        }
        let graph = self.graph(&next);
        let Err(left) = graph.is_ordered() else { return Tried::Found(graph) };
        let mut found = self.circles(&graph, &left, &self.hint(), pairs.is_empty());
        let decisions = |circle: &Circle<Why>| -> Vec<Pair> {
            let pairs_of = circle.iter().filter_map(|edge| match edge.why {
                Why::Missed(read) => decided.get(&self.versions.seen[read as usize]),
                Why::Replaced(version) => decided.get(&version),
                _ => None,
            });
            let mut free: Vec<Pair> =
                pairs_of.filter(|pair| !pairs.contains(pair)).copied().collect();
            free.sort_unstable();
            free.dedup();
            free
        };
        let Some(least) = (0..found.len()).min_by_key(|at| decisions(&found[*at]).len()) else {
            return Tried::Unknown;
        };
        let free = decisions(&found[least]);
        if free.is_empty() && pairs.is_empty() {
            found.retain(|circle| decisions(circle).is_empty());
            return Tried::Forbidden(found);
        }
        self.in_the_way.extend(involved(self.recorded, self.versions, &found[least]));
        let depth = pairs.len();
        self.has_choice |= depth > 0 && !free.is_empty();
        self.first.get_or_insert_with(|| found.swap_remove(least));
        for (earlier, later) in free {
            pairs.push((later, earlier));
            let tried = self.try_order(pairs);
            if !matches!(tried, Tried::None) {
                return tried;
            }
            pairs.pop();
            pairs.push((earlier, later));
        }
        pairs.truncate(depth);
        Tried::None
    }
}

/// For each version the next one, with the chains whose place is certain: where a key has only one
/// beside that of its first version, and is not in `lost`.
pub(super) fn certain(versions: &Versions, lost: &BTreeSet<u32>) -> Vec<Version> {
    let mut chains: BTreeMap<u32, Option<Version>> = BTreeMap::new();
    for (version, write) in (0..).zip(&versions.accesses.writes) {
        if versions.previous[version as usize] == NONE && versions.is_there(version) {
            let is_only = !chains.contains_key(&write.key) && !lost.contains(&write.key);
            chains.insert(write.key, is_only.then_some(version));
        }
    }
    let mut next = versions.next.clone();
    for (key, chain) in chains {
        if let Some(chain) = chain {
            next[versions.last(versions.first(key)) as usize] = chain;
        }
    }
    next
}

/// The chains in their order, with these pairs obeyed; `None` if the pairs contradict each other.
fn ordered(chains: &[Version], pairs: &[Pair]) -> Option<Vec<Version>> {
    let concerned = |pair: &&Pair| chains.contains(&pair.0);
    let pairs: Vec<&Pair> = pairs.iter().filter(concerned).collect();
    if pairs.is_empty() {
        return Some(chains.to_vec());
    }
    let mut left = chains.to_vec();
    let mut ordered = Vec::with_capacity(left.len());
    while !left.is_empty() {
        let waits =
            |head: &Version| pairs.iter().any(|pair| pair.1 == *head && left.contains(&pair.0));
        let free = left.iter().position(|head| !waits(head))?;
        ordered.push(left.remove(free));
    }
    Some(ordered)
}
