//! `shrink`: finds the smallest plan that still fails as a run did.
//!
//! In: a run directory or a plan. Out: a folder beside it with a journal of steps and the smallest
//! plan so far; at the end a failed run of that plan, its rate, and the command that repeats it.
//! `search` chooses the plans, and `trial` runs them until the `deadline`. The results are in the
//! `journal`, from which the same command continues.

mod clue;
mod deadline;
mod difference;
pub(crate) mod journal;
mod needed_rounds;
mod plan_hash;
mod search;
mod suspects;
mod trees;
mod trial;

pub use crate::bug_report::SMALLEST_PLAN;
use crate::{
    CampaignError,
    attempts::Attempt,
    bug_report,
    earlier_rounds::{self, EarlierRounds},
    next::Next,
    plural::counted,
    replay::{self, runs},
};
use clue::Clue;
use deadline::Deadline;
use journal::{ShrinkJournal, Wanted};
use judge::{Assessment, Judging, RunVerdict};
use plan::Plan;
use report::{Form, Output, RunContext, conclude_with};
use run::{consent, interrupt};
use run_directory::{shown, shown_path};
use search::Search;
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use targets::{heal, survey::surveyed};
use trial::{Runner, Stop, Trial};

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
    let plan = args.plan.clone().on(|config| surveyed(config.clone()))?;
    if let plan::kind::Reduction::Never(why) = plan.kind().reduction {
        return Err(CampaignError::Unsuited(why.into()));
    }
    let mut plan = consent::obtain(&plan)?;
    let deadline = Deadline::within(args.time);
    let earlier = EarlierRounds::read(&args.run, &plan)?;
    let folder = folder(&args.run)?;
    // The link `latest` may point to another run later.
    let run = std::fs::canonicalize(&args.run).map_err(CampaignError::Io)?;
    let run = if earlier.is_empty() { &run } else { earlier_rounds::run_of(&run) };
    let recorded = replay::recorded(run);
    plan.execution.fail_fast = !recorded.as_ref().is_some_and(has_earlier_failure);
    plan.execution.stops_at_known = recorded.as_ref().is_some_and(replay::has_only_known_bugs);
    heal::before_a_run()?;
    let mut runner = Runner::new(&args.runs_dir, deadline, earlier)?;
    let (journal_file, file) = (folder.join("journal.jsonl"), folder.join(SMALLEST_PLAN));
    let journal = ShrinkJournal::of_plan(&journal_file, &plan, args.attempts_per_step, || {
        let wanted = recorded.and_then(|it| wanted_of(&plan, &it));
        wanted.map_or_else(|| first_failure(&plan, &mut runner, args.attempts_per_step), Ok)
    })?;
    print_beginning(&plan, &journal, &journal_file, deadline);
    let (verdict, steps_before) = (journal.wanted().verdict(), journal.len());
    let mut search = Search { trial: Trial::new(runner, journal), best: plan, folder: &folder };
    let stop = search.run(args.times).err();
    let end = end(stop, (steps_before, search.trial.journal.len()), &file)?;
    print_result(search, run, &end)?;
    Ok(verdict)
}

/// Returns true if `--fail-fast` may stop at another failure before the one to shrink shows.
fn has_earlier_failure(run: &Assessment) -> bool {
    let Some(failure) = run.failure().filter(|_| !replay::failed_fast(run)) else { return false };
    let stops_at_known = replay::has_only_known_bugs(run);
    let failures = run.findings().iter().filter(|it| it.severity.is_failure());
    let (wanted, others): (Vec<_>, Vec<_>) = failures
        .filter(|it| stops_at_known || it.known.is_none())
        .partition(|it| failure.recurs_in(std::slice::from_ref(*it)));
    let first_ns = wanted.iter().filter_map(|it| it.at_ns).min().unwrap_or(u64::MAX);
    others
        .iter()
        .any(|it| it.check == judge::OPERATIONS || it.at_ns.is_some_and(|ns| ns < first_ns))
}

fn print(sentence: &str) {
    report::wrapped(sentence, Form::of_stdout().width).iter().for_each(terminal::result);
}

