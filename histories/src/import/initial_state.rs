//! Notices that the keys of a file seem to start with a value, to suggest `--initial`.
//!
//! In: the first events. Out: a note, if all reads that precede their key's first acknowledged write
//! and that no write explains returned the same value. It changes no verdict.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

use rustc_hash::FxBuildHasher;

use crate::borrowed::{AnswerRef, EventRef, OperationRef, OutcomeRef, WhatRef};
use crate::event::Process;
use crate::operation::{Answer, Operation, Value};
use crate::transaction::{Seen, Step};

/// The number of events that are examined.
const EVENTS_MAX: u64 = 8_192;
/// The length of the longest value that is suggested.
const VALUE_BYTES_MAX: usize = 40;
/// Any other value that a client also writes is more likely a read of the future.
const DEFAULTS: [&[u8]; 4] = [b"0", b"-1", b"\"\"", b"false"];

/// The evidence so far. Keys and writes are hashed, since a collision only affects a note.
#[derive(Debug, Default)]
pub(super) struct InitialState {
    /// The event that invoked each client's last operation.
    invoked: BTreeMap<Process, u64>,
    /// The first event that acknowledged a write of each key.
    acknowledged: BTreeMap<u64, u64>,
    /// The keys and values of all invoked writes.
    written: BTreeSet<u64>,
    /// The result of the first unexplained read.
    value: Option<Value>,
    /// The writes that would explain those reads.
    missing: BTreeSet<u64>,
    /// True once the keys are known not to start with one value.
    is_refuted: bool,
}

impl InitialState {
    /// Takes the next event.
    #[inline]
    pub(super) fn observe(&mut self, event: EventRef<'_>) {
        if event.index < EVENTS_MAX && !self.is_refuted {
            self.take(event);
        }
    }

    /// The note for an invalid verdict. Unless events are in real-time order, a write on a later
    /// line may explain a read.
    pub(super) fn note(&self, is_in_order: bool) -> Option<String> {
        let value = self.value.as_deref().filter(|_| !self.is_refuted)?;
        let is_never_written = self.missing.is_disjoint(&self.written);
        let flag =
            flag(value).filter(|_| is_never_written || is_in_order && DEFAULTS.contains(&value))?;
        Some(format!(
            "{} was read before any client wrote it; pass {flag} if every key starts with that value",
            String::from_utf8_lossy(value)
        ))
    }

    fn take(&mut self, event: EventRef<'_>) {
        match event.what {
            WhatRef::Invoke(operation) => {
                self.invoked.insert(event.process, event.index);
                self.written.extend(writes(operation).into_iter().map(hash));
                // Lists have no initial value.
                self.is_refuted |= steps(operation).iter().any(|it| matches!(it, Step::Append(..)));
            }
            WhatRef::Complete(operation, OutcomeRef::Ok(answer)) => {
                let invoked = self.invoked.get(&event.process).copied().unwrap_or(0);
                for (key, value) in reads(operation, answer) {
                    let is_early = self.acknowledged.get(&hash(key)).is_none_or(|at| invoked < *at);
                    if is_early && !self.written.contains(&hash((key, value))) {
                        self.missing.insert(hash((key, value)));
                        self.value = self.value.take().or_else(|| value.map(Vec::from));
                        self.is_refuted |= value.is_none() || value != self.value.as_deref();
                    }
                }
                if answer != AnswerRef::Other(&Answer::CasFailed) {
                    for (key, _) in writes(operation) {
                        self.acknowledged.entry(hash(key)).or_insert(event.index);
                    }
                }
            }
            _ => {}
        }
    }
}

/// A key and its value, or its absence.
type Access<'a> = (&'a [u8], Option<&'a [u8]>);

fn hash(value: impl std::hash::Hash) -> u64 {
    FxBuildHasher.hash_one(value)
}

fn steps(operation: OperationRef<'_>) -> &[Step] {
    match operation {
        OperationRef::Other(Operation::Transaction(transaction)) => &transaction.steps,
        _ => &[],
    }
}

fn writes(operation: OperationRef<'_>) -> Vec<Access<'_>> {
    match operation {
        OperationRef::Put { key, value } | OperationRef::Cas { key, new: value, .. } => {
            vec![(key, Some(value))]
        }
        OperationRef::Delete { key } => vec![(key, None)],
        _ => {
            let writes = steps(operation).iter().filter(|it| it.is_write());
            writes.map(|it| (it.key().as_slice(), it.value().map(Vec::as_slice))).collect()
        }
    }
}

fn reads<'a>(operation: OperationRef<'a>, answer: AnswerRef<'a>) -> Vec<Access<'a>> {
    match (operation, answer) {
        (OperationRef::Get { key }, AnswerRef::Got(value))
        | (OperationRef::Cas { key, .. }, AnswerRef::Cas { previous: value, .. }) => {
            vec![(key, value)]
        }
        (_, AnswerRef::Other(Answer::Committed(committed))) => {
            let reads = steps(operation).iter().filter(|it| it.is_read()).zip(&committed.seen);
            let reads = reads.filter_map(|(step, seen)| match seen {
                Seen::Value(value) => Some((step.key().as_slice(), value.as_deref())),
                Seen::List(_) | Seen::Pairs(_) => None,
            });
            reads.collect()
        }
        _ => Vec::new(),
    }
}

/// The flag for a short number, keyword, boolean or string that is safe to paste into a shell.
fn flag(value: &[u8]) -> Option<String> {
    let is_plain = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.:\"".contains(byte);
    let is_safe = value.len() <= VALUE_BYTES_MAX && value.iter().all(is_plain);
    let text = std::str::from_utf8(value).ok().filter(|_| is_safe)?;
    match value {
        [b'"', ..] => Some(format!("--initial '{text}'")),
        [b'-', ..] => Some(format!("--initial={text}")),
        [b'0'..=b'9' | b':', ..] | b"true" | b"false" => Some(format!("--initial {text}")),
        _ => None,
    }
}
