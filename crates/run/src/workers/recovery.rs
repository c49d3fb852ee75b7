//! Finds out whether every instance of the client under test serves again after healing.
//!
//! Each instance must read keys across the range, and each busy one must complete every kind of
//! request that succeeded during the run. After a failure the tester's own client, the control,
//! sends the same request. Time counts against an instance only while the control succeeds.
//! In the same way it waits for the processes that missed a deadline.

use super::{Workers, request, trials::written_keys};
use client::{RawKv, RequestOutcome, Supervisor};
use evidence::records::client::Recovery;
use futures::future::join_all;
use histories::{Key, Outcome};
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

    /// Waits until every instance serves.
    pub async fn await_recovery(&self, regions: usize) -> Recovery {
        if self.workers.tally.served().is_empty() {
            return Recovery::NeverServed;
        }
        let reads = self.reads(regions.clamp(KEYS_MIN, KEYS_MAX));
        self.await_successes(self.instances(&reads)).await
    }

    /// Waits for the processes that were replaced because they missed a deadline. Returns `None`
    /// once all have responded. A paused one may now repeat its write, so no raw read may follow.
    pub async fn await_overdue(&self, patience: Duration) -> Option<Recovery> {
        let supervisors = || self.workers.libraries.supervisors();
        supervisors().for_each(Supervisor::resume_overdue);
        let mut waited = Duration::ZERO;
        let mut unserved = Duration::ZERO;
        while unserved < self.patience {
            let overdue: Vec<_> = supervisors().flat_map(Supervisor::overdue).collect();
            let request = *overdue.first()?;
            if waited >= patience {
                return Some(Recovery::Hanging {
                    processes: overdue.len(),
                    request: request.to_owned(),
                    waited_s: waited.as_secs(),
                });
            }
            let began = Instant::now();
            sleep(BETWEEN_ROUNDS).await;
            if self.cluster_serves_reads().await {
                waited += began.elapsed();
            } else {
                unserved += began.elapsed();
            }
        }
        Some(Recovery::ClusterDown)
    }

    /// The keys that its transactions have written.
    pub fn written_keys(&self) -> BTreeSet<Key> {
        self.written.lock().clone()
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
        let served = self.workers.tally.served();
        let reads: Vec<Task> =
            reads.iter().copied().filter(|it| served.contains(it.kind)).collect();
        let all: Vec<Task> =
            served.iter().map(|&kind| Task { kind, key: None }).chain(reads.clone()).collect();
        let busy = self.workers.busy_instances().iter().map(|library| (library, &all));
        let idle = self.workers.libraries.idle.iter().map(|library| (library, &reads));
        let instances = busy.chain(idle).map(|(library, tasks)| Instance {
            library: Arc::clone(library),
            tasks: tasks.clone(),
            tries: 0,
            waited: Duration::ZERO,
            error: String::new(),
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

    /// Returns true if the control reads a few keys. The history gets no raw read.
    async fn cluster_serves_reads(&self) -> bool {
        let keys = self.workers.workload.keys();
        let timeout = self.workers.op_timeout / 2;
        for key in keys.iter().step_by(keys.len().div_ceil(KEYS_MIN).max(1)) {
            let is_served = if let Request::Single(read) = self.read(key) {
                matches!(self.control.execute(&read, timeout).await.outcome, RequestOutcome::Ok(_))
            } else {
                let task = Task { kind: self.read(key).kind(), key: Some(key) };
                self.send(self.control, task, timeout).await.is_ok()
            };
            if !is_served {
                return false;
            }
        }
        true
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
        self.written.lock().extend(written_keys(&operation));
        match outcome {
            Outcome::Ok(_) => Ok(()),
            Outcome::Fail | Outcome::Info => Err(client.error.unwrap_or_default()),
        }
    }
}
