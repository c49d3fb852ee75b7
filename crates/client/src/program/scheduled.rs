//! One process of a client program that a scheduler drives: it has no deadline, and it is told when
//! PD's clock jumps.

use super::{
    ProgramUse,
    messages::{self, Response, broken},
    raw_outcome,
};
use crate::process::abilities::Abilities;
use crate::process::launch::{ChildProcess, Program, ProgramOptions};
use crate::process::protocol::{Process, Replies, Requests};
use crate::{Cause, ClientError, Reply, RequestOutcome, ScriptClient};
use futures::future::BoxFuture;
use histories::{Key, Operation, jsonl::exchange};
use std::{any::Any, io, process::ExitStatus, time::Duration};
use tokio::sync::Mutex;
use transactions::{Options, Script, Statement};

/// What a process is asked to execute.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScheduledApi {
    /// Raw operations.
    Raw,
    /// Transactions.
    Transactional,
}

/// Why a raw operation has no outcome.
#[derive(Debug)]
pub enum ProgramFailure {
    /// The process has exited or closed a pipe.
    Exited(String),
    /// Its response violates the protocol.
    Invalid(String),
}

/// A process that executes scripts or raw operations. It is killed when this is dropped.
pub struct ScheduledProgram {
    requests: Mutex<Requests>,
    replies: Mutex<Replies>,
    api: ScheduledApi,
    abilities: Abilities,
    running: Mutex<Box<dyn Any + Send>>,
}

impl ScheduledProgram {
    /// Shakes hands with a new process. The error is a sentence for the user.
    pub fn start(
        program: io::Result<Program>,
        options: &ProgramOptions,
        api: ScheduledApi,
    ) -> BoxFuture<'static, Result<Self, String>> {
        let handshake = ProgramUse::Scheduled(api).handshake(options);
        Box::pin(async move {
            let Process { requests, replies, abilities, running, .. } =
                Process::start(program, &handshake).await?;
            let (requests, replies) = (Mutex::new(requests), Mutex::new(replies));
            Ok(Self { requests, replies, api, abilities, running: running.into() })
        })
    }

    /// The options that the program supports.
    pub fn options(&self) -> Options {
        self.abilities.options()
    }

    /// Returns true if the program has this raw operation or argument, or this mode or statement.
    pub fn supports(&self, name: &str) -> bool {
        match self.api {
            ScheduledApi::Raw => self.abilities.raw.supports(name),
            ScheduledApi::Transactional => self.abilities.has(name),
        }
    }

    /// The name of its library; empty if it gave none.
    pub fn library(&self) -> &str {
        &self.abilities.common.library
    }

    /// The version of that library; empty if it gave none.
    pub fn library_version(&self) -> &str {
        &self.abilities.common.library_version
    }

    /// Returns true if the process can replace its instance of the library by a new one.
    pub fn can_reset(&self) -> bool {
        self.abilities.common.reset
    }

    /// Asks for that. Returns false if the process no longer reads.
    pub fn ask_to_reset(&self) -> BoxFuture<'_, bool> {
        Box::pin(async move { self.requests.lock().await.send(&messages::reset()).await.is_ok() })
    }

    /// Skips the response to an abandoned request. Returns false if the process exits instead.
    pub fn await_reset(&self) -> BoxFuture<'_, bool> {
        Box::pin(async move {
            let mut replies = self.replies.lock().await;
            while let Ok(line) = replies.receive().await {
                if messages::confirms_reset(&line) {
                    return true;
                }
            }
            false
        })
    }

    /// Executes a raw operation.
    pub fn execute<'a>(
        &'a self,
        operation: &'a Operation,
    ) -> BoxFuture<'a, Result<RequestOutcome, ProgramFailure>> {
        Box::pin(async move {
            let line = self.exchange(&exchange::request(operation)).await;
            raw_outcome(operation, &line.map_err(ProgramFailure::Exited)?)
                .map_err(ProgramFailure::Invalid)
        })
    }

    /// The status of the process, if it has exited.
    pub fn exit_status(&self) -> Option<ExitStatus> {
        self.running.try_lock().ok()?.downcast_ref::<Box<dyn ChildProcess>>()?.status()
    }

    /// Tells the process that PD's clock has jumped.
    pub fn advance_clock(&self, time: Duration) -> BoxFuture<'_, ()> {
        // If the process has exited, its job reports that.
        Box::pin(async move { _ = self.requests.lock().await.send(&messages::clock(time)).await })
    }

    async fn exchange(&self, request: &[u8]) -> Result<Vec<u8>, String> {
        self.requests.lock().await.send(request).await?;
        self.replies.lock().await.receive().await
    }

    async fn ask(&self, request: &[u8], of: &[Statement]) -> Result<Response, ClientError> {
        let line = self.exchange(request).await.map_err(broken)?;
        Response::read(&line, of, false).map_err(broken)
    }

    /// The error is a definite failure.
    async fn transact(&self, script: &Script) -> Result<RequestOutcome, ClientError> {
        let begin = messages::begin((script.mode, &script.options), &script.statements, None);
        let seen = self.ask(&begin, &script.statements).await?.into_seen()?;
        if script.rolls_back {
            self.ask(&messages::rollback(), &[]).await?;
            return Err(ClientError::new(Cause::RefusedByClient, "rolled back"));
        }
        let committed = self.ask(&messages::commit(&[]), &[]).await;
        Ok(committed.map_or_else(RequestOutcome::Unknown, |it| it.into_outcome(seen)))
    }
}

impl ScriptClient for ScheduledProgram {
    fn run<'a>(&'a self, script: &'a Script) -> BoxFuture<'a, Reply> {
        Box::pin(async move {
            let outcome = self.transact(script).await.unwrap_or_else(RequestOutcome::NotApplied);
            Reply { outcome, attempts: Vec::new() }
        })
    }

    fn resolve_for_gc<'a>(
        &'a self,
        ranges: &'a [(Key, Key)],
        options: &'a Options,
    ) -> BoxFuture<'a, Result<(), ClientError>> {
        Box::pin(async move {
            self.ask(&messages::resolve_locks(ranges, options), &[]).await?.into_seen().map(drop)
        })
    }
}
