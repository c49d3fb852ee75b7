//! Lets a known bug's own plan decide whether it excuses a failure on a build that the registry was
//! not checked against. The list of upstream's fixes ages, and a plan does not.
//!
//! In: a run's verdict and plan. Out: the bugs that its build lacks, and those that stay undecided.
//! Each plan is tried once for a build, and only after its bug has excused a failure.

use super::Reproducer;
use crate::{
    CampaignError,
    attempts::{Attempt, Attempts},
    known::REPEATS,
};
use findings::{
    Finding, Kind, RunVerdict,
    known::{self, Withdrawal},
};
use judge::Verdict;
use parking_lot::Mutex;
use plan::{
    Plan,
    config::{BinariesConfig, ClientName, TargetConfig},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};
use targets::{preflight::survey::surveyed, servers::has_failpoints};

/// The passes that show that a build lacks a bug. One may be due to a busy machine.
const PASSES: u32 = 2;
/// The runs of a plan after which its bug stays undecided.
const TRIES_MAX: u32 = 4;

/// What a bug's plan has shown about a build, the weakest sign of the bug first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Answer {
    Absent,
    /// The plan came to no verdict, for this reason.
    Undecided(String),
    /// No plan can decide, for this reason. The registry's word stands.
    Untestable(String),
    Present,
}

/// A bug, and the programs on which it has excused a failure.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Question {
    bug: String,
    servers: Vec<PathBuf>,
    client: Vec<String>,
}

/// The answers that one campaign has got so far.
#[derive(Debug, Default)]
pub(crate) struct Confirmations(Mutex<BTreeMap<Question, Answer>>);

/// The excuses of one run that its build does not bear out.
#[derive(Debug, Default)]
pub(crate) struct Unconfirmed {
    /// The bugs whose plans pass.
    pub absent: Vec<String>,
    /// A sentence for each plan that came to no verdict.
    undecided: Vec<String>,
}

impl Unconfirmed {
    /// Makes the findings of absent bugs new, and keeps a run with an undecided one from passing.
    pub fn apply(&self, findings: &mut Vec<Finding>) {
        known::withdraw(findings, &self.absent, Withdrawal::PlanPasses);
        let gap = |sentence| Finding::new(Kind::MissingEvidence, "unconfirmed bug", sentence);
        findings.extend(self.undecided.iter().map(gap));
    }
}

impl Confirmations {
    /// Asks about each unconfirmed bug that excuses a failure of a run. The plans run in `folder`.
    pub fn of_run(
        &self,
        judged: &Verdict,
        plan: &Plan,
        attempts: &Attempts,
        folder: &Path,
    ) -> Result<Unconfirmed, CampaignError> {
        self.answered_by(judged, plan, |own| {
            // Without a verdict, the run that asked is not counted as a pass.
            if attempts.are_interrupted() {
                return Ok(Err("it was interrupted".into()));
            }
            let runs = tempfile::Builder::new().prefix("confirmation-").tempdir_in(folder);
            let runs = runs.map_err(|error| CampaignError::File("create", folder.into(), error))?;
            let own = match own.on(|config| surveyed(config.clone())) {
                Ok(own) => own,
                Err(error) => return Ok(Err(error.to_string())),
            };
            Ok(findings_of(&attempts.run_apart(&own, runs.path())?))
        })
    }

    /// Returns true if [`Self::of_run`] would have to run a plan.
    pub fn need_runs(&self, judged: &Verdict, plan: &Plan) -> bool {
        let is_open = |bug| !self.0.lock().contains_key(&Question::of(bug, plan));
        unconfirmed_bugs(judged).into_iter().any(is_open)
    }

    fn answered_by(
        &self,
        judged: &Verdict,
        plan: &Plan,
        mut run: impl FnMut(Plan) -> Result<Tried, CampaignError>,
    ) -> Result<Unconfirmed, CampaignError> {
        let mut unconfirmed = Unconfirmed::default();
        for bug in unconfirmed_bugs(judged) {
            let question = Question::of(bug, plan);
            // Another job with the same question waits for this answer.
            let mut answers = self.0.lock();
            let answer = if let Some(earlier) = answers.get(&question) {
                earlier.clone()
            } else {
                let answer = ask(bug, plan, &mut run)?;
                answer.announce(bug);
                answers.insert(question, answer.clone());
                answer
            };
            match answer {
                Answer::Absent => unconfirmed.absent.push(bug.into()),
                Answer::Undecided(why) => unconfirmed.undecided.push(format!(
                    "the plan of {bug}, which would confirm it on this build, has no verdict: {why}"
                )),
                Answer::Untestable(_) | Answer::Present => {}
            }
        }
        Ok(unconfirmed)
    }
}

