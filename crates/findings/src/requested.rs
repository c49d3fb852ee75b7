//! [`Requested`]: one thing that a run was asked to test, and its result.

use serde::{Deserialize, Serialize};

/// The kind of thing that was requested.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Topic {
    /// A kind of fault, as `--nemesis` names it.
    Fault,
    /// A kind of operation, as `--operations` names it.
    Operation,
    /// A read path, as `--read-paths` names it.
    ReadPath,
    /// A bound, named by its flag, such as `--failover-max`.
    Bound,
    /// A setting that selects what is tested.
    Setting,
}

/// How a request ended, the worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// A check found a failure that involves it.
    Failed,
    /// It never took effect, or could not have failed.
    NotTested,
    /// It took effect, and no failure involves it.
    Passed,
}

/// One request with its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Requested {
    /// Its kind.
    pub topic: Topic,
    /// Its name, which is unique within the topic.
    pub name: String,
    /// How it ended.
    pub result: Status,
    /// The measured figure, or the reason why it was not tested.
    pub detail: String,
}

impl Requested {
    /// A request with its result.
    pub fn new(
        topic: Topic,
        name: impl Into<String>,
        result: Status,
        detail: impl Into<String>,
    ) -> Self {
        Self { topic, name: name.into(), result, detail: detail.into() }
    }
}

impl Topic {
    /// Its name for people.
    pub fn name(self) -> &'static str {
        match self {
            Self::Fault => "fault",
            Self::Operation => "operation",
            Self::ReadPath => "read path",
            Self::Bound => "bound",
            Self::Setting => "setting",
        }
    }
}

impl Status {
    /// Its name for people.
    pub fn name(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::NotTested => "not tested",
            Self::Passed => "passed",
        }
    }
}
