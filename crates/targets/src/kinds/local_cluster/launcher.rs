//! Starts PD and stores in their places: this binary's own, or real ones.
//!
//! In: a place (address, data, log), and the cluster's shape. Out: the place with a process that
//! serves. It does not know the other processes.

use super::{addresses::loopback, cluster_file::ProcessEntry, incarnation::Incarnation};
use crate::{
    UnderTestError,
    faults::{
        cgroups::{Group, Places},
        clocks::{Clocks, Preloaded},
        fuse::Disk,
        network::{Network, PortRole, ProcessNumber},
        small_disks::SmallDisk,
    },
    kinds::{
        deployment::EndedProcess,
        local_cluster::{
            internal::{PdArgs, StoreArgs},
            processes::{ServingProcess, Spawner, StartError, Surroundings},
        },
    },
    process::held_port::HeldPort,
    servers::binaries,
};
use cluster::{pd::MemberPlace, process::Ready};
use plan::config::{BinariesConfig, ClusterShape};
use std::{
    collections::BTreeSet,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Arc,
};

/// The settings for starting processes.
#[derive(Debug)]
pub struct Launcher {
    pub(crate) shape: ClusterShape,
    pub(crate) spawner: Spawner,
    /// Real PD and TiKV with their configuration files; `None` = this binary.
    pub(crate) foreign: Option<Foreign>,
    /// The network between the processes, if it can be disturbed.
    pub network: Option<Arc<Network>>,
    /// The clocks of the processes.
    pub(crate) clocks: Arc<Clocks>,
    /// The PDs, if there are several.
    pub(crate) members: Vec<MemberPlace>,
    /// The places for control groups of stores, if faults need them.
    pub(crate) groups: Places,
}

impl Launcher {
    /// Reserves a gate for a process. Returns the gate's address, if there is one, and the address
    /// for the process itself. The address at which clients call it is the given one, unless the
    /// process has a network namespace of its own.
    pub(crate) fn admit(
        &self,
        (number, role): (ProcessNumber, PortRole),
        at: SocketAddr,
    ) -> Result<(Option<SocketAddr>, SocketAddr), UnderTestError> {
        let Some(network) = &self.network else { return Ok((None, at)) };
        let own = network.connect((number, role), at.port()).map_err(UnderTestError::Io)?;
        if own.is_some() || role == PortRole::Status {
            return Ok((None, own.unwrap_or(at)));
        }
        let (gate, own) =
            if self.foreign.is_some() { (at, loopback(0)) } else { (loopback(0), at) };
        let gate = network.admit(number, role, gate).map_err(UnderTestError::Io)?;
        Ok((Some(gate), own))
    }

    /// Opens a process's gates before the process starts.
    fn open(&self, slot: &Slot) -> Result<(), UnderTestError> {
        let Some(network) = self.network.as_ref().filter(|_| slot.gate.is_some()) else {
            return Ok(());
        };
        let peers = slot.peer_addr.map(|addr| (PortRole::Peers, addr));
        let ports = [(PortRole::Service, slot.addr)].into_iter().chain(peers);
        let open = |(role, addr)| network.open(slot.number, role, addr);
        ports.into_iter().try_for_each(open).map_err(UnderTestError::Io)
    }

    /// Closes the gate of a process that ended, and forgets its clock.
    pub fn close(&self, number: ProcessNumber) {
        self.clocks.close(number);
        if let Some(network) = &self.network {
            network.close(number);
        }
    }

    /// Notes the clock of a process that serves.
    fn serves(&self, slot: &mut Slot) {
        if let Some(orders) = slot.process.as_mut().and_then(ServingProcess::take_orders) {
            self.clocks.born(slot.number, orders);
        }
    }

    fn born(&self, number: ProcessNumber, pid: u32) {
        if let Some(network) = &self.network {
            network.born(number, pid);
        }
    }

    fn surroundings<'a>(
        &self,
        slot: &'a Slot,
        log: &'a Path,
        born: &'a dyn Fn(u32),
    ) -> Surroundings<'a> {
        let namespace = self.network.as_ref().and_then(|it| it.namespace(slot.number));
        let (disk, group) = (slot.disk.as_ref(), slot.group.as_ref());
        Surroundings { log, disk, group, namespace, born }
    }
}

/// Real PD and TiKV.
#[derive(Debug)]
pub struct Foreign {
    pub programs: BinariesConfig,
    pub pd_config: PathBuf,
    pub tikv_config: PathBuf,
    /// The numbers of the stores that run the second binary.
    pub upgraded: BTreeSet<ProcessNumber>,
}

