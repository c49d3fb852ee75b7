//! The flags of the liveness checks.

use super::{parse_ms, test::Switch};
use clap::Args;
use plan::LivenessConfig;

/// The flags of the liveness checks.
#[derive(Debug, Args)]
pub struct LivenessArgs {
    /// Check that the cluster keeps serving and repairs itself
    ///
    /// The bounds follow from the servers' configuration. The checks are on by default, except in a
    /// simulation and with --failpoint, where --failover-max and --idle-regions turn them on.
    #[arg(
        long,
        help_heading = "Liveness",
        value_enum,
        value_name = "on|off",
        hide_short_help = true
    )]
    liveness: Option<Switch>,
    /// The longest time that a region may go unserved after a fault on its leader
    ///
    /// It replaces the bound from the configuration, and also applies to a leader that is alive
    /// but impaired, as by a hung disk.
    #[arg(long, help_heading = "Liveness", value_name = "TIME", value_parser = parse_ms, hide_short_help = true)]
    failover_max: Option<u64>,
    /// Add regions that no client uses, and turn hibernation on
    #[arg(
        long,
        help_heading = "Liveness",
        value_name = "N",
        default_value_t = 0,
        hide_short_help = true
    )]
    idle_regions: u16,
    /// Leave PD operators that do not finish in time to PD, instead of cancelling them
    #[arg(long, help_heading = "Liveness", hide_short_help = true)]
    keep_operators: bool,
}

impl LivenessArgs {
    /// Returns the unchecked settings.
    pub fn config(&self) -> LivenessConfig {
        let mut config = LivenessConfig::default();
        config.checks = self.liveness.map(|switch| switch == Switch::On);
        config.failover_max_ms = self.failover_max;
        (config.idle_regions, config.keep_operators) =
            (self.idle_regions.into(), self.keep_operators);
        config
    }
}
