//! Reduces transactional messages to what [`transactions::requests`] keeps of them, and logs that.
//!
//! Scans and range deletes name no key, and are left out.

use super::calls::{Call, Session};
use crate::RegionErrorKind;
use crate::logs::requests::InFlight;
use futures::future::BoxFuture;
use histories::{Key, jsonl::Text};
use proto::{
    errorpb,
    keys::KeyMode,
    kvrpcpb::{self as kv, ApiVersion, KeyError, Mutation, Op},
};
use std::any::Any;
use tokio::time::Instant;
use tonic::Status;
use transactions::requests::{Action, Caller, Request, Response};

/// Returns a request without times or response, once for each transaction that it is about.
pub(super) fn of_request(
    request: &mut impl Call,
    caller: Option<Caller>,
    api: ApiVersion,
) -> Vec<Request> {
    let context = request.context();
    let store = context.peer.map_or(0, |peer| peer.store_id);
    let region = context.region_id;
    let summary = |action, start_ts, keys: Vec<&Key>| Request {
        action,
        start_ts,
        keys: keys.into_iter().map(|key| unprefixed(key, api)).collect(),
        store,
        region,
        sent_ns: 0,
        ended_ns: 0,
        caller,
        response: Response::Missing,
    };
    let request: &dyn Any = &*request;
    if let Some(resolve) = request.downcast_ref::<kv::ResolveLockRequest>()
        && !resolve.txn_infos.is_empty()
    {
        let infos = resolve.txn_infos.iter();
        return infos.map(|info| summary(resolution(info.status), info.txn, Vec::new())).collect();
    }
    let Some((action, start_ts, keys)) = subject(request) else { return Vec::new() };
    let may_be_of_region = matches!(
        action,
        Action::PessimisticRollback | Action::ResolveCommit(_) | Action::ResolveRollback
    );
    if keys.is_empty() && !may_be_of_region {
        return Vec::new();
    }
    vec![summary(action, start_ts, keys)]
}

/// The action, the transaction and the keys of a request.
fn subject(request: &dyn Any) -> Option<(Action, u64, Vec<&Key>)> {
    Some(if let Some(get) = request.downcast_ref::<kv::GetRequest>() {
        (Action::Read, get.version, vec![&get.key])
    } else if let Some(get) = request.downcast_ref::<kv::BatchGetRequest>() {
        (Action::Read, get.version, get.keys.iter().collect())
    } else if let Some(lock) = request.downcast_ref::<kv::PessimisticLockRequest>() {
        let action = if lock.lock_only_if_exists { Action::LockIfExists } else { Action::Lock };
        locking(action, lock.start_version, &lock.mutations)
    } else if let Some(prewrite) = request.downcast_ref::<kv::PrewriteRequest>() {
        let action = if prewrite.try_one_pc { Action::OnePhase } else { Action::Prewrite };
        locking(action, prewrite.start_version, &prewrite.mutations)
    } else if let Some(flush) = request.downcast_ref::<kv::FlushRequest>() {
        locking(Action::Prewrite, flush.start_ts, &flush.mutations)
    } else if let Some(commit) = request.downcast_ref::<kv::CommitRequest>() {
        (Action::Commit(commit.commit_version), commit.start_version, commit.keys.iter().collect())
    } else if let Some(rollback) = request.downcast_ref::<kv::BatchRollbackRequest>() {
        (Action::Rollback, rollback.start_version, rollback.keys.iter().collect())
    } else if let Some(unlock) = request.downcast_ref::<kv::PessimisticRollbackRequest>() {
        (Action::PessimisticRollback, unlock.start_version, unlock.keys.iter().collect())
    } else if let Some(heartbeat) = request.downcast_ref::<kv::TxnHeartBeatRequest>() {
        (Action::Heartbeat, heartbeat.start_version, vec![&heartbeat.primary_lock])
    } else if let Some(check) = request.downcast_ref::<kv::CheckTxnStatusRequest>() {
        (Action::CheckStatus, check.lock_ts, vec![&check.primary_key])
    } else if let Some(check) = request.downcast_ref::<kv::CheckSecondaryLocksRequest>() {
        (Action::CheckSecondaries, check.start_version, check.keys.iter().collect())
    } else {
        let resolve = request.downcast_ref::<kv::ResolveLockRequest>()?;
        (resolution(resolve.commit_version), resolve.start_version, resolve.keys.iter().collect())
    })
}

