//! Gives each key the calls that follow for it from scans and range deletes.
//!
//! In: the keys in order, with their own calls, and the operations on ranges. Out: further calls of
//! each key. A scan reads the absence of every key that it covered and did not return, and a range
//! delete deletes every key of its range. That may be the product of the operations and the keys,
//! so a key that many of them cover gets only the [`decisive`] ones.

mod covering;
mod decisive;

use crate::call::Call;
use crate::key_history::KeyHistory;
use crate::range::{DeleteRange, Places, Scan};
pub(crate) use covering::Covering;
use decisive::{Lives, unknown_deletes_lacking};

/// Which of the scans and range deletes that cover a key become calls of it. Every choice gives the
/// same validity and the same key counts; explanations can name only calls.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum RangeDetail {
    /// Those that decide the verdict, and a few that show for how long the key stayed absent.
    Decisive,
    /// All, if they are few in comparison with the key's own calls; otherwise the decisive ones.
    #[default]
    Bounded,
    /// All. This costs time and memory for every key and every range that covers it.
    Full,
}

/// With [`RangeDetail::Bounded`], what counts as few: a number for each key, one for each of its
/// own calls, and one that all keys share, so that a short history keeps every call.
const FEW_PER_KEY: usize = 8;
const FEW_PER_CALL: usize = 2;
const FEW_SHARED: usize = 1 << 15;

/// Adds the calls of these ranges to the keys, which are in order. A completed range must be passed
/// only once, and after every call that was invoked before it returned.
pub(crate) fn distribute(
    keys: &mut [KeyHistory],
    scans: &[Scan],
    deletes: &[DeleteRange],
    detail: RangeDetail,
) {
    if scans.is_empty() && deletes.is_empty() {
        return;
    }
    let places = Places::of(keys);
    let mut scans = Covering::of(scans.iter().map(|scan| (scan.call, scan.gaps(keys, &places))));
    let [mut completed, mut unknown] = [false, true].map(|is_unknown| {
        let deletes = deletes.iter().filter(|delete| delete.call.is_unknown() == is_unknown);
        Covering::of(deletes.map(|delete| (delete.call, [delete.range.bounds(keys)])))
    });
    let share = FEW_SHARED / keys.len().max(1);
    let mut lives = Lives::default();
    let mut added = Vec::new();
    for (place, key) in keys.iter_mut().enumerate().filter(|(_, key)| !key.is_excluded) {
        for covering in [&mut scans, &mut completed, &mut unknown] {
            covering.advance(place);
        }
        let few = match detail {
            RangeDetail::Decisive => 0,
            RangeDetail::Bounded => FEW_PER_KEY + FEW_PER_CALL * key.calls.len() + share,
            RangeDetail::Full => usize::MAX,
        };
        if scans.count().max(completed.count()).max(unknown.count()) > few {
            key.is_abridged = true;
            lives.set(&key.calls);
        }
        add_scans(&mut added, &scans, &lives, few);
        add_completed_deletes(&mut added, &completed, &lives, few);
        key.calls.reserve_exact(added.len());
        key.calls.append(&mut added);
        add_unknown_deletes(key, &unknown, few);
    }
}

fn add_scans(calls: &mut Vec<Call>, scans: &Covering, lives: &Lives, few: usize) {
    if scans.count() <= few {
        return add_all(calls, scans);
    }
    let first = lives.first_after_returns(scans);
    let repetitions = first.iter().flat_map(|place| lives.repetitions(scans, *place)).flatten();
    add(calls, scans, repetitions.chain(first.iter().copied()).collect());
}

fn add_completed_deletes(calls: &mut Vec<Call>, deletes: &Covering, lives: &Lives, few: usize) {
    if deletes.count() <= few {
        return add_all(calls, deletes);
    }
    let mut places = lives.possible_ends(deletes);
    places.extend(lives.first_after_returns(deletes));
    add(calls, deletes, places);
}

/// These deletes never end, so every round of settling passes them again.
fn add_unknown_deletes(key: &mut KeyHistory, deletes: &Covering, few: usize) {
    if deletes.count() == 0 {
        return;
    }
    let last = key.last_unknown_range_delete;
    let wanted =
        if deletes.count() <= few { few } else { unknown_deletes_lacking(&key.calls, last) };
    for place in deletes.places_from(deletes.place_behind(last)).take(wanted) {
        let call = deletes.call(place);
        key.calls.push(call);
        key.last_unknown_range_delete = (call.invoke, call.event);
    }
}

fn add_all(calls: &mut Vec<Call>, covering: &Covering) {
    if covering.count() > 0 {
        calls.extend(covering.places_from(0).map(|place| covering.call(place)));
    }
}

fn add(calls: &mut Vec<Call>, covering: &Covering, mut places: Vec<usize>) {
    places.sort_unstable();
    places.dedup();
    calls.extend(places.into_iter().map(|place| covering.call(place)));
}
