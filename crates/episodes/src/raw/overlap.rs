//! Decides whether the calls that a sequence wants to overlap did overlap.
//!
//! A replay in which they did not says nothing about their race.

use super::{Call, Response, Sequence, Step, Trace, Verb};

/// Returns true if a step has a read that must outlast both a write and the work on the files.
pub fn has_lasting_read(step: &Step) -> bool {
    matches!(step.verb, Verb::Flush | Verb::Compact | Verb::Gc)
        && step.during.as_ref().is_some_and(|it| it.verb.is_write() && it.during.is_some())
}

/// Counts the executions in which each overlap of a sequence happened.
pub(super) struct Overlaps<'a> {
    /// The index of each step with overlapping calls, that step, and its count.
    steps: Vec<(usize, &'a Step, usize)>,
}

impl<'a> Overlaps<'a> {
    pub fn new(sequence: &'a Sequence) -> Self {
        let steps = sequence.steps.iter().enumerate().filter(|it| it.1.during.is_some());
        Self { steps: steps.map(|(at, step)| (at, step, 0)).collect() }
    }

    /// Returns true if every overlap happened in this execution.
    pub fn add(&mut self, trace: &Trace) -> bool {
        let mut has_all = true;
        for (at, step, count) in &mut self.steps {
            let has_happened = has_happened(trace, *at, step);
            *count += usize::from(has_happened);
            has_all &= has_happened;
        }
        has_all
    }

    /// Describes the first overlap that never happened.
    pub fn missed(&self) -> Option<String> {
        let (at, step, _) = self.steps.iter().find(|it| it.2 == 0)?;
        let (call, own) = (step.chain().last()?.verb.name(), step.verb.name());
        let did = if has_lasting_read(step) { "lasted through" } else { "overlapped" };
        Some(format!("no {call} {did} the {own} of step {}, so their race was not tested", at + 1))
    }
}

fn has_happened(trace: &Trace, at: usize, step: &Step) -> bool {
    let calls = |client| trace.calls.iter().filter(move |it| it.step == at && it.client == client);
    calls(0).any(|own| {
        if has_lasting_read(step) {
            let writes = || calls(1).filter(|it| it.writes() && it.end_us() < own.end_us());
            calls(2)
                .filter(|read| own.end_us() < read.end_us())
                .any(|read| writes().any(|write| precedes(read, write)))
        } else {
            calls(1).chain(calls(2)).any(|it| it.overlaps(own))
        }
    })
}

/// A read that waited in a queue takes its snapshot late, and then returns the write's values.
fn precedes(read: &Call, write: &Call) -> bool {
    let runs = if let Response::Pairs(it) = &read.response { &it.0[..] } else { &[] };
    read.time_us.start < write.time_us.start
        && (write.id == 0 || runs.iter().all(|it| it.2.id < Some(write.id)))
}
