//! Finds out whether every instance of the client under test serves again after healing.
//!
//! Each instance must read keys across the range, and each busy one must complete every kind of
//! request that succeeded during the run. After a failure the tester's own client, the control,
//! sends the same request. Time counts against an instance only while the control succeeds.

use super::{Workers, request};
use client::{RawKv, Supervisor};
use futures::future::join_all;
use histories::{Key, Operation, Outcome};
use judge::checks::client::Recovery;
use nemesis::awake::Instant;
use parking_lot::Mutex;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use tokio::time::sleep;
use workload::Request;

const BETWEEN_ROUNDS: Duration = Duration::from_millis(250);
/// Instances start one after another, so that their transactions do not all conflict.
const BETWEEN_INSTANCES: Duration = Duration::from_millis(10);
/// An instance gets this many tries, however long each takes.
const TRIES_MIN: u32 = 5;
/// An instance reads one key per initial region, within these bounds.
const KEYS_MIN: usize = 3;
const KEYS_MAX: usize = 32;

pub(crate) struct RecoveryProbe<'a> {
    workers: &'a Workers,
    control: &'a dyn RawKv,
    timeout: Duration,
    patience: Duration,
    written: Mutex<BTreeSet<Key>>,
}

/// A kind of request, and its key if it is a read of one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Task<'a> {
    kind: &'static str,
    key: Option<&'a Key>,
}

struct Instance<'a> {
    library: Arc<dyn RawKv>,
    /// The other fields describe the failures of the last task, which is tried first.
    tasks: Vec<Task<'a>>,
    tries: u32,
    waited: Duration,
    error: String,
}

impl<'a> RecoveryProbe<'a> {
    /// `timeout` is for one request, and `patience` for all tries of one.
    pub fn new(
        workers: &'a Workers,
        control: &'a dyn RawKv,
        timeout: Duration,
        patience: Duration,
    ) -> Self {
        Self { workers, control, timeout, patience, written: Mutex::default() }
    }

    pub async fn run(&self, regions: usize) -> Recovery {
        if self.workers.served().is_empty() {
            return Recovery::NeverServed;
        }
        let reads = self.reads(regions.clamp(KEYS_MIN, KEYS_MAX));
        match self.await_successes(self.instances(&reads)).await {
            Recovery::Served => self.await_overdue(&reads).await,
            other => other,
        }
    }

    /// The keys that its transactions wrote.
    pub fn into_written_keys(self) -> Vec<Key> {
        Vec::from_iter(self.written.into_inner())
    }

