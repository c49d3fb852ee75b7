//! Reads the keys of earlier rounds before the faults and after them. No client writes them.
//!
//! Each transactional read takes a new snapshot, so GC cannot overtake it. The first one resolves
//! the leftover locks of committed transactions, and no client is left to commit any other.

use super::{
    clients::{Clients, OPERATION_WITHIN},
    polling::{Failure, RECORDED_MAX, REQUESTS_AT_ONCE},
};
use client::{RawKv, RequestOutcome};
use evidence::records::audit::{Change, Seen};
use futures::future::try_join_all;
use histories::{
    Answer, Isolation, Key, Mode, Operation, Scan, Step, Transaction, Value, jsonl::Text,
};
use nemesis::polling::poll_until;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::time::timeout;
use workload::Workload;

/// The most keys of each kind on each side of the round's own.
const KEYS_MAX: u32 = 1_000;
const RETRY_FOR: Duration = Duration::from_secs(30);
const RETRY_EVERY: Duration = Duration::from_millis(100);
const VALUE_BYTES_SHOWN: usize = 40;

type Pairs = BTreeMap<Key, Value>;

/// The first read.
pub(super) struct EarlierData(Vec<Window>);

/// The keys of one kind on one side of the round's own, the nearest first.
struct Window {
    is_raw: bool,
    scan: Scan,
    pairs: Pairs,
    expiring: BTreeSet<Key>,
}

impl EarlierData {
    pub async fn read(clients: &Clients, rounds: &str, own: &str) -> Result<Self, Failure> {
        let (start, end) = Workload::prefix_range(rounds);
        let (own_start, own_end) = Workload::prefix_range(own);
        let mut reads = Vec::new();
        for scan in [
            Scan { start, end: own_start, limit: KEYS_MAX, reverse: true },
            Scan { start: own_end, end, limit: KEYS_MAX, reverse: false },
        ] {
            let read = |is_raw| Window::read(clients, is_raw, scan.clone());
            reads.extend(clients.has_raw_keys.then(|| read(true)));
            reads.extend(clients.transactions.is_some().then(|| read(false)));
        }
        try_join_all(reads).await.map(Self)
    }

    pub async fn compare(&self, clients: &Clients) -> Result<Seen, Failure> {
        let mut changes = try_join_all(self.0.iter().map(|it| it.changes(clients))).await?.concat();
        changes.sort_by_key(Change::is_expiry);
        changes.truncate(RECORDED_MAX);
        Ok(Seen::Compared { count: self.0.iter().map(|it| it.pairs.len() as u64).sum(), changes })
    }
}

impl Window {
    async fn read(clients: &Clients, is_raw: bool, scan: Scan) -> Result<Self, Failure> {
        let pairs = poll_until(RETRY_FOR, RETRY_EVERY, || scanned(clients, is_raw, &scan)).await?;
        let mut expiring = BTreeSet::new();
        for keys in pairs.keys().collect::<Vec<_>>().chunks(REQUESTS_AT_ONCE) {
            let ttls = try_join_all(keys.iter().map(|it| has_ttl(clients, is_raw, it))).await?;
            expiring
                .extend(keys.iter().zip(ttls).filter(|(_, has)| *has).map(|(it, _)| (*it).clone()));
        }
        Ok(Self { is_raw, scan, pairs, expiring })
    }

    async fn changes(&self, clients: &Clients) -> Result<Vec<Change>, Failure> {
        let now = poll_until(RETRY_FOR, RETRY_EVERY, || scanned(clients, self.is_raw, &self.scan))
            .await?;
        let mut changes = Vec::new();
        for key in differing(&self.scan, &self.pairs, &now) {
            let [before, after] = [&self.pairs, &now].map(|it| it.get(key).map(|it| shown(it)));
            let has_ttl = match before {
                Some(_) => self.expiring.contains(key),
                None => has_ttl(clients, self.is_raw, key).await?,
            };
            let key = Text(key.clone()).to_string();
            changes.push(Change { key, is_raw: self.is_raw, before, after, has_ttl });
        }
        Ok(changes)
    }
}

/// The keys on which two results of a scan differ. One that reached the limit says nothing about
/// the keys beyond its last.
fn differing<'a>(scan: &Scan, before: &'a Pairs, after: &'a Pairs) -> BTreeSet<&'a Key> {
    let covers = |pairs: &Pairs, key: &Key| match scan.reverse {
        _ if pairs.len() < scan.limit as usize => true,
        true => pairs.keys().next() <= Some(key),
        false => Some(key) <= pairs.keys().next_back(),
    };
    let keys =
        before.keys().chain(after.keys()).filter(|it| covers(before, it) && covers(after, it));
    keys.filter(|it| before.get(*it) != after.get(*it)).collect()
}

async fn scanned(clients: &Clients, is_raw: bool, scan: &Scan) -> Result<Pairs, Failure> {
    let reply = if let Some(transactions) = clients.transactions.as_ref().filter(|_| !is_raw) {
        let steps = vec![Step::Scan(scan.clone().into())];
        let read = Transaction { mode: Mode::Optimistic, isolation: Isolation::Snapshot, steps };
        transactions.execute(&Operation::Transaction(read.into()), OPERATION_WITHIN).await
    } else {
        let Scan { start, end, limit, reverse } = scan.clone();
        let read = Operation::Scan { start, end: Some(end), limit, reverse, key_only: false };
        clients.direct.execute(&read, OPERATION_WITHIN).await
    };
    match reply.outcome {
        RequestOutcome::Ok(Answer::Scanned(pairs)) => Ok(pairs.into_iter().collect()),
        RequestOutcome::Ok(Answer::Committed(mut it)) => match it.seen.pop() {
            Some(histories::Seen::Pairs(pairs)) => Ok(pairs.into_iter().collect()),
            _ => unreachable!("a scan sees pairs"),
        },
        RequestOutcome::Ok(_) => unreachable!("a scan returns pairs"),
        RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => Err(error.into()),
    }
}

/// A key that has vanished since its scan counts as having one.
async fn has_ttl(clients: &Clients, is_raw: bool, key: &[u8]) -> Result<bool, Failure> {
    let is_permanent = || async {
        Ok::<_, Failure>(timeout(OPERATION_WITHIN, clients.direct.is_permanent(key)).await??)
    };
    Ok(is_raw && clients.has_ttl && !poll_until(RETRY_FOR, RETRY_EVERY, is_permanent).await?)
}

fn shown(value: &[u8]) -> String {
    let text = Text(value.iter().take(VALUE_BYTES_SHOWN).copied().collect());
    if text.0 == value { text.to_string() } else { format!("{text}… ({} bytes)", value.len()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_scans_are_compared_as_far_as_both_reach() {
        // A capital letter is the same key with another value.
        let pairs = |it: &str| -> Pairs {
            it.bytes().map(|it| (vec![it.to_ascii_lowercase()], vec![it])).collect()
        };
        for (reverse, before, after, expected) in [
            (false, "ab", "ab", ""),
            (false, "ab", "Bc", "abc"),
            (false, "abc", "acd", "b"),
            (false, "acd", "abc", "b"),
            (false, "abc", "", "abc"),
            (true, "bcd", "abd", "c"),
            (true, "bcd", "Bcd", "b"),
        ] {
            let scan = Scan { start: Vec::new(), end: Vec::new(), limit: 3, reverse };
            let found: Vec<u8> =
                differing(&scan, &pairs(before), &pairs(after)).iter().map(|it| it[0]).collect();
            assert_eq!(found, expected.as_bytes(), "{before} {after}");
        }
    }
}
