//! Disturbances of a simulated cluster by faults, and their effects.
//!
//! In: a fault's disturbance, and its end. Out: the simulation's settings under all disturbances in
//! force: cuts and offsets of clocks add up, the worst weather and the slowest disk win, and the
//! newest drift.
//! The effect of a disturbance is counted (messages cut off, slow writes), so that one without an
//! effect is not taken for a fault.

use cluster::simulation::{
    MessageCounts, NetworkCondition, NetworkNode, SimulatedProcessState, Simulation,
};
use nemesis::{ClockError, Disturbance, NetworkPlace, Scope, StoreId, clock_off};
use std::collections::BTreeMap;
use text::words::counted;

/// The longest delay of a message divided by the shortest.
const DELAY_SPREAD: u64 = 10;

/// The period in which a store gets its share of the processor, microseconds.
const PERIOD_US: u64 = 100_000;
/// The time for which a store waits for memory, microseconds.
const FOR_MEMORY_US: u64 = 300_000;

type Link = (NetworkNode, NetworkNode);

/// The disturbances in force, by fault and victim.
#[derive(Debug, Default)]
pub struct Disturbances {
    in_force: BTreeMap<(usize, usize), InForce>,
}

#[derive(Debug)]
struct InForce {
    what: Disturbance,
    /// The links that it affects; empty if it affects all alike, or none.
    links: Vec<Link>,
    disk_delay_ms: Option<u64>,
    /// The count of `met` before this disturbance began.
    met_before: u64,
    counts_before: MessageCounts,
    clock_before_ms: i64,
}

impl Disturbances {
    /// Begins a fault's disturbance.
    pub fn begin(
        &mut self,
        simulation: &Simulation,
        fault: usize,
        what: &Disturbance,
        scope: Option<&Scope>,
    ) {
        // A store whose writer is stalled completes no write, as if its disk hung.
        let what = match what {
            Disturbance::Stall { store, .. } => {
                &Disturbance::HungDisk { place: NetworkPlace::Store(*store) }
            }
            other => other,
        };
        let moved = scope.iter().flat_map(|it| &it.victims).map(|it| what.at(*it));
        for (victim, what) in
            [what.clone()].into_iter().chain(moved.filter(|it| it != what)).enumerate()
        {
            let links = links(simulation, &what, scope);
            let it = InForce {
                met_before: met(simulation, &what, &links),
                counts_before: counts(simulation, &links),
                clock_before_ms: clock_ms(simulation, &what),
                disk_delay_ms: scope.and_then(|it| it.disk_delay_ms),
                links,
                what,
            };
            self.begin_one(simulation, (fault, victim), it);
        }
    }

    fn begin_one(&mut self, simulation: &Simulation, key: (usize, usize), it: InForce) {
        match &it.what {
            Disturbance::Cut(_) => it.links.iter().for_each(|it| simulation.cut(it.0, it.1)),
            Disturbance::Frozen { store } => simulation.pause(&[*store]),
            Disturbance::PdPaused(place) => simulation.pause_or_kill_pd(member(*place), false),
            Disturbance::PdKilled(place) => simulation.pause_or_kill_pd(member(*place), true),
            Disturbance::FlippedBit { store } => simulation.flip_bit(*store),
            _ => {}
        }
        let what = it.what.clone();
        self.in_force.insert(key, it);
        self.set_clock(simulation, &what);
        self.apply(simulation);
    }

    /// Sets the clock that a disturbance is about to what all those in force make of it.
    fn set_clock(&self, simulation: &Simulation, what: &Disturbance) {
        let Some(place) = what.clock_of() else { return };
        let ClockError { drift_ppm, wall_offset_ms } =
            ClockError::of(place, self.in_force.values().map(|it| &it.what));
        match place {
            NetworkPlace::Pd | NetworkPlace::Member(_) => {
                simulation.set_pd_wall_clock(member(place), wall_offset_ms);
            }
            NetworkPlace::Store(store) => simulation.set_clock(store, drift_ppm, wall_offset_ms),
            NetworkPlace::Client => {}
        }
    }

    /// Ends a fault's disturbance. Returns its effect in words, if each victim saw one.
    pub fn end(&mut self, simulation: &Simulation, fault: usize) -> Option<String> {
        let keys: Vec<_> = self.in_force.keys().copied().filter(|it| it.0 == fault).collect();
        let effects: Vec<_> = keys.into_iter().map(|it| self.end_one(simulation, it)).collect();
        effects.into_iter().reduce(|all, it| Some(format!("{}; {}", all?, it?)))?
    }

