//! The findings of scheduled interleavings, and the totals of their search.
//!
//! The history has a nemesis event `episode-failed` for each finding, with its trace, and one event
//! `episodes-run` at the end. Each trace is checked again here. Raw sequences have
//! `sequence-failed` for their findings.

use crate::{
    checks::check::{Check, Facts, Outcome, announced, missing, vacuous},
    excuses::{Claim, Premise},
    measurements::traffic::Window,
    records::events,
    verdict::Interleavings,
};
use episodes::{Finding, FindingReport, Severity, Totals, admin::AdminFinding, raw::RawFinding};
use findings::{Kind, Requested, Status, Subject, Topic};
use histories::{EventRef, Header, What, WhatRef};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// The header field that marks a history of interleavings.
pub const HEADER_FIELD: &str = "interleave";
const FAILED: &str = "episode-failed";
const RAW_FAILED: &str = "sequence-failed";
pub(crate) const ADMIN_FAILED: &str = "admin-failed";
const RUN: &str = "episodes-run";
/// Earlier releases counted an episode whose region change never happened as abandoned, with this
/// reason.
const NO_REGION_CHANGE: &str = "PD did not change the region";
/// The name of the check.
pub(crate) const INTERLEAVINGS: &str = "interleavings";
/// Its name for raw sequences, and the header field that marks their history.
pub const RAW_SEQUENCES: &str = "raw-sequences";
/// The same for administration.
pub const ADMIN_SEARCH: &str = "workload-admin";

/// The events that record a finding.
pub fn finding_events(finding: &Finding) -> [What; 2] {
    events(FAILED, finding)
}

/// The events that record a finding of raw sequences.
pub fn raw_finding_events(finding: &RawFinding) -> [What; 2] {
    events(RAW_FAILED, finding)
}

/// Returns true for a history that has the totals of its episodes instead of operations.
pub(crate) fn lacks_operations(header: &Header) -> bool {
    is_raw(header) || header.fields.contains_key(ADMIN_SEARCH)
}

fn is_raw(header: &Header) -> bool {
    header.fields.contains_key(HEADER_FIELD) && header.fields.contains_key(RAW_SEQUENCES)
}

/// The events that end a run of episodes.
pub fn totals_events(totals: &Totals) -> [What; 2] {
    events(RUN, totals)
}

/// Collects the events of interleavings.
#[derive(Debug, Clone, Default)]
pub(crate) struct InterleavingFinder {
    is_expected: bool,
    name: &'static str,
    totals: Option<Totals>,
    findings: BTreeMap<u32, Vec<FindingReport>>,
    /// When each of them was last recorded.
    recorded_ns: BTreeMap<u32, u64>,
}

impl InterleavingFinder {
    pub(crate) fn of(header: &Header) -> Self {
        let is_admin = header.fields.contains_key(ADMIN_SEARCH);
        let of_keys = if is_raw(header) { RAW_SEQUENCES } else { INTERLEAVINGS };
        Self {
            is_expected: is_admin || header.fields.contains_key(HEADER_FIELD),
            name: if is_admin { ADMIN_SEARCH } else { of_keys },
            ..Self::default()
        }
    }
}

