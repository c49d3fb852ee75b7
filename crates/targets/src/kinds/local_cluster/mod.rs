//! The embedded cluster as a target: a PD and stores as our own processes, described in
//! `cluster.json`.
//!
//! In: the cluster's shape, its addresses, and a directory, new or with data of an earlier run.
//! Out: addresses, PIDs, and processes that can be killed and started again on their old ports with
//! their old data. Knows nothing of workloads or faults. When it is dropped, all its processes are
//! gone.
//!
//! This file kills, restarts and terminates processes. `startup` creates the cluster, `launcher`
//! starts one process, `exits` attributes its exit, `disk_faults` injects power failures and I/O
//! errors, `store_restart` restarts a store with or without PD, `pd_repair` restarts a PD that a
//! power failure damaged, and `cluster_file` describes the cluster to other programs.

mod addresses;
mod as_target;
mod cluster_file;
mod disk_faults;
mod exits;
mod incarnation;
pub mod internal;
mod launcher;
mod maintenance;
mod pd_repair;
pub mod processes;
mod reconfiguration;
mod reserved_space;
pub mod server_log;
mod startup;
mod store_restart;

pub use addresses::Addresses;
pub use cluster_file::{ClusterFile, ProcessEntry};

use crate::{
    UnderTestError,
    faults::{
        cgroups::Group,
        disks,
        small_disks::{self, SmallDisk},
    },
    kinds::{
        deployment::EndedProcess,
        local_cluster::processes::{END_WITHIN, FOREIGN_END_WITHIN, ServingProcess},
    },
    undo::state::OwnRecord,
};
use launcher::{ENDED_ON_ITS_DISK, Launcher, Slot, side_by_side};
use run_directory::write_whole;
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};

/// Real PD can hang while it closes its etcd, which loses nothing if it is killed.
const FOREIGN_PD_END_WITHIN: Duration = Duration::from_secs(1);

/// The processes of an embedded cluster.
#[derive(Debug)]
pub struct LocalCluster {
    run_path: PathBuf,
    record: Arc<OwnRecord>,
    launcher: Launcher,
    /// PD's members, at least one.
    pds: Vec<Slot>,
    /// The stores by id.
    stores: BTreeMap<u64, Slot>,
    /// The stores that left the cluster or never joined it, with their ids. None of them runs.
    retired: Vec<(Option<u64>, Slot)>,
    /// The control groups of all stores.
    groups: Vec<Arc<Group>>,
    /// The small disks under the data of stores, if faults fill them.
    small_disks: Vec<Arc<SmallDisk>>,
}

impl LocalCluster {
    /// The addresses at which stores call the PDs.
    fn pds_inside(&self) -> Vec<SocketAddr> {
        self.pds.iter().map(Slot::inside).collect()
    }

    /// Unmounts the small disks of stores, which have ended.
    fn unmount_small_disks(&mut self) {
        self.small_disks.retain(|disk| {
            let unmounted = small_disks::unmount(disk.directory());
            unmounted
                .map_err(|error| tracing::warn!(%error, "cannot unmount a tmpfs disk"))
                .is_err()
        });
        let left = self.small_disks.iter().map(|disk| disk.directory().to_owned()).collect();
        if let Err(failure) = self.record.note_mounts(left) {
            tracing::warn!(%failure, "the record still lists unmounted disks");
        }
    }

    /// Removes the control groups of stores, which have ended.
    fn remove_groups(&mut self) {
        self.groups.retain(|group| {
            let removed = group.remove();
            removed
                .map_err(|error| tracing::warn!(%error, "cannot remove a control group"))
                .is_err()
        });
        let left = self.groups.iter().flat_map(|group| group.directories()).collect();
        if let Err(failure) = self.record.note_groups(left) {
            tracing::warn!(%failure, "the record still lists removed control groups");
        }
    }

