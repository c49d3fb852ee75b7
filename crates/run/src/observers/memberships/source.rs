//! Asks PD and the stores about the workload's regions.
//!
//! A simulation is read directly where possible, because each message changes what its seed means.

use super::silence::Heard;
use crate::stage::{ClusterUnderTest, Stage};
use client::{
    DirectClient,
    direct::{Probe, ProbedRegion},
};
use cluster::simulation::{SimulatedProcessState, Simulation};
use futures::{StreamExt, stream::FuturesUnordered};
use histories::{Key, jsonl::Text};
use nemesis::{Membership, RegionReport, StoreId};
use proto::{
    keys::KeyMode,
    metapb::{self, PeerRole},
};
use std::{collections::BTreeSet, ops::Range, time::Duration};
use tokio::time::{sleep, timeout};

const PD_WITHIN: Duration = Duration::from_secs(10);
const STORE_WITHIN: Duration = Duration::from_millis(400);
/// The length of one search for a store that serves, and the wait after each rejection.
const SERVICE_WITHIN: Duration = Duration::from_secs(2);
const RETRY_AFTER: Duration = Duration::from_millis(100);

pub(super) struct Source {
    client: DirectClient,
    simulation: Option<Simulation>,
    mode: KeyMode,
    /// The workload's keys as clients have them, and as regions do.
    keys: Range<Key>,
    bounds: Range<Key>,
}

/// A region as PD has reported it.
#[derive(Clone)]
pub(super) struct Sighting {
    pub report: RegionReport,
    /// Absent in a simulation.
    route: Option<ProbedRegion>,
}

impl Source {
    pub fn new<C: ClusterUnderTest>(stage: &Stage<'_, C>, simulation: Option<Simulation>) -> Self {
        let (keys, (start, end)) = (stage.counted_range(), stage.workload.range());
        Self {
            client: stage.direct_library(),
            simulation,
            mode: if stage.workload.is_transactional() {
                KeyMode::Transactional
            } else {
                KeyMode::Raw
            },
            keys: keys.start.into_bytes()..keys.end.into_bytes(),
            bounds: start..end,
        }
    }

    /// Returns `None` if PD does not respond.
    pub async fn regions(&self) -> Option<Vec<Sighting>> {
        let Some(simulation) = &self.simulation else {
            let sighting = |it: ProbedRegion| Sighting {
                report: report(it.description(), !it.pending.is_empty()),
                route: Some(it),
            };
            return Some(self.routes().await?.into_iter().map(sighting).collect());
        };
        let ours = simulation.regions().into_iter().filter(|it| {
            let metapb::Region { start_key, end_key, .. } = &it.region;
            *start_key < self.bounds.end && (end_key.is_empty() || self.bounds.start < *end_key)
        });
        Some(
            ours.map(|it| Sighting { report: report(&it.region, it.pending), route: None })
                .collect(),
        )
    }

    async fn routes(&self) -> Option<Vec<ProbedRegion>> {
        let regions = self.client.probed_regions(self.mode, (&self.keys.start, &self.keys.end));
        timeout(PD_WITHIN, regions).await.ok()?.ok()
    }

    /// Asks a real store whether it runs, without a deadline.
    pub async fn hear(&self, any: &Sighting, store: StoreId) -> Heard {
        let Some(route) = &any.route else { return Heard::Unclear };
        match self.client.probe(route, store, Probe::Control).await {
            Ok(()) => Heard::Response,
            Err(failure) if failure.is_unreachable => Heard::Silence,
            Err(_) => Heard::Unclear,
        }
    }

    /// Returns true if a store that only the tester restarts runs. It need not have the region.
    pub async fn responds(&self, any: &Sighting, store: StoreId) -> bool {
        let Some(route) = &any.route else {
            let mut stores = self.simulation.iter().flat_map(Simulation::stores);
            return stores.any(|it| it == (store, SimulatedProcessState::Running));
        };
        let response = timeout(STORE_WITHIN, self.client.probe(route, store, Probe::Control));
        matches!(response.await, Ok(Ok(())))
    }

    /// Returns true if the region had no later epoch when this was called.
    pub async fn is_current(&self, seen: &Sighting) -> bool {
        let Membership { region, version, conf_ver, .. } = seen.report.members;
        let epoch = Some(metapb::RegionEpoch { conf_ver, version });
        let Some(route) = &seen.route else {
            return self.simulation.as_ref().and_then(|it| it.newest_epoch(region)) == epoch;
        };
        // A store that serves a linearizable read has applied every change that has taken effect.
        let ask = |store| async move {
            self.client.probe(route, store, Probe::Read).await.ok()?;
            let own = self.client.leaders_view(route, store).await?;
            Some(own.id() == region && own.description().region_epoch == epoch)
        };
        first_of(route.stores().into_iter().map(ask).collect(), STORE_WITHIN).await == Some(true)
    }

    /// Sends writes to all replicas for a short while, and returns the first store that serves one.
    pub async fn serving_store(&self, seen: &Sighting) -> Option<StoreId> {
        let route = &match &seen.route {
            Some(route) => route.clone(),
            None => {
                self.routes().await?.into_iter().find(|it| it.id() == seen.report.members.region)?
            }
        };
        // It is decades old, and below those of the liveness checks' probes.
        let timestamp = match self.mode {
            KeyMode::Raw => 0,
            KeyMode::Transactional => {
                timeout(PD_WITHIN, self.client.probe_timestamp()).await.ok()?.ok()? / 4
            }
        };
        let ask = |store| async move {
            while self.client.probe(route, store, Probe::Write(timestamp)).await.is_err() {
                sleep(RETRY_AFTER).await;
            }
            Some(store)
        };
        first_of(route.stores().into_iter().map(ask).collect(), SERVICE_WITHIN).await
    }
}

/// The first result that any of the requests has in time.
async fn first_of<T>(
    requests: FuturesUnordered<impl Future<Output = Option<T>>>,
    within: Duration,
) -> Option<T> {
    timeout(within, requests.filter_map(std::future::ready).next()).await.ok()?
}

fn report(region: &metapb::Region, has_lagging_replica: bool) -> RegionReport {
    let with = |roles: &[PeerRole]| -> BTreeSet<StoreId> {
        region.peers.iter().filter(|it| roles.contains(&it.role())).map(|it| it.store_id).collect()
    };
    let voters = with(&[PeerRole::Voter, PeerRole::IncomingVoter]);
    let outgoing = with(&[PeerRole::Voter, PeerRole::DemotingVoter]);
    let epoch = region.region_epoch.unwrap_or_default();
    let members = Membership {
        region: region.id,
        version: epoch.version,
        conf_ver: epoch.conf_ver,
        start: Text(region.start_key.clone()),
        end: Text(region.end_key.clone()),
        outgoing: if outgoing == voters { BTreeSet::new() } else { outgoing },
        voters,
        learners: with(&[PeerRole::Learner]),
    };
    RegionReport { members, has_lagging_replica }
}
