//! The values that a raw operation writes and returns.

use histories::{Answer, AnswerRef, Operation, OperationRef};

/// Calls `visit` with each key, value and TTL that an operation may write. Zero means no TTL.
pub(super) fn for_each_write(
    operation: OperationRef<'_>,
    mut visit: impl FnMut(&[u8], &[u8], u64),
) {
    match operation {
        OperationRef::Put { key, value } | OperationRef::Cas { key, new: value, .. } => {
            visit(key, value, 0);
        }
        OperationRef::Other(Operation::Put { key, value, ttl_s }) => {
            visit(key, value, ttl_s.unwrap_or(0));
        }
        OperationRef::Other(Operation::BatchPut { pairs }) => {
            for (key, value) in pairs {
                visit(key, value, 0);
            }
        }
        _ => {}
    }
}

/// The keys that an operation found, with their values unless it is a key-only scan.
pub(super) fn returned<'a>(
    operation: OperationRef<'a>,
    answer: AnswerRef<'a>,
) -> Vec<(&'a [u8], Option<&'a [u8]>)> {
    match (operation, answer) {
        (OperationRef::Get { key }, AnswerRef::Got(value @ Some(_)))
        | (OperationRef::Cas { key, .. }, AnswerRef::Cas { previous: value @ Some(_), .. }) => {
            vec![(key, value)]
        }
        (_, AnswerRef::Other(Answer::GotBatch(pairs))) => {
            let present = pairs.iter().filter(|(_, value)| value.is_some());
            present.map(|(key, value)| (&key[..], value.as_deref())).collect()
        }
        (_, AnswerRef::Other(Answer::Scanned(pairs))) => {
            pairs.iter().map(|(key, value)| (&key[..], Some(&value[..]))).collect()
        }
        (_, AnswerRef::Other(Answer::ScannedKeys(keys))) => {
            keys.iter().map(|key| (&key[..], None)).collect()
        }
        _ => Vec::new(),
    }
}
