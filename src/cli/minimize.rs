//! The flags of `minimize`.

use crate::{cli::reading::ReadArgs, failure::Exit};
use clap::Args;
use std::path::PathBuf;

/// The flags of `minimize`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct MinimizeArgs {
    /// A run directory, a history file, or a folder of Jepsen or etcd that is not linearizable
    pub history: PathBuf,
    /// The flags for reading the history
    #[command(flatten)]
    pub reading: ReadArgs,
    /// File for the smallest sub-history; it must not exist yet
    #[arg(long, short, default_value = "minimal.jsonl")]
    pub output: PathBuf,
}
