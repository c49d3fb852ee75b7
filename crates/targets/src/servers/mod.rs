//! Real TiKV and PD as programs: their command lines and configuration, what their builds lack, and
//! the cores, threads and memory that they need.

pub(crate) mod binaries;
pub(crate) mod configuration_check;
pub(crate) mod configuration_files;
pub mod core_share;
pub(crate) mod debug_information;
pub(crate) mod failpoint_build;
pub mod lacks;
pub mod memory;
pub(crate) mod server_configuration;
pub mod thread_limits;
pub mod tiup;

pub use failpoint_build::has_failpoints;
pub use server_configuration::{reject_bad_settings, stress_in_force, tikv_version};
