//! What all transactional clients share: their options, the encoding of lists, and their common
//! errors.

use std::time::Duration;

use histories::{Seen, Value};
use proto::kvrpcpb::ApiVersion;

use crate::{
    attempts::AttemptLog,
    cause::Cause,
    reply::{ClientError, Reply, RequestOutcome},
};

/// The character between the elements of a list.
const BETWEEN: u8 = b' ';

/// Options of transactions.
#[derive(Debug, Clone)]
pub struct TransactionalOptions {
    /// A transaction is committed once all its locks are there; the rest follows in the background.
    pub async_commit: bool,
    /// A transaction on one region commits in one phase.
    pub one_phase: bool,
    /// Keys hold lists: their elements, with spaces between them.
    pub lists: bool,
    /// The crate's own deadline for one RPC: a part of a transaction's, so that its retries have
    /// room.
    pub rpc_timeout: Duration,
    /// The API that the cluster speaks.
    pub api_version: ApiVersion,
}

/// The value of a key as a history has it.
pub(crate) fn seen(value: Option<Value>, is_list: bool) -> Seen {
    match value {
        Some(list) if is_list => {
            Seen::List(list.split(|byte| *byte == BETWEEN).map(<[u8]>::to_vec).collect())
        }
        value => Seen::Value(value),
    }
}

/// A list with one more element.
pub(crate) fn appended(list: Option<Value>, element: &Value) -> Value {
    match list {
        Some(list) => [list.as_slice(), &[BETWEEN], element].concat(),
        None => element.clone(),
    }
}

pub(crate) fn not_applied(error: ClientError, log: AttemptLog) -> Reply {
    Reply { outcome: RequestOutcome::NotApplied(error), attempts: log.finish() }
}

pub(crate) fn no_answer() -> ClientError {
    ClientError::new(Cause::Deadline, "no response within the deadline")
}
