//! The kinds of run. A [`RunKind`] has what a plan stores for its kind, and its [`Traits`] say what the
//! kind needs and allows. Other code reads those instead of asking which kind it is. The crate `run`
//! has the driver of each.

pub(crate) mod admin;
mod concurrent;
mod interleave;
mod raft;
mod raw;
mod round;
pub mod scenario;
mod standard;
mod stored_episodes;
#[cfg(test)]
mod tests;
mod traits;

pub use admin::{ADMIN, NEEDS_BINARIES as ADMIN_NEEDS_BINARIES};
pub(crate) use concurrent::SCENARIO;
pub use concurrent::SCHEDULE;
pub use interleave::INTERLEAVINGS;
pub use raft::RAFT_FAULTS;
pub use raw::RAW_SEQUENCES;
pub use traits::{Reduction, Traits};

pub use crate::run_kind::{Admin, Interleavings, RawSequences, RunKind, StandardTest};

use crate::{
    Plan,
    episodes::{Episode, raw::Sequence},
    run_kind::ScenarioConfig,
};

/// The traits of all kinds.
pub const ALL: [&Traits; 6] =
    [&SCHEDULE, &SCENARIO, &INTERLEAVINGS, &RAW_SEQUENCES, &RAFT_FAULTS, &ADMIN];

impl Plan {
    /// What its kind of run needs and allows.
    pub fn traits(&self) -> &'static Traits {
        match self.kind {
            RunKind::Workload | RunKind::StandardTest(_) => &SCHEDULE,
            RunKind::Scenario(_) => &SCENARIO,
            RunKind::RaftFaults(_) => &RAFT_FAULTS,
            RunKind::Interleavings(_) => &INTERLEAVINGS,
            RunKind::RawSequences(_) => &RAW_SEQUENCES,
            RunKind::Admin(_) => &ADMIN,
        }
    }

    /// Its scenario, if it runs one.
    pub fn scenario(&self) -> Option<&ScenarioConfig> {
        if let RunKind::Scenario(scenario) = &self.kind { Some(scenario) } else { None }
    }

    /// A plan of the size that each of its findings is saved in.
    #[must_use]
    pub fn with_one_episode(&self) -> Self {
        match self.kind {
            RunKind::RawSequences(_) => self.with_sequences(vec![Sequence::default()]),
            RunKind::Admin(_) => self.with_admin_episodes(vec![Vec::new()]),
            _ => self.with_episodes(vec![Episode::default()]),
        }
    }
}
