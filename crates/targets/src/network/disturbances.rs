//! Disturbances of the network by faults, and their observed effects.
//!
//! In: a fault's disturbance, and its end. Out: the condition of each way under all disturbances in
//! force (cuts add up, the worst weather wins), and the effect in words. As in the simulation, all
//! messages are delayed, and those between stores are lost or slow.

use super::{
    CLIENT, Network, ProcessNumber, is_pd,
    way::{Condition, Counts, NOTICED},
};
use crate::locks::lock;
use nemesis::{Disturbance, NetworkPlace};
use std::{collections::BTreeMap, io};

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
    /// The counts of every way before it began.
    before: BTreeMap<(ProcessNumber, ProcessNumber), Counts>,
}

impl Network {
    /// Begins a fault's disturbance. Returns false if it is none that this network can suffer.
    pub fn disturb(&self, fault: usize, what: &Disturbance) -> io::Result<bool> {
        let suffers = match what {
            Disturbance::Cut(_) | Disturbance::Lose { .. } | Disturbance::SlowNetwork { .. } => {
                true
            }
            Disturbance::Delay { .. } => self.switch.is_none(),
            _ => false,
        };
        if suffers {
            let it = InForce { what: what.clone(), before: self.counts()? };
            let mut in_force = lock(&self.in_force);
            in_force.insert(fault, it);
            self.apply(&in_force)?;
        }
        Ok(suffers)
    }

    /// Ends a fault's disturbance. Returns its effect in words; `None` = it had none.
    pub fn end(&self, fault: usize) -> io::Result<Option<String>> {
        let mut in_force = lock(&self.in_force);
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
        let ways = lock(&self.ways.0);
        counts.extend(ways.iter().map(|(pair, way)| (*pair, way.counts())));
        Ok(counts)
    }

    /// Sets every way to the sum of the disturbances in force.
    fn apply(&self, in_force: &BTreeMap<usize, InForce>) -> io::Result<()> {
        let mut weather = Condition::default();
        let mut cuts = Vec::new();
        for it in in_force.values() {
            match &it.what {
                Disturbance::Cut(ways) => {
                    cuts.extend(ways.iter().flat_map(|(from, to)| self.ways(*from, *to)));
                }
                Disturbance::Delay { ms_max } => {
                    let (shortest, longest) = weather.delay_ms;
                    weather.delay_ms = (shortest.max(ms_max / DELAY_SPREAD), longest.max(*ms_max));
                }
                Disturbance::Lose {
                    lost_per_mille,
                    twice_per_mille,
                    late_per_mille,
                    late_ms_max,
                } => {
                    let resets = twice_per_mille * 1_000 / RESETS_AMONG_TWICE;
                    weather.lost_per_mille = weather.lost_per_mille.max(*lost_per_mille);
                    weather.reset_per_million = weather.reset_per_million.max(resets);
                    weather.late_per_mille = weather.late_per_mille.max(*late_per_mille);
                    weather.late_ms_max = weather.late_ms_max.max(*late_ms_max);
                }
                Disturbance::SlowNetwork { kib_per_s } => {
                    let rate = kib_per_s << 10;
                    weather.bytes_per_s = Some(weather.bytes_per_s.map_or(rate, |it| it.min(rate)));
                }
                _ => {}
            }
        }
        let stores: Vec<ProcessNumber> = lock(&self.stores).values().copied().collect();
        for way in stores.into_iter().flat_map(|store| [(CLIENT, store), (store, CLIENT)]) {
            let cut = cuts.contains(&way);
            self.ways.between(way.0, way.1).set(Condition { cut, ..Condition::default() });
        }
        let numbers = self.processes();
        let mut ways = BTreeMap::new();
        for from in &numbers {
            for to in numbers.iter().filter(|to| *to != from) {
                let between_stores = !is_pd(*from) && !is_pd(*to);
                let delayed = Condition { delay_ms: weather.delay_ms, ..Condition::default() };
                let weather = if between_stores { weather } else { delayed };
                let cut = cuts.contains(&(*from, *to));
                ways.insert((*from, *to), Condition { cut, ..weather });
            }
        }
        if let Some(switch) = &self.switch {
            return switch.set(&ways);
        }
        for ((from, to), condition) in ways {
            self.ways.between(from, to).set(condition);
        }
        Ok(())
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
        let all =
            |count: fn(&Counts) -> u64| now.keys().map(|pair| since(pair, count)).sum::<u64>();
        Ok(match &it.what {
            Disturbance::Cut(ways) => {
                let (mut bytes, mut connections, mut met) = (0, 0, Vec::new());
                for (from, to) in ways {
                    let pairs = self.ways(*from, *to);
                    let all = |count| pairs.iter().map(|pair| since(pair, count)).sum::<u64>();
                    let held = all(|counts: &Counts| counts.held_bytes);
                    let called = all(|counts: &Counts| counts.held_connections);
                    (bytes, connections) = (bytes + held, connections + called);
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
