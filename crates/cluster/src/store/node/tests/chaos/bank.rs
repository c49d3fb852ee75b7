//! Transactions under the same faults: transfers between accounts, in every mode, by clients that
//! sometimes go away before they commit.
//!
//! An account holds a balance and the number of its transfers. A client that reads all accounts at
//! one timestamp finds balances whose sum is zero, and at least the transfers that were
//! acknowledged before it asked for the timestamp. At the end there are no more than were begun.
//! Half of the readers read some time after they asked, from any store.

use super::*;
use crate::store::node::data;
use kv::{KeyError, LockInfo, Op};
use std::{
    cell::RefCell,
    future::Future,
    pin::Pin,
    task::{Context, Waker},
};

const ACCOUNTS: [&str; 3] = KEYS;
/// The time to live of a lock, so short that some expire before their commit.
const TTL_MS: u64 = 1_000;
/// The age of a stale read.
const STALE_MS: u64 = 1_000;

struct Bank {
    chaos: Chaos,
    /// Transfers that were acknowledged, and those whose client went away.
    acknowledged: u64,
    abandoned: u64,
    sums: u64,
    is_over: bool,
}

type World = RefCell<Bank>;

type Running<'a> = Pin<Box<dyn Future<Output = ()> + 'a>>;

/// An account: its balance, and its transfers.
type Account = (i64, u64);

fn decoded(value: &[u8]) -> Account {
    let text = std::str::from_utf8(value).expect("ours");
    let (balance, transfers) = text.split_once('/').unwrap_or(("0", "0"));
    (balance.parse().expect("ours"), transfers.parse().expect("ours"))
}

impl Bank {
    fn ts(&mut self) -> u64 {
        self.chaos.stores.ts()
    }

    /// Sends a request to a store that leads the key's region, as far as it knows; a stale read to
    /// any that has it.
    fn send(&mut self, key: &str, request: &impl Fn(kv::Context) -> StoreRequest) -> Option<u64> {
        let key = super::super::super::transactions::keys::encoded(key.as_bytes());
        let is_stale = request(kv::Context::default()).stale_read_ts().is_some();
        let leads = |peer: &&super::super::super::peer::Peer| {
            (peer.is_leader() || is_stale && peer.is_initialized())
                && data::data_range_contains(peer.region(), &key)
        };
        let stores = &self.chaos.stores.nodes;
        let leaders: Vec<(u64, u64)> = stores
            .iter()
            .flat_map(|(id, node)| node.peers.values().filter(leads).map(|p| (*id, p.region().id)))
            .collect();
        if leaders.is_empty() {
            return None;
        }
        let at = self.chaos.dice.below(leaders.len() as u64) as usize;
        let (store, region) = leaders[at];
        let context = self.chaos.stores.context(store, region);
        Some(self.chaos.stores.send(store, request(context)))
    }
}

/// Repeats a request until a leader has carried it out. Each may be repeated safely.
async fn ask(
    world: &World,
    key: &str,
    request: impl Fn(kv::Context) -> StoreRequest,
) -> StoreResponse {
    let mut is_retry_request = false;
    loop {
        let request = |context| request(kv::Context { is_retry_request, ..context });
        let sent = world.borrow_mut().send(key, &request);
        is_retry_request = true;
        for _ in 0..PATIENCE_MS / ROUND_MS {
            futures::pending!();
            let Some(id) = sent else { break };
            let answer = world.borrow_mut().chaos.stores.reply(id);
            match answer {
                Some(answer) if answer.region_error().is_some() => break,
                Some(answer) => return answer,
                None => {}
            }
        }
    }
}

macro_rules! ask {
    ($world:expr, $key:expr, $kind:ident, $request:expr) => {{
        let request = $request;
        let with = |context| {
            let mut request = request.clone();
            let stale_read = request.context.is_some_and(|own: kv::Context| own.stale_read);
            request.context = Some(kv::Context { stale_read, ..context });
            request.into()
        };
        match ask($world, $key, with).await {
            StoreResponse::$kind(answer) => answer,
            other => panic!("{other:?}"),
        }
    }};
}

