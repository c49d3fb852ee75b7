//! The faults, by family. Each file has the specifications of its faults and their injection code.
//!
//! This file is the registry: it lists every fault once, and dispatches each [`Action`] of a plan
//! to its family. Stores that are still down when an action returns are healed by [`Injection`],
//! whatever the action returned.

mod choreographies;
mod client;
mod clock;
mod disk;
mod failpoints;
pub(crate) mod merges;
mod network;
mod operations;
mod pd;
mod process;
mod region;

pub use operations::Operation;

use crate::{
    action::{Action, DiskErrors},
    disturb::Disturbing,
    disturbance::Disturbance,
    injection::{Ended, Injection},
    kind::fault_kinds,
    shared_state::Down,
};

// The order is part of what a seed means: add new faults at the end.
fault_kinds! {
    PauseOne = process::PAUSE_ONE,
    PauseTwo = process::PAUSE_TWO,
    PauseTwoAny = process::PAUSE_TWO_ANY,
    PauseLeader = process::PAUSE_LEADER,
    KillOne = process::KILL_ONE,
    KillTwo = process::KILL_TWO,
    KillAll = process::KILL_ALL,
    TransferLeader = region::TRANSFER_LEADER,
    Replicas = region::REPLICAS,
    MoveReplica = region::MOVE_REPLICA,
    Split = region::SPLIT,
    PauseOverlap = choreographies::PAUSE_OVERLAP,
    KillLeaderLast = choreographies::KILL_LEADER_LAST,
    KillFollowers = choreographies::KILL_FOLLOWERS,
    PartitionOne = network::PARTITION_ONE,
    PartitionLeader = network::PARTITION_LEADER,
    PartitionHalves = network::PARTITION_HALVES,
    PartitionRing = network::PARTITION_RING,
    PartitionBridge = network::PARTITION_BRIDGE,
    PartitionOneWay = network::PARTITION_ONE_WAY,
    DelayMessages = network::DELAY_MESSAGES,
    LoseMessages = network::LOSE_MESSAGES,
    SlowDisk = disk::SLOW_DISK,
    DiskError = disk::DISK_ERROR,
    ClockSkew = clock::CLOCK_SKEW,
    PausePd = pd::PAUSE_PD,
    KillPd = pd::KILL_PD,
    PartitionPd = network::PARTITION_PD,
    SlowNetwork = network::SLOW_NETWORK,
    ClockJump = clock::CLOCK_JUMP,
    PowerFailure = disk::POWER_FAILURE,
    HungDisk = disk::HUNG_DISK,
    DiskFull = disk::DISK_FULL,
    Merge = merges::MERGE,
    MergeLagging = merges::MERGE_LAGGING,
    MergeRollback = merges::MERGE_ROLLBACK,
    PartitionClient = client::PARTITION_CLIENT,
    Freeze = process::FREEZE,
    CpuPressure = process::CPU_PRESSURE,
    MemoryPressure = process::MEMORY_PRESSURE,
    PausePdLeader = pd::PAUSE_PD_LEADER,
    KillPdLeader = pd::KILL_PD_LEADER,
    PartitionPdLeader = network::PARTITION_PD_LEADER,
    TransferPdLeader = pd::TRANSFER_PD_LEADER,
    AbandonTransaction = client::ABANDON_TRANSACTION,
    SlowPdDisk = disk::SLOW_PD_DISK,
    HungPdDisk = disk::HUNG_PD_DISK,
    FlipBit = disk::FLIP_BIT,
    Failpoint = failpoints::FAILPOINT,
    RollingRestart = operations::ROLLING_RESTART,
    Compact = operations::COMPACT,
    AddStore = operations::ADD_STORE,
    DecommissionStore = operations::DECOMMISSION_STORE,
    ReplaceStore = operations::REPLACE_STORE,
    RollingUpgrade = operations::ROLLING_UPGRADE,
}

