//! One run of the self-test: `jepsen-tikv test` as a process of its own, and its verdict.
//!
//! In: a plan, a defect or none, a seed. Out: the judgement in the run's verdict.json, or the last
//! line of output of a run without one.

use super::trials::TrialPlan;
use crate::{
    CampaignError,
    attempts::children::{Children, last_output_line},
};
use checker::{Validity, Verdict};
use histories::jsonl::Text;
use judge::{FaultJudged, timestamps::TimestampsJudged};
use run::interrupt::Interrupt;
use run_directory::{
    RunDirectory,
    plain_file::{self, VERDICT_BYTES_MAX},
};
use serde::{Deserialize, de::IgnoredAny};
use std::{collections::BTreeMap, path::PathBuf, time::Duration};

/// The longest run; a longer one is asked to end, and its judgement so far counts.
const RUN_MAX: Duration = Duration::from_mins(10);

/// A run to make.
#[derive(Debug, Clone)]
pub struct TaskRun {
    /// The name of its folder.
    pub label: String,
    /// The workload and the faults.
    pub plan: TrialPlan,
    /// The flag of what must be found, a defect of the cluster or a lie before it; `None` = all is
    /// correct.
    pub flaw: Option<String>,
    /// The seed.
    pub seed: u64,
    /// The run takes so many times the plan's time.
    pub times: u64,
}

/// The result of an attempt.
#[derive(Debug)]
pub struct Judged {
    /// The judgement; `None` if the run failed before.
    pub judgement: Option<JudgedTask>,
    /// The last line of its output.
    pub last_line: String,
}

/// The part of verdict.json that the self-test needs.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct JudgedTask {
    /// The verdict of the whole run.
    pub validity: Validity,
    /// The reasons why it is worse than valid.
    pub reasons: Vec<String>,
    /// True if the run tested too little to say anything.
    #[serde(default)]
    pub vacuous: bool,
    /// The processes of the cluster that ended though no fault killed them.
    #[serde(default)]
    pub ended_by_themselves: Vec<IgnoredAny>,
    /// The cluster's state after the faults, if it was not whole again.
    #[serde(default)]
    pub not_whole: Option<IgnoredAny>,
    /// PD's timestamps.
    #[serde(default)]
    pub timestamps: Option<TimestampsJudged>,
    /// Planned faults by kind.
    #[serde(default)]
    pub planned: BTreeMap<String, u64>,
    /// The faults.
    pub faults: Vec<FaultJudged>,
    /// The keys at which the workload's regions were split before the faults began.
    #[serde(default)]
    pub split_at: Vec<Text>,
    /// The checker's verdict.
    pub checked: Verdict,
}

impl JudgedTask {
    /// Returns true if the run is unknown for nothing but too little traffic, as on a machine that
    /// is too busy to serve it.
    pub fn is_only_too_little(&self) -> bool {
        self.validity == Validity::Unknown
            && self.vacuous
            && self.checked.validity == Validity::Valid
            && self.ended_by_themselves.is_empty()
            && self.not_whole.is_none()
    }

    /// Returns true if the run was over before all of its faults had happened, as on a machine that
    /// is too busy for them.
    pub fn lacks_faults(&self) -> bool {
        let planned = self.planned.values().fold(0, |sum: u64, it| sum.saturating_add(*it));
        planned > self.faults.len() as u64
    }
}

#[cfg(test)]
impl Judged {
    /// A judgement, for tests.
    pub fn of(validity: Validity, faults: Vec<FaultJudged>, checked: Verdict) -> Self {
        let judgement = JudgedTask {
            validity,
            reasons: vec!["a reason".into()],
            vacuous: false,
            ended_by_themselves: Vec::new(),
            not_whole: None,
            timestamps: None,
            planned: BTreeMap::new(),
            faults,
            split_at: Vec::new(),
            checked,
        };
        Self { judgement: Some(judgement), last_line: String::new() }
    }
}

impl TaskRun {
    /// Returns the arguments that a user would type.
    pub fn arguments(&self) -> Vec<String> {
        let mut arguments = vec!["test".to_owned()];
        for flag in self.plan.flags.split(' ') {
            let seconds =
                flag.parse().ok().filter(|_: &u64| arguments.ends_with(&["--time".into()]));
            arguments.push(seconds.map_or(flag.to_owned(), |it| (it * self.times).to_string()));
        }
        arguments.push(format!("--seed={}", self.seed));
        arguments.extend(self.flaw.clone());
        arguments
    }
}

/// Runs attempts.
#[derive(Debug)]
pub struct Runner {
    children: Children,
    dir: PathBuf,
    /// The flags of the target; none = the embedded cluster.
    target: Vec<String>,
}

impl Runner {
    /// Runs go into folders of `dir`.
    pub fn new(
        dir: PathBuf,
        target: Vec<String>,
        interrupt: Interrupt,
    ) -> Result<Self, CampaignError> {
        Ok(Self { children: Children::new(interrupt)?, dir, target })
    }

    /// Runs an attempt. `None` if an interrupt asked for an early end.
    pub fn run(&self, attempt: &TaskRun) -> Result<Option<Judged>, CampaignError> {
        let dir = self.dir.join(&attempt.label);
        std::fs::create_dir_all(&dir)
            .map_err(|error| CampaignError::File("create", dir.clone(), error))?;
        // The link of an earlier self-test must not be taken for this one's.
        let _ = std::fs::remove_file(dir.join("latest"));
        let output = dir.join("output.txt");
        let mut arguments = attempt.arguments();
        arguments.extend(self.target.iter().cloned());
        arguments.push(format!("--runs-dir={}", dir.display()));
        // Some evidence depends on the list of existing keys.
        arguments.push("--per-key".into());
        if self.children.run(&arguments, &output, RUN_MAX)?.is_none() {
            return Ok(None);
        }
        let run = RunDirectory::at(dir.join("latest"));
        let judgement = plain_file::json(&run.verdict(), VERDICT_BYTES_MAX).ok();
        Ok(Some(Judged { judgement, last_line: last_output_line(&output) }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::self_test::trials;
    use cluster::defects::Defect;

    #[test]
    fn a_longer_run_has_the_same_plan_otherwise() {
        let trial = trials::of(Defect::ForgetfulSnapshot);
        let of = |times| {
            let (label, flaw) = (String::new(), Some(trial.flag()));
            TaskRun { label, plan: trial.plan, flaw, seed: 7, times }.arguments().join(" ")
        };
        let end = "--seed=7 --defect=forgetful-snapshot";
        assert_eq!(of(1), format!("test {} {end}", trial.plan.flags));
        assert_eq!(of(4), of(1).replace("--time 12", "--time 48"));
        assert_ne!(of(4), of(1));
    }

    #[test]
    fn a_run_that_was_over_before_its_faults_is_known() {
        let judged = Judged::of(Validity::Valid, Vec::new(), Verdict::default());
        let mut judgement = judged.judgement.expect("a judgement");
        assert!(!judgement.lacks_faults());
        judgement.planned.insert("replicas".into(), 1);
        assert!(judgement.lacks_faults());
    }
}
