//! `test`, and the one way in which any command runs a plan: `scenario`, `simulate` and `replay`
//! call [`run()`] too.
//!
//! flags → survey → plan → consent → plan.json → history.jsonl → verdict.json → report
//!
//! Each step gets the values and files of the one before, and asks nobody else.

use crate::{
    cli::{RUNS_TRIED, TestArgs, flags::watching},
    commands::running::run_steps::{begin_judging, create_directory, record, repeated_by},
    failure::{Exit, Failure, ending},
    watch::ended_page::Conclusion,
};
use campaigns::{attempts::RunOptions, coverage, next::Next, parts, replay, shrink::SMALLEST_PLAN};
use judge::{RunVerdict, Verdict};
use plan::Plan;
use run::preflight::{consent, pace};
use run_directory::RunDirectory;
use std::path::Path;
use targets::{
    preflight::survey::{Survey, survey},
    servers::reject_bad_settings,
};

/// Who asked for a run.
#[derive(Clone, Copy)]
pub enum Requester<'a> {
    /// The user, who may have to consent first.
    User {
        /// What was found on the target.
        survey: &'a Survey,
        /// The earlier run or the plan's file that this run repeats.
        from: Option<&'a Path>,
        /// The folder in which the run gets its directory.
        runs_dir: &'a Path,
    },
    /// A campaign, which has the user's consent, has put the plan into this directory, and counts
    /// the run itself.
    Campaign(&'a RunDirectory),
}

/// Draws a plan from the flags, and runs it.
pub fn command(args: &TestArgs) -> Result<Exit, Failure> {
    if let Some(part_ms) = args.rotate_keys {
        return command_in_parts(args, part_ms);
    }
    let request = args.request()?;
    let (config, survey) = survey(args.config()?)?;
    let as_run = |plan: &Plan| Ok(vec![pace::fit_lengths(plan, &survey)?]);
    let plan = args.tested_plan(&request, &config, as_run)?;
    args.warn_of_single_fault(&plan);
    run(plan, Requester::User { survey: &survey, from: None, runs_dir: &args.runs_dir })
}

/// Obtains consent, runs a plan, checks its history and reports the verdict.
pub fn run(mut plan: Plan, requester: Requester<'_>) -> Result<Exit, Failure> {
    watching::check(&plan.execution)?;
    let mut earlier_failure = None;
    let files = match requester {
        Requester::Campaign(files) => files.clone(),
        Requester::User { survey, from, runs_dir } => {
            // `from` may be the link `latest`, which is about to move.
            earlier_failure = from.and_then(replay::failure_of);
            if plan.execution.json {
                text::results_to_stderr();
            }
            plan = consent::obtain(&pace::fit_lengths(&plan, survey)?, survey)?;
            create_directory(&plan, from, runs_dir)? // → plan.json
        }
    };
    let options = RunOptions::of(&plan);

    let (troubles, mut page) = record(&plan, &files)?; // → history.jsonl

    let quit_at_signal = begin_judging(&files, &page)?;
    let judged = judge::check_recorded(&files, &options.judging());
    if let Requester::User { runs_dir, .. } = requester
        && let Ok(judgement) = &judged
    {
        coverage::count(runs_dir, &plan, &judgement.nemesis.coverage);
    }
    let conclusion = Conclusion::of(&judged);
    let internal_error =
        judged.as_ref().ok().and_then(Verdict::internal_error).map(Failure::software);

    // → verdict.json, report.html, the terminal
    let repeat = repeated_by(&plan, &files);
    let verdict = report::conclude_with(&files, judged, &troubles, &repeat, options.output);
    if matches!(verdict, Ok(RunVerdict::Invalid | RunVerdict::Stuck)) {
        text::complain(campaigns::bug_report::write(&files));
    }
    drop(quit_at_signal);
    page.end(conclusion, &files);
    let exit = internal_error.map_or_else(|| ending(verdict), Err)?;

    if let Some(failure) = &earlier_failure {
        replay::note_other_failure(failure, &files);
    }
    if let Requester::User { from, .. } = requester
        && matches!(exit, Exit::Invalid | Exit::Stuck)
        && !plan.execution.json
    {
        print_next_commands(&files, from);
    }
    Ok(exit)
}

/// Prints the commands that examine a failed run, and the one that shrinks it.
fn print_next_commands(files: &RunDirectory, from: Option<&Path>) {
    let Some(judged) = text::complain(Verdict::read(files)).flatten() else { return };
    let mut next = Next::default().examine(files, &judged);
    let is_shrunk = from.is_some_and(|path| path.ends_with(SMALLEST_PLAN));
    if !is_shrunk {
        next = next.shrink(files.path());
    }
    next.print();
}

/// `test --rotate-keys`: one long run in parts, each of which is checked at its end.
fn command_in_parts(args: &TestArgs, part_ms: u64) -> Result<Exit, Failure> {
    let request = args.request()?;
    let mut config = args.config()?;
    parts::prepare(&mut config, part_ms)?;
    let (config, survey) = survey(config)?;
    let first_parts = |plan: &Plan| {
        let paced = pace::fit_lengths(plan, &survey)?;
        Ok(parts::plans(&paced, part_ms).take(RUNS_TRIED).collect::<Result<_, _>>()?)
    };
    let plan = pace::fit_lengths(&args.tested_plan(&request, &config, first_parts)?, &survey)?;
    args.warn_of_single_fault(&plan);
    let plan = consent::obtain_for_parts(&plan, &mut parts::plans(&plan, part_ms), &survey)?;
    reject_bad_settings(&plan.started())?;
    plan.warn_of_aims();
    ending(parts::test(&plan, part_ms, &args.runs_dir))
}
