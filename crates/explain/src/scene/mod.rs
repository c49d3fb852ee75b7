//! Places operations on the timeline, and finds the events of their replicas.

mod key_events;
mod replication;

use crate::{
    case::Case,
    timeline::{Event, Kind, Operation, Responder, Role},
};
use checker::{CallKind, FindingKind, trace::Access};
use key_events::KeyEvents;
use replication::Progress;
use std::{cell::OnceCell, collections::BTreeMap, ops::RangeInclusive};

/// Logs have whole milliseconds on another clock, so their times are off by up to this much.
pub(crate) const SLACK_NS: u64 = 3_000_000;
pub(crate) const SECOND_NS: u64 = 1_000_000_000;
/// The number of latest events of one kind that are searched.
const SEARCHED_MAX: usize = 64;
/// The number of latest faults of a store among which an active one is sought.
const OVERLAPPING_MAX: usize = 8;
/// Votes arrive within this time.
const VOTE_NS: u64 = 100_000_000;

/// A case, with its events by store and kind.
pub(crate) struct Scene<'a> {
    pub case: &'a Case<'a>,
    by_store: BTreeMap<(Option<u64>, Kind), Vec<&'a Event>>,
    by_key: KeyEvents<'a>,
    pub progress: OnceCell<Progress>,
    /// True if the checker has named a stale read.
    pub has_stale_reads: bool,
    /// The elections of each region and term.
    pub elections: BTreeMap<(u64, u64), Vec<&'a Event>>,
}

/// An operation on one key, with the replica that responded.
#[derive(Debug, Clone)]
pub(crate) struct Request<'a> {
    pub operation: u64,
    pub name: &'static str,
    pub invoke_ns: u64,
    /// The time of the response, or else of the request.
    pub end_ns: u64,
    pub is_acknowledged: bool,
    pub error: Option<&'a str>,
    pub by: Option<Responder>,
}

/// A read, and the write that decides whether it is correct.
#[derive(Debug, Clone)]
pub(crate) struct Sighting<'a> {
    pub key: &'a [u8],
    pub read: Request<'a>,
    pub write: Option<Request<'a>>,
    /// The last read that showed the write. Earlier events did not undo it.
    pub confirmed: Option<Request<'a>>,
}

impl Request<'_> {
    pub fn store(&self) -> Option<u64> {
        self.by.as_ref().map(|it| it.store)
    }

    /// The store, unless another may have responded.
    pub fn certain_store(&self) -> Option<u64> {
        self.by.filter(|it| it.alternative.is_none()).map(|it| it.store)
    }

    pub fn role(&self) -> Option<Role> {
        self.by.as_ref()?.role
    }

    pub fn region(&self) -> Option<u64> {
        self.by.as_ref()?.region
    }
}

impl<'a> Scene<'a> {
    pub fn of(case: &'a Case<'a>) -> Self {
        let by_key = KeyEvents::of(case.timeline.events());
        let mut scene = Self {
            case,
            by_key,
            progress: OnceCell::new(),
            has_stale_reads: case
                .checked
                .findings
                .iter()
                .any(|it| it.kind == FindingKind::StaleRead),
            by_store: BTreeMap::new(),
            elections: BTreeMap::new(),
        };
        for event in case.timeline.events() {
            // Whatever preceded the run has the time zero.
            let own = scene.by_store.entry((event.store, event.kind)).or_default();
            own.extend((event.at_ns > 0).then_some(event));
            if let (Kind::Elected, Some(term)) =
                (event.kind, event.region.zip(event.term).filter(|_| !event.inferred))
            {
                scene.elections.entry(term).or_default().push(event);
            }
        }
        scene
    }

    pub fn request(&self, key: &[u8], operation: &'a Operation) -> Request<'a> {
        Request {
            operation: operation.event,
            name: operation.name,
            invoke_ns: operation.invoke_ns,
            end_ns: operation.finish_ns.unwrap_or(operation.invoke_ns),
            is_acknowledged: operation.outcome == crate::timeline::Outcome::Ok,
            error: operation.error.as_deref(),
            by: self.case.timeline.responder(operation, key),
        }
    }

    pub fn access(&self, key: &[u8], access: &Access) -> Request<'a> {
        let unrecorded = || Request {
            operation: access.operation,
            name: match access.call {
                CallKind::Get => "get",
                CallKind::ScanKeys => "scan",
                CallKind::Put | CallKind::Expiry => "put",
                CallKind::Delete => "delete",
                CallKind::Cas => "cas",
            },
            invoke_ns: access.invoke_ns,
            end_ns: access.finish_ns.unwrap_or(access.invoke_ns),
            is_acknowledged: access.finish_ns.is_some() && !access.has_failed,
            error: None,
            by: None,
        };
        let recorded = access.client.and_then(|_| self.case.timeline.operation(access.operation));
        let mut request = recorded.map_or_else(unrecorded, |it| self.request(key, it));
        if access.wrong.is_some() && access.wrote.is_none() {
            request.by = self.deposed_alternative(&request).or(request.by);
        }
        request
    }

