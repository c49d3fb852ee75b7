//! Tries a smaller plan a few times to find out if it still fails, and records the answer in the
//! journal.
//!
//! In: a plan. Out: the plan that failed as wanted, or none. In virtual time a plan always gives
//! the same run. So the tries differ by the plan's seed, and the kept plan has the seed that
//! failed. On real processes every try is the same plan, and `odds` tells a failure from luck.
//! Tries share a cluster, which may have suffered from earlier ones. So the last kept plan is
//! confirmed on fresh clusters, and that result is recorded in place of its step.
//!
//! An attempt without a verdict is repeated. If a plan keeps having none while another has one, it
//! is too small to run or to test anything, and is skipped. Otherwise the search stops.

use super::{
    clue::Clue,
    difference,
    journal::{ShrinkJournal, ShrinkStep, TrialPurpose},
    odds::{Counts, Reference},
    runner::{Runner, Stop, Tried},
};
use crate::{
    CampaignError,
    attempts::{Attempt, Sought, Streak, held::Reuse},
    earlier_rounds::EarlierRounds,
    replay::runs,
    statistics::Runs,
};
use checker::Validity;
use plan::Plan;
use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

/// The steps leave time for so many runs that confirm their result.
const CONFIRMING_RUNS: u32 = 3;
/// After so many attempts without a verdict, another plan shows whether the machine is the cause.
const DOUBTED_AFTER: u32 = 3;
pub const SKIPPED: &str = "skipped, because this plan gets no verdict";

/// Tries plans.
pub struct Trial<'a> {
    /// The journal of tried plans.
    pub journal: ShrinkJournal,
    pub runner: &'a mut Runner,
    pub sought: Sought,
    pub reference: Reference,
    /// True once any plan has failed, and once one has in this process.
    pub has_recurred: bool,
    pub has_failed_now: bool,
    /// The runs of this process that were to confirm a plan, for the last such plan.
    confirming: Option<Confirming>,
    /// The last failed attempt of the current step, and of the last plan that was kept.
    failed: Option<Evidence>,
    kept: Option<Evidence>,
    /// The plans that are known to get a verdict: the last that passed, and the last that was kept.
    passed: Option<Plan>,
    pub(super) best: Option<Plan>,
    /// From this time on no further plan is begun, but the last one is still confirmed.
    pub pauses_at: Option<Instant>,
    /// A plan that is confirmed already, with its earlier rounds.
    pub reproducer: Option<(Plan, EarlierRounds)>,
    /// The attempts of this process that happened to run it, and can count for its rate.
    pub runs_of_reproducer: Runs,
    /// The attempts at plans with neither faults nor earlier rounds.
    pub without_faults: Counts,
    /// The numbers of their steps, which a search can pass more than once.
    counted: BTreeSet<u64>,
    /// The time that was left at the beginning.
    time: Duration,
    /// Takes a line about each step.
    pub say: &'a mut dyn FnMut(&str),
}

/// The runs of a plan on fresh clusters.
#[derive(Debug, Clone, Copy, Default)]
pub struct Confirmed {
    pub counts: Counts,
    /// The time of those that failed, from the start of the cluster to the verdict.
    pub failed_after: Duration,
}

impl Confirmed {
    /// Returns one run, which took this time.
    pub fn of(counts: Counts, took: Duration) -> Self {
        Self { counts, failed_after: took * counts.failed }
    }

    pub fn add(&mut self, other: Self) {
        self.counts.add(other.counts);
        self.failed_after += other.failed_after;
    }
}

struct Confirming {
    plan_hash: String,
    so_far: Confirmed,
}

/// A guess that failed.
pub struct Failed {
    pub plan: Plan,
    pub clue: Option<Clue>,
}

/// A failed attempt and its plan. Its directory is removed unless the attempt is taken.
#[derive(Debug)]
struct Evidence(Plan, Option<Attempt>);

impl Drop for Evidence {
    fn drop(&mut self) {
        self.1.take().into_iter().for_each(Attempt::discard);
    }
}

impl<'a> Trial<'a> {
    pub fn new(
        runner: &'a mut Runner,
        journal: ShrinkJournal,
        sought: Sought,
        say: &'a mut dyn FnMut(&str),
    ) -> Self {
        let reference = journal.reference().map_or_default(Reference::of);
        let time = runner.deadline.left().unwrap_or_default();
        let (has_recurred, confirming, failed, kept) = Default::default();
        Self {
            journal,
            runner,
            sought,
            reference,
            has_recurred,
            confirming,
            failed,
            kept,
            passed: None,
            best: None,
            has_failed_now: false,
            pauses_at: None,
            reproducer: None,
            runs_of_reproducer: Runs::default(),
            without_faults: Counts::default(),
            counted: BTreeSet::new(),
            time,
            say,
        }
    }

