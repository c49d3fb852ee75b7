//! Disturbances with the stores named: cut connections, slow disks, wrong clocks.
//!
//! In: a partition's shape, the stores and a region. Out: a [`Disturbance`] that a target carries
//! out. Pure.

use crate::{
    action::Shape,
    failpoint::Failpoint,
    families::Operation,
    target::{Pds, Region, StoreId},
};
pub use histories::fault::field::NetworkPlace;
use histories::{
    FaultEvent, FaultStep,
    fault::field::{self, Cut},
};
use rand::{RngExt, seq::SliceRandom};

/// The error of a process's clocks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ClockError {
    /// The drift in parts per million; positive is fast.
    pub drift_ppm: i32,
    /// The offset of the wall clock.
    pub wall_offset_ms: i64,
}

impl ClockError {
    /// The error of one process's clocks under several disturbances, from the oldest to the newest:
    /// the newest drift holds, and offsets add up.
    pub fn of<'a>(place: NetworkPlace, in_force: impl Iterator<Item = &'a Disturbance>) -> Self {
        let mut error = Self::default();
        for what in in_force.filter(|what| what.clock_of() == Some(place)) {
            match what {
                Disturbance::Clock { drift_ppm, wall_offset_ms, .. } => {
                    error.drift_ppm = *drift_ppm;
                    error.wall_offset_ms += wall_offset_ms;
                }
                Disturbance::WallClock { offset_ms, .. } => error.wall_offset_ms += offset_ms,
                _ => {}
            }
        }
        error
    }
}

/// Returns how wrong a clock is, in words: `92 s behind`, `15 min ahead`.
pub fn clock_off(offset_ms: i64) -> String {
    let side = if offset_ms < 0 { "behind" } else { "ahead" };
    match offset_ms.unsigned_abs() {
        ms @ 0..10_000 => format!("{ms} ms {side}"),
        ms @ 10_000..120_000 => format!("{} s {side}", ms / 1_000),
        ms => format!("{} min {side}", (ms + 30_000) / 60_000),
    }
}

/// Returns how fast a clock runs, in words: `12.0 % slow`, `0.5 % fast`.
pub fn clock_pace(drift_ppm: i64) -> String {
    let pace = if drift_ppm < 0 { "slow" } else { "fast" };
    format!("{:.1} % {pace}", drift_ppm.unsigned_abs() as f64 / 10_000.0)
}

/// One disturbance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Disturbance {
    /// Nothing gets from the first of each pair to the second.
    Cut(Vec<(NetworkPlace, NetworkPlace)>),
    /// Messages take long.
    Delay {
        /// The longest delay.
        ms_max: u64,
    },
    /// Messages between stores are lost, repeated, or late.
    Lose {
        /// The number of messages lost out of a thousand.
        lost_per_mille: u32,
        /// The number of messages delivered twice out of a thousand.
        twice_per_mille: u32,
        /// The number of messages delivered late out of a thousand.
        late_per_mille: u32,
        /// The longest delay of a late message.
        late_ms_max: u64,
    },
    /// Few bytes pass from each store to each other one.
    SlowNetwork {
        /// The number of KiB a second.
        kib_per_s: u64,
    },
    /// The disk of a store or of PD is slow.
    SlowDisk {
        /// The owner of the disk.
        place: NetworkPlace,
        /// The factor by which it is slower.
        times: u64,
    },
    /// The disk of a store or of PD answers nothing.
    HungDisk {
        /// The owner of the disk.
        place: NetworkPlace,
    },
    /// A store's disk is full.
    DiskFull {
        /// The store.
        store: StoreId,
    },
    /// A store's disk has less free space than the store reserves.
    DiskAlmostFull {
        /// The store.
        store: StoreId,
    },
    /// A store was started anew, and reads its data with a bit flipped.
    FlippedBit {
        /// The store.
        store: StoreId,
    },
    /// A store's clock is wrong.
    Clock {
        /// The store.
        store: StoreId,
        /// True if the history records the drift as the wall clock's. No fault sets it.
        only_wall: bool,
        /// The clock's drift in parts per million; positive is fast.
        drift_ppm: i32,
        /// The offset of the wall clock.
        wall_offset_ms: i64,
    },
    /// The wall clock of a store or of PD is off.
    WallClock {
        /// The owner of the clock.
        place: NetworkPlace,
        /// The offset; negative is behind.
        offset_ms: i64,
    },
    /// A store is frozen.
    Frozen {
        /// The store.
        store: StoreId,
    },
    /// A store gets little of the processor's time.
    CpuPressure {
        /// The store.
        store: StoreId,
        /// The share that is left, percent.
        percent: u64,
    },
    /// A store gets no more memory.
    MemoryPressure {
        /// The store.
        store: StoreId,
    },
    /// PD, or one of its members, is stopped.
    PdPaused(NetworkPlace),
    /// PD, or one of its members, is killed.
    PdKilled(NetworkPlace),
    /// Clients stop between the two phases of a commit.
    AbandonTransactions,
    /// A store is delayed or crashes at a failpoint.
    Failpoint {
        /// The store.
        store: StoreId,
        /// The failpoint.
        point: Failpoint,
        /// The delay; `None` = a crash.
        delay_ms: Option<u64>,
    },
    /// An operation of an administrator is under way.
    Operation {
        /// The operation.
        operation: Operation,
        /// The store; `None` = one that does not exist yet.
        store: Option<StoreId>,
    },
}