fn locking(action: Action, start_ts: u64, mutations: &[Mutation]) -> (Action, u64, Vec<&Key>) {
    let is_shared = mutations
        .iter()
        .any(|mutation| matches!(mutation.op(), Op::SharedLock | Op::SharedPessimisticLock));
    // A check of absence takes no lock.
    let locked = mutations.iter().filter(|mutation| mutation.op() != Op::CheckNotExists);
    let keys = locked.map(|mutation| &mutation.key).collect();
    (
        if is_shared && action != Action::OnePhase { Action::SharedLock } else { action },
        start_ts,
        keys,
    )
}

fn resolution(commit_ts: u64) -> Action {
    if commit_ts == 0 { Action::ResolveRollback } else { Action::ResolveCommit(commit_ts) }
}

fn unprefixed(key: &[u8], api: ApiVersion) -> Text {
    let own = match api {
        ApiVersion::V2 => key.strip_prefix(&KeyMode::Transactional.prefix()).unwrap_or(key),
        ApiVersion::V1 | ApiVersion::V1ttl => key,
    };
    Text(own.to_vec())
}

/// Returns the result of a request that [`of_request`] has kept.
pub(super) fn of_answer(answer: &dyn Any, api: ApiVersion) -> Response {
    let Some((region_error, key_error, success)) = parts(answer) else { return Response::Missing };
    match (region_error, key_error) {
        (Some(error), _) => Response::RegionError(format!("{:?}", RegionErrorKind::of(error))),
        (None, Some(error)) => rejection(error, api),
        (None, None) => success,
    }
}

/// The region error of a response, its first key error, and its result if it has neither.
fn parts(answer: &dyn Any) -> Option<(Option<&errorpb::Error>, Option<&KeyError>, Response)> {
    Some(if let Some(get) = answer.downcast_ref::<kv::GetResponse>() {
        (get.region_error.as_ref(), get.error.as_ref(), Response::Ok)
    } else if let Some(get) = answer.downcast_ref::<kv::BatchGetResponse>() {
        let of_pair = get.pairs.iter().find_map(|pair| pair.error.as_ref());
        (get.region_error.as_ref(), get.error.as_ref().or(of_pair), Response::Ok)
    } else if let Some(lock) = answer.downcast_ref::<kv::PessimisticLockResponse>() {
        let failed = kv::PessimisticLockKeyResultType::LockResultFailed;
        let has_failed = lock.results.iter().any(|result| result.r#type() == failed);
        let result = if has_failed { Response::Rejected("failed".into()) } else { Response::Ok };
        (lock.region_error.as_ref(), lock.errors.first(), result)
    } else if let Some(prewrite) = answer.downcast_ref::<kv::PrewriteResponse>() {
        let result = match prewrite.one_pc_commit_ts {
            0 => Response::Ok,
            commit_ts => Response::Committed(commit_ts),
        };
        (prewrite.region_error.as_ref(), prewrite.errors.first(), result)
    } else if let Some(flush) = answer.downcast_ref::<kv::FlushResponse>() {
        (flush.region_error.as_ref(), flush.errors.first(), Response::Ok)
    } else if let Some(commit) = answer.downcast_ref::<kv::CommitResponse>() {
        (commit.region_error.as_ref(), commit.error.as_ref(), Response::Ok)
    } else if let Some(rollback) = answer.downcast_ref::<kv::BatchRollbackResponse>() {
        (rollback.region_error.as_ref(), rollback.error.as_ref(), Response::Ok)
    } else if let Some(unlock) = answer.downcast_ref::<kv::PessimisticRollbackResponse>() {
        (unlock.region_error.as_ref(), unlock.errors.first(), Response::Ok)
    } else if let Some(heartbeat) = answer.downcast_ref::<kv::TxnHeartBeatResponse>() {
        (heartbeat.region_error.as_ref(), heartbeat.error.as_ref(), Response::Ok)
    } else if let Some(check) = answer.downcast_ref::<kv::CheckTxnStatusResponse>() {
        (check.region_error.as_ref(), check.error.as_ref(), status(check))
    } else if let Some(check) = answer.downcast_ref::<kv::CheckSecondaryLocksResponse>() {
        let result = match check.commit_ts {
            0 if check.locks.is_empty() => Response::Ended("rolled back".into()),
            0 => Response::Running,
            commit_ts => Response::Committed(commit_ts),
        };
        (check.region_error.as_ref(), check.error.as_ref(), result)
    } else {
        let resolve = answer.downcast_ref::<kv::ResolveLockResponse>()?;
        (resolve.region_error.as_ref(), resolve.error.as_ref(), Response::Ok)
    })
}

fn status(check: &kv::CheckTxnStatusResponse) -> Response {
    let reason = match check.action() {
        _ if check.commit_version != 0 => return Response::Committed(check.commit_version),
        _ if check.lock_ttl != 0 => return Response::Running,
        kv::Action::TtlExpireRollback => "expired, rolled back",
        kv::Action::TtlExpirePessimisticRollback => "expired, unlocked",
        kv::Action::LockNotExistRollback => "no lock, rolled back",
        kv::Action::LockNotExistDoNothing => "no lock",
        kv::Action::NoAction | kv::Action::MinCommitTsPushed => "rolled back",
    };
    Response::Ended(reason.into())
}

fn rejection(error: &KeyError, api: ApiVersion) -> Response {
    if let Some(lock) = &error.locked {
        let holder = lock.shared_lock_infos.first().unwrap_or(lock).lock_version;
        return Response::Locked { key: unprefixed(&lock.key, api), holder };
    }
    // TiKV has no field for `TxnLockNotFound` or `PessimisticLockNotFound`.
    if error.retryable.contains("LockNotFound") || error.abort.contains("LockNotFound") {
        return Response::LockNotFound;
    }
    let self_rolled_back = kv::write_conflict::Reason::SelfRolledBack;
    let reasons = [
        (
            error.conflict.as_ref().is_some_and(|it| it.reason() == self_rolled_back),
            "was rolled back",
        ),
        (error.conflict.is_some(), "write conflict"),
        (error.already_exist.is_some(), "already exists"),
        (error.deadlock.is_some(), "deadlock"),
        (error.commit_ts_expired.is_some(), "commit-ts expired"),
        (error.txn_not_found.is_some(), "transaction not found"),
        (error.assertion_failed.is_some(), "assertion failed"),
        (error.primary_mismatch.is_some(), "not the primary"),
        (error.abort.contains("Committed"), "already committed"),
    ];
    let reason = reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason));
    Response::Rejected(reason.unwrap_or("aborted").into())
}

