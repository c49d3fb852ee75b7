//! Tries a smaller plan a few times to find out if it still fails, and records the answer in the
//! journal.
//!
//! In: a plan. Out: the plan that failed as wanted, or none. In virtual time a plan always gives
//! the same run. So the tries differ by the plan's seed, and the kept plan has the seed that
//! failed. On real processes every try is the same plan, and one failure may be luck. A plan is
//! kept only if it fails at least half as often as the `reference`, the first plan with few faults.
//! The rate of the last kept plan is measured at the end, and recorded in place of its step.

use super::{
    clue::Clue,
    deadline::Deadline,
    difference,
    journal::{ShrinkJournal, ShrinkStep, TrialPurpose},
};
use crate::{
    CampaignError,
    attempts::{Attempt, Attempts},
    earlier_rounds::EarlierRounds,
    replay::runs,
};
use checker::Validity;
use plan::Plan;
use run_directory::RunDirectory;
use std::{
    collections::BTreeMap,
    path::Path,
    time::{Duration, Instant},
};

/// The number of attempts in a row that cannot be executed before the search gives up.
const NOT_CARRIED_OUT_MAX: u32 = 20;

/// Tries plans.
#[derive(Debug)]
pub struct Trial<'a> {
    /// The journal of tried plans.
    pub journal: ShrinkJournal,
    runner: Runner<'a>,
    /// The failures and attempts of the plan that smaller ones are compared with.
    reference: Option<(u32, u32)>,
    /// The failures and attempts of each plan by its hash, those of unfinished steps included.
    counts: BTreeMap<String, (u32, u32)>,
    /// The last failed attempt of the current step, and of the last plan that was kept.
    failed: Option<Evidence>,
    kept: Option<Evidence>,
    not_carried_out: u32,
}

/// A failed attempt and its plan. Its directory is removed unless the attempt is taken.
#[derive(Debug)]
struct Evidence(Plan, Option<Attempt>);

impl Drop for Evidence {
    fn drop(&mut self) {
        self.1.take().into_iter().for_each(Attempt::discard);
    }
}

/// Runs plans until the deadline.
#[derive(Debug)]
pub struct Runner<'a> {
    attempts: Attempts,
    runs_dir: &'a Path,
    deadline: Deadline,
    /// The rounds that run before each plan.
    earlier: EarlierRounds,
}

impl<'a> Runner<'a> {
    pub fn new(
        runs_dir: &'a Path,
        deadline: Deadline,
        earlier: EarlierRounds,
    ) -> Result<Self, CampaignError> {
        Ok(Self { attempts: Attempts::within(deadline.left())?, runs_dir, deadline, earlier })
    }

    fn stop(&self) -> Option<Stop> {
        let stop = if self.deadline.has_passed() { Stop::TimeIsOver } else { Stop::Interrupted };
        self.attempts.are_interrupted().then_some(stop)
    }

    /// Runs a plan, if there is time for `needed` whole attempts.
    pub fn run(&mut self, plan: &Plan, needed: u32) -> Result<Attempt, Stop> {
        let is_late = !self.deadline.allows(needed, self.earlier.plans().chain([plan]));
        if let Some(stop) = self.stop().or(is_late.then_some(Stop::TimeIsOver)) {
            return Err(stop);
        }
        let mut began = Instant::now();
        let run = RunDirectory::create_apart(self.runs_dir, &plan.config.name)?;
        let attempt = self.attempts.make_after(
            &self.earlier,
            plan,
            run.clone(),
            self.runs_dir,
            |_, earlier| {
                earlier.discard();
                began = Instant::now();
            },
        );
        // An attempt that ended early says nothing about the plan.
        if let Some(stop) = self.stop()
            && !attempt.as_ref().is_ok_and(|it| it.validity() == Validity::Invalid)
        {
            let _ = std::fs::remove_dir_all(run.path());
            return Err(stop);
        }
        let attempt = attempt?;
        if let Ok(judged) = &attempt.judged {
            let worked_ms = judged.ended_early().map_or(plan.config.time_ms, |it| it.after_ms);
            self.deadline.measured(began.elapsed(), Duration::from_millis(worked_ms));
        }
        Ok(attempt)
    }
}

/// The reason why no further plan is tried.
#[derive(Debug)]
pub enum Stop {
    /// The user interrupted the search.
    Interrupted,
    /// The time is over.
    TimeIsOver,
    /// An attempt could not be made.
    Failure(CampaignError),
}

impl<E: Into<CampaignError>> From<E> for Stop {
    fn from(error: E) -> Self {
        Self::Failure(error.into())
    }
}

impl<'a> Trial<'a> {
    pub fn new(runner: Runner<'a>, journal: ShrinkJournal) -> Self {
        let mut counts = BTreeMap::<String, (u32, u32)>::new();
        for step in journal.steps() {
            let sum = counts.entry(step.plan_hash.clone()).or_default();
            *sum = (sum.0.saturating_add(step.failed), sum.1.saturating_add(step.attempts));
        }
        let reference = journal.reference();
        Self { journal, runner, reference, counts, failed: None, kept: None, not_carried_out: 0 }
    }

