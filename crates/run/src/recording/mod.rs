//! Records each client operation: invoked before it is sent, completed after it is answered.
//!
//! In: an operation, and the client library that executes it. Out: the reply, and two events of the
//! history. Only this module translates the libraries' fates into outcomes of a history, and only
//! this module assigns client ids.

pub mod audience;
pub(crate) mod clock;
pub(crate) mod fail_fast;
pub mod listener;
pub mod measurement;
pub(crate) mod previews;
pub(crate) mod service_meter;

use client::{RawKv, Reply, called_by};
use clock::Clock;
use evidence::{Record, outages::Outages, records::tester::Suspension};
use histories::{
    Attempt, ClientId, Key, Operation, Outcome, Process, RecordedEvent, RecorderHandle, Seen, Step,
    Transaction, What,
};
use listener::{Listener, RunEvent};
use measurement::Measurement;
use parking_lot::{Mutex, MutexGuard};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::{
        Arc, OnceLock, Weak,
        atomic::{AtomicBool, AtomicU64, Ordering},
        mpsc::{self, Receiver, Sender},
    },
    time::Duration,
};
use targets::redaction::{Redaction, ResponseFilter};
use transactions::requests::Caller;
use workload::transactions::Draft;

/// The time between two tries of an operation after the faults.
pub(crate) const WAIT_AFTER_FAILURE: Duration = Duration::from_millis(200);
/// The number of last acknowledged writes that are remembered.
const FRESH_KEYS_MAX: usize = 32;

/// The state that all clients of a run share.
#[derive(Debug)]
pub struct Recording {
    clock: Clock,
    recorder: RecorderHandle,
    /// What every event loses before anybody sees it.
    redaction: OnceLock<Redaction>,
    /// What every response loses on a shared cluster, before even the workload sees it.
    responses: OnceLock<ResponseFilter>,
    /// Receives a copy of every event.
    copies: OnceLock<Sender<RecordedEvent>>,
    /// The end of the last suspension of the tester that was recorded, or the recording's start.
    resumed: Mutex<tokio::time::Instant>,
    /// What observers will record later, for `--fail-fast`.
    pub(crate) previews: crate::recording::previews::Previews,
    outages: Mutex<Outages>,
    /// False only while the cost of recording is measured.
    records: AtomicBool,
    next_client: AtomicU64,
    completed: AtomicU64,
    succeeded: AtomicU64,
    acknowledged_writes: AtomicU64,
    /// Sum of the durations of operations that succeeded, in microseconds.
    latency_us: AtomicU64,
    /// The invocation times of open writes, by client.
    open_writes: Mutex<BTreeMap<ClientId, u64>>,
    measurement: Mutex<Measurement>,
    /// Measurements since the last look of a live page; kept only if there is a page.
    since_look: OnceLock<Mutex<Measurement>>,
    /// The service since its last sample, while it is measured.
    service: Mutex<Option<::liveness::Sample>>,
    /// The listeners.
    listeners: OnceLock<Vec<Weak<dyn Listener>>>,
    /// The keys of the last acknowledged writes, the newest last.
    fresh_keys: Mutex<VecDeque<Key>>,
    /// All keys that transactions wrote, whatever became of them.
    written_keys: Mutex<BTreeSet<Key>>,
}

/// A logical client: sequential, retired after an operation of unknown outcome.
#[derive(Debug)]
pub struct Client {
    shared: Arc<Recording>,
    id: ClientId,
    /// The earliest time of its next operation. One begins after the other, also where no time
    /// passes between them, as in virtual time.
    free_ns: u64,
    /// The error of its last operation.
    pub(crate) error: Option<String>,
    /// The class of that error.
    pub(crate) cause: Option<client::Cause>,
}

