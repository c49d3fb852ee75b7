//! The flags that name the topology of an attached cluster.

use super::kubernetes::KubernetesArgs;
use crate::failure::{Exit, Failure};
use clap::Args;
use plan::config::{Access, AttachConfig};
use std::path::PathBuf;

/// The flags that name a topology (docs/hosts.md).
#[derive(Debug, Default, Args)]
#[command(group = clap::ArgGroup::new("in_pod").arg("kubernetes").conflicts_with_all([
    "tiup_cluster", "topology", "pd", "ssh", "kill_command", "start_command", "ca", "cert", "key",
]))]
pub struct TopologyArgs {
    /// attach: the cluster's name in `tiup cluster`
    ///
    /// The tester takes PD, hosts, ssh key and TLS from it, and injects faults on its hosts.
    #[arg(long, value_name = "NAME", hide_short_help = true)]
    #[arg(conflicts_with_all = ["topology", "pd", "ssh", "kill_command", "start_command"])]
    tiup_cluster: Option<String>,
    /// attach: the same from a topology file in tiup's format
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    #[arg(conflicts_with_all = ["pd", "ssh", "kill_command", "start_command"])]
    topology: Option<PathBuf>,
    #[command(flatten)]
    pub pods: KubernetesArgs,
}

impl TopologyArgs {
    /// Returns the flag that was given.
    pub fn given(&self) -> Option<&'static str> {
        let of_tiup = self.tiup_cluster.as_ref().map(|_| "--tiup-cluster");
        let of_pods = self.pods.kubernetes.as_ref().map(|_| "--kubernetes");
        of_tiup.or(of_pods).or(self.topology.as_ref().map(|_| "--topology"))
    }

    /// Reads the topology into a target, if one was given.
    pub fn apply(&self, attach: &mut AttachConfig) -> Result<(), Failure> {
        let KubernetesArgs { kubernetes, image, .. } = self.pods.clone();
        let access = match (&self.tiup_cluster, &self.topology, kubernetes) {
            (Some(name), ..) => Access::TiupCluster(name.clone()),
            (_, Some(file), _) => {
                Access::Topology(std::path::absolute(file).map_err(Failure::usage)?)
            }
            (.., Some(cluster)) => Access::Kubernetes { cluster, image },
            (None, None, None) => return Ok(()),
        };
        targets::kinds::hosts::apply_access(attach, access).map_err(|error| {
            Failure::new(if error.exceeds_limit() { Exit::Malformed } else { Exit::Usage }, error)
        })
    }
}
