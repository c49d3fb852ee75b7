//! What summaries and campaigns ask a verdict about single checks.

use super::Verdict;
use crate::{checks::requests, measurements::traffic::Served};
use evidence::records::{
    audit,
    observers::{CHANGE_FEED, ObserverReport, RAFT_FAULTS, READ_PATHS},
};
use findings::Severity;

impl Verdict {
    /// Returns false if a round's audit ended with a discrepancy, even one that is only a warning.
    pub fn came_to_rest(&self) -> bool {
        self.reports.audit.as_ref().is_none_or(|report| !report.has_discrepancy)
    }

    /// Says why the audit that a run owed decided nothing: no part examined anything, or one ended
    /// without a result. Returns `None` if it owed none, or if the audit passed or failed.
    pub fn undecided_audit(&self) -> Option<String> {
        self.checks.iter().find(|coverage| coverage.check == audit::NAME)?.obliged.as_ref()?;
        let findings = || self.findings.iter().filter(|finding| finding.check == audit::NAME);
        if findings().any(|finding| finding.severity.is_failure()) {
            return None;
        }
        let undecided = findings().find(|finding| finding.severity == Severity::Undecided);
        let undecided = undecided.map(|finding| &finding.sentence);
        let report = self.reports.audit.as_ref();
        if report.is_some_and(|report| report.passed.values().any(|count| *count > 0)) {
            return undecided.cloned();
        }
        let remark = report.and_then(|report| report.notes.first().or(report.warnings.first()));
        let mut excused = self.excused.iter().filter(|finding| finding.check == audit::NAME);
        let excuse = excused.find_map(|finding| finding.excuses.first());
        let why = remark.or(undecided).or(excuse.map(|excuse| &excuse.evidence));
        let why = why.map_or_default(|why| format!(": {why}"));
        Some(format!("no part of the audit passed or failed{why}"))
    }

    /// The name of the faults that an observer injected. They are in no schedule or list of faults.
    pub fn unscheduled_faults(&self) -> Option<&'static str> {
        self.reports.raft_faults.is_some().then_some("Raft faults")
    }

    /// The report of each observer, with its name.
    pub fn observers(&self) -> impl Iterator<Item = (&'static str, &ObserverReport)> {
        let all = [
            (RAFT_FAULTS, self.reports.raft_faults.as_ref()),
            (CHANGE_FEED, self.reports.change_feed.as_ref().map(|feed| &feed.observed)),
            (READ_PATHS, self.reports.read_paths.as_ref()),
        ];
        all.into_iter().filter_map(|(name, report)| Some((name, report?)))
    }

    /// Returns true if the run is vacuous because its stores are too old for a protocol option.
    pub fn needs_newer_release(&self) -> bool {
        let versions = &self.setup.versions;
        self.findings.iter().any(|finding| requests::needs_newer_release(finding, versions))
    }

    /// The share of the time in which the worst region served, if it is below that of the clients.
    pub fn worst_region_percent(&self) -> Option<u64> {
        let of_clients = self.workload.served?;
        let unserved_ms = self.nemesis.region_service.as_ref()?.unserved_ms;
        let served_ms = of_clients.demanded_ms.saturating_sub(unserved_ms);
        let percent = Served { served_ms, ..of_clients }.percent();
        (percent < of_clients.percent()).then_some(percent)
    }
}
