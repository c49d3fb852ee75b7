//! Recognises the causes of known bugs in a trace. The registry decides whether they excuse it.

use super::{
    Change, Fault, Trace,
    execution::forgotten_store,
    fits,
    model::{Symptom, Violation},
    trace::Entry,
    values::{is_negative, is_zero, same},
    view::{ALL_LIMITS, View},
};
use serde_json::Value;

const POOLS: &str = "tikv.raftstore.store-pool-size tikv.raftstore.store-io-pool-size";
const RULES_ON: &str = "pd.replication.enable-placement-rules";
/// A store adds the threads of a pool within this time after its response.
const RESIZE_MS: u64 = 5_000;
/// The items that PD stores in one record for each store.
const OF_STORE_RECORD: &str = "state.* label.*";
/// A new leader of PD has the first heartbeat of a store within this time.
const FIRST_HEARTBEAT_MS: u64 = 10_000;
/// The limit of a new store, unless the process of PD's leader has been given another.
const BUILT_IN_LIMIT: u64 = 15;
const HOT_HISTORY: &str = "option.balance-hot-region-scheduler.history-sample-*";
const TICKERS: &str = "pd.schedule.patrol-region-interval pd.schedule.hot-regions-write-interval \
    pd.pd-server.min-resolved-ts-persistence-interval";

pub(super) struct Cause {
    /// Its name in the registry.
    pub bug: &'static str,
    symptoms: &'static [Symptom],
    /// The items that it affects, or whose change ends a server.
    pub items: &'static str,
    holds: fn(&Case<'_>) -> bool,
}

/// A violation, and the entries up to the one that shows it.
struct Case<'a> {
    violation: &'a Violation,
    first: &'a View,
    entries: &'a [Entry],
}