/// The end of a process that met an error of its disk, by a fault.
pub const ENDED_ON_ITS_DISK: &str = "its disk failed";
/// The repair of a store that crashed as it started.
pub const STARTED_AGAIN: &str = "started it again";

/// A process's place: it keeps address, data and log over restarts.
#[derive(Debug)]
pub struct Slot {
    pub name: String,
    /// The number in a store's name, or a PD's number in the network.
    pub number: ProcessNumber,
    /// The address on which the process listens.
    pub addr: SocketAddr,
    /// The address of its gate, at which other processes call it.
    pub gate: Option<SocketAddr>,
    /// True if clients call it there too: a real program tells all the same address.
    pub is_foreign: bool,
    pub status_addr: Option<SocketAddr>,
    /// The address on which one of several PDs listens for the others.
    pub peer_addr: Option<SocketAddr>,
    pub data_dir: PathBuf,
    pub log: PathBuf,
    /// The disk under its data, if that is the tester's.
    pub disk: Option<Arc<Disk>>,
    /// Its control group, if faults need one.
    pub group: Option<Arc<Group>>,
    /// The small disk under its data, if faults fill disks without FUSE.
    pub small_disk: Option<Arc<SmallDisk>>,
    pub process: Option<ServingProcess>,
    pub ended: Option<String>,
    /// The current or last life of the process.
    pub incarnation: Incarnation,
    /// The unexpected exits of the process that were not yet reported.
    pub by_itself: Vec<EndedProcess>,
    /// The guards of the process's ports while it does not run.
    pub held: Vec<HeldPort>,
}

impl Slot {
    /// The address at which other processes call the process.
    pub fn inside(&self) -> SocketAddr {
        self.gate.unwrap_or(self.addr)
    }

    /// The address at which clients call the process.
    pub fn called(&self) -> SocketAddr {
        if self.is_foreign { self.inside() } else { self.addr }
    }

    /// Names a running store and its logs after its id. The logs' first names remain as links.
    pub fn name_after(&mut self, id: u64) -> std::io::Result<()> {
        // An embedded store's id is its number, except in clusters of the first release, whose
        // users know the stores by number.
        if !self.is_foreign {
            return Ok(());
        }
        self.name = format!("store-{id}");
        for extension in ["log", "output.log"] {
            let name = format!("{}.{extension}", self.name);
            let (old, new) = (self.log.with_extension(extension), self.log.with_file_name(&name));
            if old.exists() {
                std::fs::rename(&old, &new)?;
                self.incarnation.log.renamed(&old, &new);
                if let Err(error) = std::os::unix::fs::symlink(&name, &old) {
                    tracing::warn!(%error, "cannot link {} to {name}", old.display());
                }
            }
        }
        self.log.set_file_name(format!("{}.log", self.name));
        Ok(())
    }

    /// Takes the started process, or notes its end during the start.
    fn take(
        &mut self,
        started: Result<ServingProcess, StartError>,
    ) -> Result<&Ready, UnderTestError> {
        match started {
            Ok(process) => {
                self.ended = None;
                self.incarnation.has_served = true;
                Ok(self.process.insert(process).ready())
            }
            Err(mut error) => {
                match &mut error {
                    StartError::Ended { status, log_tail, log, .. } => {
                        self.died(*status);
                        let own = &self.incarnation.log;
                        if let Some((record, file)) = own.record() {
                            (*log_tail, *log) = (record.quote().unwrap_or_default(), file);
                        } else if self.is_foreign {
                            // The output file may be empty, or end with an older incarnation.
                            *log_tail = own
                                .tail()
                                .lines()
                                .last()
                                .unwrap_or("no output")
                                .trim_start_matches("jepsen-tikv: ")
                                .into();
                            if self.log.exists() {
                                log.clone_from(&self.log);
                            }
                        }
                    }
                    StartError::Late { log, .. } => log.clone_from(&self.log),
                    StartError::Refused { .. } => {}
                }
                Err(UnderTestError::Process(error.to_string()))
            }
        }
    }

    /// The process as `cluster.json` describes it.
    pub fn entry(&self, store_id: Option<u64>) -> ProcessEntry {
        ProcessEntry {
            name: self.name.clone(),
            store_id,
            process: self.process.as_ref().map(|process| process.identity().clone()),
            ended: self.ended.clone(),
            addr: self.called(),
            status_addr: self.status_addr,
            data_dir: self.data_dir.clone(),
            log: self.log.clone(),
        }
    }
}

