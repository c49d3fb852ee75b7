//! Scans and range deletes, and the check of those that a key's order leaves out.
//!
//! An order need not name a scan that found the key absent, or a range delete that changed nothing.
//! Such an operation fits into the order wherever the key is absent. So it fits unless it ran
//! wholly within a time in which the order has the key present.
//!
//! All of them fit together: put each at the first place where the key is absent and no later
//! operation had returned before its invocation. One that was invoked later gets no earlier place.

use crate::calls::Call;
use histories::Key;
use std::collections::{BTreeMap, HashMap};

/// An operation that concerns a range: what it did to each key of the range that it did not return.
#[derive(Debug, Clone)]
pub(crate) struct OfRange {
    pub(crate) start: Key,
    /// The first key behind the range.
    pub(crate) end: Option<Key>,
    pub(crate) call: Call,
}

/// The ranges that cover the current key. Keys must be visited in order.
pub(crate) struct Covering<'a> {
    /// The ranges that have not begun, and those that have not ended; the next is last.
    starts: Vec<&'a OfRange>,
    ends: Vec<(&'a Key, &'a Call)>,
    by_event: HashMap<u64, &'a Call>,
    /// The completed ones, by invocation and event.
    completed: BTreeMap<(u64, u64), &'a Call>,
}

impl<'a> Covering<'a> {
    pub(crate) fn of(ranges: &'a [OfRange]) -> Self {
        let has_keys = |range: &&OfRange| range.end.as_ref().is_none_or(|end| range.start < *end);
        let mut starts: Vec<&OfRange> = ranges.iter().filter(has_keys).collect();
        starts.sort_by(|a, b| b.start.cmp(&a.start));
        let mut ends: Vec<(&Key, &Call)> =
            starts.iter().filter_map(|range| Some((range.end.as_ref()?, &range.call))).collect();
        ends.sort_by(|a, b| b.0.cmp(a.0));
        Self { starts, ends, by_event: HashMap::new(), completed: BTreeMap::new() }
    }

    /// Moves on to a later key.
    pub(crate) fn advance(&mut self, key: &Key) {
        while let Some(OfRange { call, .. }) = self.starts.pop_if(|range| range.start <= *key) {
            self.by_event.insert(call.event, call);
            if call.returned.is_some() {
                self.completed.insert((call.invoked, call.event), call);
            }
        }
        while let Some((_, call)) = self.ends.pop_if(|(end, _)| *end <= key) {
            self.by_event.remove(&call.event);
            self.completed.remove(&(call.invoked, call.event));
        }
    }

    pub(crate) fn get(&self, event: u64) -> Option<&'a Call> {
        self.by_event.get(&event).copied()
    }

    /// The calls, in no particular order.
    pub(crate) fn all(&self) -> impl Iterator<Item = &'a Call> {
        self.by_event.values().copied()
    }

    /// The calls that were invoked after one time, and returned before another if there is one.
    pub(crate) fn between(&self, from: u64, to: Option<u64>) -> impl Iterator<Item = &'a Call> {
        let is_early = move |time: u64| to.is_none_or(|to| time < to);
        let later = self.completed.range((from, u64::MAX)..).map(|(_, call)| *call);
        let begun = later.take_while(move |call| is_early(call.invoked));
        begun.filter(move |call| call.returned.is_some_and(is_early))
    }
}
