//! The loop of `fuzz`, `nightly` and `self-test`.
//!
//! A [`Campaign`] yields labelled tasks and records their results. The executor owns the jobs, the
//! cluster that each job reuses, the time limit of a run, and interrupts. It tells each run which known
//! bugs have been seen, so that the run spends no time on shrinking them again.

use crate::{
    CampaignError,
    attempts::{Attempt, Attempts, RunResult, held::HeldCluster},
};
use plan::Plan;
use run_directory::{RunDirectory, latest};
use std::{
    collections::BTreeSet,
    panic::resume_unwind,
    path::PathBuf,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};

/// A source of tasks, and the consumer of their results. Its methods are called one at a time.
pub(crate) trait Campaign: Send {
    /// What the campaign needs to interpret a result.
    type Label;

    /// Returns a job's next task, or `None` to end that job.
    fn next(&mut self, job: usize) -> Result<Option<Task<Self::Label>>, CampaignError>;

    /// Takes the result of a task, which an interrupt may have cut short.
    fn record(&mut self, label: Self::Label, result: RunResult) -> Result<(), CampaignError>;
}

/// One run.
pub(crate) struct Task<L> {
    pub label: L,
    pub work: Work,
    /// The folder for its run directory.
    pub folder: PathBuf,
    /// After this time the run is asked to end, and its verdict so far counts.
    pub time_max: Duration,
}

/// What a task runs.
pub(crate) enum Work {
    /// A plan, in a folder that it shares with others.
    Plan(Box<Plan>),
    /// A plan that has the folder to itself, as a command would.
    PlanAsCommand(Box<Plan>),
    /// A command of this program. The folder gets its `output.txt` and its link `latest`.
    Command(Vec<String>),
}

/// The settings that all tasks of a campaign share.
pub(crate) struct Executor<'a> {
    pub attempts: &'a Attempts,
    pub jobs: usize,
    /// True if plans without episodes end at their first violation, even if they do not ask for it.
    pub fail_fast: bool,
}

impl Executor<'_> {
    /// Runs tasks until the campaign has no more, a job fails, or the user interrupts.
    pub fn run<C: Campaign>(&self, campaign: &mut C) -> Result<(), CampaignError> {
        let (shared, has_failed) = (Mutex::new(campaign), AtomicBool::new(false));
        let lock = || shared.lock().unwrap_or_else(PoisonError::into_inner);
        let seen_bugs = Mutex::new(BTreeSet::new());
        let seen_bugs = || seen_bugs.lock().unwrap_or_else(PoisonError::into_inner);
        let work = |job| {
            let mut held =
                if self.fail_fast { HeldCluster::failing_fast() } else { HeldCluster::default() };
            while !self.attempts.are_interrupted() && !has_failed.load(Relaxed) {
                let next = lock().next(job)?;
                let Some(mut task) = next else { break };
                if let Work::Plan(plan) | Work::PlanAsCommand(plan) = &mut task.work {
                    run::interrupt::protect_cluster_of(plan);
                    plan.seen_bugs.clone_from(&seen_bugs());
                }
                let result = self.execute(&task, &mut held)?;
                seen_bugs()
                    .extend(result.attempt.findings().iter().filter_map(|it| it.known.clone()));
                lock().record(task.label, result)?;
            }
            Ok(())
        };
        let job = &|job| work(job).inspect_err(|_: &CampaignError| has_failed.store(true, Relaxed));
        std::thread::scope(|scope| {
            let others: Vec<_> = (1..self.jobs).map(|it| scope.spawn(move || job(it))).collect();
            let first = job(0);
            let others =
                others.into_iter().map(|it| it.join().unwrap_or_else(|it| resume_unwind(it)));
            others.fold(first, Result::and)
        })
    }

    fn execute<L>(
        &self,
        task: &Task<L>,
        held: &mut HeldCluster,
    ) -> Result<RunResult, CampaignError> {
        let Task { folder, time_max, .. } = task;
        let own_output = folder.join("output.txt");
        let (plan, run, output) = match &task.work {
            Work::Command(arguments) => return self.command(arguments, task, own_output),
            Work::Plan(plan) => {
                let run = RunDirectory::create_apart(folder, &plan.config.name)?;
                (plan, run.clone(), run.output())
            }
            Work::PlanAsCommand(plan) => {
                (plan, RunDirectory::create(folder, &plan.config.name)?, own_output)
            }
        };
        self.attempts.execute(plan, Some(held), run, output, *time_max)
    }

    fn command<L>(
        &self,
        arguments: &[String],
        Task { folder, time_max, .. }: &Task<L>,
        output: PathBuf,
    ) -> Result<RunResult, CampaignError> {
        std::fs::create_dir_all(folder)
            .map_err(|error| CampaignError::File("create", folder.clone(), error))?;
        // The link of an earlier command must not be taken for this one's.
        let latest = folder.join("latest");
        latest::clear(folder)
            .map_err(|error| CampaignError::File("remove", latest.clone(), error))?;
        let arguments = [arguments, &[format!("--runs-dir={}", folder.display())]].concat();
        let ended = self.attempts.children().run(&arguments, &output, *time_max)?;
        let run =
            RunDirectory::at(std::fs::canonicalize(latest::follow(&latest)).unwrap_or(latest));
        Ok(RunResult { attempt: Attempt::read(run, &output), ended, output })
    }
}
