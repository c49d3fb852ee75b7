//! `replay`: executes a plan again, once or many times, and measures how often it fails.
//!
//! In: a run directory or a plan. Out: once, a run like any other; many times, a line for each and
//! the rate, compared with the anomalies of the original run if there is one. Real processes repeat
//! the schedule, not the interleaving, so only a rate can be given. In virtual time the plan
//! decides everything, and the histories are compared byte for byte.

mod likeness;
mod rounds;
mod seeds;

pub use crate::attempts::sought::failed_fast;

pub(crate) use likeness::Likeness;
pub use rounds::after_rounds;
pub use seeds::seeds;

use crate::{
    CampaignError,
    attempts::{Attempts, RunResult, Sought, Streak, time_max},
    bug_report,
    coverage::RunsCounted,
    executor::{Campaign, Executor, Task, Work},
    ledger::{Ledger, Record, RunOutcome, Scope, Tally},
    next::Next,
};
use findings::Failure;
use judge::{RunVerdict, Verdict};
use plan::Plan;
use run::preflight::consent;
use run_directory::{RunDirectory, shown};
use std::path::Path;
use targets::{preflight::survey::Survey, undo::heal};
use text::words::counted;

const BRIEF: &str =
    "checks after healing that cannot show this failure are skipped; --fail-fast=false runs them";

/// The campaign of `replay --times`.
struct Replays<'a> {
    plan: &'a Plan,
    from: &'a Path,
    runs_dir: &'a Path,
    attempts: &'a Attempts,
    /// The runs so far, and the verdicts that are still wanted.
    begun: u32,
    wanted: u32,
    streak: Streak,
    obstacle: Option<Obstacle>,
    coverage: RunsCounted,
    likeness: Likeness,
}

/// The reason why runs kept having no verdict.
enum Obstacle {
    NotExecuted(CampaignError),
    Unknown(CampaignError),
}

/// Executes a plan several times, and reports how many runs failed. `from` is the run or the plan
/// that is repeated.
pub fn many(
    plan: &Plan,
    survey: &Survey,
    from: &Path,
    times: u32,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    // The link `latest` may point to another run later.
    let from = &std::fs::canonicalize(from).unwrap_or_else(|_| from.to_owned());
    let plan = &consent::obtain(plan, survey)?;
    heal::before_a_run()?;
    let virtual_time = plan.config.target.capabilities().virtual_time;
    text::result(format_args!(
        "{}; target: {}; {}",
        runs(times),
        plan.config.target.described(),
        if virtual_time {
            "a run in virtual time is deterministic"
        } else {
            plan.traits().repetition
        }
    ));
    if plan.execution.is_brief {
        text::result(BRIEF);
    }
    let (attempts, original) = (&Attempts::new()?, failure_of(from));
    let (coverage, likeness) = (RunsCounted::new(runs_dir), Likeness::default());
    let mut replays = Replays {
        plan,
        from,
        runs_dir,
        attempts,
        begun: 0,
        wanted: times,
        streak: Streak::default(),
        obstacle: None,
        coverage,
        likeness,
    };
    let mut ledger = Ledger::default();
    Executor::new(attempts).run(&mut replays, &mut ledger)?;
    let tally = ledger.tally(&Scope::default());
    if tally.runs() > 0 {
        let lines = replays.likeness.lines(&tally, original.as_ref());
        lines.iter().for_each(text::result);
        bug_report::note_rate(from, plan, &lines);
        print_next(&ledger, &tally);
    }
    if attempts.are_interrupted() {
        return tally.interrupted(Some(times.into()), "times");
    }
    let has_failed = tally.count(RunOutcome::Invalid) > 0;
    match replays.obstacle {
        None => Ok(tally.verdict),
        Some(Obstacle::NotExecuted(error)) if !has_failed => Err(error),
        Some(Obstacle::NotExecuted(error) | Obstacle::Unknown(error)) => {
            text::failure(error);
            Ok(if has_failed { tally.verdict } else { RunVerdict::Unknown })
        }
    }
}

