//! A running cluster on other machines: faults and evidence on each of them.
//!
//! An `inventory` finds the servers, `host_shell` runs commands beside them, and a `life_cycle`
//! kills and starts them. `ssh` and `systemd` implement these for a topology file, and
//! `pods` and `kubelet` for Kubernetes. `discovery` matches the servers with PD's. Invariants:
//! - a host has recorded how to undo a fault, and its timer runs, before the fault is injected;
//! - the undo record names a host before anything is changed there;
//! - text from a topology, PD or a host reaches a shell only as a quoted argument.

mod clock_offsets;
mod cluster;
mod describe;
mod discovery;
#[cfg(test)]
mod discovery_tests;
mod faults;
mod filters;
mod inventory;
mod kubelet;
mod life;
mod life_cycle;
mod logs;
mod machines;
mod pod_inspection;
mod pods;
#[cfg(test)]
mod restart_tests;
mod rules;
mod server;
mod servers;
#[cfg(test)]
mod simulated;
mod ssh;
mod systemd;
mod topology;
mod zones;

pub(crate) use cluster::HostCluster;
pub use describe::{HostCheck, HostSurvey, check};
pub(crate) use servers::Hosts;

use crate::remote::{host_shell::in_parallel, kubernetes::Cluster};
use inventory::Inventory;
use plan::config::{Access, AttachConfig};
use topology::Topology;
pub use topology::TopologyError;

/// Sets how a target is reached. An inventory also gives its PD endpoints and, unless it has some,
/// its certificates.
pub fn apply_access(attach: &mut AttachConfig, access: Access) -> Result<(), TopologyError> {
    let inventory = inventory_at(&access, &attach.ssh_words())?;
    attach.access = access;
    let Some(inventory) = inventory else { return Ok(()) };
    attach.pd = inventory.pd_endpoints();
    if attach.security.is_none() {
        attach.security = inventory.security()?;
    }
    Ok(())
}

fn inventory_at(
    access: &Access,
    ssh: &[String],
) -> Result<Option<Box<dyn Inventory>>, TopologyError> {
    let file = match access {
        Access::TiupCluster(name) => topology::tiup_file(name),
        Access::Topology(file) => Ok(file.clone()),
        Access::Kubernetes { .. } => {
            let outside = "--kubernetes works on the command line of test, scenario, \
                           target-check, replay, shrink and heal";
            let cluster = Cluster::of_this_pod().ok_or_else(|| outside.to_owned())?;
            return Ok(Some(Box::new(pods::Pods::find(cluster)?)));
        }
        _ => return Ok(None),
    };
    if ssh.is_empty() {
        return Err("--ssh-command is empty".to_owned().into());
    }
    Ok(Some(Box::new(ssh::SshHosts { topology: Topology::read(&file?)?, ssh: ssh.to_vec() })))
}

fn inventory_of(attach: &AttachConfig) -> Result<Option<Box<dyn Inventory>>, TopologyError> {
    inventory_at(&attach.access, &attach.ssh_words())
}

/// Parses a topology, for fuzz targets.
pub fn is_topology(text: &[u8]) -> bool {
    Topology::parse(text, std::path::Path::new("/nonexistent")).is_ok()
}
