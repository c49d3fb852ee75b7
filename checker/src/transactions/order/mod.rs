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
//! Without real time, those edges remain between the transactions of one client (a *session*).
//! A read at the maximum timestamp has real-time edges only with the accesses to its own key.
//!
//! A transaction that locked what it read saw the state at its commit; then the edge is about that
//! moment. A pessimistic writer may start before the version that it replaces was committed.
//!
//! The last edges but one need the order of a key's versions. [Links](super::versions) make chains;
//! the chain of the first version comes first. If more chains are left, which are writes that
//! nobody read before writing, [their order](chains) is searched for. Reads whose version is not
//! known have no such edges, and need [another search](repair).

mod blind_writes;
pub(super) mod chains;
pub(super) mod circle;
pub(super) mod graph;
mod repair;

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use crate::call::NEVER;
use crate::options::Options;

use super::recorded::{Fate, Recorded};
use super::schedule::Schedule;
use super::versions::Versions;
use super::{
    effort::{Effort, WHOLE_MAX},
    precedence::{NONE, Version, Why, commit, start},
    versions::{accesses::Kind, lowering::Via},
};
use chains::Ordered;
use circle::involved;
use graph::{Circle, Edge, Graph};
use repair::Repaired;

/// The most circles that are returned.
const CIRCLES_MAX: usize = 16;

/// The most transactions among which a refutation is named by a circle. In a longer history the
/// first guess has circles that have nothing to do with it.
const NAMED_MAX: usize = 300;

/// The length of an edge of what was missed where few of them are looked for.
const MISSED: u32 = 16;

/// The demands on an order beside the answers of the transactions.
#[derive(Debug, Clone, Copy)]
pub(super) struct Demands {
    /// A transaction sees all that had been acknowledged before it began.
    pub(super) real_time: bool,
    /// A transaction sees its own client's earlier ones.
    pub(super) sessions: bool,
    /// The order is that of the timestamps.
    pub(super) timestamps: bool,
}

impl Demands {
    /// Nothing but the answers.
    pub(super) const NONE: Self = Self { real_time: false, sessions: false, timestamps: false };

    /// What the user demands, without timestamps.
    pub(super) fn of(options: &Options) -> Self {
        Self { real_time: options.real_time, sessions: !options.real_time, timestamps: false }
    }
}

/// The answer to the search.
#[derive(Debug)]
pub(super) enum Order {
    /// There is one in which each version is followed by this one.
    Found(Vec<Version>),
    /// This one also explains the reads whose version is not known.
    Scheduled(Schedule),
    /// There is none, for these circles.
    Forbidden(Vec<Circle<Why>>),
    /// There is none: whichever way the unread writes of a key are ordered, some of these
    /// transactions are in the way. If only one way is left after a look at each, its circle.
    None(BTreeSet<u32>, Option<Circle<Why>>),
    /// The budget's steps were used up.
    OutOfSteps,
    /// The budget's memory was used up.
    OutOfMemory,
}

impl Order {
    pub(super) fn is_found(&self) -> bool {
        matches!(self, Self::Found(_) | Self::Scheduled(_))
    }

    pub(super) fn is_refuted(&self) -> bool {
        matches!(self, Self::Forbidden(_) | Self::None(..))
    }
}

/// Looks for an order of the reads whose version is known. `budget` is the number of edges that may be followed; what is left of it
/// stays there. The search may remember its choices in `bytes_max`.
fn find(
    recorded: &Recorded,
    versions: &Versions,
    demands: Demands,
    (budget, bytes_max): (&Cell<u64>, u64),
) -> Order {
    let mut search = Search::new(recorded, versions, demands, budget);
    let graph = search.graph(&versions.next);
    let sorted = match graph.sorted() {
        Ok(sorted) => sorted,
        Err(left) => return Order::Forbidden(search.circles(&graph, &left, &search.hint())),
    };
    if chains::heads(versions).next().is_none() {
        return Order::Found(versions.next.clone());
    }
    let certain = (graph, sorted, &mut search.edges);
    match chains::order((recorded, versions), certain, (budget, bytes_max)) {
        Ordered::Next(next) => Order::Found(next),
        Ordered::Refuted(txns, _) if recorded.all.len() > NAMED_MAX => Order::None(txns, None),
        Ordered::Refuted(txns, chains) => search.named(txns, &chains),
        Ordered::OutOfSteps => Order::OutOfSteps,
        Ordered::OutOfMemory => Order::OutOfMemory,
    }
}

