//! Takes a history's events, and keeps the excerpt within a bounded size.

use super::{
    Excerpt,
    words::{self, Touch},
};
use checker::{Collector, History};
use explain::timeline::{Recording, Timeline};
use histories::{
    Answer, AnswerRef, Attempt, EventRef, FaultStep, Key, Operation, OperationRef, OutcomeRef,
    Process, WhatRef,
};
use run_directory::RunDirectory;
use std::{borrow::Cow, collections::BTreeMap};

/// The memory that an operation may take on average, and what each of its keys takes at least.
const BYTES_PER_OPERATION: u64 = 512;
const BYTES_PER_ACCESS: u64 = 128;

/// A history that is being read.
pub struct Reading {
    read: Read,
    collector: Collector,
    recording: Recording,
    /// The kept operations without a response: their places and requests.
    open: BTreeMap<Process, (usize, Operation)>,
    bytes: u64,
}

/// What was kept of a history. Operations are named by their places in the timeline.
pub(super) struct Read {
    pub excerpt: Excerpt,
    pub history: History,
    pub timeline: Timeline,
    /// The accesses that a trace may lack, such as failed reads and the steps of transactions.
    pub touches: BTreeMap<Key, Vec<(usize, Touch)>>,
    /// The requests and responses that their accesses do not describe.
    pub notes: Vec<(usize, String, String)>,
    /// The number of operations, kept or not.
    pub operations: u64,
    pub end_ns: u64,
    /// When the workload began.
    pub loaded_ns: Option<u64>,
    /// True if the checker got only the beginning of the excerpt's keys.
    pub is_cut: bool,
}

impl Reading {
    /// Begins a reading.
    pub fn of(excerpt: Excerpt) -> Self {
        let collector = excerpt.keys.clone().map_or_else(Collector::new, Collector::of_keys);
        let read = Read {
            excerpt,
            history: History::default(),
            timeline: Timeline::default(),
            touches: BTreeMap::new(),
            notes: Vec::new(),
            operations: 0,
            end_ns: 0,
            loaded_ns: None,
            is_cut: false,
        };
        Self { read, collector, recording: Recording::default(), open: BTreeMap::new(), bytes: 0 }
    }

    /// Takes the next event.
    pub fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        self.read.end_ns = self.read.end_ns.max(event.time_ns);
        match event.what {
            WhatRef::Invoke(request) => {
                self.read.operations += 1;
                if !self.admits(event, request) {
                    return;
                }
                let place = self.recording.operation_count();
                self.open.insert(event.process, (place, request.to_operation()));
                self.check(event, request);
            }
            WhatRef::Complete(request, outcome) => {
                let Some((place, owned)) = self.open.remove(&event.process) else { return };
                let answer = if let OutcomeRef::Ok(it) = outcome { Some(it) } else { None };
                let is_checked = self.check(event, request);
                self.describe(place, &owned, answer, is_checked && answer.is_some());
            }
            WhatRef::FaultInvoke(it) if it.step == FaultStep::ClientsWork => {
                self.read.loaded_ns.get_or_insert(event.time_ns);
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {}
        }
        self.recording.observe(event, attempts);
    }

    pub(super) fn finish(mut self, run: Option<&RunDirectory>) -> Read {
        for (place, request) in std::mem::take(&mut self.open).into_values() {
            self.describe(place, &request, None, false);
        }
        Read { history: self.collector.finish(), timeline: self.recording.finish(run), ..self.read }
    }

    fn admits(&mut self, event: EventRef<'_>, request: OperationRef<'_>) -> bool {
        let Read { excerpt, is_cut, .. } = &mut self.read;
        let used = (self.recording.operation_count() as u64).max(self.bytes / BYTES_PER_OPERATION);
        *is_cut |= used >= excerpt.limit;
        !*is_cut && excerpt.keys.as_ref().is_none_or(|keys| words::concerns(request, keys))
            || used < 2 * excerpt.limit && excerpt.has_time(event.time_ns)
            || excerpt.cited.contains(&event.index)
    }

    /// Returns true if the checker took the event. Transactions have no traces.
    fn check(&mut self, event: EventRef<'_>, request: OperationRef<'_>) -> bool {
        let is_transaction = matches!(request, OperationRef::Other(Operation::Transaction(_)));
        !self.read.is_cut && !is_transaction && self.collector.observe(event).is_ok()
    }

    fn describe(
        &mut self,
        place: usize,
        request: &Operation,
        answer: Option<AnswerRef<'_>>,
        is_traced: bool,
    ) {
        let Read { excerpt, touches, notes, .. } = &mut self.read;
        let answer: Option<Cow<'_, Answer>> = answer.map(|answer| match answer {
            AnswerRef::Other(whole) => Cow::Borrowed(whole),
            _ => Cow::Owned(answer.to_answer()),
        });
        notes.extend(words::note(request, answer.as_deref()).map(|it| (place, it.0, it.1)));
        words::visit_parts(request, answer.as_deref(), &mut |part| {
            self.bytes += BYTES_PER_ACCESS;
            if is_traced && excerpt.has_key(part.key) {
                self.bytes += part.written_bytes();
            } else {
                touches.entry(part.key.to_vec()).or_default().push((place, part.touch()));
            }
        });
    }
}
