//! [`Phases`]: how long the parts of one run took. They decide nothing.

use crate::attempts::RunResult;
use plan::Plan;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The seconds of a run until its history was complete. The rest of its time went to the checks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
#[expect(clippy::struct_field_names, reason = "they end with their unit")]
pub struct Phases {
    /// Starting or preparing the cluster, until the history began.
    pub starting_s: f64,
    /// Clients and faults, or episodes.
    pub working_s: f64,
    /// The rest of the history: loading the keys, healing, and the final reads, comparison and audit.
    pub healing_s: f64,
}

impl Phases {
    /// Returns those of a run on real processes that has a verdict and one history.
    pub(crate) fn of(result: &RunResult, plan: Option<&Plan>) -> Option<Self> {
        let starting = result.ended?.before_history?;
        let judged = result.attempt.judged.as_ref().ok()?;
        if judged.parts.is_some() {
            return None;
        }
        let history = Duration::from_nanos(judged.workload.ended_ns?);
        let plan = plan?;
        let working = if plan.traits().runs_workload() {
            Duration::from_millis(judged.worked_ms(plan.config.time_ms)).min(history)
        } else {
            history
        };
        Some(Self {
            starting_s: starting.as_secs_f64(),
            working_s: working.as_secs_f64(),
            healing_s: history.saturating_sub(working).as_secs_f64(),
        })
    }

    /// Returns false for those of a damaged file.
    pub(crate) fn are_durations(self) -> bool {
        [self.starting_s, self.working_s, self.healing_s].iter().all(|seconds| *seconds >= 0.0)
    }

    pub(crate) fn sum_s(self) -> f64 {
        self.starting_s + self.working_s + self.healing_s
    }
}