/// Looks for an order of all reads, with a budget as for [`find`].
fn find_for_all_reads(
    recorded: &Recorded,
    versions: &Versions,
    demands: Demands,
    budget: (&Cell<u64>, u64),
) -> Order {
    let mut search = Search::empty(recorded, versions, budget.0);
    search.includes_unknown = true;
    search.add_fixed(Demands { real_time: false, ..demands });
    if demands.real_time {
        search.latest_reads();
    }
    search.unread_appends();
    search.fixed = search.edges.len();
    let graph = search.graph(&versions.next);
    let sorted = match graph.sorted() {
        Ok(sorted) => sorted,
        Err(left) => return Order::Forbidden(search.circles(&graph, &left, &search.hint())),
    };
    drop(search);
    match repair::search((recorded, versions), (graph, sorted), demands.real_time, budget) {
        Repaired::Order(schedule) => Order::Scheduled(schedule),
        Repaired::Refuted(nodes) => {
            Order::None(chains::involved((recorded, versions), &nodes, &[]), None)
        }
        Repaired::OutOfSteps => Order::OutOfSteps,
        Repaired::OutOfMemory => Order::OutOfMemory,
    }
}

/// The starts and commits in an order of versions that was [found](find). It respects real time if
/// it can.
pub(super) fn schedule(
    recorded: &Recorded,
    versions: &Versions,
    demands: Demands,
    next: &[Version],
) -> Option<Schedule> {
    let places = |demands| {
        Search::new(recorded, versions, demands, &Cell::new(0)).graph(next).order(|_| 0).ok()
    };
    let places = places(Demands { real_time: true, ..demands }).or_else(|| places(demands))?;
    let mut nodes: Vec<u32> = (0..2 * recorded.all.len() as u32).collect();
    nodes.retain(|node| versions.is_committed[*node as usize / 2]);
    nodes.sort_unstable_by_key(|node| places[*node as usize]);
    Some(Schedule::of(recorded.all.len(), nodes))
}

/// The circles that forbid every order, whatever the order of unread writes is. Of the keys in
/// `lost` an update was lost: an unread version there has no certain place.
pub(super) fn certain_circles(
    recorded: &Recorded,
    versions: &Versions,
    lost: &BTreeSet<u32>,
    budget: &Cell<u64>,
) -> Vec<Circle<Why>> {
    let demands = Demands::NONE;
    let next = certain(versions, lost);
    let mut search = Search::new(recorded, versions, demands, budget);
    let graph = search.graph(&next);
    let left = graph.sorted().err();
    left.map_or_else(Vec::new, |left| search.circles(&graph, &left, &search.hint()))
}

struct Search<'a> {
    recorded: &'a Recorded,
    versions: &'a Versions,
    /// The edges of the last graph. The first of them do not depend on the order of versions.
    edges: Vec<Edge<Why>>,
    fixed: usize,
    moments: usize,
    /// True if every transaction of unknown outcome has edges, even one that was not seen.
    includes_unknown: bool,
    budget: &'a Cell<u64>,
}

impl<'a> Search<'a> {
    fn new(
        recorded: &'a Recorded,
        versions: &'a Versions,
        demands: Demands,
        budget: &'a Cell<u64>,
    ) -> Self {
        let mut search = Self::empty(recorded, versions, budget);
        search.add_fixed(demands);
        search
    }

    fn empty(recorded: &'a Recorded, versions: &'a Versions, budget: &'a Cell<u64>) -> Self {
        let moments = 2 * recorded.all.len();
        let edges = Vec::new();
        Self { recorded, versions, edges, fixed: 0, moments, includes_unknown: false, budget }
    }

