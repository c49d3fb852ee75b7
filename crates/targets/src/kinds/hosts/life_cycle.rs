//! What depends on a server's supervisor: ending and starting it, its exit status, and its log.

use super::topology::Instance;
use crate::{
    observe::exits::IncarnationLog,
    redaction::OwnKeys,
    remote::host_shell::{Process, Reply, Shell},
};
use nix::sys::signal::Signal;
use std::{net::SocketAddr, path::Path, sync::Arc};

/// A running server, as its host describes it.
#[derive(Debug, Clone)]
pub struct Inspected {
    pub(crate) instance: Instance,
    pub(crate) shell: Arc<Shell>,
    /// Lines as `inspect.sh` prints them.
    pub(crate) facts: Reply,
    /// The addresses that other servers call.
    pub addresses: Vec<SocketAddr>,
    pub(crate) life_cycle: Arc<dyn LifeCycle>,
}

/// How a process ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    Signal(Signal),
    Status(u64),
    Unknown,
}

/// The process that follows an ended one.
#[derive(Debug)]
pub enum Successor {
    Listens(Box<Inspected>),
    Ended(Ending),
    Awaited,
}

/// The supervisor of one server. `at` is where the server was last seen.
pub trait LifeCycle: Send + Sync + std::fmt::Debug {
    /// Sends SIGKILL, and keeps the server from serving. The reply has the state of the process.
    fn kill(&self, name: &str, at: &Inspected, process: &Process) -> Result<Reply, String>;

    /// Deletes the server's pod, and waits until it is gone.
    fn delete_pod(&self, _at: &Inspected) -> Result<(), String> {
        Err("it has no pod".into())
    }

    /// Lets a killed server start.
    fn restart(&self, name: &str, at: &Inspected) -> Result<(), String>;

    fn successor(&self, at: &Inspected) -> Result<Successor, String>;

    /// Returns true if a successor ended before it ran the server, and the supervisor tries again.
    fn ended_before_server(&self, _how: Ending, _log: &IncarnationLog) -> bool {
        false
    }

    fn ending(&self, at: &Inspected) -> Ending;

    /// Returns true if the server has ended. It is asked only where there is no shell.
    fn has_ended(&self, _at: &Inspected) -> bool {
        false
    }

    /// Makes [`Self::copy_logs`] append to this file what the server logs from now on, without
    /// the keys of others.
    fn follow_logs(&self, at: &Inspected, copy: &Path, keys: &OwnKeys);

    fn copy_logs(&self, at: &Inspected) -> Result<(), String>;
}

impl Ending {
    pub fn of_signal(number: u64) -> Self {
        Signal::try_from(number as i32).map_or(Self::Unknown, Self::Signal)
    }
}
