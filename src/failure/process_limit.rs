//! Ends a command with one clear error when the machine allows no more processes or threads.
//!
//! Libraries react to that in three ways: they return an error, they panic, or, as tokio does,
//! they queue work for a thread that never comes. [`explain()`] covers the first, [`guard`] the
//! second, and [`watch`] the third.

use super::{Exit, Failure};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use procfs::process::Process;
use std::{
    panic::{self, AssertUnwindSafe},
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    thread,
    time::Duration,
};
use targets::process::signals::request_to_end;

/// Below this limit, a command is watched, and `EAGAIN` is attributed to the limit.
const WATCHED_BELOW: u64 = 10_000;
/// Below this limit, it is mentioned whenever the target fails.
const SUSPECT_BELOW: u64 = 1_025;
const PROBE_EVERY: Duration = Duration::from_millis(500);
/// The number of consecutive probes that must fail before the command is stopped.
const FAILED_PROBES_MIN: u32 = 6;
/// The time for healing, which may itself lack threads. It ends before a forced exit would.
const CLEAN_UP_WITHIN: Duration = Duration::from_secs(20);

/// True once a panic or the probes showed that the limit keeps the command from working.
static REACHED: AtomicBool = AtomicBool::new(false);
/// True for a command that may have something to undo, which [`watch`] ends in order.
static ENDS_IN_ORDER: AtomicBool = AtomicBool::new(false);

/// Runs a command, and turns its panic into a failure with a documented exit code.
pub fn guard(command: impl FnOnce() -> Result<Exit, Failure>) -> Result<Exit, Failure> {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        let message = panic.payload_as_str().unwrap_or_default();
        if is_refusal(message) && message.contains("thread") {
            REACHED.store(true, Relaxed);
            if !ENDS_IN_ORDER.load(Relaxed) {
                exit_without_unwinding();
            }
        } else if !REACHED.load(Relaxed) {
            print(panic);
        }
    }));
    match panic::catch_unwind(AssertUnwindSafe(command)) {
        // A wrong response is wrong on any machine.
        Ok(Ok(Exit::Invalid)) => Ok(Exit::Invalid),
        _ if REACHED.load(Relaxed) => Err(reached()),
        Ok(Ok(exit @ (Exit::Unknown | Exit::Stuck))) => {
            suspicion().inspect(|it| text::note(format_args!("note: {it}")));
            Ok(exit)
        }
        Ok(ended) => ended,
        Err(_) => Err(Failure::software("the tester panicked; please report the message above")),
    }
}

/// Under a low limit, stops the command once no thread can be started any more. `period` bounds the
/// watch, for a service that should outlast a later shortage.
pub fn watch(period: Option<Duration>, exit: fn(&Failure) -> !) -> Result<(), Failure> {
    ENDS_IN_ORDER.store(true, Relaxed);
    if !is_below(WATCHED_BELOW) {
        return Ok(());
    }
    let probe = move || {
        let (mut failed, mut watched) = (0, Duration::ZERO);
        while failed < FAILED_PROBES_MIN && !REACHED.load(Relaxed) {
            if period.is_some_and(|it| watched > it) {
                return;
            }
            thread::sleep(PROBE_EVERY);
            watched += PROBE_EVERY;
            let started = thread::Builder::new().spawn(|| {}).map(thread::JoinHandle::join);
            failed = if started.is_ok() { 0 } else { failed + 1 };
        }
        exit(&stop());
    };
    thread::Builder::new()
        .name("process-limit".into())
        .spawn(probe)
        .map(drop)
        .map_err(|_| reached())
}

/// Returns the failure to report instead of this one, if the limit is or may be its cause.
pub(super) fn explain(failure: &Failure) -> Option<Failure> {
    let says = |words: &str| failure.sentence.contains(words);
    if says(&reached().sentence) {
        None
    } else if REACHED.load(Relaxed) {
        Some(reached())
    } else if is_refusal(&failure.sentence) && is_below(WATCHED_BELOW) {
        Some(Failure::target_or_disk(format!("{failure}; {}", reached())))
    } else if failure.exit == Exit::TargetOrDisk {
        Some(Failure::target_or_disk(format!("{failure} ({})", suspicion()?)))
    } else {
        None
    }
}

/// Ends the command as two signals do, which heal the faults and give no verdict. Returns only if
/// the process outlasts them.
fn stop() -> Failure {
    REACHED.store(true, Relaxed);
    let caught = Process::myself().and_then(|it| it.status()).map_or(0, |it| it.sigcgt);
    let is_caught = |signal: &Signal| caught & (1 << (*signal as u32 - 1)) != 0;
    if let Some(signal) = Some(request_to_end(std::process::id())).filter(is_caught) {
        for wait in [PROBE_EVERY, CLEAN_UP_WITHIN] {
            let _ = kill(Pid::this(), signal);
            thread::sleep(wait);
        }
    }
    let sentence = format!("{}; then run `jepsen-tikv heal` to undo what is left", reached());
    Failure::target_or_disk(sentence)
}

/// Unwinding out of a half-built tokio runtime can block for ever.
#[expect(clippy::disallowed_methods, reason = "the program knows exit codes")]
fn exit_without_unwinding() -> ! {
    let code = reached().report();
    text::outlet::drain(|stalled| stalled > CLEAN_UP_WITHIN);
    std::process::exit(code.into())
}

fn reached() -> Failure {
    Failure::target_or_disk(match lowest_limit().filter(|it| it.0 < WATCHED_BELOW) {
        Some((limit, source)) => {
            format!("the limit of {limit} processes and threads is too low: raise {source}")
        }
        None => "cannot start a thread: raise the limit on processes (`ulimit -u`, the cgroup's \
                 pids.max) or on memory (`ulimit -v`)"
            .into(),
    })
}

/// Describes a limit that may be why a server failed, since not every server says so.
fn suspicion() -> Option<String> {
    let (limit, source) = lowest_limit().filter(|it| it.0 < SUSPECT_BELOW)?;
    Some(format!("the limit of {limit} processes and threads from {source} may be too low"))
}

/// Recognises `EAGAIN` in the words of the C library.
fn is_refusal(message: &str) -> bool {
    message.to_lowercase().contains("resource temporarily unavailable")
}

fn is_below(bound: u64) -> bool {
    lowest_limit().is_some_and(|(limit, _)| limit < bound)
}

/// Returns the lowest limit on this process, and where it is set.
fn lowest_limit() -> Option<(u64, &'static str)> {
    targets::servers::thread_limits::all().iter().map(|it| (it.max, it.name())).min()
}
