//! How a schedule is executed, beyond its faults.

use crate::{Region, StoreId, limits::Limits};
use futures::future::BoxFuture;
use std::sync::Arc;

/// The options of [`run_with`](crate::run_with).
#[derive(Default)]
#[non_exhaustive]
pub struct Options {
    /// A fault that would exceed these takes fewer stores or none, or ends early.
    pub limits: Option<Limits>,
    /// True if leaders and replicas move to the stores that have had the fewest turns as leader.
    pub rotates_leaders: bool,
    /// True if rests are cut by up to half while the schedule is late.
    pub catches_up: bool,
    /// True if overlapping faults hit the same stores, and faults follow each other closely.
    #[doc(hidden)]
    pub provokes_races: bool,
    /// Clients that act in step with pauses.
    pub hooks: Option<Arc<dyn PauseHooks>>,
}

/// Calls around each pause. The fault waits for them, so they must end in bounded time.
pub trait PauseHooks: Send + Sync {
    /// A store that leads a region is about to be paused.
    fn before_leader_pauses(&self) -> BoxFuture<'_, ()>;

    /// The fault at this index of the schedule is about to resume stores. `had_leader` is true if
    /// one of them led a region when the fault began.
    fn before_resume(&self, fault: usize, had_leader: bool) -> BoxFuture<'_, ()>;

    /// Under this fault, any of these stores may believe that it leads the region.
    #[doc(hidden)]
    fn involves(&self, _fault: usize, _region: &Region, _stores: &[StoreId]) {}

    /// The leaders of these regions are about to stop for long enough to be replaced.
    #[doc(hidden)]
    fn before_deposing(&self, _regions: Vec<Region>) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }

    /// The fault is healed.
    #[doc(hidden)]
    fn healed(&self, _fault: usize) {}
}
