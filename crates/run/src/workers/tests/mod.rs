//! Tests of workers against a client library in this process: their records are correct histories.
//!
//! The time is tokio's and paused: it jumps to the next timer, so no test waits in real time.

mod chasers;
mod progress;
mod recovery;
mod versions;

use super::*;
use crate::recording::clock::Clock;
use client::{Cause, ClientError, Reply};
use futures::future::BoxFuture;
use histories::{
    Answer, Event, Header, Operation, Process, Recorder, RecorderOptions, What, jsonl,
};
use parking_lot::Mutex;
use plan::config::{
    ApiVersion, AtomicMode, ClientName, Distribution, WorkloadConfig, WorkloadName,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::AtomicU64,
};
use tempfile::TempDir;
use versions::VersionedLibrary;

const OP_TIMEOUT: Duration = Duration::from_secs(2);

/// A map as a client library. Every answer takes a while, and some calls go wrong.
#[derive(Default)]
struct Library {
    data: Mutex<BTreeMap<Vec<u8>, Vec<u8>>>,
    calls: AtomicU64,
    answer_after: Duration,
    /// One in this many calls is reported as not applied.
    not_applied_every: Option<u64>,
    /// One in this many calls has an unknown outcome. Half of them are applied.
    unknown_every: Option<u64>,
    /// If true, calls reported as not applied are applied all the same.
    lies: bool,
}

impl Library {
    fn apply(&self, request: &Operation) -> Answer {
        let mut data = self.data.lock();
        match request.clone() {
            Operation::Get { key } => Answer::Got(data.get(&key).cloned()),
            Operation::Put { key, value, .. } => {
                data.insert(key, value);
                Answer::Done
            }
            Operation::Delete { key } => {
                data.remove(&key);
                Answer::Done
            }
            Operation::Cas { key, expected, new } => {
                let previous = data.get(&key).cloned();
                let swapped = previous == expected;
                if swapped {
                    data.insert(key, new);
                }
                Answer::Cas { swapped, previous }
            }
            Operation::Scan { start, end, limit, reverse, .. } => {
                let inside =
                    |key: &Vec<u8>| *key >= start && end.as_ref().is_none_or(|end| key < end);
                let mut pairs: Vec<_> =
                    data.clone().into_iter().filter(|(k, _)| inside(k)).collect();
                if reverse {
                    pairs.reverse();
                }
                pairs.truncate(limit as usize);
                Answer::Scanned(pairs)
            }
            Operation::BatchGet { keys } => {
                let get = |key: Vec<u8>| (key.clone(), data.get(&key).cloned());
                Answer::GotBatch(keys.into_iter().map(get).collect())
            }
            Operation::BatchPut { pairs } => {
                data.extend(pairs);
                Answer::Done
            }
            Operation::BatchDelete { keys } => {
                data.retain(|key, _| !keys.contains(key));
                Answer::Done
            }
            other @ (Operation::DeleteRange { .. } | Operation::Transaction(_)) => {
                panic!("no workload asks {other:?}")
            }
        }
    }

    async fn answer(&self, request: &Operation) -> client::RequestOutcome {
        let call = self.calls.fetch_add(1, Ordering::Relaxed);
        let error = || ClientError { cause: Cause::Other, message: "mishap".into() };
        let hits = |every: Option<u64>| every.is_some_and(|every| call % every == every - 1);
        tokio::time::sleep(self.answer_after / 2).await;
        let outcome = if hits(self.not_applied_every) {
            if self.lies {
                self.apply(request);
            }
            client::RequestOutcome::NotApplied(error())
        } else if hits(self.unknown_every) && !request.is_read() {
            if call.is_multiple_of(2) {
                self.apply(request);
            }
            client::RequestOutcome::Unknown(error())
        } else {
            client::RequestOutcome::Ok(self.apply(request))
        };
        tokio::time::sleep(self.answer_after / 2).await;
        outcome
    }
}

impl RawKv for Library {
    fn execute<'a>(&'a self, request: &'a Operation, _: Duration) -> BoxFuture<'a, Reply> {
        Box::pin(async { Reply { outcome: self.answer(request).await, attempts: vec![] } })
    }
}

/// A run's files and the parts of its workers.
struct Bench {
    folder: TempDir,
    recorder: Recorder,
    workers: Workers,
}