const CAUSES: &[Cause] = &[
    Cause {
        bug: "pd-stale-default-rule",
        symptoms: &[Symptom::Disagreement],
        items: "pd.replication.*",
        holds: |case| case.ends_with_rules_switched_on(),
    },
    Cause {
        bug: "pd-drops-unmatched-rule",
        symptoms: &[Symptom::Lost],
        items: "rule.*",
        holds: |case| case.rule_lost_its_stores(),
    },
    // Each further attempt to load the rules deletes those that remain, as duplicates.
    Cause {
        bug: "pd-drops-unmatched-rule",
        symptoms: &[Symptom::Lost, Symptom::Unrequested, Symptom::Disagreement],
        items: "rule.* pd.replication.*",
        holds: |case| case.ends_with_rules_switched_on() && case.has_failed_to_load_rules(),
    },
    // If witnesses are on, the rules that PD makes anew give one of the replicas to a witness.
    Cause {
        bug: "pd-drops-unmatched-rule",
        symptoms: &[Symptom::Unrequested, Symptom::Disagreement],
        items: "rule.pd.witness pd.replication.max-replicas",
        holds: |case| {
            let last = case.entries.last().and_then(|it| it.changed.get("rule.pd.witness"));
            last.is_some_and(|it| !it.is_null()) && case.all_rules_lost_their_stores()
        },
    },
    Cause {
        bug: "pd-drops-unmatched-rule",
        symptoms: &[Symptom::Silence],
        items: "rule.pd.default group.*",
        holds: |case| {
            case.ends_with_fault_of_pd() && case.views().iter().any(needs_an_unmatched_rule)
        },
    },
    Cause {
        bug: "pd-drops-evictions",
        symptoms: &[Symptom::Lost],
        items: "eviction.*",
        holds: |case| case.ends_with_fault_of_pd() && case.has_evicted_a_forgotten_store(),
    },
    Cause {
        bug: "pd-heartbeat-reverts-store",
        symptoms: &[Symptom::Lost],
        items: OF_STORE_RECORD,
        holds: |case| case.ends_with_fault_of_pd() && case.lost_to_a_first_heartbeat(),
    },
    Cause {
        bug: "pd-resets-split-bucket",
        symptoms: &[Symptom::Lost],
        items: "option.split-bucket-scheduler.*",
        holds: |case| {
            let is_own = |it: &Entry| it.changed.contains_key(&case.violation.item);
            let mut since = case.entries.iter().rev().skip(1).take_while(|it| !is_own(it));
            case.ends_with_fault_of_pd() && since.any(has_fault_of_pd)
        },
    },
    Cause {
        bug: "pd-stale-controller-config",
        symptoms: &[Symptom::Ignored],
        items: "pd.controller.*",
        holds: |Case { violation, entries, .. }| {
            entries.last().is_some_and(|it| !it.changed.contains_key(&violation.item))
        },
    },
    Cause {
        bug: "online-duration-truncated",
        symptoms: &[Symptom::Ignored, Symptom::Lost],
        items: "tikv.*",
        holds: |Case { violation, .. }| {
            let [sent, seen] = [&violation.expected, &violation.seen]
                .map(|it| it.as_str().and_then(text::units::duration));
            sent.zip(seen).is_some_and(|(sent, seen)| sent.as_millis() * 1_000 == seen.as_micros())
        },
    },
    Cause {
        bug: "profiling-sample-panic",
        symptoms: &[Symptom::Crash],
        items: "tikv.memory.profiling-sample-per-bytes",
        // The build lacks the profiler, or `MALLOC_CONF` has not switched it on.
        holds: |case| case.says("MemProfilingNotEnabled") || case.says("failed to set prof sample"),
    },
    Cause {
        bug: "ttl-interval-panic",
        symptoms: &[Symptom::Crash],
        items: "tikv.storage.ttl-check-poll-interval",
        holds: |case| {
            case.says("channel has been closed") && case.says("storage/config_manager.rs")
        },
    },
    Cause {
        bug: "titan-section-defaults",
        symptoms: &[Symptom::Crash],
        items: "tikv.rocksdb.writecf.titan.*",
        holds: |case| case.says("writecf does not support enabling Titan"),
    },
    Cause {
        bug: "titan-section-defaults",
        symptoms: &[Symptom::Unrequested],
        items: "tikv.*.titan.blob-run-mode",
        holds: |case| {
            let section = case.violation.item.trim_end_matches("blob-run-mode");
            case.violation.seen == "normal" && case.sent().any(|it| it.item.starts_with(section))
        },
    },
    Cause {
        bug: "memory-engine-blocks-restart",
        symptoms: &[Symptom::Crash],
        items: "tikv.in-memory-engine.*",
        holds: |case| case.says("invalid configuration") && case.says("evict-threshold"),
    },
    Cause {
        bug: "zero-blocks-restart",
        symptoms: &[Symptom::Crash],
        items: "tikv.backup.io-thread-size",
        holds: |case| case.says("threads cannot be set to 0") && case.says("components/backup/"),
    },
    Cause {
        bug: "zero-blocks-restart",
        symptoms: &[Symptom::Crash],
        items: "tikv.coprocessor.region-split-size",
        holds: |case| case.says("log gc") && case.sent_zero("*.region-split-size"),
    },
    Cause {
        bug: "pd-zero-interval-panic",
        symptoms: &[Symptom::Crash],
        items: TICKERS,
        holds: |case| {
            case.says("non-positive interval")
                && (case.sent_zero("*.patrol-region-interval *.hot-regions-write-interval")
                    || case.sent_negative(TICKERS))
        },
    },
    Cause {
        bug: "pd-negative-hot-history",
        symptoms: &[Symptom::Crash],
        items: HOT_HISTORY,
        holds: |case| {
            case.says("makeslice")
                && case.says("statistics/store_load.go")
                && case.sent_negative(HOT_HISTORY)
        },
    },
    Cause {
        bug: "pd-forgets-store-limit",
        symptoms: &[Symptom::Lost],
        items: "limit.*",
        holds: |case| case.gave_a_new_store_an_earlier_limit(),
    },
    Cause {
        bug: "pd-raw-resource-group",
        symptoms: &[Symptom::Panic],
        items: "resource.*",
        holds: |case| case.violation.expected["mode"] == 2,
    },
    Cause {
        bug: "pool-resize-deadlock",
        symptoms: &[Symptom::Silence],
        items: POOLS,
        holds: |case| case.says("GET /config:") && case.hung_while_a_pool_grew(),
    },
];

