//! Answers the [`Question`]s about each bug: does it recur, has the baseline got it, is it fixed,
//! and can its plan be smaller?
//!
//! `cases` lists the bugs that can be worked on, and a `case` knows its open questions. A `step`
//! runs one of its `candidates` or its reproducer once, or continues its `shrinking`. The step
//! leaves `files` and a [`Triaged`], from which the next record follows. Only its `failures` on
//! tonight's build become rows of the ledger. An error of a step stays in its result, so triage can
//! fail a night but not excuse one.

mod baseline;
mod candidates;
mod case;
mod cases;
mod failures;
mod files;
mod question;
pub mod searches;
mod shrinking;
mod step;
#[cfg(test)]
mod tests;

pub use super::records::bugs::QuestionKind;
pub use baseline::Baseline;
pub use case::{Case, Open, Work};
pub use question::Question;

use super::{
    records::{
        bugs::{Observation, OnBaseline, Triaged},
        folders,
        results::Results,
    },
    settings::targets::Targets,
    steps::recorder,
    views::triage_lines,
};
use crate::{
    CampaignError,
    attempts::OtherSettings,
    shrink::{Deadline, Runner, Stop},
};
use cases::Cases;
use parking_lot::Mutex;
use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::Write,
    panic::{AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};
use step::Step;

/// The triage of one nightly run.
#[derive(Debug)]
pub struct Triage {
    night: PathBuf,
    baseline: Option<Baseline>,
    cases: Cases,
}

impl Triage {
    pub fn new(night: &Path, baseline: Option<Baseline>) -> Self {
        Self { night: night.to_owned(), baseline, cases: Cases::default() }
    }

    /// Returns the questions that can be advanced tonight.
    pub fn open_questions(&self, results: &Results, targets: &Targets) -> Vec<Question> {
        let mut all = Vec::new();
        for case in self.cases.all(results, targets) {
            let open = case.open(self.untried_baseline());
            all.extend(open.into_iter().map(|open| Question::of(&case, open)));
        }
        all
    }

    /// Returns the saved plans whose bugs have questions, so that they need not run as tests.
    pub fn covered_plans(&self, results: &Results, targets: &Targets) -> BTreeSet<String> {
        let mut covered = BTreeSet::new();
        let mut uncovered = BTreeSet::new();
        for bug in results.store.bugs.0.values().filter(|bug| bug.is_followed()) {
            let has_case = !self.cases.of_bug(bug, results, targets).is_empty();
            if has_case { &mut covered } else { &mut uncovered }.extend(bug.plans.iter().cloned());
        }
        &covered - &uncovered
    }

    /// Makes and records one step, and returns a line about it. Returns `None` after an interrupt.
    ///
    /// A step that does not fit into `at_most` ends its question for tonight. `clock` is the time
    /// that the nightly run has lasted. Two steps on one bug must not run concurrently.
    pub fn advance(
        &self,
        question: &Question,
        at_most: Duration,
        clock: Duration,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
    ) -> Result<Option<String>, CampaignError> {
        let began = Instant::now();
        let Some((case, work)) = self.next_work(question, &results.lock(), targets) else {
            return Ok(Some(triage_lines::of_needless_step(&question.bug)));
        };
        let mut result = case.first_result(Some(question.kind));
        results.lock().journal.begun(&result.label)?;
        let ended = catch_unwind(AssertUnwindSafe(|| {
            self.work(&case, work, at_most, targets, results, &mut result)
        }));
        match ended {
            Ok(Ok(())) => {}
            Ok(Err(Stop::Interrupted)) => return Ok(None),
            Ok(Err(Stop::TimeIsOver)) => result.lacks_time = true,
            Ok(Err(Stop::Failure(error))) => result.error = Some(error.to_string()),
            Err(_) => result.error = Some("the tester failed, which is a bug".into()),
        }
        result.seconds = began.elapsed().as_secs_f64();
        result.ended_after_s = clock.as_secs_f64() + result.seconds;
        if work == Work::RunOnBaseline {
            result.baseline_seconds = result.seconds;
        }
        let mut results = results.lock();
        let result = self.record(case, result, &mut results)?;
        Ok(Some(triage_lines::of_step(&result, results.store.bugs.with_key(&result.key))))
    }

