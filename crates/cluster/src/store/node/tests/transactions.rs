//! Transactions on whole stores: each rule, and each defect that breaks it.

#![expect(clippy::result_large_err, reason = "a refusal is compared as it came over the wire")]

use super::*;
use crate::store::node::{command::ColumnFamily, transactions::keys};
use kv::{Action, KeyError, Op};

const TTL_MS: u64 = 3_000;

/// Sends a request to a region's leader and returns its answer of the same name.
macro_rules! ask {
    ($stores:expr, $region:expr, $kind:ident, $request:expr) => {{
        let mut request = $request;
        let answer = $stores.ask($region, |context| {
            request.context = context;
            request
        });
        match answer {
            StoreResponse::$kind(response) => response,
            other => panic!("{other:?}"),
        }
    }};
}

fn bytes(keys: &[&str]) -> Vec<Vec<u8>> {
    keys.iter().map(|key| key.as_bytes().to_vec()).collect()
}

/// A prewrite that puts a value to each key; the first one is the primary.
fn puts(start_version: u64, keys: &[&str], value: &str) -> kv::PrewriteRequest {
    let mutation = |key: &&str| kv::Mutation {
        op: Op::Put.into(),
        key: key.as_bytes().to_vec(),
        value: value.into(),
        ..Default::default()
    };
    kv::PrewriteRequest {
        mutations: keys.iter().map(mutation).collect(),
        primary_lock: keys[0].into(),
        start_version,
        lock_ttl: TTL_MS,
        ..Default::default()
    }
}

impl Stores {
    fn prewrite(&mut self, request: kv::PrewriteRequest) -> kv::PrewriteResponse {
        ask!(self, REGION, Prewrite, request)
    }

    fn lock(&mut self, keys: &[&str], value: &str) -> u64 {
        let start_ts = self.ts();
        let answer = self.prewrite(puts(start_ts, keys, value));
        assert_eq!(answer, kv::PrewriteResponse::default());
        start_ts
    }

    fn commit_in(
        &mut self,
        region: u64,
        (start_version, commit_version): (u64, u64),
        keys: &[&str],
    ) -> Option<KeyError> {
        let keys = bytes(keys);
        let request =
            kv::CommitRequest { start_version, commit_version, keys, ..Default::default() };
        ask!(self, region, Commit, request).error
    }

    fn commit(&mut self, start_ts: u64, keys: &[&str]) -> u64 {
        let commit_ts = self.ts();
        assert_eq!(self.commit_in(REGION, (start_ts, commit_ts), keys), None);
        commit_ts
    }

    /// Writes a value in a transaction of its own. Returns its commit timestamp.
    fn transact(&mut self, keys: &[&str], value: &str) -> u64 {
        let start_ts = self.lock(keys, value);
        self.commit(start_ts, keys)
    }

    fn read_in(
        &mut self,
        region: u64,
        key: &str,
        version: u64,
    ) -> Result<Option<String>, KeyError> {
        let request = kv::GetRequest { key: key.into(), version, ..Default::default() };
        let found = ask!(self, region, KvGet, request);
        let value = (!found.not_found).then(|| String::from_utf8_lossy(&found.value).into_owned());
        found.error.map_or(Ok(value), Err)
    }

    fn read(&mut self, key: &str, version: u64) -> Result<Option<String>, KeyError> {
        self.read_in(REGION, key, version)
    }

    fn read_now(&mut self, key: &str) -> Result<Option<String>, KeyError> {
        let ts = self.ts();
        self.read(key, ts)
    }

    fn status(&mut self, key: &str, lock_ts: u64, current_ts: u64) -> kv::CheckTxnStatusResponse {
        let request = kv::CheckTxnStatusRequest {
            primary_key: key.into(),
            lock_ts,
            current_ts,
            caller_start_ts: current_ts,
            rollback_if_not_exist: true,
            ..Default::default()
        };
        ask!(self, REGION, CheckTxnStatus, request)
    }

    fn lead(&mut self, store: u64) {
        let transfer_leader =
            Some(pdpb::TransferLeader { peer: Some(peer(store)), peers: Vec::new() });
        let request = pdpb::RegionHeartbeatResponse { transfer_leader, ..Default::default() };
        self.operate(REGION, request);
        assert_eq!(self.leader(REGION), Some(store));
    }
}

#[expect(clippy::unnecessary_wraps, reason = "answers are compared with it")]
fn value(text: &str) -> Result<Option<String>, KeyError> {
    Ok(Some(text.to_owned()))
}

