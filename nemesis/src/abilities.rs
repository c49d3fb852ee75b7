//! What a nemesis needs of a cluster, with one trait for each ability.
//!
//! A target implements [`Cluster`] and the abilities that it has. Every call is bounded in time by
//! the target. The stores of one call are treated in the same instant, and the response has their
//! order.

use crate::{
    Capabilities, ChurnCounts, Disturbance, Operation, Pds, Pending, Pool, Region, RegionId, Scope,
    SeenProcess, Server, Store, StoreId, TargetError, Verb, gate::Guarded,
};
use futures::future::BoxFuture;

/// A cluster that can be observed.
pub trait Cluster: Send + Sync {
    /// The target's capabilities.
    fn capabilities(&self) -> Capabilities;

    /// The target's stores.
    fn stores(&self) -> Pending<'_, Vec<Store>>;

    /// The regions that hold the workload's keys.
    fn regions(&self) -> Pending<'_, Vec<Region>>;

    /// PD's members.
    fn pds(&self) -> Pending<'_, Pds> {
        Box::pin(async { Ok(Pds { count: 1, leader: Some(1) }) })
    }

    /// The servers that aimed faults can name.
    fn servers(&self) -> Pending<'_, Vec<Server>>;

    /// Resumes every paused store, at once and without a runtime: the last way out.
    fn resume_all_now(&self);

    /// What the [gate](crate::gate) needs, if the tester did not start this cluster.
    fn guarded(&self) -> Option<&dyn Guarded> {
        None
    }

    /// Its [`Pauses`], if it has that ability.
    fn pauses(&self) -> Result<&dyn Pauses, TargetError> {
        Err(TargetError::Unsupported("pause stores"))
    }

    /// Its [`Kills`], if it has that ability.
    fn kills(&self) -> Result<&dyn Kills, TargetError> {
        Err(TargetError::Unsupported("kill stores"))
    }

    /// Its [`Operators`], if it has that ability.
    fn operators(&self) -> Result<&dyn Operators, TargetError> {
        Err(TargetError::Unsupported("ask PD for changes"))
    }

    /// Its [`Disturbances`], if it has that ability.
    fn disturbances(&self) -> Result<&dyn Disturbances, TargetError> {
        Err(TargetError::Unsupported("inject network, disk, clock or PD faults"))
    }

    /// Its [`Maintenance`], if it has that ability.
    fn maintenance(&self) -> Result<&dyn Maintenance, TargetError> {
        Err(TargetError::Unsupported("perform administrative operations"))
    }

    /// Its [`ChangeSteps`], if it has that ability.
    fn change_steps(&self) -> Result<&dyn ChangeSteps, TargetError> {
        Err(TargetError::Unsupported("hold a replica change"))
    }

    /// Its [`Churn`], if it has that ability.
    fn churn(&self) -> Result<&dyn Churn, TargetError> {
        Err(TargetError::Unsupported("run PD's random schedulers"))
    }
}

/// Pauses of stores.
pub trait Pauses: Send + Sync {
    /// Pauses stores (SIGSTOP) and waits until each is seen stopped or gone.
    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Resumes stores (SIGCONT) and waits until each is seen running or gone. A store that runs is
    /// left as it is.
    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;
}

