//! The faults that were in force at each time, from the nemesis's events.
//!
//! In: events. Out: the names of the faults in force in an interval. A fault lasts from its first
//! event to its last; events that name a `fault` number belong together, others belong together by
//! their `f`. The tester's own observations are none. Nothing here changes a verdict: findings
//! mention it.

use std::collections::BTreeMap;

use histories::{EventRef, StepKind, WhatRef, fault::field};

/// The events of the nemesis that only observe, and have no variant in `FaultStep`.
const OBSERVATIONS: [&str; 7] =
    ["admin", "audit", "liveness", "membership", "raft-faults", "episode-failed", "episodes-run"];

#[derive(Debug, Clone, Default)]
pub(crate) struct Faults {
    seen: BTreeMap<String, Fault>,
}

#[derive(Debug, Clone)]
struct Fault {
    name: String,
    begin_ns: u64,
    end_ns: u64,
}

impl Faults {
    /// Records one event of the nemesis.
    pub(crate) fn observe(&mut self, event: EventRef<'_>) {
        let (WhatRef::FaultInvoke(step) | WhatRef::FaultComplete(step)) = event.what else {
            return;
        };
        let f = step.step.name();
        let number = step.get(field::FAULT);
        if number.is_none() && (step.step.kind() == StepKind::Observes || OBSERVATIONS.contains(&f))
        {
            return;
        }
        let identity = number.map_or_else(|| f.to_owned(), |fault| fault.to_string());
        let fault = self.seen.entry(identity).or_insert_with(|| Fault {
            name: step.get(field::NAME).unwrap_or_else(|| f.to_owned()),
            begin_ns: event.time_ns,
            end_ns: event.time_ns,
        });
        fault.end_ns = fault.end_ns.max(event.time_ns);
    }

    /// The faults in force at some moment of an interval, in nanoseconds since the run's start.
    pub(crate) fn in_force(&self, from_ns: u64, to_ns: u64) -> Vec<String> {
        let overlaps = |fault: &&Fault| fault.begin_ns <= to_ns && from_ns <= fault.end_ns;
        self.seen.values().filter(overlaps).map(|fault| fault.name.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::{Event, FaultEvent, FaultStep, Process, What};

    #[test]
    fn observations_over_a_whole_run_are_no_faults() {
        let mut faults = Faults::default();
        let mut observe = |time_ns, what| {
            let process = Process::Nemesis;
            let event = Event { index: 0, time_ns, process, what, error: None, attempts: vec![] };
            faults.observe(event.borrowed());
        };
        observe(1, What::FaultInvoke(FaultEvent::new(FaultStep::ClientsWork)));
        observe(3, What::FaultInvoke(FaultEvent::read("earthquake", serde_json::Value::Null)));
        observe(5, What::FaultComplete(FaultEvent::read("earthquake", serde_json::Value::Null)));
        observe(4, What::FaultInvoke(FaultEvent::read("liveness", serde_json::Value::Null)));
        observe(9, What::FaultComplete(FaultEvent::new(FaultStep::ClientsWork)));
        assert_eq!(faults.in_force(1, 2), Vec::<String>::new());
        assert_eq!(faults.in_force(4, 4), ["earthquake"]);
    }
}
