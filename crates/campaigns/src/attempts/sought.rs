//! [`Sought`]: a failure that a campaign such as `shrink` or `bisect` tries to reproduce.
//!
//! It is built from the verdict of the run that failed. Each later run is an [`Attempt`]:
//! [`Sought::aim`] makes its plan end as early as this failure allows, and [`Sought::answer`] decides
//! whether it reproduced the failure.

use super::Attempt;
use checker::Validity;
use explain::Trigger;
use findings::{BugId, Failure, Finding, Kind, Leeway, Severity, Standing, standing};
use judge::Verdict;
use plan::Plan;
use serde::{Deserialize, Serialize};

/// A failure to reproduce.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Sought {
    pub failure: Failure,
    pub focus: Focus,
}

/// How to recognise the failure, and how much of a run it needs. The default assumes nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Focus {
    cause: Cause,
    /// True if attempts must not use `--fail-fast`, which would stop at another, earlier failure.
    runs_to_end: bool,
    /// True if the failure showed while the clients were running, in their history or as a crash.
    /// Attempts can then skip the final comparison of replicas and the audit.
    is_brief: bool,
    /// True if any anomaly of transactions counts as this failure ([`Leeway::AnyAnomaly`]).
    #[serde(default)]
    is_any_anomaly: bool,
    /// The trigger of its decided cause. A failure whose cause has another is a different bug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trigger: Option<Trigger>,
}

/// The bug to which a finding must be attributed to count as this failure. A known bug can have the
/// same symptom as a new one or as another known one, so the symptom alone is not enough.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Cause {
    /// Any finding with the same symptom counts.
    #[default]
    Any,
    /// Only one with the same symptom that is not attributed to a known bug.
    New,
    /// Any failure that is attributed to the known bug of this name.
    Registered(String),
}

impl Sought {
    /// Returns the failure of a run; `None` if it did not fail.
    pub fn of(run: &Verdict) -> Option<Self> {
        Self::among(run, &run.findings)
    }

    /// Returns the failure of a run that has this identity (a known bug's name, or a symptom).
    pub fn named(run: &Verdict, identity: &BugId) -> Option<Self> {
        let has_identity = |finding: &&Finding| BugId::of(finding) == *identity;
        let own: Vec<_> = run.findings.iter().filter(has_identity).cloned().collect();
        let first = own.first()?;
        let trigger = trigger_of(first, run).filter(|_| first.bug_name().is_none());
        // One bug often causes several anomalies in a history, and any of them may show next time.
        // So if these findings are part of the run's main failure, seek that failure.
        let mut related = run.findings.clone();
        related.retain(|finding| !has_other_trigger(finding, run, trigger));
        let main = Self::among(run, &related).filter(|main| {
            own.iter().all(|finding| finding.check == judge::OPERATIONS && main.is(finding))
        });
        let mut sought = main.or_else(|| Self::among(run, &own))?;
        sought.focus.trigger = trigger;
        Some(sought)
    }

    /// Returns the failure that `findings` show. They are some or all of the findings of `run`.
    fn among(run: &Verdict, findings: &[Finding]) -> Option<Self> {
        let failure = Failure::of(findings)?;
        let first = findings::ranked(findings).into_iter().next()?;
        let cause = first.bug_name().map_or(Cause::New, |name| Cause::Registered(name.into()));
        let is_any_anomaly = first.kind == Kind::Isolation && !run.setup.versions.is_empty();
        let focus = Focus { cause, is_any_anomaly, ..Focus::default() };
        let mut sought = Self { failure, focus };

        // Attempts must run to their end if `--fail-fast` would stop at another failure first.
        let stops_run = |finding: &&Finding| {
            finding.severity.is_failure() && (finding.known.is_none() || sought.is_registered())
        };
        let (own, others): (Vec<_>, Vec<_>) =
            run.findings.iter().filter(stops_run).partition(|finding| sought.is(finding));
        let first_ns = own.iter().filter_map(|finding| finding.at_ns).min().unwrap_or(u64::MAX);
        let may_come_first = |other: &&Finding| {
            other.check == judge::OPERATIONS || other.at_ns.is_some_and(|at_ns| at_ns < first_ns)
        };
        sought.focus.runs_to_end = !failed_fast(run) && others.iter().any(may_come_first);
        sought.focus.is_brief = own.iter().all(|finding| shows_while_clients_work(finding, run));
        Some(sought)
    }

