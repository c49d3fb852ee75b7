//! A PD and stores without data, whose responses are random but lead clients down each path.

use crate::testbeds::gate::Call;
use prost::Message;
use proto::{
    errorpb,
    kvrpcpb::{self as kv, KeyError, LockInfo, Op},
    metapb, pdpb,
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

/// The responses that have errors of keys, or one, have them in this field.
#[derive(Clone, PartialEq, Message)]
struct Refusal {
    #[prost(message, optional, tag = "1")]
    region_error: Option<errorpb::Error>,
    #[prost(message, optional, tag = "2")]
    error: Option<KeyError>,
}

pub(super) struct Servers {
    random: ChaCha8Rng,
    physical_ms: i64,
}

/// The name of a method's request, without `Request`.
pub(super) fn request_of(method: &str) -> &str {
    let name = method.strip_prefix("Kv").or(method.strip_prefix("KV")).unwrap_or(method);
    if name == "RawCompareAndSwap" { "RawCAS" } else { name }
}

impl Servers {
    pub fn new() -> Self {
        Self { random: ChaCha8Rng::seed_from_u64(1), physical_ms: 1_000_000 }
    }

    pub fn respond(&mut self, call: &Call) -> Vec<u8> {
        match call.path.rsplit_once('/') {
            Some(("/pdpb.PD", method)) => self.as_pd(method),
            Some((_, method)) => self.as_store(request_of(method)),
            None => Vec::new(),
        }
    }

    fn as_pd(&mut self, method: &str) -> Vec<u8> {
        let header = Some(pdpb::ResponseHeader::default());
        match method {
            "GetMembers" => {
                let leader =
                    Some(pdpb::Member { client_urls: vec!["pd".into()], ..Default::default() });
                pdpb::GetMembersResponse { header, leader, ..Default::default() }.encode_to_vec()
            }
            "Tso" => {
                self.physical_ms += 10;
                let timestamp =
                    Some(pdpb::Timestamp { physical: self.physical_ms, ..Default::default() });
                pdpb::TsoResponse { header, count: 1, timestamp }.encode_to_vec()
            }
            "GetStore" => {
                let store = metapb::Store {
                    address: "store".into(),
                    version: "8.5.7".into(),
                    ..Default::default()
                };
                pdpb::GetStoreResponse { header, store: Some(store), ..Default::default() }
                    .encode_to_vec()
            }
            "GetRegion" => {
                let id = self.random.random_range(1..9);
                let peers: Vec<_> = (1..=3)
                    .map(|id| metapb::Peer { id, store_id: id, ..Default::default() })
                    .collect();
                let region_epoch = Some(metapb::RegionEpoch { conf_ver: 1, version: id });
                let leader = Some(peers[id as usize % 3]);
                let region = Some(metapb::Region { id, region_epoch, peers, ..Default::default() });
                pdpb::GetRegionResponse { header, region, leader, ..Default::default() }
                    .encode_to_vec()
            }
            _ => Vec::new(),
        }
    }

    fn as_store(&mut self, request: &str) -> Vec<u8> {
        let refusal = |error| Refusal { region_error: None, error: Some(error) }.encode_to_vec();
        let (percent, lock) = (self.random.random_range(0..100), self.lock());
        let commit_ts = lock.lock_version + 1;
        match (request, percent) {
            (_, 0..3) => {
                let region_not_found = Some(errorpb::RegionNotFound::default());
                let region_error = Some(errorpb::Error { region_not_found, ..Default::default() });
                Refusal { region_error, error: None }.encode_to_vec()
            }
            ("Get" | "PessimisticLock" | "Prewrite" | "Flush", 3..25) => {
                refusal(KeyError { locked: Some(lock), ..Default::default() })
            }
            ("PessimisticLock" | "Prewrite", 25..30) => refusal(KeyError {
                conflict: Some(kv::WriteConflict::default()),
                ..Default::default()
            }),
            ("Get", 25..70) => {
                kv::GetResponse { value: b"v".into(), ..Default::default() }.encode_to_vec()
            }
            ("RawGet", 3..70) => {
                kv::RawGetResponse { value: b"v".into(), ..Default::default() }.encode_to_vec()
            }
            ("Get", _) => kv::GetResponse { not_found: true, ..Default::default() }.encode_to_vec(),
            ("Prewrite", 30..80) => {
                let response = kv::PrewriteResponse {
                    min_commit_ts: commit_ts,
                    one_pc_commit_ts: commit_ts,
                    ..Default::default()
                };
                response.encode_to_vec()
            }
            ("ScanLock", 3..60) => {
                kv::ScanLockResponse { locks: vec![lock], ..Default::default() }.encode_to_vec()
            }
            ("CheckTxnStatus", 3..20) => refusal(KeyError {
                txn_not_found: Some(kv::TxnNotFound::default()),
                ..Default::default()
            }),
            ("CheckTxnStatus", 20..60) => {
                let mut response = kv::CheckTxnStatusResponse {
                    lock_ttl: 1,
                    lock_info: Some(lock),
                    ..Default::default()
                };
                response.set_action(kv::Action::MinCommitTsPushed);
                response.encode_to_vec()
            }
            ("CheckTxnStatus", 60..80) => {
                kv::CheckTxnStatusResponse { commit_version: commit_ts, ..Default::default() }
                    .encode_to_vec()
            }
            ("CheckSecondaryLocks", 3..60) => {
                kv::CheckSecondaryLocksResponse { locks: vec![lock], ..Default::default() }
                    .encode_to_vec()
            }
            _ => Vec::new(),
        }
    }

    /// An expired lock of an unknown transaction.
    fn lock(&mut self) -> LockInfo {
        let key = |random: &mut ChaCha8Rng| vec![b'k', random.random()];
        let is_pessimistic = self.random.random_bool(0.3);
        LockInfo {
            key: key(&mut self.random),
            primary_lock: key(&mut self.random),
            secondaries: vec![key(&mut self.random)],
            lock_version: self.random.random_range(1..1 << 30),
            lock_ttl: 1,
            lock_type: if is_pessimistic { Op::PessimisticLock } else { Op::Put }.into(),
            use_async_commit: !is_pessimistic && self.random.random(),
            ..Default::default()
        }
    }
}
