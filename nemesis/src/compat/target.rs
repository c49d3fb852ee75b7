//! The released trait with all abilities in one. Every [`Cluster`] has it.

use crate::{
    Capabilities, DiskErrors, Disturbance, FailureDomain, Operation, Pds, Pending, Region,
    RegionId, Scope, SeenProcess, Server, Store, StoreId, TargetError, Verb, abilities::Cluster,
};

/// A cluster that a nemesis can hurt. Every call is bounded in time by the target.
///
/// A list of stores in a call is treated in the same instant, and the answer has the same order.
pub trait Target: Send + Sync {
    /// The target's capabilities.
    fn capabilities(&self) -> Capabilities;

    /// The target's stores.
    fn stores(&self) -> Pending<'_, Vec<Store>>;

    /// The regions that hold the workload's keys.
    fn regions(&self) -> Pending<'_, Vec<Region>>;

    /// Pauses stores (SIGSTOP) and waits until each is seen stopped or gone.
    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Resumes stores (SIGCONT) and waits until each is seen running or gone. A store that runs is
    /// left as it is.
    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Kills stores (SIGKILL) and waits until each is gone.
    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Ends stores by deleting their pods. [`Self::start`] then waits for the new ones.
    fn delete_pods(&self, _stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async { Err(TargetError::Unsupported("delete pods")) })
    }

    /// The servers that a fault kills together with one store; `None` = only that store.
    fn failure_domain(&self, _fault: usize, _store: StoreId) -> Option<FailureDomain> {
        None
    }

    /// Starts killed stores again, on their old data and address, and waits until each serves. A
    /// store that runs is left as it is.
    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Asks PD to move a region's leader to a store with a voter of the region. Does not wait for
    /// the move.
    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()>;

    /// Asks PD to move a region's replica from one store to another one. Does not wait for the
    /// move.
    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()>;

    /// Asks PD to remove a region's replica from a store. Does not wait for that.
    fn remove_replica(&self, _region: RegionId, _from: StoreId) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("remove replicas")) })
    }

    /// The number of replicas that PD wants of a region.
    fn max_replicas(&self) -> Pending<'_, u32>;

    /// Tells PD the number of replicas that a region shall have. Does not wait for them.
    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()>;

    /// Asks PD to split a region in the middle of its keys. Does not wait for the split. A region
    /// with fewer than two keys stays as it is.
    fn split(&self, _region: RegionId) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("split regions")) })
    }

    /// Asks PD to merge a region into a neighbour. Does not wait for the merge.
    fn merge(&self, _source: RegionId, _target: RegionId) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("merge regions")) })
    }

    /// Lets PD forget what it wants of a region now.
    fn cancel_operator(&self, _region: RegionId) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("cancel PD operators")) })
    }

    /// Withdraws a transfer, move, split or merge that did not finish, if that would block later
    /// requests for the region.
    fn withdraw_request(&self, _region: RegionId) -> Pending<'_, ()> {
        Box::pin(async { Ok(()) })
    }

    /// PD's members.
    fn pds(&self) -> Pending<'_, Pds> {
        Box::pin(async { Ok(Pds { count: 1, leader: Some(1) }) })
    }

    /// Asks the leader of several PDs to let another one lead, and waits for that. Returns the
    /// change in words; `None` = there was none in time.
    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        Box::pin(async { Err(TargetError::Unsupported("transfer PD's leadership")) })
    }

    /// Lets the disks of stores give errors, waits until that has ended the stores, and returns
    /// their observed states, and the errors in words; `None` = there was none. [`Target::start`]
    /// gives them disks that work.
    fn fail_disks(
        &self,
        _stores: Vec<StoreId>,
        _errors: DiskErrors,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async { Err(TargetError::Unsupported("inject disk errors")) })
    }

    /// Kills stores, waits until each is gone, and takes from their disks what was not synced.
    /// Returns what that was, in words; `None` = nothing.
    fn cut_power(&self, _stores: Vec<StoreId>) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async { Err(TargetError::Unsupported("simulate a power failure")) })
    }

    /// Disturbs network, disks, clocks or PD on behalf of a fault.
    fn disturb(&self, _fault: usize, _what: Disturbance) -> Pending<'_, ()> {
        Box::pin(async {
            Err(TargetError::Unsupported("inject network, disk, clock or PD faults"))
        })
    }

    /// The servers that aimed faults can name.
    fn servers(&self) -> Pending<'_, Vec<Server>> {
        Box::pin(async { Err(TargetError::Unsupported("aim faults")) })
    }

    /// Like [`Self::disturb`], for all servers or links of a scope.
    fn disturb_within(&self, _fault: usize, _what: Disturbance, _scope: Scope) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("aim faults")) })
    }

    /// Returns true if a disturbance throttles a disk that other servers use too.
    fn hits_shared_disk(&self, _what: &Disturbance) -> bool {
        false
    }

    /// Checks that an operation makes sense and is safe now. The error gives the reason if not.
    fn may_operate(&self, _operation: Operation, _store: Option<StoreId>) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("perform administrative operations")) })
    }

    /// Returns true once a fault's disturbance has had the effect that the fault waits for.
    fn has_taken_effect(&self, _fault: usize) -> Pending<'_, bool> {
        Box::pin(async { Ok(false) })
    }

    /// Ends a fault's disturbance. Returns its observed effect in words; `None` = it had none.
    fn end_disturbance(&self, _fault: usize) -> Pending<'_, Option<String>> {
        Box::pin(async { Ok(None) })
    }

    /// Resumes every paused store, at once and without a runtime: the last way out.
    fn resume_all_now(&self);
}

