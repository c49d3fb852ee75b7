//! [`Record`]: one run, and what it means to its campaign.
//!
//! It is a line of a nightly journal, an entry of `rows` in `summary.json` (docs/formats.md), and an
//! entry of `records` in the file of a shard.

use super::{
    Build, Doubt, Effort, Found, Gap, Measurements, Phases, Policy, Role, RunOutcome, SelfTested,
    Skip, Skipped, Step, StepReason, Warning,
};
use crate::attempts::Attempt;
use findings::{Finding, Requested, RunVerdict, Status, Topic, known};
use judge::coverage::Sometimes;
use plan::Plan;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    time::Duration,
};

/// One run, several valid ones, or a step without a run. By default it is unknown.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Record {
    /// The name of its probe or cell. In a nightly run, its folder's is derived from that.
    pub label: String,
    pub kind: StepReason,
    #[serde(default)]
    pub step: Step,
    /// The number of runs that it stands for.
    #[serde(default = "one")]
    pub runs: u64,
    /// The programs of its run, if the campaign can outlast a change of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub builds: Vec<Build>,
    /// The defects of an embedded cluster, as they follow its name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub defects: String,
    /// The command that repeats it; empty if it is no run.
    pub command: String,
    /// The flags with which `replay` repeats its archive, if its command needs a file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replay_flags: Option<Vec<String>>,
    /// What a user should know if it fails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
    pub seed: Option<u64>,
    pub outcome: RunOutcome,
    /// True if it failed although no response was wrong.
    #[serde(default, rename = "stuck", skip_serializing_if = "std::ops::Not::not")]
    pub is_stuck: bool,
    /// The exit code of its process; `None` after a signal.
    pub exit_code: Option<i32>,
    /// The reasons why it is worse than valid, in sentences.
    pub reasons: Vec<String>,
    pub seconds: f64,
    /// How long the campaign had lasted when it ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_after_s: Option<f64>,
    pub measured: Option<Measurements>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phases: Option<Phases>,
    /// The number of jobs that shared the machine, if there were several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jobs: Option<usize>,
    /// The situations that the run reached.
    #[serde(default)]
    pub reached: BTreeSet<Sometimes>,
    /// The number of combinations and situations that no earlier run had reached.
    #[serde(default)]
    pub new: u64,
    /// The run directory and its archive. In a nightly run they are relative to its directory.
    pub run: Option<PathBuf>,
    pub archive: Option<String>,
    /// The name of the saved plan that repeats it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub saved: Option<String>,
    /// Why it has no verdict.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<Gap>,
    /// True for an error before the first operation, which says nothing about the plan.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never_started: bool,
    /// Why the audit of a round decided nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undecided_audit: Option<String>,
    /// The distinct bugs that it showed, and then the actions of its faults.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<Found>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub actions: BTreeSet<String>,
    /// The events that its faults were meant to cause, if its plan has a schedule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub triggers: Option<BTreeSet<explain::Trigger>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
    /// The goals that its build ruled out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lacks: Vec<Warning>,
    /// What it was asked to test, with the results. Only a nightly run keeps them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Requested>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub self_tested: Option<SelfTested>,
    /// Why it has no run.
    #[serde(skip)]
    pub skip: Option<Skip>,
    /// The names of the goals that it tested.
    #[serde(skip)]
    pub tested: BTreeSet<String>,
    #[serde(skip)]
    pub effort: Effort,
}

fn one() -> u64 {
    1
}

/// Names a goal in a sentence, as in `the fault kill-one`.
pub fn request_name(topic: Topic, name: &str) -> String {
    format!("the {} {name}", topic.name())
}

/// Returns the actions of a plan's faults.
pub fn actions_of(plan: &Plan) -> BTreeSet<String> {
    let name = |text: String| text.chars().take_while(char::is_ascii_alphabetic).collect();
    plan.faults.iter().map(|scheduled| name(format!("{:?}", scheduled.fault.action))).collect()
}