    /// Adds the edges that do not depend on the order of versions.
    fn add_fixed(&mut self, demands: Demands) {
        let Self { recorded, versions, .. } = *self;
        for txn in self.committed() {
            self.edges.push(Edge { from: start(txn), to: commit(txn), why: Why::Own });
        }
        for (number, (read, seen)) in (0..).zip(versions.accesses.reads.iter().zip(&versions.seen))
        {
            if let Some(writer) = versions.writer(*seen) {
                let to = if read.at_commit { commit(read.txn) } else { start(read.txn) };
                self.edges.push(Edge { from: commit(writer), to, why: Why::Saw(number) });
            }
        }
        if demands.real_time {
            let is_global = |txn: &u32| !recorded.all[*txn as usize].is_latest;
            let ends = self
                .committed()
                .filter(is_global)
                .map(|txn| (recorded.all[txn as usize].finish, commit(txn)));
            let ends = ends.filter(|(finish, _)| *finish != NEVER).collect();
            // The timestamps say how far in the past a stale read may be.
            let is_fresh = |txn: &u32| recorded.all[*txn as usize].stale_ms.is_none();
            let begins = self.committed().filter(is_global).filter(is_fresh);
            let begins = begins.map(|txn| (recorded.all[txn as usize].invoke, start(txn)));
            let begins = begins.collect();
            self.clock(ends, begins, Why::RealTime);
            self.latest_reads();
        }
        if demands.sessions {
            self.sessions();
        }
        if demands.timestamps {
            self.timestamps();
        }
        self.fixed = self.edges.len();
    }

