//! Processes and programs on this machine: their identities, signals, ports and files.
//!
//! Nothing here knows clusters or faults.

pub(crate) mod held_port;
mod identity;
pub(crate) mod killed_store;
pub mod listening;
mod machine;
pub mod own_program;
pub mod programs;
pub(crate) mod proxies;
pub mod signals;
pub(crate) mod user_commands;

pub use identity::{ProcessIdentity, SignalError};
pub use machine::{Machine, Whereabouts};
