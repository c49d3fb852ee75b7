//! The distinct bugs of one run.

use super::Warning;
use explain::bug::Lead;
use findings::{Finding, Kind, Severity, Standing, Subject, standing};
use judge::Verdict;
use plan::Plan;
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The most lines of an example that are kept.
const EXAMPLE_LINES_MAX: usize = 60;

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
    /// Its evidence as the run's summary lays it out, unless it is excused.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub example: Vec<String>,
    /// What is compared with the bug's other runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lead: Option<Lead>,
    /// True if it is excused.
    pub known: bool,
    /// The identity of the failure that a user's known issue excuses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub covers: Option<String>,
    /// True for a crash whose identity an earlier release has made, from less of its path.
    #[serde(default, rename = "vague", skip_serializing_if = "std::ops::Not::not")]
    pub is_vague: bool,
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
    pub(crate) fn unnamed(label: &str, title: &str, reason: &str) -> Self {
        Self {
            identity: label.into(),
            title: title.into(),
            reason: reason.into(),
            ..Self::default()
        }
    }

    /// Returns true if one of the user's known issues excuses it.
    pub(crate) fn is_declared(&self) -> bool {
        self.covers.is_some()
    }

    /// Returns the identity that it has in its run's verdict, which knows no declarations.
    pub(crate) fn undeclared_identity(&self) -> &str {
        self.covers.as_ref().unwrap_or(&self.identity)
    }

    pub(crate) fn is_same_bug(&self, other: &Self) -> bool {
        self.identity == other.identity && self.known == other.known
    }

    /// Returns true if nothing but a reproducer could tell a later failure from it.
    pub(crate) fn is_like(&self, later: &Self) -> bool {
        self.has_identity_of(later) || self.is_anomaly() && later.is_anomaly()
    }

    /// Returns a number that is higher if its run is more informative.
    pub(crate) fn detail(&self) -> usize {
        self.lead.as_ref().map_or(0, Lead::detail)
    }

    /// Returns true if a later failure has its identity.
    pub(crate) fn has_identity_of(&self, later: &Self) -> bool {
        self.identity == later.identity
            || self.signature().is_some() && self.signature() == later.signature()
            || self.is_vague && findings::migrate::is_same_crash(&self.identity, &later.identity)
    }

    /// Returns true if a later failure of the same bug is only another symptom of it.
    pub(crate) fn is_other_name(&self, later: &Self) -> bool {
        !self.has_identity_of(later) && later.covers.is_none()
    }

    /// Returns true if its identity is a crash's signature or a bug's name, and not only a kind.
    pub(crate) fn names_cause(&self) -> bool {
        self.known
            || self.has_kind(Kind::Crash)
            || self.signature().is_some()
            || findings::known::named(&self.identity).is_some()
    }

    /// Returns the signature of a crash, which is the same in an episode and in any other run.
    fn signature(&self) -> Option<&str> {
        let is_crash = self.severity == Some(Severity::Crash)
            && (self.has_kind(Kind::Crash) || self.has_kind(Kind::Episode));
        let (_, signature) = self.identity.split_once('/')?;
        is_crash.then_some(signature)
    }

    /// Returns true for an anomaly of transactions. One bug gives several of those.
    pub(crate) fn is_anomaly(&self) -> bool {
        self.has_kind(Kind::Isolation)
    }

    pub(crate) fn has_kind(&self, kind: Kind) -> bool {
        self.identity.split('/').next() == Some(&kind.id())
    }

    /// Returns the bugs among a run's findings, the worst first.
    pub(super) fn all(
        findings: &[Finding],
        judged: &Verdict,
        (run, plan): (&RunDirectory, Option<&Plan>),
    ) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for finding in independent(findings).into_iter().filter(|it| !Warning::is_one(it)) {
            let command = plan.map_or_default(|plan| replay(finding, run, plan));
            let found = Self { command, ..Self::of(finding, judged) };
            if !all.iter().any(|it| it.is_same_bug(&found)) {
                all.push(found);
            }
        }
        all
    }

    pub(crate) fn of(finding: &Finding, judged: &Verdict) -> Self {
        let (name, example) = (registered_name(finding), judged.explanation_of(finding));
        // The anomalies of transactions are one failure, and their first is no name for the others.
        let named = example.as_ref().filter(|it| {
            it.title().is_some() || it.findings.len() == 1 && finding.check != judge::OPERATIONS
        });
        let title = name.cloned().or_else(|| Some(named?.plain_name.clone()));
        let is_declared =
            finding.known.as_ref().is_some_and(|name| findings::known::named(name).is_none());
        let end_ns = judged.ended_ns.unwrap_or_default();
        let lead = example.as_ref().map(Lead::of).or_else(|| lead_of_episode(finding, judged));
        Self {
            identity: name.unwrap_or(&finding.identity).clone(),
            title: title.unwrap_or_else(|| finding.name.clone()),
            example: example_lines(finding, judged, example.as_ref()),
            lead,
            what: example.as_ref().map(|it| it.standalone().to_owned()),
            why: example.as_ref().map(|it| it.conclusion.clone()).filter(|it| !it.is_empty()),
            reason: example
                .filter(|it| it.key.is_some())
                .map_or_else(|| finding.sentence.clone(), |it| it.in_one_line()),
            known: finding.known.is_some(),
            covers: is_declared
                .then(|| finding.cause.as_ref().unwrap_or(&finding.identity).clone()),
            is_vague: false,
            severity: Some(finding.severity),
            command: String::new(),
            before_end: Duration::from_nanos(
                end_ns.saturating_sub(finding.at_ns.unwrap_or(end_ns)),
            ),
        }
    }
}