    fn committed(&self) -> impl Iterator<Item = u32> + use<'a> {
        let Self { recorded, versions, includes_unknown, .. } = *self;
        (0..recorded.all.len() as u32).filter(move |txn| {
            versions.is_committed[*txn as usize]
                || includes_unknown && recorded.all[*txn as usize].fate == Fate::Unknown
        })
    }

    /// Puts the elements that no read of a list has after all that are known to be in it.
    fn unread_appends(&mut self) {
        let versions = self.versions;
        let keys = 0..self.recorded.key_count;
        let lasts: Vec<Version> = keys.map(|key| versions.last(versions.first(key))).collect();
        for (write, previous) in versions.accesses.writes.iter().zip(&versions.previous) {
            let last = lasts[write.key as usize];
            if *previous == NONE
                && versions.accesses.kinds[write.key as usize] == Kind::List
                && let Some(writer) = versions.writer(last)
            {
                let why = Why::Replaced(last);
                self.edges.push(Edge { from: commit(writer), to: commit(write.txn), why });
            }
        }
    }

    /// Orders the transactions of each client by the events that invoked them.
    fn sessions(&mut self) {
        let mut sessions: BTreeMap<u64, [Vec<(u64, u32)>; 2]> = BTreeMap::new();
        for number in self.committed() {
            let txn = &self.recorded.all[number as usize];
            if txn.is_in_session && !txn.is_latest {
                let [ends, begins] = sessions.entry(txn.client).or_default();
                ends.extend((txn.finish != NEVER).then_some((txn.event, commit(number))));
                begins.extend(txn.stale_ms.is_none().then_some((txn.event, start(number))));
            }
        }
        for [ends, begins] in sessions.into_values() {
            self.clock(ends, begins, Why::RealTime);
        }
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
        let writes = self.committed().flat_map(|txn| accesses.writes_of(txn));
        let writes = writes.map(|write| accesses.writes[write as usize]);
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

    /// The shortest circles, and those on which fewer transactions missed
    /// something: what they show is graver, and takes more transactions.
    fn circles(&self, graph: &Graph, left: &[bool], hint: &[u64]) -> Vec<Circle<Why>> {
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
        let least = circles.iter().map(missed).min().filter(|least| *least > 1);
        if let Some(least) = least {
            let graver = shortest(MISSED).into_iter();
            circles.extend(graver.filter(|circle| missed(circle) < least));
        }
        circles
    }

    /// Names a refutation by the circle that the most plausible order of the chains has. `refuted`
    /// are the first versions of the chains whose every order was refuted.
    fn named(mut self, mut txns: BTreeSet<u32>, refuted: &[Version]) -> Order {
        let (versions, hint) = (self.versions, self.hint());
        let places =
            self.graph(&versions.next).order(|it| hint.get(it as usize).map_or(0, |it| *it));
        let Ok(places) = places else { return Order::None(txns, None) };
        let mut heads: Vec<Version> = chains::heads(versions).collect();
        let place = |head| versions.writer(head).map(|txn| places[commit(txn) as usize]);
        heads.sort_by_key(|head| (versions.key(*head), place(*head)));
        let mut next = versions.next.clone();
        // For the last version of a chain the pair that it makes with the chain behind it.
        let mut guessed: BTreeMap<Version, [Version; 2]> = BTreeMap::new();
        for heads in heads.chunk_by(|a, b| versions.key(*a) == versions.key(*b)) {
            next[versions.last(versions.first(versions.key(heads[0]))) as usize] = heads[0];
            for pair in heads.windows(2) {
                next[versions.last(pair[0]) as usize] = pair[1];
                guessed.insert(versions.last(pair[0]), [pair[0], pair[1]]);
            }
        }
        let graph = self.graph(&next);
        let Err(left) = graph.sorted() else { return Order::None(txns, None) };
        let choices = |circle: &Circle<Why>| -> BTreeSet<[Version; 2]> {
            let pairs = circle.iter().filter_map(|edge| match edge.why {
                Why::Missed(read) => guessed.get(&versions.seen[read as usize]),
                Why::Replaced(version) => guessed.get(&version),
                _ => None,
            });
            pairs.copied().collect()
        };
        let circles = self.circles(&graph, &left, &hint).into_iter();
        let (certain, others): (Vec<_>, Vec<_>) = circles.partition(|it| choices(it).is_empty());
        if !certain.is_empty() {
            return Order::Forbidden(certain);
        }
        let circle = others.into_iter().min_by_key(|circle| choices(circle).len());
        txns.extend(circle.iter().flat_map(|it| involved(self.recorded, versions, it)));
        let is_all = |circle: &Circle<Why>| {
            let mut blind = refuted.iter().filter(|head| versions.writer(**head).is_some());
            let pairs = choices(circle);
            blind.all(|head| pairs.iter().any(|pair| pair.contains(head)))
        };
        Order::None(txns, circle.filter(is_all))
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

/// For each version the next one in an order that was found, where every order agrees that it comes
/// later: it follows the key's initial chain, its writer read from the other writer, or it began
/// after that one was acknowledged.
pub(super) fn certain_of(
    recorded: &Recorded,
    versions: &Versions,
    mut next: Vec<Version>,
    real_time: bool,
) -> Vec<Version> {
    let reads = versions.accesses.reads.iter().zip(&versions.seen);
    let read_from: BTreeSet<(u32, u32)> =
        reads.filter_map(|(read, seen)| Some((read.txn, versions.writer(*seen)?))).collect();
    let initial = (0..recorded.key_count).map(|key| versions.last(versions.first(key)));
    let initial: Vec<(Version, Version)> = initial.map(|it| (it, next[it as usize])).collect();
    for (version, after) in (0..).zip(&mut next) {
        if *after == versions.next[version as usize] {
            continue;
        }
        let is_later = |(earlier, later): (u32, u32)| {
            let [first, second] = [earlier, later].map(|txn| &recorded.all[txn as usize]);
            real_time && first.finish < second.invoke || read_from.contains(&(later, earlier))
        };
        if !versions.writer(version).zip(versions.writer(*after)).is_some_and(is_later) {
            *after = NONE;
        }
    }
    for (last, after) in initial {
        next[last as usize] = after;
    }
    next
}

/// One of the two searches.
type Method = fn(&Recorded, &Versions, Demands, (&Cell<u64>, u64)) -> Order;

/// The searches for an order of one history.
#[derive(Clone, Copy)]
pub(super) struct Searches<'a> {
    pub(super) recorded: &'a Recorded,
    pub(super) versions: &'a Versions,
    pub(super) options: &'a Options,
}

impl Searches<'_> {
    /// Searches for an order of the reads whose version is known. Its refutations have names.
    pub(super) fn of_known_reads(self, demands: Demands, effort: &Effort) -> Order {
        self.run(find, demands, effort)
    }

    /// Searches for an order of all reads that can be judged.
    pub(super) fn of_all_reads(self, demands: Demands, effort: &Effort) -> Order {
        if self.versions.unsure == 0 || self.versions.unjudged > 0 {
            return self.of_known_reads(demands, effort);
        }
        let order = self.run(find_for_all_reads, demands, effort);
        if order.is_found() {
            return order;
        }
        let named = effort.for_naming(self.recorded, |it| self.of_known_reads(demands, it));
        if named.is_refuted() { named } else { order }
    }

    /// Real time confines a search, so an order that respects it is looked for first even if the
    /// user does not demand that.
    fn run(self, method: Method, demands: Demands, effort: &Effort) -> Order {
        let Self { recorded, versions, options } = self;
        let bytes_max = options.budget.bytes;
        let run =
            |demands| effort.lend(|steps| method(recorded, versions, demands, (steps, bytes_max)));
        if !options.real_time && recorded.all.len() > WHOLE_MAX {
            let order = run(Demands { real_time: true, ..demands });
            if order.is_found() {
                return order;
            }
        }
        run(demands)
    }
}
