//! Clients that chase writes across a fault or a change of a region.
//!
//! Each store that may believe that it leads the region gets a chaser. It asks that store for the
//! keys that the region's chasers wrote last, whatever the outcome was, and writes another key
//! unless the store rejects it. So a new leader's first response and an old leader's last one are
//! both about what the other has just done.
//!
//! A chaser waits out every pause, so that late responses are checked. It sends its next request
//! meanwhile, as another client.

use super::{Workers, request};
use client::{DirectClient, RawKv};
use futures::FutureExt;
use histories::{ClientId, Key, Operation, Outcome};
use nemesis::{Region, RegionId, StoreId};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    sync::oneshot,
    task::JoinSet,
    time::{Instant, sleep, sleep_until, timeout},
};
use workload::{Generator, Request};

/// The shortest time between a chaser's reads. A stall lasts for several of these.
const TURN: Duration = Duration::from_millis(40);
/// Under `--rate`, a turn lasts as long as this many operations of the other clients.
const TURN_OPERATIONS: f64 = 16.0;
/// The wait for a response before the next request is sent without it.
const OVERTAKE_AFTER: Duration = Duration::from_millis(70);
/// The time for which a chaser goes on after its last fault is healed.
const AFTERMATH: Duration = Duration::from_millis(150);
const RECENT_KEYS: usize = 6;
/// While a store does not respond, each wait is longer than the last, up to this factor.
const BACKOFF_MAX: u32 = 6;
/// A burst has this many writes at this interval, and its leaders stop after a third of them.
const BURST_WRITES: u32 = 18;
const BURST_EVERY: Duration = Duration::from_millis(5);
const STREAM: u32 = 1 << 25;

/// Connects a client with routes of its own, which asks only this store if one is given.
type Connect = dyn Fn(Option<StoreId>) -> Arc<dyn RawKv> + Send + Sync;

/// The chasers of a run.
pub(crate) struct Chasers {
    workers: Workers,
    connect: Box<Connect>,
    /// Follows the leaders.
    reader: Arc<dyn RawKv>,
    /// The workload's keys, in order.
    keys: Vec<Key>,
    /// The keys that may be deleted, because they are not counted.
    spare_keys: Vec<Key>,
    state: Mutex<State>,
}

struct State {
    /// The faults that each running chaser is for, and when the last one was healed.
    chasers: BTreeMap<(RegionId, StoreId), (BTreeSet<usize>, Instant)>,
    /// The keys of each region's last writes, the newest first.
    recent: BTreeMap<RegionId, VecDeque<Key>>,
    libraries: BTreeMap<StoreId, Arc<dyn RawKv>>,
    /// The clients without an open request, each with the source of its unique values.
    free: Vec<(crate::recording::Client, Generator)>,
    ids: BTreeSet<ClientId>,
    random: Generator,
    tasks: JoinSet<()>,
}

impl Chasers {
    pub fn new(
        workers: &Workers,
        connect: impl Fn() -> DirectClient + Send + Sync + 'static,
    ) -> Arc<Self> {
        let connect = move |store: Option<StoreId>| {
            Arc::new(store.map_or_else(&connect, |it| connect().pinned_to(it))) as _
        };
        Self::with(workers, Box::new(connect))
    }

    pub(super) fn with(workers: &Workers, connect: Box<Connect>) -> Arc<Self> {
        let mut keys = workers.workload.keys().to_vec();
        keys.sort_unstable();
        let (chasers, recent, libraries, free, ids, tasks) = Default::default();
        let random = workers.workload.generator(STREAM);
        Arc::new(Self {
            workers: workers.clone(),
            reader: connect(None),
            connect,
            keys,
            spare_keys: workers.workload.spare_keys(),
            state: Mutex::new(State { chasers, recent, libraries, free, ids, random, tasks }),
        })
    }

    /// Chases a region's writes on these stores until the fault is [healed](Self::healed).
    pub fn begin(self: &Arc<Self>, fault: usize, region: &Region, stores: &[StoreId]) {
        let State { chasers, tasks, .. } = &mut *self.state();
        while tasks.try_join_next().is_some() {}
        for &store in stores {
            let start = || {
                tasks.spawn(Arc::clone(self).chase(region.clone(), store));
                (BTreeSet::new(), Instant::now())
            };
            chasers.entry((region.id, store)).or_insert_with(start).0.insert(fault);
        }
    }

    /// Returns while a burst of writes to these regions' leaders goes on, so that a fault finds a
    /// write at each stage of replication.
    pub async fn burst(self: &Arc<Self>, regions: Vec<Region>) {
        for (number, region) in (0..BURST_WRITES).zip(regions.iter().cycle()) {
            let Some((store, key)) = region.leader.zip(self.key_in(region, &self.keys)) else {
                continue;
            };
            let write = Arc::clone(self).write(self.library(store), region.id, key);
            self.state().tasks.spawn(sleep(BURST_EVERY * number).then(|()| write));
        }
        sleep(BURST_EVERY * BURST_WRITES / 3).await;
    }

    pub fn healed(&self, fault: usize) {
        for (faults, healed_at) in self.state().chasers.values_mut() {
            if faults.remove(&fault) {
                *healed_at = Instant::now();
            }
        }
    }

