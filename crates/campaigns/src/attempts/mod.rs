//! Executes plans repeatedly: the common part of all campaigns.
//!
//! In: a plan in a run directory. Out: its judgement, or the reason why there is
//! none. A plan for a simulated cluster is executed in this process. Every other plan gets a
//! process of its own (`children`), so that a run that hangs or crashes is one bad attempt and not
//! the end. The callers choose the plans and draw the conclusions.

pub mod children;
pub mod held;
mod options;
mod other_build;
mod other_settings;
mod repetition;
pub(crate) mod sought;
mod streak;

pub use options::RunOptions;
pub(crate) use other_build::on_build;
pub(crate) use other_settings::OtherSettings;
pub(crate) use sought::Sought;
pub(crate) use streak::Streak;

use crate::CampaignError;
use checker::Validity;
use children::{ChildEnd, Children};
use findings::{Failure, Finding, Gap};
use held::HeldCluster;
use judge::Verdict;
use plan::Plan;
use run::{
    RunError,
    interrupt::{Interrupt, SignalListener, Urgency},
    simulate,
};
use run_directory::{RunDirectory, write_whole};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use targets::undo::heal;

/// The time that a run may take beyond its plan's: start, load, healing, counting, judging; on a
/// busy machine.
const OVERHEAD_MAX: Duration = Duration::from_mins(5);

/// Executes plans.
#[derive(Debug)]
pub(crate) struct Attempts {
    children: Children,
    interrupt: Interrupt,
    _listener: SignalListener,
}

/// The result of executing a plan.
#[derive(Debug)]
pub(crate) struct Attempt {
    /// The run directory.
    pub run: RunDirectory,
    /// The judgement, or a sentence that says why the plan could not be executed.
    pub judged: Result<Verdict, String>,
    /// Sentences about faults that could not be healed.
    pub troubles: Vec<String>,
}

/// The result of a plan or of a command.
#[derive(Debug)]
pub(crate) struct RunResult {
    pub attempt: Attempt,
    /// The end of its process; `None` for a simulation and after an interrupt.
    pub ended: Option<ChildEnd>,
    /// The file with that process's output.
    pub output: PathBuf,
}

/// Returns the time after which the run of a plan is asked to end.
pub(crate) fn time_max(plan: &Plan) -> Duration {
    Duration::from_millis(plan.config.time_ms) + OVERHEAD_MAX
}

impl Attempts {
    /// Prepares for attempts. From now on an interrupt ends the current attempt, and no other
    /// begins.
    pub fn new() -> Result<Self, CampaignError> {
        Self::within(None)
    }

    /// Like [`Self::new`], and the end of this time acts like a second interrupt.
    pub(crate) fn within(time: Option<Duration>) -> Result<Self, CampaignError> {
        let listener = SignalListener::start()?;
        let interrupt =
            time.map_or_else(|| listener.interrupt(), |time| listener.interrupt_within(time));
        Ok(Self { children: Children::new(interrupt.clone()), interrupt, _listener: listener })
    }

    /// Returns true if an interrupt asked for the end.
    pub fn are_interrupted(&self) -> bool {
        self.interrupt.urgency() != Urgency::None
    }

    pub(crate) fn interrupt(&self) -> &Interrupt {
        &self.interrupt
    }

    pub(crate) fn children(&self) -> &Children {
        &self.children
    }

    /// Executes a plan in a new run directory, and leaves `latest` at another run. After an
    /// interrupt, the attempt covers the run until then.
    pub(crate) fn run_apart(&self, plan: &Plan, runs_dir: &Path) -> Result<Attempt, CampaignError> {
        self.make_in(RunDirectory::create_apart(runs_dir, &plan.config.name)?, plan, None)
    }

    pub(crate) fn make_in(
        &self,
        run: RunDirectory,
        plan: &Plan,
        held: Option<&mut HeldCluster>,
    ) -> Result<Attempt, CampaignError> {
        let output = run.output();
        Ok(self.execute(plan, held, run, output, time_max(plan))?.attempt)
    }

