//! The searches of the check, against plain scans of seeded faults and outages.

use super::{History, SECOND, plain};
use crate::{Check, intervals::Intervals};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

/// A store, and the seconds from and to which it was paused or its region had an outage.
type Span = (u64, [u64; 2]);

/// The pauses of one store do not overlap, because one step would resume both.
fn pauses(random: &mut ChaCha8Rng, stores: &[u64]) -> Vec<Span> {
    let mut all = Vec::new();
    for store in stores {
        let mut at = 0;
        for _ in 0..random.random_range(0..4) {
            let from = at + random.random_range(1..60);
            at = from + random.random_range(1..40);
            all.push((*store, [from, at]));
        }
    }
    all
}

fn paused(pauses: &[Span]) -> History {
    pauses.iter().fold(plain(), |history, it| history.pause("pause-one", it.0, it.1))
}

#[test]
fn the_index_finds_the_overlapping_intervals_in_order() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    for length in (0..20).cycle().take(200) {
        let mut pair = |_| (random.random_range(0..30), random.random_range(0..30_u64));
        let mut all: Vec<_> = (0..length).map(&mut pair).collect();
        all.sort_by_key(|it| it.0);
        let index = Intervals::new(all.iter().copied());
        for (from, to) in (0..20).map(pair) {
            let scanned: Vec<_> =
                (0..length).filter(|at| all[*at].0 <= to && from < all[*at].1).collect();
            assert_eq!(index.overlapping((from, to)).collect::<Vec<_>>(), scanned, "{all:?}");
        }
    }
}

#[test]
fn the_times_of_faults_are_those_of_a_plain_scan() {
    let (mut random, mut measured) = (ChaCha8Rng::seed_from_u64(2), [0, 0]);
    for _ in 0..100 {
        let (faults, outages) = (pauses(&mut random, &[1, 2]), pauses(&mut random, &[1, 1, 2]));
        let history = outages.iter().fold(paused(&faults), |history, (store, window)| {
            history
                .outage(*window, |it| (it.leader_before, it.leader_after) = (Some(*store), Some(3)))
        });
        let times = history.checked().faults;
        assert_eq!(times.len(), faults.len());
        for (times, (store, [from, to])) in times.iter().zip(&faults) {
            let ended =
                outages.iter().filter(|it| it.0 == *store && (*from..*to).contains(&it.1[1]));
            let failover = ended.map(|it| it.1[1] - it.1[0].max(*from)).max().filter(|it| *it > 0);
            let next = faults.iter().map(|it| it.1[0]).filter(|it| it > to).fold(to + 3, u64::min);
            let end =
                outages.iter().filter(|it| it.1[0] < next).map(|it| it.1[1]).fold(*to, u64::max);
            let is_alone = !faults.iter().any(|it| it.1[0] <= end && *to < it.1[1]);
            let expected = [failover, is_alone.then(|| end - to)].map(|it| it.map(|s| s * 1_000));
            assert_eq!([times.failover_ms, times.recovery_ms], expected, "{faults:?} {outages:?}");
            measured = [0, 1].map(|at| measured[at] + u32::from(expected[at] > Some(0)));
        }
    }
    assert!(measured.iter().all(|it| *it > 10), "{measured:?}");
}

#[test]
fn the_stretches_of_an_outage_are_those_of_a_plain_scan() {
    let (mut random, mut isolated) = (ChaCha8Rng::seed_from_u64(3), 0);
    for _ in 0..200 {
        // Store 2 has a follower, and store 9 has no replica.
        let faults = pauses(&mut random, &[2, 9]);
        let from = random.random_range(0..100);
        let to = from + random.random_range(1..80);
        let follower = || faults.iter().filter(|it| it.0 == 2).map(|it| it.1);
        let inside = follower().flatten().filter(|it| from < *it && *it < to);
        let times: Vec<u64> = [from].into_iter().chain(inside).chain([to]).collect();
        let late = times.windows(2).filter_map(|pair| {
            let is_calm = !follower().any(|it| from < it[1] + 12 && it[1] <= pair[0]);
            let has_fault = faults.iter().any(|it| (it.1[0]..it.1[1]).contains(&pair[0]));
            let (check, bound) =
                if is_calm && has_fault { (Check::Isolation, 7) } else { (Check::Service, 16) };
            (pair[1] - pair[0] > bound).then_some((check, pair[0] * SECOND))
        });
        let found = paused(&faults).outage([from, to], |_| {}).checked().violations;
        let found: Vec<_> = found.iter().map(|it| (it.check, it.begin_ns)).collect();
        assert_eq!(found, late.collect::<Vec<_>>(), "{faults:?} {from} {to}");
        isolated += found.iter().filter(|it| it.0 == Check::Isolation).count();
    }
    assert!(isolated > 10, "{isolated}");
}