impl Disturbance {
    /// The names of its steps in a history: the one that disturbs, and the one that heals.
    pub fn steps(&self) -> (FaultStep, FaultStep) {
        match self {
            Self::Cut(_) => (FaultStep::StartPartition, FaultStep::StopPartition),
            Self::Delay { .. } => (FaultStep::StartDelay, FaultStep::StopDelay),
            Self::Lose { .. } => (FaultStep::StartLoss, FaultStep::StopLoss),
            Self::SlowNetwork { .. } => (FaultStep::StartSlowNetwork, FaultStep::StopSlowNetwork),
            Self::SlowDisk { .. } => (FaultStep::StartSlowDisk, FaultStep::StopSlowDisk),
            Self::HungDisk { .. } => (FaultStep::StartHungDisk, FaultStep::StopHungDisk),
            Self::DiskFull { .. } | Self::DiskAlmostFull { .. } => {
                (FaultStep::StartDiskFull, FaultStep::StopDiskFull)
            }
            Self::FlippedBit { .. } => (FaultStep::StartFlipBit, FaultStep::StopFlipBit),
            Self::Clock { .. } => (FaultStep::StartClockSkew, FaultStep::StopClockSkew),
            Self::WallClock { .. } => (FaultStep::StartClockJump, FaultStep::StopClockJump),
            Self::Frozen { .. } => (FaultStep::StartFreeze, FaultStep::StopFreeze),
            Self::CpuPressure { .. } => (FaultStep::StartCpuPressure, FaultStep::StopCpuPressure),
            Self::MemoryPressure { .. } => {
                (FaultStep::StartMemoryPressure, FaultStep::StopMemoryPressure)
            }
            Self::PdPaused(_) => (FaultStep::PausePd, FaultStep::ResumePd),
            Self::PdKilled(_) => (FaultStep::KillPd, FaultStep::StartPd),
            Self::AbandonTransactions => (FaultStep::StartAbandoning, FaultStep::StopAbandoning),
            Self::Failpoint { .. } => (FaultStep::StartFailpoint, FaultStep::StopFailpoint),
            Self::Operation { .. } => (FaultStep::StartOperation, FaultStep::StopOperation),
        }
    }

    /// The beginning of the disturbance, for a history: its strength.
    pub(crate) fn beginning(&self) -> FaultEvent {
        let step = FaultEvent::new(self.steps().0);
        match *self {
            Self::Cut(ref pairs) => step.with(
                field::CUTS,
                pairs.iter().map(|(from, to)| Cut(*from, *to)).collect::<Vec<_>>(),
            ),
            Self::Delay { ms_max } => step.with(field::DELAY_MS_MAX, ms_max),
            Self::Lose { lost_per_mille, twice_per_mille, late_per_mille, late_ms_max } => step
                .with(field::LOST_PER_MILLE, u64::from(lost_per_mille))
                .with(field::TWICE_PER_MILLE, u64::from(twice_per_mille))
                .with(field::LATE_PER_MILLE, u64::from(late_per_mille))
                .with(field::LATE_MS_MAX, late_ms_max),
            Self::SlowNetwork { kib_per_s } => step.with(field::KIB_PER_S, kib_per_s),
            Self::SlowDisk { times, place } => of_member(step.with(field::TIMES, times), place),
            Self::Clock { drift_ppm, wall_offset_ms, only_wall, .. } => {
                let drift = if only_wall { field::WALL_DRIFT_PPM } else { field::DRIFT_PPM };
                step.with(drift, i64::from(drift_ppm)).with(field::WALL_OFFSET_MS, wall_offset_ms)
            }
            Self::WallClock { offset_ms, place } => {
                of_member(step.with(field::WALL_OFFSET_MS, offset_ms), place)
            }
            Self::HungDisk { place } | Self::PdPaused(place) | Self::PdKilled(place) => {
                of_member(step, place)
            }
            Self::CpuPressure { percent, .. } => step.with(field::PERCENT, percent),
            Self::DiskAlmostFull { .. } => step.with(field::ALMOST, true),
            Self::Operation { operation, .. } => {
                step.with(field::OPERATION, operation.name().to_owned())
            }
            Self::Failpoint { point, delay_ms, .. } => step
                .with(field::FAILPOINT, point.name().to_owned())
                .with(field::DELAY_MS_MAX, delay_ms),
            Self::DiskFull { .. }
            | Self::FlippedBit { .. }
            | Self::Frozen { .. }
            | Self::MemoryPressure { .. }
            | Self::AbandonTransactions => step,
        }
    }

