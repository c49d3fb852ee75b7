//! A night in progress: its steps in order, within the budget, and the outputs at its end.
//!
//! In: the steps, the journal of finished work, the matrix. Out: rows in the journal, then the
//! files of the night. A failure does not end the night; an interrupted night can be continued.

use super::{
    annotations,
    journal::NightJournal,
    junit, markdown,
    matrix::{self, Choice, Matrix, ReadPlan},
    nights::Nights,
    outcome::{NightRow, RunOutcome, StepReason},
    shown,
    steps::{Step, Steps, again_label},
    summary::{self, Summary, trusted},
    table,
};
use crate::{
    CampaignError, CommandEnd,
    attempts::RunResult,
    executor::{Campaign, Task},
};
use plan::{
    Plan,
    config::{ClusterShape, TargetConfig},
};
use run::interrupt;
use run_directory::write_whole;
use std::{
    collections::VecDeque,
    path::Path,
    time::{Duration, Instant},
};
use terminal::progress::Progress;

/// The number of tries of the self-test, which needs some luck to catch a defect within its minute.
/// A second try is reported.
const SELF_TEST_TRIES: u64 = 2;
/// The number of cells among which one is looked for that fits the cluster of the last.
const CELLS_AHEAD: usize = 8;
/// On two cores the quick self-test can take most of a budget shorter than this.
const SHORT_BUDGET_MS: u64 = 300_000;
/// The assumed time of a run beyond its own, until one was measured tonight.
const BEYOND_TIME_MS: u64 = 15_000;

/// A night in progress.
pub struct Night<'a> {
    steps: Steps<'a>,
    journal: NightJournal,
    matrix: Matrix,
    /// The steps that come before the matrix.
    first: VecDeque<Step>,
    /// The cells that are left, once the matrix has begun.
    choice: Option<Choice>,
    /// The cluster that the last cell needed.
    cluster: Option<(TargetConfig, ClusterShape)>,
    step_began: Instant,
    progress: &'a Progress,
    /// The labels of runs that had no room in the budget.
    not_run: Vec<String>,
}

impl Campaign for Night<'_> {
    type Label = Step;

    fn next(&mut self, _job: usize) -> Result<Option<Task<Step>>, CampaignError> {
        while let Some(step) = self.first.pop_front().or_else(|| self.next_cell()) {
            let label = step.label();
            if self.is_done(&label) {
                continue;
            }
            if let Step::SelfTest { number: 2.., .. } = step {
                // Only an escape is tried again: an accusation or a crash is not a matter of luck.
                let last = self.of_kind(StepReason::SelfTest).last();
                if last.is_some_and(|row| row.outcome != RunOutcome::Unknown) {
                    continue;
                }
                self.progress.line("retrying the self-test with another seed");
            }
            if step.plan().is_some_and(|plan| !self.has_room(step.kind(), plan.config.time_ms)) {
                self.not_run.push(label);
                continue;
            }
            for risk in step.plan().into_iter().flat_map(run::consent::risks) {
                self.progress.line(&format!("{label}: {risk}"));
            }
            self.begins(&label)?;
            return self.steps.task(step).map(Some);
        }
        Ok(None)
    }

    fn record(&mut self, step: Step, result: RunResult) -> Result<(), CampaignError> {
        let Some(mut row) = self.steps.row(&step, &result)? else { return Ok(()) };
        // Judging again is part of the night, too.
        row.seconds = self.step_began.elapsed().as_secs_f64();
        if let (Step::Cell(cell, StepReason::Matrix), Some(choice)) = (&step, &mut self.choice) {
            choice.learn(cell, row.gain());
        }
        let row = believed(row, trusted(&self.journal.rows));
        self.progress.line(&format!(
            "{}: {} after {:.0} s {}",
            row.label,
            row.outcome,
            row.seconds,
            table::cut(row.reason())
        ));
        self.journal.ended(row)
    }
}