#[test]
fn a_reader_sees_what_was_committed_before_it_and_waits_for_locks() {
    let mut stores = Stores::new(1, 1, &[]);
    let long = "long".repeat(100);
    let before = stores.transact(&["a", "b"], &long);
    let start_ts = stores.lock(&["a", "c"], "new");
    let between = stores.ts();
    assert_eq!(stores.read("a", before), value(&long), "a lock of the future is none");
    let locked = stores.read("c", between).expect_err("locked").locked.expect("by a lock");
    assert_eq!((locked.primary_lock, locked.lock_version), (b"a".to_vec(), start_ts));
    let after = stores.commit(start_ts, &["a", "c"]);
    assert_eq!(stores.read("a", between), value(&long));
    assert_eq!(stores.read("a", after), value("new"));
    for (reverse, keys) in [(false, ["a", "b", "c"]), (true, ["c", "b", "a"])] {
        let scan = kv::ScanRequest { limit: 9, version: after, reverse, ..Default::default() };
        let found = ask!(stores, REGION, KvScan, scan);
        let found: Vec<_> = found.pairs.into_iter().map(|pair| pair.key).collect();
        assert_eq!(found, bytes(&keys));
    }
    // Raw data lie beside it, and neither sees the other.
    stores.put(REGION, "a", "raw");
    assert_eq!(stores.read("a", after), value("new"));
    assert_eq!(stores.get(REGION, "a").as_deref(), Some("raw"));
    stores.restart(1);
    stores.await_leader(REGION);
    assert_eq!((stores.read("a", before), stores.read("a", after)), (value(&long), value("new")));
}

/// Two transactions read the same state and write the same key. Returns the errors of the later
/// prewrite.
fn overlapping_update(defects: &[Defect]) -> Vec<KeyError> {
    let mut stores = Stores::new(1, 1, defects);
    let late = stores.ts();
    stores.transact(&["k"], "first");
    stores.prewrite(puts(late, &["k"], "second")).errors
}

#[test]
fn the_first_of_two_updates_wins() {
    let errors = overlapping_update(&[]);
    assert!(errors[0].conflict.is_some(), "{errors:?}");
    assert!(overlapping_update(&[Defect::ConflictUnchecked]).is_empty());
}

#[test]
fn commands_on_one_key_run_one_after_another() {
    let mut stores = Stores::new(3, 3, &[]);
    let leader = stores.leader(REGION).expect("a leader");
    let ids = [(); 3].map(|()| {
        let (start_ts, context) = (stores.ts(), Some(stores.context(leader, REGION)));
        stores.send(leader, kv::PrewriteRequest { context, ..puts(start_ts, &["k"], "v") })
    });
    stores.run_ms(100);
    let locked = ids.map(|id| match stores.reply(id) {
        Some(StoreResponse::Prewrite(answer)) => answer.errors.iter().any(|it| it.locked.is_some()),
        other => panic!("{other:?}"),
    });
    assert_eq!(locked, [false, true, true]);
}

#[test]
fn a_transaction_ends_once_on_each_key() {
    let mut stores = Stores::new(1, 1, &[]);
    let start_ts = stores.lock(&["a", "b"], "v");
    let commit_ts = stores.commit(start_ts, &["a"]);
    assert_eq!(stores.commit_in(REGION, (start_ts, commit_ts), &["a"]), None, "again");
    let request =
        kv::BatchRollbackRequest { start_version: start_ts, keys: bytes(&["a"]), context: None };
    assert!(!ask!(stores, REGION, BatchRollback, request).error.expect("refused").abort.is_empty());
    let now = stores.ts();
    assert_eq!(stores.status("a", start_ts, now).commit_version, commit_ts);
    // A client that finds the other lock resolves it, without knowing which keys there are.
    let (start_version, commit_version) = (start_ts, commit_ts);
    let request = kv::ResolveLockRequest { start_version, commit_version, ..Default::default() };
    assert_eq!(ask!(stores, REGION, ResolveLock, request).error, None);
    assert_eq!(stores.read_now("b"), value("v"));
    // A transaction that is asked for before its prewrite arrives never begins.
    let late = stores.ts();
    assert_eq!(stores.status("c", late, late).action(), Action::LockNotExistRollback);
    let refused = stores.prewrite(puts(late, &["c"], "v"));
    assert!(refused.errors[0].conflict.is_some(), "{refused:?}");
}

