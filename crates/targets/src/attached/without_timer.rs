//! Pauses on a host behind `--ssh` that cannot write the files of an undo timer.
//!
//! The tester keeps the host's list of pauses instead. A store is in the undo record from before it
//! is stopped until it has been resumed, so `heal` finds it whenever the tester dies.

use crate::{
    host_shell::{Process, Shell},
    locks::lock,
    state::OwnRecord,
};
use nemesis::ProcessState;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, Weak},
};

/// The hosts that have had their warning. One command logs in to a host several times.
static WARNED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

#[derive(Debug)]
pub struct HostWithoutTimer {
    pub shell: Arc<Shell>,
    paused: Mutex<BTreeMap<String, Process>>,
    /// A record is removed when it is dropped, which this must not delay.
    record: Mutex<Weak<OwnRecord>>,
}

impl HostWithoutTimer {
    /// Warns of what the host lacks.
    pub fn new(shell: &Arc<Shell>, why: &str) -> Self {
        let host = &shell.login.host;
        if lock(&WARNED).insert(host.clone()) {
            terminal::note(format_args!(
                "warning: {host} has no writable temporary directory ({why})"
            ));
            terminal::note(
                "  It cannot resume paused stores by itself. If it loses the tester, run \
                 `jepsen-tikv heal`.",
            );
        }
        Self { shell: Arc::clone(shell), paused: Mutex::default(), record: Mutex::default() }
    }

    pub fn record_in(&self, record: &Arc<OwnRecord>) {
        *lock(&self.record) = Arc::downgrade(record);
    }

    /// Returns the stores that may be paused, by name.
    pub fn paused(&self) -> BTreeMap<String, Process> {
        lock(&self.paused).clone()
    }

    pub fn pause(&self, stores: &[(&String, &Process)]) -> Result<Vec<ProcessState>, String> {
        lock(&self.paused).extend(stores.iter().map(|&(name, it)| (name.clone(), it.clone())));
        self.save()?;
        self.shell.signal("pause_without_timer", stores.iter().copied())
    }

    pub fn resume(&self, stores: &[(&String, &Process)]) -> Result<Vec<ProcessState>, String> {
        let states = self.shell.signal("resume", stores.iter().copied())?;
        lock(&self.paused).retain(|name, _| stores.iter().all(|(resumed, _)| *resumed != name));
        // The stores run again, and an entry that remains only makes `heal` resume them once more.
        drop(self.save());
        Ok(states)
    }

    fn save(&self) -> Result<(), String> {
        let record = lock(&self.record).upgrade().ok_or("the run has no undo record")?;
        let saved = record.change_host(&self.shell.login, |host| host.paused = self.paused());
        saved.map_err(|error| error.to_string())
    }
}