    /// Lets a plan end at this failure, and skip what cannot show it. A simulation skips nothing,
    /// because its history must repeat exactly.
    pub fn aim(&self, plan: &mut Plan) {
        let is_real = !plan.config.target.capabilities().virtual_time;
        plan.execution.fail_fast = !self.focus.runs_to_end;
        plan.execution.stops_at_known = self.is_registered();
        plan.execution.is_brief = self.focus.is_brief && is_real && plan.traits().runs_workload();
    }

    /// Returns true if the failure is attributed to a bug in the registry of known bugs.
    pub(super) fn is_registered(&self) -> bool {
        matches!(self.focus.cause, Cause::Registered(_))
    }

    /// Returns true if a finding is this failure again.
    pub fn is(&self, finding: &Finding) -> bool {
        match &self.focus.cause {
            Cause::Any => self.is_like(finding),
            Cause::New => self.is_like(finding) && finding.bug_name().is_none(),
            Cause::Registered(bug) => {
                finding.bug_name() == Some(bug.as_str()) && finding.severity.is_failure()
            }
        }
    }

    /// Returns true if a finding has this failure's symptom, whichever bug it is attributed to.
    fn is_like(&self, finding: &Finding) -> bool {
        let leeway: &[Leeway] = if self.focus.is_any_anomaly { &[Leeway::AnyAnomaly] } else { &[] };
        self.failure.recurs_as(finding, leeway)
    }

    /// Returns true if a finding is this failure, and a crash signature or a known bug identifies
    /// its cause. That is specific enough to match findings of other tests.
    pub fn has_cause_of(&self, finding: &Finding) -> bool {
        let has_signature = finding.kind == Kind::Crash && finding.detail().is_some();
        self.is(finding) && (has_signature || self.is_registered())
    }

    pub fn is_shown_by(&self, attempt: &Attempt) -> bool {
        let Ok(run) = &attempt.judged else { return false };
        let mut alike = run.findings.iter().filter(|finding| self.is(finding));
        alike.any(|finding| !has_other_trigger(finding, run, self.focus.trigger))
    }

    /// Returns true if an attempt ended early without this failure, and nothing but known bugs
    /// failed it, among them a crash.
    pub fn was_prevented_by_known_crash(&self, attempt: &Attempt) -> bool {
        let Ok(run) = &attempt.judged else { return false };
        run.workload.ended_early.is_some()
            && run.findings.iter().any(|finding| finding.kind == Kind::Crash)
            && !run.findings.iter().any(Finding::is_new_failure)
            && !self.is_shown_by(attempt)
    }

    /// Returns `Invalid` if an attempt reproduced the failure, and `Valid` if it ran to its end
    /// without it. One that failed otherwise may have stopped too early, so it is `Unknown`.
    pub fn answer(&self, attempt: &Attempt) -> Validity {
        let Ok(judged) = &attempt.judged else { return Validity::Unknown };
        let findings = &judged.findings;
        let is_complete_without_symptom = judged.workload.ended_early.is_none()
            && !findings.iter().any(|finding| self.is_like(finding));
        if self.is_shown_by(attempt) {
            return Validity::Invalid;
        }
        // A plan that is cut at its failure is small on every build, so its passes stay comparable.
        let mut doubts = findings.clone();
        doubts.retain(|finding| !judged.is_only_about_size(finding));
        match standing(&doubts) {
            Standing::Valid | Standing::Known if is_complete_without_symptom => Validity::Valid,
            _ => Validity::Unknown,
        }
    }
}

/// Returns the trigger of a finding's cause, if that is decided.
fn trigger_of(finding: &Finding, run: &Verdict) -> Option<Trigger> {
    run.cause_of(finding)?.decided()?.trigger()
}

/// Returns true if both triggers are known, and differ.
fn has_other_trigger(finding: &Finding, run: &Verdict, trigger: Option<Trigger>) -> bool {
    trigger.is_some_and(|sought| trigger_of(finding, run).is_some_and(|own| own != sought))
}

/// Returns true if a finding can be detected without the checks that follow the workload.
fn shows_while_clients_work(finding: &Finding, run: &Verdict) -> bool {
    match finding.kind {
        Kind::ReplicaDivergence | Kind::Episode => false,
        // The checks after healing may have caused any other crash.
        Kind::Crash => failed_fast(run),
        _ => {
            let later_checks = [evidence::records::audit::NAME, judge::checks::admin::NAME];
            finding.severity == Severity::WrongData && !later_checks.contains(&&*finding.check)
        }
    }
}

/// Returns true if `--fail-fast` ended a run.
pub fn failed_fast(run: &Verdict) -> bool {
    run.workload.ended_early.is_some_and(evidence::records::ending::EndedEarly::is_at_violation)
}

#[cfg(test)]
pub(crate) mod tests;
