//! One step of a night: runs a command, reads its verdict, judges it again, and keeps the files
//! worth keeping.
//!
//! In: a command. Out: a [`NightRow`]. A run's exit code counts only with a verdict.json, and only
//! if `check` gives the same verdict for the same history, and `verify` confirms its proof.
//! Otherwise the tester itself is at fault, and the outcome is a crash.

use super::{
    classify::{measure, run_outcome, self_test_outcome},
    failing_plans::{FailingPlan, FailingPlans},
    known::{self, KnownIssue},
    matrix::Cell,
    outcome::{NightRow, RunOutcome, StepReason},
};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    attempts::{
        children::{ChildEnd, Children, last_output_line, output_text},
        held::{HeldCluster, Order},
    },
    bug_report,
    corpus::Corpus,
    coverage, self_test,
};
use judge::{Judgement, RunVerdict, coverage::Sometimes};
use plan::Plan;
use run_directory::{RunDirectory, run_archive};
use std::{
    path::{Path, PathBuf},
    time::{Duration, Instant},
};
use targets::heal;

/// The time that a run may take beyond that of clients and faults: start, load, heal, count, judge.
const RUN_BEYOND_MAX: Duration = Duration::from_mins(10);
/// The time that the self-test may take.
const SELF_TEST_MAX: Duration = Duration::from_hours(2);
/// The time that judging again may take.
const CHECK_MAX: Duration = Duration::from_mins(10);

/// The beginning of the labels of plans that are tried again.
const AGAIN: &str = "again.";

/// The common parts of a night's steps.
#[derive(Debug)]
pub struct Steps {
    /// The night's folder.
    pub night: PathBuf,
    /// The starter of processes.
    pub children: Children,
    /// The program's exit codes.
    pub exit_codes: ExitCodes,
    /// The cluster of the last cell, which the next one takes if it will do.
    pub held: HeldCluster,
    /// The plans that failed.
    pub failing: FailingPlans,
    /// The episodes that searches with Raft faults pass on.
    pub corpus: Corpus,
    /// True if files of valid runs stay.
    pub keep_all: bool,
    /// The violations that are expected.
    pub known: Vec<KnownIssue>,
    /// The folder whose coverage counts the night's runs.
    pub runs_dir: PathBuf,
}

/// The step before it runs.
struct Step<'a> {
    label: String,
    kind: StepReason,
    plan: &'a Plan,
    origin: Origin<'a>,
}

/// Where the plan of a step comes from.
#[derive(Clone, Copy)]
enum Origin<'a> {
    /// This command line of `test` draws it.
    Flags(&'a [String]),
    /// It is a probe, which only its file repeats.
    Probe,
    /// It failed in an earlier night, and this command line replays it on a cluster of its own.
    Earlier(&'a FailingPlan, &'a [String]),
}

impl Origin<'_> {
    fn arguments(&self) -> Option<&[String]> {
        match self {
            Self::Flags(arguments) | Self::Earlier(_, arguments) => Some(arguments),
            Self::Probe => None,
        }
    }
}

impl Steps {
    /// Runs the self-test. Only the output of a try is kept.
    pub fn self_test(
        &self,
        quick: bool,
        seed: u64,
        label: &str,
    ) -> Result<Option<NightRow>, CampaignError> {
        let extent = if quick { &["--quick"][..] } else { &[] };
        let mut arguments: Vec<String> =
            ["self-test"].iter().chain(extent).map(|word| (*word).to_owned()).collect();
        arguments.extend(["--seed".to_owned(), seed.to_string()]);
        let command = format!("jepsen-tikv {}", arguments.join(" "));
        let folder = self.folder(label)?;
        arguments.extend(["--runs-dir".to_owned(), folder.display().to_string()]);
        let output = folder.join("output.txt");
        let Some(ended) = self.children.run(&arguments, &output, SELF_TEST_MAX)? else {
            return Ok(None);
        };
        let (outcome, reasons) = self_test_outcome(
            &ended,
            self.exit_codes,
            &self_test::results(&folder),
            &output_text(&output),
        );
        if outcome == RunOutcome::Valid && !self.keep_all {
            let _ = std::fs::remove_dir_all(folder.join("self-test"));
        }
        Ok(Some(NightRow {
            seed: Some(seed),
            outcome,
            exit_code: ended.code,
            seconds: ended.took.as_secs_f64(),
            ..NightRow::new(label.to_owned(), StepReason::SelfTest, command, reasons)
        }))
    }

    /// Runs a cell of the matrix, or a plan that shows a known issue.
    pub fn cell(
        &mut self,
        cell: &Cell,
        kind: StepReason,
    ) -> Result<Option<NightRow>, CampaignError> {
        let Cell { label, arguments, plan, .. } = cell;
        let origin = if cell.is_probe() { Origin::Probe } else { Origin::Flags(arguments) };
        self.step(&Step { label: label.clone(), kind, plan, origin })
    }

