//! Stops some threads of a process with ptrace(2), while the others run.
//!
//! - Each stop has a thread of its own as its tracer. The kernel releases the threads when their
//!   tracer exits, so none stays stopped if the tester is killed.
//! - The main thread is never traced, so a wait for the process takes none of the tracer's events.
//! - A pause of the whole process is independent: a released thread rejoins it, and SIGCONT releases
//!   no thread.

use nemesis::ProcessIdentity;
use nix::{
    errno::Errno,
    sys::{
        ptrace,
        wait::{WaitPidFlag, WaitStatus, waitpid},
    },
    unistd::Pid,
};
use std::{
    collections::BTreeMap,
    fs, io,
    sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

/// The time between two looks at threads that still run, and at stopped ones. A killed process
/// cannot be reaped before its tracer has seen the threads exit.
const STOPPING_POLL: Duration = Duration::from_millis(1);
const STOPPED_POLL: Duration = Duration::from_millis(50);

/// Threads that are stopped until this is released or dropped.
#[derive(Debug)]
pub(crate) struct StoppedThreads {
    end: Sender<()>,
    tracer: JoinHandle<Option<Duration>>,
}

/// Returns the name and id of each thread but the main one, in order.
pub(crate) fn threads_of(process: &ProcessIdentity) -> Vec<(String, Pid)> {
    let entries = fs::read_dir(format!("/proc/{}/task", process.pid)).into_iter().flatten();
    let thread = |entry: fs::DirEntry| {
        let id = entry.file_name().to_str()?.parse::<u32>().ok().filter(|it| *it != process.pid)?;
        let name = fs::read_to_string(entry.path().join("comm")).ok()?;
        Some((name.trim_end().to_owned(), Pid::from_raw(id.cast_signed())))
    };
    let mut all: Vec<_> = entries.flatten().filter_map(thread).collect();
    all.sort();
    let now = ProcessIdentity::of(process.pid).filter(|_| process.host.is_none());
    if now.is_some_and(|it| it.start_ticks == process.start_ticks) { all } else { Vec::new() }
}

impl StoppedThreads {
    /// Interrupts the threads. One that is waiting for the disk stops when that is done.
    pub fn stop(threads: Vec<Pid>) -> io::Result<Self> {
        let ((end, ended), (report, reported)) = (channel(), channel());
        let tracer = thread::Builder::new().name("tracer".into()).spawn(move || {
            let seize = |it: &Pid| match ptrace::seize(*it, ptrace::Options::empty()) {
                Ok(()) => ptrace::interrupt(*it),
                Err(error) => Err(error),
            };
            let seized = threads.iter().try_for_each(seize);
            let _ = report.send(seized);
            seized.ok().and_then(|()| hold(&threads, &ended))
        })?;
        reported.recv().unwrap_or(Err(Errno::ESRCH))?;
        Ok(Self { end, tracer })
    }

    /// Lets them run again. Returns the time for which all were seen to be stopped, if they were.
    pub fn release(self) -> Option<Duration> {
        drop(self.end);
        self.tracer.join().ok()?
    }
}

fn hold(threads: &[Pid], ended: &Receiver<()>) -> Option<Duration> {
    let mut stopped: BTreeMap<Pid, bool> = threads.iter().map(|it| (*it, false)).collect();
    let mut since = None;
    loop {
        stopped.retain(|thread, is_stopped| {
            match waitpid(*thread, Some(WaitPidFlag::__WALL | WaitPidFlag::WNOHANG)) {
                Ok(WaitStatus::StillAlive) => {}
                Ok(WaitStatus::PtraceEvent(..)) => *is_stopped = true,
                // It was about to take a signal, which must not be lost or delayed.
                Ok(WaitStatus::Stopped(_, signal)) => {
                    let _ = (ptrace::cont(*thread, signal), ptrace::interrupt(*thread));
                }
                _ => return false,
            }
            true
        });
        if stopped.is_empty() {
            break;
        }
        since = since.or_else(|| stopped.values().all(|it| *it).then(Instant::now));
        let poll = if since.is_some() { STOPPED_POLL } else { STOPPING_POLL };
        if ended.recv_timeout(poll) != Err(RecvTimeoutError::Timeout) {
            break;
        }
    }
    for thread in stopped.into_keys() {
        // The tracer's exit releases a thread that has not stopped yet.
        let _ = ptrace::detach(thread, None);
    }
    since.map(|it| it.elapsed())
}
