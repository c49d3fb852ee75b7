//! The outcome of a run of a night, in order of weight, and the row that is kept of it.
//!
//! A [`NightRow`] is a line of the journal and an entry of `summary.json` ([`super::summary`] has
//! its description).

use super::settings::SelfTestExtent;
use crate::{CommandEnd, ExitCodes, gaps::Gap};
use findings::Requested;
use judge::{RunVerdict, coverage::Sometimes};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};

/// The outcome of a run, in order of weight.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RunOutcome {
    /// The run was judged valid, by a tester that caught its defects tonight.
    Valid,
    /// All that is wrong is a known issue.
    Known,
    /// The run could not be decided.
    Unknown,
    /// The system under test failed: a wrong response, a server crash, or no recovery.
    Invalid,
    /// The run has no verdict: the target, a disk or the tester failed. People read "error".
    Crash,
}

impl RunOutcome {
    /// All outcomes.
    pub const ALL: [Self; 5] =
        [Self::Valid, Self::Known, Self::Unknown, Self::Invalid, Self::Crash];

    /// Returns the word for this outcome.
    pub fn word(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Known => "known",
            Self::Unknown => "unknown",
            Self::Invalid => "invalid",
            Self::Crash => "error",
        }
    }

    /// Returns true if the run says whether the system under test is correct.
    pub fn is_verdict(self) -> bool {
        !matches!(self, Self::Unknown | Self::Crash)
    }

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

impl fmt::Display for RunOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.word())
    }
}

/// The reason for running a step.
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

/// One bug that a run showed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Found {
    /// Equal for the same bug across runs.
    pub identity: String,
    pub title: String,
    pub reason: String,
    /// True if it is excused.
    pub known: bool,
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
        let bytes = std::fs::read(targets::own_program::PATH).ok()?;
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
    /// The command that repeats it.
    pub command: String,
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
    /// The distinct bugs that it showed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<Found>,
    /// What it was asked to test, with the results.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Requested>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub self_tested: Option<SelfTested>,
}

impl NightRow {
    /// Returns a row without a run. It is unknown, as all is that a night lacks.
    pub fn new(label: String, kind: StepReason, command: String, reasons: Vec<String>) -> Self {
        Self {
            label,
            kind,
            command,
            seed: None,
            outcome: RunOutcome::Unknown,
            exit_code: None,
            reasons,
            seconds: 0.0,
            measured: None,
            reached: BTreeSet::new(),
            new: 0,
            run: None,
            archive: None,
            gap: None,
            findings: Vec::new(),
            requests: Vec::new(),
            self_tested: None,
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

    /// Returns what the run gained, from 0 to 1: a failure is worth everything, and each new
    /// combination adds less than the one before.
    pub fn gain(&self) -> f64 {
        let new = self.new as f64;
        if self.outcome >= RunOutcome::Invalid { 1.0 } else { new / (new + HALF_GAIN) }
    }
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
