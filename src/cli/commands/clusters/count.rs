//! The flags of `count`.

use crate::{cli::PdFlags, failure::Exit};
use clap::Args;
use plan::config::ApiVersion;

/// The flags of `count`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct CountArgs {
    /// Only keys that begin with this, for example usertable:
    #[arg(long, default_value = "")]
    pub prefix: String,
    /// Print the keys, one per line; bytes other than printable ASCII appear as \xNN
    #[arg(long)]
    pub list: bool,
    /// TiKV API version of the cluster
    #[arg(long, value_name = "VERSION", value_enum, default_value = "1")]
    pub api_version: ApiVersion,
    /// The address of PD.
    #[command(flatten)]
    pub pd: PdFlags,
}
