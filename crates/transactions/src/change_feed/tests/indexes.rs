//! The sorted structures of the check, against plain scans of the same data.

use crate::change_feed::{
    coverage::{Keys, Timestamps},
    raw::Neighbours,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

const BELOW: u64 = 12;

/// Short lists of small pairs, so that ties and empty intervals are common.
fn cases() -> impl Iterator<Item = Vec<(u64, u64)>> {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    (0..300).map(move |case| {
        let pair = |_| (random.random_range(0..BELOW), random.random_range(0..BELOW));
        (0..case % 7).map(pair).collect()
    })
}

fn all_pairs() -> impl Iterator<Item = (u64, u64)> {
    (0..BELOW).flat_map(|a| (0..BELOW).map(move |b| (a, b)))
}

#[test]
fn timestamps_include_a_window_if_spans_have_each_of_them() {
    for spans in cases() {
        let set: Timestamps = spans.iter().copied().collect();
        for (after, until) in all_pairs() {
            let is_covered = |ts| spans.iter().any(|it| it.0 < ts && ts <= it.1);
            assert_eq!(
                set.includes(after, until),
                (after + 1..=until).all(is_covered),
                "{spans:?}"
            );
        }
    }
}

#[test]
fn keys_contain_what_any_range_contains() {
    let key = |number: u64| vec![number as u8];
    for pairs in cases() {
        let ranges: Vec<_> = pairs.iter().map(|it| key(it.0)..key(it.1)).collect();
        let set: Keys = ranges.iter().collect();
        for key in (0..BELOW).map(key) {
            assert_eq!(set.contains(&key), ranges.iter().any(|it| it.contains(&key)), "{pairs:?}");
        }
    }
}

#[test]
fn a_raw_put_lies_between_all_earlier_and_all_later_ones() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    for pairs in cases() {
        let put = |it: &(u64, u64)| (random.random_range(1..99), (it.0.min(it.1), it.0.max(it.1)));
        let puts: Vec<_> = pairs.iter().map(put).collect();
        let neighbours = Neighbours::new(puts.iter().copied());
        for (began, ended) in all_pairs().filter(|it| it.0 <= it.1) {
            let after = puts.iter().filter(|it| it.1.1 < began).map(|it| it.0).max();
            let until = puts.iter().filter(|it| it.1.0 > ended).map(|it| it.0).min();
            let expected = (after.unwrap_or(0), until.unwrap_or(u64::MAX));
            assert_eq!(neighbours.window((began, ended)), expected, "{puts:?}");
        }
    }
}
