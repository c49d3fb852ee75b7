//! The signals that a process ignores, and the one that still asks it to end.
//!
//! `nohup` ignores SIGHUP, and a script ignores SIGINT in its background jobs. The tester installs no
//! handler for such a signal, so its subprocesses inherit the choice.

use nix::sys::signal::Signal;
use procfs::process::Process;

/// Returns true if a process ignores a signal.
pub fn is_ignored(pid: u32, signal: Signal) -> bool {
    // `/proc` may number the processes of another PID namespace.
    let process =
        if pid == std::process::id() { Process::myself() } else { Process::new(pid.cast_signed()) };
    let mask = process.and_then(|process| process.status()).map_or(0, |status| status.sigign);
    mask & (1 << (signal as u32 - 1)) != 0
}

/// Returns the signal that asks a process to end in order. A tester always listens for its own.
pub fn request_to_end(pid: u32) -> Signal {
    let mut choices = [Signal::SIGINT, Signal::SIGTERM, Signal::SIGUSR1].into_iter();
    choices.find(|it| !is_ignored(pid, *it)).unwrap_or(Signal::SIGUSR2)
}
