//! Checks a trace. Each item is a register with one writer at a time, so no search is needed.
//!
//! - An acknowledged change reads back, and then stays.
//! - No other item changes, unless it belongs to a scheduler or store that was added or removed.
//! - A limit of all stores is a change of each store's, also of one that is added later.
//! - A rejected change may have applied. One without a clear response may do so at any later time.
//! - PD does not order concurrent changes, so their loss has a symptom of its own.

use super::{
    Change, Family, Fault, Reply, Server,
    exceptions::{self, Allowance},
    fits,
    trace::{End, Entry, Trace},
    values::{is_negative, is_zero, same},
    view::{ALL_LIMITS, VIEWS, View},
};
use findings::signature::caught_panic;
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
    /// A handler of PD panicked, and PD went on.
    Panic,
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
    /// The numbers of the stores that the episode has added.
    added: BTreeSet<String>,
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
            for item in self.set_by(item) {
                self.note_request(item, value, reply, is_race);
            }
            let panic = caught_panic(reply.status, &reply.text);
            if let Some(message) = panic.filter(|_| Server::of(item) == Server::Pd) {
                self.report(Symptom::Panic, item, value.clone(), message.into());
            }
        }
        if entry.step.fault == Some(Fault::AddStore) {
            let new = entry.changed.keys().filter(|item| !self.shown.contains_key(*item));
            self.added.extend(new.filter_map(|it| it.strip_prefix("weight.")).map(str::to_owned));
        }
        let is_read = |item: &String| Family::of(item).is_some_and(|it| entry.read.contains(&it));
        let items = self.unread.keys().filter(|it| is_read(it)).chain(entry.changed.keys());
        for item in items.cloned().collect::<BTreeSet<_>>() {
            let store = item.split('.').nth(1).unwrap_or_default();
            if self.added.contains(store) && !self.shown.contains_key(&item) {
                self.compare_with_all_limits(&item, entry);
            } else if !item.starts_with(ALL_LIMITS) {
                self.compare(&item, entry);
            }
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

    /// Returns the item of a change, and those that it stands for.
    fn set_by(&self, item: &str) -> Vec<String> {
        let limits = item.strip_prefix(ALL_LIMITS).map(|kind| format!("limit.*.{kind}"));
        let each = limits.iter().flat_map(|pattern| {
            let listed = self.shown.iter().filter(|it| !it.1.is_null()).map(|it| it.0);
            listed.filter(move |listed| fits(pattern, listed))
        });
        each.cloned().chain([item.to_owned()]).collect()
    }

    fn note_request(&mut self, item: String, value: &Value, reply: &Reply, is_race: bool) {
        self.unread.insert(item.clone(), reply.is_ok());
        // No listing shows whether a failed change of future stores has applied.
        let is_hidden = is_race || item.starts_with(ALL_LIMITS);
        if reply.is_ok() {
            let has_raced = is_race && Server::of(&item) == Server::Pd;
            self.written
                .insert(item, Written { value: value.clone(), has_raced, entry: self.entry });
        } else if reply.is_unclear() || is_hidden && reply.status >= 500 {
            self.unsure.insert(item);
        }
    }

    /// Compares the first value of an added store's item. Only a limit of all stores determines one.
    fn compare_with_all_limits(&mut self, item: &str, entry: &Entry) {
        let Some((_, kind)) = item.strip_prefix("limit.").and_then(|it| it.split_once('.')) else {
            return;
        };
        let of_all = format!("{ALL_LIMITS}{kind}");
        let is_sure = !self.in_doubt().any(|it| *it == of_all);
        let written = self.written.get(&of_all).filter(|_| is_sure).map(|it| it.value.clone());
        if let Some((expected, seen)) = written.zip(entry.changed.get(item))
            && !same(&expected, seen)
        {
            self.report(Symptom::Lost, item, expected, seen.clone());
        }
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
            Allowance::NegativeIsReplaced => {
                self.written.get(item).is_some_and(|it| is_negative(&it.value))
            }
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
