//! Tells the bug `destroy-races-with-split` from other crashes.
//!
//! The race removes a region from a store's map of regions, and leaves its range. A neighbour's peer
//! then follows that range, and panics. It needs the removal of a replica; regions split by themselves.

use crate::{Verdict, measurements::crashes::signature_of};
use evidence::known_bugs::removes_replicas;
use histories::fault::ExitDiagnosis;

const MESSAGE: &str = "no entry found for key";
/// This file indexes the map only with the id of a range.
const FILE: &str = "raftstore/src/store/fsm/peer.rs:";

/// Returns true if the bug can have caused every crash with this signature.
pub(crate) fn explains(measured: &Verdict, wanted: &str) -> bool {
    let removals = measured.nemesis.faults.iter().map(|it| &it.seen);
    let removals = removals.filter(|it| it.requested().is_some_and(|it| removes_replicas(&it)));
    let Some(since_ns) = removals.map(|it| it.begin_ns).min() else { return false };
    let fits = |(at_ns, it): (u64, &ExitDiagnosis)| {
        since_ns <= at_ns
            && it.message.as_ref().is_some_and(|it| it.starts_with(MESSAGE))
            && it.location.as_ref().is_some_and(|it| it.contains(FILE))
    };
    let exits = measured.cluster.exits.iter();
    let crashes = exits.filter_map(|it| Some((it.at_ns, it.finding()?)));
    let mut same = crashes.filter(|it| signature_of("tikv", it.1) == wanted).peekable();
    same.peek().is_some() && same.all(fits)
}
