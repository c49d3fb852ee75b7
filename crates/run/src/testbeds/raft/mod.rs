//! Faults on Raft messages, for many key ranges at once.
//!
//! A [`Proxy`] between the stores decodes each `message` and shows it to [`Traffic`], which checks
//! Raft's `invariants`, measures `coverage` and applies the range's filters. [`Search`] generates
//! episodes from a `grammar`, and mutates those that reached new coverage. `kinds::raft_faults`
//! executes their steps.

#![expect(clippy::disallowed_types, reason = "only real runs have the proxy")]

mod coverage;
mod failpoints;
mod grammar;
mod invariants;
mod message;
mod proxy;
mod search;
mod traffic;

pub use proxy::Proxy;
pub use search::Search;
pub use traffic::{Cast, Traffic};