    /// Runs a plan that failed in some night. `named` are the flags that name its programs and
    /// hosts, which the plan may not choose.
    pub fn again(
        &mut self,
        failing: &FailingPlan,
        plan: &Plan,
        named: Vec<String>,
    ) -> Result<Option<NightRow>, CampaignError> {
        let path = failing.path.display().to_string();
        let arguments: Vec<String> = ["replay".into(), path].into_iter().chain(named).collect();
        let (label, kind) = (again_label(failing), StepReason::EarlierFailure);
        self.step(&Step { label, kind, plan, origin: Origin::Earlier(failing, &arguments) })
    }

    /// Creates an empty folder for a step of the night, after healing what an earlier try left.
    fn folder(&self, label: &str) -> Result<PathBuf, CampaignError> {
        let folder = self.night.join("runs").join(label);
        // Heals a cluster before the record of an interrupted try is deleted.
        let healed = heal::left_in(&folder)?;
        healed.failed.iter().chain(&healed.doubtful).for_each(terminal::note);
        if let Some(sentence) = healed.in_use.first() {
            return Err(CampaignError::InUse(sentence.clone()));
        }
        // Files of an interrupted try must not be taken for this one's.
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder)
            .map(|()| folder.clone())
            .map_err(|error| CampaignError::File("create", folder.clone(), error))
    }

    fn step(&mut self, step: &Step<'_>) -> Result<Option<NightRow>, CampaignError> {
        let began = Instant::now();
        let folder = self.folder(&step.label)?;
        let output = folder.join("output.txt");
        let time_max = Duration::from_millis(step.plan.config.time_ms) + RUN_BEYOND_MAX;
        let is_held = match step.origin {
            Origin::Flags(_) => step.plan.config.target.is_ours(),
            Origin::Probe => true,
            Origin::Earlier(..) => false,
        };
        let ended = if is_held {
            self.on_held(step, time_max, &folder, &output)?
        } else {
            let mut arguments = step.origin.arguments().unwrap_or_default().to_vec();
            arguments.extend(["--runs-dir".to_owned(), folder.display().to_string()]);
            self.children.run(&arguments, &output, time_max)?
        };
        let Some(ended) = ended else { return Ok(None) };
        let run = std::fs::canonicalize(folder.join("latest")).ok().map(RunDirectory::at);
        let judgement: Option<Judgement> = run.as_ref().and_then(judge::read_verdict);
        let (mut outcome, mut reasons) =
            run_outcome(&ended, self.exit_codes, &output_text(&output), judgement.as_ref());
        let mut measured = None;
        if let (Some(run), Some(judgement)) = (&run, &judgement) {
            let Some((checked, refuted)) = self.check_again(run, judgement, &folder)? else {
                return Ok(None);
            };
            if let Some(refuted) = refuted {
                outcome = RunOutcome::Crash;
                reasons.insert(0, refuted);
            }
            if let Ok(plan) = Plan::read(&run.plan()) {
                measured = Some(measure(&plan, (judgement, &judge::Details::read(run)), &checked));
                let known = known::explained(&self.known, &step.label, &plan, judgement);
                if let Some(names) = known.filter(|_| outcome == RunOutcome::Invalid) {
                    outcome = known::outcome(judgement);
                    let names = names.into_iter().collect::<Vec<_>>().join(", ");
                    reasons.insert(0, format!("known issue: {names}"));
                }
            }
        }
        let mut covered = coverage::take(&folder);
        // A run on a held cluster is counted by nobody else.
        if is_held && let Some(judgement) = &judgement {
            covered.count(step.plan, &judgement.coverage);
        }
        let new = covered.save_in_both(&self.night, &self.runs_dir);
        let arguments = step.origin.arguments().map_or_else(
            || {
                let plan =
                    run.as_ref().map_or_else(|| folder.join("plan.json"), RunDirectory::plan);
                format!("replay {}", step.plan.named_again(&plan))
            },
            |arguments| arguments.join(" "),
        );
        let mut row = NightRow {
            label: step.label.clone(),
            kind: step.kind,
            command: format!("jepsen-tikv {arguments}"),
            seed: Some(step.plan.config.seed),
            outcome,
            exit_code: ended.code,
            reasons,
            // Judging again is part of the night, too.
            seconds: began.elapsed().as_secs_f64(),
            measured,
            reached: judgement.iter().flat_map(reached).collect(),
            new,
            run: run.as_ref().map(|run| self.below(run.path())),
            archive: None,
        };
        if let Some(run) = &run {
            let plan_name = match step.origin {
                Origin::Earlier(failing, _) => failing.name.clone(),
                Origin::Flags(_) | Origin::Probe => row.plan_name(),
            };
            self.keep(run, &mut row, &plan_name)?;
        }
        Ok(Some(row))
    }

    /// Judges a run again, and lets `verify` confirm the proof of that verdict. Returns the end of
    /// `check`, and the objection if there is one; `None` if the night was interrupted.
    fn check_again(
        &self,
        run: &RunDirectory,
        judgement: &Judgement,
        folder: &Path,
    ) -> Result<Option<(ChildEnd, Option<String>)>, CampaignError> {
        let (history, proof) = (run.path().display().to_string(), folder.join("proof.jsonl"));
        let written = proof.display().to_string();
        let mut check = vec!["check".to_owned(), history.clone()];
        // A proof is about one history, and has no values that expire.
        let expires = Plan::read(&run.plan()).is_ok_and(|plan| plan.config.workload.has_ttl());
        let has_proof = judgement.parts.is_none() && !expires;
        if has_proof {
            check.extend(["--proof".to_owned(), written.clone()]);
        }
        let said = folder.join("check.txt");
        let Some(checked) = self.children.run(&check, &said, CHECK_MAX)? else { return Ok(None) };
        let says = |ended: ChildEnd, verdict| {
            self.exit_codes.means(ended.code, CommandEnd::Judged(verdict))
        };
        if !says(checked, judgement.verdict()) {
            let said = last_output_line(&said);
            let refuted = format!("check disagrees with the run's verdict: {said}");
            return Ok(Some((checked, Some(refuted))));
        }
        if !has_proof {
            return Ok(Some((checked, None)));
        }
        let (verify, said) = (["verify".to_owned(), written, history], folder.join("verify.txt"));
        let verified = self.children.run(&verify, &said, CHECK_MAX)?;
        // It may be as long as the history.
        let _ = std::fs::remove_file(&proof);
        let Some(verified) = verified else { return Ok(None) };
        // Some keys may be without a proof.
        let holds = says(verified, RunVerdict::Valid) || says(verified, RunVerdict::Unknown);
        let refuted = (!holds)
            .then(|| format!("verify rejects the verdict's proof: {}", last_output_line(&said)));
        Ok(Some((checked, refuted)))
    }

    /// Carries a plan out as its command would, on the cluster of the last one if it will do.
    fn on_held(
        &mut self,
        step: &Step<'_>,
        time_max: Duration,
        folder: &Path,
        output: &Path,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        let run = RunDirectory::create(folder, &step.plan.config.name)?;
        // Only times that the flags leave open may follow the target's pace.
        let is_free = |flag: &str| matches!(step.origin, Origin::Flags(all) if !all.iter().any(|it| it.starts_with(flag)));
        let order = Order {
            output: output.to_owned(),
            free_interval: is_free("--nemesis-interval"),
            free_pause_max: is_free("--pause-ms-max"),
            ..self.held.prepare(&self.corpus.added_to(step.plan), &run)?
        };
        self.held.run(&self.children, &order, time_max).inspect(|_| self.corpus.take_from(&run))
    }

    /// Keeps the files of a run that was not valid, as an archive too, and its plan for the next
    /// nights.
    fn keep(
        &self,
        run: &RunDirectory,
        row: &mut NightRow,
        plan_name: &str,
    ) -> Result<(), CampaignError> {
        if row.outcome == RunOutcome::Valid {
            if !self.keep_all {
                keep_only_plan_and_verdict(run);
            }
            return Ok(());
        }
        if row.outcome == RunOutcome::Invalid {
            terminal::complain(bug_report::write(run));
        }
        let archives = self.night.join("failing");
        std::fs::create_dir_all(&archives).map_err(CampaignError::Io)?;
        let archive = archives.join(format!("{}.zip", row.label));
        run_archive::write(run, &row.command, &archive)?;
        row.archive = Some(self.below(&archive));
        if row.outcome >= RunOutcome::Invalid && run.plan().is_file() {
            self.failing.keep(&run.plan(), plan_name, row.outcome)?;
        }
        Ok(())
    }

    /// Returns a path relative to the night's folder.
    fn below(&self, path: &Path) -> String {
        let night = std::fs::canonicalize(&self.night).unwrap_or_else(|_| self.night.clone());
        let below = path.strip_prefix(&night).or_else(|_| path.strip_prefix(&self.night));
        below.unwrap_or(path).display().to_string()
    }
}

/// Returns the situations that a run reached.
fn reached(judgement: &Judgement) -> impl Iterator<Item = Sometimes> {
    let reached = judgement.coverage.sometimes.iter().filter(|(_, reached)| **reached);
    reached.map(|(situation, _)| *situation)
}

/// Returns the row's name of a plan that is tried again.
pub fn again_label(failing: &FailingPlan) -> String {
    format!("{AGAIN}{}", failing.name)
}

/// Returns true if a label is that of a plan that is tried again.
pub fn is_again(label: &str) -> bool {
    label.starts_with(AGAIN)
}

/// Removes all but plan and verdict. A valid run can be repeated from its plan; the rest would fill
/// the disk.
fn keep_only_plan_and_verdict(run: &RunDirectory) {
    for entry in std::fs::read_dir(run.path()).into_iter().flatten().flatten() {
        let path = entry.path();
        if path == run.plan() || path == run.verdict() {
            continue;
        }
        let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
        // A file that cannot be removed is harmless.
        let _ = if is_folder { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) };
    }
}
