//! The loop of `fuzz`, `nightly`, `replay --times`, `simulate --runs` and `self-test`.
//!
//! A [`Campaign`] yields labelled tasks, and the executor appends a record of each to the
//! [`Ledger`]. It owns the jobs, the cluster that each job reuses, the time limit of a run, and
//! interrupts. It tells each run which known bugs have been seen, so that the run spends no time on
//! shrinking them again. Where known bugs are tolerated, it has them confirmed on the build.
//!
//! A job has one cluster at a time, and ends it before any work that does not use it.

use crate::{
    CampaignError,
    attempts::{
        Attempt, Attempts, PlannedRun, RunResult,
        children::Awaited,
        held::{HeldCluster, Reuse},
    },
    known::{Confirmations, Unconfirmed},
    ledger::{Ledger, Phases, Policy, Record, Tolerated},
};
use findings::{Finding, known::Withdrawal};
use harness::OutputOptions;
use judge::Verdict;
use parking_lot::Mutex;
use plan::Plan;
use run_directory::{RunDirectory, latest};
use std::{
    collections::BTreeSet,
    panic::resume_unwind,
    path::PathBuf,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    thread::ScopedJoinHandle,
    time::Duration,
};

/// A source of tasks, and the consumer of their results. Its methods are called one at a time.
pub(crate) trait Campaign: Send {
    /// What the campaign needs to interpret a result.
    type Label: Send;

    /// Returns a job's next task. After `None` the job runs its [errand](Self::errand), or else ends
    /// once all its tasks are reviewed.
    fn next(
        &mut self,
        job: usize,
        ledger: &Ledger,
    ) -> Result<Option<Task<Self::Label>>, CampaignError>;

    /// Returns other work for a job that has just got no task.
    fn errand<'e>(&mut self, _job: usize) -> Option<Errand<'e>>
    where
        Self: 'e,
    {
        None
    }

    /// Returns true if a job may begin its next task while this one is inspected and reviewed.
    fn overlaps_next(_label: &Self::Label, _attempt: &Attempt) -> bool {
        false
    }

    /// Returns the plan of a task that is a command, if the campaign knows it.
    fn plan_of(_label: &Self::Label) -> Option<&Plan> {
        None
    }

    /// Returns the findings of a run. A campaign may know more bugs than the run did.
    fn findings(&self, _label: &Self::Label, attempt: &Attempt) -> Vec<Finding> {
        attempt.findings().to_vec()
    }

    /// Reports a run, and keeps or removes its files. Returns its record with the campaign's
    /// additions, or `None` if the run does not count, as when an interrupt has cut it short.
    fn review(
        &mut self,
        label: Self::Label,
        result: RunResult,
        record: Record,
    ) -> Result<Option<Record>, CampaignError>;
}

/// Work that starts its own clusters and records its own results. It holds up no other job.
pub(crate) type Errand<'a> = Box<dyn FnOnce() -> Result<(), CampaignError> + 'a>;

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
    PlanAsCommand(Box<Plan>, OutputOptions),
    /// The plan of the run or file at this path. Only a cluster on which it has passed is reused.
    Replay(Box<Plan>, PathBuf),
    /// A command of this program. The folder gets its `output.txt` and its link `latest`.
    Command(Vec<String>),
}

/// The settings that all tasks of a campaign share.
pub(crate) struct Executor<'a> {
    pub attempts: &'a Attempts,
    pub jobs: usize,
    /// True if plans without episodes end at their first violation, even if they do not ask for it.
    pub fail_fast: bool,
    pub policy: Policy,
    pub confirmations: Confirmations,
}

impl Work {
    fn plan(&self) -> Option<&Plan> {
        match self {
            Self::Plan(plan) | Self::PlanAsCommand(plan, _) | Self::Replay(plan, _) => Some(plan),
            Self::Command(_) => None,
        }
    }
}

impl<'a> Executor<'a> {
    /// Returns an executor with one job, under which every failure counts.
    pub fn new(attempts: &'a Attempts) -> Self {
        Self {
            attempts,
            jobs: 1,
            fail_fast: false,
            policy: Policy::default(),
            confirmations: Confirmations::default(),
        }
    }

    /// Runs tasks until the campaign has no more, a job fails, or the user interrupts.
    pub fn run<C: Campaign>(
        &self,
        campaign: &mut C,
        ledger: &mut Ledger,
    ) -> Result<(), CampaignError> {
        self.run_inspecting(campaign, ledger, |_, _, _| Ok(()))
    }

