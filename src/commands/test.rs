//! The command `test`. `scenario`, `simulate` and `replay` run their plans through this file too.
//!
//! flags → survey → drawn plan → consent → cluster → fitted plan → [`harness::run`]
//!
//! The *survey* inspects the target before the run. The plan is *drawn* at random from the
//! seed, and needs the user's *consent* if it can harm a cluster of theirs. It is then *fitted* to
//! the timers and builds of the running servers. Each step gets only the values and files of the
//! one before.

use crate::{
    cli::{
        RUNS_TRIED, TestArgs,
        flags::{cluster_needs::survey_adapting, watching},
    },
    commands::foreground,
    failure::{Exit, Failure, ending},
};
use campaigns::{next::Next, parts, replay, shrink::SMALLEST_PLAN};
use harness::OutputOptions;
use judge::Verdict;
use plan::Plan;
use run::preflight::{consent, pace};
use run_directory::{RunDirectory, write_whole};
use std::path::Path;
use targets::{
    preflight::survey::{Survey, refuse_place, survey},
    servers::reject_bad_settings,
    undo::heal,
};

/// One run that the user has asked for.
pub struct UserRun<'a> {
    /// The plan as it was drawn or read.
    pub plan: Plan,
    /// What was found on the target.
    pub survey: Survey,
    pub options: OutputOptions,
    /// The earlier run or the plan's file that this run repeats.
    pub from: Option<&'a Path>,
    /// The folder in which the run gets its directory.
    pub runs_dir: &'a Path,
}

/// Draws a plan from the flags, and runs it.
pub fn command(args: &mut TestArgs) -> Result<Exit, Failure> {
    if let Some(part_ms) = args.rotate_keys {
        return command_in_parts(args, part_ms);
    }
    let (config, survey) = survey_adapting(args.config()?, survey, |need| args.adapt_to(need))?;
    let request = args.request()?;
    // Fitting can lengthen the faults, which may leave no time for one that the user named. So each
    // candidate seed is evaluated with the fitted lengths.
    let preview = |drawn: &Plan| Ok(vec![pace::fit_lengths(drawn, &survey)?]);
    let plan = args.tested_plan(&request, &config, preview)?;
    args.warn_of_single_fault(&plan);
    let options = args.output_options();
    run(&UserRun { plan, survey, options, from: None, runs_dir: &args.runs_dir })
}

/// Obtains consent, runs the plan in a new directory, and suggests what to do about a failure.
pub fn run(asked: &UserRun<'_>) -> Result<Exit, Failure> {
    let UserRun { options, from, runs_dir, .. } = *asked;
    watching::check(&options)?;
    // Read the earlier failure now: `from` may be the link `latest`, which the new run replaces.
    let earlier_failure = from.and_then(replay::failure_of);
    if options.json {
        text::results_to_stderr();
    }
    let plan = consent::obtain(&asked.plan, &asked.survey)?;
    let directory = create_directory(&plan, from, runs_dir)?;

    let exit = foreground::run(&plan, options, &directory, Some(runs_dir))?;

    if let Some(failure) = &earlier_failure {
        replay::note_other_failure(failure, &directory);
    }
    if matches!(exit, Exit::Invalid | Exit::Stuck) && !options.json {
        print_next_commands(&directory, from);
    }
    Ok(exit)
}

/// Creates the run directory with its `plan.json`. Before a real run, it heals the faults that
/// earlier runs left on this machine, and rejects an unsuitable disk or bad server settings.
fn create_directory(
    plan: &Plan,
    from: Option<&Path>,
    runs_dir: &Path,
) -> Result<RunDirectory, Failure> {
    let name = if plan.config.target.capabilities().virtual_time {
        format!("simulated-{}", plan.config.name)
    } else {
        heal::before_a_run()?;
        refuse_place(&plan.started(), runs_dir)?;
        reject_bad_settings(&plan.started())?;
        plan.config.name.clone()
    };
    let directory = match from {
        Some(from) => RunDirectory::create_derived(runs_dir, &name, from)?,
        None => RunDirectory::create(runs_dir, &name)?,
    };
    write_whole(&directory.plan(), &plan.to_json()?)?;
    Ok(directory)
}

/// Prints the commands that examine a failed run, and the one that shrinks it.
fn print_next_commands(directory: &RunDirectory, from: Option<&Path>) {
    let Some(verdict) = text::complain(Verdict::read(directory)).flatten() else { return };
    let mut next = Next::default().examine(directory, &verdict);
    let is_shrunk = from.is_some_and(|path| path.ends_with(SMALLEST_PLAN));
    if !is_shrunk {
        next = next.shrink(directory.path());
    }
    next.print();
}

/// `test --rotate-keys`: one long run in parts, each of which is checked at its end.
fn command_in_parts(args: &mut TestArgs, part_ms: u64) -> Result<Exit, Failure> {
    let mut config = args.config()?;
    parts::prepare(&mut config, part_ms)?;
    let (config, survey) = survey_adapting(config, survey, |need| args.adapt_to(need))?;
    let request = args.request()?;
    let parts_of = |whole: &Plan| parts::plans(whole, part_ms);
    let preview = |drawn: &Plan| {
        let first_parts = parts_of(&pace::fit_lengths(drawn, &survey)?).take(RUNS_TRIED);
        Ok(first_parts.collect::<Result<_, _>>()?)
    };
    let drawn = args.tested_plan(&request, &config, preview)?;
    args.warn_of_single_fault(&drawn);
    let plan = consent::obtain_for_parts(&drawn, parts_of, &survey)?;
    reject_bad_settings(&plan.started())?;
    plan.warn_of_aims();
    ending(parts::test(&plan, part_ms, &args.runs_dir, args.output_options().json))
}
