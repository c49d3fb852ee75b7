//! A history in the form that the engines read: the calls on each key, the ranges that scans
//! covered, and the answers that contradict themselves.
//!
//! In: the calls that a [`Collector`](crate::Collector) made of events. Out: for each key its calls
//! in the order of invocation, 32 bytes each. It does not know events.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use histories::{Answer, ClientId, Key, Operation, import::INITIAL_CLIENT, number_in_file};

use crate::call::Call;
use crate::faults::Faults;
use crate::intern::Interner;
use crate::key_history::KeyHistory;
use crate::range::{DeleteRange, Scan};
use crate::range_calls::RangeDetail;
use crate::transactions::Recorded;
use crate::verdict::{Contradiction, KeyCount, OperationCounts};

/// A whole history, split by key.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// The keys, in the order of their bytes.
    pub(crate) keys: Vec<KeyHistory>,
    pub(crate) scans: Vec<Scan>,
    pub(crate) contradictions: Vec<Contradiction>,
    /// The number of contradictions, the first ones, that an import found. Events do not prove them.
    pub(crate) imported_contradictions: usize,
    pub(crate) operations: OperationCounts,
    pub(crate) clients: Vec<ClientId>,
    /// The largest client id that is also the client's number in its file.
    pub(crate) last_client: Option<ClientId>,
    pub(crate) faults: Faults,
    /// The operations and answers that contradict themselves, by the key's number and the event
    /// that invoked the operation.
    pub(crate) impossible: BTreeMap<(u32, u32), (Operation, Answer)>,
    pub(crate) values: Interner,
    pub(crate) delete_ranges: Vec<DeleteRange>,
    /// Scans that were counted and forgotten.
    pub(crate) counted: Vec<KeyCount>,
    /// The time before which ended scans and deletions of ranges are forgotten. No call that was
    /// invoked before it may come up any more.
    pub(crate) ranges_until: u64,
    /// The time before which keys may be settled. The same holds for scans and deletions of ranges.
    pub(crate) settled_until: u64,
    pub(crate) range_detail: RangeDetail,
    /// True if an event came later than settling allows for, so that the held calls are not the
    /// whole.
    pub(crate) is_late: bool,
    /// True if times are only the order of the events, and so are not shown.
    pub(crate) lacks_times: bool,
    /// True if values are written as in EDN, and so are shown without further quotes.
    pub(crate) has_literal_values: bool,
    /// The transactions, which are judged apart from all other operations.
    pub(crate) transactions: Recorded,
}

impl History {
    /// The number of keys that the history mentions.
    pub fn key_count(&self) -> usize {
        self.keys.len()
    }

    /// A client's number in its file, by that in this history.
    pub fn client(&self, number: u32) -> i64 {
        number_in_file(self.clients[number as usize])
    }

    /// Returns true if a call stands for a key's initial value, given by the user or by the file.
    pub(crate) fn is_initial(&self, call: &Call) -> bool {
        call.finish == 0 || self.clients.get(call.client as usize) == Some(&INITIAL_CLIENT)
    }

    /// A duration followed by a space, or nothing if the history has no times.
    pub(crate) fn lasting(&self, ns: u64) -> String {
        let digits = if ns < 1_000_000 { 3 } else { 0 };
        if self.lacks_times { String::new() } else { format!("{:.digits$} ms ", ns as f64 / 1e6) }
    }

    /// The values of a key, by their ids; the first, of id 0, is absence and empty here.
    pub(crate) fn values_of(&self, key: &KeyHistory) -> Vec<&[u8]> {
        let mut values = vec![[].as_slice(); key.values as usize + 1];
        for (id, bytes) in self.values.scope(key.number) {
            values[id as usize] = bytes;
        }
        values
    }
}

impl History {
    /// The keys that lack some of their scans or range deletes, each with the events that invoked
    /// its calls. These operations alone give the key's verdict.
    pub fn abridged_keys(&self) -> BTreeMap<Key, Vec<u64>> {
        let events = |key: &KeyHistory| key.calls.iter().map(|call| call.event.into()).collect();
        let abridged = self.keys.iter().filter(|key| key.is_abridged);
        abridged.map(|key| (key.key.clone(), events(key))).collect()
    }

    /// A key with every range delete that covers it. A counterexample needs them, because it must
    /// hold each write that its reads may have seen.
    pub(crate) fn with_all_deletes<'a>(&self, key: &'a KeyHistory) -> Cow<'a, KeyHistory> {
        // Settling may have used up deletes of unknown outcome. Such a key is read again.
        if !key.is_abridged || key.settled.altered {
            return Cow::Borrowed(key);
        }
        let deletes = key.calls.iter().filter(|call| call.is_delete());
        let present: BTreeSet<u32> = deletes.map(|call| call.event).collect();
        let omitted = self.delete_ranges.iter().filter(|delete| {
            delete.range.contains(&key.key) && !present.contains(&delete.call.event)
        });
        let mut key = key.clone();
        key.calls.extend(omitted.map(|delete| delete.call));
        key.calls.sort_by_key(|call| (call.invoke, call.event));
        Cow::Owned(key)
    }
}
