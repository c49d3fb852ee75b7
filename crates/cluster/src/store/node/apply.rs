//! Applying committed entries: writes, compare-and-swap, splits, merges, membership changes. The
//! replicated state machine.
//!
//! In: one entry at a time, in log order. Out: changed data, writes for the disk, answers to
//! proposals. The effect of an entry follows from the entry and the state before it alone, so that
//! all replicas do the same.

use super::{
    command::{Action, ColumnFamily, Command, CompareAndSwap, Mutation, Split},
    data::Record,
    deviations::Act,
    effects::{Effect, Shared},
    peer::Peer,
    pending::AwaitedMerge,
    region_errors,
    requests::{RequestKind, StoreResponse},
};
use cluster_settings::defects::Defect;
use prost::Message as _;
use proto::{
    kvrpcpb,
    metapb::{self, PeerRole, Region},
    raft_serverpb::RaftMessage,
};
use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeType, Entry, EntryType};

/// The effect of an entry.
enum Applied {
    /// The entry was applied.
    Done,
    /// A compare-and-swap, with the value before it.
    Swap { succeeded: bool, previous: Option<Vec<u8>> },
    /// No effect, since the region has changed meanwhile.
    Refused(region_errors::Refusal),
}

impl Peer {
    /// Applies an entry and answers its proposal. A merge that is to be committed is only noted:
    /// the node has both peers.
    pub(super) fn apply_entry(&mut self, entry: &Entry, shared: &mut Shared) {
        let applied = match entry.get_entry_type() {
            // A new leader's first entry, or a refused membership change.
            EntryType::EntryNormal if entry.data.is_empty() => {
                self.raw.mut_store().set_applied(entry.index, entry.term);
                Applied::Done
            }
            EntryType::EntryNormal => {
                let command = Command::decode(&entry.data[..])
                    .expect("a leader of ours wrote it, and the disk was checked at start");
                if self.commits_merge(&command) {
                    if let Some(Action::CommitMerge(merge)) = command.action {
                        let (index, term) = (entry.index, entry.term);
                        self.awaited_merge = Some(AwaitedMerge { merge, index, term });
                        shared.effects.push(Effect::CompleteMerge { target_id: self.region().id });
                    }
                    return;
                }
                self.raw.mut_store().set_applied(entry.index, entry.term);
                self.apply_command(command, entry.index, shared)
            }
            EntryType::EntryConfChange => {
                self.raw.mut_store().set_applied(entry.index, entry.term);
                // It was ordered before the merge began, which a new leader may not have known.
                if self.raw.store().merging.is_none() {
                    self.apply_conf_change(entry, shared);
                }
                Applied::Done
            }
            EntryType::EntryConfChangeV2 => {
                unreachable!("no leader of ours proposes joint changes")
            }
        };
        self.answer_proposal(entry.index, entry.term, applied, shared);
    }

    /// Returns true if a command commits a merge that fits the region's present state.
    fn commits_merge(&self, command: &Command) -> bool {
        let Some(Action::CommitMerge(merge)) = &command.action else { return false };
        let epoch = self.region().region_epoch.unwrap_or_default();
        (command.version, merge.conf_ver) == (epoch.version, epoch.conf_ver)
    }

    /// Notes that the entry of a merge is applied.
    pub(super) fn note_merge_applied(&mut self, index: u64, term: u64, shared: &mut Shared) {
        self.raw.mut_store().set_applied(index, term);
        self.answer_proposal(index, term, Applied::Done, shared);
    }

    fn answer_proposal(&mut self, index: u64, term: u64, applied: Applied, shared: &mut Shared) {
        self.fail_proposals_before(index, shared);
        let Some(proposal) = self.proposals.pop_front_if(|first| first.index == index) else {
            return;
        };
        let response = if proposal.term == term {
            match (proposal.response, applied) {
                (Some(response), Applied::Done) => response,
                (_, applied) => respond(proposal.kind, applied),
            }
        } else {
            // Another leader's entry took this index: ours is lost for certain, but TiKV's answer
            // says no more than this.
            proposal.kind.refuse(region_errors::stale_command())
        };
        self.answer(proposal.request_id, response, shared);
    }