    /// The current processes and their places.
    pub fn describe(&self) -> ClusterFile {
        let stores = self.stores.iter().map(|(id, slot)| slot.entry(Some(*id)));
        let (pd, more) = (self.pds[0].entry(None), self.pds[1..].iter().map(|pd| pd.entry(None)));
        let pds = (pd, more.collect());
        let mut file = ClusterFile::embedded(self.record.id(), pds, stores.collect());
        if self.launcher.foreign.is_some() {
            file.target = "binaries".into();
        }
        file
    }

    /// Kills stores, and members of PD counted from 1, in the same instant (SIGKILL), and reaps
    /// them.
    pub fn kill(&mut self, ids: &[u64], pds: &[u32]) -> Result<(), UnderTestError> {
        // A process that ended before was not killed here.
        self.notice_ended();
        self.kill_noticed(ids, pds)
    }

    /// Kills them without asking whether they had ended before.
    fn kill_noticed(&mut self, ids: &[u64], pds: &[u32]) -> Result<(), UnderTestError> {
        let chosen = self.stores.iter_mut().filter(|(id, _)| ids.contains(id));
        let mut slots: Vec<&mut Slot> = chosen.map(|(_, slot)| slot).collect();
        let members = (1..).zip(&mut self.pds).filter(|(member, _)| pds.contains(member));
        slots.extend(members.map(|(_, slot)| slot));
        slots
            .iter_mut()
            .filter_map(|slot| slot.process.as_mut())
            .for_each(ServingProcess::send_kill);
        for slot in slots {
            slot.incarnation.outlived_fault = false;
            if let Some(mut process) = slot.process.take() {
                match process.kill() {
                    Some(status) => slot.died(status),
                    None => slot.killed(),
                }
                self.launcher.close(slot.number);
            }
        }
        self.write_cluster_file()
    }

    fn chosen(&mut self, ids: &[u64]) -> impl Iterator<Item = &mut Slot> {
        self.chosen_with_pds(ids, 0)
    }

    fn chosen_with_pds(&mut self, ids: &[u64], pds: usize) -> impl Iterator<Item = &mut Slot> {
        let stores = self.stores.iter_mut().filter(|(id, _)| ids.contains(id));
        stores.map(|(_, slot)| slot).chain(&mut self.pds[..pds])
    }

    /// Starts the members of PD again that do not run, each at its address.
    pub fn start_killed_pds(&mut self) -> Result<(), UnderTestError> {
        let killed = self.pds.iter_mut().filter(|slot| slot.process.is_none());
        let started = side_by_side(killed, &|pd| pd_repair::restart(&self.launcher, pd));
        self.write_cluster_file()?;
        started
    }

    /// Like [`Self::start_killed_pds`], for a caller that expects PD not to come back at times.
    pub fn start_killed_pds_within(
        &mut self,
        within: std::time::Duration,
    ) -> Result<(), UnderTestError> {
        let usual = std::mem::replace(&mut self.launcher.spawner.foreign_ready_within, within);
        let started = self.start_killed_pds();
        self.launcher.spawner.foreign_ready_within = usual;
        started
    }

    /// Starts killed stores again, side by side: same port, same data. Stores that run are left as
    /// they are. Without PD no store can start, so each would be waited for in vain.
    pub fn start_killed_stores(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        self.notice_ended();
        if self.pds.iter().all(|pd| pd.process.is_none()) {
            let pd = &self.pds[0].name;
            return Err(UnderTestError::Process(format!(
                "{pd} is not running, and stores need it"
            )));
        }
        self.prepare_starts(ids)?;
        self.start_side_by_side(ids)
    }

    /// Gives stores a disk that works.
    fn prepare_starts(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        for slot in self.chosen(ids) {
            slot.incarnation.outlived_fault = slot.process.is_some() && slot.incarnation.has_served;
            let Some(disk) = &slot.disk else { continue };
            disk.change(|it| it.failing = None);
            if slot.ended.as_deref() == Some(ENDED_ON_ITS_DISK) {
                // The data were never damaged.
                disk.remove(disks::PANIC_MARK).map_err(UnderTestError::Io)?;
            }
        }
        Ok(())
    }

