//! The nemesis operations of a history that another tool recorded.
//!
//! In: events. Out: each operation's name and time. Such a history does not say which operation
//! ends which fault, or what took effect, so they are reported as they are and not counted as faults.

use histories::{EventRef, StepKind, WhatRef, fault::field};

/// One operation of another tool's nemesis.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NemesisOperation {
    /// Its `f`.
    pub name: String,
    /// The beginning of its value, if it has one.
    pub value: Option<String>,
    /// The time of its first event, in nanoseconds since the run's start.
    pub(crate) at_ns: u64,
}

/// Collects the operations.
#[derive(Debug, Default)]
pub(crate) struct NemesisFinder {
    /// False for our own runs, whose other steps are observations.
    is_foreign: bool,
    operations: Vec<NemesisOperation>,
    /// True if the last operation has had only one event. Jepsen logs two.
    is_open: bool,
}

impl NemesisFinder {
    pub(crate) fn of(header: &evidence::Header) -> Self {
        Self { is_foreign: !header.nemesis.is_present(), ..Self::default() }
    }

    pub(crate) fn observe(&mut self, event: EventRef<'_>) {
        let (WhatRef::FaultInvoke(step) | WhatRef::FaultComplete(step)) = event.what else {
            return;
        };
        let is_observation = step.value().is_object() && step.step.kind() == StepKind::Observes;
        if !self.is_foreign || is_observation || step.get(field::FAULT).is_some() {
            return;
        }
        let (name, value) = (step.step.name(), step.value().as_str().map(str::to_owned));
        let was_open = std::mem::take(&mut self.is_open);
        if let Some(last) = self.operations.last_mut().filter(|it| was_open && it.name == name) {
            last.value = value.or(last.value.take());
        } else {
            let at_ns = event.time_ns;
            self.operations.push(NemesisOperation { name: name.to_owned(), value, at_ns });
            self.is_open = true;
        }
    }

    pub(crate) fn finish(mut self) -> Vec<NemesisOperation> {
        self.operations.sort_by_key(|operation| operation.at_ns);
        self.operations
    }
}
