//! A search as a campaign: takes plans from a [`Source`] until its deadline, and reports each result.
//!
//! It appends to the regressions file and chooses the runs to keep.

use super::{Fix, Fuzzing, Space, goals, overhead::Overheads, printing, regressions::Regressions};
use crate::{
    CampaignError,
    attempts::{Attempt, Attempts, RunResult, time_max},
    bug_report,
    coverage::RunsCounted,
    executor::{Campaign, Executor, Task, Work},
    ledger::{Ledger, Policy, Record, RunOutcome, Scope, Tally, Tolerated},
    seed_shards::SeedRecord,
    spare_jobs,
    warnings::{Warning, Warnings},
};
use checker::Validity;
use judge::{Assessment, RunVerdict};
use plan::Plan;
use run::consent;
use run_directory::shown;
use std::{
    path::Path,
    time::{Duration, Instant},
};
use targets::heal;

/// The number of plans in a row that cannot be executed before a search gives up.
const NOT_CARRIED_OUT_MAX: u64 = 10;
/// A probe that would be cut shorter than this by `--for` is not begun.
const SHORTEST_PROBE: Duration = Duration::from_secs(4);

/// A plan and where it comes from.
pub(super) struct Candidate {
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
    /// The plan of a bug that was declared fixed.
    Fix(&'static str),
}

/// What a source has next.
pub(super) enum Next {
    Run(Box<Candidate>),
    /// A probe that the machine or the build cannot run.
    Skip,
    End,
}

/// Yields the plans of a search.
pub(super) trait Source: Send {
    /// True if the user can choose the number of jobs.
    const TAKES_JOBS: bool = false;

    /// Returns the next plan of a job. It should not last longer than `time_left`.
    fn next(&mut self, job: usize, time_left: Duration) -> Result<Next, CampaignError>;

    /// Takes the result of a plan. Returns a sentence to print if the plan failed.
    fn learn(&mut self, _candidate: &Candidate, _judgement: &Assessment) -> Option<String> {
        None
    }

    /// Prints what the search has tested and found. `elapsed` is the sum over all jobs.
    fn conclude(&self, _ledger: &Ledger, tally: &Tally, _elapsed: Duration, _runs_dir: &Path) {
        tally.print_any_bugs();
    }
}

struct Search<'a, S> {
    fuzzing: &'a Fuzzing,
    executor: &'a Executor<'a>,
    scope: Scope,
    source: S,
    /// The declared fixes whose plans have not begun.
    fixes: std::slice::Iter<'a, Fix>,
    started: Instant,
    file: SeedRecord,
    regressions: Regressions,
    coverage: RunsCounted,
    overheads: Overheads,
    warnings: Warnings,
    not_carried_out_in_a_row: u64,
}

/// Runs a search. `source` gets the seeds that failed earlier, each with the space that gives its plan.
pub(super) fn run<S: Source>(
    fuzzing: &Fuzzing,
    jobs: u32,
    tolerated: Tolerated,
    fixes: &[Fix],
    probes: &[String],
    source: impl FnOnce(Vec<(u64, Space)>) -> S,
) -> Result<RunVerdict, CampaignError> {
    let Fuzzing { seed, runs_max, guided, space, shard, runs_dir, .. } = fuzzing;
    let regressions = Regressions::open(runs_dir)?;
    printing::beginning(fuzzing, &regressions);
    if S::TAKES_JOBS && probes.len() != 1 {
        spare_jobs::note(jobs as usize, true);
    }
    crate::compat::note_unused_corpus(runs_dir);
    heal::before_a_run()?;
    fixes.iter().filter_map(Fix::warning).for_each(terminal::note);
    let bugs: Vec<String> = fixes.iter().map(|it| it.bug.to_owned()).collect();
    let mut shared =
        serde_json::json!({ "seed": seed, "runs": runs_max, "guided": guided, "space": space });
    if !bugs.is_empty() {
        shared["fixed"] = bugs.clone().into();
    }
    let executor = &Executor {
        attempts: &Attempts::new()?,
        jobs: jobs as usize,
        // A run on real TiKV is too dear to continue after a violation.
        fail_fast: space.target.capabilities().controls_tikv(),
        policy: Policy { tolerated, fixed: bugs },
    };
    let required = goals::named(space, fixes, probes);
    let mut search = Search {
        fuzzing,
        executor,
        scope: Scope { required, is_shard: !shard.is_whole(), is_incomplete: false },
        fixes: fixes.iter(),
        started: Instant::now(),
        source: source(regressions.failed_in(space)),
        file: SeedRecord::begin(&shared, *shard, runs_dir),
        regressions,
        coverage: RunsCounted::new(runs_dir),
        overheads: Overheads::default(),
        warnings: Warnings::default(),
        not_carried_out_in_a_row: 0,
    };
    let mut ledger = Ledger::default();
    executor.run(&mut search, &mut ledger)?;
    search.conclude(&ledger)
}

