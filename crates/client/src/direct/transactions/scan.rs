//! Range reads of a transaction, forward and reverse, one region after the other.

use super::{
    Backoff,
    buffer::Change,
    calls::Session,
    errors::refused,
    features::Pace,
    locks::{Resolver, locks_in},
    open::Open,
    reads::Snapshot,
};
use crate::ClientError;
use histories::{Key, Scan, Value};
use proto::{
    keys::{decoded_bound, encoded},
    kvrpcpb::{ApiVersion, KvPair, ScanRequest},
};
use std::collections::BTreeMap;
use transactions::TransactionOption;

/// The most pairs in one response.
const PAGE: usize = 256;
/// The same without a far bound, where most are of no use. It exceeds the keys of an episode.
const OPEN_PAGE: usize = 8;

impl Open {
    /// Scans the snapshot, with the transaction's own writes on top of it.
    pub(super) async fn scan(&mut self, scan: &Scan) -> Result<Vec<(Key, Value)>, ClientError> {
        let limit = if scan.limit == 0 { usize::MAX } else { scan.limit as usize };
        let in_range = |(key, _): &(&Key, &Change)| (&scan.start..&scan.end).contains(key);
        let own = self.buffer.iter().filter_map(|(key, it)| Some((key, it.change.as_ref()?)));
        let own = own.filter(in_range);
        // Each of the transaction's own deletes may hide a stored pair.
        let wanted = limit.saturating_add(own.clone().count());
        let mut pairs = self.session.scan(scan, wanted, self.pace, &mut self.snapshot).await?;
        for (key, change) in own {
            match change {
                Change::Put(value) => {
                    pairs.insert(key.clone(), value.clone());
                }
                Change::Delete => _ = pairs.remove(key),
            }
        }
        let keyspace = self.session.client.keyspace();
        let pairs = pairs
            .into_iter()
            .map(|(key, value)| (key.strip_prefix(&keyspace[..]).unwrap_or(&key).to_vec(), value));
        Ok(if scan.reverse {
            pairs.rev().take(limit).collect()
        } else {
            pairs.take(limit).collect()
        })
    }
}

impl Session {
    /// Returns the first `wanted` stored pairs of a range, in the direction of the scan.
    async fn scan(
        &self,
        scan: &Scan,
        wanted: usize,
        pace: Pace,
        snapshot: &mut Snapshot,
    ) -> Result<BTreeMap<Key, Value>, ClientError> {
        // The part of the range that is still to be read.
        let (mut low, mut high) = (scan.start.clone(), scan.end.clone());
        let (mut found, mut backoff) = (BTreeMap::new(), Backoff::default());
        let mut is_first_try = true;
        while low < high && found.len() < wanted {
            let route = if scan.reverse {
                self.client.client.route_below(Some(&encoded(&high))).await
            } else {
                self.client.client.route(&encoded(&low)).await
            };
            let Ok(route) = route else {
                backoff.wait().await;
                continue;
            };
            let from = decoded_bound(route.start()).max(low.clone());
            let until =
                route.end().map_or(high.clone(), |end| decoded_bound(end).min(high.clone()));
            let (near, far) = if scan.reverse { (&until, &from) } else { (&from, &until) };
            // A trace of an episode must show which keys a request covers.
            let is_last = if scan.reverse { from == low } else { until == high };
            let is_open = is_first_try
                && (is_last || pace != Pace::ClientGo)
                && self.client.options.api_version != ApiVersion::V2
                && self.uses(TransactionOption::OpenBounds);
            let (start_key, end_key) = match is_open {
                // client-go can also leave out the upper bound of a reverse scan.
                true if scan.reverse
                    && until == scan.end
                    && self.has(TransactionOption::ClientGo) =>
                {
                    (Key::new(), far.clone())
                }
                true => (near.clone(), Key::new()),
                false => (near.clone(), far.clone()),
            };
            let limit = (wanted - found.len()).min(if is_open { OPEN_PAGE } else { PAGE });
            let request = ScanRequest {
                context: Some(snapshot.context(std::mem::take(&mut is_first_try))),
                start_key,
                end_key,
                limit: limit as u32,
                version: snapshot.ts,
                reverse: scan.reverse,
                ..Default::default()
            };
            let Ok(mut response) = self.call(&route, request).await else {
                backoff.wait().await;
                continue;
            };
            // A lock in memory fails the whole request.
            if let Some(error) = &response.error {
                let locks = locks_in([error]);
                if locks.is_empty() {
                    return Err(refused(error));
                }
                // Without a bound it may be any key's, so the scan is first repeated with one.
                if !is_open && self.resolve(&locks, Resolver::Writer(snapshot.ts)).await?.is_blocked
                {
                    backoff.wait().await;
                }
                continue;
            }
            let is_full = response.pairs.len() >= limit;
            let is_beyond = |it: &KvPair| {
                let key = it
                    .error
                    .as_ref()
                    .and_then(|it| it.locked.as_ref())
                    .map_or(&it.key, |it| &it.key);
                is_open && !key.is_empty() && if scan.reverse { *key < low } else { *key >= high }
            };
            let beyond = response.pairs.iter().position(is_beyond);
            response.pairs.truncate(beyond.unwrap_or(usize::MAX));
            for pair in &mut response.pairs {
                let Some(error) = &pair.error else {
                    found.insert(pair.key.clone(), std::mem::take(&mut pair.value));
                    continue;
                };
                pair.key.clone_from(&error.locked.as_ref().ok_or_else(|| refused(error))?.key);
                found.extend(self.read(std::slice::from_ref(&pair.key), snapshot).await?);
            }
            let last = response.pairs.last().filter(|_| is_full && beyond.is_none());
            match (last, scan.reverse) {
                (Some(last), true) => high.clone_from(&last.key),
                (Some(last), false) => low = [&last.key[..], &[0]].concat(),
                (None, true) => high = from,
                (None, false) => low = until,
            }
            is_first_try = true;
        }
        Ok(found)
    }
}
