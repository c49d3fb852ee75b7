//! [`Step`]: one attempt at a bug's candidate or reproducer, on tonight's build or on the baseline.
//!
//! It changes no record. Its result has only the runs that it made, and the record adds them up.

use super::{
    Case, baseline, candidates,
    failures::Failures,
    files::{Files, Reproduction},
};
use crate::{
    CampaignError,
    attempts::{Sought, held::Reuse},
    ledger::{self, Build, Record, Role},
    nightly::{
        records::{
            bugs::{Candidate, OnBaseline, Search, StoredPlan, TestedBuild, Triaged},
            results::Results,
        },
        settings::targets::Targets,
    },
    shrink::{Runner, Stop, Tried},
    statistics::{CONFIRMING_FAILURES, Comparison, Runs},
};
use parking_lot::Mutex;
use plan::{Plan, config::Config};
use std::{path::Path, sync::Arc, time::Duration};

/// How often a step begins a run again that a known crash has ended.
const CRASH_RETRIES_MAX: u32 = 2;

/// A step in progress.
pub struct Step<'a> {
    pub case: &'a Case,
    /// The directory of the nightly run.
    pub night: &'a Path,
    pub targets: &'a Targets,
    pub results: &'a Arc<Mutex<Results>>,
    pub runner: Runner,
    /// Takes a line about each attempt.
    pub say: &'a mut dyn FnMut(&str),
    pub result: &'a mut Triaged,
}

