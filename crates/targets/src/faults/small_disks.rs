//! Small file systems in memory under the data of stores, which can be full where FUSE is missing.
//!
//! In: the directories of stores, and faults that fill a disk. Out: a mount over each directory,
//! and the effect of each fault in words. Only root can mount them, and everybody sees them. So
//! they are noted for `heal` before they are there, and unmounted once the stores have ended.
//!
//! **A full disk** is one that was made as small as its contents. Nothing has to be written for
//! that, and space that a store gives back can be used again, as on a real disk.

use crate::faults::disks::{EndedDisturbance, almost_full_bytes};
use nemesis::{Disturbance, StoreId};
use parking_lot::Mutex;
use rustix::{
    io::Errno,
    mount::{MountFlags, MountPropagationFlags, UnmountFlags, mount, mount_change, mount_remount},
};
use std::{
    collections::BTreeMap,
    ffi::CString,
    fs, io,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

/// The space of a disk that is not full: far more than a run's keys need, and taken from memory
/// only as far as it is used.
const SPACE_BYTES: u64 = 2 << 30;
/// The unit in which such a file system gives space away.
const PAGE_BYTES: u64 = 4096;
/// The number of sizes tried: a store may write while its disk becomes smaller.
const SIZES_TRIED_MAX: u32 = 20;
/// The time after a full disk in which a store may end because of it.
const AFTERMATH: Duration = Duration::from_secs(2);
/// The flags of the mounts.
const FLAGS: MountFlags = MountFlags::NOSUID.union(MountFlags::NODEV);

/// A file system in memory under one store's data.
#[derive(Debug)]
pub struct SmallDisk {
    directory: PathBuf,
    space: Mutex<Space>,
}

/// The space of a disk.
#[derive(Debug, Clone, Copy)]
enum Space {
    Enough,
    None,
    /// There is some again since then.
    Again(Instant),
}

impl SmallDisk {
    /// A disk that is not mounted yet.
    pub fn new(directory: PathBuf) -> Self {
        Self { directory, space: Mutex::new(Space::Enough) }
    }

    /// The directory over which it is mounted.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Mounts it.
    pub fn mount(&self) -> io::Result<()> {
        fs::create_dir_all(&self.directory)?;
        mount_over(&self.directory)
    }

    /// Returns true if a store that ends now may do so because its disk is full, or just was.
    pub fn may_end_process(&self) -> bool {
        match *self.space.lock() {
            Space::Enough => false,
            Space::None => true,
            Space::Again(since) => since.elapsed() < AFTERMATH,
        }
    }

    /// Takes the free space away: all of it, or almost all. The store may then use up the rest.
    fn fill(&self, almost: bool) -> io::Result<()> {
        *self.space.lock() = Space::None;
        for doubled in 0..SIZES_TRIED_MAX {
            let known = rustix::fs::statvfs(&self.directory)?;
            let used = (known.f_blocks - known.f_bfree) * known.f_frsize;
            let room = if doubled == 0 { 0 } else { PAGE_BYTES << doubled };
            let free = if almost { almost_full_bytes(used) } else { 0 };
            match self.resize(used.max(PAGE_BYTES) + room + free) {
                Err(Errno::INVAL) => {}
                done => return Ok(done?),
            }
        }
        Err(io::Error::other("the store writes faster than its disk can be filled"))
    }

    /// Returns true if there is no free space.
    fn is_full(&self) -> bool {
        rustix::fs::statvfs(&self.directory).is_ok_and(|known| known.f_bavail == 0)
    }

    /// Gives the free space back.
    fn empty(&self) -> io::Result<()> {
        self.resize(SPACE_BYTES)?;
        *self.space.lock() = Space::Again(Instant::now());
        Ok(())
    }

    fn resize(&self, bytes: u64) -> Result<(), Errno> {
        mount_remount(&self.directory, FLAGS, options(bytes).as_c_str())
    }
}

fn options(bytes: u64) -> CString {
    CString::new(format!("size={bytes}")).unwrap_or_default()
}

fn mount_over(directory: &Path) -> io::Result<()> {
    Ok(mount("jepsen-tikv", directory, "tmpfs", FLAGS, options(SPACE_BYTES).as_c_str())?)
}

/// Mounts such a disk in a namespace of this process's own, which takes it along when it ends. The
/// error says why that is not possible here.
pub fn probe(directory: &Path) -> io::Result<()> {
    nix::sched::unshare(nix::sched::CloneFlags::CLONE_NEWNS)?;
    mount_change("/", MountPropagationFlags::PRIVATE | MountPropagationFlags::REC)?;
    mount_over(directory)
}

/// Returns true if something is mounted over a directory.
pub fn is_mounted(directory: &Path) -> bool {
    let device = |path: &Path| fs::metadata(path).map(|known| known.dev()).ok();
    let above = directory.parent().and_then(device);
    device(directory).is_some_and(|here| above.is_some_and(|above| here != above))
}

/// Unmounts such a disk, if it is there. A process that still uses the disk keeps it until the
/// process ends.
pub fn unmount(directory: &Path) -> io::Result<()> {
    if !is_mounted(directory) {
        return Ok(());
    }
    Ok(rustix::mount::unmount(directory, UnmountFlags::DETACH | UnmountFlags::NOFOLLOW)?)
}

/// The small disks of a cluster's stores.
#[derive(Debug, Default)]
pub struct SmallDisks {
    disks: Mutex<BTreeMap<StoreId, Arc<SmallDisk>>>,
    in_force: Mutex<BTreeMap<usize, InForce>>,
}

/// A fault that has filled a disk.
#[derive(Debug)]
struct InForce {
    store: StoreId,
    /// True once the disk may have space again, while its store is still to be started.
    is_over: bool,
    /// The effect in words, once it is over.
    touched: Option<String>,
}

impl SmallDisks {
    /// The disks by store.
    pub fn of(disks: BTreeMap<StoreId, Arc<SmallDisk>>) -> Self {
        Self { disks: Mutex::new(disks), in_force: Mutex::default() }
    }

    /// Adds the disks of new stores.
    pub fn extend(&self, disks: BTreeMap<StoreId, Arc<SmallDisk>>) {
        self.disks.lock().extend(disks);
    }

    /// Begins a fault's disturbance; `None` = it is none of these disks.
    pub fn disturb(&self, fault: usize, what: &Disturbance) -> Option<io::Result<()>> {
        let (Disturbance::DiskFull { store } | Disturbance::DiskAlmostFull { store }) = *what
        else {
            return None;
        };
        let disk = self.disks.lock().get(&store)?.clone();
        // The fault is noted first, so that a half-applied one is undone too.
        self.in_force.lock().insert(fault, InForce { store, is_over: false, touched: None });
        Some(disk.fill(matches!(what, Disturbance::DiskAlmostFull { .. })))
    }

    /// Ends a fault's disturbance; `None` = it was none of these disks. Says the same again until
    /// the disturbance is forgotten.
    pub fn end(&self, fault: usize) -> Option<io::Result<EndedDisturbance>> {
        let mut in_force = self.in_force.lock();
        let it = in_force.get(&fault)?;
        let (store, disk) = (it.store, self.disks.lock().get(&it.store)?.clone());
        let touched = if it.is_over {
            it.touched.clone()
        } else {
            disk.is_full().then(|| "no space was left".to_owned())
        };
        let others =
            |(other, it): (&usize, &InForce)| *other != fault && it.store == store && !it.is_over;
        if !in_force.iter().any(others)
            && let Err(error) = disk.empty()
        {
            return Some(Err(error));
        }
        in_force.insert(fault, InForce { store, is_over: true, touched: touched.clone() });
        Some(Ok(EndedDisturbance {
            touched,
            to_revive: Some(store),
            ..EndedDisturbance::default()
        }))
    }

    /// Forgets a disturbance that was ended, once its store runs.
    pub fn forget(&self, fault: usize) {
        self.in_force.lock().remove(&fault);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Unmounts when it is dropped, also by a test that fails.
    struct Mounted(Arc<SmallDisk>);

    impl Drop for Mounted {
        fn drop(&mut self) {
            unmount(self.0.directory()).expect("unmounted");
        }
    }

    #[test]
    #[ignore = "needs root"]
    fn a_full_disk_takes_nothing_until_its_last_fault_is_over() {
        let place = tempfile::tempdir().expect("a directory");
        let disk = Arc::new(SmallDisk::new(place.path().join("store-1")));
        disk.mount().expect("root can mount a tmpfs");
        let mounted = Mounted(Arc::clone(&disk));
        let write = |name: &str| fs::write(disk.directory().join(name), [1; 8192]);
        write("before").expect("there is space");
        let disks = SmallDisks::of(BTreeMap::from([(1, Arc::clone(&disk))]));
        let full = Disturbance::DiskFull { store: 1 };
        assert!(disks.disturb(0, &Disturbance::DiskFull { store: 2 }).is_none());
        for fault in [0, 1] {
            disks.disturb(fault, &full).expect("ours").expect("filled");
        }
        assert_eq!(write("during").expect_err("full").kind(), io::ErrorKind::StorageFull);
        let end = |fault| disks.end(fault).map(|ended| ended.expect("ended").touched);
        let touched = Some(Some("no space was left".to_owned()));
        assert_eq!(end(0), touched);
        assert!(write("during").is_err() && disk.may_end_process());
        assert_eq!((end(1), end(1)), (touched.clone(), touched));
        write("after").expect("there is space again");
        disks.forget(1);
        assert_eq!(end(1), None);
        drop(mounted);
        assert!(!is_mounted(disk.directory()) && !disk.directory().join("before").exists());
    }
}
