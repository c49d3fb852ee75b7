//! What runs have done, in figures. They decide nothing.

use findings::RunVerdict;
use judge::{Verdict, coverage::add_counts};
use plan::Plan;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// The measurements of a run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Measurements {
    /// The number of operations of all outcomes.
    pub operations: u64,
    /// The number of confirmed faults.
    #[serde(default)]
    pub faults: u64,
    /// The time in which clients worked and faults were possible, seconds. The rest of a run's time
    /// starts a cluster, loads, counts and judges.
    #[serde(default)]
    pub(crate) under_test_s: f64,
    /// Successful operations a second in that time.
    pub(crate) ok_per_second: f64,
    /// The longest time without a success that overlaps a fault, milliseconds.
    pub longest_gap_ms: f64,
    /// The time that `check --proof` takes to judge the history again, as a process of its own,
    /// milliseconds.
    pub(crate) check_ms: f64,
    /// The times to failover and to full recovery, if the run checked liveness.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover: Option<liveness::Spread>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery: Option<liveness::Spread>,
}

/// What runs have done to which builds. It decides nothing.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Effort {
    /// The time in which clients worked, by the cluster's clock.
    pub worked: Duration,
    pub workloads: BTreeSet<&'static str>,
    /// Confirmed faults by name, and the stores' internal work by kind.
    pub faults: BTreeMap<String, u64>,
    pub activity: BTreeMap<String, u64>,
    pub versions: BTreeSet<String>,
}

impl Effort {
    pub(super) fn of(plan: &Plan, judged: &Verdict) -> Self {
        let mut faults = BTreeMap::new();
        for fault in judged.confirmed_faults() {
            *faults.entry(fault.seen.name.clone()).or_default() += 1;
        }
        let worked_ms = judged.worked_ms(plan.config.time_ms);
        let workload = plan.traits().own_workload.unwrap_or(plan.config.workload.name.name());
        let is_decided = judged.result() != RunVerdict::Unknown;
        let stores = judged.setup.versions.iter().filter(|it| it.component == "tikv");
        Self {
            worked: Duration::from_millis(worked_ms),
            workloads: is_decided.then_some(workload).into_iter().collect(),
            faults,
            activity: judged
                .cluster
                .server_activity
                .as_ref()
                .map_or_default(|it| it.counts.clone()),
            versions: stores.map(ToString::to_string).collect(),
        }
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.worked += other.worked;
        self.workloads.extend(&other.workloads);
        add_counts(&mut self.faults, &other.faults);
        add_counts(&mut self.activity, &other.activity);
        self.versions.extend(other.versions.iter().cloned());
    }
}
