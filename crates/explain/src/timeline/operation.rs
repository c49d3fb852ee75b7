//! A client's operation on the timeline, and its attempts at the stores.

use crate::timeline::units::quoted;
use histories::{Attempt, EventRef, OperationRef, OutcomeRef};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A client's operation, without its keys and values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    /// The index of its invocation in the history.
    pub event: u64,
    /// The client, as the history's file numbers it.
    pub client: i64,
    /// Its `f`.
    pub name: &'static str,
    /// The time of its invocation.
    pub invoke_ns: u64,
    /// The time of its completion, whatever the outcome.
    pub finish_ns: Option<u64>,
    /// `Info` if it never completed.
    pub outcome: Outcome,
    /// Its error, shortened.
    pub error: Option<Box<str>>,
    /// True if it cannot change anything.
    pub is_read: bool,
    /// Its part of the timeline's attempts.
    pub(crate) attempts: Range<u32>,
}

impl Operation {
    pub(super) fn invoked(event: EventRef<'_>, client: u64, request: OperationRef<'_>) -> Self {
        Self {
            event: event.index,
            client: histories::number_in_file(client),
            name: request.name(),
            invoke_ns: event.time_ns,
            finish_ns: None,
            outcome: Outcome::Info,
            error: None,
            is_read: request.is_read(),
            attempts: 0..0,
        }
    }

    /// Adds its response, and appends the attempts that name their stores to those that are `kept`.
    pub(super) fn complete(
        &mut self,
        event: EventRef<'_>,
        outcome: OutcomeRef<'_>,
        attempts: &[Attempt],
        kept: &mut Vec<StoreAttempt>,
    ) {
        let first = kept.len() as u32;
        for attempt in attempts {
            if let Attempt { store: Some(store), region, begin_ns, end_ns, .. } = *attempt {
                let is_ok = attempt.error.is_none();
                kept.push(StoreAttempt { store, region, begin_ns, end_ns, is_ok });
            }
        }
        self.attempts = first..kept.len() as u32;
        self.finish_ns = Some(event.time_ns);
        self.error = event.error.map(|error| quoted(error).into());
        self.outcome = match outcome {
            OutcomeRef::Ok(_) => Outcome::Ok,
            OutcomeRef::Fail => Outcome::Fail,
            OutcomeRef::Info => Outcome::Info,
        };
    }
}

/// The outcome of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// It took effect.
    Ok,
    /// It took no effect.
    Fail,
    /// It may have taken effect.
    Info,
}

/// An attempt that names its store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StoreAttempt {
    pub store: u64,
    pub region: Option<u64>,
    pub begin_ns: u64,
    pub end_ns: u64,
    pub is_ok: bool,
}
