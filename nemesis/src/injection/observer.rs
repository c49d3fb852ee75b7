//! What a nemesis reports to its run, and asks of it.

use histories::What;
use std::time::Duration;

/// The run that a nemesis is part of.
pub trait Observer: Send + Sync {
    /// Notes an event of the nemesis now and returns its time: nanoseconds since the run's start.
    ///
    /// Every event is a pair of beginning and completion. `f` is `pause`, `resume`, `kill`,
    /// `start`, `transfer-leader`, `move-replica`, `split`, `max-replicas`, `disk-error`, or one of
    /// [`Disturbance::steps`](crate::Disturbance::steps); `value` names the `fault` (its place in
    /// the plan).
    ///
    /// Beginnings name the victims (`stores` by `id`, `address`, `pid` and `role`, or `region`,
    /// `from`, `to`) and the length (`length_ms`). The first one also names the region's leader at
    /// that time and the stores that could lead it (`leader`, `voters`).
    ///
    /// Completions say what was seen. `stores` have the `state` of their processes and the time of
    /// the signal that led to it (`signalled_ns`; the completion's own time is that of the
    /// confirmation). `regions` have their leaders and numbers of voters before and after.
    /// `touched` is the effect of a disturbance; `error` is a failure. A `transfer-leader` that
    /// only prepares a fault names it as `for`. A `leader-moved` (`fault`, `region`, `regions`) may
    /// be recorded in between when a leader is seen to have moved.
    fn record(&self, what: What) -> u64;

    /// The number of clients' writes acknowledged so far. It never falls.
    fn acknowledged_writes(&self) -> u64;

    /// The number of clients' operations that have succeeded so far. It never falls. `None` = not
    /// counted, and nobody waits for it.
    fn successes(&self) -> Option<u64> {
        None
    }

    /// The number of clients' writes that have been open for at least this long.
    fn waiting_writes(&self, for_at_least: Duration) -> u64;

    /// Notes the names of the faults in force from now on; for progress lines.
    fn in_force(&self, names: &[&'static str]) {
        let _ = names;
    }
}
