//! Rejects a trace that is malformed, or too large to check and print.
//!
//! Some checks are quadratic. An episode that exceeds these limits counts as incomplete and gives
//! no finding, so only an edited file has such a trace.

use crate::trace::{Event, Records, Trace};

const EVENTS_MAX: usize = 4_000;
/// The keys, errors, reads, locks and records of all events together.
const ENTRIES_MAX: usize = 20_000;
/// The testbed numbers clients with a byte.
const CLIENTS_MAX: usize = 256;
const NAME_BYTES_MAX: usize = 32;

/// The error says what is wrong with the trace.
pub(crate) fn check(trace: &Trace) -> Result<(), String> {
    let longest_name = trace.clients.iter().map(|it| it.name.len()).max().unwrap_or_default();
    for (count, max, what) in [
        (trace.events.len(), EVENTS_MAX, "events"),
        (trace.clients.len(), CLIENTS_MAX, "clients"),
        (longest_name, NAME_BYTES_MAX, "bytes in a client's name"),
        (entries(trace), ENTRIES_MAX, "keys, records and errors"),
    ] {
        if count > max {
            return Err(format!("its trace has {count} {what}, and the limit is {max}"));
        }
    }
    let is_client = |index: &usize| *index < trace.clients.len();
    let is_valid = |event: &Event| match event {
        Event::Call(call) => is_client(&call.client),
        Event::Ended(client) | Event::PdRefused(client, _) => is_client(client),
        Event::Returned(call) => matches!(trace.events.get(*call), Some(Event::Call(_))),
        _ => true,
    };
    if trace.events.iter().all(is_valid) && trace.anomalous_clients.iter().all(is_client) {
        Ok(())
    } else {
        Err("its trace refers to a client or event that it lacks".into())
    }
}

fn entries(trace: &Trace) -> usize {
    let size = |records: &Records| records.values().map(|it| 1 + it.len()).sum::<usize>();
    let of_event = |event: &Event| match event {
        Event::Call(call) => {
            let response =
                call.response.iter().map(|it| it.errors.len() + it.reads.len() + it.locks.len());
            call.request.keys.len() + call.request.transactions.len() + response.sum::<usize>()
        }
        Event::SafeTs(keys, then) | Event::Untracked(keys, then) => keys.len() + size(then),
        Event::RangeDeleted(it) => it.keys.len() + size(&it.after),
        Event::Collected(before, after) => size(before) + size(after),
        _ => 0,
    };
    trace.events.iter().map(of_event).sum::<usize>()
        + trace.clients.iter().map(|it| it.writes.len()).sum::<usize>()
        + trace.feed.iter().map(|it| 1 + it.keys.len()).sum::<usize>()
        + size(&trace.records)
        + size(&trace.left_by_gc)
        + trace.tracked.len()
        + trace.anomalous_keys.len()
}
