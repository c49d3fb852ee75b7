//! Times one client's requests from when they were due.
//!
//! A client sends one request at a time, so a stall would otherwise show as one slow request. A
//! request that fails stays due until the client's next success.

use crate::recording::Recording;
use std::time::Duration;

pub(crate) struct Stopwatch<'a> {
    recording: &'a Recording,
    /// The interval of `--rate`.
    every_ns: Option<u64>,
    /// When the oldest request without a success was due.
    due_ns: Option<u64>,
    began_ns: u64,
    successes: u64,
}

impl<'a> Stopwatch<'a> {
    pub(crate) fn new(recording: &'a Recording, every: Option<Duration>) -> Self {
        let every_ns = every.map(|it| it.as_nanos() as u64);
        Self { recording, every_ns, due_ns: None, began_ns: recording.now_ns(), successes: 0 }
    }

    /// A request is about to be sent, this long after its turn.
    pub(crate) fn send(&mut self, late: Duration) {
        // Earlier turns were counted with the request that blocked them.
        let late_ns = late.as_nanos() as u64 % self.every_ns.unwrap_or(1).max(1);
        self.due_ns.get_or_insert(self.recording.now_ns().saturating_sub(late_ns));
    }

    /// Counts the wait so far: after a success, or when the client stops.
    pub(crate) fn stop(&mut self, is_success: bool) {
        let (Some(due_ns), now_ns) = (self.due_ns.take(), self.recording.now_ns()) else { return };
        // Without a rate, requests are due at the client's mean pace.
        let mean_ns = due_ns.saturating_sub(self.began_ns).checked_div(self.successes);
        self.successes += 1;
        if let Some(sample) = &mut *self.recording.service() {
            sample.waited((due_ns, now_ns), self.every_ns.or(mean_ns).unwrap_or(u64::MAX));
            if is_success {
                sample.succeeded(now_ns);
            }
        }
    }
}
