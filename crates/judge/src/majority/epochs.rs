//! The epochs that PD has reported, and the time for which each certainly applied.
//!
//! PD's view may be late, so a report only shows that an epoch has begun. Even then, a follower
//! that missed the change could be elected under the previous one. An epoch is therefore the only
//! possible one from the first write that commits after its report, until its last confirmation.

use nemesis::{Membership, RegionId};
use std::{collections::BTreeMap, ops::Bound};

/// The check of a majority is polynomial in the replicas, so a report with more is ignored.
const REPLICAS_MAX: usize = 32;

#[derive(Debug, Clone)]
pub(super) struct Epoch {
    pub members: Membership,
    pub reported_ns: u64,
    /// When the previous epoch became impossible.
    pub settled_ns: Option<u64>,
    /// The last time at which the next epoch is known not to have begun.
    pub confirmed_ns: u64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Epochs {
    pub all: Vec<Epoch>,
    /// The index of each range's newest epoch, by its start. The ranges do not overlap.
    current: BTreeMap<Vec<u8>, usize>,
    last_of_region: BTreeMap<RegionId, usize>,
}

impl Epochs {
    /// Adds an epoch in place of those that it overlaps.
    pub fn add(&mut self, members: Membership, reported_ns: u64, settled_ns: Option<u64>) {
        let (start, end) = (&members.start.0, &members.end.0);
        let first = self.of_key(start).map_or(start, |index| &self.all[index].members.start.0);
        let later = self.current.range(first.clone()..).map(|(start, _)| start);
        let overlapping: Vec<_> =
            later.take_while(|it| end.is_empty() || *it < end).cloned().collect();
        for start in overlapping {
            self.current.remove(&start);
        }
        if !members.voters.is_empty() && members.stores().len() <= REPLICAS_MAX {
            self.current.insert(start.clone(), self.all.len());
            self.last_of_region.insert(members.region, self.all.len());
            self.all.push(Epoch { members, reported_ns, settled_ns, confirmed_ns: 0 });
        }
    }

    pub fn last_of_region(&mut self, region: RegionId) -> Option<&mut Epoch> {
        self.all.get_mut(*self.last_of_region.get(&region)?)
    }

    pub fn current(&self) -> impl ExactSizeIterator<Item = &Epoch> {
        self.current.values().map(|index| &self.all[*index])
    }

    /// The index of a key's newest epoch. The key is in the form of regions' bounds.
    pub fn of_key(&self, key: &[u8]) -> Option<usize> {
        let up_to = (Bound::Unbounded, Bound::Included(key));
        let (_, index) = self.current.range::<[u8], _>(up_to).next_back()?;
        let end = &self.all[*index].members.end.0;
        (end.is_empty() || key < &end[..]).then_some(*index)
    }
}
