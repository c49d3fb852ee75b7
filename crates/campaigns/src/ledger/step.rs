//! [`Step`]: what a run is to its search. Labels only name runs; all decisions read this.

use serde::{Deserialize, Serialize};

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
    /// A plan that failed before. `issue` is the known issue that it was then run to show.
    EarlierFailure {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issue: Option<String>,
    },
    /// An attempt of a triage that failed. `issue` is that of the run which began the triage.
    Triage {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issue: Option<String>,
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

    pub fn is_round(&self) -> bool {
        matches!(self.role, Role::Round { .. })
    }

    /// Returns true if it looks for any bug, and not for one that is known already.
    pub fn is_new_test(&self) -> bool {
        use Role::{Cell, Probe, Random, Round, StandardTest};
        matches!(self.role, StandardTest | Probe { .. } | Cell { .. } | Round { .. } | Random)
    }

    /// Returns the known bug or issue that it was started to show.
    pub fn reproduces(&self) -> Option<&str> {
        match &self.role {
            Role::Fix { bug: name } | Role::KnownIssue { name } => Some(name),
            Role::EarlierFailure { issue } | Role::Triage { issue } => issue.as_deref(),
            _ => None,
        }
    }
}

impl From<Role> for Step {
    fn from(role: Role) -> Self {
        Self { role, target: String::new() }
    }
}
