//! Finds the keys of events, and the key that `--key` means.

use crate::{cli::ReportArgs, commands::results::check};
use histories::{
    Answer, AnswerRef, EventRef, Key, Operation, OperationRef, OutcomeRef, ReadError, WhatRef,
    jsonl::Text,
};
use std::collections::BTreeSet;

const CANDIDATES_MAX: usize = 20;

/// The end of a search. The listing itself reports a history that cannot be read.
struct Stop;

impl From<ReadError> for Stop {
    fn from(_: ReadError) -> Self {
        Self
    }
}

/// Returns the key with this name, or the only one that contains it. If several do, the error has
/// lines that name them. A key that no event names stands for itself, since scans may cover it.
pub fn resolve(args: &ReportArgs, part: &str) -> Result<Key, Vec<String>> {
    let exact = key_bytes(part);
    let Some(source) = check::reopen(&args.run, args.reading) else { return Ok(exact) };
    let (mut is_exact, mut candidates) = (false, BTreeSet::new());
    let contains = |key: &[u8]| match str::from_utf8(key) {
        Ok(text) => text.contains(part),
        Err(_) => Text(key.to_vec()).to_string().contains(part),
    };
    let _stopped = source.visit(|event| {
        visit(event, &mut |key| {
            is_exact |= key == exact;
            if candidates.len() <= CANDIDATES_MAX && !candidates.contains(key) && contains(key) {
                candidates.insert(key.to_vec());
            }
        });
        if is_exact { Err(Stop) } else { Ok(()) }
    });
    let count = match candidates.len() {
        _ if is_exact => return Ok(exact),
        0 | 1 => return Ok(candidates.pop_first().unwrap_or(exact)),
        count @ 2..=CANDIDATES_MAX => count.to_string(),
        _ => format!("more than {CANDIDATES_MAX}"),
    };
    let names = candidates.into_iter().take(CANDIDATES_MAX).map(|it| format!("  {}", Text(it)));
    Err([format!("{count} keys contain {part}; choose one:")].into_iter().chain(names).collect())
}

/// Visits the keys that a request names, or that a scan returned.
pub(super) fn visit(event: EventRef<'_>, each: &mut dyn FnMut(&[u8])) {
    use OperationRef::{Cas, Delete, Get, Other, Put};
    let (WhatRef::Invoke(request) | WhatRef::Complete(request, _)) = event.what else { return };
    let operation = match request {
        Get { key } | Put { key, .. } | Delete { key } | Cas { key, .. } => return each(key),
        Other(operation) => operation,
    };
    let mut each = |key: &Key| each(key);
    match operation {
        Operation::Get { key }
        | Operation::Put { key, .. }
        | Operation::Delete { key }
        | Operation::Cas { key, .. } => each(key),
        Operation::BatchGet { keys } | Operation::BatchDelete { keys } => {
            keys.iter().for_each(each);
        }
        Operation::BatchPut { pairs } => pairs.iter().map(|it| &it.0).for_each(each),
        Operation::Transaction(it) => it.steps.iter().map(histories::Step::key).for_each(each),
        Operation::Scan { .. } => {
            let WhatRef::Complete(_, OutcomeRef::Ok(AnswerRef::Other(answer))) = event.what else {
                return;
            };
            match answer {
                Answer::ScannedKeys(keys) => keys.iter().for_each(each),
                Answer::Scanned(pairs) => pairs.iter().map(|(key, _)| key).for_each(each),
                _ => {}
            }
        }
        Operation::DeleteRange { .. } => {}
    }
}

/// The key at which a request for a range begins. A reverse scan may never reach its lower bound.
pub(super) fn range_start(request: OperationRef<'_>) -> Option<&[u8]> {
    match request {
        OperationRef::Other(
            Operation::Scan { start, reverse: false, .. } | Operation::DeleteRange { start, .. },
        ) => Some(start),
        _ => None,
    }
}

/// Returns true if a response may concern several keys.
pub(super) fn has_several(event: EventRef<'_>) -> bool {
    matches!(event.what, WhatRef::Complete(OperationRef::Other(_), _))
}

/// Returns the bytes of a key as it is printed: text, or `hex:` and digits.
fn key_bytes(key: &str) -> Key {
    let decoded = key.strip_prefix("hex:").and_then(|digits| hex::decode(digits).ok());
    decoded.filter(|it| str::from_utf8(it).is_err()).unwrap_or_else(|| key.into())
}
