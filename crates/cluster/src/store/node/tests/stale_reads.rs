//! Stale reads: answered by every replica up to its safe timestamp, without the leader.

use super::*;
use kv::Op;

/// Commits a value. Returns its timestamp.
fn commit(stores: &mut Stores, text: &str) -> u64 {
    let (start_version, commit_version) = (lock(stores, text), stores.ts());
    let keys = vec![b"k".to_vec()];
    let answer = stores.ask(REGION, |context| kv::CommitRequest {
        context,
        start_version,
        keys,
        commit_version,
        ..kv::CommitRequest::default()
    });
    assert_eq!(answer.region_error(), None);
    commit_version
}

/// Locks the key for a value. Returns the transaction's start.
fn lock(stores: &mut Stores, text: &str) -> u64 {
    let start_version = stores.ts();
    let (key, value) = (b"k".to_vec(), text.into());
    let put = kv::Mutation { op: Op::Put.into(), key: key.clone(), value, ..Default::default() };
    let answer = stores.ask(REGION, |context| kv::PrewriteRequest {
        context,
        mutations: vec![put],
        primary_lock: key,
        start_version,
        lock_ttl: 3_000,
        ..Default::default()
    });
    assert_eq!(answer.region_error(), None);
    start_version
}

/// Reads the key at a store. The error is its safe timestamp.
fn read(stores: &mut Stores, store: u64, version: u64) -> Result<String, u64> {
    let context = kv::Context { stale_read: true, ..stores.context(store, REGION) };
    let request = kv::GetRequest {
        context: Some(context),
        key: b"k".to_vec(),
        version,
        ..kv::GetRequest::default()
    };
    let id = stores.send(store, request);
    stores.run_ms(50);
    match stores.reply(id).expect("at once") {
        StoreResponse::KvGet(found) => match found.region_error {
            None => Ok(String::from_utf8_lossy(&found.value).into_owned()),
            Some(error) => Err(error.data_is_not_ready.expect("only this").safe_ts),
        },
        other => panic!("{other:?}"),
    }
}

#[test]
fn every_replica_answers_alone_up_to_its_safe_timestamp() {
    let mut stores = Stores::new(3, 3, &[]);
    let old = commit(&mut stores, "old");
    let new = commit(&mut stores, "new");
    for store in 1..=3 {
        assert_eq!(read(&mut stores, store, new), Err(0), "its first one asks for a timestamp");
    }
    for store in 1..=3 {
        stores.cut.extend((1..=3).map(|other| (other, store)));
    }
    for store in 1..=3 {
        assert_eq!(read(&mut stores, store, old).as_deref(), Ok("old"));
        assert_eq!(read(&mut stores, store, new).as_deref(), Ok("new"));
        let later = stores.ts() + (1 << 40);
        assert!(read(&mut stores, store, later).expect_err("nobody knows") >= new);
    }
}

/// With the defect it answers all the same, from its old state.
#[test]
fn a_replica_that_was_cut_off_is_not_ready() {
    for (defects, is_ready) in [(&[][..], false), (&[Defect::SafeTsIgnored], true)] {
        let mut stores = Stores::new(3, 3, defects);
        commit(&mut stores, "old");
        let leader = stores.leader(REGION).expect("a leader");
        let lonely = (1..=3).find(|store| *store != leader).expect("a follower");
        stores.cut.extend((1..=3).flat_map(|other| [(other, lonely), (lonely, other)]));
        let new = commit(&mut stores, "new");
        assert_eq!(read(&mut stores, lonely, new).is_ok(), is_ready);
        stores.run_ms(1_000);
        assert_eq!(read(&mut stores, lonely, new).is_ok(), is_ready);
    }
}

#[test]
fn a_lock_holds_the_safe_timestamp_back() {
    let mut stores = Stores::new(3, 3, &[]);
    let old = commit(&mut stores, "old");
    let start_ts = lock(&mut stores, "new");
    for store in 1..=3 {
        assert_eq!(read(&mut stores, store, start_ts), Err(0));
        assert_eq!(read(&mut stores, store, start_ts), Err(start_ts - 1));
        assert_eq!(read(&mut stores, store, old).as_deref(), Ok("old"));
    }
}
