//! A night in progress: its steps in order, within the budget, and the outputs at its end.
//!
//! In: the steps, the journal of finished work, the matrix. Out: rows in the journal, then the
//! files of the night. A failure does not end the night; an interrupted night can be continued.

use super::{
    agenda::Agenda,
    annotations,
    journal::NightJournal,
    junit, markdown,
    matrix::Matrix,
    nights::Nights,
    outcome::{NightRow, RunOutcome, StepReason},
    shown,
    steps::{Step, Steps},
    summary::{self, Summary, trusted},
    table,
};
use crate::{
    CampaignError, CommandEnd,
    attempts::{Attempt, RunResult},
    executor::{Campaign, Task},
    ledger::{Ledger, Record},
};
use findings::Finding;
use run_directory::write_whole;
use std::{
    path::Path,
    time::{Duration, Instant},
};
use terminal::progress::Progress;

/// A night in progress.
pub struct Night<'a> {
    steps: Steps<'a>,
    journal: NightJournal,
    matrix: Matrix,
    agenda: Agenda,
    step_began: Instant,
    progress: &'a Progress,
}

impl Campaign for Night<'_> {
    type Label = Step;

    fn next(&mut self, _job: usize, _: &Ledger) -> Result<Option<Task<Step>>, CampaignError> {
        let Some(step) = self.agenda.next(&self.journal.rows) else { return Ok(None) };
        let label = step.label();
        if let Step::SelfTest { number: 2.., .. } = step {
            self.progress.line("retrying the self-test with another seed");
        }
        for risk in step.plan().into_iter().flat_map(run::consent::risks) {
            self.progress.line(&format!("{label}: {risk}"));
        }
        self.begins(&label)?;
        self.steps.task(step).map(Some)
    }

    fn findings(&self, step: &Step, attempt: &Attempt) -> Vec<Finding> {
        let (Some(plan), Ok(judged)) = (step.plan(), &attempt.judged) else { return Vec::new() };
        self.steps.known.marked((&step.label(), step.kind()), plan, judged)
    }

    fn review(
        &mut self,
        step: Step,
        result: RunResult,
        record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        let Some(mut row) = self.steps.row(&step, &result, record)? else { return Ok(None) };
        // Judging again is part of the night, too.
        row.seconds = self.step_began.elapsed().as_secs_f64();
        self.agenda.learn(&step, &row);
        let row = believed(row, trusted(&self.journal.rows));
        let record = row.kind.is_run().then(|| row.record(self.steps.exit_codes));
        self.ended(row).map(|()| record)
    }
}

impl<'a> Night<'a> {
    pub fn new(
        steps: Steps<'a>,
        journal: NightJournal,
        matrix: Matrix,
        agenda: Agenda,
        progress: &'a Progress,
    ) -> Self {
        Self { steps, journal, matrix, agenda, step_began: Instant::now(), progress }
    }

    /// Records and shows the result of a step.
    pub fn ended(&mut self, row: NightRow) -> Result<(), CampaignError> {
        self.progress
            .line(&table::ended(&row, &self.journal.header.settings.short_label(&row.label)));
        self.journal.ended(row)
    }

    /// Records and shows that a step begins.
    fn begins(&mut self, label: &str) -> Result<(), CampaignError> {
        let (settings, rows) = (&self.journal.header.settings, &self.journal.rows);
        let [used, limit] =
            [self.agenda.used_ms(rows), settings.budget.ms].map(Duration::from_millis);
        self.progress.step(&settings.short_label(label), used, limit);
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
            Summary::of(&self.journal, &self.matrix, self.agenda.not_run, &nights.all(), codes);
        let is_interrupted = summary.over.is_none();
        if is_interrupted {
            // These runs were not reached, which says nothing about the budget.
            summary.not_run.clear();
        }
        publish(&summary, &self.steps.night, annotate)?;
        if is_interrupted {
            let said = summary.tally.progress(None, "runs");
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
    for line in table::lines(summary, Path::new(&shown(night)), report::Form::of_stdout()) {
        terminal::prepared(&line);
    }
    if annotate {
        annotations::lines(summary).iter().for_each(terminal::result);
    }
    terminal::result(format_args!("nightly run: {}", shown(night)));
    Ok(())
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
