//! Two stores for the stand-in, which can be evicted, limited and removed, and the tests that need them.

use super::{
    Reports,
    stand_in::{Flaw, StandIn},
};
use crate::{
    FindingReport, Totals,
    admin::{Change, Fault, Goal, Request, run},
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};

const EMPTIED_AFTER: Duration = Duration::from_secs(10);
const EVICTIONS: &str = "evict-leader-scheduler";

/// Their ids count from 1, and so do their addresses.
pub struct Stores {
    /// When the second one becomes a tombstone.
    emptied_at: Option<Duration>,
    pub is_forgotten: bool,
    pub evicted: BTreeMap<String, Value>,
    pub limits: BTreeMap<String, Value>,
    future_limits: Value,
}

fn first_limits() -> Value {
    json!({ "add-peer": 15, "remove-peer": 15 })
}

impl Default for Stores {
    fn default() -> Self {
        Self {
            emptied_at: None,
            is_forgotten: false,
            evicted: BTreeMap::new(),
            limits: ["1", "2"].map(|id| (id.into(), first_limits())).into(),
            future_limits: first_limits(),
        }
    }
}

impl Stores {
    pub fn undergo(&mut self, fault: Fault, flaw: Option<Flaw>) {
        match fault {
            Fault::AddStore => _ = self.limits.insert("3".into(), self.future_limits.clone()),
            Fault::RestartPd if flaw == Some(Flaw::ForgetsLimit) => {
                self.future_limits = first_limits();
            }
            _ => {}
        }
    }

    pub fn respond(&mut self, it: &Request, now: Duration, flaw: Option<Flaw>) -> Option<Value> {
        let is_tombstone = self.emptied_at.is_some_and(|at| at <= now);
        let listed = |id: u64, state: &str| json!({ "store": { "id": id, "status_address": id.to_string(), "state_name": state } });
        match (it.method, &*it.path) {
            ("GET", "stores") => {
                let second = listed(2, if self.emptied_at.is_some() { "Offline" } else { "Up" });
                let third = self.limits.contains_key("3").then(|| listed(3, "Up"));
                let all = [Some(listed(1, "Up")), (!is_tombstone).then_some(second), third];
                return Some(json!({ "stores": all.iter().flatten().collect::<Vec<_>>() }));
            }
            ("GET", "stores/limit") => return Some(json!(self.limits)),
            ("POST", "stores/limit") => {
                let body: Value = it.body.as_ref()?.parse().ok()?;
                let future = (flaw != Some(Flaw::IgnoresLimit)).then_some(&mut self.future_limits);
                for limits in self.limits.values_mut().chain(future) {
                    limits[body["type"].as_str()?] = body["rate"].clone();
                }
            }
            ("GET", "stores?state=2") => {
                let all = (is_tombstone && !self.is_forgotten).then(|| listed(2, "Tombstone"));
                return Some(json!({ "stores": Vec::from_iter(all) }));
            }
            ("GET", "schedulers") if !self.evicted.is_empty() => {
                return Some(json!(["balance-region-scheduler", EVICTIONS]));
            }
            ("GET", path) if path.contains(EVICTIONS) => {
                return Some(json!({ "store-id-ranges": self.evicted }));
            }
            ("DELETE", "store/2") if flaw == Some(Flaw::NeverEmptiesStores) => {
                self.emptied_at = Some(Duration::MAX);
            }
            ("DELETE", "store/2") => _ = self.emptied_at.get_or_insert(now + EMPTIED_AFTER),
            ("POST", "store/2/state?state=Up") if !is_tombstone => self.emptied_at = None,
            ("DELETE", "stores/remove-tombstone") => {
                self.is_forgotten = is_tombstone && flaw != Some(Flaw::KeepsTombstones);
            }
            ("POST", "schedulers") => {
                let body: Value = it.body.as_ref()?.parse().ok()?;
                self.evicted.insert(body.get("store_id")?.to_string(), Value::Null);
            }
            ("DELETE", path) => _ = self.evicted.remove(path.rsplit_once("scheduler-")?.1)?,
            _ => return None,
        }
        Some(Value::Null)
    }
}

