//! What the failed runs of one bug have in common. It keeps counts, so it does not grow with them.

use crate::{Cause, Component, Explanation, Trigger};
use serde::{Deserialize, Serialize};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use text::words::{counted, listed};

/// The part of one run's explanation that is compared with other runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Lead {
    /// True if it names a key.
    pub has_key: bool,
    /// The store that it points to.
    pub store: Option<u64>,
    /// The event that it points to.
    pub blamed: Option<Trigger>,
    /// As in [`Explanation`].
    pub component: Option<Component>,
    /// As in [`Explanation`].
    pub preceded_by: Vec<Trigger>,
    /// As in [`Explanation`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
}

/// The leads of several runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Failures {
    pub(super) runs: u32,
    with_store: u32,
    blamed: BTreeMap<Trigger, u32>,
    preceded: BTreeMap<Trigger, u32>,
    components: BTreeMap<Component, u32>,
    /// The triggers of their decided causes.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    caused: BTreeMap<Trigger, u32>,
}

impl Lead {
    /// Returns the lead of an explanation.
    pub fn of(explanation: &Explanation) -> Self {
        Self {
            has_key: explanation.key.is_some(),
            store: explanation.store,
            blamed: explanation.trigger().and_then(|event| Trigger::of(event.kind)),
            component: explanation.component,
            preceded_by: explanation.preceded_by.clone(),
            cause: explanation.cause.clone(),
        }
    }

    /// Returns a number that is higher for a more informative run.
    pub fn detail(&self) -> usize {
        let facts =
            [self.has_key, self.store.is_some(), self.blamed.is_some(), self.component.is_some()];
        facts.into_iter().filter(|is_known| *is_known).count()
    }
}

impl Failures {
    /// Counts one more run.
    pub fn add(&mut self, lead: &Lead) {
        self.runs = self.runs.saturating_add(1);
        self.with_store = self.with_store.saturating_add(lead.store.is_some().into());
        count(&mut self.blamed, lead.blamed);
        let of_cause = lead.cause.as_ref().and_then(|cause| cause.decided()?.trigger());
        let preceded: BTreeSet<_> = lead.preceded_by.iter().copied().chain(of_cause).collect();
        count(&mut self.preceded, preceded);
        count(&mut self.components, lead.component);
        count(&mut self.caused, of_cause);
    }

    /// Counts the runs of another record of the same bug.
    pub fn merge(&mut self, other: &Self) {
        self.runs = self.runs.saturating_add(other.runs);
        self.with_store = self.with_store.saturating_add(other.with_store);
        add_counts(&mut self.blamed, &other.blamed);
        add_counts(&mut self.preceded, &other.preceded);
        add_counts(&mut self.components, &other.components);
        add_counts(&mut self.caused, &other.caused);
    }

    /// Returns the runs that were added since it was `earlier`.
    #[must_use]
    pub fn since(&self, earlier: &Self) -> Self {
        Self {
            runs: self.runs.saturating_sub(earlier.runs),
            with_store: self.with_store.saturating_sub(earlier.with_store),
            blamed: difference(&self.blamed, &earlier.blamed),
            preceded: difference(&self.preceded, &earlier.preceded),
            components: difference(&self.components, &earlier.components),
            caused: difference(&self.caused, &earlier.caused),
        }
    }

    /// Returns the events that precede any failure, the commonest first.
    pub fn suspects(&self) -> Vec<Trigger> {
        let mut all: Vec<_> = self.preceded.keys().copied().collect();
        all.sort_by_key(|trigger| Reverse((self.preceded[trigger], self.times_blamed(*trigger))));
        all
    }

    /// Returns the events that precede most failures, the most often blamed first.
    pub(super) fn shared(&self) -> Vec<Trigger> {
        let mut all: Vec<_> = self.preceded.keys().copied().collect();
        all.retain(|trigger| is_most(self.preceded[trigger], self.runs));
        all.sort_by_key(|trigger| Reverse(self.times_blamed(*trigger)));
        all
    }

