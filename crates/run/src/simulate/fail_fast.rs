//! `--fail-fast` in virtual time.
//!
//! The history is checked in the simulation's own thread, at moments that depend only on the
//! history. No timer is set, because it would change the order in which tasks are polled. Up to its
//! early end, the run is therefore the same as without the flag.

use crate::recording::{Recording, fail_fast::SoFar};
use checker::Validity;
use findings::Finding;
use histories::{Event, RecordedEvent};
use judge::pipeline::prefix::Prefix;
use std::{future, sync::mpsc::Receiver, task::Poll};

/// The shortest virtual time between two checks.
const INTERVAL_MIN_NS: u64 = 1_000_000_000;
/// A check costs time for every call that is held. It waits for one new event per this many calls,
/// so that checking stays a small part of the simulation's work.
const HELD_PER_NEW_EVENT: usize = 16;
/// The other checks cost time for the whole history. They wait until it has grown by one part in
/// this many.
const GROWTH: u64 = 8;

/// The checks, and every event of the run.
pub type Looking = (Prefix, Receiver<RecordedEvent>);

/// Waits for a failure among the events. Waits forever if there is no receiver.
pub async fn failure(recording: &Recording, looking: Option<Looking>) -> Finding {
    let Some((checks, events)) = looking else { return future::pending().await };
    recording.previews.enable();
    let mut so_far = SoFar::new(checks);
    let (mut count, mut checked, mut others_due_ns) = (0, 0, 0);
    loop {
        let due_ns = recording.now_ns() + INTERVAL_MIN_NS;
        // The simulation runs in the same task, so this is polled whenever time passes.
        let is_due = || recording.now_ns() >= due_ns;
        future::poll_fn(|_| if is_due() { Poll::Ready(()) } else { Poll::Pending }).await;
        for RecordedEvent { time_ns, process, what, error, attempts } in events.try_iter() {
            let event = Event { index: count as u64, time_ns, process, what, error, attempts };
            count += 1;
            so_far.push(event);
        }
        if (count - checked) * HELD_PER_NEW_EVENT <= so_far.held() {
            continue;
        }
        checked = count;
        let (verdict, now_ns) = (so_far.check_operations(), recording.now_ns());
        if verdict.validity == Validity::Invalid || now_ns >= others_due_ns {
            others_due_ns = now_ns + now_ns / GROWTH;
            if let Some(found) = so_far.checks.failure(verdict, recording.previews.all(), now_ns) {
                return found;
            }
        }
    }
}
