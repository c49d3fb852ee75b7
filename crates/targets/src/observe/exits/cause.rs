//! Decides who is responsible for a server's exit: an injected fault, the machine or the server.
//!
//! In: the evidence. Out: the kind of exit, or nothing if a fault excuses it. Pure. The server is
//! blamed only on positive evidence, and only if neither a fault nor the machine explains it.

use histories::fault::ExitKind;
use nix::sys::signal::Signal;
use std::time::Duration;

/// The time after an injected error in which any exit is attributed to it. TiKV resolves a
/// backtrace before it logs a panic, which takes seconds, and other threads panic meanwhile.
const AFTERMATH: Duration = Duration::from_secs(30);

/// Messages of errors that faults inject, in lower case.
const INJECTED: [&str; 7] = [
    "input/output error",
    "io error",
    "no space left",
    "background error",
    "corrupt",
    "checksum",
    "cannot allocate memory",
];
/// Messages of a machine that lacks memory, ports, descriptors, threads or a working disk.
const MACHINE: [&str; 23] = [
    "already in use",
    "another instance",
    "failed to bind",
    "bindfail",
    "cannot assign requested address",
    "out of memory",
    "cannot allocate memory",
    "memory allocation of",
    "bad_alloc",
    "too many open files",
    "open file descriptors",
    "resource temporarily unavailable",
    // Go could not start a thread.
    "newosproc",
    "no space left",
    "quota exceeded",
    "file too large",
    "input/output error",
    // raft-engine reports EIO and ENOSPC without the system's message.
    "kind: uncategorized",
    "storagefull",
    "nospace",
    "read-only file system",
    "permission denied",
    "transport endpoint is not connected",
];
/// Messages of a server that gave up waiting for a peer or its disk. A concurrent fault or a busy
/// machine can cause that.
const GAVE_UP: [&str; 11] = [
    "timeout",
    "timed out",
    "deadline",
    "unavailable",
    "connection refused",
    "rpcfailure",
    "failed to respond",
    "errcancelstartetcd",
    "without pd",
    "pd does not answer",
    "fail-fast",
];

/// The circumstances of an exit.
#[derive(Debug, Clone, Copy, Default)]
pub struct Circumstances {
    /// The signal that terminated the process, unless the tester sent it.
    pub signal: Option<Signal>,
    /// True if the process exited before it served.
    pub at_start: bool,
    /// The time since this incarnation last met an injected error, if it met one.
    pub since_injected_error: Option<Duration>,
}

/// Classifies an exit by the message of its record; `None` if an injected fault excuses it.
pub(super) fn of(message: Option<&str>, circumstances: Circumstances) -> Option<ExitKind> {
    let Circumstances { signal, at_start, since_injected_error } = circumstances;
    let text = message.unwrap_or_default().to_lowercase();
    let mentions = |parts: &[&str]| parts.iter().any(|part| text.contains(part));
    // No fault may make a replica apply different data.
    if text.contains(" hash at ") && text.contains(" not correct") {
        return Some(ExitKind::Divergence);
    }
    if since_injected_error.is_some_and(|since| since < AFTERMATH || mentions(&INJECTED)) {
        return None;
    }
    // SIGABRT without a message may come from outside, and SIGBUS from the real disk.
    let trapped = matches!(signal, Some(Signal::SIGSEGV | Signal::SIGILL | Signal::SIGFPE));
    Some(match message {
        None if signal == Some(Signal::SIGKILL) => ExitKind::Machine,
        None if !trapped => ExitKind::Unexplained,
        _ if mentions(&MACHINE) => ExitKind::Machine,
        _ if mentions(&GAVE_UP) => ExitKind::Unexplained,
        // The user set `return` at a failpoint that has no value to return.
        _ if text.contains("return is not supported for the fail point") => ExitKind::Unexplained,
        // A store was restarted in the moment in which its decommissioning finished.
        _ if at_start && mentions(&["storetombstone", "store is tombstone"]) => {
            ExitKind::Unexplained
        }
        _ if at_start => ExitKind::FailedRestart,
        _ => ExitKind::Crash,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use ExitKind::{Crash, Divergence, FailedRestart, Machine, Unexplained};

    #[test]
    fn the_server_is_blamed_only_if_nothing_else_explains_its_exit() {
        let plain = Circumstances::default();
        let starting = Circumstances { at_start: true, ..plain };
        let signalled = |signal| Circumstances { signal: Some(signal), ..plain };
        let after = |seconds| Circumstances {
            since_injected_error: Some(Duration::from_secs(seconds)),
            ..plain
        };
        for (message, circumstances, kind) in [
            (Some("index out of range"), plain, Some(Crash)),
            (Some("index out of range"), after(8), None),
            (Some("index out of range"), after(100), Some(Crash)),
            (Some("Input/output error"), after(100), None),
            (Some("Input/output error"), plain, Some(Machine)),
            (Some("[region 6] 7 hash at 533 not correct"), after(1), Some(Divergence)),
            (Some("IO Error: Custom { kind: Uncategorized }"), plain, Some(Machine)),
            (Some("fatal error: newosproc"), starting, Some(Machine)),
            (Some("manifest corrupted"), starting, Some(FailedRestart)),
            (Some("bind: address already in use"), starting, Some(Machine)),
            (Some("context deadline exceeded"), starting, Some(Unexplained)),
            (None, starting, Some(Unexplained)),
            (None, signalled(Signal::SIGKILL), Some(Machine)),
            (None, signalled(Signal::SIGABRT), Some(Unexplained)),
            (None, signalled(Signal::SIGSEGV), Some(Crash)),
        ] {
            assert_eq!(of(message, circumstances), kind, "{message:?} {circumstances:?}");
        }
    }
}
