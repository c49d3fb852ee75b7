//! The embedded cluster's defects: small, named, switchable departures from correctness, all off by
//! default.
//!
//! Each exists so that anyone can see the tester catch it. Store logic asks [`Defects::has`] at the
//! one place where the defect departs; nothing else in the program may depend on a defect.

use clap::ValueEnum;
use std::collections::BTreeSet;

/// One departure from correctness.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, ValueEnum)]
pub enum Defect {
    /// A leader answers reads without confirming that it still leads.
    StaleRead,
    /// A lease is ten times longer than is safe.
    LongLease,
    /// Any peer answers reads from its own copy.
    FollowerRead,
    /// A put is acknowledged as soon as the leader has it in its log.
    AckBeforeCommit,
    /// Log entries and votes are promised to others up to a second before they are on disk.
    AckBeforeFsync,
    /// A restarted store applies old entries of its log again.
    ApplyTwice,
    /// A leader that is deposed acknowledges the puts that its successor overwrites.
    LostOnLeaderChange,
    /// A snapshot lacks some keys.
    ForgetfulSnapshot,
    /// A leader that removes a peer takes two others out of its quorum as well.
    TornMembership,
    /// A vote is forgotten over a restart.
    VoteTwice,
    /// A split loses the last key of each new region.
    KeyLostInSplit,
    /// A merge takes in what a peer has of the source, without what it still lacks.
    MergeBeforeCatchUp,
    /// A merge that is rolled back loses keys of the source.
    ForgetfulRollback,
    /// A deletion does not reach the disk.
    DeleteResurrects,
    /// A scan that reaches a region's end drops its last key.
    ScanSkipsBoundary,
    /// A compare-and-swap that fails writes all the same.
    FailedCasWrites,
    /// A compare-and-swap that finds its value when it is proposed is not compared again when it is
    /// applied.
    CasRace,
    /// Some puts are refused as "not leader" after they were proposed.
    PutReportsFailureButApplies,
    /// A PD that begins to lead, or starts again, counts timestamps from ten seconds before.
    TimestampsGoBack,
    /// A transactional read ignores locks.
    ReadSkipsLock,
    /// The keys of a transaction are committed before its primary key is.
    SecondaryCommitsEarly,
    /// A question about a committed transaction rolls it back.
    CommittedRolledBack,
    /// An asynchronous or one-phase commit may get a timestamp at which its keys were read.
    CommitInThePast,
    /// A new leader does not ask PD until when its keys were read elsewhere.
    ReadsForgotten,
    /// A split loses the locks left of its key.
    LockLostInSplit,
    /// A snapshot lacks the locks.
    LockLostInSnapshot,
    /// Garbage collection does not wait for the safe point.
    GarbageTooEarly,
    /// A prewrite does not look for newer versions.
    ConflictUnchecked,
    /// The resolution of a rolled back lock commits it.
    RollbackCommits,
    /// A replica answers stale reads beyond its safe timestamp.
    SafeTsIgnored,
    /// Half of an even number of voters suffice to commit a write or confirm a read.
    CommitWithoutMajority,
    /// A follower starts no election when its leader goes silent.
    NoFailover,
    /// A leader answers a CAS that finds another value without confirming that it still leads.
    StaleCas,
}

/// The defects that are switched on.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Defects(BTreeSet<Defect>);

impl Defect {
    /// Every defect, in the order of `jepsen-tikv defects`.
    pub fn every() -> impl Iterator<Item = Self> {
        Self::value_variants().iter().copied()
    }

    /// Returns true if only transactions show the defect.
    pub fn is_transactional(self) -> bool {
        (Self::ReadSkipsLock..=Self::SafeTsIgnored).contains(&self)
    }

