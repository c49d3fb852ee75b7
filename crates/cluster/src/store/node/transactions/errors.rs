//! The reasons that a transactional request does not do its work for a key, in TiKV's fields.
//!
//! In: what was found. Out: the error by which a client resolves a lock, retries, or gives up.

use super::records::{LockRecord, WriteRecord};
use proto::kvrpcpb::{self as kv, KeyError, write_conflict::Reason};

/// The error of one key; boxed, for it is large.
pub type KeyRefusal = Box<KeyError>;

/// Another transaction has locked the key.
pub fn locked(lock: LockRecord) -> KeyRefusal {
    Box::new(KeyError { locked: Some(lock.info), ..Default::default() })
}

/// Another transaction has written the key since this one began.
pub fn conflict(
    (start_ts, primary): (u64, &[u8]),
    key: Vec<u8>,
    (commit_ts, write): (u64, &WriteRecord),
    reason: Reason,
) -> KeyRefusal {
    let conflict = kv::WriteConflict {
        start_ts,
        conflict_ts: write.start_ts,
        key,
        primary: primary.to_vec(),
        conflict_commit_ts: commit_ts,
        reason: reason.into(),
    };
    // Older clients read only the text.
    let retryable = format!("{conflict:?}");
    Box::new(KeyError { conflict: Some(conflict), retryable, ..Default::default() })
}

/// A key that was to be inserted exists.
pub fn already_exists(key: Vec<u8>) -> KeyRefusal {
    let already_exist = Some(kv::AlreadyExist { key });
    Box::new(KeyError { already_exist, ..Default::default() })
}

/// The commit timestamp is lower than some reader was promised.
pub fn commit_ts_expired(
    (start_ts, attempted_commit_ts): (u64, u64),
    key: Vec<u8>,
    min_commit_ts: u64,
) -> KeyRefusal {
    let expired = kv::CommitTsExpired { start_ts, attempted_commit_ts, key, min_commit_ts };
    Box::new(KeyError { commit_ts_expired: Some(expired), ..Default::default() })
}

/// The transaction has neither a lock on its primary key nor an end.
pub fn not_found(start_ts: u64, primary_key: Vec<u8>) -> KeyRefusal {
    let txn_not_found = Some(kv::TxnNotFound { start_ts, primary_key });
    Box::new(KeyError { txn_not_found, ..Default::default() })
}

/// The status of a transaction was asked of a key that is not its primary.
pub fn not_primary(lock: LockRecord) -> KeyRefusal {
    let primary_mismatch = Some(kv::PrimaryMismatch { lock_info: Some(lock.info) });
    Box::new(KeyError { primary_mismatch, ..Default::default() })
}

/// Two transactions wait for each other.
pub fn deadlock(lock_ts: u64, lock_key: Vec<u8>) -> KeyRefusal {
    let deadlock =
        Some(kv::Deadlock { lock_ts, lock_key, deadlock_key_hash: 0, ..kv::Deadlock::default() });
    Box::new(KeyError { deadlock, ..Default::default() })
}

/// The transaction may be tried again from its beginning.
pub fn retryable(reason: String) -> KeyRefusal {
    Box::new(KeyError { retryable: reason, ..Default::default() })
}

/// The transaction cannot go on.
pub fn abort(reason: String) -> KeyRefusal {
    Box::new(KeyError { abort: reason, ..Default::default() })
}