impl Recording {
    /// A recording that writes to this recorder.
    pub fn new(clock: Clock, recorder: RecorderHandle) -> Arc<Self> {
        Arc::new(Self {
            clock,
            recorder,
            redaction: OnceLock::new(),
            responses: OnceLock::new(),
            copies: OnceLock::new(),
            resumed: Mutex::new(tokio::time::Instant::now()),
            previews: crate::recording::previews::Previews::default(),
            outages: Mutex::default(),
            records: AtomicBool::new(true),
            next_client: AtomicU64::new(0),
            completed: AtomicU64::new(0),
            succeeded: AtomicU64::new(0),
            acknowledged_writes: AtomicU64::new(0),
            latency_us: AtomicU64::new(0),
            open_writes: Mutex::default(),
            measurement: Mutex::default(),
            since_look: OnceLock::new(),
            service: Mutex::default(),
            listeners: OnceLock::new(),
            fresh_keys: Mutex::default(),
            written_keys: Mutex::default(),
        })
    }

    /// Removes what is private from every event from now on.
    pub(crate) fn redact(&self, redaction: Redaction) {
        if let Some(keys) = &redaction.keys {
            let _ = self.responses.set(ResponseFilter::new(keys.clone()));
        }
        let _ = self.redaction.set(redaction);
    }

    /// Returns a client's error without what is private.
    pub(crate) fn redacted(&self, mut error: String) -> String {
        if let Some(redaction) = self.redaction.get() {
            redaction.error(&mut error);
        }
        error
    }

    /// Returns a copy of every event from now on, to the first caller. Unlike the recorder's
    /// listener, it does not lag behind.
    pub(crate) fn copies(&self) -> Receiver<RecordedEvent> {
        let (sender, receiver) = mpsc::channel();
        let _ = self.copies.set(sender);
        receiver
    }

    /// Records the tester's new suspensions. Each precedes every event with a later time.
    fn record_suspensions(&self) {
        let mut resumed = self.resumed.lock();
        for (begin, end) in nemesis::awake::suspensions_after(*resumed) {
            let end_ns = self.clock.at_ns(end);
            for what in (Suspension { begin_ns: self.clock.at_ns(begin) }).events() {
                self.recorder.record(RecordedEvent::new(end_ns, Process::Nemesis, what));
            }
            *resumed = end;
        }
    }

    fn record(&self, mut event: RecordedEvent) {
        if let Some(redaction) = self.redaction.get() {
            redaction.event(&mut event);
        }
        self.record_suspensions();
        if let Some(copies) = self.copies.get() {
            // The receiver may be gone.
            let _ = copies.send(event.clone());
        }
        self.recorder.record(event);
    }

    /// Creates a client with a fresh id.
    pub fn client(self: &Arc<Self>) -> Client {
        Client {
            id: self.fresh_id(),
            shared: Arc::clone(self),
            free_ns: 0,
            error: None,
            cause: None,
        }
    }

    /// Switches recording off and on again. A history recorded meanwhile has gaps and is not
    /// judged.
    pub(crate) fn set_records(&self, records: bool) {
        self.records.store(records, Ordering::Relaxed);
    }

    /// Counts successful operations that the history does not get.
    pub(crate) fn count_unrecorded(&self, operations: u64) {
        self.completed.fetch_add(operations, Ordering::Relaxed);
        self.succeeded.fetch_add(operations, Ordering::Relaxed);
    }

    /// The number of operations completed so far, with any outcome.
    pub(crate) fn completed(&self) -> u64 {
        self.completed.load(Ordering::Relaxed)
    }

    /// The number of operations that succeeded so far.
    pub(crate) fn succeeded(&self) -> u64 {
        self.succeeded.load(Ordering::Relaxed)
    }

    /// Sum of the durations of operations that succeeded so far, in microseconds.
    pub(crate) fn latency_us(&self) -> u64 {
        self.latency_us.load(Ordering::Relaxed)
    }

    /// The run's clock.
    pub fn clock(&self) -> Clock {
        self.clock
    }

    /// The time now, in nanoseconds since the run's start.
    pub fn now_ns(&self) -> u64 {
        self.clock.now_ns()
    }

    /// The number of writes acknowledged so far.
    pub(crate) fn acknowledged_writes(&self) -> u64 {
        self.acknowledged_writes.load(Ordering::Relaxed)
    }

    /// The number of writes that have been open for at least `for_at_least`.
    pub(crate) fn waiting_writes(&self, for_at_least: Duration) -> u64 {
        let since_ns = self.now_ns().saturating_sub(for_at_least.as_nanos() as u64);
        let open = self.open_writes.lock();
        open.values().filter(|invoked_ns| **invoked_ns <= since_ns).count() as u64
    }

