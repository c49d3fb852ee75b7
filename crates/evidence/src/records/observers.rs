//! The reports of observers that run alongside the clients, such as the proxy of Raft messages.

use crate::{Promise, Record};
use histories::{ClientId, jsonl::Text};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The name of the Raft proxy in a history, and the start of its reasons.
pub const RAFT_FAULTS: &str = "raft-faults";

/// The same for the subscribers of the change feed.
pub const CHANGE_FEED: &str = Promise::CHANGE_FEED.name();

/// The header field and the check of the clients that read through other paths, such as restores.
pub const READ_PATHS: &str = "read-paths";

/// What an observer did and found.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ObserverReport {
    /// The work that it saw, by kind.
    pub counts: BTreeMap<String, u64>,
    /// Its findings, in the order of time.
    pub findings: Vec<ObserverFinding>,
    /// The reason why it tested too little, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vacuous: Option<String>,
    /// How each read path ended, by its name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub paths: BTreeMap<String, PathReport>,
}

/// One finding of an observer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ObserverFinding {
    /// Its effect on the verdict.
    pub kind: ObserverFindingKind,
    /// The violated guarantee, in a few words.
    pub name: String,
    /// What was seen.
    pub sentence: String,
    /// The steps, messages or events that led to it.
    #[serde(default)]
    pub evidence: Vec<String>,
    /// When it was seen, in nanoseconds since the run's start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_ns: Option<u64>,
    /// The registered bug whose mechanism its evidence shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
}

/// The effect of a finding on the verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ObserverFindingKind {
    /// The run is invalid.
    Violation,
    /// The run is stuck, unless an earlier exit of a server explains it.
    Stall,
    /// None: it is the context of something that another check judges.
    Context,
}

impl ObserverFinding {
    /// A finding with its evidence.
    pub fn new(
        kind: ObserverFindingKind,
        name: &str,
        sentence: String,
        evidence: Vec<String>,
    ) -> Self {
        Self { kind, name: name.to_owned(), sentence, evidence, at_ns: None, cause: None }
    }
}

/// The report of the proxy of Raft messages.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub struct RaftFaultsReport(pub ObserverReport);

impl Record for RaftFaultsReport {
    const NAME: &str = RAFT_FAULTS;
}

/// The report of the clients that read through other paths.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ReadPathsReport(pub ObserverReport);

impl Record for ReadPathsReport {
    const NAME: &str = READ_PATHS;
}

/// The signs of known bugs in one read from a restored backup.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Restore {
    /// The client whose read it is.
    pub client: ClientId,
    /// The timestamp of that read.
    pub ts: u64,
    /// The keys that the copy has, but hides, each with the fence of its commit record.
    pub gc_fences: Vec<(Text, u64)>,
    /// The keys that pipelined transactions still locked, each with its start timestamp.
    pub flushed_locks: Vec<(Text, u64)>,
    /// True for a restore from a log backup.
    #[serde(default)]
    pub is_from_log: bool,
}

impl Record for Restore {
    const NAME: &str = "restore";
}

/// How one read path ended.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct PathReport {
    /// The client that used it.
    pub client: Option<ClientId>,
    /// The result of its reads after healing.
    pub end: PathEnd,
    /// The calls that were left out, because the build lacks them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub lacking: BTreeSet<String>,
    /// The reads that failed, if none succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failures: Option<u64>,
}

/// The result of a path's reads after healing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum PathEnd {
    /// None was made, because the path had never served or the cluster was unhealthy.
    #[default]
    NotRead,
    /// The build lacks the path, which these versions introduced.
    Needs(String),
    /// It served.
    Served,
    /// It kept failing on a healthy cluster.
    Failed {
        /// For how long it was tried.
        tried_ms: u64,
        /// The last error.
        error: String,
        /// Why that may not be the cluster's fault.
        doubt: Option<String>,
    },
}

impl PathReport {
    /// The report of a path.
    pub fn new(client: Option<ClientId>, end: PathEnd) -> Self {
        Self { client, end, lacking: BTreeSet::new(), failures: None }
    }

    /// The name of the finding that a path returned wrong rows.
    pub fn wrong_rows(path: &str) -> String {
        format!("wrong rows from {path}")
    }
}
