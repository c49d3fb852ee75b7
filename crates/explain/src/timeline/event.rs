//! The events of a timeline.

use crate::timeline::RegionBounds;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Something that happened to a server or a replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// Nanoseconds since the run's start.
    pub at_ns: u64,
    /// The store that it happened to.
    pub store: Option<u64>,
    /// The region, unless the event concerns a whole server.
    pub region: Option<u64>,
    /// What happened.
    pub kind: Kind,
    /// The term that a leader won, or in which it stepped down.
    pub term: Option<u64>,
    /// What began an election, if the log tells.
    pub campaign: Option<Campaign>,
    /// True if the logs show that no other replica voted in an election.
    pub is_unsupported: bool,
    /// A snapshot's sender; the store that was added, promoted or removed; the other region of a
    /// merge; or the region that this one was split from.
    pub other: Option<u64>,
    /// The index of the fault that did or requested it.
    pub fault: Option<u64>,
    /// True if it ends a disturbance, such as a pause of PD.
    pub is_healing: bool,
    /// A predicate whose subject is the store, or a whole clause if there is no store. It may quote
    /// the run's files, so it must be escaped.
    pub text: String,
    /// True if the event or its time was deduced rather than recorded.
    pub inferred: bool,
    /// The line that shows it.
    pub log: Option<LogRef>,
    /// The keys of a snapshot, of a region before its split, or of a new part.
    pub(crate) bounds: Option<Box<RegionBounds>>,
    /// When the first replica applied the same merge.
    pub(crate) first_applied_ns: Option<u64>,
}

impl Event {
    /// Creates a recorded event without details.
    pub fn new(at_ns: u64, store: Option<u64>, kind: Kind, text: String) -> Self {
        let (region, term, other, fault, log) = (None, None, None, None, None);
        Self {
            at_ns,
            store,
            region,
            kind,
            term,
            campaign: None,
            is_healing: false,
            is_unsupported: false,
            other,
            fault,
            text,
            inferred: false,
            log,
            bounds: None,
            first_applied_ns: None,
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.store {
            Some(store) => write!(f, "store-{store} {}", self.text),
            None => f.write_str(&self.text),
        }
    }
}

/// Why a replica stood for election.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Campaign {
    /// The leader told it to, after sending it the whole log.
    Transfer,
    /// It had not heard from a leader.
    Timeout,
}

/// A line of a log.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct LogRef {
    /// The path below the run directory.
    pub file: String,
    /// The line's number, from 1.
    pub line: u64,
    /// Its message, shortened.
    pub text: String,
}

/// The kinds of event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A store was paused or frozen.
    Paused,
    /// A store was resumed or thawed.
    Resumed,
    /// A store was killed or shut down, or lost its disk or power.
    Killed,
    /// A store was started again.
    Restarted,
    /// A store exited by itself.
    Crashed,
    /// Any other fault began. Each victim has an event.
    Disturbed,
    /// Such a fault ended.
    Restored,
    /// The nemesis asked PD for a change.
    Requested,
    /// PD was paused, resumed, killed or restarted, crashed, or got a new leader.
    Pd,
    /// PD began or ended an operator.
    Operator,
    /// Another tool's nemesis acted.
    Foreign,
    /// A store created an empty replica.
    Created,
    /// A replica applied a snapshot.
    SnapshotApplied,
    /// A replica applied its own promotion to voter.
    Promoted,
    /// A replica became leader.
    Elected,
    /// A leader stepped down.
    Deposed,
    /// A store destroyed its replica.
    Removed,
    /// A replica applied any other membership change.
    MembershipChanged,
    /// A replica applied a split. The old region and each new one have an event.
    Split,
    /// A replica applied a merge. The source and the target each have an event.
    Merged,
    /// A replica rolled a merge back.
    MergeRolledBack,
}
