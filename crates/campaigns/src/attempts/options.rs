//! Converts a plan's [`plan::Execution`] to the options of each stage, for every process that runs one.

use judge::Judging;
use plan::Plan;
use report::Output;
use run::{HISTORY_SEGMENT_MIB, RunSettings, pace::Free};

/// The options of the stages that execute a plan.
#[derive(Debug, Clone, Copy)]
pub struct RunOptions {
    /// The options of the run.
    pub settings: RunSettings,
    /// The parts of the verdict that are printed and kept.
    pub output: Output,
    counterexamples_max: Option<u32>,
}

impl RunOptions {
    /// Returns the options that a plan asks for.
    pub fn of(plan: &Plan) -> Self {
        let it = plan.execution;
        let segment_mib = it.history_segment_mib.unwrap_or(HISTORY_SEGMENT_MIB);
        Self {
            settings: RunSettings {
                fail_fast: it.fail_fast,
                history_segment_bytes: (segment_mib > 0)
                    .then(|| segment_mib.saturating_mul(1 << 20)),
                free: Free { interval: it.free_interval, pause_max: it.free_pause_max },
            },
            output: Output { details: it.details, json: it.json, per_key: it.per_key },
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