    /// The process whose clock it bends; `None` = it bends none.
    pub fn clock_of(&self) -> Option<NetworkPlace> {
        match self {
            Self::Clock { store, .. } => Some(NetworkPlace::Store(*store)),
            Self::WallClock { place, .. } => Some(*place),
            _ => None,
        }
    }

    /// Returns true if PD cannot be asked while it is in force.
    pub fn hurts_pd(&self) -> bool {
        use NetworkPlace::{Member, Pd};
        matches!(
            self,
            Self::PdPaused(_) | Self::PdKilled(_) | Self::HungDisk { place: Pd | Member(_) }
        )
    }

    /// The store that cannot serve while it is in force, though it runs.
    pub(crate) fn takes_out(&self) -> Option<StoreId> {
        match self {
            Self::HungDisk { place: NetworkPlace::Store(store) }
            | Self::DiskFull { store }
            | Self::DiskAlmostFull { store }
            | Self::FlippedBit { store }
            | Self::Frozen { store }
            | Self::Failpoint { store, .. }
            | Self::MemoryPressure { store } => Some(*store),
            Self::Operation { operation, store } if operation.takes_store() => *store,
            _ => None,
        }
    }

    /// The store that no other fault may hurt meanwhile: its process heeds no signal, might not
    /// start again, or has to stay the same.
    pub(crate) fn freezes(&self) -> Option<StoreId> {
        match self {
            Self::Frozen { store }
            | Self::MemoryPressure { store }
            | Self::DiskAlmostFull { store }
            | Self::Failpoint { store, .. }
            | Self::FlippedBit { store } => Some(*store),
            Self::Operation { operation, store } if operation.takes_store() => *store,
            _ => None,
        }
    }

    /// The cut connections, as pairs of sender and receiver.
    pub(crate) fn cuts(&self) -> &[(NetworkPlace, NetworkPlace)] {
        match self {
            Self::Cut(pairs) => pairs,
            _ => &[],
        }
    }
}

/// A step with the name of its process, if that is one of several members of PD.
fn of_member(step: FaultEvent, place: NetworkPlace) -> FaultEvent {
    match place {
        NetworkPlace::Member(_) => step.with(field::MEMBER, place.to_string()),
        NetworkPlace::Pd | NetworkPlace::Store(_) | NetworkPlace::Client => step,
    }
}

/// The stores affected by a partition, and the cut connections.
type Parted = (Vec<StoreId>, Vec<(NetworkPlace, NetworkPlace)>);

