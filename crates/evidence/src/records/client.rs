//! What a run records of the client under test. The two events of the [`ClientReport`] enclose the
//! requests that test its recovery after healing. [`PdReads`] come from the tester's clients of PD.

use crate::Record;
use findings::progress::Attempts;
use liveness::FailureStreak;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What a run saw of its client.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ClientReport {
    /// The client, such as `tikv-client`.
    pub client: String,
    /// How it did after healing.
    pub recovery: Recovery,
    /// The unrequested exits of its processes.
    #[serde(default)]
    pub exits: Vec<ClientExit>,
    /// The operations and arguments that were left out because the client does not declare them.
    #[serde(default)]
    pub lacking: Vec<String>,
    /// What was wrong with the first response that broke the protocol.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub malformed: Option<String>,
    /// The trials of the requests that mostly failed, and in a run without faults their own counts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Attempts>,
    /// The times in which an instance kept failing for longer than the failover bound.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub streaks: Vec<FailureStreak>,
}

/// How a client did after healing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum Recovery {
    /// The cluster did not serve the tester's own client either.
    #[default]
    ClusterDown,
    /// It is the tester's own, whose recovery is that of the cluster.
    OwnClient,
    /// No request had succeeded before.
    NeverServed,
    /// Every instance completed every kind of request that had succeeded before.
    Served,
    /// Some instances kept failing a request that the tester's own client completed.
    Failing {
        /// Their number.
        failing: usize,
        /// The number of all instances.
        instances: usize,
        /// The kind of request that the first of them failed.
        request: String,
        /// Its last error.
        error: String,
        /// For how long it failed.
        waited_s: u64,
    },
    /// Some processes never responded to a request.
    Hanging {
        /// Their number.
        processes: usize,
        /// The kind of request of the first; empty if it is not known.
        #[serde(default)]
        request: String,
        /// For how long the cluster served meanwhile.
        waited_s: u64,
    },
}

/// The processes of a client program that exited with one status.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ClientExit {
    /// The status, such as `exit status: 1`.
    pub status: String,
    /// True if it is that of a signal from outside, such as the OOM killer's.
    pub killed: bool,
    /// The number of processes.
    pub count: u64,
    /// The time of the first exit.
    pub at_ns: u64,
    /// The end of the program's stderr at that time.
    pub stderr: Vec<String>,
}

impl Record for ClientReport {
    const NAME: &str = "client-recovery";
}

/// The read-only requests that one member of PD got during a start or an election.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct PdReads {
    /// The member's address.
    pub member: String,
    /// True if the member was starting. Otherwise PD had no leader.
    pub is_starting: bool,
    /// The number of responses, including errors.
    pub responses: u64,
    /// The first response of each page whose handler panicked, by the page's path.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub panics: BTreeMap<String, String>,
}

impl Record for PdReads {
    const NAME: &str = "pd-reads";
}
