//! The target's part of a merge: each of its peers waits until the source's peer beside it is
//! complete, and takes it in.

use super::super::{
    Node,
    command::{Action, CommitMerge},
    data::RegionData,
    effects::Shared,
    peer::Peer,
};
use crate::store::node::deviations::Act;
use crate::store::node::pending::AwaitedMerge;
use cluster_settings::defects::Defect;
use proto::metapb::Region;
use protobuf::Message as _;
use raft::eraftpb::Entry;

impl Peer {
    /// Proposes to take in a source that fits the region's present state.
    pub(super) fn propose_commit(&mut self, merge: CommitMerge, shared: &mut Shared) {
        let ready = self.raw.raft.apply_to_current_term() && self.raw.store().merging.is_none();
        if ready && let Err(error) = self.propose(Action::CommitMerge(merge), shared) {
            shared.out.note(self.region().id, format!("merge: {}", error.message));
        }
    }

    /// Adds the entries that came with the merge to the source's log, as its leader would have done
    /// if it still could. Returns true if this peer has applied all of them.
    fn catch_up(&mut self, merge: &CommitMerge, shared: &mut Shared) -> bool {
        let here = self.raw.store().merging.as_ref();
        if here.is_some_and(|merging| merging.commit == merge.commit) {
            return true;
        }
        if !self.is_initialized() {
            return false;
        }
        let entries = merge.entries.iter().map(|entry| Entry::parse_from_bytes(entry));
        let Ok(mut entries) = entries.collect::<Result<Vec<_>, _>>() else {
            shared.out.note(self.region().id, "unreadable entries");
            return false;
        };
        let committed = self.raw.raft.raft_log.committed;
        entries.retain(|entry| entry.index > committed);
        let raft = &mut self.raw.raft;
        if let (Some(first), Some(last)) = (entries.first(), entries.last()) {
            // The entry before the first one is on every peer.
            let before = first.index - 1;
            if before > raft.raft_log.last_index() {
                return false;
            }
            let Ok(term) = raft.raft_log.term(before) else { return false };
            if last.term > raft.term {
                raft.become_follower(last.term, raft::INVALID_ID);
            }
            let _ = raft.raft_log.maybe_append(before, term, merge.commit, &entries);
        } else if merge.commit <= raft.raft_log.last_index() {
            raft.raft_log.commit_to(merge.commit);
        }
        false
    }

    /// Takes in the source's range and data.
    fn absorb(
        &mut self,
        source: &Region,
        data: RegionData,
        awaited: &AwaitedMerge,
        shared: &mut Shared,
    ) {
        self.note_merge_applied(awaited.index, awaited.term, shared);
        let storage = self.raw.mut_store();
        let region = &mut storage.region;
        let epoch = region.region_epoch.get_or_insert_default();
        epoch.version = epoch.version.max(source.region_epoch.unwrap_or_default().version) + 1;
        if !region.end_key.is_empty() && region.end_key == source.start_key {
            region.end_key.clone_from(&source.end_key);
        } else {
            region.start_key.clone_from(&source.start_key);
        }
        for (family, key, record) in data.iter() {
            shared.batch.put_data(region.id, family, key, record);
        }
        storage.data.append(data);
        storage.note_region(&mut shared.batch);
        let text = format!("is taken in by region {}", storage.region.id);
        shared.out.note_with_region(source, &text);
        self.heartbeat_due |= self.is_leader();
        self.forget_reads(shared);
        self.apply_committed(shared);
    }
}

impl Node {
    /// Merges the two peers on this store, if the target waits for it and the source is complete.
    pub(in super::super) fn complete_merge(&mut self, target_id: u64) {
        let Some(target) = self.peers.get_mut(&target_id) else { return };
        let Some(awaited) = target.awaited_merge.take() else { return };
        let before = target.region().clone();
        let source = awaited.merge.source.clone();
        // Without the source the target waits: a split that is still to be applied here brings it.
        let is_complete = self.peers.get_mut(&source.id).is_some_and(|peer| {
            self.touched.insert(source.id);
            if peer.catch_up(&awaited.merge, &mut self.shared) {
                return true;
            }
            let is_early =
                peer.is_initialized() && self.shared.config.defects.has(Defect::MergeBeforeCatchUp);
            if is_early {
                self.shared.out.deviate(Act::Data, &source);
            }
            is_early
        });
        let data = if is_complete { self.take_out(&source, &before) } else { None };
        let Some(target) = self.peers.get_mut(&target_id) else { return };
        match data {
            Some(data) => target.absorb(&source, data, &awaited, &mut self.shared),
            None => target.awaited_merge = Some(awaited),
        }
        self.touched.insert(target_id);
    }

    /// Removes the source's peer. Its data belongs to the target from now on.
    fn take_out(&mut self, source: &Region, target: &Region) -> Option<RegionData> {
        // In the same batch the keys are deleted here and written there.
        self.destroy(source.id, source.clone(), Some(target.clone()))
    }
}
