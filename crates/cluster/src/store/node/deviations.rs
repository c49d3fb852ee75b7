//! What a store's defects did. Only a simulation keeps this, as the truth that tests compare
//! explanations with. It reaches no log, and changes nothing that a store does.

use super::effects::Outputs;
use proto::metapb::Region;
use serde::{Deserialize, Serialize};

/// An act that a correct store might not have done.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deviation {
    pub act: Act,
    /// The first key that it concerns, encoded like the bounds of regions.
    pub start: Vec<u8>,
    /// The key after the last one; empty if there is no end.
    pub end: Vec<u8>,
}

/// The kinds of deviation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Act {
    /// It served a read without confirmation. That is wrong if another replica had applied more.
    UnconfirmedRead {
        /// The region of the read.
        region: u64,
        /// The index that the replica had applied.
        applied: u64,
    },
    /// It voted, which is wrong if one of its earlier processes voted otherwise in the term.
    Vote {
        /// The region of the election.
        region: u64,
        /// Its term.
        term: u64,
        /// The peer that got the vote.
        candidate: u64,
        /// True if it voted for itself.
        is_own: bool,
    },
    /// It gave a response that its state did not justify.
    Response,
    /// It lost or altered data.
    Data,
    /// It lost or altered Raft's state.
    Raft,
}

impl Outputs {
    pub(super) fn deviate(&mut self, act: Act, region: &Region) {
        let (start, end) = (region.start_key.clone(), region.end_key.clone());
        self.deviations.push(Deviation { act, start, end });
    }

    pub(super) fn deviate_on_key(&mut self, act: Act, key: &[u8]) {
        self.deviations.push(Deviation { act, start: key.to_vec(), end: [key, &[0]].concat() });
    }
}
