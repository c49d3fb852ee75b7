//! The processes of a client's program, which carry out operations with the user's own library.
//!
//! In: the program's words and the path of its log. Out: a function that starts one process of it.
//! A process and its children end when it is dropped, and when the tester ends. Knows nothing of
//! what is said on its stdin and stdout.

use crate::{
    own_program,
    processes::{Spawner, exec_arguments, log_file},
    programs, proxies,
};
use client::{ChildProcess, Program, StartProgram};
use nemesis::ProcessIdentity;
use nix::{
    sys::{
        signal::{Signal, killpg},
        wait::{Id, WaitPidFlag, WaitStatus, waitid},
    },
    unistd::Pid,
};
use std::{
    io,
    os::unix::process::{CommandExt, ExitStatusExt},
    path::PathBuf,
    process::{Child, ExitStatus, Stdio},
    sync::Arc,
};
use tokio::process::{ChildStdin, ChildStdout};

/// Returns how a process of the program is started. Its stderr goes to the log, and it reaches the
/// addresses of `servers` without a proxy.
pub fn starter(words: Vec<String>, log: PathBuf, servers: Vec<String>) -> StartProgram {
    let spawner = Spawner::new().map_err(|error| error.to_string());
    Arc::new(move || {
        let spawner = spawner.as_ref().map_err(|error| io::Error::other(error.clone()))?;
        let mut command = own_program::command();
        proxies::bypass(&mut command, &servers);
        let words = programs::resolve_all(&words)?;
        command.args(exec_arguments(None)).arg("--").args(&words).process_group(0);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(log_file(&log)?);
        let mut process = Ended(spawner.spawn(command, None)?);
        let pipes = process.0.stdin.take().zip(process.0.stdout.take());
        let (requests, replies) =
            pipes.ok_or_else(|| io::Error::other("stdin or stdout is not piped"))?;
        Ok(Program {
            requests: Box::new(ChildStdin::from_std(requests)?),
            replies: Box::new(ChildStdout::from_std(replies)?),
            process: Box::new(Box::new(process) as Box<dyn ChildProcess>),
        })
    })
}

/// The process ID of a client program that a target started.
pub fn client_process_id(program: &Program) -> Option<u32> {
    program.process.downcast_ref::<Box<dyn ChildProcess>>().map(|process| process.id())
}

/// A process that is ended and reaped when this is dropped, with its children.
struct Ended(Child);

impl ChildProcess for Ended {
    fn id(&self) -> u32 {
        self.0.id()
    }

    fn status(&self) -> Option<ExitStatus> {
        // It is not reaped yet, so that its ID is still ours when its group is killed.
        let flags = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
        match waitid(Id::Pid(Pid::from_raw(self.id().cast_signed())), flags).ok()? {
            WaitStatus::Exited(_, code) => Some(ExitStatus::from_raw(code << 8)),
            WaitStatus::Signaled(_, signal, _) => Some(ExitStatus::from_raw(signal as i32)),
            _ => None,
        }
    }
}

impl Drop for Ended {
    fn drop(&mut self) {
        // By now a wrapper has started the client itself.
        ProcessIdentity::of(self.0.id()).inspect(programs::note_running);
        let _ = killpg(Pid::from_raw(self.0.id().cast_signed()), Signal::SIGKILL);
        let _ = self.0.wait();
    }
}
