//! The combinations that a run tried, and the situations that it reached.
//!
//! In: a history's events, and the cluster's samples and logs beside it. Out: a [`RunCoverage`],
//! part of verdict.json. No run's verdict rests on it. `campaigns` adds the runs up and knows what
//! was never tried.
//!
//! A cell counts operations that were in flight while a step of a fault was in force, if they were
//! about a key of the fault's region. The history says the fault, its victims, the region's bounds
//! and the requests to PD under way. The samples say the rest of the region's state. A state found
//! in neither is *not known*. A fault without an effect was none, so it has no cells.

mod finder;
mod lease;
mod samples;
mod server_events;

pub(crate) use finder::CoverageFinder;
pub use lease::LeaseSeen;
pub(crate) use samples::ClusterSamples;

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An enumeration whose values have a name in files, and a meaning for a person. Names of other
/// versions become the last value.
macro_rules! named_enum {
    ($(#[$doc:meta])* $type:ident: $($(#[$of:meta])* $word:ident $name:literal $description:literal,)+) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(from = "String", into = "String")]
        pub enum $type {
            $($(#[$of])* $word,)+
        }

        impl $type {
            /// Every value; the last one is not known.
            pub const ALL: &[Self] = &[$(Self::$word,)+];

            /// The name in files.
            pub fn name(self) -> &'static str {
                match self { $(Self::$word => $name,)+ }
            }

            /// The meaning, for a person.
            pub fn description(self) -> &'static str {
                match self { $(Self::$word => $description,)+ }
            }

            fn named(name: &str) -> Self {
                let known = Self::ALL.iter().find(|it| it.name() == name);
                *known.unwrap_or(&Self::ALL[Self::ALL.len() - 1])
            }
        }

        impl From<String> for $type {
            fn from(name: String) -> Self {
                Self::named(&name)
            }
        }

        impl From<$type> for String {
            fn from(word: $type) -> Self {
                word.name().to_owned()
            }
        }
    };
}

named_enum! {
    /// The part that a fault's victims have in its region.
    VictimRole:
    /// The leader's store.
    Leader "leader" "the store of the region's leader",
    /// Stores of other voters.
    Follower "follower" "stores of other voters",
    /// The leader's store and others.
    Both "both" "the leader's store and others",
    /// PD.
    Pd "pd" "PD",
    /// No process by itself.
    Nobody "nobody" "no single process: the network, or an entire region",
    /// Not told by the run's files.
    NotKnown "not-known" "not recorded in the run's files",
}

named_enum! {
    /// The state of a fault's region just before the fault struck.
    RegionState:
    /// Nothing is under way.
    Idle "idle" "nothing was in progress",
    /// No leader serves.
    Electing "electing" "no leader could serve: it or a majority was down or cut off",
    /// A replica waits for a snapshot.
    Snapshot "snapshot" "a replica waited for a snapshot",
    /// The region is being split.
    Splitting "splitting" "PD was asked to split it",
    /// The region is being merged.
    Merging "merging" "PD was asked to merge it",
    /// Replicas are being added or removed.
    Members "members" "replicas were being added, moved or removed",
    /// Not told by the run's files.
    NotKnown "not-known" "not recorded in the run's files",
}

named_enum! {
    /// The fate of an operation that a fault met.
    OperationFate:
    /// The operation succeeded.
    Ok "ok" "it succeeded",
    /// The operation certainly took no effect.
    Failed "failed" "it definitely had no effect",
    /// It is unknown whether the operation took effect.
    Unknown "unknown" "it may or may not have taken effect",
}

named_enum! {
    /// A situation that must happen now and then, or the runs test less than they seem to.
    Sometimes:
    /// A write was in flight at a leader that was paused.
    WriteAtPausedLeader "write-at-paused-leader" "a write was in flight when its leader was paused",
    /// A write was in flight at a leader that was killed.
    WriteAtKilledLeader "write-at-killed-leader" "a write was in flight when its leader was killed",
    /// The outcome of a write stayed unknown.
    WriteUnknown "write-unknown" "a write had an unknown outcome",
    /// A paused leader ran again after another one had taken over.
    OldLeaderResumed "old-leader-resumed" "a paused leader resumed after a new leader had taken over",
    /// A paused store ran again while others stayed paused.
    OldLeaderAlone "old-leader-alone" "a store with stale state ran while the others were paused",
    /// A client asked a store that did not lead the region.
    OldRoute "old-route" "a client sent a request with a stale route",
    /// A replica got a snapshot while clients were served.
    SnapshotUnderLoad "snapshot-under-load" "a replica received a snapshot under load",
    /// A region was split while clients were served.
    SplitUnderLoad "split-under-load" "a region was split under load",
    /// Regions were merged while clients were served.
    MergeUnderLoad "merge-under-load" "regions were merged under load",
    /// Replicas were added, moved or removed while clients were served.
    MembersUnderLoad "members-under-load" "a region's replicas changed under load",
    /// A region lost its majority.
    NoMajority "no-majority" "a region lost its majority",
    /// PD was away while clients were served.
    PdAway "pd-away" "clients were served while PD was unavailable",
    /// A fault began while another one was in force.
    Overlap "overlap" "a fault began while another was active",
    /// A situation of another version.
    Other "other" "a situation that this version does not know",
}

named_enum! {
    /// An event that a store reports in its own log.
    ServerEvent:
    /// A store won an election.
    Election "election" "a store won an election",
    /// A store applied a snapshot.
    Snapshot "snapshot" "a store applied a snapshot",
    /// A store applied a split.
    Split "split" "a store applied a split",
    /// A store applied a merge.
    Merge "merge" "a store applied a merge",
    /// A store applied a change of a region's replicas.
    Members "members" "a store applied a membership change",
    /// An event of another version.
    Other "other" "an event that this version does not know",
}

/// The numbers of the servers' events, by the name of the fault in force.
pub type ServerEventCounts = BTreeMap<String, BTreeMap<ServerEvent, u64>>;

/// Adds counts to sums.
pub fn add_counts<K: Ord + Clone>(sums: &mut BTreeMap<K, u64>, counts: &BTreeMap<K, u64>) {
    for (key, count) in counts {
        let sum = sums.entry(key.clone()).or_default();
        *sum = sum.saturating_add(*count);
    }
}

impl Sometimes {
    /// Every situation that this version looks for.
    pub fn looked_for() -> impl Iterator<Item = Self> {
        Self::ALL.iter().copied().filter(|it| *it != Self::Other)
    }
}

/// A combination that can be tried. In files it is a text, its parts in this order between slashes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct CoverageCell {
    /// The fault's name.
    pub fault: String,
    /// The part of the fault's victims in its region.
    pub victim: VictimRole,
    /// The region's state.
    pub region: RegionState,
    /// The name of the operation in flight.
    pub operation: String,
    /// The operation's fate.
    pub fate: OperationFate,
}

