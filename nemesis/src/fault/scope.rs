//! Chooses the victims of an aimed fault when it begins, and moves its disturbance to them.

use super::{
    AimedFault,
    size::Reach,
    victims::{Group, Roles, Who},
};
use crate::{
    Disturbance, NetworkPlace, Region, StoreId, Whom,
    disturbance::both_ways,
    injection::{Ended, Injection},
    select::choose,
    shared_state::Down,
};
use histories::{
    FaultEvent,
    fault::field::{self, StoreSaid},
};
use rand::seq::IndexedRandom;
use serde_json::json;
use std::time::Duration;

/// The longest wait for PD to have a leader.
const PD_LEADER_WITHIN: Duration = Duration::from_secs(30);

/// Where an aimed disturbance acts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scope {
    /// The victims, PD's members first.
    pub victims: Vec<NetworkPlace>,
    /// The other ends of the affected links.
    pub others: Vec<NetworkPlace>,
    /// True if the victims' links to clients are affected too.
    pub reaches_clients: bool,
    /// The time added to each disk operation.
    pub disk_delay_ms: Option<u64>,
    /// True if the victims' pods are deleted, in place of a kill.
    pub deletes_pods: bool,
    is_link: bool,
}

impl Scope {
    /// The stores that are hit, at both ends of a link.
    pub(crate) fn stores(&self) -> Vec<StoreId> {
        self.hit().filter_map(store).collect()
    }

    fn hit(&self) -> impl Iterator<Item = &NetworkPlace> {
        self.victims.iter().chain(self.others.iter().filter(|_| self.is_link))
    }

    /// The part that is PD's, if there is one.
    pub(crate) fn of_pd(mut self) -> Option<Self> {
        self.victims.retain(|it| store(it).is_none());
        (!self.victims.is_empty()).then_some(self)
    }

    /// Moves a disturbance to the victims: a partition to all, and others to the first.
    pub(crate) fn moved(&self, what: &Disturbance) -> Disturbance {
        match what {
            Disturbance::Cut(_) => Disturbance::Cut(both_ways(&self.victims, &self.others)),
            _ => what.at(self.victims[0]),
        }
    }

    /// Adds itself to the event that begins a disturbance.
    pub(crate) fn describe(&self, begun: &FaultEvent) -> FaultEvent {
        let mut value = begun.value().clone();
        value["scope"] = json!({
            "victims": self.victims,
            "link": self.is_link.then_some(&self.others),
            "clients": self.reaches_clients,
            "disk_delay_ms": self.disk_delay_ms,
        });
        let mut begun = FaultEvent::read(begun.step.name(), value);
        let members = self.hit().filter(|it| store(it).is_none()).map(ToString::to_string);
        if let Some(members) = members.reduce(|all, it| format!("{all}, {it}")) {
            begun.set(field::MEMBER, members);
        }
        begun
    }
}

fn store(place: &NetworkPlace) -> Option<StoreId> {
    if let NetworkPlace::Store(id) = place { Some(*id) } else { None }
}

impl Disturbance {
    /// The same disturbance of another server. One of the network stays as it is.
    #[must_use]
    pub fn at(&self, to: NetworkPlace) -> Self {
        let mut moved = self.clone();
        match &mut moved {
            Self::SlowDisk { place, .. }
            | Self::HungDisk { place }
            | Self::WallClock { place, .. }
            | Self::PdPaused(place)
            | Self::PdKilled(place) => *place = to,
            Self::DiskFull { store: own }
            | Self::DiskAlmostFull { store: own }
            | Self::FlippedBit { store: own }
            | Self::Clock { store: own, .. }
            | Self::Frozen { store: own }
            | Self::CpuPressure { store: own, .. }
            | Self::MemoryPressure { store: own } => *own = store(&to).unwrap_or(*own),
            _ => {}
        }
        moved
    }
}

impl AimedFault {
    fn scope(&self, (victims, others): &(Group<'_>, Group<'_>)) -> Scope {
        let is_link = self.peer.is_some();
        let has_all_of_pd = !is_link && victims.iter().all(|it| it.store().is_some());
        let others = others.iter().map(|it| match it.store() {
            None if has_all_of_pd => NetworkPlace::Pd,
            _ => it.place,
        });
        let (mut victims, mut others): (Vec<_>, Vec<_>) =
            (victims.iter().map(|it| it.place).collect(), others.collect());
        victims.sort_unstable();
        others.sort_unstable();
        others.dedup();
        // A slow or lossy interface is so for all of a machine's traffic.
        let degrades = self.verb.reach == Reach::Links && !self.verb.sizes.is_empty();
        let reaches_clients = self.cuts_clients() || degrades && !is_link;
        let (disk_delay_ms, deletes_pods) = (self.disk_delay_ms(), self.deletes_pods());
        Scope { victims, others, reaches_clients, disk_delay_ms, deletes_pods, is_link }
    }
}

impl Injection {
    /// An aimed fault can hit stores without a voter of its region, which then have no role.
    pub(crate) fn with_true_roles(
        &self,
        region: &Region,
        stores: impl Iterator<Item = StoreSaid>,
    ) -> Vec<StoreSaid> {
        let has_role = |id| self.aim.is_none() || region.voters.contains(&id);
        stores
            .map(|it| StoreSaid { role: it.role.filter(|_| it.id.is_some_and(has_role)), ..it })
            .collect()
    }

    /// Chooses a region and the victims. With `how`, it takes those stores that are not yet down.
    pub(crate) async fn take_aim(
        &mut self,
        aim: &AimedFault,
        how: Option<Down>,
    ) -> Result<(Region, Scope), Ended> {
        let target = &self.shared.target;
        let (servers, mut pd_leader) = (target.servers().await?, None);
        aim.check(&servers).map_err(Ended::Error)?;
        let mut ends = aim.peer.iter().chain([&aim.victim]);
        if ends.any(|it| matches!(it, Who::PdLeader | Who::PdFollower)) {
            let leader = || async { target.pds().await.ok()?.leader };
            let leader = self.shared.until(PD_LEADER_WITHIN, leader).await?;
            pd_leader = Some(leader.ok_or_else(|| Ended::Error("PD has no leader".into()))?.into());
        }
        let found = self.find(|shared, regions, random| {
            shared.take(how.unwrap_or(Down::Paused), |down| {
                let (region, _) = choose(Whom::Leader, regions, down, random)?;
                let choices = aim.choices(&servers, Some(&Roles { region: &region, pd_leader }));
                let chosen = choices.choose(random)?;
                let mut scope = aim.scope(chosen);
                let had_stores = !scope.stores().is_empty();
                scope.victims.retain(|it| store(it).is_none_or(|id| !down.contains(&id)));
                let stores = scope.stores();
                if scope.victims.is_empty() || had_stores && stores.is_empty() {
                    return None;
                }
                // A victim that is named need not have a replica of the drawn region.
                let is_hit = |it: &&Region| it.voters.iter().any(|id| stores.contains(id));
                let region = [&region].into_iter().chain(regions).find(is_hit).unwrap_or(&region);
                let choice = (region.clone(), scope, aim.victim.domain_of(chosen.0[0]));
                Some((choice, if how.is_some() { stores } else { Vec::new() }))
            })
        });
        let ((region, scope, domain), taken) = found.await?;
        self.taken.extend(taken.into_iter().filter_map(|store| Some((store, how?))));
        self.domain = domain.filter(|_| how == Some(Down::Killed));
        Ok((region, scope))
    }
}
