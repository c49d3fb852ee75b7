//! How a schedule is executed, beyond its faults.

use crate::{Membership, Region, RegionId, StoreId, TargetError, gate::limits::Limits};
use futures::future::BoxFuture;
use std::{sync::Arc, time::Duration};

/// The options of [`run_with`](crate::run_with).
#[derive(Default)]
pub struct Options {
    /// The names that the user gave, which decide those of stalls in the history.
    pub requested: Vec<String>,
    /// A fault that would exceed these takes fewer stores or none, or ends early.
    pub limits: Option<Limits>,
    /// True if leaders and replicas move to the stores that have had the fewest turns as leader.
    pub rotates_leaders: bool,
    /// True if rests are cut by up to half while the schedule is late.
    pub catches_up: bool,
    /// True if overlapping faults hit the same stores, and faults follow each other closely.
    pub provokes_races: bool,
    /// A shorter limit than usual on the wait for service between two faults.
    pub served_within: Option<Duration>,
    /// Clients that act in step with pauses.
    pub hooks: Option<Arc<dyn PauseHooks>>,
    /// What faults need that wait for a region.
    pub regions: Option<Arc<dyn RegionWatch>>,
}

impl Options {
    pub(crate) fn region_watch(&self) -> Result<&dyn RegionWatch, TargetError> {
        self.regions.as_deref().ok_or(TargetError::Unsupported("probe its regions"))
    }
}

/// PD's view of a region.
#[derive(Debug, Clone)]
pub struct RegionReport {
    /// Its replicas.
    pub members: Membership,
    /// True if a replica has not caught up.
    pub has_lagging_replica: bool,
}

/// Looks at the workload's regions as a client does. Each call ends within seconds.
pub trait RegionWatch: Send + Sync {
    /// Asks PD about a region.
    fn report(&self, region: RegionId) -> BoxFuture<'_, Option<RegionReport>>;

    /// Sends a write that changes no value, and returns the store that acknowledged it.
    fn serving_store(&self, region: RegionId) -> BoxFuture<'_, Option<StoreId>>;

    /// The time after which a region that does not serve has exceeded its bound.
    fn patience_ms(&self) -> u64;
}

/// Calls around each pause. The fault waits for them, so they must end in bounded time.
pub trait PauseHooks: Send + Sync {
    /// A store that leads a region is about to be paused.
    fn before_leader_pauses(&self) -> BoxFuture<'_, ()>;

    /// The fault at this index of the schedule is about to resume stores. `had_leader` is true if
    /// one of them led a region when the fault began.
    fn before_resume(&self, fault: usize, had_leader: bool) -> BoxFuture<'_, ()>;

    /// Under this fault, any of these stores may believe that it leads the region.
    fn involves(&self, _fault: usize, _region: &Region, _stores: &[StoreId]) {}

    /// The leaders of these regions are about to stop for long enough to be replaced.
    fn before_deposing(&self, _regions: Vec<Region>) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }

    /// The fault is healed.
    fn healed(&self, _fault: usize) {}
}
