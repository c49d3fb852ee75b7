//! Ranges of keys: those that a scan covered, and those that a delete-range removed.
//!
//! In: an operation with its bounds, and the keys in its answer. Out: the covered range, and a
//! complaint if the answer does not fit the request. It does not know values.

use std::ops::Range;

use histories::{Key, Operation};

use crate::call::Call;
use crate::key_history::KeyHistory;

/// A completed scan.
#[derive(Debug, Clone)]
pub(crate) struct Scan {
    /// A read of absence over the scan's interval, for the covered keys that were not returned.
    pub(crate) call: Call,
    pub(crate) range: KeyRange,
    /// The numbers of the keys returned, ascending.
    pub(crate) returned: Vec<u32>,
}

impl Scan {
    /// The places of the returned keys that lie within bounds, ascending.
    pub(crate) fn returned_within(&self, bounds: &Range<usize>, places: &Places) -> Vec<usize> {
        let returned = self.returned.iter().filter_map(|number| places.get(*number));
        let mut returned: Vec<usize> = returned.filter(|place| bounds.contains(place)).collect();
        returned.sort_unstable();
        returned
    }

    /// The runs of `keys`, which are in order, that the scan covered and did not return.
    pub(crate) fn gaps(&self, keys: &[KeyHistory], places: &Places) -> Vec<Range<usize>> {
        let bounds = self.range.bounds(keys);
        let returned = self.returned_within(&bounds, places);
        runs_without(bounds, returned)
    }
}

/// The runs that remain of some places without others, which lie among them and ascend.
pub(crate) fn runs_without(places: Range<usize>, others: Vec<usize>) -> Vec<Range<usize>> {
    let mut runs = Vec::new();
    let mut start = places.start;
    for end in others.into_iter().chain([places.end]) {
        if start < end {
            runs.push(start..end);
        }
        start = end + 1;
    }
    runs
}

/// A delete-range that took effect or may have.
#[derive(Debug, Clone)]
pub(crate) struct DeleteRange {
    pub(crate) call: Call,
    pub(crate) range: KeyRange,
}

/// The place of each key in a list of keys, by the key's number.
pub(crate) struct Places(Vec<Option<u32>>);

impl Places {
    pub(crate) fn of(keys: &[KeyHistory]) -> Self {
        let numbers = keys.iter().map(|key| key.number as usize + 1).max().unwrap_or(0);
        let mut places = vec![None; numbers];
        for (place, key) in (0..).zip(keys) {
            places[key.number as usize] = Some(place);
        }
        Self(places)
    }

    fn get(&self, number: u32) -> Option<usize> {
        self.0.get(number as usize)?.map(|place| place as usize)
    }
}

/// Keys from `start`, inclusive, to `end`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct KeyRange {
    pub(crate) start: Key,
    pub(crate) end: End,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum End {
    Open,
    Before(Key),
    Through(Key),
    /// The range is empty.
    Nothing,
}

impl KeyRange {
    /// The keys from `start` up to `end`, exclusive, or without an end.
    pub(crate) fn new(start: &Key, end: Option<&Key>) -> Self {
        Self { start: start.clone(), end: end.cloned().map_or(End::Open, End::Before) }
    }

    pub(crate) fn contains(&self, key: &Key) -> bool {
        self.start <= *key
            && match &self.end {
                End::Open => true,
                End::Before(end) => key < end,
                End::Through(end) => key <= end,
                End::Nothing => false,
            }
    }

    /// The positions of the range's keys in `keys`, which are in order.
    pub(crate) fn bounds(&self, keys: &[KeyHistory]) -> Range<usize> {
        let is_below = |key: &KeyHistory| key.key < self.start;
        let from = if self.start.is_empty() { 0 } else { keys.partition_point(is_below) };
        let to = match &self.end {
            End::Open => keys.len(),
            End::Before(end) => keys.partition_point(|key| key.key < *end),
            End::Through(end) => keys.partition_point(|key| key.key <= *end),
            End::Nothing => from,
        };
        from..to.max(from)
    }
}