/// The id that PD gave a store, once the store runs.
pub fn store_id(slot: &Slot) -> Option<u64> {
    match slot.process.as_ref()?.ready() {
        Ready::Store { id, .. } => Some(*id),
        Ready::Pd { .. } => None,
    }
}

/// Starts PDs at the same time, since several wait for each other, and waits until all serve or one
/// failed.
pub fn start_pds<'a>(
    launcher: &Launcher,
    slots: impl Iterator<Item = &'a mut Slot>,
) -> Result<(), UnderTestError> {
    side_by_side(slots, &|slot| start_pd(launcher, slot))
}

/// Starts PD in its place.
pub fn start_pd(launcher: &Launcher, slot: &mut Slot) -> Result<(), UnderTestError> {
    let Launcher { shape, spawner, foreign, .. } = launcher;
    launcher.open(slot)?;
    slot.begin_incarnation();
    if let Some(foreign) = foreign {
        return start_foreign_pd(launcher, foreign, slot);
    }
    let arguments = PdArgs {
        parent_pid: std::process::id(),
        name: slot.name.clone(),
        data_dir: slot.data_dir.clone(),
        client_addr: slot.addr,
        profile: shape.profile,
        max_replicas: shape.replicas,
        peer_addr: slot.peer_addr,
        member: launcher.members.clone(),
        // Those that no single store has.
        defect: shape.defects_of(0),
    };
    let arguments = arguments.to_arguments();
    let born = |pid| launcher.born(slot.number, pid);
    let at = launcher.surroundings(slot, &slot.log, &born);
    let started = spawner.start(&slot.name, PdArgs::PROGRAM, &arguments, &at);
    if let Ready::Pd { client_addr } = *slot.take(started)? {
        slot.addr = client_addr;
    }
    launcher.serves(slot);
    Ok(())
}

/// Starts stores at the same time, and waits until all serve or one failed.
pub fn start_side_by_side<'a>(
    launcher: &Launcher,
    pds: &[SocketAddr],
    slots: impl Iterator<Item = &'a mut Slot>,
    serves: &(dyn Fn(&ProcessEntry) + Sync),
) -> Result<(), UnderTestError> {
    side_by_side(slots, &|slot| {
        start_store(launcher, pds, slot)?;
        serves(&slot.entry(store_id(slot)));
        Ok(())
    })
}

/// Starts processes concurrently, and returns the first failure.
pub fn side_by_side<'a>(
    slots: impl Iterator<Item = &'a mut Slot>,
    start: &(dyn Fn(&mut Slot) -> Result<(), UnderTestError> + Sync),
) -> Result<(), UnderTestError> {
    std::thread::scope(|scope| {
        let start = |slot: &'a mut Slot| scope.spawn(move || start(slot));
        let starts: Vec<_> = slots.map(start).collect();
        let panicked = |_| Err(UnderTestError::Unexpected("a start-up thread panicked".into()));
        starts.into_iter().try_for_each(|start| start.join().unwrap_or_else(panicked))
    })
}

/// Starts a store in its place.
pub fn start_store(
    launcher: &Launcher,
    pds: &[SocketAddr],
    slot: &mut Slot,
) -> Result<(), UnderTestError> {
    let Launcher { shape, spawner, foreign, .. } = launcher;
    launcher.open(slot)?;
    slot.begin_incarnation();
    if let Some(foreign) = foreign {
        return start_foreign_store(launcher, foreign, pds, slot, None);
    }
    let flags = StoreArgs {
        parent_pid: std::process::id(),
        store_id: u64::from(slot.number),
        pd_endpoints: binaries::joined(pds),
        addr: slot.addr,
        advertise_peer: slot.gate,
        status_addr: slot.status_addr.unwrap_or_else(|| loopback(0)),
        data_dir: slot.data_dir.clone(),
        profile: shape.profile,
        region_max_keys: shape.region_max_keys,
        enable_ttl: shape.has_ttl(),
        api_version: shape.api_version,
        read: shape.read,
        loses_power: slot.disk.is_some(),
        defect: shape.defects_of(slot.number),
    };
    let arguments = flags.to_arguments();
    let born = |pid| launcher.born(slot.number, pid);
    let at = launcher.surroundings(slot, &slot.log, &born);
    let started = spawner.start(&slot.name, StoreArgs::PROGRAM, &arguments, &at);
    if let Ready::Store { addr, status_addr, .. } = *slot.take(started)? {
        (slot.addr, slot.status_addr) = (addr, Some(status_addr));
    }
    launcher.serves(slot);
    Ok(())
}

