//! The flags of `coverage`.

use crate::{cli::values::suggested::Suggested, failure::Exit};
use clap::Args;
use nemesis::FaultSpec;
use std::path::PathBuf;

/// The flags of `coverage`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct CoverageArgs {
    /// Show the details of this fault
    #[arg(value_parser = Suggested(fault_names), hide_possible_values = true)]
    pub fault: Option<String>,
    /// Only runs on this kind of target: simulated, embedded, binaries, … [default: all]
    #[arg(long, value_name = "NAME")]
    pub target: Option<String>,
    /// Also write the full report as an HTML page
    #[arg(long, value_name = "FILE")]
    pub html: Option<PathBuf>,
    /// Directory that contains coverage.json
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

fn fault_names() -> Vec<&'static str> {
    FaultSpec::searchable().map(|it| it.name).collect()
}
