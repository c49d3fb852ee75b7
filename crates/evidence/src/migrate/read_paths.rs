//! Infers whether each read path still served at the end of a run, for histories of earlier releases.
//!
//! A *read path* is a way to read data, such as the coprocessor or a backup, and has its own client.
//! Earlier releases made no read after healing. Their report has only each path's number of reads,
//! and a sentence that names its client. Such a path counts as served, unless its client fell
//! silent long before the report.

use crate::records::observers::{ObserverReport, PathEnd, PathReport};
use histories::{
    ClientId, EventRef, Operation, OperationRef, OutcomeRef, Process, StepKind, WhatRef,
};
use std::collections::BTreeMap;

/// The longest time for which a path that still serves may be silent on a healed cluster.
const SILENT_MS_MAX: u64 = 30_000;

/// Reads the result of each path from a report, in any format. It needs every event of the history.
#[derive(Debug, Clone, Default)]
pub struct PathResults {
    /// When each client's last transaction succeeded.
    served_ns: BTreeMap<ClientId, u64>,
    /// When faults were healed.
    healed_ns: Vec<u64>,
}

impl PathResults {
    /// Takes the next event.
    pub fn observe(&mut self, event: EventRef<'_>) {
        match (event.process, event.what) {
            (
                Process::Client(id),
                WhatRef::Complete(
                    OperationRef::Other(Operation::Transaction(_)),
                    OutcomeRef::Ok(_),
                ),
            ) => {
                self.served_ns.insert(id, event.time_ns);
            }
            (_, WhatRef::FaultComplete(step))
                if matches!(step.step.kind(), StepKind::Heals | StepKind::Restores) =>
            {
                self.healed_ns.push(event.time_ns);
            }
            _ => {}
        }
    }

    /// Returns the result of each path of a report, which was recorded at `at_ns`.
    pub fn of(&self, report: &ObserverReport, at_ns: u64) -> BTreeMap<String, PathReport> {
        let sentences = report.findings.iter().map(|finding| finding.sentence.as_str());
        let clients: BTreeMap<&str, ClientId> = sentences.flat_map(clients_of_paths).collect();
        let mut paths = report.paths.clone();
        // A report in the current format has results, which stay. A path without one was not read.
        let is_current_format = !report.paths.is_empty();
        for path in report.counts.keys() {
            let client = clients.get(path.as_str()).copied();
            let is_silent = client.is_some_and(|client| self.fell_silent(client, at_ns));
            let end =
                if is_silent || is_current_format { PathEnd::NotRead } else { PathEnd::Served };
            paths.entry(path.clone()).or_insert(PathReport::new(client, end));
        }
        paths
    }

    /// Returns true if a client has been silent for too long at `at_ns`. A fault may explain its
    /// silence, so the time counts from the first healing after its last success, if there is one.
    /// It is false for a client that never succeeded.
    fn fell_silent(&self, client: ClientId, at_ns: u64) -> bool {
        let Some(served_ns) = self.served_ns.get(&client) else { return false };
        let next_healing_ns = self.healed_ns.iter().find(|healed_ns| *healed_ns > served_ns);
        let since_ns = next_healing_ns.unwrap_or(served_ns);
        at_ns.saturating_sub(*since_ns) / 1_000_000 > SILENT_MS_MAX
    }
}

/// Reads `client 1 used backup, client 2 used coprocessor`.
fn clients_of_paths(sentence: &str) -> impl Iterator<Item = (&str, ClientId)> {
    sentence.split(", ").filter_map(|clause| {
        let (client, path) = clause.strip_prefix("client ")?.split_once(" used ")?;
        Some((path, client.parse().ok()?))
    })
}
