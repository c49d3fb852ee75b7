//! Reads the header and the records of a history. Each passes through `migrate` here, so callers
//! see it only in the current format.

use crate::{Header, Record, migrate};
use histories::{EventRef, WhatRef};
use std::fmt::Display;

/// An event has the name of a record, but not its contents.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("event {event}: {name}: {reason}")]
pub struct MalformedRecord {
    event: u64,
    name: &'static str,
    reason: String,
}

impl MalformedRecord {
    /// The error for an event with a record of type `R`.
    pub fn new<R: Record>(event: EventRef<'_>, reason: impl Display) -> Self {
        Self::named(event, R::NAME, reason)
    }

    /// The error for an event whose value another crate reads.
    pub fn named(event: EventRef<'_>, name: &'static str, reason: impl Display) -> Self {
        Self { event: event.index, name, reason: reason.to_string() }
    }
}

/// Returns the record of type `R` that an event completes, or `None` for any other event.
pub fn read<R: Record>(event: EventRef<'_>) -> Result<Option<R>, MalformedRecord> {
    let WhatRef::FaultComplete(step) = event.what else { return Ok(None) };
    if !R::is_step(step) {
        return Ok(None);
    }
    let value = migrate::record(R::NAME, step.value());
    match R::decode(&value) {
        Ok(record) => Ok(Some(record)),
        Err(error) => Err(MalformedRecord::new::<R>(event, error)),
    }
}

impl Header {
    /// Reads the first line of any history. This cannot fail: see [`Field`](crate::Field).
    pub fn read(stored: &histories::Header) -> Self {
        let mut header = Self::decode(stored);
        migrate::header(&mut header);
        header
    }
}
