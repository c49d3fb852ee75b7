//! What checks find, and what follows from it.
//!
//! In: [`Finding`]s. Out: the [`verdict()`] of a run, its [`standing`] once [`known`] bugs are
//! excused, the [`BugId`] of each bug, and the [`Failure`] that `replay`, `shrink` and `bisect` follow.
//! All functions are pure. This crate knows no history, check or file.

mod bug_id;
pub mod excuse;
mod failure;
mod finding;
mod gap;
mod kind;
pub mod known;
pub mod migrate;
pub mod progress;
#[cfg(test)]
mod properties;
mod requested;
pub mod signature;
mod verdict;

pub use bug_id::{BugId, Leeway};
pub use failure::Failure;
pub use finding::{Coverage, Finding, Subject};
pub use gap::Gap;
pub use kind::{Kind, Severity};
pub use requested::{Requested, Status, Topic};
pub use verdict::{RunVerdict, Standing, bugs, known_names, ranked, standing, verdict};