impl Check for InterleavingFinder {
    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        [HEADER_FIELD, ADMIN_SEARCH]
            .iter()
            .find_map(|it| announced(header, it, "the end of every episode"))
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn restarts_stores(&self) -> bool {
        self.is_expected
    }

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        self.is_expected.then(|| Box::new(self.clone()) as _)
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        let (true, WhatRef::FaultComplete(it)) = (self.is_expected, event.what) else {
            return Ok(());
        };
        let malformed = |why: String| format!("event {}: {}: {why}", event.index, it.step.name());
        match it.step.name() {
            RUN => {
                self.totals =
                    Some(Totals::deserialize(it.value()).map_err(|it| malformed(it.to_string()))?);
            }
            FAILED => {
                let finding =
                    Finding::deserialize(it.value()).map_err(|it| malformed(it.to_string()))?;
                self.findings.insert(finding.number(), finding.reports().map_err(malformed)?);
                self.recorded_ns.insert(finding.number(), event.time_ns);
            }
            RAW_FAILED => {
                let finding =
                    RawFinding::deserialize(it.value()).map_err(|it| malformed(it.to_string()))?;
                self.findings.insert(finding.number(), finding.reports().map_err(malformed)?);
                self.recorded_ns.insert(finding.number(), event.time_ns);
            }
            ADMIN_FAILED => {
                let finding = AdminFinding::deserialize(it.value())
                    .map_err(|it| malformed(it.to_string()))?;
                self.findings
                    .insert(finding.number, Vec::from_iter(finding.report().map_err(malformed)?));
                self.recorded_ns.insert(finding.number, event.time_ns);
            }
            _ => {}
        }
        Ok(())
    }

    fn finish(self: Box<Self>, _: &Facts<'_>) -> Outcome {
        if !self.is_expected {
            return Outcome::default();
        }
        let reports = distinct(self.findings.into_values());
        let claim = |report: &FindingReport| {
            // Its trace is from some time between its first episode and the end of its shrinking.
            let first_ns = report.first_after_ms.saturating_mul(1_000_000);
            let end_ns = self.recorded_ns.get(&report.number).copied().unwrap_or(u64::MAX);
            let begin_ns = first_ns.min(end_ns).saturating_sub(Premise::WAIT_NS_MAX);
            let is_stall = report.severity == Severity::LostProgress;
            Claim::new(
                finding(report),
                is_stall.then_some(Premise::Awake(Window { begin_ns, end_ns })),
            )
        };
        let found = reports.iter().map(claim).chain(gap(self.totals.as_ref()).map(Claim::from));
        let totals = self.totals.clone().unwrap_or_default();
        let mut outcome = Outcome::claiming(found).covering("episodes", totals.episodes);
        outcome.results.extend(totals.used_paths().map(|path| path_result(path, &reports)));
        outcome.reporting(|verdict| {
            verdict.interleavings = Some(Interleavings { totals, findings: reports });
        })
    }
}

/// Returns the first report of each recorded finding, and those of its others that no finding
/// stands for.
fn distinct(recorded: impl Iterator<Item = Vec<FindingReport>>) -> Vec<FindingReport> {
    let (mut reports, mut others) = (Vec::new(), Vec::new());
    for mut of_trace in recorded.map(Vec::into_iter) {
        reports.extend(of_trace.next());
        others.extend(of_trace);
    }
    let mut seen: BTreeSet<String> = reports.iter().map(|it| finding(it).identity).collect();
    reports.extend(others.into_iter().filter(|it| seen.insert(finding(it).identity)));
    reports
}

/// The registry decides later whether its cause excuses it on this version.
pub(crate) fn finding(report: &FindingReport) -> findings::Finding {
    let crash = report.crash.as_deref().map(findings::signature::of_quote);
    let mut finding = findings::Finding::new(Kind::Episode, &report.symptom, &report.sentence)
        .distinguished_by(report.known.as_ref().or(crash.as_ref()).unwrap_or(&report.symptom))
        .about(Some(Subject::Episode(report.number)))
        .at(Some(report.first_after_ms.saturating_mul(1_000_000)))
        .shown_by(report.crash.iter().cloned().collect());
    (finding.severity, finding.cause) = (severity(report.severity), report.known.clone());
    finding
}

pub(crate) fn severity(of_episode: Severity) -> findings::Severity {
    match of_episode {
        Severity::Crash => findings::Severity::Crash,
        Severity::LostProgress => findings::Severity::Stall,
        Severity::Leak => findings::Severity::Leak,
        Severity::WrongData => findings::Severity::WrongData,
    }
}

fn path_result((path, figure): (&str, String), reports: &[FindingReport]) -> Requested {
    let (result, detail) = match reports.iter().find(|it| it.read_path.as_deref() == Some(path)) {
        Some(report) => (Status::Failed, format!("{} in {figure}", report.symptom)),
        None => (Status::Passed, figure),
    };
    Requested::new(Topic::ReadPath, path, result, detail)
}

/// Returns the reason why the episodes do not show enough.
fn gap(totals: Option<&Totals>) -> Option<findings::Finding> {
    let Some(totals @ Totals { episodes, incomplete, trouble, stopped_by, .. }) = totals else {
        return Some(missing("the run of episodes did not end"));
    };
    let why = trouble.as_ref().map_or_default(|why| format!(": {why}"));
    let were = if *episodes == 1 { "episode was" } else { "episodes were" };
    let counts = format!("{episodes} {were} checked, and {incomplete} did not end{why}");
    let dropped = totals.abandoned_because.as_ref().filter(|it| it.starts_with(NO_REGION_CHANGE));
    match stopped_by {
        Some(why) => Some(missing(format!("the run of episodes stopped early: {why}"))),
        None if *incomplete > 0 => Some(missing(counts)),
        None if dropped.is_some() => dropped.map(missing),
        None if *episodes == 0 => Some(vacuous("no episode was checked")),
        None => totals.unused_paths.first().map(|path| {
            vacuous(format!("the read path {path} never took effect; try a longer --time"))
        }),
    }
}
