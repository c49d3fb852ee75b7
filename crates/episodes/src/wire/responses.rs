//! Decodes responses.

use super::{key_op, timestamps};
use crate::{
    episode::KeyName,
    trace::{Flag, KeyError, Lock, Method, Read, Request, Response, Ts},
    transactions::{Keys, label},
};
use prost::Message;
use proto::{
    errorpb,
    kvrpcpb::{self as kv, Action, KvPair, LockInfo, PessimisticLockKeyResultType},
};

/// Decodes the response to a request. Returns `None` if it is malformed.
pub(crate) fn response(request: &Request, message: &[u8], keys: &Keys) -> Option<Response> {
    macro_rules! decoded {
        ($type:ident, $errors:ident) => {{
            let it = kv::$type::decode(message).ok()?;
            if let Some(error) = &it.region_error {
                let region_error = Some(region_error(error).into());
                return Some(Response { region_error, ..Response::default() });
            }
            let errors = it.$errors.iter().flat_map(|error| key_errors(error, keys)).collect();
            (it, Response { errors, ..Response::default() })
        }};
    }
    Some(match request.method {
        Method::Get => {
            let (it, response) = decoded!(GetResponse, error);
            let key = keys.key(request.first_key()?);
            let pair = KvPair { error: None, key, value: it.value, commit_ts: it.commit_ts };
            with_pairs(response, request, &Vec::from_iter((!it.not_found).then_some(pair)), keys)
        }
        Method::BatchGet => {
            let (it, response) = decoded!(BatchGetResponse, error);
            with_pairs(response, request, &it.pairs, keys)
        }
        Method::BufferBatchGet => {
            let (it, response) = decoded!(BufferBatchGetResponse, error);
            with_pairs(response, request, &it.pairs, keys)
        }
        Method::Scan => {
            let (it, response) = decoded!(ScanResponse, error);
            with_pairs(response, request, &it.pairs, keys)
        }
        Method::PessimisticLock => {
            let (it, response) = decoded!(PessimisticLockResponse, errors);
            with_locked_values(response, request, &it)
        }
        Method::Prewrite => {
            let (it, response) = decoded!(PrewriteResponse, errors);
            let ts =
                timestamps([(Ts::MinCommit, it.min_commit_ts), (Ts::Commit, it.one_pc_commit_ts)]);
            Response { ts, ..response }
        }
        Method::CheckTxnStatus => {
            let (it, response) = decoded!(CheckTxnStatusResponse, error);
            let note = match it.action() {
                _ if !response.is_ok() || it.commit_version != 0 => None,
                Action::NoAction if it.lock_ttl == 0 => Some("rolled back"),
                Action::NoAction => None,
                action => Some(action.as_str_name()),
            };
            let (ts, locks) =
                (timestamps([(Ts::Commit, it.commit_version)]), locks(&it.lock_info, keys));
            Response { ts, locks, note: note.map(str::to_owned), ..response }
        }
        Method::CheckSecondaryLocks => {
            let (it, response) = decoded!(CheckSecondaryLocksResponse, error);
            let is_rolled_back = it.commit_ts == 0 && it.locks.len() < request.keys.len();
            let note = (response.is_ok() && is_rolled_back).then(|| "rolled back".into());
            let ts = timestamps([(Ts::Commit, it.commit_ts)]);
            Response { ts, locks: locks(&it.locks, keys), note, ..response }
        }
        Method::ScanLock => {
            let (it, response) = decoded!(ScanLockResponse, error);
            Response { locks: locks(&it.locks, keys), ..response }
        }
        Method::PessimisticRollback => decoded!(PessimisticRollbackResponse, errors).1,
        Method::Flush => decoded!(FlushResponse, errors).1,
        Method::Commit => decoded!(CommitResponse, error).1,
        Method::BatchRollback => decoded!(BatchRollbackResponse, error).1,
        Method::TxnHeartBeat => decoded!(TxnHeartBeatResponse, error).1,
        Method::ResolveLock => decoded!(ResolveLockResponse, error).1,
        Method::BroadcastTxnStatus => Response::default(),
        _ => return None,
    })
}

