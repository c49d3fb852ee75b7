//! Both clients and PD's admin API on a whole embedded cluster: every operation, a split, a moved
//! leader.

use crate::place::cluster::Cluster;
use client::{
    DirectClient, DirectOptions, DirectTransactions, PdHttp, RawKv, RequestOutcome, TikvClient,
    TikvClientOptions, TransactionalClient, TransactionalOptions,
};
use histories::{Answer, Mode, Operation, Step, Transaction};
use nix::sys::signal::Signal;
use proto::kvrpcpb::ApiVersion;
use std::{
    future::Future,
    sync::Arc,
    time::{Duration, Instant},
};
use tikv_client::{CheckLevel, TransactionClient, TransactionOptions};

/// The longest wait for an expected event, on a machine that others use too.
const PATIENCE: Duration = Duration::from_mins(1);
const OP_TIMEOUT: Duration = Duration::from_secs(20);

/// Kills PD, and waits until nobody listens at its address.
fn kill_pd(cluster: &Cluster) {
    assert_eq!(cluster.place.signal_servers("internal-pd", Signal::SIGKILL), 1);
    cluster.place.await_that("PD's exit", || std::net::TcpStream::connect(&cluster.pd).is_err());
}

fn put(key: &str, value: &str) -> Operation {
    Operation::Put { key: key.into(), value: value.into(), ttl_s: None }
}

fn get(key: &str) -> Operation {
    Operation::Get { key: key.into() }
}