    fn apply_command(&mut self, command: Command, index: u64, shared: &mut Shared) -> Applied {
        let region = self.region();
        if command.version != region.region_epoch.unwrap_or_default().version {
            return refused(region);
        }
        match command.action {
            Some(Action::Write(write)) => {
                for mutation in write.mutations {
                    self.apply_mutation(mutation, shared);
                }
                Applied::Done
            }
            Some(Action::DeleteRange(range)) => {
                for key in self.raw.store().data.keys_in(&range.start, &range.end) {
                    self.apply_mutation(Mutation { key, ..Default::default() }, shared);
                }
                Applied::Done
            }
            Some(Action::CompareAndSwap(swap)) => self.apply_swap(swap, command.unix_s, shared),
            Some(Action::Split(split)) => self.apply_split(split, shared),
            Some(Action::PrepareMerge(prepare)) => {
                self.apply_prepare(index, prepare, shared);
                Applied::Done
            }
            Some(Action::RollbackMerge(rollback)) => {
                self.apply_rollback(rollback, shared);
                Applied::Done
            }
            // It was made for another state of the region.
            Some(Action::CommitMerge(_)) | None => Applied::Done,
        }
    }

    fn apply_mutation(&mut self, mutation: Mutation, shared: &mut Shared) {
        let region_id = self.region().id;
        let family = mutation.family();
        let Mutation { key, value, expires_unix_s, .. } = mutation;
        let storage = self.raw.mut_store();
        if let Some(value) = value {
            let record = Record { value, expires_unix_s };
            shared.batch.put_data(region_id, family, &key, &record);
            storage.data.put(family, key, record);
        } else {
            if shared.config.defects.has(Defect::DeleteResurrects) {
                shared.out.deviate_on_key(Act::Data, &key);
            } else {
                shared.batch.delete_data(region_id, family, &key);
            }
            storage.data.delete(family, &key);
            if family == ColumnFamily::Lock && !self.transactions.waits.is_empty() {
                self.wake_waits(&key, shared);
            }
        }
    }

    fn apply_swap(&mut self, swap: CompareAndSwap, unix_s: u64, shared: &mut Shared) -> Applied {
        let data = &self.raw.store().data;
        let previous = if swap.compared {
            swap.expected.clone()
        } else {
            data.get(&swap.key, unix_s).map(|record| record.value.clone())
        };
        let succeeded = previous == swap.expected;
        if succeeded || shared.config.defects.has(Defect::FailedCasWrites) {
            if !succeeded {
                shared.out.deviate_on_key(Act::Data, &swap.key);
            }
            let (key, value) = (swap.key, Some(swap.value));
            let expires_unix_s = swap.expires_unix_s;
            let swapped = Mutation { key, value, expires_unix_s, ..Mutation::default() };
            self.apply_mutation(swapped, shared);
        }
        Applied::Swap { succeeded, previous }
    }

