//! The flags of `count`.

use super::PdFlags;
use crate::failure::Exit;
use clap::Args;
use plan::config::ApiVersion;

/// The flags of `count`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct CountArgs {
    /// Only keys that begin with this, for example usertable:
    #[arg(long, default_value = "")]
    pub prefix: String,
    /// Print the keys, one a line; bytes that are not plain ASCII as \xNN
    #[arg(long)]
    pub list: bool,
    /// Version of TiKV's API that the cluster speaks
    #[arg(long, value_enum, default_value = "1")]
    pub api_version: ApiVersion,
    /// The address of PD.
    #[command(flatten)]
    pub pd: PdFlags,
}
