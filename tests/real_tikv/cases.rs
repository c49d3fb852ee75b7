//! The cases: one cluster for each family of faults, with the workloads spread over them, and one
//! for each lie and each mode of replica reads.

mod lease_drift;
mod server_side;
mod transaction_findings;
mod transport;
mod vm_pause;

use super::{case::Case, execution};

/// Defines `ALL`, and a test for each case.
macro_rules! cases {
    ($($name:ident: $flags:literal [$($kind:literal $overrides:literal => $effect:literal,)*])*) => {
        pub const ALL: &[Case] = &[$(Case {
            name: stringify!($name),
            flags: $flags,
            faults: &[$(($kind, $overrides, $effect)),*],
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
        "pause-one" "" => "pause 1, resume 1",
        "pause-two" "" => "pause 2, resume 2",
        "pause-two-any" "" => "pause 2, resume 2",
        "pause-leader" "length-ms=6000" => "moved from",
        "pause-overlap" "" => "pause 1, pause 2, resume 1",
    ]
    kills: "--workload set --txn-mode optimistic --client tikv-client" [
        "kill-one" "length-ms=500" => "kill 1, start 1",
        "kill-two" "length-ms=500" => "kill 2, start 2",
        "kill-all" "length-ms=500" => "kill 3, start 3",
    ]
    kill_sequences: "--workload ycsb-a" [
        "kill-leader-last" "length-ms=500" => "kill 2, kill 1",
        "kill-followers" "length-ms=500" => "kill 2, pause 1, start 2",
    ]
    five_stores: "--workload register --stores 5 --api-version 2 --operations get=6,put-ttl=3" [
        "transfer-leader" "" => "moved from",
        "move-replica" "" => "moved from",
        "replicas" "to=5" => "to 5 voters",
        "partition-ring" "" => "held back",
        "partition-bridge" "" => "held back",
        "replicas" "to=3" => "to 3 voters",
    ]
    regions_raw: "--workload register" [
        "split" "" => "was split",
        "transfer-leader" "" => "moved from",
        "merge" "" => "was merged into",
        "merge-rollback" "" => "rolled back",
        "merge-lagging" "" => "was merged into",
    ]
    regions_transactional: "--workload append --async-commit --1pc" [
        "split" "" => "was split",
        "abandon-transaction" "" => "abandoned mid-commit",
        "merge" "" => "was merged into",
        "partition-client" "length-ms=5000" => "held back",
    ]
    partitions: "--workload bank --keys 8 --read-staleness 2" [
        "partition-one" "" => "held back",
        "partition-leader" "length-ms=6000" => "moved from",
        "partition-halves" "" => "held back",
        "partition-one-way" "" => "held back",
        "partition-pd" "" => "held back",
    ]
    messages: "--workload counter --txn-mode pessimistic" [
        "delay-messages" "" => "messages took",
        "lose-messages" "lost-per-mille=200" => "lost",
        "slow-network" "kib-per-s=4" => "KiB/s at most",
    ]
    namespaces: "--network namespaces --workload register --atomic off \
                 --operations get=6,put=3,batch-put=1,batch-delete=1,delete-range=1" [
        "partition-leader" "length-ms=6000" => "moved from",
        "lose-messages" "lost-per-mille=200" => "lost",
        "partition-client" "" => "held back",
    ]
    pds: "--workload txn-register --pd-count 3" [
        "transfer-pd-leader" "" => "pd",
        "pause-pd" "" => "was paused",
        "kill-pd" "length-ms=500" => "was down",
        "pause-pd-leader" "" => "was paused",
        "kill-pd-leader" "length-ms=500" => "was down",
        "partition-pd-leader" "" => "held back",
    ]
    clocks: "--workload register" [
        "clock-jump" "victim=leader wall-offset-ms=3600000" => "wall clock was 60 min ahead",
        "clock-jump" "victim=leader wall-offset-ms=-3600000" => "wall clock was 60 min behind",
        "clock-skew" "victim=leader drift-ppm=-50000" => "behind, its wall clock",
        "clock-skew" "drift-ppm=50000" => "ahead, its wall clock",
    ]
    control_groups: "--workload ycsb-a" [
        "freeze" "" => "was frozen",
        "cpu-pressure" "" => "was throttled",
        "memory-pressure" "victim=leader" => "hit the memory limit",
    ]
    disk_delays: "--workload register" [
        "slow-disk" "" => "times as long",
        "hung-disk" "" => "waited",
        "slow-pd-disk" "length-ms=5000" => "times as long",
        "hung-pd-disk" "length-ms=5000" => "waited",
    ]
    disk_errors: "--workload ycsb-a" [
        "disk-error" "operation=write once=false length-ms=500" => "failed",
        "disk-error" "operation=sync once=true length-ms=500" => "failed",
        "disk-error" "operation=read once=false length-ms=500" => "failed",
    ]
    flipped_bits: "--workload register" [
        "flip-bit" "victim=leader" => "returned a flipped bit",
    ]
    disk_full: "--workload ycsb-a --value-bytes 20000" [
        "disk-full" "almost=true" => "disk usage AlmostFull",
        "disk-full" "victim=leader length-ms=6000" => "failed with ENOSPC",
    ]
    disk_full_without_fuse: "--workload ycsb-a --disk-faults system" [
        "disk-full" "almost=true" => "reported disk usage",
        "disk-full" "" => "no space was left",
    ]
    disk_power: "--workload ycsb-a" [
        "power-failure" "victim=leader length-ms=500" => "unsynced write",
        "power-failure" "victim=stores length-ms=500" => "power-failure 3",
    ]
    // Without faults: a follower panics if it loses a read-index response (tikv/tikv#20000).
    reads_of_followers: "--workload register --replica-read follower --client direct --time 6" []
    reads_of_any_replica: "--workload ycsb-a --replica-read any --client direct --time 6" []
    gzip: "--client direct --keys 50 --set server.grpc-compression-type=gzip --time 6" []
    deflate: "--client direct --keys 50 --set server.grpc-compression-type=deflate --time 6" []
    reads_of_former_routes: "--workload register --replica-read former --time 10" [
        "split" "" => "was split",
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