/// The names of the bugs that are recognised here. One with several forms is repeated.
pub fn known_bugs() -> impl Iterator<Item = &'static str> {
    CAUSES.iter().map(|it| it.bug)
}

pub(super) fn cause(trace: &Trace, violation: &Violation) -> Option<&'static Cause> {
    let entries = trace.entries.get(..=violation.entry)?;
    let case = Case { violation, first: &trace.first, entries };
    CAUSES.iter().find(|it| {
        let has_item = match &*violation.item {
            "" => case.sent().any(|change| fits(it.items, &change.item)),
            item => fits(it.items, item),
        };
        it.symptoms.contains(&violation.symptom) && has_item && (it.holds)(&case)
    })
}

impl Case<'_> {
    fn sent(&self) -> impl Iterator<Item = &Change> {
        self.entries.iter().flat_map(|it| &it.step.changes)
    }

    fn sent_zero(&self, items: &str) -> bool {
        self.sent().any(|it| fits(items, &it.item) && is_zero(&it.value))
    }

    fn sent_negative(&self, items: &str) -> bool {
        self.sent().any(|it| fits(items, &it.item) && is_negative(&it.value))
    }

    fn says(&self, text: &str) -> bool {
        self.violation.seen.as_str().is_some_and(|it| it.contains(text))
    }

    /// Returns true if a change of raftstore got no response, just after a pool was told to grow.
    fn hung_while_a_pool_grew(&self) -> bool {
        let Some(last) = self.entries.last() else { return false };
        let (mut sizes, mut grows) = (self.first.clone(), false);
        for entry in self.entries {
            for Change { item, value } in entry.acknowledged().filter(|it| fits(POOLS, &it.item)) {
                let old = sizes.insert(item.clone(), value.clone()).and_then(|it| it.as_u64());
                grows |= value.as_u64() > old && last.at_ms.abs_diff(entry.at_ms) <= RESIZE_MS;
            }
        }
        let mut sent = last.step.changes.iter().zip(&last.replies);
        grows
            && last.step.fault != Some(Fault::RestartStore)
            && sent.any(|(it, reply)| reply.status == 0 && fits("tikv.raftstore.*", &it.item))
    }

    fn ends_with_rules_switched_on(&self) -> bool {
        self.entries.last().into_iter().flat_map(Entry::acknowledged).any(|it| it.item == RULES_ON)
    }

    /// Returns true if PD refused to switch its rules on, because it had dropped one that it needs.
    fn has_failed_to_load_rules(&self) -> bool {
        self.entries.iter().enumerate().any(|(at, Entry { step, replies, .. })| {
            let mut sent = step.changes.iter().zip(replies);
            let until_then = Case { entries: &self.entries[..=at], ..*self };
            sent.any(|(it, reply)| it.item == RULES_ON && reply.text.contains("ErrBuildRuleList"))
                && until_then.views().iter().any(needs_an_unmatched_rule)
        })
    }

    fn ends_with_fault_of_pd(&self) -> bool {
        self.entries.last().is_some_and(has_fault_of_pd)
    }

    /// Returns true if a store that was added after a fault of PD got the built-in limit, or one that
    /// another member had been given before.
    fn gave_a_new_store_an_earlier_limit(&self) -> bool {
        let Violation { item, seen, .. } = self.violation;
        let Some((last, earlier)) = self.entries.split_last() else { return false };
        let of_all = format!("{ALL_LIMITS}{}", item.rsplit('.').next().unwrap_or_default());
        let sets_all = |entry: &&Entry| entry.acknowledged().any(|it| it.item == of_all);
        let is_new = !self.first.contains_key(item)
            && !earlier.iter().any(|entry| entry.changed.contains_key(item));
        let was_limit = same(seen, &BUILT_IN_LIMIT.into())
            || self.sent().any(|it| it.item == of_all && same(seen, &it.value));
        last.step.fault == Some(Fault::AddStore)
            && is_new
            && was_limit
            && earlier.iter().rev().take_while(|it| !sets_all(it)).any(has_fault_of_pd)
    }

    /// Returns true if only the last change of a store's record is lost, and PD's leader was new
    /// at that change.
    fn lost_to_a_first_heartbeat(&self) -> bool {
        let Violation { item, seen, .. } = self.violation;
        let is_in_record = |it: &String| {
            fits(OF_STORE_RECORD, it) && it.split('.').nth(1) == item.split('.').nth(1)
        };
        let mut earlier = self.entries.iter().rev().skip(1);
        let Some(last) = earlier.find(|it| it.changed.keys().any(is_in_record)) else {
            return false;
        };
        let old = earlier.clone().find_map(|it| it.changed.get(item)).or(self.first.get(item));
        let since_fault = earlier.clone().take_while(|it| !has_fault_of_pd(it));
        let serves_since_ms = since_fault.last().unwrap_or(last).at_ms;
        last.changed.contains_key(item)
            && old.unwrap_or(&Value::Null) == seen
            && earlier.any(has_fault_of_pd)
            && last.at_ms.abs_diff(serves_since_ms) <= FIRST_HEARTBEAT_MS
    }

    /// The items before the last step, and after it. PD may have loaded a mixture of both.
    fn views(&self) -> [View; 2] {
        let (mut before, mut after) = (View::new(), self.first.clone());
        for (left, entry) in (0..self.entries.len()).rev().zip(self.entries) {
            if left == 0 {
                before.clone_from(&after);
                after.extend(entry.acknowledged().map(|it| (it.item.clone(), it.value.clone())));
            }
            after.extend(entry.changed.clone());
        }
        [before, after].map(|it| it.into_iter().filter(|it| !it.1.is_null()).collect())
    }

    fn rule_lost_its_stores(&self) -> bool {
        let Violation { item, expected, seen, .. } = self.violation;
        if seen.is_null() {
            return self.views().iter().any(|view| is_unmatched(expected, view));
        }
        item == "rule.pd.default"
            && seen["label_constraints"].is_null()
            && self.all_rules_lost_their_stores()
    }

    /// PD then drops them all, and makes a new default rule.
    fn all_rules_lost_their_stores(&self) -> bool {
        let views = self.views();
        views.iter().any(|view| rules(&views[0]).all(|it| is_unmatched(it.1, view)))
    }

    fn has_evicted_a_forgotten_store(&self) -> bool {
        let acknowledged = || self.entries.iter().flat_map(Entry::acknowledged);
        acknowledged().filter_map(forgotten_store).any(|store| {
            let own = acknowledged().filter(|it| it.item == format!("eviction.{store}"));
            own.last().is_some_and(|it| !it.value.is_null())
        })
    }
}

