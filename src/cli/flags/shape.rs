//! The flags of the embedded cluster's shape, which several commands share.

use super::server_settings::ShapeSetting;
use super::target::TargetArgs;
use crate::{
    cli::values::suggested::{Suggested, defect_names},
    failure::Failure,
};
use clap::Args;
use cluster_settings::{profile::Profile, read_mode::ReadMode};
use plan::config::{ApiVersion, ClusterShape, Config, DiskMode, NetworkMode};
use plan::options::{Given, Untested, built_in};
use serde::Serialize;

/// The flags of the embedded cluster's shape.
#[derive(Debug, Args, Serialize)]
#[serde(rename_all = "kebab-case")]
#[command(next_help_heading = "What to test")]
pub struct ShapeArgs {
    /// Number of stores
    ///
    /// With --target attach it is the number that the cluster has.
    #[arg(long, value_name = "N", default_value = built_in("--stores"))]
    pub stores: u32,
    /// Number of replicas of a region [default: that of --pd-config, or 3]
    ///
    /// With another number than 3, pause-two only pauses two followers, and is not the standard test.
    #[arg(long, value_name = "N")]
    pub replicas: Option<u32>,
    /// Number of regions that the workload's keys are split into [default: 1; 4 in the standard
    /// test; 3 for the workload table, unless attached]
    #[arg(long, value_name = "N", hide_short_help = true)]
    pub regions: Option<u32>,
    /// Split a region whenever it has more keys than this
    #[arg(long, value_name = "N")]
    #[arg(hide_short_help = true)]
    pub region_max_keys: Option<u64>,
    /// Allow values with a TTL (TiKV's storage.enable-ttl); otherwise they are rejected
    #[arg(long)]
    #[arg(hide_short_help = true)]
    // Without the flag, the server settings decide.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub enable_ttl: bool,
    /// TiKV API version (storage.api-version) [default: that of --tikv-config or of an attached
    /// cluster, or 1]
    ///
    /// With version 2, keys are in the DEFAULT keyspace and values may have a TTL.
    #[arg(long, value_name = "VERSION", value_enum)]
    #[arg(hide_short_help = true)]
    pub api_version: Option<ApiVersion>,
    /// Raft timing
    ///
    /// Either fast (elections 1-2 s) or TiKV's defaults (10-20 s).
    #[arg(long, value_name = "TIMING", value_enum, default_value = built_in("--profile"))]
    pub profile: Profile,
    /// PD's port; 0 = pick one
    #[arg(long, value_name = "PORT", default_value = built_in("--pd-port"))]
    #[arg(hide_short_help = true)]
    pub pd_port: u16,
    /// The first store's port, the others follow; 0 = pick them
    #[arg(long, value_name = "PORT", default_value = built_in("--store-port"))]
    #[arg(hide_short_help = true)]
    pub store_port: u16,
    /// How processes connect to each other, for network faults
    #[arg(long, value_name = "MODE", value_enum, default_value = built_in("--network"))]
    #[arg(hide_short_help = true)]
    pub network: NetworkMode,
    /// How the stores' disks are set up, for disk faults
    #[arg(long, value_name = "MODE", value_enum, default_value = built_in("--disk-faults"))]
    #[arg(hide_short_help = true)]
    pub disk_faults: DiskMode,
    /// How a leader confirms its leadership before a read
    #[arg(long, value_name = "MODE", value_enum, default_value = built_in("--read"))]
    #[arg(hide_short_help = true)]
    pub read: ReadMode,
    /// Inject a bug into the cluster (see `jepsen-tikv defects`)
    ///
    /// NAME@1+3 enables the defect on stores 1 and 3 only.
    #[arg(long, value_name = "NAME[@STORES]", value_delimiter = ',')]
    #[arg(value_parser = Suggested(defect_names), hide_possible_values = true)]
    pub defect: Vec<String>,
}

impl ShapeArgs {
    /// Returns the unchecked configuration of this cluster, with a random seed and no faults.
    pub fn on(&self, target: &TargetArgs) -> Result<Config, Failure> {
        let seed = u64::from(rand::random::<u32>());
        let mut config = Config { seed, target: target.target()?, ..Config::default() };
        config.cluster.pds = target.pd_count.unwrap_or(1);
        config.workload.prefix = target.prefix()?;
        config.nemesis.faults.clear();
        Ok(Given::of(self)?.applied_to(config)?)
    }

    /// Applies the server settings that stand for these flags, and refuses those that cannot apply.
    /// `complete` adds the command's defaults to a configuration and checks it.
    pub fn apply_settings(
        &self,
        target: &TargetArgs,
        config: &mut Config,
        complete: impl Fn(Config) -> Result<Config, Failure>,
    ) -> Result<(), Failure> {
        let flags = [
            self.api_version.map(ShapeSetting::Api),
            self.enable_ttl.then_some(ShapeSetting::Ttl(true)),
            self.replicas.map(ShapeSetting::Replicas),
        ];
        let flags: Vec<_> = flags.into_iter().flatten().collect();
        target.shape_settings()?.apply(config, &flags, complete)
    }

    /// Refuses a number of stores or replicas that an attached cluster turned out not to have.
    pub fn refuse_another_shape(&self, surveyed: &Config) -> Result<(), Untested> {
        let usual = ClusterShape::default();
        let found = &surveyed.cluster;
        for (flag, named, default, actual) in [
            ("--stores", self.stores, usual.stores, found.stores),
            ("--replicas", self.replicas.unwrap_or(usual.replicas), usual.replicas, found.replicas),
        ] {
            if surveyed.target.capabilities().shared && named != default && named != actual {
                let reason = format!("the attached cluster has {actual}, not {named}; omit it");
                return Err(Untested::new(flag, reason));
            }
        }
        Ok(())
    }
}
