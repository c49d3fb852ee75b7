//! Draws the steps of an episode from what the servers list at that moment.
//!
//! A request takes milliseconds and a restart seconds, so an episode is a few *bursts* of many
//! changes, each followed by faults. Settings come in turn, so that all are tried. Objects come from
//! a few names, so that their changes meet.
//!
//! Random rules and settings nearly always keep PD from removing a store. So every second episode is
//! a short one that changes only the stores, and ends with a new one. Between the two, short episodes
//! give each of PD's settings a negative value, once in a search.

use super::{
    Change, Family, Fault, Server, Step,
    exceptions::{self, Allowance},
    execution::Execution,
    listing::resource_group,
    trace::{Entry, Trace},
    values,
    view::{FORGOTTEN, REMOVED, View},
};
use plan::episodes::admin::is_reserved;
use rand::{
    RngExt, SeedableRng,
    seq::{IndexedRandom, SliceRandom},
};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const BURSTS: usize = 4;
/// The draws of each kind in a burst.
const BURST: [(Draw, usize); 7] = [
    (Draw::Setting("tikv."), 120),
    (Draw::Setting("pd."), 18),
    (Draw::Setting("option."), 10),
    (Draw::Placement, 20),
    (Draw::Scheduler, 6),
    (Draw::Store, 6),
    (Draw::Resource, 4),
];
const STORE_BURSTS: usize = 2;
const STORE_BURST: usize = 24;
const NEGATIVE_BURSTS: usize = 3;
const NEGATIVE_BURST: usize = 64;
/// The modes of a resource group in PD's protocol: request units, and raw resources.
const MODES: [u8; 4] = [1, 1, 1, 2];
/// PD has no page of the schedulers that it could run. These need no arguments.
const SCHEDULERS: &str = "balance-witness evict-slow-store evict-slow-trend evict-stopping-store \
    label random-merge shuffle-hot-region shuffle-leader shuffle-region split-bucket \
    transfer-witness-leader";

#[derive(Debug, Clone, Copy)]
pub(super) enum Draw {
    /// One whose name begins like this.
    Setting(&'static str),
    Placement,
    Scheduler,
    Store,
    Resource,
    /// A negative value for a setting of PD that has not had one.
    Negative,
    /// Changes of several clients at once, during a fault or none.
    Race(Option<Fault>),
    Fault(Fault),
}

/// What an episode changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Theme {
    Stores,
    Negatives,
    Everything,
}

pub(super) struct Generator {
    random: ChaCha8Rng,
    theme: Theme,
    /// Every second search tries negative values later, so that short ones have time for the rest.
    defers_negatives: bool,
    /// The settings that have had a negative value.
    negated: BTreeSet<String>,
    has_boundaries: bool,
    /// How often each setting had its turn, even if there was no value to send.
    tried: BTreeMap<String, u32>,
    /// The settings that were sent, and those that a server has acknowledged.
    pub sent: BTreeSet<String>,
    pub accepted: BTreeSet<String>,
    /// The settings that may be written, with the first value that each had.
    pub listed: View,
    /// The items whose change may have ended a server.
    avoided: BTreeSet<String>,
}

impl Generator {
    pub fn new(seed: u64) -> Self {
        Self {
            random: ChaCha8Rng::seed_from_u64(seed),
            theme: Theme::Everything,
            defers_negatives: seed.is_multiple_of(2),
            negated: BTreeSet::new(),
            has_boundaries: false,
            tried: BTreeMap::new(),
            sent: BTreeSet::new(),
            accepted: BTreeSet::new(),
            listed: View::new(),
            avoided: BTreeSet::new(),
        }
    }

