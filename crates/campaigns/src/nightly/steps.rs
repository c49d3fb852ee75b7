//! The steps of a night: the task that each one is, and the [`NightRow`] that its result gives.
//!
//! A run's exit code counts only with a verdict.json, and only if `check` gives the same verdict
//! for the same history, and `verify` confirms its proof. Otherwise the tester itself is at fault,
//! and the outcome is a crash.

use super::{
    classify::{measure, run_outcome, self_test_outcome},
    failing_plans::{FailingPlan, FailingPlans},
    folders,
    known::Issues,
    matrix::Cell,
    outcome::{NightRow, RunOutcome, SelfTested, StepReason},
    retention::Retention,
    second_check::SecondCheck,
    settings::SelfTestExtent,
    usage::Share,
};
use crate::{
    CampaignError, ExitCodes,
    attempts::{
        RunResult,
        children::{ChildEnd, Children, output_text},
    },
    bug_report, coverage,
    executor::{Task, Work},
    ledger::Record,
    self_test,
    warnings::Warning,
};
use judge::{Assessment, coverage::Sometimes};
use plan::Plan;
use run_directory::{RunDirectory, run_archive};
use std::{
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
    time::Duration,
};
use targets::heal;
use terminal::shell::shell_command;

/// The time that a run may take beyond that of clients and faults: start, load, heal, count, judge.
const RUN_BEYOND_MAX: Duration = Duration::from_mins(10);
/// The time that the self-test may take.
const SELF_TEST_MAX: Duration = Duration::from_hours(2);
/// The time that judging again may take.
const CHECK_MAX: Duration = Duration::from_mins(10);

/// The beginning of the labels of plans that are tried again.
const AGAIN: &str = "again.";

/// The common parts of a night's steps.
#[derive(Debug)]
pub struct Steps<'a> {
    /// The night's folder.
    pub night: PathBuf,
    /// The starter of processes.
    pub children: &'a Children,
    /// The program's exit codes.
    pub exit_codes: ExitCodes,
    /// The plans that failed.
    pub failing: FailingPlans,
    /// True if files of valid runs stay.
    pub keep_all: bool,
    /// What stays of the other runs.
    pub retention: Mutex<Retention>,
    /// The violations that are expected.
    pub known: Issues,
    /// The folder whose coverage counts the night's runs.
    pub runs_dir: PathBuf,
    /// What the self-test shows if it passes.
    pub self_tested: Option<SelfTested>,
}

/// A step before it runs.
pub enum Step {
    /// A try of the self-test, counted from 1.
    SelfTest { number: u64, seed: u64, extent: SelfTestExtent },
    /// A plan that failed in an earlier night, with the flags that name its programs and hosts.
    Earlier(FailingPlan, Box<Plan>, Vec<String>),
    /// A cell of the matrix, a probe, or a plan that shows a known issue.
    Cell(Box<Cell>, StepReason),
}

impl Step {
    pub fn label(&self) -> String {
        match self {
            Self::SelfTest { number, .. } => format!("self-test-{number}"),
            Self::Earlier(failing, ..) => again_label(failing),
            Self::Cell(cell, _) => cell.label.clone(),
        }
    }

    pub fn kind(&self) -> StepReason {
        match self {
            Self::SelfTest { .. } => StepReason::SelfTest,
            Self::Earlier(..) => StepReason::EarlierFailure,
            Self::Cell(_, kind) => *kind,
        }
    }

    pub fn plan(&self) -> Option<&Plan> {
        match self {
            Self::SelfTest { .. } => None,
            Self::Earlier(_, plan, _) => Some(plan),
            Self::Cell(cell, _) => Some(&cell.plan),
        }
    }

    pub fn share(&self) -> Share {
        Share::of(self.kind(), &self.label())
    }

    /// Returns the length of its plan, or an estimate for the self-test.
    pub fn time_ms(&self) -> u64 {
        match self {
            Self::SelfTest { extent, .. } => extent.usual_ms(),
            _ => self.plan().map_or(0, |plan| plan.config.time_ms),
        }
    }

