//! Disturbances of PD, of clocks and of the network by faults, and their observed effects.
//!
//! In: a fault's disturbance, and its end. Out: PD paused or killed, and running again; clocks
//! bent, and right again; ways cut, and mended. One fault hurts PD's process at a time. Nothing
//! waits for a store to start or stop meanwhile: the store needs PD, so a wait that holds the
//! cluster would keep PD from being started.

use super::aims::NEXT_VICTIM;
use crate::{
    faults::disks::EndedDisturbance,
    kinds::machines::{Control, Machines},
    under_test::{
        UnderTest,
        active_faults::{Disturbances, PdDown},
        failed,
    },
};
use nemesis::{Disturbance, NetworkPlace, ProcessState, StoreId, TargetError};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::{OwnedRwLockReadGuard, OwnedRwLockWriteGuard},
    task::spawn_blocking,
    time::timeout,
};

/// The longest wait for PD, or for the start of a store.
const TURN_PATIENCE: Duration = Duration::from_mins(2);

impl Disturbances {
    /// Waits until no fault has PD down, and keeps it so until the guard is dropped.
    pub(crate) async fn with_pd(&self) -> Result<OwnedRwLockReadGuard<()>, TargetError> {
        let turn = timeout(TURN_PATIENCE, Arc::clone(&self.turns).read_owned()).await;
        turn.map_err(|_| failed("PD stayed down, and a store cannot start without it"))
    }

    /// Returns true if [`Self::with_pd`] would wait.
    pub(crate) fn withholds_pd(&self) -> bool {
        self.turns.try_read().is_err()
    }

    /// Waits until no fault has PD down, and no start of a store is awaited.
    pub(crate) async fn turn(&self) -> Result<OwnedRwLockWriteGuard<()>, TargetError> {
        let turn = timeout(TURN_PATIENCE, Arc::clone(&self.turns).write_owned()).await;
        turn.map_err(|_| failed("stores were still starting, and they need PD"))
    }

    /// Like [`Self::turn`]. A fault's further victims share the turn of its first.
    async fn turn_of(
        &self,
        fault: usize,
    ) -> Result<Option<OwnedRwLockWriteGuard<()>>, TargetError> {
        if fault < NEXT_VICTIM { self.turn().await.map(Some) } else { Ok(None) }
    }
}

impl UnderTest {
    pub(crate) async fn begin_disturbance(
        &self,
        fault: usize,
        what: Disturbance,
    ) -> Result<(), TargetError> {
        if self.machines.injects(&what) {
            if what.hurts_pd() {
                let turn = self.disturbances.turn_of(fault).await?;
                self.disturbances.hung.lock().insert(fault, turn);
            }
            return self.on_machines(move |it| it.disturb(fault, what, None)).await;
        }
        let (place, how) = match what {
            Disturbance::PdPaused(place) => (place, Control::Pause),
            Disturbance::PdKilled(place) => (place, Control::Kill),
            of_clock if of_clock.clock_of().is_some() => {
                let unsupported = TargetError::Unsupported("skew the clocks of its processes");
                let clocks = self.clocks.clone().ok_or(unsupported)?;
                let bent = spawn_blocking(move || clocks.disturb(fault, &of_clock)).await;
                return bent.map_err(failed)?.map_err(failed);
            }
            of_group if self.groups.can(&of_group) => {
                let groups = Arc::clone(&self.groups);
                let hurt = spawn_blocking(move || groups.disturb(fault, &of_group)).await;
                return hurt.map_err(failed)?.map_err(failed);
            }
            Disturbance::CpuPressure { store, percent } => {
                let places = Arc::clone(&self.places);
                let process = move || places.lock().get(&store)?.process.clone();
                let paused = Arc::clone(&self.own.paused);
                return self.processor.begin(fault, percent, paused, process).map_err(failed);
            }
            Disturbance::Stall { store, pool, seed } => {
                let pool = pool.ok_or(TargetError::Unsupported("stall threads"))?;
                return self.stall(fault, (store, pool), seed).await;
            }
            Disturbance::Failpoint { store, point, delay_ms } => {
                return self.set_failpoint(fault, store, point, delay_ms).await;
            }
            Disturbance::Operation { operation, store } => {
                return self.begin_operation(fault, operation, store).await;
            }
            Disturbance::LogBackup(what) => return self.begin_backup_fault(fault, what).await,
            Disturbance::AbandonTransactions => {
                self.abandoning.begin(fault);
                return Ok(());
            }
            Disturbance::HungDisk { .. } if what.hurts_pd() => {
                let turn = self.disturbances.turn_of(fault).await?;
                self.disturb_disk_or_network(fault, &what).await?;
                self.disturbances.hung.lock().insert(fault, turn);
                return Ok(());
            }
            Disturbance::FlippedBit { store } => {
                if !self.is_embedded {
                    // A store that cannot compact may have sorted files all the same.
                    let _ = self.compact_families(store).await;
                }
                self.disturb_disk_or_network(fault, &what).await?;
                return self.restart(store).await.map(drop);
            }
            Disturbance::DiskFull { store } | Disturbance::DiskAlmostFull { store } => {
                return self.fill_disk(fault, store, &what).await;
            }
            of_network => return self.disturb_disk_or_network(fault, &of_network).await,
        };
        self.take_pd_down(fault, place, how).await
    }

