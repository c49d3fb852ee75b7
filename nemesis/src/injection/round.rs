//! Makes overlapping faults meet on the same stores.
//!
//! A round is a fault and those that overlap it. Its changes go to the regions of the stores that
//! it has impaired, one to each region. Its later pauses and stalls hit the sides of its first
//! change: `leader` is the store that led then, and any other victim is the change's target. Pure.

use crate::{Region, StoreId, Who};
use rand::{RngExt, seq::SliceRandom};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

/// A region as it was, the store that loses its leadership or replica, and the one that gets it.
pub(crate) type Change = (Region, StoreId, StoreId);

/// What the faults of the current round have chosen.
#[derive(Debug, Default)]
pub(crate) struct Round {
    /// The first store that was impaired, with true if it was chosen as a leader.
    victim: Option<(StoreId, bool)>,
    changes: Vec<Change>,
}

impl Round {
    pub fn note_victims(&mut self, region: &Region, stores: &[StoreId]) {
        self.victim = self.victim.or(stores.first().map(|it| (*it, region.leader == Some(*it))));
    }

    /// The region of the first change, and the store on one side of it.
    pub fn side(&self, victim: Who) -> Option<(Region, StoreId)> {
        let (region, _, to) = self.changes.first()?;
        match victim {
            Who::Leader => Some((region.clone(), region.leader?)),
            Who::Follower | Who::One => Some((region.clone(), *to)),
            _ => None,
        }
    }

    /// Draws a move of a replica to one of `stores`, or without those a transfer of leadership.
    pub fn draw_change(
        &mut self,
        (regions, stores): (&[Region], Option<&[StoreId]>),
        down: &BTreeSet<StoreId>,
        turns: &BTreeMap<StoreId, u32>,
        random: &mut impl RngExt,
    ) -> Option<Change> {
        let mut all = Vec::new();
        for region in regions {
            let Some(leader) = region.leader.filter(|it| !down.contains(it)) else { continue };
            let holds = |it: &&StoreId| region.voters.contains(it) || region.learners.contains(it);
            for &voter in &region.voters {
                match stores {
                    Some(stores) => {
                        all.extend(
                            stores.iter().filter(|it| !holds(it)).map(|to| (region, voter, *to)),
                        );
                    }
                    None => all.push((region, leader, voter)),
                }
            }
        }
        all.retain(|(_, from, to)| from != to && !down.contains(to));
        all.shuffle(random);
        let is_alone = self.victim.is_none() && self.changes.is_empty();
        let (region, from, to) = all.into_iter().min_by_key(|(region, from, to)| {
            let is_taken = self.changes.iter().any(|it| it.0.id == region.id);
            let meets = self.victim.map(|(store, as_leader)| {
                let (leads, is_target) = (region.leader == Some(store), *to == store);
                (if as_leader { leads } else { is_target }, leads || is_target || *from == store)
            });
            let is_parallel = self.changes.first().is_some_and(|it| (it.1, it.2) == (*from, *to));
            (is_taken, Reverse((meets, is_parallel)), turns.get(to).filter(|_| is_alone))
        })?;
        self.changes.push((region.clone(), from, to));
        Some((region.clone(), from, to))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;

    /// Store 2 follows in the first, leads the second, and has no replica of the third.
    fn regions() -> [Region; 3] {
        [(1, [1, 2, 3]), (2, [2, 4, 5]), (3, [4, 5, 6])].map(|(id, voters)| Region {
            id,
            leader: Some(voters[0]),
            voters: voters.into(),
            ..Region::default()
        })
    }

    fn draw(round: &mut Round, stores: Option<&[StoreId]>, seed: u64) -> (u64, StoreId, StoreId) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let change = round.draw_change((&regions(), stores), &[5].into(), &[].into(), random);
        change.map(|(region, from, to)| (region.id, from, to)).expect("a change")
    }

    #[test]
    fn transfers_meet_the_impaired_store_first_and_later_faults_hit_their_sides() {
        for seed in 0..20 {
            let mut round = Round::default();
            round.note_victims(&regions()[0], &[2]);
            assert_eq!(round.side(Who::Leader), None);
            let changes = [(); 3].map(|()| draw(&mut round, None, seed));
            assert_eq!(changes, [(1, 1, 2), (2, 2, 4), (3, 4, 6)]);
            let sides = [Who::Leader, Who::Follower, Who::Two].map(|it| Some(round.side(it)?.1));
            assert_eq!(sides, [Some(1), Some(2), None]);
        }
    }

    #[test]
    fn a_replica_moves_to_an_impaired_follower_and_under_an_impaired_leader() {
        for seed in 0..20 {
            for (chosen_in, moved) in [(0, 3), (1, 2)] {
                let mut round = Round::default();
                round.note_victims(&regions()[chosen_in], &[2]);
                let (region, _, to) = draw(&mut round, Some(&[1, 2, 3, 4, 5, 6]), seed);
                assert_eq!((region, to == 2), (moved, chosen_in == 0));
            }
        }
    }
}