#[test]
fn an_expired_transaction_is_rolled_back_unless_its_heart_beats() {
    let mut stores = Stores::new(1, 1, &[]);
    let (dead, alive) = (stores.lock(&["a"], "v"), stores.lock(&["b"], "v"));
    let request = kv::TxnHeartBeatRequest {
        primary_lock: b"b".to_vec(),
        start_version: alive,
        advise_lock_ttl: 10 * TTL_MS,
        ..Default::default()
    };
    assert_eq!(ask!(stores, REGION, HeartBeat, request).lock_ttl, 10 * TTL_MS);
    let now = stores.ts();
    assert_eq!(stores.status("a", dead, now).lock_ttl, TTL_MS);
    stores.run_ms(TTL_MS + 100);
    let now = stores.ts();
    assert_eq!(stores.status("a", dead, now).action(), Action::TtlExpireRollback);
    assert_eq!(stores.status("b", alive, now).lock_ttl, 10 * TTL_MS);
    let error = stores.commit_in(REGION, (dead, now), &["a"]).expect("it is rolled back");
    assert!(!error.retryable.is_empty());
    assert_eq!(stores.read_now("a"), Ok(None));
}

/// A request that does not wait.
fn pessimistic_lock(
    key: &str,
    start_version: u64,
    for_update_ts: u64,
) -> kv::PessimisticLockRequest {
    let op = Op::PessimisticLock.into();
    kv::PessimisticLockRequest {
        mutations: vec![kv::Mutation { op, key: key.into(), ..Default::default() }],
        primary_lock: key.into(),
        start_version,
        for_update_ts,
        lock_ttl: TTL_MS,
        return_values: true,
        wait_timeout: -1,
        ..Default::default()
    }
}

#[test]
fn a_pessimistic_lock_waits_for_another_but_not_in_a_circle() {
    let mut stores = Stores::new(1, 1, &[]);
    let (first, second) = (stores.ts(), stores.ts());
    for (key, ts) in [("a", first), ("b", second)] {
        ask!(stores, REGION, PessimisticLock, pessimistic_lock(key, ts, ts));
    }
    let wait = |stores: &mut Stores, key, ts| {
        let context = Some(stores.context(1, REGION));
        let request = pessimistic_lock(key, ts, ts);
        stores.send(1, kv::PessimisticLockRequest { context, wait_timeout: 0, ..request })
    };
    let errors = |answer| match answer {
        StoreResponse::PessimisticLock(answer) => answer.errors,
        other => panic!("{other:?}"),
    };
    let waiting = wait(&mut stores, "b", first);
    let circle = wait(&mut stores, "a", second);
    stores.run_ms(100);
    assert!(errors(stores.reply(circle).expect("refused"))[0].deadlock.is_some());
    assert_eq!(stores.reply(waiting), None);
    let keys = bytes(&["b"]);
    let request = kv::PessimisticRollbackRequest {
        start_version: second,
        for_update_ts: second,
        keys,
        ..Default::default()
    };
    ask!(stores, REGION, PessimisticRollback, request);
    assert_eq!(errors(stores.reply(waiting).expect("it has the lock")), []);
    let waiting = wait(&mut stores, "b", second);
    stores.run_ms(1_200);
    assert!(errors(stores.reply(waiting).expect("its time is over"))[0].locked.is_some());
}

#[test]
fn a_pessimistic_lock_is_taken_on_the_newest_version_only() {
    let mut stores = Stores::new(1, 1, &[]);
    let start_ts = stores.ts();
    stores.transact(&["k"], "newer");
    let lock = |stores: &mut Stores, start_version, for_update_ts| {
        let request = pessimistic_lock("k", start_version, for_update_ts);
        ask!(stores, REGION, PessimisticLock, request)
    };
    let refused = lock(&mut stores, start_ts, start_ts);
    assert!(refused.errors[0].conflict.is_some(), "{refused:?}");
    let for_update_ts = stores.ts();
    assert_eq!(lock(&mut stores, start_ts, for_update_ts).values, bytes(&["newer"]));
    let other = stores.ts();
    assert!(lock(&mut stores, other, other).errors[0].locked.is_some());
    assert_eq!(stores.read_now("k"), value("newer"), "readers pass it");
    // The conflict with the newer version was settled when the lock was taken.
    let checked = kv::prewrite_request::PessimisticAction::DoPessimisticCheck.into();
    let prewrite = kv::PrewriteRequest {
        for_update_ts,
        pessimistic_actions: vec![checked],
        ..puts(start_ts, &["k"], "v")
    };
    assert_eq!(stores.prewrite(prewrite), kv::PrewriteResponse::default());
    stores.commit(start_ts, &["k"]);
    assert_eq!(stores.read_now("k"), value("v"));
    let for_update_ts = stores.ts();
    assert_eq!(lock(&mut stores, for_update_ts, for_update_ts).errors, []);
    let request = kv::PessimisticRollbackRequest {
        start_version: for_update_ts,
        for_update_ts,
        keys: bytes(&["k"]),
        ..Default::default()
    };
    ask!(stores, REGION, PessimisticRollback, request);
    stores.transact(&["k"], "free");
}

