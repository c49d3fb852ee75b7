//! The list of all checks, and those that need no more than a run's measurements.

#[cfg(test)]
mod cases;
pub mod client;
pub(crate) mod early_stop;
pub(crate) mod end;
pub(crate) mod exits;
pub(crate) mod expiry;
#[cfg(test)]
mod explained;
#[cfg(test)]
mod figures;
pub mod former_leaders;
pub(crate) mod guarantees;
pub mod lock_waits;
pub(crate) mod operations;
pub(crate) mod paused_count;
pub mod range_deletes;
#[cfg(test)]
pub(crate) mod samples;
#[cfg(test)]
mod tests;

use crate::{
    change_feed::FeedCheck, check::Check, interleavings::InterleavingFinder, internals, observers,
    progress, vacuity,
};
use histories::Header;
use std::path::Path;

/// Returns every check of a history. Among findings of equal rank, earlier checks come first.
pub(crate) fn all(header: &Header, history: &Path) -> Vec<Box<dyn Check>> {
    vec![
        Box::new(operations::CHECK),
        Box::new(expiry::ExpiryCheck::of(header)),
        Box::new(crate::majority::MajorityCheck::of(header, history)),
        Box::new(former_leaders::FormerLeaders::default()),
        Box::new(exits::ExitCheck::default()),
        Box::new(guarantees::SCENARIO),
        Box::new(guarantees::RECOVERY),
        Box::new(guarantees::CLIENT_CALLS),
        Box::new(guarantees::TIMESTAMPS),
        Box::new(vacuity::TRAFFIC),
        Box::new(vacuity::FAULTS),
        Box::new(vacuity::KEY_COUNT),
        Box::new(paused_count::PausedCount::of(header)),
        Box::new(guarantees::TRANSACTIONS),
        Box::new(vacuity::MODES),
        Box::new(internals::CHECK),
        Box::new(InterleavingFinder::of(header)),
        Box::new(crate::admin::AdminCheck::of(header)),
        Box::new(observers::ReportFinder::of_raft_faults(header)),
        Box::new(observers::ReportFinder::of_read_paths(header)),
        Box::new(range_deletes::RangeDeleteCheck::default()),
        Box::new(lock_waits::LockWaitCheck::default()),
        Box::new(progress::LivenessCheck::default()),
        Box::new(crate::audit::AuditCheck::default()),
        Box::new(client::ClientCheck::default()),
        Box::new(end::EndCheck::default()),
        // It needs to know whether the history is whole.
        Box::new(FeedCheck::of(header, history)),
        Box::new(crate::suspensions::SuspensionCheck),
        Box::new(early_stop::StopCheck::default()),
        // It reads the results of all others.
        Box::new(crate::requests::RequestCheck::default()),
    ]
}