    /// The defect's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::StaleRead => "stale-read",
            Self::LongLease => "long-lease",
            Self::FollowerRead => "follower-read",
            Self::AckBeforeCommit => "ack-before-commit",
            Self::AckBeforeFsync => "ack-before-fsync",
            Self::ApplyTwice => "apply-twice",
            Self::LostOnLeaderChange => "lost-on-leader-change",
            Self::TornMembership => "torn-membership",
            Self::VoteTwice => "vote-twice",
            Self::ForgetfulSnapshot => "forgetful-snapshot",
            Self::KeyLostInSplit => "key-lost-in-split",
            Self::MergeBeforeCatchUp => "merge-before-catch-up",
            Self::ForgetfulRollback => "forgetful-rollback",
            Self::DeleteResurrects => "delete-resurrects",
            Self::ScanSkipsBoundary => "scan-skips-boundary",
            Self::FailedCasWrites => "failed-cas-writes",
            Self::CasRace => "cas-race",
            Self::PutReportsFailureButApplies => "put-reports-failure-but-applies",
            Self::TimestampsGoBack => "timestamps-go-back",
            Self::ReadSkipsLock => "read-skips-lock",
            Self::SecondaryCommitsEarly => "secondary-commits-early",
            Self::CommittedRolledBack => "committed-rolled-back",
            Self::CommitInThePast => "commit-in-the-past",
            Self::ReadsForgotten => "reads-forgotten",
            Self::LockLostInSplit => "lock-lost-in-split",
            Self::LockLostInSnapshot => "lock-lost-in-snapshot",
            Self::GarbageTooEarly => "garbage-too-early",
            Self::ConflictUnchecked => "conflict-unchecked",
            Self::RollbackCommits => "rollback-commits",
            Self::SafeTsIgnored => "safe-ts-ignored",
            Self::CommitWithoutMajority => "commit-without-majority",
            Self::NoFailover => "no-failover",
            Self::StaleCas => "stale-cas",
        }
    }

    /// The broken guarantee, in one line.
    pub fn breaks(self) -> &'static str {
        match self {
            Self::StaleRead => {
                "a leader serves reads without confirming its leadership, so a deposed leader returns stale data"
            }
            Self::LongLease => {
                "with --read lease: a leader's lease outlasts the election timeout, so a deposed leader serves reads"
            }
            Self::FollowerRead => "any peer serves reads from its local copy, however stale",
            Self::AckBeforeCommit => {
                "a put is acknowledged when the leader has proposed it, before any other store has it"
            }
            Self::AckBeforeFsync => {
                "log entries and votes are reported as durable up to a second before fsync, so a kill loses them"
            }
            Self::ApplyTwice => {
                "a restarted store reapplies the older half of its log, overwriting later writes"
            }
            Self::LostOnLeaderChange => {
                "a leader that steps down acknowledges puts that no majority has, and its successor overwrites them"
            }
            Self::TornMembership => {
                "a leader that removes a peer also drops two others from its quorum, which elect their own leader"
            }
            Self::VoteTwice => {
                "a restarted store forgets its last vote and that vote's term, so that one term may have two leaders"
            }
            Self::ForgetfulSnapshot => {
                "a replica that catches up by snapshot lacks every third key"
            }
            Self::KeyLostInSplit => "a split loses the last key left of each split point",
            Self::MergeBeforeCatchUp => {
                "a region merges its neighbour without the log entries that the neighbour's peer still lacks"
            }
            Self::ForgetfulRollback => "a region whose merge is rolled back loses every third key",
            Self::DeleteResurrects => {
                "a delete is applied in memory only, so the key reappears after a restart"
            }
            Self::ScanSkipsBoundary => {
                "a scan that reaches the end of a region omits the region's last key"
            }
            Self::FailedCasWrites => {
                "a compare-and-swap that reports failure still writes its value"
            }
            Self::CasRace => {
                "a compare-and-swap compares when it is proposed, so two of them can succeed on the same value"
            }
            Self::PutReportsFailureButApplies => {
                "a put at every twentieth log index returns \"not leader\" after it was proposed, and takes effect"
            }
            Self::TimestampsGoBack => {
                "a PD that restarts or becomes leader allocates timestamps from ten seconds earlier, so some are issued twice"
            }
            Self::ReadSkipsLock => {
                "a transactional read ignores locks, so it misses writes that later commit before its timestamp"
            }
            Self::SecondaryCommitsEarly => {
                "a secondary key is committed by its prewrite, so a partial transaction becomes visible or persists"
            }
            Self::CommittedRolledBack => {
                "a status check on a lock of a committed transaction rolls the lock back"
            }
            Self::CommitInThePast => {
                "an asynchronous or one-phase commit uses the first timestamp after its start, although its keys were read later"
            }
            Self::ReadsForgotten => {
                "a new leader chooses commit timestamps without asking PD, so they precede reads that the old leader served"
            }
            Self::LockLostInSplit => {
                "a split loses the locks left of each split point, so their transactions commit partially"
            }
            Self::LockLostInSnapshot => {
                "a replica that catches up by snapshot has no locks, so as leader it commits transactions partially"
            }
            Self::GarbageTooEarly => {
                "garbage collection keeps only the newest version, so a transaction that began before it reads nothing"
            }
            Self::ConflictUnchecked => {
                "a prewrite does not check for versions newer than its transaction, so one of two updates is lost"
            }
            Self::RollbackCommits => {
                "a lock that is resolved because its transaction was rolled back is committed instead"
            }
            Self::SafeTsIgnored => {
                "a replica serves historical reads at any timestamp, even beyond its safe timestamp"
            }
            Self::CommitWithoutMajority => {
                "half of an even number of voters suffice to commit a write or confirm a read, so a region serves without a majority"
            }
            Self::NoFailover => {
                "followers start no election when their leader goes silent, so its regions do not serve until it returns"
            }
            Self::StaleCas => {
                "a leader fails a compare-and-swap from its own copy, without confirming its leadership, so a deposed leader returns a stale value"
            }
        }
    }
}

impl Defects {
    /// Returns true if a defect is on.
    pub fn has(&self, defect: Defect) -> bool {
        self.0.contains(&defect)
    }

    /// Returns true if no defect is on.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The names of the defects that are on.
    pub fn names(&self) -> Vec<&'static str> {
        self.0.iter().copied().map(Defect::name).collect()
    }
}

impl FromIterator<Defect> for Defects {
    fn from_iter<I: IntoIterator<Item = Defect>>(defects: I) -> Self {
        Self(defects.into_iter().collect())
    }
}
