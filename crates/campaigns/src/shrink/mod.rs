//! `shrink`: finds the smallest plan that still fails as a run did.
//!
//! In: a run directory or a plan. Out: a folder beside it with a journal of steps and the smallest
//! plan so far; at the end a failed run of that plan, its rate, and the command that repeats it.
//! `search` chooses the plans, and `trial` has the `runner` try them until the `deadline`. The results are in the
//! `journal`, from which the same command continues.

mod clue;
mod deadline;
mod difference;
pub(crate) mod episodes;
mod guesses;
pub(crate) mod journal;
mod leaps;
mod migrate;
mod needed_rounds;
mod odds;
mod printing;
mod runner;
mod search;
mod suspects;
mod trees;
mod trial;

pub use crate::bug_report::SMALLEST_PLAN;
use crate::{
    CampaignError,
    attempts::{Sought, Streak, held::Reuse},
    earlier_rounds::{self, EarlierRounds},
    replay,
};
#[cfg(test)]
pub(crate) use clue::Clue;
pub(crate) use deadline::Deadline;
pub(crate) use journal::{ShrinkJournal, SoughtWithClue};
use judge::RunVerdict;
use plan::Plan;
use run::{interrupt, preflight::consent};
use run_directory::shown_path;
pub(crate) use runner::{AttemptObserver, Runner, Stop, Tried};
pub(crate) use search::{Depth, Search, cut, last_faults, trigger_alone};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use targets::{preflight::survey::survey_plan, undo::heal};
use text::words::counted;
pub(crate) use trial::Trial;

/// The name of the journal, beside the smallest plan.
pub(crate) const JOURNAL: &str = "journal.jsonl";

