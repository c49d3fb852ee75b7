//! A night in progress: the self-test, the tests of its agenda, their triage, and its end.
//!
//! In: the agenda, and the results so far. Out: a row in those for each step. A failure does not
//! end the night; an interrupted night can be continued.

use crate::{CampaignError, CommandEnd, agenda::Agenda, attempts::{Attempt, RunResult}, executor::{Campaign, Executor, Task}, ledger::{Ledger, Record}, nightly::{records::{results::Results, self_tests::SelfTest}, steps::{Due, Steps}, triage::{Triage, Triaged}, views::table}};
use findings::Finding;
use parking_lot::Mutex;
use std::{sync::Arc, time::{Duration, Instant}};
use super::{open_bugs, repeats};
use text::progress::Progress;

/// A night in progress.
pub struct Night<'a> {
    steps: &'a Steps<'a>,
    /// A job records a failure there while others go on.
    results: &'a Arc<Mutex<Results>>,
    agenda: Agenda,
    /// `None` if the settings switch it off.
    triage: Option<Triage>,
    /// The time that had passed before an interruption, and when this process took over.
    before: Duration,
    resumed: Instant,
    is_self_testing: bool,
    progress: &'a Progress,
}

/// A step that has begun.
pub struct Begun {
    due: Due,
    at: Instant,
    first_row: Record,
    /// Its row, once its run has been checked again.
    row: Option<Record>,
}

impl Campaign for Night<'_> {
    type Label = Begun;

    fn next(&mut self, job: usize, _: &Ledger) -> Result<Option<Task<Begun>>, CampaignError> {
        let Some(due) = self.next_due(job)? else { return Ok(None) };
        let (at, first_row) = (Instant::now(), self.steps.first_row(&due));
        if let Due::SelfTest(SelfTest { number: 2.., .. }) = due {
            self.progress.line("retrying the self-test with another seed");
        }
        heal_cluster_of(&due);
        for risk in due
            .test()
            .into_iter()
            .flat_map(|it| run::preflight::fit_to_cluster(&mut it.cell.plan.clone()))
        {
            self.progress.line(&format!("{}: {risk}", first_row.label));
        }
        let settings = &self.steps.header.settings;
        let [used, limit] =
            [self.agenda.used_ms(self.now_ms()), settings.budget.ms].map(Duration::from_millis);
        self.progress.step(&settings.short_label(&first_row), used, limit);
        // The files of an earlier try go first, so that they are never taken for this one's.
        let Task { label: due, work, folder, time_max } = self.steps.task(due, &first_row.label)?;
        self.results.lock().begun(&first_row)?;
        Ok(Some(Task { label: Begun { due, at, first_row, row: None }, work, folder, time_max }))
    }

    /// A long-lived cluster would idle otherwise.
    fn overlaps_next(begun: &Begun) -> bool {
        begun.first_row.step.is_round()
    }

    fn plan_of(begun: &Begun) -> Option<&plan::Plan> {
        begun.due.test().map(|test| &test.cell.plan)
    }

    fn findings(&self, Begun { due, .. }: &Begun, attempt: &Attempt) -> Vec<Finding> {
        let (Some(test), Ok(judged)) = (due.test(), &attempt.judged) else { return Vec::new() };
        self.steps.known.marked(&test.step, &test.cell.plan, judged)
    }

    fn review(
        &mut self,
        Begun { due, row, .. }: Begun,
        _: RunResult,
        _: Record,
    ) -> Result<Option<Record>, CampaignError> {
        heal_cluster_of(&due);
        let Some(mut row) = row else { return Ok(None) };
        row.ended_after_s = Some(self.now_ms() as f64 / 1e3);
        let row = self.ended(row, Some(&due))?;
        Ok(row.kind.is_run().then_some(row))
    }
}

/// Undoes what a killed run, of this step or an earlier try, has left on the step's attached cluster.
fn heal_cluster_of(due: &Due) {
    if let Some(test) = due.test() {
        text::complain(targets::undo::heal::on_cluster_of(&test.cell.plan.config.target));
    }
}

impl<'a> Night<'a> {
    pub fn new(
        steps: &'a Steps<'a>,
        results: &'a Arc<Mutex<Results>>,
        agenda: Agenda,
        triage: Option<Triage>,
        progress: &'a Progress,
    ) -> Self {
        let before = Duration::from_millis(results.lock().journal.clock_ms());
        Self {
            steps,
            results,
            agenda,
            triage,
            before,
            resumed: Instant::now(),
            is_self_testing: true,
            progress,
        }
    }

