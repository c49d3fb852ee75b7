//! Attributes the events of replicas to the faults that asked PD for them.

use crate::timeline::{
    Event, Kind,
    units::{MS, SECOND},
};
use histories::{FaultEvent, FaultStep, fault::field};
use std::{collections::BTreeMap, ops::Range};

/// Followers apply a change up to this long after the nemesis has seen it.
const LAG_NS: u64 = 2 * SECOND;
/// The time that PD gets for a change that the nemesis did not wait for.
const UNAWAITED_NS: u64 = 60 * SECOND;
/// The number of latest requests that an event is compared with.
const RECENT_MAX: usize = 32;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Request {
    fault: u64,
    during: Range<u64>,
    step: FaultStep,
    regions: [Option<u64>; 2],
    from: Option<u64>,
    to: Option<u64>,
}

impl Request {
    pub fn of(fault: u64, during: Range<u64>, begun: &FaultEvent, ended: &FaultEvent) -> Self {
        let lag_ns = if ended.get(field::WAITED) == Some(false) { UNAWAITED_NS } else { LAG_NS };
        Self {
            fault,
            during: during.start.saturating_sub(MS)..during.end.saturating_add(lag_ns),
            step: begun.step.clone(),
            regions: [begun.get(field::REGION), begun.get(field::INTO)],
            from: begun.get(field::FROM),
            to: begun.get(field::TO),
        }
    }

    fn asks_for(&self, event: &Event) -> bool {
        use FaultStep::{MaxReplicas, Merge, MoveReplica, Split, TransferLeader};
        let names = |region: Option<u64>| region.is_some() && self.regions.contains(&region);
        match (&self.step, event.kind) {
            (MaxReplicas, Kind::Created | Kind::Promoted) => self.to > self.from,
            (MaxReplicas, Kind::Removed) => self.to < self.from,
            (MaxReplicas, Kind::MembershipChanged) => true,
            (Split, Kind::Split) => names(event.region) || names(event.other),
            _ if !names(event.region) => false,
            (TransferLeader, Kind::Elected) | (MoveReplica, Kind::Created | Kind::Promoted) => {
                event.store == self.to
            }
            (TransferLeader, Kind::Deposed) => event.store != self.to,
            (MoveReplica, Kind::Removed | Kind::Deposed) => event.store == self.from,
            // PD first moves the source's replicas to the stores of the target.
            (
                Merge,
                Kind::Created
                | Kind::Promoted
                | Kind::Removed
                | Kind::Merged
                | Kind::MergeRolledBack,
            )
            | (Merge | MoveReplica, Kind::MembershipChanged)
            | (_, Kind::Operator) => true,
            _ => false,
        }
    }
}

/// Sets the fault of each event that a request explains. The events are in order of time.
pub(crate) fn attribute(events: &mut [Event], mut requests: Vec<Request>) {
    requests.sort_by_key(|it| it.during.start);
    let (mut created, mut reshaped) = (BTreeMap::new(), BTreeMap::new());
    for event in events.iter_mut().filter(|it| it.fault.is_none()) {
        let begun = &requests[..requests.partition_point(|it| it.during.start <= event.at_ns)];
        let mut recent = begun.iter().rev().take(RECENT_MAX);
        let request = recent.find(|it| it.during.contains(&event.at_ns) && it.asks_for(event));
        event.fault = request.map(|it| it.fault);
        let replica = (event.store, event.region);
        match event.kind {
            Kind::Created => _ = created.insert(replica, event.fault),
            // Only a new replica's first snapshot was requested. Later ones follow from lag.
            Kind::SnapshotApplied => event.fault = created.remove(&replica).flatten(),
            // A lagging replica applies the same split or merge at any later time.
            Kind::Split | Kind::Merged if event.other.is_some() => {
                let change = (event.kind, event.region, event.other);
                event.fault = *reshaped.entry(change).or_insert(event.fault);
            }
            _ => {}
        }
    }
}
