//! Disturbances of network, disks, clocks, clients and PD, from their beginning to their healing.
//!
//! In: a fault and its chosen victims. Out: one disturbance of the target, and its
//! observed effect. A partition that no message met, or a slow disk that nobody wrote to, had none.
//! [`Injection`] ends the disturbances that are left when it ends.

use crate::{
    Disturbance, Region, Scope, StoreId, Verb,
    gate::{Gate, Step},
    injection::{Ended, Injection, record::StoreRole},
};
use histories::{
    FaultEvent, What,
    fault::field::{self, StoreSaid},
};
use rand::{RngExt, seq::IndexedRandom};
use std::time::Duration;

impl Injection {
    /// Waits until the target has observed the effect of this fault's disturbance. Returns false if
    /// it has not in time.
    pub(crate) async fn await_effect(&self, within: Duration) -> Result<bool, Ended> {
        let target = &self.shared.target;
        let fault = self.record.fault;
        let seen =
            || async move { (target.has_taken_effect(fault).await == Ok(true)).then_some(()) };
        Ok(self.shared.until(within, seen).await?.is_some())
    }

    /// Begins a disturbance, and returns its victims.
    pub(crate) async fn begin_disturbance(
        &mut self,

        length_ms: u64,
    ) -> Result<Vec<StoreId>, Ended> {
        let choice = self.choose(None).await?;
        let mut seed = 0;
        if let Verb::Stall(pool) = self.fault.action {
            let all = self.shared.target.pools();
            let foreground: Vec<_> = all.iter().copied().filter(|it| !it.is_background()).collect();
            let drawn = foreground.choose(&mut self.random).copied();
            // The embedded store's only pool stands for all. Elsewhere, a missing pool is an error.
            let named = pool.filter(|_| all.len() > 1);
            let pool = named.map(|it| it.among(&all).unwrap_or(it)).or(drawn);
            self.fault.action = Verb::Stall(pool);
            seed = self.random.random();
        }
        let mut action = self.fault.action;
        if matches!(action, Verb::DiskFull { .. }) && self.shared.target.is_simulated() {
            action = Verb::DiskFull { almost: false };
        }
        let what = Disturbance::of(action, &choice.scope, &choice.cuts, seed);
        let what = what.ok_or_else(|| Ended::Error("its action cannot have this victim".into()))?;
        let stores = choice.scope.stores();
        self.before_stopping(&stores).await;
        self.begin_resolved(&choice.region, &stores, (what, Some(choice.scope)), length_ms).await?;
        Ok(stores)
    }

    /// Begins a disturbance whose region and victims are chosen.
    pub(crate) async fn begin_resolved(
        &mut self,
        region: &Region,
        about: &[StoreId],
        (disturbance, scope): (Disturbance, Option<Scope>),
        length_ms: u64,
    ) -> Result<(), Ended> {
        let role = |store| {
            if region.leader == Some(store) { StoreRole::Leader } else { StoreRole::Follower }
        };
        let store = |id: &StoreId| StoreSaid { role: Some(role(*id)), ..StoreSaid::id(*id) };
        let mut begun = disturbance
            .beginning()
            .with(field::REGION, region.id)
            .with(field::STORES, self.with_true_roles(region, about.iter().map(store)))
            .with(field::LENGTH_MS, length_ms);
        let target = std::sync::Arc::clone(&self.shared.target);
        let scope = scope.filter(|it| self.fault.has_aim() && !it.victims.is_empty());
        if let Some(scope) = &scope {
            begun = scope.describe(&begun);
        }
        let moved = scope.iter().flat_map(|it| &it.victims).map(|it| disturbance.at(*it));
        let mut each = vec![disturbance.clone()];
        each.extend(moved.filter(|it| *it != disturbance));
        if each.iter().any(|it| target.hits_shared_disk(it)) {
            begun.set(field::SHARED_DISK, true);
        }
        let mut ended = FaultEvent::new(begun.step.clone());
        let step = Step::disturbing(self.record.fault, &disturbance, scope.as_ref());
        self.admit(step.clone()).await?;
        // Noted first: a disturbance that was half done must be ended too.
        self.shared.note_disturbed(self.record.fault, each);
        self.disturbance = Some((disturbance.clone(), step.victims));
        self.begin(self.with_pool(begun));
        let done = target.disturb(self.record.fault, disturbance, scope).await;
        self.shared.set_impairing(true);
        if let Err(error) = &done {
            ended.set(field::ERROR, error.to_string());
        }
        self.complete(ended);
        Ok(done?)
    }

    /// A history has a stall as CPU pressure whose steps name a pool.
    fn with_pool(&self, step: FaultEvent) -> FaultEvent {
        let Verb::Stall(Some(pool)) = self.fault.action else { return step };
        let mut value = step.value().clone();
        value["pool"] = pool.name().into();
        FaultEvent::read(step.step.name(), value)
    }

    /// Ends this fault's disturbance and notes its observed effect.
    pub(crate) async fn end_disturbance(&mut self) -> Result<(), Ended> {
        let Some((disturbance, victims)) = self.disturbance.clone() else { return Ok(()) };
        let begun = FaultEvent::new(disturbance.steps().1);
        let mut ended = begun.clone().with(field::REGIONS, self.record.regions.clone());
        let begun = self.with_pool(begun).with(field::FAULT, self.record.fault as u64);
        self.shared.observer.record(What::FaultInvoke(begun));
        let (target, fault) = (&*self.shared.target, self.record.fault);
        let healing = target.end_disturbance(fault);
        let restored = Gate::of(target).heal(fault, &victims, healing).await;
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
}