    /// Returns the outline of the next episode.
    pub fn episode(&mut self, has_elections: bool) -> Vec<Draw> {
        self.theme = match self.theme {
            Theme::Everything => Theme::Stores,
            Theme::Stores if std::mem::take(&mut self.defers_negatives) => Theme::Everything,
            Theme::Stores | Theme::Negatives if !self.negatives().is_empty() => Theme::Negatives,
            Theme::Stores | Theme::Negatives => Theme::Everything,
        };
        let mut all = Vec::new();
        if self.theme == Theme::Negatives {
            for _ in 0..self.negatives().len().div_ceil(NEGATIVE_BURST).min(NEGATIVE_BURSTS) {
                all.extend([Draw::Negative; NEGATIVE_BURST]);
                all.push(Draw::Fault(self.fault_of_pd(has_elections)));
            }
            return all;
        }
        if self.changes_only_stores() {
            for _ in 0..STORE_BURSTS {
                all.extend([Draw::Store; STORE_BURST]);
                // A start can damage the stored state, and a change before the next would repair it.
                all.extend([(); 2].map(|()| Draw::Fault(self.fault_of_pd(has_elections))));
            }
            all.push(Draw::Fault(Fault::AddStore));
            return all;
        }
        // Boundaries often end an episode, so they wait until most settings had an ordinary value.
        self.has_boundaries =
            self.tried.len() * 10 > self.listed.len() * 9 && self.random.random_ratio(1, 3);
        for left in (0..BURSTS).rev() {
            let mut burst: Vec<_> = BURST.iter().flat_map(|&(it, count)| vec![it; count]).collect();
            burst.shuffle(&mut self.random);
            let faults = [Fault::RestartStore, self.fault_of_pd(has_elections)];
            all.append(&mut burst);
            // A race leaves its items in doubt, so races come last.
            if left == 0 {
                all.extend([None, None, Some(faults[0]), Some(faults[1])].map(Draw::Race));
            } else {
                all.extend(faults.map(Draw::Fault));
            }
        }
        all
    }

    fn changes_only_stores(&self) -> bool {
        self.theme == Theme::Stores
    }

    /// The negative values that are yet to be tried.
    fn negatives(&self) -> Vec<Change> {
        let is_open = |item: &String| {
            Server::of(item) == Server::Pd
                && !self.negated.contains(item)
                && !self.avoided.contains(item)
        };
        let open = self.listed.iter().filter(|(item, _)| is_open(item));
        open.filter_map(|(item, first)| Some(Change::new(item, values::negative(first)?))).collect()
    }

    fn fault_of_pd(&mut self, has_elections: bool) -> Fault {
        let elects = has_elections && self.random.random_bool(0.5);
        if elects { Fault::Election } else { Fault::RestartPd }
    }

    pub fn step(&mut self, draw: Draw, run: &Execution<'_>) -> Option<Step> {
        match draw {
            Draw::Fault(fault) => Some(fault.into()),
            Draw::Race(fault) => {
                let draws = [(); 4].map(|()| self.pick(&BURST).0);
                let mut changes: Vec<_> =
                    draws.iter().filter_map(|it| self.change(*it, run)).collect();
                changes.sort_by(|a, b| a.item.cmp(&b.item));
                changes.dedup_by(|a, b| a.item == b.item);
                Some(Step { changes, fault })
            }
            _ => self.change(draw, run).map(Step::from),
        }
    }

    pub fn learn(&mut self, trace: &Trace) {
        let sent = trace.entries.iter().flat_map(|it| &it.step.changes).map(|it| &it.item);
        self.sent.extend(sent.filter(|it| self.listed.contains_key(*it)).cloned());
        let acknowledged = trace.entries.iter().flat_map(|it| it.acknowledged().map(|it| &it.item));
        self.accepted.extend(acknowledged.filter(|it| self.listed.contains_key(*it)).cloned());
    }

    /// Leaves the items that fit these patterns alone from now on.
    pub fn avoid(&mut self, patterns: impl IntoIterator<Item = String>) {
        for pattern in patterns {
            self.avoided.extend(self.listed.keys().filter(|it| super::fits(&pattern, it)).cloned());
            self.avoided.insert(pattern);
        }
    }

    /// Adds the settings of a view to those that are tried.
    pub fn list(&mut self, view: &View) {
        for (item, value) in view {
            if !self.listed.contains_key(item)
                && Family::of(item).is_some_and(Family::is_setting)
                && !is_reserved(item)
                && !exceptions::has(item, Allowance::Unpromised)
            {
                self.listed.insert(item.clone(), value.clone());
            }
        }
    }

