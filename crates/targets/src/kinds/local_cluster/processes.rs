//! The operating-system processes of the embedded cluster: started, watched, terminated and reaped.
//!
//! In: a command and the path of its log. Out: a `ServingProcess` that serves. Knows nothing of
//! the service. Invariants:
//! - A process is forked by one thread that lives as long as the `Spawner`: the kernel sends the
//!   parent-death signal when the forking *thread* ends.
//! - Every started process is ended and reaped, at the latest when the `ServingProcess` is
//!   dropped, even if paused.

use crate::{
    faults::{cgroups::Group, clocks::Orders, fuse::Disk, network::Namespace},
    process::{ProcessIdentity, own_program, programs, proxies},
    servers::core_share::CoreShare,
};
use cluster::process::Ready;
use nemesis::polling::poll_until_blocking;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use run_directory::plain_file;
use std::{
    ffi::{CStr, OsStr, OsString},
    fs::{File, OpenOptions},
    io::{BufRead, BufReader, Read, Seek, SeekFrom},
    os::{
        fd::{AsFd, OwnedFd},
        unix::{
            ffi::OsStrExt,
            net::UnixStream,
            process::{CommandExt, ExitStatusExt},
        },
    },
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    sync::{Arc, mpsc},
    time::{Duration, Instant},
};

/// The time in which a process must serve. PD may be cut off meanwhile, and a store waits for it.
const READY_WITHIN: Duration = Duration::from_mins(1);
/// The time for a foreign program to terminate in order before it is killed.
pub(crate) const FOREIGN_END_WITHIN: Duration = Duration::from_secs(10);
/// The time in which a foreign program must serve.
const FOREIGN_READY_WITHIN: Duration = Duration::from_mins(2);
/// The interval of asking a foreign program if it serves.
const FOREIGN_POLL_EVERY: Duration = Duration::from_millis(50);
/// The time for one of our processes to terminate in order before it is killed.
pub(crate) const END_WITHIN: Duration = Duration::from_secs(3);
/// The interval of looks while waiting.
const POLL_EVERY: Duration = Duration::from_millis(10);
/// The number of bytes at a log's end that are searched for its last line.
const LOG_END_BYTES: u64 = 64 << 10;

/// The reason why a process could not be started.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StartError {
    /// The operating system refused.
    #[error("cannot start {name}: {error}")]
    Refused {
        /// The process's name.
        name: String,
        /// The system's error.
        error: std::io::Error,
    },
    /// The process ended before it served.
    #[error("{name} exited during startup ({status}): {log_tail}; its log is {log}")]
    Ended {
        /// The process's name.
        name: String,
        /// The exit status.
        status: ExitStatus,
        /// The last line of the process's log.
        log_tail: String,
        /// The path of the process's log.
        log: PathBuf,
    },
    /// The process did not serve in time.
    #[error("{name} was not ready within {within_s} s; its log is {log}")]
    Late {
        /// The process's name.
        name: String,
        /// The time waited, in seconds.
        within_s: u64,
        /// The path of the process's log.
        log: PathBuf,
    },
}

/// Forks processes from one long-lived thread.
#[derive(Debug)]
pub(crate) struct Spawner {
    requests: mpsc::Sender<Request>,
    /// The cores of the real servers that it starts.
    pub(crate) share: Option<CoreShare>,
    pub(crate) foreign_ready_within: Duration,
}

/// A process to fork.
struct Request {
    command: Command,
    namespace: Option<Arc<Namespace>>,
    reply: mpsc::Sender<std::io::Result<Child>>,
}

/// A started process that serves.
#[derive(Debug)]
pub(crate) struct ServingProcess {
    child: Child,
    identity: ProcessIdentity,
    ready: Ready,
    /// The pipe that carries orders to it, if it is ours.
    orders: Option<Orders>,
    reaped: bool,
    disk: Option<Arc<Disk>>,
    group: Option<Arc<Group>>,
}

