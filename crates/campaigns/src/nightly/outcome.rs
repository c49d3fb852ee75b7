//! The row that a night keeps of a run: its [`Record`], and what only a night knows of it.
//!
//! A [`NightRow`] is a line of the journal and an entry of `summary.json` ([`super::summary`] has
//! its description).

use super::settings::SelfTestExtent;
pub use crate::ledger::{Found, RunOutcome};
use crate::{
    CommandEnd, ExitCodes,
    agenda::{Ended, Test},
    ledger::{Build, Doubt, Gap, Record, Role, Step, Warning},
};
use findings::Requested;
use judge::{RunVerdict, coverage::Sometimes};
use plan::{Plan, config::hidden_words};
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt, path::Path};
use text::shell::shell_command;

impl RunOutcome {
    /// Returns the outcome of an exit code; `None` = the run ended by a signal.
    pub fn of_code(code: Option<i32>, codes: ExitCodes) -> Self {
        let is = |verdict| codes.means(code, CommandEnd::Judged(verdict));
        if is(RunVerdict::Valid) {
            Self::Valid
        } else if is(RunVerdict::Invalid) || is(RunVerdict::Stuck) {
            Self::Invalid
        } else if is(RunVerdict::Unknown) {
            Self::Unknown
        } else {
            Self::Crash
        }
    }
}

/// The released view of a step's [`Role`], which also names its JUnit suite.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum StepReason {
    /// The self-test, which shows that the tester catches its defects tonight.
    SelfTest,
    /// The plan of a bug that was declared fixed.
    DeclaredFix,
    /// A plan that failed in an earlier night.
    EarlierFailure,
    /// A plan that shows a known issue.
    KnownIssue,
    /// A cell of the matrix.
    Matrix,
    /// None of its own: a shard of the night is missing, or did not end.
    Shard,
    /// None of its own: no run reached a situation that the night must reach.
    Situation,
    /// None of its own: something that the user asked for was not tested.
    NotTested,
}

impl StepReason {
    /// All kinds, in the order of a night.
    pub const ALL: [Self; 8] = [
        Self::SelfTest,
        Self::DeclaredFix,
        Self::EarlierFailure,
        Self::KnownIssue,
        Self::Matrix,
        Self::Shard,
        Self::Situation,
        Self::NotTested,
    ];

    fn of(role: &Role) -> Self {
        match role {
            Role::SelfTest => Self::SelfTest,
            Role::Fix { .. } => Self::DeclaredFix,
            Role::EarlierFailure { .. } | Role::Triage { .. } => Self::EarlierFailure,
            Role::KnownIssue { .. } => Self::KnownIssue,
            Role::Missing => Self::NotTested,
            Role::StandardTest
            | Role::Probe { .. }
            | Role::Cell { .. }
            | Role::Round { .. }
            | Role::Random => Self::Matrix,
        }
    }

    /// Returns true if such a row is a run on the system under test, and so is in the ledger.
    pub fn is_run(self) -> bool {
        matches!(self, Self::DeclaredFix | Self::EarlierFailure | Self::KnownIssue | Self::Matrix)
    }

    /// Its name for people. `Display` gives that of its JUnit suite.
    pub fn word(self) -> String {
        if self == Self::Matrix { "new plan".into() } else { self.to_string() }
    }

    /// Returns true if such a step looks for something that is not known yet.
    pub fn is_new_test(self) -> bool {
        matches!(self, Self::Matrix | Self::DeclaredFix)
    }
}

impl fmt::Display for StepReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::SelfTest => "self-test",
            Self::EarlierFailure => "earlier failure",
            Self::KnownIssue => "known issue",
            Self::Matrix => "matrix",
            Self::Shard => "shard",
            Self::Situation => "situation",
            Self::DeclaredFix => "declared fix",
            Self::NotTested => "not tested",
        })
    }
}

/// The number of new combinations that are worth half as much as a failure.
const HALF_GAIN: f64 = 10.0;

