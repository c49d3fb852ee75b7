//! The clients of an episode as processes of a client program.
//!
//! Each client is a new process with a `proxy` of its own, so that no cache or background task
//! outlives its episode, and a killed client is silent. The proxies and pipes are served only while
//! the scheduler lets the clients run. The clients have settled when none of their threads does
//! (`activity`).

mod activity;
mod proxy;

use crate::testbeds::{
    clients::{Clients, work},
    cluster::{Cluster, other},
    gate::Gate,
};
use activity::Activity;
use client::{ProgramOptions, ScheduledProgram, StartProgram};
use episodes::{Abilities, Job, Trouble};
use nemesis::awake::Instant;
use plan::{Plan, episodes::Episode};
use proxy::{Backend, Proxy};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use targets::{client_process_id, under_test::UnderTest};
use tokio::{
    runtime::{Builder, Runtime},
    task::{JoinSet, yield_now},
    time::sleep,
};

/// A program whose threads never all wait counts as settled after this time.
const SETTLES_WITHIN: Duration = Duration::from_secs(2);
const BUSY_POLL: Duration = Duration::from_millis(1);
/// A client without a call may be in a backoff. The waits for it double, and add up to 4 s.
const IDLE_MAX: u32 = 11;
/// Each round runs the tasks that are ready, and then polls the sockets and pipes.
const ROUNDS: usize = 3;

pub(crate) struct ProgramClients {
    start: StartProgram,
    options: ProgramOptions,
    backend: Arc<Backend>,
    clients: BTreeMap<u8, Client>,
    runtime: Runtime,
}

struct Client {
    program: Arc<ScheduledProgram>,
    process_id: Option<u32>,
    proxy: Proxy,
    job: JoinSet<()>,
}

impl ProgramClients {
    /// Removes the options that the program lacks from `abilities`. The error says why the program
    /// cannot execute the plan.
    pub(crate) fn new(
        plan: &Plan,
        episodes: &[Episode],
        target: &UnderTest,
        cluster: &mut Cluster,
        abilities: &mut Abilities,
    ) -> Result<Self, String> {
        let (start, log) = target.client_program(&plan.config);
        let options = ProgramOptions {
            pd_endpoints: Vec::new(),
            atomic: false,
            op_timeout: Duration::from_millis(plan.config.workload.op_timeout_ms),
            security: None,
            api_version: plan.config.cluster.api_version.into(),
            log,
        };
        let backend = Arc::new(Backend::new(cluster).map_err(|it| it.to_string())?);
        let runtime =
            Builder::new_current_thread().enable_all().build().map_err(|it| it.to_string())?;
        let clients = Self { start, options, backend, clients: BTreeMap::new(), runtime };
        // The error may quote what the program printed.
        let words = plan.config.workload.client_words();
        let hidden = |error: String| plan::config::hide_arguments(&words, &error);
        let supported =
            clients.connect().map_err(|it| hidden(it.to_string()))?.program.options().clone();
        abilities.options.retain(|option| supported.contains(option));
        match episodes.iter().flat_map(Episode::options).find(|option| !supported.contains(option))
        {
            Some(option) => Err(format!(
                "an episode of this plan needs the option {}, which the client program lacks",
                option.name()
            )),
            None => Ok(clients),
        }
    }

    fn connect(&self) -> Result<Client, Trouble> {
        self.runtime.block_on(async {
            let proxy = Proxy::serve(Arc::clone(&self.backend)).await.map_err(other)?;
            let options = ProgramOptions { pd_endpoints: vec![proxy.pd()], ..self.options.clone() };
            let program = (self.start)();
            let process_id = program.as_ref().ok().and_then(client_process_id);
            let program =
                Arc::new(ScheduledProgram::start(program, &options).await.map_err(other)?);
            Ok(Client { program, process_id, proxy, job: JoinSet::new() })
        })
    }

    /// Serves the clients until nothing happens between two looks at their threads.
    fn settle(&self) {
        let (deadline, mut before) = (Instant::now() + SETTLES_WITHIN, None);
        while Instant::now() < deadline {
            self.serve();
            let now = Activity::of(self.clients.values().filter_map(|client| client.process_id));
            if now.is_none() {
                std::thread::sleep(BUSY_POLL);
            } else if now == before {
                return;
            }
            before = now;
        }
    }

    fn serve(&self) {
        self.runtime.block_on(async {
            for _ in 0..ROUNDS {
                yield_now().await;
            }
        });
    }
}

impl Clients for ProgramClients {
    fn start(&mut self, gate: Gate, job: Job) -> Result<(), Trouble> {
        let (number, mut client) = (gate.client, self.connect()?);
        client.proxy.attach(gate.clone());
        let program = Arc::clone(&client.program);
        client
            .job
            .spawn_on(async move { work(&*program, &gate, job).await }, self.runtime.handle());
        self.clients.insert(number, client);
        Ok(())
    }

    fn run(&mut self, idle: u32) -> bool {
        if idle > 0 {
            self.runtime.block_on(async { sleep(Duration::from_millis(1 << idle)).await });
        }
        self.settle();
        idle < IDLE_MAX
    }

    fn advance(&mut self, time: Duration) {
        for client in self.clients.values() {
            self.runtime.block_on(client.program.advance_clock(time));
        }
        self.settle();
    }

    fn kill(&mut self, client: u8) {
        self.clients.remove(&client);
        // The process is killed as its aborted job is dropped.
        self.serve();
    }

    fn crashes(&self) -> Vec<(u8, String)> {
        let crash = |(number, client): (&u8, &Client)| {
            Some((*number, client.program.exit_status()?.to_string()))
        };
        self.clients.iter().filter_map(crash).collect()
    }

    fn reset(&mut self) {
        self.clients.clear();
        self.serve();
    }
}
