//! The tasks that drive clients: busy ones that load and then work without pause, and mostly idle
//! ones.
//!
//! In: a workload, client libraries, and a switch that ends the work. Out: recorded operations.
//! Every operation has a deadline, so every worker ends soon after the switch is thrown. Each idle
//! client has its own connection, its own region cache and a deadline longer than any pause. Only
//! such clients still send to an old leader after others have moved on, and wait until it answers
//! again.

mod chase_requests;
mod chasers;
pub(crate) mod counting;
pub(crate) mod expiry;
pub(crate) mod gc;
mod old_routes;
mod progress;
pub(crate) mod reading_again;
mod recovery;
mod trials;

pub(crate) use chasers::Chasers;
pub(crate) use old_routes::OldRoutes;
pub(crate) use progress::Tally;
pub(crate) use recovery::RecoveryProbe;
pub(crate) use trials::Trials;

use crate::recording::{Client, Recording, service_meter::Stopwatch};
use client::{Cause, RawKv, ReadFrom, Supervisor, TransactionEffect};
use futures::future::{try_join, try_join_all};
use histories::{ClientId, FaultEvent, FaultStep, Key, Operation, Outcome, What, fault::field};
use plan::config;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicU64, AtomicUsize, Ordering},
    },
    time::Duration,
};
use tokio::{sync::watch, task::JoinSet, time::Instant};
use transactions::TransactionOption;
use workload::{Request, Workload};

/// The replicas that answer the direct client's reads, as the plan wants it.
pub fn replica_read(planned: config::ReplicaRead) -> ReadFrom {
    match planned {
        config::ReplicaRead::Leader => ReadFrom::Leader,
        config::ReplicaRead::Follower => ReadFrom::Follower,
        config::ReplicaRead::Any => ReadFrom::Any,
        config::ReplicaRead::Former => ReadFrom::Former,
    }
}

/// The wait of a client after a failed operation, so that a refusing store is not flooded.
const AFTER_FAILURE: Duration = Duration::from_millis(20);
/// The number of tries of one key before the whole load gives up.
const LOAD_TRIES_MAX: u32 = 15;
/// The same for a program of which so many processes have not responded.
const LOAD_HANGS_MAX: usize = 3;
/// The shortest time that one operation of the load may take: a short `--op-timeout` is about the
/// clients' work, and on a busy machine it would keep the keys from being loaded at all.
const LOAD_OP_TIMEOUT_MIN: Duration = Duration::from_secs(10);
/// The shortest and the longest idle time, in milliseconds. The longest exceeds an election, so
/// that some clients ask only after one.
const IDLE_MS_MIN: u64 = 100;
const IDLE_MS_MAX: u64 = 4_000;
/// Percentage of an idle client's reads of a key that was just written, where old state shows.
const FRESH_PERCENT: u64 = 90;
/// Percentage of wake-ups after which an idle client sleeps on while nothing can be written.
const PATIENT_PERCENT: u64 = 75;
/// The longest time that a client sleeps on.
const AWAIT_WRITES: Duration = Duration::from_secs(5);
/// Nothing can be written if no write was acknowledged for this long.
const WRITES_STALL_AFTER: Duration = Duration::from_millis(200);
/// A read that took longer was answered after a pause of its store or after an election.
const LATE: Duration = Duration::from_millis(300);
/// The number of reads without a pause after a late answer. If the store answers from old state, it
/// does so now, and one key alone may not show it.
const READS_AFTER_LATE: u32 = 40;
/// Clients that back off rest for this multiple of the latency above the healthy one, up to a limit.
const BACKOFF_FACTOR: u32 = 6;
const HEALTHY_LATENCY: Duration = Duration::from_millis(10);
const BACKOFF_MAX: Duration = Duration::from_millis(300);
/// A lull outlasts two election timeouts of the fast profile, and ends each period.
const LULL: Duration = Duration::from_secs(4);
const LULL_PERIOD: Duration = Duration::from_secs(12);