/// Reads a key, and then commits a transaction that began before, at a timestamp of the store's
/// own choice. Returns both timestamps.
fn commit_after_read(quick: &kv::PrewriteRequest, defects: &[Defect]) -> (u64, u64) {
    let mut stores = Stores::new(1, 1, defects);
    let start_ts = stores.ts();
    let request = kv::PrewriteRequest {
        use_async_commit: quick.use_async_commit,
        try_one_pc: quick.try_one_pc,
        secondaries: bytes(&["b"]),
        ..puts(start_ts, &["a", "b"], "v")
    };
    // The first leader of all has to ask PD as well.
    stores.prewrite(request.clone());
    let read_ts = stores.ts() + 1_000;
    assert_eq!(stores.read("c", read_ts), Ok(None));
    let start_ts = stores.last_ts;
    let request = kv::PrewriteRequest {
        start_version: start_ts,
        mutations: puts(start_ts, &["c", "d"], "v").mutations,
        primary_lock: b"c".to_vec(),
        secondaries: bytes(&["d"]),
        ..request
    };
    let answer = stores.prewrite(request);
    assert_eq!((answer.errors, answer.region_error), (vec![], None));
    if quick.try_one_pc {
        let commit_ts = answer.one_pc_commit_ts;
        assert_eq!(stores.read("c", commit_ts.max(read_ts)), value("v"));
        return (read_ts, commit_ts);
    }
    // All locks together say when it was committed.
    let request = kv::CheckSecondaryLocksRequest {
        start_version: start_ts,
        keys: bytes(&["d"]),
        ..Default::default()
    };
    let locks = ask!(stores, REGION, CheckSecondaryLocks, request).locks;
    assert_eq!(locks[0].min_commit_ts, answer.min_commit_ts);
    (read_ts, answer.min_commit_ts)
}

#[test]
fn no_commit_lies_before_a_read_of_its_keys() {
    for (use_async_commit, try_one_pc) in [(true, false), (false, true)] {
        let quick = kv::PrewriteRequest { use_async_commit, try_one_pc, ..Default::default() };
        let (read_ts, commit_ts) = commit_after_read(&quick, &[]);
        assert!(commit_ts > read_ts);
        let (read_ts, commit_ts) = commit_after_read(&quick, &[Defect::CommitInThePast]);
        assert!(commit_ts <= read_ts);
    }
}

#[test]
fn a_repeated_async_prewrite_keeps_its_timestamp_despite_later_reads() {
    let mut stores = Stores::new(1, 1, &[]);
    let start_ts = stores.ts();
    let request = kv::PrewriteRequest { use_async_commit: true, ..puts(start_ts, &["a"], "v") };
    // The first leader of all has to ask PD as well.
    stores.prewrite(request.clone());
    let first = stores.prewrite(request.clone()).min_commit_ts;
    assert!(first > start_ts);
    assert_eq!(stores.read("c", first + 1_000), Ok(None));
    assert_eq!(stores.prewrite(request).min_commit_ts, first);
}

#[test]
fn no_commit_overtakes_a_lock_request_that_found_its_key_absent() {
    let mut stores = Stores::new(1, 1, &[]);
    let start_ts = stores.ts();
    let quick = |key| kv::PrewriteRequest { use_async_commit: true, ..puts(start_ts, &[key], "v") };
    // The first leader of all has to ask PD as well.
    stores.prewrite(quick("a"));
    let read_ts = stores.ts() + 1_000;
    let request = kv::PessimisticLockRequest {
        mutations: puts(read_ts, &["b"], "").mutations,
        primary_lock: b"b".to_vec(),
        start_version: read_ts,
        for_update_ts: read_ts,
        return_values: true,
        lock_only_if_exists: true,
        ..Default::default()
    };
    assert_eq!(ask!(stores, REGION, PessimisticLock, request).errors, []);
    assert!(stores.prewrite(quick("b")).min_commit_ts > read_ts);
}

