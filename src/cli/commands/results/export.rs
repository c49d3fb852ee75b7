//! The flags of `export`.

use crate::{cli::flags::reading::ReadArgs, failure::Exit};
use clap::Args;
use std::path::PathBuf;

/// The flags of `export`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct ExportArgs {
    /// A run directory, a history file, or a Jepsen or etcd test directory
    pub history: PathBuf,
    /// That path as it was typed. It differs for an archive, which is unpacked first.
    #[arg(skip)]
    pub typed: PathBuf,
    /// The flags for reading the history
    #[command(flatten)]
    pub reading: ReadArgs,
    /// Export only this key, to stdout
    #[arg(long, conflicts_with = "out")]
    pub key: Option<String>,
    /// Write one EDN file per key to this directory, or the whole run to NAME.zip
    ///
    /// A name that ends with .parquet works like --parquet, and `parquet` alone means
    /// history.parquet.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Write all events to this Parquet file (docs/files.md)
    #[arg(long, value_name = "FILE", conflicts_with_all = ["key", "out"])]
    pub parquet: Option<PathBuf>,
}
