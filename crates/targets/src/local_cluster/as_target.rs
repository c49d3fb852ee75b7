//! Implements [`ClusterProcesses`], through which the nemesis reaches a local cluster.

use super::{LocalCluster, launcher::Slot};
use crate::{
    UnderTestError,
    clocks::Clocks,
    deployment::{ClusterProcesses, EndedProcess, StorePlace},
    groups::Group,
    network::Network,
    small_disks::SmallDisk,
};
use disk::{Disk, Lost};
use nemesis::{DiskErrors, NetworkPlace, ProcessIdentity, StoreId};
use std::{collections::BTreeMap, sync::Arc};

impl ClusterProcesses for LocalCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        self.pds.iter().map(|pd| pd.addr.to_string()).collect()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        let place = |slot: &Slot| StorePlace {
            address: slot.called().to_string(),
            status: slot.status_addr,
            process: slot.process.as_ref().map(|process| process.identity().clone()),
        };
        self.stores.iter().map(|(id, slot)| (*id, place(slot))).collect()
    }

    fn store_name(&self, id: StoreId) -> String {
        self.stores.get(&id).map_or_else(|| format!("store-{id}"), |slot| slot.name.clone())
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
