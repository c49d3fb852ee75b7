//! Selects the scans and range deletes that decide whether one key is linearizable.
//!
//! In: the key's own calls, and the calls on ranges that cover it. Out: the places of a few of
//! those, about as many as the key has calls. The key is linearizable with them iff it is with all.
//!
//! # Why it is right
//!
//! In a linearization, a *life* of the key runs from a write that ends its absence to the next
//! removal. Only own calls lie within a life: those that may find or leave a value. The selection is
//!
//! 1. for each return of such a call, the scan and the delete that returned first among those
//!    invoked after it;
//! 2. the completed deletes that were open at the invocation of such a call; of those that began
//!    since the previous invocation, only the first to begin and the last to return, one of each for
//!    every write;
//! 3. of the other completed deletes, one for each such invocation, the earliest after it, but
//!    never more for the invocations so far than there were writes;
//! 4. the earliest deletes of unknown outcome, one for each write.
//!
//! **An order of the selection extends to all calls.** A life certainly lasts only from the first
//! return of a call within it to the last invocation up to its end. By (1), a selected call is
//! invoked after that return, so it is not ordered before the life's end, and no omitted call
//! invoked after that return returns earlier. So every omitted call has a moment at which the key
//! is absent. There a scan finds nothing, and a delete changes nothing.
//!
//! **An order of all calls can be changed so that only selected deletes end lives.** The others
//! can then be left out. Deletes of unknown outcome differ only in their invocations, and each life
//! needs a write, so (4) has enough of them. Let L be the last invocation within a life that a
//! completed delete d ends. If d was invoked by L, it is in (2). Otherwise, suppose that a delete
//! which ends no life was invoked between L and d. If it is ordered after d, it can take d's
//! moment. If it is ordered before the life, the whole life can move there. Once no such exchange
//! is left, each delete outside (2) ends a life for as long as a life is waiting for one, and (3)
//! counts at least those lives. Finally, a delete that (2) leaves out ends its life before or after
//! that invocation, where one that began earlier or returned later is open too and ends no life.

use super::covering::Covering;
use crate::call::{ABSENT, Call, NEVER, NOTHING};

/// The times of a key's calls that may lie within a life, in ascending order.
#[derive(Default)]
pub(super) struct Lives {
    /// Each invocation, and true if it is that of a write.
    invocations: Vec<(u64, bool)>,
    returns: Vec<u64>,
}

impl Lives {
    /// Replaces the times by those of another key.
    pub(super) fn set(&mut self, calls: &[Call]) {
        self.invocations.clear();
        self.returns.clear();
        for call in calls {
            if call.writes != ABSENT && (call.expects, call.writes) != (ABSENT, NOTHING) {
                self.invocations.push((call.invoke, !call.is_read()));
                self.returns.extend((!call.is_unknown()).then_some(call.finish));
            }
        }
        self.invocations.sort_unstable();
        self.returns.sort_unstable();
    }

    /// The calls of rule 1.
    pub(super) fn first_after_returns(&self, covering: &Covering) -> Vec<usize> {
        let mut places: Vec<usize> = Vec::new();
        for &time in &self.returns {
            if places.last().is_none_or(|last| covering.call(*last).invoke <= time) {
                let Some(place) = covering.first_to_return_after(time) else { break };
                places.push(place);
            }
        }
        places
    }

    /// The completed deletes of rules 2 and 3.
    pub(super) fn possible_ends(&self, deletes: &Covering) -> Vec<usize> {
        let mut places = Vec::new();
        let mut next = 0;
        let mut writes = 0;
        let mut waiting = 0;
        let open_max = self.invocations.iter().filter(|(_, is_write)| *is_write).count().max(1);
        for &(invoke, is_write) in self.invocations.iter().chain(&[(NEVER, false)]) {
            let end = deletes.place_after(invoke);
            if next < end {
                let open = deletes.open_until(next, invoke).take_while(|place| *place < end);
                let before = places.len();
                places.extend(open.take(open_max));
                if places.len() == before + open_max {
                    let last = deletes.by_latest_return(places[places.len() - 1] + 1..end);
                    let last = last.take_while(|place| deletes.call(*place).finish >= invoke);
                    places.extend(last.take(open_max));
                }
                let before = places.len();
                let over = deletes.returned_before(next, invoke).take_while(|place| *place < end);
                places.extend(over.take(waiting));
                waiting -= places.len() - before;
            }
            next = end;
            writes += usize::from(is_write);
            waiting = writes.min(waiting + 1);
        }
        places
    }

    /// The scans that show for how long the key stayed absent after one of rule 1: the next one,
    /// and the last before the key's next call. They tell a lost write from a stale read.
    pub(super) fn repetitions(&self, scans: &Covering, first: usize) -> [Option<usize>; 2] {
        let finish = scans.call(first).finish;
        let later = self.invocations.partition_point(|(invoke, _)| *invoke <= finish);
        let until = self.invocations.get(later).map_or(NEVER, |(invoke, _)| *invoke);
        [scans.first_to_return_after(finish), scans.last_before(scans.place_after(until))]
    }
}

/// The number of deletes that a key lacks for rule 4, if it has got those up to `last`.
pub(super) fn unknown_deletes_lacking(calls: &[Call], last: (u64, u32)) -> usize {
    let writes = calls.iter().filter(|call| !call.is_read() && call.writes != ABSENT);
    let unknown = calls.iter().filter(|call| call.is_unknown() && call.is_delete());
    let early = unknown.filter(|call| (call.invoke, call.event) <= last);
    writes.count().saturating_sub(early.count())
}
