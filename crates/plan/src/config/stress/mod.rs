//! `--stress`: extreme TiKV settings, drawn from the seed.
//!
//! In: a configuration. Out: groups of settings from [`GROUPS`], which the plan
//! lists in full, so that it replays whatever the table says later. Each group has a random stream
//! of its own: a new group changes neither the others nor the faults and operations of a seed.

mod table;
#[cfg(test)]
mod tests;

pub use super::stress_groups::{DrawnGroup, Stress, Version};
pub use table::{GROUPS, Group, Need, effect_of};

use crate::{
    PlanError,
    config::{BinariesConfig, Config, ServerSetting, Servers, TargetConfig},
};
use cluster_settings::profile::Profile;
use rand::RngExt;
use rand_chacha::{ChaCha12Rng, rand_core::SeedableRng};

/// The first of the groups' random streams, far from those of the workload and the nemesis.
const STREAMS: u64 = 1 << 48;
/// The keys that determine the election timeout.
const TIMING_KEYS: [&str; 5] = [
    "raftstore.raft-base-tick-interval",
    "raftstore.raft-election-timeout-ticks",
    "raftstore.raft-min-election-timeout-ticks",
    "raftstore.raft-max-election-timeout-ticks",
    "raftstore.raft-heartbeat-ticks",
];
/// The assumed number of versions of a transactional key in a short run.
const VERSIONS_PER_KEY: u64 = 10;

impl BinariesConfig {
    /// Returns the groups that `--stress` drew.
    pub fn stress_groups(&self) -> &[DrawnGroup] {
        self.stress.as_ref().and_then(|it| it.groups.as_deref()).unwrap_or_default()
    }

    /// Returns true if `--stress` lets regions hibernate, which they do only while they are idle.
    pub fn needs_idle_regions(&self) -> bool {
        self.stress_groups().iter().any(|group| group.name == table::HIBERNATION)
    }
}

impl TargetConfig {
    /// Returns the stress settings, if the plan has any.
    pub fn stress(&self) -> Option<&Stress> {
        if let Self::Binaries(binaries) = self { binaries.stress.as_ref() } else { None }
    }

    /// Returns the stress settings for editing, if the plan has any.
    pub fn stress_mut(&mut self) -> Option<&mut Stress> {
        if let Self::Binaries(binaries) = self { binaries.stress.as_mut() } else { None }
    }

    /// Turns `--stress` off.
    pub fn remove_stress(&mut self) {
        if let Self::Binaries(binaries) = self {
            binaries.stress = None;
        }
    }

    /// Returns the groups that `--stress` drew.
    pub fn stress_groups(&self) -> &[DrawnGroup] {
        if let Self::Binaries(binaries) = self { binaries.stress_groups() } else { &[] }
    }

    /// Returns true if `--stress` lets regions hibernate.
    pub fn needs_idle_regions(&self) -> bool {
        matches!(self, Self::Binaries(binaries) if binaries.needs_idle_regions())
    }
}

/// Draws the groups of a configuration with `--stress`, unless it has them already.
pub(crate) fn resolve(config: &mut Config) -> Result<(), PlanError> {
    if config.target.stress().is_none_or(|stress| stress.groups.is_some()) {
        return Ok(());
    }
    let groups = draw(config)?;
    if let Some(stress) = config.target.stress_mut() {
        stress.groups = Some(groups);
    }
    Ok(())
}

/// Returns true if the flags of a configuration would draw other groups than it has.
pub(crate) fn is_edited(config: &Config) -> Result<bool, PlanError> {
    Ok(config.target.stress().is_some() && draw(config)? != config.target.stress_groups())
}

fn draw(config: &Config) -> Result<Vec<DrawnGroup>, PlanError> {
    let mut drawn = Vec::new();
    for group in GROUPS.iter().filter(|group| group.suits(config)) {
        let mut random = ChaCha12Rng::seed_from_u64(config.seed);
        random.set_stream(STREAMS + u64::from(crc32fast::hash(group.name.as_bytes())));
        let is_drawn = random.random_range(0..100) < group.percent;
        if !(is_drawn || group.serves_gc && Need::Gc.is_met(config)) {
            continue;
        }
        let mut variant = || group.variants[random.random_range(0..group.variants.len())];
        let count = if group.per_store { config.cluster.stores } else { 1 };
        let variants: Vec<&str> = (0..count).map(|_| variant()).collect();
        let mut settings = Vec::new();
        if variants.iter().all(|it| *it == variants[0]) {
            settings.extend(parsed("", variants[0])?);
        } else {
            for (store, variant) in (1..).zip(variants) {
                settings.extend(parsed(&format!("{store}:"), variant)?);
            }
        }
        drawn.push(DrawnGroup { name: group.name.to_owned(), settings });
    }
    Ok(drawn)
}

fn parsed(servers: &str, variant: &str) -> Result<Vec<ServerSetting>, PlanError> {
    let parse = |text| {
        let setting = format!("{servers}{text}").parse();
        setting.map_err(|why| PlanError::Config(format!("--stress chose {text}: {why}")))
    };
    variant.split_whitespace().map(parse).collect()
}

impl Group {
    /// Returns true if this version of TiKV has the group's keys; `None` is the newest.
    pub fn exists_in(&self, version: Option<Version>) -> bool {
        let version = version.unwrap_or(Version(u32::MAX, 0, 0));
        self.since <= version && self.until.is_none_or(|until| version < until)
    }

    /// Returns the group with its last variant on all stores.
    pub fn with_last_variant(&self) -> Result<DrawnGroup, PlanError> {
        let settings = parsed("", self.variants.last().unwrap_or(&""))?;
        Ok(DrawnGroup { name: self.name.to_owned(), settings })
    }

    /// A group is left out if the user sets one of its keys, since the rest may not be legal then.
    pub fn suits(&self, config: &Config) -> bool {
        let settings = self.variants.iter().flat_map(|variant| variant.split_whitespace());
        let mut keys = settings.filter_map(|setting| Some(setting.split_once('=')?.0));
        let version = config.target.stress().and_then(|it| it.tikv_version);
        (version.is_none() || self.exists_in(version))
            && self.needs.iter().all(|need| need.is_met(config))
            && !keys.any(|key| is_set_by_user(config, key))
    }
}

pub(crate) fn is_set_by_user(config: &Config, key: &str) -> bool {
    // A setting may be a whole section, as an inline table.
    let covers = |given: &str| {
        key.strip_prefix(given).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    config.target.settings().iter().any(|it| it.servers() != Servers::Pd && covers(it.key()))
}

impl Need {
    pub(crate) fn is_met(self, config: &Config) -> bool {
        let workload = &config.workload;
        match self {
            Self::FastTiming => {
                config.cluster.profile == Profile::Fast
                    && !TIMING_KEYS.iter().any(|key| is_set_by_user(config, key))
            }
            Self::Transactions => workload.name.is_transactional(),
            Self::Gc => workload.transactions.gc,
            Self::NoTtl => !config.cluster.has_ttl(),
            Self::DefaultRegionSize => {
                config.target.capabilities().server_settings
                    && config.target.region_split_size().is_none()
            }
            Self::KeysAtMost(keys) => workload.keys <= keys,
            Self::DataKib(least, below) => {
                let versions = if workload.name.is_transactional() { VERSIONS_PER_KEY } else { 1 };
                // A key and RocksDB's overhead take about this much.
                let entry_bytes = (workload.value_bytes as u64).saturating_add(40);
                let bytes = workload.keys.saturating_mul(entry_bytes).saturating_mul(versions);
                (least..below).contains(&(bytes >> 10))
            }
        }
    }
}
