//! The released [`ClusterProcesses`], as a view of a cluster's parts.

use crate::fuse::{Disk, Lost};
use crate::{
    UnderTestError,
    clocks::Clocks,
    deployment::{Deployment, EndedProcess, Restarts, StorePlace},
    groups::Group,
    host_shell::Transport,
    local_cluster::LocalCluster,
    locks::lock,
    machines::{Control, Machines},
    network::Network,
    parts::Remote,
    small_disks::SmallDisk,
    state::OwnRecord,
    under_test::{UnderTest, own_processes::OwnProcesses},
};
use histories::Key;
use nemesis::{
    DiskErrors, NetworkPlace, PausedProcesses, ProcessIdentity, RemoteHost, StoreId, shell,
};
use plan::config::Offers;
use std::{collections::BTreeMap, sync::Arc};
use tokio::task::{JoinError, spawn_blocking};

/// The processes of a cluster. New programs use [`Deployment`] and [`LocalCluster`].
pub trait ClusterProcesses: std::any::Any + Send + std::fmt::Debug {
    /// The addresses of PD's members, `host:port`.
    fn pd_endpoints(&self) -> Vec<String>;

    /// The stores by id.
    fn stores(&self) -> BTreeMap<StoreId, StorePlace>;

    /// The name by which users know a store.
    fn store_name(&self, id: StoreId) -> String {
        format!("store-{id}")
    }

    /// The processes known to run, with their names: stores, and PD where it is known.
    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        let named =
            |(id, place): (StoreId, StorePlace)| Some((format!("store-{id}"), place.process?));
        self.stores().into_iter().filter_map(named).collect()
    }

    /// Kills stores in the same instant (SIGKILL); they are gone when this returns.
    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError>;

    /// Starts killed stores again: same address, same data. Stores that run are left as they are.
    fn start_killed_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError>;

    /// The network between the processes, if it can be disturbed.
    fn network(&self) -> Option<Arc<Network>> {
        None
    }

    /// The clocks of the processes, if they can be bent.
    fn clocks(&self) -> Option<Arc<Clocks>> {
        None
    }

    /// The disks of stores and PD that can be hurt.
    fn disks(&self) -> BTreeMap<NetworkPlace, Arc<Disk>> {
        BTreeMap::new()
    }

    /// The small disks of stores that faults fill without FUSE.
    fn small_disks(&self) -> BTreeMap<StoreId, Arc<SmallDisk>> {
        BTreeMap::new()
    }

    /// The control groups of stores in which faults hurt them.
    fn groups(&self) -> BTreeMap<StoreId, Arc<Group>> {
        BTreeMap::new()
    }

    /// Kills stores in the same instant, and takes from their disks what was not synced. If these
    /// are all stores, PD suffers the same, and runs again when this returns.
    fn cut_power(&mut self, _stores: &[StoreId]) -> Result<Lost, UnderTestError> {
        Err(UnderTestError::ForeignDisk)
    }

    /// Lets the disks of stores give errors, which should end the stores. Returns the number of
    /// operations that failed.
    fn fail_disks(
        &mut self,
        _stores: &[StoreId],
        _errors: DiskErrors,
    ) -> Result<u64, UnderTestError> {
        Err(UnderTestError::ForeignDisk)
    }

    /// Starts a store again if an error of its disk has ended it, or is about to.
    fn revive(&mut self, _store: StoreId) -> Result<(), UnderTestError> {
        Ok(())
    }

    /// The stores that exited from an injected error only after their fault was healed.
    fn late_exits(&mut self) -> Vec<StoreId> {
        Vec::new()
    }

    /// Starts a store anew. On a disk that gives errors it need not serve.
    fn restart(&mut self, _store: StoreId) -> Result<(), UnderTestError> {
        Err(UnderTestError::ForeignDisk)
    }

    /// The processes of PD's members, if they were started here; `None` = that one was killed.
    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        Vec::new()
    }

    /// Kills members of PD, counted from 1, and stores in the same instant (SIGKILL); they are gone
    /// when this returns.
    fn kill_with_pds(
        &mut self,
        _stores: &[StoreId],
        _members: &[u32],
    ) -> Result<(), UnderTestError> {
        Err(UnderTestError::Unsuited("cannot kill a PD that jepsen-tikv did not start".into()))
    }

    /// Starts killed members of PD again: same address, same data.
    fn start_killed_pds(&mut self) -> Result<(), UnderTestError> {
        Err(UnderTestError::Unsuited("cannot restart a PD that jepsen-tikv did not start".into()))
    }

    /// The processes that ended though nobody here killed them; each is returned once.
    fn ended_by_themselves(&mut self) -> Vec<EndedProcess>;

    /// Terminates the processes started here, and leaves others alone.
    fn terminate(&mut self);

    /// Programs can construct no other cluster, and cannot name the types to implement one.
    fn into_local(self) -> Option<LocalCluster>
    where
        Self: Sized,
    {
        None
    }
}

