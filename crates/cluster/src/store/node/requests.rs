//! The calls of clients as data: one request, one response, and the pairing of both.
//!
//! In: requests as the wire delivered them. Out: the same requests under one type, so that a queue
//! can hold them; likewise responses. It deliberately does not know how a request is served.

use super::{
    command::{Action, CompareAndSwap, DeleteRange, Mutation, Write},
    region_errors::Refusal,
    transactions::keys,
};
use bytes::Bytes;
use prost::{DecodeError, Message as _};
use proto::{errorpb, kvrpcpb};
use std::borrow::Cow;

/// TiKV's default for `storage.max-key-size`.
const KEY_BYTES_MAX: usize = 8 << 10;

macro_rules! calls {
    ($($name:ident $call:literal: $request:ident -> $response:ident;)*) => {
        /// A client's request.
        #[derive(Debug, Clone, PartialEq)]
        pub enum StoreRequest {
            $(#[doc = concat!("`", stringify!($request), "`.")] $name(kvrpcpb::$request),)*
        }

        /// The answer to a [`StoreRequest`] of the same name.
        #[derive(Debug, Clone, PartialEq)]
        pub enum StoreResponse {
            $(#[doc = concat!("`", stringify!($response), "`.")] $name(kvrpcpb::$response),)*
        }

        /// The call of a request.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum RequestKind {
            $(#[doc = concat!("`", stringify!($request), "`.")] $name,)*
        }

        impl StoreRequest {
            /// The region in which the client believes its keys to be.
            pub fn context(&self) -> Option<&kvrpcpb::Context> {
                match self {
                    $(Self::$name(request) => request.context.as_ref(),)*
                }
            }

            /// The call of this request.
            pub fn kind(&self) -> RequestKind {
                match self {
                    $(Self::$name(_) => RequestKind::$name,)*
                }
            }

            /// The request as the wire has it.
            pub fn encode(&self) -> Vec<u8> {
                match self {
                    $(Self::$name(request) => request.encode_to_vec(),)*
                }
            }
        }

        impl StoreResponse {
            /// The reason that the request was not served; `None` if it was.
            pub fn region_error(&self) -> Option<&errorpb::Error> {
                match self {
                    $(Self::$name(response) => response.region_error.as_ref(),)*
                }
            }

            /// The response as the wire has it.
            pub fn encode(&self) -> Vec<u8> {
                match self {
                    $(Self::$name(response) => response.encode_to_vec(),)*
                }
            }
        }

        impl RequestKind {
            /// The call of this path, as in `/tikvpb.Tikv/RawGet`; `None` if there is no such call,
            /// or if it is a stream.
            pub fn of_path(path: &str) -> Option<Self> {
                match path.strip_prefix("/tikvpb.Tikv/")? {
                    $($call => Some(Self::$name),)*
                    _ => None,
                }
            }

            /// The path of the call.
            pub fn path(self) -> &'static str {
                match self {
                    $(Self::$name => concat!("/tikvpb.Tikv/", $call),)*
                }
            }

            /// Decodes a request of this call.
            pub fn request(self, message: Bytes) -> Result<StoreRequest, DecodeError> {
                match self {
                    $(Self::$name => kvrpcpb::$request::decode(message).map(StoreRequest::$name),)*
                }
            }

            /// Decodes a response to this call.
            pub fn response(self, message: Bytes) -> Result<StoreResponse, DecodeError> {
                match self {
                    $(Self::$name => {
                        kvrpcpb::$response::decode(message).map(StoreResponse::$name)
                    })*
                }
            }

            /// The answer that says no more than that the request was carried out.
            pub fn accept(self) -> StoreResponse {
                match self {
                    $(Self::$name => StoreResponse::$name(kvrpcpb::$response::default()),)*
                }
            }

            /// The answer that holds only the reason for not serving the request.
            pub fn refuse(self, error: Refusal) -> StoreResponse {
                match self {
                    $(Self::$name => StoreResponse::$name(kvrpcpb::$response {
                        region_error: Some(*error),
                        ..Default::default()
                    }),)*
                }
            }
        }

        $(impl From<kvrpcpb::$request> for StoreRequest {
            fn from(request: kvrpcpb::$request) -> Self {
                Self::$name(request)
            }
        })*
    };
}

calls! {
    Get "RawGet": RawGetRequest -> RawGetResponse;
    BatchGet "RawBatchGet": RawBatchGetRequest -> RawBatchGetResponse;
    Put "RawPut": RawPutRequest -> RawPutResponse;
    BatchPut "RawBatchPut": RawBatchPutRequest -> RawBatchPutResponse;
    Delete "RawDelete": RawDeleteRequest -> RawDeleteResponse;
    BatchDelete "RawBatchDelete": RawBatchDeleteRequest -> RawBatchDeleteResponse;
    Scan "RawScan": RawScanRequest -> RawScanResponse;
    BatchScan "RawBatchScan": RawBatchScanRequest -> RawBatchScanResponse;
    DeleteRange "RawDeleteRange": RawDeleteRangeRequest -> RawDeleteRangeResponse;
    KeyTtl "RawGetKeyTTL": RawGetKeyTtlRequest -> RawGetKeyTtlResponse;
    CompareAndSwap "RawCompareAndSwap": RawCasRequest -> RawCasResponse;
    KvGet "KvGet": GetRequest -> GetResponse;
    KvBatchGet "KvBatchGet": BatchGetRequest -> BatchGetResponse;
    KvScan "KvScan": ScanRequest -> ScanResponse;
    Prewrite "KvPrewrite": PrewriteRequest -> PrewriteResponse;
    Commit "KvCommit": CommitRequest -> CommitResponse;
    PessimisticLock "KvPessimisticLock": PessimisticLockRequest -> PessimisticLockResponse;
    PessimisticRollback "KVPessimisticRollback": PessimisticRollbackRequest -> PessimisticRollbackResponse;
    HeartBeat "KvTxnHeartBeat": TxnHeartBeatRequest -> TxnHeartBeatResponse;
    CheckTxnStatus "KvCheckTxnStatus": CheckTxnStatusRequest -> CheckTxnStatusResponse;
    CheckSecondaryLocks "KvCheckSecondaryLocks": CheckSecondaryLocksRequest -> CheckSecondaryLocksResponse;
    Cleanup "KvCleanup": CleanupRequest -> CleanupResponse;
    BatchRollback "KvBatchRollback": BatchRollbackRequest -> BatchRollbackResponse;
    ScanLock "KvScanLock": ScanLockRequest -> ScanLockResponse;
    ResolveLock "KvResolveLock": ResolveLockRequest -> ResolveLockResponse;
    DestroyRange "UnsafeDestroyRange": UnsafeDestroyRangeRequest -> UnsafeDestroyRangeResponse;
}

impl StoreRequest {
    /// The action of a write for the log; `None` if this is a read. Expiries count from `unix_s`,
    /// the leader's clock.
    pub fn action(&self, unix_s: u64) -> Option<Action> {
        let expiry = |ttl_s: u64| if ttl_s == 0 { 0 } else { unix_s.saturating_add(ttl_s) };
        let delete = |key: &Vec<u8>| Mutation { key: key.clone(), ..Mutation::default() };
        match self {
            Self::Put(request) => Some(Action::Write(Write {
                mutations: vec![Mutation {
                    key: request.key.clone(),
                    value: Some(request.value.clone()),
                    expires_unix_s: expiry(request.ttl),
                    ..Mutation::default()
                }],
            })),
            Self::BatchPut(request) => {
                // `ttls` has one for each pair, or one for all; without any, the older field holds.
                let ttl_s = |position: usize| match request.ttls.as_slice() {
                    [] => request.ttl,
                    [all] => *all,
                    each => each.get(position).copied().unwrap_or(request.ttl),
                };
                let mutations = request.pairs.iter().enumerate().map(|(position, pair)| Mutation {
                    key: pair.key.clone(),
                    value: Some(pair.value.clone()),
                    expires_unix_s: expiry(ttl_s(position)),
                    ..Mutation::default()
                });
                Some(Action::Write(Write { mutations: mutations.collect() }))
            }
            Self::Delete(request) => {
                Some(Action::Write(Write { mutations: vec![delete(&request.key)] }))
            }
            Self::BatchDelete(request) => {
                Some(Action::Write(Write { mutations: request.keys.iter().map(delete).collect() }))
            }
            Self::DeleteRange(request) => Some(Action::DeleteRange(DeleteRange {
                start: request.start_key.clone(),
                end: request.end_key.clone(),
            })),
            Self::CompareAndSwap(request) => Some(Action::CompareAndSwap(CompareAndSwap {
                key: request.key.clone(),
                expected: (!request.previous_not_exist).then(|| request.previous_value.clone()),
                value: request.value.clone(),
                expires_unix_s: expiry(request.ttl),
                compared: false,
            })),
            _ => None,
        }
    }

    /// Returns true if this is a transactional request that may write: only its evaluation says
    /// what.
    pub(crate) fn is_command(&self) -> bool {
        matches!(
            self,
            Self::Prewrite(_)
                | Self::Commit(_)
                | Self::PessimisticLock(_)
                | Self::PessimisticRollback(_)
                | Self::HeartBeat(_)
                | Self::CheckTxnStatus(_)
                | Self::CheckSecondaryLocks(_)
                | Self::Cleanup(_)
                | Self::BatchRollback(_)
                | Self::ResolveLock(_)
        )
    }

    /// The timestamp of a transactional read; `None` for other requests.
    pub(crate) fn read_ts(&self) -> Option<u64> {
        match self {
            Self::KvGet(request) => Some(request.version),
            Self::KvBatchGet(request) => Some(request.version),
            Self::KvScan(request) => Some(request.version),
            Self::ScanLock(request) => Some(request.max_version),
            _ => None,
        }
    }

    /// Returns true if this is a single operation, on raw keys.
    pub(crate) fn is_raw(&self) -> bool {
        !self.is_command() && self.read_ts().is_none() && !matches!(self, Self::DestroyRange(_))
    }

    /// Returns true if this request changes nothing.
    pub(crate) fn is_read(&self) -> bool {
        self.action(0).is_none() && !self.is_command()
    }

    /// Returns true if a follower may answer too, once it has asked the leader.
    pub(crate) fn is_replica_read(&self) -> bool {
        self.is_read() && self.context().is_some_and(|context| context.replica_read)
    }

    /// The timestamp of a read that any replica may answer by itself; `None` for other requests.
    pub(crate) fn stale_read_ts(&self) -> Option<u64> {
        self.read_ts().filter(|_| self.context().is_some_and(|context| context.stale_read))
    }

    /// Returns true if this request only deletes, which is allowed even when the disk is full.
    pub(crate) fn frees_room(&self) -> bool {
        match self {
            Self::Delete(_) | Self::BatchDelete(_) | Self::DeleteRange(_) => true,
            // Requests that are under way may come to their end.
            other => {
                other.is_command() && !matches!(other, Self::Prewrite(_) | Self::PessimisticLock(_))
            }
        }
    }

    /// The answer to a write with a key that is too long; `None` if no key is. Keys may be empty,
    /// and so may values.
    pub(crate) fn refuse_long_keys(&self) -> Option<StoreResponse> {
        let mut keys = self.raw_keys();
        if let Self::DeleteRange(request) = self {
            keys.push(&request.end_key);
        }
        let size = keys.iter().map(|key| key.len()).find(|size| *size > KEY_BYTES_MAX)?;
        let error = format!("max key size exceeded, size: {size}, limit: {KEY_BYTES_MAX}");
        Some(match self {
            Self::Put(_) => {
                StoreResponse::Put(kvrpcpb::RawPutResponse { error, ..Default::default() })
            }
            Self::BatchPut(_) => StoreResponse::BatchPut(kvrpcpb::RawBatchPutResponse {
                error,
                ..Default::default()
            }),
            Self::Delete(_) => {
                StoreResponse::Delete(kvrpcpb::RawDeleteResponse { error, ..Default::default() })
            }
            Self::BatchDelete(_) => StoreResponse::BatchDelete(kvrpcpb::RawBatchDeleteResponse {
                error,
                ..Default::default()
            }),
            Self::DeleteRange(_) => StoreResponse::DeleteRange(kvrpcpb::RawDeleteRangeResponse {
                error,
                ..Default::default()
            }),
            Self::CompareAndSwap(_) => StoreResponse::CompareAndSwap(kvrpcpb::RawCasResponse {
                error,
                ..Default::default()
            }),
            // A key that is too long does not exist, so nothing is found.
            _ => return None,
        })
    }

    /// TiKV's answer to a request about a time to live if TTL is not enabled; `None` for other
    /// requests.
    pub(crate) fn refuse_ttl(&self) -> Option<StoreResponse> {
        let put = "ttl is not enabled, but get put request with ttl".to_owned();
        match self {
            Self::Put(request) if request.ttl != 0 => {
                Some(StoreResponse::Put(kvrpcpb::RawPutResponse {
                    error: put,
                    ..Default::default()
                }))
            }
            Self::BatchPut(request)
                if request.ttl != 0 || request.ttls.iter().any(|ttl| *ttl != 0) =>
            {
                let refused = kvrpcpb::RawBatchPutResponse { error: put, ..Default::default() };
                Some(StoreResponse::BatchPut(refused))
            }
            Self::CompareAndSwap(request) if request.ttl != 0 => {
                let refused = kvrpcpb::RawCasResponse { error: put, ..Default::default() };
                Some(StoreResponse::CompareAndSwap(refused))
            }
            Self::KeyTtl(_) => {
                let error = "get ttl on non-ttl store".to_owned();
                let refused = kvrpcpb::RawGetKeyTtlResponse { error, ..Default::default() };
                Some(StoreResponse::KeyTtl(refused))
            }
            _ => None,
        }
    }

    /// The keys that must lie in the region, as the region's bounds have them.
    pub fn keys(&self) -> Vec<Cow<'_, [u8]>> {
        let encoded = |key: &Vec<u8>| Cow::Owned(keys::encoded(key));
        let all = |keys: &[Vec<u8>]| keys.iter().map(encoded).collect();
        let locked = |mutations: &[kvrpcpb::Mutation]| {
            mutations.iter().map(|mutation| encoded(&mutation.key)).collect()
        };
        match self {
            Self::KvGet(request) => vec![encoded(&request.key)],
            Self::KvBatchGet(request) => all(&request.keys),
            Self::KvScan(request) if !request.reverse && !request.start_key.is_empty() => {
                vec![encoded(&request.start_key)]
            }
            // A scan of the region's locks keeps to the region, whatever it asks for.
            Self::KvScan(_) | Self::ScanLock(_) | Self::DestroyRange(_) => Vec::new(),
            Self::Prewrite(request) => locked(&request.mutations),
            Self::PessimisticLock(request) => locked(&request.mutations),
            Self::Commit(request) => all(&request.keys),
            Self::PessimisticRollback(request) => all(&request.keys),
            Self::HeartBeat(request) => vec![encoded(&request.primary_lock)],
            Self::CheckTxnStatus(request) => vec![encoded(&request.primary_key)],
            Self::CheckSecondaryLocks(request) => all(&request.keys),
            Self::Cleanup(request) => vec![encoded(&request.key)],
            Self::BatchRollback(request) => all(&request.keys),
            Self::ResolveLock(request) => all(&request.keys),
            raw => raw.raw_keys().into_iter().map(Cow::Borrowed).collect(),
        }
    }

    /// The keys of a request on raw keys: of a range, its beginning.
    pub(super) fn raw_keys(&self) -> Vec<&[u8]> {
        match self {
            Self::Get(request) => vec![&request.key],
            Self::BatchGet(request) => request.keys.iter().map(Vec::as_slice).collect(),
            Self::Put(request) => vec![&request.key],
            Self::BatchPut(request) => {
                request.pairs.iter().map(|pair| pair.key.as_slice()).collect()
            }
            Self::Delete(request) => vec![&request.key],
            Self::BatchDelete(request) => request.keys.iter().map(Vec::as_slice).collect(),
            // A scan's first key; if it goes downwards, that bound is exclusive and may be the
            // region's end.
            Self::Scan(request) if !request.reverse => vec![&request.start_key],
            Self::BatchScan(request) if !request.reverse => {
                request.ranges.iter().map(|range| range.start_key.as_slice()).collect()
            }
            Self::DeleteRange(request) => vec![&request.start_key],
            Self::KeyTtl(request) => vec![&request.key],
            Self::CompareAndSwap(request) => vec![&request.key],
            _ => Vec::new(),
        }
    }
}
