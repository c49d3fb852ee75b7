//! Restarts killed stores, also while a fault has PD down.
//!
//! A real store keeps calling PD until that has a leader. So it is only *launched* during the fault,
//! and awaited afterwards: a wait would hold the cluster, and keep PD from being started. A store
//! that crashes as it starts gets a second try. The crash remains a finding.

use super::{
    LocalCluster,
    launcher::{Launcher, STARTED_AGAIN, Slot, launch_store, start_store},
};
use crate::{UnderTestError, servers::binaries};
use histories::fault::ExitKind;
use std::net::SocketAddr;

impl LocalCluster {
    /// Launches killed real stores. [`Self::start_killed_stores`] waits until they serve, and starts
    /// the embedded ones, which would give up without PD.
    pub(crate) fn launch_without_pd(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        self.notice_ended();
        self.prepare_starts(ids)?;
        let pds = self.pds_inside();
        let mut killed =
            self.stores.iter_mut().filter(|(id, slot)| ids.contains(id) && slot.process.is_none());
        let launched =
            killed.try_for_each(|(id, slot)| launch_store(&self.launcher, &pds, slot, *id));
        self.write_cluster_file()?;
        launched
    }
}

/// Returns when a store serves that was killed or only launched.
pub(super) fn restart(
    launcher: &Launcher,
    pds: &[SocketAddr],
    store: &mut Slot,
) -> Result<(), UnderTestError> {
    await_launched(launcher, pds, store)?;
    if store.process.is_some() {
        return Ok(());
    }
    let earlier = store.by_itself.len();
    let started = start_store(launcher, pds, store);
    let exit = store.by_itself.get(earlier).and_then(|it| it.exit.as_ref());
    if exit.is_none_or(|it| it.diagnosis.kind != ExitKind::FailedRestart) {
        return started;
    }
    start_store(launcher, pds, store)?;
    if let Some(exit) = &mut store.by_itself[earlier].exit {
        exit.diagnosis.repair = Some(STARTED_AGAIN.into());
    }
    Ok(())
}

/// Waits until a launched store serves or exits. In the latter case it has no process afterwards.
fn await_launched(
    launcher: &Launcher,
    pds: &[SocketAddr],
    store: &mut Slot,
) -> Result<(), UnderTestError> {
    let Some(mut process) = store.process.take() else { return Ok(()) };
    let ports = (store.addr, store.status_addr.unwrap_or(store.addr));
    let serves = || binaries::store_serves(pds, (ports, store.inside())).is_some();
    let within = launcher.spawner.foreign_ready_within;
    match process.await_serving(within, serves) {
        Some(Ok(())) => {
            store.incarnation.has_served = true;
            store.process = Some(process);
            return Ok(());
        }
        Some(Err(status)) => store.died(status),
        None => {
            let earlier = store.by_itself.len();
            process.kill();
            store.killed();
            // A real store can hang after its FATAL record, which is then the finding.
            if store.by_itself.len() == earlier {
                launcher.close(store.number);
                let (name, log) = (&store.name, store.log.display());
                return Err(UnderTestError::Process(format!(
                    "{name} was not ready within {} s after PD; its log is {log}",
                    within.as_secs()
                )));
            }
        }
    }
    launcher.close(store.number);
    Ok(())
}
