//! Reads commit records and locks as a store keeps them, for two fields that no transactional call
//! of TiKV 8.5 shows. They tell the known bugs of restores from new ones.

use crate::read_paths::{
    Error, Servers, Table,
    servers::served,
    table::{Pair, of_comparable},
    wire::Range,
};
use crate::{
    keys::{decode_first, encoded},
    kvrpcpb::{KeyRange, RawBatchScanRequest, RawBatchScanResponse},
};
use prost::encoding::decode_varint;
use std::collections::BTreeMap;

/// More than a table has locks, or a row has records.
const RECORDS_MAX: u32 = 10_000;
const TIMESTAMP_BYTES: usize = 8;

/// Returns the GC fence of each of these rows whose newest version is a put with one.
pub(crate) fn gc_fences(
    servers: &mut dyn Servers,
    table: &Table,
    handles: &[i64],
) -> Result<BTreeMap<i64, u64>, Error> {
    let rows: Vec<Range> = handles.iter().map(|row| table.between(*row, row + 1)).collect();
    let mut newest = BTreeMap::new();
    for (handle, record) in scan(servers, table, "write", &rows)? {
        // The other types are rollbacks and locks, which are no versions.
        if matches!(record.first(), Some(b'P' | b'D')) {
            newest.entry(handle).or_insert_with(|| gc_fence(&record));
        }
    }
    Ok(newest.into_iter().filter_map(|(handle, fence)| Some((handle, fence?))).collect())
}

/// Returns the rows that a pipelined transaction has flushed and still locks, with its start timestamp.
pub fn flushed_locks(
    servers: &mut dyn Servers,
    table: &Table,
) -> Result<BTreeMap<i64, u64>, Error> {
    let locks = scan(servers, table, "lock", &[table.range()])?.into_iter();
    Ok(locks.filter_map(|(handle, lock)| Some((handle, flushed_by(&lock)?))).collect())
}

/// Returns the handle and the value of each record in these ranges. A row's newest comes first.
fn scan(
    servers: &mut dyn Servers,
    table: &Table,
    cf: &str,
    ranges: &[Range],
) -> Result<Vec<(i64, Vec<u8>)>, Error> {
    let mut pairs: Vec<Pair> = Vec::new();
    for (route, region) in servers.regions(&table.range())? {
        let within_region = |range: &Range| {
            let start = (&range.start).max(&region.start);
            let end = (&range.end).min(&region.end);
            (start < end).then(|| KeyRange { start_key: encoded(start), end_key: encoded(end) })
        };
        let request = RawBatchScanRequest {
            context: Some(route.context()),
            ranges: ranges.iter().filter_map(within_region).collect(),
            each_limit: RECORDS_MAX,
            cf: cf.into(),
            ..Default::default()
        };
        if request.ranges.is_empty() {
            continue;
        }
        let response: RawBatchScanResponse =
            servers.ask(route.leader, "/tikvpb.Tikv/RawBatchScan", &request)?;
        served(response.region_error)?;
        pairs.extend(response.kvs.into_iter().map(|pair| (pair.key, pair.value)));
    }
    let with_handle = |(key, value): Pair| {
        let (row, _) = decode_first(&key)?;
        Some((of_comparable(*row.last_chunk()?), value))
    };
    Ok(pairs.into_iter().filter_map(with_handle).collect())
}

/// A commit record has its type, its start timestamp, and then tagged fields in a fixed order: a
/// short value, the flag of an overlapped rollback, and the fence. A fence of 0 hides nothing.
fn gc_fence(record: &[u8]) -> Option<u64> {
    let mut rest = record.strip_prefix(b"P")?;
    decode_varint(&mut rest).ok()?;
    let fence = after_short_value(rest)?.strip_prefix(b"RF")?.first_chunk()?;
    Some(u64::from_be_bytes(*fence)).filter(|fence| *fence != 0)
}

/// A lock has its type, primary key, start timestamp and TTL, and then tagged fields. Only that of a
/// flush has a generation.
fn flushed_by(lock: &[u8]) -> Option<u64> {
    let [b'P' | b'D', rest @ ..] = lock else { return None };
    let mut rest = rest;
    // The key's length is in zigzag encoding.
    let primary_bytes = usize::try_from(decode_varint(&mut rest).ok()? / 2).ok()?;
    rest = rest.get(primary_bytes..)?;
    let start_ts = decode_varint(&mut rest).ok()?;
    let _ttl = decode_varint(&mut rest).ok()?;
    rest = after_short_value(rest)?;
    loop {
        let (tag, field) = rest.split_first()?;
        rest = field;
        match tag {
            b'g' => return Some(start_ts),
            // `for_update_ts`, the transaction's size, and `min_commit_ts`.
            b'f' | b't' | b'c' => rest = rest.get(TIMESTAMP_BYTES..)?,
            // The timestamps of overlapped rollbacks.
            b'r' => {
                let count = usize::try_from(decode_varint(&mut rest).ok()?).ok()?;
                rest = rest.get(count.checked_mul(TIMESTAMP_BYTES)?..)?;
            }
            // The last change, and the number of versions since.
            b'l' => {
                rest = rest.get(TIMESTAMP_BYTES..)?;
                decode_varint(&mut rest).ok()?;
            }
            _ => return None,
        }
    }
}

fn after_short_value(fields: &[u8]) -> Option<&[u8]> {
    match fields {
        [b'v', length, rest @ ..] => rest.get(usize::from(*length)..),
        _ => Some(fields),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NINE: &[u8] = &9_u64.to_be_bytes();

    #[test]
    fn only_a_put_with_an_overlapped_rollback_and_a_later_version_has_a_fence() {
        let fence = |parts: &[&[u8]]| gc_fence(&parts.concat());
        assert_eq!(fence(&[b"P\x81\x01RF", NINE]), Some(9));
        assert_eq!(fence(&[b"P\x05v\x02abRF", NINE]), Some(9));
        assert_eq!(fence(&[b"P\x05v\x0aRF", NINE]), None, "the value looks like a fence");
        assert_eq!(fence(&[b"P\x05RF", &[0; 8]]), None);
        assert_eq!(fence(&[b"D\x05RF", NINE]), None);
        assert_eq!(fence(&[b"P\x05RF", &NINE[1..]]), None);
    }

    #[test]
    fn only_a_write_with_a_generation_was_flushed() {
        let start_ts = |parts: &[&[u8]]| flushed_by(&parts.concat());
        let head: &[u8] = b"P\x04pk\x07\xb8\x17";
        assert_eq!(start_ts(&[head, b"v\x01gc", NINE, b"g", NINE]), Some(7));
        assert_eq!(start_ts(&[head, b"r\x01", NINE, b"l", NINE, b"\x01g", NINE]), Some(7));
        assert_eq!(start_ts(&[head, b"v\x01gc", NINE]), None, "the value looks like the tag");
        assert_eq!(start_ts(&[b"L", &head[1..], b"g", NINE]), None);
        assert_eq!(start_ts(&[head, b"c\x00"]), None);
    }
}
