//! Disturbances of network, disks, clocks, clients and PD, from their beginning to their healing.
//!
//! In: a [`Disturbing`] from the fault's family. Out: one disturbance of the target, and its
//! observed effect. A partition that no message met, or a slow disk that nobody wrote to, had none.
//! [`Injection`] ends the disturbances that are left when it ends.

use crate::{
    action::Whom,
    disturbance::{Disturbance, NetworkPlace},
    injection::{Ended, Injection},
    record::StoreRole,
    select::choose,
    target::{Capabilities, Pds, Region, StoreId},
};
use histories::{
    FaultEvent, What,
    fault::field::{self, StoreSaid},
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use std::time::Duration;

/// A disturbance whose victims are yet to be chosen.
pub(crate) struct Disturbing {
    aim: Aim,
    build: Box<Build>,
}

/// Names the victims of a disturbance. `None` = there are none now, so the choice is made again.
type Build = dyn Fn(&mut Site<'_>) -> Option<Disturbance> + Send + Sync;

/// What a disturbance is aimed at.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Aim {
    /// A voter of a workload region, by role.
    Store(Whom),
    /// A PD member.
    Pd,
    /// No process in particular.
    Cluster,
}

/// The state of the cluster at the moment of injection.
pub(crate) struct Site<'a> {
    aim: Aim,
    /// A workload region with a leader.
    pub(crate) region: &'a Region,
    /// The stores that the history names as victims; empty unless the aim is a store.
    pub(crate) victims: Vec<StoreId>,
    /// All stores.
    pub(crate) stores: &'a [StoreId],
    /// PD's members, which are looked up only if the aim is PD.
    pub(crate) pds: Pds,
    pub(crate) capabilities: Capabilities,
    pub(crate) random: &'a mut ChaCha8Rng,
}

impl Disturbing {
    pub(crate) fn new(
        aim: Aim,
        build: impl Fn(&mut Site<'_>) -> Option<Disturbance> + Send + Sync + 'static,
    ) -> Self {
        Self { aim, build: Box::new(build) }
    }

    /// A disturbance that affects all processes alike.
    pub(crate) fn everywhere(disturbance: Disturbance) -> Self {
        Self::new(Aim::Cluster, move |_| Some(disturbance.clone()))
    }
}

impl Aim {
    /// The aim of an action in which an absent `whom` means PD.
    pub(crate) fn store_or_pd(whom: Option<Whom>) -> Self {
        whom.map_or(Self::Pd, Self::Store)
    }
}

impl Site<'_> {
    /// Returns the chosen store.
    pub(crate) fn store(&self) -> Option<StoreId> {
        self.victims.first().copied()
    }

    /// Returns the owner of a clock or disk: the chosen store, or PD's leader, since only the
    /// leader's timestamps and writes matter.
    pub(crate) fn owner(&mut self) -> Option<NetworkPlace> {
        if self.aim == Aim::Pd {
            self.pd_member(true)
        } else {
            self.store().map(NetworkPlace::Store)
        }
    }

    /// Returns PD's leader, or any member. `None` = there is no leader now.
    pub(crate) fn pd_member(&mut self, leader: bool) -> Option<NetworkPlace> {
        match self.pds.count {
            0 | 1 => Some(NetworkPlace::Pd),
            _ if leader => self.pds.leader.map(NetworkPlace::Member),
            count => Some(NetworkPlace::Member(self.random.random_range(1..=count))),
        }
    }
}

impl Injection {
    /// Disturbs, waits, heals.
    pub(crate) async fn disturb(&mut self, how: Disturbing, length_ms: u64) -> Result<(), Ended> {
        self.begin_disturbance(how, length_ms).await?;
        self.hold(length_ms).await
    }

    /// Waits until the target has observed the effect of this fault's disturbance. Returns false if
    /// it has not in time.
    pub(crate) async fn await_effect(&self, within: Duration) -> Result<bool, Ended> {
        let (target, fault) = (&self.shared.target, self.record.fault);
        let seen =
            || async move { (target.has_taken_effect(fault).await == Ok(true)).then_some(()) };
        Ok(self.shared.until(within, seen).await?.is_some())
    }

