//! Reads PD's schedulers, and finds the stores that they keep leaders off by their own decision.

use client::PdHttp;
use liveness::Eviction;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use text::shell::shell_command;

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

const SLOW_STORE: &str = "evict-slow-store-scheduler";
/// The score from which PD calls a store slow.
const SLOW_SCORE: u64 = 80;
/// Our own field, for the stores that this scheduler may be evicting without showing it.
pub(crate) const LEADERLESS: &str = "stores-without-leaders";

/// The configuration of each scheduler.
pub(crate) type Schedulers = BTreeMap<String, Value>;

pub(crate) async fn read(pd: &PdHttp) -> Result<Schedulers, String> {
    let names = pd.schedulers().await.map_err(|it| it.to_string())?;
    let mut all = Schedulers::new();
    for name in names {
        let config = pd.page(&format!("scheduler-config/{name}/list")).await;
        all.insert(name, config.map_err(|it| it.to_string())?);
    }
    if let Some(config) =
        all.get_mut(SLOW_STORE).filter(|it| it.get(EVICTED[0]) == Some(&Value::Null))
    {
        infer_evictions(config, &pd.store_listing().await.map_err(|it| it.to_string())?);
    }
    // A new leader of PD starts its schedulers only once it has heard of most regions.
    if all.is_empty() { Err("PD is running none".into()) } else { Ok(all) }
}

/// PD 8.1 to 8.5.4 always show null for the evicted stores. A slow store without leaders is taken
/// as evicted. The score decays long before the eviction ends, so any other without leaders may be.
fn infer_evictions(config: &mut Value, page: &Value) {
    let leaderless = |is_slow: bool| -> Value {
        let is_it = |it: &&Value| {
            let number = |name: &str| it["status"][name].as_u64().unwrap_or_default();
            it["store"]["state_name"] == "Up"
                && number("region_count") > 0
                && number("leader_count") == 0
                && (number("slow_score") >= SLOW_SCORE) == is_slow
        };
        page["stores"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(is_it)
            .map(|it| it["store"]["id"].clone())
            .collect()
    };
    config[EVICTED[0]] = leaderless(true);
    config[LEADERLESS] = leaderless(false);
}

/// Describes the stores that have lost all their leaders under a PD that hides its evictions.
pub(crate) fn suspicions(before: &Schedulers, now: &Schedulers) -> Vec<String> {
    let [before, now] = [before, now].map(|all| {
        all.get(SLOW_STORE).and_then(|it| it[LEADERLESS].as_array().cloned()).unwrap_or_default()
    });
    let describe = |store| {
        [
            format!(
                "store-{store} has no leaders any more, and this PD does not show whether it evicts it"
            ),
            "  to find out: search the log of PD's leader for \"detected slow store\"".into(),
        ]
    };
    now.iter().filter(|it| !before.contains(it)).flat_map(describe).collect()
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
