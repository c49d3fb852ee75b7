//! `replay`, `scenario`, `simulate` and `shrink`: each is one run like that of `test`, or a campaign of many.

use crate::{
    cli::{ReplayArgs, ScenarioArgs, SimulateArgs},
    commands::test::{UserRun, run},
    failure::{Exit, Failure, ending},
};
use campaigns::{earlier_rounds::EarlierRounds, replay::after_rounds, shrink::Shrinking};
use harness::OutputOptions;
use plan::{PlanSource, kind::Reduction};
use targets::preflight::survey::{Survey, survey, survey_plan};

/// The time limit for shrinking one episode, unless `--for` gives one.
const SHRINK_MS: u64 = 600_000;

pub fn replay(args: &ReplayArgs) -> Result<Exit, Failure> {
    let (plan, survey) = args.plan()?;
    let options = args.output_options();
    plan.warn_of_ineffective_faults();
    let earlier = EarlierRounds::read(&args.run, &plan)?;
    if !earlier.is_empty() {
        if options.is_watched() {
            return Err(Failure::usage(
                "the rounds before this one cannot be replayed with --live, --metrics or --tui: omit these flags",
            ));
        }
        return ending(after_rounds(
            &plan,
            options,
            &survey,
            &earlier,
            &args.run,
            args.times,
            &args.runs_dir,
        ));
    }
    let Some(times) = args.times else {
        return run(&UserRun {
            plan,
            survey,
            options,
            from: Some(&args.run),
            runs_dir: &args.runs_dir,
        });
    };
    plan.warn_of_aims();
    ending(campaigns::replay::many(&plan, &survey, &args.run, times, &args.runs_dir))
}

pub fn scenario(args: &ScenarioArgs) -> Result<Exit, Failure> {
    let (plan, survey) = args.plan(survey)?;
    let options = args.watching.output_options(args.ending);
    run(&UserRun { plan, survey, options, from: None, runs_dir: &args.runs_dir })
}

pub fn simulate(args: &SimulateArgs) -> Result<Exit, Failure> {
    let (plan, shard, dir) = (args.plan()?, args.shard.unwrap_or_default(), &args.test.runs_dir);
    let Some(runs) = args.runs else {
        return run(&UserRun {
            plan,
            survey: Survey::default(),
            options: args.test.output_options(),
            from: args.plan.as_deref(),
            runs_dir: dir,
        });
    };
    plan.warn_of_aims();
    ending(campaigns::replay::seeds(&plan, args.plan.is_none(), runs, shard, dir))
}

pub fn shrink(shrinking: Shrinking) -> Result<Exit, Failure> {
    let Reduction::WithinRun(ask_to_shrink) = shrinking.plan.traits().reduction else {
        return ending(campaigns::shrink::command(&shrinking));
    };
    let (mut plan, survey) = survey_plan(shrinking.plan)?;
    if !(plan.traits().lists_episodes)(&plan) {
        return Err(Failure::usage("this search has no finding to shrink"));
    }
    ask_to_shrink(&mut plan);
    plan.execution.source = PlanSource::Replay;
    plan.config.time_ms = shrinking.time.map_or(SHRINK_MS, |time| time.as_millis().max(1) as u64);
    let from = Some(shrinking.run.as_path());
    let options = OutputOptions::default();
    run(&UserRun { plan, survey, options, from, runs_dir: &shrinking.runs_dir })
}
