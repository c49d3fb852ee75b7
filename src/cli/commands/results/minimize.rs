//! The flags of `minimize`.

use crate::{cli::flags::reading::ReadArgs, failure::Exit};
use clap::Args;
use std::path::PathBuf;

/// The flags of `minimize`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct MinimizeArgs {
    /// A non-linearizable history: a run directory, a file, or a Jepsen or etcd test directory
    pub history: PathBuf,
    /// The flags for reading the history
    #[command(flatten)]
    pub reading: ReadArgs,
    /// Minimize this key, or this anomaly of transactions [default: the summary's example]
    #[arg(long)]
    pub key: Option<String>,
    /// File for the smallest sub-history; it must not exist yet
    #[arg(long, short, value_name = "FILE", default_value = "minimal.jsonl")]
    pub output: PathBuf,
}
