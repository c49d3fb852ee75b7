//! The order in which smaller plans are tried.
//!
//! First come the `guesses` from the recorded failure. A round that does not fail in any of them
//! gets its `needed_rounds`. On real processes, the first small plan that fails becomes the
//! reference, and `leaps` and `episodes` follow. Then each part of the plan has a value tree
//! (`trees`), which is simplified while its plan still fails and complicated when not.
//!
//! A real cluster can fail once for a reason that is not in its plan, such as a replica that PD has
//! moved. So a guess, and a plan with fewer faults, must fail again before the search builds on it.
//!
//! The smallest plan is confirmed on fresh clusters. If it hardly fails there, that result replaces
//! its step, and the steps are repeated from the journal without it.

use super::{
    clue::Clue,
    episodes,
    guesses::{self, Guess},
    leaps::{self, Edit},
    needed_rounds,
    odds::Reference,
    runner::Stop,
    suspects::{FEW, Suspects},
    trees::PlanPart,
    trial::{Failed, Trial},
};
use crate::earlier_rounds::EarlierRounds;
use plan::Plan;
use std::path::Path;

/// A search for the smallest plan.
pub struct Search<'a> {
    pub trial: Trial<'a>,
    /// The smallest plan so far.
    pub best: Plan,
    /// The folder that has it.
    pub folder: &'a Path,
    pub depth: Depth,
}

/// How far a search goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// Until nothing more can be removed.
    Smallest,
    /// Through the steps that help a reader most, and only if the failure recurs.
    Small,
}

/// Returns a plan without what long followed its failure, and so did not cause it.
pub fn cut(plan: &Plan, clue: Option<&Clue>) -> Plan {
    let cut = clue.map(|clue| Suspects::new(plan, clue).generous());
    cut.filter(|cut| cut.check().is_ok()).unwrap_or_else(|| plan.clone())
}

/// Returns a short plan whose only faults cause the event that the clue blames, if it blames one.
pub fn trigger_alone(plan: &Plan, clue: &Clue) -> Option<Plan> {
    Suspects::new(plan, clue).repeating(clue.trigger?).filter(|short| short.check().is_ok())
}

/// Returns a short plan that begins with the faults which were active at the failure.
pub fn last_faults(plan: &Plan, clue: &Clue) -> Option<Plan> {
    Suspects::new(plan, clue).short().into_iter().next()
}

