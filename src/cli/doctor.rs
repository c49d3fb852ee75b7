//! The flags of `doctor`.

use crate::failure::Exit;
use clap::Args;
use std::path::PathBuf;

/// The flags of `doctor`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct DoctorArgs {
    /// Folder for run directories; its disk is measured
    #[arg(long, default_value = "runs")]
    pub runs_dir: PathBuf,
    /// Print the findings as JSON
    #[arg(long)]
    pub json: bool,
}
