//! Every check of a history. Each implements `Check` (`check.rs`), and has one entry in the list below.

pub mod admin;
pub mod audit;
pub mod change_feed;
pub(crate) mod check;
pub(crate) mod claim;
pub mod client;
pub(crate) mod deleted_keys;
pub(crate) mod early_stop;
pub(crate) mod end;
pub(crate) mod exits;
pub(crate) mod expiry;
pub(crate) mod facts;
pub mod former_leaders;
pub(crate) mod guarantees;
pub mod interleavings;
mod key_count;
mod key_kind;
mod list;
pub mod lock_waits;
pub(crate) mod log_backup;
pub mod majority;
pub(crate) mod observers;
mod operation_kinds;
pub mod operations;
pub(crate) mod paused_count;
pub mod progress;
pub mod promises;
pub mod range_deletes;
pub(crate) mod replicas;
pub mod requests;
pub mod search_report;
pub mod suspensions;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod vacuity;

use crate::measurements::{
    endless_calls::EndlessCalls, experiment::ExperimentResult, recovery::Recovery,
    timestamps::TimestampsJudged, transactions::TransactionsSeen,
};
use evidence::records::{key_counts::KeyCounts, observers::ObserverReport};
use findings::Requested;
use histories::fault::ReplicaComparison;
use list::check_list;

// A check can read the results of those above it. Among findings of equal rank, theirs come first.
check_list! {
    pub struct Reports;

    pub(crate) fn all(header, history) {
        operations::CHECK;
        expiry::ExpiryCheck::of(header);
        majority::MajorityCheck::of(header, history)
            => majority: majority::MajorityReport as "uncertain-requests";
        former_leaders::FormerLeaders::default();
        exits::ExitCheck::default();
        guarantees::ScenarioCheck::of(header) => scenario: Vec<ExperimentResult> as "experiment";
        guarantees::RecoveryCheck::default() => recovery: Option<Recovery> as "recovery";
        guarantees::ClientCallCheck::of(header)
            => endless_calls: Vec<EndlessCalls> as "endless-calls";
        guarantees::TimestampCheck::default()
            => timestamps: Option<TimestampsJudged> as "timestamps";
        vacuity::TRAFFIC;
        vacuity::FAULTS;
        key_count::KeyCountCheck::of(header) => key_counts: KeyCounts as Required "key-counts";
        paused_count::PausedCount::of(header);
        guarantees::TransactionCheck::of(header)
            => transactions: Option<TransactionsSeen> as "transactions";
        vacuity::MODES;
        replicas::ReplicaCheck::default()
            => replica_comparison: Option<ReplicaComparison> as "replica-comparison";
        deleted_keys::DeletedKeyCheck::default();
        interleavings::InterleavingFinder::of(header)
            => interleavings: Option<search_report::Interleavings> as "interleavings";
        admin::AdminCheck::of(header);
        observers::ReportFinder::of_raft_faults(header)
            => raft_faults: Option<ObserverReport> as "raft-faults";
        observers::ReportFinder::of_read_paths(header)
            => read_paths: Option<ObserverReport> as "read-paths";
        log_backup::LogBackupCheck::of(header);
        range_deletes::RangeDeleteCheck::default();
        lock_waits::LockWaitCheck::default()
            => lock_waits: Option<lock_waits::LockWaits> as "lock-waits";
        progress::LivenessCheck::default() => liveness: Option<liveness::Liveness> as "liveness";
        audit::AuditCheck::default() => audit: Option<audit::Audit> as "audit";
        client::ClientCheck::default();
        end::EndCheck::default();
        // It needs to know whether the history is whole.
        change_feed::FeedCheck::of(header, history)
            => change_feed: Option<change_feed::FeedReport> as "change-feed";
        suspensions::SuspensionCheck
            => suspensions: suspensions::SuspensionReport as "suspensions-ns";
        early_stop::StopCheck::default();
        // It reads the results of all others.
        requests::RequestCheck::default() => lacks: Vec<Requested> as "lacks";
    }
}