    pub(crate) async fn take_pd_down(
        &self,
        fault: usize,
        place: NetworkPlace,
        how: Control,
    ) -> Result<(), TargetError> {
        let turn = self.disturbances.turn_of(fault).await?;
        if self.machines.state(place) == ProcessState::Gone {
            return Err(failed(format_args!("{place} is not running")));
        }
        // The fault is noted first, so that a half-applied one is undone too.
        self.disturbances.down.lock().insert(fault, PdDown { place, how, _turn: turn });
        let seen = self.on_machines(move |it| it.control(how, &[place])).await?;
        let (state, wanted) = (seen[0].state, how.intended());
        let differs = || failed(format_args!("{place} is {}, not {}", state.name(), wanted.name()));
        (state == wanted).then_some(()).ok_or_else(differs)
    }

    pub(crate) async fn disturb_disk_or_network(
        &self,
        fault: usize,
        what: &Disturbance,
    ) -> Result<(), TargetError> {
        if let Some(filled) = self.small_disks.disturb(fault, what) {
            return filled.map_err(failed);
        }
        let (network, disturbance) = (Arc::clone(&self.network), what.clone());
        let done = self.disks.disturb(fault, what)
            || spawn_blocking(move || network.disturb(fault, &disturbance))
                .await
                .map_err(failed)?
                .map_err(failed)?;
        done.then_some(()).ok_or(TargetError::Unsupported("inject network, disk or clock faults"))
    }

    /// Starts a store anew. Returns true if it had ended before.
    pub(crate) async fn restart(&self, store: StoreId) -> Result<bool, TargetError> {
        let process = self.places.lock().get(&store).and_then(|place| place.process.clone());
        let had_ended = process.is_none_or(|process| process.state() == ProcessState::Gone);
        let _pd_runs = self.disturbances.with_pd().await?;
        self.on_local(move |cluster| cluster.restart(store)).await?;
        Ok(had_ended)
    }

    /// Starts a store again that errors of its disk have ended, or that has read something wrong.
    async fn revive(&self, restored: EndedDisturbance) -> Result<Option<String>, TargetError> {
        let EndedDisturbance { touched, to_revive, to_restart } = restored;
        if let Some(store) = to_restart {
            let ended = if self.restart(store).await? { ", and the store exited" } else { "" };
            return Ok(touched.map(|touched| touched + ended));
        }
        let Some(store) = to_revive else { return Ok(touched) };
        let process = || self.places.lock().get(&store).and_then(|place| place.process.clone());
        let _pd_runs = self.disturbances.with_pd().await?;
        let before = process();
        self.on_local(move |cluster| cluster.revive(store)).await?;
        let again = if process() == before { "" } else { ", and the store exited" };
        Ok(touched.map(|touched| touched + again))
    }

    /// Restarts a real store that exited because a fault stalled its disk. Returns true if it did.
    async fn restart_after_stall(&self, fault: usize) -> Result<bool, TargetError> {
        let Some(store) = self.disks.stalled_store(fault).filter(|_| !self.is_embedded()) else {
            return Ok(false);
        };
        let _pd_runs = self.disturbances.with_pd().await?;
        self.on_local(move |cluster| cluster.restart_after_stall(store)).await
    }