    fn change(&mut self, draw: Draw, run: &Execution<'_>) -> Option<Change> {
        let stores = run.first.ids.len().max(1);
        let (store, now) = (self.random.random_range(1..=stores), &run.model.shown);
        let toggled = |item: String, on: Value| {
            let value = if run.model.value(&item).is_null() { on } else { Value::Null };
            Change { item, value }
        };
        // A scheduler lists its settings only once it has been added.
        if matches!(draw, Draw::Setting("option.")) {
            self.list(now);
        }
        let change = match (draw, self.random.random_range(0..10)) {
            (Draw::Setting(start), _) => self.setting(start, now, true)?,
            (Draw::Negative, _) => {
                // Two negative values can cancel each other, as a duration and its interval do.
                let stem = |item: &str| item.rsplit_once('-').map(|it| it.0.to_owned());
                let accepted = run.trace.entries.iter().flat_map(Entry::acknowledged);
                let taken: BTreeSet<_> = accepted.map(|it| stem(&it.item)).collect();
                let mut open = self.negatives();
                open.retain(|it| !taken.contains(&stem(&it.item)));
                let change = open.choose(&mut self.random)?.clone();
                self.negated.insert(change.item.clone());
                // The settings of a scheduler that an earlier episode added are not there now.
                now.contains_key(&change.item).then_some(change)?
            }
            (Draw::Resource, _) => {
                let [mode, priority, rate] =
                    [&MODES[..], &[1, 8, 16], &[50, 200]].map(|all| self.pick(all).into());
                let group = resource_group(&mode, &priority, &rate);
                let item = format!("resource.{}", self.pick(&["a", "b"]));
                Change::new(item, self.random.random_ratio(3, 4).then_some(group))
            }
            (Draw::Placement, 0..3) => self.setting("pd.replication.", now, false)?,
            (Draw::Placement, 3..6) => {
                let item = format!("label.{store}.{}", self.pick(&["zone", "zone", "host"]));
                Change::new(item, self.pick(&[Some("a"), Some("b"), Some("c"), None]))
            }
            (Draw::Placement, 6..9) => self.rule(now),
            (Draw::Placement, _) => {
                toggled("group.own".into(), json!({ "index": store, "override": store == 2 }))
            }
            (Draw::Scheduler, _) => {
                let listed = run.first.items.keys().filter(|it| it.starts_with("scheduler."));
                let others = SCHEDULERS.split(' ').map(|it| format!("scheduler.{it}-scheduler"));
                toggled(self.pick(&listed.cloned().chain(others).collect::<Vec<_>>()), true.into())
            }
            // A removed store cannot start again, and only the first one is restarted.
            (_, 0..3) if stores > 1 => self.next_state(stores, run),
            (_, 0..8) => {
                Change::new(format!("eviction.{store}"), self.pick(&[Some(true), Some(true), None]))
            }
            (_, 8) => {
                let [leader, region] = [(); 2].map(|()| self.pick(&[0.5, 1.0, 2.0, 10.0]));
                Change::new(
                    format!("weight.{store}"),
                    json!({ "leader": leader, "region": region }),
                )
            }
            _ => {
                // Only these episodes add a store, which shows the limit of future ones.
                let is_of_all = self.changes_only_stores() && self.random.random_bool(0.5);
                let store = if is_of_all { "all".into() } else { store.to_string() };
                let item = format!("limit.{store}.{}", self.pick(&["add-peer", "remove-peer"]));
                Change::new(item, self.pick(&[5, 30, 200]))
            }
        };
        let state = format!("state.{}", change.item.split('.').nth(1).unwrap_or_default());
        let is_possible = change.check().is_ok()
            && run.is_safe(&change)
            && run.first.request(&change).is_some()
            && run.model.value(&state) != FORGOTTEN;
        (is_possible && !self.avoided.contains(&change.item)).then_some(change)
    }