/// The surroundings of a process that is started.
pub(crate) struct Surroundings<'a> {
    /// The path of its log.
    pub log: &'a Path,
    /// The disk under its data, if that is the tester's.
    pub disk: Option<&'a Arc<Disk>>,
    /// Its control group, if faults need one.
    pub group: Option<&'a Arc<Group>>,
    /// Its network namespace, if it has one of its own.
    pub namespace: Option<Arc<Namespace>>,
    /// Learns its PID at once.
    pub born: &'a dyn Fn(u32),
}

impl Spawner {
    /// Starts the forking thread. The thread and its processes end when the spawner is dropped.
    pub fn new() -> std::io::Result<Self> {
        let (requests, inbox) = mpsc::channel::<Request>();
        std::thread::Builder::new().name("spawner".into()).spawn(move || {
            for Request { mut command, namespace, reply } in inbox {
                let started = match namespace {
                    Some(namespace) => namespace.spawn(&mut command),
                    None => command.spawn(),
                };
                if let Err(mpsc::SendError(Ok(mut orphan))) = reply.send(started) {
                    // The requester is gone.
                    let _ = orphan.kill();
                    let _ = orphan.wait();
                }
            }
        })?;
        Ok(Self { requests, share: None, foreign_ready_within: FOREIGN_READY_WITHIN })
    }

    /// Starts this binary with these arguments as a process called `program`, and waits until it
    /// reports that it serves.
    pub fn start(
        &self,
        name: &str,
        program: &CStr,
        arguments: &[String],
        at: &Surroundings<'_>,
    ) -> Result<ServingProcess, StartError> {
        let refused = |error| StartError::Refused { name: name.to_owned(), error };
        let log_file = log_file(at.log).map_err(refused)?;
        let mut command = own_program::command();
        if let Some(disk) = at.disk {
            command.args(exec_arguments(Some(disk)));
            command.arg("--called").arg(OsStr::from_bytes(program.to_bytes()));
            command.args(["--", own_program::PATH]);
        } else {
            command.arg0(OsStr::from_bytes(program.to_bytes()));
        }
        command.args(arguments).stdout(Stdio::piped()).stderr(log_file);
        let (ours, theirs) = UnixStream::pair().map_err(refused)?;
        command.stdin(OwnedFd::from(theirs));
        let mut child = self.fork(name, command, at, Some(&ours))?;
        let (ready, lines) = wait_until_ready(&mut child).unzip();
        // Until the child is reaped, no other process has its PID.
        match ready.zip(ProcessIdentity::of(child.id())).zip(lines) {
            Some(((ready, identity), lines)) => {
                let orders = Orders::to(ours, lines, identity.clone());
                let mut process = ServingProcess::new(child, identity, ready, at);
                process.orders = Some(orders);
                Ok(process)
            }
            None => Err(explain(name, child, at.log, READY_WITHIN)),
        }
    }

    /// Forks from the long-lived thread.
    pub(crate) fn spawn(
        &self,
        command: Command,
        namespace: Option<Arc<Namespace>>,
    ) -> std::io::Result<Child> {
        let gone = || std::io::Error::other("the spawner thread is gone");
        let (reply, answer) = mpsc::channel();
        self.requests.send(Request { command, namespace, reply }).map_err(|_| gone())?;
        answer.recv().map_err(|_| gone())?
    }

    /// Starts a process, and serves its disk if it has one. `stdin` is the other end of the
    /// process's stdin, over which it sends the descriptor of its disk.
    fn fork(
        &self,
        name: &str,
        mut command: Command,
        at: &Surroundings<'_>,
        stdin: Option<&UnixStream>,
    ) -> Result<Child, StartError> {
        let refused = |error| StartError::Refused { name: name.to_owned(), error };
        // A terminal sends Ctrl-C to the whole group; only the tester must get it, and ends these
        // in order.
        command.process_group(0);
        let child = self.spawn(command, at.namespace.clone()).map_err(refused)?;
        (at.born)(child.id());
        if let Some(group) = at.group {
            group.join(child.id()).map_err(refused)?;
        }
        if let Some((disk, stdin)) = at.disk.zip(stdin) {
            stdin.set_read_timeout(Some(READY_WITHIN)).map_err(refused)?;
            if disk.serve(stdin.as_fd()).is_err() {
                return Err(explain(name, child, at.log, READY_WITHIN));
            }
        }
        Ok(child)
    }
}

