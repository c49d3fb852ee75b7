//! The track record as data: each defect and the plan that catches it.
//!
//! A plan is the flags that a user would type after `jepsen-tikv test`. Several defects share one
//! plan, and the correct cluster runs under each plan too. The evidence that a plan must bring is
//! defined in [`super::evidence`].

use cluster_settings::defects::Defect;

/// A workload with its faults.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrialPlan {
    /// The flags of `test`, but for the seed and the defect.
    pub flags: &'static str,
    /// The approximate duration of one run, seconds.
    pub takes_s: u64,
}

impl TrialPlan {
    /// Returns a name for the plan's folder.
    pub(crate) fn label(&self) -> String {
        let words = self.flags.split(|c: char| !c.is_ascii_alphanumeric());
        words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-")
    }
}

/// A defect and the plan that catches it.
#[derive(Debug, Clone, Copy)]
pub struct DefectTrial {
    /// The defect.
    pub defect: Defect,
    /// The plan that catches it.
    pub plan: TrialPlan,
    /// True if it belongs to the quick half.
    pub quick: bool,
}

impl DefectTrial {
    /// Returns the flag of `test` that switches the defect on.
    pub(crate) fn flag(&self) -> String {
        format!("--defect={}", self.defect.name())
    }
}

const fn plan(flags: &'static str, takes_s: u64) -> TrialPlan {
    TrialPlan { flags, takes_s }
}

const STANDARD: TrialPlan =
    plan("--nemesis pause-two --stores 3 --keys 500 --rate 400 --time 20", 25);
/// With tikv-client a refused write leaves the old route, and a read that is refused too finds the
/// new one. Where any peer answers reads, none is refused, so the route stays wrong, and even the
/// load can fail. The direct client asks PD.
const OVERLAP_DIRECT: TrialPlan =
    plan("--nemesis pause-overlap --pause-ms-min 2000 --client direct --keys 500 --time 20", 30);
const OVERLAP_LEASE: TrialPlan =
    plan("--read lease --nemesis pause-overlap --pause-ms-min 2000 --keys 500 --time 20", 30);
/// Clients that wait for the old leader must still wait when it runs again. The start and election
/// of killed stores fill that time.
const KILL_FOLLOWERS: TrialPlan = plan(
    "--nemesis kill-followers --pause-ms-max 1000 --op-timeout 15 --stores 3 --keys 500 --time 25",
    35,
);
const KILL_ALL: TrialPlan = plan("--nemesis kill-all --stores 3 --keys 500 --time 12", 20);
/// Two leaders of one term show only where the first one's log has entries that nobody else has,
/// and none of its voters remembers it. So it is killed after its followers, and all are asked for
/// a vote at the same time. The second leader's entries then have the first one's indexes and term,
/// and Raft takes them for equal. Many regions (each is a group of its own) and clients make such
/// entries likely. Many keys at a low rate keep them from being overwritten before the store that
/// lacks them leads. The interval lets elections end between two kills, and the timeout lets a busy
/// machine acknowledge writes.
const KILL_LEADER_LAST: TrialPlan = plan(
    "--nemesis kill-leader-last --nemesis-interval 3 --pause-ms-min 100 --pause-ms-max 1000 --op-timeout 2 --stores 3 --regions 8 --concurrency 64 --rate 1500 --keys 10000 --time 40",
    45,
);
const KILL_ALL_REGISTER: TrialPlan = plan(
    "--workload register --keys 100 --nemesis kill-all --pause-ms-max 1000 --stores 3 --concurrency 8 --time 15",
    20,
);
/// A store that lacks keys must lead before most of them are written again: many keys, at a low
/// rate.
const REPLICAS: TrialPlan = plan(
    "--nemesis replicas,transfer-leader --nemesis-interval 1 --stores 5 --rate 800 --keys 3000 --time 12",
    20,
);
/// A leader that is a quorum of its own learns on its return that it is deposed. As its only voter
/// it is elected again an election timeout later, alone. So the others must stay paused for longer
/// than that.
const MOVES: TrialPlan = plan(
    "--nemesis move-replica,pause-overlap --nemesis-interval 1 --pause-ms-min 2500 --stores 4 --rate 800 --keys 500 --time 25",
    30,
);
const SPLITS: TrialPlan =
    plan("--nemesis split --nemesis-interval 1 --stores 3 --keys 500 --time 8", 15);
