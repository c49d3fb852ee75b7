//! Stops some threads of a process with ptrace(2), while the others run.
//!
//! - Each stop has a thread of its own as its tracer. The kernel releases the threads when their
//!   tracer exits, so none stays stopped if the tester is killed.
//! - The main thread is never traced, so a wait for the process takes none of the tracer's events.
//! - A pause of the whole process is independent: a released thread rejoins it, and SIGCONT releases
//!   no thread.
//! - A stop can be put off until a system call. The threads then run from call to call.

use crate::process::ProcessIdentity;
use nix::{
    errno::Errno,
    sys::{
        ptrace::{self, Options},
        signal::Signal,
        wait::{WaitPidFlag, WaitStatus, waitpid},
    },
    unistd::Pid,
};
use procfs::process::{Process, Task};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

/// The time between two looks at threads that still run, and at stopped ones. A killed process
/// cannot be reaped before its tracer has seen the threads exit.
const STOPPING_POLL: Duration = Duration::from_millis(1);
const STOPPED_POLL: Duration = Duration::from_millis(50);
/// The time between two looks at threads that may sleep for seconds before their next system call.
const SLEEPING_POLL: Duration = Duration::from_millis(4);

/// Threads that are stopped until this is released or dropped.
#[derive(Debug)]
pub(crate) struct StoppedThreads {
    /// Those that were running or runnable just before they were interrupted.
    awake: Vec<Pid>,
    end: Sender<()>,
    tracer: JoinHandle<Option<Duration>>,
}

/// Returns the name and id of each thread but the main one, in order.
pub(crate) fn threads_of(process: &ProcessIdentity) -> Vec<(String, Pid)> {
    let tasks = Process::new(process.pid.cast_signed()).and_then(|process| process.tasks());
    let further = tasks.into_iter().flatten().flatten().filter(|task| task.tid != task.pid);
    let named =
        |task: Task| Some((task.stat().ok()?.comm.trim_end().to_owned(), Pid::from_raw(task.tid)));
    let mut all: Vec<_> = further.filter_map(named).collect();
    all.sort();
    let now = ProcessIdentity::of(process.pid);
    if now.is_some_and(|it| it.start_ticks == process.start_ticks) { all } else { Vec::new() }
}

impl StoppedThreads {
    /// Interrupts the threads. One that is waiting for the disk stops when that is done.
    pub fn stop(threads: Vec<Pid>) -> io::Result<Self> {
        Self::stop_after(threads, 0)
    }

    /// Stops the threads once they have taken this many steps between them. A step is the entry
    /// into a system call, or the return from one.
    pub fn stop_after(mut threads: Vec<Pid>, steps: u32) -> io::Result<Self> {
        let ((end, ended), (report, reported)) = (channel(), channel());
        let tracer = thread::Builder::new().name("tracer".into()).spawn(move || {
            let seized = seize(&mut threads);
            let has_failed = seized.is_err();
            let _ = report.send(seized);
            if has_failed {
                return None;
            }
            let first = if steps > 0 { Some(await_step(&threads, steps, &ended)?) } else { None };
            hold(&threads, first, &ended)
        })?;
        let awake = reported.recv().unwrap_or(Err(Errno::ESRCH))?;
        Ok(Self { awake, end, tracer })
    }

    /// Returns true if a thread that was awake has stopped in its own code, as far as the kernel
    /// tells. On Arm it shows no system call for any stopped thread, so that alone would not do.
    pub fn interrupts_work(&self) -> bool {
        self.awake.iter().any(|thread| is_outside_system_calls(*thread))
    }

    /// Stops a thread for a moment. The error says what may prevent that.
    pub fn try_on(thread: Pid) -> Result<(), String> {
        let denied = |error| {
            format!(
                "ptrace failed: {error}; check kernel.yama.ptrace_scope (at most 1), the \
                 container's seccomp profile, and that no debugger is attached"
            )
        };
        Self::stop(vec![thread]).map_err(denied)?.release();
        Ok(())
    }

    /// Lets them run again. Returns the time for which all were seen to be stopped, if they were.
    pub fn release(self) -> Option<Duration> {
        drop(self.end);
        self.tracer.join().ok()?
    }
}

/// The kernel then shows the number -1 and no arguments, a form that `procfs` rejects.
fn is_outside_system_calls(thread: Pid) -> bool {
    let call = fs::read_to_string(format!("/proc/{thread}/task/{thread}/syscall"));
    call.is_ok_and(|call| call.starts_with('-'))
}

fn is_awake(thread: Pid) -> bool {
    let task =
        Process::new(thread.as_raw()).and_then(|process| process.task_from_tid(thread.as_raw()));
    task.and_then(|task| task.stat()).is_ok_and(|stat| stat.state == 'R')
}

