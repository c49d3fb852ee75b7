//! Decides which parts of a key's calls prove something of the whole: those in which every observer
//! has all the writes that could explain the value that it saw.
//!
//! In: a part of a key's calls, and all of them. Out: the part without observers that lack a write.
//! Taking a delete away from put, delete, read of absence leaves something invalid, but only
//! because the delete is missing.
//!
//! The proof: take a linearization of the whole and leave out the calls that are not in the part.
//! The write that an observer saw is the last one before it. If that write is in the part, it still
//! is the last one. If it is not, it is one of those that the rule below excludes. So the part has
//! a linearization too; if it has none, neither has the whole.
//!
//! A write that the part lacks cannot be what an observer saw if it was invoked after the observer
//! had returned, or if some write of known outcome in the part lies between the two: invoked after
//! it, and ended before the observer.

use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

use crate::call::{ABSENT, ANYTHING, Call, NEVER, PRESENT, UNLIKE, ValueId};
use crate::presence::Latest;

/// Returns the calls of the part that have the writes they need. Both lists are in the order of
/// invocation.
pub(crate) fn supported(mut part: Vec<Call>, whole: &[Call]) -> Vec<Call> {
    loop {
        let lacking = Lacking::of(&part, whole);
        let between = known_writes(&part);
        let length = part.len();
        let first_written = first_written(&part);
        part.retain(|call| {
            // With only a later write of its value, a stale read would look like one of the future.
            let by = if lacking.last(call).is_some() { call.finish } else { NEVER };
            let is_written = first_written.get(&call.expects).is_some_and(|invoke| *invoke <= by);
            let is_orphan = lacking.has_writer(call) && !is_written;
            let last_between = between.among(|finish| finish < call.invoke).unwrap_or(0);
            !is_orphan && lacking.last(call).is_none_or(|finish| finish < last_between)
        });
        if part.len() == length {
            return part;
        }
    }
}

/// Returns a test for the deletes without which a part would lose one of these observers of absence.
pub(super) fn deletes_seen_by(observers: &[Call], part: &[Call]) -> impl Fn(&Call) -> bool + use<> {
    let between = known_writes(part);
    let since = |observer: &Call| between.among(|finish| finish < observer.invoke).unwrap_or(0);
    let spans = Latest::of(observers.iter().map(|observer| (since(observer), observer.finish)));
    move |call| call.is_delete() && spans.among(|since| since <= call.finish) >= Some(call.invoke)
}

/// The invocations of a part's writes of known outcome, by their returns.
fn known_writes(part: &[Call]) -> Latest {
    let writes = part.iter().filter(|call| !call.is_read() && !call.is_unknown());
    Latest::of(writes.map(|call| (call.finish, call.invoke)))
}

/// The invocation of the first write of each value.
fn first_written(part: &[Call]) -> HashMap<ValueId, u64, FxBuildHasher> {
    part.iter()
        .rev()
        .filter(|call| !call.is_read())
        .map(|call| (call.writes, call.invoke))
        .collect()
}

/// The writes that a part lacks: their returns by their invocations.
struct Lacking {
    /// The lacking writes of each value that the part observes; of any value for [`PRESENT`].
    of_value: HashMap<ValueId, Latest, FxBuildHasher>,
    /// The lacking writes and deletes; none if no observer in the part counts them all.
    of_any: Latest,
}

impl Lacking {
    fn of(part: &[Call], whole: &[Call]) -> Self {
        let mut of_value: HashMap<ValueId, Vec<(u64, u64)>, FxBuildHasher> = HashMap::default();
        let mut of_any = Vec::new();
        let mut is_any = false;
        for call in part.iter().filter(|call| call.expects != ANYTHING) {
            if call.writes == UNLIKE {
                is_any = true;
            } else {
                of_value.entry(call.expects).or_default();
            }
        }
        let mut kept = part.iter().peekable();
        for call in whole {
            if kept.next_if(|next| *next == call).is_some() || call.is_read() {
                continue;
            }
            let times = (call.invoke, call.finish);
            let is_present = call.writes != ABSENT;
            for value in [call.writes].into_iter().chain(is_present.then_some(PRESENT)) {
                if let Some(of_value) = of_value.get_mut(&value) {
                    of_value.push(times);
                }
            }
            if is_any {
                of_any.push(times);
            }
        }
        let latest = |(value, times): (_, Vec<_>)| (value, Latest::of(times.into_iter()));
        Self {
            of_value: of_value.into_iter().filter(|(_, it)| !it.is_empty()).map(latest).collect(),
            of_any: Latest::of(of_any.into_iter()),
        }
    }

    /// Returns true if the part lacks a writer of the value that an observer saw.
    fn has_writer(&self, observer: &Call) -> bool {
        let is_value = ![ABSENT, PRESENT].contains(&observer.expects) && observer.writes != UNLIKE;
        is_value && self.of_value.contains_key(&observer.expects)
    }

    /// The latest return among the missing writes that an observer could have seen.
    fn last(&self, observer: &Call) -> Option<u64> {
        let lacking = match (observer.expects, observer.writes) {
            (ANYTHING, _) => return None,
            (_, UNLIKE) => &self.of_any,
            (value, _) => self.of_value.get(&value)?,
        };
        lacking.among(|invoke| invoke <= observer.finish)
    }
}
