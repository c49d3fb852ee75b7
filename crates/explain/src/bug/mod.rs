//! Explains a bug, and not one run of it: its trigger, and the component whose owner should look.
//!
//! In: a [`Lead`] for each failed run, the triggers of the passing runs, and what shrinking has
//! shown. Out: a [`Diagnosis`]. Pure.
//!
//! Splits, merges and snapshots precede nearly every failure under churn. So an event counts only
//! if most failures share it and something else sets it apart, and never if the reproducer lacks it.

mod failures;
#[cfg(test)]
mod tests;

pub use failures::{Failures, Lead, Passes};

use crate::{Component, Trigger};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use text::words::{counted, listed};

/// A store restarts too seldom to precede so many of its own failures by chance.
const RESTARTS_MIN: u32 = 3;

/// What shrinking has shown about the schedule of a reproducer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Shrunk {
    /// The number of its faults.
    pub faults: usize,
    /// The events that those faults are meant to cause.
    pub aims: BTreeSet<Trigger>,
    /// True if its server settings cause splits or snapshots without any fault.
    pub is_stressed: bool,
    /// The runs of plans without faults, if all of them passed.
    pub passes_without_faults: u32,
    /// What a failed run of it shows.
    pub lead: Option<Lead>,
}

/// What all runs of a bug show together.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Diagnosis {
    /// The event that sets it off.
    pub trigger: Option<Trigger>,
    /// True if it needs no such event.
    pub needs_no_fault: bool,
    /// The component whose owner should look.
    pub component: Option<Component>,
    /// The counts behind that, as clauses.
    pub grounds: Vec<String>,
}

impl Shrunk {
    /// Returns true if the reproducer has such an event.
    pub fn has(&self, trigger: Trigger) -> bool {
        self.aims.contains(&trigger) || (self.faults > 0 || self.is_stressed) && self.shows(trigger)
    }

    fn shows(&self, trigger: Trigger) -> bool {
        self.lead.as_ref().is_some_and(|lead| lead.preceded_by.contains(&trigger))
    }

    fn needs_faults(&self) -> bool {
        self.faults > 0 && self.passes_without_faults > 0
    }

    /// Returns the event of its faults, if it needs them and they have only one.
    pub fn only_aim(&self) -> Option<Trigger> {
        if self.needs_faults() && self.aims.len() == 1 { self.aims.first().copied() } else { None }
    }
}

impl Diagnosis {
    /// `failures` includes the run of the reproducer. `passed` has the events that the faults of each
    /// passing run were meant to cause.
    pub fn of(failures: Failures, passed: &Passes, shrunk: Option<&Shrunk>) -> Self {
        let mut shared = failures.shared();
        shared.retain(|trigger| shrunk.is_none_or(|shrunk| shrunk.has(*trigger)));
        let evidence = Evidence { failures, shared, shrunk };
        let trigger = evidence.trigger();
        let needs_no_fault = trigger.is_none() && shrunk.is_some_and(|shrunk| shrunk.faults == 0);
        Self {
            trigger,
            needs_no_fault,
            component: evidence.component(trigger),
            grounds: evidence.grounds(trigger, passed),
        }
    }

    /// The trigger with its grounds, in one sentence.
    pub fn trigger_sentence(&self) -> String {
        let name = match self.trigger {
            Some(trigger) => trigger.to_string(),
            None if self.needs_no_fault => "none".into(),
            None => "unknown".into(),
        };
        if self.grounds.is_empty() { name } else { format!("{name}: {}", self.grounds.join("; ")) }
    }
}

struct Evidence<'a> {
    failures: Failures,
    /// The events that precede most failures, and that the reproducer has too.
    shared: Vec<Trigger>,
    shrunk: Option<&'a Shrunk>,
}

