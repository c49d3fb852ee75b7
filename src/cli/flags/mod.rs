//! The groups of flags that several commands share.

pub mod cluster_needs;
pub mod ending;
pub mod kubernetes;
pub mod liveness;
pub mod named;
pub mod pd;
pub mod reading;
pub mod server_settings;
pub mod shape;
pub mod switch;
pub mod target;
pub mod target_words;
pub mod topology;
pub mod transactions;
pub mod watching;
pub mod workload;