impl From<CoverageCell> for String {
    fn from(cell: CoverageCell) -> Self {
        let CoverageCell { fault, victim, region, operation, fate } = cell;
        [&*fault, victim.name(), region.name(), &*operation, fate.name()].join("/")
    }
}

impl From<String> for CoverageCell {
    fn from(text: String) -> Self {
        let mut parts = text.rsplitn(5, '/');
        let mut part = || parts.next().unwrap_or_default();
        let (fate, operation) = (OperationFate::named(part()), part().to_owned());
        let (region, victim) = (RegionState::named(part()), VictimRole::named(part()));
        Self { fault: part().to_owned(), victim, region, operation, fate }
    }
}

/// The coverage of one run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct RunCoverage {
    /// The number of operations met, by combination.
    pub cells: BTreeMap<CoverageCell, u64>,
    /// True for each situation that was reached; those that the files cannot tell are absent.
    pub sometimes: BTreeMap<Sometimes, bool>,
    /// The events in the stores' logs during each fault and the recovery from it. A fault is absent
    /// if the logs cannot tell.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub server_events: ServerEventCounts,
    /// The end of the leaders' lease, if a leader without followers answered reads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<LeaseSeen>,
}

impl RunCoverage {
    /// Returns true if the history is not one of our runs.
    pub fn is_empty(&self) -> bool {
        self.cells.is_empty() && self.sometimes.is_empty()
    }

    /// Adds another part of the run.
    pub(crate) fn merge(&mut self, other: &Self) {
        let Self { cells, sometimes, server_events, lease } = other;
        add_counts(&mut self.cells, cells);
        for (fault, events) in server_events {
            add_counts(self.server_events.entry(fault.clone()).or_default(), events);
        }
        self.lease = self.lease.or(*lease);
        for (situation, reached) in sometimes {
            *self.sometimes.entry(*situation).or_default() |= reached;
        }
    }
}

#[cfg(test)]
mod tests;