impl Injection {
    /// Injects a fault and holds it for its length.
    pub(crate) async fn act(&mut self, action: Action) -> Result<(), Ended> {
        let disturbing = match action {
            Action::Pause { whom, length_ms } => {
                return self.down(Down::Paused, whom, length_ms).await;
            }
            Action::Kill { whom, length_ms } => {
                return self.down(Down::Killed, whom, length_ms).await;
            }
            Action::PauseOverlap { election_wait_ms_max, serve_ms, length_ms } => {
                return self.pause_overlap(election_wait_ms_max, serve_ms, length_ms).await;
            }
            Action::KillLeaderLast { alone_ms, length_ms } => {
                return self.kill_leader_last(alone_ms, length_ms).await;
            }
            Action::KillFollowers { alone_ms, election_wait_ms_max, length_ms } => {
                return self.kill_followers(alone_ms, election_wait_ms_max, length_ms).await;
            }
            Action::Freeze { whom, .. } => process::freeze(whom),
            Action::CpuPressure { whom, percent, .. } => process::cpu_pressure(whom, percent),
            Action::MemoryPressure { whom, .. } => process::memory_pressure(whom),
            Action::Failpoint { point, whom, delay_ms, length_ms } => {
                return self.failpoint(point, whom, delay_ms, length_ms).await;
            }

            Action::TransferLeader => return self.transfer_leader().await,
            Action::MoveReplica => return self.move_replica().await,
            Action::MaxReplicas { to } => return self.max_replicas(to).await,
            Action::Split => return self.split().await,
            Action::Merge => return self.merge().await,
            Action::MergeLagging => return self.merge_lagging().await,
            Action::MergeRollback { election_wait_ms_max } => {
                return self.merge_rollback(election_wait_ms_max).await;
            }

            Action::Partition { shape, .. } => network::partition(shape),
            Action::DelayMessages { delay_ms_max: ms_max, .. } => {
                Disturbing::everywhere(Disturbance::Delay { ms_max })
            }
            Action::LoseMessages {
                lost_per_mille,
                twice_per_mille,
                late_per_mille,
                late_ms_max,
                ..
            } => Disturbing::everywhere(Disturbance::Lose {
                lost_per_mille,
                twice_per_mille,
                late_per_mille,
                late_ms_max,
            }),
            Action::SlowNetwork { kib_per_s, .. } => {
                Disturbing::everywhere(Disturbance::SlowNetwork { kib_per_s })
            }

            Action::DiskError { whom, operation, once, length_ms } => {
                self.disk_errors = DiskErrors { operation, once };
                return self.down(Down::DiskFailed, whom, length_ms).await;
            }
            Action::PowerFailure { whom, length_ms } => {
                return self.down(Down::WithoutPower, whom, length_ms).await;
            }
            Action::SlowDisk { whom, times, .. } => disk::slow(whom, times),
            Action::HungDisk { whom, .. } => disk::hung(whom),
            Action::DiskFull { whom, almost, .. } => disk::full(whom, almost),
            Action::FlipBit { whom, .. } => disk::flip_bit(whom),

            Action::ClockSkew { whom, drift_ppm, wall_offset_ms, .. } => {
                clock::skew(whom, drift_ppm, wall_offset_ms)
            }
            Action::ClockJump { whom, wall_offset_ms, .. } => clock::jump(whom, wall_offset_ms),

            Action::PausePd { leader, .. } => pd::pause(leader),
            Action::KillPd { leader, .. } => pd::kill(leader),
            Action::TransferPdLeader => return self.transfer_pd_leader().await,

            Action::Operate { operation, length_ms } => {
                return self.operate(operation, length_ms).await;
            }

            Action::AbandonTransactions { .. } => {
                Disturbing::everywhere(Disturbance::AbandonTransactions)
            }
        };
        // A disturbance never waits for the cluster, so this is its planned length.
        self.disturb(disturbing, action.expected_ms()).await
    }
}
