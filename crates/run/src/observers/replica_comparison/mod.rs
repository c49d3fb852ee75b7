//! Compares the workload's data on all replicas, so that a follower with wrong data is found although
//! it never served a client.
//!
//! In: a key range, and a way to read a page from all replicas of a region. Out: a
//! [`ReplicaComparison`].
//!
//! The data may still change: a write of unknown outcome lands late, a value expires, a lock is
//! resolved. So a difference counts only if every replica repeats its response for that key in
//! [`ROUNDS`] rounds in a row. Replica reads are linearizable, so on a correct cluster the key would
//! have to change back and forth between any two rounds, while no client writes. Transactional keys
//! can be compared while clients work, because all replicas of a round read at one timestamp.

#[cfg(test)]
mod tests;

use client::direct::ReplicaPages;
use futures::future::BoxFuture;
use histories::{
    Key,
    fault::{NotCompared, ReplicaComparison, ReplicaDifference, ReplicaEntry},
    jsonl::Text,
};
use nemesis::awake::Instant;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::time::sleep;

const ROUNDS: u32 = 3;
/// The time between two rounds. Two of these outlast the granularity of TTLs, a second.
const BETWEEN_ROUNDS: Duration = Duration::from_millis(700);
/// The time for all pages that need more than one round. The others have no limit, so that the
/// amount of data does not decide whether it is compared.
const RETRIES_WITHIN: Duration = Duration::from_mins(1);
/// The number of bytes kept of a value.
pub(super) const VALUE_BYTES_MAX: usize = 256;

/// Reads the page that begins at a key.
pub type Read<'a> = dyn Fn(Key) -> BoxFuture<'a, Result<ReplicaPages, String>> + Sync + 'a;

/// Returns the time for which a page is read again, which may shrink meanwhile.
pub type Patience<'a> = dyn Fn() -> Duration + Sync + 'a;

/// The responses of the replicas for one key, by store.
type Responses = Vec<(u64, ReplicaEntry)>;

/// Compares `[start, end)`.
pub async fn compare(
    read: &Read<'_>,
    range: (Key, Key),
    patience: &Patience<'_>,
) -> ReplicaComparison {
    compare_within(read, range, patience, RETRIES_WITHIN).await
}

/// Like [`compare`], with another time for all pages that need more than one round.
pub async fn compare_within(
    read: &Read<'_>,
    (mut start, end): (Key, Key),
    patience: &Patience<'_>,
    retries_within: Duration,
) -> ReplicaComparison {
    let (mut tally, mut retried) = (Tally::default(), Duration::ZERO);
    while start < end {
        let page = if retried < retries_within {
            settled(read, &start, &tally.unreadable_stores, patience).await
        } else {
            Err(format!("reading earlier pages again took over {} s", retries_within.as_secs()))
        };
        match page {
            Ok(page) => {
                retried += page.retried;
                start = tally.take(page);
            }
            Err(reason) => {
                tally.skip(None, None, format!("from {} on: {reason}", Text(start)));
                break;
            }
        }
    }
    tally.finish()
}

/// Like [`compare`], for reads that a follower serves without catching up first. A difference counts
/// only if it outlasts the patience in a healthy cluster.
pub async fn compare_lagging(
    read: &Read<'_>,
    range: (Key, Key),
    patience: &Patience<'_>,
    is_healthy: bool,
) -> ReplicaComparison {
    let began = Instant::now();
    loop {
        let is_last = began.elapsed() >= patience();
        let result = compare(read, range.clone(), patience).await;
        if result.differing_keys == 0 || is_last && is_healthy {
            return result;
        }
        if is_last {
            let mut tally = Tally::default();
            tally.skip(None, None, "the cluster is not healthy, so replicas may lag".into());
            return tally.finish();
        }
    }
}

/// The last round of a page.
struct Settled {
    round: ReplicaPages,
    /// The differences that lasted.
    lasting: BTreeMap<Key, Responses>,
    /// True if there were differences, but none lasted.
    is_changing: bool,
    /// The time that the page took, if it needed more than one round.
    retried: Duration,
}