    fn end_one(&mut self, simulation: &Simulation, key: (usize, usize)) -> Option<String> {
        let it = self.in_force.remove(&key)?;
        let touched = it.touched(simulation);
        match &it.what {
            Disturbance::Cut(_) => it.links.iter().for_each(|it| simulation.undo_cut(it.0, it.1)),
            Disturbance::SlowDisk { place, .. } => simulation.slow_disk(node(*place), 1),
            Disturbance::Frozen { store } => simulation.resume(&[*store]),
            Disturbance::CpuPressure { store, .. } | Disturbance::MemoryPressure { store } => {
                simulation.starve(*store, 0);
            }
            Disturbance::Clock { .. } | Disturbance::WallClock { .. } => {
                self.set_clock(simulation, &it.what);
            }
            Disturbance::HungDisk { place } => simulation.end_disk_hang(node(*place)),
            Disturbance::FlippedBit { store } => {
                let ended =
                    if simulation.end_flip(*store) { ", which crashed the store" } else { "" };
                return touched.map(|touched| touched + ended);
            }
            Disturbance::DiskFull { store } => {
                simulation.fill_disk(NetworkNode::Store(*store), false);
                if touched.is_some() {
                    simulation.start(&[*store]);
                }
            }
            Disturbance::PdPaused(place) | Disturbance::PdKilled(place)
                if !self.has_down(*place) =>
            {
                simulation.revive_pd(member(*place));
            }
            _ => {}
        }
        self.apply(simulation);
        touched
    }

    /// Returns true if a fault in force has this PD down.
    fn has_down(&self, place: NetworkPlace) -> bool {
        let is_down = |it: &InForce| match it.what {
            Disturbance::PdPaused(other) | Disturbance::PdKilled(other) => other == place,
            _ => false,
        };
        self.in_force.values().any(is_down)
    }

    /// Sets weather, disks and clocks to the sum of the disturbances in force.
    fn apply(&self, simulation: &Simulation) {
        let (mut weather, mut of_links) = (NetworkCondition::FAIR, BTreeMap::new());
        self.in_force
            .values()
            .filter(|it| it.links.is_empty())
            .for_each(|it| it.worsen(&mut weather));
        let mut slowness: BTreeMap<NetworkNode, (u64, u64)> = BTreeMap::new();
        let mut turns: BTreeMap<StoreId, u64> = BTreeMap::new();
        for it in self.in_force.values() {
            for link in &it.links {
                it.worsen(of_links.entry(*link).or_insert(weather));
            }
            match it.what {
                Disturbance::SlowDisk { place, times } => {
                    let slowest = slowness.entry(node(place)).or_default();
                    *slowest = (slowest.0.max(times), slowest.1.max(it.disk_delay_ms.unwrap_or(0)));
                }
                Disturbance::CpuPressure { store, percent } => {
                    let every_us = PERIOD_US / 100 * (100 - percent.min(99));
                    let rarest = turns.entry(store).or_default();
                    *rarest = (*rarest).max(every_us);
                }
                Disturbance::MemoryPressure { store } => _ = turns.insert(store, FOR_MEMORY_US),
                Disturbance::HungDisk { place } => simulation.hang_disk(node(place)),
                Disturbance::DiskFull { store } => {
                    simulation.fill_disk(NetworkNode::Store(store), true);
                }
                _ => {}
            }
        }
        simulation.set_network_condition(weather);
        simulation.set_link_conditions(of_links);
        for (owner, (times, delay_ms)) in slowness {
            simulation.slow_disk_with_delay(owner, times, delay_ms * 1_000);
        }
        for (store, every_us) in turns {
            simulation.starve(store, every_us);
        }
    }
}

/// The node at a place. Of several PDs each has a place of its own.
fn node(place: NetworkPlace) -> NetworkNode {
    match place {
        NetworkPlace::Pd | NetworkPlace::Member(_) => NetworkNode::Pd(member(place)),
        NetworkPlace::Store(store) => NetworkNode::Store(store),
        NetworkPlace::Client => NetworkNode::OneClient,
    }
}

