//! The loop of a nightly run: the self-test, and then the tests and triage that the agenda chooses.
//!
//! The self-test comes first, because a tester that detects no defect must call no run valid. A
//! failure does not end the loop. Each step is recorded as it ends, so an interrupted run can be
//! resumed. Triage runs alone: the jobs end their tests and stop their clusters before it begins.
//!
//! A *row* is the stored result of one step, such as a test or the self-test. The *agenda* chooses
//! the most valuable work that fits. A *job* is one parallel worker. *Triage* answers *questions*
//! about a bug, such as whether it recurs or is fixed.

use super::{questions, triggers};
use crate::{
    CampaignError,
    agenda::{Agenda, Candidate, Next, Test},
    attempts::{Attempt, Attempts, RunResult},
    executor::{Campaign, Executor, Task},
    ledger::{Ledger, Record},
    nightly::{
        records::{nights::earlier::Earlier, results::Results},
        steps::{Due, Steps, recorder, self_test_try::SelfTest},
        triage::{Question, Triage},
        views::table,
    },
};
use findings::Finding;
use parking_lot::Mutex;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use text::progress::Progress;

/// A nightly run in progress.
pub struct Night<'a> {
    steps: &'a Steps<'a>,
    /// Shared, so that a job can record a failure while the others keep running.
    results: &'a Arc<Mutex<Results>>,
    agenda: Agenda,
    /// `None` if the settings switch it off.
    triage: Option<Triage>,
    /// True once a job has found a question more valuable than any test, until triage has begun.
    is_triage_due: bool,
    /// The time that the nightly run had used before it was resumed. Zero for a new one.
    used_before_resume: Duration,
    /// When this process started or resumed the nightly run.
    resumed: Instant,
    is_self_testing: bool,
    progress: Progress,
}

/// A step that has begun.
pub struct Begun {
    due: Due,
    began: Instant,
    /// The provisional row that is recorded when the step begins.
    first_row: Record,
    /// The final row, set once the run has ended and its history has been checked a second time.
    row: Option<Record>,
}

impl<'a> Night<'a> {
    pub fn new(
        steps: &'a Steps<'a>,
        results: &'a Arc<Mutex<Results>>,
        agenda: Agenda,
        triage: Option<Triage>,
    ) -> Self {
        let so_far = results.lock();
        Self {
            steps,
            results,
            agenda,
            triage,
            is_triage_due: false,
            used_before_resume: Duration::from_millis(so_far.journal.clock_ms()),
            resumed: Instant::now(),
            is_self_testing: true,
            progress: Progress::new(),
        }
    }

    /// Runs steps until none is due, or until an interrupt.
    pub fn run(mut self, attempts: &Attempts) -> Result<(), CampaignError> {
        let ended = self.run_steps(attempts);
        self.progress.finish();
        ended
    }

    fn run_steps(&mut self, attempts: &Attempts) -> Result<(), CampaignError> {
        let Self { steps, results, .. } = *self;
        let inspect = |begun: &mut Begun, result: &RunResult, record: &Record| {
            begun.complete(result, record, steps, results)
        };
        self.reuse_self_test()?;
        let ledger = &mut results.lock().journal.rows.iter().cloned().collect();
        // Every later row depends on the self-test, so it runs alone.
        let alone = Executor { jobs: 1, policy: steps.header.policy(), ..Executor::new(attempts) };
        alone.run_inspecting(self, ledger, inspect)?;
        self.is_self_testing = false;
        let executor = Executor { jobs: self.agenda.jobs(), ..alone };
        while self.triage_until_test()? {
            executor.run_inspecting(self, ledger, inspect)?;
            self.agenda.forget_clusters();
        }
        if steps.children.are_interrupted() {
            return Ok(());
        }
        results.lock().skipped.extend(self.agenda.left_out());
        self.triage.as_ref().map_or(Ok(()), |triage| triage.finish(steps.targets, results))
    }

    /// Skips the self-test of a new nightly run if this binary passed it in an earlier one, and
    /// records that result instead.
    fn reuse_self_test(&mut self) -> Result<(), CampaignError> {
        let results = self.results.lock();
        let reused = match &self.steps.self_tested {
            Some(wanted) if results.journal.rows.is_empty() => {
                Earlier::of(&results.past).reusable(wanted)
            }
            _ => None,
        };
        drop(results);
        if let Some(row) = reused {
            self.record(row, None)?;
        }
        Ok(())
    }

    /// Works on questions while they are worth more than any test. Returns true if a test is next,
    /// and false if nothing is left or after an interrupt.
    fn triage_until_test(&mut self) -> Result<bool, CampaignError> {
        self.is_triage_due = false;
        while !self.steps.children.are_interrupted() {
            let (open, candidates) = self.open_questions();
            match self.agenda.choose(0, self.now_ms(), &candidates)? {
                Some(Next::Question(index)) => self.advance(&open[index])?,
                Some(Next::Test(_)) => return Ok(true),
                None => break,
            }
        }
        Ok(false)
    }

    fn open_questions(&self) -> (Vec<Question>, Vec<Candidate>) {
        let results = self.results.lock();
        let open = self.triage.as_ref();
        let open =
            open.map_or_default(|triage| triage.open_questions(&results, self.steps.targets));
        let left_ms = self.agenda.left_ms(self.now_ms());
        questions::candidates(open, &questions::made_steps(&results), left_ms)
    }