    /// Removes the last store, and then either takes that back or has PD forget the store.
    fn next_state(&mut self, stores: usize, run: &Execution<'_>) -> Change {
        let (item, replicas) = (format!("state.{stores}"), "pd.replication.max-replicas");
        let is_evicted = |it| !run.model.value(&format!("eviction.{it}")).is_null();
        // PD empties a store only if the others can take its replicas and its leaders.
        let can_empty = self.changes_only_stores() && !(1..stores).any(is_evicted);
        let state = match run.model.value(&item).as_str() {
            None if can_empty && run.model.value(replicas).as_u64() >= Some(stores as u64) => {
                return Change::new(replicas, stores - 1);
            }
            None => Some(REMOVED),
            Some(_) if can_empty => self.pick(&[Some(FORGOTTEN), None]),
            Some(_) => None,
        };
        Change::new(item, state)
    }

    fn setting(&mut self, start: &str, now: &View, is_in_turn: bool) -> Option<Change> {
        let all = self.listed.keys().filter(|it| it.starts_with(start));
        // Most settings cannot change online, so one that was always rejected waits longer.
        let turn = |item: &String| {
            let wait = if self.accepted.contains(item) { 1 } else { 4 };
            self.tried.get(item).filter(|_| is_in_turn).map_or(0, |times| times * wait)
        };
        let is_open = |it: &&String| {
            let exists = || now.get(*it).is_some_and(|it| !it.is_null());
            !self.avoided.contains(*it) && (start != "option." || exists())
        };
        let turns: Vec<_> = all.filter(is_open).map(|it| (turn(it), it)).collect();
        let next = turns.iter().map(|it| it.0).min()?;
        let due: Vec<_> = turns.iter().filter(|it| it.0 == next).collect();
        let item = due.choose(&mut self.random)?.1.clone();
        *self.tried.entry(item.clone()).or_default() += 1;
        let first = &self.listed[&item];
        let mut values = values::nearby(&item, &self.listed);
        values.extend((!first.is_null()).then(|| first.clone()));
        values.retain(|it| now.get(&item).is_none_or(|now| !values::same(it, now)));
        let odds = if Server::of(&item) == Server::Pd { 10 } else { 40 };
        let zero = values::zero(first)
            .filter(|_| self.has_boundaries && self.random.random_ratio(1, odds));
        let value =
            zero.unwrap_or_else(|| values.choose(&mut self.random).unwrap_or(first).clone());
        Some(Change { item, value })
    }

    fn rule(&mut self, now: &View) -> Change {
        let mut rule = json!({ "role": "voter", "count": self.random.random_range(1..=3) });
        if self.random.random_ratio(1, 3) {
            rule["location_labels"] = json!(["zone", "host"]);
            rule["isolation_level"] = self.pick(&["", "zone"]).into();
        }
        let labels = now.iter().filter(|(item, it)| item.starts_with("label.") && !it.is_null());
        if let Some((item, value)) = labels.collect::<Vec<_>>().choose(&mut self.random)
            && let Some(op) = self.pick(&[Some("in"), Some("in"), Some("notIn"), None])
        {
            let key = item.rsplit('.').next();
            rule["label_constraints"] = json!([{ "key": key, "op": op, "values": [value] }]);
        }
        let mut item = "rule.pd.default".to_owned();
        if self.random.random_ratio(9, 10) {
            item = format!("rule.{}.{}", self.pick(&["pd", "own"]), self.pick(&["a", "b", "c"]));
            rule["role"] = self.pick(&["voter", "follower", "learner"]).into();
            rule["index"] = self.pick(&[0, 0, 5]).into();
            if self.random.random_ratio(1, 4) {
                // The keys `a` and `b`, as TiKV encodes them.
                rule["start_key"] = "6100000000000000f8".into();
                rule["end_key"] = "6200000000000000f8".into();
            }
        }
        Change::new(item, self.random.random_ratio(5, 6).then_some(rule))
    }

    fn pick<T: Clone>(&mut self, among: &[T]) -> T {
        among[self.random.random_range(0..among.len())].clone()
    }
}
