//! The form of a schedule in `plan.json`. `stored` converts it.

use crate::{FailingOperation, Failpoint, FaultKind, Operation, Shape};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The stores that a fault affects: voters of one of the workload's regions, by role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Whom {
    /// The leader.
    Leader,
    /// One voter.
    One,
    /// Two voters.
    Two,
    /// Two followers.
    TwoFollowers,
    /// Every store.
    All,
}

/// The steps of a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "action", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Action {
    /// Stop, wait, resume.
    Pause {
        /// The affected stores.
        whom: Whom,
        /// The length of the pause, milliseconds.
        length_ms: u64,
    },
    /// Kill, wait, start again.
    Kill {
        /// The affected stores.
        whom: Whom,
        /// The time until the start, milliseconds.
        length_ms: u64,
    },
    /// Ask PD to move a region's leader.
    TransferLeader,
    /// Ask PD to move a follower's replica to a store without one.
    MoveReplica,
    /// Ask PD for a number of replicas, and wait until every region of the workload has them.
    MaxReplicas {
        /// The number of replicas.
        to: u32,
    },
    /// Ask PD to split a region in the middle of its keys, and wait until it is split.
    Split,
    /// Ask PD to merge two neighbouring regions, and wait until they are one.
    Merge,
    /// Kill a store that follows in two neighbouring regions, merge them, start it again and let it
    /// lead.
    MergeLagging,
    /// Pause the leader of a region, begin to merge its neighbour into it, and split it before it
    /// can take the neighbour in.
    MergeRollback {
        /// The longest wait for another leader and the end of the merge, milliseconds.
        election_wait_ms_max: u64,
    },
    /// Pause the leader, wait for acknowledged writes of a new leader, pause the others and resume
    /// the first leader.
    PauseOverlap {
        /// The longest wait for writes of another leader, milliseconds.
        election_wait_ms_max: u64,
        /// The time for which that leader then serves undisturbed, milliseconds, so that the old
        /// state is old by many writes.
        serve_ms: u64,
        /// The time for which the first leader is alone with its old state, milliseconds.
        length_ms: u64,
    },
    /// Kill the followers until the leader has writes that no other store has; stop it, start the
    /// others, wait for another leader, and resume the first.
    KillFollowers {
        /// The shortest time for which the leader is without followers, milliseconds.
        alone_ms: u64,
        /// The longest wait for another leader, milliseconds.
        election_wait_ms_max: u64,
        /// The time for which the first leader stays stopped while another one leads, milliseconds.
        length_ms: u64,
    },
    /// Kill the followers, later the leader, and start them all again.
    KillLeaderLast {
        /// The time for which the leader is without followers, milliseconds.
        alone_ms: u64,
        /// The time for which all are dead, milliseconds.
        length_ms: u64,
    },
    /// Cut the network between processes, wait, reconnect it.
    Partition {
        /// The shape of the partition.
        shape: Shape,
        /// The length of the partition, milliseconds.
        length_ms: u64,
    },
    /// Delay every message.
    DelayMessages {
        /// The longest delay, milliseconds.
        delay_ms_max: u64,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Lose messages between stores, repeat some, and deliver others late and thus out of order.
    LoseMessages {
        /// The messages per thousand that are lost.
        lost_per_mille: u32,
        /// The messages per thousand that are delivered twice.
        twice_per_mille: u32,
        /// The messages per thousand that are late.
        late_per_mille: u32,
        /// The largest delay of a late message, milliseconds.
        late_ms_max: u64,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Limit the bytes that pass from each store to each other one.
    SlowNetwork {
        /// KiB per second.
        kib_per_s: u64,
        /// The length of the fault.
        length_ms: u64,
    },
    /// Slow down the disk of a store or of PD.
    SlowDisk {
        /// The affected store; absent = PD.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        whom: Option<Whom>,
        /// The factor by which the disk is slower.
        times: u64,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Make a store's disk give errors, which ends the store; start it again on a working disk.
    DiskError {
        /// The affected store.
        whom: Whom,
        /// The operations that fail; absent = syncs.
        #[serde(default)]
        operation: FailingOperation,
        /// True if only the next one fails, false if all do from then on.
        #[serde(default)]
        once: bool,
        /// The time until the start, milliseconds.
        length_ms: u64,
    },
    /// Kill stores, take from their disks what was not synced, wait, start them again.
    PowerFailure {
        /// The affected stores.
        whom: Whom,
        /// The time until the start, milliseconds.
        length_ms: u64,
    },
    /// Let the disk of a store or of PD answer nothing.
    HungDisk {
        /// The affected store; absent = PD.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        whom: Option<Whom>,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Let a store's disk be full; start the store again if that ended it.
    DiskFull {
        /// The affected store.
        whom: Whom,
        /// True if writes still succeed, but less space is free than the store reserves. A
        /// simulated disk is always completely full.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        almost: bool,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Start a store anew with a bit flipped in what it reads of its data, wait, start it anew.
    FlipBit {
        /// The affected store.
        whom: Whom,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Make a store's clock run fast or slow, and set its wall clock wrong.
    ClockSkew {
        /// The affected store.
        whom: Whom,
        /// The drift of the clock in parts per million; positive is too fast.
        drift_ppm: i32,
        /// The offset of the wall clock, milliseconds.
        wall_offset_ms: i64,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Set the wall clock of a store or of PD wrong, and right again. Clocks that never run back do
    /// not jump.
    ClockJump {
        /// The affected store; absent = PD.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        whom: Option<Whom>,
        /// The jump of the wall clock, milliseconds; negative is back.
        wall_offset_ms: i64,
        /// The time until it is right again, milliseconds.
        length_ms: u64,
    },
    /// Freeze a store, wait, thaw it.
    Freeze {
        /// The affected store.
        whom: Whom,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Limit the CPU time of a store.
    CpuPressure {
        /// The affected store.
        whom: Whom,
        /// The share that is left, percent.
        percent: u64,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Leave a store no more memory than it cannot give back.
    MemoryPressure {
        /// The affected store.
        whom: Whom,
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Pause PD or one of its members, wait, resume it.
    PausePd {
        /// True for the leader of several members; otherwise any.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        leader: bool,
        /// The length of the pause, milliseconds.
        length_ms: u64,
    },
    /// Kill PD or one of its members, wait, start it again.
    KillPd {
        /// True for the leader of several members; otherwise any.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        leader: bool,
        /// The time until the start, milliseconds.
        length_ms: u64,
    },
    /// Ask the leader of several PDs to let another one lead.
    TransferPdLeader,
    /// Let clients stop between the two phases of a commit.
    AbandonTransactions {
        /// The length of the fault, milliseconds.
        length_ms: u64,
    },
    /// Set a failpoint in a store, lead the store through it, and remove it.
    Failpoint {
        /// The failpoint.
        point: Failpoint,
        /// The affected store.
        whom: Whom,
        /// The delay at the point, milliseconds; absent = the store crashes there.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        delay_ms: Option<u64>,
        /// The time for which a point that the workload passes keeps delaying, milliseconds.
        length_ms: u64,
    },
    /// Perform an operation of an administrator.
    Operate {
        /// The operation.
        operation: Operation,
        /// The time between two of its steps, milliseconds.
        length_ms: u64,
    },
}

/// One fault of a schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct PlannedFault {
    /// The start of the fault, milliseconds since the load's start.
    pub begin_ms: u64,
    /// The fault of the command line that it belongs to.
    pub kind: FaultKind,
    /// The steps of the fault.
    pub what: Action,
    /// True if it may begin while earlier faults are active.
    pub overlaps: bool,
    /// True if the faults after it make sense only if it succeeds.
    pub required: bool,
    /// The seed of the choices made at injection: region and stores.
    pub draw: u32,
}
