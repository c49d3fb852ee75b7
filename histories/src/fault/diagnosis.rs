//! The diagnosis of a server's unexpected exit: the field `diagnosis` of `ended-by-itself`.
//!
//! The target makes it from the exit status and the server's log. It is recorded in the history so
//! that the verdict needs no log.

use serde::{Deserialize, Serialize};

/// The cause of an exit that no injected fault excuses.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ExitKind {
    /// A running server panicked, logged a fatal error or had a segmentation fault.
    Crash,
    /// A server did so while it was restarting on its own data.
    FailedRestart,
    /// TiKV's consistency check found replicas with different data.
    Divergence,
    /// The machine ran out of a resource, or the process was killed from outside.
    Machine,
    /// The evidence does not show that the server is at fault.
    #[default]
    #[serde(other)]
    Unexplained,
}

impl ExitKind {
    /// Returns true if the exit is a failure of the system under test.
    pub fn is_finding(self) -> bool {
        matches!(self, Self::Crash | Self::FailedRestart | Self::Divergence)
    }

    /// The event as a predicate whose subject is the process.
    pub fn predicate(self) -> &'static str {
        match self {
            Self::Crash => "crashed",
            Self::FailedRestart => "failed to restart",
            Self::Divergence => "found diverged replicas",
            Self::Machine | Self::Unexplained => "exited",
        }
    }
}

/// The cause of an exit, and the server's own record of it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ExitDiagnosis {
    /// The cause.
    pub kind: ExitKind,
    /// The message of the FATAL or panic record, without its backtrace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// The source location, `file:line`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The timestamp of the record, as the log has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub logged_at: Option<String>,
    /// The repair after which the server ran again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repair: Option<String>,
}

impl ExitDiagnosis {
    /// The message followed by its source location.
    pub fn quote(&self) -> Option<String> {
        let location = self.location.as_ref().map_or_default(|it| format!(" ({it})"));
        self.message.as_ref().map(|message| format!("{message}{location}"))
    }
}
