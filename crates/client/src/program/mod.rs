//! A client in another program, in any language: its library is judged together with the cluster.
//!
//! In: an operation. Out: the program's word for it. The program reads a line for each operation
//! and answers with a line; `docs/clients.md` specifies both. A process has one operation at a
//! time, so there are as many processes as operations overlap. One that misses a deadline, ends or
//! answers with something else is replaced, and its operation is unknown: nobody knows what its
//! library still sends. *Fail* is taken at its word: if the operation took effect all the same, the
//! library broke its promise, and the judge finds that.
//!
//! This file has version 1 of the protocol, for raw operations. Version 2 has transactions: those of
//! workloads (`transactions`), and those that a scheduler drives (`scheduled`).
mod drawing;
mod messages;
mod pool;
mod scheduled;
mod support;
#[cfg(test)]
mod tests;
mod transactions;

use crate::attempts::AttemptLog;
use crate::fate::{Sent, fate};
use crate::process::excerpt::excerpt;
use crate::process::launch::{ProgramOptions, StartProgram};
use crate::process::protocol::{Handshake, Process, not_understood};
use crate::process::supervisor::Supervisor;
use crate::{Cause, ClientError, RawKv, Reply, RequestOutcome, transaction_steps};
use futures::future::BoxFuture;
use histories::{Operation, Outcome, jsonl::exchange};
use pool::Pool;
pub use scheduled::{ProgramFailure, ScheduledApi, ScheduledProgram};
use std::sync::Arc;
use std::time::Duration;
pub use support::ProgramUse;
use tokio::time::{Instant, timeout_at};
pub use transactions::ProgramTransactions;

/// A client whose operations are carried out by processes of another program.
pub struct ProgramClient {
    pool: Arc<Pool>,
}

impl ProgramClient {
    /// A client that starts a process for each operation that overlaps with others.
    pub fn new(start: StartProgram, options: &ProgramOptions) -> Self {
        Self { pool: Pool::new(start, Handshake::new(options, None)) }
    }

    async fn perform(&self, operation: &Operation, timeout: Duration) -> Reply {
        let (deadline, log) = (Instant::now() + timeout, AttemptLog::default());
        let mut process = match self.pool.take_by(deadline).await {
            Ok(process) => process,
            Err(error) => return transaction_steps::not_applied(error, log),
        };
        let sent = if operation.is_read() { Sent::Read } else { Sent::WritePerhapsOften };
        let attempt = log.begin(None, None);
        let answered =
            timeout_at(deadline, ask(&mut process, operation, &self.pool.supervisor)).await;
        let outcome = match answered {
            Ok(Ok(outcome)) => {
                process.has_failed |= !matches!(outcome, RequestOutcome::Ok(_));
                self.pool.put_back(process);
                outcome
            }
            Ok(Err(why)) => {
                self.pool.supervisor.retire(process, operation.name()).await;
                fate(Cause::Other, sent).outcome(ClientError::new(Cause::Other, why))
            }
            Err(_) => {
                // A program may rely on being stopped before its library repeats the write that a
                // fault interrupted. One that has reported an error handles faults itself.
                if operation.is_read() || process.has_failed {
                    self.pool.supervisor.retire(process, operation.name()).await;
                } else {
                    self.pool.supervisor.retire_paused(process, operation.name()).await;
                }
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

    fn supports(&self, name: &str) -> bool {
        self.pool.supports(name)
    }

    fn take_instances(&self) -> Vec<Arc<dyn RawKv>> {
        self.pool.split().map(|pool| Arc::new(Self { pool }) as _).collect()
    }

    fn supervisor(&self) -> Option<&Supervisor> {
        Some(&self.pool.supervisor)
    }

    /// Starts a process for each of so many clients, so that none waits for one in the run.
    fn prepare(&self, clients: usize) -> BoxFuture<'_, Result<(), String>> {
        Box::pin(self.pool.prepare(clients))
    }
}

async fn ask(
    process: &mut Process,
    operation: &Operation,
    supervisor: &Supervisor,
) -> Result<RequestOutcome, String> {
    let line = process.ask(&exchange::request(operation)).await?;
    raw_outcome(operation, &line).inspect_err(|why| supervisor.note_malformed(why))
}

/// Reads the response to a raw operation. The error says why it is invalid.
fn raw_outcome(operation: &Operation, line: &[u8]) -> Result<RequestOutcome, String> {
    let (outcome, error) = exchange::reply(operation, line)
        .map_err(|reason| excerpt(&format!("{}: {reason}", not_understood(line))))?;
    Ok(match outcome {
        Outcome::Ok(answer) => RequestOutcome::Ok(answer),
        Outcome::Fail => RequestOutcome::NotApplied(reported(error.as_deref())),
        Outcome::Info => RequestOutcome::Unknown(reported(error.as_deref())),
    })
}

/// The error that a program gave for an outcome other than *ok*.
fn reported(error: Option<&str>) -> ClientError {
    ClientError::new(Cause::Other, excerpt(error.unwrap_or("the client gave no reason")))
}