    /// Runs the self-test alone, because every later row depends on it, and then the other steps.
    /// They leave time for the triage of their failures, and get back what that does not use.
    pub fn run(&mut self, executor: Executor<'_>) -> Result<(), CampaignError> {
        let (steps, results) = (self.steps, self.results);
        let inspect = |begun: &mut Begun, result: &RunResult, record: &Record| {
            let ran = begun.at.elapsed();
            let on_failure = |row: &Record| {
                results.lock().found(&Record { seconds: ran.as_secs_f64(), ..row.clone() })
            };
            let row =
                steps.row((&begun.due, &begun.first_row), result, record.clone(), &on_failure)?;
            // Checking again counts for as long as it occupies the job.
            let took = if Self::overlaps_next(begun) { ran } else { begun.at.elapsed() };
            begun.row = row.map(|row| Record { seconds: took.as_secs_f64(), ..row });
            Ok(())
        };
        let ledger = &mut results.lock().journal.rows.iter().cloned().collect();
        let alone = Executor { jobs: 1, ..executor };
        alone.run_inspecting(self, ledger, inspect)?;
        self.is_self_testing = false;
        let executor = Executor { jobs: self.agenda.jobs(), ..alone };
        loop {
            executor.run_inspecting(self, ledger, inspect)?;
            if !self.triage_all()? {
                return Ok(());
            }
        }
    }

    /// Triages the bugs that are due. Returns false if there was none, or an interrupt.
    fn triage_all(&mut self) -> Result<bool, CampaignError> {
        let (Steps { header, targets, children, .. }, mut has_any) = (self.steps, false);
        let limit = Duration::from_millis(header.settings.budget.ms);
        while let Some(triage) = self.triage.as_ref().filter(|_| !children.are_interrupted()) {
            let used = Duration::from_millis(self.agenda.used_ms(self.now_ms()));
            let left_ms = limit.saturating_sub(used).as_millis() as u64;
            let Some(due) = triage.next(&self.results.lock(), targets, left_ms) else {
                return Ok(has_any);
            };
            if !due.time.is_zero() {
                self.progress.step(
                    &format!("triage of {}", due.bug.shown.found.title),
                    used,
                    limit,
                );
            }
            self.results.lock().journal.begun(&due.first_result().label)?;
            let Some(result) = self.steps.apart(|| triage.run(&due, targets, self.results)) else {
                break;
            };
            let result = Triaged { ended_after_s: self.now_ms() as f64 / 1e3, ..result };
            let result = self.results.lock().triaged(result)?;
            self.progress.line(&table::triaged(&result));
            has_any = true;
        }
        Ok(false)
    }

    fn next_due(&mut self, job: usize) -> Result<Option<Due>, CampaignError> {
        if self.is_self_testing {
            return Ok(SelfTest::next(&self.steps.header, &self.results.lock().journal.rows)
                .map(Due::SelfTest));
        }
        if let Some(triage) = &self.triage {
            self.agenda.reserve(triage.reserved_ms(&self.results.lock(), &self.steps.targets));
        }
        let mut test = self.agenda.next(job, self.now_ms())?;
        let mut results = self.results.lock();
        results.skipped.extend(self.agenda.take_skipped());
        let avoided = test.as_mut().map(|test| repeats::avoid(test, &results));
        for sentence in avoided.into_iter().flatten() {
            if !results.notes.contains(&sentence) {
                results.notes.push(sentence);
            }
        }
        Ok(test.map(|it| Due::Test(Box::new(it))))
    }

    fn now_ms(&self) -> u64 {
        (self.before + self.resumed.elapsed()).as_millis() as u64
    }

    /// Records and shows the result of a step.
    pub fn ended(&mut self, row: Record, due: Option<&Due>) -> Result<Record, CampaignError> {
        let row = self.results.lock().ended(row)?;
        self.agenda.learn(row.ended(), due.and_then(Due::test).map(|it| &it.cell));
        self.progress.line(&table::ended(&row, &self.steps.header.settings.short_label(&row)));
        Ok(row)
    }

    /// Writes the outputs and prints the table.
    pub fn conclude(
        self,
        annotate: bool,
        bytes_max: Option<u64>,
    ) -> Result<CommandEnd, CampaignError> {
        let mut results = self.results.lock();
        if !self.steps.children.are_interrupted() {
            for row in open_bugs::untested(&results) {
                results.journal.ended(row)?;
            }
            results.journal.is_over()?;
            results.clean_up(bytes_max);
        }
        let summary = results.publish(annotate)?;
        if summary.over.is_none() {
            let said = summary.tally.progress(None, "runs");
            return Err(CampaignError::Interrupted(format!(
                "{said}; rerun the same command to resume"
            )));
        }
        Ok(summary.end(results.codes))
    }
}
