//! The newest epoch that was applied in each region. A simulation reads it to learn of changes that
//! PD has not heard of yet; no decision of a store depends on it.

use proto::metapb::{Region, RegionEpoch};
use std::collections::BTreeMap;

/// The newest epoch of each region, by its id.
#[derive(Debug, Clone, Default)]
pub struct NewestEpochs(BTreeMap<u64, RegionEpoch>);

impl NewestEpochs {
    /// The newest epoch of a region, if any was noted.
    pub fn of(&self, region_id: u64) -> Option<RegionEpoch> {
        self.0.get(&region_id).copied()
    }

    /// Takes over the epochs of `other` that are newer.
    pub fn merge(&mut self, other: &Self) {
        for (region_id, epoch) in &other.0 {
            self.raise(*region_id, *epoch);
        }
    }

    /// Notes the region of a peer. One that awaits its first snapshot has no members and no epoch.
    pub(super) fn note(&mut self, region: &Region) {
        if let Some(epoch) = region.region_epoch.filter(|_| !region.peers.is_empty()) {
            self.raise(region.id, epoch);
        }
    }

    fn raise(&mut self, region_id: u64, epoch: RegionEpoch) {
        // Both counters only grow along a region's log.
        let newest = self.0.entry(region_id).or_insert(epoch);
        newest.conf_ver = newest.conf_ver.max(epoch.conf_ver);
        newest.version = newest.version.max(epoch.version);
    }
}
