//! Another program's [`Target`] as a [`Cluster`] with every ability.

use crate::{
    Capabilities, Disturbance, FailureDomain, NetworkPlace, Operation, Pds, Pending, Region,
    RegionId, Scope, SeenProcess, Server, Store, StoreId, Target, TargetError, Verb, Who,
    abilities::{Cluster, Disturbances, Kills, Maintenance, Operators, Pauses},
    choice::Choice,
    injection::Injection,
    shared_state::Down,
};
use std::sync::Arc;

pub(super) struct Foreign(pub Arc<dyn Target>);

impl Cluster for Foreign {
    fn capabilities(&self) -> Capabilities {
        self.0.capabilities()
    }

    fn stores(&self) -> Pending<'_, Vec<Store>> {
        self.0.stores()
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        self.0.regions()
    }

    fn pds(&self) -> Pending<'_, Pds> {
        self.0.pds()
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        self.0.servers()
    }

    fn resume_all_now(&self) {
        self.0.resume_all_now();
    }

    fn pauses(&self) -> Result<&dyn Pauses, TargetError> {
        Ok(self)
    }

    fn kills(&self) -> Result<&dyn Kills, TargetError> {
        Ok(self)
    }

    fn operators(&self) -> Result<&dyn Operators, TargetError> {
        Ok(self)
    }

    fn disturbances(&self) -> Result<&dyn Disturbances, TargetError> {
        Ok(self)
    }

    fn maintenance(&self) -> Result<&dyn Maintenance, TargetError> {
        Ok(self)
    }
}

impl Pauses for Foreign {
    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.0.pause(stores)
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.0.resume(stores)
    }
}

impl Kills for Foreign {
    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.0.kill(stores)
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.0.start(stores)
    }

    fn failure_domain(&self, fault: usize, store: StoreId) -> Option<FailureDomain> {
        self.0.failure_domain(fault, store)
    }

    fn end_by(
        &self,
        action: Verb,
        stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        match action {
            Verb::DiskError(errors) => self.0.fail_disks(stores, errors),
            Verb::PowerFailure => self.0.cut_power(stores),
            Verb::DeletePod => Box::pin(async { Ok((self.0.delete_pods(stores).await?, None)) }),
            _ => Box::pin(async { Err(TargetError::Unsupported("end stores in this way")) }),
        }
    }
}

impl Operators for Foreign {
    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()> {
        self.0.transfer_leader(region, to)
    }

    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()> {
        self.0.move_replica(region, from, to)
    }

    fn split(&self, region: RegionId) -> Pending<'_, ()> {
        self.0.split(region)
    }

    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()> {
        self.0.merge(source, target)
    }

    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()> {
        self.0.cancel_operator(region)
    }

    fn withdraw_request(&self, region: RegionId) -> Pending<'_, ()> {
        self.0.withdraw_request(region)
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        self.0.max_replicas()
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        self.0.set_max_replicas(replicas)
    }

    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        self.0.transfer_pd_leader()
    }
}

impl Disturbances for Foreign {
    fn hits_shared_disk(&self, what: &Disturbance) -> bool {
        self.0.hits_shared_disk(what)
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        self.0.end_disturbance(fault)
    }

    fn disturb(&self, fault: usize, what: Disturbance, scope: Option<Scope>) -> Pending<'_, ()> {
        match scope {
            Some(scope) => self.0.disturb_within(fault, what, scope),
            None => self.0.disturb(fault, what),
        }
    }
}

impl Maintenance for Foreign {
    fn may_operate(&self, operation: Operation, store: Option<StoreId>) -> Pending<'_, ()> {
        self.0.may_operate(operation, store)
    }

    fn remove_replica(&self, region: RegionId, from: StoreId) -> Pending<'_, ()> {
        self.0.remove_replica(region, from)
    }

    fn has_taken_effect(&self, fault: usize) -> Pending<'_, bool> {
        self.0.has_taken_effect(fault)
    }
}

impl Injection {
    /// Widens the kill of one store to the servers that such a target kills together with it.
    pub(crate) fn widen_to_failure_domain(&mut self, choice: &mut Choice) -> Option<()> {
        (self.fault.is(Verb::Kill, Who::One) && !self.fault.has_aim()).then_some(())?;
        let store = *choice.scope.stores().first()?;
        let domain = self.shared.target.kills().ok()?.failure_domain(self.record.fault, store)?;
        let ((), others) = self.shared.take(Down::Killed, |down| {
            Some(((), domain.stores.iter().copied().filter(|it| !down.contains(it)).collect()))
        })?;
        self.taken.extend(others.iter().map(|store| (*store, Down::Killed)));
        choice.scope.victims.extend(others.into_iter().map(NetworkPlace::Store).chain(domain.pd));
        choice.domain = Some(domain.name);
        Some(())
    }
}