/// Reads at one leader, and commits in one phase at the next. Returns both timestamps.
fn commit_at_another_leader(defects: &[Defect]) -> (u64, u64) {
    let mut stores = Stores::new(3, 3, defects);
    let start_ts = stores.ts();
    let read_ts = stores.ts();
    stores.lead(1);
    assert_eq!(stores.read("k", read_ts), Ok(None));
    stores.lead(2);
    let request = kv::PrewriteRequest { try_one_pc: true, ..puts(start_ts, &["k"], "v") };
    let mut answer = stores.prewrite(request.clone());
    if let Some(error) = answer.region_error {
        assert!(error.max_timestamp_not_synced.is_some(), "{error:?}");
        answer = stores.prewrite(request);
    }
    (read_ts, answer.one_pc_commit_ts)
}

#[test]
fn a_new_leader_asks_pd_until_when_its_keys_were_read() {
    let (read_ts, commit_ts) = commit_at_another_leader(&[]);
    assert!(commit_ts > read_ts);
    let (read_ts, commit_ts) = commit_at_another_leader(&[Defect::ReadsForgotten]);
    assert!(commit_ts != 0 && commit_ts <= read_ts);
}

#[test]
fn a_leader_knows_of_reads_at_its_followers() {
    let mut stores = Stores::new(3, 3, &[]);
    stores.lead(1);
    let one_pc = |start_ts| kv::PrewriteRequest { try_one_pc: true, ..puts(start_ts, &["k"], "v") };
    let start_ts = stores.ts();
    // The answer may be that PD is to be asked first.
    stores.prewrite(one_pc(start_ts));
    let (start_ts, version) = (stores.ts(), stores.ts() + 1_000);
    let context = kv::Context { replica_read: true, ..stores.context(2, REGION) };
    let request = kv::GetRequest {
        context: Some(context),
        key: b"k".to_vec(),
        version,
        ..kv::GetRequest::default()
    };
    let read = stores.send(2, request);
    stores.run_ms(100);
    assert!(stores.reply(read).is_some());
    assert!(stores.prewrite(one_pc(start_ts)).one_pc_commit_ts > version);
}

#[test]
fn a_read_at_the_maximum_timestamp_does_not_hide_another_read_from_the_leader() {
    let mut stores = Stores::new(3, 3, &[]);
    stores.lead(1);
    let one_pc = |start_ts| kv::PrewriteRequest { try_one_pc: true, ..puts(start_ts, &["k"], "v") };
    let start_ts = stores.ts();
    stores.prewrite(one_pc(start_ts));
    let (start_ts, version) = (stores.ts(), stores.ts() + 1_000);
    // Both arrive in one step, so they share a read index.
    let reads = [u64::MAX, version].map(|version| {
        let context = kv::Context { replica_read: true, ..stores.context(2, REGION) };
        stores.send(
            2,
            kv::GetRequest {
                context: Some(context),
                key: b"k".to_vec(),
                version,
                ..kv::GetRequest::default()
            },
        )
    });
    stores.run_ms(100);
    assert!(reads.into_iter().all(|read| stores.reply(read).is_some()));
    assert!(stores.prewrite(one_pc(start_ts)).one_pc_commit_ts > version);
}

/// Splits a region between two locked keys, and commits both.
fn commit_after_split(defects: &[Defect]) -> Option<KeyError> {
    let mut stores = Stores::new(1, 1, defects);
    let start_ts = stores.lock(&["x", "a"], "v");
    // As PD names it after a look at the data: a version of a key.
    let keys = vec![keys::version(&keys::encoded(b"m"), 7)];
    let split = pdpb::SplitRegion { policy: pdpb::CheckPolicy::Usekey as i32, keys };
    let request = pdpb::RegionHeartbeatResponse { split_region: Some(split), ..Default::default() };
    stores.operate(REGION, request);
    let left = stores.splits_done[0][0].clone();
    assert_eq!(left.end_key, keys::encoded(b"m"));
    let commit_ts = stores.commit(start_ts, &["x"]);
    let error = stores.commit_in(left.id, (start_ts, commit_ts), &["a"]);
    if error.is_none() {
        assert_eq!(stores.read_in(left.id, "a", commit_ts), value("v"));
        let target = Some(pdpb::Merge { target: Some(left.clone()) });
        let request = pdpb::RegionHeartbeatResponse { merge: target, ..Default::default() };
        stores.operate(REGION, request);
        stores.run_ms(500);
        assert_eq!(stores.read_in(left.id, "x", commit_ts), value("v"), "merged");
    }
    error
}

