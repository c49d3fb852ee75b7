//! The simulated network: the delay of each message, and its loss.
//!
//! In: sender, receiver, and randomness. Out: a delay, or nothing. A cut is one-way; a partition
//! cuts both ways. Messages overtake each other, since each has a delay of its own.

use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;

/// A sender or receiver.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NetworkNode {
    /// A member of PD, counted from 1.
    Pd(u32),
    /// A store.
    Store(u64),
    /// All clients but one.
    Clients,
    /// The client that can be cut off.
    OneClient,
}

/// The condition of the network, for messages between stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NetworkCondition {
    /// The shortest delay, microseconds.
    pub delay_us_min: u64,
    /// The longest usual delay, microseconds.
    pub delay_us_max: u64,
    /// The number of messages lost out of a thousand.
    pub lost_per_mille: u32,
    /// The number of messages delivered twice out of a thousand.
    pub twice_per_mille: u32,
    /// The number of messages delivered late out of a thousand.
    pub late_per_mille: u32,
    /// The longest delay of a late message, microseconds.
    pub late_us_max: u64,
    /// The number of bytes a second on each way; `None` = as fast as they come.
    pub bytes_per_s: Option<u64>,
}

impl NetworkCondition {
    /// A healthy local network: messages are rarely late and never lost.
    pub const FAIR: Self = Self {
        delay_us_min: 100,
        delay_us_max: 600,
        lost_per_mille: 0,
        twice_per_mille: 0,
        late_per_mille: 2,
        late_us_max: 20_000,
        bytes_per_s: None,
    };
    /// A bad network: slow, with losses and repetitions.
    pub const FOUL: Self = Self {
        delay_us_min: 500,
        delay_us_max: 30_000,
        lost_per_mille: 50,
        twice_per_mille: 20,
        late_per_mille: 50,
        late_us_max: 500_000,
        bytes_per_s: None,
    };
}

/// The counts of messages between stores since the beginning.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MessageCounts {
    /// The number of messages sent.
    pub sent: u64,
    /// The number of messages lost.
    pub lost: u64,
    /// The number of messages delivered twice.
    pub twice: u64,
    /// The number of copies delivered late.
    pub late: u64,
    /// The number of bytes that a slow network held back for 10 ms or longer.
    pub slowed_bytes: u64,
    /// The number of messages dropped since too many waited for their turn.
    pub crowded_out: u64,
}

type Way = (NetworkNode, NetworkNode);

/// The network's state.
#[derive(Debug)]
pub struct SimulatedNetwork {
    pub weather: NetworkCondition,
    pub counts: MessageCounts,
    /// The ways that have a condition of their own, and what they have carried under one.
    pub conditions: BTreeMap<Way, NetworkCondition>,
    counts_of_ways: BTreeMap<Way, MessageCounts>,
    /// The number of cuts on each way: cuts of several partitions add up.
    cuts: BTreeMap<(NetworkNode, NetworkNode), u32>,
    /// The number of messages that cuts have ever stopped, on each way.
    dropped: BTreeMap<(NetworkNode, NetworkNode), u64>,
    /// The time at which each way of a slow network is free for another message, microseconds.
    free_at_us: BTreeMap<(NetworkNode, NetworkNode), u64>,
}

/// A delay that a slow network causes counts as its effect from here on, microseconds: a fair one
/// takes less than a tenth of it.
const NOTICED_US: u64 = 10_000;
/// A sender drops a message for which there is no room within this time, microseconds.
const WAIT_US_MAX: u64 = 5_000_000;

impl SimulatedNetwork {
    /// Creates a network that works.
    pub fn new() -> Self {
        Self {
            weather: NetworkCondition::FAIR,
            counts: MessageCounts::default(),
            conditions: BTreeMap::new(),
            counts_of_ways: BTreeMap::new(),
            cuts: BTreeMap::new(),
            dropped: BTreeMap::new(),
            free_at_us: BTreeMap::new(),
        }
    }

    fn weather_of(&self, way: Way) -> NetworkCondition {
        self.conditions.get(&way).copied().unwrap_or(self.weather)
    }

    fn count(&mut self, way: Way, add: impl Fn(&mut MessageCounts)) {
        add(&mut self.counts);
        if self.conditions.contains_key(&way) {
            add(self.counts_of_ways.entry(way).or_default());
        }
    }

    /// Sums up what these ways have carried under a condition of their own.
    pub fn counts_of(&self, ways: &[Way]) -> MessageCounts {
        let sum = |field: fn(&MessageCounts) -> u64| {
            ways.iter().filter_map(|it| self.counts_of_ways.get(it)).map(field).sum()
        };
        MessageCounts {
            sent: sum(|it| it.sent),
            lost: sum(|it| it.lost),
            twice: sum(|it| it.twice),
            late: sum(|it| it.late),
            slowed_bytes: sum(|it| it.slowed_bytes),
            crowded_out: sum(|it| it.crowded_out),
        }
    }

