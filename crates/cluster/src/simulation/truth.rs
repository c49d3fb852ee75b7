//! Which store misbehaved, when, and on which keys. It is kept only if a test asks for it.
//!
//! A store reports what its defects did. Whether a read was stale, or a vote the second one, takes
//! the view of the whole world.

use super::store::SimulatedStore;
pub use crate::store::node::deviations::Act;
use crate::store::node::deviations::Deviation;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Something that a store did wrong.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Misbehaviour {
    /// The time on the history's clock; 0 during the setup.
    pub at_ns: u64,
    /// The store's id.
    pub store: u64,
    deviation: Deviation,
}

impl Misbehaviour {
    /// What the store did.
    pub fn act(&self) -> Act {
        self.deviation.act
    }

    /// Returns true if it concerns a client's key under API version 1.
    pub fn concerns(&self, key: &[u8], is_transactional: bool) -> bool {
        let key = if is_transactional { proto::keys::encoded(key) } else { key.to_vec() };
        let Deviation { start, end, .. } = &self.deviation;
        *start <= key && (end.is_empty() || key < *end)
    }
}

#[derive(Debug, Default)]
pub(super) struct Truth {
    pub(super) all: Vec<Misbehaviour>,
    /// The world's time at the start of the history.
    pub(super) start_ns: u64,
    /// The candidate and the voter's process, by store, region and term.
    votes: BTreeMap<[u64; 3], (u64, u64)>,
}

impl Truth {
    pub fn note(
        &mut self,
        now_us: u64,
        store: u64,
        deviation: Deviation,
        stores: &BTreeMap<u64, SimulatedStore>,
    ) {
        let is_wrong = match deviation.act {
            Act::UnconfirmedRead { region, applied } => {
                stores.values().any(|it| it.applied_index(region) > Some(applied))
            }
            Act::Vote { region, term, candidate, is_own } => {
                let vote = (candidate, if is_own { stores[&store].incarnation } else { 0 });
                *self.votes.entry([store, region, term]).or_insert(vote) != vote
            }
            Act::Response | Act::Data | Act::Raft => true,
        };
        self.all.extend(is_wrong.then(|| Misbehaviour { at_ns: now_us * 1_000, store, deviation }));
    }
}
