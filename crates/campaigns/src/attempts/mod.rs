//! Executes plans repeatedly: the common part of `fuzz`, `replay --times` and `shrink`.
//!
//! In: a plan in a run directory. Out: a [`PlanAttempt`]: its judgement, or the reason why there is
//! none. A plan for a simulated cluster is executed in this process. Every other plan gets a
//! process of its own (`children`), so that a run that hangs or crashes is one bad attempt and not
//! the end. The callers choose the plans and draw the conclusions.

pub mod children;
pub mod held;

use crate::CampaignError;
use checker::Validity;
use children::Children;
use held::HeldCluster;
use judge::{Judgement, Judging, anomalies::Anomalies};
use plan::{Plan, config::TargetConfig};
use run::{
    RunError,
    interrupt::{Interrupt, SignalListener, Urgency},
    simulate,
};
use run_directory::{RunDirectory, write_whole};
use std::{path::Path, time::Duration};
use targets::heal;

/// The time that a run may take beyond its plan's: start, load, healing, counting, judging; on a
/// busy machine.
const OVERHEAD_MAX: Duration = Duration::from_mins(5);

/// Executes plans.
#[derive(Debug)]
pub struct Attempts {
    children: Children,
    interrupt: Interrupt,
    _listener: SignalListener,
}

/// The result of executing a plan.
#[derive(Debug)]
pub struct PlanAttempt {
    /// The run directory.
    pub run: RunDirectory,
    /// The judgement, or a sentence that says why the plan could not be executed.
    pub judged: Result<Judgement, String>,
    /// Sentences about faults that could not be healed.
    pub troubles: Vec<String>,
}

impl Attempts {
    /// Prepares for attempts. From now on an interrupt ends the current attempt, and no other
    /// begins.
    pub fn new() -> Result<Self, CampaignError> {
        let listener = SignalListener::start()?;
        let interrupt = listener.interrupt();
        Ok(Self { children: Children::new(interrupt.clone())?, interrupt, _listener: listener })
    }

    /// Returns true if an interrupt asked for the end.
    pub fn are_interrupted(&self) -> bool {
        self.interrupt.urgency() != Urgency::None
    }

    /// Executes a plan in a new run directory. After an interrupt, the attempt covers the run until
    /// then.
    pub fn make(&self, plan: &Plan, runs_dir: &Path) -> Result<PlanAttempt, CampaignError> {
        self.make_in(RunDirectory::create(runs_dir, &plan.config.name)?, plan)
    }

    /// Executes a plan in a new run directory, on the cluster of the last such run if it will do.
    /// `latest` stays at another run.
    pub fn make_held(
        &self,
        held: &mut HeldCluster,
        plan: &Plan,
        runs_dir: &Path,
    ) -> Result<PlanAttempt, CampaignError> {
        // The process that holds a cluster reads plans, which do not name the second binary.
        if !plan.config.target.is_ours() || plan.config.target.upgrade_to().is_some() {
            return self.make_apart(plan, runs_dir);
        }
        heal::before_a_run()?;
        let run = RunDirectory::create_apart(runs_dir, &plan.config.name)?;
        let order = held.prepare(plan, &run)?;
        held.run(
            &self.children,
            &order,
            Duration::from_millis(plan.config.time_ms) + OVERHEAD_MAX,
        )?;
        Ok(judged_by_itself(run))
    }

    /// Executes a plan in a run directory that is discarded afterwards: `latest` stays at another
    /// run.
    pub fn make_apart(&self, plan: &Plan, runs_dir: &Path) -> Result<PlanAttempt, CampaignError> {
        self.make_in(RunDirectory::create_apart(runs_dir, &plan.config.name)?, plan)
    }

    fn make_in(&self, run: RunDirectory, plan: &Plan) -> Result<PlanAttempt, CampaignError> {
        write_whole(&run.plan(), &plan.to_json()?)?;
        if plan.config.target == TargetConfig::Simulated {
            self.simulate(plan, run)
        } else {
            // The attempt before this one may have been killed.
            heal::before_a_run()?;
            self.run(plan, run)
        }
    }

    fn simulate(&self, plan: &Plan, run: RunDirectory) -> Result<PlanAttempt, CampaignError> {
        match simulate::record(plan, &run, &self.interrupt) {
            Ok(troubles) => {
                let judged = Ok(judge::judge(&run.history(), &Judging::default())?);
                Ok(PlanAttempt { run, judged, troubles })
            }
            // The cluster or the disk failed, which the next attempt may be spared.
            Err(
                error @ (RunError::UnderTest(_)
                | RunError::Clients(_)
                | RunError::Loading(_)
                | RunError::NoRecorder(_)
                | RunError::Recording(_)),
            ) => Ok(PlanAttempt { run, judged: Err(error.to_string()), troubles: Vec::new() }),
            Err(error) => Err(error.into()),
        }
    }

    fn run(&self, plan: &Plan, run: RunDirectory) -> Result<PlanAttempt, CampaignError> {
        let output = run.output();
        let mut arguments = vec!["internal-run".to_owned(), run.path().display().to_string()];
        let upgrade_to = plan.config.target.upgrade_to();
        arguments.extend(upgrade_to.map(|path| format!("--upgrade-to={}", path.display())));
        let time_max = Duration::from_millis(plan.config.time_ms) + OVERHEAD_MAX;
        self.children.run(&arguments, &output, time_max)?;
        Ok(judged_by_itself(run))
    }
}

/// Returns the attempt of a run that was judged by its own process.
fn judged_by_itself(run: RunDirectory) -> PlanAttempt {
    let judged = judge::read_verdict(&run);
    let judged = judged.ok_or_else(|| children::last_output_line(&run.output()));
    PlanAttempt { run, judged, troubles: Vec::new() }
}

impl PlanAttempt {
    /// Returns the verdict; unknown if the plan could not be executed.
    pub fn validity(&self) -> Validity {
        self.judged.as_ref().map_or(Validity::Unknown, |judgement| judgement.validity)
    }

    /// Returns the number of operations, of all outcomes.
    pub fn operations(&self) -> u64 {
        let counts = self.judged.as_ref().map(|judgement| &judgement.checked.operations);
        counts.map_or(0, |counts| counts.ok + counts.fail + counts.info)
    }

    /// Returns the anomalies that the attempt shows.
    pub fn anomalies(&self) -> Anomalies {
        self.judged.as_ref().map(Anomalies::of).unwrap_or_default()
    }

    /// Returns a few words: the anomalies, or the reason why it is not valid.
    pub fn describe(&self) -> String {
        match &self.judged {
            Err(reason) => format!("failed to run: {reason}"),
            Ok(judgement) => match judgement.validity {
                Validity::Valid => "valid".into(),
                Validity::Invalid => format!("failed: {}", self.anomalies()),
                Validity::Unknown => {
                    let reason = judgement.reasons.first().map_or("", String::as_str);
                    format!("unknown: {reason}")
                }
            },
        }
    }

    /// Points `latest` at the run. A failure to do so is harmless and only logged.
    pub fn keep(&self, runs_dir: &Path) {
        if let Err(error) = self.run.become_latest(runs_dir) {
            tracing::warn!(%error, "cannot point latest at {}", self.run.path().display());
        }
    }

    /// Removes the run directory. A failure to remove it is harmless and only logged.
    pub fn discard(self) {
        if let Err(error) = std::fs::remove_dir_all(self.run.path()) {
            tracing::warn!(%error, "cannot remove the unneeded run {}", self.run.path().display());
        }
    }
}
