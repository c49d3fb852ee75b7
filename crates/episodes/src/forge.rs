//! Encodes an injected error as TiKV's response to a transactional or raw request.
//!
//! Every response has its region error in field 1, and most have their general failure in field 2.
//! So one message type stands for all responses of the same shape.

use bytes::Bytes;
use plan::episodes::errors::StoreError;
use prost::Message;
use proto::{
    errorpb,
    kvrpcpb::{self as kv, KeyError, KvPair},
};

const FAILURE: &str =
    "Error(Txn(Error(Engine(Error(Other(\"Corruption: block checksum mismatch\"))))))";

/// The first field of every request.
#[derive(Message)]
struct AnyRequest {
    #[prost(message, optional, tag = "1")]
    context: Option<kv::Context>,
}

/// Returns the response with which a store sends an error to an encoded request of a gRPC method,
/// such as `KvGet`. Returns `None` if the method has no shape for that error.
pub fn response(method: &str, request: &[u8], error: StoreError) -> Option<Bytes> {
    let has_text = method == "KvDeleteRange" || method.starts_with("Raw");
    if !has_text && !method.starts_with("Kv") && !method.starts_with("KV") {
        return None;
    }
    if error.is_region_error() {
        let context = AnyRequest::decode(request).ok()?.context.unwrap_or_default();
        let region_error = Some(region_error(error, &context));
        return Some(kv::GetResponse { region_error, ..Default::default() }.encode_to_vec().into());
    }
    let abort = Some(KeyError { abort: FAILURE.into(), ..KeyError::default() });
    let pairs = |count| vec![KvPair { error: abort.clone(), ..KvPair::default() }; count];
    let only_pairs =
        |count| kv::RawScanResponse { region_error: None, kvs: pairs(count) }.encode_to_vec();
    let text = |text: &str| kv::RawPutResponse { region_error: None, error: text.into() };
    let encoded = match (error, method) {
        (StoreError::KeyAbort, "KvBatchGet") => {
            only_pairs(kv::BatchGetRequest::decode(request).ok()?.keys.len())
        }
        (StoreError::KeyAbort, "RawBatchGet") => {
            only_pairs(kv::RawBatchGetRequest::decode(request).ok()?.keys.len())
        }
        (
            StoreError::Undetermined,
            "RawPut" | "RawBatchPut" | "RawDelete" | "RawBatchDelete" | "RawDeleteRange"
            | "KvDeleteRange",
        ) => text(error.name()).encode_to_vec(),
        (StoreError::KeyAbort | StoreError::Undetermined, _) => return None,
        (_, "KvScan") => {
            kv::ScanResponse { region_error: None, pairs: pairs(1), error: abort }.encode_to_vec()
        }
        (_, "KvBatchGet") => {
            kv::BatchGetResponse { region_error: None, pairs: pairs(1), error: abort }
                .encode_to_vec()
        }
        (_, "RawScan" | "RawBatchScan" | "RawBatchGet") => only_pairs(1),
        _ if has_text => text(FAILURE).encode_to_vec(),
        _ => kv::GetResponse { error: abort, ..Default::default() }.encode_to_vec(),
    };
    Some(encoded.into())
}

fn region_error(error: StoreError, context: &kv::Context) -> errorpb::Error {
    let region_id = context.region_id;
    let mut sent = errorpb::Error { message: error.name().into(), ..Default::default() };
    match error {
        StoreError::NotLeader => {
            sent.not_leader = Some(errorpb::NotLeader { region_id, leader: None });
        }
        StoreError::RegionNotFound => {
            sent.region_not_found = Some(errorpb::RegionNotFound { region_id });
        }
        StoreError::StaleCommand => sent.stale_command = Some(errorpb::StaleCommand {}),
        StoreError::ServerIsBusy => {
            sent.server_is_busy.get_or_insert_default().reason = "scheduler is busy".into();
        }
        StoreError::ReadIndexNotReady => {
            sent.read_index_not_ready.get_or_insert_default().region_id = region_id;
        }
        StoreError::RecoveryInProgress => {
            sent.recovery_in_progress = Some(errorpb::RecoveryInProgress { region_id });
        }
        StoreError::FlashbackInProgress => {
            sent.flashback_in_progress.get_or_insert_default().region_id = region_id;
        }
        StoreError::ProposalInMergingMode => {
            sent.proposal_in_merging_mode = Some(errorpb::ProposalInMergingMode { region_id });
        }
        StoreError::DiskFull => {
            let stores = context.peer.iter().map(|peer| peer.store_id);
            sent.disk_full.get_or_insert_default().store_id.extend(stores);
        }
        StoreError::Closing
        | StoreError::Abort
        | StoreError::KeyAbort
        | StoreError::Undetermined => {}
    }
    sent
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forged<T: Message + Default>(method: &str, error: StoreError) -> T {
        let context = Some(kv::Context { region_id: 7, ..Default::default() });
        let keys = vec![b"a".to_vec(), b"b".to_vec()];
        let request = kv::BatchGetRequest { context, keys, ..Default::default() }.encode_to_vec();
        T::decode(response(method, &request, error).expect(method)).expect("its own type")
    }

    #[test]
    fn a_general_failure_has_the_shape_of_its_method() {
        let error = Some(KeyError { abort: FAILURE.into(), ..KeyError::default() });
        let pair = KvPair { error: error.clone(), ..KvPair::default() };
        let check: kv::CheckSecondaryLocksResponse =
            forged("KvCheckSecondaryLocks", StoreError::Abort);
        assert_eq!((check.error, check.locks), (error.clone(), vec![]));
        let prewrite: kv::PrewriteResponse = forged("KvPrewrite", StoreError::Abort);
        assert_eq!(prewrite.errors, Vec::from_iter(error.clone()));
        let scan: kv::ScanResponse = forged("KvScan", StoreError::Abort);
        assert_eq!((scan.error, scan.pairs), (error, vec![pair.clone()]));
        let batch: kv::BatchGetResponse = forged("KvBatchGet", StoreError::KeyAbort);
        assert_eq!((batch.error, batch.pairs), (None, vec![pair.clone(); 2]));
        assert_eq!(forged::<kv::RawScanResponse>("RawScan", StoreError::Abort).kvs, [pair]);
        assert_eq!(forged::<kv::RawGetResponse>("RawGet", StoreError::Abort).error, FAILURE);
    }

    #[test]
    fn a_region_error_names_the_region_of_its_request() {
        let commit: kv::CommitResponse = forged("KvCommit", StoreError::NotLeader);
        let not_leader = commit.region_error.and_then(|error| error.not_leader);
        assert_eq!(not_leader, Some(errorpb::NotLeader { region_id: 7, leader: None }));
    }

    #[test]
    fn nothing_is_forged_in_a_shape_that_the_method_lacks() {
        assert_eq!(response("KvGet", &[], StoreError::KeyAbort), None);
        assert_eq!(response("KvCommit", &[], StoreError::Undetermined), None);
        assert_eq!(response("BroadcastTxnStatus", &[], StoreError::NotLeader), None);
    }
}