    /// Cuts the way from one node to another.
    pub fn cut(&mut self, from: NetworkNode, to: NetworkNode) {
        *self.cuts.entry((from, to)).or_default() += 1;
    }

    /// Mends one cut of this way.
    pub fn undo_cut(&mut self, from: NetworkNode, to: NetworkNode) {
        if let Some(times) = self.cuts.get_mut(&(from, to)) {
            *times -= 1;
            if *times == 0 {
                self.cuts.remove(&(from, to));
            }
        }
    }

    /// Returns true if a message on this way arrives; counts it if not.
    pub fn carries(&mut self, from: NetworkNode, to: NetworkNode) -> bool {
        let carries = self.cuts.is_empty() || !self.cuts.contains_key(&(from, to));
        if !carries {
            *self.dropped.entry((from, to)).or_default() += 1;
        }
        carries
    }

    /// The number of messages that cuts have ever stopped on this way.
    pub fn dropped(&self, from: NetworkNode, to: NetworkNode) -> u64 {
        self.dropped.get(&(from, to)).copied().unwrap_or_default()
    }

    /// Queues a message of this size in a slow network. Returns its wait in microseconds; `None` =
    /// there is no room for it.
    pub fn queue(
        &mut self,
        way: (NetworkNode, NetworkNode),
        now_us: u64,
        bytes: u64,
    ) -> Option<u64> {
        let Some(rate) = self.weather_of(way).bytes_per_s else { return Some(0) };
        let free_at_us = self.free_at_us.entry(way).or_default();
        let begins_us = now_us.max(*free_at_us);
        if begins_us - now_us > WAIT_US_MAX {
            self.count(way, |it| it.crowded_out += 1);
            return None;
        }
        *free_at_us = begins_us + bytes * 1_000_000 / rate.max(1);
        let waits_us = *free_at_us - now_us;
        if waits_us >= NOTICED_US {
            self.count(way, |it| it.slowed_bytes += bytes);
        }
        Some(waits_us)
    }

    /// Draws the arrivals of a message between stores, microseconds from now: none, one or two
    /// copies.
    pub fn deliveries(
        &mut self,
        way: Way,
        random: &mut ChaCha8Rng,
    ) -> impl Iterator<Item = u64> + use<> {
        let weather = self.weather_of(way);
        let mut in_a_thousand = |count: u32| count > 0 && random.random_range(0..1_000) < count;

        self.count(way, |it| it.sent += 1);
        let copies = if in_a_thousand(weather.lost_per_mille) {
            self.count(way, |it| it.lost += 1);
            0
        } else if in_a_thousand(weather.twice_per_mille) {
            self.count(way, |it| it.twice += 1);
            2
        } else {
            1
        };
        let late_us_max = if in_a_thousand(weather.late_per_mille) {
            self.count(way, |it| it.late += copies as u64);
            weather.late_us_max
        } else {
            0
        };
        let delays: [u64; 2] = std::array::from_fn(|_| {
            random.random_range(weather.delay_us_min..=weather.delay_us_max)
                + random.random_range(0..=late_us_max)
        });
        delays.into_iter().take(copies)
    }

    /// Draws the delay of a call or its answer, which its connection neither loses nor repeats.
    pub fn call_delay_us(&mut self, way: Way, random: &mut ChaCha8Rng) -> u64 {
        if self.conditions.contains_key(&way) {
            self.counts_of_ways.entry(way).or_default().sent += 1;
        }
        let NetworkCondition { delay_us_min, delay_us_max, .. } = self.weather_of(way);
        random.random_range(delay_us_min..=delay_us_max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_bytes_that_waited_for_a_while_count_as_slowed() {
        let mut network = SimulatedNetwork::new();
        network.weather.bytes_per_s = Some(100_000);
        let way = (NetworkNode::Store(1), NetworkNode::Store(2));
        assert_eq!(network.queue(way, 0, 900), Some(9_000));
        assert_eq!(network.counts.slowed_bytes, 0);
        assert_eq!(network.queue(way, 0, 100), Some(10_000));
        assert_eq!(network.queue(way, 1_000_000, 100), Some(1_000));
        assert_eq!(network.counts.slowed_bytes, 100);
    }

    #[test]
    fn a_way_with_its_own_condition_leaves_the_way_back_alone() {
        let (mut network, mut random) =
            (SimulatedNetwork::new(), rand::SeedableRng::seed_from_u64(1));
        let (one, two) = (NetworkNode::Store(1), NetworkNode::Store(2));
        network.conditions.insert(
            (one, two),
            NetworkCondition { lost_per_mille: 1_000, ..NetworkCondition::FAIR },
        );
        for (way, arrived, lost) in [((one, two), 0, 1), ((two, one), 1, 0)] {
            assert_eq!(network.deliveries(way, &mut random).count(), arrived);
            assert_eq!(network.counts_of(&[way]).lost, lost);
        }
    }
}