    /// The rounds that run before each plan.
    pub(crate) fn earlier(&self) -> &EarlierRounds {
        &self.runner.earlier
    }

    /// Returns true if a plan makes sense, and the earlier rounds can share its cluster.
    pub(crate) fn can_run(&self, plan: &Plan) -> bool {
        plan.check().is_ok() && self.earlier().can_precede(plan)
    }

    /// Returns true if a plan fails after these rounds, which then precede every later plan.
    pub(crate) fn fails_after(
        &mut self,
        plan: &Plan,
        earlier: &EarlierRounds,
    ) -> Result<bool, Stop> {
        let most = self.journal.attempts_per_step();
        let before = std::mem::replace(&mut self.runner.earlier, earlier.clone());
        let goes_on = |it: Counts| it.failed == 0 && it.attempts < most;
        let step = self.step(plan, TrialPurpose::Probe, &earlier.describe(), goes_on);
        let has_failed = step.map(|it| it.failed > 0);
        if !matches!(has_failed, Ok(true)) {
            self.runner.earlier = before;
        }
        has_failed
    }

    /// Returns the hash that identifies a plan after the current earlier rounds.
    pub(crate) fn hash(&self, plan: &Plan) -> Result<String, CampaignError> {
        let own = plan::hash(&self.journal.text_of(plan)?);
        if self.earlier().is_empty() {
            return Ok(own);
        }
        let earlier = self
            .earlier()
            .plans()
            .map(|round| self.journal.text_of(round))
            .collect::<Result<Vec<_>, _>>()?;
        Ok(format!("{own}+{}", plan::hash(&earlier.concat())))
    }

    /// Tries a plan once, with the seed of this pass. `guess` numbers the plans of a clue.
    pub(crate) fn probe(
        &mut self,
        plan: &Plan,
        guess: usize,
        pass: u32,
    ) -> Result<Option<Failed>, Stop> {
        if !self.can_run(plan) {
            return Ok(None);
        }
        let plan = seeded(plan, plan.config.seed.wrapping_add(pass.into()));
        let detail = format!("guess {guess}, attempt {}", pass + 1);
        let step = self.step(&plan, TrialPurpose::Probe, &detail, |it| it.attempts == 0)?;
        Ok((step.failed > 0).then_some(Failed { plan, clue: step.clue }))
    }

    /// Returns the plan as it failed, if it is to be kept.
    pub(crate) fn failing(&mut self, best: &Plan, candidate: &Plan) -> Result<Option<Plan>, Stop> {
        if !self.can_run(candidate) {
            return Ok(None);
        }
        let (most, reference) = (self.journal.attempts_per_step(), self.reference);
        let detail = difference::between(best, candidate);
        // PD moves and splits regions by itself, and so can once stand in for a missing fault.
        let needs_two_failures = candidate.faults.len() < best.faults.len() && !is_simulated(best);
        let goes_on = |counts: Counts| {
            let is_unconfirmed = needs_two_failures && counts.failed == 1 && counts.attempts < most;
            counts.attempts == 0
                || reference.keeps(counts, most).is_none_or(|is_kept| is_kept && is_unconfirmed)
        };
        let step = match self.journal.answer(&self.hash(candidate)?) {
            Some(step) => self.counted(candidate, step.clone()),
            None => self.step(candidate, TrialPurpose::Step, &detail, goes_on)?,
        };
        Ok(step.seed.filter(|_| self.keeps(&step)).map(|seed| seeded(candidate, seed)))
    }

    fn keeps(&self, step: &ShrinkStep) -> bool {
        let (counts, most) = (step.counts(), self.journal.attempts_per_step());
        match step.purpose {
            TrialPurpose::Step => self.reference.keeps(counts, most).unwrap_or(counts.failed > 0),
            TrialPurpose::Rate => self.reference.is_often(counts),
            TrialPurpose::Probe | TrialPurpose::Reference => counts.failed > 0,
        }
    }

