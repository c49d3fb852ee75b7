//! The processes of a client's program, which carry out operations with the user's own library.
//!
//! In: the run's configuration and the path of its log. Out: a function that starts one process of it.
//! A process and its children end when it is dropped, and when the tester ends. Knows nothing of
//! what is said on its stdin and stdout.

use crate::{
    kinds::local_cluster::processes::{Spawner, exec_arguments, log_file},
    process::{ProcessIdentity, own_program, programs, proxies},
    redaction::Redaction,
};
use client::{ChildProcess, Program, StartProgram};
use nix::{
    sys::{
        signal::{Signal, killpg},
        wait::{Id, WaitPidFlag, WaitStatus, waitid},
    },
    unistd::Pid,
};
use plan::config::Config;
use std::{
    fs::File,
    io::{self, BufRead, BufReader, Read, Write},
    os::unix::process::{CommandExt, ExitStatusExt},
    path::PathBuf,
    process::{Child, ChildStderr, ExitStatus, Stdio},
    sync::Arc,
    thread::{self, JoinHandle},
    time::Duration,
};
use tokio::process::{ChildStdin, ChildStdout};

/// The time for the last lines of a process to reach the log. Its children may keep stderr open.
const LAST_LINES_WITHIN: Duration = Duration::from_millis(200);
/// A longer line of stderr is redacted in parts.
const LINE_BYTES_MAX: u64 = 1 << 20;

/// Returns how a process of the program is started. Its stderr goes to the log, without anything
/// private, and it reaches the addresses of `servers` without a proxy. Without a user's command, the
/// program is this one with tikv-client.
pub fn starter(config: &Config, log: PathBuf, servers: Vec<String>) -> StartProgram {
    let words = config.workload.client_words();
    let redaction = Redaction::of(config);
    let spawner = Spawner::new().map_err(|error| error.to_string());
    Arc::new(move || {
        let spawner = spawner.as_ref().map_err(|error| io::Error::other(error.clone()))?;
        let mut command = own_program::command();
        proxies::bypass(&mut command, &servers);
        command.args(exec_arguments(None)).arg("--").process_group(0);
        if words.is_empty() {
            command.args([own_program::PATH, "internal-tikv-client"]);
        } else {
            command.args(programs::resolve_all(&words)?);
        }
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let log = log_file(&log)?;
        let mut process = Ended { child: spawner.spawn(command, None)?, logger: None };
        if let Some(stderr) = process.child.stderr.take() {
            let redaction = redaction.clone();
            let copy = move || copy_lines(stderr, log, redaction.as_ref());
            process.logger = Some(thread::Builder::new().name("client-log".into()).spawn(copy)?);
        }
        let pipes = process.child.stdin.take().zip(process.child.stdout.take());
        let (requests, replies) =
            pipes.ok_or_else(|| io::Error::other("stdin or stdout is not piped"))?;
        Ok(Program {
            requests: Box::new(ChildStdin::from_std(requests)?),
            replies: Box::new(ChildStdout::from_std(replies)?),
            process: Box::new(Box::new(process) as Box<dyn ChildProcess>),
        })
    })
}

/// Reads to the end even if the disk is full, so that the program never waits for its log.
fn copy_lines(stderr: ChildStderr, mut log: File, redaction: Option<&Redaction>) {
    let mut stderr = BufReader::new(stderr);
    let mut bytes = Vec::new();
    while let Ok(1..) = stderr.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut bytes) {
        let mut line = String::from_utf8_lossy(bytes.trim_ascii_end()).into_owned();
        if let Some(redaction) = redaction {
            line = redaction.client_text(&line);
        }
        let _ = log.write_all((line + "\n").as_bytes());
        bytes.clear();
    }
}

/// The process ID of a client program that a target started.
pub fn client_process_id(program: &Program) -> Option<u32> {
    program.process.downcast_ref::<Box<dyn ChildProcess>>().map(|process| process.id())
}

/// A process that is ended and reaped when this is dropped, with its children.
struct Ended {
    child: Child,
    /// The thread that copies its stderr to the log.
    logger: Option<JoinHandle<()>>,
}

impl Ended {
    fn await_last_lines(&self) {
        let Some(logger) = &self.logger else { return };
        for _ in 0..LAST_LINES_WITHIN.as_millis() {
            if logger.is_finished() {
                return;
            }
            thread::sleep(Duration::from_millis(1));
        }
    }
}

impl ChildProcess for Ended {
    fn id(&self) -> u32 {
        self.child.id()
    }

    fn status(&self) -> Option<ExitStatus> {
        // It is not reaped yet, so that its ID is still ours when its group is killed.
        let flags = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
        let status = match waitid(Id::Pid(Pid::from_raw(self.id().cast_signed())), flags).ok()? {
            WaitStatus::Exited(_, code) => Some(ExitStatus::from_raw(code << 8)),
            WaitStatus::Signaled(_, signal, _) => Some(ExitStatus::from_raw(signal as i32)),
            _ => None,
        };
        // The caller quotes the log as soon as it has a status.
        status.inspect(|_| self.await_last_lines())
    }

    fn pause(&self) {
        let _ = killpg(Pid::from_raw(self.id().cast_signed()), Signal::SIGSTOP);
    }

    fn resume(&self) {
        let _ = killpg(Pid::from_raw(self.id().cast_signed()), Signal::SIGCONT);
    }
}

impl Drop for Ended {
    fn drop(&mut self) {
        // By now a wrapper has started the client itself.
        ProcessIdentity::of(self.child.id()).inspect(programs::note_running);
        let _ = killpg(Pid::from_raw(self.child.id().cast_signed()), Signal::SIGKILL);
        let _ = self.child.wait();
        self.await_last_lines();
    }
}
