//! The errors of this crate. The program gives each its exit code.

/// The reason why a run has no report, or does not end with its verdict.
#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    /// The history is valid, but the target was in trouble of its own.
    #[error("{0}")]
    TargetTrouble(String),
    /// A history was not judged.
    #[error(transparent)]
    Judge(#[from] judge::JudgeError),
    /// A file of a run cannot be written.
    #[error(transparent)]
    RunDirectory(#[from] run_directory::RunDirectoryError),
}
