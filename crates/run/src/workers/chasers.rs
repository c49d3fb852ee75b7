//! Clients that chase writes across a fault or a change of a region.
//!
//! Each store that may believe that it leads the region gets a chaser. It asks that store for the
//! keys that the region's chasers wrote last, whatever the outcome was, and writes another key
//! unless the store rejects it. So a new leader's first response and an old leader's last one are
//! both about what the other has just done.
//!
//! A chaser waits out every pause, so that late responses are checked. It sends its next request
//! meanwhile, as another client. [`ChaseRequests`] chooses the operations and their keys.

use super::{
    Workers,
    chase_requests::{ChaseRequests, Write},
    request,
};
use client::{DirectClient, RawKv};
use futures::FutureExt;
use histories::{ClientId, Operation, Outcome, Value};
use nemesis::{Region, RegionId, StoreId};
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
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
/// While a store does not respond, each wait is longer than the last, up to this factor.
const BACKOFF_MAX: u32 = 6;
/// A burst has this many writes at this interval, and its leaders stop after a third of them.
const BURST_WRITES: u32 = 18;
const BURST_EVERY: Duration = Duration::from_millis(5);
const STREAM: u32 = 1 << 25;

/// What a client with routes of its own is for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Addressee {
    /// The only store that it asks. Without one, it follows the leaders.
    pub store: Option<StoreId>,
    /// True if it must write in atomic mode.
    pub is_atomic: bool,
}

type Connect = dyn Fn(Addressee) -> Arc<dyn RawKv> + Send + Sync;

/// The chasers of a run.
pub(crate) struct Chasers {
    workers: Workers,
    connect: Box<Connect>,
    state: Mutex<State>,
}

struct State {
    /// The faults that each running chaser is for, and when the last one was healed.
    chasers: BTreeMap<(RegionId, StoreId), (BTreeSet<usize>, Instant)>,
    requests: ChaseRequests,
    libraries: BTreeMap<Addressee, Arc<dyn RawKv>>,
    /// The clients without an open request, each with the source of its unique values.
    free: Vec<(crate::recording::Client, Generator)>,
    ids: BTreeSet<ClientId>,
    tasks: JoinSet<()>,
}

impl Chasers {
    /// `connect` is told whether the client must write in atomic mode.
    pub fn new(
        workers: &Workers,
        connect: impl Fn(bool) -> DirectClient + Send + Sync + 'static,
    ) -> Arc<Self> {
        let connect = move |Addressee { store, is_atomic }| {
            Arc::new(store.into_iter().fold(connect(is_atomic), DirectClient::pinned_to)) as _
        };
        Self::with(workers, Box::new(connect))
    }

    pub(super) fn with(workers: &Workers, connect: Box<Connect>) -> Arc<Self> {
        let (chasers, libraries, free, ids, tasks) = Default::default();
        let requests = ChaseRequests::new(&workers.workload);
        let state = Mutex::new(State { chasers, requests, libraries, free, ids, tasks });
        Arc::new(Self { workers: workers.clone(), connect, state })
    }

