//! Disturbances: faults with their victims chosen, such as cut connections, slow disks and wrong clocks.
//!
//! In: an action and its [`Scope`]. Out: a [`Disturbance`] that a target injects, and its steps in a
//! history. Pure.

pub(crate) mod down;
pub(crate) mod partition;
mod scope;

use crate::{BackupFault, Failpoint, NetworkPlace, Operation, Pool, StoreId, Verb};
use histories::{
    FaultEvent, FaultStep,
    fault::field::{self, Cut},
};
pub use scope::Scope;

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
    /// One thread pool of a store is stopped.
    Stall {
        /// The store.
        store: StoreId,
        /// The pool; `None` = the stores have none that can be stopped.
        pool: Option<Pool>,
        /// The seed for choosing among its threads, and the moment at which they stop.
        seed: u64,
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
    /// The storage or the task of a log backup does not work.
    LogBackup(BackupFault),
}

impl Disturbance {
    /// Returns what an action does to its first victim, or `None` if it cannot have such a victim.
    pub(crate) fn of(
        action: Verb,
        scope: &Scope,
        cuts: &[(NetworkPlace, NetworkPlace)],
        seed: u64,
    ) -> Option<Self> {
        let place = scope.victims.first().copied();
        let store = scope.stores().first().copied();
        Some(match action {
            Verb::Freeze => Self::Frozen { store: store? },
            Verb::CpuPressure { percent } => Self::CpuPressure { store: store?, percent },
            Verb::Stall(pool) => Self::Stall { store: store?, pool, seed },
            Verb::MemoryPressure => Self::MemoryPressure { store: store? },
            Verb::Partition(_) | Verb::Isolate => Self::Cut(cuts.to_vec()),
            Verb::Delay { ms } => Self::Delay { ms_max: ms },
            Verb::Loss { lost, twice, late, late_ms_max } => Self::Lose {
                lost_per_mille: lost,
                twice_per_mille: twice,
                late_per_mille: late,
                late_ms_max,
            },
            Verb::SlowNetwork { kib_per_s } => Self::SlowNetwork { kib_per_s },
            Verb::SlowDisk { times } => Self::SlowDisk { place: place?, times },
            // The scope has the delay.
            Verb::DiskDelay { .. } => Self::SlowDisk { place: place?, times: 1 },
            Verb::HungDisk => Self::HungDisk { place: place? },
            Verb::DiskFull { almost: true } => Self::DiskAlmostFull { store: store? },
            Verb::DiskFull { almost: false } => Self::DiskFull { store: store? },
            Verb::FlipBit => Self::FlippedBit { store: store? },
            Verb::ClockJump { ms } => Self::WallClock { place: place?, offset_ms: ms },
            Verb::ClockSkew { drift_ppm, wall_offset_ms } => {
                Self::Clock { store: store?, drift_ppm, wall_offset_ms }
            }
            Verb::AbandonTransactions => Self::AbandonTransactions,
            Verb::Failpoint { point, delay_ms } => {
                Self::Failpoint { store: store?, point, delay_ms }
            }
            Verb::Operate(operation) => Self::Operation { operation, store },
            Verb::LogBackup(fault) => Self::LogBackup(fault),
            _ => return None,
        })
    }

    /// The same disturbance of another server. One of the network stays as it is.
    #[must_use]
    pub fn at(&self, to: NetworkPlace) -> Self {
        let mut moved = self.clone();
        match &mut moved {
            Self::SlowDisk { place, .. }
            | Self::HungDisk { place }
            | Self::WallClock { place, .. }
            | Self::PdPaused(place)
            | Self::PdKilled(place) => *place = to,
            Self::DiskFull { store: own }
            | Self::DiskAlmostFull { store: own }
            | Self::FlippedBit { store: own }
            | Self::Clock { store: own, .. }
            | Self::Frozen { store: own }
            | Self::CpuPressure { store: own, .. }
            | Self::Stall { store: own, .. }
            | Self::MemoryPressure { store: own } => *own = scope::store(&to).unwrap_or(*own),
            _ => {}
        }
        moved
    }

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
            Self::CpuPressure { .. } | Self::Stall { .. } => {
                (FaultStep::StartCpuPressure, FaultStep::StopCpuPressure)
            }
            Self::MemoryPressure { .. } => {
                (FaultStep::StartMemoryPressure, FaultStep::StopMemoryPressure)
            }
            Self::PdPaused(_) => (FaultStep::PausePd, FaultStep::ResumePd),
            Self::PdKilled(_) => (FaultStep::KillPd, FaultStep::StartPd),
            Self::AbandonTransactions => (FaultStep::StartAbandoning, FaultStep::StopAbandoning),
            Self::Failpoint { .. } => (FaultStep::StartFailpoint, FaultStep::StopFailpoint),
            Self::Operation { .. } => (FaultStep::StartOperation, FaultStep::StopOperation),
            Self::LogBackup(_) => (FaultStep::StartBackupFault, FaultStep::StopBackupFault),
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
            Self::Clock { drift_ppm, wall_offset_ms, .. } => step
                .with(field::DRIFT_PPM, i64::from(drift_ppm))
                .with(field::WALL_OFFSET_MS, wall_offset_ms),
            Self::WallClock { offset_ms, place } => {
                of_member(step.with(field::WALL_OFFSET_MS, offset_ms), place)
            }
            Self::HungDisk { place } | Self::PdPaused(place) | Self::PdKilled(place) => {
                of_member(step, place)
            }
            Self::CpuPressure { percent, .. } => step.with(field::PERCENT, percent),
            // A history has a stall as the heaviest CPU pressure.
            Self::Stall { .. } => step.with(field::PERCENT, 1_u64),
            Self::DiskAlmostFull { .. } => step.with(field::ALMOST, true),
            Self::Operation { operation, .. } => {
                step.with(field::OPERATION, operation.name().to_owned())
            }
            Self::Failpoint { point, delay_ms, .. } => step
                .with(field::FAILPOINT, point.name().to_owned())
                .with(field::DELAY_MS_MAX, delay_ms),
            _ => step,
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_drift_of_a_clock_holds_and_offsets_add_up() {
        let skew = |store, drift_ppm| Disturbance::Clock { store, drift_ppm, wall_offset_ms: 5 };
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
}