/// The client libraries.
#[derive(Clone)]
pub struct Libraries {
    /// The library that the busy clients share.
    pub busy: Arc<dyn RawKv>,
    /// The library of the first busy client, if faults can cut it off from a leader.
    pub lone: Option<Arc<dyn RawKv>>,
    /// One library for each idle client.
    pub idle: Vec<Arc<dyn RawKv>>,
    /// The uses of each option before the workload began.
    pub used_by_load: OnceLock<BTreeMap<TransactionOption, u64>>,
}

impl Libraries {
    /// Counts the uses of an option since the workload began. The load does not test it.
    pub fn uses(&self, option: TransactionOption) -> u64 {
        let all = self.idle.iter().chain(&self.lone).chain([&self.busy]);
        let uses: u64 = all.map(|it| it.transaction_effects(TransactionEffect::Used(option))).sum();
        uses.saturating_sub(self.used_by_load.get().map_or(0, |it| it[&option]))
    }

    /// The supervisors of those that are programs.
    pub fn supervisors(&self) -> impl Iterator<Item = &Supervisor> {
        self.idle.iter().chain([&self.busy]).filter_map(|it| it.supervisor())
    }

    /// Makes the libraries ready for so many busy clients. The error is a sentence.
    pub async fn prepare(&self, busy_clients: usize) -> Result<(), String> {
        let idle = self.idle.iter().map(|library| library.prepare(1));
        try_join(self.busy.prepare(busy_clients), try_join_all(idle)).await.map(|_| ())
    }
}

/// The parts that workers need.
#[derive(Clone)]
pub struct Workers {
    /// The operations.
    pub workload: Workload,
    /// The recording of the operations.
    pub recording: Arc<Recording>,
    /// The client libraries.
    pub libraries: Libraries,
    /// The number of busy clients.
    pub busy_clients: u32,
    /// The deadline of a busy client's operation.
    pub op_timeout: Duration,
    /// The deadline of an idle client's operation.
    pub idle_op_timeout: Duration,
    /// Operations per second over all busy clients; `None` = unlimited.
    pub rate: Option<u64>,
    /// True if the busy clients all pause now and then, so that regions can hibernate.
    pub has_lulls: bool,
    /// True if all busy clients take their turns at once, so that they contend at any rate.
    pub are_in_step: bool,
    /// The number of keys that one operation of the load writes; 1 for transactions.
    pub load_batch: usize,
    /// The workload and library of every third busy client, if the plan has contended keys.
    pub contended: Option<(Workload, Arc<dyn RawKv>)>,
    /// The busy clients wait until this time of the run. A channel would wake them in random order.
    pub quiet_until_ns: Arc<AtomicU64>,
    /// True if the busy clients slow down while responses are slow. A saturated machine stretches a
    /// change of a region beyond the stall that it should meet.
    pub backs_off: bool,
    /// What the plan's client has achieved.
    pub(crate) tally: Arc<Tally>,
    /// See [`Self::busy_instances`].
    pub(crate) instances: Arc<OnceLock<Vec<Arc<dyn RawKv>>>>,
}

impl Workers {
    /// The parts of the busy clients' library that have their own routes, such as processes. Each
    /// busy client keeps to one, so that those that work cannot hide one that is stuck.
    fn busy_instances(&self) -> &[Arc<dyn RawKv>] {
        self.instances.get_or_init(|| {
            let parts = self.libraries.busy.take_instances();
            if parts.is_empty() { vec![Arc::clone(&self.libraries.busy)] } else { parts }
        })
    }

    /// Executes a request of the workload with an instance of the plan's client, and counts it.
    async fn counted_request(
        &self,
        client: &mut Client,
        (instance, library): (u32, &dyn RawKv),
        next: Request,
        timeout: Duration,
    ) -> (Operation, Outcome) {
        let sent = self.tally.sending(&next, instance, self.recording.now_ns(), timeout);
        let (operation, outcome) = request(client, library, None, next, timeout).await;
        // The request never reached a program whose process the tester was still replacing.
        let is_unsent =
            library.supervisor().is_some() && client.cause == Some(Cause::DeadlineBeforeSending);
        match &client.error {
            None => self.tally.succeeded(sent),
            Some(_) if is_unsent => {}
            Some(error) => self.tally.failed(sent, error, self.recording.now_ns()),
        }
        (operation, outcome)
    }

