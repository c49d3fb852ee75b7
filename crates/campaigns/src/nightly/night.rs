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
    usage::{Share, clock_ms},
};
use crate::{
    CampaignError, CommandEnd,
    attempts::{Attempt, RunResult},
    executor::{Campaign, Executor, Task},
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
    steps: &'a Steps<'a>,
    journal: NightJournal,
    matrix: Matrix,
    agenda: Agenda,
    /// The time that had passed before an interruption, and when this process took over.
    before: Duration,
    resumed: Instant,
    is_self_testing: bool,
    progress: &'a Progress,
}

/// A step that has begun.
pub struct Begun {
    step: Step,
    at: Instant,
    /// Its row, once its run has been checked again.
    row: Option<NightRow>,
}

impl Campaign for Night<'_> {
    type Label = Begun;

    fn next(&mut self, job: usize, _: &Ledger) -> Result<Option<Task<Begun>>, CampaignError> {
        let step = if self.is_self_testing {
            self.agenda.next_self_test(&self.journal.rows)
        } else {
            let now_ms = self.now_ms();
            self.agenda.next(job, &self.journal.rows, now_ms)?
        };
        let Some(step) = step else { return Ok(None) };
        let (label, at) = (step.label(), Instant::now());
        if let Step::SelfTest { number: 2.., .. } = step {
            self.progress.line("retrying the self-test with another seed");
        }
        for risk in step.plan().into_iter().flat_map(run::consent::risks) {
            self.progress.line(&format!("{label}: {risk}"));
        }
        self.begins(&label)?;
        let Task { label: step, work, folder, time_max } = self.steps.task(step)?;
        Ok(Some(Task { label: Begun { step, at, row: None }, work, folder, time_max }))
    }

    /// A long-lived cluster would idle otherwise.
    fn overlaps_next(begun: &Begun) -> bool {
        begun.step.share() == Share::Rounds
    }

    fn findings(&self, Begun { step, .. }: &Begun, attempt: &Attempt) -> Vec<Finding> {
        let (Some(plan), Ok(judged)) = (step.plan(), &attempt.judged) else { return Vec::new() };
        self.steps.known.marked((&step.label(), step.kind()), plan, judged)
    }

    fn review(
        &mut self,
        Begun { step, row, .. }: Begun,
        _: RunResult,
        _: Record,
    ) -> Result<Option<Record>, CampaignError> {
        let Some(mut row) = row else { return Ok(None) };
        row.ended_after_s = Some(self.now_ms() as f64 / 1e3);
        self.agenda.learn(&step, &row);
        let row = believed(row, trusted(&self.journal.rows));
        let record = row.kind.is_run().then(|| row.record(self.steps.exit_codes));
        self.ended(row).map(|()| record)
    }
}

impl<'a> Night<'a> {
    pub fn new(
        steps: &'a Steps<'a>,
        journal: NightJournal,
        matrix: Matrix,
        agenda: Agenda,
        progress: &'a Progress,
    ) -> Self {
        let (before, resumed) = (Duration::from_millis(clock_ms(&journal.rows)), Instant::now());
        Self { steps, journal, matrix, agenda, before, resumed, is_self_testing: true, progress }
    }

    /// Runs the self-test alone, because every later row depends on it, and then the other steps.
    pub fn run(
        &mut self,
        executor: Executor<'_>,
        ledger: &mut Ledger,
    ) -> Result<(), CampaignError> {
        let steps = self.steps;
        let inspect = |begun: &mut Begun, result: &RunResult, record: &Record| {
            let ran = begun.at.elapsed();
            let row = steps.row(&begun.step, result, record.clone())?;
            // Checking again counts for as long as it occupies the job.
            let took = if Self::overlaps_next(begun) { ran } else { begun.at.elapsed() };
            begun.row = row.map(|row| NightRow { seconds: took.as_secs_f64(), ..row });
            Ok(())
        };
        let alone = Executor { jobs: 1, ..executor };
        alone.run_inspecting(self, ledger, inspect)?;
        self.is_self_testing = false;
        Executor { jobs: self.agenda.jobs(), ..alone }.run_inspecting(self, ledger, inspect)
    }

    fn now_ms(&self) -> u64 {
        (self.before + self.resumed.elapsed()).as_millis() as u64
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
        let [used, limit] = [self.agenda.used_ms(rows, self.now_ms()), settings.budget.ms]
            .map(Duration::from_millis);
        self.progress.step(&settings.short_label(label), used, limit);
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
