//! Every check of a history. Each implements `Check` (`check.rs`), and is listed in `all`.

pub mod admin;
pub mod audit;
pub mod change_feed;
pub(crate) mod check;
pub mod client;
pub(crate) mod early_stop;
pub(crate) mod end;
pub(crate) mod exits;
pub(crate) mod expiry;
pub mod former_leaders;
pub(crate) mod guarantees;
pub mod interleavings;
mod key_kind;
pub mod lock_waits;
pub mod majority;
pub(crate) mod observers;
pub mod operations;
pub(crate) mod paused_count;
pub mod progress;
pub mod promises;
pub mod range_deletes;
pub(crate) mod replicas;
pub mod requests;
pub mod suspensions;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod vacuity;

use check::Check;
use evidence::Header;
use std::path::Path;

/// Returns every check of a history. Among findings of equal rank, earlier checks come first.
pub(crate) fn all(header: &Header, history: &Path) -> Vec<Box<dyn Check>> {
    vec![
        Box::new(operations::CHECK),
        Box::new(expiry::ExpiryCheck::of(header)),
        Box::new(majority::MajorityCheck::of(header, history)),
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
        Box::new(replicas::CHECK),
        Box::new(interleavings::InterleavingFinder::of(header)),
        Box::new(admin::AdminCheck::of(header)),
        Box::new(observers::ReportFinder::of_raft_faults(header)),
        Box::new(observers::ReportFinder::of_read_paths(header)),
        Box::new(range_deletes::RangeDeleteCheck::default()),
        Box::new(lock_waits::LockWaitCheck::default()),
        Box::new(progress::LivenessCheck::default()),
        Box::new(audit::AuditCheck::default()),
        Box::new(client::ClientCheck::default()),
        Box::new(end::EndCheck::default()),
        // It needs to know whether the history is whole.
        Box::new(change_feed::FeedCheck::of(header, history)),
        Box::new(suspensions::SuspensionCheck),
        Box::new(early_stop::StopCheck::default()),
        // It reads the results of all others.
        Box::new(requests::RequestCheck::default()),
    ]
}
