//! Compares PD's settings, schedulers, placement rules and stores before and after a run.
//!
//! It only reads. A difference may be PD's reaction to a fault or an operator's own work, so it is
//! reported, with the command that clears it if there is one.

use crate::observe::schedulers::{self, Schedulers};
use client::{PdHttp, PdHttpError};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use text::shell::shell_command;

/// The most differences that are listed for one part of the state.
const LISTED_MAX: usize = 10;
/// The sections of `/config` that all members share. The others differ between members.
const SHARED_SETTINGS: [&str; 3] = ["schedule", "replication", "replication-mode"];

type Entries = BTreeMap<String, Value>;

/// Each part, or why it could not be read.
#[derive(Debug, Clone)]
pub(crate) struct PdState {
    settings: Result<Entries, String>,
    schedulers: Result<Schedulers, String>,
    rules: Result<Entries, String>,
    stores: Result<Entries, String>,
    replication: Result<Entries, String>,
}

impl PdState {
    pub(crate) async fn read(pd: &PdHttp) -> Self {
        let part = |page: Result<Value, PdHttpError>, entries: fn(&Value) -> Entries| {
            page.map(|it| entries(&it)).map_err(|it| it.to_string())
        };
        Self {
            settings: part(pd.settings().await, settings),
            schedulers: schedulers::read(pd).await,
            rules: part(pd.page("config/rules").await, rules),
            stores: part(pd.store_listing().await, stores),
            replication: part(pd.page("replication_mode/status").await, replication),
        }
    }

    /// The differences from an earlier state, as lines for the user.
    pub(crate) fn changes_since(&self, before: &Self) -> Vec<String> {
        let [old, mut evictions] =
            [before, self].map(|it| it.schedulers.as_ref().map_or_default(schedulers::evictions));
        evictions.retain(|it| !old.contains(it));
        let mut lines: Vec<String> = evictions.iter().flat_map(schedulers::advice).collect();
        if let (Ok(before), Ok(now)) = (&before.schedulers, &self.schedulers) {
            lines.extend(schedulers::suspicions(before, now));
        }
        let [old, new] = [before, self].map(|it| it.schedulers.clone().map(scheduler_settings));
        let parts: [(_, _, _, Describe); 5] = [
            ("settings", &before.settings, &self.settings, setting_changed),
            ("schedulers", &old, &new, changed),
            ("placement rules", &before.rules, &self.rules, changed),
            ("stores", &before.stores, &self.stores, changed),
            ("replication mode", &before.replication, &self.replication, changed),
        ];
        for (part, before, now, describe) in parts {
            let (before, now) = match (before, now) {
                (Ok(before), Ok(now)) => (before, now),
                (Err(why), _) | (_, Err(why)) => {
                    lines.push(format!("PD's {part} could not be compared: {why}"));
                    continue;
                }
            };
            let names: BTreeSet<&String> = before.keys().chain(now.keys()).collect();
            let mut names = names.into_iter().filter(|it| before.get(*it) != now.get(*it));
            let listed = names.by_ref().take(LISTED_MAX);
            lines.extend(listed.flat_map(|it| describe(it, before.get(it), now.get(it))));
            let more = names.count();
            lines.extend((more > 0).then(|| format!("PD's {part} have {more} more changes")));
        }
        lines
    }
}

type Describe = fn(&str, Option<&Value>, Option<&Value>) -> Vec<String>;

fn changed(name: &str, before: Option<&Value>, now: Option<&Value>) -> Vec<String> {
    let change = match (before, now) {
        (None, _) => "is new".into(),
        (_, None) => "is gone".into(),
        (Some(Value::Object(_)), _) => "differs".into(),
        (Some(before), Some(now)) => format!("is {}, was {}", plain(now), plain(before)),
    };
    vec![format!("changed in PD during the run: {name} {change}")]
}

fn setting_changed(name: &str, before: Option<&Value>, now: Option<&Value>) -> Vec<String> {
    let mut lines = changed(name, before, now);
    if let Some(before) = before.filter(|it| !it.is_object() && !it.is_array()) {
        let command = shell_command(["pd-ctl", "config", "set", name, &plain(before)]);
        lines.push(format!("  to revert: {command}"));
    }
    lines
}

fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn settings(page: &Value) -> Entries {
    let section = |section: &'static str| {
        let all = page[section].as_object().into_iter().flatten();
        // `schedulers-v2` and `schedulers-payload` repeat the schedulers.
        all.filter(|(name, _)| !name.starts_with("schedulers-"))
            .map(move |(name, value)| (format!("{section}.{name}"), value.clone()))
    };
    SHARED_SETTINGS.into_iter().flat_map(section).collect()
}

fn scheduler_settings(mut all: Schedulers) -> Entries {
    for config in all.values_mut().filter_map(Value::as_object_mut) {
        config.retain(|name, _| !schedulers::EVICTED.contains(&name.as_str()));
        config.remove(schedulers::LEADERLESS);
        // A new leader reports fallbacks for these until its hot-region scheduler has run once.
        config.retain(|name, _| !name.ends_with("-priorities"));
    }
    all
}