impl Evidence<'_> {
    fn trigger(&self) -> Option<Trigger> {
        if let Some(aim) = self.shrunk.and_then(Shrunk::only_aim) {
            // A kill or a pause also causes elections and snapshots, which the bug may need instead.
            let is_indirect =
                matches!(aim, Trigger::Restart | Trigger::Pause) && !self.is_seen(aim);
            return self.shared.first().copied().take_if(|_| is_indirect).or(Some(aim));
        }
        if let Some(trigger) = self.trigger_of_cause() {
            return Some(trigger);
        }
        let first = *self.shared.first()?;
        let is_alone = self.shrunk.is_some_and(Shrunk::needs_faults) && !self.has_rival(first);
        let is_rare = first == Trigger::Restart
            && self.failures.runs >= RESTARTS_MIN
            && self.failures.all_name_a_store();
        (is_alone || is_rare || self.failures.mostly_blame(first)).then_some(first)
    }

    /// Returns the trigger of the failures' common cause, unless the reproducer lacks it.
    fn trigger_of_cause(&self) -> Option<Trigger> {
        self.failures.trigger_of_cause().filter(|trigger| self.shared.contains(trigger))
    }

    /// Returns true if failures are seen to follow the event.
    fn is_seen(&self, trigger: Trigger) -> bool {
        self.shared.contains(&trigger) || self.shrunk.is_some_and(|shrunk| shrunk.shows(trigger))
    }

    /// Returns true if the failures also share an event that another component handles.
    fn has_rival(&self, trigger: Trigger) -> bool {
        let mut others = self.shared.iter().filter_map(|other| other.component());
        others.any(|other| Some(other) != trigger.component())
    }

    fn component(&self, trigger: Option<Trigger>) -> Option<Component> {
        if let Some(trigger) = trigger
            && let Some(component) = trigger.component()
        {
            let is_direct = self.is_seen(trigger) || component == Component::SplitsAndMerges;
            // A decided cause has already cleared the rivals, unless the runs name another component.
            let is_proved =
                self.trigger_of_cause() == Some(trigger) && self.failures.component().is_none();
            let is_clear = is_proved || (is_direct && !self.has_rival(trigger));
            return (is_clear || self.failures.component() == Some(component)).then_some(component);
        }
        let Some(shrunk) = self.shrunk else { return self.failures.component() };
        // No fault confuses the explanation of a reproducer that has none.
        let own = if shrunk.faults == 0 { shrunk.lead.as_ref() } else { None };
        let component = own.and_then(|lead| lead.component).or(self.failures.component())?;
        let mut events = Trigger::ALL.iter().filter(|event| event.component() == Some(component));
        let is_ruled_out = events.clone().count() > 0 && !events.any(|event| shrunk.has(*event));
        (!is_ruled_out).then_some(component)
    }

    fn grounds(&self, trigger: Option<Trigger>, passed: &Passes) -> Vec<String> {
        let mut grounds = Vec::new();
        let rivals = self.shared.iter().copied().filter(|other| {
            trigger
                .is_none_or(|own| other.component().is_some_and(|it| Some(it) != own.component()))
        });
        grounds
            .extend(self.failures.describe(&trigger.into_iter().chain(rivals).collect::<Vec<_>>()));
        if let Some(trigger) = trigger
            && passed.runs > 0
        {
            let with = passed.with(trigger);
            let all = counted(passed.runs, "passing test");
            let meaning = if with < passed.runs.div_ceil(2) {
                "which supports this"
            } else {
                "so that alone is not enough"
            };
            grounds.push(format!("{with} of {all} had a fault that causes {trigger}, {meaning}"));
        }
        match self.shrunk {
            Some(shrunk) if shrunk.faults == 0 && trigger.is_some() => {
                grounds
                    .push("the server settings of its reproducer cause one without faults".into());
            }
            Some(shrunk) if shrunk.faults == 0 => {
                grounds.push("its reproducer has no faults".into());
            }
            Some(shrunk) if shrunk.needs_faults() => {
                let aims: Vec<_> = shrunk.aims.iter().map(ToString::to_string).collect();
                if !aims.is_empty() {
                    grounds.push(format!("the faults of its reproducer cause {}", listed(&aims)));
                }
                let runs = counted(shrunk.passes_without_faults, "run");
                grounds.push(format!("{runs} without faults passed"));
            }
            _ if trigger.is_none() && !grounds.is_empty() => {
                grounds.push("that can be chance until shrinking has shown what is needed".into());
            }
            _ => {}
        }
        grounds
    }
}