/// Draws a partition of this shape around a region with a leader: the affected stores and the cut
/// connections. Returns `None` if there are too few stores, or if PD has no leader.
pub(crate) fn partition(
    shape: Shape,
    (stores, pds): (&[StoreId], Pds),
    region: &Region,
    random: &mut impl RngExt,
) -> Option<Parted> {
    let leader = region.leader?;
    let mut voters = region.voters.clone();
    voters.shuffle(random);
    // Voters first, so that the partition separates them.
    let mut all = voters.clone();
    let mut rest: Vec<StoreId> =
        stores.iter().copied().filter(|store| !voters.contains(store)).collect();
    rest.shuffle(random);
    all.extend(rest);
    let places =
        |stores: &[StoreId]| stores.iter().copied().map(NetworkPlace::Store).collect::<Vec<_>>();
    let others = |one: StoreId| {
        let mut others = places(&all);
        others.retain(|place| *place != NetworkPlace::Store(one));
        others.push(NetworkPlace::Pd);
        others
    };
    match shape {
        Shape::One => {
            let one = *voters.first()?;
            Some((vec![one], both_ways(&[NetworkPlace::Store(one)], &others(one))))
        }
        Shape::Leader => {
            Some((vec![leader], both_ways(&[NetworkPlace::Store(leader)], &others(leader))))
        }
        Shape::OneWay => {
            let one = if random.random_bool(0.5) { leader } else { *voters.first()? };
            let cuts_inbound = random.random_bool(0.5);
            let pair = |other: NetworkPlace| {
                if cuts_inbound {
                    (other, NetworkPlace::Store(one))
                } else {
                    (NetworkPlace::Store(one), other)
                }
            };
            Some((vec![one], others(one).into_iter().map(pair).collect()))
        }
        Shape::Halves => {
            all.shuffle(random);
            let (majority, minority) = all.split_at(all.len() / 2 + 1);
            let mut majority = places(majority);
            majority.push(NetworkPlace::Pd);
            Some((minority.to_vec(), both_ways(&majority, &places(minority))))
        }
        Shape::Bridge => {
            let bridge = all.remove(0);
            // The other voters are not on the same side.
            let (one, other): (Vec<_>, Vec<_>) =
                all.iter().copied().enumerate().partition(|(place, _)| place % 2 == 0);
            let side = |it: &[(usize, StoreId)]| {
                it.iter().map(|(_, store)| NetworkPlace::Store(*store)).collect::<Vec<_>>()
            };
            let (mut one, other) = (side(&one), side(&other));
            one.push(NetworkPlace::Pd);
            Some((vec![bridge], both_ways(&one, &other)))
        }
        Shape::Ring => Some((all.clone(), ring(&all))),
        Shape::Pd => Some((Vec::new(), both_ways(&[NetworkPlace::Pd], &places(&all)))),
        Shape::PdLeader => {
            let leader = pds.leader?;
            let mut others = places(&all);
            let followers = (1..=pds.count).filter(|member| *member != leader);
            others.extend(followers.map(NetworkPlace::Member));
            Some((Vec::new(), both_ways(&[NetworkPlace::Member(leader)], &others)))
        }
        Shape::Client => {
            Some((vec![leader], both_ways(&[NetworkPlace::Client], &[NetworkPlace::Store(leader)])))
        }
    }
}

/// The cuts of a ring. Each store reaches as many neighbours on either side as make a majority with
/// itself. The first two stores are placed where they do not reach each other.
fn ring(stores: &[StoreId]) -> Vec<(NetworkPlace, NetworkPlace)> {
    let count = stores.len();
    let reach = (count / 2).div_ceil(2);
    let mut order = stores.to_vec();
    if count > 2 {
        order.swap(1, count / 2);
    }
    let mut cuts = Vec::new();
    for (a, from) in order.iter().enumerate() {
        for (b, to) in order.iter().enumerate() {
            let apart = a.abs_diff(b).min(count - a.abs_diff(b));
            if apart > reach {
                cuts.push((NetworkPlace::Store(*from), NetworkPlace::Store(*to)));
            }
        }
    }
    cuts
}

