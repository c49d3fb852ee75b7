//! [`Step`]: what a run is to its search. Labels only name runs; all decisions read this.

use serde::{Deserialize, Serialize};
use std::fmt;

/// The purpose of a run, and its target.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    #[serde(flatten)]
    pub role: Role,
    /// The name of its target in a nightly run, such as `binaries-2`; otherwise empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub target: String,
}

/// The purpose of a run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "role", rename_all = "kebab-case")]
pub enum Role {
    SelfTest,
    /// The plan of a known bug that was declared fixed.
    Fix {
        bug: String,
    },
    StandardTest,
    /// A test of the user's client program.
    ClientTest {
        name: String,
    },
    /// A plan that failed before. `issue` is the known issue that it was then run to show.
    EarlierFailure {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issue: Option<String>,
    },
    /// An attempt of a triage that failed. `issue` is that of the run which began the triage.
    Triage {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issue: Option<String>,
        /// The key of the triaged bug. Earlier releases stored none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<Box<str>>,
    },
    /// The reproducer of a known issue.
    KnownIssue {
        name: String,
    },
    Probe {
        name: String,
    },
    /// A cell of a matrix, with the short name of its value on each axis.
    Cell {
        values: Vec<String>,
    },
    /// A round on a long-lived cluster, counted from 1.
    Round {
        number: u64,
    },
    /// A random plan, or any run of a campaign that has only one kind.
    #[default]
    Random,
    /// No run, but something that the search as a whole lacks.
    Missing,
}

impl Step {
    pub fn new(role: Role, target: &str) -> Self {
        Self { role, target: target.into() }
    }

    pub(crate) fn is_round(&self) -> bool {
        matches!(self.role, Role::Round { .. })
    }

    /// Returns true if it looks for any bug, and not for one that is known already.
    pub(crate) fn is_new_test(&self) -> bool {
        use Role::{Cell, Probe, Random, Round};
        self.needs_verdict()
            || matches!(self.role, Probe { .. } | Cell { .. } | Round { .. } | Random)
    }

    /// Returns true if no other run can make up for it, so that it gets a second try.
    pub(crate) fn needs_verdict(&self) -> bool {
        matches!(self.role, Role::StandardTest | Role::ClientTest { .. })
    }

    /// Names a step that [needs a verdict](Self::needs_verdict), without its target.
    pub(crate) fn name_in_sentence(&self) -> String {
        match &self.role {
            Role::ClientTest { name } => format!("test {name}"),
            _ => "standard test".into(),
        }
    }

    /// Returns the key of the bug whose triage it is part of.
    pub(crate) fn triaged_key(&self) -> Option<&str> {
        match &self.role {
            Role::Triage { key, .. } => key.as_deref(),
            _ => None,
        }
    }

    /// Returns the known bug or issue that it was started to show.
    pub(crate) fn reproduces(&self) -> Option<&str> {
        match &self.role {
            Role::Fix { bug: name } | Role::KnownIssue { name } => Some(name),
            Role::EarlierFailure { issue } | Role::Triage { issue, .. } => issue.as_deref(),
            _ => None,
        }
    }
}

impl From<Role> for Step {
    fn from(role: Role) -> Self {
        Self { role, target: String::new() }
    }
}

/// The group of a step's [`Role`], which also names its JUnit suite.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    #[default]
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
    pub(crate) const ALL: [Self; 8] = [
        Self::SelfTest,
        Self::DeclaredFix,
        Self::EarlierFailure,
        Self::KnownIssue,
        Self::Matrix,
        Self::Shard,
        Self::Situation,
        Self::NotTested,
    ];

    pub(super) fn of(role: &Role) -> Self {
        match role {
            Role::SelfTest => Self::SelfTest,
            Role::Fix { .. } => Self::DeclaredFix,
            Role::EarlierFailure { .. } | Role::Triage { .. } => Self::EarlierFailure,
            Role::KnownIssue { .. } => Self::KnownIssue,
            Role::Missing => Self::NotTested,
            Role::StandardTest
            | Role::ClientTest { .. }
            | Role::Probe { .. }
            | Role::Cell { .. }
            | Role::Round { .. }
            | Role::Random => Self::Matrix,
        }
    }

    /// Returns true if such a row is a run on the system under test, and so is in the ledger.
    pub(crate) fn is_run(self) -> bool {
        matches!(self, Self::DeclaredFix | Self::EarlierFailure | Self::KnownIssue | Self::Matrix)
    }

    /// Its name for people. `Display` gives that of its JUnit suite.
    pub fn word(self) -> String {
        if self == Self::Matrix { "new plan".into() } else { self.to_string() }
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
