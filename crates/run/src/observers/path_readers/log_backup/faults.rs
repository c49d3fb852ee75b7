//! The faults of a log backup, and the evidence of their effects.
//!
//! A fault of the storage acts at once. One of the task only tells the owner what to do, so it
//! neither fails nor waits while PD is down.

use nemesis::BackupFault;
use parking_lot::{Condvar, Mutex};
use std::time::Duration;
use targets::{faults::backup_storage::BackupStorage, under_test::BackupTask};
use text::words::counted;

/// What the nemesis and the task's owner share.
pub(super) struct Faults {
    pub storage: BackupStorage,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    /// The faults in force, each with the number of flushes that have shown its effect.
    in_force: Vec<(BackupFault, u64)>,
    had_outage: bool,
    is_over: bool,
}

fn is_outage(fault: BackupFault) -> bool {
    matches!(fault, BackupFault::StorageError | BackupFault::StorageHang)
}

impl Faults {
    pub fn new(storage: BackupStorage) -> Self {
        Self { storage, state: Mutex::default(), changed: Condvar::new() }
    }

    pub fn has(&self, fault: BackupFault) -> bool {
        self.state.lock().in_force.iter().any(|it| it.0 == fault)
    }

    /// Notes that a flush showed the effect of a fault, if that is in force.
    pub fn confirm(&self, fault: BackupFault) {
        let mut state = self.state.lock();
        state.in_force.iter_mut().filter(|it| it.0 == fault).for_each(|it| it.1 += 1);
    }

    /// Returns true if the storage has failed or hung at any time since the last call.
    pub fn take_outage(&self) -> bool {
        let mut state = self.state.lock();
        let lasts = state.in_force.iter().any(|it| is_outage(it.0));
        std::mem::replace(&mut state.had_outage, lasts)
    }

    /// Waits until a fault begins or ends, for at most this time. Returns false once the run is over.
    pub fn rest(&self, longest: Duration) -> bool {
        let mut state = self.state.lock();
        if !state.is_over {
            self.changed.wait_for(&mut state, longest);
        }
        !state.is_over
    }

    /// Lets the owner finish.
    pub fn close(&self) {
        self.state.lock().is_over = true;
        self.changed.notify_all();
    }
}

impl BackupTask for Faults {
    fn begin(&self, fault: BackupFault) -> Result<(), String> {
        let mut state = self.state.lock();
        state.in_force.push((fault, 0));
        state.had_outage |= is_outage(fault);
        self.changed.notify_all();
        let changed = match fault {
            BackupFault::StorageError => self.storage.fail(),
            BackupFault::StorageHang => self.storage.hang(),
            BackupFault::Pause | BackupFault::Restart => Ok(()),
        };
        changed.map_err(|error| format!("cannot change the backup's storage: {error}"))
    }

    fn end(&self, fault: BackupFault) -> Result<Option<String>, String> {
        let mut state = self.state.lock();
        let Some(at) = state.in_force.iter().position(|it| it.0 == fault) else { return Ok(None) };
        let restored = if is_outage(fault) { self.storage.restore() } else { Ok(None) };
        let blocked =
            restored.map_err(|it| format!("cannot restore the backup's storage: {it}"))?;
        let (_, flushes) = state.in_force.remove(at);
        self.changed.notify_all();
        let shown_by = |what| {
            (flushes > 0).then(|| format!("{} to flush {what}", counted(flushes, "request")))
        };
        Ok(match fault {
            BackupFault::StorageHang => blocked,
            BackupFault::StorageError => shown_by("moved no checkpoint"),
            BackupFault::Pause | BackupFault::Restart => shown_by("found no task"),
        })
    }
}
