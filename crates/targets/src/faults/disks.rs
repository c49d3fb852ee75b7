//! The disks of stores and PD: made where faults of disks are asked for, and hurt by them.
//!
//! In: a fault's disturbance, and its end. Out: the condition of each disk under all disturbances
//! in force (the slowest wins), and the effect in words. The file system itself is the crate
//! `disk`.

use crate::{
    UnderTestError,
    faults::fuse::{Disk, DiskCondition, DiskCounts, DiskOperation, Failing, Lost},
};
use nemesis::{DiskErrors, Disturbance, FailingOperation, NetworkPlace, StoreId};
use parking_lot::Mutex;
use std::{collections::BTreeMap, path::Path, sync::Arc, time::Duration};

/// The time in which a store should meet the failure of its disk and end.
pub const FAILS_WITHIN: Duration = Duration::from_secs(10);
/// The time in which a store may read something that it does not have in memory.
pub const READS_WITHIN: Duration = Duration::from_secs(2);
/// The time after which a store has survived an error: longer than it may take to end.
pub const SURVIVES_AFTER: Duration = Duration::from_secs(3);
/// The time in which a store ends that has met an error.
pub const ENDS_WITHIN: Duration = Duration::from_millis(500);
/// The time between two looks at a process.
pub const LOOK_EVERY: Duration = Duration::from_millis(10);

/// The files in which a bit may flip, by words in their paths: sorted files of RocksDB and fjall.
const SORTED_FILES: &[&str] = &[".sst", "/tables/"];
/// The file that a real store leaves when it finds its data damaged, and without whose removal it
/// does not start again.
pub const PANIC_MARK: &str = "panic_mark_file";

/// Makes the disk of a process in a run's directory.
pub fn new(run_path: &Path, name: &str) -> Result<Arc<Disk>, UnderTestError> {
    let data = run_path.join("data");
    let disk = Disk::new(&data.join(name), &data.join(format!(".{name}-unlinked")));
    disk.map_err(UnderTestError::Io)
}

/// The free space of an almost full disk of this size. TiKV considers a disk almost full between
/// its reserve and half of it.
pub fn almost_full_bytes(disk_bytes: u64) -> u64 {
    cluster::store::disk_reserve_bytes(disk_bytes) / 8 * 7
}

/// The operations of a disk that fail with these errors.
pub fn failing(errors: DiskErrors) -> Failing {
    let which = match errors.operation {
        FailingOperation::Read => DiskOperation::Read,
        FailingOperation::Write => DiskOperation::Write,
        FailingOperation::Sync => DiskOperation::Sync,
    };
    Failing { which, once: errors.once }
}

