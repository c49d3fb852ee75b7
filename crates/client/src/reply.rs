//! The result of one operation: its outcome, and every attempt that led to it.

use histories::Answer;

use crate::{attempts::RpcAttempt, cause::Cause};

/// The outcome of a request, and the attempts made for it.
#[derive(Debug, Clone)]
pub struct Reply {
    /// The outcome.
    pub outcome: RequestOutcome,
    /// Every RPC to a store, where the client sees them; otherwise one for the whole call.
    pub attempts: Vec<RpcAttempt>,
}

/// The outcome of a request.
#[derive(Debug, Clone)]
pub enum RequestOutcome {
    /// It took effect and was answered.
    Ok(Answer),
    /// It certainly took no effect.
    NotApplied(ClientError),
    /// It may have taken effect, or may yet.
    Unknown(ClientError),
}

/// The reason why a request failed.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{message}")]
pub struct ClientError {
    /// The class of the error, which decides the fate of the request.
    pub cause: Cause,
    /// One line for people.
    pub message: String,
}

impl ClientError {
    pub(crate) fn new(cause: Cause, message: impl Into<String>) -> Self {
        Self { cause, message: message.into() }
    }

    /// The refusal of a transaction by a client of TiKV's raw API.
    pub(crate) fn no_transactions() -> Self {
        Self::new(Cause::RefusedByClient, "the raw API has no transactions")
    }
}