    /// Saves the failed plans of the bugs that got no step, so that a later night can begin with them.
    pub fn finish(
        &self,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
    ) -> Result<(), CampaignError> {
        let mut results = results.lock();
        for case in self.cases.all(&results, targets) {
            let has_failed_test = case.failed_tests().next().is_some();
            let is_untouched = case.bug.plan().is_none() && case.steps.is_empty();
            if !(case.is_main && has_failed_test && is_untouched) {
                continue;
            }
            let mut result = case.first_result(None);
            let chosen = step::choose_candidate(&case, &self.night, &mut result);
            result.error = chosen.err().map(|error| error.to_string());
            self.record(case, result, &mut results)?;
        }
        Ok(())
    }

    fn untried_baseline(&self) -> Option<&OnBaseline> {
        self.baseline.as_ref().map(|baseline| &baseline.untried)
    }

    /// Returns `None` if a test has answered the question since it was listed.
    fn next_work(
        &self,
        question: &Question,
        results: &Results,
        targets: &Targets,
    ) -> Option<(Case, Work)> {
        let cases = self.cases.of_bug(results.store.bugs.0.get(&question.bug)?, results, targets);
        let case = cases.into_iter().find(|case| case.origin == question.target)?;
        let open = case.open(self.untried_baseline());
        let work = open.into_iter().find(|open| open.kind == question.kind)?.work;
        Some((case, work))
    }

    fn work(
        &self,
        case: &Case,
        work: Work,
        at_most: Duration,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
        result: &mut Triaged,
    ) -> Result<(), Stop> {
        let folder = folders::run(&self.night, &result.label)?;
        if case.steps.is_empty() || folder.is_symlink() {
            let _ = fs::remove_dir_all(&folder);
        }
        let mut output = open_output(&folder).map_err(CampaignError::Io)?;
        let mut runner = Runner::new(folder, Deadline::within(Some(at_most)))?;
        let tonights_settings = targets.settings_of(case.origin.number);
        runner.settings = OtherSettings::between(&case.bug.settings, tonights_settings);
        let say = &mut |line: &str| _ = writeln!(output, "{}", text::escaped(line));
        let mut step = Step { case, night: &self.night, targets, results, runner, say, result };
        let ended = match (work, &self.baseline) {
            (Work::RunCandidate, _) => step.run_candidate(),
            (Work::RunReproducer, _) => step.run_reproducer(),
            (Work::Search, _) => step.search(),
            (Work::RunOnBaseline, Some(baseline)) => {
                step.run_on_baseline(&baseline.config, case.on_baseline(&baseline.untried))
            }
            (Work::RunOnBaseline, None) => unreachable!("only a baseline opens that question"),
        };
        if work != Work::RunOnBaseline {
            step.result.tries = step.runner.effort.attempts;
        }
        ended
    }

    /// Completes the result of a step, and records it.
    fn record(
        &self,
        mut case: Case,
        mut result: Triaged,
        results: &mut Results,
    ) -> Result<Triaged, CampaignError> {
        let header = &results.journal.header;
        if let Some(search) = result.search.as_ref().filter(|_| !header.shard.is_whole()) {
            text::complain(searches::hand_over(search, &self.night));
        }
        case.bug = case.bug.next(&Observation::of_triage(header, &result, &case.night));
        case.has_search_files |= result.search.is_some();
        case.steps.push(result.clone());
        result.finished = case.unanswered(self.untried_baseline()).is_empty();
        recorder::triaged(results, result)
    }
}

/// Opens the file to which each step on a bug adds its lines. A link is replaced, and not followed.
fn open_output(folder: &Path) -> std::io::Result<File> {
    fs::create_dir_all(folder)?;
    let path = folder.join("output.txt");
    if path.is_symlink() {
        fs::remove_file(&path)?;
    }
    File::options().create(true).append(true).open(path)
}
