//! The `audit` events of a history, which docs/audit.md specifies.

use crate::Record;
use liveness::Timing;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The name of the check, of its events, and of the header field that requires them.
pub const NAME: &str = "audit";

/// One piece of evidence for the audit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AuditRecord {
    /// It precedes the reports.
    Timers(Box<Timers>),
    /// The end of one part.
    Report(Report),
    /// A snapshot that a store could not apply.
    FailedSnapshot(FailedSnapshot),
    /// The stores' logs could not be searched for failed snapshots, for this reason.
    UnreadLog(String),
    /// These stores are not TiKV: they are embedded ones that stand in for it.
    Unsupported(Vec<u64>),
}

/// A snapshot that a store could not apply, according to its log.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct FailedSnapshot {
    /// The store that received it.
    pub store: u64,
    /// Its region.
    pub region: u64,
    /// The error that the store logged.
    pub error: String,
    /// The peer that was waiting for it, unless the store has since destroyed that peer or restarted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_peer: Option<u64>,
    /// The time from the store's last rotation of its data key to the creation of the snapshot's files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_rotation_ms: Option<u64>,
}

impl fmt::Display for FailedSnapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { store, region, error, .. } = self;
        write!(f, "store-{store} could not apply a snapshot of region {region}: {error}")
    }
}

/// The timers that determine the audit's bounds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Timers {
    /// The timers of the liveness checks.
    pub timing: Timing,
    /// The time until a peer without a leader asks PD whether it was removed, if it is known.
    pub stale_peer_ms: Option<u64>,
}

/// One thing that the audit examines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    /// The stores run exactly the peers that PD lists.
    Census,
    /// Each region's peers fit its rule.
    Placement,
    /// Each store's safe-ts advances.
    Watermark,
    /// The keys of earlier rounds are unchanged.
    EarlierData,
    /// PD replaces a removed replica.
    Repair,
    /// PD follows a placement rule for voters.
    VoterRule,
    /// PD follows a placement rule for learners.
    LearnerRule,
    /// PD follows a change of `max-replicas`.
    MaxReplicas,
    /// PD evicts the leaders of a store.
    Eviction,
}

/// The end of one part.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Report {
    /// The part.
    pub part: Part,
    /// Its result.
    pub seen: Seen,
    /// Why a delay proves nothing, such as a starved machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<String>,
}

/// The result of one part.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Seen {
    /// The cluster was polled until it came to rest, or the bound passed.
    Polled {
        /// The number of [`Part::unit`].
        count: u64,
        /// The discrepancies that were left.
        left: Vec<Lasting>,
    },
    /// Keys were read twice.
    Compared {
        /// The number of keys.
        count: u64,
        /// The first that differed.
        changes: Vec<Change>,
    },
    /// The part does not apply, for this reason.
    Skipped(String),
    /// The tester could not look, for this reason.
    Unchecked(String),
}

/// A way in which the cluster is not at rest. Any progress changes its sentence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Discrepancy {
    /// Its kind.
    pub flaw: Flaw,
    /// The region that it is about, if any.
    pub region: Option<u64>,
    /// The store that it is about, if any.
    pub store: Option<u64>,
    /// What was seen.
    pub sentence: String,
}

impl Discrepancy {
    /// Its store, if that runs an initialised peer which PD does not list. Only the sentence records
    /// whether the peer is initialised.
    pub fn stale_store(&self) -> Option<u64> {
        let is_stale = matches!(self.flaw, Flaw::StrayReplica | Flaw::OrphanReplica);
        if is_stale && !self.sentence.contains("uninitialised") { self.store } else { None }
    }
}

/// A discrepancy, and the time for which every poll showed it unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Lasting {
    /// The discrepancy.
    #[serde(flatten)]
    pub discrepancy: Discrepancy,
    /// The time for which it was unchanged.
    pub lasted_ms: u64,
}

/// A kind of discrepancy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Flaw {
    /// A store runs a peer that PD does not list in its region.
    StrayReplica,
    /// A store runs a peer of a region that PD does not know, usually because it was merged.
    OrphanReplica,
    /// A store lacks a peer that PD lists, or has it at another epoch.
    WrongReplica,
    /// PD's regions do not cover the key space exactly once.
    Hole,
    /// A region's peers do not fit its rule.
    Misplaced,
    /// The safe-ts of a replica that PD lists is behind, although no key is locked.
    StoppedReplica,
    /// The same, with the signs of the known bug `overlapped-rollback`.
    OverlappedRollback,
    /// A store's safe-ts is behind, and a legitimate or known cause is not ruled out.
    LaggingStore,
    /// PD has not done what it was asked to.
    IdlePd,
    /// PD does not begin to act on an order that can be met, and has no reason to wait.
    IgnoredOrder,
}

/// A key of an earlier round whose two reads differ. Keys and values are as summaries print them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Change {
    /// The key.
    pub key: String,
    /// True for a key of the raw API.
    pub is_raw: bool,
    /// Its value before the faults.
    pub before: Option<String>,
    /// Its value after them.
    pub after: Option<String>,
    /// True if its value may expire.
    pub has_ttl: bool,
}

impl Record for AuditRecord {
    const NAME: &str = NAME;
}

impl Part {
    /// The parts of a search of administration.
    pub const ORDERS: [Self; 4] =
        [Self::VoterRule, Self::LearnerRule, Self::MaxReplicas, Self::Eviction];
    /// The parts of a round.
    pub const ALL: [Self; 6] = [
        Self::Census,
        Self::Placement,
        Self::Watermark,
        Self::EarlierData,
        Self::Repair,
        Self::Eviction,
    ];

    /// Its name in summaries.
    pub fn name(self) -> &'static str {
        match self {
            Self::Census => "census",
            Self::Placement => "placement",
            Self::Watermark => "watermark",
            Self::EarlierData => "earlier data",
            Self::Repair => "repair",
            Self::VoterRule => "voter rule",
            Self::LearnerRule => "learner rule",
            Self::MaxReplicas => "max-replicas",
            Self::Eviction => "eviction",
        }
    }

    /// What it counts.
    pub fn unit(self) -> &'static str {
        match self {
            Self::Census | Self::Repair => "replica",
            Self::Placement | Self::VoterRule | Self::LearnerRule | Self::MaxReplicas => "region",
            Self::Watermark => "store",
            Self::EarlierData => "key",
            Self::Eviction => "leader",
        }
    }
}

impl Change {
    /// Returns true if a TTL explains it. Leaders' clocks differ, so a value can also reappear.
    pub fn is_expiry(&self) -> bool {
        self.has_ttl && self.before.is_some() != self.after.is_some()
    }
}