impl<T: Cluster> Target for T {
    fn capabilities(&self) -> Capabilities {
        Cluster::capabilities(self)
    }

    fn stores(&self) -> Pending<'_, Vec<Store>> {
        Cluster::stores(self)
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        Cluster::regions(self)
    }

    fn pds(&self) -> Pending<'_, Pds> {
        Cluster::pds(self)
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        Cluster::servers(self)
    }

    fn resume_all_now(&self) {
        Cluster::resume_all_now(self);
    }

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.pauses()?.pause(stores).await })
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.pauses()?.resume(stores).await })
    }

    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.kills()?.kill(stores).await })
    }

    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { self.kills()?.start(stores).await })
    }

    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.transfer_leader(region, to).await })
    }

    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.move_replica(region, from, to).await })
    }

    fn split(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.split(region).await })
    }

    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.merge(source, target).await })
    }

    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.cancel_operator(region).await })
    }

    fn withdraw_request(&self, region: RegionId) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.withdraw_request(region).await })
    }

    fn max_replicas(&self) -> Pending<'_, u32> {
        Box::pin(async move { self.operators()?.max_replicas().await })
    }

    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()> {
        Box::pin(async move { self.operators()?.set_max_replicas(replicas).await })
    }

    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        Box::pin(async move { self.operators()?.transfer_pd_leader().await })
    }

    fn hits_shared_disk(&self, what: &Disturbance) -> bool {
        self.disturbances().is_ok_and(|it| it.hits_shared_disk(what))
    }

    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>> {
        Box::pin(async move { self.disturbances()?.end_disturbance(fault).await })
    }

    fn may_operate(&self, operation: Operation, store: Option<StoreId>) -> Pending<'_, ()> {
        Box::pin(async move { self.maintenance()?.may_operate(operation, store).await })
    }

    fn remove_replica(&self, region: RegionId, from: StoreId) -> Pending<'_, ()> {
        Box::pin(async move { self.maintenance()?.remove_replica(region, from).await })
    }

    fn has_taken_effect(&self, fault: usize) -> Pending<'_, bool> {
        Box::pin(async move { self.maintenance()?.has_taken_effect(fault).await })
    }

    fn delete_pods(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        Box::pin(async move { Ok(self.kills()?.end_by(Verb::DeletePod, stores).await?.0) })
    }

    fn fail_disks(
        &self,
        stores: Vec<StoreId>,
        errors: DiskErrors,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async move { self.kills()?.end_by(Verb::DiskError(errors), stores).await })
    }

    fn cut_power(&self, stores: Vec<StoreId>) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        Box::pin(async move { self.kills()?.end_by(Verb::PowerFailure, stores).await })
    }

    fn disturb(&self, fault: usize, what: Disturbance) -> Pending<'_, ()> {
        Box::pin(async move { self.disturbances()?.disturb(fault, what, None).await })
    }

    fn disturb_within(&self, fault: usize, what: Disturbance, scope: Scope) -> Pending<'_, ()> {
        Box::pin(async move { self.disturbances()?.disturb(fault, what, Some(scope)).await })
    }
}
