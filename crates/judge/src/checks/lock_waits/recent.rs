//! The requests that are not yet forgotten, by transaction and by key.

use histories::jsonl::Text;
use std::collections::BTreeMap;
use transactions::evidence::{Release, Sent, Wait};

pub(super) struct Recent<'a> {
    by_transaction: BTreeMap<u64, Vec<&'a Wait>>,
    releases: BTreeMap<u64, Vec<&'a Release>>,
    /// The served requests of each store and key, in the order in which they were sent.
    served: BTreeMap<(u64, &'a Text), Vec<&'a Wait>>,
    forgotten_ts: u64,
}

impl<'a> Recent<'a> {
    pub fn new(waits: &'a [Wait], releases: &'a [Release], forgotten_ts: u64) -> Self {
        let (by_transaction, served) = Default::default();
        let mut all = Self { by_transaction, releases: BTreeMap::new(), served, forgotten_ts };
        for wait in waits {
            let Sent { store, start_ts, keys, .. } = &wait.request;
            all.by_transaction.entry(*start_ts).or_default().push(wait);
            for key in keys.iter().filter(|_| wait.end.is_served()) {
                all.served.entry((*store, key)).or_default().push(wait);
            }
        }
        all.served.values_mut().for_each(|it| it.sort_by_key(|it| it.request.sent_ns));
        for it in releases {
            all.releases.entry(it.request.start_ts).or_default().push(it);
        }
        all
    }

    pub fn waits(&self) -> impl Iterator<Item = &'a Wait> {
        self.by_transaction.values().flatten().copied()
    }

    /// A transaction's requests for any lock.
    pub fn all_requests(&self, start_ts: u64) -> impl Iterator<Item = &'a Wait> {
        self.by_transaction.get(&start_ts).into_iter().flatten().copied()
    }

    /// A transaction's requests for a key's lock.
    pub fn requests(&self, start_ts: u64, key: &Text) -> impl Iterator<Item = &'a Wait> {
        self.all_requests(start_ts).filter(move |it| it.request.keys.contains(key))
    }

    /// Returns true if none of a transaction's requests can have been forgotten.
    pub fn knows_all_of(&self, start_ts: u64) -> bool {
        start_ts > self.forgotten_ts
    }

    pub fn releases(&self, start_ts: u64) -> impl Iterator<Item = &'a Release> {
        self.releases.get(&start_ts).into_iter().flatten().copied()
    }

    /// When the last release of a key was sent, of those that a store acknowledged.
    pub fn released_ns(&self, store: u64, key: &Text) -> Option<u64> {
        let all = self.releases.values().flatten().map(|it| &it.request);
        all.filter(|it| it.store == store && it.keys.contains(key)).map(|it| it.sent_ns).max()
    }

    /// The requests for a key that a store served, of those that were sent from a time on.
    pub fn served_since(&self, store: u64, key: &'a Text, since_ns: u64) -> &[&'a Wait] {
        let all = self.served.get(&(store, key)).map_or(&[][..], Vec::as_slice);
        &all[all.partition_point(|it| it.request.sent_ns < since_ns)..]
    }
}
