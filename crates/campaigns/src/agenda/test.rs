//! [`Test`]: a step of a search before it runs.

use super::cell::Cell;
use crate::ledger::Step;
#[cfg(test)]
use crate::ledger::{Skip, Skipped};
use plan::Plan;

/// A plan with its name, and its purpose in the search.
#[derive(Debug, Clone)]
pub struct Test {
    pub step: Step,
    pub cell: Cell,
}

impl Test {
    /// Returns a test that only its plan describes, and no command line.
    pub(crate) fn of_plan(label: String, step: Step, plan: Plan) -> Self {
        let cell = Cell {
            label,
            arguments: Vec::new(),
            seed: plan.config.seed,
            time_ms: plan.config.time_ms,
            plan,
            options: harness::OutputOptions::default(),
            place: Vec::new(),
        };
        Self { step, cell }
    }

    #[cfg(test)]
    pub fn skipped(&self, reason: Skip) -> Skipped {
        Skipped { label: self.cell.label.clone(), step: self.step.clone(), reason }
    }

    pub(super) fn second_try(&self) -> Self {
        let mut second = self.clone();
        second.cell.label += ".second-try";
        second
    }
}