impl<'a> Night<'a> {
    /// Lists the steps: the self-test, earlier failures, known issues, and then the matrix.
    pub fn new(
        steps: Steps<'a>,
        journal: NightJournal,
        matrix: Matrix,
        read_flags: ReadPlan<'_>,
        progress: &'a Progress,
    ) -> Result<Self, CampaignError> {
        let (settings, seed) = (&journal.header.settings, journal.header.seed);
        if !journal.header.shard.is_whole() && journal.rows.is_empty() {
            progress.line("the time limit starts after the self-test, which takes several minutes");
        } else if settings.budget.ms < SHORT_BUDGET_MS && journal.rows.is_empty() {
            progress.line(
                "the self-test takes several minutes and may use up the time limit; \
                 `fuzz --for` has no self-test",
            );
        }
        let quick = settings.quick_self_test();
        let self_test =
            |number| Step::SelfTest { number, seed: seed.wrapping_add(number - 1), quick };
        let first = (1..=SELF_TEST_TRIES).map(self_test).collect();
        let known = matrix::known_cells(settings, seed, read_flags)?;
        let (choice, cluster, not_run) = Default::default();
        let step_began = Instant::now();
        let mut night =
            Self { steps, journal, matrix, first, choice, cluster, step_began, progress, not_run };
        night.add_earlier_failures(read_flags);
        night
            .first
            .extend(known.into_iter().map(|it| Step::Cell(Box::new(it), StepReason::KnownIssue)));
        Ok(night)
    }

    fn add_earlier_failures(&mut self, read_flags: ReadPlan<'_>) {
        for failing in self.steps.failing.all() {
            let label = again_label(&failing);
            if !self.journal.header.shard.has_name(failing.name.as_bytes()) {
                self.progress.line(&format!("{label} belongs to another shard"));
                continue;
            }
            // A plan that failed first in this very night is not an earlier failure.
            let tonight =
                self.journal.rows.iter().any(|row| row.plan_name() == failing.first_run());
            if tonight || self.is_done(&label) {
                continue;
            }
            let settings = &self.journal.header.settings;
            let why = match Plan::read(&failing.path) {
                Err(failure) => failure.to_string(),
                Ok(plan) => match matrix::replay_flags(settings, &plan.config, read_flags) {
                    Some(named) => {
                        self.first.push_back(Step::Earlier(failing, Box::new(plan), named));
                        continue;
                    }
                    None => format!(
                        "its target kind ({}) or client program is not in the nightly settings",
                        plan.config.target.name()
                    ),
                },
            };
            self.progress.line(&format!("{label} is skipped: {why}"));
            self.not_run.push(label);
        }
    }

    fn next_cell(&mut self) -> Option<Step> {
        if self.choice.is_none() {
            self.too_small().into_iter().for_each(|sentence| self.progress.line(&sentence));
        }
        let gains = self.journal.rows.iter().map(|row| (&*row.label, row.gain()));
        let choice = self.choice.get_or_insert_with(|| self.matrix.choice(gains));
        // One of the next few that fits the cluster of the last cell spares the start of another.
        let cell =
            choice.take_next(CELLS_AHEAD, |it| Some(it.plan.cluster_needed()) == self.cluster)?;
        self.cluster = Some(cell.plan.cluster_needed());
        Some(Step::Cell(Box::new(cell), StepReason::Matrix))
    }

    /// Returns a sentence if the budget has no room for any cell, not even the shortest.
    fn too_small(&self) -> Option<String> {
        let shortest = self.matrix.cells.iter().map(|cell| cell.time_ms).min()?;
        let budget = self.journal.header.settings.budget.ms;
        let needed = self.journal.used_ms() + shortest + self.beyond_time_ms();
        let has_begun = self.of_kind(StepReason::Matrix).next().is_some();
        (needed > budget && !has_begun).then(|| no_cell_ran(budget, needed))
    }

    fn of_kind(&self, kind: StepReason) -> impl Iterator<Item = &NightRow> {
        self.journal.rows.iter().filter(move |row| row.kind == kind)
    }

    fn is_done(&self, label: &str) -> bool {
        self.journal.rows.iter().any(|row| row.label == label)
    }

    /// Returns true if a run of this length fits into the budget, and into its kind's part of it.
    fn has_room(&self, kind: StepReason, time_ms: u64) -> bool {
        let budget = self.journal.header.settings.budget.ms;
        let part = match kind {
            StepReason::EarlierFailure => budget / 2,
            StepReason::KnownIssue => budget / 4,
            _ => budget,
        };
        let spent: f64 = self.of_kind(kind).map(|row| row.seconds).sum();
        let needs = time_ms + self.beyond_time_ms();
        (spent * 1e3) as u64 + needs <= part && self.journal.used_ms() + needs <= budget
    }

    /// Returns the longest time that a run needed tonight beyond its own.
    fn beyond_time_ms(&self) -> u64 {
        let of_cell = |cell: &matrix::Cell| {
            let row = self.journal.rows.iter().find(|row| row.label == cell.label)?;
            let took_ms = (row.seconds * 1e3) as u64;
            (row.outcome < RunOutcome::Crash).then(|| took_ms.saturating_sub(cell.time_ms))
        };
        self.matrix.cells.iter().filter_map(of_cell).max().unwrap_or(BEYOND_TIME_MS)
    }

