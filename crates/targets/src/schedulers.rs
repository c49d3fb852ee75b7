//! Reads PD's schedulers, and finds the stores that they keep leaders off by their own decision.

use client::PdHttp;
use liveness::Eviction;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use terminal::shell::shell_command;

/// The fields in which the schedulers of slow, slowing and stopping stores list them.
pub(crate) const EVICTED: [&str; 5] = [
    "evict-stores",
    "evicted-network-slow-stores",
    "paused-network-slow-stores",
    "evict-by-trend-stores",
    "evicted-stores",
];
/// The seconds for which a store must be healthy before it gets leaders again.
const RECOVERY: &str = "recovery-duration";
/// pd-ctl 8.5.7 sends 0 and 1 as booleans, which PD rejects.
const RECOVERY_S_MIN: u64 = 2;

/// The configuration of each scheduler.
pub(crate) type Schedulers = BTreeMap<String, Value>;

pub(crate) async fn read(pd: &PdHttp) -> Result<Schedulers, String> {
    let names = pd.page("schedulers").await.map_err(|it| it.to_string())?;
    let mut all = Schedulers::new();
    for name in names.as_array().map_or(&[][..], Vec::as_slice) {
        let name = name.as_str().unwrap_or_default();
        let config = pd.page(&format!("scheduler-config/{name}/list")).await;
        all.insert(name.into(), config.map_err(|it| it.to_string())?);
    }
    // A new leader of PD starts its schedulers only once it has heard of most regions.
    if all.is_empty() { Err("PD is running none".into()) } else { Ok(all) }
}

pub(crate) fn evictions(schedulers: &Schedulers) -> Vec<Eviction> {
    let mut evictions = Vec::new();
    for (name, config) in schedulers {
        let lists = EVICTED.into_iter().filter_map(|field| config[field].as_array());
        let stores: BTreeSet<u64> = lists.flatten().filter_map(Value::as_u64).collect();
        let recovery_s = config[RECOVERY].as_u64().unwrap_or_default();
        evictions.extend(stores.into_iter().map(|it| Eviction::new(it, name.clone(), recovery_s)));
    }
    evictions
}

/// Describes an eviction, with the commands that end it as soon as the store is healthy.
pub(crate) fn advice(eviction: &Eviction) -> Vec<String> {
    let set = |seconds: u64| {
        let (name, seconds) = (&eviction.scheduler, seconds.to_string());
        shell_command(["pd-ctl", "scheduler", "config", name, "set", RECOVERY, &seconds])
    };
    let mut lines = vec![eviction.describe()];
    if eviction.recovery_s > RECOVERY_S_MIN {
        lines.push(format!("  to end that: {}", set(RECOVERY_S_MIN)));
        let store = eviction.store;
        lines.push(format!("  wait until `pd-ctl store {store}` shows leaders again"));
        lines.push(format!("  afterwards:  {}", set(eviction.recovery_s)));
    }
    lines
}
