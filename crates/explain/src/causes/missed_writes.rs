//! Derives a failure's [`Cause`] from the writes that its wrong replicas lacked.
//!
//! Under churn some event is always near, so only the events on one write's path are *suspects*.
//! The path begins with the request that carried the write, and ends when a replica is first seen
//! to lack it. Evidence then clears parts of the path:
//!
//! - A breach of Raft's rules explains the loss, whatever else has happened.
//! - A write that any replica has held was not lost in flight.
//! - What preceded a replica's last correct read did not damage its copy.
//! - A snapshot replaces a copy, so earlier events matter only on its sender, and not even there if
//!   the sender still held the write afterwards.
//!
//! A suspect of the failure is one that two thirds of its missed writes share.

use crate::{
    Cause, Mechanism,
    causes::{
        blame::{Blame, Ground},
        circumstance::{Circumstances, Fact, Side},
    },
    scene::{Request, SLACK_NS, Scene, Sighting},
    timeline::{Event, Kind, Role},
};
use histories::fault::ReplicaEntry;
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

/// The number of a failure's missed writes that are examined.
pub(crate) const EXAMINED_MAX: usize = 16;
/// So many missed writes corroborate an event that one could meet by chance.
const CORROBORATING_MIN: usize = 3;
/// The number of snapshots through which a copy is traced back.
const SNAPSHOTS_MAX: usize = 8;

/// The events of the write's store that can catch a write in flight.
const IN_FLIGHT: [(Kind, Mechanism); 5] = [
    (Kind::Split, Mechanism::WriteDuringSplit),
    (Kind::Merged, Mechanism::WriteDuringMerge),
    (Kind::MergeRolledBack, Mechanism::WriteDuringMerge),
    (Kind::Deposed, Mechanism::WriteDuringLeaderChange),
    (Kind::MembershipChanged, Mechanism::WriteDuringMembershipChange),
];
/// The events that can change a replica's copy in place.
const IN_PLACE: [(Kind, Mechanism); 4] = [
    (Kind::Restarted, Mechanism::AfterRestart),
    (Kind::Merged, Mechanism::AfterMerge),
    (Kind::MergeRolledBack, Mechanism::AfterMerge),
    (Kind::Split, Mechanism::AfterSplit),
];

/// A write that a replica lacked.
pub(crate) struct MissedWrite<'a> {
    /// The write, and the first response that lacked it.
    pub sighting: Sighting<'a>,
    /// The requests that carried it. If empty, its operation's own request stands in.
    pub flights: Vec<Flight>,
    /// The replicas that are known to have held it.
    pub holders: Vec<Holder>,
}

/// A request that a store has acknowledged.
pub(crate) struct Flight {
    pub store: u64,
    pub during: RangeInclusive<u64>,
}

/// A store whose replica held a write at some time.
pub(crate) struct Holder {
    pub store: u64,
    pub at_ns: u64,
}

/// Returns the cause of a failure.
pub(crate) fn cause(scene: &Scene<'_>, mut writes: Vec<MissedWrite<'_>>) -> Cause {
    // The keys on which replicas differ are a failure of their own, which may have another cause.
    if writes.iter().any(|write| write.other_copies(scene).is_empty()) {
        writes.retain(|write| write.other_copies(scene).is_empty());
    }
    let mut votes: BTreeMap<Mechanism, usize> = BTreeMap::new();
    for write in &mut writes {
        let others = write.other_copies(scene);
        write.holders.extend(others);
        for suspect in write.suspects(scene) {
            *votes.entry(suspect).or_default() += 1;
        }
    }
    votes.retain(|_, count| 3 * *count >= 2 * writes.len());
    let were_held = writes.iter().all(|write| !write.holders.is_empty());
    let are_many = writes.len() >= CORROBORATING_MIN;
    let cause = Cause::among(votes.into_keys().collect(), were_held || are_many);
    // A whole transaction lasts so long that it often meets an event by chance.
    let is_in_flight = IN_FLIGHT.iter().any(|(_, mechanism)| cause.decided() == Some(*mechanism));
    if is_in_flight && !are_many && !writes.iter().any(MissedWrite::has_exact_flight) {
        return Cause::Undecided(cause.suspects());
    }
    cause
}