/// Ends and restarts of stores.
pub trait Kills: Send + Sync {
    /// Kills stores (SIGKILL) and waits until each is gone.
    fn kill(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Starts killed stores again, on their old data and address, and waits until each serves. A
    /// store that runs is left as it is.
    fn start(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Ends stores by another action than a kill, such as a power failure. Also returns its effect
    /// in words, if it had one. [`Self::start`] undoes it.
    fn end_by(
        &self,
        action: Verb,
        stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)>;

    fn failure_domain(&self, _fault: usize, _store: StoreId) -> Option<crate::FailureDomain> {
        None
    }
}

/// Requests to PD.
pub trait Operators: Send + Sync {
    /// Asks PD to move a region's leader to a store with a voter of the region. Does not wait for
    /// the move.
    fn transfer_leader(&self, region: RegionId, to: StoreId) -> Pending<'_, ()>;

    /// Asks PD to move a region's replica from one store to another one. Does not wait for the
    /// move.
    fn move_replica(&self, region: RegionId, from: StoreId, to: StoreId) -> Pending<'_, ()>;

    /// Asks PD to split a region in the middle of its keys. Does not wait for the split. A region
    /// with fewer than two keys stays as it is.
    fn split(&self, region: RegionId) -> Pending<'_, ()>;

    /// Asks PD to merge a region into a neighbour. Does not wait for the merge.
    fn merge(&self, source: RegionId, target: RegionId) -> Pending<'_, ()>;

    /// Lets PD forget what it wants of a region now.
    fn cancel_operator(&self, region: RegionId) -> Pending<'_, ()>;

    /// Withdraws a transfer, move, split or merge that did not finish, if that would block later
    /// requests for the region.
    fn withdraw_request(&self, _region: RegionId) -> Pending<'_, ()> {
        Box::pin(async { Ok(()) })
    }

    /// The number of replicas that PD wants of a region.
    fn max_replicas(&self) -> Pending<'_, u32>;

    /// Tells PD the number of replicas that a region shall have. Does not wait for them.
    fn set_max_replicas(&self, replicas: u32) -> Pending<'_, ()>;

    /// Asks the leader of several PDs to let another one lead, and waits for that. Returns the
    /// change in words; `None` = there was none in time.
    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>>;
}

/// Faults of the network, disks, clocks, clients and PD, each known by its index in the schedule.
pub trait Disturbances: Send + Sync {
    /// Returns true if a disturbance throttles a disk that other servers use too.
    fn hits_shared_disk(&self, _what: &Disturbance) -> bool {
        false
    }

    /// The thread pools that its stores have.
    fn pools(&self) -> Vec<Pool> {
        vec![Pool::StoreWriter]
    }

    /// Ends a fault's disturbance. Returns its observed effect in words; `None` = it had none.
    fn end_disturbance(&self, fault: usize) -> Pending<'_, Option<String>>;

    /// Begins a disturbance. With a scope, it affects all servers or links of that.
    fn disturb(&self, fault: usize, what: Disturbance, scope: Option<Scope>) -> Pending<'_, ()>;
}

/// What failpoints and an administrator's operations need besides their disturbances.
pub trait Maintenance: Send + Sync {
    /// Checks that an operation makes sense and is safe now. The error gives the reason if not.
    fn may_operate(&self, operation: Operation, store: Option<StoreId>) -> Pending<'_, ()>;

    /// Asks PD to remove a region's replica from a store. Does not wait for that.
    fn remove_replica(&self, region: RegionId, from: StoreId) -> Pending<'_, ()>;

    /// Returns true once a fault's disturbance has had the effect that the fault waits for.
    fn has_taken_effect(&self, fault: usize) -> Pending<'_, bool>;
}

/// Single steps of a replica change. None waits for its effect.
pub trait ChangeSteps: Send + Sync {
    /// The number of regions whose replicas PD corrects at once.
    fn repair_limit(&self) -> Pending<'_, u64>;

    /// Sets that number. At 0, PD leaves every unfinished change as it is.
    fn limit_repairs(&self, limit: u64) -> Pending<'_, ()>;

    /// Asks PD to add a voter or a learner.
    fn add_replica(&self, region: RegionId, store: StoreId, votes: bool) -> Pending<'_, ()>;

    /// Asks PD to give a region these voters and this learner, by joint consensus.
    fn set_roles(
        &self,
        _region: RegionId,
        _voters: Vec<StoreId>,
        _learner: StoreId,
    ) -> Pending<'_, ()> {
        Box::pin(async { Err(TargetError::Unsupported("use joint consensus")) })
    }
}

/// PD's random schedulers, with splits. Any call may be repeated, or dropped half-way.
pub trait Churn: Send + Sync {
    /// Notes what to restore, and begins to count. It changes nothing.
    fn prepare(&self) -> Pending<'_, ()>;

    /// Makes sure that the schedulers run, and requests a few splits.
    fn advance(&self, seed: u64) -> Pending<'_, ()>;

    /// Keeps the schedulers from making operators. Returns true once all changes have ended.
    fn rest(&self) -> Pending<'_, bool>;

    /// Updates the counts from the members of PD that respond.
    fn count(&self) -> BoxFuture<'_, ChurnCounts>;

    /// Removes the schedulers and restores the settings. It fails unless PD then shows that.
    fn restore(&self) -> Pending<'_, ()>;
}