    /// Notes that a client's write is open, or with `None` that it is not any more.
    fn note_open(&self, client: ClientId, invoked_ns: Option<u64>) {
        let mut open = self.open_writes.lock();
        match invoked_ns {
            Some(invoked_ns) => _ = open.insert(client, invoked_ns),
            None => _ = open.remove(&client),
        }
    }

    /// Sets the listeners, which receive every operation and the events of [`Self::emit`] from now
    /// on.
    pub(crate) fn set_listeners(&self, listeners: &[Arc<dyn Listener>]) {
        // They may hold this recording for life, so it must not keep them alive.
        let listeners = listeners.iter().map(Arc::downgrade).collect();
        let _ = self.listeners.set(listeners);
    }

    /// Records several events of the nemesis, or the events of an observation.
    pub(crate) fn nemesis_all(&self, events: impl IntoIterator<Item = What>) {
        for what in events {
            self.nemesis(what);
        }
    }

    /// Sends an event to the listeners.
    pub(crate) fn emit(&self, event: RunEvent<'_>) {
        for listener in self.listeners.get().into_iter().flatten().filter_map(Weak::upgrade) {
            listener.observe(event);
        }
    }

    /// From now on also keeps measurements for a live page, from one look to the next.
    pub fn measure_between_looks(&self) {
        self.since_look.get_or_init(Mutex::default);
    }

    /// Takes the measurements since the last look of a live page.
    pub fn take_since_look(&self) -> Measurement {
        let since = self.since_look.get();
        let take = |it: &Mutex<Measurement>| std::mem::take(&mut *it.lock());
        since.map_or_default(take)
    }

    fn measure(&self, kind: &str, latency: Duration) {
        self.measurement.lock().record(kind, latency);
        if let Some(since) = self.since_look.get() {
            since.lock().record(kind, latency);
        }
    }

    /// Takes the measurements since the last call.
    pub(crate) fn take_measurement(&self) -> Measurement {
        std::mem::take(&mut self.measurement.lock())
    }

    /// go-ycsb's lines of the measurements so far.
    pub(crate) fn measurement_lines(&self, elapsed: Duration) -> Vec<String> {
        self.measurement.lock().lines(elapsed)
    }

    /// Records a piece of evidence now.
    pub(crate) fn note(&self, record: &impl Record) {
        self.nemesis_all(record.events());
    }

    /// Records an event of the nemesis now and returns its time.
    pub fn nemesis(&self, what: What) -> u64 {
        let now_ns = self.clock.now_ns();
        self.outages().observe(&what, now_ns);
        self.record(RecordedEvent::new(now_ns, Process::Nemesis, what));
        now_ns
    }

    /// What the recorded faults have taken down.
    pub(crate) fn outages(&self) -> MutexGuard<'_, Outages> {
        self.outages.lock()
    }

    /// Records an event of a client that kept its own history.
    pub(crate) fn client_event(&self, event: histories::Event) {
        if let What::Complete(_, outcome) = &event.what {
            self.completed.fetch_add(1, Ordering::Relaxed);
            self.succeeded
                .fetch_add(u64::from(matches!(outcome, Outcome::Ok(_))), Ordering::Relaxed);
        }
        let recorded = RecordedEvent::new(event.time_ns, event.process, event.what);
        self.record(RecordedEvent { error: event.error, ..recorded });
    }

    /// The key of one of the last acknowledged writes. A store with old state answers wrongly about
    /// it.
    pub(crate) fn fresh_key(&self, draw: u64) -> Option<Key> {
        let keys = self.fresh_keys.lock();
        keys.get(draw as usize % keys.len().max(1)).cloned()
    }

    /// All keys that transactions wrote, whatever became of them.
    pub(crate) fn written_keys(&self) -> Vec<Key> {
        let keys = self.written_keys.lock();
        keys.iter().cloned().collect()
    }

    fn note_written_keys(&self, transaction: &Transaction) {
        let mut keys = self.written_keys.lock();
        for step in transaction.steps.iter().filter(|step| !step.is_read()) {
            if !keys.contains(step.key()) {
                keys.insert(step.key().clone());
            }
        }
    }

    fn note_fresh_key(&self, write: &Operation) {
        let Some(key) = written_key(write) else { return };
        let mut keys = self.fresh_keys.lock();
        if keys.len() == FRESH_KEYS_MAX {
            keys.pop_front();
        }
        keys.push_back(key.clone());
    }

    pub(crate) fn service(&self) -> parking_lot::MutexGuard<'_, Option<::liveness::Sample>> {
        self.service.lock()
    }

    fn fresh_id(&self) -> ClientId {
        self.next_client.fetch_add(1, Ordering::Relaxed)
    }
}

