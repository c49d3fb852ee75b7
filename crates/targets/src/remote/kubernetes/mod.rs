//! A cluster of tidb-operator, reached with `kubectl`.
//!
//! The program runs twice. On the user's machine, the `launcher` starts it in a pod, where the
//! servers' names resolve, and starts an agent on each node. In that pod it is an ordinary attached
//! run, whose hosts are the nodes.

mod cluster;
pub(crate) mod failover;
mod launcher;
mod logs;
mod members;
mod pod;
pub(crate) mod recreation;
#[cfg(test)]
pub(crate) mod tests;

pub(crate) use cluster::Cluster;
pub use launcher::{Launcher, Task};
pub(crate) use logs::ContainerLog;
pub(crate) use pod::{NODE_ZONE, Pod};

/// Where the tester's pod has the client's certificates.
pub(crate) const TLS: &str = "/tls";

/// Returns true in the pod that the launcher has started.
pub fn is_in_pod() -> bool {
    Cluster::of_this_pod().is_some()
}
