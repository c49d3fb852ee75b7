//! Rejects a file whose lines would be taken as real time although the file itself shows otherwise,
//! by an `:index` or by the timestamps of a log.

use super::raw::{self, RawEvent};
use crate::error::MalformedReason;

/// Threads take a log's timestamps before they write, so these may go back a little.
const LOG_SKEW_NS: i128 = 500_000_000;

/// The largest index and log timestamp so far.
#[derive(Debug, Default)]
pub(super) struct LineOrder {
    index: Option<u64>,
    logged_ns: Option<i128>,
}

impl LineOrder {
    /// Takes the next event of a client.
    pub(super) fn check(&mut self, raw: &RawEvent) -> Result<(), MalformedReason> {
        let index = raw::unsigned(raw.tape.get(raw.index).atom());
        let evidence = if index.is_some() && index < self.index {
            ":index"
        } else if raw.logged_ns.is_some_and(|ns| Some(ns + LOG_SKEW_NS) < self.logged_ns) {
            "timestamp"
        } else {
            self.index = self.index.max(index);
            self.logged_ns = self.logged_ns.max(raw.logged_ns);
            return Ok(());
        };
        Err(MalformedReason::Shape(format!(
            "the {evidence} is before that of an earlier line: sort the lines by it, or pass \
             --order lines if they are in real-time order"
        )))
    }
}