/// The measurements of a run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Measurements {
    /// The number of operations of all outcomes.
    pub operations: u64,
    /// The number of confirmed faults.
    #[serde(default)]
    pub faults: u64,
    /// The time in which clients worked and faults were possible, seconds. The rest of a run's time
    /// starts a cluster, loads, counts and judges.
    #[serde(default)]
    pub under_test_s: f64,
    /// Successful operations a second in that time.
    pub ok_per_second: f64,
    /// The longest time without a success that overlaps a fault, milliseconds.
    pub longest_gap_ms: f64,
    /// The time that `check --proof` takes to judge the history again, as a process of its own,
    /// milliseconds.
    pub check_ms: f64,
    /// The times to failover and to full recovery, if the run checked liveness.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover: Option<liveness::Spread>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery: Option<liveness::Spread>,
}

/// What a self-test has tested.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SelfTested {
    /// The length and checksum of the tester's executable.
    pub binary: String,
    pub extent: SelfTestExtent,
}

impl SelfTested {
    /// Returns `None` if the executable cannot be read.
    pub fn of_this_binary(extent: SelfTestExtent) -> Option<Self> {
        let bytes = std::fs::read(targets::process::own_program::PATH).ok()?;
        Some(Self { binary: format!("{}-{:08x}", bytes.len(), crc32fast::hash(&bytes)), extent })
    }
}

/// One run and its result.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct NightRow {
    /// The run's name, from which its folder's is derived.
    pub label: String,
    /// The reason for the run.
    pub kind: StepReason,
    /// What it was for, and its target. [`super::released`] supplies it for earlier releases.
    #[serde(default)]
    pub step: Step,
    /// The programs that it had. Earlier releases did not store them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub builds: Vec<Build>,
    /// The command that repeats it; empty if it is no run.
    pub command: String,
    /// The flags with which `replay` repeats its archive, if its command needs a file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replay_flags: Option<Vec<String>>,
    /// What a user should know if it fails.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
    /// The seed, if it has one of its own.
    pub seed: Option<u64>,
    /// The outcome.
    pub outcome: RunOutcome,
    /// The process' exit code; null = it ended by a signal.
    pub exit_code: Option<i32>,
    /// The reasons why it is worse than valid, in sentences.
    pub reasons: Vec<String>,
    /// The duration, seconds.
    pub seconds: f64,
    /// How long the nightly run had lasted when it ended. Earlier releases did not store it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_after_s: Option<f64>,
    /// The measurements, if there is a verdict.
    pub measured: Option<Measurements>,
    /// The situations that the run reached.
    #[serde(default)]
    pub reached: BTreeSet<Sometimes>,
    /// The number of combinations and situations that no earlier run had reached.
    #[serde(default)]
    pub new: u64,
    /// The run directory, relative to the night's.
    pub run: Option<String>,
    /// The archive of the files needed to investigate, relative to the night's directory.
    pub archive: Option<String>,
    /// Why the run is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<Gap>,
    /// True for an error before the first operation, which says nothing about the plan.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never_started: bool,
    /// Why the audit of a round decided nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undecided_audit: Option<String>,
    /// The distinct bugs that it showed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<Found>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
    /// The goals that its build ruled out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lacks: Vec<Warning>,
    /// What it was asked to test, with the results.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Requested>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub self_tested: Option<SelfTested>,
}

impl NightRow {
    /// Returns the row of a step that has not run. It is unknown, as all is that a night lacks.
    pub fn new(label: String, step: Step) -> Self {
        Self {
            label,
            kind: StepReason::of(&step.role),
            step,
            builds: Vec::new(),
            command: String::new(),
            replay_flags: None,
            advice: None,
            never_started: false,
            undecided_audit: None,
            seed: None,
            outcome: RunOutcome::Unknown,
            exit_code: None,
            reasons: Vec::new(),
            seconds: 0.0,
            ended_after_s: None,
            measured: None,
            reached: BTreeSet::new(),
            new: 0,
            run: None,
            archive: None,
            gap: None,
            findings: Vec::new(),
            warnings: Vec::new(),
            lacks: Vec::new(),
            requests: Vec::new(),
            self_tested: None,
        }
    }