    /// Stops all chasers, and waits for their last responses.
    pub async fn finish(&self) {
        self.state().chasers.clear();
        while !self.state().tasks.is_empty() {
            let tasks = std::mem::take(&mut self.state().tasks);
            tasks.join_all().await;
        }
        self.workers.record_as_idle(std::mem::take(&mut self.state().ids));
    }

    fn library(&self, store: StoreId) -> Arc<dyn RawKv> {
        let connect = || (self.connect)(Some(store));
        Arc::clone(self.state().libraries.entry(store).or_insert_with(connect))
    }

    /// Draws one of those ordered keys that lie in the region.
    fn key_in(&self, region: &Region, keys: &[Key]) -> Option<Key> {
        let below = |bound: &Key| {
            keys.partition_point(|it| self.workers.workload.key_of_region(it) < *bound)
        };
        let end = if region.end_key.is_empty() { keys.len() } else { below(&region.end_key) };
        let inside = keys.get(below(&region.start_key)..end)?;
        let index = self.state().random.between(0, inside.len().checked_sub(1)? as u64);
        Some(inside[index as usize].clone())
    }

    fn tosses_heads(&self) -> bool {
        self.state().random.between(0, 1) == 1
    }

    async fn chase(self: Arc<Self>, region: Region, store: StoreId) {
        let of_rate = |rate| Duration::from_secs_f64(TURN_OPERATIONS / rate as f64);
        let turn = self.workers.rate.map_or(TURN, of_rate).clamp(TURN, 10 * TURN);
        let (to, mut backoff) = (self.library(store), 1);
        while self.goes_on((region.id, store)) {
            let next = Instant::now() + turn;
            let spare = self.key_in(&region, &self.spare_keys).filter(|_| self.tosses_heads());
            let Some(key) = spare.or_else(|| self.key_in(&region, &self.keys)) else { return };
            let recent = self.state().recent.get(&region.id).cloned();
            let read = Arc::clone(&self)
                .read(Arc::clone(&to), recent.map_or(vec![key.clone()], Vec::from));
            let is_served = self.without_waiting(read, OVERTAKE_AFTER).await;
            backoff = if is_served.is_some() { 1 } else { BACKOFF_MAX.min(backoff + 1) };
            sleep_until(next).await;
            if is_served != Some(false) {
                let write = Arc::clone(&self).write(Arc::clone(&to), region.id, key);
                self.without_waiting(write, OVERTAKE_AFTER * backoff / 2).await;
            }
        }
    }

    fn goes_on(&self, place: (RegionId, StoreId)) -> bool {
        let chasers = &mut self.state().chasers;
        chasers.retain(|it, (faults, healed_at)| {
            *it != place || !faults.is_empty() || healed_at.elapsed() < AFTERMATH
        });
        chasers.contains_key(&place)
    }

    /// Starts a request, and returns its result if that comes in time.
    async fn without_waiting<T: Send + 'static>(
        &self,
        request: impl Future<Output = T> + Send + 'static,
        within: Duration,
    ) -> Option<T> {
        let (sender, result) = oneshot::channel();
        self.state().tasks.spawn(async { _ = sender.send(request.await) });
        timeout(within, result).await.ok()?.ok()
    }

    /// Returns true if the read was served.
    async fn read(self: Arc<Self>, library: Arc<dyn RawKv>, keys: Vec<Key>) -> bool {
        let read = |_, _: &mut _| Request::Single(Operation::BatchGet { keys });
        matches!(self.send(&*library, read).await, Outcome::Ok(_))
    }

    async fn write(self: Arc<Self>, library: Arc<dyn RawKv>, region: RegionId, key: Key) {
        let began = Instant::now();
        let outcome = if self.spare_keys.contains(&key) && self.tosses_heads() {
            self.send(&*library, |_, _| Request::Single(Operation::Delete { key: key.clone() }))
                .await
        } else {
            self.send(&*library, |id, values| values.load(id, key.clone())).await
        };
        {
            let mut state = self.state();
            let recent = state.recent.entry(region).or_default();
            recent.retain(|it| *it != key);
            recent.push_front(key.clone());
            recent.truncate(RECENT_KEYS);
        }
        // Late responses come in a burst, which the list of recent keys may not hold.
        if outcome != Outcome::Info && began.elapsed() > 3 * OVERTAKE_AFTER {
            for _ in 0..super::old_routes::READ_BACK_TRIES {
                sleep(TURN).await;
                if Arc::clone(&self).read(Arc::clone(&self.reader), vec![key.clone()]).await {
                    break;
                }
            }
        }
    }

    async fn send(
        &self,
        library: &dyn RawKv,
        draw: impl FnOnce(ClientId, &mut Generator) -> Request,
    ) -> Outcome {
        let Workers { recording, workload, idle_op_timeout, .. } = &self.workers;
        let free = self.state().free.pop();
        let (mut client, mut values) =
            free.unwrap_or_else(|| (recording.client(), workload.generator(STREAM)));
        self.state().ids.insert(client.id());
        let next = draw(client.id(), &mut values);
        let (_, outcome) = request(&mut client, library, None, next, *idle_op_timeout).await;
        self.state().free.push((client, values));
        outcome
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