impl Campaign for Replays<'_> {
    type Label = u32;

    fn next(&mut self, _job: usize, _: &Ledger) -> Result<Option<Task<u32>>, CampaignError> {
        if self.wanted == 0 || self.obstacle.is_some() {
            return Ok(None);
        }
        self.begun += 1;
        Ok(Some(Task {
            label: self.begun,
            work: Work::Replay(Box::new(self.plan.clone()), self.from.into()),
            folder: self.runs_dir.into(),
            time_max: time_max(self.plan),
        }))
    }

    fn review(
        &mut self,
        number: u32,
        RunResult { attempt, .. }: RunResult,
        record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        if self.attempts.are_interrupted() && record.outcome != RunOutcome::Invalid {
            return Ok(None);
        }
        let run = &attempt.run;
        text::result(format_args!("{number:>4}: {} ({})", attempt.describe(), shown(run)));
        if record.outcome == RunOutcome::Invalid {
            text::complain(bug_report::write(run));
        }
        let is_deterministic = self.plan.config.target.capabilities().virtual_time;
        if attempt.has_verdict() || is_deterministic && attempt.judged.is_ok() {
            self.wanted -= 1;
            self.streak = Streak::default();
        } else if let Err(error) = self.streak.add(&attempt) {
            let obstacle =
                if attempt.judged.is_ok() { Obstacle::Unknown } else { Obstacle::NotExecuted };
            self.obstacle = Some(obstacle(error));
        }
        // Without a history, it cannot hide a failure.
        if attempt.judged.is_err() && !run.history().exists() {
            return Ok(None);
        }
        self.likeness.add(attempt.findings(), is_deterministic.then_some(run))?;
        if let Ok(judged) = &attempt.judged {
            self.coverage.count(self.plan, &judged.nemesis.coverage);
        }
        Ok(Some(record))
    }
}

fn print_next(ledger: &Ledger, tally: &Tally) {
    match ledger.first_failure() {
        Some(failed) => Next::default().check(failed.directory()).print(),
        None => tally.print_objections(ledger),
    }
}

/// Returns the failure of the run in a directory; `None` if it is no run or did not fail.
pub fn failure_of(run: &Path) -> Option<Failure> {
    recorded(run)?.failure()
}

/// Returns the verdict of the run in a directory; `None` if it is no run.
pub(crate) fn recorded(run: &Path) -> Option<Verdict> {
    let run = RunDirectory::at(run.to_owned());
    let again = || judge::check_history(&run.history(), &judge::Judging::default()).ok();
    text::complain(Verdict::read(&run)).flatten().or_else(again)
}

/// Lets the runs of a plan on real processes end at the failure of the run in a directory, and skip
/// the checks that cannot show it. Episodes are all replayed.
pub fn aim(plan: &mut Plan, run: &Path) {
    let is_real = !plan.config.target.capabilities().virtual_time;
    if is_real
        && !plan.traits().continues_after_failure
        && let Some(sought) = recorded(run).as_ref().and_then(Sought::of)
    {
        sought.aim(plan);
    }
}

/// Returns true if a run failed, but only by known bugs. Repeating it is then about those.
pub fn has_only_known_bugs(run: &Verdict) -> bool {
    run.failure().is_some() && !run.findings.iter().any(findings::Finding::is_new_failure)
}

/// Prints a note if a replay failed, but not as its original did.
pub fn note_other_failure(original: &Failure, replay: &RunDirectory) {
    let Some(replay) = text::complain(Verdict::read(replay)).flatten() else { return };
    if replay.failure().is_some() && !original.recurs_in(&replay.findings) {
        text::note("note: this failure is not that of the original run, which did not recur");
    }
}

/// A number of runs in words.
pub(crate) fn runs(number: u32) -> String {
    counted(number, "run")
}
