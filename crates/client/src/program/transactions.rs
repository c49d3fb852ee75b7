//! The transactions of a workload, executed by the processes of a client program.
//!
//! A transaction keeps its process from `begin` to `commit`. Until `commit` is sent, it fails
//! whatever the process does, because nothing may commit it. From then on, only the program's own
//! *fail* is a failure.

use super::{
    drawing::Drawing,
    messages::{self, Response, broken},
    pool::Pool,
};
use crate::{
    ClientError, OpenTransaction, RawKv, ReplicaReads, Reply, RequestOutcome, TransactionalOptions,
    attempts::AttemptLog,
    logs::effects::TransactionEffect,
    process::{
        abilities::ProgramNeeds,
        launch::{LIBRARY_SHARE, ProgramOptions, StartProgram},
        protocol::{Handshake, Process},
        supervisor::Supervisor,
    },
    request::execute,
    transaction_steps::{no_answer, not_applied},
};
use futures::future::BoxFuture;
use histories::{Mode, Operation, Seen, Step};
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::time::{Instant, timeout_at};
use transactions::{Options, Release, Statement};

/// A client whose transactions are executed by processes of another program.
#[derive(Clone)]
pub struct ProgramTransactions {
    pool: Arc<Pool>,
    lists: bool,
    state: Arc<Mutex<State>>,
}

struct State {
    drawing: Drawing,
    effects: BTreeMap<TransactionEffect, u64>,
    /// Whole transactions, because the program's requests are not seen.
    stale_reads: ReplicaReads,
}

struct Open {
    client: ProgramTransactions,
    process: Process,
    mode: Mode,
    options: Options,
    deadline: Instant,
    seen: Vec<Seen>,
}

impl ProgramTransactions {
    /// A client that starts a process for each transaction that overlaps with others. `seed` draws
    /// the options of each, among those that the `oldest` store has.
    pub fn new(
        (start, program): (StartProgram, &ProgramOptions),
        (options, needs): (&TransactionalOptions, ProgramNeeds),
        seed: u64,
        oldest: Option<Release>,
    ) -> Self {
        let drawing = Drawing::new(seed, needs.options().clone(), oldest);
        let state =
            State { drawing, effects: BTreeMap::new(), stale_reads: ReplicaReads::default() };
        let pool = Pool::new(start, Handshake::new(program, Some(needs)));
        Self { pool, lists: options.lists, state: Arc::new(Mutex::new(state)) }
    }

    async fn open(
        &self,
        mode: Mode,
        steps: &[Step],
        timeout: Duration,
    ) -> Result<Open, ClientError> {
        let deadline = Instant::now() + timeout;
        let process = self.pool.take_by(deadline).await?;
        let options = self.state.lock().drawing.options(&process.abilities.options(), mode, steps);
        let statements = self.state.lock().drawing.statements((mode, &options), steps);
        self.state.lock().stale_reads.sent += u64::from(matches!(mode, Mode::Stale(_)));
        let share = (deadline - Instant::now()).mul_f64(LIBRARY_SHARE);
        let request = messages::begin((mode, &options), &statements, Some(share));
        let mut open =
            Open { client: self.clone(), process, mode, options, deadline, seen: Vec::new() };
        match open.ask(&request, &statements).await.map(Response::into_seen) {
            Ok(Ok(seen)) => Ok(Open { seen, ..open }),
            Err(error) => {
                self.pool.supervisor.retire(open.process, "begin").await;
                Err(error)
            }
            Ok(Err(error)) => {
                self.pool.put_back(open.process);
                Err(error)
            }
        }
    }
}

impl RawKv for ProgramTransactions {
    fn execute<'a>(&'a self, operation: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        Box::pin(execute(self, operation, timeout))
    }

    fn prepare(&self, clients: usize) -> BoxFuture<'_, Result<(), String>> {
        Box::pin(self.pool.prepare(clients))
    }

    fn take_instances(&self) -> Vec<Arc<dyn RawKv>> {
        self.pool.split().map(|pool| Arc::new(Self { pool, ..self.clone() }) as _).collect()
    }

    fn supervisor(&self) -> Option<&Supervisor> {
        Some(&self.pool.supervisor)
    }

    fn replica_reads(&self) -> ReplicaReads {
        self.state.lock().stale_reads
    }

    fn transaction_effects(&self, effect: TransactionEffect) -> u64 {
        self.state.lock().effects.get(&effect).copied().unwrap_or_default()
    }

    fn use_options(&self, options: &Options) {
        self.state.lock().drawing.allowed.clone_from(options);
    }

    fn begin<'a>(
        &'a self,
        mode: Mode,
        steps: &'a [Step],
        timeout: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn OpenTransaction>, Reply>> {
        Box::pin(async move {
            match self.open(mode, steps, timeout).await {
                Ok(open) => Ok(Box::new(open) as Box<dyn OpenTransaction>),
                Err(error) => Err(not_applied(error, AttemptLog::default())),
            }
        })
    }
}

impl Open {
    /// After an error the process must not be used again.
    async fn ask(&mut self, request: &[u8], of: &[Statement]) -> Result<Response, ClientError> {
        let line = timeout_at(self.deadline, self.process.ask(request)).await;
        let line = line.map_err(|_| no_answer())?.map_err(broken)?;
        let response = Response::read(&line, of, self.client.lists)
            .inspect_err(|why| self.client.pool.supervisor.note_malformed(why))
            .map_err(broken)?;
        for option in &response.used {
            *self
                .client
                .state
                .lock()
                .effects
                .entry(TransactionEffect::Used(*option))
                .or_default() += 1;
        }
        Ok(response)
    }
}

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(mut self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        Box::pin(async move {
            let statements =
                self.client.state.lock().drawing.statements((self.mode, &self.options), &writes);
            let outcome = match self.ask(&messages::commit(&statements), &statements).await {
                Ok(response) => {
                    self.client.pool.put_back(self.process);
                    response.into_outcome(self.seen)
                }
                Err(error) => {
                    self.client.pool.supervisor.retire(self.process, "commit").await;
                    RequestOutcome::Unknown(error)
                }
            };
            if let (Mode::Stale(_), RequestOutcome::Ok(_)) = (self.mode, &outcome) {
                self.client.state.lock().stale_reads.served += 1;
            }
            Reply { outcome, attempts: Vec::new() }
        })
    }
}