/// The losses of a power failure in words; `None` = nothing was lost.
pub fn describe(lost: &Lost) -> Option<String> {
    let counted = |number: u64, what: &str| match number {
        0 => None,
        1 => Some(format!("1 {what}")),
        _ => Some(format!("{number} {what}s")),
    };
    let bytes = |it| format!("{it} ({} bytes)", lost.bytes);
    let parts = [
        counted(lost.writes, "unsynced write").map(bytes),
        counted(lost.names, "unsynced directory change"),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let torn = if lost.torn { ", one torn" } else { "" };
    (!parts.is_empty()).then(|| format!("lost {}{torn}", parts.join(" and ")))
}

/// The disks of a cluster's stores, and of PD.
#[derive(Debug, Default)]
pub struct Disks {
    disks: Mutex<BTreeMap<NetworkPlace, Arc<Disk>>>,
    in_force: Mutex<BTreeMap<usize, InForce>>,
}

/// A disturbance in force.
#[derive(Debug)]
struct InForce {
    what: Disturbance,
    place: NetworkPlace,
    before: DiskCounts,
    /// The time that it adds to each operation, and what the disk had measured before.
    delay: Option<(Duration, (u64, Duration))>,
    /// True once the disk is healed, while its store is still to be started.
    is_over: bool,
}

/// The effect of a disturbance that is over.
#[derive(Debug, Default)]
pub struct EndedDisturbance {
    /// The effect in words; `None` = it had none.
    pub touched: Option<String>,
    /// The store that errors may have ended.
    pub to_revive: Option<StoreId>,
    /// The store that still has in memory what a wrong disk returned.
    pub to_restart: Option<StoreId>,
}

impl Disks {
    /// The disks by their owners.
    pub fn of(disks: BTreeMap<NetworkPlace, Arc<Disk>>) -> Self {
        Self { disks: Mutex::new(disks), in_force: Mutex::default() }
    }

    /// Adds the disks of new stores.
    pub fn extend(&self, disks: BTreeMap<NetworkPlace, Arc<Disk>>) {
        self.disks.lock().extend(disks);
    }

    fn disk(&self, place: NetworkPlace) -> Option<Arc<Disk>> {
        self.disks.lock().get(&place).cloned()
    }

    /// Begins a fault's disturbance. Returns false if it is none of these disks.
    pub fn disturb(&self, fault: usize, what: &Disturbance) -> bool {
        let place = match *what {
            Disturbance::SlowDisk { place, .. } | Disturbance::HungDisk { place } => place,
            Disturbance::DiskFull { store }
            | Disturbance::DiskAlmostFull { store }
            | Disturbance::FlippedBit { store } => NetworkPlace::Store(store),
            _ => return false,
        };
        let Some(disk) = self.disk(place) else { return false };
        let it = InForce {
            what: what.clone(),
            place,
            before: disk.counts(),
            delay: None,
            is_over: false,
        };
        let mut in_force = self.in_force.lock();
        in_force.insert(fault, it);
        self.apply(&in_force, place);
        true
    }

    /// Makes a slow disk add a fixed time to each operation.
    pub(crate) fn delay(&self, fault: usize, delay: Duration) {
        let mut in_force = self.in_force.lock();
        let Some(it) = in_force.get_mut(&fault) else { return };
        let place = it.place;
        it.delay = self.disk(place).map(|disk| (delay, disk.delayed()));
        self.apply(&in_force, place);
    }

    /// The store whose disk a fault slows down or blocks.
    pub(crate) fn stalled_store(&self, fault: usize) -> Option<StoreId> {
        match self.in_force.lock().get(&fault)?.what {
            Disturbance::HungDisk { place: NetworkPlace::Store(store) }
            | Disturbance::SlowDisk { place: NetworkPlace::Store(store), .. } => Some(store),
            _ => None,
        }
    }

    /// Forgets a disturbance that was ended, once its store runs.
    pub fn forget(&self, fault: usize) {
        self.in_force.lock().remove(&fault);
    }

    /// Ends a fault's disturbance; `None` = it was none of these disks. Says the same again until
    /// the disturbance is forgotten.
    pub fn end(&self, fault: usize) -> Option<EndedDisturbance> {
        let mut in_force = self.in_force.lock();
        let it = in_force.get_mut(&fault)?;
        it.is_over = true;
        let now = self.disk(it.place)?.counts();
        let (count, description) = match &it.what {
            Disturbance::SlowDisk { times, .. } => {
                (now.slowed - it.before.slowed, format!("took {times} times as long"))
            }
            Disturbance::HungDisk { .. } => (now.hung - it.before.hung, "waited".to_owned()),
            Disturbance::FlippedBit { .. } => {
                (now.flipped - it.before.flipped, "returned a flipped bit".to_owned())
            }
            // No operation fails: the effect is in the store's log.
            Disturbance::DiskAlmostFull { .. } => (0, String::new()),
            _ => (now.refused - it.before.refused, "failed with ENOSPC".to_owned()),
        };
        let operations = if count == 1 { "operation" } else { "operations" };
        let touched = match it.delay {
            Some((delay, before)) => {
                let (count, total) = self.disk(it.place)?.delayed();
                let total = total.saturating_sub(before.1);
                crate::faults::measured_delay::confirmed(operations, count - before.0, total, delay)
            }
            None => (count > 0).then(|| format!("{count} {operations} {description}")),
        };
        let (mut to_revive, mut to_restart) = (None, None);
        match it.what {
            Disturbance::DiskFull { store } if count > 0 => to_revive = Some(store),
            Disturbance::FlippedBit { store } => to_restart = Some(store),
            _ => {}
        }
        let place = it.place;
        self.apply(&in_force, place);
        Some(EndedDisturbance { touched, to_revive, to_restart })
    }

    /// Sets a disk to the sum of the disturbances in force.
    fn apply(&self, in_force: &BTreeMap<usize, InForce>, place: NetworkPlace) {
        let Some(disk) = self.disk(place) else { return };
        let mut sum = DiskCondition::HEALTHY;
        let active = in_force.values().filter(|it| it.place == place && !it.is_over);
        disk.set_delay(active.clone().filter_map(|it| Some(it.delay?.0)).max().unwrap_or_default());
        for it in active {
            match it.what {
                Disturbance::SlowDisk { times, .. } => sum.times = sum.times.max(times),
                Disturbance::HungDisk { .. } => sum.hung = true,
                Disturbance::FlippedBit { .. } => sum.flips_in = SORTED_FILES,
                Disturbance::DiskAlmostFull { .. } => {
                    let size = rustix::fs::statvfs(disk.root()).map(|it| it.f_blocks * it.f_frsize);
                    sum.free_bytes_max = almost_full_bytes(size.unwrap_or(u64::MAX));
                }
                _ => sum.full = true,
            }
        }
        disk.change(|it| *it = DiskCondition { failing: it.failing, ..sum });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn disturbances_of_one_disk_add_up_and_end_one_by_one() {
        let dir = tempfile::tempdir().expect("a directory");
        let disk = new(dir.path(), "store-1").expect("made");
        let place = NetworkPlace::Store(1);
        let disks = Disks::of(BTreeMap::from([(place, Arc::clone(&disk))]));
        assert!(disks.disturb(0, &Disturbance::SlowDisk { place, times: 10 }));
        assert!(disks.disturb(1, &Disturbance::SlowDisk { place, times: 5 }));
        assert!(disks.disturb(2, &Disturbance::HungDisk { place }));
        assert!(!disks.disturb(3, &Disturbance::HungDisk { place: NetworkPlace::Pd }));
        assert!(!disks.disturb(3, &Disturbance::PdPaused(NetworkPlace::Pd)));
        let now = || disk.change_and_see();
        assert_eq!(now(), (10, true, false));
        assert!(disks.end(0).is_some_and(|restored| restored.touched.is_none()));
        assert_eq!(now(), (5, true, false));
        assert!(disks.end(2).is_some() && disks.end(1).is_some() && disks.end(1).is_some());
        disks.forget(1);
        assert!(disks.end(1).is_none());
        assert_eq!(now(), (1, false, false));
    }

    trait Seen {
        fn change_and_see(&self) -> (u64, bool, bool);
    }

    impl Seen for Disk {
        fn change_and_see(&self) -> (u64, bool, bool) {
            let mut seen = (0, false, false);
            self.change(|it| seen = (it.times, it.hung, it.full));
            seen
        }
    }

    #[test]
    fn what_was_lost_is_said() {
        let lost = Lost { writes: 2, bytes: 700, names: 1, torn: true };
        let said = "lost 2 unsynced writes (700 bytes) and 1 unsynced directory change, one torn";
        assert_eq!(describe(&lost).as_deref(), Some(said));
        assert_eq!(describe(&Lost::default()), None);
    }
}
