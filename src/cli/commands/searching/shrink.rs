//! The flags of `shrink`.

use crate::cli::commands::running::replay::stored;
use crate::{
    cli::{flags::named::NamedArgs, parse_ms},
    failure::{Exit, Failure},
};
use campaigns::shrink::Shrinking;
use clap::Args;
use std::{path::PathBuf, time::Duration};

/// The default attempts per step on real processes, which fail only now and then.
const ON_PROCESSES: u32 = 3;
/// The default attempts per step in virtual time, where each is cheap and has another seed.
const IN_VIRTUAL_TIME: u32 = 10;

/// The flags of `shrink`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct ShrinkArgs {
    /// A failed run (its directory, one of its files or its archive), or a plan
    pub run: PathBuf,
    /// Attempts before a smaller plan counts as passing [default: 3; in virtual time 10, each with
    /// a different seed]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub attempts_per_step: Option<u32>,
    /// Time limit for the whole command (seconds, or with a unit: 30m); rerun it to continue
    #[arg(long = "for", alias = "time-limit", value_name = "TIME", value_parser = parse_ms)]
    pub for_ms: Option<u64>,
    /// Number of runs of the smallest plan at the end, to measure its failure rate, as far as
    /// --for allows. A plan that fails too rarely is replaced by its predecessor. A simulation
    /// needs none
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    #[arg(value_name = "N")]
    pub times: u32,
    /// Run in virtual time, regardless of the plan's target
    #[arg(long)]
    pub simulate: bool,
    /// Programs and hosts of the plan
    #[command(flatten)]
    pub named: NamedArgs,
    /// Directory for runs
    #[arg(long, value_name = "DIR", default_value = "runs", help_heading = None)]
    pub runs_dir: PathBuf,
}

impl ShrinkArgs {
    /// Returns the plan to shrink, on the target that the flags name.
    pub fn shrinking(&self) -> Result<Shrinking, Failure> {
        let plan = stored(&self.run, self.simulate, &self.named)?;
        Ok(Shrinking {
            run: self.run.clone(),
            attempts_per_step: self
                .attempts_per_step(plan.config.target.capabilities().virtual_time),
            plan,
            time: self.for_ms.map(Duration::from_millis),
            times: self.times,
            runs_dir: self.runs_dir.clone(),
        })
    }

    /// Returns the number of attempts per step.
    fn attempts_per_step(&self, virtual_time: bool) -> u32 {
        self.attempts_per_step.unwrap_or(if virtual_time { IN_VIRTUAL_TIME } else { ON_PROCESSES })
    }
}
