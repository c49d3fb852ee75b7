//! The actions of faults, with their sizes, and what each needs and does whatever its victim is.

use super::{Pool, traits::Traits};
use crate::{
    BackupFault, Capability, ChangeState, Confirmation, DiskErrors, Failpoint, Family, Operation,
    Shape, VotersLost,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An action with its sizes. Its fields are those of `with` in a plan. What serde skips follows from
/// the fault's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case", deny_unknown_fields)]
#[expect(missing_docs, reason = "the table of names describes them")]
pub enum Verb {
    Pause,
    PauseUntilFailover,
    /// A pause that the store's monotonic clock does not notice.
    PauseVm,
    #[serde(skip)]
    PauseInChange(ChangeState),
    Kill,
    DeletePod,
    Freeze,
    /// Without a pool, the fault's seed chooses one.
    #[serde(skip)]
    Stall(Option<Pool>),
    CpuPressure {
        /// The share of the CPU time that is left.
        percent: u64,
    },
    MemoryPressure,
    /// Without a shape, it cuts the victims off from the other servers.
    #[serde(skip)]
    Partition(Option<Shape>),
    /// Cuts the victims off from clients too.
    Isolate,
    Delay {
        /// The longest delay of a message.
        #[serde(rename = "delay-ms-max")]
        ms: u64,
    },
    Loss {
        /// The messages per thousand that are lost.
        #[serde(rename = "lost-per-mille")]
        lost: u32,
        /// The messages per thousand that are delivered twice.
        #[serde(rename = "twice-per-mille")]
        twice: u32,
        /// The messages per thousand that are late.
        #[serde(rename = "late-per-mille")]
        late: u32,
        /// The longest delay of a late message.
        late_ms_max: u64,
    },
    SlowNetwork {
        /// The bandwidth of each link.
        kib_per_s: u64,
    },
    SlowDisk {
        /// The factor by which the disk is slower.
        times: u64,
    },
    DiskDelay {
        /// The time that is added to each disk operation.
        #[serde(rename = "delay-ms")]
        ms: u64,
    },
    HungDisk,
    DiskFull {
        /// True if writes still succeed, but less space is free than the store reserves. A
        /// simulated disk is always completely full.
        #[serde(default)]
        almost: bool,
    },
    DiskError(DiskErrors),
    PowerFailure,
    FlipBit,
    ClockJump {
        /// The jump of the wall clock. A negative one goes back.
        #[serde(rename = "wall-offset-ms")]
        ms: i64,
    },
    ClockSkew {
        /// The drift of the clock in parts per million. A positive one is too fast.
        drift_ppm: i32,
        /// The offset of the wall clock.
        wall_offset_ms: i64,
    },
    AbandonTransactions,
    Failpoint {
        point: Failpoint,
        /// The delay at the point. Without one, the store crashes there.
        #[serde(skip_serializing_if = "Option::is_none")]
        delay_ms: Option<u64>,
    },
    #[serde(skip)]
    Operate(Operation),
    TransferPdLeader,
    TransferLeader,
    MoveReplica,
    MaxReplicas {
        /// The number of replicas.
        to: u32,
    },
    Split,
    Merge,
    MergeLagging,
    MergeRollback {
        /// The longest wait for another leader and the end of the merge.
        #[serde(rename = "election-wait-ms-max")]
        election_ms: u64,
    },
    PauseOverlap {
        /// The longest wait for writes of another leader.
        #[serde(rename = "election-wait-ms-max")]
        election_ms: u64,
        /// The time for which that leader then serves undisturbed.
        serve_ms: u64,
    },
    KillFollowers {
        /// The shortest time for which the leader is without followers.
        alone_ms: u64,
        /// The longest wait for another leader.
        #[serde(rename = "election-wait-ms-max")]
        election_ms: u64,
    },
    KillLeaderLast {
        /// The time for which the leader is without followers.
        alone_ms: u64,
    },
    Churn,
    #[serde(skip)]
    LogBackup(BackupFault),
}

impl Verb {
    pub(crate) const NO_LOSS: Self = Self::Loss { lost: 0, twice: 0, late: 0, late_ms_max: 0 };
    pub(crate) const NO_SKEW: Self = Self::ClockSkew { drift_ppm: 0, wall_offset_ms: 0 };

    /// The actions of `ACTION@VICTIM[=SIZE]`, with an example of each kind of size that they take.
    pub const WORDS: &[(&str, Self, &[&str])] = &[
        ("pause", Self::Pause, &[]),
        ("kill", Self::Kill, &[]),
        ("restart", Self::Operate(Operation::Restart), &[]),
        ("freeze", Self::Freeze, &[]),
        ("cpu-pressure", Self::CpuPressure { percent: 0 }, &["10%"]),
        ("memory-pressure", Self::MemoryPressure, &[]),
        ("partition", Self::Partition(None), &[]),
        ("isolate", Self::Isolate, &[]),
        ("delay", Self::Delay { ms: 0 }, &["50ms"]),
        ("loss", Self::NO_LOSS, &["5%"]),
        ("slow-network", Self::SlowNetwork { kib_per_s: 0 }, &["64KiB"]),
        ("slow-disk", Self::SlowDisk { times: 0 }, &["50ms", "10x"]),
        ("hung-disk", Self::HungDisk, &[]),
        ("disk-full", Self::DiskFull { almost: false }, &[]),
        ("disk-error", Self::DiskError(DiskErrors::ALL[0]), &[]),
        ("power-failure", Self::PowerFailure, &[]),
        ("flip-bit", Self::FlipBit, &[]),
        ("clock-jump", Self::ClockJump { ms: 0 }, &["-5s"]),
        ("clock-skew", Self::NO_SKEW, &[]),
        ("delete-pod", Self::DeletePod, &[]),
        ("stall", Self::Stall(None), &Pool::NAMES),
    ];

    /// The action of which this is a special form, and whose steps it has in a history. Most actions
    /// are their own.
    #[must_use]
    pub fn general_form(self) -> Self {
        match self {
            Self::PauseUntilFailover | Self::PauseVm | Self::PauseInChange(_) => Self::Pause,
            Self::DeletePod => Self::Kill,
            Self::Stall(_) => Self::CpuPressure { percent: 1 },
            Self::Isolate => Self::Partition(None),
            Self::DiskDelay { .. } => Self::SlowDisk { times: 1 },
            own => own,
        }
    }

    /// Returns true if its victim can be a link between servers.
    pub(crate) fn works_on_links(self) -> bool {
        self.traits(false).family == Family::Network && self != Self::Isolate
    }

    /// Returns true if it can be aimed at PD on every target that has it.
    pub(crate) fn works_on_pd(self) -> bool {
        let it = self.general_form();
        it.works_on_links()
            || matches!(it, Self::Pause | Self::Kill | Self::SlowDisk { .. } | Self::HungDisk)
    }

    /// Returns true if it transfers leadership itself, so that each store is hit as a leader.
    pub fn is_choreography(self) -> bool {
        matches!(
            self,
            Self::PauseOverlap { .. } | Self::KillFollowers { .. } | Self::KillLeaderLast { .. }
        )
    }

    /// Returns true if it is healed and injected again when it misses its moment.
    pub fn is_repeated(self) -> bool {
        matches!(
            self,
            Self::PauseOverlap { .. }
                | Self::KillFollowers { .. }
                | Self::MergeLagging
                | Self::MergeRollback { .. }
        )
    }

    pub(crate) fn traits(self, on_pd: bool) -> Traits {
        use Capability as C;
        use Confirmation::{ChangeAtPd, Measured, Merge, ProcessState};
        use Family::{Client, Clock, Disk, Network, Pd, Process, Region};
        use VotersLost::{All, AllButOne, None as Zero, One};
        let held_back = Measured("bytes or connections held back");
        let (family, requires, voters_lost, confirmed_by): (_, &'static [C], _, _) = match self {
            Self::Pause | Self::Kill | Self::DeletePod if on_pd => {
                (Pd, &[C::PdProcess], Zero, ProcessState)
            }
            Self::Pause | Self::PauseUntilFailover => (Process, &[C::Pause], One, ProcessState),
            Self::PauseVm => (
                Process,
                &[C::Binaries, C::Pause, C::Clocks],
                One,
                Measured("the process's state and clock reading"),
            ),
            Self::PauseInChange(_) => (Region, &[C::Operators, C::Pause], All, ProcessState),
            Self::Kill | Self::DeletePod => (Process, &[C::Kill], One, ProcessState),
            Self::Freeze => (Process, &[C::Freezer], One, Measured("the cgroup's state")),
            Self::CpuPressure { .. } => {
                (Process, &[C::Cpu], Zero, Measured("time slices withheld"))
            }
            Self::Stall(_) => (Process, &[C::Threads], Zero, Measured("the state of its threads")),
            Self::MemoryPressure => {
                (Process, &[C::Memory], One, Measured("allocations that hit the limit"))
            }
            Self::Partition(Some(Shape::Client)) => (Client, &[C::ClientProxy], Zero, held_back),
            Self::Partition(None | Some(Shape::OneWay)) | Self::Isolate => {
                (Network, &[C::Network], One, held_back)
            }
            Self::Partition(_) => (Network, &[C::Network], Zero, held_back),
            Self::Delay { .. } => {
                (Network, &[C::Network, C::Delays], Zero, Measured("messages delayed"))
            }
            Self::Loss { .. } => {
                (Network, &[C::Network], Zero, Measured("messages dropped, duplicated or delayed"))
            }
            Self::SlowNetwork { .. } => {
                (Network, &[C::Network], Zero, Measured("bytes delayed by 10 ms or more"))
            }
            Self::SlowDisk { .. } | Self::DiskDelay { .. } => (
                Disk,
                if on_pd { &[C::Fuse] } else { &[C::SlowDisks] },
                Zero,
                Measured("I/O delayed"),
            ),
            Self::HungDisk => (Disk, &[C::Fuse], One, Measured("I/O blocked")),
            Self::DiskFull { .. } => (
                Disk,
                &[C::FullDisks],
                One,
                Measured("ENOSPC, or the store's log of its disk usage"),
            ),
            Self::DiskError(_) | Self::PowerFailure => (Disk, &[C::Fuse], One, ProcessState),
            Self::FlipBit => {
                (Disk, &[C::Fuse], One, Measured("a read that returned the flipped bit"))
            }
            Self::ClockJump { .. } | Self::ClockSkew { .. } => {
                (Clock, &[C::Clocks], Zero, Measured("the process's clock reading"))
            }
            Self::AbandonTransactions => {
                (Client, &[C::DirectTransactions], Zero, Measured("commits abandoned"))
            }
            Self::Failpoint { .. } => {
                (Process, &[C::Binaries, C::Failpoints], One, Confirmation::Failpoint)
            }
            Self::Operate(operation) => return operation.traits(),
            Self::TransferPdLeader => (Pd, &[C::PdLeadership], Zero, ChangeAtPd),
            Self::TransferLeader | Self::MoveReplica | Self::Split => {
                (Region, &[C::Operators], Zero, ChangeAtPd)
            }
            Self::MaxReplicas { .. } => (Region, &[C::MaxReplicas], Zero, ChangeAtPd),
            Self::Churn => (
                Region,
                &[C::Binaries],
                Zero,
                Measured("replica moves and merges that PD finished"),
            ),
            Self::Merge => (Region, &[C::Operators], Zero, Merge),
            Self::MergeLagging => (Region, &[C::Operators, C::Kill], One, Merge),
            Self::MergeRollback { .. } => (Region, &[C::Operators, C::Pause], One, Merge),
            Self::PauseOverlap { .. } => (Process, &[C::Pause], AllButOne, ProcessState),
            Self::KillFollowers { .. } => (Process, &[C::Pause, C::Kill], All, ProcessState),
            Self::KillLeaderLast { .. } => (Process, &[C::Kill], All, ProcessState),
            Self::LogBackup(fault) => {
                let (requires, effect): (&'static [C], _) = match fault {
                    BackupFault::StorageError => {
                        (&[C::Binaries], "a flush that moved no checkpoint")
                    }
                    BackupFault::StorageHang => (&[C::Binaries, C::Mount], "I/O blocked"),
                    BackupFault::Pause | BackupFault::Restart => {
                        (&[C::Binaries], "a flush that found no task")
                    }
                };
                (Family::LogBackup, requires, Zero, Measured(effect))
            }
        };
        Traits { family, requires, voters_lost, confirmed_by }
    }
}
