//! The steps of a night: the task that each one is, and the [`Record`] that its result gives.
//!
//! A run's exit code counts only with a verdict.json, and only if `check` gives the same verdict
//! for the same history, and `verify` confirms its proof. Otherwise the tester itself is at fault,
//! and the outcome is a crash.

pub mod classify;
pub mod evidence;
pub mod issues;
pub mod leftovers;
pub mod recorder;
pub mod retention;
pub mod second_check;
pub mod self_test_try;

use super::{
    records::{folders, header::NightHeader, results::Results},
    settings::targets::Targets,
};
use crate::{
    CampaignError, ExitCodes,
    agenda::Test,
    attempts::{
        RunResult,
        children::{ChildEnd, Children, output_text},
    },
    coverage,
    executor::{Task, Work},
    ledger::{Build, Program, Record, Role, RunOutcome, SelfTested},
    self_test,
};
use classify::{measure, run_outcome, self_test_outcome};
use evidence::Evidence;
use issues::Issues;
use judge::{Verdict, coverage::Sometimes};
use leftovers::Salvage;
use plan::{Plan, config::TargetConfig};
use run_directory::{RunDirectory, plain_file};
use second_check::SecondCheck;
use self_test_try::SelfTest;
use std::{
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    time::Duration,
};
use targets::undo::heal;

/// The time that a run may take beyond that of clients and faults: start, load, heal, count, judge.
const RUN_BEYOND_MAX: Duration = Duration::from_mins(10);
/// The time that the self-test may take.
const SELF_TEST_MAX: Duration = Duration::from_hours(2);
/// The time that judging again may take.
const CHECK_MAX: Duration = Duration::from_mins(10);

/// Takes the row of a failure before it is final.
pub type OnFailure<'a> = &'a dyn Fn(&Record) -> Result<(), CampaignError>;

/// The common parts of a night's steps.
#[derive(Debug)]
pub struct Steps<'a> {
    pub header: NightHeader,
    pub targets: &'a Targets,
    evidence: Evidence,
    /// The starter of processes.
    pub children: &'a Children,
    /// The program's exit codes.
    exit_codes: ExitCodes,
    /// The violations that are expected.
    pub known: Issues,
    /// The folder whose coverage counts the night's runs.
    runs_dir: PathBuf,
    /// What the self-test shows if it passes.
    pub self_tested: Option<SelfTested>,
}

/// A step before it runs.
pub enum Due {
    SelfTest(SelfTest),
    Test(Box<Test>),
}

impl Due {
    pub fn test(&self) -> Option<&Test> {
        if let Self::Test(test) = self { Some(test) } else { None }
    }
}

/// Returns true if a test can share a cluster with others. The file of a saved plan is replayed on a new one.
fn is_held(Test { step, cell }: &Test) -> bool {
    let is_replay = matches!(step.role, Role::EarlierFailure { .. }) && !cell.is_probe();
    cell.plan.config.target.is_ours() && !is_replay
}

impl<'a> Steps<'a> {
    pub fn new(
        results: &Results,
        targets: &'a Targets,
        children: &'a Children,
        runs_dir: &Path,
    ) -> Self {
        let header = results.journal.header.clone();
        Self {
            targets,
            evidence: Evidence::of(&results.folder, &results.journal),
            children,
            exit_codes: results.codes,
            known: Issues::of(&header.settings, results.nights()).with_bugs(&results.store.bugs),
            runs_dir: runs_dir.to_owned(),
            self_tested: SelfTested::of_this_binary(header.settings.self_test_extent()),
            header,
        }
    }

    /// Returns what is known of a step before it runs.
    pub fn first_row(&self, due: &Due) -> Record {
        match due {
            Due::SelfTest(it) => Record {
                builds: vec![Build::of_tester()],
                self_tested: self.self_tested.clone(),
                ..it.row()
            },
            Due::Test(test) => {
                Record { builds: self.targets.builds(test), ..Record::of_test(test) }
            }
        }
    }

    /// Returns the task of a step, in an empty folder.
    pub fn task(&self, due: Due, label: &str) -> Result<Task<Due>, CampaignError> {
        let folder = folders::run(&self.evidence.night, label)?;
        // Heals a cluster before the record of an interrupted try is deleted.
        let healed = heal::left_in(&folder)?;
        healed.failed.iter().chain(&healed.doubtful).for_each(text::note);
        if let Some(sentence) = healed.in_use.first() {
            return Err(CampaignError::InUse(sentence.clone()));
        }
        // Files of an interrupted try must not be taken for this one's.
        let _ = std::fs::remove_dir_all(&folder);
        let work = match &due {
            Due::SelfTest(it) => Work::Command(it.arguments()),
            Due::Test(test) if is_held(test) => test.cell.work(),
            Due::Test(test) => Work::Command(test.cell.arguments.clone()),
        };
        let of_test = |it: &Test| Duration::from_millis(it.cell.time_ms) + RUN_BEYOND_MAX;
        Ok(Task { work, folder, time_max: due.test().map_or(SELF_TEST_MAX, of_test), label: due })
    }

