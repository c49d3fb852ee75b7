//! Tells the bug `tikv-client-scans` from other wrong reads.
//!
//! A key that a scan omits was read as absent, which is also a stale read. The bug is the cause of
//! such findings only if the history is valid without its scans.

use checker::{Collector, Options, Validity};
use histories::{Event, Operation, What};

/// The client that has the bug.
pub(crate) const CLIENT: &str = "tikv-client-stock";

/// Checks a history without its scans.
pub(crate) fn check_rest(events: Vec<Event>, options: &Options) -> Option<Validity> {
    let mut collector = Collector::new();
    for event in events.into_iter().filter(|it| !is_scan(&it.what)) {
        collector.observe(event.borrowed()).ok()?;
    }
    Some(checker::check(&collector.finish(), options).validity)
}

fn is_scan(what: &What) -> bool {
    matches!(what, What::Invoke(Operation::Scan { .. }) | What::Complete(Operation::Scan { .. }, _))
}
