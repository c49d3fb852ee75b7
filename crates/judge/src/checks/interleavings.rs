//! The findings of scheduled interleavings, and the totals of their search.
//!
//! The history has a nemesis event `episode-failed` for each finding, with its trace, and one event
//! `episodes-run` at the end. Each trace is checked again here. Raw sequences have
//! `sequence-failed` for their findings.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing, vacuous},
        claim::{Claim, Premise},
        facts::Facts,
        search_report::Interleavings,
    },
    measurements::traffic::Window,
    reading::EventReader,
};
use episodes::{Finding, FindingReport, Severity, Totals, admin::AdminFinding, raw::RawFinding};
use evidence::{Header, MalformedRecord, Promise, records::searches::SearchEnded};
use findings::{Kind, Requested, Status, Subject, Topic};
use histories::{Attempt, EventRef};
use std::collections::{BTreeMap, BTreeSet};

/// The name of the check.
pub(crate) const INTERLEAVINGS: &str = "interleavings";
/// Its name for raw sequences.
pub const RAW_SEQUENCES: &str = Promise::RAW_SEQUENCES.name();
/// Its name for administration.
pub const ADMIN_SEARCH: &str = Promise::ADMIN_SEARCH.name();

/// Collects the events of interleavings.
#[derive(Debug, Clone, Default)]
pub(crate) struct InterleavingFinder {
    is_expected: bool,
    name: &'static str,
    ended: Option<SearchEnded>,
    findings: BTreeMap<u32, Vec<FindingReport>>,
    /// When each of them was last recorded.
    recorded_ns: BTreeMap<u32, u64>,
}

impl InterleavingFinder {
    pub(crate) fn of(header: &Header) -> Self {
        let is_admin = header.promises(Promise::ADMIN_SEARCH);
        let of_keys = if header.is_of_raw_sequences() { RAW_SEQUENCES } else { INTERLEAVINGS };
        Self {
            is_expected: is_admin || header.promises(Promise::EPISODES),
            name: if is_admin { ADMIN_SEARCH } else { of_keys },
            ..Self::default()
        }
    }

    fn read(&mut self, event: EventRef<'_>) -> Result<(), MalformedRecord> {
        let (number, reports) = if let Some(found) = evidence::read::<Finding>(event)? {
            let reports = found.reports();
            (found.number(), reports.map_err(|why| MalformedRecord::new::<Finding>(event, why))?)
        } else if let Some(found) = evidence::read::<RawFinding>(event)? {
            let reports = found.reports();
            (found.number(), reports.map_err(|why| MalformedRecord::new::<RawFinding>(event, why))?)
        } else if let Some(found) = evidence::read::<AdminFinding>(event)? {
            let reports = found.report().map(Vec::from_iter);
            (found.number, reports.map_err(|why| MalformedRecord::new::<AdminFinding>(event, why))?)
        } else {
            if let Some(ended) = evidence::read(event)? {
                self.ended = Some(ended);
            }
            return Ok(());
        };
        self.findings.insert(number, reports);
        self.recorded_ns.insert(number, event.time_ns);
        Ok(())
    }
}

impl EventReader for InterleavingFinder {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if self.is_expected { self.read(event) } else { Ok(()) }
    }
}

impl Check for InterleavingFinder {
    type Report = Option<Interleavings>;

    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        [Promise::EPISODES, Promise::ADMIN_SEARCH]
            .into_iter()
            .find_map(|promise| announced(header, promise, "the end of every episode"))
    }

    fn restarts_stores(&self) -> bool {
        self.is_expected
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        self.is_expected.then(|| SoFar::Copy(self.clone()))
    }

    fn finish(self, _: &Facts<'_>) -> Outcome<Self::Report> {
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
        let found = reports.iter().map(claim).chain(gap(self.ended.as_ref()).map(Claim::from));
        let totals = self.ended.clone().unwrap_or_default().totals;
        let mut outcome = Outcome::claiming(found).covering("episodes", totals.episodes);
        outcome.goals.extend(totals.used_paths().map(|path| path_result(path, &reports)));
        outcome.with_report(Some(Interleavings { totals, findings: reports }))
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
fn gap(ended: Option<&SearchEnded>) -> Option<findings::Finding> {
    let Some(SearchEnded { totals, unchecked_because }) = ended else {
        return Some(missing("the run of episodes did not end"));
    };
    let Totals { episodes, incomplete, trouble, stopped_by, .. } = totals;
    let why = trouble.as_ref().map_or_default(|why| format!(": {why}"));
    let were = if *episodes == 1 { "episode was" } else { "episodes were" };
    let counts = format!("{episodes} {were} checked, and {incomplete} did not end{why}");
    match stopped_by {
        Some(why) => Some(missing(format!("the run of episodes stopped early: {why}"))),
        None if *incomplete > 0 => Some(missing(counts)),
        None if unchecked_because.is_some() => unchecked_because.as_ref().map(missing),
        None if *episodes == 0 => Some(vacuous("no episode was checked")),
        None => totals.unused_paths.first().map(|path| {
            vacuous(format!("the read path {path} never took effect; try a longer --time"))
        }),
    }
}