    /// Begins a disturbance, and returns its victims.
    pub(crate) async fn begin_disturbance(
        &mut self,
        how: Disturbing,
        length_ms: u64,
    ) -> Result<Vec<StoreId>, Ended> {
        let (mut region, mut about, mut disturbance) = self.resolve(how).await?;
        if let Some(aim) = self.aim.clone() {
            let (aimed, scope) = self.take_aim(&aim, None).await?;
            (region, about, disturbance) = (aimed, scope.stores(), scope.moved(&disturbance));
            self.scope = Some(scope);
        }
        self.begin_resolved(&region, about, disturbance, length_ms).await
    }

    /// Begins a disturbance whose region and victims are chosen.
    pub(crate) async fn begin_resolved(
        &mut self,
        region: &Region,
        about: Vec<StoreId>,
        disturbance: Disturbance,
        length_ms: u64,
    ) -> Result<Vec<StoreId>, Ended> {
        let role = |store| {
            if region.leader == Some(store) { StoreRole::Leader } else { StoreRole::Follower }
        };
        let store = |id: &StoreId| StoreSaid { role: Some(role(*id)), ..StoreSaid::id(*id) };
        let mut begun = disturbance
            .beginning()
            .with(field::REGION, region.id)
            .with(field::STORES, self.with_true_roles(region, about.iter().map(store)))
            .with(field::LENGTH_MS, length_ms);
        let (scope, target) = (self.scope.take(), std::sync::Arc::clone(&self.shared.target));
        if let Some(scope) = &scope {
            begun = scope.describe(&begun);
        }
        let moved = scope.iter().flat_map(|it| &it.victims).map(|it| disturbance.at(*it));
        if moved.chain([disturbance.clone()]).any(|it| target.hits_shared_disk(&it)) {
            begun.set(field::SHARED_DISK, true);
        }
        let mut ended = FaultEvent::new(begun.step.clone());
        // Noted first: a disturbance that was half done must be ended too.
        self.shared.note_disturbed(self.record.fault, &disturbance);
        self.disturbance = Some(disturbance.clone());
        self.begin(begun);
        let done = match scope {
            Some(scope) => target.disturb_within(self.record.fault, disturbance, scope).await,
            None => target.disturb(self.record.fault, disturbance).await,
        };
        self.shared.set_impairing(true);
        if let Err(error) = &done {
            ended.set(field::ERROR, error.to_string());
        }
        self.complete(ended);
        done?;
        Ok(about)
    }

    /// Ends this fault's disturbance and notes its observed effect.
    pub(crate) async fn end_disturbance(&mut self) -> Result<(), Ended> {
        let Some(disturbance) = self.disturbance.clone() else { return Ok(()) };
        let begun = FaultEvent::new(disturbance.steps().1);
        let mut ended = begun.clone().with(field::REGIONS, self.record.regions.clone());
        let begun = begun.with(field::FAULT, self.record.fault as u64);
        self.shared.observer.record(What::FaultInvoke(begun));
        let restored = self.shared.target.end_disturbance(self.record.fault).await;
        match &restored {
            Ok(Some(touched)) => {
                ended.set(field::TOUCHED, touched.clone());
                self.record.effects.push(touched.clone());
            }
            Ok(None) => {}
            Err(error) => ended.set(field::ERROR, error.to_string()),
        }
        self.complete(ended);
        restored?;
        self.shared.note_disturbance_ended(self.record.fault);
        self.disturbance = None;
        Ok(())
    }

    /// Chooses the region and the victims, and builds the disturbance for them.
    async fn resolve(
        &mut self,
        Disturbing { aim, build }: Disturbing,
    ) -> Result<(Region, Vec<StoreId>, Disturbance), Ended> {
        let stores: Vec<StoreId> =
            self.shared.target.stores().await?.iter().map(|store| store.id).collect();
        self.find_with_pds(matches!(aim, Aim::Pd), |shared, regions, pds, random| {
            let (region, victims) = match aim {
                Aim::Store(whom) => choose(whom, regions, &shared.down(), random)?,
                Aim::Pd | Aim::Cluster => {
                    (choose(Whom::Leader, regions, &shared.down(), random)?.0, Vec::new())
                }
            };
            let capabilities = shared.target.capabilities();
            let mut site =
                Site { aim, region: &region, victims, stores: &stores, pds, capabilities, random };
            let disturbance = build(&mut site)?;
            let victims = site.victims;
            Some((region, victims, disturbance))
        })
        .await
    }
}
