//! Checks a history: the consistency of its operations, and that the run tested something.
//!
//! In: a history file, so that `check` comes to the same result as the run that wrote it. Out: a
//! [`Verdict`], which is `verdict.json`. A malformed history is an error, and has no verdict.
//! Begin with [`check_history`].

pub mod admin;
pub mod audit;
pub mod chances;
mod change_feed;
mod check;
mod checks;
pub mod clock_drift;
pub mod counterexamples;
pub mod coverage;
pub mod crashes;
pub mod ended_early;
pub mod ended_processes;
pub mod endless_calls;
mod error;
mod excuses;
pub mod experiment;
pub mod explaining;
mod extent;
mod failed_transactions;
mod fault_effect;
pub mod faults_seen;
mod feed_evidence;
pub mod foreign_faults;
mod input;
pub mod interleavings;
mod internals;
pub mod key_count;
mod key_kind;
pub mod known;
pub mod leaders_under_faults;
pub mod logs;
pub mod majority;
#[cfg(test)]
mod merge_tests;
mod migrate;
mod modes;
pub mod mvcc;
mod named;
pub mod not_whole;
pub mod observers;
mod old_records;
mod outages;
pub mod parts;
mod pipeline;
pub mod progress;
pub mod raft_episodes;
pub mod recovery;
pub mod region_service;
pub mod requests;
pub mod servers;
pub mod shards;
mod stale_or_lost;
pub mod suspensions;
#[cfg(test)]
mod tests;
pub mod timestamps;
pub mod traffic;
pub mod transaction_evidence;
pub mod transactions;
mod troubles;
mod vacuity;
mod verdict;
mod verdict_file;
pub mod versions;

pub use error::JudgeError;
pub use extent::AuxiliaryKeys;
pub use fault_effect::FaultJudged;
pub use findings::RunVerdict;
pub use input::{Detail, Judging, unreadable};
pub use known::{FOLLOWER_READS, workarounds_field};
pub use pipeline::{check_history, check_recorded, prefix, prove, recorded};
pub use verdict::{
    FormatVersion, KeysJudged, KeysListed, OPERATIONS, Places, Verdict, failure_names,
};

pub use change_feed::UNREADABLE_FEED;
pub use checks::client;
pub use checks::operations::{findings as findings_of_operations, kind_of};
pub use checks::{former_leaders, lock_waits, range_deletes};

/// What a run writes into its history so that the checks know what it promised, and that it ended.
pub mod promises {
    pub use crate::{
        checks::{
            end::{FIELD as END_FIELD, NAME as END_CHECK, events as end_events, stop_events},
            expiry::{FIELD as EXPIRY_FIELD, LOCAL_GRACE as EXPIRY_GRACE},
            guarantees::{RECOVERY_FIELD, SCENARIO_CHECK, TIMESTAMPS_FIELD},
            paused_count::NAME as PAUSED_COUNT,
        },
        vacuity::MODES_FIELD,
    };
}