/// Interrupts the threads, and returns those that were awake. Forgets those that have exited, as the
/// idle threads of some pools do.
fn seize(threads: &mut Vec<Pid>) -> nix::Result<Vec<Pid>> {
    let mut awake = Vec::new();
    for thread in std::mem::take(threads) {
        // Without this option, a tracer's exit could leave a thread with a fatal SIGTRAP.
        let interrupted = ptrace::seize(thread, Options::PTRACE_O_TRACESYSGOOD).and_then(|()| {
            awake.extend(is_awake(thread).then_some(thread));
            ptrace::interrupt(thread)
        });
        match interrupted {
            Ok(()) => threads.push(thread),
            Err(Errno::ESRCH) => {}
            Err(error) => return Err(error),
        }
    }
    if threads.is_empty() { Err(Errno::ESRCH) } else { Ok(awake) }
}

fn next_event(thread: Pid) -> nix::Result<WaitStatus> {
    waitpid(thread, Some(WaitPidFlag::__WALL | WaitPidFlag::WNOHANG))
}

/// Lets interrupted threads run until one takes the last step, and interrupts the others again.
/// Returns that thread, which is stopped, or `None` if the stop has ended before.
fn await_step(threads: &[Pid], mut steps: u32, ended: &Receiver<()>) -> Option<Pid> {
    // The first entry of each only repeats the call that the interruption has broken off.
    let mut interrupted = BTreeSet::from_iter(threads.iter().copied());
    loop {
        let mut poll = SLEEPING_POLL;
        for &thread in threads {
            let mut signal = None;
            match next_event(thread) {
                Ok(WaitStatus::PtraceSyscall(_)) if interrupted.remove(&thread) => {}
                Ok(WaitStatus::PtraceSyscall(_)) => steps -= 1,
                Ok(WaitStatus::PtraceEvent(_, Signal::SIGTRAP, _)) => {}
                // The whole process is being paused, and this thread must not run on alone.
                Ok(WaitStatus::PtraceEvent(..)) => steps = 0,
                Ok(WaitStatus::Stopped(_, pending)) => signal = Some(pending),
                _ => continue,
            }
            if steps == 0 {
                for other in threads.iter().filter(|other| **other != thread) {
                    let _ = ptrace::interrupt(*other);
                }
                return Some(thread);
            }
            let _ = ptrace::syscall(thread, signal);
            poll = STOPPING_POLL;
        }
        if ended.recv_timeout(poll) != Err(RecvTimeoutError::Timeout) {
            // The tracer's exit releases them.
            return None;
        }
    }
}

