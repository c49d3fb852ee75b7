//! A client in another program, in any language: its library is judged together with the cluster.
//!
//! In: an operation. Out: the program's word for it. The program reads a line for each operation
//! and answers with a line; `docs/clients.md` specifies both. A process has one operation at a
//! time, so there are as many processes as operations overlap. One that misses a deadline, ends or
//! answers with something else is ended, and its operation is unknown: nobody knows what its
//! library still sends. *Fail* is taken at its word: if the operation took effect all the same, the
//! library broke its promise, and the judge finds that.

use crate::attempts::AttemptLog;
use crate::fate::{Sent, fate};
use crate::{Cause, ClientError, Operation, RawKv, Reply, RequestOutcome, Security};
use futures::future::BoxFuture;
use histories::{Outcome, jsonl::exchange};
use proto::kvrpcpb::ApiVersion;
use serde::Deserialize;
use serde_json::json;
use std::any::Any;
use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::sync::Notify;
use tokio::time::{Instant, timeout, timeout_at};

/// The version of the line protocol.
pub const PROTOCOL: u64 = 1;
/// The keyspace of clients that name none; every cluster with API V2 has it.
const KEYSPACE: &str = "DEFAULT";
/// The time in which a process must be ready: a virtual machine starts slowly on a busy computer.
const READY_WITHIN: Duration = Duration::from_mins(1);
/// The largest reply that is taken, bytes.
const REPLY_BYTES_MAX: u64 = 64 << 20;
/// The part of an operation's deadline that the library gets, so that its own error arrives in
/// time.
const LIBRARY_SHARE: f64 = 0.8;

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

/// A client whose operations are carried out by processes of another program.
pub struct ProgramClient {
    pool: Arc<Pool>,
}

/// The processes without an operation, and those that are on their way.
struct Pool {
    start: StartProgram,
    session: Vec<u8>,
    log: PathBuf,
    state: Mutex<PoolState>,
    changed: Notify,
}

#[derive(Default)]
struct PoolState {
    idle: Vec<Process>,
    starting: usize,
    waiting: usize,
    /// The reason why the last process could not be started.
    refused: Option<String>,
}

struct Process {
    requests: Box<dyn AsyncWrite + Send + Unpin>,
    replies: BufReader<Box<dyn AsyncRead + Send + Unpin>>,
    _running: Box<dyn Any + Send>,
}

/// The program's answer to its first line.
#[derive(Deserialize)]
#[serde(untagged)]
enum Ready {
    Serves { protocol: u64 },
    Refuses { error: String },
}

impl ProgramClient {
    /// A client that starts a process for each operation that overlaps with others.
    pub fn new(start: StartProgram, options: &ProgramOptions) -> Self {
        let tls = options.security.as_ref();
        let tls = tls.map(|it| json!({ "ca": it.ca, "cert": it.cert, "key": it.key }));
        let is_v2 = options.api_version == ApiVersion::V2;
        let session = json!({
            "protocol": PROTOCOL, "pd": options.pd_endpoints, "atomic": options.atomic, "tls": tls,
            "timeout_ms": options.op_timeout.mul_f64(LIBRARY_SHARE).as_millis() as u64,
            "api_version": if is_v2 { 2 } else { 1 }, "keyspace": is_v2.then_some(KEYSPACE),
        });
        let session = session.to_string().into_bytes();
        let (state, changed, log) = (Mutex::default(), Notify::new(), options.log.clone());
        Self { pool: Arc::new(Pool { start, session, log, state, changed }) }
    }

    async fn perform(&self, operation: &Operation, timeout: Duration) -> Reply {
        let (deadline, log) = (Instant::now() + timeout, AttemptLog::default());
        let mut process = match timeout_at(deadline, self.pool.take()).await {
            Ok(Ok(process)) => process,
            not_started => {
                let late = || "no client process was ready within the deadline".to_owned();
                let why = not_started.map_or_else(|_| late(), |it| it.err().unwrap_or_else(late));
                let error = ClientError::new(Cause::DeadlineBeforeSending, why);
                return Reply {
                    outcome: RequestOutcome::NotApplied(error),
                    attempts: log.finish(),
                };
            }
        };
        let sent = if operation.is_read() { Sent::Read } else { Sent::WritePerhapsOften };
        let attempt = log.begin(None, None);
        let answered = timeout_at(deadline, process.ask(operation)).await;
        let outcome = match answered {
            Ok(Ok(outcome)) => {
                self.pool.put_back(process);
                outcome
            }
            Ok(Err(why)) => fate(Cause::Other, sent).outcome(ClientError::new(Cause::Other, why)),
            Err(_) => {
                let why = format!("no response within {} ms", timeout.as_millis());
                fate(Cause::Deadline, sent).outcome(ClientError::new(Cause::Deadline, why))
            }
        };
        let error = match &outcome {
            RequestOutcome::Ok(_) => None,
            RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => {
                Some(error.message.clone())
            }
        };
        log.end(&attempt, error);
        Reply { outcome, attempts: log.finish() }
    }
}