    /// Adds to the effect of a fault which of several PDs leads now.
    async fn with_leader(&self, touched: Option<String>) -> Option<String> {
        let several = self.own.pds.lock().len() > 1;
        let leader = if several { self.pd.pd_leader().await.ok().flatten() } else { None };
        let leads = leader.map_or_else(String::new, |leader| format!(", {leader} leads PD"));
        touched.map(|touched| touched + &leads)
    }

    pub(crate) async fn end_disturbance(
        &self,
        fault: usize,
    ) -> Result<Option<String>, TargetError> {
        if self.is_stall(fault) {
            return Ok(self.end_stall(fault).await);
        }
        if self.is_backup_fault(fault) {
            return self.end_backup_fault(fault).await;
        }
        if self.machines.has(fault) {
            let touched = self.on_machines(move |it| it.end(fault)).await;
            // A host that is out of reach must not keep stores on other hosts from starting.
            let of_pd = self.disturbances.hung.lock().remove(&fault).is_some();
            return Ok(if of_pd { self.with_leader(touched?).await } else { touched? });
        }
        let of_pd = |it: &PdDown| (it.place, it.how);
        let Some((place, how)) = self.disturbances.down.lock().get(&fault).map(of_pd) else {
            if self.is_failpoint_hit(fault).is_some() {
                return self.end_failpoint(fault).await;
            }
            if self.operations.has(fault) {
                return self.complete_operation(fault).await;
            }
            if self.abandoning.has(fault) {
                return Ok(self.abandoning.end(fault));
            }
            if let Some(clocks) = self.clocks.clone() {
                let put_right = spawn_blocking(move || clocks.end(fault)).await.map_err(failed)?;
                if let Some(touched) = put_right.map_err(failed)? {
                    return Ok(Some(touched));
                }
            }
            if let Some(restored) = self.disks.end(fault) {
                let of_pd = self.disturbances.hung.lock().remove(&fault).is_some();
                let mut touched = self.revive(restored).await?;
                if self.restart_after_stall(fault).await? {
                    let exit = "the store exited on purpose and was restarted";
                    touched = touched.map(|it| format!("{it}; {exit}"));
                }
                let touched = self.end_low_space(fault, touched).await?;
                self.disks.forget(fault);
                return Ok(if of_pd { self.with_leader(touched).await } else { touched });
            }
            if let Some(restored) = self.small_disks.end(fault) {
                let touched = self.revive(restored.map_err(failed)?).await?;
                let touched = self.end_low_space(fault, touched).await?;
                self.small_disks.forget(fault);
                return Ok(touched);
            }
            let (groups, processor) = (Arc::clone(&self.groups), Arc::clone(&self.processor));
            let restore = move || groups.restore(fault).or_else(|| processor.restore(fault));
            if let Some(restored) = spawn_blocking(restore).await.map_err(failed)? {
                return self.revive(restored).await;
            }
            let network = Arc::clone(&self.network);
            let ended = spawn_blocking(move || network.end(fault)).await;
            return ended.map_err(failed)?.map_err(failed);
        };
        let heal = move |machines: &dyn Machines| {
            let (name, state) = (machines.describe(place), machines.check(place));
            let undo = if how == Control::Pause { Control::Resume } else { Control::Start };
            if undo == Control::Start || state != Ok(ProcessState::Gone) {
                machines.control(undo, &[place])?;
            }
            Ok(match state {
                Ok(ProcessState::Paused) => Some(format!("{name} was paused")),
                Ok(ProcessState::Gone) => Some(format!("{name} was down")),
                _ => None,
            })
        };
        let touched = self.on_machines(heal).await.inspect_err(|_| {
            // A host that is out of reach must not keep stores on other hosts from starting.
            self.disturbances.down.lock().insert(fault, PdDown { place, how, _turn: None });
        })?;
        self.disturbances.down.lock().remove(&fault);
        // Asked only now: the paused one may be the first to be asked, and does not answer.
        Ok(self.with_leader(touched).await)
    }
}