fn has_fault_of_pd(entry: &Entry) -> bool {
    matches!(entry.step.fault, Some(Fault::RestartPd | Fault::Election))
}

/// Each rule with its group.
fn rules(view: &View) -> impl Iterator<Item = (&str, &Value)> {
    view.iter().filter_map(|(item, it)| Some((item.strip_prefix("rule.")?.split_once('.')?.0, it)))
}

fn is_unmatched(rule: &Value, view: &View) -> bool {
    let constraint = &rule["label_constraints"][0];
    let (Some(key), Some(values)) = (constraint["key"].as_str(), constraint["values"].as_array())
    else {
        return false;
    };
    let stores = view.keys().filter_map(|it| it.strip_prefix("weight."));
    let mut labels = stores.map(|it| view.get(&format!("label.{it}.{key}")));
    labels.all(|it| values.contains(it.unwrap_or(&Value::Null)) != (constraint["op"] == "in"))
}

/// Returns true if dropping the unmatched rules leaves some keys without a voter.
fn needs_an_unmatched_rule(view: &View) -> bool {
    let kept = || rules(view).filter(|it| !is_unmatched(it.1, view));
    let overrides =
        |group: &str| view.get(&format!("group.{group}")).is_some_and(|it| it["override"] == true);
    let is_overridden = |group| !overrides(group) && kept().any(|it| overrides(it.0));
    let covers_all = |rule: &Value| rule["role"] == "voter" && rule["end_key"].is_null();
    (1..rules(view).count()).contains(&kept().count())
        && !kept().any(|(group, rule)| covers_all(rule) && !is_overridden(group))
}
