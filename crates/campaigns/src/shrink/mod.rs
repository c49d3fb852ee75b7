//! `shrink`: finds the smallest plan that still fails as a run did.
//!
//! In: a run directory or a plan. Out: a folder beside it with a journal of steps and the smallest
//! plan so far; at the end its rate, and the command that repeats it. The steps are proptest's.
//! Each part of the plan has a value tree (`trees`), which is simplified while its plan still fails
//! (`trial`) and complicated when it does not. Part follows part until a whole round changes
//! nothing. The results are in the `journal`, from which the same command continues. On real
//! processes the smallest plan's rate is measured at the end. If the plan hardly fails, that result
//! replaces its step, and the steps are repeated from the journal without it.

pub(crate) mod journal;
mod plan_hash;
mod trees;
mod trial;

use crate::{CampaignError, attempts::Attempts, bug_report, plural::counted, replay};
use checker::Validity;
use findings::Failure;
use journal::ShrinkJournal;
use judge::{Judging, RunVerdict, counterexamples};
use plan::Plan;
use report::{Output, conclude_with};
use run::{consent, interrupt};
use run_directory::{shown, shown_path, write_whole};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use targets::{heal, survey::surveyed};
use trees::PlanPart;
use trial::{Rated, Stop, Trial};

/// A plan to shrink.
#[derive(Debug)]
pub struct Shrinking {
    /// The run or the plan that failed.
    pub run: PathBuf,
    /// The plan of that run.
    pub plan: Plan,
    /// The number of attempts for one smaller plan.
    pub attempts_per_step: u32,
    /// The time for the search; `None` = until nothing more can be left out.
    pub time: Option<Duration>,
    /// The number of runs of the smallest plan at the end.
    pub times: u32,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

/// Shrinks a plan.
pub fn command(args: &Shrinking) -> Result<RunVerdict, CampaignError> {
    let plan = args.plan.clone().on(|config| surveyed(config.clone()))?;
    if plan.scenario.is_some() {
        return Err(CampaignError::Unsuited(
            "a scenario is a fixed script and cannot be shrunk".into(),
        ));
    }
    let plan = consent::obtain(&plan)?;
    let folder = folder(&args.run)?;
    // The link `latest` will point to another run later.
    let run = std::fs::canonicalize(&args.run).map_err(CampaignError::Io)?;
    let virtual_time = plan.config.target.capabilities().virtual_time;
    let runs_dir = if virtual_time { folder.join("attempts") } else { args.runs_dir.clone() };
    heal::before_a_run()?;
    let attempts = Attempts::new()?;
    let per_step = args.attempts_per_step;
    let journal = ShrinkJournal::of_plan(&folder.join("journal.jsonl"), &plan, per_step, || {
        wanted(args, &plan, &attempts, &runs_dir, per_step)
    })?;
    terminal::result(format_args!("shrinking {}", plan.describe()));
    terminal::result(format_args!(
        "journal {}, {} so far",
        shown_path(&folder.join("journal.jsonl")),
        counted(journal.len(), "step")
    ));
    let mut trial = Trial::new(&attempts, journal, runs_dir.clone(), args.time);
    let file = folder.join("smallest-plan.json");
    let (smallest, stop_reason, rated) = if virtual_time {
        let (smallest, stop_reason) = smallest(&mut trial, plan, &file)?;
        (smallest, stop_reason, None)
    } else {
        smallest_that_fails_often(&mut trial, &plan, &file, args.times)?
    };
    let steps = trial.journal.len();
    let verdict = trial.journal.wanted().verdict();
    drop(trial);
    print_end(stop_reason, steps, &file)?;
    terminal::result(format_args!("smallest plan: {}: {}", shown_path(&file), smallest.describe()));
    if let Some(rated) = rated {
        print_rate(&rated);
        terminal::complain(bug_report::note_smallest(&run, &smallest, &rated.description));
    } else {
        print_report(&smallest, &attempts, &args.runs_dir)?;
        terminal::result(if virtual_time {
            "the smallest plan failed again, and always will: the run is deterministic"
        } else {
            "the smallest plan failed again, in 1 of 1 run"
        });
        // The folder of the attempts is no longer needed.
        let _ = std::fs::remove_dir_all(&runs_dir);
    }
    let times = if virtual_time { "" } else { " --times 10" };
    terminal::result(format_args!(
        "repeat: jepsen-tikv replay {}{times}",
        smallest.named_again(&file)
    ));
    Ok(verdict)
}

/// Prints why there are no further steps. An error means that the smallest plan is not reported in
/// full.
fn print_end(stop_reason: Option<Stop>, steps: u64, file: &Path) -> Result<(), CampaignError> {
    let steps = counted(steps, "step");
    let sentence = match stop_reason {
        Some(Stop::Failure(failure)) => return Err(failure),
        Some(Stop::Interrupted) => {
            return Err(CampaignError::Interrupted(format!(
                "interrupted after {steps}; the smallest plan so far is {}; rerun the same command to resume",
                shown_path(file)
            )));
        }
        Some(Stop::TimeIsOver) => {
            format!("time limit reached after {steps}; rerun the same command to resume")
        }
        None => format!("{steps}, nothing more can be removed"),
    };
    terminal::result(sentence);
    Ok(())
}

/// Returns the folder beside a run, or beside a plan.
pub fn folder(run: &Path) -> Result<PathBuf, CampaignError> {
    let no_input = |error: std::io::Error| CampaignError::Unreadable(run.into(), error);
    // The link `latest` will point to another run later.
    let run = std::fs::canonicalize(run).map_err(no_input)?;
    let name = run.file_stem().filter(|_| run.is_file()).or(run.file_name());
    let name = format!("{}-shrink", name.unwrap_or_default().display());
    let folder = run.with_file_name(name);
    std::fs::create_dir_all(&folder)
        .map_err(|error| CampaignError::File("create", folder.clone(), error))?;
    Ok(folder)
}

/// Returns the failure of a plan's run; without a run the plan is executed until it fails.
fn wanted(
    args: &Shrinking,
    plan: &Plan,
    attempts: &Attempts,
    runs_dir: &Path,
    times: u32,
) -> Result<Failure, CampaignError> {
    if let Some(shown) = replay::failure_of(&args.run) {
        return Ok(shown);
    }
    let virtual_time = plan.config.target.capabilities().virtual_time;
    // In virtual time every attempt is the same.
    let most = if virtual_time { 1 } else { times };
    for number in 0..most {
        let attempt = attempts.run_apart(plan, runs_dir)?;
        terminal::note(format_args!("the original plan: {}", attempt.describe()));
        let shown = Failure::of(attempt.findings());
        attempt.discard();
        if let Some(shown) = shown {
            return Ok(shown);
        }
        if attempts.are_interrupted() {
            let (number, times) = (u64::from(number), Some(u64::from(most)));
            let said = interrupt::progress_summary(
                number,
                times,
                "runs of the plan, none of which failed",
                &[],
            );
            return Err(CampaignError::Interrupted(said));
        }
    }
    Err(CampaignError::NotReproduced(
        "the plan did not fail, so there is nothing to shrink: pass a failed run, or raise --attempts-per-step".into(),
    ))
}

/// Returns the smallest plan whose rate shows that it did not fail only by luck, and the rate.
fn smallest_that_fails_often(
    trial: &mut Trial<'_>,
    plan: &Plan,
    file: &Path,
    times: u32,
) -> Result<(Plan, Option<Stop>, Option<Rated>), CampaignError> {
    write_whole(file, &plan.to_json()?)?;
    match trial.measure_reference(plan) {
        Ok(()) => {}
        Err(Stop::Failure(failure)) => return Err(failure),
        Err(stop) => return Ok((plan.clone(), Some(stop), None)),
    }
    loop {
        let (best, stop_reason) = smallest(trial, plan.clone(), file)?;
        if let Some(Stop::Interrupted) = stop_reason {
            return Ok((best, stop_reason, None));
        }
        let rated = match trial.rate(&best, times) {
            Ok(rated) => rated,
            Err(Stop::Failure(failure)) => return Err(failure),
            Err(stop) => return Ok((best, Some(stop), None)),
        };
        if rated.often_enough || best == *plan {
            return Ok((best, stop_reason, Some(rated)));
        }
        terminal::note(format_args!(
            "{}: {}: the failure does not reproduce reliably, reverting to the previous plan",
            best.describe(),
            rated.description.join(", ")
        ));
    }
}

/// Returns the smallest plan found, which is also on disk, and the reason why no smaller one was
/// tried.
fn smallest(
    trial: &mut Trial<'_>,
    plan: Plan,
    file: &Path,
) -> Result<(Plan, Option<Stop>), CampaignError> {
    let mut best = plan;
    write_whole(file, &best.to_json()?)?;
    loop {
        let before = best.clone();
        for part in PlanPart::ALL {
            match smaller(trial, &mut best, part, file) {
                Ok(()) => {}
                Err(Stop::Failure(failure)) => return Err(failure),
                Err(stop) => return Ok((best, Some(stop))),
            }
        }
        if best == before {
            return Ok((best, None));
        }
    }
}

/// Makes one part of a plan as small as possible.
fn smaller(
    trial: &mut Trial<'_>,
    best: &mut Plan,
    part: PlanPart,
    file: &Path,
) -> Result<(), Stop> {
    let mut tree = part.tree(best);
    let mut goes_on = tree.simplify();
    while goes_on {
        let mut candidate = tree.current();
        candidate.config.seed = best.config.seed;
        // A number that another one limits stays unchanged.
        if candidate == *best {
            goes_on = tree.complicate();
            continue;
        }
        goes_on = if let Some(failed) = trial.failing(&candidate)? {
            *best = failed;
            write_whole(file, &best.to_json()?)?;
            tree.simplify()
        } else {
            tree.complicate()
        };
    }
    Ok(())
}

/// Runs the smallest plan once more, in virtual time, with a report like any run.
fn print_report(plan: &Plan, attempts: &Attempts, runs_dir: &Path) -> Result<(), CampaignError> {
    let attempt = attempts.run(plan, runs_dir)?;
    let repeat = plan.repeated_by(&attempt.run.plan())?;
    conclude_with(
        &attempt.run,
        judge::assess_run(&attempt.run, &Judging::default()),
        &attempt.troubles,
        &repeat,
        Output::default(),
    )?;
    if attempt.validity() != Validity::Invalid {
        return Err(CampaignError::NotReproduced(
            "the smallest plan no longer fails: either another version of this program found it, or \
             the simulation is not deterministic, which is a bug".into(),
        ));
    }
    Ok(())
}

/// Prints how often the smallest plan fails on real processes, and the report of its last failure.
fn print_rate(rated: &Rated) {
    let judged = rated.last_failed.as_ref().map(|attempt| (attempt, &attempt.judged));
    if let Some((_, Ok(judgement))) = judged {
        judgement.crashes.iter().for_each(|crash| terminal::result(crash.reason()));
        counterexamples::lines(judgement).into_iter().for_each(terminal::result);
    }
    if let Some((rate, others)) = rated.description.split_first() {
        terminal::result(format_args!("the smallest plan {rate}"));
        others.iter().for_each(terminal::result);
    }
    if let Some((attempt, _)) = judged {
        terminal::result(format_args!("run:    {}", shown(&attempt.run)));
    }
}
