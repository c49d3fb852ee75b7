//! [`Found`]: one of the distinct bugs of a run, and which later failures count as the same.
//!
//! A bug is *excused* if it does not fail the run: it is in the tester's registry of known bugs, or
//! the user has *declared* it as a known issue. An *episode* is a short generated test case within
//! a run. Wrong data has a *cause*, which is decided if the run leaves only one mechanism for it.

use super::{Warning, crash_title};
use explain::{Cause, Explanation, Mechanism, bug::Lead};
use findings::{
    BugId, Finding, Kind, Leeway, Severity, Standing, Subject, migrate::IdentityForm, standing,
};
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
    /// The name of a known bug, or a symptom such as `isolation/lost-update`.
    pub identity: BugId,
    /// A short name for reports.
    pub title: String,
    /// What went wrong, in one line.
    pub reason: String,
    /// Why the example is a violation, if the finding has an explanation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub what: Option<String>,
    /// The likely cause, if the explanation reaches a conclusion.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// The lines of evidence from the run's summary. Empty if the bug is excused.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub example: Vec<String>,
    /// The facts from the explanation that are compared across the runs that showed this bug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lead: Option<Lead>,
    /// True if the bug is excused.
    pub known: bool,
    /// If a declared issue excuses the failure, the identity that it would have had otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub covers: Option<BugId>,
    /// Tells whether an earlier release stored `identity` in a less specific form.
    #[serde(default, rename = "vague", skip_serializing_if = "IdentityForm::is_current")]
    pub identity_form: IdentityForm,
    /// `None` if an earlier release stored only the title.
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
    /// Returns true if one of the user's known issues excuses it.
    pub(crate) fn is_declared(&self) -> bool {
        self.covers.is_some()
    }

    /// Returns the identity in the run's verdict, before the user's known issues were applied.
    pub(crate) fn undeclared_identity(&self) -> &BugId {
        self.covers.as_ref().unwrap_or(&self.identity)
    }

    /// Returns how its wrong data came about. Known bugs and other failures have no such cause.
    pub(crate) fn cause(&self) -> Option<&Cause> {
        self.lead.as_ref()?.cause.as_ref()
    }

    /// Returns its cause, if that is decided.
    pub(crate) fn mechanism(&self) -> Option<Mechanism> {
        self.cause()?.decided()
    }

    /// Returns true if a campaign lists both as one bug. An excused failure is listed separately.
    pub(crate) fn is_same_bug(&self, other: &Self) -> bool {
        self.identity == other.identity && self.known == other.known
    }

    /// Returns true if a later failure may be this bug: it has the same identity, or both are
    /// transaction anomalies, which only a reproducer can tell apart.
    pub(crate) fn is_like(&self, later: &Self) -> bool {
        self.has_identity_of(later) || self.identity.matches(&later.identity, &[Leeway::AnyAnomaly])
    }

    /// Returns a number that is higher if its run is more informative.
    pub(crate) fn detail(&self) -> usize {
        self.lead.as_ref().map_or(0, Lead::detail)
    }

    /// Returns true if a later failure has its identity.
    pub(crate) fn has_identity_of(&self, later: &Self) -> bool {
        let are_crashes = self.is_crash() && later.is_crash();
        let leeway: &[Leeway] = if are_crashes { &[Leeway::CrashInEpisode] } else { &[] };
        self.identity.matches(&later.identity, leeway)
            || self.identity_form.is_earlier_name(&self.identity, &later.identity)
    }

    /// Given a later failure of the same bug, returns true if it showed a different symptom.
    pub(crate) fn is_other_name(&self, later: &Self) -> bool {
        !self.has_identity_of(later) && later.covers.is_none()
    }

    /// Returns true if its identity is a crash's signature or a bug's name, and not only a kind.
    pub(crate) fn names_cause(&self) -> bool {
        self.known
            || self.identity.has_kind(Kind::Crash)
            || (self.is_crash() && self.identity.signature().is_some())
            || findings::known::named(self.identity.as_str()).is_some()
    }

    fn is_crash(&self) -> bool {
        self.severity == Some(Severity::Crash)
    }

    /// Returns the bugs among a run's findings, the worst first.
    pub(super) fn all(
        findings: &[Finding],
        judged: &Verdict,
        run: &RunDirectory,
        plan: Option<&Plan>,
    ) -> Vec<Self> {
        let command = |finding| plan.map_or_default(|plan| replay(finding, run, plan));
        let mut all: Vec<Self> = Vec::new();
        for finding in independent(findings).into_iter().filter(|finding| !Warning::is_one(finding))
        {
            let found = Self { command: command(finding), ..Self::of(finding, judged) };
            if !all.iter().any(|listed| listed.stands_for(&found)) {
                all.push(found);
            }
        }
        for explanation in judged.explained().iter() {
            let anomalies = findings::bugs(findings).filter(|finding| {
                let is_unnamed = finding.bug_name().is_none() && finding.kind != Kind::Episode;
                is_unnamed && explanation.findings.contains(&finding.identity)
            });
            if let Some(finding) = anomalies.min_by_key(|finding| finding.kind) {
                let found = Self::explained(finding, judged, Some(explanation));
                add_if_of_other_cause(&mut all, Self { command: command(finding), ..found });
            }
        }
        all.sort_by_key(|found| found.severity);
        all
    }

    /// Returns true if another failure of its run adds no bug.
    fn stands_for(&self, other: &Self) -> bool {
        match (self.mechanism(), other.mechanism()) {
            (Some(own), Some(others)) if !self.known && !other.known => own == others,
            _ => self.is_same_bug(other),
        }
    }

    /// Describes a finding, with its explanation from `judged` if there is one.
    pub(crate) fn of(finding: &Finding, judged: &Verdict) -> Self {
        Self::explained(finding, judged, judged.explanation_of(finding).as_ref())
    }

    fn explained(finding: &Finding, judged: &Verdict, explanation: Option<&Explanation>) -> Self {
        // One explanation can cover several transaction anomalies. Unless it has a title, its name
        // describes only the first, and must not be used for the others.
        let naming = explanation.filter(|explanation| {
            let is_about_this_alone =
                explanation.findings.len() == 1 && finding.check != judge::OPERATIONS;
            explanation.title().is_some() || is_about_this_alone
        });
        let of_crash = crash_title::of(finding);
        let title = finding.bug_name().or(of_crash.as_deref());
        let title = title.or(naming.map(|explanation| &*explanation.plain_name));
        let is_declared =
            finding.known.as_ref().is_some_and(|name| findings::known::named(name).is_none());
        let end_ns = judged.workload.ended_ns.unwrap_or_default();
        let conclusion = explanation.map(|explanation| explanation.conclusion.clone());
        let mut lead = explanation.map(Lead::of).or_else(|| lead_of_episode(finding, judged));
        // The name of a bug in the registry says more than a mechanism.
        if let Some(lead) = &mut lead
            && BugId::undeclared(finding) != BugId::symptom(finding)
        {
            lead.cause = None;
        }
        Self {
            identity: BugId::of(finding),
            identity_form: IdentityForm::default(),
            title: title.unwrap_or(&finding.name).into(),
            example: example_lines(finding, judged, explanation),
            lead,
            what: explanation.map(|explanation| explanation.standalone().to_owned()),
            why: conclusion.filter(|conclusion| !conclusion.is_empty()),
            reason: match explanation {
                Some(explanation) if explanation.key.is_some() => explanation.in_one_line(),
                _ => finding.sentence.clone(),
            },
            known: finding.known.is_some(),
            covers: is_declared.then(|| BugId::undeclared(finding)),
            severity: Some(finding.severity),
            command: String::new(),
            before_end: Duration::from_nanos(
                end_ns.saturating_sub(finding.at_ns.unwrap_or(end_ns)),
            ),
        }
    }
}

