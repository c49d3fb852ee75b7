//! Takes a history's events, and keeps the excerpt within a bounded size.

use super::{
    Excerpt,
    words::{self, Note, Texts, Touch},
};
use checker::{Collector, History};
use explain::timeline::{Recording, Timeline};
use histories::{
    AnswerRef, Attempt, EventRef, FaultStep, Key, OpenOperation, Operation, OperationRef,
    OutcomeRef, Process, WhatRef, jsonl::Position,
};
use run_directory::RunDirectory;
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, HashMap};

/// The memory that an operation may take on average, and what each of its keys takes at least.
const BYTES_PER_OPERATION: u64 = 512;
const BYTES_PER_ACCESS: u64 = 128;

/// A history that is being read.
pub struct Reading {
    read: Read,
    /// `None` if the check of the history collects the calls for the traces.
    collector: Option<Box<Collector>>,
    recording: Recording,
    /// The last kept request of each client, with its place until it has a response.
    open: HashMap<Process, (Option<usize>, OpenOperation), FxBuildHasher>,
    touches: HashMap<Key, Vec<(usize, Touch)>, FxBuildHasher>,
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
    pub notes: Vec<(usize, Note)>,
    /// The words of the touches and notes.
    pub texts: Texts,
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
            texts: Texts::default(),
            operations: 0,
            end_ns: 0,
            loaded_ns: None,
            is_cut: false,
        };
        Self {
            read,
            collector: Some(Box::new(collector)),
            recording: Recording::default(),
            open: HashMap::default(),
            touches: HashMap::default(),
            bytes: 0,
        }
    }

    /// Begins a reading of the whole history that depends on [`Self::take_calls`].
    pub fn beside_check() -> Self {
        Self { collector: None, ..Self::of(Excerpt::whole()) }
    }

    /// Takes all calls of the history from its check.
    pub fn take_calls(&mut self, history: History) {
        self.read.history = history;
    }

    /// Returns true if the page is full after an event, or will be long before the history ends.
    pub fn overflows(&self, event: EventRef<'_>, position: &Position) -> bool {
        self.read.is_cut
            || crate::projection::exceeds(self.used(), self.read.excerpt.limit, event, position)
    }

    /// Replaces the excerpt of a history that was kept whole, by one that knows its failures.
    pub fn with_excerpt(mut self, excerpt: Excerpt) -> Self {
        self.read.excerpt = excerpt;
        self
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
                let (place, open) = self.open.entry(event.process).or_default();
                *place = Some(self.recording.operation_count());
                open.set(request);
                self.check(event, request);
            }
            WhatRef::Complete(request, outcome) => {
                let open = self.open.get_mut(&event.process);
                let Some(place) = open.and_then(|(place, _)| place.take()) else { return };
                let answer = if let OutcomeRef::Ok(it) = outcome { Some(it) } else { None };
                let is_checked = self.check(event, request);
                self.describe(place, request, answer, is_checked && answer.is_some());
            }
            WhatRef::FaultInvoke(it) if it.step == FaultStep::ClientsWork => {
                self.read.loaded_ns.get_or_insert(event.time_ns);
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {}
        }
        self.recording.observe(event, attempts);
    }

    pub(super) fn finish(mut self, run: Option<&RunDirectory>) -> Read {
        let open = BTreeMap::from_iter(self.open.drain().filter(|(_, open)| open.0.is_some()));
        for (place, request) in open.values().filter_map(|(place, open)| place.zip(open.get())) {
            self.describe(place, request, None, false);
        }
        if let Some(collector) = self.collector {
            self.read.history = collector.finish();
        }
        let touches = self.touches.into_iter().collect();
        Read { touches, timeline: self.recording.finish(run), ..self.read }
    }

    /// The number of kept operations, in which a large one counts for several.
    fn used(&self) -> u64 {
        (self.recording.operation_count() as u64).max(self.bytes / BYTES_PER_OPERATION)
    }

    fn admits(&mut self, event: EventRef<'_>, request: OperationRef<'_>) -> bool {
        let used = self.used();
        let Read { excerpt, is_cut, .. } = &mut self.read;
        *is_cut |= used >= excerpt.limit;
        !*is_cut && excerpt.keys.as_ref().is_none_or(|keys| words::concerns(request, keys))
            || used < 2 * excerpt.limit && excerpt.has_time(event.time_ns)
            || excerpt.cited.contains(&event.index)
    }

    /// Returns true if the checker took the event. Transactions have no traces.
    fn check(&mut self, event: EventRef<'_>, request: OperationRef<'_>) -> bool {
        let is_transaction = matches!(request, OperationRef::Other(Operation::Transaction(_)));
        !self.read.is_cut
            && !is_transaction
            && self.collector.as_mut().is_none_or(|collector| collector.observe(event).is_ok())
    }

    fn describe(
        &mut self,
        place: usize,
        request: OperationRef<'_>,
        answer: Option<AnswerRef<'_>>,
        is_traced: bool,
    ) {
        let Read { excerpt, notes, texts, .. } = &mut self.read;
        if let Some(note) = words::note(request, answer, texts) {
            notes.push((place, note));
        }
        words::visit_parts(request, answer, &mut |part| {
            self.bytes += BYTES_PER_ACCESS;
            if is_traced && excerpt.has_key(part.key) {
                self.bytes += part.written_bytes();
            } else if let Some(touches) = self.touches.get_mut(part.key) {
                touches.push((place, part.touch(texts)));
            } else {
                self.touches.insert(part.key.to_vec(), vec![(place, part.touch(texts))]);
            }
        });
    }
}
