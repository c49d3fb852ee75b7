//! The flags of `plan` and its subcommands.

use crate::{
    cli::{TestArgs, flags::cluster_needs::survey_adapting},
    failure::{Exit, Failure},
};
use clap::{Args, Subcommand};
use plan::Plan;
use std::path::PathBuf;
use targets::preflight::survey::surveyed;

/// The flags of `plan`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct PlanArgs {
    /// The subcommand.
    #[command(subcommand)]
    pub command: PlanCommand,
}

/// The subcommands of `plan`.
#[derive(Debug, Subcommand)]
pub enum PlanCommand {
    /// Print the plan that `test` would run with the same flags
    Draw(Box<TestArgs>),
    /// Validate a plan, and report what is wrong with it
    Check {
        /// A plan.json, or a run directory
        plan: PathBuf,
    },
    /// Print the JSON Schema of plan.json
    Schema,
}

impl PlanArgs {
    /// Runs the command: prints a file's contents, or one sentence.
    pub fn run(&mut self) -> Result<Exit, Failure> {
        let printed = match &mut self.command {
            PlanCommand::Draw(test) => {
                let config = survey_adapting(test.config()?, surveyed, |need| test.adapt_to(need))?;
                let plan =
                    test.tested_plan(&test.request()?, &config, |it| Ok(vec![it.clone()]))?;
                test.warn_of_single_fault(&plan);
                plan.warn_of_aims();
                plan.to_json()?
            }
            PlanCommand::Schema => Plan::json_schema()?.into_bytes(),
            PlanCommand::Check { plan } => {
                let file = super::replay::plan_file(plan);
                let read = Plan::named(plan)?;
                read.warn_of_aims();
                read.warn_of_ineffective_faults();
                text::result(format_args!("{}: {}", file.display(), read.describe()));
                return Ok(Exit::Valid);
            }
        };
        text::data(String::from_utf8_lossy(&printed).trim_end());
        Ok(Exit::Valid)
    }
}