/// The number of a PD.
fn member(place: NetworkPlace) -> u32 {
    if let NetworkPlace::Member(member) = place { member } else { 1 }
}

/// The links that a partition cuts, or that an aimed fault's victims send on. PD is all members.
fn links(simulation: &Simulation, what: &Disturbance, scope: Option<&Scope>) -> Vec<Link> {
    let ways: Vec<_> = match (what, scope) {
        (Disturbance::Cut(ways), _) => ways.clone(),
        (_, Some(Scope { victims, others, .. })) => {
            victims.iter().flat_map(|from| others.iter().map(|to| (*from, *to))).collect()
        }
        _ => Vec::new(),
    };
    let of = |place| match place {
        NetworkPlace::Pd => (1..=simulation.pds()).map(NetworkNode::Pd).collect(),
        other => vec![node(other)],
    };
    let between = |(from, to): &(NetworkPlace, NetworkPlace)| {
        let (from, to) = (of(*from), of(*to));
        from.into_iter().flat_map(move |a| to.clone().into_iter().map(move |b| (a, b)))
    };
    let mut links: Vec<Link> = ways.iter().flat_map(between).collect();
    for victim in scope.iter().filter(|it| it.reaches_clients).flat_map(|it| &it.victims) {
        for clients in [NetworkNode::Clients, NetworkNode::OneClient] {
            links.push((node(*victim), clients));
            links.extend(matches!(what, Disturbance::Cut(_)).then(|| (clients, node(*victim))));
        }
    }
    links
}

fn counts(simulation: &Simulation, links: &[Link]) -> MessageCounts {
    if links.is_empty() { simulation.message_counts() } else { simulation.link_counts(links) }
}

/// The number of events so far that such a disturbance affects; 0 where they are not counted.
fn met(simulation: &Simulation, what: &Disturbance, links: &[Link]) -> u64 {
    let counts = counts(simulation, links);
    match what {
        Disturbance::Cut(_) => simulation.dropped(links),
        Disturbance::Delay { ms_max: 1.. } => counts.sent,
        // Only what it asks for is its effect: a healthy network delivers a few messages late too,
        // and another fault may lose some.
        Disturbance::Lose { lost_per_mille, twice_per_mille, late_per_mille, late_ms_max } => {
            let lost = if *lost_per_mille > 0 { counts.lost } else { 0 };
            let twice = if *twice_per_mille > 0 { counts.twice } else { 0 };
            let late = if *late_per_mille > 0 && *late_ms_max > 0 { counts.late } else { 0 };
            lost + twice + late
        }
        Disturbance::SlowNetwork { .. } => counts.slowed_bytes,
        Disturbance::SlowDisk { place, .. } => simulation.slow_writes(node(*place)),
        Disturbance::HungDisk { place } => simulation.hung_writes(node(*place)),
        Disturbance::DiskAlmostFull { store } | Disturbance::DiskFull { store } => {
            simulation.refused_writes(NetworkNode::Store(*store))
        }
        Disturbance::FlippedBit { store } => simulation.flips_read(*store),
        Disturbance::CpuPressure { store, .. } | Disturbance::MemoryPressure { store } => {
            simulation.starved_steps(*store)
        }
        _ => 0,
    }
}

/// The lead of the disturbed clock, in milliseconds.
fn clock_ms(simulation: &Simulation, what: &Disturbance) -> i64 {
    match what {
        Disturbance::Clock { store, .. } => simulation.clock_error_ms(*store).0,
        _ => 0,
    }
}

impl InForce {
    /// An aimed delay is exact.
    fn shortest(&self, delay: u64) -> u64 {
        if self.links.is_empty() { delay / DELAY_SPREAD } else { delay }
    }

    fn worsen(&self, weather: &mut NetworkCondition) {
        match self.what {
            Disturbance::Delay { ms_max } => {
                weather.delay_us_max = weather.delay_us_max.max(ms_max * 1_000);
                let shortest_us = self.shortest(ms_max * 1_000);
                weather.delay_us_min = weather.delay_us_min.max(shortest_us);
            }
            Disturbance::Lose { lost_per_mille, twice_per_mille, late_per_mille, late_ms_max } => {
                weather.lost_per_mille = weather.lost_per_mille.max(lost_per_mille);
                weather.twice_per_mille = weather.twice_per_mille.max(twice_per_mille);
                weather.late_per_mille = weather.late_per_mille.max(late_per_mille);
                weather.late_us_max = weather.late_us_max.max(late_ms_max * 1_000);
            }
            Disturbance::SlowNetwork { kib_per_s } => {
                let rate = kib_per_s << 10;
                weather.bytes_per_s = Some(weather.bytes_per_s.map_or(rate, |it| it.min(rate)));
            }
            _ => {}
        }
    }

