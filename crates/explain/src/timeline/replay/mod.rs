//! Goes through the facts of all sources in order of time, and derives events and states.
//!
//! Logs take precedence. A report of PD counts only where they are silent.

mod leaders;
mod replicas;

use crate::timeline::{
    Campaign, Event, Kind, RegionBounds, Role,
    fact::{Fact, What},
    state::{Belief, ClusterState, Process, RegionState},
    units::MS,
};
use std::collections::{BTreeMap, BTreeSet};
use text::words::seconds;

/// A store and a region.
type Replica = (u64, u64);

/// Sorts facts by time. Rounding can date a line just before the resume that let its store write
/// it, or just after the kill, so such a line is moved to the other side.
pub(crate) fn order(facts: &mut [Fact]) {
    const ROUNDING_NS: i64 = 2 * MS as i64;
    let signals = |kinds: [Kind; 2]| -> BTreeSet<_> {
        let is_signal =
            |it: &&Fact| matches!(&it.what, What::Event(kind, _) if kinds.contains(kind));
        let recorded = facts.iter().filter(|it| it.log.is_none());
        recorded.filter(is_signal).map(|it| (it.store, it.at_ns)).collect()
    };
    let starts = signals([Kind::Resumed, Kind::Restarted]);
    let stops = signals([Kind::Paused, Kind::Killed]);
    for fact in facts.iter_mut().filter(|it| it.log.is_some()) {
        let shifted = |by| (fact.store, fact.at_ns.saturating_add(by));
        if let Some((_, start_ns)) = starts.range(shifted(0)..shifted(ROUNDING_NS)).next() {
            fact.at_ns = *start_ns;
        } else if let Some((_, stop_ns)) = stops.range(shifted(-ROUNDING_NS)..=shifted(0)).next() {
            fact.at_ns = stop_ns - 1;
        }
    }
    facts.sort_by_cached_key(|it| it.at_ns);
}

/// Returns the events and states that follow from ordered facts.
pub(crate) fn replay(facts: &[Fact], gaps: &mut Vec<String>) -> (Vec<Event>, ClusterState) {
    let mut replay = Replay { logged: Logged::of(facts), ..Replay::default() };
    replay.has_all_votes = gaps.is_empty() && !replay.logged.voted.is_empty();
    for fact in facts {
        replay.describe(fact);
        match (&fact.what, fact.store, fact.region) {
            (What::Event(kind, text), ..) => replay.happen(fact, *kind, text),
            (What::Started, Some(store), _) => replay.start(fact, store),
            (What::SeenMembers(members), _, Some(region)) => {
                replay.see_members(fact, region, members);
            }
            (What::SeenLeading, Some(store), Some(region)) => {
                replay.see_leader(fact, (store, region));
            }
            (What::Became(role, term), Some(store), Some(region)) => {
                if *role == Role::Candidate {
                    replay.vote((store, region), *term, None);
                }
                replay.take_role(fact, (store, region), *role, Some(*term));
            }
            (What::Campaigned(campaign, term), Some(store), Some(region)) => {
                replay.campaign(fact, (store, region), *campaign, *term);
            }
            (What::Voted { peer, term, is_behind }, Some(store), Some(region)) => {
                replay.state.unsafe_votes.extend(is_behind.then_some([region, *term, store]));
                replay.vote((store, region), *term, Some(*peer));
            }
            (_, Some(store), Some(region)) => replay.change_replica(fact, (store, region)),
            _ => {}
        }
    }
    for (file, at_ns) in replay.unlogged_elections {
        if !gaps.iter().any(|it| it.starts_with(file)) {
            gaps.push(format!(
                "{file} lacks an election that PD saw at {}",
                seconds(at_ns / 1_000_000)
            ));
        }
    }
    (replay.events, replay.state)
}

/// What the logs state at any time, for looking ahead.
#[derive(Default)]
struct Logged<'a> {
    /// The time and file of each store's last fact.
    last: BTreeMap<u64, (u64, &'a str)>,
    /// The time at which each replica first stated its role.
    roles: BTreeMap<Replica, u64>,
    elections: BTreeSet<(Replica, u64)>,
    /// The regions and terms in which a replica voted for another.
    voted: BTreeSet<(u64, u64)>,
    /// The senders of snapshots, by region and time.
    senders: BTreeMap<(u64, i64), u64>,
    /// The time and target of a merge, by the replica of its source.
    merges: BTreeMap<Replica, (i64, u64)>,
    /// When the first replica applied a merge, by its source.
    first_merges: BTreeMap<u64, u64>,
}

