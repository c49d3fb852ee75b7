//! The flags of `when`.

use crate::{
    cli::flags::named::NamedArgs,
    failure::{Exit, Failure},
};
use campaigns::when::Search;
use clap::Args;
use std::path::PathBuf;

/// The default number of runs for each moment in virtual time.
const IN_VIRTUAL_TIME: u32 = 200;
/// The default number of runs for each moment on real processes, which take the run's own time.
const ON_PROCESSES: u32 = 5;

/// The flags of `when`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct WhenArgs {
    /// The directory of a failed run
    pub run: PathBuf,
    /// Number of runs for each moment [default: 200; on real processes 5]
    #[arg(long, value_name = "RUNS", value_parser = clap::value_parser!(u32).range(1..))]
    pub branches: Option<u32>,
    /// Number of moments to branch from
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(2..))]
    #[arg(value_name = "N")]
    pub moments: u32,
    /// Programs and hosts of the plan
    #[command(flatten)]
    pub named: NamedArgs,
    /// Directory for runs
    #[arg(long, value_name = "DIR", default_value = "runs", help_heading = None)]
    pub runs_dir: PathBuf,
}

impl WhenArgs {
    /// Returns the checked search.
    pub fn search(&self) -> Result<Search, Failure> {
        let plan = crate::cli::commands::running::replay::stored(&self.run, false, &self.named)?;
        let is_simulated = plan.config.target.capabilities().virtual_time;
        let usual = if is_simulated { IN_VIRTUAL_TIME } else { ON_PROCESSES };
        Ok(Search {
            run: self.run.clone(),
            plan,
            branches: self.branches.unwrap_or(usual),
            moments: self.moments,
            runs_dir: self.runs_dir.clone(),
        })
    }
}
