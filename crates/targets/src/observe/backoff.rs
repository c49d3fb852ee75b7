//! Spaces out requests to a server that fails or is slow. Pure.

use std::time::{Duration, Instant};

const DELAY_MIN: Duration = Duration::from_secs(2);
const DELAY_MAX: Duration = Duration::from_mins(1);

/// The time of the next request to one server.
#[derive(Debug, Default)]
pub struct Backoff {
    next: Option<Instant>,
    delay: Duration,
}

impl Backoff {
    /// Returns true if the server may be asked.
    pub fn is_due(&self, now: Instant) -> bool {
        self.next.is_none_or(|next| now >= next)
    }

    /// Schedules the next request: after `interval`, and later after each failure in a row.
    pub fn record(&mut self, succeeded: bool, now: Instant, interval: Duration) {
        self.delay =
            if succeeded { Duration::ZERO } else { (self.delay * 2).clamp(DELAY_MIN, DELAY_MAX) };
        self.next = Some(now + interval + self.delay);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_delay_doubles_up_to_a_limit_and_a_success_resets_it() {
        let (mut backoff, now) = (Backoff::default(), Instant::now());
        for seconds in [2, 4, 8, 16, 32, 60, 60] {
            backoff.record(false, now, Duration::ZERO);
            assert!(!backoff.is_due(now + Duration::from_secs(seconds - 1)));
            assert!(backoff.is_due(now + Duration::from_secs(seconds)));
        }
        backoff.record(true, now, Duration::ZERO);
        assert!(backoff.is_due(now));
    }
}
