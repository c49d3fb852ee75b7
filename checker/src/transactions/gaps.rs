//! Selects the scans whose reads of a key's absence decide a history with timestamps.
//!
//! In: the transactions, and the keys that each scan covered. Out: for each scan, the keys that it
//! did not return and that have to be checked. Their number grows with the history, not with the
//! product of its scans and keys.
//!
//! Between two known commits of a key, only transactions of unknown outcome change it. If these
//! only write it, the last scan of that time to find it absent implies all earlier ones. If they
//! only delete it, the first implies all later ones. So those two are kept, and the timestamps
//! explain them iff they explain all. A key that such transactions both write and delete keeps
//! every scan, and so does a key for the scans of a transaction that has another step on it.

use std::ops::Range;

use super::recorded::{Fate, Recorded, What};
use super::timestamps::{self, Moment};
use crate::call::{ABSENT, Call, NEVER, NOTHING};
use crate::range::runs_without;
use crate::range_calls::Covering;

/// The writes of one key.
#[derive(Clone, Default)]
struct Writes {
    commits: Vec<Moment>,
    has_unknown_value: bool,
    has_unknown_delete: bool,
}

/// Returns the places of the selected keys for each scan, or `None` if a timestamp is missing.
/// `places` has the place of each key in the order of all, and `covered` those of each scan.
pub(super) fn decisive(
    recorded: &Recorded,
    places: &[u32],
    covered: &[Range<usize>],
) -> Option<Vec<Vec<u32>>> {
    let writes = writes(recorded, places)?;
    let mut selected = vec![Vec::new(); recorded.scans.len()];
    let mut scans = Vec::new();
    for (number, txn) in recorded.all.iter().enumerate() {
        let acts = recorded.acts(number);
        let own = acts.iter().filter_map(|act| places.get(act.key as usize));
        let mut own: Vec<usize> = own.map(|place| *place as usize).collect();
        own.sort_unstable();
        own.dedup();
        for act in acts.iter().filter(|_| txn.fate == Fate::Committed) {
            let What::Scan(scan) = act.what else { continue };
            let start = timestamps::start(txn.start_ts.filter(|_| !txn.is_latest)?)?;
            let bounds = covered[scan as usize].clone();
            let below = |bound: usize| own.partition_point(|place| *place < bound);
            let mut others = own[below(bounds.start)..below(bounds.end)].to_vec();
            selected[scan as usize].extend(others.iter().map(|place| *place as u32));
            let pairs = recorded.scans[scan as usize].pairs.iter();
            let returned = pairs.map(|(key, _)| places[*key as usize] as usize);
            others.extend(returned.filter(|place| bounds.contains(place)));
            others.sort_unstable();
            let (expects, writes) = (ABSENT, NOTHING);
            let call =
                Call { invoke: start, finish: start, expects, writes, event: scan, client: 0 };
            scans.push((call, runs_without(bounds, others)));
        }
    }
    let mut scans = Covering::of(scans.into_iter());
    for (key, writes) in (0..).zip(&writes) {
        scans.advance(key as usize);
        for scan in writes.decisive(&scans) {
            selected[scans.call(scan).event as usize].push(key);
        }
    }
    Some(selected)
}

/// The writes of each key, by its place; `None` if a committed transaction lacks a timestamp.
fn writes(recorded: &Recorded, places: &[u32]) -> Option<Vec<Writes>> {
    let mut all = vec![Writes::default(); places.len()];
    for (number, txn) in recorded.all.iter().enumerate() {
        for act in recorded.acts(number) {
            let Some(value) = act.what.written() else { continue };
            let writes = &mut all[places[act.key as usize] as usize];
            match txn.fate {
                Fate::Failed => {}
                Fate::Unknown if value == ABSENT => writes.has_unknown_delete = true,
                Fate::Unknown => writes.has_unknown_value = true,
                // This commit may have been guessed, and may then share its moment with a start.
                Fate::Settled => writes.commits.extend([txn.moment.saturating_sub(1), txn.moment]),
                Fate::Committed | Fate::Later => {
                    writes.commits.push(timestamps::commit(txn.commit_ts?)?);
                }
            }
        }
    }
    Some(all)
}

impl Writes {
    fn decisive(&self, scans: &Covering) -> Vec<usize> {
        if self.has_unknown_value && self.has_unknown_delete {
            return scans.places_from(0).collect();
        }
        let mut found = Vec::new();
        for commit in self.commits.iter().chain(&[0, NEVER]) {
            let next = scans.place_after(*commit);
            found.extend(scans.last_before(next));
            found.extend(scans.places_from(next).next());
        }
        if self.has_unknown_value || self.has_unknown_delete {
            // A proof could put such a commit between two starts of one timestamp.
            let starts: Vec<Moment> = found.iter().map(|scan| scans.call(*scan).invoke).collect();
            for start in starts {
                let later = scans.places_from(scans.place_after(start - 1));
                found.extend(later.take_while(|scan| scans.call(*scan).invoke == start));
            }
        }
        found.sort_unstable();
        found.dedup();
        found
    }
}
