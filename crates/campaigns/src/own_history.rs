//! Checks a history that this process has recorded, without the servers' logs.

use judge::{JudgeError, Judging, Verdict};
use run_directory::RunDirectory;

/// A malformed history gives an internal error, and the failures that still stand.
pub(crate) fn assess(run: &RunDirectory) -> Result<Verdict, JudgeError> {
    match judge::check_history(&run.history(), &Judging::default()) {
        Err(JudgeError::MalformedHistory(_)) => judge::check_recorded(run, &Judging::default()),
        judged => judged,
    }
}
