//! The ends of commands that a night tells apart.
//!
//! A night starts this program again, reads the exit codes, and writes them into its files. The
//! numbers belong to the program, which hands them in as [`ExitCodes`].

use judge::RunVerdict;

/// The end of a command that has reported its result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommandEnd {
    /// The command came to a verdict.
    Judged(RunVerdict),
    /// A run has no verdict because of the target or a disk.
    TargetFailed,
    /// A run was refused for what its settings ask of a cluster.
    Refused,
    /// A run has no verdict because of the tester.
    TesterFailed,
}

/// The program's exit code for each end.
#[derive(Debug, Clone, Copy)]
pub struct ExitCodes(pub fn(CommandEnd) -> u8);

impl ExitCodes {
    /// Returns the exit code of an end.
    pub(crate) fn of(self, end: CommandEnd) -> u8 {
        self.0(end)
    }

    /// Returns true if a process's exit code stands for this end; `None` = ended by a signal.
    pub(crate) fn means(self, code: Option<i32>, end: CommandEnd) -> bool {
        code == Some(self.of(end).into())
    }
}

#[cfg(test)]
impl ExitCodes {
    /// The codes in the rows of tests.
    pub(crate) const EXAMPLE: Self = Self(|end| match end {
        CommandEnd::Judged(RunVerdict::Valid) => 0,
        CommandEnd::Judged(RunVerdict::Invalid) => 1,
        CommandEnd::Judged(RunVerdict::Unknown) => 2,
        CommandEnd::Judged(RunVerdict::Stuck) => 3,
        CommandEnd::Refused => 64,
        CommandEnd::TesterFailed => 70,
        CommandEnd::TargetFailed => 74,
    });
}
