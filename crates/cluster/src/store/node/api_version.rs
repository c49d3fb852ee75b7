//! TiKV's check that a request speaks the API of its store, and the raw keys of API V2.
//!
//! In: a request, and the store's API. Out: a refusal in TiKV's words, or the request with its raw
//! keys encoded, as the bounds of regions are. TiKV checks reads and the requests that place locks;
//! whatever follows from a lock concerns keys that were checked.

use super::requests::{RequestKind, StoreRequest, StoreResponse};
use cluster_settings::api_version::ApiVersion as StoreApi;
use proto::{
    keys::{self, KeyMode},
    kvrpcpb::{self, ApiVersion, KeyError, KvPair},
};
use std::fmt::{self, Debug, Formatter};

/// The reason for a refusal, with TiKV's names: clients see them.
#[derive(Debug, thiserror::Error)]
enum Mismatch {
    #[error(
        "Api version in request does not match with TiKV storage, cmd: {cmd:?}, storage: {storage_api_version:?}, \
         request: {req_api_version:?}"
    )]
    ApiVersionNotMatched { cmd: Name, storage_api_version: ApiVersion, req_api_version: ApiVersion },
    #[error(
        "Key mode mismatched with the request mode, cmd: {cmd:?}, storage: {storage_api_version:?}, key: {key}"
    )]
    InvalidKeyMode { cmd: Name, storage_api_version: ApiVersion, key: String },
    #[error(
        "Key mode mismatched with the request mode, cmd: {cmd:?}, storage: {storage_api_version:?}, range: {range:?}"
    )]
    InvalidKeyRangeMode {
        cmd: Name,
        storage_api_version: ApiVersion,
        range: (Option<String>, Option<String>),
    },
}

/// A command's name, which is shown without quotes.
struct Name(&'static str);

impl Debug for Name {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.0)
    }
}

/// The part of a request that is checked.
struct Checked<'a> {
    command: &'static str,
    mode: KeyMode,
    keys: Vec<&'a [u8]>,
    ranges: Vec<(&'a [u8], &'a [u8])>,
}

/// The answer to a request that speaks another API than the store; `None` if it speaks the same.
pub fn refusal(request: &StoreRequest, (api, has_ttl): (StoreApi, bool)) -> Option<StoreResponse> {
    let requested = request.context().map_or(ApiVersion::V1, kvrpcpb::Context::api_version);
    if api == StoreApi::V1 && requested != ApiVersion::V2 {
        return None;
    }
    let mismatch = mismatch(&checked(request)?, (api, has_ttl), requested)?;
    Some(refused(request.kind(), &mismatch))
}

fn mismatch(
    checked: &Checked<'_>,
    (api, has_ttl): (StoreApi, bool),
    requested: ApiVersion,
) -> Option<Mismatch> {
    let cmd = Name(checked.command);
    let storage_api_version = match api {
        StoreApi::V1 if has_ttl => ApiVersion::V1ttl,
        api => api.into(),
    };
    let is_right = |first: Option<u8>| match requested {
        ApiVersion::V2 => first == Some(checked.mode.first_byte()),
        // TiDB's keys are as they were.
        ApiVersion::V1 | ApiVersion::V1ttl => matches!(first, Some(b'm' | b't')),
    };
    if api == StoreApi::V1 || requested != ApiVersion::V2 && checked.mode == KeyMode::Raw {
        let req_api_version = requested;
        return Some(Mismatch::ApiVersionNotMatched { cmd, storage_api_version, req_api_version });
    }
    if let Some(key) = checked.keys.iter().find(|key| !is_right(key.first().copied())) {
        let key = hex::encode_upper(key);
        return Some(Mismatch::InvalidKeyMode { cmd, storage_api_version, key });
    }
    let is_invalid = |range: &&(&[u8], &[u8])| !is_right(first_of_range(**range));
    let (start, end) = checked.ranges.iter().find(is_invalid)?;
    let range = (Some(hex::encode_upper(start)), Some(hex::encode_upper(end)));
    Some(Mismatch::InvalidKeyRangeMode { cmd, storage_api_version, range })
}

/// The first byte of all keys of a range; `None` if they differ.
fn first_of_range((start, end): (&[u8], &[u8])) -> Option<u8> {
    let first = *start.first()?;
    (end.first() == Some(&first) || end == [first.wrapping_add(1)]).then_some(first)
}

