//! The embedded cluster as a target: a PD and stores as our own processes, described in
//! `cluster.json`.
//!
//! In: the cluster's shape, its addresses, and a directory, new or with data of an earlier run.
//! Out: addresses, PIDs, and processes that can be killed and started again on their old ports with
//! their old data. Knows nothing of workloads or faults. When it is dropped, all its processes are
//! gone.
//!
//! `cluster_file` describes it to others, `launcher` starts one process, `exits` attributes its
//! exit, and `pd_repair` restarts a PD that a power failure damaged.

mod cluster_file;
mod exits;
mod launcher;
mod pd_repair;

use super::{
    binaries,
    cluster_processes::{ClusterProcesses, EndedProcess, StorePlace},
    processes::{END_WITHIN, FOREIGN_END_WITHIN, ServingProcess, Spawner},
};
use crate::{
    UnderTestError,
    clocks::Clocks,
    disks,
    groups::{Group, Places},
    held_port::{HeldPort, held},
    network::{self, Network, PortRole},
    small_disks::{self, SmallDisk},
    state::OwnRecord,
};
use cluster::pd::MemberPlace;
pub use cluster_file::{ClusterFile, ProcessEntry};
use disk::{Disk, Lost};
use exits::Incarnation;
use launcher::{
    ENDED_ON_ITS_DISK, Foreign, Launcher, Slot, side_by_side, start_pds, start_side_by_side,
    start_store, store_id,
};
use nemesis::{DiskErrors, FailingOperation, NetworkPlace, ProcessIdentity, StoreId};
use plan::config::{BinariesConfig, ClusterShape, DiskMode, NetworkMode};
use run_directory::write_whole;
use std::{
    collections::BTreeMap,
    net::{Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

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
    /// The control groups of all stores.
    groups: Vec<Arc<Group>>,
    /// The small disks under the data of stores, if faults fill them.
    small_disks: Vec<Arc<SmallDisk>>,
}

/// The addresses for the processes; port 0 = pick one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Addresses {
    /// The address of each PD for clients.
    pub pds: Vec<SocketAddr>,
    /// Each store's address for clients, and for its status.
    pub stores: Vec<(SocketAddr, SocketAddr)>,
}

impl Addresses {
    /// The addresses of a shape, on this machine's loopback interface.
    pub fn of(shape: &ClusterShape) -> Self {
        let store = |index| {
            let port = if shape.store_port == 0 { 0 } else { shape.store_port + index as u16 };
            (loopback(port), loopback(0))
        };
        let pd = |index| {
            let port = if shape.pd_port == 0 { 0 } else { shape.pd_port + index as u16 };
            loopback(port)
        };
        Self {
            pds: (0..shape.pds).map(pd).collect(),
            stores: (0..shape.stores).map(store).collect(),
        }
    }
}

fn loopback(port: u16) -> SocketAddr {
    SocketAddr::from((Ipv4Addr::LOCALHOST, port))
}

impl LocalCluster {
    /// Starts PD and then the stores on this machine's loopback interface. They serve when this
    /// returns; their regions may still be electing leaders.
    pub fn start(
        shape: &ClusterShape,
        run_path: &Path,
        record: Arc<OwnRecord>,
    ) -> Result<Self, UnderTestError> {
        Self::start_at(shape, (run_path, record), &Addresses::of(shape), &|_| {})
    }

    /// Starts real PD and TiKV on this machine's loopback interface.
    pub fn start_binaries(
        programs: &BinariesConfig,
        shape: &ClusterShape,
        run_path: &Path,
        record: Arc<OwnRecord>,
    ) -> Result<Self, UnderTestError> {
        let addresses = Addresses::of(shape);
        Self::start_programs(Some(programs), shape, (run_path, record), &addresses, &|_| {})
    }

    /// Starts PD and then the stores at these addresses, with the existing data, and reports each
    /// that serves.
    pub fn start_at(
        shape: &ClusterShape,
        place: (&Path, Arc<OwnRecord>),
        addresses: &Addresses,
        serves: &(dyn Fn(&ProcessEntry) + Sync),
    ) -> Result<Self, UnderTestError> {
        Self::start_programs(None, shape, place, addresses, serves)
    }

