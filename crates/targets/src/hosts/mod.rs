//! A running cluster whose hosts a topology names: faults and evidence on each of them.
//!
//! `topology` reads the file, `inventory` inspects the hosts, and `discovery` matches their servers
//! with PD's. Every call to a host goes through `host_shell`. Invariants:
//! - a host has recorded how to undo a fault, and its timer runs, before the fault is injected;
//! - the undo record names a host before anything is changed there;
//! - text from a topology, PD or a host reaches a shell only as a quoted argument.

mod cluster;
mod describe;
mod discovery;
#[cfg(test)]
mod discovery_tests;
mod domains;
mod faults;
mod inventory;
mod logs;
mod rules;
mod server;
mod servers;
mod topology;
mod zones;

pub(crate) use cluster::HostCluster;
pub(crate) use describe::consent;
pub use describe::{HostCheck, check};
pub(crate) use server::Server;
pub(crate) use servers::Hosts;

#[expect(deprecated, reason = "its released path")]
pub use crate::compat::use_topology;
use plan::config::{AttachConfig, TopologySource};
use topology::Topology;
pub use topology::TopologyError;

/// Makes a topology the source of a target's hosts, PD endpoints and, unless given, certificates.
pub fn apply_topology(
    attach: &mut AttachConfig,
    source: &TopologySource,
) -> Result<(), TopologyError> {
    let topology = Topology::read(source)?;
    attach.set_topology(source);
    attach.pd = topology.pd_endpoints();
    if attach.security.is_none() {
        attach.security = topology.security()?;
    }
    Ok(())
}

/// Parses a topology, for fuzz targets.
#[doc(hidden)]
pub fn is_topology(text: &[u8]) -> bool {
    Topology::parse(text, std::path::Path::new("/nonexistent")).is_ok()
}

/// Does something for each item at the same time.
pub(crate) fn in_parallel<T: Sync, R: Send>(items: &[T], act: impl Fn(&T) -> R + Sync) -> Vec<R> {
    std::thread::scope(|scope| {
        let threads: Vec<_> = items.iter().map(|item| scope.spawn(|| act(item))).collect();
        let results = threads.into_iter().map(std::thread::ScopedJoinHandle::join);
        results.map(|it| it.unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
    })
}