    /// The rounds that run before each plan.
    pub fn earlier(&self) -> &EarlierRounds {
        &self.runner.earlier
    }

    /// Returns true if a plan makes sense, and the earlier rounds can share its cluster.
    pub fn can_run(&self, plan: &Plan) -> bool {
        plan.check().is_ok() && self.earlier().can_precede(plan)
    }

    /// Returns true if a plan fails after these rounds, which then precede every later plan.
    pub fn fails_after(&mut self, plan: &Plan, earlier: &EarlierRounds) -> Result<bool, Stop> {
        let most = self.journal.attempts_per_step();
        let before = std::mem::replace(&mut self.runner.earlier, earlier.clone());
        let goes_on = |step: &ShrinkStep| step.failed == 0 && step.attempts < most;
        let step = self.step(plan, TrialPurpose::Probe, &earlier.describe(), goes_on);
        let has_failed = step.map(|it| it.failed > 0);
        if !matches!(has_failed, Ok(true)) {
            self.runner.earlier = before;
        }
        has_failed
    }

    /// Returns the hash that identifies a plan after the current earlier rounds.
    fn hash(&self, plan: &Plan) -> Result<String, CampaignError> {
        let own = self.journal.hash(plan)?;
        if self.earlier().is_empty() {
            return Ok(own);
        }
        let earlier = self.earlier().plans().map(Plan::to_json).collect::<Result<Vec<_>, _>>()?;
        Ok(format!("{own}+{}", plan::hash(&earlier.concat())))
    }

    /// Tries a plan once, with the seed of this round. Returns it and its clue if it failed.
    /// `guess` numbers the plans of a clue.
    pub fn probe(
        &mut self,
        plan: &Plan,
        guess: usize,
        round: u32,
    ) -> Result<Option<(Plan, Option<Clue>)>, Stop> {
        if !self.can_run(plan) {
            return Ok(None);
        }
        let plan = seeded(plan, plan.config.seed.wrapping_add(round.into()));
        let detail = format!("guess {guess}, attempt {}", round + 1);
        let step = self.step(&plan, TrialPurpose::Probe, &detail, |step| step.attempts == 0)?;
        Ok((step.failed > 0).then_some((plan, step.clue)))
    }

    /// Returns the plan as it failed, with the failure of the original run; `None` if it
    /// did not fail so.
    pub fn failing(&mut self, best: &Plan, candidate: &Plan) -> Result<Option<Plan>, Stop> {
        if !self.can_run(candidate) {
            return Ok(None);
        }
        let (most, reference) = (self.journal.attempts_per_step(), self.reference);
        let detail = difference::between(best, candidate);
        let step = match self.journal.answer(&self.hash(candidate)?) {
            Some(step) => step.clone(),
            // Ends when the remaining attempts cannot change the answer.
            None => self.step(candidate, TrialPurpose::Step, &detail, |step| {
                !is_often(step.failed, most, reference) && can_be_often(step, most, reference)
            })?,
        };
        Ok(step.seed.filter(|_| self.is_often(&step)).map(|seed| seeded(candidate, seed)))
    }

    /// Returns true if the failures are at least half as many as the reference would show. In
    /// virtual time each attempt is another plan, so one failure is enough.
    fn is_often(&self, step: &ShrinkStep) -> bool {
        is_often(step.failed, step.attempts, self.reference)
    }

    pub fn has_reference(&self) -> bool {
        self.reference.is_some()
    }

    /// Measures how often a plan fails, as the reference for smaller ones. Its earlier run does
    /// not count, because it was chosen for its failure.
    pub fn measure_reference(&mut self, plan: &Plan) -> Result<(), Stop> {
        if !self.has_reference() {
            let most = self.journal.attempts_per_step();
            let step = self.step(plan, TrialPurpose::Reference, "", |step| step.attempts < most)?;
            self.reference = Some((step.failed, step.attempts));
        }
        Ok(())
    }

    /// Runs a kept plan `times` times, or until its rate is certainly too low.
    pub fn fails_often(&mut self, plan: &Plan, times: u32) -> Result<bool, Stop> {
        let reference = self.reference;
        let step =
            self.step(plan, TrialPurpose::Rate, "", |it| can_be_often(it, times, reference))?;
        Ok(self.is_often(&step))
    }

    /// Returns the failures and attempts of a plan on real processes.
    pub fn counts(&self, plan: &Plan) -> Result<(u32, u32), CampaignError> {
        Ok(self.counts.get(&self.hash(plan)?).copied().unwrap_or_default())
    }

    /// Takes the last failed attempt of a plan, if this process made one.
    pub fn evidence(&mut self, plan: &Plan) -> Option<Attempt> {
        self.failed.iter_mut().chain(&mut self.kept).find(|it| it.0 == *plan)?.1.take()
    }