    fn start_programs(
        programs: Option<&BinariesConfig>,
        shape: &ClusterShape,
        (run_path, record): (&Path, Arc<OwnRecord>),
        addresses: &Addresses,
        serves: &(dyn Fn(&ProcessEntry) + Sync),
    ) -> Result<Self, UnderTestError> {
        let spawner = Spawner::new().map_err(UnderTestError::System)?;
        let foreign = programs
            .map(|programs| {
                let (pd_config, tikv_config) =
                    binaries::write_configuration(programs, shape, run_path)?;
                Ok::<_, UnderTestError>(Foreign {
                    programs: programs.clone(),
                    pd_config,
                    tikv_config,
                })
            })
            .transpose()?;
        let network = match shape.network {
            NetworkMode::Proxy => Some(Network::start()),
            NetworkMode::Namespaces => Some(Network::start_with_namespaces()),
            NetworkMode::Auto | NetworkMode::Direct => None,
        };
        let network = network.transpose().map_err(UnderTestError::System)?;
        let clocks = Arc::default();
        let groups = Places::find(shape.groups).and_then(|places| places.with_data_in(run_path));
        let groups = groups.map_err(UnderTestError::Equipment)?;
        let members = Vec::new();
        let mut launcher =
            Launcher { shape: shape.clone(), spawner, foreign, network, clocks, members, groups };
        let mut pds = Vec::new();
        for (member, addr) in (1..).zip(&addresses.pds) {
            pds.push(new_pd(&mut launcher, (member, addresses.pds.len()), *addr, run_path)?);
        }
        start_pds(&launcher, pds.iter_mut())?;
        for pd in &pds {
            serves(&pd.entry(None));
        }
        let run_path = run_path.to_owned();
        let (stores, groups, small_disks) = (BTreeMap::new(), Vec::new(), Vec::new());
        let mut cluster = Self { run_path, record, launcher, pds, stores, groups, small_disks };
        cluster.record.note_started(cluster.describe().started())?;
        cluster.start_first_time(&addresses.stores, serves)?;
        cluster.write_cluster_file()?;
        Ok(cluster)
    }

    /// Starts a new cluster: the first store bootstraps it, then the others start side by side.
    fn start_first_time(
        &mut self,
        addresses: &[(SocketAddr, SocketAddr)],
        serves: &(dyn Fn(&ProcessEntry) + Sync),
    ) -> Result<(), UnderTestError> {
        let mut slots: Vec<Slot> = addresses
            .iter()
            .enumerate()
            .map(|(index, at)| self.new_slot(index, *at))
            .collect::<Result<_, _>>()?;
        self.make_groups(&slots)?;
        self.mount_small_disks(&slots)?;
        let (launcher, pds) = (&self.launcher, &*self.pds_inside());
        let Some((first, others)) = slots.split_first_mut() else { return Ok(()) };
        start_store(launcher, pds, first)?;
        serves(&first.entry(store_id(first)));
        start_side_by_side(launcher, pds, others.iter_mut(), serves)?;
        for mut slot in slots {
            if let Some(id) = store_id(&slot) {
                // A store is named after its id in PD; real PD chooses the ids.
                slot.name_after(id).map_err(UnderTestError::Io)?;
                self.launcher.clocks.name(slot.number, id);
                if let Some(network) = &self.launcher.network {
                    network.name(slot.number, id);
                }
                self.stores.insert(id, slot);
            }
        }
        Ok(())
    }

    /// The addresses at which stores call the PDs.
    fn pds_inside(&self) -> Vec<SocketAddr> {
        self.pds.iter().map(Slot::inside).collect()
    }

    /// Makes the control groups of stores, once the record says so.
    fn make_groups(&mut self, slots: &[Slot]) -> Result<(), UnderTestError> {
        self.groups = slots.iter().filter_map(|slot| slot.group.clone()).collect();
        let directories = self.groups.iter().flat_map(|group| group.directories());
        self.record.note_groups(directories.collect())?;
        self.groups.iter().try_for_each(|group| group.make()).map_err(UnderTestError::Io)
    }

    /// Mounts the small disks of stores, once the record says so.
    fn mount_small_disks(&mut self, slots: &[Slot]) -> Result<(), UnderTestError> {
        self.small_disks = slots.iter().filter_map(|slot| slot.small_disk.clone()).collect();
        let directories = self.small_disks.iter().map(|disk| disk.directory().to_owned());
        self.record.note_mounts(directories.collect())?;
        self.small_disks.iter().try_for_each(|disk| disk.mount()).map_err(UnderTestError::Io)
    }