/// A store that took the source in without its last writes must lead before they are written again:
/// many keys, at a low rate.
const MERGE_LAGGING: TrialPlan = plan(
    "--nemesis merge-lagging --nemesis-interval 1 --stores 3 --rate 800 --keys 3000 --time 20",
    30,
);
/// The missing keys must be counted before they are written again.
const MERGE_ROLLBACK: TrialPlan = plan(
    "--nemesis merge-rollback --nemesis-interval 1 --stores 3 --rate 400 --keys 3000 --time 20",
    30,
);
const REGIONS: TrialPlan = plan("--nemesis none --regions 4 --stores 3 --keys 500 --time 5", 12);
const REGISTER: TrialPlan =
    plan("--workload register --nemesis none --stores 3 --concurrency 8 --time 5", 12);

/// PD's own promise needs no store: the first restart breaks it for all who ask for timestamps.
const KILL_PD: TrialPlan =
    plan("--nemesis kill-pd --nemesis-interval 2 --stores 3 --keys 500 --time 12", 20);

/// Lies need no fault. Few keys are soon read after they were written, and keep no value for long.
pub(crate) const LIES: TrialPlan =
    plan("--nemesis none --stores 3 --keys 20 --concurrency 8 --time 8", 20);

/// Two swaps race only if both expect the present value. With swaps and few keys, the loser of a
/// race knows that value.
const RACE: TrialPlan = plan(
    "--workload register --operations get=1,cas=4 --keys 2 --nemesis none --stores 3 --concurrency 8 --time 5",
    12,
);

/// Transfers and looks at all accounts meet each other's locks all the time.
const BANK: TrialPlan = plan(
    "--workload bank --client tikv-client --nemesis none --stores 3 --concurrency 8 --time 8",
    20,
);
/// A scheduler chooses the order of requests, and compares responses with the MVCC records.
const INTERLEAVED: TrialPlan = plan("--interleave --time 10", 15);
/// Only these two commits choose their timestamps without PD.
const QUICK_COMMITS: TrialPlan = plan(
    "--workload txn-register --client tikv-client --async-commit --1pc --nemesis none --stores 3 --concurrency 8 --time 8",
    20,
);
/// A prewrite must carry a timestamp from before a read at the old leader, and reach the new leader
/// before any later read does. During a transfer the old leader serves reads but rejects writes, so
/// a few clients without a rate limit all get to their prewrites, however fast the build is.
/// tikv-client takes no new timestamp for these. One-phase commits leave no locks, which would make
/// the new leader ask PD.
const COMMITS_IN_TRANSFERS: TrialPlan = plan(
    "--workload counter --client tikv-client --txn-mode optimistic --1pc --nemesis transfer-leader --nemesis-interval 0 --stores 3 --keys 1 --concurrency 3 --idle-clients 0 --time 40",
    45,
);
/// Optimistic transactions find their conflicts at the commit alone.
const COUNTER: TrialPlan = plan(
    "--workload counter --client tikv-client --txn-mode optimistic --nemesis none --stores 3 --concurrency 8 --time 8",
    20,
);

/// Only locks that somebody left are resolved, and some of their transactions were rolled back.
/// Pessimistic transactions would also lock what they read, and show the same as a broken lock.
const ABANDONED: TrialPlan = plan(
    "--workload bank --client direct --txn-mode optimistic --nemesis abandon-transaction --nemesis-interval 1 --stores 3 --concurrency 8 --time 10",
    20,
);
/// A lock must be left while its region is split. Among many keys at a low rate it stays for long.
/// A committed transaction leaves one only if it spans two regions.
const ABANDONED_IN_SPLITS: TrialPlan = plan(
    "--workload txn-register --client direct --txn-mode optimistic --max-txn-length 8 --nemesis abandon-transaction,split --nemesis-interval 100ms --pause-ms-min 1000 --pause-ms-max 1000 --stores 3 --regions 2 --keys 5000 --rate 20 --concurrency 8 --time 25",
    30,
);

/// A committed transaction must leave locks, which needs two regions: all keys in the primary's
/// region commit in one request. Long transactions span both, and among many keys at a low rate
/// their locks stay for most of the run. With two replicas, a move replaces the only follower, so
/// the region's next transfer makes the new replica lead.
const ABANDONED_IN_MOVES: TrialPlan = plan(
    "--workload txn-register --client direct --txn-mode optimistic --max-txn-length 8 --nemesis abandon-transaction,move-replica,transfer-leader --nemesis-interval 100ms --pause-ms-min 1000 --pause-ms-max 1000 --stores 3 --replicas 2 --regions 2 --keys 10000 --rate 40 --concurrency 8 --time 50",
    60,
);

