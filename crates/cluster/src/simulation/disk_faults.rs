//! The faults of the simulated disks: slow and full ones, ones that hang, and ones that fail at
//! their next write.
//!
//! In: faults, and each write. Out: the duration of the write, or its failure. It does not know the
//! written data.

use super::network::NetworkNode;
use std::collections::{BTreeMap, BTreeSet};

/// The faults of all disks.
#[derive(Debug, Default)]
pub struct DiskFaults {
    /// The factor and the added microseconds of each slow disk.
    slowness: BTreeMap<NetworkNode, (u64, u64)>,
    failing: BTreeSet<NetworkNode>,
    slow_writes: BTreeMap<NetworkNode, u64>,
    full: BTreeSet<NetworkNode>,
    refused_writes: BTreeMap<NetworkNode, u64>,
    /// The writes that wait for disks that hang, by the incarnations of their owners.
    hung: BTreeMap<NetworkNode, Vec<u64>>,
    hung_writes: BTreeMap<NetworkNode, u64>,
}

impl DiskFaults {
    /// Lets a disk be full, or no longer.
    pub fn fill(&mut self, owner: NetworkNode, full: bool) {
        if full {
            self.full.insert(owner);
        } else {
            self.full.remove(&owner);
        }
    }

    /// The number of writes that a disk has ever refused since it was full.
    pub fn refused_writes(&self, owner: NetworkNode) -> u64 {
        self.refused_writes.get(&owner).copied().unwrap_or_default()
    }

    /// Lets a disk hang.
    pub fn hang(&mut self, owner: NetworkNode) {
        self.hung.entry(owner).or_default();
    }

    /// Ends the hanging of a disk, and returns the writes that waited.
    pub fn end_hang(&mut self, owner: NetworkNode) -> Vec<u64> {
        self.hung.remove(&owner).unwrap_or_default()
    }

    /// Returns true if a finished write has to wait, since the disk hangs.
    pub fn waits(&mut self, owner: NetworkNode, incarnation: u64) -> bool {
        let Some(waiting) = self.hung.get_mut(&owner) else { return false };
        waiting.push(incarnation);
        *self.hung_writes.entry(owner).or_default() += 1;
        true
    }

    /// The number of writes that ever waited for a disk.
    pub fn hung_writes(&self, owner: NetworkNode) -> u64 {
        self.hung_writes.get(&owner).copied().unwrap_or_default()
    }

    /// Slows a disk by a factor and a delay from now on.
    pub fn slow(&mut self, owner: NetworkNode, times: u64, delay_us: u64) {
        if times > 1 || delay_us > 0 {
            self.slowness.insert(owner, (times, delay_us));
        } else {
            self.slowness.remove(&owner);
        }
    }

    /// Returns true if a disk is slow or hangs.
    pub fn hurts(&self, owner: NetworkNode) -> bool {
        self.slowness.contains_key(&owner) || self.hung.contains_key(&owner)
    }

    /// Lets a disk fail at its next write.
    pub fn fail(&mut self, owner: NetworkNode) {
        self.failing.insert(owner);
    }

    /// Cancels the failure of a disk.
    pub fn spare(&mut self, owner: NetworkNode) {
        self.failing.remove(&owner);
    }

    /// Returns the duration of a write that takes `usual_us` on a healthy disk; `None` = the write
    /// fails.
    pub fn write(&mut self, owner: NetworkNode, usual_us: u64) -> Option<u64> {
        if self.full.contains(&owner) {
            *self.refused_writes.entry(owner).or_default() += 1;
            return None;
        }
        if self.failing.remove(&owner) {
            return None;
        }
        let Some((times, delay_us)) = self.slowness.get(&owner) else { return Some(usual_us) };
        *self.slow_writes.entry(owner).or_default() += 1;
        Some(usual_us * times + delay_us)
    }

    /// The number of writes that a disk has ever done while it was slow.
    pub fn slow_writes(&self, owner: NetworkNode) -> u64 {
        self.slow_writes.get(&owner).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::{DiskFaults, NetworkNode::Store};

    #[test]
    fn a_full_disk_refuses_and_one_that_hangs_keeps_writes_until_it_is_let_go() {
        let mut faults = DiskFaults::default();
        faults.fill(Store(1), true);
        assert_eq!((faults.write(Store(1), 5), faults.write(Store(2), 5)), (None, Some(5)));
        faults.fill(Store(1), false);
        assert_eq!((faults.write(Store(1), 5), faults.refused_writes(Store(1))), (Some(5), 1));
        assert!(!faults.waits(Store(1), 7));
        faults.hang(Store(1));
        assert!(faults.waits(Store(1), 7) && !faults.waits(Store(2), 7));
        assert_eq!((faults.end_hang(Store(1)), faults.hung_writes(Store(1))), (vec![7], 1));
        assert!(!faults.waits(Store(1), 8));
    }

    #[test]
    fn a_disk_fails_once_and_is_slow_until_it_is_not() {
        let mut faults = DiskFaults::default();
        faults.fail(Store(1));
        faults.slow(Store(2), 10, 0);
        assert_eq!((faults.write(Store(1), 5), faults.write(Store(1), 5)), (None, Some(5)));
        assert_eq!((faults.write(Store(2), 5), faults.slow_writes(Store(2))), (Some(50), 1));
        faults.slow(Store(2), 1, 0);
        faults.fail(Store(2));
        faults.spare(Store(2));
        assert_eq!((faults.write(Store(2), 5), faults.slow_writes(Store(2))), (Some(5), 1));
    }
}