/// Keeps interrupted threads stopped. The `first` has stopped already.
fn hold(threads: &[Pid], first: Option<Pid>, ended: &Receiver<()>) -> Option<Duration> {
    let mut stopped: BTreeMap<Pid, bool> =
        threads.iter().map(|it| (*it, first == Some(*it))).collect();
    let (mut since, mut is_over) = (None, false);
    loop {
        stopped.retain(|thread, is_stopped| {
            match next_event(*thread) {
                Ok(WaitStatus::StillAlive) => {}
                Ok(WaitStatus::PtraceEvent(..) | WaitStatus::PtraceSyscall(_)) => {
                    *is_stopped = true;
                }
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
        if is_over {
            break;
        }
        is_over = ended.recv_timeout(poll) != Err(RecvTimeoutError::Timeout);
    }
    for thread in stopped.into_keys() {
        // The tracer's exit releases a thread that has not stopped yet.
        let _ = ptrace::detach(thread, None);
    }
    since.map(|it| it.elapsed())
}

#[cfg(test)]
mod tests {
    use super::*;
    use nix::sys::signal::Signal::{SIGCONT, SIGKILL, SIGSTOP};
    use std::process::{Child, Command, Stdio};

    /// A process with two further threads, which exits when this is dropped.
    struct Victim(Child, ProcessIdentity);

    impl Victim {
        fn start() -> Self {
            // The threads run no Python, whose lock would wake them after they seemed to sleep.
            let script = "import ctypes, sys\n\
                          libc, id = ctypes.CDLL(None), ctypes.byref(ctypes.c_ulong())\n\
                          for _ in range(2): libc.pthread_create(id, None, libc.pause, None)\n\
                          sys.stdin.read()";
            let child = Command::new("python3").args(["-c", script]).stdin(Stdio::piped()).spawn();
            let child = child.expect("python3");
            let process = ProcessIdentity::of(child.id()).expect("it runs");
            let victim = Self(child, process);
            victim.await_states("SS");
            victim
        }

        fn stop_first(&self) -> StoppedThreads {
            StoppedThreads::stop(vec![threads_of(&self.1)[0].1]).expect("ptrace is allowed")
        }

        #[track_caller]
        fn await_states(&self, wanted: &str) {
            let state =
                |(_, id): (_, Pid)| Some(Process::new(id.as_raw()).ok()?.stat().ok()?.state);
            let states = || threads_of(&self.1).into_iter().filter_map(state).collect::<String>();
            let began = Instant::now();
            while states() != wanted {
                assert!(began.elapsed() < Duration::from_mins(1), "{}", states());
                thread::sleep(STOPPING_POLL);
            }
        }
    }

    impl Drop for Victim {
        fn drop(&mut self) {
            let _ = (self.0.kill(), self.0.wait());
        }
    }

    #[test]
    #[ignore = "needs Python and ptrace"]
    fn a_stall_and_a_pause_do_not_end_each_other() {
        let victim = Victim::start();
        let stopped = victim.stop_first();
        victim.await_states("tS");
        for (signal, states) in [(SIGSTOP, "tT"), (SIGCONT, "tS"), (SIGSTOP, "tT")] {
            victim.1.signal(signal).expect("sent");
            victim.await_states(states);
        }
        assert!(stopped.release().is_some());
        victim.await_states("TT");
        let stopped = victim.stop_first();
        victim.1.signal(SIGCONT).expect("sent");
        victim.await_states("tS");
        drop(stopped);
        victim.await_states("SS");
    }

    #[test]
    #[ignore = "needs Python and ptrace"]
    fn a_tracer_that_exits_without_detaching_leaves_no_thread_stopped() {
        let victim = Victim::start();
        // The second seize fails, after the first has interrupted the thread.
        assert!(StoppedThreads::stop(vec![threads_of(&victim.1)[0].1; 2]).is_err());
        victim.await_states("SS");
    }

    #[test]
    #[ignore = "needs Python and ptrace"]
    fn only_a_thread_that_computes_is_stopped_at_work() {
        let idle = Victim::start();
        let stopped = idle.stop_first();
        idle.await_states("tS");
        assert!(!stopped.interrupts_work());
        assert_eq!(stopped.awake, [], "no system call's number was needed");

        // The sum holds the interpreter's lock throughout, and so makes no system call.
        let script = "import _thread, time\n\
                      _thread.start_new_thread(sum, (range(10**10),))\n\
                      time.sleep(600)";
        let child = Command::new("python3").args(["-c", script]).spawn().expect("python3");
        let process = ProcessIdentity::of(child.id()).expect("it runs");
        let busy = Victim(child, process);
        // The first stops may still meet the thread's start.
        assert!((0..1000).any(|_| {
            busy.await_states("R");
            let stopped = busy.stop_first();
            busy.await_states("t");
            (stopped.interrupts_work(), stopped.release()).0
        }));
    }

    #[test]
    #[ignore = "needs Python and ptrace"]
    fn a_stop_at_a_system_call_begins_only_when_a_thread_wakes_up() {
        let victim = Victim::start();
        let both = || threads_of(&victim.1).into_iter().map(|(_, id)| id).collect();
        let stopped = StoppedThreads::stop_after(both(), 1).expect("ptrace is allowed");
        thread::sleep(STOPPED_POLL);
        victim.await_states("SS");
        assert_eq!(stopped.release(), None);

        // A pause must not leave the traced threads running.
        let stopped = StoppedThreads::stop_after(both(), 100).expect("ptrace is allowed");
        victim.1.signal(SIGSTOP).expect("sent");
        victim.1.await_state(|it| it == nemesis::ProcessState::Paused, Duration::from_mins(1));
        victim.await_states("tt");
        victim.1.signal(SIGCONT).expect("sent");
        drop(stopped);
        victim.await_states("SS");

        let script = "import ctypes, sys\n\
                      libc, id = ctypes.CDLL(None), ctypes.byref(ctypes.c_ulong())\n\
                      libc.pthread_create(id, None, libc.pause, None)\n\
                      libc.pthread_create(id, None, libc.getchar, None)\n\
                      libc.pause()";
        let child = Command::new("python3").args(["-c", script]).stdin(Stdio::piped()).spawn();
        let child = child.expect("python3");
        let process = ProcessIdentity::of(child.id()).expect("it runs");
        let mut reader = Victim(child, process);
        reader.await_states("SS");
        let both = threads_of(&reader.1).into_iter().map(|(_, id)| id).collect();
        let stopped = StoppedThreads::stop_after(both, 1).expect("ptrace is allowed");
        // Closing its input wakes the second thread.
        reader.0.stdin = None;
        thread::sleep(STOPPED_POLL);
        reader.await_states("tt");
        assert!(stopped.release().is_some());
        reader.await_states("S");
    }

    #[test]
    #[ignore = "needs Python and ptrace"]
    fn a_stalled_process_can_be_killed_and_reaped() {
        let mut victim = Victim::start();
        let _stopped = victim.stop_first();
        victim.1.signal(SIGKILL).expect("sent");
        assert_eq!(victim.0.wait().expect("reaped").code(), None);
        assert_eq!(threads_of(&victim.1), []);
    }
}
