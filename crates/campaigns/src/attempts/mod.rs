//! Runs plans repeatedly: the common part of all campaigns.
//!
//! In: a plan and a run directory. Out: its verdict, or the reason why there is none. A simulation
//! runs in this process. Every other plan runs in a subprocess, either its own (`children`) or one
//! that keeps its cluster (`held`), so that a hang or a crash costs only one attempt. The callers
//! choose the plans and draw the conclusions.

mod batch;
pub mod children;
pub mod held;
mod other_build;
mod other_settings;
mod planned_run;
mod repetition;
pub(crate) mod sought;
mod streak;

pub(crate) use other_build::on_build;
pub(crate) use other_settings::OtherSettings;
pub use planned_run::Handover;
pub(crate) use planned_run::{PlannedRun, time_max};
pub(crate) use sought::Sought;
pub(crate) use streak::Streak;

use crate::CampaignError;
use checker::Validity;
use children::{Awaited, ChildEnd, Children};
use findings::{Failure, Finding, Gap};
use harness::{Checks, HarnessError, Unreported};
use held::HeldCluster;
use judge::Verdict;
use plan::Plan;
use run::{
    Cluster, RunError,
    interrupt::{Interrupt, SignalListener, Urgency},
};
use run_directory::{RunDirectory, write_whole};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use targets::undo::heal;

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

    /// Keeps the programs that later attempts start out of the tested build.
    pub(crate) fn leave_tested_build(&mut self) {
        self.children.run_tested_build = false;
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
        let directory = RunDirectory::create_apart(runs_dir, &plan.config.name)?;
        Ok(self.execute(PlannedRun::new(plan, directory), None)?.attempt)
    }

    /// Simulates a plan, or runs it on the held cluster if it can share one, or in a process of its own.
    /// A held cluster that it does not use ends first.
    pub(crate) fn execute(
        &self,
        run: PlannedRun<'_>,
        mut held: Option<&mut HeldCluster>,
    ) -> Result<RunResult, CampaignError> {
        let config = &run.plan.config;
        let is_simulated = config.target.capabilities().virtual_time;
        // The process that holds a cluster serves no pages.
        let can_share_cluster =
            config.target.is_ours() && !is_simulated && !run.options.is_watched();
        if !can_share_cluster && let Some(unused) = held.take() {
            unused.end();
        }
        if is_simulated {
            let attempt = self.simulate(run.plan, run.directory)?;
            return Ok(RunResult { attempt, ended: None, output: run.output_file });
        }
        // The attempt before this one may have been killed.
        heal::on_cluster_of(&config.target)?;
        heal::before_a_run()?;
        targets::process::programs::hold(config)?;
        let ended = match held {
            Some(held) => held.execute(&self.children, &run)?,
            None => self.run_in_own_process(&run)?,
        };
        let attempt = Attempt::read(run.directory, &run.output_file);
        Ok(RunResult { attempt, ended, output: run.output_file })
    }

    fn run_in_own_process(&self, run: &PlannedRun<'_>) -> Result<Option<ChildEnd>, CampaignError> {
        write_whole(&run.directory.plan(), &run.plan.to_json()?)?;
        let handover = Handover { unstored: run.plan.unstored(), options: run.options };
        let arguments = [
            "internal-run".to_owned(),
            run.directory.path().display().to_string(),
            format!("--unstored={}", serde_json::to_string(&handover)?),
        ];
        let history = run.directory.history();
        let awaited = Awaited::run(&run.output_file, run.time_max, &history);
        let ended = self.children.execute(&arguments, &awaited)?;
        // The process may have been killed, and the next attempt may be on another cluster.
        heal::on_cluster_of(&run.plan.config.target)?;
        Ok(ended)
    }

    fn simulate(&self, plan: &Plan, run: RunDirectory) -> Result<Attempt, CampaignError> {
        write_whole(&run.plan(), &plan.to_json()?)?;
        let (fitted, cluster) = Cluster::simulated(plan, &run, &self.interrupt);
        match harness::run(&fitted, cluster, Checks::HistoryOnly, &mut Unreported) {
            Ok(outcome) => {
                Ok(Attempt { run, judged: Ok(outcome.verdict), troubles: outcome.troubles })
            }
            // The cluster or the disk failed, which the next attempt may be spared.
            Err(HarnessError::Record(
                error @ (RunError::UnderTest(_)
                | RunError::Clients(_)
                | RunError::Loading(_)
                | RunError::NoRecorder(_)
                | RunError::Recording(_)),
            )) => Ok(Attempt { run, judged: Err(error.to_string()), troubles: Vec::new() }),
            Err(HarnessError::Record(error)) => Err(error.into()),
            Err(HarnessError::Check(error)) => Err(error.into()),
            Err(HarnessError::Report(error)) => Err(error.into()),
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