    fn apply_split(&mut self, split: Split, shared: &mut Shared) -> Applied {
        let leads = self.is_leader();
        let storage = self.raw.mut_store();
        let epoch = storage.region.region_epoch.unwrap_or_default();
        let fits = split.conf_ver == epoch.conf_ver
            && split.parts.iter().all(|part| part.peer_ids.len() == storage.region.peers.len());
        if !fits {
            return refused(&storage.region);
        }
        let text = format!("execute BatchSplit into {} regions", split.parts.len() + 1);
        shared.out.note_with_region(&storage.region, &text);
        let epoch = metapb::RegionEpoch {
            version: epoch.version + split.parts.len() as u64,
            conf_ver: epoch.conf_ver,
        };
        let mut parts = Vec::new();
        let mut start_key = std::mem::take(&mut storage.region.start_key);
        for part in split.parts {
            let peers = storage.region.peers.iter().zip(part.peer_ids);
            let region = Region {
                id: part.region_id,
                start_key: std::mem::replace(&mut start_key, part.end.clone()),
                end_key: part.end,
                region_epoch: Some(epoch),
                peers: peers.map(|(peer, id)| metapb::Peer { id, ..*peer }).collect(),
            };
            let mut data = storage.data.split_off_left(&region.end_key);
            for (family, key, _) in data.iter() {
                shared.batch.delete_data(storage.region.id, family, key);
            }
            if shared.config.defects.has(Defect::KeyLostInSplit)
                && let Some(last) = data.keys_in(b"", b"").pop()
            {
                shared.out.deviate_on_key(Act::Data, &last);
                data.delete(ColumnFamily::Default, &last);
            }
            if shared.config.defects.has(Defect::LockLostInSplit) {
                for key in data.family(ColumnFamily::Lock).keys() {
                    shared.out.deviate_on_key(Act::Data, key);
                }
                data.clear(ColumnFamily::Lock);
            }
            parts.push((region, data));
        }
        storage.region.start_key = start_key;
        storage.region.region_epoch = Some(epoch);
        storage.note_region(&mut shared.batch);
        // Progress and new regions must reach the disk in one batch: the parts' data exist nowhere
        // else.
        storage.note_applied(&mut shared.batch);
        let parent = storage.region.clone();
        shared.effects.push(Effect::Split { parts, leads, parent });
        self.heartbeat_due |= leads;
        Applied::Done
    }

    fn apply_conf_change(&mut self, entry: &Entry, shared: &mut Shared) {
        let change = ConfChange::parse_from_bytes(&entry.data)
            .expect("raft has read this membership change before");
        let peer = metapb::Peer::decode(&change.context[..])
            .expect("the leader put the peer into the change");
        let leads = self.is_leader();
        let changed = self.raw.apply_conf_change(&change);
        self.last_index_at_conf_change = self.raw.raft.raft_log.last_index();
        let torn = shared.config.defects.has(Defect::TornMembership);
        assert!(torn || changed.is_ok(), "the leader checked the change: {changed:?}");
        if torn && leads && change.get_change_type() == ConfChangeType::RemoveNode {
            self.tear_membership();
            shared.out.deviate(Act::Raft, self.region());
        }
        let storage = self.raw.mut_store();
        let region = &mut storage.region;
        let to = format!(
            "{:?} of peer {} on store {}",
            change.get_change_type(),
            peer.id,
            peer.store_id
        );
        region.peers.retain(|member| member.id != peer.id);
        match change.get_change_type() {
            ConfChangeType::AddNode => {
                region.peers.push(metapb::Peer { role: PeerRole::Voter as i32, ..peer });
            }
            ConfChangeType::AddLearnerNode => {
                region.peers.push(metapb::Peer { role: PeerRole::Learner as i32, ..peer });
            }
            ConfChangeType::RemoveNode => {}
        }
        if let Some(epoch) = &mut region.region_epoch {
            epoch.conf_ver += 1;
        }
        shared.out.note_with_region(region, &format!("execute {to}"));
        let removed = change.get_change_type() == ConfChangeType::RemoveNode;
        if removed && peer.id == storage.peer_id {
            self.gone = true;
            let region = storage.region.clone();
            shared.effects.push(Effect::Destroy { region });
            return;
        }
        storage.note_region(&mut shared.batch);
        // The last voter would otherwise restart in need of the vote of a replica that is gone.
        let voters = storage.region.peers.iter().filter(|it| it.role() == PeerRole::Voter);
        shared.batch.must_sync |= removed && voters.count() == 1;
        if leads {
            self.last_contact_ms.insert(peer.id, shared.now.monotonic_ms);
            self.heartbeat_due = true;
        }
        if removed {
            self.last_contact_ms.remove(&peer.id);
            if leads {
                // The removed peer gets no more messages from the group, so it would never learn of
                // its removal.
                let message = RaftMessage { is_tombstone: true, ..self.envelope(peer, shared) };
                shared.send(message);
            }
        }
    }
}