impl Session {
    /// Returns `send(request)`, which is also recorded if the client has a log.
    pub(super) fn recorded<C, F>(
        &self,
        mut request: C,
        send: impl FnOnce(C) -> F,
    ) -> BoxFuture<'static, Result<C::Answer, Status>>
    where
        C: Call,
        F: Future<Output = Result<C::Answer, Status>> + Send + 'static,
    {
        let Some(log) = self.client.client.request_log.get().cloned() else {
            return Box::pin(send(request));
        };
        let api = self.client.options.api_version;
        let requests = of_request(&mut request, self.caller, api);
        let sending = send(request);
        Box::pin(async move {
            // A late request is sent only when it is first polled.
            let mut in_flight = InFlight { log, requests, sent: Instant::now() };
            let answer = sending.await?;
            for request in &mut in_flight.requests {
                request.response = of_answer(&answer, api);
            }
            Ok(answer)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prewrite_keeps_the_keys_that_it_locks_without_their_prefix() {
        let mutation = |op: Op, key: &[u8]| Mutation {
            op: op.into(),
            key: KeyMode::Transactional.prefixed(key),
            ..Mutation::default()
        };
        let mutations = vec![mutation(Op::Put, b"a"), mutation(Op::CheckNotExists, b"b")];
        let mut prewrite = kv::PrewriteRequest { mutations, ..Default::default() };
        let kept = of_request(&mut prewrite, None, ApiVersion::V2);
        assert_eq!(kept[0].keys, [Text(b"a".to_vec())]);
        prewrite.mutations.remove(0);
        assert_eq!(of_request(&mut prewrite, None, ApiVersion::V2), []);
    }

    #[test]
    fn a_stores_message_is_not_quoted() {
        for (abort, expected) in [
            ("PessimisticLockNotFound { key: secret }", Response::LockNotFound),
            ("Other(secret)", Response::Rejected("aborted".into())),
        ] {
            let errors = vec![KeyError { abort: abort.into(), ..KeyError::default() }];
            let answer = kv::PrewriteResponse { errors, ..Default::default() };
            assert_eq!(of_answer(&answer, ApiVersion::V1), expected);
        }
    }
}
