//! The ways in which TiKV returns data besides get and scan, with the requests of TiDB and BR.
//!
//! Every path has one contract: at a timestamp, it returns what was committed. So each is a function
//! from a [`Table`] and a [`Query`] to rows. The [`Reader`] checks the table's constant rows, and
//! leaves the few that transactions write to its caller's oracle.
//!
//! All effects go through [`Servers`]. This crate has no socket or clock, and only [`Scratch`] has files.

mod backup;
mod checksum;
mod coprocessor;
mod diagnostics;
mod flashback;
mod log_backup;
mod log_records;
mod memory_engine;
mod names;
mod pairs;
mod query;
mod reader;
mod scratch;
mod servers;
mod stored;
mod table;
#[cfg(test)]
mod tests;

#[allow(missing_docs, clippy::all, clippy::pedantic, reason = "generated code")]
pub mod wire {
    include!(concat!(env!("OUT_DIR"), "/wire.rs"));
}

pub use diagnostics::{compact, inspect, inspect_supported};
pub use flashback::{FlashedBack, abandon_flashbacks, flash_back};
pub use log_backup::{LogBackup, RegionCheckpoint};
pub use log_records::LoggedCommits;
pub use names::{ReadOption, ReadPath, Via};
pub use query::{Query, Seen};
pub use reader::Reader;
pub use scratch::Scratch;
pub use servers::{Error, Http, Route, Server, Servers};
pub use stored::flushed_locks;
pub use table::{Layout, Table, column};
