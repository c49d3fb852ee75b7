//! Waits between calls to a host, and repeats the calls that heal a fault.

use std::time::{Duration, Instant};

/// The time for which a call is repeated. An API server fails requests while etcd elects a leader.
const RETRY_FOR: Duration = Duration::from_secs(20);
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// Repeats a call that does no harm twice, so that a brief error is not a failed healing.
pub fn retried<T>(call: impl Fn() -> Result<T, String>) -> Result<T, String> {
    let mut result = call();
    // The first call may have used up a long timeout.
    let deadline = now() + RETRY_FOR;
    while result.is_err() && now() < deadline {
        sleep(RETRY_AFTER);
        result = call();
    }
    result
}

pub fn now() -> Instant {
    #[cfg(test)]
    if let Some(hosts) = super::simulated::current() {
        return hosts.now();
    }
    Instant::now()
}

pub fn sleep(length: Duration) {
    #[cfg(test)]
    if let Some(hosts) = super::simulated::current() {
        return hosts.sleep(length);
    }
    std::thread::sleep(length);
}
