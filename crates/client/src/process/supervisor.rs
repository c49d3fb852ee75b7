//! Follows the processes of a client program that exit or miss a deadline.
//!
//! Such a process is replaced, so that the run keeps its load. That would hide crashes and
//! deadlocks, so exits are recorded, and a few overdue processes live on until they respond. One
//! that must not repeat its write during the run is paused until the run's last read is over.

use super::launch::ChildProcess;
use crate::process::protocol::Process;
use parking_lot::Mutex;
use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    path::{Path, PathBuf},
    process::ExitStatus,
    sync::Arc,
    time::Duration,
};
use tokio::{
    task::{AbortHandle, JoinSet},
    time::{Instant, sleep},
};

/// So many overdue processes can be running, and so many paused. Further ones are killed at once.
const OVERDUE_MAX: usize = 8;
/// The time between the closing of a process's pipes and its exit.
const EXITS_WITHIN: Duration = Duration::from_secs(2);
const TAIL_BYTES_MAX: u64 = 4096;
const TAIL_LINES_MAX: usize = 8;

/// The processes that exited with one status after their handshake, while their stdin was open.
#[derive(Debug, Clone)]
pub struct ProgramExit {
    /// `None` if they only closed a pipe.
    pub status: Option<ExitStatus>,
    /// Their number.
    pub count: u64,
    /// When the first exit was noticed.
    pub at: Instant,
    /// The last lines of the program's stderr at that time.
    pub stderr: Vec<String>,
}

/// The exits and overdue processes of one client. Dropping it kills the latter.
pub struct Supervisor {
    exits: Arc<Exits>,
    overdue: Mutex<Overdue>,
    malformed: Mutex<Option<String>>,
}

/// The processes that owe a response, each with the kind of its request.
#[derive(Default)]
struct Overdue {
    tasks: JoinSet<()>,
    running: Vec<(AbortHandle, &'static str)>,
    paused: Vec<(Process, &'static str)>,
}

struct Exits {
    log: PathBuf,
    seen: Mutex<Vec<ProgramExit>>,
}

impl Supervisor {
    /// The exits so far.
    pub fn exits(&self) -> Vec<ProgramExit> {
        self.exits.seen.lock().clone()
    }

    /// The kind of request of each process that missed a deadline and still has not responded.
    pub fn overdue(&self) -> Vec<&'static str> {
        let mut overdue = self.overdue.lock();
        overdue.forget_finished();
        let running = overdue.running.iter().map(|(_, request)| *request);
        running.chain(overdue.paused.iter().map(|(_, request)| *request)).collect()
    }

    /// Lets the paused processes go on with their writes.
    pub fn resume_overdue(&self) {
        let mut overdue = self.overdue.lock();
        for (process, request) in std::mem::take(&mut overdue.paused) {
            if let Some(child) = child(&process) {
                child.resume();
            }
            overdue.await_response(process, request, Arc::clone(&self.exits));
        }
    }

    /// What was wrong with the first response that broke the protocol.
    pub fn malformed(&self) -> Option<String> {
        self.malformed.lock().clone()
    }

    pub(crate) fn note_malformed(&self, why: &str) {
        self.malformed.lock().get_or_insert_with(|| why.to_owned());
    }

    /// Kills the overdue processes.
    pub fn kill_overdue(&self) {
        *self.overdue.lock() = Overdue::default();
    }

    pub(crate) fn new(log: PathBuf) -> Self {
        Self {
            exits: Arc::new(Exits { log, seen: Mutex::default() }),
            overdue: Mutex::default(),
            malformed: Mutex::default(),
        }
    }

    /// Takes a process that gave no valid response to a kind of request in time.
    pub(crate) async fn retire(&self, process: Process, request: &'static str) {
        if process.has_exited() {
            return self.exits.record(process).await;
        }
        let mut overdue = self.overdue.lock();
        overdue.forget_finished();
        if process.owes_response && overdue.running.len() < OVERDUE_MAX {
            overdue.await_response(process, request, Arc::clone(&self.exits));
        }
    }

    /// Like [`Self::retire`], but the process is paused until [`Self::resume_overdue`].
    pub(crate) async fn retire_paused(&self, process: Process, request: &'static str) {
        if process.has_exited() {
            return self.exits.record(process).await;
        }
        let mut overdue = self.overdue.lock();
        if let Some(child) = child(&process)
            && process.owes_response
            && overdue.paused.len() < OVERDUE_MAX
        {
            child.pause();
            overdue.paused.push((process, request));
        }
    }
}

impl Overdue {
    fn await_response(&mut self, mut process: Process, request: &'static str, exits: Arc<Exits>) {
        let task = self.tasks.spawn(async move {
            if process.replies.receive().await.is_err() {
                exits.record(process).await;
            }
        });
        self.running.push((task, request));
    }

    fn forget_finished(&mut self) {
        while self.tasks.try_join_next().is_some() {}
        self.running.retain(|(task, _)| !task.is_finished());
    }
}

fn child(process: &Process) -> Option<&dyn ChildProcess> {
    process.running.downcast_ref::<Box<dyn ChildProcess>>().map(|child| &**child)
}

impl Exits {
    async fn record(&self, process: Process) {
        let at = Instant::now();
        while process.status().is_none() && at.elapsed() < EXITS_WITHIN {
            sleep(Duration::from_millis(5)).await;
        }
        let (status, mut seen) = (process.status(), self.seen.lock());
        if let Some(earlier) = seen.iter_mut().find(|it| it.status == status) {
            earlier.count += 1;
        } else {
            let stderr = last_lines(&self.log).unwrap_or_default();
            seen.push(ProgramExit { status, count: 1, at, stderr });
        }
    }
}

fn last_lines(log: &Path) -> io::Result<Vec<String>> {
    let (mut file, mut tail) = (File::open(log)?, Vec::new());
    file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(TAIL_BYTES_MAX)))?;
    file.take(TAIL_BYTES_MAX).read_to_end(&mut tail)?;
    let tail = String::from_utf8_lossy(&tail);
    let lines = tail.lines().filter(|line| line.contains(char::is_alphanumeric));
    let mut lines: Vec<String> = lines.map(|line| line.trim().to_owned()).collect();
    Ok(lines.split_off(lines.len().saturating_sub(TAIL_LINES_MAX)))
}
