//! The flags of `simulate`: those of `test`, or a plan.

use super::test::RUNS_TRIED;
use crate::{
    cli::TestArgs,
    failure::{Exit, Failure},
};
use clap::Args;
use histories::Shard;
use plan::{
    Plan, Request,
    config::{Config, TargetConfig},
};
use std::path::PathBuf;

/// The flags of `simulate`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct SimulateArgs {
    /// A plan.json or a run directory, in place of the flags below
    ///
    /// Without it, the plan is generated from the flags below. With it, only --seed, --fail-fast
    /// and --runs-dir apply.
    pub plan: Option<PathBuf>,
    /// Number of runs, with consecutive seeds from --seed; prints how many failed
    #[arg(long, value_name = "N", conflicts_with_all = ["json", "details", "per_key"])]
    #[arg(alias = "test-count", value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    pub runs: Option<u64>,
    /// Execute the I-th of N equal parts of the runs (docs/many-machines.md)
    #[arg(long, value_name = "I/N", requires_all = ["runs", "seed"], hide_short_help = true)]
    pub shard: Option<Shard>,
    /// The flags that make a plan
    #[command(flatten)]
    pub test: TestArgs,
}

impl SimulateArgs {
    /// Returns the plan.
    pub fn plan(&self) -> Result<Plan, Failure> {
        if let Some(path) = &self.plan {
            let execution = self.test.execution();
            let mut request = Request { simulate: true, execution, ..Request::default() };
            request.given.set("seed", self.test.seed);
            return Ok(request.stored(path)?);
        }
        let (mut request, mut config) = (self.test.request()?, self.test.config()?);
        (request.simulate, config.target) = (true, TargetConfig::Simulated);
        let plan = self.test.tested_plan(&request, &config, |first| {
            let redrawn = |number| {
                let seed = first.config.seed.wrapping_add(number);
                first.redrawn(Config { seed, ..first.config.clone() })
            };
            let runs = 0..self.runs.unwrap_or(1);
            Ok(runs.take(RUNS_TRIED).map(redrawn).collect::<Result<_, _>>()?)
        })?;
        self.test.warn_of_single_fault(&plan);
        Ok(plan)
    }
}
