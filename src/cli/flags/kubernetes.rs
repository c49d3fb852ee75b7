//! The flags that name a cluster on Kubernetes, and where a command's paths are in its pod.

use clap::Args;
use std::path::{Component, Path, PathBuf};

/// The flags that name a cluster on Kubernetes (docs/kubernetes.md).
#[derive(Debug, Clone, Default, Args)]
pub struct KubernetesArgs {
    /// attach: run in a pod beside this cluster of tidb-operator, in kubectl's current context
    #[arg(long, value_name = "NAMESPACE/CLUSTER", hide_short_help = true)]
    pub kubernetes: Option<String>,
    /// The tester's container image for --kubernetes [default: jepsen-tikv]
    #[arg(long, value_name = "IMAGE", hide_short_help = true)]
    pub image: Option<String>,
    /// A part of a pod's manifest to merge into the tester's, such as labels or a nodeSelector
    #[arg(long, value_name = "JSON", hide_short_help = true)]
    pub pod_overrides: Option<String>,
}

/// A local path as it is in the pod: below the working directory.
pub fn in_pod(path: &Path) -> PathBuf {
    let names: PathBuf =
        path.components().filter(|it| matches!(it, Component::Normal(_))).collect();
    if names.as_os_str().is_empty() { "runs".into() } else { names }
}
