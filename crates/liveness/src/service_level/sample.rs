//! What the clients got done since the previous sample.
//!
//! Time is divided into slices. A success counts in the slice in which it completed. A latency
//! counts in the one in which its request was due, so a later sample can add to an earlier slice.

use crate::conditions::Conditions;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(crate) const SLICE_NS: u64 = 500_000_000;
/// A stall stands for at most this many latencies, which are weighted if more requests were due.
const MISSED_MAX: u64 = 2_000;

/// One record of the service.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Sample {
    /// The time that it covers.
    pub window_ns: (u64, u64),
    /// The state of the tester's machine meanwhile.
    pub conditions: Conditions,
    /// The resident memory of each store.
    pub memory_mib: BTreeMap<u64, u64>,
    /// For each slice, its successes.
    pub(crate) successes: BTreeMap<u32, u32>,
    /// For each slice, how often each latency occurred, in microseconds cut to two digits.
    pub(crate) latencies: BTreeMap<u32, BTreeMap<u32, u32>>,
}

impl Sample {
    /// Counts a success.
    pub fn succeeded(&mut self, at_ns: u64) {
        *self.successes.entry(slice(at_ns)).or_default() += 1;
    }

    /// Counts a client's wait. It sent nothing meanwhile, so each request that became due at the
    /// interval `every_ns` waited too.
    pub fn waited(&mut self, (due_ns, until_ns): (u64, u64), every_ns: u64) {
        let due = (until_ns.saturating_sub(due_ns) / every_ns.max(1)).max(1);
        let weight = due.div_ceil(MISSED_MAX);
        for due_ns in (0..due / weight).map(|turn| due_ns + turn * weight * every_ns) {
            let us = u32::try_from(until_ns.saturating_sub(due_ns) / 1_000).unwrap_or(u32::MAX);
            let unit = 10_u32.pow(us.max(10).ilog10() - 1);
            let count = self.latencies.entry(slice(due_ns)).or_default().entry(us / unit * unit);
            let count = count.or_default();
            *count = count.saturating_add(weight as u32);
        }
    }
}

pub(crate) fn slice(at_ns: u64) -> u32 {
    (at_ns / SLICE_NS).min(u64::from(u32::MAX / 2)) as u32
}
