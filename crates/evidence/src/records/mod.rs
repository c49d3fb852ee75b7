//! Every [`Record`](crate::Record), by topic. This crate's README.md specifies their stored form.
//!
//! To add one, define a type that serde can write and read, and give it a name:
//!
//! ```ignore
//! impl Record for DiskUsage {
//!     const NAME: &str = "disk-usage";
//! }
//! ```

pub mod audit;
pub mod client;
pub mod ending;
pub mod key_counts;
pub mod log_backup;
pub mod membership;
pub mod mvcc;
pub mod observers;
pub mod raft_episode;
pub mod replicas;
pub mod searches;
pub mod tester;
pub mod transactions;
