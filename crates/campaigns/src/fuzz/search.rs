//! The loop of every search: takes plans from a [`Source`], runs them, and reports each result.
//!
//! It owns the jobs and their clusters, the deadline, known bugs, the regressions file and the
//! choice of runs to keep. A source only decides which plan is next.

use super::{Fuzzing, SweepOptions, printing, regressions::Regressions, sweep::Summary};
use crate::{
    CampaignError,
    attempts::{Attempts, PlanAttempt, held::HeldCluster},
    bug_report,
    corpus::Corpus,
    coverage::RunsCounted,
    jobs::in_parallel,
    seed_shards::SeedRecord,
};
use checker::Validity;
use judge::{Judgement, RunVerdict};
use plan::{Plan, config::TargetConfig};
use run::interrupt;
use run_directory::shown;
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use targets::heal;

/// The number of plans in a row that cannot be executed before a search gives up.
const NOT_CARRIED_OUT_MAX: u64 = 10;
/// A probe that would be cut shorter than this by `--for` is not begun.
const SHORTEST_PROBE: Duration = Duration::from_secs(4);

/// A plan to run.
pub(super) struct Task {
    pub label: Label,
    pub seed: u64,
    pub plan: Plan,
}

/// The origin of a plan.
#[derive(Debug, Clone, Copy)]
pub(super) enum Label {
    /// The seed and the space give the plan, so a failure can be kept as a regression.
    Random { run: u64 },
    /// The plan depends on earlier runs.
    Guided { run: u64 },
    /// A step of the sweep.
    Probe(&'static str),
}

/// What a source has next.
pub(super) enum Next {
    Run(Box<Task>),
    /// A probe that the machine or the build cannot run, and the reason.
    Skip(&'static str, String),
    End,
}

/// Yields the plans of a search.
pub(super) trait Source: Send {
    /// Returns the next plan of a job. It should not last longer than `time_left`.
    fn next(&mut self, job: usize, time_left: Duration) -> Result<Next, CampaignError>;

    /// Takes the result of a plan. Returns a sentence to print if the plan failed.
    fn learn(&mut self, _task: &Task, _judgement: &Judgement) -> Option<String> {
        None
    }
}

/// A search in progress, which its jobs share.
pub(super) struct Executor<'a> {
    fuzzing: &'a Fuzzing,
    options: &'a SweepOptions,
    attempts: Attempts,
    started: Instant,
    results: Mutex<Results>,
}

struct Results {
    seeds: SeedRecord,
    regressions: Regressions,
    coverage: RunsCounted,
    summary: Summary,
    /// The clusters' working time, by their own clocks.
    worked: Duration,
    not_carried_out_in_a_row: u64,
    /// True once a job has ended with an error.
    is_broken: bool,
}

impl<'a> Executor<'a> {
    /// Prints the first line, and heals what an earlier tester has left.
    pub fn begin(fuzzing: &'a Fuzzing, options: &'a SweepOptions) -> Result<Self, CampaignError> {
        let Fuzzing { seed, runs_max, guided, space, shard, runs_dir, .. } = fuzzing;
        let regressions = Regressions::open(runs_dir)?;
        printing::beginning(fuzzing, &regressions);
        heal::before_a_run()?;
        let shared =
            serde_json::json!({ "seed": seed, "runs": runs_max, "guided": guided, "space": space });
        let attempts = Attempts::new()?;
        let results = Mutex::new(Results {
            seeds: SeedRecord::begin(&shared, *shard, runs_dir),
            regressions,
            coverage: RunsCounted::new(runs_dir),
            summary: Summary::default(),
            worked: Duration::ZERO,
            not_carried_out_in_a_row: 0,
            is_broken: false,
        });
        Ok(Self { fuzzing, options, attempts, started: Instant::now(), results })
    }

    /// Returns the seeds that failed in earlier searches, each with the space that gives its plan.
    pub fn regressions(&self) -> Vec<(u64, super::Space)> {
        self.results().regressions.failed_in(&self.fuzzing.space)
    }

    /// Runs the plans of a source until it ends or the search is over.
    pub fn run(&self, source: impl Source) -> Result<(), CampaignError> {
        let source = Mutex::new(source);
        let job = |job| self.work(job, &source).inspect_err(|_| self.results().is_broken = true);
        in_parallel(self.options.jobs as usize, job).map(drop)
    }

    fn work(&self, job: usize, source: &Mutex<impl Source>) -> Result<(), CampaignError> {
        let source = || source.lock().unwrap_or_else(PoisonError::into_inner);
        // A run on real TiKV is too dear to continue after a violation.
        let is_real = matches!(self.fuzzing.space.target, TargetConfig::Binaries(_));
        let mut held = if is_real { HeldCluster::failing_fast() } else { HeldCluster::default() };
        while let Some(time_left) = self.time_left(is_real) {
            let next = source().next(job, time_left)?;
            match next {
                Next::End => break,
                Next::Skip(probe, reason) => self.results().summary.skip(probe, &reason),
                Next::Run(task) => {
                    let begun = Instant::now();
                    let runs_dir = &self.fuzzing.runs_dir;
                    let corpus = Corpus::of(runs_dir);
                    let plan = corpus.added_to(&task.plan);
                    let attempt = self.attempts.make_held(&mut held, &plan, runs_dir)?;
                    corpus.take_from(&attempt.run);
                    let judgement = attempt.judged.as_ref().ok();
                    let remark = judgement.and_then(|it| source().learn(&task, it));
                    self.record(&task, attempt, begun.elapsed(), remark)?;
                }
            }
        }
        Ok(())
    }