    /// Starts those stores that do not serve, on their disks as they are.
    fn start_side_by_side(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        let (launcher, pds) = (&self.launcher, &*self.pds_inside());
        let killed = self
            .stores
            .iter_mut()
            .filter(|(id, _)| ids.contains(id))
            .map(|(_, slot)| slot)
            .filter(|slot| slot.process.is_none() || !slot.incarnation.has_served);
        let started = side_by_side(killed, &|slot| store_restart::restart(launcher, pds, slot));
        self.write_cluster_file()?;
        started
    }

    /// The processes that ended though nobody killed them; each is returned once. They can be
    /// started again.
    pub fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        self.notice_ended();
        let stores = self.stores.iter_mut().map(|(id, slot)| (Some(*id), slot));
        let retired = self.retired.iter_mut().map(|(id, slot)| (*id, slot));
        let slots = self.pds.iter_mut().map(|slot| (None, slot)).chain(stores).chain(retired);
        let ended: Vec<EndedProcess> = slots
            .flat_map(|(store, slot)| {
                slot.by_itself.drain(..).map(move |ended| EndedProcess { store, ..ended })
            })
            .collect();
        if !ended.is_empty()
            && let Err(failure) = self.write_cluster_file()
        {
            tracing::warn!(%failure, "cluster.json still lists processes that have exited");
        }
        ended
    }

    fn notice_ended(&mut self) {
        for slot in self.pds.iter_mut().chain(self.stores.values_mut()) {
            slot.note_injected_errors();
            if let Some(status) = slot.process.as_mut().and_then(ServingProcess::ended) {
                slot.process = None;
                slot.died(status);
                self.launcher.close(slot.number);
            }
        }
    }

    /// Kills every process, for a cluster whose data nobody needs.
    pub(crate) fn kill_all(&mut self) {
        for slot in self.stores.values_mut().chain(&mut self.pds) {
            slot.process = None;
        }
    }

    /// Terminates every process: signals all at once, then waits for all together.
    pub(crate) fn terminate_all(&mut self) {
        let is_foreign = self.launcher.foreign.is_some();
        let until = Instant::now() + if is_foreign { FOREIGN_END_WITHIN } else { END_WITHIN };
        if is_foreign {
            // A TiKV that shuts down waits for PD, so PD goes last.
            let stores = self.stores.values_mut().filter_map(|slot| slot.process.as_mut());
            let stores: Vec<_> = stores.inspect(|process| process.ask_to_end()).collect();
            for process in stores {
                process.end(until);
            }
        }
        let until = if is_foreign { Instant::now() + FOREIGN_PD_END_WITHIN } else { until };
        let slots = || self.stores.values().chain(&self.pds);
        for process in slots().filter_map(|slot| slot.process.as_ref()) {
            process.ask_to_end();
        }
        let retired = self.retired.iter_mut().map(|(_, slot)| slot);
        for slot in self.stores.values_mut().chain(&mut self.pds).chain(retired) {
            if let Some(mut process) = slot.process.take()
                && !process.end(until)
                && !is_foreign
            {
                tracing::warn!(name = slot.name, "did not exit in time and was killed");
            }
            if let Some(disk) = &slot.disk {
                disk.close();
            }
        }
        self.remove_groups();
        self.unmount_small_disks();
        if is_foreign {
            reserved_space::release(&self.run_path.join("data"));
        }
        if let Err(failure) = self.write_cluster_file() {
            tracing::warn!(%failure, "cluster.json still lists processes that have exited");
        }
    }

    /// Notes the running processes: for `heal`, and for people.
    fn write_cluster_file(&self) -> Result<(), UnderTestError> {
        let file = self.describe();
        self.record.note_started(file.started())?;
        let text = serde_json::to_vec_pretty(&file)?;
        Ok(write_whole(&self.run_path.join("cluster.json"), &text)?)
    }
}

impl Drop for LocalCluster {
    fn drop(&mut self) {
        self.terminate_all();
    }
}
