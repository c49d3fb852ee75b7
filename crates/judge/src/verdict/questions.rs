//! Queries about the results of single checks, for summaries and campaigns (series of runs).
//!
//! - A *round* is one of several runs that share a long-lived cluster.
//! - The *audit* examines the healed cluster. Each of its *parts* tests one thing, such as the
//!   placement of peers, and a *discrepancy* is a difference from the expected state.
//! - An *observer* is a task that runs alongside the clients, and records evidence of its own.
//! - A *read path* is one of the ways in which TiDB and BR read from TiKV, such as the coprocessor.

use super::Verdict;
use crate::{
    checks::{requests, vacuity},
    measurements::traffic::Served,
};
use evidence::records::{
    audit,
    observers::{CHANGE_FEED, ObserverReport, RAFT_FAULTS, READ_PATHS},
};
use findings::{Finding, Kind, Severity};

/// The successes, after loading the keys, that show that the clients were served.
const SERVED_MIN: u64 = 30;

impl Verdict {
    /// Returns false if a round's audit ended with a discrepancy, even one that is only a warning.
    pub fn came_to_rest(&self) -> bool {
        self.reports.audit.as_ref().is_none_or(|report| !report.has_discrepancy)
    }

    /// Returns true if a finding only says that the run was small: it had fewer successes than a test
    /// needs, or did not use one of its modes. A run whose clients were hardly served is not small.
    pub fn is_only_about_size(&self, finding: &Finding) -> bool {
        let checks = [vacuity::TRAFFIC.name, vacuity::MODES.name];
        let is_about_size = finding.kind == Kind::Vacuous && checks.contains(&&*finding.check);
        let successes: u64 = self.after_load().values().map(|counts| counts.ok).sum();
        is_about_size && successes >= SERVED_MIN
    }

    /// Says why a required audit decided nothing: no part examined anything, or one ended without a
    /// result. Returns `None` if no audit was required, or if it passed or failed.
    pub fn undecided_audit(&self) -> Option<String> {
        let coverage = self.checks.iter().find(|coverage| coverage.check == audit::NAME);
        let is_required = coverage.is_some_and(|coverage| coverage.obliged.is_some());
        if !is_required {
            return None;
        }
        let findings = || self.findings.iter().filter(|finding| finding.check == audit::NAME);
        if findings().any(|finding| finding.severity.is_failure()) {
            return None;
        }
        let undecided = findings().find(|finding| finding.severity == Severity::Undecided);
        let undecided = undecided.map(|finding| &finding.sentence);
        let report = self.reports.audit.as_ref();
        let examined_something =
            report.is_some_and(|report| report.passed.values().any(|count| *count > 0));
        if examined_something {
            return undecided.cloned();
        }
        // No part examined anything, so give the most specific reason: the audit's own remark, or
        // else its finding, or else the excuse of a finding that was dismissed.
        let remark = report.and_then(|report| report.notes.first().or(report.warnings.first()));
        let mut excused = self.excused.iter().filter(|finding| finding.check == audit::NAME);
        let excuse = excused.find_map(|finding| finding.excuses.first());
        let why = remark.or(undecided).or(excuse.map(|excuse| &excuse.evidence));
        let why = why.map_or_default(|why| format!(": {why}"));
        Some(format!("no part of the audit passed or failed{why}"))
    }

    /// Names the faults that an observer injected instead of the nemesis, if any. Neither the
    /// plan's schedule nor the verdict's `faults` list them.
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

    /// Returns true if the run tested too little because its stores are too old for a requested
    /// option of the transaction protocol.
    pub fn needs_newer_release(&self) -> bool {
        let versions = &self.setup.versions;
        self.findings.iter().any(|finding| requests::needs_newer_release(finding, versions))
    }

    /// Returns the percentage of the time in which the least available region served, if that is
    /// below the percentage for the clients as a whole.
    pub fn worst_region_percent(&self) -> Option<u64> {
        let of_clients = self.workload.served?;
        let unserved_ms = self.nemesis.region_service.as_ref()?.unserved_ms;
        let served_ms = of_clients.demanded_ms.saturating_sub(unserved_ms);
        let percent = Served { served_ms, ..of_clients }.percent();
        (percent < of_clients.percent()).then_some(percent)
    }
}
