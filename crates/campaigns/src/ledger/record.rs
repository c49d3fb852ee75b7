//! [`Record`]: what one run means to its campaign.

use super::{Build, Doubt, Found, Gap, Role, Skip, Skipped, Step};
use crate::attempts::Attempt;
use findings::{Finding, RunVerdict, Standing, Status, Topic, known, standing};
use judge::{Verdict, coverage::add_counts};
use plan::Plan;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    path::PathBuf,
    time::Duration,
};

/// What fails a run of a campaign.
#[derive(Debug, Clone, Default)]
pub struct Policy {
    pub tolerated: Tolerated,
    /// The known bugs that were declared fixed. Each fails a run, even if it is only a leak.
    pub fixed: Vec<String>,
}

/// The failures that do not fail a campaign.
#[derive(Debug, Clone, Copy, Default)]
pub enum Tolerated {
    #[default]
    Nothing,
    KnownBugs,
}

/// The outcome of a run, in order of weight.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RunOutcome {
    Valid,
    /// Every check finished, and the policy tolerates all that is wrong.
    Known,
    /// The run could not be decided.
    #[default]
    Unknown,
    /// The system under test failed: a wrong response, a server crash, or no recovery.
    Invalid,
    /// The run has no verdict: the target, a disk or the tester failed.
    Crash,
}

/// One run, several valid ones, or a step without a run.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Record {
    /// The name of its probe or cell.
    pub label: String,
    #[serde(default)]
    pub step: Step,
    /// The number of runs that it stands for.
    pub runs: u64,
    pub seed: u64,
    /// Its directory.
    pub run: PathBuf,
    pub outcome: RunOutcome,
    /// True if it failed although no response was wrong.
    #[serde(rename = "stuck")]
    pub is_stuck: bool,
    /// What it left undecided. The first releases stored no gaps for shards, and tolerated any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub doubts: Vec<Doubt>,
    /// Why it failed or has no verdict, in words.
    pub reason: String,
    pub bugs: Vec<Found>,
    /// The names of the goals that it tested.
    #[serde(skip)]
    pub tested: BTreeSet<String>,
    /// The programs of its run, if the campaign can outlast a change of them.
    #[serde(skip)]
    pub builds: Vec<Build>,
    /// The time from the start of the campaign to its end.
    #[serde(skip)]
    pub ended_after: Duration,
    #[serde(skip)]
    pub effort: Effort,
}

/// What runs have done to which builds. It decides nothing.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Effort {
    /// The time in which clients worked, by the cluster's clock.
    pub worked: Duration,
    pub workloads: BTreeSet<&'static str>,
    /// Confirmed faults by name, and the stores' internal work by kind.
    pub faults: BTreeMap<String, u64>,
    pub activity: BTreeMap<String, u64>,
    pub versions: BTreeSet<String>,
}

/// Names a goal in a sentence, as in `the fault kill-one`.
pub fn request_name(topic: Topic, name: &str) -> String {
    format!("the {} {name}", topic.name())
}

impl Record {
    /// Returns the record of a run. `findings` are the run's own, or those with the user's issues marked.
    pub fn of(
        attempt: &Attempt,
        plan: Option<&Plan>,
        mut findings: Vec<Finding>,
        policy: &Policy,
    ) -> Self {
        let (seed, run) = (plan.map_or(0, |it| it.config.seed), attempt.run.path().to_owned());
        let mut it = Self { runs: 1, seed, run, ..Self::default() };
        let Ok(judged) = &attempt.judged else {
            let (gap, reason) = attempt.gap();
            return Self {
                outcome: RunOutcome::Crash,
                doubts: vec![Doubt::NoVerdict(gap)],
                reason,
                ..it
            };
        };
        known::withdraw(&mut findings, &policy.fixed);
        it.outcome = policy.outcome(&findings);
        it.is_stuck = findings::verdict(&findings) == RunVerdict::Stuck;
        it.bugs = Found::all(&findings, judged, (&attempt.run, plan));
        it.doubts = Doubt::all(judged);
        if it.outcome == RunOutcome::Unknown {
            let (gap, reason) = Gap::of(&findings);
            it.doubts.push(Doubt::NoVerdict(gap));
            it.reason = reason;
        } else if it.outcome == RunOutcome::Invalid {
            it.reason = policy.unfixed(&findings).unwrap_or_else(|| attempt.failures_in_short());
        }
        let tested = judged.requests.iter().filter(|it| it.result != Status::NotTested);
        it.tested = tested.map(|it| request_name(it.topic, &it.name)).collect();
        it.effort = plan.map(|plan| Effort::of(plan, judged)).unwrap_or_default();
        it
    }

