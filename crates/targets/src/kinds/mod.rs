//! The kinds of target: `local_cluster` (embedded or real binaries), `playground`, `attached` and
//! `hosts` (a topology or Kubernetes).
//!
//! Each is a `deployment` with some `parts`, and faults reach its servers through `machines`.

pub(crate) mod attached;
pub(crate) mod deployment;
pub mod hosts;
pub mod local_cluster;
pub(crate) mod machines;
pub(crate) mod outages;
pub(crate) mod parts;
pub(crate) mod playground;
pub(crate) mod running;
