//! Commands that start the tester. Each waits for its test's admission, and keeps the test's undo
//! records apart from those of the user and of other tests.

use super::admission::admit;
use nix::sys::signal::Signal::{SIGHUP, SIGINT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU};
use std::{
    ffi::OsStr,
    process::{Command, Stdio},
    sync::Arc,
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
    // Tests may run under `nohup` or in the background. A child inherits "ignore", but no handler.
    for signal in [SIGHUP, SIGINT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU] {
        if targets::process::signals::is_ignored(std::process::id(), signal) {
            signal_hook::flag::register(signal as i32, Arc::default()).expect("a handler");
        }
    }
    let mut command = Command::new(program);
    // On any machine, a search then has one job unless its test asks for more.
    command.env("JEPSEN_JOB_CORES", "2");
    STATE.with(|state| command.env("XDG_STATE_HOME", state.path()).stdin(Stdio::null()));
    command
}