    /// Gives a failed run a bug, if its file is from a release that stored none.
    pub fn with_some_bug(mut self, title: &str) -> Self {
        if self.outcome == RunOutcome::Invalid && self.bugs.iter().all(|it| it.known) {
            self.bugs.push(Found::unnamed(&self.label, title, &self.reason));
        }
        self
    }

    /// Returns true if it has no verdict, and nothing harmless explains that.
    pub fn may_hide_failure(&self) -> bool {
        self.gap().is_some_and(|it| !it.is_tolerated())
    }

    /// Returns why its run has no verdict.
    pub fn gap(&self) -> Option<Gap> {
        self.doubts
            .iter()
            .find_map(|it| if let Doubt::NoVerdict(gap) = it { Some(*gap) } else { None })
    }

    /// Returns why it has no run.
    pub fn skip(&self) -> Option<&Skip> {
        self.doubts
            .iter()
            .find_map(|it| if let Doubt::Skipped(why) = it { Some(why) } else { None })
    }

    /// Returns why its audit decided nothing.
    pub fn undecided_audit(&self) -> Option<&str> {
        self.doubts
            .iter()
            .find_map(|it| if let Doubt::UndecidedAudit(why) = it { Some(&**why) } else { None })
    }

    /// Returns the kind of its gap and the reason, in words.
    pub(super) fn why_undecided(&self) -> String {
        match self.gap().filter(|it| it.is_tolerated()) {
            Some(gap) => format!("{}: {}", gap.name(), self.reason),
            None => self.reason.clone(),
        }
    }

    /// Returns the record of something that the search cannot pass without.
    pub fn of_missing(sentence: &str) -> Self {
        Self {
            step: Role::Missing.into(),
            doubts: vec![Doubt::Missing(sentence.into())],
            ..Self::default()
        }
    }
}

impl From<Skipped> for Record {
    fn from(Skipped { label, step, reason }: Skipped) -> Self {
        Self { label, step, doubts: vec![Doubt::Skipped(reason)], ..Self::default() }
    }
}

impl Policy {
    /// Returns a sentence if these findings have a bug that was declared fixed.
    pub fn unfixed(&self, findings: &[Finding]) -> Option<String> {
        let mut names = findings.iter().flat_map(|it| [&it.known, &it.cause]).flatten();
        let bug = names.find(|it| self.fixed.contains(it))?;
        Some(format!("{bug} was declared fixed, but appeared"))
    }

    fn outcome(&self, findings: &[Finding]) -> RunOutcome {
        let is_excused = match self.tolerated {
            Tolerated::Nothing => false,
            Tolerated::KnownBugs => standing(findings) != Standing::Failed,
        };
        let has_failed = !is_excused && findings.iter().any(|it| it.severity.is_failure());
        match standing(findings) {
            _ if has_failed || self.unfixed(findings).is_some() => RunOutcome::Invalid,
            Standing::Valid => RunOutcome::Valid,
            Standing::Undecided => RunOutcome::Unknown,
            _ => RunOutcome::Known,
        }
    }
}

impl Effort {
    fn of(plan: &Plan, judged: &Verdict) -> Self {
        let mut faults = BTreeMap::new();
        for fault in judged.confirmed_faults() {
            *faults.entry(fault.seen.name.clone()).or_default() += 1;
        }
        let worked_ms = judged.worked_ms(plan.config.time_ms);
        let workload = plan.traits().own_workload.unwrap_or(plan.config.workload.name.name());
        let is_decided = judged.result() != RunVerdict::Unknown;
        let stores = judged.versions.iter().filter(|it| it.component == "tikv");
        Self {
            worked: Duration::from_millis(worked_ms),
            workloads: is_decided.then_some(workload).into_iter().collect(),
            faults,
            activity: judged
                .server_activity
                .as_ref()
                .map(|it| it.counts.clone())
                .unwrap_or_default(),
            versions: stores.map(ToString::to_string).collect(),
        }
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.worked += other.worked;
        self.workloads.extend(&other.workloads);
        add_counts(&mut self.faults, &other.faults);
        add_counts(&mut self.activity, &other.activity);
        self.versions.extend(other.versions.iter().cloned());
    }
}

impl RunOutcome {
    pub const ALL: [Self; 5] =
        [Self::Valid, Self::Known, Self::Unknown, Self::Invalid, Self::Crash];

    /// Its name in every summary.
    pub fn word(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Known => "known",
            Self::Unknown => "unknown",
            Self::Invalid => "failed",
            Self::Crash => "error",
        }
    }

    /// Returns true if the run says whether the system under test is correct.
    pub fn is_verdict(self) -> bool {
        !matches!(self, Self::Unknown | Self::Crash)
    }
}

impl fmt::Display for RunOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.word())
    }
}
