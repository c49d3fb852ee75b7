//! Selects the scans whose reads of a key's absence decide a history.
//!
//! In: the transactions, and the keys that each scan covered. Out: for each scan, the keys that it
//! did not return and that have to be checked. Their number grows with the history, not with the
//! product of its scans and keys.
//!
//! # Why it is right
//!
//! Timestamps, or else real time, confine each snapshot and each known [change](changes) of a key to
//! a span. Every scan whose span meets that of a change is kept. So are the first scan to end after
//! a change, and the last to begin of those that end before it. Any other scan lies between two
//! changes, and sees what those two see unless a transaction of unknown outcome writes the key.
//!
//! If one does, the scans that overlap those two are kept as well, so that each omitted scan comes
//! after the first and before the last. It can find the key only if a value was written and deleted
//! in between, and a key that allows this keeps every scan.
//!
//! A read at the maximum timestamp is ordered in real time with the scans of its key. It gets its
//! neighbours in the same way. A scan also keeps every key on which its transaction has another step.

mod changes;

use std::iter::successors;
use std::ops::Range;

use crate::call::{ABSENT, Call, NEVER, NOTHING};
use crate::presence::Span;
use crate::range::runs_without;
use crate::range_calls::Covering;
use crate::transactions::recorded::{Fate, Recorded, What};
use changes::{Changes, Timing};

/// A scan of a committed transaction.
struct Gaps {
    scan: u32,
    txn: usize,
    /// The places that it covered, without those that it returned or that its transaction names.
    runs: Vec<Range<usize>>,
}

/// Returns the places of the selected keys for each scan, or `None` if neither timestamps nor real
/// time order them. `places` has the place of each key in the order of all, and `covered` those of
/// each scan.
pub(crate) fn decisive(
    recorded: &Recorded,
    places: &[u32],
    covered: &[Range<usize>],
    real_time: bool,
) -> Option<Vec<Vec<u32>>> {
    let timing = match (recorded.lacks_timestamps(), real_time) {
        (false, _) => Timing::Timestamps,
        (true, true) => Timing::RealTime,
        (true, false) => return None,
    };
    let changes = changes::of_writes(recorded, places, timing)?;
    let mut selected = vec![Vec::new(); recorded.scans.len()];
    let mut all = Vec::new();
    for (txn, _) in recorded.all.iter().enumerate().filter(|(_, txn)| txn.fate == Fate::Committed) {
        let acts = recorded.acts(txn);
        let own = acts.iter().filter_map(|act| places.get(act.key as usize));
        let mut own: Vec<usize> = own.map(|place| *place as usize).collect();
        own.sort_unstable();
        own.dedup();
        for act in acts {
            let What::Scan(scan) = act.what else { continue };
            let bounds = covered[scan as usize].clone();
            let below = |bound: usize| own.partition_point(|place| *place < bound);
            let mut others = own[below(bounds.start)..below(bounds.end)].to_vec();
            selected[scan as usize].extend(others.iter().map(|place| *place as u32));
            let pairs = recorded.scans[scan as usize].pairs.iter();
            let returned = pairs.map(|(key, _)| places[*key as usize] as usize);
            others.extend(returned.filter(|place| bounds.contains(place)));
            others.sort_unstable();
            all.push(Gaps { scan, txn, runs: runs_without(bounds, others) });
        }
    }
    select(covering(recorded, &all, timing)?, &changes, &mut selected);
    if recorded.has_latest_reads() {
        let reads = changes::of_latest_reads(recorded, places);
        select(covering(recorded, &all, Timing::RealTime)?, &reads, &mut selected);
    }
    Some(selected)
}

/// The scans by the spans of their snapshots; `None` if one lacks a timestamp.
fn covering(recorded: &Recorded, all: &[Gaps], timing: Timing) -> Option<Covering> {
    let mut calls = Vec::with_capacity(all.len());
    for gaps in all {
        let Span { from, to } = timing.snapshot(&recorded.all[gaps.txn])?;
        let call = Call {
            invoke: from,
            finish: to,
            expects: ABSENT,
            writes: NOTHING,
            event: gaps.scan,
            client: 0,
        };
        calls.push((call, gaps.runs.iter().cloned()));
    }
    Some(Covering::of(calls.into_iter()))
}

/// Adds each key to the scans that its changes need.
fn select(mut scans: Covering, keys: &[Changes], selected: &mut [Vec<u32>]) {
    let ends = [0, NEVER].map(|time| Span { from: time, to: time });
    let mut found = Vec::new();
    for (key, changes) in (0..).zip(keys) {
        scans.advance(key as usize);
        if changes.may_come_and_go() {
            found.extend(scans.places_from(0));
        } else if scans.count() > 0 {
            for span in changes.known.iter().chain(&ends) {
                add_neighbours(&scans, *span, changes.has_open_order, &mut found);
            }
        }
        found.sort_unstable();
        found.dedup();
        for place in found.drain(..) {
            selected[scans.call(place).event as usize].push(key);
        }
    }
}

/// Adds the scans that meet a span, and the nearest on each side of it. With `has_open_order`, also
/// those that meet the nearest ones.
fn add_neighbours(scans: &Covering, mut span: Span, has_open_order: bool, found: &mut Vec<usize>) {
    let last_begun = scans.last_before(scans.place_after(span.from));
    let before = successors(last_begun, |place| scans.last_before(*place))
        .find(|place| scans.call(*place).finish < span.from);
    let after = scans.first_to_return_after(span.to);
    found.extend(before.into_iter().chain(after));
    if has_open_order {
        span.from = before.map_or(span.from, |place| scans.call(place).invoke);
        span.to = after.map_or(span.to, |place| scans.call(place).finish);
    }
    let first_open = scans.first_open_until(0, span.from);
    let open = successors(first_open, |place| scans.first_open_until(place + 1, span.from));
    found.extend(open.take_while(|place| scans.call(*place).invoke <= span.to));
}
