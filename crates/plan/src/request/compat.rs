//! Reads the released fields of a [`Request`], which have one option each.

use super::Request;
use crate::{PlanError, config::Config, options::Given};
use serde_json::json;

impl Request {
    pub(super) fn given_by_fields(&self, config: &Config) -> Result<Given, PlanError> {
        Given::of(&json!({
            "name": self.name,
            "seed": self.seed,
            "replicas": self.replicas,
            "api-version": self.api_version.filter(|it| *it == config.cluster.api_version),
            "workload": self.workload,
            "keys": self.keys,
            "client": self.client,
            "atomic": self.atomic,
            "idle-clients": self.idle_clients,
            "rate": self.rate,
            "nemesis-interval": self.interval_ms,
            "pause-ms-min": self.pause_ms_min,
            "pause-ms-max": self.pause_ms_max,
            "clock-drift": self.clock_drift,
            "zones": self.zones,
            "txn-options": self.txn_options,
            "read-paths": self.read_paths,
            "change-feed": self.change_feed,
            "boundary-values": self.boundary_values,
            "liveness": self.liveness.checks,
            "failover-max": self.liveness.failover_max_ms,
            "throughput-min": self.liveness.throughput_min_percent,
            "p99-max": self.liveness.p99_max_ms,
            "recovery-max": self.liveness.recovery_max_ms,
            "idle-regions": self.liveness.idle_regions,
            "keep-operators": self.liveness.keep_operators,
            // These have no field, so the configuration's values count as given.
            "regions": config.cluster.regions,
            "prefix": config.workload.prefix,
        }))
    }
}
