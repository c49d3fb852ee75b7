//! The commands that read finished runs and histories.

pub mod check;
pub mod coverage;
pub mod export;
mod listing;
pub mod minimize;
pub mod named_run;
#[cfg(feature = "parquet")]
mod parquet_file;
pub mod report;
pub mod serve;
pub mod verify;
