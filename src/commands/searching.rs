//! `nightly` and `fuzz`: parses the flags that their settings and reproducers have as text, and hands
//! the values to the campaign.

use crate::{
    cli::{
        FuzzArgs, NightlyArgs, NightlyCommand,
        parsing::{
            night_settings,
            test_flags::{self, Use},
        },
    },
    failure::{Exit, Failure, ending},
};
use campaigns::{
    fuzz::{self, Fix},
    nightly::{self, Merge},
};

/// Runs a night, or merges the shards of one.
pub fn nightly(args: &NightlyArgs) -> Result<Exit, Failure> {
    let Some(NightlyCommand::Merge(merge_args)) = &args.command else {
        let options = args.options()?;
        return ending(nightly::run(&options, &night_settings::for_run(&options)?));
    };
    let options = merge_args.options();
    match Merge::read(&options)? {
        Merge::Seeds(shards) => ending(shards.merge(&options)),
        Merge::Nightly(shards) => {
            let parsed = night_settings::for_tests(shards.settings(), Use::Planning)?;
            ending(shards.merge(&options, &parsed))
        }
    }
}

/// Runs random plans, or the sweep of probes.
pub fn fuzz(args: &FuzzArgs) -> Result<Exit, Failure> {
    let fuzzing = args.fuzzing()?;
    let mut fixes = Vec::new();
    for bug in &args.fixed {
        let requested = test_flags::reproducer(bug, &fuzzing.space.target);
        fixes.push(Fix::new(bug, &fuzzing.space, None, fuzzing.seed, requested.as_ref())?);
    }
    ending(match (args.compare_guided, args.is_sweep(&fuzzing)?) {
        (Some(seeds), _) => fuzz::compare(&fuzzing, seeds),
        (None, true) => fuzz::run_sweep(&fuzzing, args.jobs.unwrap_or(1), &args.probe, &fixes),
        (None, false) => fuzz::command(&fuzzing, &fixes),
    })
}