impl RawKv for ProgramClient {
    fn execute<'a>(&'a self, operation: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        Box::pin(self.perform(operation, timeout))
    }

    /// Starts a process for each of so many clients, so that none waits for one in the run.
    fn prepare(&self, clients: usize) -> BoxFuture<'_, Result<(), String>> {
        Box::pin(async move {
            let taken = (0..clients).map(|_| self.pool.take());
            for process in futures::future::try_join_all(taken).await? {
                self.pool.put_back(process);
            }
            Ok(())
        })
    }
}

impl Pool {
    /// Takes an idle process, or waits for a fresh one. The error is the reason why there is none.
    async fn take(self: &Arc<Self>) -> Result<Process, String> {
        let _waiting = Waiting::begin(self);
        loop {
            let changed = self.changed.notified();
            {
                let mut state = self.state();
                if let Some(process) = state.idle.pop() {
                    return Ok(process);
                }
                if let Some(refused) = state.refused.take() {
                    return Err(refused);
                }
                if state.starting < state.waiting {
                    state.starting += 1;
                    tokio::spawn(Arc::clone(self).start_one());
                }
            }
            changed.await;
        }
    }

    /// Starts a process. It goes on when nobody waits any more: the next operation takes it.
    async fn start_one(self: Arc<Self>) {
        let started = Process::start(&self.start, &self.session).await;
        let mut state = self.state();
        state.starting -= 1;
        match started {
            Ok(process) => state.idle.push(process),
            Err(why) => {
                state.refused = Some(format!("{why}; its log is {}", self.log.display()));
            }
        }
        drop(state);
        self.changed.notify_waiters();
    }

    fn put_back(&self, process: Process) {
        self.state().idle.push(process);
        self.changed.notify_waiters();
    }

    fn state(&self) -> MutexGuard<'_, PoolState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// An operation that waits for a process.
struct Waiting<'a>(&'a Pool);

impl<'a> Waiting<'a> {
    fn begin(pool: &'a Pool) -> Self {
        pool.state().waiting += 1;
        Self(pool)
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.state().waiting -= 1;
    }
}

impl Process {
    async fn start(start: &StartProgram, session: &[u8]) -> Result<Self, String> {
        let refused = |error: io::Error| format!("cannot start the client program: {error}");
        let Program { requests, replies, process } = start().map_err(refused)?;
        let mut started = Self { requests, replies: BufReader::new(replies), _running: process };
        // A program that exits at once may not take the line. What it printed says more.
        let greet = async { (started.send(session).await, started.receive().await) };
        let said = timeout(READY_WITHIN, greet).await;
        let late = || format!("the client program was not ready within {READY_WITHIN:?}");
        let (sent, said) = said.map_err(|_| late())?;
        let said = said?;
        match serde_json::from_slice(&said) {
            Ok(Ready::Serves { protocol: PROTOCOL }) => sent.map(|()| started),
            Ok(Ready::Serves { protocol }) => {
                Err(format!("the client program uses protocol version {protocol}, not {PROTOCOL}"))
            }
            Ok(Ready::Refuses { error }) => {
                Err(format!("the client program reported an error: {error}"))
            }
            Err(_) => Err(not_understood(&said)),
        }
    }

    async fn ask(&mut self, operation: &Operation) -> Result<RequestOutcome, String> {
        self.send(&exchange::request(operation)).await?;
        let line = self.receive().await?;
        let (outcome, error) = exchange::reply(operation, &line)
            .map_err(|reason| format!("{}: {reason}", not_understood(&line)))?;
        let error = || {
            let why = error.unwrap_or_else(|| "the client gave no reason".to_owned());
            ClientError::new(Cause::Other, why)
        };
        Ok(match outcome {
            Outcome::Ok(answer) => RequestOutcome::Ok(answer),
            Outcome::Fail => RequestOutcome::NotApplied(error()),
            Outcome::Info => RequestOutcome::Unknown(error()),
        })
    }

    async fn send(&mut self, line: &[u8]) -> Result<(), String> {
        let broken = |error: io::Error| format!("cannot write to the client program: {error}");
        self.requests.write_all(&[line, b"\n"].concat()).await.map_err(broken)?;
        self.requests.flush().await.map_err(broken)
    }

    async fn receive(&mut self) -> Result<Vec<u8>, String> {
        let mut reply = Vec::new();
        let mut replies = (&mut self.replies).take(REPLY_BYTES_MAX);
        let read = replies.read_until(b'\n', &mut reply).await;
        read.map_err(|error| format!("cannot read from the client program: {error}"))?;
        match reply.pop() {
            Some(b'\n') => Ok(reply),
            _ => Err("the client program exited".to_owned()),
        }
    }
}

fn not_understood(line: &[u8]) -> String {
    let line = String::from_utf8_lossy(line);
    format!(
        "the client program sent an invalid response: {:?}",
        line.chars().take(80).collect::<String>()
    )
}
