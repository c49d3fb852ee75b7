//! What a nemesis needs of a cluster.
//!
//! Every call is bounded in time by the target. The stores of one call are treated in the same
//! instant, and the response has their order. A method that a target does not override fails with
//! [`TargetError::Unsupported`]. A plan has no fault that would call it, because faults are checked
//! against the target's [`Capabilities`](crate::Capabilities) first.

use crate::{
    Disturbance, Operation, Pds, Pending, Pool, Region, RegionId, Scope, SeenProcess, Server,
    Store, StoreId, TargetError, Verb,
    gate::{Gate, Guarded},
};
use futures::future::BoxFuture;
use serde::Serialize;
use std::{fmt, time::Duration};
use text::words::counted;

/// A cluster that can be observed, and that faults act on.
pub trait Cluster: Send + Sync {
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

    /// Returns true if it runs in virtual time.
    fn is_simulated(&self) -> bool {
        false
    }

    /// What the [gate](crate::gate) needs, if the tester did not start this cluster.
    fn guarded(&self) -> Option<&dyn Guarded> {
        None
    }

    /// Pauses stores (SIGSTOP) and waits until each is seen stopped or gone.
    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Resumes stores (SIGCONT) and waits until each is seen running or gone. A store that runs is
    /// left as it is.
    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>>;

    /// Like [`Self::resume`], but their monotonic clocks have missed this much of the pause. Also
    /// returns true if each store was then seen to read such a clock.
    fn resume_vms(
        &self,
        _stores: Vec<StoreId>,
        _missed: Duration,
    ) -> Pending<'_, (Vec<SeenProcess>, bool)> {
        unsupported("stop the clocks of stores")
    }

    /// Resumes every paused store, at once and without a runtime: the last way out.
    fn resume_all_now(&self);

    /// Kills stores (SIGKILL) and waits until each is gone.
    fn kill(&self, _stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        unsupported("kill stores")
    }

    /// Ends stores by another action than a kill, such as a power failure. Also returns its effect
    /// in words, if it had one. [`Self::start`] undoes it.
    fn end_by(
        &self,
        _action: Verb,
        _stores: Vec<StoreId>,
    ) -> Pending<'_, (Vec<SeenProcess>, Option<String>)> {
        unsupported("end stores in this way")
    }

    /// Starts killed stores again, on their old data and address, and waits until each serves. A
    /// store that runs is left as it is.
    fn start(&self, _stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        unsupported("start stores")
    }

    /// Asks PD to move a region's leader to a store with a voter. Does not wait for the move.
    fn transfer_leader(&self, _region: RegionId, _to: StoreId) -> Pending<'_, ()> {
        unsupported("transfer leaders")
    }

    /// Asks PD to move a region's replica to another store. Does not wait for the move.
    fn move_replica(&self, _region: RegionId, _from: StoreId, _to: StoreId) -> Pending<'_, ()> {
        unsupported("move replicas")
    }

    /// Asks PD to remove a region's replica from a store. Does not wait for that.
    fn remove_replica(&self, _region: RegionId, _from: StoreId) -> Pending<'_, ()> {
        unsupported("remove replicas")
    }

    /// Asks PD to split a region in the middle of its keys. Does not wait for the split. A region
    /// with fewer than two keys stays as it is.
    fn split(&self, _region: RegionId) -> Pending<'_, ()> {
        unsupported("split regions")
    }

    /// Asks PD to merge a region into a neighbour. Does not wait for the merge.
    fn merge(&self, _source: RegionId, _target: RegionId) -> Pending<'_, ()> {
        unsupported("merge regions")
    }

    /// Lets PD forget what it wants of a region now.
    fn cancel_operator(&self, _region: RegionId) -> Pending<'_, ()> {
        unsupported("cancel PD operators")
    }

    /// Withdraws a transfer, move, split or merge that did not finish, if that would block later
    /// requests for the region.
    fn withdraw_request(&self, _region: RegionId) -> Pending<'_, ()> {
        Box::pin(async { Ok(()) })
    }

    /// The number of replicas that PD wants of a region.
    fn max_replicas(&self) -> Pending<'_, u32> {
        unsupported("read the number of replicas")
    }

    /// Tells PD the number of replicas that a region shall have. Does not wait for them.
    fn set_max_replicas(&self, _replicas: u32) -> Pending<'_, ()> {
        unsupported("change the number of replicas")
    }

    /// Asks the leader of several PDs to let another one lead, and waits for that. Returns the
    /// change in words; `None` = there was none in time.
    fn transfer_pd_leader(&self) -> Pending<'_, Option<String>> {
        unsupported("transfer PD's leadership")
    }

    /// Begins the disturbance of the fault at this index of the schedule. With a scope, it affects
    /// all servers or links of that.
    fn disturb(&self, _fault: usize, _what: Disturbance, _scope: Option<Scope>) -> Pending<'_, ()> {
        unsupported("inject network, disk, clock or PD faults")
    }

    /// Returns true once a fault's disturbance has had the effect that the fault waits for.
    fn has_taken_effect(&self, _fault: usize) -> Pending<'_, bool> {
        unsupported("observe failpoints")
    }

    /// Ends a fault's disturbance. Returns its observed effect in words; `None` = it had none.
    fn end_disturbance(&self, _fault: usize) -> Pending<'_, Option<String>> {
        Box::pin(async { Ok(None) })
    }

    /// Returns true if a disturbance throttles a disk that other servers use too.
    fn hits_shared_disk(&self, _what: &Disturbance) -> bool {
        false
    }

    /// The thread pools that its stores have.
    fn pools(&self) -> Vec<Pool> {
        vec![Pool::StoreWriter]
    }

    /// Checks that an operation makes sense and is safe now. The error gives the reason if not.
    fn may_operate(&self, _operation: Operation, _store: Option<StoreId>) -> Pending<'_, ()> {
        unsupported("perform administrative operations")
    }

    /// Its [`ChangeSteps`], which only a cluster that the tester started has.
    fn change_steps(&self) -> Result<&dyn ChangeSteps, TargetError> {
        Err(TargetError::Unsupported("hold a replica change"))
    }

    /// Its [`Churn`], which only real TiKV that the tester started has.
    fn churn(&self) -> Result<&dyn Churn, TargetError> {
        Err(TargetError::Unsupported("run PD's random schedulers"))
    }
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

fn unsupported<'a, T>(action: &'static str) -> Pending<'a, T> {
    Box::pin(async move { Err(TargetError::Unsupported(action)) })
}

/// The changes that have finished. Each is a lower bound.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct ChurnCounts {
    /// Replicas that moved to another store.
    pub replica_moves: u64,
    /// Regions that were merged.
    pub merges: u64,
    /// Regions that were split.
    pub splits: u64,
    /// Leaders that moved.
    pub leader_transfers: u64,
}

impl fmt::Display for ChurnCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let all = [
            (self.replica_moves, "replica move"),
            (self.merges, "merge"),
            (self.splits, "split"),
            (self.leader_transfers, "leader transfer"),
        ];
        let all = all.map(|(n, noun)| counted(n, noun));
        f.write_str(&all.join(", "))
    }
}

impl<'a> Gate<'a> {
    /// Returns a cluster's gate.
    pub fn of(cluster: &'a dyn Cluster) -> Self {
        Self(cluster.guarded())
    }
}
