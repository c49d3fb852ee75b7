//! The step of triage that continues a bug's *search*, which shrinks a failed plan.
//!
//! The search's journal first repeats the earlier decisions. The step then tries smaller plans for
//! a while, and confirms the smallest on fresh clusters. That becomes the reproducer.

use super::{
    files::Reproduction,
    searches,
    step::{Step, no_plan},
};
use crate::{
    earlier_rounds::EarlierRounds,
    nightly::records::bugs::{Bug, Search, StoredPlan},
    shrink::{self, Depth, JOURNAL, ShrinkJournal, Stop, Trial},
    statistics::{CONFIRMING_FAILURES, FAILURES, Runs},
};
use plan::{Plan, kind::Reduction};
use std::time::{Duration, Instant};

/// After this time a step begins no further plan. A shorter one would mostly confirm.
pub const SEARCH_TIME: Duration = Duration::from_mins(2);
/// The runs on fresh clusters that confirm a smaller plan.
pub const CONFIRMING_RUNS: u32 = 3;
const ATTEMPTS_PER_PLAN: u32 = 3;

impl Step<'_> {
    pub fn search(&mut self) -> Result<(), Stop> {
        let case = self.case;
        let mut search = case.bug.search.clone().ok_or_else(no_plan)?;
        let folder = searches::folder(&search, self.night).ok_or_else(no_plan)?;
        let file = folder.join("plan.json");
        let mut failed = Plan::read(&file)?;
        let earlier = EarlierRounds::read(&file, &failed)?;
        let wanted = search.wanted.clone();
        wanted.sought.aim(&mut failed);
        self.use_build(&failed.config)?;
        if !matches!(failed.traits().reduction, Reduction::OfSchedule | Reduction::OfEpisodes(_)) {
            self.result.search = Some(Search { is_over: true, ..search });
            return Ok(());
        }
        let sought = wanted.sought.clone();
        let journal = folder.join(JOURNAL);
        let journal =
            ShrinkJournal::of_plan(&journal, &failed, &file, ATTEMPTS_PER_PLAN, || Ok(wanted))?;
        let steps_before = journal.len();
        let reproducer = case.bug.plan().filter(|_| !case.needs_plan());
        let reproducer = reproducer.map(StoredPlan::parsed).transpose()?;

        self.runner.earlier = earlier;
        let mut trial = Trial::new(&mut self.runner, journal, sought.clone(), self.say);
        trial.pauses_at = Some(Instant::now() + SEARCH_TIME);
        trial.reproducer.clone_from(&reproducer);
        let mut shrinking =
            shrink::Search { trial, best: failed, folder: &folder, depth: Depth::Small };
        let ended = shrinking.run(CONFIRMING_RUNS);
        let shrink::Search { mut trial, best, .. } = shrinking;

        search.is_over = ended.is_ok();
        self.result.search = Some(search.clone());
        self.result.rechecked = trial.runs_of_reproducer;
        self.result.recurred = trial.has_failed_now;
        let has_progressed = trial.journal.len() > steps_before;
        let confirmed = trial.confirmed_now(&best)?;
        let attempt = trial.evidence(&best);
        let without_faults = trial.without_faults;
        drop(trial);

        let counts = confirmed.counts;
        let fresh = Runs { valid: counts.passed(), failed: counts.failed, unknown: 0 };
        let current = reproducer.as_ref().map(|(plan, _)| plan);
        match attempt {
            Some(attempt) if is_better(&best, fresh, current, &case.bug) => {
                let has_failed_without_faults = without_faults.failed > 0;
                let passes = if has_failed_without_faults { 0 } else { without_faults.attempts };
                let reproduction = Reproduction {
                    plan: &best,
                    sought: &sought,
                    attempt: &attempt,
                    // The failure for which the search kept it comes first.
                    rate: Runs::ONE_FAILURE.merge(fresh),
                    took: confirmed.failed_after / fresh.failed,
                    passes_without_faults: passes,
                };
                self.adopt(&reproduction, &search)?;
            }
            Some(attempt) => attempt.discard(),
            None => {}
        }
        match ended {
            Err(Stop::TimeIsOver) if has_progressed => Ok(()),
            ended => ended,
        }
    }
}

/// Returns true if a plan with these runs on fresh clusters should replace the `current` reproducer.
fn is_better(plan: &Plan, fresh: Runs, current: Option<&Plan>, bug: &Bug) -> bool {
    let Some(current) = current else { return fresh.failed > 0 };
    // The search repeats the faults of a plan that rarely fails.
    let is_rare = bug.rate().failed < FAILURES;
    let is_no_larger = plan.faults.len() <= current.faults.len();
    fresh.failed >= CONFIRMING_FAILURES && (is_no_larger || is_rare)
}