pub(crate) fn both_ways(
    one: &[NetworkPlace],
    other: &[NetworkPlace],
) -> Vec<(NetworkPlace, NetworkPlace)> {
    let pairs = one.iter().flat_map(|a| other.iter().flat_map(|b| [(*a, *b), (*b, *a)]));
    pairs.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;
    use std::collections::BTreeSet;

    const PDS: Pds = Pds { count: 3, leader: Some(2) };

    fn drawn(
        shape: Shape,
        count: u64,
        seed: u64,
    ) -> (Vec<StoreId>, BTreeSet<(NetworkPlace, NetworkPlace)>) {
        let stores: Vec<StoreId> = (1..=count).collect();
        let region = Region { id: 1, leader: Some(2), voters: vec![1, 2, 3], ..Region::default() };
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let (about, cuts) =
            partition(shape, (&stores, PDS), &region, &mut random).expect("enough stores");
        let count = cuts.len();
        let cuts: BTreeSet<_> = cuts.into_iter().collect();
        assert_eq!(cuts.len(), count, "each once");
        (about, cuts)
    }

    /// Counts for each store the stores that it hears, including itself.
    fn reachable(count: u64, cuts: &BTreeSet<(NetworkPlace, NetworkPlace)>) -> Vec<u64> {
        let receives_from =
            |from, to| !cuts.contains(&(NetworkPlace::Store(from), NetworkPlace::Store(to)));
        let of = |to| (1..=count).filter(|from| receives_from(*from, to)).count() as u64;
        (1..=count).map(of).collect()
    }

    #[test]
    fn the_newest_drift_of_a_clock_holds_and_offsets_add_up() {
        let skew = |store, drift_ppm| Disturbance::Clock {
            store,
            only_wall: false,
            drift_ppm,
            wall_offset_ms: 5,
        };
        let jump = |place| Disturbance::WallClock { place, offset_ms: -7 };
        let all = [
            skew(1, 9),
            skew(2, 3),
            jump(NetworkPlace::Store(1)),
            skew(1, -4),
            jump(NetworkPlace::Pd),
        ];
        let of = |place| ClockError::of(place, all.iter());
        assert_eq!(of(NetworkPlace::Store(1)), ClockError { drift_ppm: -4, wall_offset_ms: 3 });
        assert_eq!(of(NetworkPlace::Store(2)), ClockError { drift_ppm: 3, wall_offset_ms: 5 });
        assert_eq!(of(NetworkPlace::Pd), ClockError { drift_ppm: 0, wall_offset_ms: -7 });
        assert_eq!(of(NetworkPlace::Store(3)), ClockError::default());
    }

    #[test]
    fn in_a_ring_everybody_hears_a_majority_and_some_voters_do_not_hear_each_other() {
        for count in 4..=12 {
            for seed in 0..20 {
                let (_, cuts) = drawn(Shape::Ring, count, seed);
                assert!(
                    reachable(count, &cuts).iter().all(|reachable| *reachable > count / 2),
                    "{count}"
                );
                let between_voters = |(from, to): &(NetworkPlace, NetworkPlace)| {
                    let voter = |place: &NetworkPlace| matches!(place, NetworkPlace::Store(1..=3));
                    voter(from) && voter(to)
                };
                assert!(cuts.iter().any(between_voters), "{count} stores, seed {seed}");
            }
        }
    }

    #[test]
    fn halves_are_a_majority_with_pd_and_the_others() {
        let (minority, cuts) = drawn(Shape::Halves, 6, 5);
        assert_eq!(minority.len(), 2);
        for store in &minority {
            assert!(cuts.contains(&(NetworkPlace::Pd, NetworkPlace::Store(*store))));
            assert_eq!(reachable(6, &cuts)[*store as usize - 1], 2);
        }
    }

    #[test]
    fn a_bridge_hears_all_and_nobody_else_does() {
        for seed in 0..20 {
            let (bridge, cuts) = drawn(Shape::Bridge, 5, seed);
            let reachable = reachable(5, &cuts);
            assert_eq!(reachable.iter().filter(|reachable| **reachable == 5).count(), 1);
            assert_eq!(reachable[bridge[0] as usize - 1], 5);
            assert!(bridge[0] <= 3, "a voter");
        }
    }

    #[test]
    fn pd_is_cut_off_from_all_stores_and_they_hear_each_other() {
        let (about, cuts) = drawn(Shape::Pd, 4, 1);
        assert!(about.is_empty() && cuts.len() == 2 * 4);
        assert_eq!(reachable(4, &cuts), [4; 4]);
    }

    #[test]
    fn the_leader_of_the_pds_is_cut_off_from_the_others_and_from_all_stores() {
        let (about, cuts) = drawn(Shape::PdLeader, 4, 1);
        assert!(about.is_empty() && cuts.len() == 2 * (4 + 2));
        assert!(cuts.contains(&(NetworkPlace::Member(2), NetworkPlace::Member(3))));
        assert_eq!(reachable(4, &cuts), [4; 4]);
    }

    #[test]
    fn who_is_cut_off_reaches_neither_stores_nor_pd_and_one_way_is_one_way() {
        let (one, cuts) = drawn(Shape::Leader, 4, 1);
        assert_eq!((one, cuts.len()), (vec![2], 2 * 4));
        for seed in 0..20 {
            let (one, cuts) = drawn(Shape::OneWay, 4, seed);
            let back = |(from, to): &(NetworkPlace, NetworkPlace)| cuts.contains(&(*to, *from));
            assert!(cuts.len() == 4 && !cuts.iter().any(back) && one[0] <= 3);
        }
    }
}
