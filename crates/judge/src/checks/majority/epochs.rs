//! The epochs that PD has reported, and the time for which each certainly applied.
//!
//! PD's view may be late, so a report only shows that an epoch has begun. Even then, a follower
//! that missed the change could be elected under the previous one. An epoch is therefore the only
//! possible one from the first write that commits after its report, until its last confirmation.
//!
//! A split changes no voter. So a later epoch of a key that [`continues`] an earlier one
//! is settled with it, and confirms it for that key.

use evidence::records::membership::is_part;
use nemesis::{Membership, RegionId};
use std::{collections::BTreeMap, ops::Bound};

/// The check of a majority is polynomial in the replicas, so a report with more is ignored.
const REPLICAS_MAX: usize = 32;
/// With more versions between two reports, a key may have been split off, moved to other voters,
/// moved back and merged. A split takes one version, and a merge two.
const VERSIONS_MAX: u64 = 2;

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
    /// The epoch that was last replaced. The other parts of a split region follow the first.
    replaced: Option<usize>,
}

/// Returns true if the keys that two epochs share had the same voters from one to the other.
fn continues(earlier: &Membership, later: &Membership) -> bool {
    later.version.checked_sub(earlier.version).is_some_and(|it| it <= VERSIONS_MAX)
        && (later.conf_ver, &later.voters, &later.outgoing)
            == (earlier.conf_ver, &earlier.voters, &earlier.outgoing)
        // The target of a merge has a `conf_ver` of its own.
        && (later.region == earlier.region || is_part(later, earlier))
}

fn has_key(members: &Membership, key: &[u8]) -> bool {
    &members.start.0[..] <= key && (members.end.0.is_empty() || key < &members.end.0[..])
}

impl Epochs {
    /// Adds an epoch in place of those that it overlaps.
    pub fn add(&mut self, members: Membership, reported_ns: u64, settled_ns: Option<u64>) {
        let (start, end) = (&members.start.0, &members.end.0);
        self.replaced = self.of_key(start).or(self.replaced);
        let parent = self.replaced.map(|index| &self.all[index]);
        let parent =
            parent.filter(|it| is_part(&members, &it.members) && continues(&it.members, &members));
        let settled_ns = settled_ns.or(parent.and_then(|it| it.settled_ns));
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

    /// Returns true if a key of an epoch is known to have had its voters until this time.
    pub fn lasted(&self, epoch: usize, key: &[u8], until_ns: u64) -> bool {
        let mut earlier = &self.all[epoch];
        let mut later = self.all[epoch + 1..].iter().filter(|it| has_key(&it.members, key));
        while earlier.confirmed_ns < until_ns {
            match later.next() {
                Some(next) if continues(&earlier.members, &next.members) => earlier = next,
                _ => return false,
            }
        }
        true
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
        has_key(&self.all[*index].members, key).then_some(*index)
    }
}