/// Starts a real store with this id again, and does not wait until it serves. An embedded store is
/// left as it is.
pub fn launch_store(
    launcher: &Launcher,
    pds: &[SocketAddr],
    slot: &mut Slot,
    id: u64,
) -> Result<(), UnderTestError> {
    let Some(foreign) = &launcher.foreign else { return Ok(()) };
    launcher.open(slot)?;
    slot.begin_incarnation();
    start_foreign_store(launcher, foreign, pds, slot, Some(id))?;
    slot.incarnation.has_served = false;
    slot.incarnation.was_launched_without_pd = true;
    Ok(())
}

fn start_foreign_pd(
    launcher: &Launcher,
    foreign: &Foreign,
    slot: &mut Slot,
) -> Result<(), UnderTestError> {
    let client = binaries::settled(slot.addr)?;
    let peer = binaries::settled(slot.peer_addr.unwrap_or_else(|| loopback(0)))?;
    let alone = [MemberPlace { name: slot.name.clone(), peer }];
    let members = if launcher.members.is_empty() { &alone } else { &*launcher.members };
    let files = (&*slot.data_dir, &*slot.log, &*foreign.pd_config);
    let called = slot.gate.unwrap_or(client);
    let command = binaries::pd_command(
        &foreign.programs,
        (&slot.name, members),
        (client, called, peer),
        files,
    );
    let printed = slot.log.with_extension("output.log");
    let serves = || binaries::pd_serves(client);
    let born = |pid| launcher.born(slot.number, pid);
    let at = launcher.surroundings(slot, &printed, &born);
    let started = launcher.spawner.start_foreign(&slot.name, &command, &at, serves);
    slot.take(started)?;
    slot.addr = client;
    Ok(())
}

/// Waits until PD tells the store's id, unless that is given.
fn start_foreign_store(
    launcher: &Launcher,
    foreign: &Foreign,
    pds: &[SocketAddr],
    slot: &mut Slot,
    known_id: Option<u64>,
) -> Result<(), UnderTestError> {
    let status_addr = slot.status_addr.unwrap_or_else(|| loopback(0));
    let at = (binaries::settled(slot.addr)?, binaries::settled(status_addr)?);
    let mut config = crate::servers::server_configuration::configuration_of(
        &foreign.programs,
        &foreign.tikv_config,
        slot.number,
    );
    if slot.incarnation.is_inspected {
        config = without_consistency_check(&config, &slot.name)?;
    }
    let files = (&*slot.data_dir, &*slot.log, &*config);
    let called = slot.gate.unwrap_or(at.0);
    let preloaded = launcher.shape.wall_clocks.then(Preloaded::new).transpose()?;
    let mut command = preloaded.as_ref().map_or_else(Vec::new, Preloaded::command);
    let mut programs = foreign.programs.clone();
    if let Some(second) =
        programs.upgrade_to.take().filter(|_| foreign.upgraded.contains(&slot.number))
    {
        programs.tikv_server = second;
    }
    command.extend(binaries::tikv_command(&programs, pds, (at, called), files));
    let printed = slot.log.with_extension("output.log");
    let serves = || match known_id {
        Some(id) => Some(Ready::Store { id, addr: at.0, status_addr: at.1 }),
        None => binaries::store_serves(pds, (at, called)),
    };
    let born = |pid| launcher.born(slot.number, pid);
    let surroundings = launcher.surroundings(slot, &printed, &born);
    let started = launcher.spawner.start_foreign(&slot.name, &command, &surroundings, serves);
    slot.take(started)?;
    if let Some((process, preloaded)) = slot.process.as_ref().zip(preloaded.as_ref()) {
        launcher.clocks.born(slot.number, preloaded.clock(process.identity().clone()));
    }
    (slot.addr, slot.status_addr) = (at.0, Some(at.1));
    Ok(())
}

/// Writes a copy of a store's configuration, and returns its path. With the check on, a store with
/// wrong data could become leader and make the correct ones panic.
fn without_consistency_check(file: &Path, store: &str) -> Result<PathBuf, UnderTestError> {
    let text = std::fs::read_to_string(file).map_err(UnderTestError::Io)?;
    let mut settings: toml::Table = text
        .parse()
        .map_err(|error| UnderTestError::Process(format!("{}: {error}", file.display())))?;
    if let Some(toml::Value::Table(raftstore)) = settings.get_mut("raftstore") {
        raftstore.insert("consistency-check-interval".into(), "0s".into());
    }
    let copy = file.with_file_name(format!("{store}-unchecked.toml"));
    run_directory::write_whole(&copy, settings.to_string().as_bytes())?;
    Ok(copy)
}
