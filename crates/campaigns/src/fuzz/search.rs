//! A search as a campaign: takes plans from a [`Source`] until its deadline, and reports each result.
//!
//! It appends to the regressions file and chooses the runs to keep.

use super::{
    Fix, Fuzzing, Space, goals, printing,
    regressions::Regressions,
    source::{Candidate, Label, Source},
    sweep::name_of,
};
use crate::{
    CampaignError,
    attempts::{Attempt, Attempts, RunResult, time_max},
    bug_report,
    coverage::RunsCounted,
    executor::{Campaign, Executor, Task, Work},
    ledger::{Ledger, Policy, Record, Role, RunOutcome, Scope, Tolerated},
    seed_shards::SeedRecord,
    warnings::Warnings,
};
use checker::Validity;
use findings::known::Withdrawal;
use judge::{RunVerdict, Verdict};
use plan::{Plan, config::Config};
use run::preflight;
use run_directory::shown;
use std::time::{Duration, Instant};
use targets::undo::heal;

/// The number of plans in a row that cannot be executed before a search gives up.
const NOT_CARRIED_OUT_MAX: u64 = 10;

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
    warnings: Warnings,
    not_carried_out_in_a_row: u64,
    /// The first failure of the tester itself. The search goes on, and reports it last.
    internal_error: Option<String>,
}

/// Runs a search. `source` gets the seeds that failed earlier, each with the space that gives its plan.
pub(super) fn run<S: Source>(
    fuzzing: &Fuzzing,
    tolerated: Tolerated,
    fixes: &[Fix],
    probes: &[String],
    source: impl FnOnce(Vec<(u64, Space)>) -> Result<S, CampaignError>,
) -> Result<RunVerdict, CampaignError> {
    let Fuzzing { seed, runs_max, guided, space, shard, runs_dir, .. } = fuzzing;
    let regressions = Regressions::open(runs_dir)?;
    printing::beginning(fuzzing, &regressions);
    let attempts = &Attempts::new()?;
    let source = source(regressions.failed_in(space))?;
    heal::before_a_run()?;
    fixes.iter().filter_map(Fix::warning).for_each(text::note);
    let bugs: Vec<String> = fixes.iter().map(|it| it.bug.to_owned()).collect();
    let mut shared =
        serde_json::json!({ "seed": seed, "runs": runs_max, "guided": guided, "space": space });
    if !bugs.is_empty() {
        shared["fixed"] = bugs.clone().into();
    }
    let executor = &Executor {
        jobs: source.jobs().unwrap_or(1),
        // A run on real TiKV is too dear to continue after a violation.
        fail_fast: space.target.capabilities().controls_tikv(),
        policy: Policy { tolerated, fixed: bugs },
        ..Executor::new(attempts)
    };
    let required = goals::named(space, fixes, probes);
    let mut search = Search {
        fuzzing,
        executor,
        scope: Scope { required, is_shard: !shard.is_whole(), ..Scope::default() },
        fixes: fixes.iter(),
        started: Instant::now(),
        source,
        file: SeedRecord::begin(&shared, *shard, runs_dir),
        regressions,
        coverage: RunsCounted::new(runs_dir),
        warnings: Warnings::default(),
        not_carried_out_in_a_row: 0,
        internal_error: None,
    };
    search.file.identify(&Config { target: space.target.clone(), ..Config::default() });
    let mut ledger = Ledger::default();
    executor.run(&mut search, &mut ledger)?;
    search.source.take_skipped().into_iter().for_each(|it| ledger.append(it.into()));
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
        let Some(mut candidate) = self.next_plan(job, ledger)? else { return Ok(None) };
        printing::start(&candidate, self.started.elapsed());
        preflight::fit_to_cluster(&mut candidate.plan).iter().for_each(text::result);
        Ok(Some(Task {
            work: Work::Plan(Box::new(candidate.plan.clone())),
            folder: self.fuzzing.runs_dir.clone(),
            time_max: time_max(&candidate.plan),
            label: (Box::new(candidate), Instant::now()),
        }))
    }

    fn review(
        &mut self,
        (candidate, began): Self::Label,
        RunResult { mut attempt, .. }: RunResult,
        mut record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        let label = &candidate.label;
        let fixed = &self.executor.policy.fixed;
        attempt.judged = attempt.judged.map(|judged| judged.without(fixed, Withdrawal::Declared));
        let has_failed = record.outcome == RunOutcome::Invalid;
        if self.executor.attempts.are_interrupted()
            && !has_failed
            && attempt.validity() != Validity::Invalid
        {
            // The judgement covers only a part of the plan.
            self.discard(attempt);
            return Ok(None);
        }
        if let Some(why) = attempt.judged.as_ref().ok().and_then(Verdict::internal_error) {
            self.internal_error.get_or_insert_with(|| format!("{}: {why}", shown(&attempt.run)));
        }
        self.note_coverage(&candidate.plan, &attempt)?;
        candidate.sign(&mut record, self.started.elapsed());
        let judged = attempt.judged.as_ref().ok().filter(|_| !matches!(label, Label::Fix(_)));
        let remark = judged.and_then(|it| self.source.learn(&candidate, it));
        self.source.ended(&candidate, &record, began.elapsed());
        if !has_failed || matches!(label, Label::Scheduled { .. } | Label::Fix(_)) {
            printing::note(&printing::line(&candidate, &attempt, &record));
        }
        // The executor has printed the lacks of the build.
        let doubts = record.doubts();
        let warnings = doubts.iter().filter(|it| it.needs_files());
        let is_example = self.warnings.add(warnings, &shown(&attempt.run));
        // A leak leaves a run valid, but the summary has the command that replays it.
        if has_failed || !record.findings.is_empty() {
            attempt.keep(&self.fuzzing.runs_dir);
            text::complain(bug_report::write(&attempt.run));
            if has_failed {
                self.report_failure(&candidate, &attempt, remark)?;
            }
        } else if (record.outcome == RunOutcome::Valid && !is_example) || self.fuzzing.keep_runs {
            // An unknown run keeps its directory, as does an example of a warning.
            self.discard(attempt);
        } else if candidate.plan.is_round() && record.outcome != RunOutcome::Valid {
            text::note(format_args!("        its files are in {}", shown(&attempt.run)));
        }
        Ok(Some(record))
    }
}

