//! The source's part of a merge: it stops, offers itself to the target, and goes on if that is in
//! vain.

use super::super::{
    command::{Action, Command, CommitMerge, Merging, PrepareMerge, RollbackMerge},
    disk,
    effects::{Effect, Shared},
    peer::Peer,
    proposals::ENTRY_BYTES_MAX,
};
use cluster_settings::defects::Defect;
use prost::Message as _;
use proto::{
    metapb::{self, PeerRole, Region},
    raft_serverpb::{ExtraMessage, ExtraMessageType, RaftMessage},
};
use raft::{
    GetEntriesContext, ProgressState, Storage,
    eraftpb::{Entry, EntryType},
};

impl Peer {
    /// Proposes that the region stops, to become part of a target whose peer here was compared with
    /// PD's knowledge. Returns the reason if that is not possible now; PD asks again.
    pub(super) fn prepare_merge(
        &mut self,
        target: &Region,
        shared: &Shared,
    ) -> Result<(), &'static str> {
        let region = self.region();
        if self.raw.store().merging.is_some() {
            return Err("the region is being merged already");
        }
        if !are_neighbours(region, target) {
            return Err("the regions are no neighbours");
        }
        if !on_same_stores(region, target) {
            return Err("the regions are on different stores, or have learners");
        }
        if !self.raw.raft.apply_to_current_term() || self.raw.raft.has_pending_conf() {
            return Err("its leader has not applied all earlier entries yet");
        }
        let conf_ver = region.region_epoch.unwrap_or_default().conf_ver;
        let min_index = self.missing_from(shared)?;
        let prepare = PrepareMerge { min_index, target: target.clone(), conf_ver };
        self.propose(Action::PrepareMerge(prepare), shared).map_err(|_| "raft did not take it")
    }

    /// The first index that some peer may lack, if the log from there on can be sent with the
    /// merge: few entries, and only writes.
    fn missing_from(&self, shared: &Shared) -> Result<u64, &'static str> {
        let log = &self.raw.raft.raft_log;
        let (mut matched, mut committed) = (log.last_index(), log.last_index());
        for (peer_id, progress) in self.raw.raft.prs().iter() {
            if progress.state == ProgressState::Snapshot {
                return Err("a peer waits for a snapshot");
            }
            matched = matched.min(progress.matched);
            if *peer_id != self.peer_id() {
                committed = committed.min(progress.committed_index);
            }
        }
        // A peer that began with a snapshot has no older entries. Leaders of earlier terms sent
        // none newer than our first entry.
        if log.term(matched) != Ok(self.term()) || matched < self.snapshot_sent_index {
            return Err("a peer lags too far behind");
        }
        // A peer drops entries only if it has applied more than are kept.
        if log.last_index() - matched > shared.config.log_entries_kept / 2 {
            return Err("a peer lacks too many entries");
        }
        let from = matched.min(committed) + 1;
        let entries = log.entries(from, None, GetEntriesContext::empty(false));
        let entries = entries.map_err(|_| "a peer lags too far behind")?;
        if !entries.iter().all(is_plain) {
            return Err("a peer has not applied a change of the region yet");
        }
        let missing = entries.iter().filter(|entry| entry.index > matched);
        if missing.map(|entry| entry.data.len()).sum::<usize>() > ENTRY_BYTES_MAX * 9 / 10 {
            return Err("a peer lacks too many bytes");
        }
        Ok(matched + 1)
    }

    /// Applies the end of the region's writes.
    pub(in super::super) fn apply_prepare(
        &mut self,
        index: u64,
        prepare: PrepareMerge,
        shared: &mut Shared,
    ) -> bool {
        let now_ms = shared.now.monotonic_ms;
        let storage = self.raw.mut_store();
        let epoch = storage.region.region_epoch.get_or_insert_default();
        if prepare.conf_ver != epoch.conf_ver {
            return false;
        }
        epoch.version += 1;
        // So membership changes that were ordered before are recognised as old.
        epoch.conf_ver += 1;
        let PrepareMerge { min_index, target, .. } = prepare;
        let target_id = target.id;
        storage.merging = Some(Merging { min_index, commit: index, target });
        storage.note_region(&mut shared.batch);
        let source_id = storage.region.id;
        self.rollback_wanted_by.clear();
        self.next_merge_check_ms = now_ms;
        // The target may wait for just this.
        shared.effects.push(Effect::CompleteMerge { target_id });
        shared.effects.push(Effect::CheckMerge { source_id });
        true
    }

    /// The entry that takes this region into the target. `None` if entries are missing here; then
    /// another leader of the target has to propose it.
    pub(super) fn commit_merge(&self, merging: &Merging) -> Option<CommitMerge> {
        let storage = self.raw.store();
        let matched = self.raw.raft.prs().iter().map(|(_, progress)| progress.matched).min();
        let known = matched.filter(|_| self.is_leader()).unwrap_or_default();
        let from = merging.min_index.max(known + 1);
        let context = GetEntriesContext::empty(false);
        let entries = if from > merging.commit {
            Vec::new()
        } else {
            storage.entries(from, merging.commit + 1, None, context).ok()?
        };
        Some(CommitMerge {
            source: storage.region.clone(),
            commit: merging.commit,
            entries: entries.iter().map(disk::encode).collect(),
            conf_ver: merging.target.region_epoch.unwrap_or_default().conf_ver,
        })
    }

    /// Asks for the end of a merge whose target has changed. The leader proposes it when a majority
    /// has asked: a single store may be wrong, because its peer of the target may come from a
    /// snapshot that was made after the merge.
    pub(super) fn want_rollback(&mut self, merging: &Merging, shared: &mut Shared) {
        if !self.is_leader() {
            let Some(leader) = self.leader() else { return };
            let r#type = ExtraMessageType::MsgWantRollbackMerge.into();
            let extra_msg = Some(ExtraMessage { r#type, index: merging.commit });
            shared.send(RaftMessage { extra_msg, ..self.envelope(leader, shared) });
            return;
        }
        self.rollback_wanted_by.insert(self.peer_id());
        let voters = self.region().peers.iter().filter(|peer| peer.role() == PeerRole::Voter);
        let (mut all, mut wanting) = (0, 0);
        for voter in voters {
            all += 1;
            wanting += usize::from(self.rollback_wanted_by.contains(&voter.id));
        }
        if wanting > all / 2 {
            // If it is dropped, the next check proposes it again; a second one has no effect.
            let _ = self
                .propose(Action::RollbackMerge(RollbackMerge { commit: merging.commit }), shared);
        }
    }

    /// Notes that another peer wants the end of the merge.
    pub(in super::super) fn on_rollback_wanted(&mut self, from: &metapb::Peer, commit: u64) {
        if self.raw.store().merging.as_ref().is_some_and(|merging| merging.commit == commit) {
            self.rollback_wanted_by.insert(from.id);
        }
    }

    /// Lets the region go on. Returns false if this is about another merge.
    pub(in super::super) fn apply_rollback(
        &mut self,
        rollback: RollbackMerge,
        shared: &mut Shared,
    ) -> bool {
        let storage = self.raw.mut_store();
        if storage.merging.as_ref().is_none_or(|merging| merging.commit != rollback.commit) {
            return false;
        }
        storage.merging = None;
        if shared.config.defects.has(Defect::ForgetfulRollback) {
            storage.forget_every_third_key(shared);
        }
        storage.region.region_epoch.get_or_insert_default().version += 1;
        storage.note_region(&mut shared.batch);
        self.rollback_wanted_by.clear();
        self.heartbeat_due |= self.is_leader();
        let undone = format!("the merge of {} is rolled back", rollback.commit);
        shared.out.note(self.region().id, undone);
        true
    }
}

/// Returns true if an entry changes nothing but keys.
fn is_plain(entry: &Entry) -> bool {
    entry.get_entry_type() == EntryType::EntryNormal
        && Command::decode(&entry.data[..]).is_ok_and(|command| {
            !matches!(
                command.action,
                Some(
                    Action::Split(_)
                        | Action::PrepareMerge(_)
                        | Action::CommitMerge(_)
                        | Action::RollbackMerge(_)
                )
            )
        })
}

fn are_neighbours(a: &Region, b: &Region) -> bool {
    !a.end_key.is_empty() && a.end_key == b.start_key
        || !b.end_key.is_empty() && b.end_key == a.start_key
}

fn on_same_stores(a: &Region, b: &Region) -> bool {
    let stores = |region: &Region| {
        let voters = region.peers.iter().filter(|peer| peer.role() == PeerRole::Voter);
        let mut stores: Vec<u64> = voters.map(|peer| peer.store_id).collect();
        stores.sort_unstable();
        stores
    };
    a.peers.len() == b.peers.len() && stores(a).len() == a.peers.len() && stores(a) == stores(b)
}