impl<'a> Logged<'a> {
    fn of(facts: &'a [Fact]) -> Self {
        let mut logged = Self::default();
        for fact in facts {
            let (Some(log), Some(store)) = (&fact.log, fact.store) else { continue };
            let at_ns = fact.run_ns();
            logged.last.insert(store, (at_ns, &log.file));
            let Some(region) = fact.region else { continue };
            if matches!(fact.what, What::Became(..) | What::Campaigned(..)) {
                logged.roles.entry((store, region)).or_insert(at_ns);
            }
            match fact.what {
                What::Became(Role::Leader, _) => {
                    _ = logged.elections.insert(((store, region), at_ns));
                }
                What::Voted { term, .. } | What::Supported(term) => {
                    logged.voted.insert((region, term));
                }
                What::SnapshotSent => _ = logged.senders.insert((region, fact.at_ns), store),
                What::Merged { source } => {
                    logged.merges.insert((store, source), (fact.at_ns, region));
                    logged.first_merges.entry(source).or_insert(at_ns);
                }
                _ => {}
            }
        }
        logged
    }
}

#[derive(Default)]
struct Replay<'a> {
    events: Vec<Event>,
    state: ClusterState,
    logged: Logged<'a>,
    /// True if the logs are complete, and of a release that logs votes.
    has_all_votes: bool,
    /// The replicas that believe that they lead.
    leading: BTreeSet<Replica>,
    /// Each replica's last campaign, and the term that it was for.
    campaigns: BTreeMap<Replica, (Campaign, u64)>,
    /// The peer that a replica voted for in a term; `None` for itself.
    votes: BTreeMap<(Replica, u64), Option<u64>>,
    /// The highest term that was won in each region.
    terms: BTreeMap<u64, u64>,
    /// The leader that PD last reported for each region.
    reported: BTreeMap<u64, u64>,
    /// The voters that PD last reported for each region.
    reported_voters: BTreeMap<u64, Vec<u64>>,
    /// The version and time of each region's last membership in a log.
    memberships: BTreeMap<u64, (u64, u64)>,
    /// The regions that each store has split, as they were before.
    splits: BTreeMap<u64, Vec<&'a RegionBounds>>,
    /// The event of each replica's last snapshot, until TiKV's next line gives its bounds.
    snapshots: BTreeMap<Replica, usize>,
    /// The stores that the nemesis has restarted, and that have not logged their start yet.
    starting: BTreeSet<u64>,
    /// The first election that each log lacks.
    unlogged_elections: BTreeMap<&'a str, u64>,
}

impl Replay<'_> {
    fn region(&mut self, region: u64) -> &mut RegionState {
        self.state.regions.entry(region).or_default()
    }

    /// Sets a replica's role. Returns true if it believed that it led.
    fn believe(&mut self, at_ns: u64, replica: Replica, belief: Belief) -> bool {
        self.region(replica.1).replicas.entry(replica.0).or_default().set(at_ns, belief);
        match belief {
            Some((Role::Leader, _)) => !self.leading.insert(replica),
            _ => self.leading.remove(&replica),
        }
    }

    /// Adds an event, unless it repeats the state of a process: the final healing resumes running
    /// stores, and both the log and the history record a crash.
    fn happen(&mut self, fact: &Fact, kind: Kind, text: &str) {
        let (store, at_ns) = match fact.store {
            Some(store) => (store, fact.run_ns()),
            None => return self.events.push(fact.event(kind, text)),
        };
        let process = match (kind, self.state.process(store, at_ns)) {
            (Kind::Paused, Process::Running) => Process::Paused,
            (Kind::Resumed, Process::Paused) | (Kind::Restarted, Process::Dead) => Process::Running,
            (Kind::Killed | Kind::Crashed, Process::Running | Process::Paused) => Process::Dead,
            (Kind::Killed, _) if fact.fault.is_some() => Process::Dead,
            (Kind::Paused | Kind::Resumed | Kind::Restarted | Kind::Killed | Kind::Crashed, _) => {
                return;
            }
            _ => return self.events.push(fact.event(kind, text)),
        };
        self.events.push(fact.event(kind, text));
        self.state.processes.entry(store).or_default().set(at_ns, process);
        match kind {
            Kind::Killed | Kind::Crashed => self.end_leaderships(at_ns, store),
            Kind::Restarted => _ = self.starting.insert(store),
            Kind::Resumed => {
                for replica in self.led_by(store) {
                    self.depose_if_unlogged(at_ns, replica);
                }
            }
            _ => {}
        }
    }

    /// Notes a start in a log. The history has no step for those that are part of another fault.
    fn start(&mut self, fact: &Fact, store: u64) {
        let at_ns = fact.run_ns();
        self.end_leaderships(at_ns, store);
        self.state.processes.entry(store).or_default().set(at_ns, Process::Running);
        if !self.starting.remove(&store) && at_ns > 0 {
            self.events.push(fact.event(Kind::Restarted, "started"));
        }
    }
}
