//! The fields of a [`Plan`], which are those of `plan.json`. What a plan can do is in the modules
//! that import this one.

use crate::{
    config::Config,
    execution::Execution,
    run_kind::{Round, RunKind},
};
use nemesis::Scheduled;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub(crate) const FORMAT: &str = "jepsen-tikv plan";
pub(crate) const VERSION: u32 = 2;

/// The complete plan of a run.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Plan {
    /// The location of this schema, for editors. It is ignored.
    #[serde(rename = "$schema", default, skip_serializing_if = "Option::is_none")]
    pub(crate) schema: Option<String>,
    pub(crate) format: String,
    pub(crate) version: u32,
    pub(crate) tool_version: String,
    /// The options.
    pub config: Config,
    /// The kind of run, with the settings or episodes that only this kind has.
    pub kind: RunKind,
    /// The faults, in the order of their starts. A history numbers them in this order.
    pub faults: Vec<Scheduled>,
    /// The ids by which `faults` names the stores that the tester starts, in the order of starting. If
    /// the list is empty, the run fills it with PD's ids. Without a list, they are 1, 2, 3 and so on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) store_ids: Option<Vec<u64>>,
    /// The point at which a simulated run continues with another seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<Branch>,
    /// True if the run is unknown unless each named fault, operation and read path takes effect.
    /// Flags give such plans. A search draws its own names, and does not need each in every run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub strict: bool,
    /// Present if the plan is one round on a long-lived cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) round: Option<Round>,
    /// The choices for this execution, which are never in a file.
    #[serde(skip)]
    pub execution: Execution,
    /// The known bugs that earlier runs of the same search have shown. They are never in a file.
    #[serde(skip)]
    pub seen_bugs: BTreeSet<String>,
}

/// A point at which a simulated run continues with another seed: delays, losses and disk latencies
/// differ from then on. The workload and the faults stay the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Branch {
    /// The moment, microseconds since the run's start.
    pub at_us: u64,
    /// The other seed.
    pub seed: u64,
}

impl Plan {
    /// A plan of the configured workload without faults.
    pub(crate) fn blank(config: Config) -> Self {
        Self {
            schema: None,
            format: FORMAT.into(),
            version: VERSION,
            tool_version: env!("CARGO_PKG_VERSION").into(),
            config,
            kind: RunKind::Workload,
            faults: Vec::new(),
            store_ids: None,
            branch: None,
            strict: false,
            round: None,
            execution: Execution::default(),
            seen_bugs: BTreeSet::new(),
        }
    }
}

/// Returns a short name for a file's contents: equal plans have equal hashes.
pub fn hash(contents: &[u8]) -> String {
    format!("{:08x}", crc32fast::hash(contents))
}
