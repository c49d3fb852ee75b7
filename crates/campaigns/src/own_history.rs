//! Checks a history that this process has recorded, without the servers' logs.

use judge::{Assessment, JudgeError, Judging};
use run_directory::RunDirectory;

/// A malformed history gives an internal error, and the failures that still stand.
pub(crate) fn assess(run: &RunDirectory) -> Result<Assessment, JudgeError> {
    match judge::assess_file(&run.history(), &Judging::default()) {
        Err(JudgeError::MalformedHistory(_)) => judge::assess_recorded(run, &Judging::default()),
        judged => judged,
    }
}
