//! The order in which smaller plans are tried.
//!
//! A round of a long-lived cluster begins with the search for its `needed_rounds`.
//!
//! Otherwise, first come the `suspects` of the recorded failure. Then each part of the plan has a
//! value tree (`trees`), which is simplified while its plan still fails and complicated when not. Part
//! follows part until a whole round changes nothing. On real processes the smallest plan's rate is
//! measured at the end. If the plan hardly fails, that result replaces its step, and the steps are
//! repeated from the journal without it.

use super::{
    clue::Clue,
    needed_rounds,
    suspects::{FEW, Suspects},
    trees::PlanPart,
    trial::{Stop, Trial},
};
use crate::CampaignError;
use plan::Plan;
use run_directory::shown_path;
use std::path::Path;

/// A search for the smallest plan.
#[derive(Debug)]
pub struct Search<'a> {
    pub trial: Trial<'a>,
    /// The smallest plan so far.
    pub best: Plan,
    /// The folder that has it.
    pub folder: &'a Path,
}

impl Search<'_> {
    /// Searches until nothing more can be removed. `times` is the number of runs for the rate.
    pub fn run(&mut self, times: u32) -> Result<(), Stop> {
        self.keep(self.best.clone())?;
        self.find_rounds()?;
        let mut clue = self.trial.journal.clue().cloned();
        while let Some(known) = clue {
            let faults = self.best.fault_count();
            clue = self.follow(&known)?;
            clue = clue.filter(|_| (FEW + 1..faults).contains(&self.best.fault_count()));
        }
        if self.is_simulated() {
            return self.simplify_all();
        }
        if self.best.fault_count() > FEW && !self.trial.has_reference() {
            self.simplify(PlanPart::Faults)?;
        }
        let reference = self.best.clone();
        self.trial.measure_reference(&reference)?;
        loop {
            let searched = self.simplify_all();
            if !matches!(searched, Ok(()) | Err(Stop::TimeIsOver)) {
                return searched;
            }
            if self.trial.fails_often(&self.best, times)? || self.best == reference {
                return searched;
            }
            terminal::note(format_args!(
                "{}: the failure does not reproduce reliably, reverting to the previous plan",
                self.best.describe()
            ));
            self.keep(reference.clone())?;
        }
    }

    /// Keeps only the earlier rounds that the failure needs.
    fn find_rounds(&mut self) -> Result<(), Stop> {
        let all = self.trial.earlier().clone();
        let recurs = all.is_empty()
            || needed_rounds::search(&all, |rounds| {
                let fails = self.trial.fails_after(&self.best, rounds)?;
                self.keep(self.best.clone()).map(|()| fails)
            })?;
        if recurs {
            return Ok(());
        }
        Err(Stop::Failure(CampaignError::NotReproduced(format!(
            "the failure recurred neither alone nor {}: move {} away, and raise --attempts-per-step",
            all.describe(),
            shown_path(self.folder)
        ))))
    }

    fn is_simulated(&self) -> bool {
        self.best.config.target.capabilities().virtual_time
    }

    fn keep(&mut self, plan: Plan) -> Result<(), Stop> {
        self.best = plan;
        Ok(self.trial.earlier().write_smallest(self.folder, &self.best)?)
    }

    /// Tries the plans that a clue suggests until one fails, and returns the clue of that failure.
    fn follow(&mut self, clue: &Clue) -> Result<Option<Clue>, Stop> {
        let suspects = Suspects::new(&self.best, clue);
        let (cut, short, long) = (suspects.cut(), suspects.short(), suspects.long());
        // What follows a failure did not cause it. But a simulation must repeat exactly, which
        // takes an attempt to show.
        if !self.is_simulated() && self.trial.can_run(&cut) {
            self.keep(cut.clone())?;
        }
        // Every short plan gets one attempt before any gets a second.
        let rounds = 0..self.trial.journal.attempts_per_step();
        let first_long = short.len() + 1;
        let short = rounds.flat_map(|round| short.iter().zip(1_usize..).map(move |it| (it, round)));
        let long = long.iter().chain((cut != self.best).then_some(&cut));
        for ((plan, guess), round) in short.chain(long.zip(first_long..).map(|it| (it, 0))) {
            if let Some((failed, clue)) = self.trial.probe(plan, guess, round)? {
                self.keep(failed)?;
                return Ok(clue);
            }
        }
        Ok(None)
    }

    fn simplify_all(&mut self) -> Result<(), Stop> {
        loop {
            let before = self.best.clone();
            PlanPart::ALL.into_iter().try_for_each(|part| self.simplify(part))?;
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
            goes_on = if candidate != self.best
                && let Some(failed) = self.trial.failing(&self.best, &candidate)?
            {
                self.keep(failed)?;
                tree.simplify()
            } else {
                tree.complicate()
            };
        }
        Ok(())
    }
}
