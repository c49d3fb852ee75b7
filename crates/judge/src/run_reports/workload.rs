//! [`WorkloadReport`]: the clients' operations, and how long they ran.
//!
//! A long run (`--rotate-keys`) is checked in consecutive *parts*, whose reports `merge` combines.

use crate::{
    json_fields::{Optional, Required, json_fields},
    measurements::traffic::{OutcomeCounts, Served},
    report::{Report, RunPart},
};
use evidence::records::ending::EndedEarly;
use std::collections::{BTreeMap, BTreeSet};

json_fields! {
    /// What the clients did.
    #[derive(Debug, Clone, Default)]
    pub struct WorkloadReport {
        /// Operations by kind and outcome.
        pub operations: BTreeMap<String, OutcomeCounts> => Required("operations"),
        /// The subset of `operations` that loaded the initial keys.
        pub load: BTreeMap<String, OutcomeCounts> => Optional("load"),
        /// The clients that were mostly idle. Their cached regions and leaders become stale, so
        /// they can expose bugs that busy clients miss.
        pub idle_clients: BTreeSet<u64> => Optional("idle-clients"),
        /// The time in which clients wanted service, and how much of it they were served. It is
        /// `None` for another tool's history.
        pub served: Option<Served> => Optional("served"),
        /// `served` in percent, for readers of the file.
        pub served_percent: Option<u64> => Optional("served-percent"),
        /// When and why the run ended early.
        pub ended_early: Option<EndedEarly> => Optional("ended-early"),
        /// The time of the last event, in nanoseconds since the run's start.
        pub ended_ns: Option<u64> => Optional("ended-ns"),
    }
}

impl Report for WorkloadReport {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        // `Merged` sets the early end, because an interrupt can also come between two parts.
        let Self {
            operations,
            load,
            idle_clients,
            served,
            served_percent: _,
            ended_early: _,
            ended_ns: _,
        } = next;
        add_outcomes(&mut self.operations, operations);
        add_outcomes(&mut self.load, load);
        self.idle_clients.extend(idle_clients);
        if let Some(served) = served {
            self.served = Some(served.and(self.served.unwrap_or_default()));
        }
        self.served_percent = self.served.map(Served::percent);
        self.ended_ns = Some(part.end_ns);
    }
}

fn add_outcomes(
    sums: &mut BTreeMap<String, OutcomeCounts>,
    counts: &BTreeMap<String, OutcomeCounts>,
) {
    for (kind, counts) in counts {
        let sum = sums.entry(kind.clone()).or_default();
        *sum = [*sum, *counts].into_iter().sum();
    }
}
