//! Reads the same keys from every replica of a region.
//!
//! In: a key range. Out: each replica's entries for the first part of that range. These are replica
//! reads: a follower responds from its own data once it has applied the leader's commit index.
//! Nothing is retried, and locks are returned, not resolved.

use super::{DirectClient, Refusal, Route, StoreClient, pd::no_route};
use crate::{Cause, ClientError, attempts::AttemptLog};
use futures::{
    FutureExt,
    future::{BoxFuture, join_all},
};
use histories::{Key, fault::ReplicaEntry, jsonl::Text};
use proto::{
    keys::{KeyMode, decoded_bound},
    kvrpcpb::{ApiVersion, Context, KvPair, RawScanRequest, ScanRequest},
    metapb::Peer,
};
use std::{collections::BTreeMap, time::Duration};

/// A request for a page from every replica.
#[derive(Debug, Clone)]
pub struct ReplicaScan {
    /// True for transactional keys, which all replicas read at one timestamp.
    pub is_transactional: bool,
    /// The lower bound, inclusive.
    pub start: Key,
    /// The upper bound, exclusive.
    pub end: Key,
    /// The largest number of entries from one replica.
    pub limit: u32,
    /// The time for which a replica's response is awaited.
    pub within: Duration,
}

/// The responses of the replicas of one region.
#[derive(Debug, Clone)]
pub struct ReplicaPages {
    /// The region.
    pub region: u64,
    /// The store of its leader.
    pub leader: u64,
    /// The exclusive upper bound of the keys that all pages cover.
    pub until: Key,
    /// By store, the entries below that bound, or the reason why there are none.
    pub pages: BTreeMap<u64, Result<BTreeMap<Key, ReplicaEntry>, String>>,
}

impl DirectClient {
    /// Reads the beginning of a range from every peer that PD now lists for its region.
    pub fn scan_replicas(
        &self,
        scan: ReplicaScan,
    ) -> BoxFuture<'_, Result<ReplicaPages, ClientError>> {
        self.scan_peers(scan, false, None)
    }

    /// The same, except that followers of raw keys respond without asking their leader, so they may
    /// lag. Repeated replica reads of raw keys make TiKV panic if a response is lost (tikv#20000).
    pub fn scan_replicas_locally(
        &self,
        scan: ReplicaScan,
    ) -> BoxFuture<'_, Result<ReplicaPages, ClientError>> {
        let is_local = !scan.is_transactional;
        self.scan_peers(scan, is_local, None)
    }

    /// Reads raw keys from one follower, which needs no other store for that.
    pub fn scan_store_locally(
        &self,
        scan: ReplicaScan,
        store: u64,
    ) -> BoxFuture<'_, Result<ReplicaPages, ClientError>> {
        self.scan_peers(scan, true, Some(store))
    }

    fn scan_peers(
        &self,
        scan: ReplicaScan,
        is_local: bool,
        only_store: Option<u64>,
    ) -> BoxFuture<'_, Result<ReplicaPages, ClientError>> {
        async move {
            let mode = if scan.is_transactional { KeyMode::Transactional } else { KeyMode::Raw };
            let api = self.options.api_version;
            let prefix = if api == ApiVersion::V2 { mode.prefix().to_vec() } else { Key::new() };
            let route = self.pd.region(&mode.in_regions(api, &scan.start)).await?;
            let [start, end] = [&scan.start, &scan.end].map(|key| [&prefix[..], key].concat());
            let is_encoded = scan.is_transactional || api == ApiVersion::V2;
            let bound =
                route.end().map(|it| if is_encoded { decoded_bound(it) } else { it.to_vec() });
            let end = bound.filter(|bound| *bound < end).unwrap_or(end);
            if end <= start {
                return Err(no_route(format!("region {} ends before its key", route.region.id)));
            }
            let ts = if scan.is_transactional { Some(self.pd.timestamp().await?) } else { None };
            let wire = ReplicaScan { start, end, ..scan };
            let mut peers = route.region.peers.clone();
            peers
                .retain(|it| !it.is_witness && only_store.is_none_or(|store| it.store_id == store));
            let scan_peer = |peer: &Peer| self.scan_peer(&route, *peer, &wire, ts, is_local);
            let pages = join_all(peers.iter().map(scan_peer)).await;

            let full = pages.iter().flatten().filter(|page| page.len() >= wire.limit as usize);
            let ends = full.filter_map(|page| Some([&page.last()?.0[..], &[0]].concat()));
            let until = ends.fold(wire.end.clone(), Ord::min);
            let stripped = |key: &[u8]| key.strip_prefix(&*prefix).unwrap_or(key).to_vec();
            let covered = |page: Vec<(Key, ReplicaEntry)>| {
                let entries = page.into_iter().filter(|(key, _)| *key < until);
                entries.map(|(key, entry)| (stripped(&key), entry)).collect()
            };
            let pages = pages.into_iter().map(|page| page.map(covered).map_err(|it| it.message));
            Ok(ReplicaPages {
                region: route.region.id,
                leader: route.leader.store_id,
                pages: peers.iter().map(|peer| peer.store_id).zip(pages).collect(),
                until: stripped(&until),
            })
        }
        .boxed()
    }

    async fn scan_peer(
        &self,
        route: &Route,
        peer: Peer,
        scan: &ReplicaScan,
        ts: Option<u64>,
        is_local: bool,
    ) -> Result<Vec<(Key, ReplicaEntry)>, ClientError> {
        let ReplicaScan { start: start_key, end: end_key, limit, .. } = scan.clone();
        let stale_read = is_local && peer.id != route.leader.id;
        let is_replica_read = stale_read || !is_local;
        // The region error, the error of the whole scan, and the pairs.
        let send = async |mut store: StoreClient<_>, context| {
            let context = Some(Context { stale_read, ..context });
            let Some(version) = ts else {
                let request =
                    RawScanRequest { context, start_key, end_key, limit, ..Default::default() };
                let response = store.raw_scan(request).await?.into_inner();
                return Ok((response.region_error, None, response.kvs));
            };
            let request =
                ScanRequest { context, start_key, end_key, limit, version, ..Default::default() };
            let response = store.kv_scan(request).await?.into_inner();
            Ok((response.region_error, response.error, response.pairs))
        };
        let log = AttemptLog::default();
        let attempt = self.attempt_at(
            peer,
            is_replica_read,
            route,
            &log,
            send,
            |(region_error, error, _)| {
                let mut message = error.as_ref().map_or_default(|it| format!("{it:?}"));
                Refusal::of(region_error, &mut message)
            },
        );
        let Ok(response) = tokio::time::timeout(scan.within, attempt).await else {
            return Err(ClientError::new(Cause::Deadline, "no response"));
        };
        response?.2.into_iter().map(entry).collect()
    }
}

fn entry(pair: KvPair) -> Result<(Key, ReplicaEntry), ClientError> {
    let Some(error) = pair.error else {
        return Ok((pair.key, ReplicaEntry::Value(Text(pair.value))));
    };
    match error.locked {
        Some(lock) => Ok((lock.key, ReplicaEntry::Locked(lock.lock_version))),
        None => Err(ClientError::new(
            Cause::StoreMessage,
            format!("{}{}", error.retryable, error.abort),
        )),
    }
}
