//! Cluster settings that a plan names and a cluster implements. Plain data: this crate lets `plan`
//! validate them without depending on the embedded cluster.

pub mod api_version;
pub mod defects;
pub mod profile;
pub mod read_mode;
pub mod server_checks;