impl Client {
    /// The id of the client's next operation.
    pub fn id(&self) -> ClientId {
        self.id
    }

    /// Executes an operation and records it. `kind` is go-ycsb's name of it.
    pub(crate) async fn execute(
        &mut self,
        library: &dyn RawKv,
        kind: &str,
        operation: Operation,
        timeout: Duration,
    ) -> (Operation, Outcome) {
        let invoked_ns = self.shared.clock.now_ns().max(self.free_ns);
        let records = self.invoked(&operation, invoked_ns);
        let writes = !operation.is_read();
        if writes {
            self.shared.note_open(self.id, Some(invoked_ns));
        }
        let caller = Caller { client: self.id, invoke_ns: invoked_ns };
        let reply = called_by(caller, library.execute(&operation, timeout)).await;
        if writes {
            self.shared.note_open(self.id, None);
        }
        self.completed(kind, operation, invoked_ns, reply, records)
    }

    /// Carries out a transaction and records it. Its writes may depend on its reads, so its
    /// invocation is recorded only when these are answered, with its true time: still before the
    /// commit, without which nothing of it takes effect.
    pub(crate) async fn transact(
        &mut self,
        library: &dyn RawKv,
        kind: &str,
        draft: &Draft,
        timeout: Duration,
    ) -> (Operation, Outcome) {
        self.transact_with_pause(library, kind, draft, timeout, async {}).await
    }

    /// Like [`Self::transact`], with a pause after the draft's first steps.
    pub(crate) async fn transact_with_pause(
        &mut self,
        library: &dyn RawKv,
        kind: &str,
        draft: &Draft,
        timeout: Duration,
        pause: impl Future<Output = ()>,
    ) -> (Operation, Outcome) {
        let invoked_ns = self.shared.clock.now_ns().max(self.free_ns);
        self.shared.note_open(self.id, Some(invoked_ns));
        let caller = Caller { client: self.id, invoke_ns: invoked_ns };
        if let Some(responses) = self.shared.responses.get() {
            responses.note_steps(&draft.steps);
        }
        let begun = called_by(caller, library.begin(draft.mode, &draft.steps, timeout)).await;
        let writes = begun.as_ref().map_or_default(|open| self.writes(draft, open.seen()));
        let steps = [draft.steps.as_slice(), &writes].concat();
        let transaction = Transaction { mode: draft.mode, steps, ..Transaction::default() };
        self.shared.note_written_keys(&transaction);
        let operation = Operation::Transaction(Box::new(transaction));
        let records = self.invoked(&operation, invoked_ns);
        let reply = match begun {
            Ok(open) => {
                pause.await;
                called_by(caller, open.commit(writes)).await
            }
            Err(reply) => reply,
        };
        self.shared.note_open(self.id, None);
        self.completed(kind, operation, invoked_ns, reply, records)
    }

    /// The writes that follow a draft's reads. None derives from another application's value.
    fn writes(&self, draft: &Draft, seen: &[Seen]) -> Vec<Step> {
        let Some(responses) = self.shared.responses.get() else { return draft.writes(seen) };
        let mut seen = seen.to_vec();
        responses.seen(&mut seen);
        draft.writes(&seen)
    }

    /// Makes a read that blocks, and records it.
    pub(crate) fn read_blocking(&mut self, operation: Operation, read: impl FnOnce() -> Reply) {
        let invoked_ns = self.shared.clock.now_ns().max(self.free_ns);
        let records = self.invoked(&operation, invoked_ns);
        self.completed("SCAN", operation, invoked_ns, read(), records);
    }

