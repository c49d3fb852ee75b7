//! The first start of a local cluster: ports, disks and control groups, then PD, then the stores.

use super::{
    LocalCluster,
    addresses::{Addresses, loopback},
    cluster_file::ProcessEntry,
    incarnation::Incarnation,
    launcher::{Foreign, Launcher, Slot, start_pds, start_side_by_side, start_store, store_id},
};
use crate::{
    UnderTestError,
    faults::{
        cgroups::Places,
        disks,
        fuse::Disk,
        network::{self, Network, PortRole},
        small_disks::SmallDisk,
    },
    kinds::local_cluster::processes::Spawner,
    process::held_port::{HeldPort, held},
    servers::{core_share::CoreShare, memory, thread_limits},
    undo::state::OwnRecord,
};
use cluster::pd::MemberPlace;
use plan::config::{BinariesConfig, ClusterShape, DiskMode, NetworkMode};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    path::Path,
    sync::Arc,
};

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
    pub(crate) fn start_binaries(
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
        let mut spawner = Spawner::new().map_err(UnderTestError::System)?;
        spawner.share = programs.map(|it| CoreShare::of(shape.stores, &it.settings));
        if let Some(share) = spawner.share {
            thread_limits::warn_of_shortage(shape.stores, share);
        }
        let foreign = programs
            .map(|programs| {
                let (pd_config, tikv_config) =
                    crate::servers::server_configuration::write_configuration(
                        programs, shape, run_path,
                    )?;
                Ok::<_, UnderTestError>(Foreign {
                    programs: programs.clone(),
                    pd_config,
                    tikv_config,
                    upgraded: BTreeSet::new(),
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
        let retired = Vec::new();
        let mut cluster =
            Self { run_path, record, launcher, pds, stores, retired, groups, small_disks };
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
        if let Some(process) = first.process.as_ref().filter(|_| first.is_foreign) {
            memory::warn_of_shortage(process.identity(), addresses.len() as u64);
        }
        start_side_by_side(launcher, pds, others.iter_mut(), serves)?;
        for slot in slots {
            if let Some(id) = store_id(&slot) {
                self.admit_store(id, slot)?;
            }
        }
        Ok(())
    }

    /// Starts one more store, at this address or a free one. Returns its id.
    pub fn add_store(&mut self, at: Option<SocketAddr>) -> Result<u64, UnderTestError> {
        let index = self.stores.len() + self.retired.len();
        let mut slots = [self.new_slot(index, (at.unwrap_or(loopback(0)), loopback(0)))?];
        // PD rejects a store that is older than all others.
        if let Some(foreign) = self.launcher.foreign.as_mut().filter(|it| !it.upgraded.is_empty()) {
            foreign.upgraded.insert(slots[0].number);
        }
        let started = self
            .make_groups(&slots)
            .and_then(|()| self.mount_small_disks(&slots))
            .and_then(|()| start_store(&self.launcher, &self.pds_inside(), &mut slots[0]));
        let [mut slot] = slots;
        // After `start_afresh`, another store may still be listed under this id.
        let Some(id) = store_id(&slot).filter(|id| !self.stores.contains_key(id)) else {
            slot.process = None;
            self.retired.push((None, slot));
            started?;
            return Err(UnderTestError::Unexpected("a new store has no id of its own".into()));
        };
        self.admit_store(id, slot)?;
        self.write_cluster_file()?;
        Ok(id)
    }

    /// Names a store that runs for the first time after its id in PD, which real PD chooses.
    fn admit_store(&mut self, id: u64, mut slot: Slot) -> Result<(), UnderTestError> {
        slot.name_after(id).map_err(UnderTestError::Io)?;
        self.launcher.clocks.name(slot.number, id);
        if let Some(network) = &self.launcher.network {
            network.name(slot.number, id);
        }
        self.stores.insert(id, slot);
        Ok(())
    }

    /// Makes the control groups of stores, once the record says so.
    fn make_groups(&mut self, slots: &[Slot]) -> Result<(), UnderTestError> {
        let new = || slots.iter().filter_map(|slot| slot.group.clone());
        self.groups.extend(new());
        let directories = self.groups.iter().flat_map(|group| group.directories());
        self.record.note_groups(directories.collect())?;
        new().try_for_each(|group| group.make()).map_err(UnderTestError::Io)
    }

    /// Mounts the small disks of stores, once the record says so.
    fn mount_small_disks(&mut self, slots: &[Slot]) -> Result<(), UnderTestError> {
        let new = || slots.iter().filter_map(|slot| slot.small_disk.clone());
        self.small_disks.extend(new());
        let directories = self.small_disks.iter().map(|disk| disk.directory().to_owned());
        self.record.note_mounts(directories.collect())?;
        new().try_for_each(|disk| disk.mount()).map_err(UnderTestError::Io)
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