fn bench(
    name: WorkloadName,
    busy: impl RawKv + 'static,
    idle: Vec<Library>,
    rate: Option<u64>,
) -> Bench {
    let config = WorkloadConfig {
        name,
        keys: 20,
        distribution: Distribution::Uniform,
        value_bytes: 10,
        client: ClientName::Direct,
        atomic: if name.is_transactional() { AtomicMode::Off } else { AtomicMode::On },
        concurrency: 6,
        idle_clients: idle.len() as u32,
        rate,
        op_timeout_ms: OP_TIMEOUT.as_millis() as u64,
        ..WorkloadConfig::default()
    };
    let folder = tempfile::tempdir().expect("a folder");
    let recorder = Recorder::create(
        &folder.path().join("history.jsonl"),
        &Header::default(),
        RecorderOptions::default(),
    )
    .expect("a history");
    let workers = Workers {
        are_in_step: false,
        contended: None,
        tally: Arc::default(),
        instances: Arc::default(),
        quiet_until_ns: Arc::default(),
        load_batch: 1,
        has_lulls: false,
        backs_off: false,
        workload: Workload::new(&config, ApiVersion::V1, 7),
        recording: Recording::new(Clock::start(), recorder.handle()),
        libraries: Libraries {
            busy: Arc::new(busy),
            lone: None,
            idle: idle.into_iter().map(|it| Arc::new(it) as Arc<dyn RawKv>).collect(),
            used_by_load: std::sync::OnceLock::new(),
        },
        busy_clients: 4,
        op_timeout: OP_TIMEOUT,
        idle_op_timeout: OP_TIMEOUT * 4,
        rate,
    };
    Bench { folder, recorder, workers }
}

impl Bench {
    /// Works for `length` and returns the recorded events.
    async fn work(self, load: bool, length: Duration) -> Vec<Event> {
        let (switch, stop) = watch::channel(false);
        if load {
            assert_eq!(self.workers.load(&stop).await, []);
        }
        let work = self.workers.work(&stop);
        let end = async {
            tokio::time::sleep(length).await;
            switch.send_replace(true);
        };
        tokio::join!(work, end);
        self.events()
    }

    fn events(self) -> Vec<Event> {
        self.recorder.finish().expect("a whole history");
        let path = self.folder.path().join("history.jsonl");
        let reader = jsonl::open(&path).expect("a history");
        // The reader refuses two open operations of a client, and a client whose time runs
        // backwards.
        reader.collect::<Result<_, _>>().expect("a well-formed history")
    }
}

fn is_valid(events: &[Event]) -> bool {
    let mut collector = checker::Collector::new();
    for event in events {
        collector.push(event.clone()).expect("a well-formed history");
    }
    let verdict = checker::check(&collector.finish(), &checker::Options::default());
    verdict.validity == checker::Validity::Valid
}

fn invoked(events: &[Event]) -> impl Iterator<Item = &Operation> {
    events.iter().filter_map(|event| match &event.what {
        What::Invoke(operation) => Some(operation),
        _ => None,
    })
}

/// A correct map, of whose calls some go wrong.
fn mishaps() -> Library {
    Library {
        answer_after: Duration::from_millis(4),
        not_applied_every: Some(11),
        unknown_every: Some(7),
        ..Library::default()
    }
}

#[tokio::test(start_paused = true)]
async fn what_is_recorded_of_a_correct_map_is_valid_mishaps_and_all() {
    for name in [WorkloadName::YcsbA, WorkloadName::Register] {
        let bench = bench(name, mishaps(), vec![], None);
        let load = bench.workers.workload.loads();
        let events = bench.work(load, Duration::from_secs(2)).await;
        assert!(invoked(&events).count() > 200, "{}", invoked(&events).count());
        assert!(is_valid(&events));
    }
}

#[tokio::test(start_paused = true)]
async fn a_library_that_says_not_applied_of_what_it_applied_is_found_out() {
    let lies = Library { lies: true, not_applied_every: Some(5), ..mishaps() };
    let events =
        bench(WorkloadName::Register, lies, vec![], None).work(false, Duration::from_secs(2)).await;
    assert!(!is_valid(&events));
}

