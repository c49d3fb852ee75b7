//! Commands that start the tester. Each waits for its test's admission, and keeps the test's undo
//! records apart from those of the user and of other tests.

use super::admission::admit;
use std::{
    ffi::OsStr,
    process::{Command, Stdio},
};
use tempfile::TempDir;

/// The built binary, for scripts and arguments. [`tester`] starts it.
pub const BINARY: &str = env!("CARGO_BIN_EXE_jepsen-tikv");

thread_local! {
    static STATE: TempDir = tempfile::tempdir().expect("a directory");
}

/// Returns a command of the built binary.
pub fn tester() -> Command {
    wrapper(BINARY)
}

/// Returns a command of a program that goes on to start the built binary, such as a shell.
pub fn wrapper(program: impl AsRef<OsStr>) -> Command {
    admit();
    let mut command = Command::new(program);
    STATE.with(|state| command.env("XDG_STATE_HOME", state.path()).stdin(Stdio::null()));
    command
}