    /// Measures how a plan fails, as a reference for smaller ones. Its earlier run does not count,
    /// because it was chosen for its failure.
    pub(crate) fn measure(&mut self, plan: &Plan) -> Result<Counts, Stop> {
        let most = self.journal.attempts_per_step();
        let goes_on = |it: Counts| it.failed.max(it.passed()) <= most / 2;
        Ok(self.step(plan, TrialPurpose::Reference, "", goes_on)?.counts())
    }

    /// Runs a kept plan on `times` fresh clusters, or until its rate is too low. If the time ends
    /// first, the runs so far decide, and no run at all counts as often.
    pub(crate) fn fails_often(&mut self, plan: &Plan, times: u32) -> Result<bool, Stop> {
        if self.is_reproducer(plan) {
            return Ok(true);
        }
        let reference = self.reference;
        let is_hopeless = |it: Counts| {
            let next = Counts { attempts: it.attempts + 1, failed: 1, ..it };
            !reference.can_be_often(it, times) || it.failed == 0 && !reference.is_often(next)
        };
        let goes_on = |it: Counts| it.attempts < times && !is_hopeless(it);
        match self.step(plan, TrialPurpose::Rate, "", goes_on) {
            Ok(step) => Ok(self.keeps(&step)),
            Err(Stop::TimeIsOver) => {
                let so_far = self.confirmed_now(plan)?.counts;
                if so_far.attempts == 0 || reference.is_often(so_far) {
                    return Err(Stop::TimeIsOver);
                }
                Ok(false)
            }
            Err(stop) => Err(stop),
        }
    }

    fn is_reproducer(&self, plan: &Plan) -> bool {
        let tonight = |plan: &Plan| self.runner.settings.applied_to(plan.clone());
        self.reproducer.as_ref().is_some_and(|(own, rounds)| {
            rounds.len() == self.earlier().len() && tonight(own) == tonight(plan)
        })
    }

    /// Returns the runs of this process that were to confirm a plan.
    pub(crate) fn confirmed_now(&self, plan: &Plan) -> Result<Confirmed, CampaignError> {
        let hash = self.hash(plan)?;
        let own = self.confirming.as_ref().filter(|it| it.plan_hash == hash);
        Ok(own.map_or_default(|it| it.so_far))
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
        goes_on: impl Fn(Counts) -> bool,
    ) -> Result<ShrinkStep, Stop> {
        let plan_hash = self.hash(candidate)?;
        if let Some(step) = self.journal.tried(&plan_hash, purpose) {
            self.has_recurred |= step.failed > 0;
            return Ok(self.counted(candidate, step.clone()));
        }
        let is_new_plan = matches!(purpose, TrialPurpose::Step | TrialPurpose::Probe);
        if is_new_plan && self.pauses_at.is_some_and(|pause| Instant::now() >= pause) {
            return Err(Stop::TimeIsOver);
        }
        if purpose == TrialPurpose::Rate {
            let so_far = Confirmed::default();
            self.confirming = Some(Confirming { plan_hash: plan_hash.clone(), so_far });
        }
        let mut step = self.journal.next_step(plan_hash, purpose, candidate);
        loop {
            // In virtual time the next attempt has another seed, which may get a verdict.
            let is_skipped = step.undecided > 0 && !is_simulated(candidate);
            let attempts = step.attempts + step.undecided;
            if is_skipped || !goes_on(Counts { attempts, ..step.counts() }) {
                break;
            }
            self.add_attempt(&nth(candidate, attempts), &mut step)?;
        }
        let rate = format!("failed in {} of {}", step.failed, runs(step.attempts));
        let result = match purpose {
            _ if step.attempts == 0 => SKIPPED.to_owned(),
            _ if step.failed == 0 => format!("did not fail in {}", runs(step.attempts)),
            _ if !self.keeps(&step) => format!("{rate}, too rarely"),
            TrialPurpose::Rate | TrialPurpose::Reference => format!("repeated, {rate}"),
            TrialPurpose::Step | TrialPurpose::Probe => format!("{rate}, kept"),
        };
        if self.keeps(&step) {
            self.kept = self.failed.take();
        }
        self.record(&step, detail, &result)?;
        Ok(self.counted(candidate, step))
    }

    /// Notes what a step shows about the need for faults.
    fn counted(&mut self, plan: &Plan, step: ShrinkStep) -> ShrinkStep {
        if plan.faults.is_empty() && self.earlier().is_empty() && self.counted.insert(step.number) {
            self.without_faults.add(step.counts());
        }
        step
    }