/// A plan to shrink.
#[derive(Debug)]
pub struct Shrinking {
    /// The run or the plan that failed.
    pub run: PathBuf,
    /// The plan of that run.
    pub plan: Plan,
    /// The number of attempts for one smaller plan.
    pub attempts_per_step: u32,
    /// The time for the whole command; `None` = until nothing more can be left out.
    pub time: Option<Duration>,
    /// The number of runs of the smallest plan at the end.
    pub times: u32,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

/// Shrinks a plan.
pub fn command(args: &Shrinking) -> Result<RunVerdict, CampaignError> {
    let (plan, survey) = survey_plan(args.plan.clone())?;
    if let plan::kind::Reduction::Never(why) = plan.traits().reduction {
        return Err(CampaignError::Unsuited(why.into()));
    }
    let mut plan = consent::obtain(&plan, &survey)?;
    let deadline = Deadline::within(args.time);
    let earlier = EarlierRounds::read(&args.run, &plan)?;
    let folder = folder(&args.run)?;
    // The link `latest` may point to another run later.
    let run = std::fs::canonicalize(&args.run).map_err(CampaignError::Io)?;
    let run = if earlier.is_empty() { &run } else { earlier_rounds::run_of(&run) };
    let recorded = replay::recorded(run);
    let of_run = recorded.as_ref().and_then(Sought::of);
    plan.execution.fail_fast = true;
    heal::before_a_run()?;
    let mut runner = Runner::new(args.runs_dir.clone(), deadline)?;
    runner.earlier = earlier;
    let (journal_file, file) = (folder.join(JOURNAL), folder.join(SMALLEST_PLAN));
    let source =
        if run.is_dir() { run_directory::RunDirectory::at(run.into()).plan() } else { run.into() };
    let journal =
        ShrinkJournal::of_plan(&journal_file, &plan, &source, args.attempts_per_step, || {
            let wanted =
                of_run.clone().zip(recorded).map(|it| SoughtWithClue::of(it.0, &plan, &it.1));
            wanted.map_or_else(|| first_failure(&plan, &mut runner, args.attempts_per_step), Ok)
        })?;
    let sought = journal.sought(of_run);
    sought.aim(&mut plan);
    printing::beginning(&plan, &journal, &journal_file, deadline);
    let (verdict, steps_before) = (sought.failure.verdict(), journal.len());
    let say = &mut |line: &str| text::note(line);
    let trial = Trial::new(&mut runner, journal, sought, say);
    let mut search = Search { trial, best: plan, folder: &folder, depth: Depth::Smallest };
    let stop = search.run(args.times).err();
    let (rounds, has_recurred) = (search.trial.earlier(), search.trial.has_recurred);
    if stop.is_none() && !has_recurred && !rounds.is_empty() {
        return Err(CampaignError::NotReproduced(format!(
            "the failure recurred neither alone nor {}: move {} away, and raise --attempts-per-step",
            rounds.describe(),
            shown_path(&folder)
        )));
    }
    let end = end(stop, (steps_before, search.trial.journal.len()), &file)?;
    printing::result(search, run, &end)?;
    Ok(verdict)
}

/// Says why there are no further steps. An error means that the smallest plan is not reported in
/// full.
fn end(
    stop: Option<Stop>,
    (before, now): (u64, u64),
    file: &Path,
) -> Result<String, CampaignError> {
    let (steps, resume) = (counted(now, "step"), "rerun the same command to resume");
    match stop {
        Some(Stop::Failure(CampaignError::NotCarriedOut(cause))) => {
            Err(CampaignError::NotCarriedOut(format!("{cause}; {resume}")))
        }
        Some(Stop::Failure(failure)) => Err(failure),
        Some(Stop::Interrupted) => Err(CampaignError::Interrupted(format!(
            "interrupted after {steps}; the smallest plan so far is {}; {resume}",
            shown_path(file)
        ))),
        Some(Stop::TimeIsOver) if now == before => {
            Ok(format!("no step fits into the time limit; raise --for and {resume}"))
        }
        Some(Stop::TimeIsOver) => {
            Ok(format!("after {steps}, the next might exceed the time limit; {resume}"))
        }
        None => Ok(format!("{steps}, nothing more can be removed")),
    }
}

/// Returns the folder beside a run, or beside a plan.
pub fn folder(run: &Path) -> Result<PathBuf, CampaignError> {
    let no_input = |error: std::io::Error| CampaignError::Unreadable(run.into(), error);
    // The link `latest` may point to another run later.
    let run = std::fs::canonicalize(run).map_err(no_input)?;
    let name = run.file_stem().filter(|_| run.is_file()).or(run.file_name());
    let name = format!("{}-shrink", name.unwrap_or_default().display());
    let folder = run.with_file_name(name);
    std::fs::create_dir_all(&folder)
        .map_err(|error| CampaignError::File("create", folder.clone(), error))?;
    Ok(folder)
}

/// Executes a plan that has no recorded failure until it fails.
fn first_failure(
    plan: &Plan,
    runner: &mut Runner,
    times: u32,
) -> Result<SoughtWithClue, CampaignError> {
    // In virtual time every attempt is the same.
    let is_simulated = plan.config.target.capabilities().virtual_time;
    let most = if is_simulated { 1 } else { times };
    let mut streak = Streak::default();
    let mut number = 0;
    while number < most {
        // The plan may fail long before its end, so any time is worth a try.
        let tried = runner.run_anyway(plan, Reuse::AfterPass).map_err(|stop| match stop {
            Stop::Failure(failure) => failure,
            Stop::TimeIsOver => CampaignError::NotReproduced(
                "the plan did not fail within the time limit: pass a failed run, or raise --for"
                    .into(),
            ),
            Stop::Interrupted => CampaignError::Interrupted(interrupt::progress_summary(
                number.into(),
                Some(most.into()),
                "runs of the plan, none of which failed",
                &[],
            )),
        })?;
        let attempt = tried.attempt;
        text::note(format_args!("the original plan: {}", attempt.describe()));
        streak.add(&attempt)?;
        let judged = attempt.judged.as_ref().ok();
        if attempt.has_verdict() || is_simulated && judged.is_some() {
            number += 1;
        }
        let wanted = judged.and_then(|it| Some(SoughtWithClue::of(Sought::of(it)?, plan, it)));
        attempt.discard();
        if let Some(wanted) = wanted {
            return Ok(wanted);
        }
    }
    Err(CampaignError::NotReproduced(
        "the plan did not fail, so there is nothing to shrink: pass a failed run, or raise --attempts-per-step".into(),
    ))
}