    /// Like [`Self::run`], with slow work before each review, which holds up no other job.
    pub fn run_inspecting<C: Campaign>(
        &self,
        campaign: &mut C,
        ledger: &mut Ledger,
        inspect: impl Fn(&mut C::Label, &RunResult, &Record) -> Result<(), CampaignError> + Sync,
    ) -> Result<(), CampaignError> {
        let _jobs = targets::servers::core_share::Jobs::begin(self.jobs);
        let (shared, has_failed) = (Mutex::new((campaign, ledger)), AtomicBool::new(false));
        let lock = || shared.lock();
        let next = |job| {
            let (campaign, ledger) = &mut *lock();
            let mut task = campaign.next(job, ledger)?;
            if let Some(Task { work: Work::Plan(plan) | Work::PlanAsCommand(plan, _), .. }) =
                &mut task
            {
                plan.seen_bugs = ledger.known_bugs();
            }
            Ok::<_, CampaignError>(task)
        };
        let fail = |_: &CampaignError| has_failed.store(true, Relaxed);
        let named = Mutex::default();
        let finish = |mut task: Task<C::Label>, mut result: RunResult| {
            name_new_lacks(&result.attempt, &named);
            let unconfirmed = match self.to_confirm::<C>(&task, &result.attempt) {
                Some((judged, plan)) => {
                    self.confirmations.of_run(judged, plan, self.attempts, &task.folder)?
                }
                None => Unconfirmed::default(),
            };
            // A user's issue may still excuse what the registry no longer does.
            let withdraw =
                |judged: Verdict| judged.without(&unconfirmed.absent, Withdrawal::PlanPasses);
            result.attempt.judged = result.attempt.judged.map(withdraw);
            let mut findings = lock().0.findings(&task.label, &result.attempt);
            unconfirmed.apply(&mut findings);
            let mut record = Record::of(&result.attempt, task.work.plan(), findings, &self.policy);
            record.phases = Phases::of(&result, plan_of::<C>(&task));
            record.jobs = (self.jobs > 1).then_some(self.jobs);
            inspect(&mut task.label, &result, &record)?;
            let (campaign, ledger) = &mut *lock();
            if let Some(record) = campaign.review(task.label, result, record)? {
                ledger.append(record);
            }
            Ok(())
        };
        let work = |job| {
            let mut held =
                if self.fail_fast { HeldCluster::failing_fast() } else { HeldCluster::default() };
            std::thread::scope(|scope| {
                let mut finishing = None;
                while !self.attempts.are_interrupted() && !has_failed.load(Relaxed) {
                    let Some(task) = next(job)? else {
                        let errand = lock().0.errand(job);
                        // The result of the last task may call for another.
                        if errand.is_none() && finishing.is_none() {
                            break;
                        }
                        if errand.is_some() {
                            held.end();
                        }
                        finishing.take().map_or(Ok(()), joined)?;
                        errand.map_or(Ok(()), |errand| errand())?;
                        continue;
                    };
                    task.work.plan().into_iter().for_each(run::interrupt::protect_cluster_of);
                    let result = self.execute(&task, &mut held)?;
                    finishing.take().map_or(Ok(()), joined)?;
                    // A confirmation starts a cluster of its own.
                    let starts_cluster = self
                        .to_confirm::<C>(&task, &result.attempt)
                        .is_some_and(|(judged, plan)| self.confirmations.need_runs(judged, plan));
                    if starts_cluster {
                        held.end();
                    }
                    if C::overlaps_next(&task.label, &result.attempt) && !starts_cluster {
                        finishing = Some(scope.spawn(|| finish(task, result).inspect_err(fail)));
                    } else {
                        finish(task, result)?;
                    }
                }
                finishing.map_or(Ok(()), joined)
            })
        };
        let job = &|job| work(job).inspect_err(fail);
        std::thread::scope(|scope| {
            let others: Vec<_> = (1..self.jobs).map(|it| scope.spawn(move || job(it))).collect();
            let first = job(0);
            others.into_iter().map(joined).fold(first, Result::and)
        })
    }

    /// Returns a run's verdict and plan, if the known bugs that excuse it must be confirmed.
    fn to_confirm<'t, C: Campaign>(
        &self,
        task: &'t Task<C::Label>,
        attempt: &'t Attempt,
    ) -> Option<(&'t Verdict, &'t Plan)> {
        match (self.policy.tolerated, &attempt.judged, plan_of::<C>(task)) {
            (Tolerated::KnownBugs, Ok(judged), Some(plan)) => Some((judged, plan)),
            _ => None,
        }
    }

    fn execute<L>(
        &self,
        task: &Task<L>,
        held: &mut HeldCluster,
    ) -> Result<RunResult, CampaignError> {
        let Task { folder, time_max, .. } = task;
        let own_output = folder.join("output.txt");
        let run = match &task.work {
            Work::Command(arguments) => {
                held.end();
                return self.command(arguments, task, own_output);
            }
            Work::Plan(plan) => {
                PlannedRun::new(plan, RunDirectory::create_apart(folder, &plan.config.name)?)
            }
            Work::Replay(plan, from) => {
                let run = RunDirectory::create_derived(folder, &plan.config.name, from)?;
                return self.attempts.repeat(held, Reuse::AfterPass, plan, run);
            }
            Work::PlanAsCommand(plan, options) => PlannedRun {
                options: *options,
                output_file: own_output,
                ..PlannedRun::new(plan, RunDirectory::create(folder, &plan.config.name)?)
            },
        };
        self.attempts.execute(PlannedRun { time_max: *time_max, ..run }, Some(held))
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
        let history = RunDirectory::at(latest.clone()).history();
        let awaited = Awaited::run(&output, *time_max, &history);
        let ended = self.attempts.children().execute(&arguments, &awaited)?;
        let run =
            RunDirectory::at(std::fs::canonicalize(latest::follow(&latest)).unwrap_or(latest));
        Ok(RunResult { attempt: Attempt::read(run, &output), ended, output })
    }
}

fn plan_of<C: Campaign>(task: &Task<C::Label>) -> Option<&Plan> {
    task.work.plan().or_else(|| C::plan_of(&task.label))
}

/// Prints each lack of a build with the first run that meets it, whose own output nobody sees.
fn name_new_lacks(attempt: &Attempt, named: &Mutex<BTreeSet<String>>) {
    for lack in attempt.judged.iter().flat_map(|it| &it.reports.lacks) {
        let line = format!("not tested: {}: {}", lack.name, lack.detail);
        if named.lock().insert(line.clone()) {
            text::note(line);
        }
    }
}

fn joined<T>(thread: ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|it| resume_unwind(it))
}

#[cfg(test)]
mod tests;