    /// Simulates a plan, or runs it on the held cluster if it can share one, or in a process of its own.
    pub(crate) fn execute(
        &self,
        plan: &Plan,
        held: Option<&mut HeldCluster>,
        run: RunDirectory,
        output: PathBuf,
        time_max: Duration,
    ) -> Result<RunResult, CampaignError> {
        let target = &plan.config.target;
        if target.capabilities().virtual_time {
            write_whole(&run.plan(), &plan.to_json()?)?;
            return Ok(RunResult { attempt: self.simulate(plan, run)?, ended: None, output });
        }
        // The attempt before this one may have been killed.
        heal::on_cluster_of(target)?;
        heal::before_a_run()?;
        targets::process::programs::hold(&plan.config)?;
        // The process that holds a cluster serves no pages.
        let held = held.filter(|_| target.is_ours() && !plan.execution.is_watched());
        let ended = if let Some(held) = held {
            let request = held.prepare(plan, &run, output.clone())?;
            held.execute(&self.children, &request, time_max)?
        } else {
            write_whole(&run.plan(), &plan.to_json()?)?;
            let unstored = format!("--unstored={}", serde_json::to_string(&plan.unstored())?);
            let arguments = ["internal-run".to_owned(), run.path().display().to_string(), unstored];
            let ended = self.children.run(&arguments, &output, time_max)?;
            // The process may have been killed, and the next attempt may be on another cluster.
            heal::on_cluster_of(target)?;
            ended
        };
        Ok(RunResult { attempt: Attempt::read(run, &output), ended, output })
    }

    fn simulate(&self, plan: &Plan, run: RunDirectory) -> Result<Attempt, CampaignError> {
        match simulate::record(plan, &run, &self.interrupt) {
            Ok(troubles) => {
                let judged = Ok(crate::own_history::assess(&run)?);
                Ok(Attempt { run, judged, troubles })
            }
            // The cluster or the disk failed, which the next attempt may be spared.
            Err(
                error @ (RunError::UnderTest(_)
                | RunError::Clients(_)
                | RunError::Loading(_)
                | RunError::NoRecorder(_)
                | RunError::Recording(_)),
            ) => Ok(Attempt { run, judged: Err(error.to_string()), troubles: Vec::new() }),
            Err(error) => Err(error.into()),
        }
    }
}

impl Attempt {
    /// Returns the attempt of a run that was judged by its own process, which wrote to `output`.
    pub(crate) fn read(run: RunDirectory, output: &Path) -> Self {
        let judged = match Verdict::read(&run) {
            Ok(verdict) => verdict.ok_or_else(|| children::last_output_line(output)),
            Err(error) => Err(error.to_string()),
        };
        Self { run, judged, troubles: Vec::new() }
    }

    /// Returns the verdict; unknown if the plan could not be executed.
    pub fn validity(&self) -> Validity {
        self.judged.as_ref().map_or(Validity::Unknown, |verdict| verdict.validity)
    }

    /// Returns true if it passed or failed. Any other attempt proves nothing.
    pub fn has_verdict(&self) -> bool {
        self.validity() != Validity::Unknown
    }

    /// Returns the number of operations, of all outcomes. Raw sequences only count theirs.
    pub fn operations(&self) -> u64 {
        self.judged.as_ref().map_or(0, |it| {
            match (it.operation_count(), &it.reports.interleavings) {
                (0, Some(episodes)) => episodes.totals.requests,
                (recorded, _) => recorded,
            }
        })
    }

    /// Returns everything that the checks found.
    pub fn findings(&self) -> &[Finding] {
        self.judged.as_ref().map_or(&[], |verdict| &verdict.findings)
    }

    /// Returns true if it failed in this way.
    pub fn shows(&self, failure: &Failure) -> bool {
        failure.recurs_in(self.findings())
    }

    /// Returns its failures in a few words.
    pub fn failures_in_short(&self) -> String {
        self.judged.as_ref().map_or_default(|it| it.failure_titles().join(", "))
    }

    /// Returns a few words: the anomalies, or the reason why it is not valid.
    pub fn describe(&self) -> String {
        match &self.judged {
            Err(reason) => format!("failed to run: {reason}"),
            Ok(judgement) => match judgement.validity {
                Validity::Valid => "valid".into(),
                Validity::Invalid => format!("failed: {}", self.failures_in_short()),
                Validity::Unknown => match self.gap() {
                    (Gap::Unexplained, reason) => format!("unknown: {reason}"),
                    (gap, reason) => format!("unknown: {}: {reason}", gap.name()),
                },
            },
        }
    }

    /// Returns why an unknown run is unknown.
    pub fn gap(&self) -> (Gap, String) {
        match &self.judged {
            Ok(judged) => Gap::of(&judged.findings),
            Err(reason) => (Gap::Unexplained, format!("failed to run: {reason}")),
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
