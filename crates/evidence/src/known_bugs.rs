//! Which plans can trigger a known bug of TiKV, and which rule it out.
//!
//! A run warns of these before it starts, and the checks excuse a failure by the same rules.

use findings::known::{KnownBug, REGISTRY};
use nemesis::{Fault, Operation, Verb};
use plan::config::{Config, Servers, TargetConfig};
use std::collections::BTreeSet;

/// The registry's name for a crash that needs a fault which [`removes_replicas`].
pub const DESTROY_RACE: &str = "destroy-races-with-split";

/// Returns true if a fault has PD take a replica off a store.
pub fn removes_replicas(fault: &Fault) -> bool {
    matches!(
        fault.action,
        Verb::Churn
            | Verb::MoveReplica
            | Verb::MaxReplicas { .. }
            | Verb::PauseInChange(_)
            | Verb::Merge
            | Verb::MergeLagging
            | Verb::MergeRollback { .. }
            | Verb::Operate(Operation::Add | Operation::Decommission)
    )
}

/// Returns the keys of the TiKV settings that some known bug needs, and that this configuration
/// sets to false on every store. Such a bug cannot excuse a failure of the run.
pub fn switched_off(config: &Config) -> Vec<String> {
    let TargetConfig::Binaries(programs) = &config.target else { return Vec::new() };
    let is_off_on_store = |key: &str, store| {
        let from_stress = programs.stress_groups().iter().flat_map(|group| &group.settings);
        let of_key = from_stress.chain(&programs.settings).filter(|setting| setting.key() == key);
        let last_for = |servers| of_key.clone().rfind(|setting| setting.servers() == servers);
        // A store's own setting overrides one for all stores, and among equals the last wins.
        let effective = last_for(Servers::Store(store)).or_else(|| last_for(Servers::Stores));
        effective.is_some_and(|setting| setting.value().as_bool() == Some(false))
    };
    let is_off_everywhere =
        |key: &&str| (1..=config.cluster.stores).all(|store| is_off_on_store(key, store));
    let needed: BTreeSet<&str> = REGISTRY.iter().flat_map(KnownBug::settings).collect();
    needed.into_iter().filter(is_off_everywhere).map(str::to_owned).collect()
}
