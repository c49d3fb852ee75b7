//! Records the evidence of the majority check, in real and in virtual time.
//!
//! It keeps asking PD for the members of the workload's regions. Stores are asked only once a region
//! may lack a majority: whether those that are down still are, and whether PD's view was current.
//! Faults that wait for a region use the same means.

mod silence;
mod source;

use super::observer::Observer;
use crate::{
    recording::Recording,
    stage::{ClusterUnderTest, Stage},
};
use ::liveness::{Check, Timing};
use cluster::simulation::Simulation;
use evidence::records::membership::{MembershipRecord, is_part};
use futures::{
    FutureExt,
    future::{BoxFuture, join, join_all, join3, pending},
};
use nemesis::{Family, Membership, RegionId, RegionReport, RegionWatch, StoreId, VotersLost};
use parking_lot::{Mutex, MutexGuard};
use proto::kvrpcpb::ApiVersion;
use silence::{Heard, Patience};
use source::{Sighting, Source};
use std::{
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
    sync::Arc,
    time::Duration,
};
use tokio::time::sleep;

/// The time between two looks at PD. It grows with the regions, each of which costs a request.
const REPORT_EVERY: Duration = Duration::from_millis(400);
const REPORT_PER_REGION: Duration = Duration::from_millis(50);
const VERIFY_EVERY: Duration = Duration::from_millis(100);
/// The most regions that are confirmed at once.
const CONFIRMED_MAX: usize = 8;
/// The liveness checks begin to time an outage up to a second after its fault.
const BEYOND_BOUND_MS: u64 = 2_000;

pub(crate) struct Memberships {
    source: Source,
    recording: Arc<Recording>,
    patience_ms: u64,
    /// Only for an attached cluster, whose stores someone else can bring back.
    of_stores: Option<Patience>,
    /// PD's last report.
    regions: Mutex<BTreeMap<RegionId, Sighting>>,
}

/// Returns true if a plan's faults can take a majority.
pub(crate) fn are_needed(plan: &plan::Plan) -> bool {
    plan.scenario().is_some()
        || plan
            .has_fault(|it| it.voters_lost() != VotersLost::None || it.family() == Family::Network)
}

impl Observer<'_> for Arc<Memberships> {
    fn background(&self) -> BoxFuture<'_, Infallible> {
        self.watch().boxed()
    }
}

impl Memberships {
    pub fn begin<C: ClusterUnderTest>(
        stage: &Stage<'_, C>,
        recording: &Arc<Recording>,
        timing: &Timing,
        lease_ms: Option<u64>,
        simulation: Option<Simulation>,
    ) -> Arc<Self> {
        let api: ApiVersion = stage.plan.config.cluster.api_version.into();
        recording.note(&MembershipRecord::Setup { api_v2: api == ApiVersion::V2, lease_ms });
        let users_bound_ms = stage.plan.config.liveness.failover_max_ms.unwrap_or_default();
        Arc::new(Self {
            source: Source::new(stage, simulation),
            recording: Arc::clone(recording),
            patience_ms: timing.bound(Check::Service, false).ms.max(users_bound_ms)
                + BEYOND_BOUND_MS,
            of_stores: stage.plan.config.target.capabilities().shared.then(Patience::default),
            regions: Mutex::default(),
        })
    }

    /// Records until it is dropped.
    pub async fn watch(&self) -> Infallible {
        join3(self.follow_pd(), self.verify_outages(), self.measure_stores()).await.0
    }

    async fn measure_stores(&self) -> Infallible {
        let Some(patience) = &self.of_stores else { pending::<!>().await };
        loop {
            let any = self.regions().values().next().cloned();
            if let Some(any) = &any {
                patience.measure(&self.running(), |it| self.source.hear(any, it)).await;
            }
            sleep(VERIFY_EVERY).await;
        }
    }

    /// The stores of the workload's regions that no fault has taken down.
    fn running(&self) -> Vec<StoreId> {
        let down = self.recording.outages().stores_down();
        let all: BTreeSet<_> =
            self.regions().values().flat_map(|it| it.report.members.stores()).collect();
        all.into_iter().filter(|it| !down.contains_key(it)).collect()
    }

    async fn follow_pd(&self) -> Infallible {
        loop {
            self.ask_pd().await;
            let regions = self.regions().len() as u32;
            sleep(REPORT_EVERY.max(REPORT_PER_REGION * regions)).await;
        }
    }

    async fn ask_pd(&self) {
        let Some(seen) = self.source.regions().await else { return };
        let epoch = |it: &Sighting| [it.report.members.version, it.report.members.conf_ver];
        let (mut regions, mut changed) = (self.regions(), Vec::new());
        let mut before = std::mem::take(&mut *regions);
        for mut region in seen {
            match before.remove(&region.report.members.region) {
                // Responses can overtake each other, and a new leader of PD may know less.
                Some(old) if epoch(&old) > epoch(&region) => region = old,
                Some(old) if epoch(&old) == epoch(&region) => {}
                _ => changed.push(region.report.members.clone()),
            }
            regions.insert(region.report.members.region, region);
        }
        if !changed.is_empty() {
            self.recording.note(&MembershipRecord::Reported(changed));
        }
    }

