//! [`Sought`]: the failure that attempts are meant to show again, and what they can skip for it.

use super::Attempt;
use checker::Validity;
use findings::{BugId, Failure, Finding, Kind, Leeway, Severity, Standing, standing};
use judge::Verdict;
use plan::Plan;
use serde::{Deserialize, Serialize};

/// A failure that has been seen.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Sought {
    pub failure: Failure,
    pub focus: Focus,
}

/// What a run says about its failure, beyond its identity. The default assumes nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Focus {
    cause: Cause,
    /// True if another failure came first, at which `--fail-fast` would stop.
    runs_to_end: bool,
    /// True if the clients' history or a crash during their work showed it.
    is_brief: bool,
    /// True if it has [`Leeway::AnyAnomaly`].
    #[serde(default)]
    is_any_anomaly: bool,
}

/// Known bugs can look like any other, so they do not stand in for a new one, or for each other.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Cause {
    #[default]
    Any,
    New,
    Registered(String),
}

impl Sought {
    /// Returns the failure of a run; `None` if it did not fail.
    pub fn of(run: &Verdict) -> Option<Self> {
        Self::among(run, &run.findings)
    }

    /// Returns one of a run's bugs, by the identity that the ledger gives it.
    pub fn named(run: &Verdict, identity: &BugId) -> Option<Self> {
        let has_identity = |finding: &&Finding| BugId::of(finding) == *identity;
        let own: Vec<_> = run.findings.iter().filter(has_identity).cloned().collect();
        // The other anomalies of its history are its symptoms, and any of them may show next time.
        if !own.is_empty()
            && let Some(whole) = Self::of(run)
            && own.iter().all(|finding| finding.check == judge::OPERATIONS && whole.is(finding))
        {
            return Some(whole);
        }
        Self::among(run, &own)
    }

    fn among(run: &Verdict, findings: &[Finding]) -> Option<Self> {
        let failure = Failure::of(findings)?;
        let first = findings::ranked(findings).into_iter().next()?;
        let cause = first.bug_name().map_or(Cause::New, |name| Cause::Registered(name.into()));
        let is_any_anomaly = first.kind == Kind::Isolation && !run.setup.versions.is_empty();
        let focus = Focus { cause, is_any_anomaly, ..Focus::default() };
        let mut sought = Self { failure, focus };
        let stops_run = |finding: &&Finding| {
            finding.severity.is_failure() && (finding.known.is_none() || sought.is_registered())
        };
        let (own, others): (Vec<_>, Vec<_>) =
            run.findings.iter().filter(stops_run).partition(|finding| sought.is(finding));
        let first_ns = own.iter().filter_map(|finding| finding.at_ns).min().unwrap_or(u64::MAX);
        let is_earlier = |other: &&Finding| {
            other.check == judge::OPERATIONS || other.at_ns.is_some_and(|at_ns| at_ns < first_ns)
        };
        sought.focus.runs_to_end = !failed_fast(run) && others.iter().any(is_earlier);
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

    fn is_registered(&self) -> bool {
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

    fn is_like(&self, finding: &Finding) -> bool {
        let leeway: &[Leeway] = if self.focus.is_any_anomaly { &[Leeway::AnyAnomaly] } else { &[] };
        self.failure.recurs_as(finding, leeway)
    }

    /// Returns true if a finding of any test has the same cause, and not only the same kind.
    pub fn has_cause_of(&self, finding: &Finding) -> bool {
        let has_signature = finding.kind == Kind::Crash && finding.detail().is_some();
        self.is(finding) && (has_signature || self.is_registered())
    }

    pub fn is_shown_by(&self, attempt: &Attempt) -> bool {
        attempt.findings().iter().any(|finding| self.is(finding))
    }

    /// Returns what an attempt says about it. One that failed otherwise may have stopped before it
    /// could show, so it says nothing.
    pub fn answer(&self, attempt: &Attempt) -> Validity {
        let Ok(judged) = &attempt.judged else { return Validity::Unknown };
        let findings = &judged.findings;
        let is_whole = judged.workload.ended_early.is_none()
            && !findings.iter().any(|finding| self.is_like(finding));
        match standing(findings) {
            _ if self.is_shown_by(attempt) => Validity::Invalid,
            Standing::Valid | Standing::Known if is_whole => Validity::Valid,
            _ => Validity::Unknown,
        }
    }
}

fn shows_while_clients_work(finding: &Finding, run: &Verdict) -> bool {
    match finding.kind {
        Kind::ReplicaDivergence | Kind::Episode => false,
        // The checks after healing may have caused any other crash.
        Kind::Crash => failed_fast(run),
        _ => {
            finding.severity == Severity::WrongData
                && ![evidence::records::audit::NAME, judge::checks::admin::NAME]
                    .contains(&&*finding.check)
        }
    }
}

/// Returns true if `--fail-fast` ended a run.
pub fn failed_fast(run: &Verdict) -> bool {
    run.workload.ended_early.is_some_and(evidence::records::ending::EndedEarly::is_at_violation)
}

#[cfg(test)]
pub(crate) mod tests;