/// The crash of an episode is also a crash of its run, whose explanation knows the source file.
fn lead_of_episode(finding: &Finding, judged: &Verdict) -> Option<Lead> {
    let explained = judged.explained();
    let with = |identity: &str| explained.iter().find(|own| own.findings.contains(identity));
    let mut lead = Lead::of(with(&finding.identity)?);
    if let Some(signature) = finding.detail()
        && let Some(crash) = with(&format!("{}/{signature}", Kind::Crash.id()))
    {
        lead.component = lead.component.or(crash.component);
    }
    Some(lead)
}

fn example_lines(
    finding: &Finding,
    judged: &Verdict,
    explanation: Option<&explain::Explanation>,
) -> Vec<String> {
    let form = report::Form { width: 100, colour: false };
    let mut episodes = judged.interleavings.iter().flat_map(|search| &search.findings);
    let episode = episodes.find(|own| finding.subject == Some(Subject::Episode(own.number)));
    let mut lines = match (episode, explanation) {
        _ if finding.known.is_some() => Vec::new(),
        (Some(episode), _) => report::finding_lines(episode, form),
        (None, Some(explanation)) => report::example_lines(judged, explanation, form),
        (None, None) => Vec::new(),
    };
    if lines.len() > EXAMPLE_LINES_MAX {
        lines.splice(EXAMPLE_LINES_MAX.., ["…".to_owned()]);
    }
    lines
}

fn registered_name(finding: &Finding) -> Option<&String> {
    finding.known.as_ref().or(finding.cause.as_ref())
}

/// The anomalies of one history usually have one cause, so the worst stands for them all.
/// Diverged replicas come first, because they explain wrong reads. Episodes,
/// crashes and registered bugs stand for themselves. If anything else fails the run, such as a dead
/// cluster, it counts too.
fn independent(findings: &[Finding]) -> Vec<&Finding> {
    let mut all: Vec<&Finding> = findings::bugs(findings).collect();
    if standing(findings) == Standing::Failed && !all.iter().any(|it| it.is_new_failure()) {
        all.extend(findings.iter().find(|it| it.is_new_failure() || it.kind == Kind::Unhealthy));
    }
    all.sort_by_key(|it| {
        (it.severity, it.kind != Kind::Episode, it.kind != Kind::ReplicaDivergence, it.kind)
    });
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
