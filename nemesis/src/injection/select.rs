//! The choice of victims: from roles to stores, at the moment of injection.
//!
//! In: the workload's regions as PD knows them, the stores that are down already, and a seeded
//! source of randomness. Out: a region and stores, or `None` if no region has such stores now.
//! Pure.

use crate::{
    NetworkPlace, RegionId, Who,
    view::{Region, StoreId},
};
use rand::{RngExt, seq::SliceRandom};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

/// The leaders that choreographies have hurt so far, for the choice of the next one.
#[derive(Debug, Clone, Default)]
pub(crate) struct LeadersHurt {
    /// The number of times each store was hurt as a leader.
    pub times: BTreeMap<StoreId, u32>,
    /// A region whose membership has changed since, and its leader at that time.
    pub changed: Option<(RegionId, StoreId)>,
}

/// Draws a region and stores of the wanted roles. Stores that are down are not drawn, nor is a
/// region whose leader is unknown or down. For any other victim it gives the leader.
pub(crate) fn choose(
    whom: Who,
    regions: &[Region],
    down: &BTreeSet<StoreId>,
    random: &mut impl RngExt,
) -> Option<(Region, Vec<StoreId>)> {
    let mut order: Vec<&Region> = regions.iter().collect();
    order.shuffle(random);
    order.into_iter().find_map(|region| {
        let leader = region.leader.filter(|leader| !down.contains(leader))?;
        let mut voters: Vec<StoreId> =
            region.voters.iter().copied().filter(|store| !down.contains(store)).collect();
        voters.shuffle(random);
        let wanted = match whom {
            Who::One => 1,
            Who::Two => 2,
            Who::TwoFollowers => {
                voters.retain(|store| *store != leader);
                // Stores that lead another region of the workload are taken only if there are no
                // others.
                voters.sort_by_key(|store| {
                    regions.iter().filter(|region| region.leader == Some(*store)).count()
                });
                2
            }
            _ => return Some((region.clone(), vec![leader])),
        };
        voters.truncate(wanted);
        (voters.len() == wanted).then(|| (region.clone(), voters))
    })
}

/// Draws a region and the voter to which its leader shall move: one with the fewest `turns`.
pub(crate) fn choose_new_leader(
    regions: &[Region],
    down: &BTreeSet<StoreId>,
    turns: &BTreeMap<StoreId, u32>,
    random: &mut impl RngExt,
) -> Option<(Region, StoreId)> {
    let mut order: Vec<&Region> = regions.iter().collect();
    order.shuffle(random);
    order.into_iter().find_map(|region| {
        let leader = region.leader.filter(|leader| !down.contains(leader))?;
        let mut others: Vec<StoreId> = region.voters.clone();
        others.retain(|store| *store != leader && !down.contains(store));
        others.shuffle(random);
        others.sort_by_key(|store| turns.get(store));
        Some((region.clone(), *others.first()?))
    })
}

/// Draws a region and the store that shall lead it when it is hurt. The leader that has just
/// changed the region's membership comes first. Otherwise it is a store that was hurt least often
/// as a leader, preferably one that leads already.
pub(crate) fn choose_next_leader(
    regions: &[Region],
    down: &BTreeSet<StoreId>,
    hurt: &LeadersHurt,
    can_move: bool,
    random: &mut impl RngExt,
) -> Option<(Region, StoreId)> {
    let mut order: Vec<&Region> = regions.iter().collect();
    order.shuffle(random);
    let mut choices: Vec<(&Region, StoreId)> = Vec::new();
    for region in order {
        let Some(leader) = region.leader.filter(|leader| !down.contains(leader)) else { continue };
        if hurt.changed == Some((region.id, leader)) {
            return Some((region.clone(), leader));
        }
        choices.push((region, leader));
        if can_move {
            let mut others = region.voters.clone();
            others.retain(|store| *store != leader && !down.contains(store));
            others.shuffle(random);
            choices.extend(others.into_iter().map(|store| (region, store)));
        }
    }
    let times = |store: &StoreId| hurt.times.get(store).copied().unwrap_or_default();
    let first = choices
        .into_iter()
        .min_by_key(|(region, store)| (times(store), region.leader != Some(*store)));
    first.map(|(region, store)| (region.clone(), store))
}

/// Draws a region, a follower's store that shall lose its replica, and a store that shall get it.
/// The first has had the most `turns`, and the second the fewest.
pub(crate) fn choose_move(
    regions: &[Region],
    stores: &[StoreId],
    down: &BTreeSet<StoreId>,
    turns: &BTreeMap<StoreId, u32>,
    random: &mut impl RngExt,
) -> Option<(Region, StoreId, StoreId)> {
    let mut order: Vec<&Region> = regions.iter().collect();
    order.shuffle(random);
    order.into_iter().find_map(|region| {
        let leader = region.leader.filter(|leader| !down.contains(leader))?;
        let mut from = region.voters.clone();
        from.retain(|store| *store != leader);
        from.shuffle(random);
        let holds =
            |store: &StoreId| region.voters.contains(store) || region.learners.contains(store);
        let mut to: Vec<StoreId> = stores.to_vec();
        to.retain(|store| !holds(store) && !down.contains(store));
        to.shuffle(random);
        from.sort_by_key(|store| Reverse(turns.get(store)));
        to.sort_by_key(|store| turns.get(store));
        Some((region.clone(), *from.first()?, *to.first()?))
    })
}