    async fn verify_outages(&self) -> Infallible {
        // The regions that have lacked a majority since their last confirmation.
        let mut unconfirmed: Vec<RegionId> = Vec::new();
        // The stores that someone else has brought back, each with the start of that outage.
        let mut returned: BTreeMap<StoreId, u64> = BTreeMap::new();
        // The unconfirmed regions as they were at the last turn.
        let mut before: Vec<Membership> = Vec::new();
        loop {
            sleep(VERIFY_EVERY).await;
            let lacking = self.endangered();
            let owed = &lacking | &self.split_off(&before);
            let added: Vec<_> = owed.iter().filter(|it| !unconfirmed.contains(it)).collect();
            unconfirmed.extend(added);
            before = unconfirmed
                .iter()
                .filter_map(|it| Some(self.region(*it)?.report.members))
                .collect();
            let due: Vec<_> = unconfirmed.drain(..unconfirmed.len().min(CONFIRMED_MAX)).collect();
            let confirming = join_all(due.iter().map(|it| self.confirm(*it)));
            let listening = async {
                if let Some(region) = lacking.first().and_then(|it| self.region(*it)) {
                    self.verify_silence(&region, &mut returned).await;
                }
            };
            let (are_done, ()) = join(confirming, listening).await;
            for (region, is_done) in due.into_iter().zip(are_done) {
                unconfirmed.extend((!is_done || lacking.contains(&region)).then_some(region));
            }
        }
    }

    fn endangered(&self) -> BTreeSet<RegionId> {
        let regions = self.regions();
        let outages = self.recording.outages();
        let members = regions.values().map(|it| &it.report.members);
        members.filter(|it| outages.endanger(it)).map(|it| it.region).collect()
    }

    /// The regions that now have keys of these. Only their own confirmation covers those keys.
    fn split_off(&self, parents: &[Membership]) -> BTreeSet<RegionId> {
        let is_new_part = |it: &&Membership| {
            parents.iter().any(|parent| parent.region != it.region && is_part(it, parent))
        };
        let regions = self.regions();
        regions
            .values()
            .map(|it| &it.report.members)
            .filter(is_new_part)
            .map(|it| it.region)
            .collect()
    }

    async fn verify_silence(&self, any: &Sighting, returned: &mut BTreeMap<StoreId, u64>) {
        let mut down = self.recording.outages().stores_down();
        down.retain(|store, since_ns| returned.get(store) != Some(&*since_ns));
        let (at_ns, mut stores) = (self.recording.now_ns(), Vec::new());
        let ids: Vec<StoreId> = down.keys().copied().collect();
        let heard = match &self.of_stores {
            Some(patience) if !ids.is_empty() => {
                patience.listen(&ids, &self.running(), |it| self.source.hear(any, it)).await
            }
            _ => {
                let all = join_all(ids.iter().map(|it| self.source.responds(any, *it))).await;
                all.into_iter()
                    .map(|it| if it { Heard::Response } else { Heard::Silence })
                    .collect()
            }
        };
        for ((store, since_ns), heard) in down.into_iter().zip(heard) {
            match heard {
                Heard::Response => drop(returned.insert(store, since_ns)),
                Heard::Silence => stores.push(store),
                Heard::Unclear => {}
            }
        }
        if !stores.is_empty() {
            self.recording.note(&MembershipRecord::Silent { stores, at_ns });
        }
    }

    /// Records that PD's report of a region is current. Returns false if that is yet to be shown.
    async fn confirm(&self, region: RegionId) -> bool {
        let Some(seen) = self.region(region) else { return true };
        let at_ns = self.recording.now_ns();
        let is_current = self.source.is_current(&seen).await;
        if is_current {
            let Membership { version, conf_ver, .. } = seen.report.members;
            self.recording.note(&MembershipRecord::Confirmed { region, version, conf_ver, at_ns });
        }
        is_current
    }

    fn region(&self, id: RegionId) -> Option<Sighting> {
        self.regions().get(&id).cloned()
    }

    fn regions(&self) -> MutexGuard<'_, BTreeMap<RegionId, Sighting>> {
        self.regions.lock()
    }
}

impl RegionWatch for Memberships {
    fn report(&self, region: RegionId) -> BoxFuture<'_, Option<RegionReport>> {
        self.ask_pd().map(move |()| Some(self.region(region)?.report)).boxed()
    }

    fn serving_store(&self, region: RegionId) -> BoxFuture<'_, Option<StoreId>> {
        Box::pin(async move {
            let store = self.source.serving_store(&self.region(region)?).await?;
            // The fault may change the region next.
            self.confirm(region).await;
            Some(store)
        })
    }

    fn patience_ms(&self) -> u64 {
        self.patience_ms
    }
}
