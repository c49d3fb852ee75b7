//! [`Cause`]: how wrong data came about, as far as one run shows it.
//!
//! A *symptom*, such as a lost write or a read skew, depends on the workload that happened to run.
//! A *mechanism* does not: it is what the affected write or replica went through.

use crate::Trigger;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};

/// What an affected write or replica went through.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mechanism {
    /// The write's store applied a split of its region before it responded.
    WriteDuringSplit,
    /// The same with a merge, or its rollback.
    WriteDuringMerge,
    /// The write's store stepped down before it responded.
    WriteDuringLeaderChange,
    /// The write's store applied a membership change before it responded.
    WriteDuringMembershipChange,
    /// The wrong replica had applied a snapshot since the write.
    AfterSnapshot,
    /// It had restarted since the write.
    AfterRestart,
    /// It had applied a merge since the write, or rolled one back.
    AfterMerge,
    /// It had applied a split since the write.
    AfterSplit,
    /// It had taken over from the write's leader.
    AfterLeaderChange,
    /// A replaced leader served the read.
    FormerLeader,
    /// A follower served the read, and its copy is not known to differ from the others.
    FollowerRead,
    /// The write's store had been replaced, or a majority of the replicas was down.
    WriteWithoutMajority,
    /// A leader was elected against the rules of Raft between the write and the read.
    WrongElection,
}

/// The mechanism of a failure, or those that the evidence leaves open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// The evidence leaves only this mechanism.
    Decided(Mechanism),
    /// The *suspects*, which are empty if no event was near or the evidence is missing.
    Undecided(BTreeSet<Mechanism>),
}

impl Mechanism {
    /// The kind of event that it needs, if a fault can aim at that.
    pub fn trigger(self) -> Option<Trigger> {
        match self {
            Self::WriteDuringSplit | Self::AfterSplit => Some(Trigger::Split),
            Self::WriteDuringMerge | Self::AfterMerge => Some(Trigger::Merge),
            Self::WriteDuringLeaderChange | Self::AfterLeaderChange | Self::FormerLeader => {
                Some(Trigger::LeaderChange)
            }
            Self::AfterSnapshot => Some(Trigger::Snapshot),
            Self::AfterRestart => Some(Trigger::Restart),
            Self::WriteDuringMembershipChange
            | Self::FollowerRead
            | Self::WriteWithoutMajority
            | Self::WrongElection => None,
        }
    }

    /// Its name in files. The keys of bugs are hashes of it, so it never changes.
    pub fn name(self) -> &'static str {
        match self {
            Self::WriteDuringSplit => "write-during-split",
            Self::WriteDuringMerge => "write-during-merge",
            Self::WriteDuringLeaderChange => "write-during-leader-change",
            Self::WriteDuringMembershipChange => "write-during-membership-change",
            Self::AfterSnapshot => "after-snapshot",
            Self::AfterRestart => "after-restart",
            Self::AfterMerge => "after-merge",
            Self::AfterSplit => "after-split",
            Self::AfterLeaderChange => "after-leader-change",
            Self::FormerLeader => "former-leader",
            Self::FollowerRead => "follower-read",
            Self::WriteWithoutMajority => "write-without-majority",
            Self::WrongElection => "wrong-election",
        }
    }

    /// Returns true if its event is frequent under churn, and moves no data.
    pub(crate) fn is_routine(self) -> bool {
        matches!(
            self,
            Self::WriteDuringMembershipChange | Self::AfterSplit | Self::AfterLeaderChange
        )
    }
}

impl Cause {
    /// The cause of a failure without any suspect.
    pub const UNKNOWN: Self = Self::Undecided(BTreeSet::new());

    /// Returns the cause that these suspects leave. Routine ones count only if there is no other,
    /// and decide only if `is_corroborated`.
    pub fn among(mut suspects: BTreeSet<Mechanism>, is_corroborated: bool) -> Self {
        if suspects.iter().any(|suspect| !suspect.is_routine()) {
            suspects.retain(|suspect| !suspect.is_routine());
        }
        match suspects.first() {
            Some(&only) if suspects.len() == 1 && (is_corroborated || !only.is_routine()) => {
                Self::Decided(only)
            }
            _ => Self::Undecided(suspects),
        }
    }

    /// Its mechanism, if that is decided.
    pub fn decided(&self) -> Option<Mechanism> {
        match self {
            Self::Decided(mechanism) => Some(*mechanism),
            Self::Undecided(_) => None,
        }
    }

    /// Its mechanism, or else its suspects.
    pub fn suspects(&self) -> BTreeSet<Mechanism> {
        match self {
            Self::Decided(mechanism) => BTreeSet::from([*mechanism]),
            Self::Undecided(suspects) => suspects.clone(),
        }
    }

    /// Returns true if both have suspects, and none in common.
    pub fn excludes(&self, other: &Self) -> bool {
        let own = self.suspects();
        let others = other.suspects();
        !own.is_empty() && !others.is_empty() && own.is_disjoint(&others)
    }
}

impl fmt::Display for Mechanism {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::WriteDuringSplit => "the write was in flight during a split of its region",
            Self::WriteDuringMerge => "the write was in flight during a merge of its region",
            Self::WriteDuringLeaderChange => "the write was in flight during a change of leader",
            Self::WriteDuringMembershipChange => {
                "the write was in flight during a membership change"
            }
            Self::AfterSnapshot => "the wrong replica had applied a snapshot since the write",
            Self::AfterRestart => "the wrong replica had restarted since the write",
            Self::AfterMerge => "the wrong replica had applied a merge since the write",
            Self::AfterSplit => "the wrong replica had applied a split since the write",
            Self::AfterLeaderChange => "the wrong replica had become leader since the write",
            Self::FormerLeader => "a former leader served the read",
            Self::FollowerRead => "a follower served the read",
            Self::WriteWithoutMajority => "a leader without a majority acknowledged the write",
            Self::WrongElection => "a leader was elected against the rules of Raft",
        })
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Decided(mechanism) => mechanism.fmt(f),
            Self::Undecided(suspects) if suspects.is_empty() => f.write_str("undecided"),
            Self::Undecided(suspects) => {
                let clauses: Vec<String> = suspects.iter().map(ToString::to_string).collect();
                write!(f, "undecided: {}", text::words::listed(&clauses))
            }
        }
    }
}
