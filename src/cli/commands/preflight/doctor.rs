//! The flags of `doctor`.

use crate::failure::Exit;
use clap::Args;
use std::path::PathBuf;

/// The flags of `doctor`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct DoctorArgs {
    /// Directory for runs; its disk is measured
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
    /// Print the findings as JSON
    #[arg(long)]
    pub json: bool,
}