    /// Returns true if several runs, and most of all, point to this event by themselves.
    pub(super) fn mostly_blame(&self, trigger: Trigger) -> bool {
        let times = self.times_blamed(trigger);
        times > 1 && is_most(times, self.runs)
    }

    /// Returns the trigger of the cause that several runs, and most of all, have decided. One run
    /// can meet an event by chance.
    pub(super) fn trigger_of_cause(&self) -> Option<Trigger> {
        let is_common = |times: u32| times > 1 && is_most(times, self.runs);
        let common = self.caused.iter().find(|(_, times)| is_common(**times));
        common.map(|(trigger, _)| *trigger)
    }

    pub(super) fn all_name_a_store(&self) -> bool {
        self.with_store == self.runs
    }

    /// Returns the component on which most of the runs agree that name one.
    pub(super) fn component(&self) -> Option<Component> {
        let all = self.components.values().copied().fold(0, u32::saturating_add);
        let agreed = self.components.iter().find(|(_, votes)| is_most(**votes, all));
        agreed.map(|(component, _)| *component)
    }

    /// Says how many failures followed each of these events.
    pub(super) fn describe(&self, triggers: &[Trigger]) -> Option<String> {
        let mut clauses = Vec::new();
        for trigger in triggers {
            let Some(times) = self.preceded.get(trigger) else { continue };
            clauses.push(if clauses.is_empty() {
                format!("{times} of {} followed {trigger}", counted(self.runs, "failure"))
            } else {
                format!("{times} {trigger}")
            });
        }
        let place = if self.all_name_a_store() { " on the suspected store" } else { "" };
        (!clauses.is_empty()).then(|| listed(&clauses) + place)
    }

    fn times_blamed(&self, trigger: Trigger) -> u32 {
        self.blamed.get(&trigger).copied().unwrap_or(0)
    }
}

/// The runs that passed, and how many of them had a fault that causes each event.
#[derive(Debug, Clone, Default)]
pub struct Passes {
    pub(super) runs: u32,
    aimed: BTreeMap<Trigger, u32>,
}

impl Passes {
    /// Counts a run whose faults cause these events.
    pub fn add(&mut self, aims: &BTreeSet<Trigger>) {
        self.runs = self.runs.saturating_add(1);
        count(&mut self.aimed, aims.iter().copied());
    }

    /// Counts the runs of another target.
    pub fn merge(&mut self, other: &Self) {
        self.runs = self.runs.saturating_add(other.runs);
        add_counts(&mut self.aimed, &other.aimed);
    }

    pub(super) fn with(&self, trigger: Trigger) -> u32 {
        self.aimed.get(&trigger).copied().unwrap_or(0)
    }
}

/// Four fifths suffice, because one run may lack its logs or show another bug.
fn is_most(part: u32, all: u32) -> bool {
    5 * u64::from(part) >= 4 * u64::from(all)
}

fn count<T: Ord>(counts: &mut BTreeMap<T, u32>, items: impl IntoIterator<Item = T>) {
    for item in items {
        let times = counts.entry(item).or_default();
        *times = times.saturating_add(1);
    }
}

fn add_counts<T: Ord + Copy>(counts: &mut BTreeMap<T, u32>, others: &BTreeMap<T, u32>) {
    for (item, more) in others {
        let times = counts.entry(*item).or_default();
        *times = times.saturating_add(*more);
    }
}

fn difference<T: Ord + Copy>(all: &BTreeMap<T, u32>, part: &BTreeMap<T, u32>) -> BTreeMap<T, u32> {
    let rest = |(item, times): (&T, &u32)| {
        (*item, times.saturating_sub(part.get(item).copied().unwrap_or(0)))
    };
    all.iter().map(rest).filter(|(_, times)| *times > 0).collect()
}
