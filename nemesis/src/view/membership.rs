//! The members of a region, and which of them a majority needs. Pure.

use crate::{RegionId, StoreId};
use histories::jsonl::Text;
use rand::{RngExt, seq::SliceRandom};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A region in one epoch. Unlike [`crate::Region`], it shows both halves of a joint configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Membership {
    /// The region's id.
    pub region: RegionId,
    /// It grows with every change of the bounds.
    pub version: u64,
    /// It grows with every change of the members.
    pub conf_ver: u64,
    /// The first key, as PD has it.
    pub start: Text,
    /// The end, which is empty for no bound.
    pub end: Text,
    /// The stores of its voters.
    pub voters: BTreeSet<StoreId>,
    /// The former voters, while the configuration is joint.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub outgoing: BTreeSet<StoreId>,
    /// The stores of its learners.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub learners: BTreeSet<StoreId>,
}

impl Membership {
    /// The sets of voters that must each have a majority.
    pub fn halves(&self) -> impl Iterator<Item = &BTreeSet<StoreId>> {
        [&self.outgoing, &self.voters].into_iter().filter(|it| !it.is_empty())
    }

    /// The stores of all its replicas.
    pub fn stores(&self) -> BTreeSet<StoreId> {
        self.halves().flatten().chain(&self.learners).copied().collect()
    }

    /// Returns true if the stores that count can commit an entry.
    pub fn has_majority(&self, counts: impl Fn(StoreId) -> bool) -> bool {
        self.halves().all(|half| half.iter().filter(|it| counts(**it)).count() * 2 > half.len())
    }

    /// Its members in words, such as `voters on stores 1, 2, 3, and a learner on store 4`.
    pub fn describe(&self) -> String {
        let on = |stores: &BTreeSet<StoreId>| {
            let numbers: Vec<_> = stores.iter().map(u64::to_string).collect();
            format!("on store{} {}", if stores.len() == 1 { "" } else { "s" }, numbers.join(", "))
        };
        let voters = if self.outgoing.is_empty() {
            format!("voters {}", on(&self.voters))
        } else {
            format!("outgoing voters {} and incoming ones {}", on(&self.outgoing), on(&self.voters))
        };
        match self.learners.len() {
            0 => voters,
            1 => format!("{voters}, and a learner {}", on(&self.learners)),
            _ => format!("{voters}, and learners {}", on(&self.learners)),
        }
    }

    pub(crate) fn votes_in_all_halves(&self, store: StoreId) -> bool {
        self.halves().all(|it| it.contains(&store))
    }

    /// Draws just enough voters to take the majority of one half, and if possible not that of the
    /// other. The leader is the first of them if it is a `victim`, and is spared otherwise.
    pub(crate) fn just_enough(
        &self,
        half: &BTreeSet<StoreId>,
        leader: StoreId,
        is_victim: bool,
        random: &mut impl RngExt,
    ) -> Vec<StoreId> {
        let mut voters: Vec<_> = half.iter().copied().collect();
        voters.shuffle(random);
        voters.sort_by_key(|it| ((*it == leader) != is_victim, self.votes_in_all_halves(*it)));
        voters.truncate(half.len().div_ceil(2));
        voters
    }

    /// As many replicas outside `spared` as the region can lose and still serve.
    pub(crate) fn dispensable(&self, spared: &[StoreId]) -> Vec<StoreId> {
        let mut chosen = Vec::new();
        for store in self.stores().into_iter().filter(|it| !spared.contains(it)) {
            if self.has_majority(|it| it != store && !chosen.contains(&it)) {
                chosen.push(store);
            }
        }
        chosen
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;
    use serde_json::json;

    #[test]
    fn victims_are_just_enough_to_take_the_majority_of_one_half() {
        for mut members in [
            json!({ "voters": [1, 2, 3], "learners": [4] }),
            json!({ "voters": [1, 2, 3, 4] }),
            json!({ "voters": [1, 2, 4], "outgoing": [1, 2, 3] }),
            json!({ "voters": [1, 2, 3, 4, 6], "outgoing": [1, 2, 3, 4, 5] }),
        ] {
            let rest = json!({ "region": 7, "version": 1, "conf-ver": 1, "start": "", "end": "" });
            let fields = members.as_object_mut().expect("an object");
            fields.extend(rest.as_object().cloned().expect("an object"));
            let region: Membership = serde_json::from_value(members).expect("a membership");
            for (seed, half) in (0..40).zip(region.halves().collect::<Vec<_>>().iter().cycle()) {
                let (random, hits_leader) = (&mut ChaCha8Rng::seed_from_u64(seed), seed < 20);
                let victims = region.just_enough(half, 1, hits_leader, random);
                assert_eq!(victims.contains(&1), hits_leader);
                let is_lost = |half: &&BTreeSet<u64>| {
                    victims.iter().filter(|it| half.contains(it)).count() * 2 >= half.len()
                };
                assert_eq!(region.halves().filter(is_lost).collect::<Vec<_>>(), [*half]);
                for back in &victims {
                    assert!(region.has_majority(|it| it == *back || !victims.contains(&it)));
                }
                let others = region.dispensable(&victims);
                assert!(!others.is_empty() && region.has_majority(|it| !others.contains(&it)));
                assert!(region.learners.iter().all(|it| others.contains(it)));
            }
        }
    }
}