/// Finds out how the transaction of a lock ended, and ends the lock the same way.
async fn resolve(world: &World, lock: &LockInfo, reader_ts: u64) {
    let primary = String::from_utf8_lossy(&lock.primary_lock).into_owned();
    let lock_ts = lock.lock_version;
    let mut request = kv::CheckTxnStatusRequest {
        primary_key: lock.primary_lock.clone(),
        lock_ts,
        caller_start_ts: reader_ts,
        current_ts: world.borrow_mut().ts(),
        rollback_if_not_exist: true,
        ..Default::default()
    };
    let mut status = ask!(world, &primary, CheckTxnStatus, request.clone());
    let mut keys = vec![lock.key.clone()];
    if let Some(info) = status.lock_info.take() {
        let ends_ms = (lock_ts >> 18) + info.lock_ttl;
        if !info.use_async_commit || ends_ms >= request.current_ts >> 18 {
            futures::pending!();
            return;
        }
        // All keys together know the end, unless one was locked in the ordinary way.
        let mut commit_ts = info.min_commit_ts;
        for key in &info.secondaries {
            let name = String::from_utf8_lossy(key).into_owned();
            let question = kv::CheckSecondaryLocksRequest {
                keys: vec![key.clone()],
                start_version: lock_ts,
                ..Default::default()
            };
            let answer = ask!(world, &name, CheckSecondaryLocks, question);
            match answer.locks.first() {
                Some(lock) if !lock.use_async_commit => {
                    request.force_sync_commit = true;
                    ask!(world, &primary, CheckTxnStatus, request.clone());
                    return;
                }
                Some(lock) => commit_ts = commit_ts.max(lock.min_commit_ts),
                None => {
                    commit_ts = answer.commit_ts;
                    break;
                }
            }
        }
        status.commit_version = commit_ts;
        keys = info.secondaries;
        keys.push(info.primary_lock);
    }
    for key in keys {
        let name = String::from_utf8_lossy(&key).into_owned();
        let request = kv::ResolveLockRequest {
            start_version: lock_ts,
            commit_version: status.commit_version,
            ..Default::default()
        };
        ask!(world, &name, ResolveLock, request);
    }
}

async fn read(world: &World, key: &str, version: u64, stale_read: bool) -> Account {
    loop {
        let context = Some(kv::Context { stale_read, ..Default::default() });
        let request =
            kv::GetRequest { key: key.into(), version, context, ..kv::GetRequest::default() };
        let found = ask!(world, key, KvGet, request);
        match found.error.and_then(|error| error.locked) {
            Some(lock) => resolve(world, &lock, version).await,
            None => return decoded(&found.value),
        }
    }
}

/// Locks a key with its new value. Returns the least commit timestamp of an asynchronous commit.
#[expect(clippy::result_large_err, reason = "the error is the protocol's")]
async fn prewrite(world: &World, request: kv::PrewriteRequest) -> Result<u64, KeyError> {
    let key = String::from_utf8_lossy(&request.mutations[0].key).into_owned();
    loop {
        let mut answer = ask!(world, &key, Prewrite, request.clone());
        match answer.errors.pop() {
            None => return Ok(answer.min_commit_ts),
            Some(KeyError { locked: Some(lock), .. }) => {
                resolve(world, &lock, request.start_version).await;
            }
            Some(error) => return Err(error),
        }
    }
}

/// One transfer. A conflict ends it without effect.
async fn transfer(world: &World) {
    let (from, to, start_ts, use_async_commit, goes_away) = {
        let mut bank = world.borrow_mut();
        let from = bank.chaos.dice.below(3) as usize;
        let to = (from + 1 + bank.chaos.dice.below(2) as usize) % 3;
        let (is_async, goes_away) = (bank.chaos.dice.one_in(2), bank.chaos.dice.one_in(16));
        (ACCOUNTS[from], ACCOUNTS[to], bank.ts(), is_async, goes_away)
    };
    let accounts =
        [read(world, from, start_ts, false).await, read(world, to, start_ts, false).await];
    let mut least = 0;
    for (place, (key, change)) in [(from, -1), (to, 1)].into_iter().enumerate() {
        let (balance, transfers) = accounts[place];
        let value = format!("{}/{}", balance + change, transfers + 1).into_bytes();
        let mutation =
            kv::Mutation { op: Op::Put.into(), key: key.into(), value, ..Default::default() };
        let request = kv::PrewriteRequest {
            mutations: vec![mutation],
            primary_lock: from.into(),
            start_version: start_ts,
            lock_ttl: TTL_MS,
            use_async_commit,
            secondaries: if place == 0 { vec![to.into()] } else { Vec::new() },
            ..Default::default()
        };
        match prewrite(world, request).await {
            Ok(min_commit_ts) if place == 0 || least != 0 => {
                least = if min_commit_ts == 0 { 0 } else { min_commit_ts.max(least) };
            }
            Ok(_) => {}
            Err(_) => {
                let keys = vec![from.into()];
                let request =
                    kv::BatchRollbackRequest { start_version: start_ts, keys, context: None };
                ask!(world, from, BatchRollback, request);
                return;
            }
        }
    }
    if goes_away {
        world.borrow_mut().abandoned += 1;
        return;
    }
    let is_committed = least != 0;
    let commit_ts = if is_committed { least } else { world.borrow_mut().ts() };
    for key in [from, to] {
        let request = kv::CommitRequest {
            start_version: start_ts,
            keys: vec![key.into()],
            commit_version: commit_ts,
            ..Default::default()
        };
        if is_committed && key == from {
            // An asynchronous commit is one as soon as all its locks are there.
            world.borrow_mut().acknowledged += 1;
        }
        let error = ask!(world, key, Commit, request).error;
        if key == from && !is_committed {
            if error.is_some() {
                return;
            }
            world.borrow_mut().acknowledged += 1;
        } else {
            assert_eq!(error, None, "a committed transaction ends on all its keys");
        }
    }
}

