//! The flags that name the PD for clients.

use clap::Args;
use std::path::PathBuf;

/// The flags with which clients find PD.
#[derive(Debug, Args)]
pub struct PdFlags {
    /// PD endpoints, separated by commas [default: the running local cluster; without one, a
    /// command that only reads uses 127.0.0.1:2379]
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', conflicts_with = "tag")]
    pub pd: Vec<String>,
    /// The tag of a cluster that `cluster up` started
    #[arg(short = 'T', long)]
    pub tag: Option<String>,
    /// Directory for runs; clusters are in its subdirectory `clusters`
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}
