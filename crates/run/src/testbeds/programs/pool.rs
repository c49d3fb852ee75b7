//! The processes of a client program, each behind a proxy of its own.
//!
//! No cache or background task of a library may outlive its episode. A program that declares
//! `reset` discards them on request, and its processes are used again. Any other is started anew.
//! The proxies and pipes are served only while a method of the pool, or its runtime, runs.

use super::{
    activity::Threads,
    proxy::{Backend, Proxy},
};
use crate::testbeds::cluster::other;
use client::{ProgramOptions, ScheduledApi, ScheduledProgram, StartProgram};
use episodes::Trouble;
use futures::future::join_all;
use nemesis::awake::Instant;
use plan::config::{Config, hide_arguments};
use std::{sync::Arc, time::Duration};
use targets::{client_process_id, under_test::UnderTest};
use tokio::{
    runtime::{Builder, Runtime},
    task::yield_now,
    time::timeout,
};

/// A program whose threads never all wait counts as settled after this time.
const SETTLES_WITHIN: Duration = Duration::from_secs(2);
const BUSY_POLL: Duration = Duration::from_micros(300);
/// Each round runs the tasks that are ready, and then polls the sockets and pipes.
const ROUNDS: usize = 3;
/// A process that takes longer to reset is replaced.
const RESETS_WITHIN: Duration = Duration::from_secs(10);
/// The timeout of a raw operation. The tester causes all earlier timeouts itself.
const OPERATION_WITHIN: Duration = Duration::from_mins(1);

pub(crate) struct Pool {
    start: StartProgram,
    /// The user's command, whose arguments the program may print.
    words: Vec<String>,
    options: ProgramOptions,
    api: ScheduledApi,
    spare: Vec<Worker>,
    pub(crate) backend: Arc<Backend>,
    pub(crate) runtime: Runtime,
}

/// One process.
pub(crate) struct Worker {
    pub(crate) program: Arc<ScheduledProgram>,
    pub(crate) proxy: Proxy,
    process_id: Option<u32>,
    is_atomic: bool,
}

impl Pool {
    pub(crate) fn new(
        config: &Config,
        target: &UnderTest,
        backend: Backend,
        api: ScheduledApi,
    ) -> Result<Self, Trouble> {
        let (start, log) = target.client_program(config);
        let options = ProgramOptions {
            pd_endpoints: Vec::new(),
            atomic: false,
            op_timeout: OPERATION_WITHIN,
            security: None,
            api_version: config.cluster.api_version.into(),
            log,
        };
        Ok(Self {
            start,
            words: config.workload.client_words(),
            options,
            api,
            spare: Vec::new(),
            backend: Arc::new(backend),
            runtime: Builder::new_current_thread().enable_all().build().map_err(other)?,
        })
    }

    /// Returns a process whose library has done nothing yet. `atomic` is the mode of raw writes.
    pub(crate) fn take(&mut self, atomic: bool) -> Result<Worker, Trouble> {
        while let Some(at) = self.spare.iter().rposition(|worker| worker.is_atomic == atomic) {
            let worker = self.spare.remove(at);
            if worker.program.exit_status().is_none() {
                return Ok(worker);
            }
        }
        self.runtime.block_on(async {
            let proxy = Proxy::serve(Arc::clone(&self.backend)).await.map_err(other)?;
            let pd_endpoints = vec![proxy.pd()];
            let options = ProgramOptions { pd_endpoints, atomic, ..self.options.clone() };
            let program = (self.start)();
            let process_id = program.as_ref().ok().and_then(client_process_id);
            let started = ScheduledProgram::start(program, &options, self.api).await;
            let program = Arc::new(started.map_err(|why| other(self.hidden(&why)))?);
            Ok(Worker { program, proxy, process_id, is_atomic: atomic })
        })
    }

    /// Takes back a process that has only shaken hands, which spares the start of another.
    pub(crate) fn put_back_unused(&mut self, worker: Worker) {
        self.spare.push(worker);
    }

    /// Ends the work of these processes. Afterwards none of their writes can reach a store.
    pub(crate) fn put_back(&mut self, mut workers: Vec<Worker>) {
        workers.retain(|worker| worker.program.can_reset());
        let reset = async |worker: Worker| {
            // The program first learns that the errors of its open calls no longer matter.
            let is_asked = worker.program.ask_to_reset().await;
            worker.proxy.detach();
            let confirmed = timeout(RESETS_WITHIN, worker.program.await_reset()).await;
            (is_asked && confirmed == Ok(true)).then_some(worker)
        };
        let workers = self.runtime.block_on(join_all(workers.into_iter().map(reset)));
        let workers: Vec<Worker> = workers.into_iter().flatten().collect();
        self.runtime.block_on(self.backend.await_calls());
        self.settle(&workers.iter().collect::<Vec<_>>());
        self.spare.extend(workers);
    }

    /// Serves the processes until nothing happens between two looks at their threads. A process
    /// whose proxy has been quiet since the last time is still waiting, and needs no look.
    /// It returns early if one has asked PD for a route or an address, which the caller answers.
    pub(crate) fn settle(&self, workers: &[&Worker]) {
        let deadline = Instant::now() + SETTLES_WITHIN;
        let mut threads = Threads::default();
        let mut woken: Vec<&Worker> = Vec::new();
        let mut before = None;
        while Instant::now() < deadline {
            self.serve();
            woken.extend(workers.iter().copied().filter(|worker| worker.proxy.take_activity()));
            if workers.iter().filter(|worker| worker.proxy.take_lookup()).count() > 0 {
                for worker in woken {
                    worker.proxy.note_activity();
                }
                return;
            }
            for process in woken.iter().filter_map(|worker| worker.process_id) {
                threads.watch(process);
            }
            let now = if self.backend.is_busy() { None } else { threads.look() };
            match now {
                None => std::thread::sleep(BUSY_POLL),
                Some(_) if now == before => return,
                Some(_) => threads.add_new(),
            }
            before = now;
        }
    }

    pub(crate) fn serve(&self) {
        self.runtime.block_on(async {
            for _ in 0..ROUNDS {
                yield_now().await;
            }
        });
    }

    /// Removes the arguments of the user's command from a text of the program.
    pub(crate) fn hidden(&self, text: &str) -> String {
        hide_arguments(&self.words, text)
    }
}