/// Draws two neighbours of which one shall become part of the other: first that one. All their
/// stores are up, as PD wants it; with `same_stores` they have the same voters.
pub(crate) fn choose_neighbours(
    regions: &[Region],
    down: &BTreeSet<StoreId>,
    same_stores: bool,
    random: &mut impl RngExt,
) -> Option<(Region, Region)> {
    let fits = |a: &Region, b: &Region| {
        !same_stores || a.voters.iter().all(|store| b.voters.contains(store))
    };
    let is_whole = |region: &Region| {
        region.leader.is_some() && region.voters.iter().all(|it| !down.contains(it))
    };
    let whole: Vec<&Region> = regions.iter().filter(|region| is_whole(region)).collect();
    let follows = |a: &Region, b: &Region| !a.end_key.is_empty() && a.end_key == b.start_key;
    let mut pairs: Vec<(&Region, &Region)> = whole
        .iter()
        .flat_map(|a| whole.iter().map(move |b| (*a, *b)))
        .filter(|(a, b)| fits(a, b) && (follows(a, b) || follows(b, a)))
        .collect();
    pairs.shuffle(random);
    pairs.first().map(|(source, target)| ((*source).clone(), (*target).clone()))
}

/// Returns true if every region has a majority of voters that are not down, and one of these voters
/// reaches, and is reached by, all of that majority.
pub(crate) fn majority_runs(
    regions: &[Region],
    down: &BTreeSet<StoreId>,
    cuts: &BTreeSet<(NetworkPlace, NetworkPlace)>,
) -> bool {
    let cut =
        |a: StoreId, b: StoreId| cuts.contains(&(NetworkPlace::Store(a), NetworkPlace::Store(b)));
    regions.iter().all(|region| {
        let running: Vec<StoreId> =
            region.voters.iter().copied().filter(|store| !down.contains(store)).collect();
        let reached = |one: &StoreId| {
            running.iter().filter(|other| !cut(*one, **other) && !cut(**other, *one)).count()
        };
        running.iter().any(|one| reached(one) > region.voters.len() / 2)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;

    fn region(id: u64, leader: StoreId, voters: &[StoreId]) -> Region {
        Region { id, leader: Some(leader), voters: voters.to_vec(), ..Region::default() }
    }

    fn draws(
        whom: Who,
        regions: &[Region],
        down: &[StoreId],
    ) -> Vec<Option<(Region, Vec<StoreId>)>> {
        let down = down.iter().copied().collect();
        (0..50)
            .map(|seed| choose(whom, regions, &down, &mut ChaCha8Rng::seed_from_u64(seed)))
            .collect()
    }

    #[test]
    fn roles_are_kept() {
        let regions = [region(1, 10, &[10, 11, 12, 13, 14])];
        for (_, stores) in draws(Who::TwoFollowers, &regions, &[]).into_iter().flatten() {
            assert_eq!(stores.len(), 2);
            assert!(!stores.contains(&10) && stores[0] != stores[1]);
        }
        for (_, stores) in draws(Who::Leader, &regions, &[]).into_iter().flatten() {
            assert_eq!(stores, [10]);
        }
        let any: BTreeSet<_> =
            draws(Who::Two, &regions, &[]).into_iter().flatten().flat_map(|it| it.1).collect();
        assert_eq!(any.into_iter().collect::<Vec<_>>(), [10, 11, 12, 13, 14], "all are drawn");
    }

    #[test]
    fn who_is_down_is_not_hurt_again() {
        let regions = [region(1, 10, &[10, 11, 12])];
        assert!(draws(Who::One, &regions, &[10]).iter().all(Option::is_none), "no leader runs");
        assert!(draws(Who::TwoFollowers, &regions, &[11]).iter().all(Option::is_none));
        for (_, stores) in draws(Who::Two, &regions, &[11]).into_iter().flatten() {
            assert!(!stores.contains(&11));
        }
        let two = [region(1, 10, &[10, 11, 12]), region(2, 20, &[20, 21, 22])];
        assert!(draws(Who::Leader, &two, &[10]).iter().flatten().all(|it| it.0.id == 2));
    }

    #[test]
    fn followers_that_lead_nothing_come_first() {
        let regions = [region(1, 10, &[10, 11, 12, 13]), region(2, 11, &[11, 12, 13])];
        let of_first = draws(Who::TwoFollowers, &regions, &[]).into_iter().flatten();
        for (_, stores) in of_first.filter(|(region, _)| region.id == 1) {
            assert!(!stores.contains(&11), "{stores:?}");
        }
    }

    #[test]
    fn a_replica_moves_from_a_follower_to_a_store_that_runs_and_has_none() {
        let regions = [region(1, 10, &[10, 11, 12])];
        let down = BTreeSet::from([14]);
        for seed in 0..50 {
            let mut random = ChaCha8Rng::seed_from_u64(seed);
            let (_, from, to) =
                choose_move(&regions, &[10, 11, 12, 13, 14], &down, &BTreeMap::new(), &mut random)
                    .expect("13 has none");
            assert!((from == 11 || from == 12) && to == 13, "{from} to {to}");
            assert!(
                choose_move(&regions, &[10, 11, 12, 14], &down, &BTreeMap::new(), &mut random)
                    .is_none()
            );
        }
    }

    #[test]
    fn majorities_are_counted() {
        let regions = [region(1, 10, &[10, 11, 12]), region(2, 20, &[10, 20, 21, 22, 23])];
        let none = BTreeSet::new();
        let runs = |down: &[StoreId], cuts: &BTreeSet<_>| {
            majority_runs(&regions, &down.iter().copied().collect(), cuts)
        };
        assert!(runs(&[], &none) && runs(&[10, 20], &none));
        assert!(!runs(&[10, 11], &none) && !runs(&[20, 21, 22], &none));
        let cut = |a, b| (NetworkPlace::Store(a), NetworkPlace::Store(b));
        assert!(runs(&[], &BTreeSet::from([cut(10, 11)])), "12 reaches both");
        assert!(!runs(&[12], &BTreeSet::from([cut(10, 11)])), "one way is not enough");
    }
}
