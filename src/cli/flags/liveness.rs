//! The flags of the liveness checks.

use super::switch::Switch;
use crate::cli::{parse_ms, values::quantities};
use clap::Args;
use plan::options::built_in;
use serde::Serialize;

/// The flags of the liveness checks.
#[derive(Debug, Args, Serialize)]
#[serde(rename_all = "kebab-case")]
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
    /// The least throughput under a fault, such as 80% of that before the first fault
    ///
    /// With this, --p99-max or --recovery-max, the run measures a baseline and then injects each
    /// fault once (docs/experiments.md). --fault-length and --nemesis-interval set the lengths,
    /// and the default client is direct. Without --recovery-max, a bound applies all the time.
    #[arg(long, help_heading = "Liveness", value_name = "PERCENT", value_parser = quantities::percent::<u8>, hide_short_help = true, conflicts_with = "rotate_keys")]
    throughput_min: Option<u8>,
    /// The bound on p99 latency under a fault, such as 200ms, counted from when a request was due
    #[arg(long, help_heading = "Liveness", value_name = "TIME", value_parser = quantities::latency_ms, hide_short_help = true, conflicts_with = "rotate_keys")]
    p99_max: Option<u64>,
    /// The time from a fault's start until throughput and p99 must be within their bounds
    ///
    /// Without either bound, throughput must be back to 80%.
    #[arg(long, help_heading = "Liveness", value_name = "TIME", value_parser = parse_ms, hide_short_help = true, conflicts_with = "rotate_keys")]
    recovery_max: Option<u64>,
    /// Add regions that no client uses, and turn hibernation on
    #[arg(
        long,
        help_heading = "Liveness",
        value_name = "N",
        default_value = built_in("--idle-regions"),
        hide_short_help = true
    )]
    idle_regions: u16,
    /// Leave PD operators that do not finish in time to PD, instead of cancelling them
    #[arg(long, help_heading = "Liveness", hide_short_help = true)]
    keep_operators: bool,
}