/// Adds a read for each requested key that has no error.
fn with_pairs(
    mut response: Response,
    request: &Request,
    pairs: &[KvPair],
    keys: &Keys,
) -> Response {
    if !response.is_ok() {
        return response;
    }
    let errors = pairs.iter().filter_map(|pair| pair.error.as_ref());
    response.errors = errors.flat_map(|error| key_errors(error, keys)).collect();
    // A scan stops at an error other than a lock.
    if response.errors.iter().any(|error| error.name != "KeyIsLocked") {
        return response;
    }
    let is_locked = |key: &KeyName| response.errors.iter().any(|error| error.key == Some(*key));
    let read = |key: KeyName| {
        let pair = pairs.iter().find(|it| keys.name(&it.key) == Some(key) && !it.value.is_empty());
        let (value, commit_ts) =
            (pair.map(|it| label(&it.value)), pair.map_or(0, |it| it.commit_ts));
        Read { key, exists: pair.is_some(), value, commit_ts }
    };
    let reads =
        request.keys.iter().map(|it| it.key).filter(|key| !is_locked(key)).map(read).collect();
    Response { reads, ..response }
}

fn with_locked_values(
    mut response: Response,
    request: &Request,
    it: &kv::PessimisticLockResponse,
) -> Response {
    let has_values = request.has(Flag::ReturnsValues);
    let read = |key, exists: bool, value: Option<&Vec<u8>>| Read {
        key,
        exists,
        value: value.filter(|_| exists).map(|it| label(it)),
        commit_ts: 0,
    };
    for (index, key) in request.keys.iter().map(|it| it.key).enumerate() {
        let Some(result) = it.results.get(index) else {
            let is_absent = it.not_founds.get(index);
            response.reads.extend(is_absent.map(|absent| read(key, !absent, it.values.get(index))));
            continue;
        };
        match result.r#type() {
            PessimisticLockKeyResultType::LockResultFailed if response.errors.is_empty() => {
                response.errors.push(KeyError { name: "LockFailed".into(), ..KeyError::default() });
            }
            PessimisticLockKeyResultType::LockResultLockedWithConflict => {
                response.note = Some("locked with conflict".into());
                response.ts = timestamps([(Ts::ForUpdate, result.locked_with_conflict_ts)]);
                response.reads.push(read(key, result.existence, Some(&result.value)));
            }
            PessimisticLockKeyResultType::LockResultNormal
                if has_values || request.has(Flag::ChecksExistence) =>
            {
                response.reads.push(read(
                    key,
                    result.existence,
                    has_values.then_some(&result.value),
                ));
            }
            _ => {}
        }
    }
    response
}

/// Lists locks, a shared one by its holders.
fn locks<'a>(all: impl IntoIterator<Item = &'a LockInfo>, keys: &Keys) -> Vec<Lock> {
    let held = |lock: &'a LockInfo| match &lock.shared_lock_infos[..] {
        [] => std::slice::from_ref(lock),
        holders => holders,
    };
    let lock = |it: &LockInfo| Lock {
        key: keys.name(&it.key),
        op: key_op(it.lock_type()),
        start_ts: it.lock_version,
        is_async: it.use_async_commit,
    };
    let mut locks: Vec<Lock> = all.into_iter().flat_map(held).map(lock).collect();
    locks.sort_by_key(|lock| (lock.key, lock.start_ts));
    locks
}

