//! The time limit of `shrink`: which attempts still fit, and when a running one is aborted.

use plan::Plan;
use std::time::{Duration, Instant};

/// The longest time that is set aside to stop an attempt's cluster and to write the result.
const CLEAN_UP_MAX: Duration = Duration::from_secs(15);
/// The time to start, load, heal and check a cluster, until an attempt has measured it.
const OVERHEAD: Duration = Duration::from_secs(10);

/// The end of all attempts.
#[derive(Debug, Clone, Copy)]
pub struct Deadline {
    at: Option<Instant>,
    overhead: Duration,
}

impl Deadline {
    /// Returns the deadline of a command that must have ended after this time.
    pub fn within(time: Option<Duration>) -> Self {
        let usable = time.map(|it| it.saturating_sub(CLEAN_UP_MAX.min(it / 5)));
        Self { at: usable.map(|it| Instant::now() + it), overhead: OVERHEAD }
    }

    /// Returns the time that is left, if there is a limit.
    pub fn left(self) -> Option<Duration> {
        self.at.map(|at| at.saturating_duration_since(Instant::now()))
    }

    pub fn has_passed(self) -> bool {
        self.left() == Some(Duration::ZERO)
    }

    /// Returns the expected time of an attempt. A simulation counts as instant, because aborting
    /// one costs nothing.
    pub fn cost(self, plan: &Plan) -> Duration {
        if plan.config.target.capabilities().virtual_time {
            return Duration::ZERO;
        }
        self.overhead + Duration::from_millis(plan.config.time_ms)
    }

    /// Returns true if there is time for this many attempts, each of which runs these plans.
    pub fn allows<'a>(self, attempts: u32, plans: impl IntoIterator<Item = &'a Plan>) -> bool {
        let cost: Duration = plans.into_iter().map(|it| self.cost(it)).sum();
        self.left().is_none_or(|left| left > cost * attempts)
    }

    /// Learns from an attempt whose clients worked for a part of the time that it took.
    pub fn measured(&mut self, took: Duration, worked: Duration) {
        self.overhead = took.saturating_sub(worked);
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
        assert!(deadline.allows(3, [&plan]) && !deadline.allows(4, [&plan]));
        deadline.measured(Duration::from_mins(20), Duration::from_mins(1));
        assert!(deadline.allows(1, [&plan]) && !deadline.allows(2, [&plan]));
        assert!(Deadline::within(None).allows(1_000, [&plan]));
        assert!(Deadline::within(Some(Duration::ZERO)).has_passed());
    }
}
