//! One run, from the plan to the history: start the target, load, let clients and nemesis work side
//! by side, heal, count the keys.
//!
//! In: a plan, the run's directory, and the listeners. Out: the history, and the target's own
//! troubles. In every case the target is terminated at the end, after paused stores have been
//! resumed. It knows no overall verdict, no report, no page and no flag. Start at [`course`].

mod aimed_lines;
pub mod audience;
pub mod clock;
pub mod consent;
mod counting;
pub mod course;
mod error;
mod event_lines;
mod fail_fast;
#[cfg(test)]
mod fixtures;
mod gc;
mod injection;
pub mod interrupt;
mod kinds;
mod known_crashes;
mod lacks;
mod leaders;
pub mod listener;
mod liveness;
pub mod measurement;
mod memberships;
mod mvcc_dump;
mod observers;
pub mod open_files;
pub mod pace;
mod previews;
mod program_transactions;
pub mod raft_faults;
mod reading_again;
pub mod recording;
mod recording_cost;
mod replica_comparison;
pub mod scenario;
mod service_meter;
mod session;
pub mod simulate;
pub mod stage;
mod table_rows;
pub mod testbeds;
mod transaction_features;
mod victims;
mod watcher;
mod workers;

pub use error::RunError;
pub use stage::header::header;

use crate::{audience::Audience, pace::Free};
use plan::Plan;
use run_directory::RunDirectory;
use text::progress::Progress;

/// Idle clients wait this much longer than the longest pause: for a new leader, and for their turn.
pub const IDLE_BEYOND_PAUSE_MS: u64 = 6_000;

/// Size in MiB at which a history segment is compressed and the next begun, unless the user sets
/// it.
pub const HISTORY_SEGMENT_MIB: u64 = 256;

/// The purpose of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Clients and faults side by side, then a verdict.
    Test,
    /// Measures the throughput that recording costs.
    RecordingCost,
}

/// Settings of a run that are not in its plan.
#[derive(Debug, Clone, Copy, Default)]
pub struct RunSettings {
    /// Ends the run as soon as a violation is seen.
    pub fail_fast: bool,
    /// Size in bytes at which a history segment is compressed and the next begun.
    pub history_segment_bytes: Option<u64>,
    /// Values of the plan that the user left open and the target's measured pace may change.
    pub free: Free,
}

/// A run to be carried out.
#[derive(Clone, Copy)]
pub struct Run<'a> {
    /// The plan, which determines the run.
    pub plan: &'a Plan,
    /// The directory of the run's files, which already holds the plan.
    pub directory: &'a RunDirectory,
    /// The settings of the run.
    pub options: RunSettings,
    /// Shows the progress.
    pub progress: &'a Progress,
    /// Supplies the listeners.
    pub audience: &'a dyn Audience,
}
