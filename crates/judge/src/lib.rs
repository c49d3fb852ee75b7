//! Checks a history: the consistency of its operations, and that the run tested something.
//!
//! In: a history file, so that `check` comes to the same result as the run that wrote it. Out: a
//! [`Verdict`], which is `verdict.json`. A malformed history is an error, and has no verdict.
//!
//! Begin with [`check_history`]. It passes the events to the [`measurements`], which fill the
//! [`run_reports`], and to the [`checks`], which return findings and reports of their own. The
//! findings go through [`excuses`] into the [`verdict`], and [`diagnosis`] explains the failures.

pub mod checks;
pub mod coverage;
pub mod diagnosis;
mod error;
pub mod excuses;
mod input;
mod json_fields;
mod listener;
pub mod measurements;
pub mod merge;
mod migrate;
pub mod pipeline;
mod reading;
mod report;
pub mod run_reports;
pub mod verdict;
mod verdict_file;
mod warning;

pub use checks::operations::OPERATIONS;
pub use error::JudgeError;
pub use findings::RunVerdict;
pub use input::{Detail, Judging, can_reread, unreadable};
pub use listener::{Calls, Listener};
pub use pipeline::{check_history, check_history_with, check_recorded, check_recorded_with, prove};
pub use verdict::{KeysListed, Verdict, failure_names};
pub use warning::Warning;
