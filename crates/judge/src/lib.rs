//! Checks a history: the consistency of its operations, and that the run tested something.
//!
//! In: a history file, so that `check` comes to the same result as the run that wrote it. Out: a
//! [`Verdict`], which is `verdict.json`. A malformed history is an error, and has no verdict.
//!
//! Begin with [`check_history`]. It passes the events to the [`measurements`], to [`coverage`] and
//! to the [`checks`]. Their findings go through [`excuses`] into the [`verdict`], and [`evidence`]
//! explains the failures.

pub mod checks;
pub mod coverage;
mod error;
pub mod evidence;
pub mod excuses;
mod input;
pub mod measurements;
pub mod merge;
mod migrate;
pub mod pipeline;
pub mod verdict;
mod verdict_file;

pub use error::JudgeError;
pub use findings::RunVerdict;
pub use input::{Detail, Judging, unreadable};
pub use pipeline::{check_history, check_history_with, check_recorded, prove};
pub use verdict::{KeysListed, OPERATIONS, Verdict, failure_names};