impl Search<'_> {
    /// Searches to the end. `times` is the number of runs that confirm the result.
    pub fn run(&mut self, times: u32) -> Result<(), Stop> {
        self.keep(self.best.clone())?;
        if self.best.config.target.capabilities().virtual_time {
            return self.run_simulated();
        }
        let located = self.locate();
        let is_hopeless = self.depth == Depth::Small || !self.trial.earlier().is_empty();
        if !self.trial.has_recurred && (located.is_err() || is_hopeless) {
            return located;
        }
        // Without a reference, only luck would choose the steps.
        let simplifies = self.depth == Depth::Smallest || self.trial.reference.counts().is_some();
        let (reference, mut searched) = (self.best.clone(), located);
        let is_late = searched.is_err();
        loop {
            if simplifies && !is_late {
                searched = self.simplify_real();
            }
            if !matches!(searched, Ok(()) | Err(Stop::TimeIsOver)) {
                return searched;
            }
            if self.trial.fails_often(&self.best, times)? || self.best == reference {
                return searched;
            }
            (self.trial.say)(&format!(
                "{}: the failure does not reproduce reliably, reverting to the previous plan",
                self.best.describe()
            ));
            let is_recorded = self.trial.journal.rate(&self.trial.hash(&self.best)?).is_some();
            self.keep(reference.clone())?;
            if !is_recorded {
                return Err(Stop::TimeIsOver);
            }
        }
    }

    fn keep(&mut self, plan: Plan) -> Result<(), Stop> {
        self.trial.best = Some(plan.clone());
        self.best = plan;
        Ok(self.trial.earlier().write_smallest(self.folder, &self.best)?)
    }

    fn run_simulated(&mut self) -> Result<(), Stop> {
        let mut clue = self.trial.journal.clue().cloned();
        while let Some(known) = clue {
            let (faults, passes) = (self.best.faults.len(), self.trial.journal.attempts_per_step());
            let mut all = guesses::in_virtual_time(&self.best, &known, passes).into_iter();
            clue = self.first_failing(&mut all)?.and_then(|it| it.clue);
            clue = clue.filter(|_| (FEW + 1..faults).contains(&self.best.faults.len()));
        }
        self.simplify_all(&PlanPart::ALL)
    }

    /// Keeps the next guess that fails.
    fn first_failing(
        &mut self,
        guesses: &mut impl Iterator<Item = Guess>,
    ) -> Result<Option<Failed>, Stop> {
        for Guess { plan, number, pass } in guesses {
            if let Some(failed) = self.trial.probe(&plan, number, pass)? {
                self.keep(failed.plan.clone())?;
                return Ok(Some(failed));
            }
        }
        Ok(None)
    }

    /// Looks for a plan that fails again, with as few faults and earlier rounds as a guess allows.
    fn locate(&mut self) -> Result<(), Stop> {
        let (whole, clue) = (self.best.clone(), self.trial.journal.clue().cloned());
        let cut = cut(&whole, clue.as_ref());
        self.keep(if self.trial.can_run(&cut) { cut } else { whole.clone() })?;
        let rounds = std::mem::take(&mut self.trial.runner.earlier);
        let passes = if rounds.is_empty() { self.trial.journal.attempts_per_step() } else { 1 };
        let alone = self.follow(guesses::on_processes(&whole, clue.as_ref(), passes));
        if self.trial.has_recurred || rounds.is_empty() {
            return alone;
        }
        self.trial.runner.earlier = rounds.clone();
        alone?;
        if self.find_rounds(&rounds)? {
            self.narrow(clue.as_ref())?;
            self.settle()?;
        }
        Ok(())
    }

    /// Keeps the next guess that fails, and then fails again.
    fn first_confirmed(&mut self, guesses: Vec<Guess>) -> Result<(), Stop> {
        for Guess { plan, number, pass } in guesses {
            if let Some(failed) = self.trial.probe(&plan, number, pass)?
                && self.trial.measure(&failed.plan)?.failed > 0
            {
                return self.keep(failed.plan);
            }
        }
        Ok(())
    }

    /// Tries guesses until one fails more than once. One that fails only once is taken back.
    fn follow(&mut self, guesses: Vec<Guess>) -> Result<(), Stop> {
        let start = self.best.clone();
        let mut guesses = guesses.into_iter();
        while let Some(failed) = self.first_failing(&mut guesses)? {
            self.try_without_faults()?;
            self.narrow(failed.clue.as_ref())?;
            if self.settle()? {
                break;
            }
            self.keep(start.clone())?;
        }
        Ok(())
    }

    /// A guess at a trigger proves nothing until its plan has passed without the faults.
    fn try_without_faults(&mut self) -> Result<(), Stop> {
        let is_guess = self.trial.journal.clue().is_some_and(|clue| clue.trigger.is_some());
        if is_guess && self.trial.without_faults.attempts == 0 && !self.best.faults.is_empty() {
            let mut plan = self.best.clone();
            plan.faults.clear();
            plan.name_its_faults();
            self.first_confirmed(vec![Guess { plan, number: 1, pass: 0 }])?;
        }
        Ok(())
    }

    /// Tries the faults that a long plan's own failure points at.
    fn narrow(&mut self, clue: Option<&Clue>) -> Result<(), Stop> {
        let others = self.best.faults.iter().filter(|it| !it.fault.is_background()).count();
        if let Some(clue) = clue.filter(|_| others > FEW) {
            self.first_confirmed(guesses::narrower(&self.best, clue))?;
        }
        Ok(())
    }

    /// Keeps only the earlier rounds that the failure needs. Returns false if it does not recur.
    fn find_rounds(&mut self, all: &EarlierRounds) -> Result<bool, Stop> {
        needed_rounds::search(all, |rounds| {
            let fails = self.trial.fails_after(&self.best, rounds)?;
            self.keep(self.best.clone()).map(|()| fails)
        })
    }

    /// Makes the plan the reference, in a longer form if it is rare. Returns false if it never fails.
    fn settle(&mut self) -> Result<bool, Stop> {
        if self.trial.reference.counts().is_some() {
            return Ok(true);
        }
        let mut counts = self.trial.measure(&self.best)?;
        if counts.failed <= counts.passed()
            && let Some(longer) = leaps::repeated(&self.best).filter(|it| self.trial.can_run(it))
        {
            let again = self.trial.measure(&longer)?;
            if again.failed > counts.failed {
                counts = again;
                self.keep(longer)?;
            }
        }
        self.trial.reference = Reference::of(counts);
        self.keep(self.of_ample_length(self.best.clone()))?;
        Ok(counts.failed > 0)
    }

    /// Returns true if the reference's attempts ended at their failure.
    fn stops_early(&self) -> bool {
        self.trial.reference.counts().is_some_and(|it| it.stopped_early > 0)
    }

    /// A plan without faults that ends at its failure lasts as long as that may take. One attempt
    /// that passes then rejects a step, and a shorter plan would only fail less often.
    fn of_ample_length(&self, mut plan: Plan) -> Plan {
        let is_calm = plan.faults.is_empty() && plan.traits().has_schedule;
        if let Some(time_ms) = self.trial.reference.expected_ms_max()
            && is_calm
            && self.stops_early()
            && self.trial.earlier().is_empty()
        {
            let most_ms = leaps::LONG_MS.max(plan.config.time_ms);
            plan.config.time_ms = time_ms.next_multiple_of(1_000).min(most_ms);
        }
        plan
    }

    fn simplify_real(&mut self) -> Result<(), Stop> {
        if self.best.traits().has_schedule {
            let has_load = self.leap(leaps::LOAD)?;
            let has_cluster = self.leap(leaps::CLUSTER)?;
            self.simplify(PlanPart::Faults)?;
            self.keep(self.of_ample_length(self.best.clone()))?;
            if self.best.faults.is_empty() {
                self.leap(leaps::ONE_STORE)?;
            }
            let has_options = self.leap(leaps::OPTIONS)?;
            let groups = [
                (leaps::LOAD, has_load),
                (leaps::CLUSTER, has_cluster),
                (leaps::OPTIONS, has_options),
            ];
            for edit in groups.into_iter().filter(|it| !it.1).flat_map(|it| it.0) {
                self.leap(&[*edit])?;
            }
            self.leap(&[leaps::half_the_clients])?;
            if let Some(episode) = episodes::search(&mut self.trial, &self.best, self.folder)?
                && self
                    .trial
                    .journal
                    .rate(&self.trial.hash(&episode)?)
                    .is_none_or(|it| it.failed > 0)
            {
                return self.keep(episode);
            }
        }
        let mut parts = PlanPart::ALL.to_vec();
        // Fewer operations, or less time to fail in, only make a failure rarer.
        let is_ample = self.stops_early() && self.best.faults.is_empty();
        parts.retain(|it| match it {
            PlanPart::Rate => false,
            PlanPart::Time | PlanPart::Tail => !is_ample,
            _ => true,
        });
        if self.depth == Depth::Smallest {
            return self.simplify_all(&parts);
        }
        parts.retain(|it| it.is_telling());
        parts.into_iter().try_for_each(|part| self.simplify(part))
    }

    /// Tries several edits at once. Returns false if they were rejected.
    fn leap(&mut self, edits: &[Edit]) -> Result<bool, Stop> {
        let candidate = leaps::edited(&self.best, edits);
        Ok(candidate == self.best || self.try_to_keep(&candidate)?)
    }

    fn try_to_keep(&mut self, candidate: &Plan) -> Result<bool, Stop> {
        let Some(failed) = self.trial.failing(&self.best, candidate)? else { return Ok(false) };
        self.keep(failed).map(|()| true)
    }

    /// Part follows part until a whole round changes nothing.
    fn simplify_all(&mut self, parts: &[PlanPart]) -> Result<(), Stop> {
        loop {
            let before = self.best.clone();
            parts.iter().try_for_each(|part| self.simplify(*part))?;
            if self.best == before {
                return Ok(());
            }
        }
    }

    /// Makes one part of the plan as small as possible.
    fn simplify(&mut self, part: PlanPart) -> Result<(), Stop> {
        let mut tree = part.tree(&self.best);
        let mut goes_on = tree.simplify();
        while goes_on {
            let mut candidate = tree.current();
            candidate.config.seed = self.best.config.seed;
            // A number that another one limits stays unchanged.
            goes_on = if candidate != self.best && self.try_to_keep(&candidate)? {
                tree.simplify()
            } else {
                tree.complicate()
            };
        }
        Ok(())
    }
}