    /// Returns a step from the journal, or makes attempts while `goes_on` and records them.
    /// `detail` distinguishes its line from those of other plans of the same size.
    fn step(
        &mut self,
        candidate: &Plan,
        purpose: TrialPurpose,
        detail: &str,
        goes_on: impl Fn(&ShrinkStep) -> bool,
    ) -> Result<ShrinkStep, Stop> {
        let plan_hash = self.hash(candidate)?;
        if let Some(step) = self.journal.tried(&plan_hash, purpose) {
            return Ok(step.clone());
        }
        let mut step = ShrinkStep {
            number: self.journal.len() + 1,
            purpose,
            plan_hash,
            attempts: 0,
            failed: 0,
            seed: None,
            description: candidate.describe(),
            clue: None,
        };
        while goes_on(&step) {
            self.add_attempt(&nth(candidate, step.attempts), &mut step)?;
        }
        let rate = format!("failed in {} of {}", step.failed, runs(step.attempts));
        let result = match purpose {
            _ if step.failed == 0 => format!("did not fail in {}", runs(step.attempts)),
            _ if !self.is_often(&step) => format!("{rate}, too rarely"),
            TrialPurpose::Rate | TrialPurpose::Reference => format!("repeated, {rate}"),
            TrialPurpose::Step | TrialPurpose::Probe => format!("{rate}, kept"),
        };
        if self.is_often(&step) {
            self.kept = self.failed.take();
        }
        let detail = if detail.is_empty() { String::new() } else { format!(" ({detail})") };
        terminal::note(format_args!(
            "step {}: {}{detail}: {result}",
            step.number, step.description
        ));
        self.journal.note(step.clone())?;
        Ok(step)
    }

    fn add_attempt(&mut self, plan: &Plan, step: &mut ShrinkStep) -> Result<(), Stop> {
        // Once the faults are few, the last attempt is better spent on confirming the result.
        let leaves_one = step.purpose == TrialPurpose::Step && self.has_reference();
        let attempt = self.attempt(plan, 1 + u32::from(leaves_one))?;
        let wanted = self.journal.wanted();
        let (has_failed, sum) =
            (attempt.shows(wanted), self.counts.entry(step.plan_hash.clone()).or_default());
        *sum = (sum.0.saturating_add(has_failed.into()), sum.1.saturating_add(1));
        step.attempts += 1;
        if !has_failed {
            attempt.discard();
            return Ok(());
        }
        (step.failed, step.seed) = (step.failed + 1, Some(plan.config.seed));
        if let (TrialPurpose::Probe, Ok(judged)) = (step.purpose, &attempt.judged) {
            step.clue = Clue::of(plan, judged, wanted);
        }
        self.failed = Some(Evidence(plan.clone(), Some(attempt)));
        Ok(())
    }

    /// Runs a plan, if there is time for `needed` whole attempts.
    pub fn attempt(&mut self, plan: &Plan, needed: u32) -> Result<Attempt, Stop> {
        let attempt = self.runner.run(plan, needed)?;
        match &attempt.judged {
            Ok(_) => self.not_carried_out = 0,
            Err(_) => self.not_carried_out += 1,
        }
        if self.not_carried_out >= NOT_CARRIED_OUT_MAX
            && let Err(reason) = &attempt.judged
        {
            return Err(Stop::Failure(CampaignError::NotCarriedOut(format!(
                "{NOT_CARRIED_OUT_MAX} consecutive attempts failed to run, the last one at {}: {reason}",
                attempt.run.path().display()
            ))));
        }
        Ok(attempt)
    }
}

/// Returns true if attempts remain, and enough of them to fail often.
fn can_be_often(step: &ShrinkStep, most: u32, reference: Option<(u32, u32)>) -> bool {
    step.attempts < most && is_often(step.failed + most - step.attempts, most, reference)
}

fn is_often(failed: u32, attempts: u32, of_whole: Option<(u32, u32)>) -> bool {
    failed > 0 && of_whole.is_none_or(|(f, of)| 2 * failed * of >= f * attempts)
}

/// Returns the plan of the attempt with this number.
fn nth(candidate: &Plan, number: u32) -> Plan {
    if candidate.config.target.capabilities().virtual_time {
        seeded(candidate, candidate.config.seed.wrapping_add(number.into()))
    } else {
        candidate.clone()
    }
}

fn seeded(plan: &Plan, seed: u64) -> Plan {
    let mut plan = plan.clone();
    plan.config.seed = seed;
    plan
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn often_is_half_as_often_as_the_whole_and_never_not_at_all() {
        assert!(is_often(1, 10, None) && !is_often(0, 10, None));
        let always = Some((3, 3));
        assert!(!is_often(1, 3, always) && is_often(2, 3, always));
        assert!(!is_often(4, 10, always) && is_often(5, 10, always));
        // A reference that never failed when measured is rare, so any failure counts.
        assert!(is_often(1, 10, Some((0, 3))) && !is_often(0, 10, Some((0, 3))));
    }
}