impl Peer {
    /// The defect torn-membership: two voters no longer count, though they and all others believe
    /// that they do.
    fn tear_membership(&mut self) {
        let mut others: Vec<u64> = self.raw.raft.prs().conf().voters().ids().iter().collect();
        others.retain(|id| *id != self.peer_id());
        others.sort_unstable();
        for node_id in others.into_iter().take(2) {
            let mut change = ConfChange::default();
            change.set_change_type(ConfChangeType::AddLearnerNode);
            change.node_id = node_id;
            // Raft refuses a change that would leave no voter, and this peer is one.
            let _ = self.raw.apply_conf_change(&change);
        }
    }

    /// The defect apply-twice.
    pub(super) fn apply_older_half_again(&mut self, shared: &mut Shared) {
        for entry in self.raw.store().older_half_of_applied() {
            if entry.get_entry_type() != EntryType::EntryNormal {
                continue;
            }
            let Ok(Command { version, action: Some(Action::Write(write)), .. }) =
                Command::decode(&entry.data[..])
            else {
                continue;
            };
            if version == self.region().region_epoch.unwrap_or_default().version {
                for mutation in write.mutations {
                    shared.out.deviate_on_key(Act::Data, &mutation.key);
                    self.apply_mutation(mutation, shared);
                }
            }
        }
    }
}

/// Refuses an entry because the region has changed since it was proposed.
fn refused(region: &Region) -> Applied {
    Applied::Refused(region_errors::epoch_not_match(vec![region.clone()]))
}

impl Peer {
    /// The defect cas-race: a swap whose expected value is there now is not compared again when it
    /// is applied. If committed entries are still to be applied here, the comparison is not
    /// possible yet, so then it is an ordinary swap.
    pub(super) fn compare_early(&self, action: Action, shared: &mut Shared) -> Action {
        let Action::CompareAndSwap(mut swap) = action else { return action };
        let (log, data) = (&self.raw.raft.raft_log, &self.raw.store().data);
        let is_current = self.raw.raft.commit_to_current_term() && log.applied == log.committed;
        let found = data.get(&swap.key, shared.now.unix_s()).map(|record| &record.value);
        swap.compared = is_current && found == swap.expected.as_ref();
        if swap.compared {
            shared.out.deviate_on_key(Act::Response, &swap.key);
        }
        Action::CompareAndSwap(swap)
    }

    /// The defect stale-cas: the response to a swap that finds another value in this leader's copy.
    /// That is correct as long as it still leads.
    pub(super) fn fail_early(&self, action: &Action, shared: &mut Shared) -> Option<StoreResponse> {
        let Action::CompareAndSwap(swap) = action else { return None };
        let (log, data) = (&self.raw.raft.raft_log, &self.raw.store().data);
        let is_current = self.raw.raft.commit_to_current_term() && log.applied == log.committed;
        let previous = data.get(&swap.key, shared.now.unix_s()).map(|it| it.value.clone());
        (self.is_leader() && is_current && previous != swap.expected).then(|| {
            let read = Act::UnconfirmedRead { region: self.region().id, applied: log.applied };
            shared.out.deviate(read, self.region());
            respond(RequestKind::CompareAndSwap, Applied::Swap { succeeded: false, previous })
        })
    }
}

fn respond(kind: RequestKind, applied: Applied) -> StoreResponse {
    match applied {
        Applied::Refused(error) => kind.refuse(error),
        Applied::Swap { succeeded, previous } => {
            StoreResponse::CompareAndSwap(kvrpcpb::RawCasResponse {
                succeed: succeeded,
                previous_not_exist: previous.is_none(),
                previous_value: previous.unwrap_or_default(),
                ..Default::default()
            })
        }
        Applied::Done => kind.accept(),
    }
}
