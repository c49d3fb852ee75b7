//! Joins the events in the stores' logs with the faults of a history.
//!
//! In: a run directory, and the times of faults. Out: the number of each event under each fault.
//! Every replica reports an event for itself, so a split of three replicas counts three times.

use super::{ServerEvent, ServerEventCounts};
use crate::measurements::faults_seen::FaultSeen;
use explain::timeline::Kind;
use run_directory::RunDirectory;
use std::collections::BTreeMap;

/// The time after a fault's end in which events count as the recovery from it.
const RECOVERY_NS: u64 = 2_000_000_000;

/// The times of each event in order, nanoseconds since the run's start.
#[derive(Debug)]
pub struct ServerEventTimes(BTreeMap<ServerEvent, Vec<u64>>);

impl ServerEventTimes {
    /// Reads the logs of a run. Returns `None` if they have no event, not even the first election.
    pub fn read(run: &RunDirectory) -> Option<Self> {
        let mut times: BTreeMap<ServerEvent, Vec<u64>> = BTreeMap::new();
        explain::timeline::visit_logged_events(run, &mut |at_ns, kind| {
            let event = match kind {
                Kind::Elected => ServerEvent::Election,
                Kind::SnapshotApplied => ServerEvent::Snapshot,
                Kind::Split => ServerEvent::Split,
                Kind::Merged => ServerEvent::Merge,
                Kind::MembershipChanged => ServerEvent::Members,
                _ => return,
            };
            times.entry(event).or_default().push(at_ns);
        });
        for times in times.values_mut() {
            times.sort_unstable();
        }
        (!times.is_empty()).then_some(Self(times))
    }

    /// Counts an event after one time, up to another.
    pub fn between(&self, event: ServerEvent, after_ns: u64, until_ns: u64) -> u64 {
        let Some(times) = self.0.get(&event) else { return 0 };
        let up_to = |ns: u64| times.partition_point(|at_ns| *at_ns <= ns) as u64;
        up_to(until_ns).saturating_sub(up_to(after_ns))
    }

    /// Counts the events under these faults.
    pub fn under<'a>(&self, faults: impl Iterator<Item = &'a FaultSeen>) -> ServerEventCounts {
        let mut counts = ServerEventCounts::new();
        for fault in faults {
            let of_fault = counts.entry(fault.name.clone()).or_default();
            let until_ns = fault.settled_ns().saturating_add(RECOVERY_NS);
            for event in self.0.keys() {
                let count = self.between(*event, fault.begin_ns, until_ns);
                if count > 0 {
                    *of_fault.entry(*event).or_default() += count;
                }
            }
        }
        counts
    }
}
