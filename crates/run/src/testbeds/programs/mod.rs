//! The clients of an episode as processes of a client program.
//!
//! Each client has a process of the `pool` to itself, behind a `proxy` that leads to its gate. The
//! clients have settled when none of their threads does anything (`activity`).

mod activity;
pub(super) mod pool;
pub(super) mod proxy;

use crate::testbeds::{
    clients::{Clients, work},
    cluster::Cluster,
    gate::Gate,
};
use client::ScheduledApi;
use episodes::{Abilities, Job, Trouble};
use plan::{
    Plan,
    episodes::{Episode, episode::Kind},
};
use pool::{Pool, Worker};
use proxy::Backend;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use targets::under_test::UnderTest;
use tokio::{task::JoinSet, time::sleep};

/// A client without a call may be in a backoff. The waits for it double, and add up to 4 s.
const IDLE_MAX: u32 = 11;

pub(crate) struct ProgramClients {
    clients: BTreeMap<u8, Client>,
    /// The processes of killed clients. Their calls get no response until the episode ends.
    killed: Vec<Worker>,
    pool: Pool,
}

struct Client {
    worker: Worker,
    _job: JoinSet<()>,
}

impl ProgramClients {
    /// Removes what the program lacks from `abilities`. The error says why the program cannot
    /// execute the plan.
    pub(crate) fn new(
        plan: &Plan,
        episodes: &[Episode],
        target: &UnderTest,
        cluster: &Cluster,
        abilities: &mut Abilities,
    ) -> Result<Self, String> {
        let connect = || {
            let backend = Backend::new(&cluster.runtime, &cluster.stores)?;
            let mut pool = Pool::new(&plan.config, target, backend, ScheduledApi::Transactional)?;
            pool.take(false).map(|worker| (pool, worker))
        };
        let (mut pool, worker) = connect().map_err(|trouble| trouble.to_string())?;
        let program = &worker.program;
        abilities.options.retain(|option| program.options().contains(option));
        program.library_version().clone_into(&mut abilities.library_version);
        abilities.library = Some(program.library().to_owned());
        abilities.lacks_latest_reads = !program.supports("latest");
        abilities.lacks_unlocked_writes = !program.supports("w-unlocked");
        pool.put_back_unused(worker);
        match episodes.iter().find_map(|episode| lacking(episode, abilities)) {
            Some(what) => {
                Err(format!("an episode of this plan needs {what}, which the client program lacks"))
            }
            None => Ok(Self { clients: BTreeMap::new(), killed: Vec::new(), pool }),
        }
    }

    fn workers(&self) -> Vec<&Worker> {
        self.clients.values().map(|client| &client.worker).collect()
    }
}

fn lacking(episode: &Episode, abilities: &Abilities) -> Option<String> {
    let has = |kind| episode.clients.iter().any(|client| client.kind == kind);
    if abilities.lacks_latest_reads && has(Kind::Latest) {
        return Some("the mode latest".into());
    }
    if abilities.lacks_unlocked_writes && episode.index.is_some() && has(Kind::Pessimistic) {
        return Some("the statement w-unlocked".into());
    }
    let option = episode.options().difference(&abilities.options).next()?.name();
    Some(format!("the option {option}"))
}

impl Clients for ProgramClients {
    fn start(&mut self, gate: Gate, job: Job) -> Result<(), Trouble> {
        let worker = self.pool.take(false)?;
        let own_gate = gate.clone();
        worker.proxy.attach(move |call| {
            let gate = own_gate.clone();
            Box::pin(async move { gate.call(call).await })
        });
        let number = gate.client;
        let program = Arc::clone(&worker.program);
        let mut task = JoinSet::new();
        task.spawn_on(async move { work(&*program, &gate, job).await }, self.pool.runtime.handle());
        self.clients.insert(number, Client { worker, _job: task });
        Ok(())
    }

    fn run(&mut self, idle: u32) -> bool {
        let workers = self.workers();
        if idle > 0 {
            self.pool.runtime.block_on(async { sleep(Duration::from_millis(1 << idle)).await });
            for worker in &workers {
                worker.proxy.note_activity();
            }
        }
        self.pool.settle(&workers);
        idle < IDLE_MAX
    }

    fn advance(&mut self, time: Duration) {
        let workers = self.workers();
        for worker in &workers {
            self.pool.runtime.block_on(worker.program.advance_clock(time));
            worker.proxy.note_activity();
        }
        self.pool.settle(&workers);
    }

    fn kill(&mut self, client: u8) {
        let worker = self.clients.remove(&client).map(|client| client.worker);
        self.killed.extend(worker.filter(|worker| worker.program.can_reset()));
        // Any other process is killed as its aborted job is dropped.
        self.pool.serve();
    }

    fn crashes(&self) -> Vec<(u8, String)> {
        let crash = |(number, client): (&u8, &Client)| {
            Some((*number, client.worker.program.exit_status()?.to_string()))
        };
        self.clients.iter().filter_map(crash).collect()
    }

    fn reset(&mut self) {
        let clients = std::mem::take(&mut self.clients).into_values();
        let workers = clients.map(|client| client.worker).chain(self.killed.drain(..)).collect();
        self.pool.put_back(workers);
    }
}