/// The arguments by which this binary becomes another program.
pub(crate) fn exec_arguments(disk: Option<&Arc<Disk>>) -> Vec<OsString> {
    let parent = format!("--parent-pid={}", std::process::id());
    let mut arguments = vec!["internal-exec".into(), parent.into()];
    arguments.extend(disk.map(|_| "--disk".into()));
    arguments.extend(disk.map(|disk| disk.root().into()));
    arguments
}

impl Spawner {
    /// Starts a program that does not report when it serves, and asks `serves` until it does. Its
    /// output goes to the log.
    pub fn start_foreign(
        &self,
        name: &str,
        command: &[String],
        at: &Surroundings<'_>,
        serves: impl Fn() -> Option<Ready>,
    ) -> Result<ServingProcess, StartError> {
        let refused = |error| StartError::Refused { name: name.to_owned(), error };
        let log_file = log_file(at.log).map_err(refused)?;
        let mut program = own_program::command();
        match at.namespace {
            Some(_) => proxies::remove(&mut program),
            None => proxies::bypass(&mut program, &[]),
        }
        if let Some(share) = self.share {
            share.apply(&mut program);
        }
        let command = programs::resolve_all(command).map_err(refused)?;
        program.args(exec_arguments(at.disk)).arg("--").args(command);
        program.stdout(log_file.try_clone().map_err(refused)?).stderr(log_file);
        let (ours, theirs) = UnixStream::pair().map_err(refused)?;
        program.stdin(match at.disk {
            Some(_) => Stdio::from(OwnedFd::from(theirs)),
            None => Stdio::null(),
        });
        let mut child = self.fork(name, program, at, Some(&ours))?;
        let look = || {
            if let Some(ready) = serves()
                && let Some(identity) = ProcessIdentity::of(child.id())
            {
                return Some(Ok(Some((ready, identity))));
            }
            let exit = child.try_wait().transpose()?;
            Some(exit.map(|_| None))
        };
        let serving = poll_until_blocking(self.foreign_ready_within, FOREIGN_POLL_EVERY, look);
        let Some((ready, identity)) = serving.unwrap_or(Ok(None)).map_err(refused)? else {
            return Err(explain(name, child, at.log, self.foreign_ready_within));
        };
        programs::note_running(&identity);
        Ok(ServingProcess::new(child, identity, ready, at))
    }
}

/// Reads the one line that reports readiness; `None` if the process ended or took too long. The
/// lines after it follow.
#[expect(clippy::disallowed_methods, reason = "real processes are not simulated")]
fn wait_until_ready(child: &mut Child) -> Option<(Ready, mpsc::Receiver<String>)> {
    let stdout = child.stdout.take()?;
    let (sender, lines) = mpsc::channel();
    // Reads on after the line, so that the process never blocks on a full pipe; ends with the
    // process.
    std::thread::spawn(move || {
        for line in BufReader::new(stdout).lines().map_while(Result::ok) {
            let _ = sender.send(line);
        }
    });
    let until = Instant::now() + READY_WITHIN;
    loop {
        let line = lines.recv_timeout(until.saturating_duration_since(Instant::now())).ok()?;
        if let Ok(ready) = serde_json::from_str(&line) {
            return Some((ready, lines));
        }
    }
}

fn explain(name: &str, mut child: Child, log: &Path, waited: Duration) -> StartError {
    // The process's stdout may close a moment before it can be reaped.
    let status = wait_for_end(&mut child, END_WITHIN);
    if let Some(status) = status {
        let log_tail = last_line(log).unwrap_or_else(|| "no output".into());
        return StartError::Ended { name: name.into(), status, log_tail, log: log.into() };
    }
    let _ = child.kill();
    let _ = child.wait();
    StartError::Late { name: name.into(), within_s: waited.as_secs(), log: log.into() }
}

/// Opens a log for appending. A cluster's directory may hold something else under its name.
pub fn log_file(log: &Path) -> std::io::Result<File> {
    plain_file::open_with(log, OpenOptions::new().create(true).append(true))
}

