//! Disturbances of the network by faults, and their observed effects.
//!
//! In: a fault's disturbance, and its end. Out: the condition of each way under all disturbances in
//! force (cuts add up, the worst weather wins), and the effect in words. As in the simulation, all
//! messages are delayed, and those between stores are lost or slow. An aimed fault instead affects
//! what its victims send.

use super::{
    CLIENT, CLIENTS, Network, ProcessNumber, is_pd,
    way::{Condition, Counts, NOTICED},
};
use nemesis::{Disturbance, NetworkPlace, Scope};
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    time::{Duration, Instant},
};

/// A sender and a receiver.
type Pair = (ProcessNumber, ProcessNumber);

/// The longest delay of a message divided by the shortest, as in the simulation.
const DELAY_SPREAD: u64 = 10;
/// A message that shall come twice resets its connection so seldom that others still get through.
const RESETS_AMONG_TWICE: u32 = 100;
/// The ways named in words.
const WAYS_SHOWN_MAX: usize = 4;

/// A disturbance in force.
#[derive(Debug)]
pub(super) struct InForce {
    what: Disturbance,
    scope: Option<Scope>,
    began: Instant,
    /// The counts of every way before it began.
    before: BTreeMap<(ProcessNumber, ProcessNumber), Counts>,
}

impl InForce {
    /// The worse of this disturbance and a condition.
    fn added_to(&self, mut sum: Condition) -> Condition {
        match self.what {
            Disturbance::Cut(_) => sum.cut = true,
            Disturbance::Delay { ms_max } => {
                let ms_min = if self.scope.is_some() { ms_max } else { ms_max / DELAY_SPREAD };
                sum.delay_ms = (sum.delay_ms.0.max(ms_min), sum.delay_ms.1.max(ms_max));
            }
            Disturbance::Lose { lost_per_mille, twice_per_mille, late_per_mille, late_ms_max } => {
                let resets = twice_per_mille * 1_000 / RESETS_AMONG_TWICE;
                sum.lost_per_mille = sum.lost_per_mille.max(lost_per_mille);
                sum.reset_per_million = sum.reset_per_million.max(resets);
                sum.late_per_mille = sum.late_per_mille.max(late_per_mille);
                sum.late_ms_max = sum.late_ms_max.max(late_ms_max);
            }
            Disturbance::SlowNetwork { kib_per_s } => {
                let rate = kib_per_s << 10;
                sum.bytes_per_s = Some(sum.bytes_per_s.map_or(rate, |it| it.min(rate)));
            }
            _ => {}
        }
        sum
    }
}

impl Network {
    /// Begins a fault's disturbance. Returns false if it is none that this network can suffer.
    pub(crate) fn disturb(&self, fault: usize, what: &Disturbance) -> io::Result<bool> {
        self.disturb_within(fault, what, None)
    }

    /// Like [`Self::disturb`], only on the links of a scope.
    pub(crate) fn disturb_within(
        &self,
        fault: usize,
        what: &Disturbance,
        scope: Option<Scope>,
    ) -> io::Result<bool> {
        let suffers = match what {
            Disturbance::Cut(_) | Disturbance::Lose { .. } | Disturbance::SlowNetwork { .. } => {
                true
            }
            Disturbance::Delay { .. } => self.switch.is_none(),
            _ => false,
        };
        if suffers {
            let it = InForce {
                what: what.clone(),
                scope,
                began: Instant::now(),
                before: self.counts()?,
            };
            let mut in_force = self.in_force.lock();
            in_force.insert(fault, it);
            self.apply(&in_force)?;
        }
        Ok(suffers)
    }

    /// Ends a fault's disturbance. Returns its effect in words; `None` = it had none.
    pub fn end(&self, fault: usize) -> io::Result<Option<String>> {
        let mut in_force = self.in_force.lock();
        let Some(it) = in_force.remove(&fault) else { return Ok(None) };
        let touched = self.touched(&it);
        if let Err(error) = self.apply(&in_force) {
            // It is still in force, and can be ended again.
            in_force.insert(fault, it);
            return Err(error);
        }
        touched
    }

