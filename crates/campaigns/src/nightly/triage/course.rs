//! One night's work on one bug: repeat its reproducer or a failed plan, search for a smaller one, measure the best,
//! and run that on the baseline.
//!
//! It changes no record. Every figure in its result was measured on tonight's builds, apart from the
//! earlier runs on the same baseline.

use super::{Due, baseline, searches};
use crate::{
    CampaignError,
    attempts::{Attempt, Sought, held::Reuse},
    earlier_rounds::EarlierRounds,
    ledger::{Build, Found},
    nightly::{
        records::bugs::{OnBaseline, ReproducerReport, Search, StoredPlan, Triaged},
        settings,
    },
    shrink::{self, Depth, JOURNAL, Runner, ShrinkJournal, Stop, Trial},
    statistics::{Comparison, FAILURES, Runs},
    triggers,
};
use checker::Validity;
use explain::bug::Shrunk;
use plan::{Plan, config::Config, kind::Reduction};
use std::{path::Path, time::Duration};

const ATTEMPTS_PER_STEP: u32 = 3;
/// The runs on fresh clusters that confirm a step, and the most that measure the last one's rate.
const CONFIRMING_RUNS: u32 = 3;
const RATE_RUNS_MAX: u32 = 10;
/// The most runs of a stored reproducer in one night.
const RECHECKS_MAX: u32 = 60;
/// The baseline gets time for so many runs, which clear it of a reproducer that always fails.
const BASELINE_RUNS: u32 = 12;
/// A plan that is still large gets so many, within a fifth of the time. One failure there decides.
const BASELINE_RUNS_MIN: u32 = 2;
const BASELINE_DIVISOR: u32 = 5;

/// Lets a runner have tonight's build for a plan with this configuration.
pub type UseBuild<'a> = &'a dyn Fn(&Config, &mut Runner, &mut Triaged) -> Result<(), CampaignError>;

/// The work on a bug.
pub struct Course<'a> {
    pub due: &'a Due,
    pub night: &'a Path,
    pub runner: &'a mut Runner,
    pub use_build: UseBuild<'a>,
    pub baseline: Option<&'a Config>,
    /// Takes a line about each step.
    pub say: &'a mut dyn FnMut(&str),
    pub result: &'a mut Triaged,
    /// The smallest plan that has failed on a fresh cluster tonight.
    pub best: Option<Best>,
}

/// A plan, and its runs on fresh clusters of tonight's build.
#[derive(Debug)]
pub struct Best {
    pub plan: Plan,
    pub earlier: EarlierRounds,
    sought: Sought,
    /// True for the record's reproducer.
    is_stored: bool,
    runs: Runs,
    /// The time of those that failed, and the last of them.
    failed_after: Duration,
    pub evidence: Option<Attempt>,
    /// The runs of plans without faults in its search, if all of them passed.
    passes_without_faults: u32,
}

impl Best {
    pub(super) fn new(mut plan: Plan, earlier: EarlierRounds, sought: Sought) -> Self {
        sought.aim(&mut plan);
        Self {
            plan,
            earlier,
            sought,
            is_stored: false,
            runs: Runs::default(),
            failed_after: Duration::ZERO,
            evidence: None,
            passes_without_faults: 0,
        }
    }

    /// Returns what a user is told of it.
    pub fn reproducer(&self, archive: String) -> ReproducerReport {
        let Self { plan, runs, .. } = self;
        let rounds = Some(&self.earlier).filter(|it| !it.is_empty());
        let rounds = rounds.map_or_default(|it| format!(", {}", it.describe()));
        let found = self.found();
        let shrunk = (plan.traits().has_schedule && self.earlier.is_empty()).then(|| Shrunk {
            faults: plan.faults.len(),
            aims: triggers::of_plan(plan),
            is_stressed: !plan.config.target.stress_groups().is_empty(),
            passes_without_faults: self.passes_without_faults,
            lead: found.as_ref().and_then(|found| found.lead.clone()),
        });
        ReproducerReport {
            found,
            shrunk,
            archive,
            plan: plan.describe() + &rounds,
            shows: self.evidence.as_ref().map_or_default(Attempt::failures_in_short),
            faults: plan.faults.len(),
            clients: if plan.traits().runs_workload() {
                plan.config.workload.concurrency
            } else {
                1
            },
            runs: *runs,
            seconds: self.failed_after.as_secs_f64() / f64::from(runs.failed.max(1)),
        }
    }

