//! Runs the generators with their real clients, and returns the requests.

use super::servers::Servers;
use crate::testbeds::{
    gate::{Call, Gate, Notice},
    raw::tests::requests_of,
};
use client::{
    DirectClient, DirectOptions, DirectTransactions, RawKv, ReadFrom, RequestOutcome, ScriptClient,
    TransactionalOptions, direct::TransactionFeatures,
};
use episodes::{
    Observer, Trouble,
    raw::{self, Bed, Goal, Trace},
};
use histories::{Operation, Transaction};
use plan::{
    config::{self, OperationName, OperationWeights, WorkloadConfig, WorkloadName},
    episodes::raw::{Format, Sequence},
};
use proto::kvrpcpb::ApiVersion;
use std::{
    sync::{Arc, mpsc::channel},
    time::Duration,
};
use transactions::{Options, TransactionOption};
use workload::{Request, Workload};

const OPERATIONS: usize = 500;
const SEQUENCES: usize = 40;
const CALLS_MAX: usize = 50_000;
const TIMEOUT: Duration = Duration::from_mins(1);

pub(super) fn of_workloads() -> Vec<Call> {
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
    let ((notices, received), mut servers, mut calls) = (channel(), Servers::new(), Vec::new());
    let serve = async {
        loop {
            while let Ok(Notice::Call(_, call, caller)) = received.try_recv() {
                let _ = caller.send(Ok(servers.respond(&call).into()));
                calls.push(call);
                assert!(
                    calls.len() < CALLS_MAX,
                    "a client makes no progress: {:#?}",
                    &calls[calls.len() - 12..]
                );
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let gate = Gate { client: 0, notices };
    let work = async {
        for (api_version, is_other) in [(ApiVersion::V1, false), (ApiVersion::V2, true)] {
            let client = || {
                let replica_read = if is_other { ReadFrom::Any } else { ReadFrom::Leader };
                let connector = Arc::new(gate.clone());
                let options = DirectOptions {
                    atomic: is_other,
                    replica_read,
                    api_version,
                    connector,
                    ..Default::default()
                };
                DirectClient::new(vec!["pd".into()], options)
            };
            send_raw(&client()).await;
            send_transactions(client(), api_version, if is_other { 1_000 } else { 0 }).await;
        }
    };
    runtime.expect("a runtime").block_on(async {
        tokio::select! { biased; () = work => {}, () = serve => {} }
    });
    calls
}

async fn send(config: &WorkloadConfig, client: &dyn RawKv) {
    let workload = Workload::new(config, config::ApiVersion::V1, 1).with_boundary_values(true);
    let mut generator = workload.generator(0);
    for _ in 0..OPERATIONS {
        let (operation, reply) = match generator.next(0) {
            Request::Single(operation) => {
                (operation.clone(), client.execute(&operation, TIMEOUT).await)
            }
            Request::Transaction(draft) => {
                let Ok(open) = client.begin(draft.mode, &draft.steps, TIMEOUT).await else {
                    continue;
                };
                let writes = draft.writes(open.seen());
                let transaction = Transaction { steps: draft.steps, ..Transaction::default() };
                (Operation::Transaction(transaction.into()), open.commit(writes).await)
            }
        };
        if let RequestOutcome::Ok(answer) = reply.outcome {
            generator.observe(&operation, &answer);
        }
    }
}

async fn send_raw(client: &DirectClient) {
    use OperationName::{
        BatchDelete, BatchGet, BatchPut, Cas, Delete, DeleteRange, Get, Put, PutTtl, Scan,
    };
    client.vary_requests();
    // A CAS never expects a value that may expire.
    for put in [Put, PutTtl] {
        let all = [Get, put, Delete, Cas, BatchGet, BatchPut, BatchDelete, Scan, DeleteRange];
        let operations = Some(OperationWeights::new(all.map(|it| (it, 1))));
        let name = WorkloadName::Register;
        send(&WorkloadConfig { name, operations, keys: 8, ..Default::default() }, client).await;
    }
}

async fn send_transactions(client: DirectClient, api_version: ApiVersion, read_staleness_ms: u32) {
    let options = TransactionalOptions {
        async_commit: false,
        one_phase: false,
        lists: false,
        rpc_timeout: TIMEOUT / 10,
        api_version,
    };
    let features =
        TransactionFeatures { heartbeats: true, async_fallback: true, ..Default::default() };
    let client = DirectTransactions::with_features(client, options, Arc::default(), features);
    client.use_options(&TransactionOption::ALL.iter().copied().collect());
    let mut config = WorkloadConfig { name: WorkloadName::Table, keys: 8, ..Default::default() };
    config.transactions.read_staleness_ms = read_staleness_ms;
    send(&config, &client).await;
    for last in b'a'..b'm' {
        client.delete_own_range(&[last]).await;
        let _ = client.resolve_for_gc(&[(vec![last], vec![last + 1])], &Options::new()).await;
    }
}

/// Keeps the first sequences of a search, and ends it.
#[derive(Default)]
struct FirstWave(Vec<Sequence>);

impl Bed for FirstWave {
    fn elapsed(&self) -> Duration {
        if self.0.is_empty() { Duration::ZERO } else { TIMEOUT }
    }
    fn is_tikv(&self) -> bool {
        true
    }
    fn discard_data(&mut self) {}
    fn execute(
        &mut self,
        wave: &[Sequence],
        _: &dyn Fn() -> bool,
    ) -> Result<(Vec<Trace>, Option<Trouble>), Trouble> {
        self.0.extend_from_slice(wave);
        Err(Trouble::Other("enough".into()))
    }
    fn late_exit(&mut self) -> Option<Trouble> {
        None
    }
}

struct Nobody;

impl raw::RawObserver for Nobody {
    fn found_raw(&mut self, _: &raw::RawFinding, _: bool) {}
}

impl Observer for Nobody {
    fn should_stop(&self) -> bool {
        false
    }
}

pub(super) fn of_raw_sequences() -> Vec<Call> {
    let of_format = |(seed, format)| {
        let mut bed = FirstWave::default();
        raw::run(&Goal::Search(seed, vec![format], TIMEOUT), &mut bed, &mut Nobody);
        bed.0.iter().take(SEQUENCES).flat_map(requests_of).collect::<Vec<_>>()
    };
    (0..12).zip(Format::ALL.into_iter().cycle()).flat_map(of_format).collect()
}