    fn reads(&self, count: usize) -> Vec<Task<'a>> {
        let mut keys: Vec<&Key> = self.workers.workload.keys().iter().collect();
        keys.sort_unstable();
        let count = count.min(keys.len());
        let chosen = (0..count).map(|part| keys[part * keys.len() / count]);
        chosen.map(|key| Task { kind: self.read(key).kind(), key: Some(key) }).collect()
    }

    fn read(&self, key: &Key) -> Request {
        self.workers.workload.generator(0).next_read(Some(key.clone()))
    }

    fn instances(&self, reads: &[Task<'a>]) -> Vec<Instance<'a>> {
        let (served, libraries) = (self.workers.served(), &self.workers.libraries);
        let reads: Vec<Task> =
            reads.iter().copied().filter(|it| served.contains(it.kind)).collect();
        let all =
            served.iter().map(|&kind| Task { kind, key: None }).chain(reads.clone()).collect();
        let idle = libraries.idle.iter().map(|library| (library, &reads));
        let instances =
            [(&libraries.busy, &all)].into_iter().chain(idle).flat_map(|(whole, tasks)| {
                let mut parts = whole.take_instances();
                if parts.is_empty() {
                    parts.push(Arc::clone(whole));
                }
                parts.into_iter().map(|library| Instance {
                    library,
                    tasks: tasks.clone(),
                    tries: 0,
                    waited: Duration::ZERO,
                    error: String::new(),
                })
            });
        instances.collect()
    }

    async fn await_successes(&self, mut pending: Vec<Instance<'a>>) -> Recovery {
        let (instances, mut unserved) = (pending.len(), Duration::ZERO);
        while unserved < self.patience {
            let began = Instant::now();
            let turns: Vec<_> =
                pending.iter_mut().zip(0..).map(|(it, turn)| self.advance(it, turn)).collect();
            join_all(turns).await;
            pending.retain(|it| !it.tasks.is_empty());
            if pending.is_empty() {
                return Recovery::Served;
            }
            let failed: BTreeSet<Task> =
                pending.iter().filter_map(|it| it.tasks.last().copied()).collect();
            if !self.cluster_serves(&Vec::from_iter(failed)).await {
                unserved += began.elapsed();
                continue;
            }
            for instance in &mut pending {
                instance.tries += 1;
                instance.waited += began.elapsed();
            }
            let kind = |it: &Instance| it.tasks.last().map_or("", |task| task.kind);
            if let Some(stuck) =
                pending.iter().find(|it| it.waited >= self.patience && it.tries >= TRIES_MIN)
            {
                return Recovery::Failing {
                    failing: pending.iter().filter(|it| kind(it) == kind(stuck)).count(),
                    instances,
                    request: kind(stuck).to_owned(),
                    error: stuck.error.clone(),
                    waited_s: stuck.waited.as_secs(),
                };
            }
        }
        Recovery::ClusterDown
    }

    /// Waits for the processes that were replaced because they missed a deadline.
    async fn await_overdue(&self, reads: &[Task<'a>]) -> Recovery {
        let (mut waited, mut unserved) = (Duration::ZERO, Duration::ZERO);
        while unserved < self.patience {
            let processes = self.workers.libraries.supervisors().map(Supervisor::overdue).sum();
            if processes == 0 {
                return Recovery::Served;
            }
            if waited >= self.patience {
                return Recovery::Hanging { processes, waited_s: waited.as_secs() };
            }
            let began = Instant::now();
            if self.cluster_serves(reads).await {
                waited += began.elapsed();
            } else {
                unserved += began.elapsed();
            }
        }
        Recovery::ClusterDown
    }

    /// Runs an instance's tasks until one fails.
    async fn advance(&self, instance: &mut Instance<'a>, turn: u32) {
        sleep(BETWEEN_INSTANCES * turn).await;
        while let Some(&task) = instance.tasks.last() {
            if let Err(error) = self.send(&*instance.library, task, self.timeout).await {
                instance.error = error;
                return;
            }
            instance.tasks.pop();
            (instance.tries, instance.waited) = (0, Duration::ZERO);
        }
    }

    /// Pauses, and returns true if the control then completes these tasks.
    async fn cluster_serves(&self, tasks: &[Task<'a>]) -> bool {
        sleep(BETWEEN_ROUNDS).await;
        for &task in tasks {
            // A cluster that is too slow for the client's own deadline must fail the control too.
            if self.send(self.control, task, self.workers.op_timeout / 2).await.is_err() {
                return false;
            }
        }
        true
    }

    async fn send(
        &self,
        library: &dyn RawKv,
        task: Task<'a>,
        timeout: Duration,
    ) -> Result<(), String> {
        let mut client = self.workers.recording.client();
        let drawn = || self.workers.workload.request_of(task.kind, client.id());
        let Some(next) = task.key.map(|key| self.read(key)).or_else(drawn) else { return Ok(()) };
        let (operation, outcome) = request(&mut client, library, None, next, timeout).await;
        if let Operation::Transaction(it) = operation {
            let keys = it.steps.iter().filter(|it| !it.is_read()).map(|it| it.key().clone());
            self.written.lock().extend(keys);
        }
        match outcome {
            Outcome::Ok(_) => Ok(()),
            Outcome::Fail | Outcome::Info => Err(client.error.unwrap_or_default()),
        }
    }
}