    /// Makes one step on a question.
    fn advance(&self, question: &Question) -> Result<(), CampaignError> {
        let Some(triage) = &self.triage else { return Ok(()) };
        self.show_step(&format!("triage of {}", question.title));
        let clock = Duration::from_millis(self.now_ms());
        let left = self.limit().saturating_sub(self.used());
        let step = || triage.advance(question, left, clock, self.steps.targets, self.results);
        if let Some(line) = self.steps.apart(step)? {
            self.progress.line(&line);
        }
        Ok(())
    }

    /// Returns the next step for a job: the self-test or a test. Returns `None` if it is triage.
    fn next_due(&mut self, job: usize) -> Result<Option<Due>, CampaignError> {
        if self.is_self_testing {
            let next_try = SelfTest::next(&self.steps.header, &self.results.lock().journal.rows);
            return Ok(next_try.map(Due::SelfTest));
        }
        if self.is_triage_due {
            return Ok(None);
        }
        let (_, candidates) = self.open_questions();
        let now_ms = self.now_ms();
        let test = match self.agenda.choose(job, now_ms, &candidates)? {
            Some(Next::Test(chosen)) => self.agenda.begin(job, now_ms, &chosen),
            Some(Next::Question(_)) => {
                self.is_triage_due = true;
                None
            }
            None => None,
        };
        let Some(mut test) = test else { return Ok(None) };
        let mut results = self.results.lock();
        // Leave out the triggers of bugs that keep repeating, so that other bugs can show.
        for sentence in triggers::avoid(&mut test, &results) {
            if !results.notes.contains(&sentence) {
                results.notes.push(sentence);
            }
        }
        Ok(Some(Due::Test(Box::new(test))))
    }

    /// Records and shows the result of a step.
    fn record(&mut self, row: Record, test: Option<&Test>) -> Result<Record, CampaignError> {
        let row = recorder::ended(&mut self.results.lock(), row)?;
        self.agenda.learn(row.ended(), test.map(|test| &test.cell));
        self.progress.line(&table::ended(&row, &self.steps.header.settings.short_label(&row)));
        Ok(row)
    }

    fn show_step(&self, name: &str) {
        self.progress.step(name, self.used(), self.limit());
    }

    fn now_ms(&self) -> u64 {
        (self.used_before_resume + self.resumed.elapsed()).as_millis() as u64
    }

    /// Returns the time that has counted against the limit.
    fn used(&self) -> Duration {
        Duration::from_millis(self.agenda.used_ms(self.now_ms()))
    }

    fn limit(&self) -> Duration {
        Duration::from_millis(self.steps.header.settings.budget.ms)
    }
}

impl Campaign for Night<'_> {
    type Label = Begun;

    fn next(&mut self, job: usize, _: &Ledger) -> Result<Option<Task<Begun>>, CampaignError> {
        let Some(due) = self.next_due(job)? else { return Ok(None) };
        let began = Instant::now();
        let first_row = self.steps.first_row(&due);
        if let Due::SelfTest(SelfTest { number: 2.., .. }) = due {
            self.progress.line("retrying the self-test with another seed");
        }
        heal_cluster_of(&due);
        if let Some(test) = due.test() {
            for risk in run::preflight::fit_to_cluster(&mut test.cell.plan.clone()) {
                self.progress.line(&format!("{}: {risk}", first_row.label));
            }
        }
        self.show_step(&self.steps.header.settings.short_label(&first_row));
        // `task` deletes the files of an earlier try. It must precede the journal entry, so that
        // those files are never mistaken for this try's.
        let Task { label: due, work, folder, time_max } = self.steps.task(due, &first_row.label)?;
        recorder::begun(&mut self.results.lock(), &first_row)?;
        Ok(Some(Task { label: Begun { due, began, first_row, row: None }, work, folder, time_max }))
    }

    /// The next run may start while a round is checked again. Rounds share a long-lived cluster,
    /// which would otherwise be idle.
    fn overlaps_next(begun: &Begun) -> bool {
        begun.first_row.step.is_round()
    }

    fn plan_of(begun: &Begun) -> Option<&plan::Plan> {
        begun.due.test().map(|test| &test.cell.plan)
    }

    fn findings(&self, Begun { due, .. }: &Begun, attempt: &Attempt) -> Vec<Finding> {
        let Some(test) = due.test() else { return Vec::new() };
        let Ok(verdict) = &attempt.judged else { return Vec::new() };
        self.steps.known.marked(&test.step, &test.cell.plan, verdict)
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
        let row = self.record(row, due.test())?;
        Ok(row.kind.is_run().then_some(row))
    }
}

impl Begun {
    /// Makes the row of a step that has run. It is called on the step's job, concurrently with others.
    fn complete(
        &mut self,
        result: &RunResult,
        record: &Record,
        steps: &Steps<'_>,
        results: &Mutex<Results>,
    ) -> Result<(), CampaignError> {
        let ran = self.began.elapsed();
        let on_failure = |row: &Record| {
            let row = Record { seconds: ran.as_secs_f64(), ..row.clone() };
            recorder::found(&mut results.lock(), &row)
        };
        let row = steps.row((&self.due, &self.first_row), result, record.clone(), &on_failure)?;
        // The second check counts towards the step's time only if it delays the job's next run.
        let took = if Night::overlaps_next(self) { ran } else { self.began.elapsed() };
        self.row = row.map(|row| Record { seconds: took.as_secs_f64(), ..row });
        Ok(())
    }
}

/// Undoes what a killed run, of this step or an earlier try, has left on the step's attached cluster.
fn heal_cluster_of(due: &Due) {
    if let Some(test) = due.test() {
        text::complain(targets::undo::heal::on_cluster_of(&test.cell.plan.config.target));
    }
}
