//! Serves raw reads from a region's data, once the caller has ensured that the data are recent
//! enough.
//!
//! In: a read request, the data, the wall clock. Out: the response. Scans keep to the region, as
//! TiKV's do: the client goes on in the next one.

use super::{
    command::ColumnFamily,
    data::{Record, RegionData, Scan},
    requests::{StoreRequest, StoreResponse},
};
use proto::{
    kvrpcpb::{
        KvPair, RawBatchGetResponse, RawBatchScanRequest, RawBatchScanResponse,
        RawGetKeyTtlResponse, RawGetResponse, RawScanResponse,
    },
    metapb::Region,
};

/// The answer to a raw read; `None` for other requests.
pub fn serve(
    request: &StoreRequest,
    region: &Region,
    data: &RegionData,
    unix_s: u64,
) -> Option<StoreResponse> {
    Some(match request {
        StoreRequest::Get(request) => {
            let record = data.get(&request.key, unix_s);
            StoreResponse::Get(RawGetResponse {
                not_found: record.is_none(),
                value: record.map_or_default(|record| record.value.clone()),
                ..Default::default()
            })
        }
        StoreRequest::BatchGet(request) => {
            let found = request
                .keys
                .iter()
                .filter_map(|key| data.get(key, unix_s).map(|record| pair((key, record), false)));
            StoreResponse::BatchGet(RawBatchGetResponse {
                pairs: found.collect(),
                ..Default::default()
            })
        }
        StoreRequest::KeyTtl(request) => {
            let record = data.get(&request.key, unix_s);
            let expires = record.map_or(0, |record| record.expires_unix_s);
            StoreResponse::KeyTtl(RawGetKeyTtlResponse {
                not_found: record.is_none(),
                ttl: expires.saturating_sub(unix_s),
                ..Default::default()
            })
        }
        StoreRequest::Scan(request) => {
            let (from, to) = (&request.start_key, &request.end_key);
            let limit = request.limit as usize;
            let family = match request.cf.as_str() {
                "lock" => ColumnFamily::Lock,
                "write" => ColumnFamily::Write,
                _ => ColumnFamily::Default,
            };
            let found = scan(region, (data, family), from, to, request.reverse, limit, unix_s);
            StoreResponse::Scan(RawScanResponse {
                kvs: found.into_iter().map(|found| pair(found, request.key_only)).collect(),
                ..Default::default()
            })
        }
        StoreRequest::BatchScan(request) => {
            let kvs = batch_scan(request, region, data, unix_s);
            StoreResponse::BatchScan(RawBatchScanResponse { kvs, ..Default::default() })
        }
        _ => return None,
    })
}

fn batch_scan(
    request: &RawBatchScanRequest,
    region: &Region,
    data: &RegionData,
    unix_s: u64,
) -> Vec<KvPair> {
    let mut kvs = Vec::new();
    for (position, range) in request.ranges.iter().enumerate() {
        let next = request.ranges.get(position + 1);
        // A range without an end goes to the next one's beginning.
        let to = match next {
            Some(next) if range.end_key.is_empty() => &next.start_key,
            _ => &range.end_key,
        };
        let limit = request.each_limit as usize;
        let found = scan(
            region,
            (data, ColumnFamily::Default),
            &range.start_key,
            to,
            request.reverse,
            limit,
            unix_s,
        );
        kvs.extend(found.into_iter().map(|found| pair(found, request.key_only)));
    }
    kvs
}

/// Scans a range. Downwards, a request's start is the exclusive upper bound and its end the
/// inclusive lower one.
fn scan<'a>(
    region: &Region,
    (data, family): (&'a RegionData, ColumnFamily),
    from: &[u8],
    to: &[u8],
    reverse: bool,
    limit: usize,
    unix_s: u64,
) -> Vec<(&'a Vec<u8>, &'a Record)> {
    let (lower, upper) = if reverse { (to, from) } else { (from, to) };
    let lower = lower.max(&region.start_key);
    let end = region.end_key.as_slice();
    let upper = match (upper.is_empty(), end.is_empty()) {
        (true, _) => end,
        (_, true) => upper,
        _ => upper.min(end),
    };
    data.scan(family, Scan { lower, upper, limit, reverse }, unix_s)
}

fn pair((key, record): (&Vec<u8>, &Record), key_only: bool) -> KvPair {
    let value = if key_only { Vec::new() } else { record.value.clone() };
    KvPair { error: None, key: key.clone(), value, ..KvPair::default() }
}
