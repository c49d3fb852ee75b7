//! Reads on their way: waiting for a leader that may answer, for a quorum's confirmation, for the
//! data to catch up.
//!
//! All reads of one step share one `ReadIndex` round; under a lease none is needed. A read that has
//! not been confirmed when leadership ends is refused, which is correct because reads have no
//! effects.
//!
//! A replica read (`replica_read` in the request's context) is answered by a follower too. It asks
//! the leader for the index that was committed when the read came in, which the leader confirms
//! with a quorum, and it waits until that index is applied here. Messages can be lost, and a leader
//! drops the question before its first commit in its term, so the question is repeated.

use super::{
    api_version,
    deviations::Act,
    effects::Shared,
    peer::Peer,
    pending::{Read, Round},
    reads, region_errors,
    requests::{StoreRequest, StoreResponse},
};
use cluster_settings::{api_version::ApiVersion, defects::Defect};
use proto::metapb::Region;
use raft::{
    ReadState,
    eraftpb::{Message, MessageType},
};
use std::collections::VecDeque;

/// The number of Raft ticks after which a follower repeats a question to the leader.
const ASK_AGAIN_TICKS: u64 = 4;

/// The length of a round's name without the timestamps of transactional reads.
const PLAIN_NAME_BYTES: usize = 24;

/// The defects that serve reads without a quorum's confirmation.
const UNCONFIRMED: [Defect; 4] =
    [Defect::StaleRead, Defect::LongLease, Defect::FollowerRead, Defect::SafeTsIgnored];

impl Peer {
    pub(super) fn take_up_read(&mut self, id: u64, request: StoreRequest, shared: &mut Shared) {
        let defects = &shared.config.defects;
        if defects.has(Defect::FollowerRead) {
            self.serve(Read { id, request }, shared);
            return;
        }
        if let Some(ts) = request.stale_read_ts() {
            self.take_up_stale_read((id, request), ts, shared);
            return;
        }
        if self.reads.len >= shared.config.waiting_max {
            let error = region_errors::server_is_busy("too many reads wait in this region");
            shared.reply(id, request.kind().refuse(error));
            return;
        }
        self.reads.push(id, request);
    }

    /// Asks a quorum to confirm the waiting reads, all in one round, unless a lease makes this
    /// unnecessary.
    pub(super) fn ask_for_read_index(&mut self, shared: &mut Shared) {
        let leads = self.is_leader();
        self.take_back_unconfirmed(shared);
        if !leads && !self.reads.waiting.is_empty() {
            let reads = std::mem::take(&mut self.reads.waiting);
            self.begin_round(reads, 0, shared);
            return;
        }
        // Before its first commit in this term a leader does not know which entries are committed,
        // and raft drops the request.
        if leads && !self.reads.waiting.is_empty() && self.raw.raft.commit_to_current_term() {
            let mut reads = std::mem::take(&mut self.reads.waiting);
            if shared.config.defects.has(Defect::StaleRead) {
                self.reads.confirm(self.raw.raft.raft_log.committed, reads, 0);
                return;
            }
            if self.lease_holds(shared) {
                let reads = std::mem::take(&mut reads);
                self.reads.confirm(self.raw.raft.raft_log.committed, reads, 0);
                if !self.lease_is_half_over(shared) || !self.reads.confirming.is_empty() {
                    return;
                }
            }
            self.begin_round(reads, 0, shared);
        }
    }

    /// Lets the reads wait again that no quorum will confirm any more. Refuses those that only a
    /// leader may answer if this peer does not lead, and all while no leader is known.
    fn take_back_unconfirmed(&mut self, shared: &mut Shared) {
        let (leads, term) = (self.is_leader(), self.term());
        let has_leader = self.raw.raft.leader_id != raft::INVALID_ID;
        let repeat_ms = ASK_AGAIN_TICKS * shared.config.timing.raft_tick_ms;
        let now_ms = shared.now.monotonic_ms;
        let is_over = |round: &Round| {
            let is_late = !leads && now_ms >= round.requested_ms + repeat_ms;
            round.term != term || round.led != leads || is_late
        };
        let queue = &mut self.reads;
        if queue.confirming.iter().any(is_over) {
            let (over, open): (VecDeque<_>, _) = queue.confirming.drain(..).partition(is_over);
            queue.confirming = open;
            queue.waiting.extend(over.into_iter().flat_map(|round| round.reads));
        }
        if leads {
            return;
        }
        let waiting = std::mem::take(&mut queue.waiting);
        let (kept, refused): (_, Vec<Read>) =
            waiting.into_iter().partition(|read| has_leader && read.request.is_replica_read());
        queue.waiting = kept;
        queue.len -= refused.len();
        for read in refused {
            let error = region_errors::not_leader(self.region().id, self.leader());
            self.answer(read.id, read.request.kind().refuse(error), shared);
        }
    }

