//! Requests to one replica that show whether its region serves, and change no value.
//!
//! A raw probe deletes a key that never exists. A transactional one rolls back a transaction that
//! never ran, on such a key. Both go through Raft. Nothing is retried, and no deadline is set.

use super::{DirectClient, StoreClient, grpc_line, pd::no_route};
use crate::{
    ClientError,
    cause::{RegionErrorKind, region_error_line},
};
use futures::{FutureExt, future::BoxFuture};
use histories::Key;
use proto::{
    errorpb,
    keys::{self, KeyMode},
    kvrpcpb::{
        ApiVersion, BatchRollbackRequest, Context, GetRequest, RawDeleteRequest, RawGetRequest,
    },
    metapb::{self, PeerRole},
};
use std::collections::BTreeSet;

/// No workload has a key with a NUL.
const SUFFIX: &[u8] = b"\0probe";

/// What a probe asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Probe {
    /// A write. The number must be an old timestamp that no earlier probe had.
    Write(u64),
    /// A read on the leader.
    Read,
    /// A read on any replica, which asks its leader for the read index.
    FollowerRead,
    /// A read at this timestamp that needs the replica's safe-ts to have reached it.
    StaleRead(u64),
    /// A read of a region that does not exist, to which any running store responds.
    Control,
}

/// A key for probes, and what is known about its region.
#[derive(Debug, Clone)]
pub struct ProbedRegion {
    /// The key, as stores take it.
    pub key: Key,
    /// The store that is believed to lead.
    pub leader: Option<u64>,
    /// The stores whose replicas need a snapshot, according to PD.
    pub pending: BTreeSet<u64>,
    /// True if the region has keys outside the range in which it was found.
    pub is_shared: bool,
    mode: KeyMode,
    /// The key as regions have it.
    routed: Key,
    region: metapb::Region,
}

/// Why a probe was not served.
#[derive(Debug, Clone, Default)]
pub struct ProbeFailure {
    /// The error, in one line.
    pub message: String,
    /// True if the replica responded, with a region error.
    pub is_response: bool,
    /// True if no connection to the store could be made, or the connection broke.
    pub is_unreachable: bool,
    /// The store that the replica named as the leader.
    pub leader: Option<u64>,
    /// True if the region is being merged.
    pub is_merging: bool,
    /// The replica's safe-ts, if a stale read was too new.
    pub safe_ts: Option<u64>,
    /// The replica's view of the key's region, if the request's was another.
    pub current: Option<Box<ProbedRegion>>,
}

impl ProbedRegion {
    /// The region's id.
    pub fn id(&self) -> u64 {
        self.region.id
    }

    /// Its bounds, epoch and peers.
    pub fn description(&self) -> &metapb::Region {
        &self.region
    }

    /// The stores of all its peers.
    pub fn stores(&self) -> BTreeSet<u64> {
        self.region.peers.iter().map(|peer| peer.store_id).collect()
    }

    /// The stores of its voters: twice the same, unless it is in a joint configuration.
    pub fn voters(&self) -> [BTreeSet<u64>; 2] {
        [PeerRole::IncomingVoter, PeerRole::DemotingVoter].map(|role| {
            let peers = self.region.peers.iter();
            let voters = peers.filter(|it| [PeerRole::Voter, role].contains(&it.role()));
            voters.map(|peer| peer.store_id).collect()
        })
    }

    /// Returns true if this view of the key's region is not older than another.
    pub fn supersedes(&self, other: &Self) -> bool {
        let epoch = |it: &Self| it.region.region_epoch.map(|it| (it.version, it.conf_ver));
        epoch(self) >= epoch(other)
    }

    fn failure(&self, error: errorpb::Error) -> ProbeFailure {
        let message = region_error_line(RegionErrorKind::of(&error), &error.message);
        let mut regions = error.epoch_not_match.into_iter().flat_map(|it| it.current_regions);
        let current = regions.find(|it| {
            it.start_key <= self.routed && (it.end_key.is_empty() || self.routed < it.end_key)
        });
        ProbeFailure {
            is_response: true,
            is_unreachable: false,
            leader: error.not_leader.and_then(|it| it.leader).map(|peer| peer.store_id),
            is_merging: error.proposal_in_merging_mode.is_some() || error.message.contains("merg"),
            safe_ts: error.data_is_not_ready.map(|it| it.safe_ts),
            current: current.map(|region| Box::new(Self { region, ..self.clone() })),
            message,
        }
    }
}

