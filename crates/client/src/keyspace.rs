//! The keys of clients under API V2: there each has a prefix.
//!
//! In: operations and steps with a client's keys. Out: the same with the keys that stores take, and
//! answers with the client's keys again. A range without an end goes to the end of the keyspace.

use histories::{Answer, Key, Operation, Step};
use proto::{keys::KeyMode, kvrpcpb::ApiVersion};

/// An operation on raw keys, as stores take it.
pub(crate) fn prefixed(mut operation: Operation) -> Operation {
    let prefix = |key: &mut Key| *key = KeyMode::Raw.prefixed(key);
    match &mut operation {
        Operation::Get { key }
        | Operation::Put { key, .. }
        | Operation::Delete { key }
        | Operation::Cas { key, .. } => prefix(key),
        Operation::BatchGet { keys } | Operation::BatchDelete { keys } => {
            keys.iter_mut().for_each(prefix);
        }
        Operation::BatchPut { pairs } => pairs.iter_mut().for_each(|(key, _)| prefix(key)),
        Operation::Scan { start, end, .. } | Operation::DeleteRange { start, end } => {
            prefix(start);
            match end {
                Some(end) => prefix(end),
                None => *end = Some(KeyMode::Raw.end().to_vec()),
            }
        }
        Operation::Transaction(_) => {}
    }
    operation
}

/// The answer to an operation of [`prefixed`], with the client's keys.
pub(crate) fn stripped(mut answer: Answer) -> Answer {
    let strip = |key: &mut Key| _ = key.drain(..KeyMode::Raw.prefix().len().min(key.len()));
    match &mut answer {
        Answer::GotBatch(found) => found.iter_mut().for_each(|(key, _)| strip(key)),
        Answer::Scanned(found) => found.iter_mut().for_each(|(key, _)| strip(key)),
        Answer::ScannedKeys(keys) => keys.iter_mut().for_each(strip),
        Answer::Got(_)
        | Answer::Done
        | Answer::Cas { .. }
        | Answer::CasFailed
        | Answer::Committed(_) => {}
    }
    answer
}

/// A step of a transaction, as stores take it.
pub(crate) fn prefixed_step(mut step: Step) -> Step {
    let prefix = |key: &mut Key| *key = KeyMode::Transactional.prefixed(key);
    match &mut step {
        Step::Read(key)
        | Step::ReadLocked(key)
        | Step::Write(key, _)
        | Step::Delete(key)
        | Step::Append(key, _)
        | Step::Insert(key, _)
        | Step::AssertAbsent(key)
        | Step::WriteUnlocked(key, _)
        | Step::Lock(key) => prefix(key),
        Step::Scan(scan) => {
            prefix(&mut scan.start);
            prefix(&mut scan.end);
        }
    }
    step
}

/// The API that a store speaks, if it refused a request because that spoke another one.
pub fn spoken_api(error: &str) -> Option<ApiVersion> {
    // Scans are answered with the error's name, other calls with its sentence.
    let of_store = ["ApiVersionNotMatched", "Api version in request does not match"];
    let speaks_v2 = ["storage_api_version: V2", "storage: V2"];
    let has_any = |words: [&str; 2]| words.iter().any(|word| error.contains(word));
    has_any(of_store).then(|| if has_any(speaks_v2) { ApiVersion::V2 } else { ApiVersion::V1 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_have_their_prefix_on_the_way_to_a_store_only() {
        let scan = |start: &[u8], end: Option<&[u8]>| Operation::Scan {
            start: start.to_vec(),
            end: end.map(<[u8]>::to_vec),
            limit: 3,
            reverse: true,
            key_only: false,
        };
        assert_eq!(prefixed(scan(b"a", Some(b"b"))), scan(b"r\0\0\0a", Some(b"r\0\0\0b")));
        assert_eq!(prefixed(scan(b"", None)), scan(b"r\0\0\0", Some(b"r\0\0\x01")));
        let found = |key: &[u8]| Answer::Scanned(vec![(key.to_vec(), b"value".to_vec())]);
        assert_eq!(stripped(found(b"r\0\0\0a")), found(b"a"));
        let said = "storage: V2, request: V1";
        let said = format!("Api version in request does not match with TiKV storage, {said}");
        assert_eq!(spoken_api(&said), Some(ApiVersion::V2));
        let said = "Error(ApiVersionNotMatched { storage_api_version: V1, req_api_version: V2 })";
        assert_eq!((spoken_api(said), spoken_api("no")), (Some(ApiVersion::V1), None));
        assert_eq!(prefixed_step(Step::Read(b"a".to_vec())), Step::Read(b"x\0\0\0a".to_vec()));
    }
}
