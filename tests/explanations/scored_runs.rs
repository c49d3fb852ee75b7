//! Short simulations that are likely to expose each defect. Leaders move in all of them, so that
//! there are innocent stores to blame.

use cluster_settings::defects::Defect;

const SLOW: &str = "--stores 3 --keys 30 --rate 40 --concurrency 8 --nemesis-interval 1";
const FOUR: &str = "--stores 4 --keys 30 --rate 40 --concurrency 8 --nemesis-interval 1";
const BUSY: &str = "--stores 3 --concurrency 4 --nemesis-interval 200ms";
const LOCKS: &str = "--workload txn-register --txn-mode optimistic --max-txn-length 8 --nemesis-interval 100ms --pause-ms-min 1000 --pause-ms-max 1000 --stores 3 --regions 2 --keys 300 --rate 15 --concurrency 8 --time 20";

pub(super) fn flags(defect: Defect) -> String {
    match defect {
        Defect::AckBeforeCommit | Defect::LostOnLeaderChange => {
            [SLOW, "--nemesis kill-followers --pause-ms-max 1000 --op-timeout 15 --time 40"]
        }
        Defect::AckBeforeFsync | Defect::ApplyTwice => {
            [SLOW, "--nemesis kill-all --pause-ms-max 1000 --time 20"]
        }
        Defect::CasRace => [
            BUSY,
            "--workload register --operations get=1,cas=4 --keys 2 --nemesis transfer-leader --time 2",
        ],
        Defect::CommitInThePast => [
            BUSY,
            "--workload txn-register --async-commit --1pc --nemesis transfer-leader --time 3",
        ],
        Defect::CommittedRolledBack | Defect::RollbackCommits | Defect::SecondaryCommitsEarly => [
            BUSY,
            "--workload bank --txn-mode optimistic --nemesis abandon-transaction,transfer-leader --rate 40 --time 10",
        ],
        Defect::ConflictUnchecked => {
            [BUSY, "--workload counter --txn-mode optimistic --nemesis transfer-leader --time 2"]
        }
        Defect::DeleteResurrects => {
            [SLOW, "--nemesis kill-all --pause-ms-max 1000 --time 20 --workload register"]
        }
        Defect::FailedCasWrites => [SLOW, "--workload register --nemesis transfer-leader --time 8"],
        Defect::FollowerRead | Defect::StaleRead => {
            [SLOW, "--nemesis pause-overlap --pause-ms-min 2000 --time 40"]
        }
        Defect::ForgetfulRollback => [SLOW, "--nemesis merge-rollback --time 25"],
        Defect::ForgetfulSnapshot => {
            [SLOW, "--nemesis move-replica,transfer-leader --replicas 2 --time 20"]
        }
        Defect::GarbageTooEarly | Defect::ReadSkipsLock => {
            [BUSY, "--workload bank --nemesis transfer-leader --time 3"]
        }
        Defect::KeyLostInSplit => [SLOW, "--nemesis split,transfer-leader --time 12"],
        Defect::LockLostInSnapshot => {
            [LOCKS, "--nemesis abandon-transaction,move-replica,transfer-leader --replicas 2"]
        }
        Defect::LockLostInSplit => [LOCKS, "--nemesis abandon-transaction,split"],
        Defect::LongLease => {
            [SLOW, "--nemesis pause-overlap --pause-ms-min 2000 --time 40 --read lease"]
        }
        Defect::MergeBeforeCatchUp => [SLOW, "--nemesis merge-lagging --time 25"],
        Defect::PutReportsFailureButApplies | Defect::ScanSkipsBoundary => {
            [SLOW, "--nemesis transfer-leader --regions 4 --time 8"]
        }
        Defect::ReadsForgotten => [
            "--stores 3",
            "--workload counter --txn-mode optimistic --1pc --nemesis transfer-leader --nemesis-interval 0 --keys 1 --concurrency 3 --idle-clients 0 --time 8",
        ],
        Defect::SafeTsIgnored => [
            SLOW,
            "--workload txn-register --max-txn-length 1 --read-staleness 1 --nemesis partition-one --pause-ms-min 5000 --time 18",
        ],
        Defect::TimestampsGoBack => [SLOW, "--nemesis kill-pd --time 10"],
        Defect::TornMembership => {
            [FOUR, "--nemesis move-replica,pause-overlap --pause-ms-min 2500 --time 40"]
        }
        Defect::VoteTwice => [
            "--stores 3",
            "--nemesis kill-leader-last --nemesis-interval 3 --pause-ms-min 100 --pause-ms-max 1000 --regions 8 --concurrency 32 --rate 100 --keys 100 --time 30",
        ],
        Defect::CommitWithoutMajority => [
            FOUR,
            "--replicas 4 --nemesis pause-two --pause-ms-min 1500 --pause-ms-max 1500 --time 10",
        ],
        Defect::NoFailover => {
            [SLOW, "--nemesis pause-until-failover --time 20"]
        }
        Defect::StaleCas => {
            ["--stores 3 --keys 30 --rate 100 --concurrency 8", "--nemesis pause-two --time 20"]
        }
    }
    .join(" ")
}
