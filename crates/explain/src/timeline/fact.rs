//! What one source states, before it is related to the others.

use crate::timeline::{Campaign, Event, Kind, LogRef, RegionBounds, Role, region::Members};

/// A statement of a log, a sample or the nemesis.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Fact {
    /// Negative during the cluster's setup.
    pub at_ns: i64,
    pub store: Option<u64>,
    pub region: Option<u64>,
    pub what: What,
    /// The region as the source describes it.
    pub described: Option<Box<Description>>,
    pub fault: Option<u64>,
    pub is_healing: bool,
    pub inferred: bool,
    pub log: Option<LogRef>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum What {
    /// An event whose text needs no context.
    Event(Kind, String),
    /// A store began to work, for the first time or again.
    Started,
    Became(Role, u64),
    /// A replica in this term began to seek the next.
    Campaigned(Campaign, u64),
    /// A replica voted for another peer.
    Voted {
        peer: u64,
        term: u64,
        /// True if that peer's log was behind the voter's.
        is_behind: bool,
    },
    /// A candidate got a vote in this term. The voter may have been killed before logging it.
    Supported(u64),
    Created,
    SnapshotSent,
    SnapshotApplied {
        from: Option<u64>,
    },
    /// The changes of membership, by store.
    Changed(Vec<(u64, Change)>),
    /// The described region is being split.
    Split,
    /// The described region is a new part of a split.
    SplitOff,
    /// The described region is merged into the fact's region.
    Merged {
        source: u64,
    },
    Destroyed,
    /// A replica applied the order to compute a checksum.
    BeganCheck {
        index: u64,
    },
    /// A replica had its leader's checksum at this index.
    PassedCheck {
        index: u64,
    },
    /// Nothing but the description.
    Described,
    /// PD reported that the store leads the region.
    SeenLeading,
    /// PD reported the region's peers.
    SeenMembers(Members),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    AddedLearner,
    Promoted,
    Demoted,
    Removed,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Description {
    /// None if the log redacts keys.
    pub bounds: Option<RegionBounds>,
    /// The version of the membership, or 0 if the source does not state the members.
    pub conf_ver: u64,
    pub members: Members,
}

impl Fact {
    pub fn new(at_ns: u64, store: Option<u64>, region: Option<u64>, what: What) -> Self {
        let at_ns = i64::try_from(at_ns).unwrap_or(i64::MAX);
        Self {
            at_ns,
            store,
            region,
            what,
            described: None,
            fault: None,
            is_healing: false,
            inferred: false,
            log: None,
        }
    }

    /// Creates a report of PD.
    pub fn seen(at_ns: u64, store: Option<u64>, region: u64, what: What) -> Self {
        Self { inferred: true, ..Self::new(at_ns, store, Some(region), what) }
    }

    /// Creates PD's report of a region's peers.
    pub fn of_members(at_ns: u64, region: u64, mut members: Members) -> Self {
        members.voters.sort_unstable();
        members.learners.sort_unstable();
        Self::seen(at_ns, None, region, What::SeenMembers(members))
    }

    /// Creates PD's report of a region's bounds.
    pub fn of_bounds(at_ns: u64, bounds: RegionBounds) -> Self {
        let fact = Self::seen(at_ns, None, bounds.id, What::Described);
        let described = Description { bounds: Some(bounds), ..Description::default() };
        Self { described: Some(Box::new(described)), ..fact }
    }

    /// The time, where the setup counts as the run's start.
    pub fn run_ns(&self) -> u64 {
        self.at_ns.max(0) as u64
    }

    pub fn bounds(&self) -> Option<&RegionBounds> {
        self.described.as_ref()?.bounds.as_ref()
    }

    /// Creates an event for which this is the evidence.
    pub fn event(&self, kind: Kind, text: impl Into<String>) -> Event {
        let Self { store, region, fault, is_healing, inferred, .. } = *self;
        let event = Event::new(self.run_ns(), store, kind, text.into());
        Event { region, fault, is_healing, inferred, log: self.log.clone(), ..event }
    }
}
