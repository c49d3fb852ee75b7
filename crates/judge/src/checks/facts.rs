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
    pub traffic: &'a Traffic,
    pub setup: &'a Setup,
    pub workload: &'a WorkloadReport,
    pub nemesis: &'a NemesisReport,
    pub cluster: &'a ClusterReport,
    /// The result of the consistency check, and the evidence for its transaction anomalies.
    pub checked: &'a HistoryVerdict,
    pub anomalies: &'a [Evidence],
    /// True if the run starts a crashed store again, and goes on.
    pub restarts_stores: bool,

    pub findings: &'a [Finding],
    pub excused: &'a [Finding],
    pub coverage: &'a [Coverage],
    pub requests: &'a [Requested],
    pub interleavings: Option<&'a Interleavings>,
    pub liveness: Option<&'a Liveness>,
}

impl Facts<'_> {
    /// When each process that exited was gone. An exit is a finding of its own, and a stall that
    /// it explains proves nothing more.
    pub fn exits(&self) -> impl Iterator<Item = Absence> {
        self.cluster.exits.iter().map(|exit| absence(exit, self.restarts_stores))
    }
}
