//! What an administrator does to the processes of a local cluster.

use super::LocalCluster;
use crate::UnderTestError;
use nemesis::polling::poll_until_blocking;
use nix::sys::signal::Signal;
use std::{
    net::SocketAddr,
    os::unix::process::ExitStatusExt,
    time::{Duration, Instant},
};

/// The time in which a store must exit on SIGTERM. By default TiKV spends up to 20 s on moving its
/// leaders away.
const EXITS_WITHIN: Duration = Duration::from_mins(1);
const POLL: Duration = Duration::from_millis(20);

impl LocalCluster {
    /// Returns the number of stores beyond those that the cluster was started with.
    pub(crate) fn extra_stores(&self) -> usize {
        self.stores.len().saturating_sub(self.launcher.shape.stores as usize)
    }

    /// The ids of the stores, in the order of their numbers.
    pub(crate) fn stores_as_started(&self) -> Vec<u64> {
        let mut ids: Vec<u64> = self.stores.keys().copied().collect();
        ids.sort_by_key(|id| self.stores[id].number);
        ids
    }

    /// Kills a store for good, and removes its data. Its logs stay.
    pub(crate) fn retire_store(&mut self, id: u64) -> Result<(), UnderTestError> {
        self.kill(&[id], &[])?;
        let Some(slot) = self.stores.remove(&id) else { return Ok(()) };
        // A mounted disk is cleared when the cluster terminates.
        if slot.disk.is_none()
            && slot.small_disk.is_none()
            && let Err(error) = std::fs::remove_dir_all(&slot.data_dir)
        {
            tracing::warn!(%error, "cannot remove the data of {}", slot.name);
        }
        self.retired.push((Some(id), slot));
        self.write_cluster_file()
    }

    /// Returns the address of a retired store for its successor, unless a proxy or a network
    /// namespace owns it.
    pub(crate) fn release_address(&mut self, id: u64) -> Option<SocketAddr> {
        let (_, slot) = self.retired.iter_mut().find(|(retired, _)| *retired == Some(id))?;
        self.launcher.network.is_none().then(|| {
            slot.held.clear();
            slot.addr
        })
    }

    /// Returns true if there is a second binary, and the store does not run it yet.
    pub(crate) fn can_upgrade(&self, id: u64) -> bool {
        self.launcher.foreign.as_ref().zip(self.stores.get(&id)).is_some_and(|(foreign, slot)| {
            foreign.programs.upgrade_to.is_some() && !foreign.upgraded.contains(&slot.number)
        })
    }

    /// Makes a store run the second binary from its next start on.
    pub(crate) fn upgrade(&mut self, id: u64) {
        if let Some((foreign, slot)) = self.launcher.foreign.as_mut().zip(self.stores.get(&id)) {
            foreign.upgraded.insert(slot.number);
        }
    }

    /// Terminates a store with SIGTERM. Returns the time that it took to exit cleanly; `None` if it
    /// crashed instead, or had to be killed.
    pub(crate) fn stop_store(&mut self, id: u64) -> Result<Option<Duration>, UnderTestError> {
        self.notice_ended();
        let Some(slot) = self.stores.get_mut(&id) else { return Ok(None) };
        let Some(mut process) = slot.process.take() else { return Ok(None) };
        let begun = Instant::now();
        process.ask_to_end();
        let status = poll_until_blocking(EXITS_WITHIN, POLL, || process.ended());
        let status = status.or_else(|| process.kill());
        slot.incarnation.outlived_fault = false;
        match status {
            // A store that has only just started has no handler for the signal yet.
            Some(status)
                if !status.success() && status.signal() != Some(Signal::SIGTERM as i32) =>
            {
                slot.died(status);
            }
            _ => slot.killed(),
        }
        self.launcher.close(slot.number);
        self.write_cluster_file()?;
        Ok(status.filter(std::process::ExitStatus::success).map(|_| begun.elapsed()))
    }
}
