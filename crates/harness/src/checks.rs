//! [`Checks`]: how much of a run directory the checks read.

use judge::{JudgeError, Judging, Listener, Verdict};
use run_directory::RunDirectory;

/// How a history that this process has recorded is checked.
///
/// A malformed history is then the tester's own bug. With either variant it gives a verdict with an
/// internal error, which keeps the failures that do not depend on the operations, such as crashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Checks {
    /// Also reads the servers' logs, which explain a failure.
    WithServerLogs {
        /// The most invalid keys that get a counterexample; `None` keeps the checker's default.
        counterexamples_max: Option<u32>,
    },
    /// Reads only the history, for one of many runs that will mostly be deleted.
    HistoryOnly,
}

impl Default for Checks {
    fn default() -> Self {
        Self::WithServerLogs { counterexamples_max: None }
    }
}

impl Checks {
    /// A run that is checked without its logs is reported later, so its listener sees nothing.
    pub(crate) fn run(
        self,
        directory: &RunDirectory,
        listener: &mut dyn Listener,
    ) -> Result<Verdict, JudgeError> {
        let mut judging = Judging::default();
        match self {
            Self::WithServerLogs { counterexamples_max } => {
                if let Some(max) = counterexamples_max {
                    judging.options.counterexamples_max = max;
                }
                judge::check_recorded_with(directory, &judging, listener)
            }
            Self::HistoryOnly => match judge::check_history(&directory.history(), &judging) {
                Err(JudgeError::MalformedHistory(_)) => judge::check_recorded(directory, &judging),
                checked => checked,
            },
        }
    }
}
