//! The loop of a nightly run: the self-test, and then the tests and triage that the agenda chooses.
//!
//! The self-test comes first, because a tester that detects no defect must call no run valid. A
//! failure does not end the loop. Each step is recorded as it ends, so an interrupted run can be
//! resumed. A step of triage takes one job, while the others go on with tests or with other bugs.
//!
//! A *row* is the stored result of one step, such as a test or the self-test. The *agenda* chooses
//! the most valuable work that fits. A *job* is one parallel worker. *Triage* answers *questions*
//! about a bug, such as whether it recurs or is fixed.

use super::{questions, triggers};
use crate::{
    CampaignError,
    agenda::{Agenda, Candidate, Next, Test},
    attempts::{Attempt, Attempts, RunResult},
    executor::{Campaign, Errand, Executor, Task},
    ledger::{Ledger, Record, Role},
    nightly::{
        records::{nights::earlier::Earlier, results::Results},
        steps::{Due, Steps, recorder, self_test_try::SelfTest},
        triage::{Question, Triage},
        views::table,
    },
};
use checker::Validity;
use findings::Finding;
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};
use text::{progress::Progress, words::wrapped};

/// The columns of a step's line that have its outcome and its time.
const LEAD_COLUMNS: usize = 16;

/// A nightly run in progress.
pub struct Night<'a> {
    steps: &'a Steps<'a>,
    /// Shared, so that a job can record a failure while the others keep running.
    results: &'a Arc<Mutex<Results>>,
    agenda: Agenda,
    /// `None` if the settings switch it off.
    triage: Option<&'a Triage>,
    /// The question on which each job is making a step, if any.
    questions: BTreeMap<usize, Question>,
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
        triage: Option<&'a Triage>,
    ) -> Self {
        let so_far = results.lock();
        Self {
            steps,
            results,
            agenda,
            triage,
            questions: BTreeMap::new(),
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
        Executor { jobs: self.agenda.jobs(), ..alone }.run_inspecting(self, ledger, inspect)?;
        if steps.children.are_interrupted() {
            return Ok(());
        }
        results.lock().skipped.extend(self.agenda.left_out());
        self.triage.map_or(Ok(()), |triage| triage.finish(steps.targets, results))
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

    fn open_questions(&self) -> (Vec<Question>, Vec<Candidate>) {
        let results = self.results.lock();
        let open = self
            .triage
            .map_or_default(|triage| triage.open_questions(&results, self.steps.targets));
        let running: Vec<&Question> = self.questions.values().collect();
        let left_ms = self.agenda.left_ms(self.now_ms());
        questions::candidates(open, &questions::made_steps(&results), &running, left_ms)
    }

    /// Returns the next step for a job: the self-test or a test. Returns `None` if it is triage.
    fn next_due(&mut self, job: usize) -> Result<Option<Due>, CampaignError> {
        if self.is_self_testing {
            let next_try = SelfTest::next(&self.steps.header, &self.results.lock().journal.rows);
            return Ok(next_try.map(Due::SelfTest));
        }
        self.questions.remove(&job);
        let (mut open, candidates) = self.open_questions();
        let now_ms = self.now_ms();
        let test = match self.agenda.choose(job, now_ms, &candidates)? {
            Some(Next::Test(chosen)) => self.agenda.begin(job, now_ms, &chosen),
            Some(Next::Question(index)) => {
                self.agenda.begin_question(job, now_ms, &candidates[index]);
                self.questions.insert(job, open.swap_remove(index));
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

    /// Makes one step on the job's question.
    fn errand<'e>(&mut self, job: usize) -> Option<Errand<'e>>
    where
        Self: 'e,
    {
        let question = self.questions.get(&job)?.clone();
        let triage = self.triage?;
        let Self { steps, results, .. } = *self;
        let progress = self.progress.clone();
        self.show_step(&format!("triage of {}", question.title));
        let clock = Duration::from_millis(self.now_ms());
        let left = self.limit().saturating_sub(self.used());
        let chosen = Instant::now();
        Some(Box::new(move || {
            // The job has first stopped its cluster, and waited for the check of its last test.
            let delay = chosen.elapsed();
            let left = left.saturating_sub(delay);
            let line = triage.advance(&question, left, clock + delay, steps.targets, results)?;
            for row in line.iter().flat_map(|line| rows_of(line, report::Form::of_stdout().width)) {
                progress.line(&row);
            }
            Ok(())
        }))
    }

    /// The next run may start while a round is checked again, because their cluster would otherwise
    /// be idle. So it may after a probe has passed: a new cluster mostly waits for timers, and a pass
    /// hardly changes what runs next. The check of the standard test is long enough to starve it.
    fn overlaps_next(Begun { due, .. }: &Begun, attempt: &Attempt) -> bool {
        let Some(Test { step, cell }) = due.test() else { return false };
        let is_probe = matches!(step.role, Role::Probe { .. } | Role::Random);
        let has_passed = attempt.validity() == Validity::Valid;
        step.is_round() || (is_probe && has_passed && cell.plan.config.target.is_ours())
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
        let took =
            if Night::overlaps_next(self, &result.attempt) { ran } else { self.began.elapsed() };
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

/// Breaks the line about a step, so that its words stay to the right of its time.
fn rows_of(line: &str, columns: usize) -> Vec<String> {
    let Some((lead, words)) = line.split_at_checked(LEAD_COLUMNS) else { return vec![line.into()] };
    let leads = std::iter::once(lead).chain(std::iter::repeat(""));
    let rows = leads.zip(wrapped(words, columns.saturating_sub(LEAD_COLUMNS)));
    rows.map(|(lead, words)| format!("{lead:LEAD_COLUMNS$}{words}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::views::triage_lines;

    #[test]
    fn a_long_line_of_triage_goes_on_below_its_words() {
        let line = triage_lines::of_needless_step("lost-writes-a4f80359");
        assert_eq!(rows_of(&line, 100), [line.as_str()]);
        let rows = rows_of(&line, 60);
        assert!(rows.len() == 2 && rows.iter().all(|row| row.len() <= 60), "{rows:?}");
        assert_eq!(rows[1].find(|letter| letter != ' '), line.find("lost-writes"));
    }
}