/// A replica must lack what was committed a second ago, and still be asked: it is cut off from the
/// others, and not from clients. The locks that it keeps meanwhile lie on few of many keys.
const STALE_READS: TrialPlan = plan(
    "--workload txn-register --max-txn-length 1 --keys 30 --read-staleness 1 --nemesis partition-one --nemesis-interval 1 --pause-ms-min 5000 --stores 3 --time 18",
    25,
);

/// The leader and one follower are half of the voters. The interval lets the correct cluster elect
/// a leader and serve between two pauses.
const HALF_PAUSED: TrialPlan = plan(
    "--nemesis pause-two --nemesis-interval 3 --pause-ms-min 1500 --pause-ms-max 1500 --stores 4 --replicas 4 --keys 100 --rate 200 --time 10",
    15,
);
/// The run has room for one pause that outlasts the failover bound.
const FAILOVER: TrialPlan =
    plan("--nemesis pause-until-failover --stores 3 --keys 100 --rate 100 --time 20", 25);

/// The run that must stay invalid whatever else is chosen: it needs no fault, no luck and one try.
pub(crate) const CANARY: DefectTrial =
    DefectTrial { defect: Defect::FailedCasWrites, plan: REGISTER, quick: true };

/// The canary of the short self-test.
pub(super) const SHORT: DefectTrial = DefectTrial {
    plan: plan(
        "--workload register --nemesis none --stores 3 --concurrency 4 --rate 200 --time 2",
        4,
    ),
    ..CANARY
};

/// Returns the trial of a defect.
pub fn of(defect: Defect) -> DefectTrial {
    let (plan, quick) = match defect {
        Defect::StaleRead | Defect::StaleCas => (STANDARD, true),
        Defect::LongLease => (OVERLAP_LEASE, false),
        Defect::FollowerRead => (OVERLAP_DIRECT, false),
        Defect::AckBeforeCommit | Defect::LostOnLeaderChange => (KILL_FOLLOWERS, false),
        Defect::AckBeforeFsync | Defect::ApplyTwice => (KILL_ALL, true),
        Defect::ForgetfulSnapshot => (REPLICAS, true),
        Defect::TornMembership => (MOVES, false),
        Defect::VoteTwice => (KILL_LEADER_LAST, false),
        Defect::KeyLostInSplit => (SPLITS, true),
        Defect::MergeBeforeCatchUp => (MERGE_LAGGING, true),
        Defect::ForgetfulRollback => (MERGE_ROLLBACK, false),
        Defect::DeleteResurrects => (KILL_ALL_REGISTER, false),
        Defect::ScanSkipsBoundary => (REGIONS, true),
        Defect::FailedCasWrites => (REGISTER, true),
        Defect::CasRace => (RACE, true),
        Defect::PutReportsFailureButApplies => (REGIONS, false),
        Defect::TimestampsGoBack => (KILL_PD, false),
        Defect::ReadSkipsLock => (BANK, true),
        Defect::SecondaryCommitsEarly => (INTERLEAVED, true),
        Defect::CommittedRolledBack => (INTERLEAVED, false),
        Defect::GarbageTooEarly => (BANK, false),
        Defect::CommitInThePast => (QUICK_COMMITS, false),
        Defect::ConflictUnchecked => (COUNTER, false),
        Defect::RollbackCommits => (ABANDONED, false),
        Defect::LockLostInSplit => (ABANDONED_IN_SPLITS, false),
        Defect::LockLostInSnapshot => (ABANDONED_IN_MOVES, false),
        Defect::ReadsForgotten => (COMMITS_IN_TRANSFERS, false),
        Defect::SafeTsIgnored => (STALE_READS, false),
        Defect::CommitWithoutMajority => (HALF_PAUSED, true),
        Defect::NoFailover => (FAILOVER, true),
    };
    DefectTrial { defect, plan, quick }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quick_half_is_about_a_half() {
        let quick = Defect::every().filter(|defect| of(*defect).quick).count();
        assert_eq!(quick, 14);
    }
}