    fn counts(&self) -> io::Result<BTreeMap<(ProcessNumber, ProcessNumber), Counts>> {
        let mut counts = match &self.switch {
            Some(switch) => switch.counts()?,
            None => BTreeMap::new(),
        };
        let ways = self.ways.0.lock();
        counts.extend(ways.iter().map(|(pair, way)| (*pair, way.counts())));
        Ok(counts)
    }

    /// Sets every way to the sum of the disturbances in force.
    fn apply(&self, in_force: &BTreeMap<usize, InForce>) -> io::Result<()> {
        let affected: Vec<_> = in_force.values().map(|it| (it, self.affected(it))).collect();
        let condition = |way: Pair| {
            let active = affected.iter().filter(|it| it.1.contains(&way));
            active.fold(Condition::default(), |sum, (it, _)| it.added_to(sum))
        };
        let stores: Vec<_> = self.stores.lock().values().map(|it| (CLIENT, *it)).collect();
        let clients = self.processes().into_iter().map(|it| (CLIENTS, it));
        for way in clients.chain(stores).flat_map(|(client, it)| [(client, it), (it, client)]) {
            self.ways.between(way.0, way.1).set(condition(way));
        }
        let ways: BTreeMap<_, _> = self.pairs().into_iter().map(|it| (it, condition(it))).collect();
        if let Some(switch) = &self.switch {
            return switch.set(&ways);
        }
        for ((from, to), condition) in ways {
            self.ways.between(from, to).set(condition);
        }
        Ok(())
    }

    /// The ways between all processes.
    fn pairs(&self) -> BTreeSet<Pair> {
        let all = self.processes();
        let pairs = all.iter().flat_map(|from| all.iter().map(|to| (*from, *to)));
        pairs.filter(|(from, to)| from != to).collect()
    }

    /// The ways that a disturbance affects.
    fn affected(&self, it: &InForce) -> BTreeSet<Pair> {
        let victims = it.scope.iter().filter(|it| it.reaches_clients).flat_map(|it| &it.victims);
        let to_clients = victims.flat_map(|it| self.numbers(*it)).map(|it| (it, CLIENTS));
        match (&it.what, &it.scope) {
            (Disturbance::Cut(cuts), _) => {
                let clients = to_clients.flat_map(|(from, to)| [(from, to), (to, from)]);
                cuts.iter().flat_map(|(from, to)| self.ways(*from, *to)).chain(clients).collect()
            }
            (_, Some(Scope { victims, others, .. })) => {
                let sent = |from| others.iter().flat_map(move |to| self.ways(from, *to));
                victims.iter().copied().flat_map(sent).chain(to_clients).collect()
            }
            (Disturbance::Delay { .. }, None) => self.pairs(),
            _ => self.pairs().into_iter().filter(|it| !is_pd(it.0) && !is_pd(it.1)).collect(),
        }
    }

    /// The ways between the processes at two places.
    fn ways(&self, from: NetworkPlace, to: NetworkPlace) -> Vec<(ProcessNumber, ProcessNumber)> {
        let to = self.numbers(to);
        let from = self.numbers(from).into_iter();
        from.flat_map(|from| to.iter().map(move |to| (from, *to))).collect()
    }

