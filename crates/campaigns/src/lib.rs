//! Campaigns of many runs: a plan executed repeatedly, drawn at random, shrunk, or taken from a
//! night's matrix.
//!
//! In: plans and options. Out: run directories, and a summary of all runs. An attempt on real
//! processes is this program again, started as a process of its own; one in virtual time runs in
//! this process. Knows no flags and no exit codes: the caller of a night passes both in.

mod agenda;
pub mod attempts;
pub mod bisect;
pub mod bug_report;
mod command_end;

pub mod coverage;
pub mod earlier_rounds;
mod error;
mod executor;
pub mod fuzz;
pub mod fuzz_entry_points;
mod jobs;
mod journal;
mod known;
mod labels;
mod ledger;
mod markdown_text;
mod merged_shards;
pub mod next;
pub mod nightly;
pub mod old_secrets;
pub mod parts;
pub mod redacted_run;
pub mod replay;
mod requested_test;
pub mod seed_shards;
pub mod self_test;
pub mod shrink;
mod statistics;
mod triggers;
mod warnings;
pub mod when;

pub use command_end::{CommandEnd, ExitCodes};
pub use error::CampaignError;
pub use known::Reproducer;
pub use requested_test::{Rejection, RequestedTest};