/// The range that a scan covered, and a complaint if its answer is wrong. A scan that its limit cut
/// covers up to its last key, in its direction.
pub(crate) fn covered(scan: &Operation, keys: &[&Key]) -> (KeyRange, Option<String>) {
    let Operation::Scan { start, end, limit, reverse, .. } = scan else {
        unreachable!("only scans cover ranges")
    };
    let limit = *limit as usize;
    let requested = KeyRange::new(start, end.as_ref());
    let range = if keys.len() < limit {
        requested
    } else {
        match (reverse, keys.iter().copied().max(), keys.iter().copied().min()) {
            (false, Some(last), _) => KeyRange { end: End::Through(last.clone()), ..requested },
            (true, _, Some(last)) => KeyRange { start: last.clone(), ..requested },
            _ => KeyRange { end: End::Nothing, ..requested },
        }
    };
    let outside = |key: &&Key| *key < start || end.as_ref().is_some_and(|end| *key >= end);
    let in_order = |pair: &[&Key]| if *reverse { pair[0] > pair[1] } else { pair[0] < pair[1] };
    let name = |key: &Key| histories::jsonl::Text(key.clone()).to_string();
    let complaint = if keys.len() > limit {
        Some(format!("a scan with limit {limit} returned {} keys", keys.len()))
    } else if let Some(key) = keys.iter().copied().find(outside) {
        Some(format!("a scan returned {}, which is outside its range", name(key)))
    } else {
        keys.windows(2).find(|pair| !in_order(pair)).map(|pair| {
            format!("a scan returned {} after {}, out of order", name(pair[1]), name(pair[0]))
        })
    };
    (range, complaint)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scan(limit: u32, reverse: bool) -> Operation {
        let (start, end) = (b"b".to_vec(), Some(b"f".to_vec()));
        Operation::Scan { start, end, limit, reverse, key_only: false }
    }

    fn covered(scan: &Operation, names: &[&str]) -> (KeyRange, Option<String>) {
        let keys: Vec<Key> = names.iter().map(|name| name.as_bytes().to_vec()).collect();
        super::covered(scan, &Vec::from_iter(&keys))
    }

    #[test]
    fn scan_below_its_limit_covers_what_was_asked() {
        let (range, complaint) = covered(&scan(3, false), &["b", "d"]);
        assert_eq!(range, KeyRange { start: b"b".to_vec(), end: End::Before(b"f".to_vec()) });
        assert_eq!(complaint, None);
    }

    #[test]
    fn scan_cut_by_its_limit_covers_up_to_its_last_key() {
        let (range, complaint) = covered(&scan(2, false), &["b", "d"]);
        assert_eq!(range, KeyRange { start: b"b".to_vec(), end: End::Through(b"d".to_vec()) });
        assert_eq!(complaint, None);
        let (range, complaint) = covered(&scan(2, true), &["e", "c"]);
        assert_eq!(range, KeyRange { start: b"c".to_vec(), end: End::Before(b"f".to_vec()) });
        assert_eq!(complaint, None);
        let (range, _) = covered(&scan(0, true), &[]);
        assert_eq!(range.end, End::Nothing);
    }

    #[test]
    fn answers_that_do_not_fit_the_question_are_complained_of() {
        for (limit, reverse, names, word) in [
            (1, false, ["b", "d"].as_slice(), "limit 1"),
            (9, false, &["a"], "outside"),
            (9, false, &["f"], "outside"),
            (9, false, &["d", "c"], "order"),
            (9, true, &["c", "d"], "order"),
            (9, false, &["c", "c"], "order"),
        ] {
            let (_, complaint) = covered(&scan(limit, reverse), names);
            assert!(complaint.is_some_and(|text| text.contains(word)), "{names:?}");
        }
    }
}
