//! The distinct bugs of one run.

use super::Warning;
use findings::{Finding, Kind, Severity, Standing, Subject, standing};
use judge::Verdict;
use plan::Plan;
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// One bug that a run showed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// Equal for the same bug across runs.
    pub identity: String,
    pub title: String,
    pub reason: String,
    /// The parts of that: why its example is wrong, and where the evidence points.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub what: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// True if it is excused.
    pub known: bool,
    /// Earlier releases did not store it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub severity: Option<Severity>,
    /// The command that shows it again.
    #[serde(skip)]
    pub command: String,
    /// The time from its appearance to the end of its run.
    #[serde(skip)]
    pub before_end: Duration,
}

impl Found {
    /// Returns the bug of a failed run from a release that stored none.
    pub fn unnamed(label: &str, title: &str, reason: &str) -> Self {
        Self {
            identity: label.into(),
            title: title.into(),
            reason: reason.into(),
            ..Self::default()
        }
    }

    pub fn is_same_bug(&self, other: &Self) -> bool {
        self.identity == other.identity && self.known == other.known
    }

    /// Returns the bugs among a run's findings, the worst first.
    pub(super) fn all(
        findings: &[Finding],
        judged: &Verdict,
        (run, plan): (&RunDirectory, Option<&Plan>),
    ) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for finding in independent(findings).into_iter().filter(|it| !Warning::is_one(it)) {
            let command = plan.map(|plan| replay(finding, run, plan)).unwrap_or_default();
            let found = Self { command, ..Self::of(finding, judged) };
            if !all.iter().any(|it| it.is_same_bug(&found)) {
                all.push(found);
            }
        }
        all
    }

    fn of(finding: &Finding, judged: &Verdict) -> Self {
        let (name, example) = (registered_name(finding), judged.explanation_of(finding));
        // The anomalies of transactions are one failure, and their first is no name for the others.
        let named = example.as_ref().filter(|it| {
            it.title().is_some() || it.findings.len() == 1 && finding.check != judge::OPERATIONS
        });
        let title = name.cloned().or_else(|| Some(named?.plain_name.clone()));
        let end_ns = judged.ended_ns.unwrap_or_default();
        Self {
            identity: name.unwrap_or(&finding.identity).clone(),
            title: title.unwrap_or_else(|| finding.name.clone()),
            what: example.as_ref().map(|it| it.sentence.clone()),
            why: example.as_ref().map(|it| it.conclusion.clone()).filter(|it| !it.is_empty()),
            reason: example
                .filter(|it| it.key.is_some())
                .map_or_else(|| finding.sentence.clone(), |it| it.in_one_line()),
            known: finding.known.is_some(),
            severity: Some(finding.severity),
            command: String::new(),
            before_end: Duration::from_nanos(
                end_ns.saturating_sub(finding.at_ns.unwrap_or(end_ns)),
            ),
        }
    }
}

fn registered_name(finding: &Finding) -> Option<&String> {
    finding.known.as_ref().or(finding.cause.as_ref())
}

/// The anomalies of one history usually have one cause, so the worst stands for them all. Episodes,
/// crashes and registered bugs stand for themselves. If anything else fails the run, such as a dead
/// cluster, it counts too.
fn independent(findings: &[Finding]) -> Vec<&Finding> {
    let mut all: Vec<&Finding> = findings::bugs(findings).collect();
    if standing(findings) == Standing::Failed && !all.iter().any(|it| it.is_new_failure()) {
        all.extend(findings.iter().find(|it| it.is_new_failure() || it.kind == Kind::Unhealthy));
    }
    all.sort_by_key(|it| (it.severity, it.kind != Kind::Episode, it.kind));
    let mut is_first = true;
    all.retain(|it| {
        registered_name(it).is_some()
            || matches!(it.kind, Kind::Episode | Kind::Crash)
            || std::mem::take(&mut is_first)
    });
    all
}

fn replay(finding: &Finding, run: &RunDirectory, plan: &Plan) -> String {
    let words = match finding.subject {
        Some(Subject::Episode(number)) => plan.named_again(&run.episode(number)),
        _ if plan.config.target.capabilities().virtual_time => plan.named_again(run.path()),
        _ => format!("{} --times 10", plan.named_again(run.path())),
    };
    format!("jepsen-tikv replay {words}")
}
