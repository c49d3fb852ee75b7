//! One process, named so that it cannot be confused with a later one of the same PID.
//!
//! In: a PID. Out: the process's identity ([`ProcessIdentity`]) and state ([`ProcessState`]), read
//! from `/proc`; signals, sent only to the intended process. Knows nothing of stores.

use nemesis::{ProcessState, polling::poll_until_blocking};
use nix::{
    errno::Errno,
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use procfs::process::{Process, all_processes};
use serde::{Deserialize, Serialize};
use std::{fmt, time::Duration};
use thiserror::Error;

/// The interval between two looks at a process that is to change its state.
const POLL: Duration = Duration::from_millis(1);
/// The words of a command line that name a process.
const COMMAND_WORDS_MAX: usize = 4;

/// The unique identity of a process: PIDs are reused, the pair of PID and start time within one
/// boot is not.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ProcessIdentity {
    /// The PID.
    pub pid: u32,
    /// The start time, in clock ticks since boot (field 22 of `/proc/PID/stat`).
    pub start_ticks: u64,
    /// The name of the command, for people.
    pub command: String,
    /// The program that it runs; `None` = it may not be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub executable: Option<String>,
}

/// The reason that a signal was not sent.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("{0}")]
pub struct SignalError(pub String);

impl ProcessIdentity {
    /// Identifies the process that has this PID now; `None` if there is none.
    pub fn of(pid: u32) -> Option<Self> {
        let process = open(pid)?;
        let stat = process.stat().ok()?;
        // Arguments that are not UTF-8 cannot be read.
        let words = process.cmdline().unwrap_or_else(|_| vec![stat.comm]);
        let command = words[..words.len().min(COMMAND_WORDS_MAX)].join(" ");
        Some(Self { pid, start_ticks: stat.starttime, command, executable: executable(&process) })
    }

    /// Identifies this process.
    pub fn own() -> Option<Self> {
        Self::of(std::process::id())
    }

    /// Reads the state of the process.
    pub fn state(&self) -> ProcessState {
        let Some(process) = open(self.pid) else { return ProcessState::Gone };
        let is_alive = process
            .stat()
            .is_ok_and(|stat| stat.starttime == self.start_ticks && !is_dead(stat.state));
        if !is_alive {
            return ProcessState::Gone;
        }
        let Ok(threads) = process.tasks() else { return ProcessState::Gone };
        // A thread that is gone by now does not run.
        let mut threads = threads.flatten().filter_map(|thread| thread.stat().ok());
        let is_paused = threads.all(|stat| matches!(stat.state, 'T' | 't') || is_dead(stat.state));
        if is_paused { ProcessState::Paused } else { ProcessState::Running }
    }

    /// The reason to believe that another process may have this PID and start time; `None` = there
    /// is none.
    pub fn doubt(&self) -> Option<String> {
        let meant = self.executable.as_ref()?;
        match open(self.pid).as_ref().and_then(executable) {
            Some(now) if now == *meant => None,
            Some(now) => Some(format!("it runs {now}, not {meant}")),
            None => Some(format!("its executable cannot be confirmed as {meant}")),
        }
    }

    /// The processes of the group that this process leads or led: as long as one is left, no other
    /// group has its number. Empty if the PID was reused.
    pub fn group(&self) -> Vec<Self> {
        let leader = Self::of(self.pid);
        if leader.is_some_and(|leader| leader.start_ticks != self.start_ticks) {
            return Vec::new();
        }
        let processes = all_processes().into_iter().flatten().flatten();
        let stats = processes.filter_map(|process| process.stat().ok());
        let members = stats.filter(|stat| stat.pgrp == self.pid.cast_signed());
        members.filter_map(|stat| Self::of(stat.pid.cast_unsigned())).collect()
    }

    /// The user id of the process's owner; `None` = the process is gone.
    pub(crate) fn owner(&self) -> Option<u32> {
        Some(open(self.pid)?.status().ok()?.euid)
    }

    /// Sends a signal if the PID still belongs to this process. Returns true if it did.
    pub fn signal(&self, signal: Signal) -> Result<bool, SignalError> {
        if self.state() == ProcessState::Gone {
            return Ok(false);
        }
        match kill(Pid::from_raw(self.pid.cast_signed()), signal) {
            Ok(()) => Ok(true),
            Err(Errno::ESRCH) => Ok(false),
            Err(error) => Err(SignalError(error.to_string())),
        }
    }

    /// Waits until `wanted` accepts the process's state, at most for `patience`. Returns the state
    /// at the end.
    pub fn await_state(
        &self,
        wanted: impl Fn(ProcessState) -> bool,
        patience: Duration,
    ) -> ProcessState {
        let look = || {
            let state = self.state();
            if wanted(state) { Ok(state) } else { Err(state) }
        };
        let (Ok(state) | Err(state)) = poll_until_blocking(patience, POLL, look);
        state
    }
}

fn open(pid: u32) -> Option<Process> {
    Process::new(pid.cast_signed()).ok()
}

fn is_dead(state: char) -> bool {
    matches!(state, 'Z' | 'X' | 'x')
}

impl fmt::Display for ProcessIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "process {} ({})", self.pid, self.command)
    }
}

/// The program that a process runs, even if its file was replaced since.
fn executable(process: &Process) -> Option<String> {
    let path = process.exe().ok()?.to_string_lossy().into_owned();
    Some(path.strip_suffix(" (deleted)").map_or(path.clone(), str::to_owned))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_process_runs_and_is_itself() {
        let own = ProcessIdentity::own().expect("we are");
        assert_eq!(own.state(), ProcessState::Running);
        assert_eq!(ProcessIdentity::of(own.pid).as_ref(), Some(&own));
    }

    #[test]
    fn a_process_of_another_start_time_is_not_signalled() {
        let mut child = std::process::Command::new("sleep").arg("60").spawn().expect("a child");
        let real = ProcessIdentity::of(child.id()).expect("it runs");
        let other = ProcessIdentity { start_ticks: real.start_ticks + 1, ..real.clone() };
        assert_eq!(other.state(), ProcessState::Gone);
        assert_eq!(other.signal(Signal::SIGKILL), Ok(false));
        assert_eq!(real.state(), ProcessState::Running);
        child.kill().expect("killed");
        let dead = real.await_state(|state| state == ProcessState::Gone, Duration::from_secs(10));
        assert_eq!(dead, ProcessState::Gone, "dead, though not reaped");
        child.wait().expect("reaped");
    }

    #[test]
    fn a_group_is_found_after_its_leader_has_ended() {
        use std::os::unix::process::CommandExt as _;
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", "sleep 60 & kill -9 $$"]).process_group(0);
        let mut shell = shell.spawn().expect("a shell");
        let leader = ProcessIdentity::of(shell.id()).expect("it is not reaped");
        shell.wait().expect("it ended");
        let group = leader.group();
        assert_eq!(group.len(), 1, "{group:?}");
        let other = ProcessIdentity { pid: group[0].pid, ..leader.clone() };
        assert_eq!(other.group(), [], "the PID is another's");
        assert_eq!(group[0].signal(Signal::SIGKILL), Ok(true));
    }

    #[test]
    fn a_process_of_another_program_is_doubted() {
        let own = ProcessIdentity::own().expect("we are");
        assert_eq!(own.doubt(), None);
        assert_eq!(own.owner(), Some(nix::unistd::geteuid().as_raw()));
        let other = ProcessIdentity { executable: Some("/bin/other".into()), ..own };
        assert!(other.doubt().expect("doubted").contains("not /bin/other"));
    }
}
