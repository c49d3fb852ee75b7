//! Range reads of a transaction, forward and reverse, one region after the other.

use super::{
    Backoff, Open,
    buffer::Change,
    calls::Session,
    locks::{Resolver, locks_in},
    reads::Snapshot,
    refused,
};
use crate::ClientError;
use histories::{Key, Scan, Value};
use proto::{
    keys::{decoded_bound, encoded},
    unreleased::kvrpcpb::ScanRequest,
};
use std::collections::BTreeMap;

/// The most pairs in one response.
const PAGE: usize = 256;

impl Open {
    /// Scans the snapshot, with the transaction's own writes on top of it.
    pub(super) async fn scan(&mut self, scan: &Scan) -> Result<Vec<(Key, Value)>, ClientError> {
        let limit = if scan.limit == 0 { usize::MAX } else { scan.limit as usize };
        let in_range = |(key, _): &(&Key, &Change)| (&scan.start..&scan.end).contains(key);
        let own = self.buffer.iter().filter_map(|(key, it)| Some((key, it.change.as_ref()?)));
        let own = own.filter(in_range);
        // Each of the transaction's own deletes may hide a stored pair.
        let wanted = limit.saturating_add(own.clone().count());
        let mut pairs = self.session.scan(scan, wanted, &mut self.snapshot).await?;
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
            let (start_key, end_key) = if scan.reverse { (&until, &from) } else { (&from, &until) };
            let limit = PAGE.min(wanted - found.len());
            let request = ScanRequest {
                context: Some(snapshot.context(std::mem::take(&mut is_first_try))),
                start_key: start_key.clone(),
                end_key: end_key.clone(),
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
                if self.resolve(&locks, Resolver::Writer(snapshot.ts)).await?.is_blocked {
                    backoff.wait().await;
                }
                continue;
            }
            for pair in &mut response.pairs {
                let Some(error) = &pair.error else {
                    found.insert(pair.key.clone(), std::mem::take(&mut pair.value));
                    continue;
                };
                pair.key.clone_from(&error.locked.as_ref().ok_or_else(|| refused(error))?.key);
                found.extend(self.read(std::slice::from_ref(&pair.key), snapshot).await?);
            }
            let last = response.pairs.last().filter(|_| response.pairs.len() >= limit);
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
