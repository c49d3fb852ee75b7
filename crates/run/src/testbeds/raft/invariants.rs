//! Checks Raft's invariants on the messages that stores send, before any filter.
//!
//! A rule that compares an earlier message with a later one skips streams that a newer one of the
//! same sender has replaced, because those may be read late. A replica without data is exempt from
//! the rules on its own state: TiKV does not persist that state, and a split replaces it.
//!
//! A follower's messages can leave out of order: TiKV's write worker sends those that needed a write,
//! and the peer's thread the others. So its term and log are compared only across streams, as after a restart.

#[cfg(test)]
mod evidence_tests;

use crate::testbeds::raft::message::{Message, kind};
use std::collections::{BTreeMap, HashMap};

/// The number of terms and of log entries that are remembered for each region.
const REMEMBERED: usize = 1_024;

/// A broken invariant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The invariant's name.
    pub name: &'static str,
    /// The region.
    pub region: u64,
    /// What was seen.
    pub sentence: String,
}

type Broken = Result<(), (&'static str, String)>;

#[derive(Debug, Default)]
pub(crate) struct Invariants {
    regions: HashMap<u64, Region>,
    /// The region and store of each peer id.
    peers: HashMap<u64, (u64, u64)>,
}

#[derive(Debug, Default)]
struct Region {
    /// The leader of each term.
    leaders: BTreeMap<u64, u64>,
    /// The candidate that a peer voted for, by term and peer.
    votes: BTreeMap<(u64, u64), u64>,
    /// The checksum of each entry, by index and term.
    entries: BTreeMap<(u64, u64), u32>,
    /// The term of each committed entry, and the term in which it was seen committed.
    committed: BTreeMap<u64, (u64, u64)>,
    /// What a peer last told another, by their ids.
    links: HashMap<(u64, u64), Link>,
}

#[derive(Debug, Default)]
struct Link {
    stream: u64,
    term: u64,
    /// In this term: the highest index acknowledged, the commit index and the epoch.
    acknowledged: u64,
    commit: u64,
    epoch: (u64, u64),
    /// The term and the acknowledged index at the end of the previous stream.
    earlier: (u64, u64),
}

impl Invariants {
    pub fn observe(&mut self, message: &Message) -> Option<Violation> {
        let (name, sentence) = self.check(message).err()?;
        Some(Violation { name, region: message.region, sentence })
    }

    fn check(&mut self, message: &Message) -> Broken {
        let Message { region: id, from, raft, .. } = message;
        // Other messages may be sent on behalf of a peer that is gone.
        if !(kind::APPEND..=kind::HEARTBEAT_RESPONSE).contains(&raft.kind) {
            return Ok(());
        }
        let (region, store) = *self.peers.entry(from.id).or_insert((*id, from.store));
        if (region, store) != (*id, from.store) {
            let (peer, now) = (from.id, from.store);
            return Err((
                "duplicate ID",
                format!(
                    "peer {peer} is of region {region} on store-{store}, and of region {id} on store-{now}"
                ),
            ));
        }
        let region = self.regions.entry(*id).or_default();
        if matches!(raft.kind, kind::APPEND | kind::HEARTBEAT | kind::SNAPSHOT) {
            region.check_leader(message)?;
            region.check_entries(message)?;
        }
        // A snapshot has a stream of its own.
        if message.epoch == (0, 0) || raft.kind == kind::SNAPSHOT {
            return Ok(());
        }
        region.check_vote(message)?;
        region.check_link(message)
    }
}

impl Region {
    fn check_leader(&mut self, Message { from, raft, .. }: &Message) -> Broken {
        let (term, peer) = (raft.term, from.id);
        match remember(&mut self.leaders, term, peer) {
            first if first == peer => Ok(()),
            first => Err(("two leaders", format!("peers {first} and {peer} both led term {term}"))),
        }
    }

    fn check_vote(&mut self, Message { from, to, raft, .. }: &Message) -> Broken {
        let candidate = match raft.kind {
            kind::VOTE => from.id,
            kind::VOTE_RESPONSE if !raft.reject => to.id,
            _ => return Ok(()),
        };
        let (term, peer) = (raft.term, from.id);
        match remember(&mut self.votes, (term, peer), candidate) {
            first if first == candidate => Ok(()),
            first => Err((
                "two votes",
                format!("peer {peer} voted for both {first} and {candidate} in term {term}"),
            )),
        }
    }

    fn check_entries(&mut self, Message { raft, .. }: &Message) -> Broken {
        for entry in &raft.entries {
            let (index, term, checksum) = (entry.index, entry.term, crc32fast::hash(&entry.data));
            if remember(&mut self.entries, (index, term), checksum) != checksum {
                let sentence = format!("entry {index} of term {term} was sent with two contents");
                return Err(("different entries", sentence));
            }
            if let Some((kept, since)) = self.committed.get(&index)
                && *since <= raft.term
                && *kept != term
            {
                let leader = raft.term;
                return Err((
                    "committed entry replaced",
                    format!(
                        "entry {index} was committed with term {kept}, and the leader of term {leader} sent it with term {term}"
                    ),
                ));
            }
            if index <= raft.commit {
                remember(&mut self.committed, index, (term, raft.term));
            }
        }
        // Only this leader creates entries of its own term, and it never replaces them.
        if raft.kind == kind::APPEND && self.entries.contains_key(&(raft.commit, raft.term)) {
            remember(&mut self.committed, raft.commit, (raft.term, raft.term));
        }
        Ok(())
    }

    fn check_link(&mut self, Message { from, to, raft, epoch, stream, .. }: &Message) -> Broken {
        let link = self.links.entry((from.id, to.id)).or_default();
        if *stream < link.stream {
            return Ok(());
        }
        let (peer, term) = (from.id, raft.term);
        if *stream > link.stream {
            (link.stream, link.earlier) = (*stream, (link.term, link.acknowledged));
        }
        if term < link.earlier.0 {
            let (before, _) = std::mem::take(&mut link.earlier);
            return Err((
                "term went back",
                format!("peer {peer} went from term {before} to {term}"),
            ));
        }
        if term < link.term {
            return Ok(());
        }
        if term > link.term {
            *link = Link { stream: *stream, term, earlier: link.earlier, ..Link::default() };
        }
        match raft.kind {
            kind::APPEND_RESPONSE if !raft.reject => {
                link.acknowledged = link.acknowledged.max(raft.index);
            }
            kind::APPEND_RESPONSE
                if raft.request_snapshot == 0
                    && term == link.earlier.0
                    && (1..=link.earlier.1).contains(&raft.index) =>
            {
                let (acknowledged, index) = (std::mem::take(&mut link.earlier.1), raft.index);
                return Err((
                    "acknowledged entry lost",
                    format!(
                        "in term {term}, peer {peer} acknowledged entry {acknowledged} and then lacked entry {index}"
                    ),
                ));
            }
            kind::APPEND => {
                let commit = std::mem::replace(&mut link.commit, raft.commit);
                let before = std::mem::replace(&mut link.epoch, *epoch);
                if raft.commit < commit {
                    let sentence = format!(
                        "the leader of term {term} went from commit index {commit} to {}",
                        raft.commit
                    );
                    return Err(("commit index went back", sentence));
                }
                if epoch.0 < before.0 || epoch.1 < before.1 {
                    let sentence = format!(
                        "the leader of term {term} went from epoch {before:?} to {epoch:?}"
                    );
                    return Err(("epoch went back", sentence));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Returns the first value that was seen for a key.
fn remember<K: Ord, V: Copy>(map: &mut BTreeMap<K, V>, key: K, value: V) -> V {
    let first = *map.entry(key).or_insert(value);
    if map.len() > REMEMBERED {
        map.pop_first();
    }
    first
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testbeds::raft::message::{Entry, Peer, Raft};

    fn sent(kind: i32, (from, to): (u64, u64), term: u64, index: u64) -> Message {
        let peer = |id| Peer { id, store: id, is_learner: false };
        let raft = Raft { kind, term, index, ..Raft::default() };
        Message {
            region: 9,
            from: peer(from),
            to: peer(to),
            epoch: (2, 2),
            raft,
            ..Message::default()
        }
    }

    fn append(leader: u64, term: u64, entry: (u64, u64, &'static str), commit: u64) -> Message {
        let mut message = sent(kind::APPEND, (leader, 3), term, entry.0 - 1);
        message.raft.entries =
            vec![Entry { kind: 0, index: entry.0, term: entry.1, data: entry.2.into() }];
        message.raft.commit = commit;
        message
    }

    fn rejected(term: u64, index: u64, stream: u64) -> Message {
        let mut message = Message { stream, ..sent(kind::APPEND_RESPONSE, (3, 1), term, index) };
        message.raft.reject = true;
        message
    }

    fn broken(messages: &[Message]) -> Option<&'static str> {
        let mut invariants = Invariants::default();
        messages.iter().find_map(|it| invariants.observe(it)).map(|it| it.name)
    }

    #[test]
    fn each_invariant_is_broken_by_two_messages() {
        let beat = |from, term| sent(kind::HEARTBEAT, (from, 3), term, 0);
        let vote = |to| sent(kind::VOTE_RESPONSE, (3, to), 6, 0);
        let first = append(1, 6, (8, 6, "a"), 8);
        for (name, messages) in [
            ("two leaders", [beat(1, 6), beat(2, 6)]),
            ("two votes", [vote(1), vote(2)]),
            ("term went back", [beat(1, 7), Message { stream: 1, ..beat(1, 6) }]),
            ("duplicate ID", [beat(1, 6), Message { region: 10, ..beat(1, 6) }]),
            ("different entries", [first.clone(), append(2, 7, (8, 6, "b"), 0)]),
            ("committed entry replaced", [first.clone(), append(2, 7, (8, 7, "b"), 0)]),
            ("commit index went back", [first.clone(), append(1, 6, (9, 6, "b"), 7)]),
            ("epoch went back", [first.clone(), Message { epoch: (2, 1), ..first.clone() }]),
            (
                "acknowledged entry lost",
                [sent(kind::APPEND_RESPONSE, (3, 1), 6, 8), rejected(6, 8, 1)],
            ),
        ] {
            assert_eq!(broken(&messages), Some(name));
        }
    }

    #[test]
    fn late_messages_deposed_leaders_and_empty_replicas_break_nothing() {
        let acknowledged = |stream| Message { stream, ..sent(kind::APPEND_RESPONSE, (3, 1), 6, 8) };
        let empty = |to| Message { epoch: (0, 0), ..sent(kind::VOTE_RESPONSE, (3, to), 6, 0) };
        for messages in [
            [acknowledged(2), rejected(6, 8, 1)],
            [acknowledged(1), rejected(6, 8, 1)],
            [acknowledged(1), rejected(5, 8, 1)],
            [acknowledged(1), rejected(6, 9, 2)],
            [acknowledged(1), rejected(7, 8, 2)],
            [append(2, 7, (8, 7, "b"), 8), append(1, 6, (8, 6, "a"), 7)],
            [append(1, 6, (8, 6, "a"), 7), append(2, 7, (8, 7, "b"), 8)],
            [empty(1), empty(2)],
        ] {
            assert_eq!(broken(&messages), None, "{messages:?}");
        }
    }
}
