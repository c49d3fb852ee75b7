//! The hidden subcommands `internal-run` and `internal-runs`: they execute the plans that run
//! directories already have.

use crate::{
    cli::{InternalRunArgs, flags::watching},
    commands::foreground,
    failure::{Exit, Failure},
};
use run_directory::RunDirectory;

/// Executes the plan in its directory. The command that started this one has already confirmed the
/// faults with the user, and counts the run.
pub fn command(args: &InternalRunArgs) -> Result<Exit, Failure> {
    let run = RunDirectory::at(args.directory.clone());
    let handover = args.unstored.clone().unwrap_or_default();
    let plan = handover.plan_in(&run)?;
    watching::check(&handover.options)?;
    foreground::run(&plan, handover.options, &run, None)
}

/// Executes the plans of the directories that standard input names, on a cluster that is kept.
pub fn many(args: &InternalRunArgs) -> Result<Exit, Failure> {
    campaigns::attempts::held::serve(&args.directory, |ended, run| match ended {
        Ok(verdict) => Exit::from(verdict).code(),
        Err(error) => Failure::from(error).explained(run).report(),
    })?;
    Ok(Exit::Valid)
}
