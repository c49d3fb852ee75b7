//! What happened in a run, as typed events on the run's clock.
//!
//! A [`Recording`] observes a history, and then reads the servers' logs and the samples of the
//! cluster. The resulting [`Timeline`] is plain data. It explains a verdict and never changes one,
//! and it does not know which defect was switched on.

mod alignment;
mod changes;
mod checksums;
mod clock;
mod event;
mod fact;
mod faults;
mod follower;
mod intervals;
mod key_space;
mod lineage;
mod logs;
mod offsets;
mod operation;
mod recording;
mod region;
mod replay;
mod requests;
mod responder;
mod routes;
mod samples;
mod series;
mod state;
#[cfg(test)]
mod tests;
mod units;

pub use changes::RoleChange;
pub(crate) use checksums::Checksum;
pub use clock::SIMULATED_EPOCH_MS;
pub use event::{Campaign, Event, Kind, LogRef};
pub use follower::Follower;
pub use lineage::{Lineage, RegionChange};
pub use logs::{
    Line, LogEntry, Repetition, format_line, repetitions, visit_fatal_lines, visit_logged_events,
    visit_logs, visit_logs_during,
};
pub use operation::{Operation, Outcome};
pub use recording::Recording;
pub use region::{RegionBounds, Role};
pub use responder::Responder;
pub use samples::SampleLines;

use std::ops::RangeInclusive;

/// The operations and events of a run, and the state of its cluster at any time.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Timeline {
    events: Vec<Event>,
    operations: Vec<Operation>,
    attempts: Vec<operation::StoreAttempt>,
    keys: key_space::KeySpace,
    state: state::ClusterState,
    routes: routes::Routes,
    checksums: Vec<Checksum>,
    gaps: Vec<String>,
    /// The stores whose logs were read to their end, and state facts.
    logged: std::collections::BTreeSet<u64>,
    uncertainty_ns: u64,
}

impl Timeline {
    /// The events in order of time. Those of the cluster's setup have the time 0.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// The operations in order of their invocations.
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// The operation whose invocation has this index in the history.
    pub fn operation(&self, event: u64) -> Option<&Operation> {
        let found = self.operations.binary_search_by_key(&event, |it| it.event);
        found.ok().map(|at| &self.operations[at])
    }

    /// Returns false if no operation has a responder or a region, as in most imported histories.
    pub fn locates_operations(&self) -> bool {
        !self.attempts.is_empty() || self.keys.has_regions()
    }

    /// The region that held a client's key.
    pub fn region_of(&self, key: &[u8], at_ns: u64) -> Option<u64> {
        self.keys.region_of(key, at_ns)
    }

    /// The regions that held a client's key, if the run recorded their bounds and versions.
    pub fn lineage(&self, key: &[u8]) -> Option<Lineage<'_>> {
        self.keys.lineage(key).filter(|it| !it.interval.stays.is_empty())
    }

    /// A replica's role and term. A paused store keeps its role, and a dead one has none.
    pub fn role(&self, store: u64, region: u64, at_ns: u64) -> Option<(Role, Option<u64>)> {
        self.state.role(store, region, at_ns)
    }

    /// The stores with a voter of the region, in order. A joint configuration has old and new ones.
    pub fn voters(&self, region: u64, at_ns: u64) -> &[u64] {
        let members = self.state.regions.get(&region).and_then(|it| it.members.at(at_ns));
        members.map_or(&[], |it| &it.voters)
    }

    /// Returns true if the store was paused or dead.
    pub fn is_down(&self, store: u64, at_ns: u64) -> bool {
        self.state.process(store, at_ns) != state::Process::Running
    }

    /// Returns whether a replica sought votes in a span of time, if its whole log was read.
    pub(crate) fn has_campaigned(
        &self,
        store: u64,
        region: u64,
        during: &RangeInclusive<u64>,
    ) -> Option<bool> {
        let beliefs = self.state.regions.get(&region).and_then(|it| it.replicas.get(&store));
        let is_candidate = |it: &state::Belief| matches!(it, Some((Role::Candidate, _)));
        let has = beliefs.is_some_and(|all| {
            let mut later =
                all.after(*during.start()).iter().take_while(|it| it.0 <= *during.end());
            all.at(*during.start()).is_some_and(is_candidate) || later.any(|it| is_candidate(&it.1))
        });
        (has || self.logged.contains(&store)).then_some(has)
    }

    /// The stores that logged two votes in a term. One that was killed in between may not have sent
    /// the first.
    pub(crate) fn double_voters(&self, region: u64, term: u64) -> impl Iterator<Item = u64> {
        self.state.double_votes.range([region, term, 0]..=[region, term, u64::MAX]).map(|it| it[2])
    }

    /// The stores that voted in a term for a candidate whose log was behind their own.
    pub(crate) fn unsafe_voters(&self, region: u64, term: u64) -> impl Iterator<Item = u64> {
        self.state.unsafe_votes.range([region, term, 0]..=[region, term, u64::MAX]).map(|it| it[2])
    }

    /// The results of TiKV's consistency check, in order of time.
    pub(crate) fn checksums(&self) -> &[Checksum] {
        &self.checksums
    }

    /// How far the time of a logged event may be off, apart from rounding. It is 0 with one clock.
    pub(crate) fn uncertainty_ns(&self) -> u64 {
        self.uncertainty_ns
    }

    /// What the run's files lack, in short sentences.
    pub fn gaps(&self) -> &[String] {
        &self.gaps
    }
}
