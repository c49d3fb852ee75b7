//! What the nemesis reaches of a local cluster: its processes and their equipment.

use super::{LocalCluster, launcher::Slot};
use crate::{
    UnderTestError,
    faults::{
        cgroups::Group, clocks::Clocks, fuse::Disk, network::Network, small_disks::SmallDisk,
    },
    kinds::deployment::{Deployment, EndedProcess, Restarts, StorePlace},
    process::ProcessIdentity,
};
use nemesis::{NetworkPlace, StoreId};
use std::{collections::BTreeMap, sync::Arc};

impl Deployment for LocalCluster {
    fn pd_endpoints(&self) -> Vec<String> {
        self.pds.iter().map(|pd| pd.addr.to_string()).collect()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        let place = |slot: &Slot| StorePlace {
            address: slot.called().to_string(),
            status: slot.status_addr,
            // Nothing may use a store that was only launched.
            process: (slot.process.as_ref().map(|process| process.identity().clone()))
                .filter(|_| slot.incarnation.has_served),
        };
        self.stores.iter().map(|(id, slot)| (*id, place(slot))).collect()
    }

    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        let slots = self.pds.iter().chain(self.stores.values());
        let named =
            |slot: &Slot| Some((slot.name.clone(), slot.process.as_ref()?.identity().clone()));
        slots.filter_map(named).collect()
    }

    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        let process = |slot: &Slot| Some(slot.process.as_ref()?.identity().clone());
        self.pds.iter().map(process).collect()
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        Self::ended_by_themselves(self)
    }

    fn terminate(&mut self) {
        Self::terminate_all(self);
    }
}

impl Restarts for LocalCluster {
    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.kill(stores, &[])
    }

    fn start_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        self.start_killed_stores(stores)
    }
}

impl LocalCluster {
    /// The name by which users know a store.
    pub fn store_name(&self, id: StoreId) -> String {
        self.stores.get(&id).map_or_else(|| format!("store-{id}"), |slot| slot.name.clone())
    }

    /// The network between the processes, if it can be disturbed.
    pub(crate) fn network(&self) -> Option<Arc<Network>> {
        self.launcher.network.clone()
    }

    pub(crate) fn clocks(&self) -> Arc<Clocks> {
        Arc::clone(&self.launcher.clocks)
    }

    /// The disks of stores and PD that can have faults.
    pub(crate) fn disks(&self) -> BTreeMap<NetworkPlace, Arc<Disk>> {
        let member = |member| match self.pds.len() {
            1 => NetworkPlace::Pd,
            _ => NetworkPlace::Member(member),
        };
        let pds = (1..).map(member).zip(&self.pds);
        let stores = self.stores.iter().map(|(id, slot)| (NetworkPlace::Store(*id), slot));
        pds.chain(stores).filter_map(|(place, slot)| Some((place, slot.disk.clone()?))).collect()
    }

    pub(crate) fn groups(&self) -> BTreeMap<StoreId, Arc<Group>> {
        let group = |(id, slot): (&u64, &Slot)| Some((*id, slot.group.clone()?));
        self.stores.iter().filter_map(group).collect()
    }

    /// The disks that faults fill without FUSE.
    pub(crate) fn small_disks(&self) -> BTreeMap<StoreId, Arc<SmallDisk>> {
        let disk = |(id, slot): (&u64, &Slot)| Some((*id, slot.small_disk.clone()?));
        self.stores.iter().filter_map(disk).collect()
    }

    /// The stores that exited from an injected error only after their fault was healed.
    pub(crate) fn late_exits(&mut self) -> Vec<StoreId> {
        self.notice_ended();
        self.stores.iter().filter(|(_, slot)| slot.is_late_exit()).map(|(id, _)| *id).collect()
    }
}
