//! The mechanisms of faults, one module for each.
//!
//! A mechanism injects a disturbance, heals it, and reports the effect that it observed. It does not
//! know when or on which kind of target that happens; `under_test::faults` decides that.

pub mod backup_storage;
pub(crate) mod cgroups;
pub(crate) mod churn;
pub mod clocks;
pub(crate) mod cpu_pressure;
pub(crate) mod disks;
pub(crate) mod failpoints;
pub mod fuse;
pub(crate) mod lies;
pub(crate) mod measured_delay;
pub(crate) mod network;
pub mod pauses;
pub mod prerequisites;
pub(crate) mod small_disks;
pub(crate) mod stopped_threads;