    /// Loads every key once, all busy clients together. Ends early when keys cannot be loaded, and
    /// returns those, each with its last error.
    pub async fn load(&self, stop: &watch::Receiver<bool>) -> Vec<(Key, String)> {
        let next = Arc::new(AtomicUsize::new(0));
        let mut tasks = JoinSet::new();
        for worker in 0..self.busy_clients {
            let (workers, next, stop) = (self.clone(), Arc::clone(&next), stop.clone());
            tasks.spawn(async move { workers.load_some(worker, &next, &stop).await });
        }
        tasks.join_all().await.concat()
    }

    async fn load_some(
        &self,
        worker: u32,
        next: &AtomicUsize,
        stop: &watch::Receiver<bool>,
    ) -> Vec<(Key, String)> {
        let mut client = self.recording.client();
        let mut generator = self.workload.generator(worker);
        let mut missing = Vec::new();
        let op_timeout = self.op_timeout.max(LOAD_OP_TIMEOUT_MIN);
        let batches = || self.workload.keys().chunks(self.load_batch);
        while let Some(keys) = batches().nth(next.fetch_add(1, Ordering::Relaxed)) {
            let mut tries = 0;
            loop {
                let load = match keys {
                    [key] => generator.load(client.id(), key.clone()),
                    keys => generator.load_batch(client.id(), keys),
                };
                let library = self.libraries.busy.as_ref();
                let (_, outcome) =
                    request(&mut client, library, Some("INSERT"), load, op_timeout).await;
                tries += 1;
                if matches!(outcome, Outcome::Ok(_)) {
                    break;
                }
                let overdue = library.supervisor().map_or(0, |own| own.overdue().len());
                let hangs = overdue.min(tries as usize) >= LOAD_HANGS_MAX;
                if tries == LOAD_TRIES_MAX || hangs || *stop.borrow() {
                    let error = client.error.take().unwrap_or_default();
                    missing.extend(keys.iter().map(|key| (key.clone(), error.clone())));
                    // Gives no further key to any client.
                    next.store(self.workload.keys().len(), Ordering::Relaxed);
                    break;
                }
                tokio::time::sleep(AFTER_FAILURE * tries).await;
            }
            if *stop.borrow() {
                break;
            }
        }
        missing
    }

    /// Works until the switch is thrown and every operation has ended. The history says from when
    /// to when clients were asked to work: other times without a success are no outage.
    pub async fn work(&self, stop: &watch::Receiver<bool>) {
        self.recorded_as_work(stop, self.work_to_the_end(stop)).await;
    }

    /// Awaits `work`, and records the time until the switch is thrown as that of the clients' work.
    pub(crate) async fn recorded_as_work(&self, stop: &watch::Receiver<bool>, work: impl Future) {
        let uses = TransactionOption::ALL.iter().map(|it| (*it, self.libraries.uses(*it)));
        let _ = self.libraries.used_by_load.set(uses.collect());
        let work_step = FaultEvent::new(FaultStep::ClientsWork);
        self.recording.nemesis(What::FaultInvoke(work_step.clone()));
        let mut stop_signal = stop.clone();
        let work_ended = async {
            // Without its sender nobody asks any more either.
            let _ = stop_signal.wait_for(|stop| *stop).await;
            self.recording.nemesis(What::FaultComplete(work_step));
        };
        tokio::join!(work_ended, work);
    }

    async fn work_to_the_end(&self, stop: &watch::Receiver<bool>) {
        let mut tasks = JoinSet::new();
        for worker in 0..self.busy_clients {
            let (workers, stop) = (self.clone(), stop.clone());
            tasks.spawn(async move {
                workers.be_busy_while(worker, &stop, watch::channel(true).1).await;
                BTreeSet::new()
            });
        }
        for (worker, library) in (self.busy_clients..).zip(self.libraries.idle.clone()) {
            let (workers, stop) = (self.clone(), stop.clone());
            tasks.spawn(async move { workers.be_idle(worker, library.as_ref(), stop).await });
        }
        let mut idle = BTreeSet::new();
        while let Some(ended) = tasks.join_next().await {
            idle.extend(ended.into_iter().flatten());
        }
        self.record_as_idle(idle);
    }

