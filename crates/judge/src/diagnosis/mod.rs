//! The evidence for a run's failures: counterexamples, explanations and the servers' logs.
//!
//! It helps a reader to find the cause, and never changes the result.

pub mod chances;
pub mod counterexamples;
mod episode_causes;
pub mod explaining;
pub(crate) mod failed_transactions;
pub mod raft_episodes;
pub(crate) mod servers;
pub(crate) mod stale_or_lost;
pub(crate) mod troubles;
