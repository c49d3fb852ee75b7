//! The flags of `verify`.

use crate::{cli::flags::reading::ReadArgs, failure::Exit};
use clap::Args;
use std::path::PathBuf;

/// The flags of `verify`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct VerifyArgs {
    /// A proof that `check --proof` wrote
    pub proof: PathBuf,
    /// The run directory or history file that the proof refers to
    pub history: PathBuf,
    /// The flags for reading the history
    #[command(flatten)]
    pub reading: ReadArgs,
}
