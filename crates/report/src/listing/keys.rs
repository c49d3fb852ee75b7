//! Finds the keys of events.

use histories::{Answer, AnswerRef, EventRef, Key, Operation, OperationRef, OutcomeRef, WhatRef};

/// Visits the keys that a request names, or that a scan returned.
pub fn visit(event: EventRef<'_>, each: &mut dyn FnMut(&[u8])) {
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
