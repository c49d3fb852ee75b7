//! The rules of the transaction protocol, and the search for all breaches that a history proves.
//!
//! The rules about timestamps and commits are here, and those about reads in [`super::reads`].

use super::versions::{Greatest, Versions};
use crate::case::transaction_log::{Read, Txn, Via};
use histories::Mode;
use std::collections::BTreeSet;

/// A way to break the protocol. An earlier one makes a better example.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rule {
    TimestampsWentBack,
    CommitBeforeStart,
    StartBelowCommit,
    WriteConflict,
    CommitBelowRead,
    MissedCommit,
    PassedLock,
    FutureRead,
    MissedAcknowledged,
    BrokenLock,
    AbortedRead,
    PartialCommit,
    ReadOrCommit,
    UnplacedWrite,
}

impl Rule {
    /// Its name and its statement.
    pub fn words(self) -> [&'static str; 2] {
        match self {
            Self::TimestampsWentBack => ["timestamps-went-back", "PD's timestamps went back"],
            Self::CommitBeforeStart => {
                ["commit-before-start", "a commit-ts was not above its start-ts"]
            }
            Self::StartBelowCommit => {
                ["start-below-commit", "a transaction started below an acknowledged commit"]
            }
            Self::WriteConflict => {
                ["write-conflict", "two conflicting transactions both committed"]
            }
            Self::CommitBelowRead => {
                ["commit-below-read", "a commit landed in a snapshot that was already read"]
            }
            Self::MissedCommit => ["missed-commit", "a read missed a commit in its snapshot"],
            Self::PassedLock => {
                ["passed-lock", "a read missed a commit in its snapshot, despite the lock"]
            }
            Self::FutureRead => ["future-read", "a read saw a commit above its timestamp"],
            Self::MissedAcknowledged => {
                ["missed-acknowledged", "a read missed an acknowledged commit"]
            }
            Self::BrokenLock => {
                ["broken-lock", "a transaction committed on an outdated locking read"]
            }
            Self::AbortedRead => ["aborted-read", "the write of a failed transaction was read"],
            Self::PartialCommit => {
                ["partial-commit", "a transaction was visible to one read and not to another"]
            }
            Self::UnplacedWrite => {
                ["unplaced-write", "a transaction was read, but later writers lacked its write"]
            }
            Self::ReadOrCommit => {
                ["read-or-commit", "a read missed a concurrent commit in its snapshot"]
            }
        }
    }

    pub fn is_of_timestamps(self) -> bool {
        self <= Self::StartBelowCommit
    }

    /// Returns true if the wrong response is that to a commit.
    pub fn is_of_commit(self) -> bool {
        matches!(self, Self::WriteConflict | Self::CommitBelowRead | Self::BrokenLock)
    }
}

/// Transactions that together break a rule, by their numbers in the log.
#[derive(Debug, Clone, Copy)]
pub(super) struct Breach {
    pub rule: Rule,
    /// The one whose response broke it.
    pub wrong: usize,
    /// The one that this response contradicts.
    pub other: usize,
    /// `None` for the rules about timestamps.
    pub key: Option<usize>,
    pub read: Option<Read>,
    /// The only possible writer of what was read.
    pub source: Option<usize>,
    /// The one that saw a write of `other`, whose commit-ts is unknown.
    pub witness: Option<usize>,
    /// The key whose versions have no place for the write of `other`.
    pub unplaced_key: Option<usize>,
}

impl Breach {
    pub fn new(rule: Rule, wrong: usize, other: usize) -> Self {
        Self {
            rule,
            wrong,
            other,
            key: None,
            read: None,
            source: None,
            witness: None,
            unplaced_key: None,
        }
    }

    /// The transaction whose response may be the wrong one instead.
    pub fn alternative(&self) -> Option<usize> {
        match self.rule {
            Rule::StartBelowCommit
            | Rule::AbortedRead
            | Rule::ReadOrCommit
            | Rule::UnplacedWrite => Some(self.other),
            _ => self.witness.filter(|it| *it != self.wrong),
        }
    }

    /// All that it takes to show the breach.
    pub fn involved(&self) -> BTreeSet<usize> {
        let of_list = self.read.and_then(|it| match it.via {
            Via::Append(reader) => Some(reader),
            _ => None,
        });
        let all = [Some(self.wrong), Some(self.other), self.source, self.witness, of_list];
        all.into_iter().flatten().collect()
    }
}

