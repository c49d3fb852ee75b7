//! The flags of `heal`.

use crate::cli::flags::kubernetes;
use clap::Args;
use std::path::PathBuf;

/// The flags of `heal`.
#[derive(Debug, Args)]
pub struct HealArgs {
    /// Only clean up runs and clusters under this directory [default: all of this user's]
    #[arg(value_name = "DIR")]
    pub directory: Option<PathBuf>,
    /// A cluster on Kubernetes to clean up instead
    #[command(flatten)]
    pub cluster: kubernetes::KubernetesArgs,
}
