//! The facts that a report needs of a history, gathered in one reading.
//!
//! In: a history file, and the operations and keys that are wanted in full. Out: [`Facts`]: all
//! operations, thinned; the wanted ones whole; and the times at which each store's process was
//! stopped, killed, resumed or started. A torn end is reported, and the part before it is used. It
//! judges nothing.

use super::{thinned::Thinned, whole_key::WholeKey};
use histories::{
    Answer, AnswerRef, EventRef, FaultEvent, FaultStep, Header, Operation, OutcomeRef, Process,
    ReadError, WhatRef, cluster_sample::ProcessWord, fault::field, import::number_in_file,
    jsonl::Text,
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    path::Path,
};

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

/// One operation in full.
#[derive(Debug, Clone)]
pub struct WholeOperation {
    /// The client, by its number in the file.
    pub client: i64,
    /// The request and the answer in a few words: `get → "v41"`, `put "v42"`.
    pub label: String,
    /// The value read or written, as shown.
    pub value: String,
    /// True if the operation changes nothing.
    pub is_read: bool,
    /// The time of the invocation, nanoseconds.
    pub invoked_ns: u64,
    /// The time of the completion, nanoseconds; `None` if it never completed or the outcome is
    /// unknown.
    pub completed_ns: Option<u64>,
}

