//! Converts a plan's [`plan::Execution`] to the options of each stage, for every process that runs one.

use judge::Judging;
use plan::Plan;
use report::Output;

/// The options of the checks and of the report.
#[derive(Debug, Clone, Copy)]
pub struct RunOptions {
    /// The parts of the verdict that are printed and kept.
    pub output: Output,
    counterexamples_max: Option<u32>,
}

impl RunOptions {
    /// Returns the options that a plan asks for.
    pub fn of(plan: &Plan) -> Self {
        let it = plan.execution;
        Self {
            output: Output {
                details: it.details,
                json: it.json,
                per_key: it.per_key,
                is_replay: it.is_replay,
            },
            counterexamples_max: it.counterexamples_max,
        }
    }

    /// Returns the options of the checks.
    pub fn judging(&self) -> Judging {
        let mut judging = Judging::default();
        if let Some(most) = self.counterexamples_max {
            judging.options.counterexamples_max = most;
        }
        judging
    }
}
