//! `replay`, `scenario`, `simulate` and `shrink`: each is one run like that of `test`, or a campaign of many.

use crate::{
    cli::{ReplayArgs, ScenarioArgs, SimulateArgs},
    commands::test::{Requester, run},
    failure::{Exit, Failure, ending},
};
use campaigns::{earlier_rounds::EarlierRounds, replay::after_rounds, shrink::Shrinking};
use plan::kind::Reduction;
use targets::preflight::survey::{Survey, survey, survey_plan};

/// The time limit for shrinking one episode, unless `--for` gives one.
const SHRINK_MS: u64 = 600_000;

pub fn replay(args: &ReplayArgs) -> Result<Exit, Failure> {
    let (plan, survey) = args.plan()?;
    plan.warn_of_ineffective_faults();
    let earlier = EarlierRounds::read(&args.run, &plan)?;
    if !earlier.is_empty() {
        if plan.execution.is_watched() {
            return Err(Failure::usage(
                "the rounds before this one cannot be replayed with --live, --metrics or --tui: omit these flags",
            ));
        }
        return ending(after_rounds(
            &plan,
            &survey,
            &earlier,
            &args.run,
            args.times,
            &args.runs_dir,
        ));
    }
    let Some(times) = args.times else {
        return run(
            plan,
            Requester::User { survey: &survey, from: Some(&args.run), runs_dir: &args.runs_dir },
        );
    };
    plan.warn_of_aims();
    ending(campaigns::replay::many(&plan, &survey, &args.run, times, &args.runs_dir))
}

pub fn scenario(args: &ScenarioArgs) -> Result<Exit, Failure> {
    let (plan, survey) = args.plan(survey)?;
    run(plan, Requester::User { survey: &survey, from: None, runs_dir: &args.runs_dir })
}

pub fn simulate(args: &SimulateArgs) -> Result<Exit, Failure> {
    let (plan, shard, dir) = (args.plan()?, args.shard.unwrap_or_default(), &args.test.runs_dir);
    let Some(runs) = args.runs else {
        return run(
            plan,
            Requester::User {
                survey: &Survey::default(),
                from: args.plan.as_deref(),
                runs_dir: dir,
            },
        );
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
    plan.execution.is_replay = true;
    plan.config.time_ms = shrinking.time.map_or(SHRINK_MS, |time| time.as_millis().max(1) as u64);
    let from = Some(shrinking.run.as_path());
    run(plan, Requester::User { survey: &survey, from, runs_dir: &shrinking.runs_dir })
}
