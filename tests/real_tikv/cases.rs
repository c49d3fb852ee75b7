//! The cases: one cluster for each family of faults, with the workloads spread over them, and one
//! for each lie and each mode of replica reads.

mod lease_drift;
mod server_side;
mod transaction_findings;
mod transport;

use super::{case::Case, execution};
use nemesis::FaultKind;

/// Defines `ALL`, and a test for each case.
macro_rules! cases {
    ($($name:ident: $flags:literal [$($kind:ident $overrides:literal => $effect:literal,)*])*) => {
        pub const ALL: &[Case] = &[$(Case {
            name: stringify!($name),
            flags: $flags,
            faults: &[$((FaultKind::$kind, $overrides, $effect)),*],
        }),*];
        $(
            #[test]
            #[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
            fn $name() {
                execution::run(ALL.iter().find(|it| it.name == stringify!($name)).expect("listed"));
            }
        )*
    };
}

cases! {
    pauses: "--workload register --client direct \
             --operations get=6,put=3,cas=3,delete=1,scan=1,batch-get=1" [
        PauseOne "" => "pause 1, resume 1",
        PauseTwo "" => "pause 2, resume 2",
        PauseTwoAny "" => "pause 2, resume 2",
        PauseLeader "length_ms=6000" => "moved from",
        PauseOverlap "" => "pause 1, pause 2, resume 1",
    ]
    kills: "--workload set --txn-mode optimistic --client tikv-client" [
        KillOne "length_ms=500" => "kill 1, start 1",
        KillTwo "length_ms=500" => "kill 2, start 2",
        KillAll "length_ms=500" => "kill 3, start 3",
    ]
    kill_sequences: "--workload ycsb-a" [
        KillLeaderLast "length_ms=500" => "kill 2, kill 1",
        KillFollowers "length_ms=500" => "kill 2, pause 1, start 2",
    ]
    five_stores: "--workload register --stores 5 --api-version 2 --operations get=6,put-ttl=3" [
        TransferLeader "" => "moved from",
        MoveReplica "" => "moved from",
        Replicas "to=5" => "to 5 voters",
        PartitionRing "" => "held back",
        PartitionBridge "" => "held back",
        Replicas "to=3" => "to 3 voters",
    ]
    regions_raw: "--workload register" [
        Split "" => "was split",
        TransferLeader "" => "moved from",
        Merge "" => "was merged into",
        MergeRollback "" => "rolled back",
        MergeLagging "" => "was merged into",
    ]
    regions_transactional: "--workload append --async-commit --1pc" [
        Split "" => "was split",
        AbandonTransaction "" => "abandoned mid-commit",
        Merge "" => "was merged into",
        PartitionClient "length_ms=5000" => "held back",
    ]
    partitions: "--workload bank --keys 8 --read-staleness 2" [
        PartitionOne "" => "held back",
        PartitionLeader "length_ms=6000" => "moved from",
        PartitionHalves "" => "held back",
        PartitionOneWay "" => "held back",
        PartitionPd "" => "held back",
    ]
    messages: "--workload counter --txn-mode pessimistic" [
        DelayMessages "" => "messages took",
        LoseMessages "lost_per_mille=200" => "lost",
        SlowNetwork "kib_per_s=4" => "KiB/s at most",
    ]
    namespaces: "--network namespaces --workload register --atomic off \
                 --operations get=6,put=3,batch-put=1,batch-delete=1,delete-range=1" [
        PartitionLeader "length_ms=6000" => "moved from",
        LoseMessages "lost_per_mille=200" => "lost",
        PartitionClient "" => "held back",
    ]
    pds: "--workload txn-register --pd-count 3" [
        TransferPdLeader "" => "pd",
        PausePd "" => "was paused",
        KillPd "length_ms=500" => "was down",
        PausePdLeader "" => "was paused",
        KillPdLeader "length_ms=500" => "was down",
        PartitionPdLeader "" => "held back",
    ]
    clocks: "--workload register" [
        ClockJump "whom=leader wall_offset_ms=3600000" => "wall clock was 60 min ahead",
        ClockJump "whom=leader wall_offset_ms=-3600000" => "wall clock was 60 min behind",
        ClockSkew "whom=leader drift_ppm=-50000" => "behind, its wall clock",
        ClockSkew "drift_ppm=50000" => "ahead, its wall clock",
    ]
    control_groups: "--workload ycsb-a" [
        Freeze "" => "was frozen",
        CpuPressure "" => "was throttled",
        MemoryPressure "whom=leader" => "hit the memory limit",
    ]
    disk_delays: "--workload register" [
        SlowDisk "" => "times as long",
        HungDisk "" => "waited",
        SlowPdDisk "length_ms=5000" => "times as long",
        HungPdDisk "length_ms=5000" => "waited",
    ]
    disk_errors: "--workload ycsb-a" [
        DiskError "operation=write once=false length_ms=500" => "failed",
        DiskError "operation=sync once=true length_ms=500" => "failed",
        DiskError "operation=read once=false length_ms=500" => "failed",
        FlipBit "whom=leader" => "returned a flipped bit",
    ]
    disk_full: "--workload ycsb-a --value-bytes 20000" [
        DiskFull "almost=true" => "disk usage AlmostFull",
        DiskFull "whom=leader length_ms=6000" => "failed with ENOSPC",
    ]
    disk_full_without_fuse: "--workload ycsb-a --disk-faults system" [
        DiskFull "almost=true" => "reported disk usage",
        DiskFull "" => "no space was left",
    ]
    disk_power: "--workload ycsb-a" [
        PowerFailure "whom=leader length_ms=500" => "unsynced write",
        PowerFailure "whom=all length_ms=500" => "power-failure 3",
    ]
    // Without faults: a follower panics if it loses a read-index response (tikv/tikv#20000).
    reads_of_followers: "--workload register --replica-read follower --client direct --time 6" []
    reads_of_any_replica: "--workload ycsb-a --replica-read any --client direct --time 6" []
    gzip: "--client direct --keys 50 --set server.grpc-compression-type=gzip --time 6" []
    deflate: "--client direct --keys 50 --set server.grpc-compression-type=deflate --time 6" []
    reads_of_former_routes: "--workload register --replica-read former --time 10" [
        Split "" => "was split",
    ]
    read_paths: "--workload bank --rate 40 --read-paths all --time 20" []
    transaction_steps: "--workload table --regions 3 --replica-read any --time 20" []
    transaction_features: "--workload table --keys 8 --regions 3 --async-commit --1pc \
                           --txn-features all --time 30" []
    garbage_collection: "--workload table --gc --time 45" []
    raw_garbage_collection: "--workload register --api-version 2 --gc --time 45" []
    lie_forget_write: "--lie forget-write --keys 5 --time 10" []
    lie_deny_write: "--lie deny-write --keys 5 --time 10" []
    lie_stale_read: "--lie stale-read --workload register --keys 5 --time 10" []
    lie_repeat_write: "--lie repeat-write --keys 5 --time 10" []
    lie_swap_answers: "--lie swap-answers --keys 5 --time 10" []
    lie_lose_answer: "--lie lose-answer --client direct --keys 5 --time 10" []
    lie_delay_answer: "--lie delay-answer --client direct --keys 5 --time 10" []
}