    /// Unmounts the small disks of stores, which have ended.
    fn unmount_small_disks(&mut self) {
        self.small_disks.retain(|disk| {
            let unmounted = small_disks::unmount(disk.directory());
            unmounted.map_err(|error| tracing::warn!(%error, "a small disk is left")).is_err()
        });
        let left = self.small_disks.iter().map(|disk| disk.directory().to_owned()).collect();
        if let Err(failure) = self.record.note_mounts(left) {
            tracing::warn!(%failure, "the record still names disks that are gone");
        }
    }

    /// Removes the control groups of stores, which have ended.
    fn remove_groups(&mut self) {
        self.groups.retain(|group| {
            let removed = group.remove();
            removed.map_err(|error| tracing::warn!(%error, "a control group is left")).is_err()
        });
        let left = self.groups.iter().flat_map(|group| group.directories()).collect();
        if let Err(failure) = self.record.note_groups(left) {
            tracing::warn!(%failure, "the record still names control groups that are gone");
        }
    }

    fn new_slot(
        &self,
        index: usize,
        (addr, status_addr): (SocketAddr, SocketAddr),
    ) -> Result<Slot, UnderTestError> {
        // The id and name of a real store are known only once it runs.
        let kind = if self.launcher.foreign.is_some() { "tikv" } else { "store" };
        let name = format!("{kind}-{}", index + 1);
        let number = index as u32 + 1;
        let (gate, addr) = self.launcher.admit((number, PortRole::Service), addr)?;
        let (_, status_addr) = self.launcher.admit((number, PortRole::Status), status_addr)?;
        let ((addr, port), (status_addr, status_port)) = (held(addr), held(status_addr));
        let group_name = format!("jepsen-tikv-{}-{name}", self.record.id());
        Ok(Slot {
            addr,
            gate,
            disk: new_disk(&self.launcher, &self.run_path, &name)?,
            small_disk: new_small_disk(&self.launcher, &self.run_path, &name)?,
            group: self.launcher.groups.group(&group_name).map(Arc::new),
            is_foreign: self.launcher.foreign.is_some(),
            status_addr: Some(status_addr),
            peer_addr: None,
            data_dir: self.run_path.join("data").join(&name),
            log: self.run_path.join("logs").join(format!("{name}.log")),
            name,
            number,
            process: None,
            ended: None,
            incarnation: Incarnation::default(),
            by_itself: Vec::new(),
            held: port.into_iter().chain(status_port).collect(),
        })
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

    /// Kills stores in the same instant, and takes from their disks what was not synced. PD is at
    /// the same site as all of them, and has its power back first: no store starts without it.
    fn cut_power(&mut self, ids: &[u64]) -> Result<Lost, UnderTestError> {
        self.notice_ended();
        let is_whole_site = self.stores.keys().all(|id| ids.contains(id));
        let pds = if is_whole_site { self.pds.len() } else { 0 };
        let members: Vec<u32> = (1..=pds as u32).collect();
        for slot in self.chosen_with_pds(ids, pds) {
            if let (Some(process), Some(disk)) = (&mut slot.process, &slot.disk) {
                process.send_kill();
                disk.cut_power();
            }
        }
        // Those that are gone by now were killed here.
        self.kill_noticed(ids, &members)?;
        let mut lost = Lost::default();
        for slot in self.chosen_with_pds(ids, pds) {
            if let Some(disk) = &slot.disk {
                let taken = disk.lose_unsynced(&mut rand::rng()).map_err(UnderTestError::System)?;
                lost = lost.and(taken);
            }
        }
        if is_whole_site {
            self.start_killed_pds()?;
        }
        Ok(lost)
    }

    /// Starts a store anew. On a disk that gives errors it may end at once, which is right.
    fn restart(&mut self, id: u64) -> Result<(), UnderTestError> {
        self.kill(&[id], &[])?;
        for disk in self.chosen(&[id]).filter_map(|slot| slot.disk.clone()) {
            // The data were never damaged.
            disk.remove(disks::PANIC_MARK).map_err(UnderTestError::Io)?;
        }
        let started = self.start_killed_stores(&[id]);
        if self.ended_on_its_disk(id) { Ok(()) } else { started }
    }

    fn ended_on_its_disk(&self, id: u64) -> bool {
        let ended = self.stores.get(&id).and_then(|slot| slot.ended.as_deref());
        ended == Some(ENDED_ON_ITS_DISK)
    }

    /// Lets the disks of stores give errors, and waits until that has ended the stores, but not for
    /// long. Returns the number of operations that failed.
    fn fail_disks(&mut self, ids: &[u64], errors: DiskErrors) -> Result<u64, UnderTestError> {
        self.notice_ended();
        self.chosen(ids).for_each(|slot| slot.incarnation.outlived_fault = false);
        let disks: Vec<_> = self.chosen(ids).filter_map(|slot| slot.disk.clone()).collect();
        let failed = || disks.iter().map(|disk| disk.counts().failed).sum::<u64>();
        let fail = || {
            for disk in &disks {
                disk.change(|it| it.failing = Some(disks::failing(errors)));
            }
        };
        let before = failed();
        fail();
        if errors.operation == FailingOperation::Read {
            for disk in &disks {
                disk.forget_cached();
            }
            if !self.await_ended(ids, disks::READS_WITHIN) {
                self.start_unreadable(ids, &fail)?;
            }
        }
        let until = Instant::now() + disks::FAILS_WITHIN;
        while !self.await_ended(ids, disks::SURVIVES_AFTER) && Instant::now() < until {
            // It survived one error, so it gets another.
            fail();
        }
        self.write_cluster_file()?;
        Ok(failed() - before)
    }

    /// Starts stores anew on disks whose reads fail, which ends them: what a store has in memory it
    /// reads again only when it starts.
    fn start_unreadable(&mut self, ids: &[u64], fail: &dyn Fn()) -> Result<(), UnderTestError> {
        let runs = |id: &u64| self.stores.get(id).is_some_and(|slot| slot.process.is_some());
        let running: Vec<u64> = ids.iter().copied().filter(runs).collect();
        self.kill(&running, &[])?;
        fail();
        let started = self.start_side_by_side(&running);
        if running.iter().all(|id| self.ended_on_its_disk(*id)) { Ok(()) } else { started }
    }

    /// Starts a store again if an error of its disk has ended it, or ends it now.
    fn revive(&mut self, id: u64) -> Result<(), UnderTestError> {
        self.await_ended(&[id], disks::ENDS_WITHIN);
        self.chosen(&[id]).for_each(|slot| slot.incarnation.outlived_fault = true);
        if self.ended_on_its_disk(id) { self.restart(id) } else { Ok(()) }
    }

    fn chosen(&mut self, ids: &[u64]) -> impl Iterator<Item = &mut Slot> {
        self.chosen_with_pds(ids, 0)
    }

    fn chosen_with_pds(&mut self, ids: &[u64], pds: usize) -> impl Iterator<Item = &mut Slot> {
        let stores = self.stores.iter_mut().filter(|(id, _)| ids.contains(id));
        stores.map(|(_, slot)| slot).chain(&mut self.pds[..pds])
    }

    /// Waits for the end of stores. Returns true if all have ended in time.
    fn await_ended(&mut self, ids: &[u64], within: Duration) -> bool {
        let until = Instant::now() + within;
        loop {
            self.notice_ended();
            let have_ended = self.chosen(ids).all(|slot| slot.process.is_none());
            if have_ended || Instant::now() >= until {
                return have_ended;
            }
            std::thread::sleep(disks::LOOK_EVERY);
        }
    }

    /// Starts the members of PD again that do not run, each at its address.
    pub fn start_killed_pds(&mut self) -> Result<(), UnderTestError> {
        let killed = self.pds.iter_mut().filter(|slot| slot.process.is_none());
        let started = side_by_side(killed, &|pd| pd_repair::restart(&self.launcher, pd));
        self.write_cluster_file()?;
        started
    }

    /// Starts killed stores again, side by side: same port, same data. Stores that run are left as
    /// they are. Without PD no store can start, so each would be waited for in vain.
    pub fn start_killed_stores(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        self.notice_ended();
        if self.pds.iter().all(|pd| pd.process.is_none()) {
            let pd = &self.pds[0].name;
            return Err(UnderTestError::Process(format!("{pd} does not run, and stores need it")));
        }
        // A started store gets a disk that works.
        for slot in self.chosen(ids) {
            slot.incarnation.outlived_fault = slot.process.is_some();
            let Some(disk) = &slot.disk else { continue };
            disk.change(|it| it.failing = None);
            if slot.ended.as_deref() == Some(ENDED_ON_ITS_DISK) {
                // The data were never damaged.
                disk.remove(disks::PANIC_MARK).map_err(UnderTestError::Io)?;
            }
        }
        self.start_side_by_side(ids)
    }

    /// Starts those stores that do not run, on their disks as they are.
    fn start_side_by_side(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        let (launcher, pds) = (&self.launcher, &*self.pds_inside());
        let killed = self
            .stores
            .iter_mut()
            .filter(|(id, slot)| ids.contains(id) && slot.process.is_none())
            .map(|(_, slot)| slot);
        let started = start_side_by_side(launcher, pds, killed, &|_| {});
        self.write_cluster_file()?;
        started
    }

    /// The processes that ended though nobody killed them; each is returned once. They can be
    /// started again.
    pub fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        self.notice_ended();
        let stores = self.stores.iter_mut().map(|(id, slot)| (Some(*id), slot));
        let slots = self.pds.iter_mut().map(|slot| (None, slot)).chain(stores);
        let ended: Vec<EndedProcess> = slots
            .flat_map(|(store, slot)| {
                slot.by_itself.drain(..).map(move |ended| EndedProcess { store, ..ended })
            })
            .collect();
        if !ended.is_empty()
            && let Err(failure) = self.write_cluster_file()
        {
            tracing::warn!(%failure, "cluster.json still names processes that have ended");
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

    /// Terminates every process: signals all at once, then waits for all together.
    pub fn terminate_all(&mut self) {
        let is_foreign = self.launcher.foreign.is_some();
        let until = Instant::now() + if is_foreign { FOREIGN_END_WITHIN } else { END_WITHIN };
        let slots = || self.stores.values().chain(&self.pds);
        for process in slots().filter_map(|slot| slot.process.as_ref()) {
            process.ask_to_end();
        }
        for slot in self.stores.values_mut().chain(&mut self.pds) {
            if let Some(mut process) = slot.process.take()
                && !process.end(until)
                && !is_foreign
            {
                tracing::warn!(name = slot.name, "did not end in time and was killed");
            }
            if let Some(disk) = &slot.disk {
                disk.close();
            }
        }
        self.remove_groups();
        self.unmount_small_disks();
        if let Err(failure) = self.write_cluster_file() {
            tracing::warn!(%failure, "cluster.json still names processes that have ended");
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

/// The disk of a process, if disks can be hurt.
fn new_disk(
    launcher: &Launcher,
    run_path: &Path,
    name: &str,
) -> Result<Option<Arc<Disk>>, UnderTestError> {
    let has_disk = launcher.shape.disk_faults == DiskMode::Fuse;
    has_disk.then(|| disks::new(run_path, name)).transpose()
}

/// The small disk of a store, if faults fill disks without FUSE. `heal` must find it from anywhere.
fn new_small_disk(
    launcher: &Launcher,
    run_path: &Path,
    name: &str,
) -> Result<Option<Arc<SmallDisk>>, UnderTestError> {
    let whole = || std::fs::canonicalize(run_path).map_err(UnderTestError::Io);
    let disk = || Ok(Arc::new(SmallDisk::new(whole()?.join("data").join(name))));
    launcher.shape.small_disks.then(disk).transpose()
}

/// The place of a new PD. One of several is noted among the members.
fn new_pd(
    launcher: &mut Launcher,
    (member, count): (u32, usize),
    at: SocketAddr,
    run_path: &Path,
) -> Result<Slot, UnderTestError> {
    let (name, number) = (format!("pd{member}"), network::of_pd(member));
    let (gate, at) = launcher.admit((number, PortRole::Service), at)?;
    let (addr, port) = held(at);
    let mut ports: Vec<HeldPort> = port.into_iter().collect();
    let mut peer_addr = None;
    if count > 1 {
        let (gate, at) = launcher.admit((number, PortRole::Peers), SocketAddr::new(at.ip(), 0))?;
        let (peer, port) = held(at);
        launcher.members.push(MemberPlace { name: name.clone(), peer: gate.unwrap_or(peer) });
        peer_addr = Some(peer);
        ports.extend(port);
    }
    Ok(Slot {
        addr,
        gate,
        number,
        is_foreign: launcher.foreign.is_some(),
        status_addr: None,
        peer_addr,
        data_dir: run_path.join("data").join(&name),
        log: run_path.join("logs").join(format!("{name}.log")),
        disk: new_disk(launcher, run_path, &name)?,
        name,
        small_disk: None,
        group: None,
        process: None,
        ended: None,
        incarnation: Incarnation::default(),
        by_itself: Vec::new(),
        held: ports,
    })
}

impl ClusterProcesses for LocalCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        self.pds.iter().map(|pd| pd.addr.to_string()).collect()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        let place = |slot: &Slot| StorePlace {
            address: slot.called().to_string(),
            process: slot.process.as_ref().map(|process| process.identity().clone()),
        };
        self.stores.iter().map(|(id, slot)| (*id, place(slot))).collect()
    }

    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        let slots = self.pds.iter().chain(self.stores.values());
        let named =
            |slot: &Slot| Some((slot.name.clone(), slot.process.as_ref()?.identity().clone()));
        slots.filter_map(named).collect()
    }

    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.kill(stores, &[])
    }

    fn start_killed_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        Self::start_killed_stores(self, stores)
    }