    /// Returns the command line of the step. It is empty for a probe, which only its file repeats.
    fn arguments(&self) -> Vec<String> {
        match self {
            Self::SelfTest { seed, extent, .. } => {
                let words = ["self-test"].into_iter().chain(extent.flag());
                words.map(str::to_owned).chain(["--seed".into(), seed.to_string()]).collect()
            }
            Self::Earlier(failing, _, named) => {
                [&["replay".into(), failing.path.display().to_string()], &named[..]].concat()
            }
            Self::Cell(cell, _) => cell.arguments.clone(),
        }
    }

    /// Returns the cell, if it can share a cluster with others.
    fn held(&self) -> Option<&Cell> {
        let Self::Cell(cell, _) = self else { return None };
        cell.plan.config.target.is_ours().then_some(cell)
    }
}

impl Steps<'_> {
    /// Returns the task of a step, in an empty folder.
    pub fn task(&self, step: Step) -> Result<Task<Step>, CampaignError> {
        let folder = folders::run(&self.night, &step.label())?;
        // Heals a cluster before the record of an interrupted try is deleted.
        let healed = heal::left_in(&folder)?;
        healed.failed.iter().chain(&healed.doubtful).for_each(terminal::note);
        if let Some(sentence) = healed.in_use.first() {
            return Err(CampaignError::InUse(sentence.clone()));
        }
        // Files of an interrupted try must not be taken for this one's.
        let _ = std::fs::remove_dir_all(&folder);
        let work = step.held().map_or_else(|| Work::Command(step.arguments()), Cell::work);
        let of_plan = |plan: &Plan| Duration::from_millis(plan.config.time_ms) + RUN_BEYOND_MAX;
        Ok(Task { work, folder, time_max: step.plan().map_or(SELF_TEST_MAX, of_plan), label: step })
    }

    /// Returns the row of a step, without its duration; `None` if the night was interrupted.
    pub fn row(
        &self,
        step: &Step,
        result: &RunResult,
        record: Record,
    ) -> Result<Option<NightRow>, CampaignError> {
        let Some(ended) = &result.ended else { return Ok(None) };
        let (folder, said) =
            (folders::run(&self.night, &step.label())?, output_text(&result.output));
        let (run, judgement) = (&result.attempt.run, result.attempt.judged.as_ref().ok());
        let arguments = match step {
            Step::Cell(cell, _) if cell.is_probe() => {
                format!("replay {}", cell.plan.named_again(&run.plan()))
            }
            _ => shell_command(step.arguments()),
        };
        let mut row = NightRow::new(
            step.label(),
            step.kind(),
            format!("jepsen-tikv {arguments}"),
            Vec::new(),
        );
        row.exit_code = ended.code;
        if let Step::SelfTest { seed, .. } = step {
            (row.seed, row.self_tested) = (Some(*seed), self.self_tested.clone());
            let rows = self_test::results(&folder);
            (row.outcome, row.reasons) = self_test_outcome(ended, self.exit_codes, &rows, &said);
            if row.outcome == RunOutcome::Valid && !self.keep_all {
                let _ = std::fs::remove_dir_all(folder.join("self-test"));
            }
            return Ok(Some(row));
        }
        row.seed = step.plan().map(|plan| plan.config.seed);
        (row.outcome, row.reasons) = run_outcome(ended, self.exit_codes, &said, judgement);
        let mut covered = coverage::take(&folder);
        if let Some(judgement) = judgement {
            let Some((checked, refuted)) = self.check_again(run, judgement, &folder)? else {
                return Ok(None);
            };
            if let Some(refuted) = refuted {
                row.outcome = RunOutcome::Crash;
                row.reasons.insert(0, refuted);
            }
            if let Ok(plan) = Plan::read(&run.plan()) {
                row.measured = Some(measure(&plan, judgement, &checked));
            }
            row.store(record);
            row.warnings = Warning::all(judgement);
            row.lacks = Warning::of_lacks(judgement);
            row.gap.take_if(|_| ended.took_too_long);
            row.requests.clone_from(&judgement.details.requests);
            // A run on a held cluster is counted by nobody else.
            if let Some(cell) = step.held() {
                covered.count(&cell.plan, judgement.coverage());
            }
            row.reached = reached(judgement).collect();
        }
        row.new = covered.save_in_both(&self.night, &self.runs_dir);
        if let Ok(run) = std::fs::canonicalize(run.path()).map(RunDirectory::at) {
            row.run = Some(self.below(run.path()));
            let plan_name = match step {
                Step::Earlier(failing, ..) => failing.name.clone(),
                _ => row.plan_name(),
            };
            self.keep(&run, &mut row, &plan_name)?;
        }
        Ok(Some(row))
    }

    /// Judges a run again, and lets `verify` confirm the proof of that verdict. Returns the end of
    /// `check`, and the objection if there is one; `None` if the night was interrupted.
    fn check_again(
        &self,
        run: &RunDirectory,
        judgement: &Assessment,
        folder: &Path,
    ) -> Result<Option<(ChildEnd, Option<String>)>, CampaignError> {
        // A proof is about one history, and has no values that expire.
        let expires = Plan::read(&run.plan()).is_ok_and(|plan| plan.config.workload.has_ttl());
        let check = SecondCheck {
            history: run.path(),
            verdict: judgement.verdict(),
            has_proof: judgement.parts().is_none() && !expires,
            folder,
            exit_codes: self.exit_codes,
        };
        check.run(|arguments, output| self.children.run(arguments, output, CHECK_MAX))
    }

    /// Keeps the files of a run that showed something, as an archive too, and its plan for the next
    /// nights.
    fn keep(
        &self,
        run: &RunDirectory,
        row: &mut NightRow,
        plan_name: &str,
    ) -> Result<(), CampaignError> {
        let mut retention = self.retention.lock().unwrap_or_else(PoisonError::into_inner);
        let kept = retention.add(row);
        // Under the lock, two jobs cannot keep plans that differ only in their seeds.
        if kept.is_repeated && run.plan().is_file() {
            self.failing.keep(&run.plan(), plan_name, row.outcome)?;
        }
        drop(retention);
        if !kept.files {
            if !self.keep_all {
                keep_only_plan_and_verdict(run);
            }
            return Ok(());
        }
        if row.outcome == RunOutcome::Invalid {
            terminal::complain(bug_report::write(run));
        }
        let archive = folders::archive(&self.night, &row.label)?;
        run_archive::write(run, &row.command, &archive)?;
        row.archive = Some(self.below(&archive));
        Ok(())
    }

    /// Returns a path relative to the night's folder.
    fn below(&self, path: &Path) -> String {
        let night = std::fs::canonicalize(&self.night).unwrap_or_else(|_| self.night.clone());
        let below = path.strip_prefix(&night).or_else(|_| path.strip_prefix(&self.night));
        below.unwrap_or(path).display().to_string()
    }
}

/// Returns the situations that a run reached.
fn reached(judgement: &Assessment) -> impl Iterator<Item = Sometimes> {
    let reached = judgement.coverage().sometimes.iter().filter(|(_, reached)| **reached);
    reached.map(|(situation, _)| *situation)
}

/// Returns the row's name of a plan that is tried again.
pub fn again_label(failing: &FailingPlan) -> String {
    format!("{AGAIN}{}", failing.name)
}

/// Returns true if a label is that of a plan that is tried again.
pub fn is_again(label: &str) -> bool {
    label.starts_with(AGAIN)
}

/// Removes all but plan and verdict. A valid run can be repeated from its plan; the rest would fill
/// the disk.
fn keep_only_plan_and_verdict(run: &RunDirectory) {
    for entry in std::fs::read_dir(run.path()).into_iter().flatten().flatten() {
        let path = entry.path();
        if path == run.plan() || path == run.verdict() {
            continue;
        }
        let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
        // A file that cannot be removed is harmless.
        let _ = if is_folder { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) };
    }
}
