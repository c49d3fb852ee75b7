//! What a nightly run adds to the [`Record`] of a run: its command, and how its process ended.

use super::folders;
use crate::{
    agenda::{Ended, Test},
    ledger::{Found, Record, Role, RunOutcome, actions_of},
};
use plan::{Plan, config::hidden_words};
use run_directory::RunDirectory;
use std::path::Path;
use text::shell::shell_command;

/// The number of new combinations that are worth half as much as a failure.
const HALF_GAIN: f64 = 10.0;

impl Record {
    /// Returns what is known of a test before it runs, apart from its builds.
    pub(crate) fn of_test(Test { step, cell }: &Test) -> Self {
        let mut row = Self { seed: Some(cell.seed), ..Self::new(cell.label.clone(), step.clone()) };
        if cell.is_probe() {
            row.replay_flags = Some(cell.plan.config.named_words());
            return row;
        }
        let arguments = hidden_words(&cell.arguments);
        row.command = format!("jepsen-tikv {}", shell_command(&arguments));
        if let (Role::EarlierFailure { .. }, [_, file, flags @ ..]) = (&step.role, &arguments[..]) {
            row.replay_flags = Some(flags.to_vec());
            row.advice = Some(retirement(&cell.plan, Path::new(file)));
        }
        row
    }

    /// Returns the row with the command of its run, if only the run's plan repeats it.
    pub(crate) fn of_run(&self, plan: &Plan, run: &RunDirectory) -> Self {
        let command = match &self.replay_flags {
            Some(flags) if self.command.is_empty() => replay(&run.plan(), flags),
            _ => self.command.clone(),
        };
        let defects = plan.config.cluster.defects_shown();
        Self { command, seed: Some(plan.config.seed), defects, ..self.clone() }
    }

    /// Lets its command replay this file, if it needs one.
    pub(crate) fn repeat_from(&mut self, file: &Path) {
        if let Some(flags) = &self.replay_flags {
            self.command = replay(file, flags);
        }
    }

    /// Returns the command that repeats it from the files that CI keeps, where `night` is their folder.
    pub(crate) fn reproducer(&self, night: &Path) -> String {
        match (&self.archive, &self.replay_flags) {
            (Some(archive), Some(flags)) => replay(&night.join(archive), flags),
            _ => self.command.clone(),
        }
    }

    /// Adds what the verdict of its run says to how its process ended. Only a failure can be excused:
    /// an error stays one, as does a process that did not end as its verdict says.
    pub(crate) fn add_verdict(&mut self, checked: Self, plan: &Plan) {
        let known: Vec<&str> =
            checked.findings.iter().filter(|it| it.known).map(|it| &*it.title).collect();
        let is_excused = self.outcome == RunOutcome::Invalid
            && checked.outcome != RunOutcome::Valid
            && !known.is_empty();
        self.outcome = if is_excused { checked.outcome } else { self.outcome.max(checked.outcome) };
        let known = is_excused.then(|| format!("known bugs: {}", known.join(", ")));
        if self.outcome != RunOutcome::Crash {
            self.reasons.retain(|it| it != checked.reason());
            let own = Some(checked.reason().to_owned()).filter(|it| !self.reason().contains(it));
            self.reasons.splice(0..0, own.into_iter().chain(known));
        }
        if self.outcome == RunOutcome::Unknown {
            self.gap = checked.gap;
        }
        if !checked.findings.is_empty() {
            self.actions = actions_of(plan);
        }
        self.triggers = plan.traits().has_schedule.then(|| crate::triggers::of_plan(plan));
        self.phases = checked.phases;
        self.jobs = checked.jobs;
        self.is_stuck = checked.is_stuck;
        self.findings = checked.findings;
        self.warnings = checked.warnings;
        self.lacks = checked.lacks;
        self.undecided_audit = checked.undecided_audit;
    }

    /// Returns what the agenda needs to know of it.
    pub fn ended(&self) -> Ended {
        Ended { gain: self.gain(), ..Ended::of(self) }
    }

    /// Returns true if it showed a bug that the user has declared as a known issue.
    pub(crate) fn shows_declared_bug(&self) -> bool {
        self.findings.iter().any(Found::is_declared)
    }

    /// Returns the name under which the run's plan is kept if it fails.
    pub(crate) fn plan_name(&self) -> String {
        run_directory::file_name::of(&format!("{}-{}", self.label, self.seed.unwrap_or_default()))
    }

    /// Returns the names of its new bugs, or else the first reason, or else its warnings.
    pub(crate) fn in_short(&self) -> String {
        let new =
            self.findings.iter().filter(|it| self.outcome == RunOutcome::Invalid && !it.known);
        let titles: Vec<&str> = new.map(|it| &*it.title).collect();
        if self.outcome == RunOutcome::Valid && !self.warnings.is_empty() {
            let names: Vec<&str> = self.warnings.iter().map(|it| &*it.name).collect();
            return format!("warning: {}", names.join(", "));
        }
        if titles.is_empty() { self.reason().into() } else { titles.join(", ") }
    }

    /// Returns what the run gained, from 0 to 1: a failure is worth everything, and each new
    /// combination adds less than the one before.
    pub(crate) fn gain(&self) -> f64 {
        let new = self.new as f64;
        if self.outcome >= RunOutcome::Invalid { 1.0 } else { new / (new + HALF_GAIN) }
    }
}

/// Returns how long a nightly run had lasted when the last of these rows ended. A resumed run
/// continues from there. Rows without a time ran one after the other.
pub fn clock_ms(rows: &[Record]) -> u64 {
    let after = |clock: f64, row: &Record| row.ended_after_s.unwrap_or(clock + row.seconds);
    (rows.iter().fold(0.0, after) * 1e3) as u64
}

/// Returns the command that replays a file.
pub fn replay(file: &Path, flags: &[String]) -> String {
    let words = [crate::next::path_word(file), shell_command(flags)];
    format!("jepsen-tikv replay {}", words.join(" ").trim_end())
}

/// Says how to stop the repetition of a saved plan.
fn retirement(plan: &Plan, file: &Path) -> String {
    let defects: Vec<_> = plan.config.cluster.defects.iter().map(ToString::to_string).collect();
    let injects = match &defects[..] {
        [] => String::new(),
        all => format!(", which itself injects --defect {},", all.join(",")),
    };
    format!(
        "The saved plan{injects} runs until its bug is fixed or you delete {}",
        folders::shown(file)
    )
}