    /// Returns the row of something that a night lacks.
    pub fn missing(label: String, kind: StepReason, reason: String) -> Self {
        Self { kind, reasons: vec![reason], ..Self::new(label, Role::Missing.into()) }
    }

    /// Returns what is known of a test before it runs, apart from its builds.
    pub fn of_test(Test { step, cell }: &Test) -> Self {
        let mut row = Self { seed: Some(cell.seed), ..Self::new(cell.label.clone(), step.clone()) };
        if cell.is_probe() {
            row.replay_flags = Some(cell.plan.config.named_words());
            return row;
        }
        let arguments = hidden_words(&cell.arguments);
        row.command = format!("jepsen-tikv {}", shell_command(&arguments));
        if let (Role::EarlierFailure { .. }, [_, file, flags @ ..]) = (&step.role, &arguments[..]) {
            row.replay_flags = Some(flags.to_vec());
            row.advice = Some(retirement(&cell.plan, Path::new(file)));
        }
        row
    }

    /// Returns the row with the command of its run, if only the run's plan repeats it.
    pub fn of_run(&self, plan: &Plan, run: &RunDirectory) -> Self {
        let command = match &self.replay_flags {
            Some(flags) if self.command.is_empty() => replay(&run.plan(), flags),
            _ => self.command.clone(),
        };
        Self { command, seed: Some(plan.config.seed), ..self.clone() }
    }

    /// Lets its command replay this file, if it needs one.
    pub fn repeat_from(&mut self, file: &Path) {
        if let Some(flags) = &self.replay_flags {
            self.command = replay(file, flags);
        }
    }

    /// Returns the command that repeats it from the files that CI keeps, where `night` is their folder.
    pub fn reproducer(&self, night: &Path) -> String {
        match (&self.archive, &self.replay_flags) {
            (Some(archive), Some(flags)) => replay(&night.join(archive), flags),
            _ => self.command.clone(),
        }
    }

    /// Stores the record of its run. Only a failure can be excused: an error stays one, as does a
    /// process that did not end as its verdict says.
    pub fn store(&mut self, record: Record) {
        let known: Vec<&str> =
            record.bugs.iter().filter(|it| it.known).map(|it| &*it.title).collect();
        let is_excused = self.outcome == RunOutcome::Invalid
            && record.outcome != RunOutcome::Valid
            && !known.is_empty();
        self.outcome = if is_excused { record.outcome } else { self.outcome.max(record.outcome) };
        let known = is_excused.then(|| format!("known bugs: {}", known.join(", ")));
        if self.outcome != RunOutcome::Crash {
            self.reasons.retain(|it| *it != record.reason);
            let own = Some(record.reason).filter(|it| !self.reason().contains(it));
            self.reasons.splice(0..0, own.into_iter().chain(known));
        }
        for doubt in record.doubts {
            match doubt {
                Doubt::NoVerdict(gap) => {
                    self.gap = Some(gap).filter(|_| self.outcome == RunOutcome::Unknown);
                }
                Doubt::UndecidedAudit(why) => self.undecided_audit = Some(why),
                Doubt::Warning(it) => self.warnings.push(it),
                Doubt::Lack(it) => self.lacks.push(it),
                // Only a step without a run has these.
                Doubt::Skipped(_) | Doubt::Missing(_) => {}
            }
        }
        self.findings = record.bugs;
    }

    /// Returns the stored record.
    pub fn record(&self, codes: ExitCodes) -> Record {
        let record = Record {
            label: self.label.clone(),
            step: self.step.clone(),
            builds: self.builds.clone(),
            runs: 1,
            seed: self.seed.unwrap_or_default(),
            outcome: self.outcome,
            is_stuck: codes.means(self.exit_code, CommandEnd::Judged(RunVerdict::Stuck)),
            doubts: self.doubts(),
            reason: self.reason().into(),
            bugs: self.findings.clone(),
            ..Record::default()
        };
        record.with_some_bug("failed run")
    }

