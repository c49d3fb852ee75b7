//! How a client program is started, and the options that it receives.

use std::{any::Any, io, path::PathBuf, process::ExitStatus, sync::Arc, time::Duration};

use proto::kvrpcpb::ApiVersion;
use tokio::io::{AsyncRead, AsyncWrite};

use crate::security::Security;

/// The part of an operation's deadline that the library gets, so that its own error arrives in
/// time.
pub(crate) const LIBRARY_SHARE: f64 = 0.8;

/// A started process of the program.
pub struct Program {
    /// Its stdin.
    pub requests: Box<dyn AsyncWrite + Send + Unpin>,
    /// Its stdout.
    pub replies: Box<dyn AsyncRead + Send + Unpin>,
    /// The process, which ends when this is dropped.
    pub process: Box<dyn Any + Send>,
}

/// Starts a process of the program.
pub type StartProgram = Arc<dyn Fn() -> io::Result<Program> + Send + Sync>;

/// The cluster and the mode that a program is told of at its start.
#[derive(Debug, Clone)]
pub struct ProgramOptions {
    /// PD's members, `host:port`.
    pub pd_endpoints: Vec<String>,
    /// Make all writes in TiKV's atomic mode, as CAS demands.
    pub atomic: bool,
    /// The deadline of an operation.
    pub op_timeout: Duration,
    /// The certificates of a cluster with TLS.
    pub security: Option<Security>,
    /// The version of TiKV's API that the stores speak.
    pub api_version: ApiVersion,
    /// The file that its stderr goes to, for sentences about a program that cannot be used.
    pub log: PathBuf,
}

/// A process whose exit status is available. [`Program::process`](Program::process) may hold
/// a `Box<dyn ChildProcess>`.
pub trait ChildProcess: Send {
    /// Its process ID.
    fn id(&self) -> u32;

    /// Its exit status, if it has exited.
    fn status(&self) -> Option<ExitStatus>;

    /// Stops it and its children, as SIGSTOP does.
    fn pause(&self);

    /// Lets them continue.
    fn resume(&self);
}
