//! Decodes requests.

use super::{key_op, timestamps};
use crate::{
    trace::{Condition, Flag, KeyRequest, Method, Request, Ts},
    transactions::{Keys, label},
};
use prost::Message;
use proto::kvrpcpb::{
    self as kv, Assertion, Context, IsolationLevel, Mutation, Op, PessimisticLockWakeUpMode,
    RequestOrigin, prewrite_request::PessimisticAction,
};
use std::collections::BTreeSet;

/// A longer deadline never passes within an episode.
const SHORT_MS: u64 = 1_000;

/// Decodes the request of a gRPC method. Returns `None` if it is not a transactional one.
#[expect(clippy::too_many_lines, reason = "one arm for each method")]
pub(crate) fn request(method: &str, message: &[u8], keys: &Keys) -> Option<Request> {
    let plain = |key| KeyRequest { key, op: None, value: None, conditions: BTreeSet::new() };
    let named = |all: &[Vec<u8>]| all.iter().filter_map(|it| keys.name(it)).map(plain).collect();
    let in_range =
        |start: &[u8], end: &[u8]| keys.between(start, end).into_iter().map(plain).collect();
    let mutated = |all: &[Mutation]| all.iter().filter_map(|it| mutation(it, keys)).collect();
    Some(match method {
        "KvGet" => {
            let it = kv::GetRequest::decode(message).ok()?;
            new(Method::Get, named(&[it.key]), it.context, [(Ts::Read, it.version)])
                .with([(Flag::NeedsCommitTs, it.need_commit_ts)])
        }
        "KvBatchGet" => {
            let it = kv::BatchGetRequest::decode(message).ok()?;
            new(Method::BatchGet, named(&it.keys), it.context, [(Ts::Read, it.version)])
                .with([(Flag::NeedsCommitTs, it.need_commit_ts)])
        }
        "KvBufferBatchGet" => {
            let it = kv::BufferBatchGetRequest::decode(message).ok()?;
            new(Method::BufferBatchGet, named(&it.keys), it.context, [(Ts::Start, it.version)])
        }
        "KvScan" => {
            let it = kv::ScanRequest::decode(message).ok()?;
            let (low, high) = if it.reverse {
                (&it.end_key, &it.start_key)
            } else {
                (&it.start_key, &it.end_key)
            };
            new(Method::Scan, in_range(low, high), it.context, [(Ts::Read, it.version)]).with([
                (Flag::Reverse, it.reverse),
                (Flag::NoStart, low.is_empty()),
                (Flag::NoEnd, high.is_empty()),
            ])
        }
        "KvScanLock" => {
            let it = kv::ScanLockRequest::decode(message).ok()?;
            let keys = in_range(&it.start_key, &it.end_key);
            new(Method::ScanLock, keys, it.context, [(Ts::Read, it.max_version)])
        }
        "KvPessimisticLock" => {
            let it = kv::PessimisticLockRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_version), (Ts::ForUpdate, it.for_update_ts)];
            let flags = [
                (Flag::Fair, it.wake_up_mode() == PessimisticLockWakeUpMode::WakeUpModeForceLock),
                (Flag::Waits, it.wait_timeout >= 0),
                (Flag::ReturnsValues, it.return_values),
                (Flag::ChecksExistence, it.check_existence),
                (Flag::IfExists, it.lock_only_if_exists),
            ];
            let request = new(Method::PessimisticLock, mutated(&it.mutations), it.context, ts);
            Request { primary: keys.name(&it.primary_lock), ..request.with(flags) }
        }
        "KVPessimisticRollback" => {
            let it = kv::PessimisticRollbackRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_version), (Ts::ForUpdate, it.for_update_ts)];
            new(Method::PessimisticRollback, named(&it.keys), it.context, ts)
                .with([(Flag::WholeRegion, it.keys.is_empty())])
        }
        "KvPrewrite" => prewrite(kv::PrewriteRequest::decode(message).ok()?, keys),
        "KvFlush" => {
            let it = kv::FlushRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_ts)];
            let request = new(Method::Flush, mutated(&it.mutations), it.context, ts);
            Request { primary: keys.name(&it.primary_key), generation: it.generation, ..request }
        }
        "KvCommit" => {
            let it = kv::CommitRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_version), (Ts::Commit, it.commit_version)];
            let request = new(Method::Commit, named(&it.keys), it.context, ts);
            let request = request.with([(Flag::Async, it.use_async_commit)]);
            Request { primary: keys.name(&it.primary_key), ..request }
        }
        "KvBatchRollback" => {
            let it = kv::BatchRollbackRequest::decode(message).ok()?;
            new(Method::BatchRollback, named(&it.keys), it.context, [(Ts::Start, it.start_version)])
        }
        "KvTxnHeartBeat" => {
            let it = kv::TxnHeartBeatRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_version), (Ts::MinCommit, it.min_commit_ts)];
            new(Method::TxnHeartBeat, named(&[it.primary_lock]), it.context, ts)
        }
        "KvCheckTxnStatus" => {
            let it = kv::CheckTxnStatusRequest::decode(message).ok()?;
            // An ordinary current timestamp only shows whether the lock has expired.
            let current_ts = if it.current_ts == u64::MAX { u64::MAX } else { 0 };
            let ts = [
                (Ts::Start, it.lock_ts),
                (Ts::Caller, it.caller_start_ts),
                (Ts::Current, current_ts),
            ];
            new(Method::CheckTxnStatus, named(&[it.primary_key]), it.context, ts).with([
                (Flag::RollbackIfMissing, it.rollback_if_not_exist),
                (Flag::ForceSync, it.force_sync_commit),
                (Flag::OfPessimistic, it.resolving_pessimistic_lock),
            ])
        }
        "KvCheckSecondaryLocks" => {
            let it = kv::CheckSecondaryLocksRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_version)];
            new(Method::CheckSecondaryLocks, named(&it.keys), it.context, ts)
        }
        "KvResolveLock" => {
            let it = kv::ResolveLockRequest::decode(message).ok()?;
            let ts = [(Ts::Start, it.start_version), (Ts::Commit, it.commit_version)];
            let mut request = new(Method::ResolveLock, named(&it.keys), it.context, ts)
                .with([(Flag::WholeRegion, it.keys.is_empty())]);
            request.transactions = it.txn_infos.iter().map(|it| (it.txn, it.status)).collect();
            request.transactions.sort_unstable();
            request
        }
        "BroadcastTxnStatus" => {
            let it = kv::BroadcastTxnStatusRequest::decode(message).ok()?.txn_status.pop()?;
            let ts = [
                (Ts::Start, it.start_ts),
                (Ts::MinCommit, it.min_commit_ts),
                (Ts::Commit, it.commit_ts),
            ];
            new(Method::BroadcastTxnStatus, Vec::new(), None, ts)
        }
        _ => return None,
    })
}

