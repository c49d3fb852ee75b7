//! What `store-N` and a setting's `N:` mean in a plan.
//!
//! It is the id that PD gave the store, as in all results. Real PD chooses the ids when the tester
//! starts its cluster, and may choose others next time. So a run records them in its plan, in the
//! order of starting, and a replay hits the store that was started in the same place.

use crate::{
    Plan, PlanError,
    config::{ServerSetting, Servers},
};
use nemesis::{Fault, StoreId, Who};

impl Plan {
    /// Returns true if a fault or a setting names a store whose id real PD chooses in each run.
    pub(crate) fn names_started_store(&self) -> bool {
        self.config.target.capabilities().has_dedicated_tikv() && self.has_fault(names_a_store)
            || self.store_settings().next().is_some()
    }

    /// Makes `store-N` mean PD's id, as it does for a user. In a plan that a search has drawn, or that
    /// an earlier release has stored, it means the N-th store that is started.
    pub fn name_stores_by_id(&mut self) {
        let specs = self.configured_specs();
        if self.config.target.capabilities().has_dedicated_tikv()
            && specs.iter().any(|spec| names_a_store(&spec.fault))
            || self.store_settings().next().is_some()
        {
            self.store_ids.get_or_insert_default();
        }
    }

    /// Returns true if the plan names stores by ids that no run has seen yet.
    pub fn awaits_store_ids(&self) -> bool {
        self.store_ids.as_ref().is_some_and(Vec::is_empty)
    }

    /// Returns the recorded ids of the stores, in the order of starting.
    pub fn store_ids(&self) -> &[StoreId] {
        self.store_ids.as_deref().unwrap_or_default()
    }

    /// Records the ids of the stores in the order of starting. Fails if the plan names another.
    pub fn set_store_ids(&mut self, ids: Vec<StoreId>) -> Result<(), PlanError> {
        if let Some((_, setting)) = self.store_settings().find(|(id, _)| !ids.contains(id)) {
            let names: Vec<String> = ids.iter().map(|id| format!("store-{id}")).collect();
            return Err(PlanError::Config(format!(
                "--set {setting} names an unknown store: PD chose the ids, and this cluster has {}",
                names.join(", ")
            )));
        }
        self.store_ids = Some(ids);
        self.check_aims()
    }

    /// Rejects a setting for a store that the cluster cannot have.
    pub fn check_store_settings(&self) -> Result<(), PlanError> {
        let stores = u64::from(self.config.cluster.stores);
        let exists = |id: StoreId| (1..=stores).contains(&id) || self.store_ids().contains(&id);
        match self.store_settings().find(|(id, _)| !exists(*id)) {
            Some((_, setting)) if !self.awaits_store_ids() => Err(PlanError::Config(format!(
                "--set {setting} refers to an unknown store: use a number from 1 to {stores}, or raise --stores"
            ))),
            _ => Ok(()),
        }
    }

    /// Numbers a setting's store by its place in the order of starting, as configuration files do.
    /// A number that is no recorded id is such a place already.
    pub(crate) fn place_setting(&self, setting: &mut ServerSetting) {
        let Servers::Store(id) = setting.servers() else { return };
        let mut places = (1..).zip(self.store_ids());
        if let Some((place, _)) = places.find(|(_, other)| **other == StoreId::from(id)) {
            setting.move_to(Servers::Store(place));
        }
    }

    /// The settings for single stores, each with its store.
    fn store_settings(&self) -> impl Iterator<Item = (StoreId, &ServerSetting)> {
        self.config.target.settings().iter().filter_map(|setting| match setting.servers() {
            Servers::Store(id) => Some((id.into(), setting)),
            Servers::Stores | Servers::Pd => None,
        })
    }
}

pub(crate) fn names_a_store(fault: &Fault) -> bool {
    fault.ends().any(|end| matches!(end, Who::Store(_)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{config::Config, fixtures};

    fn killing(store: u64) -> Plan {
        let mut config = Config { target: fixtures::binaries(&[], None), ..Config::default() };
        config.cluster.stores = 3;
        config.nemesis.faults = vec![format!("kill@store-{store}")];
        Plan::draw(config).expect("a plan")
    }

    /// Returns the names of the stores in the order of starting.
    fn names(plan: &Plan) -> Vec<u64> {
        let stores = plan.own_servers().into_iter().filter(|server| server.store().is_some());
        stores.map(|server| server.number).collect()
    }

    #[test]
    fn an_id_is_checked_against_the_cluster_and_keeps_its_place_in_the_file() {
        let mut plan = killing(5);
        plan.name_stores_by_id();
        plan.check_options().expect("PD may choose that id");
        let absent = plan.clone().set_store_ids(vec![1, 2, 4]).expect_err("refused").to_string();
        assert!(absent.contains("has store-1, store-2, store-4"), "{absent}");
        plan.set_store_ids(vec![1, 5, 4]).expect("it has the store");
        let stored: Plan = serde_json::from_slice(&plan.to_json().expect("JSON")).expect("read");
        assert_eq!(names(&stored), [1, 5, 4]);
    }

    #[test]
    fn a_setting_and_a_fault_with_one_number_reach_one_store() {
        let mut plan = killing(4);
        plan.config.target = fixtures::binaries(&["4:gc.batch-keys=7"], None);
        assert!(plan.check_store_settings().is_err(), "without ids, it is the fourth of three");
        plan.name_stores_by_id();
        plan.check_options().expect("PD may choose that id");
        let absent = plan.clone().set_store_ids(vec![1, 2, 3]).expect_err("rejected").to_string();
        assert!(absent.contains("--set 4:") && absent.contains("store-1, store-2"), "{absent}");
        plan.set_store_ids(vec![2, 4, 6]).expect("it has the store");
        let stored = Plan::parse(&plan.to_json().expect("JSON")).expect("a plan");
        assert_eq!(names(&stored)[1], 4);
        let started = stored.started();
        let setting = started.target.settings().last().expect("the user's settings come last");
        assert_eq!(setting.to_string(), "2:gc.batch-keys=7");
    }

    #[test]
    fn a_plan_without_ids_counts_its_stores_and_is_repeated_only_by_replay() {
        let plan = killing(2);
        assert_eq!(names(&plan), [1, 2, 3]);
        assert!(killing(5).check_options().is_err());
        let command = plan.repeated_by("plan.json".as_ref()).expect("a command");
        assert!(command.starts_with("jepsen-tikv replay"), "{command}");
    }
}
