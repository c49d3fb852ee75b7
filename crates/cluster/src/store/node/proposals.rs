//! Writes on their way: from a request that passed its checks, into the log, to the answer.
//!
//! The writes of one step are proposed together, so that each follower gets one message for all of
//! them. Once a write is in the log, only the entry applied at its index determines its answer, be
//! it this write or another leader's.

use super::{
    command::{Action, Command},
    deviations::Act,
    effects::Shared,
    peer::Peer,
    pending::{FreshWrite, Proposal},
    region_errors::{self, Refusal},
    requests::{RequestKind, StoreRequest, StoreResponse},
};
use cluster_settings::defects::Defect;
use prost::Message as _;
use proto::kvrpcpb::RawPutResponse;
use raft::eraftpb::{Entry, Message, MessageType};

/// The largest log entry that TiKV takes.
pub(super) const ENTRY_BYTES_MAX: usize = 8 << 20;

impl Peer {
    /// Takes up a client's request that passed all checks of region, epoch and keys.
    pub(crate) fn take_up(&mut self, request_id: u64, request: StoreRequest, shared: &mut Shared) {
        let kind = request.kind();
        if request.is_command() {
            self.take_up_command(request_id, request, shared);
            return;
        }
        let Some(mut action) = request.action(shared.now.unix_s()) else {
            self.take_up_read(request_id, request, shared);
            return;
        };
        if shared.config.defects.has(Defect::CasRace) {
            action = self.compare_early(action, shared);
        }
        if shared.config.defects.has(Defect::StaleCas)
            && let Some(response) = self.fail_early(&action, shared)
        {
            shared.reply(request_id, response);
            return;
        }
        let waiting = self.proposals.len() + self.fresh_writes.len();
        let encoded = if shared.disk_full && !request.frees_room() {
            Err(region_errors::disk_full(shared.config.store_id))
        } else if waiting >= shared.config.waiting_max {
            Err(region_errors::server_is_busy("too many writes wait in this region"))
        } else {
            self.encode(action, shared)
        };
        match encoded {
            Ok(data) => self.write_later(request_id, kind, data, None),
            Err(error) => shared.reply(request_id, kind.refuse(error)),
        }
    }

    /// Notes a write that goes into the log with the others of this step.
    pub(super) fn write_later(
        &mut self,
        request_id: u64,
        kind: RequestKind,
        data: Vec<u8>,
        response: Option<StoreResponse>,
    ) {
        self.fresh_writes.push(FreshWrite { request_id, kind, data, response });
    }

    /// Puts an action that no client waits for into the log.
    pub(super) fn propose(&mut self, action: Action, shared: &Shared) -> Result<(), Refusal> {
        let data = self.encode(action, shared)?;
        self.raw.propose(Vec::new(), data).map_err(|_| region_errors::proposal_dropped())
    }

    pub(super) fn encode(&self, action: Action, shared: &Shared) -> Result<Vec<u8>, Refusal> {
        let version = self.region().region_epoch.unwrap_or_default().version;
        let command = Command { version, unix_s: shared.now.unix_s(), action: Some(action) };
        let data = command.encode_to_vec();
        if data.len() > ENTRY_BYTES_MAX {
            return Err(region_errors::entry_too_large(self.region().id, data.len() as u64));
        }
        Ok(data)
    }

    /// Puts this step's writes into the log, if this peer still leads.
    pub(super) fn propose_fresh_writes(&mut self, shared: &mut Shared) {
        let fresh = std::mem::take(&mut self.fresh_writes);
        if fresh.is_empty() {
            return;
        }
        let mut message = Message::default();
        message.set_msg_type(MessageType::MsgPropose);
        message.from = self.peer_id();
        let mut waiting = Vec::with_capacity(fresh.len());
        for write in fresh {
            let entry = Entry { data: write.data.into(), ..Entry::default() };
            message.mut_entries().push(entry);
            waiting.push((write.request_id, write.kind, write.response));
        }
        let refusal = if self.is_leader() {
            self.raw.raft.step(message).err().map(|_| region_errors::proposal_dropped())
        } else {
            // A follower would pass it on to the leader; but clients of TiKV find the leader
            // themselves.
            Some(region_errors::not_leader(self.region().id, self.leader()))
        };
        if let Some(error) = refusal {
            for (request_id, kind, _) in waiting {
                self.answer(request_id, kind.refuse(error.clone()), shared);
            }
            return;
        }
        let (last, term) = (self.raw.raft.raft_log.last_index(), self.term());
        // Only accepted writes are counted here: a refused batch may be longer than the log.
        let first = last + 1 - waiting.len() as u64;
        for (index, (request_id, kind, response)) in (first..).zip(waiting) {
            self.await_outcome(Proposal { index, term, request_id, kind, response }, shared);
        }
    }

    fn await_outcome(&mut self, proposal: Proposal, shared: &mut Shared) {
        let Proposal { index, request_id, kind, .. } = proposal;
        let defects = &shared.config.defects;
        if defects.has(Defect::AckBeforeCommit) && kind == RequestKind::Put {
            shared.out.deviate(Act::Response, self.region());
            shared.reply(request_id, StoreResponse::Put(RawPutResponse::default()));
        } else if defects.has(Defect::PutReportsFailureButApplies)
            && kind == RequestKind::Put
            && index.is_multiple_of(20)
        {
            shared.out.deviate(Act::Response, self.region());
            let error = region_errors::not_leader(self.region().id, None);
            shared.reply(request_id, kind.refuse(error));
        } else {
            self.proposals.push_back(proposal);
        }
    }

    /// Answers all waiting proposals because the peer goes away.
    pub(super) fn fail_all(&mut self, shared: &mut Shared) {
        for write in std::mem::take(&mut self.fresh_writes) {
            let error = region_errors::region_not_found(self.region().id);
            shared.reply(write.request_id, write.kind.refuse(error));
        }
        self.fail_proposals_before(u64::MAX, shared);
        self.end_waits(true, shared);
        for (id, request) in self.transactions.latches.take_waiting() {
            let error = region_errors::region_not_found(self.region().id);
            shared.reply(id, request.kind().refuse(error));
        }
        self.fail_reads(shared);
    }

    /// The defect lost-on-leader-change: a deposed leader reports success.
    pub(super) fn acknowledge_puts(&mut self, shared: &mut Shared) {
        let waiting = std::mem::take(&mut self.proposals);
        let (puts, others) = waiting.into_iter().partition(|it| it.kind == RequestKind::Put);
        self.proposals = others;
        for put in puts {
            shared.out.deviate(Act::Response, self.region());
            shared.reply(put.request_id, StoreResponse::Put(RawPutResponse::default()));
        }
    }

    /// Refuses proposals before this index, whose entries can no longer be applied.
    pub(super) fn fail_proposals_before(&mut self, index: u64, shared: &mut Shared) {
        while let Some(proposal) = self.proposals.pop_front_if(|first| first.index < index) {
            let response = proposal.kind.refuse(region_errors::stale_command());
            self.answer(proposal.request_id, response, shared);
        }
    }
}
