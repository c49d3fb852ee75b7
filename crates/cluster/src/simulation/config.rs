//! The settings of a simulated cluster.

use std::collections::BTreeMap;

use cluster_settings::{
    api_version::ApiVersion, defects::Defects, profile::Profile, read_mode::ReadMode,
};

/// The inputs that determine a simulation, apart from faults and calls.
#[derive(Debug, Clone)]
pub struct SimulationConfig {
    /// The number of stores.
    pub stores: u32,
    /// The initial number of replicas of a region.
    pub replicas: u32,
    /// The number of PDs, which are one group if there are several.
    pub pds: u32,
    /// The cluster's time scale.
    pub profile: Profile,
    /// The way in which leaders ensure that they still lead before they answer a read.
    pub read: ReadMode,
    /// The defects of stores, by id; ids are the stores' numbers.
    pub defects: BTreeMap<u64, Defects>,
    /// The seed of all randomness.
    pub seed: u64,
    /// The number of applied entries that stay in a log: a small number makes snapshots frequent.
    pub log_entries_kept: u64,
    /// The number of keys above which a region is split.
    pub region_max_keys: Option<u64>,
    /// The API that clients must speak.
    pub api_version: ApiVersion,
}