/// Returns what can have damaged a copy, given its replica's events since it was last right, in
/// order of time.
pub(crate) fn suspects_of_copy(events: &[&Event]) -> BTreeSet<Mechanism> {
    let snapshot = events.iter().rposition(|event| event.kind == Kind::SnapshotApplied);
    let later = &events[snapshot.unwrap_or(0)..];
    let in_place = IN_PLACE.iter().filter(|(kind, _)| later.iter().any(|own| own.kind == *kind));
    let in_place = in_place.map(|(_, mechanism)| *mechanism);
    in_place.chain(snapshot.map(|_| Mechanism::AfterSnapshot)).collect()
}

impl Holder {
    /// Returns the store of a correct read, if that is known.
    pub fn of(read: &Request<'_>) -> Option<Self> {
        Some(Self { store: read.store()?, at_ns: read.invoke_ns })
    }
}

impl<'a> MissedWrite<'a> {
    /// Returns a write outside any transaction, with the reads that returned it.
    pub fn of(scene: &Scene<'_>, sighting: Sighting<'a>) -> Self {
        let holders = scene.witnesses(&sighting).iter().filter_map(Holder::of).collect();
        Self { sighting, flights: Vec::new(), holders }
    }

    fn has_exact_flight(&self) -> bool {
        let write = self.sighting.write.as_ref();
        !self.flights.is_empty() || write.is_some_and(|write| write.name != "txn")
    }

    /// The replicas whose copies differed from the wrong one's at the end of the run.
    fn other_copies(&self, scene: &Scene<'_>) -> Vec<Holder> {
        let mut differences = scene.case.comparison.iter().flat_map(|all| &all.differences);
        let Some(difference) = differences.find(|own| own.key.0 == self.sighting.key) else {
            return Vec::new();
        };
        let copies = &difference.replicas;
        let reader = self.sighting.read.store();
        let Some((_, wrong)) = copies.iter().find(|(store, _)| Some(*store) == reader) else {
            return Vec::new();
        };
        let others = copies
            .iter()
            .filter(|(_, copy)| copy != wrong && !matches!(copy, ReplicaEntry::Locked(_)));
        others.map(|(store, _)| Holder { store: *store, at_ns: u64::MAX }).collect()
    }

    fn suspects(&self, scene: &Scene<'_>) -> BTreeSet<Mechanism> {
        let Sighting { read, write, .. } = &self.sighting;
        let Some((reader, write)) = read.store().zip(write.as_ref()) else {
            return BTreeSet::new();
        };
        let has_other_writer = write.store() != Some(reader);
        if let Some(breach) = self.breach_of_raft(scene) {
            return BTreeSet::from([breach]);
        }
        if has_other_writer && read.role() == Some(Role::StaleLeader) {
            return BTreeSet::from([Mechanism::FormerLeader]);
        }
        let sent_ns = self.flights.iter().map(|flight| *flight.during.start()).min();
        let sent_ns = sent_ns.unwrap_or(write.invoke_ns);
        let mut suspects = self.of_copy(scene, reader, sent_ns);
        // A follower may only have been behind, whatever has happened to its copy.
        let is_follower = matches!(read.role(), Some(Role::Follower | Role::Learner));
        let may_be_damaged = suspects.iter().any(|suspect| !suspect.is_routine());
        if is_follower && may_be_damaged && self.other_copies(scene).is_empty() {
            suspects.insert(Mechanism::FollowerRead);
        }
        let has_happened = |store, kind| {
            let since_write = sent_ns..=read.end_ns;
            scene.possible_events((store, kind), since_write, &self.sighting).len() > 0
        };
        if has_other_writer && has_happened(reader, Kind::Elected) {
            suspects.insert(Mechanism::AfterLeaderChange);
        }
        let is_replicated = self.holders.iter().any(|holder| Some(holder.store) != write.store());
        if is_replicated {
            return suspects;
        }
        // The write's store may have had the only copy.
        if has_other_writer && write.store().is_some_and(|own| has_happened(own, Kind::Restarted)) {
            suspects.insert(Mechanism::AfterRestart);
        }
        let mut in_flight = self.in_flight(scene, write);
        if !self.holders.is_empty() {
            in_flight.retain(|suspect| *suspect == Mechanism::WriteDuringLeaderChange);
        }
        // The reader applies the same merge later than the write's store.
        if in_flight.contains(&Mechanism::WriteDuringMerge) {
            suspects.remove(&Mechanism::AfterMerge);
        }
        suspects.extend(in_flight);
        suspects
    }

    fn breach_of_raft(&self, scene: &Scene<'_>) -> Option<Mechanism> {
        let circumstances = Circumstances::of(scene, &self.sighting);
        match Blame::of(scene, &self.sighting, &circumstances, true)?.ground {
            Ground::SharedTerm(_) | Ground::ElectedAlone(_) | Ground::UnsafeVote(_) => {
                Some(Mechanism::WrongElection)
            }
            Ground::Authority((Fact::Alone | Fact::Role(_), Side::Write)) => {
                Some(Mechanism::WriteWithoutMajority)
            }
            _ => None,
        }
    }

