//! Adds the faults that may explain a counterexample to its events.

use crate::Verdict;
use checker::Counterexample;
use histories::{Event, EventRef, ReadError, Source, WhatRef, fault::field};
use std::{collections::BTreeSet, ops::RangeInclusive};

/// A fault that ended this long before the last operation began is still kept.
const BEFORE_NS: u64 = 5_000_000_000;

/// The nemesis's events that belong to one counterexample.
struct Nearby {
    faults: BTreeSet<u64>,
    /// The times of another tool's nemesis, whose faults have no numbers.
    foreign: Option<RangeInclusive<u64>>,
    events: Vec<Event>,
}

impl Nearby {
    fn of(assessment: &Verdict, found: &Counterexample) -> Self {
        let times = || found.events.iter().map(|it| it.time_ns);
        let is_invoke = |it: &&Event| matches!(it.what, histories::What::Invoke(_));
        let invoked = found.events.iter().filter(is_invoke).map(|it| it.time_ns).max();
        let from_ns = invoked.unwrap_or(0).saturating_sub(BEFORE_NS);
        let to_ns = times().max().unwrap_or(0);
        let near = assessment.nemesis.faults.iter().map(|it| &it.seen).filter(|it| {
            it.begin_ns <= to_ns && from_ns <= it.end_ns
                || times().any(|at_ns| (it.begin_ns..=it.end_ns).contains(&at_ns))
        });
        let others = || assessment.nemesis.foreign.iter().map(|it| it.at_ns);
        let foreign = others().next().map(|_| {
            others().rfind(|at_ns| *at_ns <= from_ns).unwrap_or(from_ns)
                ..=others().find(|at_ns| *at_ns > to_ns).unwrap_or(to_ns)
        });
        Self { faults: near.map(|it| it.fault).collect(), foreign, events: Vec::new() }
    }

    fn observe(&mut self, event: EventRef<'_>) {
        let (WhatRef::FaultInvoke(step) | WhatRef::FaultComplete(step)) = event.what else {
            return;
        };
        let is_near = match step.get(field::FAULT) {
            Some(fault) => self.faults.contains(&fault),
            None => self.foreign.as_ref().is_some_and(|it| it.contains(&event.time_ns)),
        };
        self.events.extend(is_near.then(|| event.to_event()));
    }

    /// Merges the events by time, and keeps the order within both lists.
    fn merged_into(self, found: &Counterexample) -> Counterexample {
        let (mut faults, mut events) = (self.events.into_iter().peekable(), Vec::new());
        for event in &found.events {
            events.extend(std::iter::from_fn(|| faults.next_if(|it| it.time_ns < event.time_ns)));
            events.push(event.clone());
        }
        let numbered = events.into_iter().chain(faults).zip(0..);
        let events = numbered.map(|(event, index)| Event { index, ..event }).collect();
        Counterexample { events, ..found.clone() }
    }
}

/// Returns copies of counterexamples with the faults that were active during their operations, or
/// shortly before the last. `open` opens the history again, if that is possible.
pub fn with_faults(
    assessment: &Verdict,
    found: &[&Counterexample],
    open: impl FnOnce() -> Option<Source>,
) -> Vec<Counterexample> {
    let mut nearby: Vec<Nearby> = found.iter().map(|it| Nearby::of(assessment, it)).collect();
    let has_faults = nearby.iter().any(|it| !it.faults.is_empty() || it.foreign.is_some());
    if let Some(source) = has_faults.then(open).flatten() {
        // A counterexample is invalid without its faults too.
        let _ = source.visit(|event| {
            if event.process == histories::Process::Nemesis {
                for it in &mut nearby {
                    it.observe(event);
                }
            }
            Ok::<(), ReadError>(())
        });
    }
    nearby.into_iter().zip(found).map(|(nearby, found)| nearby.merged_into(found)).collect()
}
