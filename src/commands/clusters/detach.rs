//! `cluster up --detach`: runs a supervisor in a session of its own, which survives the terminal.
//!
//! In: the checked options. Out: a supervisor process that stays, once its cluster serves. It is
//! this binary again, and its standard input is a socket that carries the options. It prints to the
//! command's own output until its cluster serves. Then it turns to its log, and sends one byte
//! back: the command's exit code. If the cluster does not come up, or the command goes away first,
//! nothing of it stays.

use super::{control, options::ClusterOptions, supervisor};
use crate::failure::{Exit, Failure};
use nix::{
    sys::signal::kill,
    unistd::{self, Pid},
};
use run::interrupt::{Interrupt, Urgency};
use std::{fmt::Display, io, os::fd::OwnedFd};
use targets::kinds::local_cluster::processes::log_file;
use tokio::{
    io::AsyncReadExt,
    net::UnixStream,
    process::{Child, Command},
};

/// Starts a detached supervisor, and returns once its cluster serves.
pub async fn up(options: &ClusterOptions) -> Result<Exit, Failure> {
    let interrupt = Interrupt::listen().map_err(Failure::software)?;
    let (mut supervisor, mut socket) = spawn(options).await.map_err(not_started)?;
    let code = tokio::select! {
        Ok(code) = socket.read_u8() => Some(code.into()),
        // A supervisor that fails has printed its sentence.
        ended = supervisor.wait() => ended.ok().and_then(|it| it.code()).filter(|it| *it != 0),
        () = interrupt.at_least(Urgency::Early) => {
            if let Some(pid) = supervisor.id() {
                let _ = kill(Pid::from_raw(pid.cast_signed()), targets::process::signals::request_to_end(pid));
            }
            let _ = supervisor.wait().await;
            return Err(Failure::new(Exit::Interrupted, "interrupted: the cluster was shut down"));
        }
    };
    code.and_then(control::exit_of)
        .ok_or_else(|| Failure::software("the supervisor exited without a message; see its logs"))
}

async fn spawn(options: &ClusterOptions) -> io::Result<(Child, UnixStream)> {
    let (mut ours, theirs) = UnixStream::pair()?;
    let theirs = theirs.into_std()?;
    theirs.set_nonblocking(false)?;
    let supervisor = Command::new(targets::process::own_program::PATH)
        // This name is not found by a search for "tikv".
        .arg0("jepsen-cluster")
        .arg("internal-supervisor")
        .arg(options.directory.path())
        .stdin(OwnedFd::from(theirs))
        .spawn()?;
    control::send(&mut ours, options).await?;
    Ok((supervisor, ours))
}

/// Runs the detached supervisor: the hidden command `internal-supervisor`.
pub fn supervise() -> Result<Exit, Failure> {
    unistd::setsid().map_err(Failure::software)?;
    // The folder that the command was started in may be removed or unmounted later.
    std::env::set_current_dir("/").map_err(Failure::software)?;
    let mut line = String::new();
    io::stdin().read_line(&mut line).map_err(Failure::software)?;
    let options: ClusterOptions = serde_json::from_str(&line).map_err(|error| {
        Failure::usage(format!("this command is internal to `cluster up --detach`: {error}"))
    })?;
    options.directory.make()?;
    let log = log_file(&options.directory.logs().join("supervisor.log")).map_err(not_started)?;
    supervisor::run(&options, &|| {
        crate::forced_exit::await_output();
        unistd::dup2_stdout(&log).and(unistd::dup2_stderr(&log)).map_err(not_started)?;
        let exit = if text::output_is_lost() { Exit::TargetOrDisk } else { Exit::Valid };
        unistd::write(io::stdin(), &[exit.code()]).map(drop).map_err(|error| {
            Failure::target_or_disk(format!("the `cluster up` process has exited ({error})"))
        })
    })
}

fn not_started(error: impl Display) -> Failure {
    Failure::target_or_disk(format!("cannot start the supervisor: {error}"))
}