    /// Asks a quorum, as the leader or through it. The round's name is unique among all peers of
    /// the region and their restarts: the leader tells rounds apart by their names alone.
    pub(super) fn begin_round(&mut self, reads: Vec<Read>, safe_ts: u64, shared: &Shared) {
        self.reads.rounds += 1;
        let parts = [self.peer_id(), shared.config.seed, self.reads.rounds];
        let mut name: Vec<u8> = parts.into_iter().flat_map(u64::to_be_bytes).collect();
        // The leader must know until when transactions have read its keys.
        let read_ts = || reads.iter().filter_map(|read| read.request.read_ts());
        // The maximum timestamp does not raise `max_ts`, so it cannot stand for the others.
        let ordinary = read_ts().filter(|ts| *ts != u64::MAX);
        let latest = ordinary.chain((safe_ts > 0).then_some(safe_ts)).max();
        for ts in latest.into_iter().chain(read_ts().find(|ts| *ts == u64::MAX)) {
            name.extend(ts.to_be_bytes());
        }
        let (term, led) = (self.term(), self.is_leader());
        let requested_ms = shared.now.monotonic_ms;
        let round = Round { name: name.clone(), term, requested_ms, led, reads, safe_ts };
        self.reads.confirming.push_back(round);
        self.raw.read_index(name);
    }

    /// Notes the timestamps in a follower's question. Returns true if the follower has to ask again:
    /// a commit may be on its way to a timestamp that it reads.
    pub(super) fn reads_too_early(&self, message: &Message, shared: &mut Shared) -> bool {
        if message.get_msg_type() != MessageType::MsgReadIndex {
            return false;
        }
        let timestamps = message.entries.first().and_then(|name| name.data.get(PLAIN_NAME_BYTES..));
        let (timestamps, _) = timestamps.unwrap_or_default().as_chunks();
        timestamps.iter().any(|ts| self.commits_until(u64::from_be_bytes(*ts), shared))
    }

    /// Notes a timestamp at which this region is read elsewhere. Returns true if a commit may be on
    /// its way to that timestamp, or an earlier one.
    pub(super) fn commits_until(&self, ts: u64, shared: &mut Shared) -> bool {
        if ts != u64::MAX {
            shared.max_ts = shared.max_ts.max(ts);
        }
        let mut locks = self.transactions.memory_locks.values();
        locks.any(|(_, lock)| lock.info.min_commit_ts <= ts)
    }

    pub(super) fn note_read_states(&mut self, states: Vec<ReadState>, shared: &Shared) {
        for state in states {
            let queue = &mut self.reads;
            let position =
                queue.confirming.iter().position(|round| round.name == state.request_ctx);
            if let Some(round) = position.and_then(|at| queue.confirming.remove(at)) {
                queue.confirm(state.index, round.reads, round.safe_ts);
                if round.led {
                    self.renew_lease(round.term, round.requested_ms, shared);
                }
            }
        }
    }

    pub(super) fn answer_reads(&mut self, shared: &mut Shared) {
        let applied = self.raw.store().applied_index();
        while let Some(confirmed) = self.reads.applying.pop_front_if(|it| it.index <= applied) {
            self.note_safe_ts(confirmed.safe_ts);
            self.reads.len -= confirmed.reads.len();
            for read in confirmed.reads {
                self.serve(read, shared);
            }
        }
    }

    /// Refuses every read because the peer goes away.
    pub(super) fn fail_reads(&mut self, shared: &mut Shared) {
        let queue = std::mem::take(&mut self.reads);
        let confirming = queue.confirming.into_iter().flat_map(|round| round.reads);
        let applying = queue.applying.into_iter().flat_map(|it| it.reads);
        for read in queue.waiting.into_iter().chain(confirming).chain(applying) {
            let error = region_errors::region_not_found(self.region().id);
            shared.reply(read.id, read.request.kind().refuse(error));
        }
    }

    pub(super) fn serve(&mut self, read: Read, shared: &mut Shared) {
        let (region, kind) = (self.region(), read.request.kind());
        let context = read.request.context().cloned().unwrap_or_default();
        if UNCONFIRMED.iter().any(|it| shared.config.defects.has(*it)) {
            let applied = self.raw.store().applied_index();
            shared.out.deviate(Act::UnconfirmedRead { region: region.id, applied }, region);
        }
        // A split may have been applied since the request was checked.
        let response: StoreResponse = if !region_errors::version_matches(&context, region) {
            kind.refuse(region_errors::epoch_not_match(vec![region.clone()]))
        } else if read.request.is_command() {
            self.carry_out(read.id, read.request, shared);
            return;
        } else if let Some(response) = self.read_snapshot(&read.request, shared) {
            response
        } else {
            let now = shared.now.unix_s();
            reads::serve(&read.request, region, &self.raw.store().data, now)
                .expect("only reads and commands come into the read queue")
        };
        let mut response = if shared.config.defects.has(Defect::ScanSkipsBoundary) {
            without_boundary(&read.request, region, response, shared)
        } else {
            response
        };
        if shared.config.api_version == ApiVersion::V2 {
            api_version::decode_raw_keys(&mut response);
        }
        self.answer(read.id, response, shared);
    }
}

/// The defect scan-skips-boundary: a scan upwards that reached the region's end loses its last key.
fn without_boundary(
    request: &StoreRequest,
    region: &Region,
    response: StoreResponse,
    shared: &mut Shared,
) -> StoreResponse {
    match (request, response) {
        (StoreRequest::Scan(scan), StoreResponse::Scan(mut found)) => {
            let to_the_end = scan.end_key.is_empty() || scan.end_key >= region.end_key;
            let unlimited = found.kvs.len() < scan.limit as usize;
            if !scan.reverse
                && !region.end_key.is_empty()
                && to_the_end
                && unlimited
                && let Some(last) = found.kvs.pop()
            {
                shared.out.deviate_on_key(Act::Response, &last.key);
            }
            StoreResponse::Scan(found)
        }
        (_, response) => response,
    }
}
