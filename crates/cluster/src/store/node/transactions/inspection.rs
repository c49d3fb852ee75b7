//! `MvccGetByKey`: all records of a key.
//!
//! It travels through the store as a marked `KvGet`, whose value is the encoded records. So it is
//! routed and confirmed like any read, and the public list of requests needs no new variant.

use super::{keys, records::Records};
use prost::Message;
use proto::kvrpcpb::{
    Context, GetRequest, GetResponse, MvccGetByKeyRequest, MvccGetByKeyResponse, MvccInfo,
    MvccLock, MvccValue, MvccWrite,
};

const MARK: &str = "MvccGetByKey";

/// The read that stands for the request. It does not raise the store's `max_ts`.
pub fn as_read(request: MvccGetByKeyRequest) -> GetRequest {
    let context = Context { request_source: MARK.into(), ..request.context.unwrap_or_default() };
    GetRequest {
        context: Some(context),
        key: request.key,
        version: u64::MAX,
        ..GetRequest::default()
    }
}

/// The response, from that to the read.
pub fn from_read(response: GetResponse) -> MvccGetByKeyResponse {
    MvccGetByKeyResponse {
        region_error: response.region_error,
        error: response.error.map_or_default(|error| error.abort),
        info: MvccInfo::decode(&response.value[..]).ok(),
    }
}

/// Answers a read that [`as_read`] made; `None` for any other.
pub(crate) fn answer(records: Records<'_>, request: &GetRequest) -> Option<GetResponse> {
    request.context.as_ref().filter(|context| context.request_source == MARK)?;
    let key = keys::encoded(&request.key);
    let lock = records.lock(&key).map(|lock| MvccLock {
        r#type: lock.info.lock_type,
        start_ts: lock.info.lock_version,
        primary: lock.info.primary_lock,
        short_value: lock.value.unwrap_or_default(),
    });
    let writes = records.writes(&key, u64::MAX).map(|(commit_ts, write)| MvccWrite {
        r#type: write.kind,
        start_ts: write.start_ts,
        commit_ts,
        short_value: write.value.unwrap_or_default(),
        has_overlapped_rollback: write.hides_rollback,
        ..MvccWrite::default()
    });
    let values = records.long_values(&key).map(|(start_ts, value)| MvccValue { start_ts, value });
    let info = MvccInfo { lock, writes: writes.collect(), values: values.collect() };
    Some(GetResponse { value: info.encode_to_vec(), ..GetResponse::default() })
}
