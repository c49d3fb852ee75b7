//! Draws the connections that a partition of a given shape cuts. Pure.

use crate::{NetworkPlace, Pds, Region, Shape, StoreId};
use rand::{RngExt, seq::SliceRandom};

/// The stores affected by a partition, and the cut connections.
type Parted = (Vec<StoreId>, Vec<(NetworkPlace, NetworkPlace)>);

/// Draws a partition of this shape around a region with a leader: the affected stores and the cut
/// connections. Returns `None` if there are too few stores, or if PD has no leader.
pub(crate) fn partition(
    shape: Shape,
    (stores, pds): (&[StoreId], Pds),
    region: &Region,
    random: &mut impl RngExt,
) -> Option<Parted> {
    let leader = region.leader?;
    let mut voters = region.voters.clone();
    voters.shuffle(random);
    // Voters first, so that the partition separates them.
    let mut all = voters.clone();
    let mut rest: Vec<StoreId> =
        stores.iter().copied().filter(|store| !voters.contains(store)).collect();
    rest.shuffle(random);
    all.extend(rest);
    let places =
        |stores: &[StoreId]| stores.iter().copied().map(NetworkPlace::Store).collect::<Vec<_>>();
    let others = |one: StoreId| {
        let mut others = places(&all);
        others.retain(|place| *place != NetworkPlace::Store(one));
        others.push(NetworkPlace::Pd);
        others
    };
    match shape {
        Shape::One => {
            let one = *voters.first()?;
            Some((vec![one], both_ways(&[NetworkPlace::Store(one)], &others(one))))
        }
        Shape::Leader => {
            Some((vec![leader], both_ways(&[NetworkPlace::Store(leader)], &others(leader))))
        }
        Shape::OneWay => {
            let one = if random.random_bool(0.5) { leader } else { *voters.first()? };
            let cuts_inbound = random.random_bool(0.5);
            let pair = |other: NetworkPlace| {
                if cuts_inbound {
                    (other, NetworkPlace::Store(one))
                } else {
                    (NetworkPlace::Store(one), other)
                }
            };
            Some((vec![one], others(one).into_iter().map(pair).collect()))
        }
        Shape::Halves => {
            all.shuffle(random);
            let (majority, minority) = all.split_at(all.len() / 2 + 1);
            let mut majority = places(majority);
            majority.push(NetworkPlace::Pd);
            Some((minority.to_vec(), both_ways(&majority, &places(minority))))
        }
        Shape::Bridge => {
            let bridge = all.remove(0);
            // The other voters are not on the same side.
            let (one, other): (Vec<_>, Vec<_>) =
                all.iter().copied().enumerate().partition(|(place, _)| place % 2 == 0);
            let side = |it: &[(usize, StoreId)]| {
                it.iter().map(|(_, store)| NetworkPlace::Store(*store)).collect::<Vec<_>>()
            };
            let (mut one, other) = (side(&one), side(&other));
            one.push(NetworkPlace::Pd);
            Some((vec![bridge], both_ways(&one, &other)))
        }
        Shape::Ring => Some((all.clone(), ring(&all))),
        Shape::Pd => Some((Vec::new(), both_ways(&[NetworkPlace::Pd], &places(&all)))),
        Shape::PdLeader => {
            let leader = pds.leader?;
            let mut others = places(&all);
            let followers = (1..=pds.count).filter(|member| *member != leader);
            others.extend(followers.map(NetworkPlace::Member));
            Some((Vec::new(), both_ways(&[NetworkPlace::Member(leader)], &others)))
        }
        Shape::Client => {
            Some((vec![leader], both_ways(&[NetworkPlace::Client], &[NetworkPlace::Store(leader)])))
        }
    }
}

/// The cuts of a ring. Each store reaches as many neighbours on either side as make a majority with
/// itself. The first two stores are placed where they do not reach each other.
fn ring(stores: &[StoreId]) -> Vec<(NetworkPlace, NetworkPlace)> {
    let count = stores.len();
    let reach = (count / 2).div_ceil(2);
    let mut order = stores.to_vec();
    if count > 2 {
        order.swap(1, count / 2);
    }
    let mut cuts = Vec::new();
    for (a, from) in order.iter().enumerate() {
        for (b, to) in order.iter().enumerate() {
            let apart = a.abs_diff(b).min(count - a.abs_diff(b));
            if apart > reach {
                cuts.push((NetworkPlace::Store(*from), NetworkPlace::Store(*to)));
            }
        }
    }
    cuts
}

