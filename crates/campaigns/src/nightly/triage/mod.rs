//! Finds a small reproducer for each new failure of a nightly run, and runs it on the baseline.
//!
//! The `queue` chooses the bugs and their time. The `course` of each continues its case from earlier
//! nights (`cases`), and leaves `files` and a `result`. Only its `failures` on tonight's build become
//! rows of the ledger. No error leaves this module, so triage can fail a night but not excuse one.

mod baseline;
mod builds;
mod cases;
mod course;
mod failures;
mod files;
mod queue;
mod result;

pub use cases::key;
pub use queue::LIMIT_MS_MIN;
pub use result::{Line, Reproducer, Triaged};

use super::{
    folders, journal::NightJournal, matrix::ReadPlan, outcome::NightRow, results::Results,
    targets::Targets,
};
use crate::{
    CampaignError,
    ledger::{Build, Role, Step},
    shrink::{Deadline, Runner, Stop},
};
use builds::{build_for, build_name, may_be_fixed, programs};
use cases::{Case, Cases};
use course::{Best, Course};
use failures::Failures;
use files::Files;
use parking_lot::Mutex;
use plan::config::{Config, hidden_line};
use queue::Shown;
use run_directory::RunDirectory;
use std::{
    io::Write,
    panic::{AssertUnwindSafe, catch_unwind},
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

/// The triage of one nightly run.
#[derive(Debug)]
pub struct Triage {
    night: PathBuf,
    cases: Cases,
    /// The cases that earlier nightly runs have not finished, or that tonight's build may have fixed.
    unfinished: Vec<Case>,
    baseline: Option<Config>,
}

/// A bug whose turn it is.
#[derive(Debug)]
pub struct Due {
    /// Its result before the first attempt.
    pub first: Triaged,
    /// The run that showed it tonight, and the saved plans that did.
    row: Option<NightRow>,
    saved: Vec<String>,
    pub time: Duration,
}

impl Triage {
    pub fn new(night: &Path, targets: &Targets) -> Self {
        let cases = Cases::of(night.parent().unwrap_or(night));
        let mut unfinished = cases.with_saved_plans();
        unfinished.retain(|it| !it.is_fixed && (!it.is_finished || may_be_fixed(it, targets)));
        Self { night: night.to_owned(), cases, unfinished, baseline: None }
    }

    /// Returns a sentence about each case of an earlier night that cannot be continued.
    pub fn damaged(&self) -> Vec<String> {
        self.cases.damaged()
    }

    /// Takes the user's baseline. The error says why it is left out.
    pub fn set_baseline(&mut self, text: &str, read: ReadPlan<'_>) -> Result<(), String> {
        let unusable = |why| format!("the baseline {:?} is left out: {why}", hidden_line(text));
        self.baseline = Some(baseline::read(text, read).map_err(unusable)?);
        Ok(())
    }

    /// Returns the time that the tests should leave. A matrix may need all of its own to pass.
    pub fn reserved_ms(&self, journal: &NightJournal, targets: &Targets) -> u64 {
        let settings = &journal.header.settings;
        let continues = settings.sweep == Some(true) && !self.continued(journal).is_empty();
        let is_needed = continues || !Self::shown(journal, targets).is_empty();
        if is_needed { queue::left_ms(settings.budget.ms, &journal.triaged) } else { 0 }
    }

    /// Returns the next bug, even if nothing is left of the time limit: its case is begun anyway.
    pub fn next(&self, journal: &NightJournal, targets: &Targets, left_ms: u64) -> Option<Due> {
        let limit_ms = journal.header.settings.budget.ms;
        if queue::left_ms(limit_ms, &[]) == 0 {
            return None;
        }
        let (shown, mut continued) = (Self::shown(journal, targets), self.continued(journal));
        continued.retain(|case| shown.iter().all(|it| it.bug.identity != case.identity));
        let left_ms = left_ms.min(queue::left_ms(limit_ms, &journal.triaged));
        let time_ms = queue::first_ms(left_ms, shown.len() + continued.len());
        let time = Duration::from_millis(if time_ms < queue::TIME_MS_MIN { 0 } else { time_ms });
        let first = |identity: &String, title: &String| Triaged {
            label: format!("triage.{}", cases::key(identity)),
            identity: identity.clone(),
            title: title.clone(),
            ..Triaged::default()
        };
        let Some(Shown { bug, row }) = shown.first() else {
            let case = continued.first().filter(|_| !time.is_zero())?;
            let first = first(&case.identity, &case.title);
            return Some(Due { first, row: None, saved: Vec::new(), time });
        };
        let own =
            || journal.rows.iter().filter(|it| it.findings.iter().any(|it| it.is_same_bug(bug)));
        let saved = self
            .cases
            .saved(|label, name| own().any(|it| it.label == label || it.plan_name() == name));
        Some(Due {
            first: first(&bug.identity, &bug.title),
            row: Some((*row).clone()),
            saved,
            time,
        })
    }

    /// Repeating a failure dozens of times is nothing that the owner of a cluster has agreed to.
    fn shown<'a>(journal: &'a NightJournal, targets: &Targets) -> Vec<Shown<'a>> {
        let rows = journal.rows.iter().filter(|it| !targets.is_shared(&it.step.target));
        let mut all = queue::shown(rows);
        all.retain(|it| journal.triaged.iter().all(|done| !done.shows(&it.bug.identity)));
        all
    }

    fn continued(&self, journal: &NightJournal) -> Vec<&Case> {
        let is_open = |it: &&Case| journal.triaged.iter().all(|done| !done.shows(&it.identity));
        self.unfinished.iter().filter(is_open).collect()
    }

    /// Works on a bug. Returns `None` if the nightly run was interrupted.
    pub fn run(
        &self,
        due: &Due,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
    ) -> Option<Triaged> {
        let (began, mut result) = (Instant::now(), due.first.clone());
        let ended =
            catch_unwind(AssertUnwindSafe(|| self.work(due, targets, results, &mut result)));
        result.error = match ended {
            Ok(Ok(()) | Err(Stop::TimeIsOver)) => None,
            Ok(Err(Stop::Interrupted)) => return None,
            Ok(Err(Stop::Failure(error))) => Some(error.to_string()),
            Err(_) => Some("the tester failed, which is a bug".into()),
        };
        Some(Triaged { seconds: began.elapsed().as_secs_f64(), ..result })
    }

    fn work(
        &self,
        due: &Due,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
        result: &mut Triaged,
    ) -> Result<(), Stop> {
        let deadline = Deadline::within(Some(due.time));
        let mut case = self.open(due, targets)?;
        if due.time.is_zero() {
            return Ok(());
        }
        let folder = folders::run(&self.night, &result.label)?;
        let _ = std::fs::remove_dir_all(&folder);
        let mut output = std::fs::create_dir_all(&folder)
            .and_then(|()| std::fs::File::create_new(folder.join("output.txt")))
            .map_err(CampaignError::Io)?;
        let say = &mut |line: &str| _ = writeln!(output, "{}", text::escaped(line));
        let (runner, baseline) = (&mut Runner::new(folder, deadline)?, self.baseline.as_ref());
        let mut course = Course { case: &mut case, runner, baseline, say, result };
        let ended = self.resume(due, targets, results, &mut course).and_then(|best| {
            let Some(mut best) = best else { return Ok(()) };
            let ended = course.run(&mut best);
            if !matches!(ended, Err(Stop::Interrupted)) {
                self.keep(due, &best, &mut course)?;
            }
            ended
        });
        if result.baseline.is_none() {
            result.tries = runner.effort.attempts;
        }
        result.finished = case.is_finished && ended.is_ok();
        case.write()?;
        ended
    }

    /// Returns the plan to go on from; `None` if tonight's build does not have the bug.
    fn resume(
        &self,
        due: &Due,
        targets: &Targets,
        results: &Arc<Mutex<Results>>,
        course: &mut Course<'_>,
    ) -> Result<Option<Best>, Stop> {
        let origin = due.row.as_ref().and_then(|it| targets.origin(&it.step.target));
        let set_build = |course: &mut Course<'_>| {
            let build = build_for(course.case, origin, targets)?;
            course.result.build = build_name(&build);
            let role = Role::Triage { issue: course.case.issue.clone() };
            let step = Step::new(role, targets.name_of(&build));
            let builds = Build::all_of(&build, &step.target);
            let first = NightRow { builds, ..NightRow::new(due.first.label.clone(), step) };
            let failures = Failures::new(Arc::clone(results), first, due.row.as_ref());
            course.runner.observer = Some(Box::new(failures));
            course.runner.build = Some(build);
            Ok::<_, Stop>(())
        };
        let Some(row) = &due.row else {
            set_build(course)?;
            let best = if may_be_fixed(course.case, targets) && !course.look_for_fix()? {
                None
            } else {
                Some(course.resume()?)
                    .filter(|it| !course.case.has_reproducer || it.evidence.is_some())
            };
            course.case.is_finished |= best.is_none();
            return Ok(best);
        };
        match set_build(course).and_then(|()| course.resume()) {
            Ok(best) if course.case.has_reproducer && best.evidence.is_none() => {
                course.result.is_another_bug = true;
            }
            Err(Stop::Failure(error)) => {
                course.result.begun_anew = course.case.has_reproducer.then(|| error.to_string());
            }
            resumed => return resumed.map(Some),
        }
        *course.case = self.begin(due, row, targets)?;
        set_build(course)?;
        course.resume().map(Some)
    }

    fn keep(&self, due: &Due, best: &Best, course: &mut Course<'_>) -> Result<(), CampaignError> {
        let Course { case, runner, result, .. } = course;
        let Some(build) = runner.build.as_ref().filter(|_| best.evidence.is_some()) else {
            return Ok(());
        };
        case.failed_on = programs(build);
        let plan = runner.on_its_build(&best.plan)?;
        result.replay_flags = plan.config.named_words();
        if plan.execution.fail_fast && plan.traits().runs_workload() {
            result.replay_flags.insert(0, "--fail-fast".into());
        }
        let own = || Build::all_of(&plan.config, plan.config.target.name());
        let builds = &due.row.as_ref().map_or_else(own, |it| it.builds.clone());
        Files { night: &self.night, case, build, builds, shown_by: due.row.as_ref() }
            .keep(best, &plan, result)
    }

    /// Returns the bug's case. One that has come to nothing is begun anew from tonight's run.
    fn open(&self, due: &Due, targets: &Targets) -> Result<Case, CampaignError> {
        let earlier = self.cases.read(&due.first.identity);
        match (earlier.filter(|it| it.has_reproducer || !it.is_finished), &due.row) {
            (Some(mut case), _) => {
                let new = due.saved.iter().filter(|it| !case.saved.contains(it));
                case.saved.extend(new.cloned().collect::<Vec<_>>());
                case.write().map(|()| case)
            }
            (None, Some(row)) => self.begin(due, row, targets),
            (None, None) => Err(CampaignError::Unsuited("its files are gone".into())),
        }
    }

    fn begin(&self, due: &Due, row: &NightRow, targets: &Targets) -> Result<Case, CampaignError> {
        let run = row.run.as_ref().and_then(|it| folders::inside(&self.night, it));
        let bug = row.findings.iter().find(|it| it.identity == due.first.identity);
        let (run, bug) =
            run.zip(bug).ok_or_else(|| CampaignError::Unsuited("its run is gone".into()))?;
        self.cases.begin(
            bug,
            &RunDirectory::at(run),
            row.step.reproduces(),
            due.saved.clone(),
            targets.origin(&row.step.target),
        )
    }
}
