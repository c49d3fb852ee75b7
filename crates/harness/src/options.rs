//! [`OutputOptions`]: how a run is shown and stored. They are no part of its plan, because they do
//! not change what it tests.

use crate::Checks;
use plan::{Plan, PlanSource};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;

/// The user's choices for the output of a run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct OutputOptions {
    /// True to print the results of all checks.
    pub details: bool,
    /// True to print the verdict as JSON.
    pub json: bool,
    /// True to list every key in the verdict.
    pub per_key: bool,
    /// The most invalid keys that get a counterexample; `None` keeps the checker's default.
    pub counterexamples_max: Option<u32>,
    /// The size in MiB at which a segment of the history is compressed and the next one begun. 0
    /// writes one plain file, and `None` means `run::HISTORY_SEGMENT_MIB`.
    pub history_segment_mib: Option<u64>,
    /// The address at which a web page shows the run's progress; `None` serves no page.
    pub live: Option<SocketAddr>,
    /// The address of the tester's own Prometheus metrics; `None` serves none.
    pub metrics: Option<SocketAddr>,
    /// True to show a dashboard in the terminal.
    pub tui: bool,
}

impl OutputOptions {
    /// Returns true if the run has a live page, metrics or a dashboard.
    pub fn is_watched(&self) -> bool {
        self.live.is_some() || self.metrics.is_some() || self.tui
    }

    /// Returns the checks of a run that is reported.
    pub fn checks(&self) -> Checks {
        Checks::WithServerLogs { counterexamples_max: self.counterexamples_max }
    }

    /// Returns the form of the summary and of `verdict.json` for a run of this plan.
    pub fn summary(&self, plan: &Plan) -> report::Output {
        report::Output {
            details: self.details,
            json: self.json,
            per_key: self.per_key,
            is_replay: plan.execution.source == PlanSource::Replay,
        }
    }
}