/// The keys of a request with TiKV's name for its command; `None` if TiKV does not check it.
fn checked(request: &StoreRequest) -> Option<Checked<'_>> {
    let (mut keys, mut ranges) = (Vec::new(), Vec::new());
    let ordered = |reverse, start, end| if reverse { (end, start) } else { (start, end) };
    let mode = if request.is_raw() { KeyMode::Raw } else { KeyMode::Transactional };
    let command = match request {
        StoreRequest::Scan(scan) => {
            ranges.push(ordered(scan.reverse, &scan.start_key[..], &scan.end_key[..]));
            "raw_scan"
        }
        StoreRequest::BatchScan(scan) => {
            let all = scan.ranges.iter();
            ranges.extend(all.map(|it| ordered(scan.reverse, &it.start_key[..], &it.end_key[..])));
            "raw_batch_scan"
        }
        StoreRequest::DeleteRange(range) => {
            ranges.push((&range.start_key, &range.end_key));
            "raw_delete_range"
        }
        StoreRequest::KvScan(scan) => {
            ranges.push(ordered(scan.reverse, &scan.start_key[..], &scan.end_key[..]));
            "scan"
        }
        StoreRequest::ScanLock(scan) => {
            ranges.push((&scan.start_key, &scan.end_key));
            "scan_lock"
        }
        StoreRequest::KvGet(get) => {
            keys.push(&get.key[..]);
            "get"
        }
        StoreRequest::KvBatchGet(get) => {
            keys.extend(get.keys.iter().map(Vec::as_slice));
            "batch_get"
        }
        StoreRequest::Prewrite(prewrite) => {
            keys.extend(prewrite.mutations.iter().map(|it| &it.key[..]));
            "prewrite"
        }
        StoreRequest::PessimisticLock(lock) => {
            keys.extend(lock.mutations.iter().map(|it| &it.key[..]));
            "acquire_pessimistic_lock"
        }
        raw if raw.is_raw() => {
            keys = raw.raw_keys();
            match raw.kind() {
                RequestKind::Get => "raw_get",
                RequestKind::BatchGet => "raw_batch_get",
                RequestKind::Put => "raw_put",
                RequestKind::BatchPut => "raw_batch_put",
                RequestKind::Delete => "raw_delete",
                RequestKind::BatchDelete => "raw_batch_delete",
                RequestKind::KeyTtl => "raw_get_key_ttl",
                _ => "raw_compare_and_swap",
            }
        }
        _ => return None,
    };
    Some(Checked { command, mode, keys, ranges })
}

fn refused(kind: RequestKind, mismatch: &Mismatch) -> StoreResponse {
    let sentence = mismatch.to_string();
    let key_error = KeyError { abort: format!("Error({mismatch:?})"), ..Default::default() };
    let no_pair = vec![KvPair { error: Some(key_error.clone()), ..Default::default() }];
    macro_rules! answers {
        ($($kind:ident => $response:ident { $field:ident: $value:expr },)*) => {
            match kind {
                $(RequestKind::$kind => StoreResponse::$kind(kvrpcpb::$response {
                    $field: $value,
                    ..Default::default()
                }),)*
                unchecked => unchecked.accept(),
            }
        };
    }
    answers! {
        Get => RawGetResponse { error: sentence },
        Put => RawPutResponse { error: sentence },
        BatchPut => RawBatchPutResponse { error: sentence },
        Delete => RawDeleteResponse { error: sentence },
        BatchDelete => RawBatchDeleteResponse { error: sentence },
        DeleteRange => RawDeleteRangeResponse { error: sentence },
        KeyTtl => RawGetKeyTtlResponse { error: sentence },
        CompareAndSwap => RawCasResponse { error: sentence },
        BatchGet => RawBatchGetResponse { pairs: no_pair },
        Scan => RawScanResponse { kvs: no_pair },
        BatchScan => RawBatchScanResponse { kvs: no_pair },
        KvGet => GetResponse { error: Some(key_error) },
        KvBatchGet => BatchGetResponse { pairs: no_pair },
        KvScan => ScanResponse { pairs: no_pair },
        ScanLock => ScanLockResponse { error: Some(key_error) },
        Prewrite => PrewriteResponse { errors: vec![key_error] },
        PessimisticLock => PessimisticLockResponse { errors: vec![key_error] },
    }
}

/// Encodes the raw keys of a request, so that they lie between regions' bounds as all others do.
pub fn encode_raw_keys(request: &mut StoreRequest) {
    let all: Vec<&mut Vec<u8>> = match request {
        StoreRequest::Get(get) => vec![&mut get.key],
        StoreRequest::BatchGet(get) => get.keys.iter_mut().collect(),
        StoreRequest::Put(put) => vec![&mut put.key],
        StoreRequest::BatchPut(put) => put.pairs.iter_mut().map(|it| &mut it.key).collect(),
        StoreRequest::Delete(delete) => vec![&mut delete.key],
        StoreRequest::BatchDelete(delete) => delete.keys.iter_mut().collect(),
        StoreRequest::Scan(scan) => vec![&mut scan.start_key, &mut scan.end_key],
        StoreRequest::BatchScan(scan) => {
            scan.ranges.iter_mut().flat_map(|it| [&mut it.start_key, &mut it.end_key]).collect()
        }
        StoreRequest::DeleteRange(range) => vec![&mut range.start_key, &mut range.end_key],
        StoreRequest::KeyTtl(get) => vec![&mut get.key],
        StoreRequest::CompareAndSwap(cas) => vec![&mut cas.key],
        _ => Vec::new(),
    };
    for key in all {
        *key = keys::encoded(key);
    }
}

/// Decodes the keys that a raw read found.
pub fn decode_raw_keys(response: &mut StoreResponse) {
    let pairs = match response {
        StoreResponse::BatchGet(found) => &mut found.pairs,
        StoreResponse::Scan(found) => &mut found.kvs,
        StoreResponse::BatchScan(found) => &mut found.kvs,
        _ => return,
    };
    for pair in pairs {
        pair.key = keys::decoded(&pair.key);
    }
}
