//! Coverage: sequences of three notable messages of a region, with the state of their receivers.

use crate::testbeds::raft::message::{Message, Tags, kind};
use std::collections::{HashMap, HashSet};

/// A replica that lags by more entries than this probably needs a snapshot.
const FAR_BEHIND: u64 = 12;

#[derive(Debug, Default)]
pub(crate) struct Coverage {
    seen: HashSet<[Token; 3]>,
    regions: HashMap<u64, Region>,
}

#[derive(Debug, Default)]
struct Region {
    recent: [Token; 3],
    commit: u64,
    /// The last acknowledged index and the epoch of each peer.
    peers: HashMap<u64, (u64, (u64, u64))>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Token {
    tags: Tags,
    /// Whether it is a rejection, is filtered, goes to a learner, to a replica that is far behind,
    /// and to one with another epoch.
    marks: [bool; 5],
}

impl Coverage {
    /// Returns true if the message ends a sequence that was not seen before.
    pub fn observe(&mut self, message: &Message, is_filtered: bool) -> bool {
        let Message { from, to, raft, epoch, .. } = message;
        let region = self.regions.entry(message.region).or_default();
        region.commit = region.commit.max(raft.commit);
        let sender = region.peers.entry(from.id).or_default();
        sender.1 = *epoch;
        if raft.kind == kind::APPEND_RESPONSE && !raft.reject {
            sender.0 = raft.index;
        } else if raft.kind == kind::APPEND {
            sender.0 = raft.commit;
        }
        if message.is_routine() {
            return false;
        }
        let (index, theirs) = region.peers.get(&to.id).copied().unwrap_or_default();
        let is_behind = index + FAR_BEHIND < region.commit;
        let marks = [raft.reject, is_filtered, to.is_learner, is_behind, theirs != *epoch];
        let token = Token { tags: Tags::of(&message.tags), marks };
        if region.recent.contains(&token) {
            return false;
        }
        region.recent = [region.recent[1], region.recent[2], token];
        self.seen.insert(region.recent)
    }

    pub fn len(&self) -> usize {
        self.seen.len()
    }
}
