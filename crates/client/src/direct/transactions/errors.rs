//! A store's rejection of a key, as a client's error.

use proto::{keys::KeyMode, kvrpcpb::KeyError};

use crate::{cause::Cause, reply::ClientError};

/// A key as the workload knows it.
pub(super) fn shown(key: &[u8]) -> String {
    let own = key.strip_prefix(&KeyMode::Transactional.prefix()).unwrap_or(key);
    String::from_utf8_lossy(own).into_owned()
}

/// An error in the words of the store that refused a key.
pub(super) fn refused(error: &KeyError) -> ClientError {
    let why = if let Some(conflict) = &error.conflict {
        format!("{} was written since the transaction began", shown(&conflict.key))
    } else if let Some(exists) = &error.already_exist {
        format!("{} already exists", shown(&exists.key))
    } else if let Some(deadlock) = &error.deadlock {
        format!("deadlock on {}", shown(&deadlock.lock_key))
    } else if error.retryable.is_empty() && error.abort.is_empty() {
        format!("{error:?}")
    } else {
        format!("{}{}", error.retryable, error.abort)
    };
    ClientError::new(Cause::StoreMessage, why)
}