    /// What happened to the write's region between its request and the response.
    fn in_flight(&self, scene: &Scene<'_>, write: &Request<'_>) -> BTreeSet<Mechanism> {
        let own = self.flight_of_operation(scene, write);
        let mut suspects = BTreeSet::new();
        for Flight { store, during } in self.flights.iter().chain(&own) {
            let during = *during.start()..=during.end().saturating_add(SLACK_NS);
            for (kind, mechanism) in IN_FLIGHT {
                if scene.possible_events((*store, kind), during.clone(), &self.sighting).len() > 0 {
                    suspects.insert(mechanism);
                }
            }
        }
        suspects
    }

    /// The last attempt of a raw write. Of a transaction without recorded requests, only the whole
    /// duration is known.
    fn flight_of_operation(&self, scene: &Scene<'_>, write: &Request<'_>) -> Option<Flight> {
        if !self.flights.is_empty() || !write.is_acknowledged {
            return None;
        }
        let timeline = scene.case.timeline;
        let operation = timeline.operation(write.operation).filter(|own| own.name != "txn");
        let attempt = operation.and_then(|own| timeline.last_attempt(own, self.sighting.key));
        let during = attempt.unwrap_or(write.invoke_ns..=write.end_ns);
        Some(Flight { store: write.store()?, during })
    }

    /// What happened to the reader's copy, and to those that it came from, since it was last right.
    fn of_copy(&self, scene: &Scene<'_>, reader: u64, sent_ns: u64) -> BTreeSet<Mechanism> {
        let mut suspects = BTreeSet::new();
        let mut store = reader;
        let mut until_ns = self.sighting.read.end_ns;
        for _ in 0..SNAPSHOTS_MAX {
            let before_ns = until_ns.min(self.sighting.read.invoke_ns);
            let held_ns = self.times_held(store).filter(|at_ns| *at_ns < before_ns);
            let during = held_ns.fold(sent_ns, u64::max)..=until_ns;
            let kinds = [Kind::SnapshotApplied].into_iter().chain(IN_PLACE.map(|(kind, _)| kind));
            let of_kind =
                |kind| scene.possible_events((store, kind), during.clone(), &self.sighting);
            let mut events: Vec<&Event> = kinds.flat_map(of_kind).collect();
            events.sort_by_key(|event| event.at_ns);
            suspects.extend(suspects_of_copy(&events));

            let snapshot = events.iter().rfind(|event| event.kind == Kind::SnapshotApplied);
            let Some((sender, applied_ns)) = snapshot.and_then(|own| Some((own.other?, own.at_ns)))
            else {
                break;
            };
            if self.times_held(sender).any(|at_ns| at_ns >= applied_ns) {
                break;
            }
            store = sender;
            until_ns = applied_ns;
        }
        suspects
    }

    fn times_held(&self, store: u64) -> impl Iterator<Item = u64> {
        self.holders.iter().filter(move |holder| holder.store == store).map(|holder| holder.at_ns)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Kind::{Elected, Merged, Restarted, SnapshotApplied, Split};
    use Mechanism::{AfterMerge, AfterRestart, AfterSnapshot, AfterSplit};

    fn cause_after(kinds: &[Kind], is_corroborated: bool) -> Cause {
        let event = |kind: &Kind| Event::new(1, Some(1), *kind, String::new());
        let events: Vec<Event> = kinds.iter().map(event).collect();
        Cause::among(suspects_of_copy(&Vec::from_iter(&events)), is_corroborated)
    }

    #[test]
    fn a_snapshot_clears_earlier_events_and_a_split_counts_only_alone() {
        for (kinds, expected) in [
            (&[Restarted, Merged, SnapshotApplied, Split][..], Cause::Decided(AfterSnapshot)),
            (&[Restarted, Elected, Split], Cause::Decided(AfterRestart)),
            (&[SnapshotApplied, Merged], Cause::Undecided([AfterSnapshot, AfterMerge].into())),
            (&[Split], Cause::Undecided([AfterSplit].into())),
            (&[], Cause::UNKNOWN),
        ] {
            assert_eq!(cause_after(kinds, false), expected, "{kinds:?}");
        }
        assert_eq!(cause_after(&[Split], true), Cause::Decided(AfterSplit));
    }
}