/// Lists an anomaly if its cause shows that it is not a symptom of a listed one.
fn add_if_of_other_cause(all: &mut Vec<Found>, anomaly: Found) {
    let Some(cause) = anomaly.cause().filter(|cause| **cause != Cause::UNKNOWN) else { return };
    let unexcused = all.iter_mut().filter(|listed| !listed.known);
    for listed in unexcused.filter_map(|listed| listed.lead.as_mut()?.cause.as_mut()) {
        let is_only_evidence = *listed == Cause::UNKNOWN && cause.decided().is_some();
        if is_only_evidence || listed.excludes(cause) {
            continue;
        }
        if cause.decided().is_some() {
            listed.clone_from(cause);
        }
        return;
    }
    all.push(anomaly);
}

/// Returns the lead for an episode's finding. A crash in an episode is also reported for the whole
/// run, and that explanation supplies the component if the episode's lacks it.
fn lead_of_episode(finding: &Finding, judged: &Verdict) -> Option<Lead> {
    let explained = judged.explained();
    let explanation_of =
        |identity: &str| explained.iter().find(|own| own.findings.contains(identity));
    let mut lead = Lead::of(explanation_of(&finding.identity)?);
    lead.cause = judged.cause_of(finding);
    if let Some(signature) = finding.detail()
        && let Some(crash) = explanation_of(&format!("{}/{signature}", Kind::Crash.id()))
    {
        lead.component = lead.component.or(crash.component);
    }
    Some(lead)
}