pub(super) fn key_errors(error: &kv::KeyError, keys: &Keys) -> Vec<KeyError> {
    let of = |name: &str, key: &[u8]| KeyError {
        name: name.into(),
        key: keys.name(key),
        ..KeyError::default()
    };
    if error.locked.is_some() {
        let locked = |lock: Lock| KeyError {
            name: "KeyIsLocked".into(),
            reason: Some(lock.op.name().into()),
            key: lock.key,
            ts: timestamps([(Ts::Start, lock.start_ts)]),
        };
        return locks(&error.locked, keys).into_iter().map(locked).collect();
    }
    vec![if let Some(it) = &error.conflict {
        let ts = timestamps([(Ts::Start, it.conflict_ts), (Ts::Commit, it.conflict_commit_ts)]);
        KeyError {
            ts,
            reason: Some(it.reason().as_str_name().into()),
            ..of("WriteConflict", &it.key)
        }
    } else if let Some(it) = &error.already_exist {
        of("AlreadyExist", &it.key)
    } else if let Some(it) = &error.assertion_failed {
        of("AssertionFailed", &it.key)
    } else if let Some(it) = &error.deadlock {
        of("Deadlock", &it.lock_key)
    } else if let Some(it) = &error.commit_ts_expired {
        KeyError {
            ts: timestamps([(Ts::MinCommit, it.min_commit_ts)]),
            ..of("CommitTsExpired", &it.key)
        }
    } else if let Some(it) = &error.txn_not_found {
        of("TxnNotFound", &it.primary_key)
    } else if error.primary_mismatch.is_some() {
        of("PrimaryMismatch", &[])
    } else {
        from_text(&[&*error.retryable, &*error.abort].concat())
    }]
}

/// Finds the name in an error such as `Error(Txn(Error(Mvcc(Error(TxnLockNotFound { … })))))`.
fn from_text(text: &str) -> KeyError {
    const WRAPPERS: [&str; 6] = ["", "Error", "Txn", "Mvcc", "Engine", "Kv"];
    let word = |text: &str| {
        let mut words = text.split(|it: char| !it.is_ascii_alphabetic());
        words.find(|word| !WRAPPERS.contains(word)).map(str::to_owned)
    };
    let mut reason = text.split_once("reason: ").and_then(|(_, rest)| word(rest));
    let name = word(text).unwrap_or_else(|| "Unknown".into());
    if name == "Other" {
        // The words follow a source location, and precede data.
        let message = text.split_once("]: ").map_or(text, |(_, rest)| rest);
        reason = Some(
            message.chars().take_while(|it| it.is_alphabetic() || *it == ' ').take(80).collect(),
        );
    }
    KeyError { name, reason, ..KeyError::default() }
}

fn region_error(error: &errorpb::Error) -> &'static str {
    match error {
        _ if error.not_leader.is_some() => "NotLeader",
        _ if error.epoch_not_match.is_some() => "EpochNotMatch",
        _ if error.region_not_found.is_some() => "RegionNotFound",
        _ if error.key_not_in_region.is_some() => crate::trace::KEY_NOT_IN_REGION,
        _ if error.stale_command.is_some() => "StaleCommand",
        _ if error.server_is_busy.as_ref().is_some_and(|it| it.reason.contains("deadline")) => {
            crate::trace::DEADLINE_EXCEEDED
        }
        _ => "RegionError",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_text_gives_its_name_and_reason_without_data() {
        let error = from_text(
            "Error(Txn(Error(Mvcc(Error(PessimisticLockNotFound { start_ts: TimeStamp(47), key: \
             [1], reason: LockMissingAmendFail })))))",
        );
        assert_eq!(error.name, "PessimisticLockNotFound");
        assert_eq!(error.reason.as_deref(), Some("LockMissingAmendFail"));
        let other = from_text("Error(Other(\"[src/storage/a.rs:12]: lock is gone: 47\"))");
        assert_eq!(other.reason.as_deref(), Some("lock is gone"));
        for overdue in
            ["Error(Kv(Error(Timeout(12ms))))", "Error(Txn(Error(Engine(Error(Timeout(0ns))))))"]
        {
            assert_eq!(from_text(overdue).name, "Timeout");
        }
    }
}