impl<S: Source> Campaign for Search<'_, S> {
    type Label = (Box<Candidate>, Instant);

    fn next(
        &mut self,
        job: usize,
        ledger: &Ledger,
    ) -> Result<Option<Task<Self::Label>>, CampaignError> {
        self.file.keep_up(ledger, &self.scope);
        loop {
            match self.next_plan(job, ledger)? {
                Next::End => break,
                Next::Skip => {}
                Next::Run(candidate) => {
                    printing::start(&candidate, self.started.elapsed());
                    consent::risks(&candidate.plan).iter().for_each(terminal::result);
                    return Ok(Some(Task {
                        work: Work::Plan(Box::new(candidate.plan.clone())),
                        folder: self.fuzzing.runs_dir.clone(),
                        time_max: time_max(&candidate.plan),
                        label: (candidate, Instant::now()),
                    }));
                }
            }
        }
        Ok(None)
    }

    fn review(
        &mut self,
        (candidate, began): Self::Label,
        RunResult { mut attempt, .. }: RunResult,
        mut record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        let label = candidate.label;
        attempt.judged = attempt.judged.map(|it| it.with_fixed(&self.executor.policy.fixed));
        let has_failed = record.outcome == RunOutcome::Invalid;
        if self.executor.attempts.are_interrupted()
            && !has_failed
            && attempt.validity() != Validity::Invalid
        {
            // The judgement covers only a part of the plan.
            self.discard(attempt);
            return Ok(None);
        }
        self.note_coverage(&candidate.plan, &attempt)?;
        candidate.sign(&mut record, self.started.elapsed());
        let judged = attempt.judged.as_ref().ok().filter(|_| !matches!(label, Label::Fix(_)));
        let remark = judged.and_then(|it| self.source.learn(&candidate, it));
        if judged.is_some() && self.is_real() {
            self.overheads.add(began.elapsed().saturating_sub(record.effort.worked));
        }
        if !has_failed || matches!(label, Label::Probe(_) | Label::Fix(_)) {
            printing::note(&printing::line(&candidate, &attempt, &record));
        }
        let warnings = attempt.judged.as_ref().map(Warning::all).unwrap_or_default();
        let is_example = self.warnings.add(&warnings, &shown(&attempt.run));
        // A leak leaves a run valid, but the summary has the command that replays it.
        if has_failed || !record.bugs.is_empty() {
            attempt.keep(&self.fuzzing.runs_dir);
            terminal::complain(bug_report::write(&attempt.run));
            if has_failed {
                self.report_failure(&candidate, &attempt, remark)?;
            }
        } else if (record.outcome == RunOutcome::Valid && !is_example) || self.fuzzing.keep_runs {
            // An unknown run keeps its directory, as does an example of a warning.
            self.discard(attempt);
        } else if candidate.plan.is_round() && record.outcome != RunOutcome::Valid {
            terminal::note(format_args!("        its files are in {}", shown(&attempt.run)));
        }
        Ok(Some(record))
    }
}

impl Candidate {
    /// Adds what only the search knows to the record of its run.
    fn sign(&self, record: &mut Record, ended_after: Duration) {
        let (label, goal) = match self.label {
            Label::Fix(bug) => (Fix::name(bug), Fix::name(bug)),
            Label::Probe(name) => (name.into(), goals::probe_name(name)),
            Label::Random { .. } | Label::Guided { .. } => {
                ("random".into(), goals::probe_name("random"))
            }
        };
        (record.label, record.seed, record.ended_after) = (label, self.seed, ended_after);
        if record.outcome.is_verdict() {
            record.tested.extend(goals::tested_by(&self.plan).chain([goal]));
        }
        if matches!(self.label, Label::Fix(_)) {
            // Its episodes end long before its plan's time.
            record.effort.worked = Duration::ZERO;
        }
    }
}

