//! A disk for one process: a file system in user space (FUSE) over a backing directory, which can
//! be slow, hang, be full, fail, return a flipped bit, and lose at a power failure what was not
//! synced.
//!
//! Flow: the process calls [`enter`] in a namespace of its own and becomes the program; the tester
//! calls [`Disk::serve`] with the other end of the socket. Files lie in the backing directory as
//! they are, so the tester reads them there; the mount is the process's alone. The directory and
//! its unsynced changes outlive the process, as a disk and the system's cache outlive a kill -9.
//!
//! It does not know which program writes, or how a history is judged. README.md argues the model of
//! a power failure, the namespaces, and why no cache hides a write.

mod condition;
mod entries;
mod filesystem;
mod flipped;
mod mount;
mod nodes;
mod unsynced;

pub use condition::{DiskCondition, DiskCounts, DiskOperation, Failing};
pub use mount::enter;
pub(crate) use mount::probe;
pub use unsynced::Lost;

use filesystem::Mounted;
use flipped::FlippedBit;
use nodes::Nodes;
use parking_lot::{Condvar, Mutex, MutexGuard};
use rand::Rng;
use std::{
    collections::HashMap,
    fs::File,
    io,
    os::fd::BorrowedFd,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};
use unsynced::Backing;

/// The threads that serve one process: so many of its operations are done side by side.
const THREADS: usize = 4;
/// The time after an error in which a process may end because of it.
const AFTERMATH: Duration = Duration::from_secs(2);

/// A disk.
#[derive(Debug)]
pub struct Disk {
    root: PathBuf,
    state: Mutex<State>,
    /// Woken when operations that wait may go on.
    changed: Condvar,
}

/// The state of a disk.
#[derive(Debug)]
struct State {
    backing: Backing,
    condition: DiskCondition,
    counts: DiskCounts,
    /// The time added to every operation.
    delay: Duration,
    /// The number of operations that were held back to the end, and the time that this took.
    delayed: (u64, Duration),
    /// The mount that may be used; older ones are of processes that ended.
    mount: u64,
    /// True once the process is killed: nothing waits any more, and nothing is done.
    off: bool,
    /// The errors that the process had met when the disk began to give errors, and the time at
    /// which it stopped.
    ill: (u64, Option<Instant>),
    /// The bit that is wrong, once a read has chosen it.
    flipped: Option<FlippedBit>,
    /// The reason why the directory is not what a disk would hold.
    broken: Option<String>,
    nodes: Nodes,
    /// Speaks to the kernel about the mount.
    notifier: Option<fuser::Notifier>,
    handles: HashMap<u64, Handle>,
    last_handle: u64,
}

/// An open file or directory.
#[derive(Debug, Clone)]
enum Handle {
    File {
        file: Arc<File>,
        inode: u64,
        /// Each write is synced at once (`O_SYNC`, `O_DSYNC`).
        synced: bool,
    },
    Directory(Arc<Vec<filesystem::Entry>>),
}

impl Disk {
    /// A disk that keeps its files in `root`. The folder `graves` beside it, on the same file
    /// system, is for files without names.
    pub fn new(root: &Path, graves: &Path) -> io::Result<Arc<Self>> {
        std::fs::create_dir_all(root)?;
        let state = State {
            backing: Backing::new(graves.to_owned())?,
            condition: DiskCondition::HEALTHY,
            counts: DiskCounts::default(),
            delay: Duration::ZERO,
            delayed: (0, Duration::ZERO),
            mount: 0,
            off: false,
            ill: (0, None),
            flipped: None,
            broken: None,
            nodes: Nodes::default(),
            notifier: None,
            handles: HashMap::new(),
            last_handle: 0,
        };
        let (root, changed) = (root.to_owned(), Condvar::new());
        Ok(Arc::new(Self { root, state: Mutex::new(state), changed }))
    }