impl Record {
    /// Returns the record of a step before its run.
    pub fn new(label: String, step: Step) -> Self {
        Self { label, kind: StepReason::of(&step.role), step, runs: 1, ..Self::default() }
    }

    /// Returns the record of something that a search cannot pass without.
    pub(crate) fn missing(label: String, kind: StepReason, reason: String) -> Self {
        Self { kind, runs: 0, reasons: vec![reason], ..Self::new(label, Role::Missing.into()) }
    }

    /// Returns the record of a run. `findings` are the run's own, or those with the user's issues marked.
    pub fn of(
        attempt: &Attempt,
        plan: Option<&Plan>,
        mut findings: Vec<Finding>,
        policy: &Policy,
    ) -> Self {
        let mut record = Self {
            runs: 1,
            seed: plan.map(|plan| plan.config.seed),
            run: Some(attempt.run.path().to_owned()),
            ..Self::default()
        };
        let Ok(judged) = &attempt.judged else {
            let (gap, reason) = attempt.gap();
            let outcome = RunOutcome::Crash;
            return Self { outcome, gap: Some(gap), reasons: vec![reason], ..record };
        };
        known::withdraw(&mut findings, &policy.fixed, known::Withdrawal::Declared);
        record.outcome = policy.outcome(&findings);
        record.is_stuck = findings::verdict(&findings) == RunVerdict::Stuck;
        record.findings = Found::all(&findings, judged, &attempt.run, plan);
        record.warnings = Warning::all(judged);
        record.lacks = Warning::lacks(judged);
        record.undecided_audit = judged.undecided_audit();
        if record.outcome == RunOutcome::Unknown {
            let (gap, reason) = Gap::of(&findings);
            record.gap = Some(gap);
            record.reasons.push(reason);
        } else if record.outcome == RunOutcome::Invalid {
            let reason = policy.unfixed(&findings).unwrap_or_else(|| attempt.failures_in_short());
            record.reasons.push(reason);
        }
        let tested = judged.requests.iter().filter(|it| it.result != Status::NotTested);
        record.tested = tested.map(|it| request_name(it.topic, &it.name)).collect();
        record.effort = plan.map_or_default(|plan| Effort::of(plan, judged));
        record
    }

    /// Returns the first reason, for a line.
    pub fn reason(&self) -> &str {
        self.reasons.first().map_or("", String::as_str)
    }

    /// Returns its run directory; empty if it has none.
    pub fn directory(&self) -> &Path {
        self.run.as_deref().unwrap_or(Path::new(""))
    }

    /// Returns the time from the start of the campaign to its end.
    pub(crate) fn ended_after(&self) -> Duration {
        Duration::try_from_secs_f64(self.ended_after_s.unwrap_or_default()).unwrap_or_default()
    }

    /// Returns true if it is unknown for a reason that alone does not prevent a pass.
    pub(crate) fn is_tolerated(&self) -> bool {
        self.outcome == RunOutcome::Unknown && self.gap.is_some_and(Gap::is_tolerated)
    }

    /// Returns true if it has no verdict, and nothing harmless explains that.
    pub(crate) fn may_hide_failure(&self) -> bool {
        self.gap.is_some_and(|gap| !gap.is_tolerated())
    }

    /// Returns what its checks left open, whatever its verdict.
    pub(crate) fn doubts(&self) -> Vec<Doubt> {
        let warnings = self.warnings.iter().cloned().map(Doubt::Warning);
        let lacks = self.lacks.iter().cloned().map(Doubt::Lack);
        warnings
            .chain(lacks)
            .chain(self.undecided_audit.clone().map(Doubt::UndecidedAudit))
            .collect()
    }

    /// Returns the kind of its gap and the reason, in words.
    pub(super) fn why_undecided(&self) -> String {
        match self.gap.filter(|gap| gap.is_tolerated()) {
            Some(gap) => format!("{}: {}", gap.name(), self.reason()),
            None => self.reason().into(),
        }
    }
}

impl From<Skipped> for Record {
    fn from(Skipped { label, step, reason }: Skipped) -> Self {
        Self { runs: 0, skip: Some(reason), ..Self::new(label, step) }
    }
}
