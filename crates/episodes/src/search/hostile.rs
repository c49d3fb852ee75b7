//! The search against stores that respond wrongly, late or never. It must end, and `check` must
//! accept all that it records.
//!
//! Each client takes a timestamp, and then reads, locks, prewrites and commits one key. It repeats a
//! request until that succeeds.

use super::{Goal, run};
use crate::observer::Observer;
use crate::{
    Abilities, CallId, ClusterEvent, Finding, InterleavingObserver, Job, News, Patience, Testbed,
    Totals, Trouble,
};
use bytes::Bytes;
use histories::{Key, Outcome};
use prost::Message;
use proto::kvrpcpb::{self as kv, MvccInfo};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// A client's calls. The first is for a timestamp.
const METHODS: [&str; 5] = ["", "KvGet", "KvPessimisticLock", "KvPrewrite", "KvCommit"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Manner {
    /// It returns values that were never written, arbitrary bytes, and locks.
    Wrong,
    /// It reports a lock that never goes away.
    Blocking,
    /// Every request for a lock waits until it times out.
    Queueing,
    Silent,
}

struct Hostile {
    abilities: Abilities,
    manner: Manner,
    /// The share of the episodes in which it behaves so.
    share: f64,
    misbehaves: bool,
    random: ChaCha8Rng,
    episodes: u64,
    clock: u64,
    /// The position in `METHODS` and the start timestamp of each running client.
    clients: BTreeMap<u8, (usize, u64)>,
    calls: Vec<(u8, usize)>,
    /// The calls whose response has no error.
    served: BTreeSet<CallId>,
    news: Vec<News>,
    history: checker::Collector,
    open: i64,
}

impl Hostile {
    fn key(&self) -> Key {
        [self.lane(0), format!("{:09}/a", self.episodes).into_bytes()].concat()
    }

    fn call(&mut self, client: u8) {
        let Some(&(at, start_version)) = self.clients.get(&client) else { return };
        let (id, key) = (self.calls.len() as CallId, self.key());
        let mutations = vec![kv::Mutation { key: key.clone(), ..Default::default() }];
        let message = match at {
            0 => Vec::new(),
            1 => {
                kv::GetRequest { key, version: start_version, ..Default::default() }.encode_to_vec()
            }
            2 => kv::PessimisticLockRequest { mutations, start_version, ..Default::default() }
                .encode_to_vec(),
            3 => kv::PrewriteRequest { mutations, start_version, ..Default::default() }
                .encode_to_vec(),
            4 => kv::CommitRequest { keys: vec![key], start_version, ..Default::default() }
                .encode_to_vec(),
            _ => {
                self.clients.remove(&client);
                return self.news.push(News::Finished(client, Outcome::Info, None));
            }
        };
        self.calls.push((client, at));
        self.news.push(match METHODS[at] {
            "" => News::Timestamp { id, client },
            method => News::Request { id, client, method: method.into(), message: message.into() },
        });
    }

    fn locked(&self) -> Vec<u8> {
        let lock = kv::LockInfo { key: self.key(), lock_version: 1, ..Default::default() };
        let error = Some(kv::KeyError { locked: Some(lock), ..Default::default() });
        // Every response has its errors in the same field.
        kv::GetResponse { error, ..Default::default() }.encode_to_vec()
    }
}

impl Testbed for Hostile {
    fn abilities(&self) -> &Abilities {
        &self.abilities
    }
    fn lane(&self, lane: u8) -> Key {
        vec![b'0' + lane]
    }
    fn now_ns(&self) -> u64 {
        self.episodes * 1_000_000_000
    }
    fn record(&mut self, events: Vec<histories::Event>) {
        for event in events {
            self.history.observe(event.borrowed()).expect("a well-formed history");
            self.open += if matches!(event.what, histories::What::Invoke(_)) { 1 } else { -1 };
        }
        assert_eq!(self.open, 0, "every operation completes");
    }
    fn start(&mut self, client: u8, _: Job) -> Result<(), Trouble> {
        self.clients.insert(client, (0, 0));
        self.call(client);
        Ok(())
    }
    fn settle(&mut self) -> Vec<News> {
        std::mem::take(&mut self.news)
    }
    fn kill(&mut self, client: u8) {
        self.clients.remove(&client);
    }
    fn respond(&mut self, id: CallId, message: Option<Bytes>) {
        let client = self.calls[id as usize].0;
        if let Some((at, _)) = self.clients.get_mut(&client) {
            *at += usize::from(message.is_some() && self.served.contains(&id));
        }
        self.call(client);
    }
    fn timestamp(&mut self, id: Option<CallId>) -> Result<u64, Trouble> {
        self.clock += 10;
        if let Some(client) = id.map(|id| self.calls[id as usize].0) {
            self.clients.entry(client).and_modify(|it| *it = (1, self.clock));
            self.call(client);
        }
        Ok(self.clock)
    }
    fn send(&mut self, _: CallId) {}
    fn receive(&mut self, id: CallId, patience: Patience) -> Result<Option<Bytes>, Trouble> {
        let (at, chance) = (self.calls[id as usize].1, self.random.random_range(0..100));
        let message = match self.misbehaves.then_some(self.manner) {
            Some(Manner::Silent) => return Err(Trouble::Other("no response".into())),
            Some(Manner::Queueing) if at == 2 && patience != Patience::Full => return Ok(None),
            Some(Manner::Queueing) if at == 2 => self.locked(),
            Some(Manner::Blocking) if at == 3 => self.locked(),
            Some(Manner::Wrong) if chance == 0 => self.random.random::<[u8; 6]>().into(),
            Some(Manner::Wrong) if chance < 30 => self.locked(),
            manner => {
                self.served.insert(id);
                let not_found = manner != Some(Manner::Wrong);
                let value = if not_found { Vec::new() } else { b"ghost".into() };
                let read = kv::GetResponse { value, not_found, ..Default::default() };
                if at == 1 { read.encode_to_vec() } else { Vec::new() }
            }
        };
        Ok(Some(message.into()))
    }
    fn change(&mut self, _: ClusterEvent) -> Result<(), Trouble> {
        Ok(())
    }
    fn records(&mut self, keys: &[Key]) -> Result<Vec<MvccInfo>, Trouble> {
        let mut info = MvccInfo::default();
        if self.misbehaves && self.manner == Manner::Wrong && self.random.random() {
            let start_ts = self.random.random_range(1..=self.clock.max(1));
            info.lock = Some(kv::MvccLock { start_ts, ..Default::default() });
        }
        Ok(vec![info; keys.len()])
    }
    fn tracked_locks(&mut self, _: &Key) -> Result<Option<u64>, Trouble> {
        Ok(None)
    }
    fn advance_safe_ts(&mut self, _: &[Key]) -> Result<Vec<u64>, Trouble> {
        unreachable!("it is no TiKV")
    }
    fn check_feed(
        &mut self,
        _: &[Key],
        _: bool,
    ) -> Result<Vec<transactions::change_feed::Violation>, Trouble> {
        Ok(Vec::new())
    }
    fn reset(&mut self, _: &[Key], _: bool) -> Result<(), Trouble> {
        (self.clients, self.calls, self.served, self.news) = Default::default();
        (self.episodes, self.misbehaves) = (self.episodes + 1, self.random.random_bool(self.share));
        Ok(())
    }
}

/// Reads each finding as `check` does, and keeps its sentences.
#[derive(Default)]
struct Reread(Vec<String>);

impl InterleavingObserver for Reread {
    fn found(&mut self, finding: &Finding, _: bool) {
        let stored: Finding = serde_json::from_value(json!(finding)).expect("its format");
        let reports = stored.reports().expect("well formed");
        assert!(!reports.is_empty());
        self.0.extend(reports.into_iter().map(|it| it.sentence));
    }
}

impl Observer for Reread {
    fn should_stop(&self) -> bool {
        false
    }
}

/// A search of about 20 episodes.
fn search(manner: Manner, share: f64, seed: u64) -> (Totals, String) {
    let (abilities, episodes, clock, clients, calls, served, news, open) = Default::default();
    let (random, history) = (ChaCha8Rng::seed_from_u64(seed), checker::Collector::new());
    let mut bed = Hostile {
        abilities,
        manner,
        share,
        misbehaves: true,
        random,
        episodes,
        clock,
        clients,
        calls,
        served,
        news,
        history,
        open,
    };
    let mut found = Reread::default();
    (run(&Goal::Search(seed, Duration::from_secs(20)), &mut bed, &mut found), found.0.join("\n"))
}

#[test]
fn a_client_that_never_finishes_is_a_finding_and_dies_once() {
    for manner in [Manner::Blocking, Manner::Queueing] {
        let (totals, found) = search(manner, 0.2, 1);
        assert!(found.contains("kept retrying"), "{manner:?}: {found} in {totals:?}");
    }
}

#[test]
fn wrong_responses_are_found_and_recorded_well() {
    for seed in 0..8 {
        let (totals, found) = search(Manner::Wrong, 0.7, seed);
        assert!(!found.is_empty(), "{seed}: {totals:?}");
    }
}

#[test]
fn a_search_of_stores_that_do_not_respond_does_not_pass() {
    let (totals, found) = search(Manner::Silent, 1.0, 1);
    assert_eq!((totals.stopped_by.as_deref(), &*found), (Some("no response"), ""));
    for seed in 0..4 {
        let (totals, _) = search(Manner::Silent, 0.3, seed);
        assert!(totals.incomplete > 0 && totals.episodes > 0, "{totals:?}");
    }
}
