//! The clients of an episode.
//!
//! The direct client runs on a paused clock with the gate as its only transport. A sleep on that
//! clock ends only when every task waits, which tells exactly when the clients have settled.

use crate::testbeds::gate::Gate;
use client::{
    DirectClient, DirectOptions, DirectTransactions, RequestOutcome, ScriptClient,
    TransactionalOptions,
};
use episodes::{Job, Trouble};
use histories::Answer;
use proto::kvrpcpb::ApiVersion;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::{
    runtime::{Builder, Runtime},
    task::JoinHandle,
    time::sleep,
};

/// Only the scheduler lets a call time out.
const NEVER: Duration = Duration::from_hours(24);

/// Clients of some kind. Their calls and outcomes go to their gates.
pub(crate) trait Clients {
    fn start(&mut self, gate: Gate, job: Job) -> Result<(), Trouble>;
    /// Lets the clients react. `idle` is the number of times in a row that one of them was still
    /// without a call. Returns false if waiting longer is useless.
    fn run(&mut self, idle: u32) -> bool;
    /// Tells the clients that PD's clock has jumped.
    fn advance(&mut self, time: Duration);
    fn kill(&mut self, client: u8);
    /// The clients whose processes have exited by themselves, each with its status.
    fn crashes(&self) -> Vec<(u8, String)> {
        Vec::new()
    }
    /// Ends the episode.
    fn reset(&mut self);
}

pub(crate) struct DirectClients {
    api_version: ApiVersion,
    runtime: Option<Runtime>,
    tasks: BTreeMap<u8, JoinHandle<()>>,
}

impl DirectClients {
    pub(crate) fn new(api_version: ApiVersion) -> Self {
        Self { api_version, runtime: None, tasks: BTreeMap::new() }
    }

    fn client(&self, gate: Gate) -> Arc<DirectTransactions> {
        let direct = DirectOptions {
            pd_timeout: NEVER,
            connector: Arc::new(gate),
            ..DirectOptions::default()
        };
        let options = TransactionalOptions {
            async_commit: false,
            one_phase: false,
            lists: false,
            rpc_timeout: NEVER,
            api_version: self.api_version,
        };
        DirectTransactions::new(
            DirectClient::new(vec!["pd".into()], direct),
            options,
            Arc::default(),
        )
    }
}

/// Executes a job, and tells the gate its outcome.
pub(crate) async fn work(client: &dyn ScriptClient, gate: &Gate, job: Job) {
    gate.finish(match job {
        Job::Transaction(script) => client.run(&script).await.outcome,
        Job::Gc(ranges, options) => match client.resolve_for_gc(&ranges, &options).await {
            Ok(()) => RequestOutcome::Ok(Answer::Done),
            Err(error) => RequestOutcome::NotApplied(error),
        },
    });
}

impl Clients for DirectClients {
    fn start(&mut self, gate: Gate, job: Job) -> Result<(), Trouble> {
        let (number, client) = (gate.client, self.client(gate.clone()));
        let runtime = match self.runtime.take() {
            Some(runtime) => Ok(runtime),
            None => Builder::new_current_thread().enable_time().start_paused(true).build(),
        };
        let runtime = self.runtime.insert(runtime.map_err(|it| Trouble::Other(it.to_string()))?);
        self.tasks.insert(number, runtime.spawn(async move { work(&client, &gate, job).await }));
        Ok(())
    }

    fn run(&mut self, idle: u32) -> bool {
        // Together these outlast the client's longest backoff.
        self.advance(Duration::from_millis(1 << (2 * idle)));
        idle < 5
    }

    fn advance(&mut self, time: Duration) {
        self.runtime.iter().for_each(|runtime| runtime.block_on(async { sleep(time).await }));
    }

    fn kill(&mut self, client: u8) {
        self.tasks.remove(&client).iter().for_each(JoinHandle::abort);
    }

    fn reset(&mut self) {
        self.tasks.clear();
        self.runtime = None;
    }
}
