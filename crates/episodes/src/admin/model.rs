//! Checks a trace. Each item is a register with one writer at a time, so no search is needed.
//!
//! - An acknowledged change reads back, and then stays.
//! - No other item changes, unless it belongs to a scheduler or store that was added or removed.
//! - A rejected change may have applied. One without a clear response may do so at any later time.
//! - PD does not order concurrent changes, so their loss has a symptom of its own.

use super::{
    Change, Family, Server,
    exceptions::{self, Allowance},
    fits,
    trace::{End, Entry, Trace},
    values::{is_zero, same},
    view::{VIEWS, View},
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// A fact that is both a setting and a field of an object.
pub(super) struct SharedFact {
    pub setting: &'static str,
    pub object: &'static str,
    pub(super) field: &'static str,
    /// True if a change of the object also reaches the setting.
    pub(super) is_mutual: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Symptom {
    Crash,
    Silence,
    Ignored,
    Lost,
    Unrequested,
    Disagreement,
    Race,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Violation {
    pub symptom: Symptom,
    /// The entry that shows it.
    pub entry: usize,
    /// Empty if a whole server failed. `seen` then has the message.
    pub item: String,
    pub expected: Value,
    pub seen: Value,
}

#[derive(Debug, Clone)]
struct Written {
    value: Value,
    has_raced: bool,
    entry: usize,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Model {
    /// What the servers last showed.
    pub shown: View,
    pub violations: Vec<Violation>,
    /// The number of acknowledged changes that were compared with a later reading.
    pub compared: u64,
    entry: usize,
    amid_faults: bool,
    /// The last acknowledged change of each item.
    written: BTreeMap<String, Written>,
    /// The items with a change that is yet to be read, and whether it was acknowledged.
    unread: BTreeMap<String, bool>,
    /// The items of which nothing is known any more.
    unsure: BTreeSet<String>,
    disagreeing: BTreeSet<&'static str>,
}

impl Model {
    pub fn of(trace: &Trace) -> Self {
        let mut model =
            Self { shown: trace.first.clone(), amid_faults: trace.amid_faults, ..Self::default() };
        trace.entries.iter().for_each(|it| model.observe(it));
        let (symptom, message) = match &trace.end {
            Some(End::Crash(it)) => (Symptom::Crash, it),
            Some(End::Silence(it)) => (Symptom::Silence, it),
            _ => return model,
        };
        model.entry = model.entry.saturating_sub(1);
        model.report(symptom, "", Value::Null, message.as_str().into());
        model
    }

    pub fn value(&self, item: &str) -> &Value {
        self.shown.get(item).unwrap_or(&Value::Null)
    }

    pub fn observe(&mut self, entry: &Entry) {
        let is_race = self.amid_faults || entry.step.is_race();
        for (Change { item, value }, reply) in entry.step.changes.iter().zip(&entry.replies) {
            *self.unread.entry(item.clone()).or_default() = reply.is_ok();
            if reply.is_ok() {
                let has_raced = is_race && Server::of(item) == Server::Pd;
                let written = Written { value: value.clone(), has_raced, entry: self.entry };
                self.written.insert(item.clone(), written);
            } else if reply.is_unclear() || is_race && reply.status >= 500 {
                self.unsure.insert(item.clone());
            }
        }
        let is_read = |item: &String| Family::of(item).is_some_and(|it| entry.read.contains(&it));
        let items = self.unread.keys().filter(|it| is_read(it)).chain(entry.changed.keys());
        for item in items.cloned().collect::<BTreeSet<_>>() {
            self.compare(&item, entry);
        }
        self.unread.retain(|item, _| !is_read(item));
        self.shown.extend(entry.changed.clone());
        if entry.read.contains(&Family::Rule) && entry.read.contains(&Family::Pd) {
            for fact in &VIEWS {
                self.compare_views(fact);
            }
        }
        self.entry += 1;
    }

    fn compare(&mut self, item: &str, entry: &Entry) {
        let before = self.value(item).clone();
        let seen = entry.changed.get(item).unwrap_or(&before).clone();
        let (written, is_acknowledged) = (self.written.get(item), self.unread.get(item).copied());
        let is_new = is_acknowledged == Some(true);
        let expected = written.filter(|_| is_new).map_or(before, |it| it.value.clone());
        self.compared += u64::from(is_new && !self.unsure.contains(item));
        if same(&expected, &seen) || self.unsure.contains(item) {
            return;
        }
        let symptom = match written {
            _ if is_acknowledged == Some(false) => {
                self.unsure.insert(item.into());
                return;
            }
            _ if self.is_allowed(item, is_new, entry) || self.lost_owner(item, entry) => return,
            Some(it) if it.has_raced => Symptom::Race,
            Some(_) if is_new && !self.amid_faults && entry.step.fault.is_none() => {
                Symptom::Ignored
            }
            Some(_) => Symptom::Lost,
            None => Symptom::Unrequested,
        };
        // What is stored may now differ from what is shown, and a restart would report that again.
        self.unsure.extend((is_new || symptom == Symptom::Race).then(|| item.to_owned()));
        self.report(symptom, item, expected, seen);
    }

    fn is_allowed(&self, item: &str, is_new: bool, entry: &Entry) -> bool {
        let is_alone = is_new && !entry.step.is_race();
        let is_source = |sources, it: &String| it != item && fits(sources, it);
        let has_changed =
            |sources| self.written.keys().chain(&self.unsure).any(|it| is_source(sources, it));
        exceptions::of(item).any(|allowance| match allowance {
            Allowance::Follows(sources) => {
                let mut recent = self.unread.keys().chain(self.in_doubt());
                !is_alone && recent.any(|it| is_source(sources, it))
            }
            Allowance::DefaultFrom(sources) => {
                !self.written.contains_key(item) && has_changed(sources)
            }
            Allowance::Limited(sources) => {
                is_new || self.changed_since(item).any(|it| is_source(sources, it))
            }
            Allowance::ZeroIsDefault => self.written.get(item).is_some_and(|it| is_zero(&it.value)),
            Allowance::Temporary => !is_alone,
            Allowance::Unpromised => true,
        })
    }

    /// The items that may have changed since this one was last written.
    fn changed_since(&self, item: &str) -> impl Iterator<Item = &String> {
        let since = self.written.get(item).map_or(0, |it| it.entry);
        let later = self.written.iter().filter(move |it| it.1.entry >= since).map(|it| it.0);
        later.chain(self.in_doubt())
    }

    /// The items that may change without a further request.
    fn in_doubt(&self) -> impl Iterator<Item = &String> {
        self.written.iter().filter(|it| it.1.has_raced).map(|it| it.0).chain(&self.unsure)
    }

    /// Returns true if the item came or went with its scheduler or its store.
    fn lost_owner(&self, item: &str, entry: &Entry) -> bool {
        let name = item.split('.').nth(1).unwrap_or_default();
        if item.starts_with("option.") {
            let owner = format!("scheduler.{name}");
            return entry.changed.contains_key(&owner) || self.in_doubt().any(|it| *it == owner);
        }
        let (owner, weight) = (format!("state.{name}"), format!("weight.{name}"));
        let is_removed = !entry.changed.get(&owner).unwrap_or_else(|| self.value(&owner)).is_null();
        // PD lifts the limit of a store that it removes, and only its memory has the old one.
        if item.starts_with("limit.") {
            return is_removed || self.changed_since(item).any(|it| *it == owner);
        }
        // An offline store keeps all else until it is empty. PD then no longer lists its weight.
        let is_unlisted =
            [&self.shown, &entry.changed].iter().any(|it| it.get(&weight) == Some(&Value::Null));
        item != owner && is_removed && is_unlisted
    }

    fn compare_views(&mut self, fact: &SharedFact) {
        let SharedFact { setting, object, field, is_mutual } = *fact;
        let seen = match &self.value(object)[field] {
            Value::Array(all) => {
                all.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(",").into()
            }
            other => other.clone(),
        };
        let is_promised = !self.value(object).is_null()
            && (is_mutual || !self.written.contains_key(object))
            && !self.in_doubt().any(|it| it == object || it.starts_with("pd.replication."));
        if same(self.value(setting), &seen) {
            self.disagreeing.remove(setting);
        } else if self.disagreeing.insert(setting) && is_promised {
            self.report(Symptom::Disagreement, setting, self.value(setting).clone(), seen);
        }
    }

    fn report(&mut self, symptom: Symptom, item: &str, expected: Value, seen: Value) {
        let (entry, item) = (self.entry, item.to_owned());
        self.violations.push(Violation { symptom, entry, item, expected, seen });
    }
}