    /// The effect so far in words; `None` = there was none.
    fn touched(&self, it: &InForce) -> io::Result<Option<String>> {
        let now = self.counts()?;
        let before = |pair: &(ProcessNumber, ProcessNumber)| {
            it.before.get(pair).copied().unwrap_or_default()
        };
        // The difference of a count, over all ways or over one.
        let since = |pair: &(ProcessNumber, ProcessNumber), count: fn(&Counts) -> u64| {
            now.get(pair).map_or(0, |now| count(now) - count(&before(pair)))
        };
        let affected = self.affected(it);
        let all =
            |count: fn(&Counts) -> u64| affected.iter().map(|pair| since(pair, count)).sum::<u64>();
        Ok(match &it.what {
            Disturbance::Cut(ways) => {
                let (bytes, connections) = (all(|it| it.held_bytes), all(|it| it.held_connections));
                let mut met = Vec::new();
                for (from, to) in ways {
                    let pairs = self.ways(*from, *to);
                    let all = |count| pairs.iter().map(|pair| since(pair, count)).sum::<u64>();
                    let held = all(|counts: &Counts| counts.held_bytes);
                    let called = all(|counts: &Counts| counts.held_connections);
                    if held + called > 0 {
                        met.push(format!("{from} to {to}"));
                    }
                }
                let more = met.len().saturating_sub(WAYS_SHOWN_MAX);
                met.truncate(WAYS_SHOWN_MAX);
                let more = if more > 0 { format!(" and {more} more") } else { String::new() };
                (!met.is_empty()).then(|| {
                    let held = held_back(bytes, connections);
                    // The one client has no namespace.
                    let of_client = |(from, to): &(NetworkPlace, NetworkPlace)| {
                        *from == NetworkPlace::Client || *to == NetworkPlace::Client
                    };
                    let drops = self.switch.is_some() && !ways.iter().any(of_client);
                    let did = if drops { "dropped" } else { "held back" };
                    format!("{did} {held}: {}{more}", met.join(", "))
                })
            }
            Disturbance::Delay { ms_max } if it.scope.is_some() => {
                let total = Duration::from_micros(all(|counts| counts.waited_us));
                let (count, wanted) =
                    (all(|counts| counts.delivered), Duration::from_millis(*ms_max));
                crate::faults::measured_delay::confirmed("messages", count, total, wanted)
            }
            Disturbance::SlowNetwork { .. } if it.scope.is_some() && self.switch.is_none() => {
                let most =
                    affected.iter().map(|it| since(it, |counts| counts.delivered_bytes)).max();
                let rate = most.unwrap_or(0) as f64 / 1_024.0 / it.began.elapsed().as_secs_f64();
                (all(|counts| counts.slowed_bytes) > 0)
                    .then(|| format!("the busiest link carried {rate:.1} KiB/s"))
            }
            Disturbance::Delay { ms_max } => {
                let delayed = all(|counts| counts.delayed);
                let shortest = ms_max / DELAY_SPREAD;
                (delayed > 0).then(|| format!("{delayed} messages took {shortest} to {ms_max} ms"))
            }
            Disturbance::Lose { .. } => {
                let (pieces, lost) = (all(|counts| counts.pieces), all(|counts| counts.lost));
                let (late, resets) = (all(|counts| counts.late), all(|counts| counts.resets));
                (lost + late + resets > 0).then(|| {
                    format!(
                        "{lost} of {pieces} messages were lost and retransmitted, {late} late{}",
                        if resets == 0 {
                            String::new()
                        } else {
                            format!(", {resets} connections were reset")
                        }
                    )
                })
            }
            Disturbance::SlowNetwork { kib_per_s } => {
                let slowed = all(|counts| counts.slowed_bytes);
                let how = match &self.switch {
                    Some(_) => "were dropped and retransmitted".to_owned(),
                    None => format!("waited {} ms or longer", NOTICED.as_millis()),
                };
                (slowed > 0)
                    .then(|| format!("{} {how} at {kib_per_s} KiB/s at most", held_back(slowed, 0)))
            }
            _ => None,
        })
    }
}

/// The bytes and new connections that a cut held back, in words: `11 KB and 2 connections`.
fn held_back(bytes: u64, connections: u64) -> String {
    let bytes = match bytes {
        0 => None,
        1..10_000 => Some(format!("{bytes} bytes")),
        _ => Some(format!("{} KB", bytes / 1_000)),
    };
    let connections = match connections {
        0 => None,
        1 => Some("1 connection".to_owned()),
        _ => Some(format!("{connections} connections")),
    };
    let held: Vec<String> = bytes.into_iter().chain(connections).collect();
    held.join(" and ")
}
