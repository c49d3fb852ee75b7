//! Peers of a region that was merged while they were away.
//!
//! The other peers of such a source are gone, so nobody answers it but their tombstones, which name
//! the target. If the target's peer here has yet to commit the merge, it needs this source and will
//! take it in. If it gets a snapshot instead that was made after the merge, the source goes with
//! its arrival; if it has moved on already, the source goes at once.

use super::{
    super::{Node, effects::Shared},
    Outlook,
};
use proto::{
    metapb::{Peer, Region},
    raft_serverpb::RaftMessage,
};

impl Node {
    /// Answers a message to a region that was merged. A sender that was no member any more at that
    /// time is told to go.
    pub(in super::super) fn send_merge_notice(
        message: &RaftMessage,
        source: &Region,
        target: &Region,
        shared: &mut Shared,
    ) {
        let from = message.from_peer.unwrap_or_default();
        let was_member = source.peers.iter().any(|peer| peer.id == from.id);
        shared.send(RaftMessage {
            region_id: source.id,
            from_peer: message.to_peer,
            to_peer: message.from_peer,
            region_epoch: source.region_epoch,
            is_tombstone: !was_member,
            merge_target: was_member.then(|| target.clone()),
            ..Default::default()
        });
    }

    /// Takes in the news that our peer's region was merged into a target, which is given as it was
    /// just before.
    pub(in super::super) fn on_merge_notice(&mut self, source_id: u64, to: &Peer, target: &Region) {
        let Some(peer) = self.peers.get(&source_id).filter(|peer| peer.peer_id() == to.id) else {
            return;
        };
        let region = peer.region().clone();
        self.merged.insert(source_id, target.clone());
        if matches!(self.outlook(target), Outlook::Changed) {
            self.destroy(source_id, region, Some(target.clone()));
        }
    }

    /// Returns true if a snapshot of a region in this state may be taken: whatever else is here of
    /// its range was merged into it before the snapshot was made.
    pub(in super::super) fn may_cover(&self, region: &Region) -> bool {
        let version = |region: &Region| region.region_epoch.unwrap_or_default().version;
        self.overlapping(region).iter().all(|id| {
            let target = self.merged.get(id);
            target.is_some_and(|target| target.id == region.id && version(region) > version(target))
        })
    }

    /// Removes the sources that the region's snapshot has brought along.
    pub(in super::super) fn remove_covered(&mut self, region: &Region) {
        for source_id in self.overlapping(region) {
            let target = self.merged.get(&source_id).cloned();
            if let Some(source) = self.peers.get(&source_id).map(|peer| peer.region().clone()) {
                self.destroy(source_id, source, target);
            }
        }
    }

    /// Other regions here that have keys of that region's range.
    fn overlapping(&self, region: &Region) -> Vec<u64> {
        let others = self.peers.values().filter(|peer| peer.is_initialized());
        let others = others.map(super::super::peer::Peer::region).filter(|other| {
            other.id != region.id
                && (region.end_key.is_empty() || other.start_key < region.end_key)
                && (other.end_key.is_empty() || region.start_key < other.end_key)
        });
        others.map(|other| other.id).collect()
    }
}
