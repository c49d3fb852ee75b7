//! Waits between calls to a host, and repeats the calls that heal a fault.

use std::time::{Duration, Instant};

/// The time for which a call is repeated.
const RETRY_FOR: Duration = Duration::from_secs(20);
/// In a pod every call passes the API server, which takes longer to restart.
const RETRY_IN_POD_FOR: Duration = Duration::from_mins(1);
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// Repeats a call that does no harm twice, so that a brief error is not a failed healing.
pub fn retried<T>(call: impl Fn() -> Result<T, String>) -> Result<T, String> {
    retried_for(if super::is_in_pod() { RETRY_IN_POD_FOR } else { RETRY_FOR }, call)
}

pub fn retried_for<T>(time: Duration, call: impl Fn() -> Result<T, String>) -> Result<T, String> {
    let mut result = call();
    // The first call may have used up a long timeout.
    let deadline = now() + time;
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