/// Repeats a request until it succeeds. Only a CAS would change its result by a repetition.
async fn ok(client: &dyn RawKv, request: &Operation) -> Answer {
    let deadline = Instant::now() + PATIENCE;
    loop {
        match client.execute(request, OP_TIMEOUT).await.outcome {
            RequestOutcome::Ok(response) => return response,
            RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => {
                assert!(Instant::now() < deadline, "{request:?}: {error}");
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
    }
}

async fn until<F: Future<Output = bool>>(what: &str, holds: impl Fn() -> F) {
    let wait = async {
        while !holds().await {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(PATIENCE, wait).await.unwrap_or_else(|_| panic!("never: {what}"));
}

async fn exercise(client: &dyn RawKv, prefix: &str) {
    let key = |name: &str| format!("{name}{prefix}");
    let value = |text: &str| Some(text.as_bytes().to_vec());
    assert_eq!(ok(client, &get(&key("a"))).await, Answer::Got(None));
    assert_eq!(ok(client, &put(&key("a"), "1")).await, Answer::Done);
    assert_eq!(ok(client, &get(&key("a"))).await, Answer::Got(value("1")));
    // A new cluster has bounds at "r" and "x", so these lie in three regions.
    let pairs = vec![(key("b").into(), "3".into()), (key("s").into(), "4".into())];
    assert_eq!(ok(client, &Operation::BatchPut { pairs }).await, Answer::Done);
    assert_eq!(ok(client, &put(&key("z"), "5")).await, Answer::Done);
    let names = ["z", "c", "s"].map(|name| key(name).into_bytes());
    let found = names.clone().into_iter().zip([value("5"), None, value("4")]).collect();
    let batch = Operation::BatchGet { keys: names.to_vec() };
    assert_eq!(ok(client, &batch).await, Answer::GotBatch(found));
    for (reverse, order) in [(false, ["a", "b", "s", "z"]), (true, ["z", "s", "b", "a"])] {
        let end = None;
        let scan = Operation::Scan { start: vec![], end, limit: 100, reverse, key_only: true };
        let expected = order.map(|name| key(name).into_bytes()).to_vec();
        assert_eq!(ok(client, &scan).await, Answer::ScannedKeys(expected));
    }
    exercise_cas(client, prefix).await;
    let keys = ["a", "b", "s", "z"].map(|name| key(name).into_bytes()).to_vec();
    assert_eq!(ok(client, &Operation::BatchDelete { keys }).await, Answer::Done);
    assert_eq!(ok(client, &get(&key("s"))).await, Answer::Got(None));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_clients_are_served_over_a_split_and_a_moved_leader() {
    let cluster = Cluster::up("--kv 3");
    let endpoints = vec![cluster.pd.clone()];
    let pd = PdHttp::new(&cluster.pd, OP_TIMEOUT).expect("a client");
    let options = DirectOptions { atomic: true, pd_timeout: OP_TIMEOUT, ..Default::default() };
    let direct = DirectClient::new(endpoints.clone(), options);
    let options =
        TikvClientOptions { atomic: true, rpc_timeout: OP_TIMEOUT, ..TikvClientOptions::default() };
    let tikv = TikvClient::new(endpoints, options);
    let clients: [&dyn RawKv; 2] = [&direct, &tikv];

    let stores = pd.stores().await.expect("stores");
    assert_eq!(stores.len(), 3);
    assert!(stores.iter().all(|store| store.state == "Up"), "{stores:?}");
    assert_eq!(pd.members().await.expect("members").len(), 1);
    assert_eq!(pd.max_replicas().await.expect("a number"), 3);
    for client in clients {
        exercise(client, "-before").await;
    }

    let whole = pd.region_of_key(b"m").await.expect("an answer").expect("a region");
    pd.split_region(whole.id, &[b"m".to_vec()]).await.expect("PD agrees to split");
    until("two regions up to \"r\"", async || {
        let regions = pd.regions_of_range(b"", Some(b"r")).await.expect("regions");
        regions.iter().any(|region| region.start_key == b"m")
    })
    .await;
    for client in clients {
        ok(client, &put("n", "1")).await;
        exercise_point(client, "b").await;
    }
    ok(&direct, &Operation::Delete { key: "n".into() }).await;

    let region = pd.region_of_key(b"n").await.expect("an answer").expect("a region");
    assert_eq!(region.start_key, b"m");
    let leader = region.leader_store().expect("a leader");
    let other = region.voter_stores().into_iter().find(|store| *store != leader).expect("three");
    pd.transfer_leader(region.id, other).await.expect("PD agrees to transfer");
    until("another leader", async || {
        let region = pd.region(region.id).await.expect("an answer").expect("a region");
        region.leader_store() == Some(other)
    })
    .await;
    for client in clients {
        exercise_point(client, "n").await;
    }
    for client in clients {
        exercise(client, "-after").await;
    }
}

/// The crate acknowledges a batch put that it never sent if PD does not say where the keys are.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long: runs real clusters"]
async fn a_batch_put_without_pd_is_not_acknowledged() {
    let timeout = Duration::from_secs(5);
    for as_shipped in [false, true] {
        let cluster = Cluster::up("--kv 3");
        let options = TikvClientOptions { as_shipped, ..TikvClientOptions::default() };
        let tikv = TikvClient::new(vec![cluster.pd.clone()], options);
        // Connects, and learns the first of three regions.
        ok(&tikv, &get("a")).await;
        kill_pd(&cluster);
        let pairs = vec![(b"s".to_vec(), b"1".to_vec())];
        let outcome = tikv.execute(&Operation::BatchPut { pairs }, timeout).await.outcome;
        // As shipped the crate is still wrong. Once it is not, batch puts may go through it again.
        assert_eq!(matches!(outcome, RequestOutcome::Ok(_)), as_shipped, "{outcome:?}");
    }
}

/// A CAS that fails and one that succeeds. After an unknown outcome a fresh key is taken.
async fn exercise_cas(client: &dyn RawKv, prefix: &str) {
    for attempt in 0..20 {
        let key = format!("a{prefix}-{attempt}");
        ok(client, &put(&key, "1")).await;
        let cas = |expected: Option<&str>| Operation::Cas {
            key: key.clone().into(),
            expected: expected.map(Into::into),
            new: "2".into(),
        };
        let refused = client.execute(&cas(None), OP_TIMEOUT).await.outcome;
        let swapped = client.execute(&cas(Some("1")), OP_TIMEOUT).await.outcome;
        ok(client, &Operation::Delete { key: key.into() }).await;
        if let (RequestOutcome::Ok(refused), RequestOutcome::Ok(swapped)) = (refused, swapped) {
            let previous = Some(b"1".to_vec());
            assert_eq!(refused, Answer::Cas { swapped: false, previous: previous.clone() });
            assert_eq!(swapped, Answer::Cas { swapped: true, previous });
            return;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("no two CAS in a row were answered");
}

/// A put is read back, and deleted.
async fn exercise_point(client: &dyn RawKv, key: &str) {
    assert_eq!(ok(client, &put(key, "1")).await, Answer::Done);
    assert_eq!(ok(client, &get(key)).await, Answer::Got(Some(b"1".to_vec())));
    assert_eq!(ok(client, &Operation::Delete { key: key.into() }).await, Answer::Done);
}

/// Repeats a transaction in one of the crate's modes until it is committed: it adds 1 to a counter
/// in each of three regions. Returns the number of attempts that may have been committed before.
///
/// A lost answer leaves a pessimistic lock whose primary key is unlocked, or the locks of an
/// asynchronous commit. The crate takes both for alive for ever, but for its collection of garbage,
/// which commits the part that it finds of an asynchronous commit. So `direct` removes them.
async fn add_one(
    (client, direct): (&TransactionClient, &Arc<DirectTransactions>),
    options: &TransactionOptions,
    keys: [&str; 3],
) -> u8 {
    let deadline = Instant::now() + PATIENCE;
    let mut unknown = 0;
    loop {
        let attempt = async {
            let mut transaction = client.begin_with_options(options.clone()).await?;
            for key in keys {
                let found = if options.is_pessimistic() {
                    transaction.get_for_update(key.to_owned()).await
                } else {
                    transaction.get(key.to_owned()).await
                };
                let count = match found {
                    Ok(found) => found.map_or(0, |found| found[0]),
                    Err(error) => {
                        let _ = transaction.rollback().await;
                        return Err(error);
                    }
                };
                transaction.put(key.to_owned(), vec![count + 1]).await?;
            }
            let committed = transaction.commit().await;
            if committed.is_err() {
                let _ = transaction.rollback().await;
            }
            committed
        };
        match attempt.await {
            Ok(_) => return unknown,
            Err(error) => {
                assert!(Instant::now() < deadline, "{options:?}: {error}");
                unknown += u8::from(matches!(error, tikv_client::Error::UndeterminedError(_)));
                let steps = keys.map(|key| Step::ReadLocked(key.into())).to_vec();
                let locking = Transaction { mode: Mode::Pessimistic, steps, ..Default::default() };
                let locking = Operation::Transaction(Box::new(locking));
                let _ = direct.execute(&locking, OP_TIMEOUT).await;
            }
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

const OPTIONS: TransactionalOptions = TransactionalOptions {
    async_commit: false,
    one_phase: false,
    lists: false,
    rpc_timeout: OP_TIMEOUT,
    api_version: ApiVersion::V1,
};

fn direct_transactions(pd: &str) -> Arc<DirectTransactions> {
    let client = DirectClient::new(vec![pd.to_owned()], DirectOptions::default());
    DirectTransactions::new(client, OPTIONS, Arc::default())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long: runs real clusters"]
async fn a_lock_whose_primary_key_was_never_locked_is_ended_for_the_crate() {
    let cluster = Cluster::up("--kv 3");
    let endpoints = vec![cluster.pd.clone()];
    let crate_alone = TransactionClient::new(endpoints.clone()).await.expect("a client");
    let mut holder = crate_alone.begin_pessimistic().await.expect("a transaction");
    holder.lock_keys(["a".to_owned()]).await.expect("a lock");
    let options = TransactionOptions::new_optimistic().drop_check(CheckLevel::None);
    let mut refused = crate_alone.begin_with_options(options.clone()).await.expect("a transaction");
    // The first key is the primary one. The other one lies in another region.
    for key in ["a", "z"] {
        refused.put(key.to_owned(), "new").await.expect("it is buffered");
    }
    refused.commit().await.expect_err("the primary key is locked by another one");
    holder.rollback().await.expect("it ends");
    // The crate cannot resolve the lock even after it has expired.
    until("the crate fails on the expired lock", || async {
        let reader = crate_alone.begin_with_options(options.clone()).await;
        let read = reader.expect("a transaction").get("z".to_owned()).await;
        let error = read.expect_err("the crate ends such locks by now");
        error.to_string().contains("txn_not_found: Some")
    })
    .await;

    let direct = direct_transactions(&cluster.pd);
    let client = TransactionalClient::new(endpoints, None, OPTIONS, Some(direct));
    let steps = vec![Step::Read("z".into()), Step::Write("z".into(), "newer".into())];
    let write = Operation::Transaction(Box::new(Transaction { steps, ..Default::default() }));
    until("the key is free", || async {
        matches!(client.execute(&write, OP_TIMEOUT).await.outcome, RequestOutcome::Ok(_))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long: runs real clusters"]
async fn stock_transactions_hold_over_regions_and_moved_leaders() {
    let cluster = Cluster::up("--kv 3");
    let pd = PdHttp::new(&cluster.pd, OP_TIMEOUT).expect("a client");
    let client = TransactionClient::new(vec![cluster.pd.clone()]).await.expect("a client");
    let direct = direct_transactions(&cluster.pd);
    let both_clients = (&client, &direct);
    let options = |pessimistic: bool| {
        let new = if pessimistic {
            TransactionOptions::new_pessimistic()
        } else {
            TransactionOptions::new_optimistic()
        };
        new.drop_check(CheckLevel::None)
    };
    let modes = [
        options(false),
        options(true),
        options(false).use_async_commit(),
        options(true).use_async_commit(),
        options(false).try_one_pc(),
        options(true).try_one_pc(),
    ];
    // A new cluster has bounds between these.
    let keys = ["a", "s", "z"];
    let mut unknown = 0;
    let beginning = client.current_timestamp().await.expect("a timestamp");
    for mode in &modes {
        // They meet each other's locks.
        let both = [add_one(both_clients, mode, keys), add_one(both_clients, mode, keys)];
        unknown += futures::future::join_all(both).await.into_iter().sum::<u8>();
        let region = pd.region_of_key(b"a").await.expect("an answer").expect("a region");
        let leader = region.leader_store().expect("a leader");
        let mut others = region.voter_stores().into_iter().filter(|store| *store != leader);
        pd.transfer_leader(region.id, others.next().expect("three")).await.expect("PD agrees");
        unknown += add_one(both_clients, mode, keys).await;
    }
    let now = client.current_timestamp().await.expect("a timestamp");
    let mut snapshot = client.snapshot(now, options(false));
    let found = snapshot.scan("a".to_owned().."zz".to_owned(), 10).await.expect("a scan");
    let found: Vec<(Vec<u8>, Vec<u8>)> = found.map(|pair| (pair.0.into(), pair.1)).collect();
    let count = found[0].1.clone();
    assert_eq!(found, keys.map(|key| (key.as_bytes().to_vec(), count.clone())));
    let known = modes.len() as u8 * 3;
    assert!((known..=known + unknown).contains(&count[0]), "{count:?}, {unknown} unknown");
    let mut snapshot = client.snapshot(beginning, options(false));
    assert_eq!(snapshot.get("a".to_owned()).await.expect("an answer"), None);
    // A locked key is not written by others.
    let mut holder = client.begin_pessimistic().await.expect("a transaction");
    holder.lock_keys(["a".to_owned()]).await.expect("a lock");
    holder.put("a".to_owned(), vec![0]).await.expect("it is buffered");
    holder.commit().await.expect("nobody is in its way");
    let safe_point = client.current_timestamp().await.expect("a timestamp");
    assert!(client.gc(safe_point).await.expect("PD takes it"));
}
