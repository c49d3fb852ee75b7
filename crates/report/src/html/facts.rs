//! The facts that a report needs of a history, gathered in one reading.
//!
//! In: a history. Out: [`Facts`]: all operations, thinned; their errors; and the times at which each
//! store's process was stopped, killed, resumed or started. A torn end is reported, and the part
//! before it is used. It judges nothing.

use super::{errors::Errors, thinned::Thinned};
use evidence::Header;
use histories::{
    Attempt, EventRef, FaultEvent, FaultStep, OutcomeRef, Process, ReadError, Source, WhatRef,
    cluster_sample::ProcessWord, fault::field,
};
use rustc_hash::FxBuildHasher;
use std::collections::HashMap;

/// The outcome of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OperationEnd {
    /// It took effect and was answered.
    Ok,
    /// It certainly took no effect.
    Fail,
    /// Unknown; also if it never completed.
    Info,
}

/// One operation of any kind.
#[derive(Debug, Clone, Copy)]
pub struct Done {
    /// The kind: a history's `f`.
    pub kind: &'static str,
    /// The outcome.
    pub ended: OperationEnd,
    /// The time of the invocation, nanoseconds.
    pub invoked_ns: u64,
    /// The time of the completion, nanoseconds.
    pub completed_ns: u64,
}

impl Done {
    /// Returns true if the operation changes nothing.
    pub fn is_read(&self) -> bool {
        matches!(self.kind, "get" | "batch-get" | "scan")
    }

    /// Returns the operation's duration, nanoseconds.
    pub fn took_ns(&self) -> u64 {
        self.completed_ns.saturating_sub(self.invoked_ns)
    }
}

/// A change of a store's process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProcessChange {
    /// The time of the signal, nanoseconds. In histories that do not hold it, the time just before.
    pub at_ns: u64,
    /// The time at which the change was observed, nanoseconds.
    pub confirmed_ns: u64,
    /// The store's id.
    pub store: u64,
    /// The state of the process from then on.
    pub state: ProcessWord,
}

/// The facts that a report needs of a history.
#[derive(Debug, Default)]
pub struct Facts {
    /// The history's header.
    pub header: Header,
    /// The end of the initial load, if there was one.
    pub loaded_ns: Option<u64>,
    /// Every completed operation after the load.
    pub done: Thinned,
    /// The samples of the service.
    pub service: liveness::Series,
    /// The errors of clients.
    pub errors: Errors,
    /// Changes of processes, in time.
    pub processes: Vec<ProcessChange>,
    /// The last event's time.
    pub end_ns: u64,
    /// The reason why the file could not be read to its end, if it could not.
    pub torn: Option<String>,
    /// The times at which steps of faults began, by fault and step.
    pub(super) begun: HashMap<(Option<u64>, FaultStep), u64>,
    /// The open operation of each client: its kind, and the time of its invocation.
    pub(super) open: HashMap<u64, (&'static str, u64), FxBuildHasher>,
}

impl Facts {
    /// Reads a history, and shows every event to a listener.
    pub fn of(source: Source, listener: &mut (dyn FnMut(EventRef<'_>, &[Attempt]) + Send)) -> Self {
        let mut facts = Self::new(&source);
        let visited = source.visit_with_attempts(|event, attempts| {
            facts.observe(event);
            listener(event, attempts);
            Ok::<(), ReadError>(())
        });
        facts.torn = visited.err().map(|error| error.to_string());
        facts.finish();
        facts
    }

    /// Begins the facts of a history that another reads.
    pub fn new(source: &Source) -> Self {
        Self { header: Header::read(&source.header), ..Self::default() }
    }

    /// Ends the input.
    pub fn finish(&mut self) {
        self.processes.sort_by_key(|change| change.at_ns);
    }

    /// Takes the next event.
    pub fn observe(&mut self, event: EventRef<'_>) {
        self.end_ns = self.end_ns.max(event.time_ns);
        self.service.observe(event);
        match (event.process, event.what) {
            (Process::Client(client), WhatRef::Invoke(operation)) => {
                self.open.insert(client, (operation.name(), event.time_ns));
            }
            (Process::Client(client), WhatRef::Complete(_, outcome)) => {
                let Some((kind, invoked_ns)) = self.open.remove(&client) else { return };
                let ended = match outcome {
                    OutcomeRef::Ok(_) => OperationEnd::Ok,
                    OutcomeRef::Fail => OperationEnd::Fail,
                    OutcomeRef::Info => OperationEnd::Info,
                };
                self.errors.count(kind, ended, event.error.unwrap_or_default());
                self.done.push(Done { kind, ended, invoked_ns, completed_ns: event.time_ns });
            }
            (Process::Nemesis, WhatRef::FaultInvoke(step)) => {
                let has_operations = self.done.few().is_none_or(|it| !it.is_empty());
                if step.step == FaultStep::ClientsWork && self.loaded_ns.is_none() && has_operations
                {
                    (self.loaded_ns, self.done) = (Some(event.time_ns), Thinned::default());
                }
                let begun = (step.get(field::FAULT), step.step.clone());
                self.begun.insert(begun, event.time_ns);
            }
            (Process::Nemesis, WhatRef::FaultComplete(step)) => {
                self.note_processes(step, event.time_ns);
            }
            _ => {}
        }
    }

    /// Notes the changes of processes that a step of a fault observed.
    fn note_processes(&mut self, step: &FaultEvent, confirmed_ns: u64) {
        let begun_ns = self.begun.remove(&(step.get(field::FAULT), step.step.clone()));
        if !step.step.kind().is_on_stores() {
            return;
        }
        for store in step.stores() {
            let at_ns = store.signalled_ns.or(begun_ns).unwrap_or(confirmed_ns);
            let at_ns = at_ns.min(confirmed_ns);
            if let (Some(state), Some(store)) = (store.state, store.id) {
                self.processes.push(ProcessChange { at_ns, confirmed_ns, store, state });
            }
        }
    }

    /// Returns the time at which the charts start, in seconds: that of the load's end, rounded down.
    pub fn start_s(&self) -> f64 {
        (self.loaded_ns.unwrap_or(0) / 100_000_000) as f64 / 10.0
    }

    /// Returns the last event's time in seconds, at least a thousandth.
    pub fn end_s(&self) -> f64 {
        (self.end_ns as f64 / 1e9).max(0.001)
    }
}