/// Reads a page until its replicas agree, a difference lasts, or the time is over. Does not wait for
/// stores that an earlier page has waited for in vain.
async fn settled(
    read: &Read<'_>,
    start: &Key,
    given_up: &BTreeSet<u64>,
    patience: &Patience<'_>,
) -> Result<Settled, String> {
    let began = Instant::now();
    let mut streaks: BTreeMap<Key, (Responses, u32)> = BTreeMap::new();
    let mut rounds = 0;
    loop {
        let round = read(start.clone()).await;
        rounds += 1;
        let is_late = rounds >= ROUNDS && began.elapsed() >= patience();
        match round {
            Err(reason) if is_late => return Err(reason),
            Err(_) => {}
            Ok(round) => {
                let continued = |(key, responses): (Key, Responses)| {
                    let before = streaks.get(&key).filter(|(before, _)| *before == responses);
                    let streak = before.map_or(1, |(_, streak)| streak + 1);
                    (key, (responses, streak))
                };
                streaks = differences(&round).into_iter().map(continued).collect();
                let lasting = streaks.iter().filter(|(_, (_, streak))| *streak >= ROUNDS);
                let lasting: BTreeMap<Key, Responses> =
                    lasting.map(|(key, (responses, _))| (key.clone(), responses.clone())).collect();
                let is_changing = lasting.is_empty() && !streaks.is_empty();
                let is_awaited = |(store, page): (&u64, &Result<_, _>)| {
                    page.is_err() && !given_up.contains(store)
                };
                if is_late || !is_changing && !round.pages.iter().any(is_awaited) {
                    let retried = if rounds > 1 { began.elapsed() } else { Duration::ZERO };
                    return Ok(Settled { round, lasting, is_changing, retried });
                }
            }
        }
        sleep(BETWEEN_ROUNDS).await;
    }
}

fn keys(round: &ReplicaPages) -> BTreeSet<&Key> {
    round.pages.values().flatten().flat_map(BTreeMap::keys).collect()
}

/// Returns the keys on which the replicas that responded differ.
fn differences(round: &ReplicaPages) -> Vec<(Key, Responses)> {
    let pages: Vec<_> = round
        .pages
        .iter()
        .filter_map(|(store, page)| Some((*store, page.as_ref().ok()?)))
        .collect();
    let differs = |key: &&Key| pages.iter().any(|(_, page)| page.get(*key) != pages[0].1.get(*key));
    let responses = |key: &Key| {
        let entry = |page: &BTreeMap<Key, ReplicaEntry>| {
            page.get(key).cloned().unwrap_or(ReplicaEntry::Absent)
        };
        (key.clone(), pages.iter().map(|(store, page)| (*store, entry(page))).collect())
    };
    keys(round).into_iter().filter(differs).map(responses).collect()
}

#[derive(Default)]
struct Tally {
    result: ReplicaComparison,
    /// By region and store, true while every page of the replica was compared.
    complete: BTreeMap<(u64, u64), bool>,
    unreadable_stores: BTreeSet<u64>,
}

impl Tally {
    /// Counts a page, and returns the start of the next.
    fn take(&mut self, Settled { round, lasting, is_changing, .. }: Settled) -> Key {
        let region = round.region;
        let is_compared = !is_changing && round.pages.values().flatten().count() > 1;
        for (store, page) in &round.pages {
            *self.complete.entry((region, *store)).or_insert(true) &= is_compared && page.is_ok();
            if let Err(reason) = page {
                self.unreadable_stores.insert(*store);
                self.skip(Some(region), Some(*store), reason.clone());
            }
        }
        if is_compared {
            self.result.keys += keys(&round).len() as u64;
        } else {
            let reason = if is_changing {
                "its data kept changing"
            } else {
                "fewer than two replicas responded"
            };
            self.skip(Some(region), None, reason.to_owned());
        }
        self.result.differing_keys += lasting.len() as u64;
        let room = ReplicaComparison::LISTED_MAX - self.result.differences.len();
        for (key, mut replicas) in lasting.into_iter().take(room) {
            for (_, entry) in &mut replicas {
                if let ReplicaEntry::Value(value) = entry {
                    value.0.truncate(VALUE_BYTES_MAX);
                }
            }
            let (key, leader) = (Text(key), round.leader);
            let difference = ReplicaDifference { region, key, leader, replicas, at_ns: None };
            self.result.differences.push(difference);
        }
        round.until
    }

    fn skip(&mut self, region: Option<u64>, store: Option<u64>, reason: String) {
        let listed = &mut self.result.not_compared;
        let is_new = !listed.iter().any(|it| (it.region, it.store) == (region, store));
        if is_new && listed.len() < ReplicaComparison::LISTED_MAX {
            listed.push(NotCompared { region, store, reason });
        }
    }

    fn finish(self) -> ReplicaComparison {
        let complete = self.complete.iter().filter(|(_, is_complete)| **is_complete);
        let regions: Vec<u64> = complete.map(|((region, _), _)| *region).collect();
        ReplicaComparison {
            replicas: regions.len() as u64,
            regions: regions.iter().collect::<BTreeSet<_>>().len() as u64,
            ..self.result
        }
    }
}