    fn record_as_idle(&self, idle: BTreeSet<ClientId>) {
        if !idle.is_empty() {
            let seen = FaultEvent::new(FaultStep::IdleClients);
            self.recording.nemesis(What::FaultInvoke(seen.clone()));
            let seen = seen.with(field::CLIENTS, idle.into_iter().collect::<Vec<_>>());
            self.recording.nemesis(What::FaultComplete(seen));
        }
    }

    /// Works as one busy client, and pauses while `is_busy` is false.
    pub(crate) async fn be_busy_while(
        &self,
        worker: u32,
        stop: &watch::Receiver<bool>,
        mut is_busy: watch::Receiver<bool>,
    ) {
        let mut client = self.recording.client();
        let lone = self.libraries.lone.as_ref().filter(|_| worker == 0);
        let contended = self.contended.as_ref().filter(|_| worker % 3 == 1);
        let instances = self.busy_instances();
        let instance = worker % instances.len() as u32;
        let (workload, library) = match contended {
            Some((workload, library)) => (workload, library.as_ref()),
            None => (&self.workload, lone.unwrap_or(&instances[instance as usize]).as_ref()),
        };
        // The load already drew from the first streams.
        let mut generator = workload.generator(1_000 + worker);
        let mut pace = self.rate.map(|rate| Pace::new(rate, self.busy_clients, worker));
        let mut stopwatch = Stopwatch::new(&self.recording, pace.as_ref().map(|it| it.every));
        let mut period_ends = Instant::now() + LULL_PERIOD;
        while !*stop.borrow() {
            if !*is_busy.borrow() {
                let mut stop = stop.clone();
                tokio::select! {
                    biased;
                    _ = stop.wait_for(|stop| *stop) => break,
                    _ = is_busy.wait_for(|is_busy| *is_busy) => {}
                }
            }
            let quiet_until_ns = self.quiet_until_ns.load(Ordering::Relaxed);
            if let quiet_ns @ 1.. = quiet_until_ns.saturating_sub(self.recording.now_ns()) {
                tokio::time::sleep(Duration::from_nanos(quiet_ns)).await;
            }
            if self.has_lulls && Instant::now() + LULL >= period_ends {
                let mut stop = stop.clone();
                let _ = tokio::time::timeout_at(period_ends, stop.wait_for(|stop| *stop)).await;
                period_ends += LULL_PERIOD;
                continue;
            }
            let late = match &mut pace {
                Some(pace) if contended.is_some() || self.are_in_step => {
                    pace.wait_in_step(self.recording.now_ns()).await
                }
                Some(pace) => pace.wait().await,
                None => Duration::ZERO,
            };
            stopwatch.send(late);
            let next = generator.next(client.id());
            let sent = Instant::now();
            let (operation, outcome) = if lone.is_none() && contended.is_none() {
                self.counted_request(&mut client, (instance, library), next, self.op_timeout).await
            } else {
                request(&mut client, library, None, next, self.op_timeout).await
            };
            if let Outcome::Ok(answer) = &outcome {
                stopwatch.stop(true);
                generator.observe(&operation, answer);
            }
            if !matches!(outcome, Outcome::Ok(_)) {
                tokio::time::sleep(AFTER_FAILURE).await;
            } else if self.backs_off
                && let Some(excess) = sent.elapsed().checked_sub(HEALTHY_LATENCY)
            {
                tokio::time::sleep(BACKOFF_MAX.min(excess * BACKOFF_FACTOR)).await;
            }
        }
        stopwatch.stop(false);
    }

    /// Waits while no write is acknowledged, and a moment more after that. By then the new leader
    /// has written, and this client still has the old route. Bounded; costs little at a low rate.
    async fn await_writes(&self, stop: &watch::Receiver<bool>) {
        let until = Instant::now() + AWAIT_WRITES;
        let mut stalled = false;
        while Instant::now() < until && !*stop.borrow() {
            let before = self.recording.acknowledged_writes();
            tokio::time::sleep(WRITES_STALL_AFTER).await;
            let flows = self.recording.acknowledged_writes() > before;
            if flows && !stalled {
                return;
            }
            if flows {
                tokio::time::sleep(WRITES_STALL_AFTER).await;
                return;
            }
            stalled = true;
        }
    }

