//! The endings of the program: each kind has its own exit code, and every failure is one sentence.
//!
//! In: an error from anywhere. Out: the code for the shell and the sentence for stderr. The table
//! in `--help` is made from this list, so that it cannot disagree.

mod of_libraries;
pub mod process_limit;

use judge::JudgeError;
use plan::options::Untested;
use run_directory::{RunDirectory, shown};
use std::fmt;

/// Every way the program can end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    /// Every history judged was valid, and the run tested something.
    Valid,
    /// A promise was broken.
    Invalid,
    /// The result could not be decided: a budget was exceeded, or the run tested nothing.
    Unknown,
    /// No answer was wrong, but a server crashed or the cluster did not serve again.
    Stuck,
    /// The command line is wrong.
    Usage,
    /// A history is malformed: it is refused, not judged.
    Malformed,
    /// A given file cannot be read.
    NoInput,
    /// The tester itself failed.
    Software,
    /// The target or a disk failed.
    TargetOrDisk,
    /// Interrupted by a second Ctrl-C or SIGTERM, or by the first before clients and faults began
    /// or while the history is judged: there is no verdict.
    Interrupted,
}

impl Exit {
    /// The exit for an input file that was not read. One that exceeds its limit is malformed.
    pub(crate) fn of_unread(error: &std::io::Error) -> Self {
        if error.kind() == std::io::ErrorKind::FileTooLarge {
            Self::Malformed
        } else {
            Self::NoInput
        }
    }

    /// Every ending, in the order of the table.
    pub(crate) const ALL: [Self; 10] = [
        Self::Valid,
        Self::Invalid,
        Self::Unknown,
        Self::Stuck,
        Self::Usage,
        Self::Malformed,
        Self::NoInput,
        Self::Software,
        Self::TargetOrDisk,
        Self::Interrupted,
    ];

    /// The process's exit code; from 64 on those of `sysexits.h`.
    pub fn code(self) -> u8 {
        match self {
            Self::Valid => 0,
            Self::Invalid => 1,
            Self::Unknown => 2,
            Self::Stuck => 3,
            Self::Usage => 64,
            Self::Malformed => 65,
            Self::NoInput => 66,
            Self::Software => 70,
            Self::TargetOrDisk => 74,
            Self::Interrupted => 130,
        }
    }

    fn description(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Invalid => "invalid: a guarantee was violated",
            Self::Unknown => "unknown: the run tested too little for a verdict",
            Self::Stuck => "crashed or stuck: a server crashed, or the cluster did not recover",
            Self::Usage => "usage error",
            Self::Malformed => "malformed history, plan or fuzz profile",
            Self::NoInput => "an input file cannot be read",
            Self::Software => "internal error in the tester",
            Self::TargetOrDisk => "target or disk error",
            Self::Interrupted => {
                "interrupted twice, or once before there was a verdict: faults healed"
            }
        }
    }

    /// The table of codes for `--help`.
    pub(crate) fn table() -> String {
        let rows =
            Self::ALL.iter().map(|exit| format!("{:5}  {}", exit.code(), exit.description()));
        format!("Exit codes:\n{}", rows.collect::<Vec<_>>().join("\n"))
    }
}

/// A failure that ends the program: its kind, and a sentence that says what to do.
#[derive(Debug)]
pub struct Failure {
    /// The ending of the program.
    pub exit: Exit,
    /// The whole sentence.
    pub sentence: String,
    /// True if the sentence has several lines, as from the command line's parser; otherwise it is
    /// printed as one line, even if it contains line breaks.
    pub has_lines: bool,
}

impl Failure {
    /// A failure of a kind, with its sentence.
    pub fn new(exit: Exit, sentence: impl fmt::Display) -> Self {
        Self { exit, sentence: sentence.to_string(), has_lines: false }
    }

    /// A failure because the command line is wrong.
    pub(crate) fn usage(sentence: impl fmt::Display) -> Self {
        Self::new(Exit::Usage, sentence)
    }

    /// A failure of the target or a disk.
    pub(crate) fn target_or_disk(sentence: impl fmt::Display) -> Self {
        Self::new(Exit::TargetOrDisk, sentence)
    }

    /// A failure of the tester itself.
    pub(crate) fn software(sentence: impl fmt::Display) -> Self {
        Self::new(Exit::Software, sentence)
    }

    /// Returns the failure of a run, or its cause: a removed run directory or a full disk.
    pub(crate) fn explained(self, run: &RunDirectory) -> Self {
        let may_be_of_a_file = matches!(self.exit, Exit::TargetOrDisk | Exit::NoInput);
        if may_be_of_a_file && !run.path().is_dir() {
            return JudgeError::HistoryLost(run.history()).into();
        }
        if self.exit != Exit::TargetOrDisk {
            return self;
        }
        let is_full = nix::sys::statvfs::statvfs(run.path()).is_ok_and(|disk| {
            disk.blocks_available() == 0 || disk.files_available() == 0 && disk.files() > 0
        });
        if is_full {
            let sentence = format!("{self}; the disk under {} is full: free up space", shown(run));
            return Self::target_or_disk(sentence);
        }
        self
    }

    /// Prints the sentence, and returns the exit code.
    pub fn report(&self) -> u8 {
        let explained = process_limit::explain(self);
        let failure = explained.as_ref().unwrap_or(self);
        // It may quote an address that was typed in the wrong place, or a mirror of tiup.
        let sentence = plan::config::without_credentials(&failure.sentence);
        if failure.has_lines {
            text::failure_in_lines(&sentence);
        } else {
            text::failure(sentence);
        }
        failure.exit.code()
    }
}

impl From<Untested> for Failure {
    fn from(untested: Untested) -> Self {
        Self::usage(untested)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.sentence)
    }
}

impl std::error::Error for Failure {}

/// Returns the ending of a command that a library carried out.
pub fn ending(result: Result<impl Into<Exit>, impl Into<Failure>>) -> Result<Exit, Failure> {
    result.map(Into::into).map_err(Into::into)
}

#[cfg(test)]
mod tests {
    use super::Exit;

    #[test]
    fn every_end_has_its_own_code() {
        let mut codes: Vec<u8> = Exit::ALL.iter().map(|exit| exit.code()).collect();
        codes.sort_unstable();
        codes.dedup();
        assert_eq!(codes.len(), Exit::ALL.len());
    }
}