    fn network(&self) -> Option<Arc<Network>> {
        self.launcher.network.clone()
    }

    fn clocks(&self) -> Option<Arc<Clocks>> {
        Some(Arc::clone(&self.launcher.clocks))
    }

    fn disks(&self) -> BTreeMap<NetworkPlace, Arc<Disk>> {
        let member = |member| match self.pds.len() {
            1 => NetworkPlace::Pd,
            _ => NetworkPlace::Member(member),
        };
        let pds = (1..).map(member).zip(&self.pds);
        let stores = self.stores.iter().map(|(id, slot)| (NetworkPlace::Store(*id), slot));
        pds.chain(stores).filter_map(|(place, slot)| Some((place, slot.disk.clone()?))).collect()
    }

    fn groups(&self) -> BTreeMap<StoreId, Arc<Group>> {
        let group = |(id, slot): (&u64, &Slot)| Some((*id, slot.group.clone()?));
        self.stores.iter().filter_map(group).collect()
    }

    fn small_disks(&self) -> BTreeMap<StoreId, Arc<SmallDisk>> {
        let disk = |(id, slot): (&u64, &Slot)| Some((*id, slot.small_disk.clone()?));
        self.stores.iter().filter_map(disk).collect()
    }

    fn cut_power(&mut self, stores: &[StoreId]) -> Result<Lost, UnderTestError> {
        Self::cut_power(self, stores)
    }

