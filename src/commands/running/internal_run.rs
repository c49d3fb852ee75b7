//! The hidden subcommands `internal-run` and `internal-runs`: they execute the plans that run
//! directories already have.

use crate::{
    cli::InternalRunArgs,
    commands::test::{self, Requester},
    failure::{Exit, Failure},
};
use plan::Plan;
use run_directory::RunDirectory;

/// Executes the plan in its directory. The command that started this one has already confirmed the
/// faults with the user, and counts the run.
pub fn command(args: &InternalRunArgs) -> Result<Exit, Failure> {
    let run = RunDirectory::at(args.directory.clone());
    let plan = Plan::read_whole(&run.plan(), args.unstored.clone().unwrap_or_default())?;
    test::run(plan, Requester::Campaign(&run))
}

/// Executes the plans of the directories that standard input names, on a cluster that is kept.
pub fn many(args: &InternalRunArgs) -> Result<Exit, Failure> {
    campaigns::attempts::held::serve(&args.directory, |ended, run| match ended {
        Ok(verdict) => Exit::from(verdict).code(),
        Err(error) => Failure::from(error).explained(run).report(),
    })?;
    Ok(Exit::Valid)
}