fn print_beginning(plan: &Plan, journal: &ShrinkJournal, file: &Path, deadline: Deadline) {
    print(&format!("shrinking {}", plan.describe()));
    let mut first = None;
    if let Some(clue) = journal.clue() {
        let seconds = f64::from(clue.at_ms) / 1e3;
        let begun = plan.faults().into_iter().take(clue.lengths_ms.len()).enumerate().next_back();
        let when = if clue.quiet_ms == 0 { "during" } else { "after" };
        let fault = begun.map(|(at, it)| format!(", {when} fault {at} ({})", it.fault.name));
        print(&format!(
            "it first failed {seconds:.1} s into the plan{}",
            fault.unwrap_or_default()
        ));
        first = suspects::Suspects::new(plan, clue).short().into_iter().next();
    }
    let cost = deadline.cost(first.as_ref().unwrap_or(plan));
    if !cost.is_zero() {
        let room = deadline.left().map_or_else(
            || "a whole search takes a hundred or more, so consider --for".to_owned(),
            |left| format!("there is time for about {}", left.as_millis() / cost.as_millis()),
        );
        print(&format!("an attempt takes about {} s; {room}", cost.as_secs()));
    }
    let steps = counted(journal.len(), "step");
    terminal::result(format_args!("journal {}, {steps} so far", shown_path(file)));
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
        Some(Stop::Failure(failure)) => Err(failure),
        Some(Stop::Interrupted) => Err(CampaignError::Interrupted(format!(
            "interrupted after {steps}; the smallest plan so far is {}; {resume}",
            shown_path(file)
        ))),
        Some(Stop::TimeIsOver) if now == before => {
            Ok(format!("no step fits into the time limit; raise --for and {resume}"))
        }
        Some(Stop::TimeIsOver) => Ok(format!("time limit reached after {steps}; {resume}")),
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

fn wanted_of(plan: &Plan, run: &Assessment) -> Option<Wanted> {
    let failure = run.failure()?;
    let clue = Clue::of(plan, run, &failure);
    Some((failure, clue))
}

/// Executes a plan that has no recorded failure until it fails.
fn first_failure(
    plan: &Plan,
    runner: &mut Runner<'_>,
    times: u32,
) -> Result<Wanted, CampaignError> {
    // In virtual time every attempt is the same.
    let most = if plan.config.target.capabilities().virtual_time { 1 } else { times };
    for number in 0..most {
        // The plan may fail long before its end, so any time is worth a try.
        let attempt = runner.run(plan, 0).map_err(|stop| match stop {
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
        terminal::note(format_args!("the original plan: {}", attempt.describe()));
        let wanted = attempt.judged.as_ref().ok().and_then(|it| wanted_of(plan, it));
        attempt.discard();
        if let Some(wanted) = wanted {
            return Ok(wanted);
        }
    }
    Err(CampaignError::NotReproduced(
        "the plan did not fail, so there is nothing to shrink: pass a failed run, or raise --attempts-per-step".into(),
    ))
}

/// Prints a failed run of the smallest plan, the plan, its rate and the next steps.
fn print_result(search: Search<'_>, original: &Path, end: &str) -> Result<(), CampaignError> {
    let Search { mut trial, best, folder } = search;
    let file = &folder.join(SMALLEST_PLAN);
    let is_simulated = best.config.target.capabilities().virtual_time;
    let evidence = match trial.evidence(&best) {
        None if is_simulated => simulated_again(&mut trial, &best)?,
        evidence => evidence,
    };
    let flag = if best.execution.fail_fast { " --fail-fast" } else { "" };
    let replay = format!("replay {}{flag}", best.named_again(file));
    let mut next = Next::default();
    if let Some(Attempt { run, judged: Ok(judged), troubles }) = &evidence {
        let repeat = format!("jepsen-tikv {replay}");
        if is_simulated {
            let judged = judge::assess_recorded(run, &Judging::default());
            conclude_with(run, judged, troubles, &repeat, Output::default())?;
        } else {
            let (report, repeat) = (Some(shown_path(&run.html())), Some(repeat));
            let around = RunContext { run: Some(shown(run)), report, repeat, ..Default::default() };
            report::print_summary(judged, &around, Output::default());
        }
        terminal::result("");
        next = next.examine(run, judged);
    }
    let counts = trial.counts(&best)?;
    let rate = match counts {
        _ if is_simulated && evidence.is_some() => {
            "failed again, and always will: the run is deterministic".to_owned()
        }
        (failed, all @ 1..) if !is_simulated => format!("failed in {failed} of {}", runs(all)),
        _ => "was not run within the time limit".to_owned(),
    };
    let earlier = trial.earlier();
    terminal::complain(bug_report::note_smallest(
        original,
        &best,
        earlier,
        std::slice::from_ref(&rate),
    ));
    print(end);
    terminal::result(format_args!("smallest plan: {}", shown_path(file)));
    print(&format!("it has {}", best.describe()));
    if !earlier.is_empty() {
        let folder = earlier_rounds::SMALLEST_ROUNDS;
        print(&format!("it runs {}, from {folder}/ beside it", earlier.describe()));
    }
    print(&format!("the smallest plan {rate}"));
    let times = if is_simulated { String::new() } else { format!(" --times {}", replays(counts)) };
    next.step("Run the smallest plan again:", &format!("{replay}{times}")).print();
    Ok(())
}

/// Returns a number of runs in which a failure at this rate shows with a probability of 95 %.
fn replays((failed, all): (u32, u32)) -> u32 {
    all.saturating_mul(3).div_ceil(failed.max(1)).max(5)
}

/// Simulates a plan that failed in an earlier process, if there is time.
fn simulated_again(trial: &mut Trial<'_>, plan: &Plan) -> Result<Option<Attempt>, CampaignError> {
    match trial.attempt(plan, 1) {
        Ok(attempt) if attempt.validity() == checker::Validity::Invalid => Ok(Some(attempt)),
        Ok(attempt) => {
            attempt.discard();
            Err(CampaignError::NotReproduced(
                "the smallest plan does not fail in this simulation: it failed on real processes or \
                 with another version of this program".into(),
            ))
        }
        Err(Stop::Failure(failure)) => Err(failure),
        Err(Stop::TimeIsOver | Stop::Interrupted) => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_rare_failure_gets_more_replays() {
        assert_eq!([(0, 0), (4, 4), (1, 5), (2, 5)].map(super::replays), [5, 5, 15, 8]);
    }
}