fn rules(page: &Value) -> Entries {
    let rule = |rule: &Value| {
        let mut fields = rule.as_object().cloned().unwrap_or_default();
        // Restoring max-replicas rewrites the default rule.
        fields.retain(|name, _| !["version", "create_timestamp"].contains(&name.as_str()));
        (format!("the rule {}/{}", plain(&rule["group_id"]), plain(&rule["id"])), json!(fields))
    };
    page.as_array().into_iter().flatten().map(rule).collect()
}

fn stores(page: &Value) -> Entries {
    let stores = page["stores"].as_array().into_iter().flatten().map(|it| &it["store"]);
    stores.map(|it| (format!("store-{}", it["id"]), it["state_name"].clone())).collect()
}

fn replication(page: &Value) -> Entries {
    [("DR auto-sync".into(), page["dr-auto-sync"]["state"].clone())].into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shared::mock_pd::MockPd;

    const SLOW: &str = "scheduler-config/evict-slow-store-scheduler/list";

    async fn changes(pages: &[(&str, Value, Value)]) -> Vec<String> {
        let mock = MockPd::start(1, 3).await;
        let set = |path: &str, page: &Value| mock.pages.lock().insert(path.into(), page.clone());
        set("schedulers", &json!(["evict-slow-store-scheduler"]));
        for (path, before, _) in pages {
            set(path, before);
        }
        let before = PdState::read(&mock.client()).await;
        for (path, _, after) in pages {
            set(path, after);
        }
        PdState::read(&mock.client()).await.changes_since(&before)
    }

    #[tokio::test]
    async fn another_leader_a_restored_rule_and_an_old_eviction_are_no_changes() {
        let both = json!(["evict-slow-store-scheduler", "balance-hot-region-scheduler"]);
        let reads = |first| json!({"read-priorities": [first]});
        let evicts = json!({"evict-stores": [2]});
        let pages = [
            ("config", json!({"name": "pd1"}), json!({"name": "pd2"})),
            ("config/rules", json!([{"id": "a"}]), json!([{"id": "a", "version": 2}])),
            (SLOW, evicts.clone(), evicts),
            ("schedulers", both.clone(), both),
            ("scheduler-config/balance-hot-region-scheduler/list", reads("byte"), reads("cpu")),
        ];
        assert_eq!(changes(&pages).await, [""; 0]);
    }

    #[tokio::test]
    async fn every_part_reports_its_changes() {
        let slow = |stores: &[u64]| json!({"evict-stores": stores, "recovery-duration": 1800});
        let store = |state| json!({"stores": [{"store": {"id": 1, "state_name": state}}]});
        let limit = |limit| json!({"schedule": {"leader-schedule-limit": limit}});
        let dr = |state| json!({"dr-auto-sync": {"state": state}});
        let pages = [
            (SLOW, slow(&[]), slow(&[2])),
            ("config", limit(4), limit(0)),
            ("config/rules", json!([{"group_id": "pd", "id": "a"}]), json!([])),
            ("stores", store("Up"), store("Down")),
            ("replication_mode/status", dr("sync"), dr("async")),
        ];
        let set = "pd-ctl scheduler config evict-slow-store-scheduler set recovery-duration";
        let expected = [
            "store-2 has not recovered: PD's evict-slow-store-scheduler keeps leaders off it",
            &format!("  to end that: {set} 2"),
            "  wait until `pd-ctl store 2` shows leaders again",
            &format!("  afterwards:  {set} 1800"),
            "changed in PD during the run: schedule.leader-schedule-limit is 0, was 4",
            "  to revert: pd-ctl config set schedule.leader-schedule-limit 4",
            "changed in PD during the run: the rule pd/a is gone",
            "changed in PD during the run: store-1 is Down, was Up",
            "changed in PD during the run: DR auto-sync is async, was sync",
        ];
        assert_eq!(changes(&pages).await, expected);
    }

    #[tokio::test]
    async fn an_eviction_that_pd_hides_is_inferred_from_the_store() {
        let store = |leaders: u64, score: u64| {
            let status = json!({"region_count": 9, "leader_count": leaders, "slow_score": score});
            json!({"stores": [{"store": {"id": 2, "state_name": "Up"}, "status": status}]})
        };
        for (list, before, after, expected) in [
            (json!(null), store(3, 1), store(0, 100), "store-2 has not recovered"),
            (json!(null), store(3, 1), store(0, 1), "store-2 has no leaders any more"),
            (json!(null), store(3, 1), store(3, 100), ""),
            (json!(null), store(0, 1), store(0, 1), ""),
            (json!([]), store(3, 1), store(0, 100), ""),
        ] {
            let page = json!({"evict-stores": list});
            let said =
                changes(&[(SLOW, page.clone(), page), ("stores", before, after)]).await.concat();
            assert_eq!(said.split([':', ',']).next(), Some(expected));
        }
    }

    #[tokio::test]
    async fn what_cannot_be_read_is_not_called_unchanged() {
        let starting = changes(&[("schedulers", json!(["a"]), json!([]))]).await;
        assert_eq!(starting, ["PD's schedulers could not be compared: PD is running none"]);
        let mock = MockPd::start(1, 3).await;
        let before = PdState::read(&mock.client()).await;
        *mock.failure.lock() = Some((500, "no leader"));
        let lines = PdState::read(&mock.client()).await.changes_since(&before);
        assert_eq!(lines.iter().filter(|it| it.contains("could not be compared")).count(), 5);
    }
}