#[tokio::test(start_paused = true)]
async fn transactions_on_a_correct_store_are_valid_and_lost_updates_are_found_out() {
    let names =
        [WorkloadName::Bank, WorkloadName::TxnRegister, WorkloadName::Counter, WorkloadName::Set];
    for name in names {
        for loses_updates in [false, true] {
            let library = VersionedLibrary::new(loses_updates);
            let bench = bench(name, library, vec![], None);
            let load = bench.workers.workload.loads();
            let events = bench.work(load, Duration::from_secs(2)).await;
            assert!(invoked(&events).count() > 400, "{}", invoked(&events).count());
            // Nobody else writes the keys of a set.
            let is_right = !loses_updates || name == WorkloadName::Set;
            assert_eq!(is_valid(&events), is_right, "{name:?}, loses updates: {loses_updates}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_history_says_from_when_to_when_clients_were_asked_to_work() {
    let events = bench(WorkloadName::YcsbA, mishaps(), vec![], None)
        .work(true, Duration::from_secs(1))
        .await;
    let at = |begins: bool| {
        events.iter().position(|event| match &event.what {
            What::FaultInvoke(step) => begins && step.step == FaultStep::ClientsWork,
            What::FaultComplete(step) => !begins && step.step == FaultStep::ClientsWork,
            _ => false,
        })
    };
    let (begun, ended) = (at(true).expect("the beginning"), at(false).expect("the end"));
    let of_load = invoked(&events[..begun]).count();
    assert_eq!(of_load, invoked(&events).count() - invoked(&events[begun..ended]).count());
    assert!(of_load > 0 && invoked(&events[begun..ended]).count() > of_load);
    let work_ns = events[ended].time_ns - events[begun].time_ns;
    assert!((1_000_000_000..1_010_000_000).contains(&work_ns), "{work_ns}");
}

#[tokio::test(start_paused = true)]
async fn a_client_is_retired_after_an_unknown_outcome() {
    let events = bench(WorkloadName::YcsbA, mishaps(), vec![], None)
        .work(true, Duration::from_secs(1))
        .await;
    let mut retired = BTreeSet::new();
    for event in &events {
        let Process::Client(client) = event.process else { continue };
        assert!(!retired.contains(&client), "client {client} works after its end");
        if matches!(event.what, What::Complete(_, Outcome::Info)) {
            retired.insert(client);
            assert_eq!(event.error.as_deref(), Some("mishap"));
        }
    }
    assert!(!retired.is_empty());
}

#[tokio::test(start_paused = true)]
async fn no_value_is_written_twice_by_load_and_work() {
    let events = bench(WorkloadName::YcsbA, mishaps(), vec![], None)
        .work(true, Duration::from_secs(1))
        .await;
    let mut seen = BTreeSet::new();
    for operation in invoked(&events) {
        if let Operation::Put { value, .. } = operation {
            assert!(seen.insert(value.clone()));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_that_cannot_be_loaded_is_named_and_ends_the_load() {
    let never = Library { not_applied_every: Some(1), ..mishaps() };
    let bench = bench(WorkloadName::YcsbA, never, vec![], None);
    let (_switch, stop) = watch::channel(false);
    let missing = bench.workers.load(&stop).await;
    let keys = bench.workers.workload.keys();
    assert!(
        !missing.is_empty()
            && missing.iter().all(|(key, error)| keys.contains(key) && error == "mishap")
    );
    let busy = bench.workers.busy_clients as usize;
    assert!(missing.len() <= busy, "{} keys were tried by {busy} clients", missing.len());
}

#[tokio::test(start_paused = true)]
async fn a_rate_is_kept_over_all_busy_clients() {
    let reliable = Library { not_applied_every: None, unknown_every: None, ..mishaps() };
    let bench = bench(WorkloadName::YcsbA, reliable, vec![], Some(100));
    let operations = invoked(&bench.work(false, Duration::from_secs(10)).await).count();
    assert!((980..=1020).contains(&operations), "{operations} in ten seconds at 100 a second");
}

#[tokio::test(start_paused = true)]
async fn idle_clients_only_read_and_read_on_after_a_late_answer() {
    let library = |answer_after| Library {
        answer_after,
        not_applied_every: None,
        unknown_every: None,
        ..mishaps()
    };
    let reads = async |answer_after| {
        let idle = vec![library(answer_after)];
        let mut bench = bench(WorkloadName::YcsbA, library(Duration::ZERO), idle, None);
        bench.workers.busy_clients = 0;
        let events = bench.work(false, Duration::from_secs(20)).await;
        assert!(invoked(&events).all(|operation| matches!(operation, Operation::Get { .. })));
        invoked(&events).count()
    };
    let prompt = reads(Duration::from_millis(1)).await;
    assert!((2..=100).contains(&prompt), "{prompt} reads in 20 s");
    // The reads are so late that idling in between would leave less than one a second.
    let late = reads(LATE).await;
    assert!(late > 30, "{late} reads in 20 s");
}
