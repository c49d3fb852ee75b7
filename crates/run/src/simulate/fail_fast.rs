//! `--fail-fast` in virtual time.
//!
//! The history is checked in the simulation's own thread, at moments that depend only on the
//! history. No timer is set, because it would change the order in which tasks are polled. Up to its
//! early end, the run is therefore the same as without the flag.

use crate::{
    fail_fast::{self, Look},
    recording::Recording,
};
use histories::{Event, RecordedEvent};
use std::{future, sync::mpsc::Receiver, task::Poll};

/// The shortest virtual time between two checks.
const INTERVAL_MIN_NS: u64 = 1_000_000_000;
/// A check costs time for every call that is held. It waits for one new event per this many calls,
/// so that checking stays a small part of the simulation's work.
const HELD_PER_NEW_EVENT: usize = 16;

/// Waits for a violation among the events. Waits forever if there is no receiver.
pub async fn violation(recording: &Recording, events: Option<Receiver<RecordedEvent>>) {
    let Some(events) = events else { return future::pending().await };
    let mut collector = fail_fast::collector();
    let (mut count, mut checked) = (0, 0);
    'checks: loop {
        let due_ns = recording.now_ns() + INTERVAL_MIN_NS;
        // The simulation runs in the same task, so this is polled whenever time passes.
        let is_due = || recording.now_ns() >= due_ns;
        future::poll_fn(|_| if is_due() { Poll::Ready(()) } else { Poll::Pending }).await;
        for RecordedEvent { time_ns, process, what, error, attempts } in events.try_iter() {
            let event = Event { index: count as u64, time_ns, process, what, error, attempts };
            count += 1;
            if collector.push(event).is_err() {
                // The final check reports a malformed history.
                break 'checks;
            }
        }
        if (count - checked) * HELD_PER_NEW_EVENT <= collector.held() + collector.held_steps() {
            continue;
        }
        checked = count;
        match fail_fast::look_at(&collector) {
            Look::Nothing => {}
            Look::Violation(_) => return,
            Look::GivenUp => break,
        }
    }
    drop((events, collector));
    future::pending::<()>().await;
}
