//! Selects the scans whose reads of a key's absence are likely to decide a history.
//!
//! In: the transactions, and the keys that each scan covered. Out: for each scan, the keys that it
//! did not return and that are checked first. Their number grows with the history, not with the
//! product of its scans and keys. The [omitted](super::omitted) reads are checked against the order
//! that these give, so a poor selection costs only time.
//!
//! Timestamps, or else real time, confine each snapshot and each known [change](changes) of a key to
//! a span. The scans whose spans meet that of a change are kept. So are the first scan to end after
//! a change, and the last to begin of those that end before it. Any other scan lies between two
//! changes, and sees what those two see unless a transaction of unknown outcome writes the key.
//! If one does, the scans that overlap those two are kept as well.
//!
//! A scan always keeps every key on which its transaction has another step.

mod changes;

use std::iter::successors;
use std::ops::Range;

use crate::call::{ABSENT, Call, NEVER, NOTHING};
use crate::presence::Span;
use crate::range::runs_without;
use crate::range_calls::Covering;
use crate::transactions::recorded::{Fate, Recorded, What};
use changes::{Changes, Timing};

/// The most scans that are kept because they meet one span.
const MEETING_MAX: usize = 128;

/// A scan of a committed transaction.
struct Gaps {
    scan: u32,
    txn: usize,
    /// The places that it covered, without those that it returned or that its transaction names.
    runs: Vec<Range<usize>>,
}

/// Returns the places of the selected keys for each scan. `places` has the place of each key in the
/// order of all, and `covered` those of each scan.
pub(crate) fn select(
    recorded: &Recorded,
    places: &[u32],
    covered: &[Range<usize>],
) -> Vec<Vec<u32>> {
    let timing = Timing::of(recorded);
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
    let changes = changes::of_writes(recorded, places, timing);
    add_keys(covering(recorded, &all, timing), &changes, &mut selected);
    selected
}

/// The scans whose snapshots have a span.
fn covering(recorded: &Recorded, all: &[Gaps], timing: Timing) -> Covering {
    let mut calls = Vec::with_capacity(all.len());
    for gaps in all {
        let Some(Span { from, to }) = timing.snapshot(&recorded.all[gaps.txn]) else { continue };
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
    Covering::of(calls.into_iter())
}

/// Adds each key to the scans that its changes need.
fn add_keys(mut scans: Covering, keys: &[Changes], selected: &mut [Vec<u32>]) {
    let ends = [0, NEVER].map(|time| Span { from: time, to: time });
    let mut found = Vec::new();
    for (key, changes) in (0..).zip(keys) {
        scans.advance(key as usize);
        if scans.count() > 0 {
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
        .take(MEETING_MAX)
        .find(|place| scans.call(*place).finish < span.from);
    let after = scans.first_to_return_after(span.to);
    found.extend(before.into_iter().chain(after));
    if has_open_order {
        span.from = before.map_or(span.from, |place| scans.call(place).invoke);
        span.to = after.map_or(span.to, |place| scans.call(place).finish);
    }
    let open = scans.open_until(0, span.from);
    found.extend(open.take_while(|place| scans.call(*place).invoke <= span.to).take(MEETING_MAX));
}