    /// Records an invocation. Returns true if the completion is to be recorded, too.
    fn invoked(&self, operation: &Operation, invoked_ns: u64) -> bool {
        if let Some(responses) = self.shared.responses.get() {
            responses.note(operation);
        }
        let records = self.shared.records.load(Ordering::Relaxed);
        if records {
            let (process, invoke) = (Process::Client(self.id), What::Invoke(operation.clone()));
            self.shared.record(RecordedEvent::new(invoked_ns, process, invoke));
        }
        records
    }

    /// Records a completion, and retires the client if the outcome is unknown.
    fn completed(
        &mut self,
        kind: &str,
        operation: Operation,
        invoked_ns: u64,
        reply: Reply,
        records: bool,
    ) -> (Operation, Outcome) {
        let shared = Arc::clone(&self.shared);
        let process = Process::Client(self.id);
        let returned_ns = shared.clock.now_ns().max(invoked_ns);
        self.free_ns = returned_ns + 1;
        let (outcome, error) = match reply.outcome {
            client::RequestOutcome::Ok(mut answer) => {
                if let Some(responses) = shared.responses.get() {
                    responses.answer(&mut answer);
                }
                (Outcome::Ok(answer), None)
            }
            client::RequestOutcome::NotApplied(error) => (Outcome::Fail, Some(error)),
            client::RequestOutcome::Unknown(error) => (Outcome::Info, Some(error)),
        };
        self.cause = error.as_ref().map(|error| error.cause);
        let error = error.map(|error| error.message);
        self.error = error.clone().map(|error| shared.redacted(error));
        let clock = shared.clock;
        // A first attempt that succeeded adds nothing to the event, unless it names the store.
        let keeps_attempts =
            error.is_some() || reply.attempts.iter().any(|attempt| attempt.store.is_some());
        let attempts = reply.attempts.into_iter().map(|attempt| to_attempt(clock, attempt));
        let completion = RecordedEvent {
            time_ns: returned_ns,
            process,
            what: What::Complete(operation.clone(), outcome.clone()),
            attempts: if keeps_attempts { attempts.collect() } else { Vec::new() },
            error,
        };
        if records {
            shared.record(completion);
        }

        let latency = Duration::from_nanos(returned_ns - invoked_ns);
        shared.emit(RunEvent::Completed {
            operation: operation.name(),
            outcome: &outcome,
            latency,
        });
        match &outcome {
            Outcome::Ok(_) => {
                shared.measure(kind, latency);
                shared.succeeded.fetch_add(1, Ordering::Relaxed);
                shared.latency_us.fetch_add(latency.as_micros() as u64, Ordering::Relaxed);
            }
            Outcome::Fail | Outcome::Info => {
                shared.measure(&format!("{kind}_ERROR"), latency);
            }
        }
        shared.completed.fetch_add(1, Ordering::Relaxed);
        if matches!(outcome, Outcome::Ok(_)) && !operation.is_read() {
            shared.acknowledged_writes.fetch_add(1, Ordering::Relaxed);
            shared.note_fresh_key(&operation);
        }
        if outcome == Outcome::Info {
            self.id = shared.fresh_id();
        }
        (operation, outcome)
    }
}

/// A key that an operation writes. One key of a batch is enough, since its keys are alike.
pub(crate) fn written_key(operation: &Operation) -> Option<&Key> {
    match operation {
        Operation::Put { key, .. } | Operation::Cas { key, .. } | Operation::Delete { key } => {
            Some(key)
        }
        Operation::BatchPut { pairs } => pairs.first().map(|(key, _)| key),
        Operation::BatchDelete { keys } => keys.first(),
        Operation::DeleteRange { start, .. } => Some(start),
        Operation::Transaction(request) => {
            Some(request.steps.iter().find(|it| !it.is_read())?.key())
        }
        _ => None,
    }
}

fn to_attempt(clock: Clock, attempt: client::RpcAttempt) -> Attempt {
    Attempt {
        store: attempt.store,
        region: attempt.region,
        begin_ns: clock.at_ns(attempt.begun),
        end_ns: clock.at_ns(attempt.ended),
        error: attempt.error,
    }
}