    /// Of two leaders that may have served a wrong read, the deposed one is far likelier.
    fn deposed_alternative(&self, read: &Request<'_>) -> Option<Responder> {
        let by = read.by.filter(|it| it.inferred)?;
        let store = by.alternative?;
        let (role, term) = self.case.timeline.role(store, by.region?, read.invoke_ns)?;
        let other = Responder { store, role: Some(role), term, alternative: Some(by.store), ..by };
        (role == Role::StaleLeader).then_some(other)
    }

    /// How far the time of an event may be off. The history dates faults, and logs all else.
    fn uncertainty_ns(&self, kind: Kind) -> u64 {
        use Kind::{Disturbed, Killed, Paused, Restarted, Restored, Resumed};
        let is_recorded =
            matches!(kind, Paused | Resumed | Killed | Restarted | Disturbed | Restored);
        if is_recorded { 0 } else { self.case.timeline.uncertainty_ns() }
    }

    /// The events of one kind on a store's replica of the key that are certain to lie in a span of
    /// time, the latest first.
    pub fn events(
        &self,
        (store, kind): (u64, Kind),
        during: RangeInclusive<u64>,
        sighting: &Sighting<'_>,
    ) -> std::vec::IntoIter<&'a Event> {
        let off_ns = self.uncertainty_ns(kind);
        let during = during.start().saturating_add(off_ns)..=during.end().saturating_sub(off_ns);
        self.dated_events((store, kind), during, sighting)
    }

    /// Like [`Self::events`], with all that may lie in the span.
    pub fn possible_events(
        &self,
        (store, kind): (u64, Kind),
        during: RangeInclusive<u64>,
        sighting: &Sighting<'_>,
    ) -> std::vec::IntoIter<&'a Event> {
        let off_ns = self.uncertainty_ns(kind);
        let during = during.start().saturating_sub(off_ns)..=during.end().saturating_add(off_ns);
        self.dated_events((store, kind), during, sighting)
    }

    fn dated_events(
        &self,
        (store, kind): (u64, Kind),
        during: RangeInclusive<u64>,
        sighting: &Sighting<'_>,
    ) -> std::vec::IntoIter<&'a Event> {
        if let Some(lineage) = self.case.timeline.lineage(sighting.key) {
            return self.by_key.latest(lineage, (store, kind), &during, SEARCHED_MAX).into_iter();
        }
        let all = self.by_store.get(&(Some(store), kind)).map_or(&[][..], Vec::as_slice);
        let begun = &all[..all.partition_point(|it| it.at_ns <= *during.end())];
        let within = begun.iter().rev().take_while(move |it| it.at_ns >= *during.start());
        let own = within.take(SEARCHED_MAX).copied().filter(|it| self.concerns(it, sighting));
        own.collect::<Vec<_>>().into_iter()
    }

    /// A store's latest fault other than a pause or a kill that was active in a span of time.
    pub fn disturbance(
        &self,
        store: u64,
        during: RangeInclusive<u64>,
        sighting: &Sighting<'_>,
    ) -> Option<&'a Event> {
        let ends = self.events((store, Kind::Restored), 0..=*during.start(), sighting);
        let is_over = |it: &Event| {
            ends.as_slice().iter().any(|end| end.fault == it.fault && end.at_ns >= it.at_ns)
        };
        let begun = self.events((store, Kind::Disturbed), 0..=*during.end(), sighting);
        begun.take(OVERLAPPING_MAX).find(|it| !is_over(it))
    }

    /// Returns false for an event of a region that did not hold the key.
    pub fn concerns(&self, event: &Event, sighting: &Sighting<'_>) -> bool {
        let Some(region) = event.region else { return true };
        if let Some(lineage) = self.case.timeline.lineage(sighting.key) {
            return lineage.concerns(event);
        }
        // Without bounds, only the regions that served the key are known.
        let at = |ns| self.case.timeline.region_of(sighting.key, ns);
        // A lagging replica splits and merges later than the region as a whole.
        let written_in = sighting.write.as_ref().and_then(Request::region);
        let written_in = written_in.filter(|it| match event.kind {
            Kind::Split => *it == region && !self.had_split_off(event, sighting.key),
            kind => kind == Kind::Merged,
        });
        let then = at(event.at_ns.saturating_sub(SLACK_NS)).or(sighting.read.region());
        let other = event.other.filter(|_| event.kind == Kind::Merged);
        [then, written_in, at(event.at_ns)]
            .iter()
            .flatten()
            .any(|it| *it == region || Some(*it) == other)
    }

    /// Returns true if the key had already left the region at this replica's previous split.
    fn had_split_off(&self, split: &Event, key: &[u8]) -> bool {
        let all = self.by_store.get(&(split.store, Kind::Split)).map_or(&[][..], Vec::as_slice);
        let earlier = &all[..all.partition_point(|it| it.at_ns < split.at_ns)];
        let previous = earlier.iter().rev().take(SEARCHED_MAX).find(|it| it.region == split.region);
        previous
            .and_then(|it| self.case.timeline.region_of(key, it.at_ns.saturating_add(SLACK_NS)))
            .is_some_and(|holder| Some(holder) != split.region)
    }

    /// Returns true if a store is known to have had no replica of the region that served a request.
    pub fn had_no_replica(&self, store: u64, request: &Request<'_>) -> bool {
        let (timeline, at_ns) = (self.case.timeline, request.end_ns);
        request.region().is_some_and(|region| {
            let voters = timeline.voters(region, at_ns);
            !voters.is_empty()
                && !voters.contains(&store)
                && timeline.role(store, region, at_ns).is_none()
        })
    }

    /// Returns true if at least half of a region's voters, apart from one store, were paused or dead
    /// throughout a span of time.
    pub fn lacks_majority(
        &self,
        store: u64,
        region: Option<u64>,
        during: RangeInclusive<u64>,
    ) -> bool {
        let (timeline, (from_ns, to_ns)) = (self.case.timeline, during.into_inner());
        let is_down = |other: &&u64| {
            **other != store && [from_ns, to_ns].iter().all(|ns| timeline.is_down(**other, *ns))
        };
        let off_ns = timeline.uncertainty_ns();
        [from_ns.saturating_sub(off_ns), to_ns.saturating_add(off_ns)].into_iter().all(|ns| {
            let voters = region.map_or(&[][..], |region| timeline.voters(region, ns));
            !voters.is_empty() && voters.iter().filter(is_down).count() * 2 >= voters.len()
        })
    }

    /// Returns true if no majority can have voted in an election.
    pub fn is_won_alone(&self, election: &Event) -> bool {
        let (Event { at_ns, region, .. }, timeline) = (election, self.case.timeline);
        let from_ns = at_ns.saturating_sub(VOTE_NS).saturating_sub(timeline.uncertainty_ns());
        let to_ns = at_ns.saturating_add(SLACK_NS).saturating_add(timeline.uncertainty_ns());
        election.is_unsupported
            || election.store.is_some_and(|it| {
                !timeline.is_down(it, from_ns) && self.lacks_majority(it, *region, from_ns..=to_ns)
            })
    }

    /// Returns true if the previous (`-1`) or next (`1`) key of the history lay in another region.
    pub fn is_at_edge(&self, key: &[u8], direction: isize, at_ns: u64) -> bool {
        let (keys, timeline) = (&self.case.checked.keys, self.case.timeline);
        let place = keys.binary_search_by(|it| it.key.0[..].cmp(key)).ok();
        let neighbour = place.and_then(|at| keys.get(at.checked_add_signed(direction)?));
        let region = neighbour.and_then(|it| timeline.region_of(&it.key.0, at_ns));
        region.zip(timeline.region_of(key, at_ns)).is_some_and(|(other, own)| other != own)
    }

    /// The operation that a client had open when it sent a request.
    pub(crate) fn operation_of(&self, client: i64, begin_ns: u64) -> Option<&'a Operation> {
        let operations = self.case.timeline.operations();
        let begun = &operations[..operations.partition_point(|it| it.invoke_ns <= begin_ns)];
        let own = begun.iter().rfind(|it| it.client == client);
        own.filter(|it| it.finish_ns.is_some_and(|ns| ns >= begin_ns))
    }
}

/// At most `most` items, evenly spread, beginning with the first.
pub(crate) fn spread<T>(all: &[T], most: usize) -> impl Iterator<Item = &T> {
    let taken = most.min(all.len());
    (0..taken).map(move |at| &all[at * all.len() / taken])
}