    /// Returns its failure, as its last failed run has it.
    fn found(&self) -> Option<Found> {
        let judged = self.evidence.as_ref()?.judged.as_ref().ok()?;
        let mut findings = findings::ranked(&judged.findings).into_iter();
        Some(Found::of(findings.find(|finding| self.sought.is(finding))?, judged))
    }

    /// Returns the message of its failure, if that is a panic of a store.
    fn panic_of_tikv(&self) -> Option<&str> {
        let judged = self.evidence.as_ref()?.judged.as_ref().ok()?;
        let own = || judged.findings.iter().filter(|finding| self.sought.is(finding));
        let crash = judged.cluster.crashes.iter().find(|crash| {
            let is_in_rust =
                crash.diagnosis.location.as_ref().is_some_and(|at| at.contains(".rs:"));
            is_in_rust && own().any(|finding| finding.detail() == Some(&crash.signature))
        });
        crash?.diagnosis.message.as_deref()
    }

    fn keep(&mut self, failed: Option<Attempt>) {
        if let Some(earlier) = failed.and_then(|it| self.evidence.replace(it)) {
            earlier.discard();
        }
    }
}

impl Course<'_> {
    /// Goes as far as the time allows.
    pub fn run(&mut self) -> Result<(), Stop> {
        let bug = &self.due.bug;
        let mut search = None;
        let mut candidate = None;
        if let Some(stored) = bug.plan() {
            let (plan, earlier) = stored.parsed()?;
            (self.use_build)(&plan.config, self.runner, self.result)?;
            let mut own = Best {
                is_stored: true,
                passes_without_faults: bug.shrunk().map_or(0, |own| own.passes_without_faults),
                ..Best::new(plan, earlier, stored.sought.clone())
            };
            self.recheck(&mut own)?;
            if own.evidence.is_some() {
                search = bug.search.clone().filter(|search| search.folder == stored.search);
                candidate = Some(own);
            } else if self.due.row().is_some() && bug.needs_new_plan(&self.due.origin, self.result)
            {
                self.result.begun_anew = Some("its reproducer no longer shows it".into());
            } else {
                self.result.finished = true;
                return Ok(());
            }
        }
        if candidate.is_none() {
            (search, candidate) = self.start()?;
        }
        let ended = self.improve(&mut candidate, search.as_ref());
        if let Some(search) = &mut search {
            search.is_over |= matches!(ended, Ok(true));
        }
        self.result.search.clone_from(&search);
        self.result.tries = self.runner.effort.attempts;
        self.best = candidate.filter(|best| best.evidence.is_some());
        if let Some((best, search)) =
            self.best.as_ref().zip(search).filter(|(best, _)| !best.is_stored)
        {
            let plan = self.runner.settings.applied_to(best.plan.clone());
            self.result.plan = Some(StoredPlan::of(&plan, &best.earlier, &search)?);
        }
        self.result.finished = ended?;
        if let Some(baseline) = self.baseline.filter(|_| self.result.tries > 0) {
            self.result.baseline = Some(self.compare(baseline)?);
        }
        Ok(())
    }

    /// Runs the record's reproducer until it fails, or has passed as often as can help.
    fn recheck(&mut self, own: &mut Best) -> Result<(), Stop> {
        let wanted = self.due.bug.passes_wanted(&self.due.origin, &self.result.tested);
        while own.runs.failed == 0
            && own.runs.valid < wanted
            && own.runs.all() < RECHECKS_MAX
            && !own.runs.cannot_be_judged(RECHECKS_MAX)
        {
            self.run_once(own, Duration::ZERO)?;
        }
        Ok(())
    }

    /// Shrinks and measures. Returns true if nothing is left for later nights.
    fn improve(
        &mut self,
        candidate: &mut Option<Best>,
        search: Option<&Search>,
    ) -> Result<bool, Stop> {
        let mut is_finished = true;
        if let Some(search) = search.filter(|search| !search.is_over)
            && let Some(folder) = searches::folder(search, self.night)
        {
            is_finished = in_time(self.shrink(candidate, search, &folder))?;
        }
        let Some(best) = candidate else { return Ok(is_finished) };
        let spare = self.time_for_baseline(best);
        let mut measure = || {
            while best.runs.failed < FAILURES && best.runs.all() < RATE_RUNS_MAX {
                // Without a failed run, there is no reproducer to ask the baseline about.
                self.run_once(best, if best.evidence.is_some() { spare } else { Duration::ZERO })?;
            }
            Ok(())
        };
        Ok(in_time(measure())? && is_finished)
    }

    /// Returns the time that lets the baseline be asked about a plan at all.
    fn time_for_baseline(&self, best: &Best) -> Duration {
        if self.baseline.is_none() {
            return Duration::ZERO;
        }
        let each = self.runner.cost(&best.plan, true);
        // The last run begins only if it could run to its end.
        (each * BASELINE_RUNS_MIN).min(self.due.time / BASELINE_DIVISOR).max(each + each / 4)
    }

    /// Continues a search from its journal, which first repeats the earlier nights' decisions.
    fn shrink(
        &mut self,
        candidate: &mut Option<Best>,
        Search { wanted, .. }: &Search,
        folder: &Path,
    ) -> Result<(), Stop> {
        let file = folder.join("plan.json");
        let plan = Plan::read(&file)?;
        let earlier = EarlierRounds::read(&file, &plan)?;
        let first = Best::new(plan, earlier, wanted.sought.clone());
        (self.use_build)(&first.plan.config, self.runner, self.result)?;
        if !matches!(
            first.plan.traits().reduction,
            Reduction::OfSchedule | Reduction::OfEpisodes(_)
        ) {
            candidate.get_or_insert(first);
            return Ok(());
        }
        let begin = || Ok(wanted.clone());
        let journal = ShrinkJournal::of_plan(
            &folder.join(JOURNAL),
            &first.plan,
            &file,
            ATTEMPTS_PER_STEP,
            begin,
        )?;
        let spare = candidate.as_ref().map(|best| self.time_for_baseline(best));
        self.runner.earlier = first.earlier;
        let mut trial = Trial::new(self.runner, journal, wanted.sought.clone(), self.say);
        trial.later_runs = if self.baseline.is_some() { BASELINE_RUNS } else { 0 };
        trial.spare = spare.unwrap_or_default();
        let mut search = shrink::Search { trial, best: first.plan, folder, depth: Depth::Small };
        let progress = || std::fs::metadata(folder.join(JOURNAL)).map(|file| file.len()).ok();
        let before = progress();
        let ended = search.run(CONFIRMING_RUNS);
        self.result.lacks_time = matches!(ended, Err(Stop::TimeIsOver)) && progress() == before;
        let shrink::Search { mut trial, best: plan, .. } = search;
        let confirmed = trial.confirmed_now(&plan)?;
        let runs =
            Runs { valid: confirmed.counts.passed(), failed: confirmed.counts.failed, unknown: 0 };
        let evidence = trial.evidence(&plan).filter(|_| runs.failed > 0);
        // The journal also has the failures of earlier nights.
        self.result.recurred |= runs.failed > 0 || trial.has_recurred && self.due.row().is_some();
        let smallest = Best::new(plan, trial.earlier().clone(), wanted.sought.clone());
        let is_same = |best: &Best| {
            best.plan == smallest.plan && best.earlier.len() == smallest.earlier.len()
        };
        let is_better = match candidate {
            Some(best) => evidence.is_some() && !is_same(best),
            None => trial.has_recurred,
        };
        if is_better {
            candidate.take().and_then(|best| best.evidence).into_iter().for_each(Attempt::discard);
            *candidate =
                Some(Best { runs, failed_after: confirmed.failed_after, evidence, ..smallest });
        } else {
            evidence.into_iter().for_each(Attempt::discard);
        }
        if let Some(best) = candidate {
            let calm = trial.without_faults;
            best.passes_without_faults = if calm.failed == 0 { calm.attempts } else { 0 };
        }
        ended
    }

    /// Runs a plan on a fresh cluster, if that leaves the time `spare`.
    pub(super) fn run_once(&mut self, best: &mut Best, spare: Duration) -> Result<(), Stop> {
        self.runner.earlier = best.earlier.clone();
        let tried = self.runner.run(&best.plan, Reuse::Never, spare)?;
        let (plan, result) = (best.plan.describe(), tried.attempt.describe());
        (self.say)(&format!("{plan}, on a fresh cluster: {result}"));
        let answer = best.sought.answer(&tried.attempt);
        best.runs.add(answer);
        if best.is_stored {
            self.result.rechecked = best.runs;
        }
        if answer == Validity::Unknown {
            self.result.undecided = Some(tried.attempt.describe());
        }
        if answer == Validity::Invalid {
            self.result.recurred = true;
            best.failed_after += tried.took;
            best.keep(Some(tried.attempt));
        } else {
            tried.attempt.discard();
        }
        Ok(())
    }

    fn compare(&mut self, baseline: &Config) -> Result<OnBaseline, Stop> {
        let builds: Vec<_> = settings::baseline::programs(baseline).collect();
        let defects = baseline.cluster.defects_shown();
        let mut so_far = OnBaseline {
            answer: Comparison::Undecided,
            runs: Runs::default(),
            reason: None,
            builds,
            defects,
        };
        let Some(best) = &self.best else {
            return Ok(OnBaseline { reason: Some("there is no reproducer".into()), ..so_far });
        };
        let mut rate = best.runs;
        if let Some(stored) = self.due.bug.reproducer.as_ref().filter(|_| best.is_stored) {
            rate = stored.runs.followed_by(rate);
            let earlier = stored.triage.as_ref().and_then(|it| it.result.baseline.as_ref());
            let same =
                earlier.filter(|it| it.builds == so_far.builds && it.defects == so_far.defects);
            so_far.runs = same.map_or_default(|it| Runs { unknown: 0, ..it.runs });
        }
        let Some(baseline) = baseline::in_place_of(baseline, self.runner.build.as_ref()) else {
            let reason = "it is a client program, and the reproducer uses none";
            return Ok(OnBaseline { reason: Some(reason.into()), ..so_far });
        };
        let own = self.runner.build.replace(baseline);
        // A failure there says nothing about tonight's build.
        let observer = self.runner.observer.take();
        self.runner.earlier = best.earlier.clone();
        let result = baseline::compare(self.runner, &best.plan, &best.sought, rate, so_far);
        self.runner.build = own;
        self.runner.observer = observer;
        let tonight = self.runner.build.as_ref().map_or_default(|build| Build::all_of(build, ""));
        Ok(baseline::allowing_for_assertions(result?, &tonight, best.panic_of_tikv()))
    }
}

/// Returns false if the time was over.
fn in_time(ended: Result<(), Stop>) -> Result<bool, Stop> {
    match ended {
        Err(Stop::TimeIsOver) => Ok(false),
        ended => ended.map(|()| true),
    }
}
