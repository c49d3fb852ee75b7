//! The kinds of event that a bug can need.

use crate::{Component, timeline::Kind};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A kind of event that can set a bug off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Trigger {
    /// A store started again.
    Restart,
    /// A replica applied a snapshot.
    Snapshot,
    /// A replica applied a merge, or rolled one back.
    Merge,
    /// A replica applied a split.
    Split,
    /// A store was paused.
    Pause,
    /// A region got another leader.
    LeaderChange,
}

impl Trigger {
    /// Every kind.
    pub const ALL: [Self; 6] =
        [Self::Restart, Self::Snapshot, Self::Merge, Self::Split, Self::Pause, Self::LeaderChange];

    /// The trigger that an event of this kind is.
    pub fn of(kind: Kind) -> Option<Self> {
        match kind {
            Kind::Restarted => Some(Self::Restart),
            Kind::SnapshotApplied => Some(Self::Snapshot),
            Kind::Merged | Kind::MergeRolledBack => Some(Self::Merge),
            Kind::Split => Some(Self::Split),
            Kind::Paused | Kind::Resumed => Some(Self::Pause),
            Kind::Elected | Kind::Deposed => Some(Self::LeaderChange),
            _ => None,
        }
    }

    /// The component that handles such events, if only one does.
    pub fn component(self) -> Option<Component> {
        match self {
            Self::Restart => Some(Component::Recovery),
            Self::Snapshot => Some(Component::Snapshots),
            Self::Merge | Self::Split => Some(Component::SplitsAndMerges),
            Self::Pause | Self::LeaderChange => None,
        }
    }
}

impl fmt::Display for Trigger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Restart => "a restart",
            Self::Snapshot => "a snapshot",
            Self::Merge => "a merge",
            Self::Split => "a split",
            Self::Pause => "a pause",
            Self::LeaderChange => "a change of leader",
        })
    }
}