    /// Chases a region's writes on these stores until the fault is [healed](Self::healed).
    pub fn begin(self: &Arc<Self>, fault: usize, region: &Region, stores: &[StoreId]) {
        let State { chasers, tasks, .. } = &mut *self.state.lock();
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
            let Some(store) = region.leader else { continue };
            let write = Arc::clone(self).write(store, region.clone());
            self.state.lock().tasks.spawn(sleep(BURST_EVERY * number).then(|()| write));
        }
        sleep(BURST_EVERY * BURST_WRITES / 3).await;
    }

    pub fn healed(&self, fault: usize) {
        for (faults, healed_at) in self.state.lock().chasers.values_mut() {
            if faults.remove(&fault) {
                *healed_at = Instant::now();
            }
        }
    }

    /// Stops all chasers, and waits for their last responses.
    pub async fn finish(&self) {
        self.state.lock().chasers.clear();
        while !self.state.lock().tasks.is_empty() {
            let tasks = std::mem::take(&mut self.state.lock().tasks);
            tasks.join_all().await;
        }
        self.workers.record_as_idle(std::mem::take(&mut self.state.lock().ids));
    }

    fn library(&self, to: Addressee) -> Arc<dyn RawKv> {
        Arc::clone(self.state.lock().libraries.entry(to).or_insert_with(|| (self.connect)(to)))
    }

    async fn chase(self: Arc<Self>, region: Region, store: StoreId) {
        let of_rate = |rate| Duration::from_secs_f64(TURN_OPERATIONS / rate as f64);
        let length = self.workers.rate.map_or(TURN, of_rate).clamp(TURN, 10 * TURN);
        let (mut turn, mut backoff) = (self.state.lock().requests.first_turn(), 1);
        while self.goes_on((region.id, store)) {
            let next = Instant::now() + length;
            let Some(read) = self.state.lock().requests.read(&region, turn) else { return };
            turn += 1;
            let read = Arc::clone(&self).read(Some(store), read);
            let is_served = self.without_waiting(read, OVERTAKE_AFTER).await;
            backoff = if is_served.is_some() { 1 } else { BACKOFF_MAX.min(backoff + 1) };
            sleep_until(next).await;
            if is_served != Some(false) {
                let write = Arc::clone(&self).write(store, region.clone());
                self.without_waiting(write, OVERTAKE_AFTER * backoff / 2).await;
            }
        }
    }

    fn goes_on(&self, place: (RegionId, StoreId)) -> bool {
        let chasers = &mut self.state.lock().chasers;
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
        self.state.lock().tasks.spawn(async { _ = sender.send(request.await) });
        timeout(within, result).await.ok()?.ok()
    }

    /// Returns true if the read was served.
    async fn read(self: Arc<Self>, store: Option<StoreId>, mut read: Operation) -> bool {
        let complete = |fresh: &mut dyn FnMut() -> Value| {
            if let Operation::Cas { new, .. } = &mut read {
                *new = fresh();
            }
            read
        };
        let (_, outcome) = self.send(Addressee { store, is_atomic: false }, complete).await;
        matches!(outcome, Outcome::Ok(_))
    }

    async fn write(self: Arc<Self>, store: StoreId, region: Region) {
        let Some(write) = self.state.lock().requests.write(&region) else { return };
        let to = Addressee { store: Some(store), is_atomic: write.is_atomic() };
        let began = Instant::now();
        let (operation, outcome) = self.send(to, |fresh| write.operation(fresh)).await;
        self.state.lock().requests.wrote(&write, &operation, &outcome);
        // Late responses come in a burst, which the list of recent keys may not hold.
        if outcome != Outcome::Info && began.elapsed() > 3 * OVERTAKE_AFTER {
            self.read_back(write).await;
        }
    }

    async fn read_back(self: Arc<Self>, Write { keys, .. }: Write) {
        for _ in 0..super::old_routes::READ_BACK_TRIES {
            sleep(TURN).await;
            if Arc::clone(&self).read(None, Operation::BatchGet { keys: keys.clone() }).await {
                break;
            }
        }
    }

    /// Sends the operation that `complete` makes with a source of unique values.
    async fn send(
        &self,
        to: Addressee,
        complete: impl FnOnce(&mut dyn FnMut() -> Value) -> Operation,
    ) -> (Operation, Outcome) {
        let Workers { recording, workload, idle_op_timeout, .. } = &self.workers;
        let free = self.state.lock().free.pop();
        let (mut client, mut values) =
            free.unwrap_or_else(|| (recording.client(), workload.generator(STREAM)));
        self.state.lock().ids.insert(client.id());
        let next = Request::Single(complete(&mut || values.fresh_value(client.id())));
        let result = request(&mut client, &*self.library(to), None, next, *idle_op_timeout).await;
        self.state.lock().free.push((client, values));
        result
    }
}