    /// Serves the process at the other end of the socket, until it ends. Returns once its mount is
    /// there; blocks until then.
    pub fn serve(self: &Arc<Self>, socket: BorrowedFd<'_>) -> io::Result<()> {
        let device = mount::receive(socket)?;
        let id = {
            let mut state = self.state();
            if let Some(reason) = &state.broken {
                return Err(io::Error::other(reason.clone()));
            }
            state.mount += 1;
            state.off = false;
            state.nodes = Nodes::new(&self.root);
            state.handles.clear();
            state.mount
        };
        let mut config = fuser::Config::default();
        config.n_threads = Some(THREADS);
        let mounted = Mounted { disk: Arc::clone(self), id };
        // The process's user has another number in its namespace, so the kernel alone checks it.
        let session = fuser::Session::from_fd(mounted, device, fuser::SessionACL::All, config)?;
        self.state().notifier = Some(session.notifier());
        // Ends with the mount, which ends with its processes.
        std::thread::Builder::new().name("disk".into()).spawn(move || session.run())?;
        Ok(())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    /// The directory of the files, over which the process mounts.
    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// Changes the condition of the disk, and lets operations go on that no longer have to wait.
    pub fn change(&self, change: impl FnOnce(&mut DiskCondition)) {
        let mut state = self.state();
        let was_ill = state.condition.gives_errors();
        change(&mut state.condition);
        if state.condition.flips_in.is_empty() {
            state.flipped = None;
        }
        match (was_ill, state.condition.gives_errors()) {
            (false, true) => state.ill = (state.counts.errors(), None),
            (true, false) => state.ill.1 = Some(Instant::now()),
            _ => {}
        }
        drop(state);
        self.changed.notify_all();
    }

    /// Adds this time to every operation from now on.
    pub(crate) fn set_delay(&self, delay: Duration) {
        self.state().delay = delay;
        self.changed.notify_all();
    }

    /// The number of operations that were slowed down so far, and the measured time added to them.
    pub(crate) fn delayed(&self) -> (u64, Duration) {
        self.state().delayed
    }

    /// Lets the kernel forget what it remembers of the files, so that the process's next reads meet
    /// the disk. Must not be called while the disk hangs, since it waits for reads under way.
    pub fn forget_cached(&self) {
        let (notifier, nodes) = {
            let state = self.state();
            (state.notifier.clone(), state.nodes.numbers())
        };
        let Some(notifier) = notifier else { return };
        for node in nodes {
            // A node that the kernel has just forgotten is an error, and no harm.
            let _ = notifier.inval_inode(fuser::INodeNo(node), 0, 0);
        }
    }

    /// Returns true if a process that ends now may do so because of an error of this disk: it met
    /// one, and the disk gives errors still or did a moment ago.
    pub fn may_end_process(&self) -> bool {
        let state = self.state();
        let (before, healed) = state.ill;
        // A failure that comes once heals the disk by itself.
        let recent = healed.is_none_or(|healed| healed.elapsed() < AFTERMATH);
        state.counts.errors() > before && recent
    }

    /// The operations met so far by its conditions.
    pub fn counts(&self) -> DiskCounts {
        self.state().counts
    }

    /// Removes a file of the directory, if it is there. The process must have ended.
    pub(crate) fn remove(&self, name: &str) -> io::Result<()> {
        let path = self.root.join(name);
        if path.exists() { self.state().backing.remove(path).map(drop) } else { Ok(()) }
    }

    /// Lets a killed process end: operations that wait for a hung or slow disk fail. Must follow
    /// the kill, so that the process sees none of it.
    pub fn release(&self) {
        let mut state = self.state();
        if state.condition != DiskCondition::HEALTHY {
            state.off = true;
        }
        drop(state);
        self.changed.notify_all();
    }

    /// Cuts the power of a process that was just killed: from now on nothing reaches the disk.
    pub fn cut_power(&self) {
        self.state().off = true;
        self.changed.notify_all();
    }

    /// Removes what only a power failure could bring back, once the process has ended for good.
    pub fn close(&self) {
        self.state().backing.close();
    }

    /// Undoes what was not synced, once the power is cut and the process is gone. If that fails the
    /// disk is not used again.
    pub fn lose_unsynced(&self, random: &mut impl Rng) -> io::Result<Lost> {
        let mut state = self.state();
        let lost = state.backing.lose(random);
        if let Err(error) = &lost {
            state.broken = Some(format!("{}: {error}", self.root.display()));
        }
        lost
    }
}
