//! Measures the part of the time in which the cluster served its clients.
//!
//! In: invocations and completions, in the order of recording. Out: [`Served`]. The time is that of
//! the workload, or from the first request to the last response if the history does not mark it. An
//! outage lasts from the first request after a success to the next success of any client, if that
//! is longer than [`OUTAGE_NS`]. So the figure depends neither on the rate nor on how requests fail.

use serde::{Deserialize, Serialize};

/// The cluster does not serve in a gap without a success that is longer than this.
pub(crate) const OUTAGE_NS: u64 = 1_000_000_000;

/// The times in which clients asked, and were served.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Served {
    /// Milliseconds in which the clients worked.
    #[serde(rename = "asked-ms")]
    pub demanded_ms: u64,
    /// Milliseconds of these in which the cluster served.
    pub served_ms: u64,
}

impl Served {
    /// The part of the time in which the cluster served, in percent.
    pub fn percent(self) -> u64 {
        (self.served_ms * 100).checked_div(self.demanded_ms).unwrap_or(100)
    }

    /// The sums of two measurements.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self {
            demanded_ms: self.demanded_ms + other.demanded_ms,
            served_ms: self.served_ms + other.served_ms,
        }
    }
}

/// Measures the service.
#[derive(Debug, Clone, Copy, Default)]
pub struct ServiceGaps {
    /// The time so far.
    begin_ns: Option<u64>,
    end_ns: u64,
    is_stopped: bool,
    /// The first request since the last success.
    unserved_since_ns: Option<u64>,
    outage_ns: u64,
}

impl ServiceGaps {
    /// A measurement from this time on.
    pub fn beginning(at_ns: u64) -> Self {
        Self { begin_ns: Some(at_ns), end_ns: at_ns, ..Self::default() }
    }

    /// Ends the measurement.
    pub fn stop(&mut self, at_ns: u64) {
        self.advance(at_ns);
        self.is_stopped = true;
    }

    /// Notes that a client asks.
    pub fn requested(&mut self, at_ns: u64) {
        self.advance(at_ns);
        self.begin_ns.get_or_insert(self.end_ns);
        self.unserved_since_ns.get_or_insert(self.end_ns);
    }

    /// Notes that a client is answered.
    pub fn answered(&mut self, at_ns: u64, is_success: bool) {
        self.advance(at_ns);
        if is_success {
            self.end_outage();
        }
    }

    /// The measurement; none if it covers no time.
    pub fn served(mut self) -> Option<Served> {
        self.end_outage();
        let length_ns = self.end_ns - self.begin_ns?;
        (length_ns > 0).then(|| Served {
            demanded_ms: length_ns / 1_000_000,
            served_ms: (length_ns - self.outage_ns) / 1_000_000,
        })
    }

    /// Events may be recorded a little out of order.
    fn advance(&mut self, at_ns: u64) {
        if !self.is_stopped {
            self.end_ns = self.end_ns.max(at_ns);
        }
    }

    fn end_outage(&mut self) {
        let waited_ns = self.unserved_since_ns.take().map(|since_ns| self.end_ns - since_ns);
        self.outage_ns += waited_ns.filter(|it| *it > OUTAGE_NS).unwrap_or(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const S: u64 = 1_000_000_000;

    /// The share of 100 s, given each request's start, end and success.
    fn percent(requests: impl IntoIterator<Item = (u64, u64, bool)>) -> u64 {
        let mut service = ServiceGaps::beginning(0);
        for (from_s, to_s, is_success) in requests {
            service.requested(from_s * S);
            service.answered(to_s * S, is_success);
        }
        service.stop(100 * S);
        service.requested(200 * S);
        service.answered(300 * S, true);
        service.served().expect("time has passed").percent()
    }

    #[test]
    fn what_nobody_asked_for_is_no_outage() {
        assert_eq!(ServiceGaps::default().served(), None);
        assert_eq!(percent([(0, 0, true), (50, 51, true)]), 100);
    }

    #[test]
    fn an_outage_has_its_length_whether_requests_hang_or_fail_at_once() {
        assert_eq!(percent([(0, 0, true), (10, 40, true)]), 70);
        assert_eq!(percent((0..100).map(|at| (at, at, !(10..40).contains(&at)))), 70);
        assert_eq!(percent([(0, 0, true), (70, 71, false)]), 70);
    }
}