    /// Returns the doubts of which its released fields are views.
    pub fn doubts(&self) -> Vec<Doubt> {
        let gap = self.gap.filter(|_| self.is_tolerated()).unwrap_or(Gap::Unexplained);
        let mut all = Vec::from_iter((!self.outcome.is_verdict()).then_some(Doubt::NoVerdict(gap)));
        all.extend(self.warnings.iter().cloned().map(Doubt::Warning));
        all.extend(self.lacks.iter().cloned().map(Doubt::Lack));
        all.extend(self.undecided_audit.clone().map(Doubt::UndecidedAudit));
        all
    }

    /// Returns what the agenda needs to know of it.
    pub fn ended(&self) -> Ended {
        Ended {
            label: self.label.clone(),
            step: self.step.clone(),
            outcome: self.outcome,
            is_tolerated: self.is_tolerated(),
            took_ms: (self.seconds * 1e3) as u64,
            worked_ms: self.measured.map(|it| (it.under_test_s * 1e3) as u64),
            gain: self.gain(),
        }
    }

    /// Returns true if it is unknown for a reason that alone does not prevent a pass.
    pub fn is_tolerated(&self) -> bool {
        self.outcome == RunOutcome::Unknown && self.gap.is_some_and(Gap::is_tolerated)
    }

    /// Returns the name under which the run's plan is kept if it fails.
    pub fn plan_name(&self) -> String {
        run_directory::file_name::of(&format!("{}-{}", self.label, self.seed.unwrap_or_default()))
    }

    /// Returns the first reason, for a line.
    pub fn reason(&self) -> &str {
        self.reasons.first().map_or("", String::as_str)
    }

    /// Returns the names of its new bugs, or else the first reason, or else its warnings.
    pub fn in_short(&self) -> String {
        let new =
            self.findings.iter().filter(|it| self.outcome == RunOutcome::Invalid && !it.known);
        let titles: Vec<&str> = new.map(|it| &*it.title).collect();
        if self.outcome == RunOutcome::Valid && !self.warnings.is_empty() {
            let names: Vec<&str> = self.warnings.iter().map(|it| &*it.name).collect();
            return format!("warning: {}", names.join(", "));
        }
        if titles.is_empty() { self.reason().into() } else { titles.join(", ") }
    }

    /// Returns what the run gained, from 0 to 1: a failure is worth everything, and each new
    /// combination adds less than the one before.
    pub fn gain(&self) -> f64 {
        let new = self.new as f64;
        if self.outcome >= RunOutcome::Invalid { 1.0 } else { new / (new + HALF_GAIN) }
    }
}

/// Returns how long a nightly run had lasted when the last of these rows ended. A resumed run
/// continues from there. Rows without a time ran one after the other.
pub fn clock_ms(rows: &[NightRow]) -> u64 {
    let after = |clock: f64, row: &NightRow| row.ended_after_s.unwrap_or(clock + row.seconds);
    (rows.iter().fold(0.0, after) * 1e3) as u64
}

/// Returns the command that replays a file.
pub fn replay(file: &Path, flags: &[String]) -> String {
    let words = [crate::next::path_word(file), shell_command(flags)];
    format!("jepsen-tikv replay {}", words.join(" ").trim_end())
}

/// Says how to stop the repetition of a saved plan, which keeps its defects whatever the settings are.
fn retirement(plan: &Plan, file: &Path) -> String {
    let defects: Vec<_> = plan.config.cluster.defects.iter().map(ToString::to_string).collect();
    let injects = match &defects[..] {
        [] => String::new(),
        all => format!(", which itself injects --defect {},", all.join(",")),
    };
    format!(
        "The saved plan{injects} runs until its bug is fixed or you delete {}",
        super::shown(file)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_is_that_of_weight_and_a_signal_is_a_crash() {
        let codes = [Some(0), Some(2), Some(1), None, Some(74), Some(101)];
        let outcomes = codes.map(|code| RunOutcome::of_code(code, ExitCodes::EXAMPLE));
        assert!(outcomes.is_sorted());
        assert_eq!(RunOutcome::of_code(Some(3), ExitCodes::EXAMPLE), RunOutcome::Invalid);
        assert_eq!(outcomes[3..], [RunOutcome::Crash; 3]);
    }
}
