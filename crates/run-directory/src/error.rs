//! The errors of this crate. The program gives each its exit code.

use std::{io, path::PathBuf};

/// The reason why a file or folder of a run was not written.
#[derive(Debug, thiserror::Error)]
pub enum RunDirectoryError {
    /// No run directory can be made in this folder.
    #[error("cannot create a run directory in {0}: {1}; pass a writable directory with --runs-dir")]
    Create(PathBuf, #[source] io::Error),
    /// The link `latest` in this folder cannot be set.
    #[error("cannot point {0}/latest at the run: {1}; pass a writable directory with --runs-dir")]
    Latest(PathBuf, #[source] io::Error),
    /// A file cannot be written.
    #[error("cannot write {0}: {1}; free up space, or choose another location")]
    Write(PathBuf, #[source] io::Error),
    /// An output would replace an input of its command.
    #[error("{0} is an input of this command, so it is not replaced: choose another output")]
    OutputIsInput(PathBuf),
    /// An output of this kind would replace something else.
    #[error(
        "{0} exists and is not {1} of jepsen-tikv, so it is not replaced: move it away, or choose another output"
    )]
    OutputIsForeign(PathBuf, &'static str),
    /// An archive cannot be written.
    #[error("cannot write {0}: {1}")]
    Archive(PathBuf, #[source] io::Error),
    /// A value of our own does not convert to or from JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
}