pub(crate) fn both_ways(
    one: &[NetworkPlace],
    other: &[NetworkPlace],
) -> Vec<(NetworkPlace, NetworkPlace)> {
    let pairs = one.iter().flat_map(|a| other.iter().flat_map(|b| [(*a, *b), (*b, *a)]));
    pairs.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;
    use std::collections::BTreeSet;

    const PDS: Pds = Pds { count: 3, leader: Some(2) };

    fn drawn(
        shape: Shape,
        count: u64,
        seed: u64,
    ) -> (Vec<StoreId>, BTreeSet<(NetworkPlace, NetworkPlace)>) {
        let stores: Vec<StoreId> = (1..=count).collect();
        let region = Region { id: 1, leader: Some(2), voters: vec![1, 2, 3], ..Region::default() };
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let (about, cuts) =
            partition(shape, (&stores, PDS), &region, &mut random).expect("enough stores");
        let count = cuts.len();
        let cuts: BTreeSet<_> = cuts.into_iter().collect();
        assert_eq!(cuts.len(), count, "each once");
        (about, cuts)
    }

    /// Counts for each store the stores that it hears, including itself.
    fn reachable(count: u64, cuts: &BTreeSet<(NetworkPlace, NetworkPlace)>) -> Vec<u64> {
        let receives_from =
            |from, to| !cuts.contains(&(NetworkPlace::Store(from), NetworkPlace::Store(to)));
        let of = |to| (1..=count).filter(|from| receives_from(*from, to)).count() as u64;
        (1..=count).map(of).collect()
    }

    #[test]
    fn in_a_ring_everybody_hears_a_majority_and_some_voters_do_not_hear_each_other() {
        for count in 4..=12 {
            for seed in 0..20 {
                let (_, cuts) = drawn(Shape::Ring, count, seed);
                assert!(
                    reachable(count, &cuts).iter().all(|reachable| *reachable > count / 2),
                    "{count}"
                );
                let between_voters = |(from, to): &(NetworkPlace, NetworkPlace)| {
                    let voter = |place: &NetworkPlace| matches!(place, NetworkPlace::Store(1..=3));
                    voter(from) && voter(to)
                };
                assert!(cuts.iter().any(between_voters), "{count} stores, seed {seed}");
            }
        }
    }

    #[test]
    fn halves_are_a_majority_with_pd_and_the_others() {
        let (minority, cuts) = drawn(Shape::Halves, 6, 5);
        assert_eq!(minority.len(), 2);
        for store in &minority {
            assert!(cuts.contains(&(NetworkPlace::Pd, NetworkPlace::Store(*store))));
            assert_eq!(reachable(6, &cuts)[*store as usize - 1], 2);
        }
    }

    #[test]
    fn a_bridge_hears_all_and_nobody_else_does() {
        for seed in 0..20 {
            let (bridge, cuts) = drawn(Shape::Bridge, 5, seed);
            let reachable = reachable(5, &cuts);
            assert_eq!(reachable.iter().filter(|reachable| **reachable == 5).count(), 1);
            assert_eq!(reachable[bridge[0] as usize - 1], 5);
            assert!(bridge[0] <= 3, "a voter");
        }
    }

    #[test]
    fn pd_is_cut_off_from_all_stores_and_they_hear_each_other() {
        let (about, cuts) = drawn(Shape::Pd, 4, 1);
        assert!(about.is_empty() && cuts.len() == 2 * 4);
        assert_eq!(reachable(4, &cuts), [4; 4]);
    }

    #[test]
    fn the_leader_of_the_pds_is_cut_off_from_the_others_and_from_all_stores() {
        let (about, cuts) = drawn(Shape::PdLeader, 4, 1);
        assert!(about.is_empty() && cuts.len() == 2 * (4 + 2));
        assert!(cuts.contains(&(NetworkPlace::Member(2), NetworkPlace::Member(3))));
        assert_eq!(reachable(4, &cuts), [4; 4]);
    }

    #[test]
    fn who_is_cut_off_reaches_neither_stores_nor_pd_and_one_way_is_one_way() {
        let (one, cuts) = drawn(Shape::Leader, 4, 1);
        assert_eq!((one, cuts.len()), (vec![2], 2 * 4));
        for seed in 0..20 {
            let (one, cuts) = drawn(Shape::OneWay, 4, seed);
            let back = |(from, to): &(NetworkPlace, NetworkPlace)| cuts.contains(&(*to, *from));
            assert!(cuts.len() == 4 && !cuts.iter().any(back) && one[0] <= 3);
        }
    }
}
