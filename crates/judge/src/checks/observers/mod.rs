//! The results of observers beside the clients, such as the proxy of Raft messages.
//!
//! An observer that the history's header announces ends with one nemesis event of its name, whose
//! value is an [`ObserverReport`]. Without that event the run is unknown at best.

mod read_paths;
#[cfg(test)]
mod tests;

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing, stall, vacuous, violation},
        claim::{Claim, Premise},
        facts::Facts,
    },
    coverage::add_counts,
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{
    Header, MalformedRecord, Promise, Record,
    migrate::PathResults,
    records::observers::{
        ObserverFindingKind, ObserverReport, RAFT_FAULTS, READ_PATHS, RaftFaultsReport,
        ReadPathsReport,
    },
};
use findings::Kind;
use histories::{Attempt, EventRef};

/// Returns the findings and counts of a report. `recorded_ns` is the time of the report, and `awake` says when
/// the tester had to run to see a stall with some time.
pub(crate) fn outcome(
    report: &ObserverReport,
    recorded_ns: u64,
    awake: impl Fn(Option<u64>) -> Premise,
) -> Outcome {
    let claims = report.findings.iter().filter_map(|it| {
        let (name, sentence) = (&it.name, it.sentence.clone());
        let no_exit = it
            .at_ns
            .map_or(Premise::NoExitBefore { recorded_ns }, |at_ns| Premise::ServersUp { at_ns });
        let (mut finding, premises) = match it.kind {
            ObserverFindingKind::Context => return None,
            ObserverFindingKind::Stall => {
                (stall(Kind::Stall, name, sentence), vec![no_exit, awake(it.at_ns)])
            }
            ObserverFindingKind::Violation => (violation(name, sentence), Vec::new()),
        };
        finding.cause.clone_from(&it.cause);
        Some(Claim::new(finding.at(it.at_ns).shown_by(it.evidence.clone()), premises))
    });
    Outcome { covered: report.counts.clone(), ..Outcome::claiming(claims) }
}

impl Report for ObserverReport {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        let Self { counts, findings, vacuous, paths } = next;
        add_counts(&mut self.counts, counts);
        self.findings.extend_from_slice(findings);
        if self.vacuous.is_none() {
            self.vacuous.clone_from(vacuous);
        }
        self.paths.extend(paths.clone());
    }
}

/// Finds the report of an observer.
#[derive(Debug)]
pub(crate) struct ReportFinder {
    name: &'static str,
    promise: Promise,
    read: fn(EventRef<'_>) -> Result<Option<ObserverReport>, MalformedRecord>,
    /// The report as a noun phrase, and what its absence means.
    words: [&'static str; 2],
    is_expected: bool,
    /// The report, with its time.
    report: Option<(ObserverReport, u64)>,
    reads: Option<PathResults>,
}

impl ReportFinder {
    pub(crate) fn of_raft_faults(header: &Header) -> Self {
        Self {
            name: RAFT_FAULTS,
            promise: RaftFaultsReport::PROMISE,
            read: |event| Ok(evidence::read(event)?.map(|RaftFaultsReport(report)| report)),
            words: ["the report of the Raft proxy", "the episodes of Raft faults did not end"],
            is_expected: header.promises(RaftFaultsReport::PROMISE),
            report: None,
            reads: None,
        }
    }

    pub(crate) fn of_read_paths(header: &Header) -> Self {
        Self {
            name: READ_PATHS,
            promise: ReadPathsReport::PROMISE,
            read: |event| Ok(evidence::read(event)?.map(|ReadPathsReport(report)| report)),
            words: ["the report of the read paths", "the clients of --read-paths did not end"],
            is_expected: header.promises(ReadPathsReport::PROMISE),
            report: None,
            reads: Some(PathResults::default()),
        }
    }
}

impl EventReader for ReportFinder {
    fn reads_operations(&self) -> bool {
        self.reads.is_some()
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        self.reads.iter_mut().for_each(|it| it.observe(event));
        if let Some(report) = (self.read)(event)? {
            self.report = Some((report, event.time_ns));
        }
        Ok(())
    }
}

impl Check for ReportFinder {
    type Report = Option<ObserverReport>;

    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, self.promise, self.words[0])
    }

    fn restarts_stores(&self) -> bool {
        self.is_expected && self.name == RAFT_FAULTS
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(Self { report: None, reads: None, ..*self }))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        if !self.is_expected && self.report.is_none() {
            return Outcome::default();
        }
        let Some((report, recorded_ns)) = self.report else {
            let why = self.words[1];
            let report = ObserverReport { vacuous: Some(why.into()), ..ObserverReport::default() };
            return Outcome::of([missing(why)]).with_report(Some(report));
        };
        let mut outcome = outcome(&report, recorded_ns, |at_ns| {
            Premise::waited(Premise::WAIT_NS_MAX, at_ns.unwrap_or(recorded_ns))
        });
        match self.reads {
            Some(reads) => read_paths::check(&reads, (&report, recorded_ns), facts, &mut outcome),
            None => outcome.findings.extend(report.vacuous.iter().map(vacuous)),
        }
        outcome.with_report(Some(report))
    }
}