fn example_lines(
    finding: &Finding,
    judged: &Verdict,
    explanation: Option<&Explanation>,
) -> Vec<String> {
    let form = report::Form { width: 100, colour: false };
    let mut episodes = judged.reports.interleavings.iter().flat_map(|search| &search.findings);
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

/// Returns the findings that count as separate bugs whatever their causes, the worst first.
///
/// Each episode, crash and known bug counts. Other anomalies in one history usually share a cause,
/// so only the worst counts; diverged replicas rank high because they explain wrong reads. If no
/// new bug explains why the run failed, another finding is added, such as a dead cluster.
fn independent(findings: &[Finding]) -> Vec<&Finding> {
    let mut all: Vec<&Finding> = findings::bugs(findings).collect();
    let is_failure_unexplained = standing(findings) == Standing::Failed
        && !all.iter().any(|finding| finding.is_new_failure());
    if is_failure_unexplained {
        all.extend(
            findings
                .iter()
                .find(|finding| finding.is_new_failure() || finding.kind == Kind::Unhealthy),
        );
    }
    all.sort_by_key(|finding| {
        (
            finding.severity,
            finding.kind != Kind::Episode,
            finding.kind != Kind::ReplicaDivergence,
            finding.kind,
        )
    });
    let mut has_other_anomaly = false;
    all.retain(|finding| {
        if finding.bug_name().is_some() || matches!(finding.kind, Kind::Episode | Kind::Crash) {
            return true;
        }
        let is_worst = !has_other_anomaly;
        has_other_anomaly = true;
        is_worst
    });
    all
}

/// Returns the command that reproduces a finding. A whole run on real processes is not
/// deterministic, so it is repeated ten times.
fn replay(finding: &Finding, run: &RunDirectory, plan: &Plan) -> String {
    let words = match finding.subject {
        Some(Subject::Episode(number)) => plan.named_again(&run.episode(number)),
        _ if plan.config.target.capabilities().virtual_time => plan.named_again(run.path()),
        _ => format!("{} --times 10", plan.named_again(run.path())),
    };
    format!("jepsen-tikv replay {words}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use Mechanism::{AfterMerge, AfterSnapshot, WriteDuringSplit};

    /// Returns the causes of the bugs of a run with diverged replicas and an older value.
    fn causes(of_replicas: &Cause, of_read: &Cause) -> Vec<Cause> {
        let mut judged = Verdict::of_nothing("");
        judged.findings.clear();
        for (kind, cause) in [(Kind::ReplicaDivergence, of_replicas), (Kind::OldValue, of_read)] {
            judged.findings.push(Finding::new(kind, "", ""));
            judged.explanations.push(Explanation {
                findings: [kind.id()].into(),
                cause: Some(cause.clone()),
                ..Explanation::default()
            });
        }
        let all = Found::all(&judged.findings, &judged, &RunDirectory::at("run".into()), None);
        all.iter().filter_map(Found::cause).cloned().collect()
    }

    #[test]
    fn a_second_anomaly_is_a_second_bug_only_if_its_cause_says_so() {
        let snapshot = &Cause::Decided(AfterSnapshot);
        let split = &Cause::Decided(WriteDuringSplit);
        let either = &Cause::Undecided([AfterSnapshot, AfterMerge].into());
        let unknown = &Cause::UNKNOWN;
        for (of_replicas, of_read, expected) in [
            (snapshot, split, vec![snapshot, split]),
            (split, either, vec![split, either]),
            (unknown, split, vec![unknown, split]),
            (snapshot, snapshot, vec![snapshot]),
            (snapshot, either, vec![snapshot]),
            (either, snapshot, vec![snapshot]),
            (snapshot, unknown, vec![snapshot]),
            (unknown, either, vec![unknown]),
        ] {
            assert_eq!(Vec::from_iter(&causes(of_replicas, of_read)), expected);
        }
    }
}
