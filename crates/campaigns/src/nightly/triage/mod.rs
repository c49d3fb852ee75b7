//! Works on one bug: finds a small reproducer, runs it on the baseline, or repeats it on a later build.
//!
//! In: a bug that is [`Due`], with its time. The `course` starts from the bug's record, and leaves
//! `files` and a [`Triaged`], from which the next record follows. Only its `failures` on tonight's build
//! become rows of the ledger. No error leaves this module, so triage can fail a night but not excuse one.

mod baseline;
mod course;
mod due;
mod failures;
mod files;
mod rerun;
pub mod searches;

pub use due::Due;

use super::{
    records::{
        bugs::{TestedBuild, Triaged},
        folders,
        results::Results,
    },
    settings::{self, targets::Targets},
};
use crate::{
    CampaignError,
    attempts::OtherSettings,
    ledger::{Record, Role, Step},
    shrink::{Deadline, Runner, Stop},
};
use course::Course;
use failures::Failures;
use files::Files;
use parking_lot::Mutex;
use plan::config::{Config, hidden_line};
use std::{
    io::Write,
    panic::{AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
    sync::Arc,
    time::Instant,
};

/// The triage of one nightly run.
#[derive(Debug)]
pub struct Triage {
    night: PathBuf,
    baseline: Option<Config>,
}

impl Triage {
    pub fn new(night: &Path) -> Self {
        Self { night: night.to_owned(), baseline: None }
    }

    /// Takes the user's baseline. The error says why it is left out.
    pub fn set_baseline(
        &mut self,
        text: &str,
        parsed: &Result<Config, crate::Rejection>,
    ) -> Result<(), String> {
        let unusable = |why| format!("the baseline {:?} is left out: {why}", hidden_line(text));
        self.baseline = Some(settings::baseline::checked(parsed).map_err(unusable)?);
        Ok(())
    }

    /// Works on a bug. Returns `None` if the nightly run was interrupted.
    pub fn run(
        &self,
        due: &Due,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
    ) -> Option<Triaged> {
        let began = Instant::now();
        let mut result = due.first_result();
        let ended =
            catch_unwind(AssertUnwindSafe(|| self.work(due, targets, results, &mut result)));
        result.error = match ended {
            Ok(Ok(()) | Err(Stop::TimeIsOver)) => None,
            Ok(Err(Stop::Interrupted)) => return None,
            Ok(Err(Stop::Failure(error))) => Some(error.to_string()),
            Err(_) => Some("the tester failed, which is a bug".into()),
        };
        result.passed = Some(result.rechecked).filter(|runs| runs.failed == 0 && runs.all() > 0);
        Some(Triaged { seconds: began.elapsed().as_secs_f64(), ..result })
    }

    fn work(
        &self,
        due: &Due,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
        result: &mut Triaged,
    ) -> Result<(), Stop> {
        if due.time.is_zero() {
            if due.bug.plan().is_none() {
                result.search = match due.earlier_search(&self.night) {
                    None => due.row().map(|row| due.search_from(row, &self.night)).transpose()?,
                    earlier => earlier,
                };
            }
            return Ok(());
        }
        let folder = folders::run(&self.night, &result.label)?;
        let _ = std::fs::remove_dir_all(&folder);
        let mut output = std::fs::create_dir_all(&folder)
            .and_then(|()| std::fs::File::create_new(folder.join("output.txt")))
            .map_err(CampaignError::Io)?;
        let mut runner = Runner::new(folder, Deadline::within(Some(due.time)))?;
        runner.settings =
            OtherSettings::between(&due.bug.settings, targets.settings_of(due.origin.number));
        let role = Role::Triage { issue: due.bug.declared_as().or_else(|| due.bug.issue.clone()) };
        let first = Record::new(result.label.clone(), Step::new(role, &due.target));
        let use_build = &|config: &Config, runner: &mut Runner, result: &mut Triaged| {
            let shown_on = due.bug.on(&due.origin).map(|target| &target.origin);
            let build = targets.build_for(config, shown_on);
            let build = build.map_err(CampaignError::Unsuited)?;
            let builds = targets.builds_on(Some(due.origin.number), &build, &due.target);
            let defects = build.cluster.defects_shown();
            result.build = TestedBuild::name(&builds, &defects);
            result.tested = TestedBuild::of(&builds, &defects);
            let first = Record { builds, ..first.clone() };
            runner.observer = Some(Box::new(Failures::new(Arc::clone(results), first, due.row())));
            runner.build = Some(build);
            Ok(())
        };
        let mut course = Course {
            due,
            night: &self.night,
            runner: &mut runner,
            use_build,
            baseline: self.baseline.as_ref(),
            say: &mut |line: &str| _ = writeln!(output, "{}", text::escaped(line)),
            result,
            best: None,
        };
        let ended = course.run();
        if let Some(best) = course.best
            && !matches!(ended, Err(Stop::Interrupted))
        {
            Files { night: &self.night, runner: &runner, due }.keep(&best, result)?;
        }
        if result.baseline.is_none() {
            result.tries = runner.effort.attempts;
        }
        if let Some(search) = &result.search
            && !results.lock().journal.header.shard.is_whole()
        {
            text::complain(searches::hand_over(search, &self.night));
        }
        ended
    }
}
