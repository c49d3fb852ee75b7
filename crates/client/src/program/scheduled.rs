//! One process of a client program that a scheduler drives: it has no deadline, and it is told when
//! PD's clock jumps.

use super::{
    Program, ProgramNeeds, ProgramOptions,
    messages::{self, Response, broken},
    process::{Handshake, Process, Replies, Requests},
    supervisor::ChildProcess,
};
use crate::{Cause, ClientError, Reply, RequestOutcome, ScriptClient};
use futures::future::BoxFuture;
use histories::Key;
use std::{any::Any, io, process::ExitStatus, time::Duration};
use tokio::sync::Mutex;
use transactions::{Options, Script, Statement};

/// A process that executes scripts. It is killed when this is dropped.
pub struct ScheduledProgram {
    requests: Mutex<Requests>,
    replies: Mutex<Replies>,
    options: Options,
    running: Mutex<Box<dyn Any + Send>>,
}

impl ScheduledProgram {
    /// Shakes hands with a new process. The error is a sentence for the user.
    pub fn start(
        program: io::Result<Program>,
        options: &ProgramOptions,
    ) -> BoxFuture<'static, Result<Self, String>> {
        let handshake = Handshake::new(options, Some(ProgramNeeds::of_scheduler()));
        Box::pin(async move {
            let Process { requests, replies, abilities, running, .. } =
                Process::start(program, &handshake).await?;
            let (requests, replies) = (Mutex::new(requests), Mutex::new(replies));
            Ok(Self { requests, replies, options: abilities.options(), running: running.into() })
        })
    }

    /// The options that the program supports.
    pub fn options(&self) -> &Options {
        &self.options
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

    async fn ask(&self, request: &[u8], of: &[Statement]) -> Result<Response, ClientError> {
        self.requests.lock().await.send(request).await.map_err(broken)?;
        let line = self.replies.lock().await.receive().await.map_err(broken)?;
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