/// Reads all accounts at one timestamp.
async fn sum(world: &World) {
    let (acknowledged, ts, is_stale) = {
        let mut bank = world.borrow_mut();
        (bank.acknowledged, bank.ts(), bank.chaos.dice.one_in(2))
    };
    for _ in 0..if is_stale { STALE_MS / ROUND_MS } else { 0 } {
        futures::pending!();
    }
    let mut total = (0, 0);
    for key in ACCOUNTS {
        let (balance, transfers) = read(world, key, ts, is_stale).await;
        total = (total.0 + balance, total.1 + transfers);
    }
    let mut bank = world.borrow_mut();
    bank.sums += 1;
    assert_eq!(total.0, 0, "balances at {ts}");
    assert!(total.1 >= 2 * acknowledged, "{total:?} at {ts}, but {acknowledged} were acknowledged");
    let begun = bank.acknowledged + bank.abandoned + CLIENTS as u64;
    assert!(total.1 <= 2 * begun, "{total:?} at {ts}, but {begun} were begun");
}

async fn client(world: &World, sums: bool) {
    while !world.borrow().is_over {
        if sums {
            sum(world).await;
        } else {
            transfer(world).await;
        }
    }
}

fn run(seed: u64, defects: &[Defect]) -> (u64, u64) {
    let chaos = Chaos::new(seed, ReadMode::ReadIndex, defects);
    let bank = Bank { chaos, acknowledged: 0, abandoned: 0, sums: 0, is_over: false };
    let world = RefCell::new(bank);
    let mut clients: Vec<Running<'_>> = Vec::new();
    for at in 0..CLIENTS {
        clients.push(Box::pin(client(&world, at < 2)));
    }
    let mut context = Context::from_waker(Waker::noop());
    let mut round = |hurts: bool| {
        if hurts {
            world.borrow_mut().chaos.hurt();
        }
        clients.retain_mut(|client| client.as_mut().poll(&mut context).is_pending());
        world.borrow_mut().chaos.stores.run_ms(ROUND_MS);
        clients.len()
    };
    for _ in 0..ROUNDS {
        round(true);
    }
    {
        let mut bank = world.borrow_mut();
        bank.chaos.stores.paused.clear();
        bank.chaos.stores.cut.clear();
        bank.chaos.stores.weather = None;
        bank.is_over = true;
    }
    let mut rounds = 0;
    while round(false) > 0 {
        rounds += 1;
        assert!(rounds < ROUNDS, "seed {seed}: a client hangs");
    }
    drop(clients);
    let bank = world.into_inner();
    (bank.acknowledged, bank.sums)
}

#[test]
fn no_fault_makes_or_loses_money() {
    let (mut transfers, mut sums) = (0, 0);
    for seed in 0..seeds() {
        let (acknowledged, summed) = run(seed, &[]);
        transfers += acknowledged;
        sums += summed;
    }
    assert!(
        transfers > 10 * seeds() && sums > 30 * seeds(),
        "{transfers} transfers and {sums} sums: the test tests little"
    );
}

/// Conflicts, locks and leaders are met all the time, so one of a few seeds shows each.
#[test]
fn defects_make_or_lose_money() {
    for defect in [
        Defect::ReadSkipsLock,
        Defect::SecondaryCommitsEarly,
        Defect::CommittedRolledBack,
        Defect::ConflictUnchecked,
        Defect::RollbackCommits,
        Defect::CommitInThePast,
        Defect::GarbageTooEarly,
        Defect::SafeTsIgnored,
    ] {
        let is_invalid = |seed| std::panic::catch_unwind(|| run(seed, &[defect])).is_err();
        assert!(
            (0..seeds()).any(is_invalid),
            "{} seeds show nothing of {}",
            seeds(),
            defect.name()
        );
    }
}