impl WholeOperation {
    /// Returns the operation's kind in an everyday word.
    pub fn name(&self) -> &str {
        match self.label.split(' ').next() {
            Some("get" | "batch-get") | None => "read",
            Some("put" | "batch-put") => "write",
            Some("cas") => "CAS",
            Some(name) => name,
        }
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

/// The last write and the last sight of a key.
#[derive(Debug, Clone, Default)]
pub struct KeyLast {
    /// The last acknowledged write: client, written value, time in nanoseconds.
    pub written: Option<(i64, String, u64)>,
    /// The last operation that saw the key: client, time in nanoseconds.
    pub seen: Option<(i64, u64)>,
}

/// The parts of a history that are wanted in addition to its numbers.
#[derive(Debug, Default)]
pub struct Selection {
    /// Operations in full, by the index of the event that invoked them.
    pub operations: BTreeSet<u64>,
    /// Keys whose last write and read are wanted.
    pub keys: Vec<Vec<u8>>,
    /// Keys of which every operation is wanted, each with the event that matters most.
    pub whole: BTreeMap<Vec<u8>, u64>,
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
    /// Operations that never completed.
    pub never_completed: u64,
    /// The wanted operations, by the index of the event that invoked them.
    pub wanted: BTreeMap<u64, WholeOperation>,
    /// The wanted keys.
    pub keys: BTreeMap<Vec<u8>, KeyLast>,
    /// The keys of which every operation is wanted.
    pub whole: BTreeMap<Vec<u8>, WholeKey>,
    /// Changes of processes, in time.
    pub processes: Vec<ProcessChange>,
    /// The last event's time.
    pub end_ns: u64,
    /// The reason why the file could not be read to its end, if it could not.
    pub torn: Option<String>,
    /// The times at which steps of faults began, by fault and step.
    pub(super) begun: HashMap<(Option<u64>, FaultStep), u64>,
    /// The open operation of each client: kind, time of the invocation, index of its event.
    pub(super) open: HashMap<u64, (&'static str, u64, u64)>,
}

/// The maximal number of characters shown of a value.
const SHOWN_MAX: usize = 18;

/// Returns bytes as a report shows them.
pub fn shown(bytes: &[u8]) -> String {
    let text = Text(bytes.to_vec()).to_string();
    // Workloads pad their values with dots, which carry no information.
    let kept = text.trim_end_matches('.');
    let cut: String = kept.chars().take(SHOWN_MAX).collect();
    match cut.len() < kept.len() {
        true => format!("{cut}…"),
        // A value of nothing but padding is shown as it is.
        false if kept.is_empty() => text.chars().take(SHOWN_MAX).collect(),
        false => cut,
    }
}

impl Facts {
    /// Reads a history.
    pub fn read(path: &Path, selection: Selection) -> Result<Self, ReadError> {
        let source = histories::source::stream_found(path, histories::ReadOptions::default())?;
        Ok(Self::of(source, selection))
    }

    /// Reads a history that is open already.
    pub fn of(source: histories::Source, selection: Selection) -> Self {
        let mut facts = Self { header: source.header.clone(), ..Self::default() };
        facts.keys.extend(selection.keys.into_iter().map(|key| (key, KeyLast::default())));
        let whole = selection.whole.into_iter();
        facts.whole.extend(whole.map(|(key, event)| (key, WholeKey::around(event))));
        let visited = source.visit(|event| {
            facts.observe(event, &selection.operations);
            Ok::<(), ReadError>(())
        });
        if let Err(error) = visited {
            facts.torn = Some(error.to_string());
        }
        facts.never_completed = facts.open.len() as u64;
        facts.processes.sort_by_key(|change| change.at_ns);
        facts
    }

    fn observe(&mut self, event: EventRef<'_>, wanted: &BTreeSet<u64>) {
        self.end_ns = self.end_ns.max(event.time_ns);
        self.service.observe(event);
        match (event.process, event.what) {
            (Process::Client(client), WhatRef::Invoke(operation)) => {
                self.open.insert(client, (operation.name(), event.time_ns, event.index));
                let client = number_in_file(client);
                for (key, whole) in &mut self.whole {
                    whole.invoked(key, client, operation, (event.index, event.time_ns));
                }
                if wanted.contains(&event.index) {
                    let operation = operation.to_operation();
                    let value = written(&operation);
                    let is_read = value.is_none();
                    let label = label(&operation, value.as_deref());
                    let value = value.unwrap_or_default();
                    let (invoked_ns, completed_ns) = (event.time_ns, None);
                    let seen =
                        WholeOperation { client, label, value, is_read, invoked_ns, completed_ns };
                    self.wanted.insert(event.index, seen);
                }
            }
            (Process::Client(client), WhatRef::Complete(operation, outcome)) => {
                let Some((kind, invoked_ns, index)) = self.open.remove(&client) else { return };
                let ended = match outcome {
                    OutcomeRef::Ok(_) => OperationEnd::Ok,
                    OutcomeRef::Fail => OperationEnd::Fail,
                    OutcomeRef::Info => OperationEnd::Info,
                };
                for (key, whole) in &mut self.whole {
                    whole.completed(key, index, outcome, event.time_ns);
                }
                self.done.push(Done { kind, ended, invoked_ns, completed_ns: event.time_ns });
                let OutcomeRef::Ok(answer) = outcome else { return };
                if let Some(wanted) = self.wanted.get_mut(&index) {
                    wanted.completed_ns = Some(event.time_ns);
                    if let AnswerRef::Got(value) = answer {
                        wanted.value = value.map_or_else(|| "nothing".to_owned(), shown);
                        wanted.label = format!("get → {}", wanted.value);
                    }
                }
                if !self.keys.is_empty() {
                    let client = number_in_file(client);
                    self.note_key(client, &operation.to_operation(), answer, event.time_ns);
                }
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

    fn note_key(&mut self, client: i64, operation: &Operation, answer: AnswerRef<'_>, at_ns: u64) {
        match operation {
            Operation::Put { key, .. } | Operation::Cas { key, .. } | Operation::Delete { key } => {
                let Some(last) = self.keys.get_mut(key) else { return };
                if !matches!(answer, AnswerRef::Cas { swapped: false, .. }) {
                    last.written =
                        Some((client, label(operation, written(operation).as_deref()), at_ns));
                }
            }
            Operation::Get { key } => {
                if let (Some(last), AnswerRef::Got(Some(_))) = (self.keys.get_mut(key), answer) {
                    last.seen = Some((client, at_ns));
                }
            }
            _ => self.note_seen(client, answer, at_ns),
        }
    }

    /// Notes that a client saw the keys that a scan or a batch returned.
    fn note_seen(&mut self, client: i64, answer: AnswerRef<'_>, at_ns: u64) {
        let mut see = |key: &[u8]| {
            if let Some(last) = self.keys.get_mut(key) {
                last.seen = Some((client, at_ns));
            }
        };
        match answer {
            AnswerRef::Other(Answer::ScannedKeys(keys)) => keys.iter().for_each(|key| see(key)),
            AnswerRef::Other(Answer::Scanned(pairs)) => pairs.iter().for_each(|(key, _)| see(key)),
            AnswerRef::Other(Answer::GotBatch(pairs)) => {
                pairs.iter().filter(|(_, value)| value.is_some()).for_each(|(key, _)| see(key));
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
            if let (Some(state), Some(store)) = (store.state, store.id.or(store.older_id)) {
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

/// Returns the value that an operation writes, in words; `None` if it changes nothing.
fn written(operation: &Operation) -> Option<String> {
    match operation {
        Operation::Put { value, .. } => Some(shown(value)),
        Operation::Cas { new, .. } => Some(shown(new)),
        Operation::Delete { .. }
        | Operation::BatchDelete { .. }
        | Operation::DeleteRange { .. } => Some("nothing".to_owned()),
        Operation::BatchPut { pairs } => Some(format!("{} values", pairs.len())),
        // The writes of a transaction have no place on the axis of one key.
        Operation::Get { .. }
        | Operation::BatchGet { .. }
        | Operation::Scan { .. }
        | Operation::Transaction(_) => None,
    }
}

fn label(operation: &Operation, value: Option<&str>) -> String {
    let name = operation.name();
    match (operation, value) {
        (Operation::Cas { expected, new, .. }, _) => {
            let expected = expected.as_deref().map_or_else(|| "nothing".to_owned(), shown);
            format!("cas {expected} → {}", shown(new))
        }
        (Operation::Put { .. } | Operation::BatchPut { .. }, Some(value)) => {
            format!("{name} {value}")
        }
        _ => name.to_owned(),
    }
}