impl UnderTest {
    /// Builds the target from the cluster that `start` makes, which may block.
    #[deprecated(note = "use `of_local`")]
    pub async fn of<C: ClusterProcesses + 'static>(
        offers: Offers,
        record: Arc<OwnRecord>,
        range: (Key, Key),
        start: impl FnOnce() -> Result<C, UnderTestError> + Send + 'static,
    ) -> Result<Self, UnderTestError> {
        let other = || UnderTestError::Unexpected("the cluster was not started here".into());
        Self::of_local(offers, record, range, move || start()?.into_local().ok_or_else(other)).await
    }

    /// Acts on the processes and the journal of pauses, off the runtime, and notes new processes.
    #[deprecated(note = "use `with_local`")]
    pub async fn with_processes<T: Send + 'static>(
        &self,
        act: impl FnOnce(&mut dyn ClusterProcesses, &PausedProcesses) -> T + Send + 'static,
    ) -> Result<T, JoinError> {
        let (own, machines) = (Arc::clone(&self.own), Arc::clone(&self.machines));
        spawn_blocking(move || match &own.cluster.local {
            Some(local) => own.change(local, |it| act(it, &own.paused)),
            None => act(&mut Foreign { own: Arc::clone(&own), machines }, &own.paused),
        })
        .await
    }
}

impl ClusterProcesses for LocalCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        Deployment::pd_endpoints(self)
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        Deployment::stores(self)
    }

    fn store_name(&self, id: StoreId) -> String {
        Self::store_name(self, id)
    }

    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        Deployment::running(self)
    }

    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        Restarts::kill_stores(self, stores)
    }

    fn start_killed_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        Self::start_killed_stores(self, stores)
    }

    fn network(&self) -> Option<Arc<Network>> {
        Self::network(self)
    }

    fn clocks(&self) -> Option<Arc<Clocks>> {
        Some(Self::clocks(self))
    }

    fn disks(&self) -> BTreeMap<NetworkPlace, Arc<Disk>> {
        Self::disks(self)
    }

    fn small_disks(&self) -> BTreeMap<StoreId, Arc<SmallDisk>> {
        Self::small_disks(self)
    }

    fn groups(&self) -> BTreeMap<StoreId, Arc<Group>> {
        Self::groups(self)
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
        Self::late_exits(self)
    }

    fn restart(&mut self, store: StoreId) -> Result<(), UnderTestError> {
        Self::restart(self, store)
    }

    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        Deployment::pds(self)
    }

    fn kill_with_pds(&mut self, stores: &[StoreId], members: &[u32]) -> Result<(), UnderTestError> {
        Self::kill(self, stores, members)
    }

    fn start_killed_pds(&mut self) -> Result<(), UnderTestError> {
        Self::start_killed_pds(self)
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        Self::ended_by_themselves(self)
    }

    fn terminate(&mut self) {
        Deployment::terminate(self);
    }

    fn into_local(self) -> Option<LocalCluster> {
        Some(self)
    }
}

/// A cluster whose processes the tester did not start.
#[derive(Debug)]
struct Foreign {
    own: Arc<OwnProcesses>,
    machines: Arc<dyn Machines>,
}

impl Foreign {
    fn control(&self, how: Control, stores: &[StoreId]) -> Result<(), UnderTestError> {
        let stores: Vec<_> = stores.iter().copied().map(NetworkPlace::Store).collect();
        self.machines.control(how, &stores).map(drop).map_err(UnderTestError::Process)
    }

    fn behind_ssh(&self, id: StoreId) -> Option<ProcessIdentity> {
        let Some(Remote::Ssh(stores)) = &self.own.cluster.remote else { return None };
        let store = stores.get(id)?;
        let Transport::Exec(words) = &store.shell.login.transport else { return None };
        let destination = store.shell.login.host.clone();
        let ssh = words.strip_suffix(&shell::ssh(&[], &destination)[..])?.to_vec();
        let (boot_id, start_ticks) = store.process.start.split_once('/')?;
        Some(ProcessIdentity {
            pid: self.machines.pid(NetworkPlace::Store(id))?,
            start_ticks: start_ticks.parse().ok()?,
            command: format!("store-{id}"),
            executable: None,
            host: Some(Box::new(RemoteHost { ssh, destination, boot_id: boot_id.into() })),
        })
    }
}

impl ClusterProcesses for Foreign {
    fn pd_endpoints(&self) -> Vec<String> {
        lock(&self.own.cluster.deployment).pd_endpoints()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        let mut stores = lock(&self.own.places).clone();
        for (id, place) in &mut stores {
            place.process = self.behind_ssh(*id).or(place.process.take());
        }
        stores
    }

    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        let mut running = lock(&self.own.cluster.deployment).running();
        let named = |id| Some((self.store_name(id), self.behind_ssh(id)?));
        running.extend(self.stores().into_keys().filter_map(named));
        running
    }

    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        lock(&self.own.pds).clone()
    }

    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.control(Control::Kill, stores)
    }

    fn start_killed_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.control(Control::Start, stores)
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        lock(&self.own.cluster.deployment).ended_by_themselves()
    }

    fn terminate(&mut self) {
        self.own.change(&self.own.cluster.deployment, Deployment::terminate);
    }
}