    /// Completes the first row of a step, apart from its duration. Returns `None` if the night was
    /// interrupted, unless the run had failed by then.
    pub fn row(
        &self,
        (due, first): (&Due, &Record),
        result: &RunResult,
        record: Record,
        on_failure: OnFailure<'_>,
    ) -> Result<Option<Record>, CampaignError> {
        let (folder, run) =
            (folders::run(&self.evidence.night, &first.label)?, &result.attempt.run);
        let said = output_text(&result.output);
        let (test, ended) = match (due.test(), &result.ended) {
            (Some(test), Some(ended)) => (test, ended),
            (Some(test), None) => {
                let builds = [first.builds.clone(), self.seen_builds(test, first, None)].concat();
                return self.cut_short(&Record { builds, ..first.clone() }, run, on_failure);
            }
            (None, ended) => {
                return Ok(ended.map(|it| self.of_self_test(first, &it, &folder, &said)));
            }
        };
        let (mut row, judged) =
            (first.of_run(&test.cell.plan, run), result.attempt.judged.as_ref().ok());
        row.exit_code = ended.code;
        (row.outcome, row.reasons) = run_outcome(ended, self.exit_codes, &said, judged);
        row.never_started = judged.is_none() && !has_events(run);
        row.builds.extend(self.seen_builds(test, first, judged));
        let mut covered = coverage::take(&folder);
        if let Some(judged) = judged {
            row.add_verdict(record, &test.cell.plan);
            row.gap.take_if(|_| ended.took_too_long);
            row.requests.clone_from(&judged.requests);
            row.reached = reached(judged).collect();
            // A run on a held cluster is counted by nobody else.
            if is_held(test) {
                covered.count(&test.cell.plan, &judged.nemesis.coverage);
            }
        }
        // The second check can take minutes, in which the job may be killed.
        let has_failed = row.outcome == RunOutcome::Invalid;
        if has_failed {
            self.evidence.keep(run, &mut row, on_failure)?;
        }
        // A history that the tester has spoilt cannot be checked again.
        if let Some(judged) = judged.filter(|it| it.internal_error().is_none())
            && !self.check_again(&mut row, run, judged, &folder)?
        {
            return Ok(has_failed.then_some(row));
        }
        row.new = covered.save_in_both(&self.evidence.night, &self.runs_dir);
        if !has_failed {
            self.evidence.keep(run, &mut row, |_| Ok(()))?;
        }
        self.evidence.prune(run, &row);
        Ok(Some(row))
    }

    fn of_self_test(&self, first: &Record, ended: &ChildEnd, folder: &Path, said: &str) -> Record {
        let (outcome, reasons) =
            self_test_outcome(ended, self.exit_codes, &self_test::results(folder), said);
        if outcome == RunOutcome::Valid && !self.evidence.keep_all {
            let _ = std::fs::remove_dir_all(folder.join("self-test"));
        }
        Record { outcome, reasons, exit_code: ended.code, ..first.clone() }
    }

    fn cut_short(
        &self,
        first: &Record,
        run: &RunDirectory,
        on_failure: OnFailure<'_>,
    ) -> Result<Option<Record>, CampaignError> {
        let Self { header, known, exit_codes, .. } = self;
        let salvage =
            Salvage { header, known, codes: *exit_codes, is_hurried: self.children.must_quit() };
        let Some(mut row) = salvage.failure(first, run) else { return Ok(None) };
        self.evidence.keep(run, &mut row, on_failure)?;
        Ok(Some(row))
    }

    /// Returns the builds that only a run reveals: those behind wrappers, and a playground's.
    fn seen_builds(&self, test: &Test, first: &Record, judged: Option<&Verdict>) -> Vec<Build> {
        let has =
            |is_meant: fn(Program) -> bool| first.builds.iter().any(|it| is_meant(it.program));
        let mut all =
            if has(|it| it != Program::Tester) { Build::all_wrapped() } else { Vec::new() };
        all.retain(|it| {
            it.sha256.is_empty() || first.builds.iter().all(|own| own.sha256 != it.sha256)
        });
        if matches!(test.cell.plan.config.target, TargetConfig::Playground(_))
            && !has(|it| it == Program::Tikv)
        {
            let of = self.targets.subject(test);
            for it in judged.into_iter().flat_map(|verdict| &verdict.setup.versions) {
                all.push(Build {
                    of: of.clone(),
                    ..Build::reported(&it.component, &it.version, &it.commit)
                });
            }
        }
        all
    }

    /// Judges a run again, and lets `verify` confirm the proof of that verdict. An objection makes
    /// the row an error. Returns false if the night was interrupted.
    fn check_again(
        &self,
        row: &mut Record,
        run: &RunDirectory,
        judged: &Verdict,
        folder: &Path,
    ) -> Result<bool, CampaignError> {
        let plan = Plan::read(&run.plan()).ok();
        // A proof is about one history, and has no values that expire.
        let expires = plan.as_ref().is_some_and(|plan| plan.config.workload.has_ttl());
        let check = SecondCheck {
            history: run.path(),
            verdict: judged.result(),
            has_proof: judged.parts.is_none() && !expires,
            folder,
            exit_codes: self.exit_codes,
        };
        let execute =
            |arguments: &[String], output: &Path| self.children.run(arguments, output, CHECK_MAX);
        let Some((checked, refuted)) = check.run(execute)? else { return Ok(false) };
        if let Some(refuted) = refuted {
            (row.outcome, row.gap) = (RunOutcome::Crash, None);
            row.reasons.insert(0, refuted);
        }
        row.measured = plan.map(|plan| measure(&plan, judged, &checked));
        Ok(true)
    }
}

/// Returns true if a run's history has more than its header.
fn has_events(run: &RunDirectory) -> bool {
    plain_file::open(&run.history()).is_ok_and(|it| BufReader::new(it).lines().nth(1).is_some())
}

/// Returns the situations that a run reached.
fn reached(judgement: &Verdict) -> impl Iterator<Item = Sometimes> {
    let reached = judgement.nemesis.coverage.sometimes.iter().filter(|(_, reached)| **reached);
    reached.map(|(situation, _)| *situation)
}