/// The breaches that were found.
pub(super) struct Breaches {
    pub all: Vec<Breach>,
    /// False if scans left out more keys than were examined.
    pub are_all: bool,
}

/// Returns the breaches by rule, and then in the order of the history.
pub(super) fn breaches(versions: &Versions<'_>) -> Breaches {
    let mut all = of_timestamps(versions);
    // Correct stores break the other rules if they are given wrong timestamps.
    let misdated: BTreeSet<usize> = all.iter().map(|it| it.wrong).collect();
    let of_reads = super::reads::breaches(versions);
    let others = conflicts(versions).into_iter().chain(of_reads.all);
    let has_right_timestamps =
        |breach: &Breach| misdated.is_empty() || breach.involved().is_disjoint(&misdated);
    all.extend(others.filter(has_right_timestamps));
    all.sort_by_key(|it| (it.rule, it.wrong));
    Breaches { all, are_all: of_reads.are_all }
}

/// The highest timestamp of a transaction that certainly came from PD.
pub(super) fn issued_ts(txn: &Txn, is_two_phase: bool) -> Option<u64> {
    txn.start_ts.filter(|_| !txn.is_historical()).max(txn.commit_ts.filter(|_| is_two_phase))
}

fn of_timestamps(versions: &Versions<'_>) -> Vec<Breach> {
    let log = versions.log;
    let highest = |ts: &dyn Fn(&Txn) -> Option<u64>| {
        let all = log.all.iter().enumerate().filter(|_| versions.has_real_time);
        Greatest::of(
            all.filter_map(|(at, it)| Some((it.acknowledged_ns?, (ts(it)?, at)))).collect(),
        )
    };
    let issued = highest(&|it| issued_ts(it, log.is_two_phase));
    let committed = highest(&|it| it.commit_ts);
    let all = log.all.iter().enumerate().filter_map(|(own, txn)| {
        let start_ts = txn.start_ts.filter(|_| !txn.is_historical())?;
        let below = |rule, earlier: &Greatest<(u64, usize)>| {
            let (ts, other) = earlier.below(txn.invoke_ns)?;
            (start_ts < ts).then(|| Breach::new(rule, own, other))
        };
        let is_backwards = txn.commit_ts.is_some_and(|ts| ts <= start_ts);
        below(Rule::TimestampsWentBack, &issued)
            .or_else(|| is_backwards.then(|| Breach::new(Rule::CommitBeforeStart, own, own)))
            .or_else(|| below(Rule::StartBelowCommit, &committed))
    });
    all.collect()
}

/// An optimistic transaction must fail if a key that it writes or locks was committed since its
/// start. A pessimistic one may replace such a version.
fn conflicts(versions: &Versions<'_>) -> Vec<Breach> {
    let all = &versions.log.all;
    let mut commits = vec![Vec::new(); versions.keys.len()];
    for (own, txn) in all.iter().enumerate() {
        for key in txn.writes.iter().map(|it| it.state.key).chain(txn.locks.iter().copied()) {
            commits[key].extend(txn.commit_ts.map(|ts| (ts, own)));
        }
    }
    let mut found = Vec::new();
    for (key, mut commits) in commits.into_iter().enumerate() {
        commits.sort_unstable();
        commits.dedup();
        for (&(first_ts, first), &(ts, second)) in commits.iter().zip(commits.iter().skip(1)) {
            let txn = &all[second];
            let conflicts = if first_ts == ts {
                txn.written(key).and(all[first].written(key)).is_some()
            } else {
                txn.mode == Mode::Optimistic && txn.start_ts.is_some_and(|it| it < first_ts)
            };
            if conflicts {
                // With async commit, the later commit can have the lower commit-ts.
                let was_done = versions.has_real_time
                    && txn.acknowledged_ns < Some(all[first].prewrite_from_ns);
                let (wrong, other) = if was_done { (first, second) } else { (second, first) };
                found.push(Breach {
                    key: Some(key),
                    ..Breach::new(Rule::WriteConflict, wrong, other)
                });
            }
        }
    }
    found
}
