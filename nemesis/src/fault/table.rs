//! The named faults. Each is one row, which gives its action and its victim.
//!
//! The sizes here are placeholders for those that `draw` gives each fault, unless the row sets
//! `size`. The order is part of what a seed means, so a new row goes at the end.

use crate::{
    BackupFault, ChangeState, DiskErrors, FaultSpec,
    Layer::{Ambient, Change, Outage},
    Operation, Shape, Topology, Verb, Victim,
    Who::{All, AnyMember, Cluster, Host, Leader, One, Pd, PdLeader, Two, TwoFollowers, Zone},
};
use std::sync::LazyLock;

#[rustfmt::skip]
#[allow(clippy::enum_glob_use, reason = "the table names every action")]
static TABLE: LazyLock<Vec<FaultSpec>> = LazyLock::new(|| {
    use Verb::*;
    let row = FaultSpec::new;
    let held = |name, state| row(name, PauseInChange(state), Cluster)
        .on(Topology { spare_stores: 1, ..Topology::replicas(3) })
        .hitting(&[Victim::Follower, Victim::Both]);
    vec![
        row("pause-one", Pause, One)
            .about("Pauses one store that holds a voter of a workload region.")
            .searched(2, (Outage, 1)).nightly(),
        row("pause-two", Pause, TwoFollowers)
            .about("Pauses two followers of a region at once, never its leader.")
            .searched(2, (Outage, 1)).nightly().on(Topology::replicas(3)),
        row("pause-two-any", Pause, Two)
            .about("Pauses two voters of a region at once, possibly including the leader.")
            .searched(2, (Outage, 1)).on(Topology::replicas(2)),
        row("pause-leader", Pause, Leader)
            .about("Pauses the store that leads a region.")
            .searched(2, (Outage, 4)).nightly(),
        row("kill-one", Kill, One)
            .about("Kills one store that holds a voter of a region, and restarts it.")
            .searched(2, (Outage, 1)).nightly(),
        row("kill-two", Kill, Two)
            .about("Kills two voters of a region at once, and restarts them.")
            .searched(2, (Outage, 1)).nightly().on(Topology::replicas(2)),
        row("kill-all", Kill, All)
            .about("Kills every store at once, and restarts them.")
            .searched(2, (Outage, 1)).nightly(),
        row("transfer-leader", TransferLeader, Cluster)
            .about("Asks PD to transfer the leadership of a region.")
            .searched(2, (Change, 16)).nightly().on(Topology::replicas(2))
            .hitting(&[Victim::Leader]),
        row("replicas", MaxReplicas { to: 0 }, Cluster)
            .about("Raises the number of replicas by two, and lowers it again.")
            .searched(2, (Change, 1)).nightly().on(Topology { spare_stores: 2, ..Topology::ANY }),
        row("move-replica", MoveReplica, Cluster)
            .about("Asks PD to move a follower's replica to a store that has none.")
            .searched(2, (Change, 8)).nightly()
            .on(Topology { spare_stores: 1, ..Topology::replicas(2) }).hitting(&[Victim::Follower]),
        row("split", Split, Cluster)
            .about("Asks PD to split a region at its middle workload key.")
            .searched(2, (Change, 8)).nightly(),
        row("pause-overlap", PauseOverlap { election_ms: 0, serve_ms: 0 }, Cluster)
            .about("Pauses a leader; once a new leader has acknowledged writes, pauses the other \
                    voters and resumes the old leader.")
            .searched(8, (Outage, 16)).nightly().on(Topology::replicas(3))
            .hitting(&[Victim::Leader, Victim::Both]),
        row("kill-leader-last", KillLeaderLast { alone_ms: 0 }, Cluster)
            .about("Kills the followers of a region, then the leader, which has accepted writes \
                    alone in between; restarts all.")
            .searched(8, (Outage, 16)).on(Topology::replicas(2))
            .hitting(&[Victim::Leader, Victim::Follower]),
        row("kill-followers", KillFollowers { alone_ms: 0, election_ms: 0 }, Cluster)
            .about("Kills the followers of a region until the leader has unreplicated writes; \
                    pauses it, restarts the others, and resumes it after an election.")
            .searched(8, (Outage, 16)).on(Topology::replicas(3))
            .hitting(&[Victim::Leader, Victim::Follower]),
        row("partition-one", Partition(None), One)
            .about("Isolates one voter from all other stores and PD.")
            .searched(2, (Outage, 8)).on(Topology::stores(2)),
        row("partition-leader", Partition(None), Leader)
            .about("Isolates a leader from all other stores and PD.")
            .searched(2, (Outage, 8)).nightly().on(Topology::stores(2)),
        row("partition-halves", Partition(Some(Shape::Halves)), Cluster)
            .about("Separates PD and a majority of the stores from the other stores.")
            .searched(2, (Outage, 1)).nightly().on(Topology::stores(2))
            .hitting(&[Victim::Leader, Victim::Follower, Victim::Both]),
        // Among three stores, every store reaches all others.
        row("partition-ring", Partition(Some(Shape::Ring)), Cluster)
            .about("Lets every store reach a majority, but no two the same one.")
            .searched(2, (Outage, 1)).on(Topology::stores(4)).hitting(&[Victim::Both]),
        row("partition-bridge", Partition(Some(Shape::Bridge)), Cluster)
            .about("Separates two halves of the stores, except for one store that reaches both.")
            .searched(2, (Outage, 1)).on(Topology::stores(3))
            .hitting(&[Victim::Leader, Victim::Follower]),
        row("partition-one-way", Partition(Some(Shape::OneWay)), Cluster)
            .about("Blocks either the incoming or the outgoing messages of one store.")
            .searched(2, (Outage, 1)).on(Topology::stores(2))
            .hitting(&[Victim::Leader, Victim::Follower]),
        row("delay-messages", Delay { ms: 0 }, Cluster)
            .about("Delays all messages.")
            .searched(2, (Ambient, 1)),
        row("lose-messages", Verb::NO_LOSS, Cluster)
            .about("Drops, duplicates and reorders messages between stores.")
            .searched(2, (Ambient, 1)).nightly().on(Topology::stores(2)),
        row("slow-disk", SlowDisk { times: 0 }, One)
            .about("Makes the disk of one store 10 to 400 times slower.")
            .searched(1, (Ambient, 1)),
        row("disk-error", DiskError(DiskErrors::ALL[0]), One)
            .about("Fails reads, writes or syncs of one store until it exits, and restarts it.")
            .searched(1, (Outage, 1)),
        row("clock-skew", Verb::NO_SKEW, One)
            .about("Runs the clock of one store fast or slow, and offsets its wall clock.")
            .searched(1, (Ambient, 1)).nightly(),
        row("pause-pd", Pause, AnyMember)
            .about("Pauses PD, or one of several members.")
            .searched(2, (Ambient, 1)),
        row("kill-pd", Kill, AnyMember)
            .about("Kills PD, or one of several members, and restarts it.")
            .searched(2, (Ambient, 8)).nightly(),
        row("partition-pd", Partition(Some(Shape::Pd)), Pd)
            .about("Isolates PD from all stores.")
            .searched(2, (Ambient, 1)),
        row("slow-network", SlowNetwork { kib_per_s: 0 }, Cluster)
            .about("Limits each link between stores to between 4 and 128 KiB/s.")
            .searched(2, (Ambient, 1)).on(Topology::stores(2)),
        row("clock-jump", ClockJump { ms: 0 }, One)
            .about("Sets the wall clock of one store or PD forward or back by 64 ms to 70 \
                    minutes.")
            .searched(1, (Ambient, 1)).hitting(&[Victim::Leader, Victim::Follower, Victim::Pd]),
        row("power-failure", PowerFailure, All)
            .about("Kills one store, or all stores and PD, discards unsynced writes, and restarts \
                    them.")
            .searched(1, (Outage, 1)).hitting(&[Victim::Leader, Victim::Follower, Victim::Both]),
        row("hung-disk", HungDisk, One)
            .about("Blocks all disk I/O of one store.")
            .searched(1, (Outage, 1)),
        row("disk-full", DiskFull { almost: false }, One)
            .about("Fills the disk of one store completely or almost, and restarts the store if \
                    it exits.")
            .searched(1, (Outage, 1)),
        row("merge", Merge, Cluster)
            .about("Asks PD to merge a region into its neighbour.")
            .searched(2, (Change, 2)).nightly(),
        row("merge-lagging", MergeLagging, Cluster)
            .about("Kills a follower of two adjacent regions, merges them, restarts it and makes \
                    it the leader.")
            .searched(2, (Outage, 16)).nightly().on(Topology::replicas(3))
            .hitting(&[Victim::Follower, Victim::Nobody]),
        row("merge-rollback", MergeRollback { election_ms: 0 }, Cluster)
            .about("Starts a merge while the target's leader is paused, and splits the target, so \
                    that the merge is rolled back.")
            .searched(2, (Outage, 16)).on(Topology::replicas(3))
            .hitting(&[Victim::Leader, Victim::Nobody]),
        row("partition-client", Partition(Some(Shape::Client)), Cluster)
            .about("Cuts one client off from the leader of a region.")
            .searched(2, (Ambient, 1)).hitting(&[Victim::Leader]),
        row("freeze", Freeze, One)
            .about("Freezes one store, as a paused container is frozen.")
            .searched(2, (Outage, 1)),
        row("cpu-pressure", CpuPressure { percent: 0 }, One)
            .about("Limits one store to between 1 and 20 % of the CPU time.")
            .searched(2, (Ambient, 1)),
        row("memory-pressure", MemoryPressure, One)
            .about("Limits one store to the memory that it already uses.")
            .searched(2, (Ambient, 1)),
        row("pause-pd-leader", Pause, PdLeader)
            .about("Pauses PD's leader.")
            .searched(2, (Ambient, 1)).on(Topology::SEVERAL_PDS),
        row("kill-pd-leader", Kill, PdLeader)
            .about("Kills PD's leader, and restarts it.")
            .searched(2, (Ambient, 8)).on(Topology::SEVERAL_PDS),
        row("partition-pd-leader", Partition(Some(Shape::PdLeader)), PdLeader)
            .about("Isolates PD's leader from the other members and all stores.")
            .searched(2, (Ambient, 1)).on(Topology::SEVERAL_PDS),
        row("transfer-pd-leader", TransferPdLeader, PdLeader)
            .about("Asks PD's leader to transfer leadership to another member.")
            .searched(2, (Ambient, 1)).on(Topology::SEVERAL_PDS),
        row("abandon-transaction", AbandonTransactions, Cluster)
            .about("Abandons every second transaction between prewrite and commit, so that other \
                    clients encounter its locks.")
            .searched(2, (Ambient, 1)),
        row("slow-pd-disk", SlowDisk { times: 0 }, PdLeader)
            .about("Makes the disk of PD's leader 10 to 400 times slower.")
            .searched(1, (Ambient, 1)),
        row("hung-pd-disk", HungDisk, PdLeader)
            .about("Blocks all disk I/O of PD's leader.")
            .searched(1, (Ambient, 1)),
        row("flip-bit", FlipBit, One)
            .about("Restarts one store with a bit flipped in the data that it reads, then \
                    restarts it with intact data.")
            .searched(1, (Outage, 1)),
        row("failpoint", Failpoint { point: crate::Failpoint::ALL[0], delay_ms: None }, One)
            .about("Delays or crashes one store at a failpoint, and causes the split, merge, \
                    snapshot or leader transfer that passes through it.")
            .searched(8, (Ambient, 8)).on(Topology::replicas(3)),
        row("rolling-restart", Operate(Operation::Restart), All)
            .about("Terminates each store in turn with SIGTERM, and restarts it.")
            .searched(2, (Outage, 1)).hitting(&[Victim::Leader, Victim::Follower]),
        row("compact", Operate(Operation::Compact), One)
            .about("Flushes and compacts all data of one store, as `tikv-ctl compact` does.")
            .searched(2, (Ambient, 2)),
        row("add-store", Operate(Operation::Add), Cluster)
            .about("Starts a new store, and moves a replica and its leadership there.")
            .searched(2, (Change, 1)),
        row("decommission-store", Operate(Operation::Decommission), One)
            .about("Deletes a store in PD, waits until its replicas have moved, and terminates \
                    it. Adds a store first if the cluster would shrink below `--stores`.")
            .searched(2, (Change, 1)),
        row("replace-store", Operate(Operation::Replace), One)
            .about("Kills a store and destroys its data, deletes it in PD, and starts an empty \
                    one. Begins only while the cluster is healthy.")
            .searched(2, (Outage, 1)).on(Topology::replicas(3)),
        row("rolling-upgrade", Operate(Operation::Upgrade), All)
            .about("Terminates each store in turn, and restarts it with the binary of \
                    `--upgrade-to`.")
            .searched(2, (Outage, 1)).hitting(&[Victim::Leader, Victim::Follower]),
        row("kill-host", Kill, Host(None))
            .about("Kills all stores and PD members on one host, and restarts them."),
        row("kill-zone", Kill, Zone(None))
            .about("Kills all stores and PD members in one zone, and restarts them. Also with \
                    --zones."),
        row("delete-pod", DeletePod, One)
            .about("Deletes one store's pod, and waits for the new one."),
        row("stall", Stall(None), One)
            .about("Stops one thread pool of a store while its other threads run. It is not part \
                    of mix."),
        row("pause-until-failover", PauseUntilFailover, Leader)
            .about("Keeps a leader paused until its successor serves or the failover bound has \
                    passed. It is not part of mix.")
            .on(Topology::replicas(3)),
        held("pause-with-learner", ChangeState::Learner)
            .about("Gives a region a learner, and pauses just too few and then just enough stores \
                    to take its majority. It is not part of mix."),
        held("pause-even-voters", ChangeState::EvenVoters)
            .about("Like pause-with-learner, while the region has an even number of voters."),
        held("pause-in-joint", ChangeState::Joint)
            .about("Like pause-with-learner, for each half of a joint configuration."),
        held("pause-after-demotion", ChangeState::Demoted)
            .about("Like pause-with-learner, after a voter has become that learner."),
        held("pause-after-removal", ChangeState::Removed)
            .about("Like pause-with-learner, after a paused replica was removed. That replica \
                    resumes as the majority is lost."),
        row("churn", Churn, Cluster)
            .about("Has PD move leaders and replicas and merge regions at random, while regions \
                    keep splitting. It overlaps the other faults, and is not part of mix.")
            .on(Topology { spare_stores: 1, ..Topology::replicas(2) }),
        row("pause-vm", PauseVm, Leader)
            .about("Pauses the store that leads a region, and stops its monotonic clock, as the \
                    pause of a virtual machine does. It is not part of mix.")
            .on(Topology::replicas(3)),
        row("backup-storage-error", LogBackup(BackupFault::StorageError), Cluster)
            .about("Fails every write to the storage of a log backup."),
        row("hung-backup-storage", LogBackup(BackupFault::StorageHang), Cluster)
            .about("Blocks all I/O to the storage of a log backup."),
        row("pause-log-backup", LogBackup(BackupFault::Pause), Cluster)
            .about("Pauses the task of a log backup, and resumes it."),
        row("restart-log-backup", LogBackup(BackupFault::Restart), Cluster)
            .about("Stops the task of a log backup, and starts it anew from its first timestamp."),
    ]
});

impl FaultSpec {
    /// Every named fault.
    pub fn all() -> &'static [Self] {
        &TABLE
    }
}