/// Returns the known bugs that excuse a run's failures, although nobody has checked its build.
fn unconfirmed_bugs(judged: &Verdict) -> BTreeSet<&str> {
    let builds = judged.circumstances().builds;
    let failures = judged.findings.iter().filter(|finding| finding.severity.is_failure());
    let bugs = failures.filter_map(|finding| finding.known.as_deref());
    bugs.filter(|bug| known::is_unconfirmed(bug, &builds)).collect()
}

impl Question {
    fn of(bug: &str, plan: &Plan) -> Self {
        let mut servers = Vec::new();
        if let TargetConfig::Binaries(programs) = &plan.config.target {
            servers.extend([programs.tikv_server.clone(), programs.pd_server.clone()]);
            servers.extend(programs.upgrade_to.clone());
        }
        let client =
            if is_of_library(bug) { plan.config.workload.client_words() } else { Vec::new() };
        Self { bug: bug.into(), servers, client }
    }
}

impl Answer {
    fn announce(&self, bug: &str) {
        match self {
            Self::Absent => {
                text::note(format_args!("{bug} excuses nothing on this build: its plan passes"));
            }
            Self::Untestable(why) => {
                text::note(format_args!("warning: {bug} is not confirmed on this build: {why}"));
            }
            Self::Undecided(_) | Self::Present => {}
        }
    }
}

/// The findings of a run, or the reason why it has no verdict.
type Tried = Result<Vec<Finding>, String>;

fn findings_of(attempt: &Attempt) -> Tried {
    match &attempt.judged {
        Ok(judged) if judged.result() != RunVerdict::Unknown => Ok(judged.findings.clone()),
        _ => Err(attempt.gap().1),
    }
}

fn is_of_library(bug: &str) -> bool {
    known::named(bug).is_some_and(|bug| bug.affected.is_client())
}

/// A run with an upgrade has the bug if either of its builds does.
fn ask(
    bug: &str,
    found_by: &Plan,
    run: &mut impl FnMut(Plan) -> Result<Tried, CampaignError>,
) -> Result<Answer, CampaignError> {
    let TargetConfig::Binaries(programs) = &found_by.config.target else {
        return Ok(Answer::Untestable("its plan needs --target binaries".into()));
    };
    let mut strongest = Answer::Absent;
    for tikv_server in std::iter::once(&programs.tikv_server).chain(&programs.upgrade_to) {
        let answer = match own_plan(bug, found_by, tikv_server, &programs.pd_server) {
            Ok(own) => try_until_decided(bug, &own, run)?,
            Err(why) => Answer::Untestable(why),
        };
        strongest = strongest.max(answer);
    }
    Ok(strongest)
}

/// Returns the bug's plan with the programs of another run. It keeps its own settings, because it is
/// known to fail only with those.
fn own_plan(bug: &str, found_by: &Plan, tikv: &Path, pd: &Path) -> Result<Plan, String> {
    let text = Reproducer::decisive_plan(bug).ok_or("no plan always shows it")?;
    let mut plan = Plan::parse(text.as_bytes())?;
    if plan.needs_failpoints() && !has_failpoints(tikv) {
        return Err("its plan needs a build with failpoints".into());
    }
    if let TargetConfig::Binaries(BinariesConfig { tikv_server, pd_server, .. }) =
        &mut plan.config.target
    {
        tikv.clone_into(tikv_server);
        pd.clone_into(pd_server);
    }
    if is_of_library(bug)
        && let Some(command) = &found_by.config.workload.client_command
    {
        plan.config.workload.client = ClientName::Command;
        plan.config.workload.client_command = Some(command.clone());
    }
    // That spares the shrinking of its failure.
    plan.seen_bugs.insert(bug.into());
    Ok(plan)
}

fn try_until_decided(
    bug: &str,
    plan: &Plan,
    run: &mut impl FnMut(Plan) -> Result<Tried, CampaignError>,
) -> Result<Answer, CampaignError> {
    let is_bug = |finding: &Finding| {
        [&finding.known, &finding.cause].into_iter().flatten().any(|name| name == bug)
    };
    let mut passes = 0;
    let mut trouble = String::new();
    for number in 0..TRIES_MAX {
        let mut plan = plan.clone();
        // One episode usually shows the bug, and only many show that it is gone.
        if number > 0 {
            plan.repeat_episodes(REPEATS);
            plan.repeat_races(REPEATS);
        }
        match run(plan)? {
            Ok(findings) if findings.iter().any(is_bug) => return Ok(Answer::Present),
            Ok(_) => passes += 1,
            Err(why) => trouble = why,
        }
        if passes == PASSES {
            return Ok(Answer::Absent);
        }
    }
    Ok(Answer::Undecided(trouble))
}

#[cfg(test)]
mod tests;
