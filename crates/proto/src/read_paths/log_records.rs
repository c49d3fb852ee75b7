//! Finds the commits in the files of a log backup.
//!
//! A file is a row of slices, each with the records of one column family. A long value has a record
//! of its own, without which its commit cannot be restored.

use crate::keys::decode_first;
use prost::encoding::decode_varint;
use std::collections::BTreeSet;

/// A key, and one of its timestamps.
type Version = (Vec<u8>, u64);

/// The commits in the slices that were read so far.
#[derive(Debug, Default)]
pub struct LoggedCommits {
    /// The long values, by their start timestamps.
    values: BTreeSet<Version>,
    /// The commits of long values that have not been returned, each with its start timestamp.
    awaiting_value: Vec<(Version, u64)>,
    complete: Vec<Version>,
    /// A store logs a commit again after a change of leader.
    seen: BTreeSet<Version>,
}

impl LoggedCommits {
    /// Takes an uncompressed slice of puts. Returns `None` if it is malformed.
    pub fn read(&mut self, cf: &str, mut slice: &[u8]) -> Option<()> {
        while !slice.is_empty() {
            let (key, value) = (field(&mut slice)?, field(&mut slice)?);
            let (key, inverted_ts) = decode_first(key)?;
            let version = (key, !u64::from_be_bytes(inverted_ts.try_into().ok()?));
            if cf == "write" {
                self.read_commit(version, value)?;
            } else {
                self.values.insert(version);
            }
        }
        Some(())
    }

    /// A record has its type and start timestamp, and then a short value after the tag `v`.
    fn read_commit(&mut self, version: Version, record: &[u8]) -> Option<()> {
        let (kind, mut rest) = record.split_first()?;
        let start_ts = decode_varint(&mut rest).ok()?;
        // The other types are rollbacks and locks.
        if !matches!(kind, b'P' | b'D') || !self.seen.insert(version.clone()) {
            return Some(());
        }
        if *kind == b'P' && !rest.starts_with(b"v") {
            self.awaiting_value.push((version, start_ts));
        } else {
            self.complete.push(version);
        }
        Some(())
    }

    /// Lets the commits that it has returned count as new when it reads them again.
    pub fn forget(&mut self) {
        self.seen.clear();
    }

    /// Returns the key and timestamp of each commit that has become restorable since the last call.
    pub fn take_new(&mut self) -> Vec<(Vec<u8>, u64)> {
        let has_value = |((key, _), start_ts): &mut (Version, u64)| {
            self.values.remove(&(key.clone(), *start_ts))
        };
        let completed = self.awaiting_value.extract_if(.., has_value).map(|(version, _)| version);
        self.complete.drain(..).chain(completed).collect()
    }
}

/// Splits off a field that follows its length.
fn field<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (field, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
    *bytes = rest;
    Some(field)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::{encoded, version};

    fn record(key: &str, ts: u64, value: &[u8]) -> Vec<u8> {
        let with_length = |it: &[u8]| [&(it.len() as u32).to_le_bytes(), it].concat();
        [with_length(&version(&encoded(key.as_bytes()), ts)), with_length(value)].concat()
    }

    #[test]
    fn a_commit_is_returned_once_and_only_with_its_value() {
        let commits = [
            record("short", 6, b"P\x05v\x01a"),
            record("deleted", 6, b"D\x05"),
            record("long", 6, b"P\x05"),
            record("rolled back", 5, b"R\x05"),
            record("locked", 6, b"L\x05"),
        ]
        .concat();
        let mut logged = LoggedCommits::default();
        let mut read = |cf, slice: &[u8]| {
            logged.read(cf, slice).expect("well formed");
            logged.take_new()
        };
        assert_eq!(read("write", &commits), [(b"short".into(), 6), (b"deleted".into(), 6)]);
        assert_eq!(read("default", &record("long", 4, b"of another transaction")), []);
        assert_eq!(read("default", &record("long", 5, b"value")), [(b"long".into(), 6)]);
        assert_eq!(read("write", &commits), []);
    }

    #[test]
    fn a_slice_that_is_cut_short_is_malformed() {
        let whole = record("k", 6, b"D\x05");
        for length in 1..whole.len() {
            assert_eq!(LoggedCommits::default().read("write", &whole[..length]), None, "{length}");
        }
    }
}
