//! What a plan's workload reads and writes, and where its optional parts can run.

pub(crate) mod change_feed;
pub mod key_range;
pub mod numbered;
pub mod read_paths;
mod txn_options;