    /// The effect so far in words, or `None` if there was none.
    fn touched(&self, simulation: &Simulation) -> Option<String> {
        let met = met(simulation, &self.what, &self.links).saturating_sub(self.met_before);
        let description = match &self.what {
            Disturbance::Cut(_) => {
                let verb = if met == 1 { "was" } else { "were" };
                format!("{} {verb} cut off", counted(met, "message"))
            }
            Disturbance::Delay { ms_max } => {
                let messages = counted(met, "message") + " took";
                format!("{messages} {} to {ms_max} ms", self.shortest(*ms_max))
            }
            Disturbance::Lose { .. } => {
                let (now, before) = (counts(simulation, &self.links), self.counts_before);
                format!(
                    "{} of {} messages were lost, {} duplicated, {} delayed",
                    now.lost - before.lost,
                    now.sent - before.sent,
                    now.twice - before.twice,
                    now.late - before.late
                )
            }
            Disturbance::SlowNetwork { kib_per_s } => {
                let crowded =
                    counts(simulation, &self.links).crowded_out - self.counts_before.crowded_out;
                let lost = match crowded {
                    0 => String::new(),
                    _ => {
                        format!(", {} found a full queue", counted(crowded, "message"))
                    }
                };
                format!("{met} bytes waited 10 ms or longer at {kib_per_s} KiB/s at most{lost}")
            }
            Disturbance::SlowDisk { times, .. } => {
                let writes = counted(met, "write") + " took";
                match self.disk_delay_ms {
                    Some(ms) => format!("{writes} {ms} ms longer"),
                    None => format!("{writes} {times} times as long"),
                }
            }
            Disturbance::HungDisk { place } => {
                let waited = counted(met, "write") + " waited";
                let is_of_pd = matches!(place, NetworkPlace::Member(_));
                if is_of_pd { waited + &leads(simulation) } else { waited }
            }
            Disturbance::DiskAlmostFull { .. } | Disturbance::DiskFull { .. } => {
                let writes = counted(met, "write") + " found";
                format!("{writes} no space, which crashed the store")
            }
            Disturbance::CpuPressure { .. } => format!("{met} steps waited for the CPU"),
            Disturbance::MemoryPressure { .. } => format!("{met} steps waited for memory"),
            Disturbance::Frozen { store } => {
                let is_frozen =
                    simulation.stores().contains(&(*store, SimulatedProcessState::Paused));
                return is_frozen.then(|| format!("store-{store} was frozen"));
            }
            Disturbance::Clock { store, wall_offset_ms, .. } => {
                let gained_ms = clock_ms(simulation, &self.what) - self.clock_before_ms;
                let is_skewed = gained_ms != 0 || *wall_offset_ms != 0;
                return is_skewed.then(|| {
                    format!(
                        "store-{store}'s clock ended {}, its wall clock was {}",
                        clock_off(gained_ms),
                        clock_off(*wall_offset_ms)
                    )
                });
            }
            Disturbance::WallClock { place, offset_ms } => {
                return (*offset_ms != 0)
                    .then(|| format!("{place}'s wall clock was {}", clock_off(*offset_ms)));
            }
            Disturbance::FlippedBit { .. } => {
                format!("{} returned a flipped bit", counted(met, "read"))
            }
            Disturbance::PdPaused(place) | Disturbance::PdKilled(place) => {
                let how = match simulation.pd_state(member(*place)) {
                    SimulatedProcessState::Running => return None,
                    SimulatedProcessState::Paused => "paused",
                    SimulatedProcessState::Dead => "down",
                };
                return Some(format!("{place} was {how}{}", leads(simulation)));
            }
            _ => return None,
        };
        (met > 0).then_some(description)
    }
}

/// The leader of several PDs, in words.
fn leads(simulation: &Simulation) -> String {
    let leader = simulation.pd_leader().filter(|_| simulation.pds() > 1);
    leader.map_or_else(String::new, |leader| format!(", pd{leader} leads PD"))
}