    /// Records and shows that a step begins.
    fn begins(&mut self, label: &str) -> Result<(), CampaignError> {
        let cells = (self.of_kind(StepReason::Matrix).count(), self.matrix.cells.len());
        let times_ms = (self.journal.used_ms(), self.journal.header.settings.budget.ms);
        let (used, budget) = (Duration::from_millis(times_ms.0), Duration::from_millis(times_ms.1));
        self.progress.step(&under_way(label, cells), used, budget);
        self.step_began = Instant::now();
        self.journal.begun(label)
    }

    /// Writes the outputs and prints the table.
    pub fn conclude(
        mut self,
        nights: &Nights,
        annotate: bool,
    ) -> Result<CommandEnd, CampaignError> {
        if !self.steps.children.are_interrupted() {
            self.journal.is_over()?;
        }
        let codes = self.steps.exit_codes;
        let mut summary =
            Summary::of(&self.journal, &self.matrix, self.not_run, &nights.all(), codes);
        let is_interrupted = summary.over.is_none();
        if is_interrupted {
            // These runs were not reached, which says nothing about the budget.
            summary.not_run.clear();
        }
        publish(&summary, &self.steps.night, annotate)?;
        if is_interrupted {
            let outcomes = RunOutcome::ALL.map(|it| (summary.count(it) as u64, it.word()));
            let said =
                interrupt::progress_summary(summary.rows.len() as u64, None, "runs", &outcomes);
            return Err(CampaignError::Interrupted(format!(
                "{said}; rerun the same command to resume"
            )));
        }
        Ok(summary.end(codes))
    }
}

/// Writes a night's files, and prints its table.
pub fn publish(summary: &Summary, night: &Path, annotate: bool) -> Result<(), CampaignError> {
    write_whole(&night.join(summary::FILE), &summary.to_json()?)?;
    write_whole(&night.join("summary.md"), markdown::text(summary).as_bytes())?;
    write_whole(&night.join("junit.xml"), junit::xml(summary)?.as_bytes())?;
    table::lines(summary).iter().for_each(terminal::result);
    if annotate {
        annotations::lines(summary).iter().for_each(terminal::result);
    }
    terminal::result(format_args!("nightly run: {}", shown(night)));
    Ok(())
}

/// Returns the line about a step under way. `cells` are those that ran and all.
fn under_way(label: &str, (ran, all): (usize, usize)) -> String {
    format!("{label} · {ran} of {all} tests ran")
}

/// Returns the sentence about a budget that the steps before the matrix used up.
fn no_cell_ran(budget_ms: u64, needed_ms: u64) -> String {
    format!(
        "no new test will run: too little is left of the budget of {} s; \
         pass --time-limit {}s or more",
        budget_ms / 1000,
        needed_ms.div_ceil(1000)
    )
}

/// Returns a row with its outcome lowered from valid to unknown if the tester is not trusted.
fn believed(mut row: NightRow, is_trusted: bool) -> NightRow {
    if !is_trusted && row.kind != StepReason::SelfTest && row.outcome == RunOutcome::Valid {
        row.outcome = RunOutcome::Unknown;
        row.reasons.push(
            "no violation was found, but the self-test did not pass, so the result cannot be trusted".into(),
        );
    }
    row
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_under_way_is_shown_with_how_far_the_night_is() {
        assert_eq!(under_way("a", (2, 208)), "a · 2 of 208 tests ran");
    }

    #[test]
    fn a_budget_that_is_too_small_is_said_with_one_that_is_not() {
        let sentence = no_cell_ran(60_000, 95_001);
        assert!(sentence.contains("the budget of 60 s") && sentence.contains("--time-limit 96s"));
    }

    #[test]
    fn without_trust_nothing_is_valid_and_nothing_else_changes() {
        let row = |kind, outcome| summary::tests::row("a", kind, outcome, Some(0));
        for kind in [StepReason::Matrix, StepReason::EarlierFailure] {
            let doubted = believed(row(kind, RunOutcome::Valid), false);
            assert_eq!(doubted.outcome, RunOutcome::Unknown);
            assert!(doubted.reason().contains("self-test"), "{}", doubted.reason());
            assert_eq!(believed(row(kind, RunOutcome::Valid), true).outcome, RunOutcome::Valid);
            assert_eq!(
                believed(row(kind, RunOutcome::Invalid), false).outcome,
                RunOutcome::Invalid
            );
        }
        let passed = believed(row(StepReason::SelfTest, RunOutcome::Valid), false);
        assert_eq!(passed.outcome, RunOutcome::Valid);
    }
}