fn prewrite(it: kv::PrewriteRequest, keys: &Keys) -> Request {
    let mut actions = it.pessimistic_actions().filter(|_| it.for_update_ts != 0);
    let with_action = |of_key: &Mutation| {
        let (mut key, action) = (mutation(of_key, keys)?, actions.next());
        key.conditions.extend(match action {
            Some(PessimisticAction::SkipPessimisticCheck) => Some(Condition::Unlocked),
            Some(PessimisticAction::DoConstraintCheck) => Some(Condition::Constraint),
            Some(PessimisticAction::DoPessimisticCheck) | None => None,
        });
        Some(key)
    };
    let mutations = it.mutations.iter().filter_map(with_action).collect();
    drop(actions);
    let min_commit_ts = if it.use_async_commit || it.try_one_pc { it.min_commit_ts } else { 0 };
    let ts = [
        (Ts::Start, it.start_version),
        (Ts::ForUpdate, it.for_update_ts),
        (Ts::MinCommit, min_commit_ts),
    ];
    let request = new(Method::Prewrite, mutations, it.context, ts)
        .with([(Flag::Async, it.use_async_commit), (Flag::OnePc, it.try_one_pc)]);
    Request { primary: keys.name(&it.primary_lock), ..request }
}

fn mutation(mutation: &Mutation, keys: &Keys) -> Option<KeyRequest> {
    let condition = match mutation.assertion() {
        Assertion::None => None,
        Assertion::Exist => Some(Condition::Exists),
        Assertion::NotExist => Some(Condition::Absent),
    };
    Some(KeyRequest {
        key: keys.name(&mutation.key)?,
        op: Some(mutation.op()).filter(|op| *op != Op::PessimisticLock).map(key_op),
        value: Some(&mutation.value).filter(|it| !it.is_empty()).map(|it| label(it)),
        conditions: BTreeSet::from_iter(condition),
    })
}

fn new<const N: usize>(
    method: Method,
    keys: Vec<KeyRequest>,
    context: Option<Context>,
    ts: [(Ts, u64); N],
) -> Request {
    let (context, ts) = (context.unwrap_or_default(), timestamps(ts));
    Request { ts, ..Request::new(method, keys) }.with([
        (Flag::Retry, context.is_retry_request),
        (Flag::Follower, context.replica_read),
        (Flag::CheckTs, context.isolation_level() == IsolationLevel::RcCheckTs),
        (Flag::PassesLocks, !context.resolved_locks.is_empty()),
        (Flag::ReadsThroughLocks, !context.committed_locks.is_empty()),
        (Flag::Deadline, (1..SHORT_MS).contains(&context.max_execution_duration_ms)),
        (Flag::Tidb, context.request_origin() == RequestOrigin::TiDb),
    ])
}

impl Request {
    pub(super) fn with<const N: usize>(mut self, flags: [(Flag, bool); N]) -> Self {
        self.flags.extend(flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| flag));
        self
    }
}
