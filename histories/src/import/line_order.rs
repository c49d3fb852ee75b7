//! Rejects a file whose lines would be taken as real time although the file itself shows otherwise,
//! by an `:index` or by the timestamps of a log.
//!
//! The lines of one process are in order however logs were put together. If its own timestamps go
//! back, the logger's clock was therefore moved, and earlier timestamps no longer count.

use std::collections::HashMap;
use std::hash::BuildHasher;

use rustc_hash::FxBuildHasher;

use super::raw::{self, RawEvent};
use crate::error::MalformedReason;

/// Threads take a log's timestamps before they write, so these may go back a little.
const LOG_SKEW_NS: i128 = 500_000_000;

/// The largest index and log timestamp so far.
#[derive(Debug, Default)]
pub(super) struct LineOrder {
    index: Option<u64>,
    logged_ns: Option<i128>,
    /// The last timestamp of each process, by the hash of its number and name.
    own_ns: HashMap<u64, i128, FxBuildHasher>,
    /// The first line on which the logger's clock was set back.
    clock_moved: Option<u64>,
    has_faults: bool,
}

impl LineOrder {
    /// Takes the next event of a client.
    pub(super) fn check(&mut self, raw: &RawEvent) -> Result<(), MalformedReason> {
        self.follow_clock(raw);
        let index = raw::unsigned(raw.tape.get(raw.index).atom());
        let (evidence, may_sort) = if index.is_some() && index < self.index {
            (":index", true)
        } else if raw.logged_ns.is_some_and(|ns| Some(ns + LOG_SKEW_NS) < self.logged_ns) {
            // A fault may have moved the clock, and sorting would then invent a violation.
            ("timestamp", !self.has_faults && self.clock_moved.is_none())
        } else {
            self.index = self.index.max(index);
            self.logged_ns = self.logged_ns.max(raw.logged_ns);
            return Ok(());
        };
        let sort =
            if may_sort { ", or sort them by it if they come from several files" } else { "" };
        Err(MalformedReason::Shape(format!(
            "the {evidence} is before that of an earlier line: pass --order lines if the lines are \
             in real-time order{sort}"
        )))
    }

    /// Takes the next event of the nemesis.
    pub(super) fn observe_fault(&mut self, raw: &RawEvent) {
        self.has_faults = true;
        self.follow_clock(raw);
    }

    /// The note that timestamps were overruled, if they were.
    pub(super) fn note(&self) -> Option<String> {
        self.clock_moved.map(|line| {
            format!(
                "the logger's clock was set back (first on line {line}), so the lines were taken as \
                 real time, as with --order lines"
            )
        })
    }

    fn follow_clock(&mut self, raw: &RawEvent) {
        let Some(ns) = raw.logged_ns else { return };
        let process = FxBuildHasher.hash_one((raw.process, raw.name().word()));
        if self.own_ns.get(&process).is_some_and(|last_ns| ns + LOG_SKEW_NS < *last_ns) {
            self.clock_moved.get_or_insert(raw.line);
            (self.logged_ns, self.own_ns) = (Some(ns), HashMap::default());
        }
        self.own_ns.insert(process, ns);
    }
}
