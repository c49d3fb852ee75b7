//! The commands `nightly` and `fuzz`, which run many plans in search of bugs.
//!
//! Nightly settings and *reproducers* (small tests that show a known bug) contain flags of `test`
//! as text. The crate `campaigns` does the work but knows no flags, so they are parsed here.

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

/// Starts a nightly run, or merges the results of one that was split into shards.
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

/// Runs random plans, or the *sweep*: the default search of real TiKV, with short runs (*probes*)
/// that each aim at one mechanism. The bugs that `--fixed` names are passed on with their
/// reproducers.
pub fn fuzz(args: &FuzzArgs) -> Result<Exit, Failure> {
    let fuzzing = args.fuzzing()?;
    let mut fixes = Vec::new();
    for bug in &args.fixed {
        let reproducer = test_flags::reproducer(bug, &fuzzing.space.target);
        fixes.push(Fix::new(bug, &fuzzing.space, None, fuzzing.seed, reproducer.as_ref())?);
    }
    ending(match (args.compare_guided, args.is_sweep(&fuzzing)?) {
        (Some(seeds), _) => fuzz::compare(&fuzzing, seeds),
        (None, true) => fuzz::run_sweep(&fuzzing, args.jobs, &args.probe, &fixes),
        (None, false) => fuzz::command(&fuzzing, &fixes),
    })
}
