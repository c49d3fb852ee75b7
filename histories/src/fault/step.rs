//! The names of steps, and the kinds of step that readers tell apart.

use serde::{Deserialize, Serialize};

/// The steps with a name of their own, each with the name in a history's line and its kind.
macro_rules! steps {
    ($($(#[$doc:meta])* $step:ident $name:literal $kind:ident,)+) => {
        /// A step of a fault, or an observation: the `f` of a line of the nemesis.
        #[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(from = "String", into = "String")]
        pub enum FaultStep {
            $($(#[$doc])* $step,)+
            /// A step of another version or another project.
            Other(String),
        }

        impl FaultStep {
            /// The steps with a name of their own.
            pub const NAMED: &[Self] = &[$(Self::$step,)+];

            /// The name in a line of a history.
            pub fn name(&self) -> &str {
                match self {
                    $(Self::$step => $name,)+
                    Self::Other(name) => name,
                }
            }

            /// The kind of this step.
            pub fn kind(&self) -> StepKind {
                match self {
                    $(Self::$step => StepKind::$kind,)+
                    Self::Other(_) => StepKind::Unknown,
                }
            }
        }

        impl From<String> for FaultStep {
            fn from(name: String) -> Self {
                match &*name {
                    $($name => Self::$step,)+
                    _ => Self::Other(name),
                }
            }
        }
    };
}

steps! {
    /// Stores are paused (SIGSTOP).
    Pause "pause" Hurts,
    /// Paused stores are resumed (SIGCONT).
    Resume "resume" Heals,
    /// Stores are killed (SIGKILL).
    Kill "kill" Hurts,
    /// The disks of stores fail, which ends the stores.
    DiskError "disk-error" Hurts,
    /// Stores are killed, and what their disks had not synced is gone.
    PowerFailure "power-failure" Hurts,
    /// Stores that had ended are started again.
    Start "start" Heals,
    /// Connections between processes are cut.
    StartPartition "start-partition" Disturbs,
    /// Cut connections are mended.
    StopPartition "stop-partition" Restores,
    /// Messages are delayed.
    StartDelay "start-delay" Disturbs,
    /// Messages are no longer delayed.
    StopDelay "stop-delay" Restores,
    /// Messages are lost, repeated or late.
    StartLoss "start-loss" Disturbs,
    /// Messages are no longer lost.
    StopLoss "stop-loss" Restores,
    /// Few bytes pass between stores.
    StartSlowNetwork "start-slow-network" Disturbs,
    /// The network is fast again.
    StopSlowNetwork "stop-slow-network" Restores,
    /// A disk is slow.
    StartSlowDisk "start-slow-disk" Disturbs,
    /// The disk is fast again.
    StopSlowDisk "stop-slow-disk" Restores,
    /// A disk answers nothing.
    StartHungDisk "start-hung-disk" Disturbs,
    /// The disk answers again.
    StopHungDisk "stop-hung-disk" Restores,
    /// A disk has no space.
    StartDiskFull "start-disk-full" Disturbs,
    /// The disk has space again.
    StopDiskFull "stop-disk-full" Restores,
    /// A store is started anew, and one bit of what it reads is flipped.
    StartFlipBit "start-flip-bit" Disturbs,
    /// The store is started anew, and reads what was written.
    StopFlipBit "stop-flip-bit" Restores,
    /// A clock is wrong.
    StartClockSkew "start-clock-skew" Disturbs,
    /// The clock is right again.
    StopClockSkew "stop-clock-skew" Restores,
    /// A wall clock jumps.
    StartClockJump "start-clock-jump" Disturbs,
    /// The wall clock is right again.
    StopClockJump "stop-clock-jump" Restores,
    /// A store is frozen.
    StartFreeze "start-freeze" Disturbs,
    /// The store is thawed.
    StopFreeze "stop-freeze" Restores,
    /// A store gets little of the processor.
    StartCpuPressure "start-cpu-pressure" Disturbs,
    /// The store gets the processor again.
    StopCpuPressure "stop-cpu-pressure" Restores,
    /// A store gets no more memory.
    StartMemoryPressure "start-memory-pressure" Disturbs,
    /// The store gets memory again.
    StopMemoryPressure "stop-memory-pressure" Restores,
    /// Clients stop between the phases of their commits.
    StartAbandoning "start-abandoning" Disturbs,
    /// Clients finish their commits again.
    StopAbandoning "stop-abandoning" Restores,
    /// A failpoint is set in a store.
    StartFailpoint "start-failpoint" Disturbs,
    /// The failpoint is removed, by a restart if it was set to crash.
    StopFailpoint "stop-failpoint" Restores,
    /// An operation of an administrator begins, such as a graceful restart.
    StartOperation "start-operation" Disturbs,
    /// The operation is completed.
    StopOperation "stop-operation" Restores,
    /// PD begins to move and merge regions at random, while the tester splits them.
    StartChurn "start-churn" Disturbs,
    /// PD's schedulers and settings are restored.
    StopChurn "stop-churn" Restores,
    /// A log backup's storage fails or hangs, or its task is paused or removed.
    StartBackupFault "start-backup-fault" Disturbs,
    /// The storage works again, and the task runs.
    StopBackupFault "stop-backup-fault" Restores,
    /// PD is paused.
    PausePd "pause-pd" Disturbs,
    /// PD is resumed.
    ResumePd "resume-pd" Restores,
    /// PD is killed.
    KillPd "kill-pd" Disturbs,
    /// PD is started again.
    StartPd "start-pd" Restores,
    /// PD's members are asked to choose another leader.
    TransferPdLeader "transfer-pd-leader" AsksPd,
    /// PD is asked to move a region's leader.
    TransferLeader "transfer-leader" AsksPd,
    /// PD is asked to move a replica.
    MoveReplica "move-replica" AsksPd,
    /// PD is asked for another number of replicas.
    MaxReplicas "max-replicas" AsksPd,
    /// PD is asked to split a region.
    Split "split" AsksPd,
    /// PD is asked to merge a region into its neighbour.
    Merge "merge" AsksPd,
    /// A leader was seen to have moved while a fault was in force.
    LeaderMoved "leader-moved" Observes,
    /// PD gave timestamps to whoever asks for them all the time.
    Timestamps "timestamps" Observes,
    /// Clients are asked to work, until its completion.
    ClientsWork "clients-work" Observes,
    /// Some clients were mostly idle.
    IdleClients "idle-clients" Observes,
    /// A window without a fault, to compare with.
    Quiet "quiet" Observes,
    /// The recovery of a simulated cluster after the last healing.
    Recovery "recovery" Observes,
    /// The run ended before its time.
    EndedEarly "ended-early" Observes,
    /// A process of the cluster ended though no fault killed it.
    EndedByItself "ended-by-itself" Observes,
    /// The cluster was not healthy.
    Unhealthy "not-whole" Observes,
    /// The number of times that a requested lie or read mode took effect.
    ModeEffect "mode-effect" Observes,
    /// The workload's data was read from every replica.
    ReplicaComparison "replica-comparison" Observes,
    /// The internal work of the stores, by their metrics.
    ServerActivity "server-activity" Observes,
}

/// The kinds of step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepKind {
    /// Takes processes of stores down.
    Hurts,
    /// Brings processes of stores back.
    Heals,
    /// Begins a disturbance of network, disks, clocks or PD.
    Disturbs,
    /// Ends such a disturbance.
    Restores,
    /// Asks PD for a change of the cluster.
    AsksPd,
    /// Records an observation; it does nothing to the cluster.
    Observes,
    /// Not known to this version.
    Unknown,
}

impl StepKind {
    /// Returns true for steps on the processes of stores.
    pub fn is_on_stores(self) -> bool {
        matches!(self, Self::Hurts | Self::Heals)
    }

    /// Returns true for both ends of a disturbance.
    pub fn is_disturbance(self) -> bool {
        matches!(self, Self::Disturbs | Self::Restores)
    }
}

impl From<&str> for FaultStep {
    fn from(name: &str) -> Self {
        name.to_owned().into()
    }
}

impl From<FaultStep> for String {
    fn from(step: FaultStep) -> Self {
        step.name().to_owned()
    }
}