/// The last line of a log that is not empty.
fn last_line(log: &Path) -> Option<String> {
    let mut file = plain_file::open(log).ok()?;
    let length = file.metadata().ok()?.len();
    file.seek(SeekFrom::Start(length.saturating_sub(LOG_END_BYTES))).ok()?;
    let mut end = Vec::new();
    file.take(LOG_END_BYTES).read_to_end(&mut end).ok()?;
    let end = String::from_utf8_lossy(&end);
    let line = end.lines().rfind(|line| !line.trim().is_empty())?;
    Some(line.trim_start_matches("jepsen-tikv: ").to_owned())
}

fn wait_for_end(child: &mut Child, within: Duration) -> Option<ExitStatus> {
    poll_until_blocking(within, POLL_EVERY, || child.try_wait().transpose())?.ok()
}

impl ServingProcess {
    fn new(child: Child, identity: ProcessIdentity, ready: Ready, at: &Surroundings<'_>) -> Self {
        let (disk, group) = (at.disk.cloned(), at.group.cloned());
        Self { child, identity, ready, orders: None, reaped: false, disk, group }
    }

    /// Waits until a foreign program serves that was only launched. Returns its status if it exits
    /// first, and `None` if the time is over.
    pub fn await_serving(
        &mut self,
        within: Duration,
        serves: impl Fn() -> bool,
    ) -> Option<Result<(), ExitStatus>> {
        let look = || self.ended().map(Err).or_else(|| serves().then_some(Ok(())));
        let outcome = poll_until_blocking(within, FOREIGN_POLL_EVERY, look)?;
        // At its launch it had not yet become its program.
        if outcome.is_ok()
            && let Some(identity) = ProcessIdentity::of(self.child.id())
        {
            programs::note_running(&identity);
            self.identity = identity;
        }
        Some(outcome)
    }

    /// Hands out the pipe that carries orders to it. Returned only once.
    pub fn take_orders(&mut self) -> Option<Orders> {
        self.orders.take()
    }

    /// The process's own report of its readiness.
    pub fn ready(&self) -> &Ready {
        &self.ready
    }

    /// The process's identity.
    pub fn identity(&self) -> &ProcessIdentity {
        &self.identity
    }

    /// Kills the process at once (SIGKILL). It is gone only after `ServingProcess::kill` or
    /// `ServingProcess::end` returned.
    pub fn send_kill(&mut self) {
        if !self.reaped {
            let _ = self.child.kill();
            if let Some(disk) = &self.disk {
                disk.release();
            }
            if let Some(group) = &self.group {
                group.release();
            }
        }
    }

    /// Kills the process at once (SIGKILL) and reaps it: afterwards its PID is free. Returns its
    /// status if it had ended before.
    pub fn kill(&mut self) -> Option<ExitStatus> {
        if self.reaped {
            return None;
        }
        self.send_kill();
        let status = self.child.wait();
        self.reaped = true;
        status.ok().filter(|status| status.signal() != Some(Signal::SIGKILL as i32))
    }

    /// The exit status if the process ended by itself, which also reaps it. Returned only once.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        if self.reaped {
            return None;
        }
        let status = self.child.try_wait().ok().flatten();
        self.reaped = status.is_some();
        status
    }

    /// Signals the process to terminate (SIGCONT, SIGTERM). `ServingProcess::kill` afterwards
    /// makes sure.
    pub fn ask_to_end(&self) {
        if !self.reaped {
            if let Some(group) = &self.group {
                group.release();
            }
            let pid = Pid::from_raw(self.child.id().cast_signed());
            let _ = kill(pid, Signal::SIGCONT);
            let _ = kill(pid, Signal::SIGTERM);
        }
    }

    /// Waits until the process ended, and kills it at `until`. Returns true if it ended in time.
    pub fn end(&mut self, until: Instant) -> bool {
        if !self.reaped {
            let within = until.saturating_duration_since(Instant::now());
            self.reaped = wait_for_end(&mut self.child, within).is_some();
        }
        let in_time = self.reaped;
        self.kill();
        in_time
    }
}

impl Drop for ServingProcess {
    fn drop(&mut self) {
        self.kill();
    }
}