impl DirectClient {
    /// Asks PD for the regions of `[start, end)`, and chooses a key of that range in each.
    pub fn probed_regions<'a>(
        &'a self,
        mode: KeyMode,
        (start, end): (&'a [u8], &'a [u8]),
    ) -> BoxFuture<'a, Result<Vec<ProbedRegion>, ClientError>> {
        async move {
            let is_v2 = self.options.api_version == ApiVersion::V2;
            let is_encoded = is_v2 || mode == KeyMode::Transactional;
            let stored = |key| if is_v2 { mode.prefixed(key) } else { key.to_vec() };
            let routed = |key: &Key| if is_encoded { keys::encoded(key) } else { key.clone() };
            let (mut from, end) = (stored(start), stored(end));
            let whole = routed(&from)..routed(&end);
            let mut regions = Vec::new();
            while from < end {
                let key = [&from[..], SUFFIX].concat();
                let (leader, pending, region) = Default::default();
                let routed = routed(&key);
                let wanted =
                    ProbedRegion { key, leader, pending, is_shared: true, mode, routed, region };
                let mut found = self.probed_again(&wanted).await?;
                let metapb::Region { start_key, end_key, .. } = &found.region;
                found.is_shared =
                    *start_key < whole.start || end_key.is_empty() || *end_key > whole.end;
                let next = if is_encoded { keys::decoded_bound(end_key) } else { end_key.clone() };
                from = if end_key.is_empty() { end.clone() } else { next.max(found.key.clone()) };
                regions.push(found);
            }
            Ok(regions)
        }
        .boxed()
    }

    /// Asks PD again for the region of a probe's key.
    pub fn probed_again<'a>(
        &'a self,
        known: &'a ProbedRegion,
    ) -> BoxFuture<'a, Result<ProbedRegion, ClientError>> {
        async move {
            let report = self.pd.region_report(&known.routed).await?;
            Ok(ProbedRegion {
                region: report.region.ok_or_else(|| no_route("PD knows no region of the key"))?,
                leader: report.leader.map(|peer| peer.store_id).filter(|store| *store != 0),
                pending: report.pending_peers.iter().map(|peer| peer.store_id).collect(),
                ..known.clone()
            })
        }
        .boxed()
    }

    /// Asks a leader for its own view of a region, which it gives when it rejects a wrong epoch.
    pub fn leaders_view(
        &self,
        known: &ProbedRegion,
        store: u64,
    ) -> BoxFuture<'_, Option<ProbedRegion>> {
        let mut outdated = known.clone();
        outdated.region.region_epoch = Some(metapb::RegionEpoch::default());
        async move { Some(*self.probe(&outdated, store, Probe::Read).await.err()?.current?) }
            .boxed()
    }

    /// Takes a timestamp from PD, in one attempt.
    pub fn probe_timestamp(&self) -> BoxFuture<'_, Result<u64, ClientError>> {
        self.pd.timestamp().boxed()
    }

    /// Sends a probe to the region's replica on a store.
    pub fn probe<'a>(
        &'a self,
        region: &'a ProbedRegion,
        store: u64,
        probe: Probe,
    ) -> BoxFuture<'a, Result<(), Box<ProbeFailure>>> {
        async move {
            let failed = |message| Box::new(ProbeFailure { message, ..ProbeFailure::default() });
            let connection = self.store(store).await.map_err(|error| failed(error.message))?;
            let peer = region.region.peers.iter().find(|peer| peer.store_id == store).copied();
            let context = Some(Context {
                region_id: if probe == Probe::Control { 0 } else { region.id() },
                region_epoch: region.region.region_epoch,
                peer: peer.or(Some(metapb::Peer { store_id: store, ..Default::default() })),
                replica_read: probe == Probe::FollowerRead,
                stale_read: matches!(probe, Probe::StaleRead(_)),
                api_version: self.options.api_version.into(),
                ..Context::default()
            });
            let response = send(StoreClient::new(connection), context, region, probe).await;
            match response {
                Err(status) => {
                    self.stores().remove(&store);
                    // A status that a server has sent has no source.
                    let is_unreachable = std::error::Error::source(&status).is_some();
                    Err(Box::new(ProbeFailure { is_unreachable, ..*failed(grpc_line(&status)) }))
                }
                Ok(_) if probe == Probe::Control => Ok(()),
                Ok((Some(error), _)) => Err(Box::new(region.failure(error))),
                Ok((None, Some(message))) => Err(failed(message)),
                Ok((None, None)) => Ok(()),
            }
        }
        .boxed()
    }
}

/// Returns the region error and any other error.
async fn send(
    mut store: StoreClient<super::Connection>,
    context: Option<Context>,
    region: &ProbedRegion,
    probe: Probe,
) -> Result<(Option<errorpb::Error>, Option<String>), tonic::Status> {
    let (key, text) = (region.key.clone(), |it: String| Some(it).filter(|it| !it.is_empty()));
    Ok(match (region.mode, probe) {
        (KeyMode::Raw, Probe::Write(_)) => {
            let request = RawDeleteRequest { context, key, ..Default::default() };
            let response = store.raw_delete(request).await?.into_inner();
            (response.region_error, text(response.error))
        }
        (KeyMode::Raw, _) => {
            let request = RawGetRequest { context, key, ..Default::default() };
            let response = store.raw_get(request).await?.into_inner();
            (response.region_error, text(response.error))
        }
        (KeyMode::Transactional, Probe::Write(start_version)) => {
            let request = BatchRollbackRequest { context, start_version, keys: vec![key] };
            let response = store.kv_batch_rollback(request).await?.into_inner();
            (response.region_error, response.error.map(|error| format!("{error:?}")))
        }
        (KeyMode::Transactional, _) => {
            // A read at a new timestamp would raise `max_ts`, and so hide bugs.
            let version = if let Probe::StaleRead(timestamp) = probe { timestamp } else { 1 };
            let response = store
                .kv_get(GetRequest { context, key, version, ..GetRequest::default() })
                .await?
                .into_inner();
            (response.region_error, response.error.map(|error| format!("{error:?}")))
        }
    })
}