    fn results(&self) -> MutexGuard<'_, Results> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the time that the next plan may take, or `None` if the search is over.
    fn time_left(&self, is_real: bool) -> Option<Duration> {
        let Results { seeds, summary, is_broken, .. } = &*self.results();
        let has_failed = !seeds.failed.is_empty() && !self.fuzzing.keep_going;
        let (overhead, shortest) = if is_real {
            (summary.mean_overhead(), SHORTEST_PROBE)
        } else {
            (Duration::ZERO, Duration::from_nanos(1))
        };
        let time_max = self.fuzzing.time_max.unwrap_or(Duration::MAX);
        let left = time_max.saturating_sub(self.started.elapsed() + overhead);
        let goes_on = !has_failed && !is_broken && !self.attempts.are_interrupted();
        (goes_on && (left >= shortest || seeds.runs() == 0)).then_some(left.max(shortest))
    }

    /// Counts and prints the result of a plan, and keeps or removes its run.
    fn record(
        &self,
        task: &Task,
        attempt: PlanAttempt,
        took: Duration,
        remark: Option<String>,
    ) -> Result<(), CampaignError> {
        let (Self { fuzzing, .. }, Task { label, seed, plan }) = (self, task);
        // The lock also keeps the lines of one run together.
        let results = &mut *self.results();
        let is_invalid = attempt.validity() == Validity::Invalid;
        if self.attempts.are_interrupted() && !is_invalid {
            // The judgement covers only a part of the plan.
            self.discard(attempt);
            return Ok(());
        }
        let known = attempt.judged.as_ref().ok().and_then(|it| (self.options.known)(plan, it));
        results.count(task, &attempt, known.is_some(), took)?;
        let after = self.started.elapsed();
        if !is_invalid || known.is_some() || matches!(label, Label::Probe(_)) {
            terminal::note(printing::line(task, &attempt, known.as_deref(), after));
        }
        if !is_invalid {
            self.discard(attempt);
            return Ok(());
        }
        attempt.keep(&fuzzing.runs_dir);
        terminal::complain(bug_report::write(&attempt.run));
        if known.is_none() {
            let earlier = results.regressions.failed_in(&fuzzing.space);
            if matches!(label, Label::Random { .. }) && earlier.iter().all(|it| it.0 != *seed) {
                results.regressions.add(*seed, &fuzzing.space)?;
            }
            printing::failure(task, &attempt, after)?;
            remark.into_iter().for_each(terminal::result);
        }
        results.summary.found(&attempt, known, after);
        Ok(())
    }

    fn discard(&self, attempt: PlanAttempt) {
        if self.fuzzing.keep_runs {
            attempt.keep(&self.fuzzing.runs_dir);
        } else {
            attempt.discard();
        }
    }

    /// Prints what a sweep of this space has tested and found.
    pub fn print_summary(&self, space: &super::Space) {
        self.results().summary.print(space, self.started.elapsed() * self.options.jobs);
    }

    /// Prints the totals, and returns the verdict on all runs.
    pub fn conclude(self) -> Result<RunVerdict, CampaignError> {
        let is_interrupted = self.attempts.are_interrupted();
        let Results { seeds, worked, .. } = &mut *self.results();
        seeds.end(is_interrupted);
        printing::totals(seeds, *worked, self.started.elapsed());
        if is_interrupted {
            let failed = seeds.failed.len() as u64;
            let outcomes = [(seeds.valid, "valid"), (seeds.unknown, "unknown"), (failed, "failed")];
            let of = Some(self.fuzzing.runs_max).filter(|runs_max| *runs_max < u64::MAX);
            let said = interrupt::progress_summary(seeds.runs(), of, "plans", &outcomes);
            if failed == 0 {
                return Err(CampaignError::Interrupted(said));
            }
            terminal::note(said);
        }
        Ok(seeds.verdict())
    }
}

impl Results {
    fn count(
        &mut self,
        Task { label, seed, plan }: &Task,
        attempt: &PlanAttempt,
        is_known: bool,
        took: Duration,
    ) -> Result<(), CampaignError> {
        let name = if let Label::Probe(name) = label { name } else { "random" };
        self.summary.count(name, plan, attempt, took);
        self.worked += Duration::from_millis(plan.config.time_ms);
        if is_known {
            self.seeds.unknown += 1;
        } else {
            self.seeds.count(*seed, plan, attempt);
        }
        let reason = match &attempt.judged {
            Ok(judgement) => {
                self.coverage.count(plan, &judgement.coverage);
                self.not_carried_out_in_a_row = 0;
                return Ok(());
            }
            Err(reason) => reason,
        };
        self.not_carried_out_in_a_row += 1;
        if self.not_carried_out_in_a_row < NOT_CARRIED_OUT_MAX {
            return Ok(());
        }
        Err(CampaignError::NotCarriedOut(format!(
            "{NOT_CARRIED_OUT_MAX} consecutive plans failed to run; the last one, {}: {reason}",
            shown(&attempt.run)
        )))
    }
}