impl Step<'_> {
    /// Runs the candidate that is expected to fail soonest. Its second failure makes it the
    /// reproducer.
    pub fn run_candidate(&mut self) -> Result<(), Stop> {
        let candidate = choose_candidate(self.case, self.night, self.result)?;
        let plan = candidates::plan(&candidate.search, candidate.form, self.night);
        let plan = plan.ok_or_else(no_plan)?;
        self.use_build(&plan.config)?;
        let sought = &candidate.search.wanted.sought;
        let (runs, tried) = self.run_once(&plan, sought)?;
        self.result.recurred = runs.failed > 0;
        self.result.candidates.push(Candidate { runs, ..candidate.clone() });
        let rate = candidate.runs.merge(runs).as_rate();
        if runs.failed == 0 || rate.failed < CONFIRMING_FAILURES {
            tried.attempt.discard();
            return Ok(());
        }
        let search = search_of(&candidate, self.case);
        let reproduction = Reproduction {
            plan: &plan,
            sought,
            attempt: &tried.attempt,
            rate,
            took: tried.took,
            passes_without_faults: 0,
        };
        self.adopt(&reproduction, &search)
    }

    /// Runs the reproducer on tonight's build.
    pub fn run_reproducer(&mut self) -> Result<(), Stop> {
        let bug = &self.case.bug;
        let (plan, sought) = self.load_reproducer()?;
        let (runs, tried) = self.run_once(&plan, &sought)?;
        let target = bug.on(&self.case.origin);
        let is_proof = target.is_some_and(|target| target.reproduced_before(&self.result.tested));
        let runs = if is_proof { runs.of_one_cluster(bug.rate().passes_for_fix()) } else { runs };
        self.result.rechecked = runs;
        if runs.failed == 0 {
            tried.attempt.discard();
            return Ok(());
        }
        let streak = target.map_or(0, |target| target.streak);
        let missed = Runs { valid: streak, ..Runs::default() };
        let reproduction = Reproduction {
            plan: &plan,
            sought: &sought,
            attempt: &tried.attempt,
            rate: bug.rate().followed_by(runs.merge(missed)),
            took: tried.took,
            passes_without_faults: bug.shrunk().map_or(0, |shrunk| shrunk.passes_without_faults),
        };
        self.keep(&reproduction)
    }

    /// Runs the reproducer on the baseline, unless the runs so far decide already. `so_far` has them.
    pub fn run_on_baseline(&mut self, baseline: &Config, so_far: OnBaseline) -> Result<(), Stop> {
        let bug = &self.case.bug;
        let (plan, sought) = self.load_reproducer()?;
        let Some(baseline) = baseline::in_place_of(baseline, self.runner.build.as_ref()) else {
            let reason = "it is a client program, and the reproducer uses none";
            self.result.baseline = Some(so_far.without_answer(reason));
            return Ok(());
        };
        let mut runs = Runs::default();
        if bug.rate().compare(so_far.runs) == Comparison::Undecided {
            let own = self.runner.build.clone();
            self.runner.use_baseline(baseline);
            (self.say)("on the baseline:");
            let ran = self.run_once(&plan, &sought);
            self.runner.build = own;
            let (counted, tried) = ran?;
            tried.attempt.discard();
            runs = counted.of_one_cluster(bug.rate().passes_for_regression());
        }
        let mut compared = so_far.with_runs(runs, bug.rate());
        if let Some(why) = &self.result.undecided {
            compared.reason = Some(format!("a run there: {why}"));
        }
        let report = bug.last_reproduced();
        let panic = report.and_then(|report| report.panic.as_deref());
        let tonight = self.runner.build.as_ref().map_or_default(|build| Build::all_of(build, ""));
        let compared = baseline::allowing_for_assertions(compared, &tonight, panic);
        self.result.baseline = Some(compared.clone());
        let reproduced = bug.reproducer.as_ref().and_then(|reproducer| reproducer.triage.as_ref());
        if let Some(reproduced) = reproduced.filter(|own| own.night == self.case.night)
            && compared.answer != Comparison::Undecided
        {
            self.files().archive(&plan, &reproduced.result, Some(&compared))?;
        }
        Ok(())
    }

    /// Lets the runner have tonight's build for a plan with this configuration.
    pub(super) fn use_build(&mut self, config: &Config) -> Result<(), CampaignError> {
        let Case { bug, origin, target, .. } = self.case;
        let shown_on = bug.on(origin).map(|target| &target.origin);
        let build = self.targets.build_for(config, shown_on).map_err(CampaignError::Unsuited)?;
        let builds = self.targets.builds_on(Some(origin.number), &build, target);
        let defects = build.cluster.defects_shown();
        self.result.build = TestedBuild::name(&builds, &defects);
        self.result.tested = TestedBuild::of(&builds, &defects);
        self.result.replay_flags = build.named_words();
        let issue = bug.declared_as().or_else(|| bug.issue.clone());
        let role = Role::Triage { issue, key: Some(bug.key.as_str().into()) };
        let first = Record::new(self.result.label.clone(), ledger::Step::new(role, target));
        let first = Record { builds, ..first };
        let failures = Failures::new(Arc::clone(self.results), first, self.case.rows.first());
        self.runner.observer = Some(Box::new(failures));
        self.runner.build = Some(build);
        Ok(())
    }

    /// Makes a plan the bug's reproducer.
    pub(super) fn adopt(&mut self, found: &Reproduction<'_>, search: &Search) -> Result<(), Stop> {
        let plan = self.runner.settings.applied_to(found.plan.clone());
        self.result.plan = Some(StoredPlan::of(&plan, &self.runner.earlier, search)?);
        self.result.search = Some(search.clone());
        if self.case.bug.plan().is_some() && self.case.needs_plan() {
            self.result.begun_anew = Some("its reproducer no longer shows it".into());
        }
        self.keep(found)
    }

    /// Keeps a failed run of the reproducer in place of tonight's earlier one.
    fn keep(&mut self, reproduction: &Reproduction<'_>) -> Result<(), Stop> {
        self.result.recurred = true;
        let files = Files { night: self.night, runner: &self.runner, case: self.case };
        files.describe(reproduction, self.result)?;
        let baseline = self.case.bug.on_baseline();
        let answer = baseline.filter(|baseline| baseline.answer != Comparison::Undecided);
        files.archive(reproduction.plan, self.result, answer)?;
        files.remove_earlier_runs();
        Ok(())
    }

    fn files(&self) -> Files<'_> {
        Files { night: self.night, runner: &self.runner, case: self.case }
    }

    /// Returns the reproducer and its failure, and prepares the runner for it.
    fn load_reproducer(&mut self) -> Result<(Plan, Sought), CampaignError> {
        let stored = self.case.bug.plan().ok_or_else(no_plan)?;
        let (mut plan, earlier) = stored.parsed()?;
        stored.sought.aim(&mut plan);
        self.use_build(&plan.config)?;
        self.runner.earlier = earlier;
        Ok((plan, stored.sought.clone()))
    }

    /// Runs a plan on a fresh cluster. An episode takes less time than the cluster's start, so it
    /// runs many times there.
    ///
    /// A server that a known bug has crashed stays down, and the rest of a schedule then tests
    /// little. So such a run ends at once, and begins again. Only the last try goes on regardless,
    /// because the crash may come in every run.
    fn run_once(&mut self, plan: &Plan, sought: &Sought) -> Result<(Runs, Tried), Stop> {
        let mut batch = sought.batch(plan);
        let may_stop = batch.execution.fail_fast && batch.traits().has_schedule;
        let mut retries = if may_stop { CRASH_RETRIES_MAX } else { 0 };
        loop {
            batch.execution.stops_at_crash = retries > 0;
            let tried = self.runner.run(&batch, Reuse::Never, Duration::ZERO)?;
            let outcome = tried.attempt.describe();
            (self.say)(&format!("{}, on a fresh cluster: {outcome}", plan.describe()));
            if retries > 0 && sought.was_prevented_by_known_crash(&tried.attempt) {
                retries -= 1;
                tried.attempt.discard();
                continue;
            }
            let runs = sought.runs(&batch, &tried.attempt);
            if runs.decided() == 0 {
                self.result.undecided = Some(outcome);
            }
            return Ok((runs, tried));
        }
    }
}

/// Returns the next candidate. The result gets the new ones, and a search if the bug needs one, so
/// that a later night can go on even if no run follows.
pub fn choose_candidate(
    case: &Case,
    night: &Path,
    result: &mut Triaged,
) -> Result<Candidate, CampaignError> {
    result.candidates = candidates::new(case, night)?;
    let best = candidates::best(case, &result.candidates, night).ok_or_else(no_plan)?;
    let unfinished = case.search_for_plan().filter(|search| !search.is_over);
    result.search = Some(unfinished.cloned().unwrap_or_else(|| search_of(&best, case)));
    Ok(best)
}

/// Returns a candidate's search as it now stands.
fn search_of(candidate: &Candidate, case: &Case) -> Search {
    let current = case.bug.search.as_ref().filter(|own| own.folder == candidate.search.folder);
    current.unwrap_or(&candidate.search).clone()
}

pub(super) fn no_plan() -> CampaignError {
    CampaignError::Unsuited("its plan is gone".into())
}
