//! Checks that processes can be paused and resumed here, and that their state is visible: every
//! fault of the nemesis needs it.
//!
//! In: an idle process of our own (`cat`, waiting for input). Out: findings. The process ends with
//! the examination.

use crate::commands::preflight::check_list::CheckResult::{self, Bad, Good, Limits};
use nemesis::ProcessState;
use nix::sys::signal::Signal;
use std::{
    process::{Child, Command, Stdio},
    time::Duration,
};
use targets::process::ProcessIdentity;

/// The time until a signal's effect must be visible.
const PATIENCE: Duration = Duration::from_secs(10);

/// Examines pausing and resuming.
pub fn look() -> Vec<(&'static str, CheckResult)> {
    vec![("signals", signals()), ("others' processes", others())]
}

fn signals() -> CheckResult {
    let mut child = match Command::new("cat").stdin(Stdio::piped()).stdout(Stdio::null()).spawn() {
        Ok(child) => child,
        Err(error) => return Limits(format!("not tried: cat cannot be started: {error}")),
    };
    let tried = pause_and_resume(&child);
    // Without input `cat` ends by itself; the kill also ends a paused one.
    let _ = child.kill();
    let _ = child.wait();
    match tried {
        Ok(()) => Good("a child process was paused and resumed, and /proc showed it".into()),
        Err(reason) => Bad(reason),
    }
}

fn pause_and_resume(child: &Child) -> Result<(), String> {
    let process = ProcessIdentity::of(child.id())
        .ok_or("/proc does not show our own processes: is it mounted?")?;
    for (signal, state) in
        [(Signal::SIGSTOP, ProcessState::Paused), (Signal::SIGCONT, ProcessState::Running)]
    {
        let sent = process.signal(signal).map_err(|error| format!("{signal} failed: {error}"))?;
        let seen = process.await_state(|it| it == state, PATIENCE);
        if !sent || seen != state {
            return Err(format!(
                "after {signal} the process is {}, not {}",
                seen.name(),
                state.name()
            ));
        }
    }
    Ok(())
}

/// Examines processes of other users, which matter only for clusters that already run.
fn others() -> CheckResult {
    if nix::unistd::geteuid().is_root() {
        Good("root: --target attach can pause stores of any user on this machine".into())
    } else {
        Limits("not root: --target attach can pause only stores that run as this user, or as the --ssh user".into(),
        )
    }
}