/// Commits at a leader that had the lock from a snapshot.
fn commit_after_snapshot(defects: &[Defect]) -> Option<KeyError> {
    let mut stores = Stores::new(3, 1, defects);
    let start_ts = stores.lock(&["a"], "v");
    for store_id in 2..=3 {
        stores.change(REGION, proto::eraftpb::ConfChangeType::AddLearnerNode, peer(store_id));
        stores.change(REGION, proto::eraftpb::ConfChangeType::AddNode, peer(store_id));
    }
    stores.lead(2);
    let commit_ts = stores.ts();
    stores.commit_in(REGION, (start_ts, commit_ts), &["a"])
}

#[test]
fn locks_move_with_their_keys() {
    assert_eq!(commit_after_split(&[]), None);
    assert!(commit_after_split(&[Defect::LockLostInSplit]).is_some());
    assert_eq!(commit_after_snapshot(&[]), None);
    assert!(commit_after_snapshot(&[Defect::LockLostInSnapshot]).is_some());
}

/// Reads an old version while newer ones come.
fn read_old_version(defects: &[Defect]) -> Option<String> {
    let mut stores = Stores::new(1, 1, defects);
    let old = stores.transact(&["k"], "old");
    stores.transact(&["k"], "new");
    stores.run_ms(2_000);
    stores.read("k", old).expect("no lock")
}

#[test]
fn versions_go_when_nobody_reads_them_any_more() {
    assert_eq!(read_old_version(&[]).as_deref(), Some("old"));
    assert_eq!(read_old_version(&[Defect::GarbageTooEarly]), None);
    let mut stores = Stores::new(1, 1, &[]);
    let commits = ["1", &"2".repeat(300), "3"].map(|value| stores.transact(&["k"], value));
    let seen = commits.map(|ts| stores.read("k", ts));
    stores.put_in(1, Input::SafePoint(commits[1]));
    stores.run_ms(100);
    assert_eq!(stores.read("k", commits[0]), Ok(None));
    assert_eq!(commits.map(|ts| stores.read("k", ts))[1..], seen[1..]);
    let data = &stores.nodes[&1].peers[&REGION].raw.store().data;
    assert_eq!(data.family(ColumnFamily::Write).len(), 2);
    let request = kv::UnsafeDestroyRangeRequest { end_key: b"z".to_vec(), ..Default::default() };
    ask!(stores, REGION, DestroyRange, request);
    assert_eq!(stores.read_now("k"), Ok(None));
}

#[test]
fn a_read_that_skips_locks_misses_a_commit_in_its_past() {
    let outcome = |defects: &[Defect]| {
        let mut stores = Stores::new(1, 1, defects);
        let start_ts = stores.lock(&["k"], "v");
        let commit_ts = stores.ts();
        let read = stores.read_now("k").is_err();
        stores.commit_in(REGION, (start_ts, commit_ts), &["k"]);
        read
    };
    assert!(outcome(&[]));
    assert!(!outcome(&[Defect::ReadSkipsLock]));
}

#[test]
fn half_a_transaction_shows_if_a_secondary_key_does_not_wait() {
    let half = |defects: &[Defect]| {
        let mut stores = Stores::new(1, 1, defects);
        stores.lock(&["a", "b"], "v");
        stores.read_now("b").ok().flatten()
    };
    assert_eq!(half(&[]), None);
    assert_eq!(half(&[Defect::SecondaryCommitsEarly]).as_deref(), Some("v"));
}

#[test]
fn a_committed_transaction_is_gone_after_a_question_for_its_status() {
    let left = |defects: &[Defect]| {
        let mut stores = Stores::new(1, 1, defects);
        let start_ts = stores.lock(&["a"], "v");
        let now = stores.commit(start_ts, &["a"]);
        stores.status("a", start_ts, now);
        stores.read_now("a").expect("no lock")
    };
    assert_eq!(left(&[]).as_deref(), Some("v"));
    assert_eq!(left(&[Defect::CommittedRolledBack]), None);
}

#[test]
fn a_resolved_rollback_leaves_a_value() {
    let left = |defects: &[Defect]| {
        let mut stores = Stores::new(1, 1, defects);
        let start_version = stores.lock(&["a"], "v");
        let request = kv::ResolveLockRequest { start_version, ..Default::default() };
        ask!(stores, REGION, ResolveLock, request);
        stores.read_now("a").expect("no lock")
    };
    assert_eq!(left(&[]), None);
    assert_eq!(left(&[Defect::RollbackCommits]).as_deref(), Some("v"));
}
