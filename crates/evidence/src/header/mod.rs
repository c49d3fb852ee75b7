//! The first line of a history: what the run is, and the evidence that it promises.
//!
//! The checks need nothing else of a run's plan. An imported history has an empty header.
//!
//! - A *promise* is a field of the history's header which declares that the run will record some
//!   evidence. A history that lacks promised evidence is never valid.
//! - A *goal* is something that the run was asked to test, such as a kind of fault.
//! - An *episode* is a short, generated test case. A *search* runs many in place of a workload.

mod counterexample;
mod field;
mod goals;
mod stored;
#[cfg(test)]
mod tests;
mod versions;

pub use counterexample::CounterexampleHeader;
pub use field::Field;
pub use goals::{Ask, InvalidGoals};
pub use versions::TestedVersion;

pub(crate) use goals::GOALS_MAX;

use crate::Promise;
use histories::jsonl::Text;
use plan::{
    config::{AtomicMode, ClientName, TransactionConfig, WorkloadName},
    kind::{Traits, scenario::ScenarioConfig},
    workload::key_range::CountedRange,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The header of a history. Its fields are stored in this order.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Header {
    /// The system under test, in words.
    pub target: Field<String>,
    /// The client library.
    pub client: Field<ClientName>,
    /// Whether raw writes use TiKV's atomic mode, which compare-and-swap needs.
    pub atomic: Field<AtomicMode>,
    /// The workload. A search of episodes has none.
    pub workload: Field<WorkloadName>,
    /// The number of clients. Only a run of one of the tester's workloads has it.
    pub concurrency: Field<u64>,
    /// The deadline of each operation.
    pub op_timeout_ms: Field<u64>,
    /// The faults that the user named. Every run of the tester has this field.
    pub nemesis: Field<Vec<String>>,
    /// The number of the workload's keys.
    pub keys: Field<u64>,
    /// The plan's seed.
    pub seed: Field<u64>,
    /// The hash of `plan.json`.
    pub plan_hash: Field<String>,
    /// The tester's version.
    pub tool_version: Field<String>,
    /// The number of planned faults of each name.
    pub planned: Field<BTreeMap<String, u64>>,
    /// The tester's Git commit.
    pub tool_commit: Field<String>,
    /// The settings of a transactional workload. It promises a read of each key after its last write.
    pub transactions: Field<TransactionConfig>,
    /// The keys that a raw workload promises to count after healing.
    pub key_count: Field<CountedRange>,
    /// The clock drift that leader leases tolerate, if the plan exceeds it.
    pub tolerated_drift_ppm: Field<u64>,
    /// The keys at which the regions were split before the load.
    pub split_at: Field<Vec<Text>>,
    /// The scenario (a scripted experiment) whose results the run promises.
    pub scenario: Field<ScenarioConfig>,
    /// The number of modes, such as a read mode, whose effect the run promises to record.
    pub modes: Field<u64>,
    /// How far the stores' clocks may differ. It promises a read after the end of a TTL.
    pub expiry_grace_ms: Field<u64>,
    /// The keys that the run promises to count while stores are paused.
    pub paused_count: Field<CountedRange>,
    /// The run's goals, not its RPCs: `requests` is their stored name. [`Self::goals`] reads them.
    pub requests: Field<Vec<Ask>>,
    /// The operations that the tester's own (direct) client sent in place of `client`.
    pub sent_directly: Field<Vec<String>>,
    /// The settings of the stores that rule known bugs out.
    pub switched_off: Field<Vec<String>>,
    /// The builds of the servers. [`Self::tested_versions`] reads them.
    pub versions: Field<Vec<TestedVersion>>,
    /// What an importer skipped, in words.
    pub left_out: Field<String>,
    /// The facts that are parsed from the text of [`Self::target`] when the header is read.
    #[serde(skip)]
    pub cluster: ClusterFacts,
    /// The names of all other fields. For a [`Promise`], only presence counts.
    #[serde(skip)]
    flags: BTreeSet<String>,
}

/// Facts about the cluster that have no stored field, and are parsed from the header's `target`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ClusterFacts {
    /// True if the tester did not start the cluster.
    pub is_attached: bool,
    /// True if each region has only one replica.
    pub is_unreplicated: bool,
}

impl Header {
    /// Returns true if the run has to record this evidence.
    pub fn promises(&self, promise: Promise) -> bool {
        self.flags.contains(promise.name())
    }

    /// Adds a promise.
    pub fn promise(&mut self, promise: Promise) {
        self.flags.insert(promise.name().to_owned());
    }

    /// Adds the promises of a kind of run, such as [`Promise::EPISODES`]. They are named after the
    /// kind's command-line flag and, if it records no operations, after its own workload.
    pub fn promise_kind(&mut self, kind: &Traits) {
        self.flags.extend(kind.flag.map(|flag| flag.replace(' ', "-")));
        if !kind.records_operations {
            self.flags.extend(kind.own_workload.map(str::to_owned));
        }
    }

    /// Returns true if the user named any fault.
    pub fn has_faults(&self) -> bool {
        !self.nemesis.elements().is_empty()
    }

    /// Returns true for a search whose episodes are sequences of raw (non-transactional) requests.
    pub fn is_of_raw_sequences(&self) -> bool {
        self.promises(Promise::EPISODES) && self.promises(Promise::RAW_SEQUENCES)
    }

    /// Returns true if the history has the totals of its episodes instead of operations.
    pub fn lacks_operations(&self) -> bool {
        self.is_of_raw_sequences() || self.promises(Promise::ADMIN_SEARCH)
    }

    /// Returns whether the workload enables async commit or 1PC, or `None` if the header does not say.
    pub fn commits_early(&self) -> Option<bool> {
        let settings = self.transactions.stored()?;
        match (settings["async-commit"].as_bool(), settings["one-pc"].as_bool()) {
            (Some(true), _) | (_, Some(true)) => Some(true),
            (Some(false), Some(false)) => Some(false),
            _ => None,
        }
    }

    /// The staleness of read-only transactions, if the header has one.
    pub fn read_staleness_ms(&self) -> Option<u64> {
        self.transactions.stored()?["read-staleness-ms"].as_u64()
    }
}
