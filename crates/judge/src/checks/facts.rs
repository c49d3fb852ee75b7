//! [`Facts`]: everything that a check can read besides its own events.

use super::{claim::absence, search_report::Interleavings};
use crate::{
    measurements::{traffic::Traffic, transaction_evidence::Evidence},
    run_reports::{ClusterReport, NemesisReport, Setup, WorkloadReport},
};
use checker::HistoryVerdict;
use evidence::Header;
use findings::{Coverage, Finding, Requested};
use liveness::{Absence, Liveness};

/// What the whole history showed, and the results of the checks that are listed earlier.
pub(crate) struct Facts<'a> {
    pub header: &'a Header,
    /// The counts and times of the clients' operations.
    pub traffic: &'a Traffic,
    pub setup: &'a Setup,
    pub workload: &'a WorkloadReport,
    pub nemesis: &'a NemesisReport,
    pub cluster: &'a ClusterReport,
    /// The result of the linearizability or snapshot isolation check.
    pub checked: &'a HistoryVerdict,
    /// Timestamps, stores and MVCC records for the first transaction anomalies in `checked`.
    pub anomalies: &'a [Evidence],
    /// True if the run restarts a crashed store and continues.
    pub restarts_stores: bool,

    /// The findings of the earlier checks that no excuse has dismissed. They include leaks, which
    /// do not affect the result.
    pub findings: &'a [Finding],
    /// Their findings that an excuse, such as a server's exit, has dismissed.
    pub excused: &'a [Finding],
    /// The evidence that each earlier check had to see, and how much it checked.
    pub coverage: &'a [Coverage],
    /// The goals that the earlier checks reported on, each with its result. A goal is something
    /// that the user asked the run to test.
    pub goals: &'a [Requested],
    /// The report of a search of episodes (short generated test cases), once its check has
    /// finished.
    pub interleavings: Option<&'a Interleavings>,
    /// The report of the liveness check, once that has finished.
    pub liveness: Option<&'a Liveness>,
}

impl Facts<'_> {
    /// Returns the period in which each process that exited on its own was down. An exit is already
    /// a finding, so a stall that it explains proves nothing more.
    pub fn exits(&self) -> impl Iterator<Item = Absence> {
        self.cluster.exits.iter().map(|exit| absence(exit, self.restarts_stores))
    }
}
