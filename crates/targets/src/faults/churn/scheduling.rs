//! The schedulers and the settings that PD has during churn. All of them change online.

use client::{PdHttp, PdHttpError};
use futures::future::try_join;
use serde_json::{Map, Value, json};

/// As PD's configuration names them. Its API adds `-scheduler`.
const SCHEDULERS: [&str; 3] = ["shuffle-leader", "shuffle-region", "random-merge"];
const LEADER_LIMIT: &str = "leader-schedule-limit";
/// The most operators of each kind at once. A merge has two.
const LIMITS: [(&str, u64); 3] =
    [(LEADER_LIMIT, 4), ("region-schedule-limit", 5), ("merge-schedule-limit", 8)];
/// PD merges no hot region, and with this none counts as hot.
const HOT_THRESHOLD: (&str, u64) = ("hot-region-cache-hits-threshold", 1_000_000);
const STORE_LIMIT: &str = "store-limit";
/// The replicas that a store may gain or lose in a minute, instead of 15.
const PEERS_PER_MINUTE: u64 = 6_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    Churning {
        moves_leaders: bool,
    },
    /// The schedulers make no operators. Those that run go on, and so do repairs.
    Resting,
    Off,
}

/// The settings without which there is no churn.
pub(crate) fn needed_settings() -> impl Iterator<Item = &'static str> {
    LIMITS.into_iter().chain([HOT_THRESHOLD]).map(|it| it.0)
}

/// Reads the section `schedule` from PD's leader.
pub(super) async fn read(pd: &PdHttp) -> Result<Value, PdHttpError> {
    let url = "config/schedule";
    let settings = pd.schedule().await?;
    match needed_settings().find(|it| !settings[*it].is_u64()) {
        Some(name) => {
            Err(PdHttpError::Unreadable { url: url.into(), reason: format!("it lacks {name}") })
        }
        None => Ok(settings),
    }
}

/// Changes whatever differs from a mode. Returns true if nothing did.
pub(super) async fn switch(pd: &PdHttp, mode: Mode, original: &Value) -> Result<bool, PdHttpError> {
    let (now, running) = try_join(read(pd), pd.schedulers()).await?;
    let mut is_unchanged = true;
    for kind in SCHEDULERS {
        let name = format!("{kind}-scheduler");
        let (runs, is_stored) = (running.contains(&name), has_scheduler(&now, kind));
        // A new leader runs no scheduler until it has heard of most regions, which can take minutes.
        let will_load = is_stored && running.is_empty();
        match mode {
            Mode::Churning { .. } if !runs && !will_load => pd.add_scheduler(&name).await?,
            Mode::Off if (runs || is_stored) && !has_scheduler(original, kind) => {
                // PD removes only a scheduler that runs, and would load this one later.
                if !runs {
                    pd.add_scheduler(&name).await?;
                }
                pd.remove_scheduler(&name).await?;
            }
            _ => continue,
        }
        is_unchanged = false;
    }
    let mut changes = wanted(mode, original, &now);
    changes.retain(|name, value| now[name] != *value);
    if changes.is_empty() {
        return Ok(is_unchanged);
    }
    pd.set_schedule(&changes.into()).await.map(|()| false)
}

fn has_scheduler(settings: &Value, kind: &str) -> bool {
    let mut all = settings["schedulers-v2"].as_array().into_iter().flatten();
    all.any(|it| it["type"] == kind && it["disable"] != true)
}

fn wanted(mode: Mode, original: &Value, now: &Value) -> Map<String, Value> {
    let limits = LIMITS.map(|(name, limit)| match mode {
        Mode::Churning { moves_leaders } if moves_leaders || name != LEADER_LIMIT => (name, limit),
        _ => (name, 0),
    });
    let mut all = Map::new();
    for (name, own) in limits.into_iter().chain([HOT_THRESHOLD]) {
        all.insert(
            name.into(),
            if mode == Mode::Off { original[name].clone() } else { own.into() },
        );
    }
    // Other faults add and delete stores, whose limits are theirs to set.
    let mut stores = now[STORE_LIMIT].clone();
    for (store, limits) in stores.as_object_mut().into_iter().flatten() {
        for (kind, limit) in limits.as_object_mut().into_iter().flatten() {
            let (before, raised) = (&original[STORE_LIMIT][store][kind], &json!(PEERS_PER_MINUTE));
            let (from, to) = if mode == Mode::Off { (raised, before) } else { (before, raised) };
            if limit == from && !to.is_null() {
                limit.clone_from(to);
            }
        }
    }
    all.insert(STORE_LIMIT.into(), stores);
    all
}
