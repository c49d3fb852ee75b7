//! Judges a history: the checker's verdict, and the check that the run tested something.
//!
//! In: a history file, nothing else, so that `check` comes to the same verdict as the run that
//! wrote it. Out: an [`Assessment`], which is `verdict.json`. A malformed history is a failure, not a
//! judgement.
//!
//! `verdict.json` has the fields of [`Judgement`] and [`Details`]. `checked.keys` lists the keys that are not valid
//! or needed a search; all others are only counted, in `keys-judged` ([`KeysListed`], `test
//! --per-key`). The head that `test --json` prints is the same without `checked.keys`. New fields
//! may be added; existing ones keep their name and meaning.

pub mod admin;
mod assessment;
mod assumptions;
pub mod audit;
mod bounded_numbers;
pub mod chances;
mod change_feed;
mod check;
mod checks;
pub mod clock_drift;
mod compat;
pub mod counterexamples;
pub mod coverage;
pub mod crashes;
mod details;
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
pub mod interleavings;
pub mod internal_error;
mod internals;
mod judgement;
pub mod key_count;
mod key_kind;
pub mod known;
pub mod leaders_under_faults;
pub mod logs;
pub mod majority;
mod measuring;
#[cfg(test)]
mod merge_tests;
mod modes;
pub mod mvcc;
mod named;
pub mod not_whole;
pub mod observers;
mod opening;
mod outages;
pub mod parts;
pub mod prefix;
pub mod progress;
pub mod raft_episodes;
mod reading;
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
pub mod versions;

pub use assessment::Assessment;
pub use assumptions::Assumptions;
pub use details::{Details, failure_names};
pub use error::JudgeError;
pub use extent::AuxiliaryKeys;
pub use fault_effect::FaultJudged;
pub use findings::RunVerdict;
pub use internal_error::assess_recorded;
#[expect(deprecated, reason = "its released path")]
pub use judgement::Judgement;
pub use judgement::{KeysJudged, KeysListed, Places};
pub use known::FOLLOWER_READS;
pub use known::workarounds_field;
pub use opening::unreadable;
pub use reading::assess_unexplained;
pub use reading::{
    Judging, assess, assess_assuming, assess_file, assess_run, prove, prove_assuming,
};

pub use change_feed::UNREADABLE_FEED;
pub use checks::client;
pub use checks::operations::{NAME as OPERATIONS, findings as findings_of_operations, kind_of};
pub use checks::{former_leaders, lock_waits, range_deletes};
#[expect(deprecated, reason = "their released paths")]
pub use compat::{anomalies, judge, judge_watched, of_run, read_verdict};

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