impl<S: Source> Search<'_, S> {
    fn is_real(&self) -> bool {
        self.fuzzing.space.target.capabilities().controls_tikv()
    }

    /// Every fix is tested, whatever the limits are.
    fn next_plan(&mut self, job: usize, ledger: &Ledger) -> Result<Next, CampaignError> {
        if let Some((bug, plan)) = self.fixes.find_map(|it| Some((it.bug, it.plan.clone().ok()?))) {
            return Ok(Next::Run(Box::new(Candidate {
                label: Label::Fix(bug),
                seed: plan.config.seed,
                plan,
            })));
        }
        self.time_left(ledger).map_or(Ok(Next::End), |left| self.source.next(job, left))
    }

    fn report_failure(
        &mut self,
        candidate: &Candidate,
        attempt: &Attempt,
        remark: Option<String>,
    ) -> Result<(), CampaignError> {
        let (Candidate { label, seed, .. }, space) = (candidate, &self.fuzzing.space);
        let earlier = self.regressions.failed_in(space);
        if matches!(label, Label::Random { .. }) && earlier.iter().all(|it| it.0 != *seed) {
            self.regressions.add(*seed, space)?;
        }
        // The summary of a run with only a leak would call it valid.
        if attempt.validity() == Validity::Invalid {
            printing::failure(candidate, attempt, self.started.elapsed())?;
        }
        let unfixed = self.executor.policy.unfixed(attempt.findings());
        remark.into_iter().chain(unfixed).for_each(terminal::result);
        Ok(())
    }

    /// Returns the time that the next plan may take, or `None` if the search is over.
    fn time_left(&self, ledger: &Ledger) -> Option<Duration> {
        let has_failed = ledger.first_failure().is_some() && !self.fuzzing.keep_going;
        let (overhead, shortest) = if self.is_real() {
            (self.overheads.usual(), SHORTEST_PROBE)
        } else {
            (Duration::ZERO, Duration::from_nanos(1))
        };
        let time_max = self.fuzzing.time_max.unwrap_or(Duration::MAX);
        let left = time_max.saturating_sub(self.started.elapsed() + overhead);
        (!has_failed && (left >= shortest || ledger.records().is_empty()))
            .then_some(left.max(shortest))
    }

    /// Adds to the coverage, or gives up if too many plans in a row have not run.
    fn note_coverage(&mut self, plan: &Plan, attempt: &Attempt) -> Result<(), CampaignError> {
        let reason = match &attempt.judged {
            Ok(judgement) => {
                self.file.coverage.count(plan, judgement.coverage());
                self.coverage.count(plan, judgement.coverage());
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

    fn discard(&self, attempt: Attempt) {
        if self.fuzzing.keep_runs {
            attempt.keep(&self.fuzzing.runs_dir);
        } else {
            attempt.discard();
        }
    }

    /// Prints the totals, and returns the verdict on all runs.
    fn conclude(mut self, ledger: &Ledger) -> Result<RunVerdict, CampaignError> {
        self.scope.is_incomplete = self.executor.attempts.are_interrupted();
        self.file.store(ledger, &self.scope);
        let (tally, elapsed) = (ledger.tally(&self.scope), self.started.elapsed());
        let of_all_jobs = elapsed * self.executor.jobs as u32;
        self.source.conclude(ledger, &tally, of_all_jobs, &self.fuzzing.runs_dir);
        self.warnings.lines(report::Form::of_stdout()).iter().for_each(|it| terminal::prepared(it));
        printing::totals(ledger, &tally, elapsed);
        if self.scope.is_incomplete {
            return tally
                .interrupted(Some(self.fuzzing.runs_max).filter(|it| *it < u64::MAX), "plans");
        }
        tally.print_objections(ledger);
        Ok(tally.verdict)
    }
}