impl Label {
    /// Returns the name of its probe or bug.
    pub fn name(&self) -> &str {
        match self {
            Self::Fix(bug) => bug,
            Self::Scheduled { step, .. } => name_of(&step.role),
            Self::Random { .. } | Self::Guided { .. } => "random",
        }
    }
}

impl Candidate {
    /// Adds what only the search knows to the record of its run.
    fn sign(&self, record: &mut Record, ended_after: Duration) {
        let name = self.label.name();
        let (label, goal) = match self.label {
            Label::Fix(bug) => (Fix::name(bug), Fix::name(bug)),
            _ => (name.into(), goals::probe_name(name)),
        };
        record.step = match &self.label {
            Label::Fix(bug) => Role::Fix { bug: (*bug).into() }.into(),
            Label::Scheduled { step, .. } => step.clone(),
            Label::Random { .. } | Label::Guided { .. } => Role::Random.into(),
        };
        record.label = label;
        record.seed = Some(self.seed);
        record.ended_after_s = Some(ended_after.as_secs_f64());
        if record.outcome.is_verdict() {
            record.tested.extend(goals::tested_by(&self.plan).chain([goal]));
        }
    }
}

impl<S: Source> Search<'_, S> {
    /// Every fix is tested, whatever the limits are.
    fn next_plan(
        &mut self,
        job: usize,
        ledger: &Ledger,
    ) -> Result<Option<Candidate>, CampaignError> {
        if let Some((bug, plan)) = self.fixes.find_map(|it| Some((it.bug, it.plan.clone().ok()?))) {
            return Ok(Some(Candidate { label: Label::Fix(bug), seed: plan.config.seed, plan }));
        }
        let after = self.started.elapsed();
        let is_late =
            self.fuzzing.time_max.is_some_and(|it| after >= it) && !ledger.records().is_empty();
        let has_failed = ledger.first_failure().is_some() && !self.fuzzing.keep_going;
        if has_failed || is_late && self.source.jobs().is_none() {
            return Ok(None);
        }
        self.source.next(job, after)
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
        remark.into_iter().chain(unfixed).for_each(text::result);
        Ok(())
    }

    /// Adds to the coverage, or gives up if too many plans in a row have not run.
    fn note_coverage(&mut self, plan: &Plan, attempt: &Attempt) -> Result<(), CampaignError> {
        let reason = match &attempt.judged {
            Ok(judgement) => {
                self.file.coverage.count(plan, &judgement.nemesis.coverage);
                self.coverage.count(plan, &judgement.nemesis.coverage);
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
        self.warnings.lines(report::Form::of_stdout()).iter().for_each(|it| text::prepared(it));
        printing::totals(ledger, &tally, elapsed);
        if self.scope.is_incomplete {
            return tally
                .interrupted(Some(self.fuzzing.runs_max).filter(|it| *it < u64::MAX), "plans");
        }
        tally.print_objections(ledger);
        self.internal_error.map_or(Ok(tally.verdict), |why| Err(CampaignError::Unexpected(why)))
    }
}