fn ran(goal: &Goal, flaw: Option<Flaw>) -> (Totals, Vec<FindingReport>) {
    let (mut bed, mut reports) = (StandIn::with(flaw), Reports::default());
    bed.stores = Some(Stores::default());
    (run(goal, &mut bed, &mut reports), reports.0)
}

fn searched(flaw: Option<Flaw>) -> (Totals, Vec<FindingReport>) {
    ran(&Goal::Search { seed: 1, time: Duration::from_mins(20) }, flaw)
}

#[test]
fn stores_that_are_removed_and_forgotten_as_asked_pass() {
    let (totals, reports) = searched(None);
    assert_eq!((reports, totals.stopped_by, totals.abandoned_because), (Vec::new(), None, None));
}

#[test]
fn each_flaw_that_needs_a_removed_store_is_found() {
    for (flaw, symptom, known) in [
        (Flaw::KeepsTombstones, "ignored change of states", None),
        (Flaw::ForgetsEvictions, "lost change of evictions", Some("pd-drops-evictions")),
        (Flaw::FailsWithoutStore, "unresponsive server", None),
    ] {
        let (_, reports) = searched(Some(flaw));
        let found = reports.iter().find(|it| it.symptom == symptom && it.known.as_deref() == known);
        let commands = found.unwrap_or_else(|| panic!("{flaw:?}")).commands.join("\n");
        assert!(commands.contains("Tombstone.\ncurl -X DELETE"), "{commands}");
    }
}

#[test]
fn a_loss_that_needs_two_faults_in_a_row_is_found() {
    let (_, reports) = searched(Some(Flaw::ForgetsEvictionsLater));
    let found = reports.iter().find(|it| it.known.is_none()).expect("a finding");
    assert_eq!((&*found.symptom, found.sequence.len()), ("lost change of evictions", 3));
}

#[test]
fn a_new_store_must_get_the_limit_of_all() {
    let limit = || Change::new("limit.all.add-peer", 30).into();
    let found = |steps, flaw| -> Vec<_> {
        let goal = Goal::Replay { episodes: vec![steps], shrink_for: Duration::ZERO };
        ran(&goal, flaw).1.into_iter().map(|it| (it.symptom, it.known)).collect()
    };
    let lost = |bug: Option<&str>| [("lost change of limits".to_owned(), bug.map(str::to_owned))];
    let across = || vec![limit(), Fault::RestartPd.into(), Fault::AddStore.into()];
    let after = || vec![Fault::RestartPd.into(), limit(), Fault::AddStore.into()];
    assert_eq!(found(across(), None), []);
    assert_eq!(found(across(), Some(Flaw::ForgetsLimit)), lost(Some("pd-forgets-store-limit")));
    assert_eq!(found(after(), Some(Flaw::ForgetsLimit)), []);
    assert_eq!(found(after(), Some(Flaw::IgnoresLimit)), lost(None));
    assert_eq!(found(vec![Fault::AddStore.into()], Some(Flaw::IgnoresLimit)), []);
    let (_, reports) = searched(Some(Flaw::ForgetsLimit));
    assert!(reports.iter().any(|it| it.known.as_deref() == Some("pd-forgets-store-limit")));
}

#[test]
fn a_store_that_keeps_its_replicas_leaves_a_replay_incomplete() {
    let steps = ["removed", "forgotten"].map(|it| Change::new("state.2", it).into());
    let goal = Goal::Replay { episodes: vec![steps.into()], shrink_for: Duration::ZERO };
    let (totals, reports) = ran(&goal, Some(Flaw::NeverEmptiesStores));
    assert_eq!((reports.len(), totals.incomplete), (0, 1));
    assert_eq!(ran(&goal, None).0.incomplete, 0);
}
