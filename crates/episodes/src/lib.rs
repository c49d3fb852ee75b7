//! Interleavings of transactions in which the tester chooses every step.
//!
//! An `Episode` is a few transactions on fresh keys, and a list of steps: which request goes next,
//! what the network does to it, which error it gets, who dies, and when time passes. The `scheduler` executes it on a
//! [`Testbed`] and records a trace. `check` compares the trace with the keys' MVCC records, `known`
//! names the cause of a violation, and `search` generates episodes and shrinks those that fail.
//!
//! The module `raw` does the same for sequences of raw calls, and `admin` for an operator's changes.
//!
//! All effects go through the testbed. This crate has no socket, clock or file.

pub mod admin;
mod check;
mod finding;
pub mod forge;
mod known;
mod limits;
mod migrate;
mod observer;
pub mod raw;
mod scheduler;
mod search;
pub mod searching;
mod sequence;
mod shrink;
mod testbed;
mod trace;
mod transactions;
mod wire;

pub use check::{Culprit, Party, Severity};
pub use finding::{ClusterStep, Finding, FindingReport, Totals};
pub use known::{KNOWN_BUGS, KnownBug};
pub use observer::Observer;
use plan::episodes::{episode, errors, path_read};
pub use search::{Goal, InterleavingObserver, run};
pub use sequence::SequenceRow;
pub use testbed::{
    Abilities, CallId, ClusterEvent, Job, News, Patience, RangeRequest, Testbed, Trouble,
};