    /// Works now and then until the switch is thrown. Returns the ids that the client had.
    async fn be_idle(
        &self,
        worker: u32,
        library: &dyn RawKv,
        mut stop: watch::Receiver<bool>,
    ) -> BTreeSet<ClientId> {
        let (mut client, mut ids) = (self.recording.client(), BTreeSet::new());
        let mut generator = self.workload.generator(1_000 + worker);
        loop {
            let idle_ms = generator.between(IDLE_MS_MIN, IDLE_MS_MAX);
            tokio::select! {
            biased;
                () = tokio::time::sleep(Duration::from_millis(idle_ms)) => {}
                _ = stop.wait_for(|stop| *stop) => return ids,
            }
            if generator.between(1, 100) <= PATIENT_PERCENT {
                self.await_writes(&stop).await;
            }
            let mut reads_left = 1;
            while reads_left > 0 && !*stop.borrow() {
                reads_left -= 1;
                ids.insert(client.id());
                let fresh = self.recording.fresh_key(generator.between(0, u64::MAX));
                let of_fresh_key = fresh.filter(|_| generator.between(1, 100) <= FRESH_PERCENT);
                let read = generator.next_read(of_fresh_key);
                let begun = Instant::now();
                let (_, outcome) = self
                    .counted_request(&mut client, (worker, library), read, self.idle_op_timeout)
                    .await;
                let late = begun.elapsed() >= LATE;
                match outcome {
                    Outcome::Ok(_) if late => reads_left = READS_AFTER_LATE,
                    Outcome::Ok(_) => {}
                    Outcome::Fail | Outcome::Info => reads_left = 0,
                }
            }
        }
    }
}

/// Carries out a request of a workload, and records it.
async fn request(
    client: &mut Client,
    library: &dyn RawKv,
    label: Option<&str>,
    request: Request,
    timeout: Duration,
) -> (Operation, Outcome) {
    match request {
        Request::Single(operation) => {
            let label = label.unwrap_or(kind(&operation));
            client.execute(library, label, operation, timeout).await
        }
        Request::Transaction(draft) => {
            client.transact(library, label.unwrap_or("TXN"), &draft, timeout).await
        }
    }
}

/// go-ycsb's name of an operation.
fn kind(operation: &Operation) -> &'static str {
    match operation {
        Operation::Get { .. } => "READ",
        Operation::Put { .. } => "UPDATE",
        Operation::Delete { .. } => "DELETE",
        Operation::Cas { .. } => "CAS",
        Operation::BatchGet { .. } => "BATCH_READ",
        Operation::BatchPut { .. } => "BATCH_UPDATE",
        Operation::BatchDelete { .. } => "BATCH_DELETE",
        Operation::Scan { .. } => "SCAN",
        Operation::DeleteRange { .. } => "DELETE_RANGE",
        Operation::Transaction(_) => "TXN",
    }
}

/// Spreads a rate evenly: each worker has its turns, and lost turns are not made up for.
struct Pace {
    next: Instant,
    every: Duration,
}

impl Pace {
    fn new(rate: u64, workers: u32, worker: u32) -> Self {
        let every = Duration::from_secs_f64(f64::from(workers) / rate as f64);
        Self { next: Instant::now() + every.mul_f64(f64::from(worker) / f64::from(workers)), every }
    }

    /// Waits for a turn that all its callers share, so that their requests meet even at a low rate.
    async fn wait_in_step(&mut self, now_ns: u64) -> Duration {
        let every_ns = (self.every.as_nanos() as u64).max(1);
        self.next = Instant::now() + Duration::from_nanos(every_ns - now_ns % every_ns);
        self.wait().await
    }

    /// Waits for the next turn, and returns how long ago that was.
    async fn wait(&mut self) -> Duration {
        tokio::time::sleep_until(self.next).await;
        let late = self.next.elapsed();
        self.next = (self.next + self.every).max(Instant::now());
        late
    }
}

#[cfg(test)]
mod tests;
