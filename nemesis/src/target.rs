//! The trait [`Target`]: the operations that a nemesis needs of the cluster it hurts.
//!
//! A target names its stores and the workload's regions, and carries out requests on them. It
//! states its limits in advance ([`Target::capabilities`]), so that a plan can refuse a fault.
//! Stores are named by id everywhere. The answer to a fault is the *observed* state of the process,
//! not the fact that a signal was sent.

#![expect(clippy::disallowed_types, reason = "the time of a signal to a real process")]

use crate::{
    action::DiskErrors,
    disturbance::{Disturbance, NetworkPlace},
    families::Operation,
    fault::{Scope, Server},
    process::ProcessState,
};
use serde::Serialize;
use std::{pin::Pin, sync::Arc, time::Instant};
use thiserror::Error;

/// A store's id, given by PD.
pub type StoreId = u64;

/// A region's id.
pub type RegionId = u64;

/// A future of an answer.
pub type Pending<'a, T> = Pin<Box<dyn Future<Output = Result<T, TargetError>> + Send + 'a>>;

/// A store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Store {
    /// The store's id.
    pub id: StoreId,
    /// The store's address, `host:port`.
    pub address: String,
    /// The PID of the store's process, if that runs on this machine and is alive.
    pub pid: Option<u32>,
}

/// One of the workload's regions, as PD knows it now.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Region {
    /// The region's id.
    pub id: RegionId,
    /// The region's first key.
    #[serde(skip)]
    pub start_key: Vec<u8>,
    /// The key after the region's last one; empty = none.
    #[serde(skip)]
    pub end_key: Vec<u8>,
    /// The version of its epoch: it grows with every change of the bounds.
    #[serde(skip)]
    pub version: u64,
    /// The store of its leader; `None` = PD knows of none.
    pub leader: Option<StoreId>,
    /// The stores of its voters, the leader's among them.
    pub voters: Vec<StoreId>,
    /// The stores of its learners.
    pub learners: Vec<StoreId>,
}

/// The members of PD.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pds {
    /// The number of members.
    pub count: u32,
    /// The leader, counted from 1; `None` = nobody leads now.
    pub leader: Option<u32>,
}

/// Servers that fail together: those of a host, or of a zone.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct FailureDomain {
    /// The domain in words: `host 10.0.1.5`.
    pub name: String,
    /// Its stores.
    pub stores: Vec<StoreId>,
    /// One of its PD members. When the fault kills that one, the target kills the others too.
    pub pd: Option<NetworkPlace>,
}

impl FailureDomain {
    /// Creates a domain.
    pub fn new(name: String, stores: Vec<StoreId>, pd: Option<NetworkPlace>) -> Self {
        Self { name, stores, pd }
    }
}

/// The clocks of a target's processes that can be bent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum BendableClocks {
    /// None.
    None,
    /// The wall clocks of stores and the rate of their lease clocks, but not PD's clock.
    WallClocksOfStores,
    /// The clocks of all processes, and the rate of each.
    All,
}

/// The capabilities of a target.
#[expect(clippy::struct_excessive_bools, reason = "each is a capability of its own")]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Capabilities {
    /// Pause and resume stores.
    pub pause: bool,
    /// Kill stores and start them again.
    pub kill: bool,
    /// Ask PD to move leaders, and to split and merge regions.
    pub schedule: bool,
    /// Tell PD how many replicas a region shall have.
    pub max_replicas: bool,
    /// Pause and resume PD, kill it and start it again.
    pub pd: bool,
    /// Cut, delay and throttle connections between processes.
    pub network: bool,
    /// The clocks that can be bent.
    pub clocks: BendableClocks,
    /// Slow disks down, hang, fill and fail them, and take from them what was not synced.
    pub disks: bool,
    /// Leave stores little of the processor.
    pub processor: bool,
    /// Freeze stores, and keep them short of memory.
    pub groups: bool,
    /// True for a simulation.
    pub simulated: bool,
}

/// The observed state of a store's process after an action on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct SeenProcess {
    /// The store.
    pub store: StoreId,
    /// The PID of the store's process, if it has one.
    pub pid: Option<u32>,
    /// The state of the process.
    pub state: ProcessState,
    /// The time of the signal that led to this state, if it was noted.
    #[serde(skip)]
    pub signalled: Option<Instant>,
}

/// The reason that a target did not carry out a request.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum TargetError {
    /// This kind of target cannot do it at all.
    #[error("this target cannot {0}")]
    Unsupported(&'static str),
    /// The target has no such store.
    #[error("there is no store-{0}")]
    NoSuchStore(StoreId),
    /// The target tried, and failed.
    #[error("{0}")]
    Failed(String),
}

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

/// Resumes everything at the end of its scope, unless it was disarmed.
pub(crate) struct ResumeOnDrop {
    target: Arc<dyn Target>,
    armed: bool,
}

impl ResumeOnDrop {
    pub(crate) fn new(target: Arc<dyn Target>) -> Self {
        Self { target, armed: true }
    }

    /// Disarms the guard after everything was healed in order.
    pub(crate) fn disarm(mut self) {
        self.armed = false;
    }
}

impl Drop for ResumeOnDrop {
    fn drop(&mut self) {
        if self.armed {
            self.target.resume_all_now();
        }
    }
}
