//! The time limit of `shrink`: which attempts still fit, and when a running one is aborted.

use plan::Plan;
use std::time::{Duration, Instant};

/// The longest time that is set aside to stop an attempt's cluster and to write the result.
const CLEAN_UP_MAX: Duration = Duration::from_secs(15);
/// The time to load, heal and check a cluster, until an attempt has measured it.
const OVERHEAD: Duration = Duration::from_secs(4);
/// The same with the start of the cluster.
const FRESH_OVERHEAD: Duration = Duration::from_secs(10);
/// The usual time of listed episodes. Their plan has the time of the search that found them.
const EPISODE: Duration = Duration::from_secs(5);

/// The end of all attempts.
#[derive(Debug, Clone, Copy)]
pub struct Deadline {
    at: Option<Instant>,
    overhead: Duration,
    fresh_overhead: Duration,
}

impl Deadline {
    /// Returns the deadline of a command that must have ended after this time.
    pub fn within(time: Option<Duration>) -> Self {
        let usable = time.map(|it| it.saturating_sub(CLEAN_UP_MAX.min(it / 5)));
        let at = usable.map(|it| Instant::now() + it);
        Self { at, overhead: OVERHEAD, fresh_overhead: FRESH_OVERHEAD }
    }

    /// Returns the time that is left, if there is a limit.
    pub fn left(self) -> Option<Duration> {
        self.at.map(|at| at.saturating_duration_since(Instant::now()))
    }

    pub(crate) fn has_passed(self) -> bool {
        self.left() == Some(Duration::ZERO)
    }

    /// Returns the time of an attempt beyond its clients' work.
    pub(crate) fn overhead(self, is_fresh: bool) -> Duration {
        if is_fresh { self.fresh_overhead } else { self.overhead }
    }

    /// Returns the time of an attempt that passes. A simulation counts as instant, because aborting
    /// one costs nothing.
    pub(crate) fn cost(self, plan: &Plan, is_fresh: bool) -> Duration {
        if plan.config.target.capabilities().virtual_time {
            return Duration::ZERO;
        }
        let planned = Duration::from_millis(plan.config.time_ms);
        let is_listed = (plan.traits().lists_episodes)(plan);
        self.overhead(is_fresh) + if is_listed { planned.min(EPISODE) } else { planned }
    }

    pub(crate) fn allows(self, cost: Duration) -> bool {
        self.left().is_none_or(|left| left > cost)
    }

    /// Learns the time of an attempt beyond its clients' work. One slow attempt counts by half.
    pub(crate) fn measured(&mut self, overhead: Duration, is_fresh: bool) {
        let own = if is_fresh { &mut self.fresh_overhead } else { &mut self.overhead };
        *own = overhead.min((*own + overhead) / 2);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    #[test]
    fn only_attempts_that_can_finish_are_begun() {
        let plan = Plan::draw(Config { time_ms: 1_000_000, ..Config::default() }).expect("a plan");
        let mut deadline = Deadline::within(Some(Duration::from_hours(1)));
        let fit = |it: Deadline, is_fresh| {
            (1..10).take_while(|count| it.allows(it.cost(&plan, is_fresh) * *count)).count()
        };
        assert_eq!(fit(deadline, true), 3);
        deadline.measured(Duration::from_mins(40), true);
        assert_eq!([fit(deadline, true), fit(deadline, false)], [1, 3]);
        assert!(Deadline::within(None).allows(Duration::MAX));
        assert!(Deadline::within(Some(Duration::ZERO)).has_passed());
    }
}