    /// Prints a step, and appends it to the journal.
    pub fn record(&mut self, step: &ShrinkStep, detail: &str, result: &str) -> Result<(), Stop> {
        let detail = if detail.is_empty() { String::new() } else { format!(" ({detail})") };
        (self.say)(&format!("step {}: {}{detail}: {result}", step.number, step.description));
        Ok(self.journal.note(step.clone())?)
    }

    /// Runs a plan until it has a verdict. Returns `None` if the plan is the reason that it has none.
    pub(crate) fn run_to_verdict(
        &mut self,
        plan: &Plan,
        reuse: Reuse,
        spare: Duration,
    ) -> Result<Option<Tried>, Stop> {
        let mut streak = Streak::default();
        let mut is_machine_sound = false;
        loop {
            let tried = self.runner.run(plan, reuse, spare)?;
            if tried.attempt.validity() == Validity::Valid {
                self.passed = Some(plan.clone());
            }
            if tried.attempt.has_verdict() {
                return Ok(Some(tried));
            }
            if is_machine_sound || is_simulated(plan) && tried.attempt.judged.is_ok() {
                tried.attempt.discard();
                return Ok(None);
            }
            self.reject(tried.attempt, &mut streak)?;
            if streak.length() >= DOUBTED_AFTER
                && let Some(control) = self.control(plan)
            {
                let attempt = self.runner.run(&control, reuse, spare)?.attempt;
                is_machine_sound = attempt.has_verdict();
                if is_machine_sound {
                    attempt.discard();
                } else {
                    self.reject(attempt, &mut streak)?;
                }
            }
        }
    }

    /// Returns another plan that has had a verdict.
    fn control(&self, plan: &Plan) -> Option<Plan> {
        let mut known = self.passed.iter().chain(&self.best);
        known.find(|other| *other != plan && self.can_run(other)).cloned()
    }

    /// Drops an attempt without a verdict. The one that ends the search stays for the user.
    fn reject(&mut self, attempt: Attempt, streak: &mut Streak) -> Result<(), Stop> {
        streak.add(&attempt)?;
        (self.say)(&format!("no verdict, trying again: {}", attempt.gap().1));
        attempt.discard();
        Ok(())
    }

    fn add_attempt(&mut self, plan: &Plan, step: &mut ShrinkStep) -> Result<(), Stop> {
        let confirms = step.purpose == TrialPurpose::Rate;
        let tried = if confirms {
            self.run_to_verdict(plan, Reuse::Never, Duration::ZERO)?
        } else {
            self.run_to_verdict(plan, Reuse::WhileHealthy, self.time_to_confirm(plan))?
        };
        let Some(tried) = tried else {
            step.undecided += 1;
            return Ok(());
        };
        let counts = tried.counts(&self.sought);
        step.add(counts);
        if let Some(Confirming { so_far, .. }) = self.confirming.as_mut().filter(|_| confirms) {
            so_far.add(Confirmed::of(counts, tried.took));
        }
        if tried.is_independent && self.is_reproducer(plan) {
            self.runs_of_reproducer.add(self.sought.answer(&tried.attempt));
        }
        let attempt = tried.attempt;
        if counts.failed == 0 {
            attempt.discard();
            return Ok(());
        }
        self.has_recurred = true;
        self.has_failed_now = true;
        step.seed = Some(plan.config.seed);
        if let (TrialPurpose::Probe, Ok(judged)) = (step.purpose, &attempt.judged) {
            step.clue = Clue::of(plan, judged, &self.sought.failure);
        }
        self.failed = Some(Evidence(plan.clone(), Some(attempt)));
        Ok(())
    }

    /// Returns the time that a step must leave, once there is something to confirm.
    pub(crate) fn time_to_confirm(&self, plan: &Plan) -> Duration {
        if !self.has_recurred || plan.config.target.capabilities().virtual_time {
            return Duration::ZERO;
        }
        let worked_ms = self.reference.counts().map(|it| it.worked_ms / u64::from(it.attempts));
        let worked = Duration::from_millis(worked_ms.unwrap_or(plan.config.time_ms));
        let each = self.runner.deadline.overhead(true) + worked;
        // The last of them begins only if it could run to its end.
        let last = self.runner.cost(plan, true);
        (each.saturating_mul(CONFIRMING_RUNS - 1) + last).min(self.time / 3)
    }
}

fn is_simulated(plan: &Plan) -> bool {
    plan.config.target.capabilities().virtual_time
}

/// Returns the plan of the attempt with this number.
fn nth(candidate: &Plan, number: u32) -> Plan {
    if is_simulated(candidate) {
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