    fn fail_disks(
        &mut self,
        stores: &[StoreId],
        errors: DiskErrors,
    ) -> Result<u64, UnderTestError> {
        Self::fail_disks(self, stores, errors)
    }

    fn revive(&mut self, store: StoreId) -> Result<(), UnderTestError> {
        Self::revive(self, store)
    }

    fn late_exits(&mut self) -> Vec<StoreId> {
        self.notice_ended();
        self.stores.iter().filter(|(_, slot)| slot.is_late_exit()).map(|(id, _)| *id).collect()
    }

    fn restart(&mut self, store: StoreId) -> Result<(), UnderTestError> {
        Self::restart(self, store)
    }

    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        let process = |slot: &Slot| Some(slot.process.as_ref()?.identity().clone());
        self.pds.iter().map(process).collect()
    }

    fn kill_with_pds(&mut self, stores: &[StoreId], members: &[u32]) -> Result<(), UnderTestError> {
        self.kill(stores, members)
    }

    fn start_killed_pds(&mut self) -> Result<(), UnderTestError> {
        Self::start_killed_pds(self)
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        Self::ended_by_themselves(self)
    }

    fn terminate(&mut self) {
        Self::terminate_all(self);
    }
}

impl Drop for LocalCluster {
    fn drop(&mut self) {
        self.terminate_all();
    }
}
