//! The systems under test. [`under_test`] is a run's view of any target; `deployment` is
//! its interface to the processes. [`local_cluster`] starts its own out of [`processes`].

#![allow(clippy::disallowed_types, reason = "a simulation runs only `observed_cluster`")]

mod api_mismatch;
mod attached;
mod attached_logs;
mod binaries;
pub mod builds;
mod churn;
mod client_programs;
pub mod clocks;
mod configuration_check;
mod configuration_files;
pub mod core_share;
mod debug_information;
mod deployment;
mod disks;
mod error;
mod exits;
mod failpoints;
pub mod fuse;
mod groups;
pub mod heal;
mod held_port;
mod host_shell;
pub mod hosts;
pub mod impact;
pub mod internal;
pub mod kubernetes;
pub mod lacks;
mod leases;
mod lies;
pub mod listening;
pub mod local_cluster;
mod machines;
pub mod means;
mod measured_delay;
pub mod memory;
mod network;
pub mod observe;
pub mod observed_cluster;
mod outages;
pub mod own_program;
mod parts;
mod playground;
pub mod processes;
mod processor;
pub mod programs;
mod proxies;
pub mod redaction;
mod running;
mod schedulers;
mod server_configuration;
pub mod server_log;
pub mod shared;
mod small_disks;
pub mod state;
mod status_pages;
mod stopped_threads;
pub mod survey;
pub mod thread_limits;
pub mod tiup;
pub mod under_test;
pub mod undo;
mod user_commands;
pub mod wholeness;

pub use client_programs::client_process_id;
pub use deployment::Deployment;
pub use error::UnderTestError;

use client::Security;
use plan::config::{AttachConfig, TargetConfig};

/// Reads the certificates of a target with TLS; None for targets without.
pub fn security(target: &TargetConfig) -> Result<Option<Security>, UnderTestError> {
    let TargetConfig::Attach(AttachConfig { security: Some(files), .. }) = target else {
        return Ok(None);
    };
    Security::load(&files.ca, &files.cert, &files.key)
        .map(Some)
        .map_err(UnderTestError::Certificates)
}
