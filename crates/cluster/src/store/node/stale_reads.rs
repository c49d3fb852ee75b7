//! Stale reads: any replica answers transactional reads of the past, without asking the leader.
//!
//! In: such reads, and timestamps of PD. Out: answers, or `DataIsNotReady`. A replica answers up to
//! its *safe timestamp*: nothing is committed at or before it that its data do not show, as a value
//! or as a lock. To advance it, a replica asks the leader for a read index with a new timestamp, as
//! a follower does that reads then ([`super::read_queue`]). Once that index is applied, the
//! timestamp is safe, because:
//! - of a commit in two phases the client asks PD for the timestamp after all locks were in the
//!   log. So a lock that comes behind the index gets a later one;
//! - an asynchronous or one-phase commit gets a later timestamp than any that was asked with. The
//!   leader is silent while an earlier one is on its way, and a new leader asks PD first, as does
//!   one whose region took in another;
//! - what is applied stays so: a snapshot, a split and a merge only bring newer data. A new peer
//!   begins without a safe timestamp.
//!
//! TiKV's leaders send safe timestamps to all replicas every second. Here a replica asks for one,
//! as often, when it has stale reads to answer. So regions without them have no work.

use super::{
    effects::Shared, peer::Peer, pending::Read, region_errors, requests::StoreRequest,
    transactions::records::Records,
};
use cluster_settings::defects::Defect;
use proto::kvrpcpb::Op;

/// The shortest time between two questions for a newer safe timestamp (TiKV's
/// `resolved-ts.advance-ts-interval`).
const ADVANCE_MS: u64 = 1_000;

impl Peer {
    /// Answers a read of the past, or refuses it if the data may lack something of it.
    pub(super) fn take_up_stale_read(
        &mut self,
        (id, request): (u64, StoreRequest),
        ts: u64,
        shared: &mut Shared,
    ) {
        if shared.now.monotonic_ms >= self.safe_ts.next_question_ms {
            self.safe_ts.next_question_ms = shared.now.monotonic_ms + ADVANCE_MS;
            self.safe_ts.is_wanted = true;
            shared.wants_timestamp = true;
        }
        if ts <= self.safe_ts.ts || shared.config.defects.has(Defect::SafeTsIgnored) {
            self.serve(Read { id, request }, shared);
            return;
        }
        let error =
            region_errors::data_is_not_ready(self.region().id, self.peer_id(), self.safe_ts.ts);
        shared.reply(id, request.kind().refuse(error));
    }

    /// Asks for the index from which on a new timestamp is safe, if a stale read wants one.
    pub(super) fn advance_safe_ts(&mut self, ts: u64, shared: &mut Shared) {
        if !std::mem::take(&mut self.safe_ts.is_wanted) {
            return;
        }
        // A leader asks itself, and does not know yet what is committed before its first commit.
        let is_unready = self.is_leader()
            && (!self.raw.raft.commit_to_current_term() || self.commits_until(ts, shared));
        if !is_unready {
            self.begin_round(Vec::new(), ts, shared);
        }
    }

    /// Notes that the data are complete up to a timestamp, but for what is still locked.
    pub(super) fn note_safe_ts(&mut self, ts: u64) {
        if ts <= self.safe_ts.ts {
            return;
        }
        let locks = Records(&self.raw.store().data).locks().map(|lock| lock.info);
        let changes = locks.filter(|lock| matches!(lock.lock_type(), Op::Put | Op::Del));
        let earliest = changes.map(|lock| lock.lock_version.max(lock.min_commit_ts) - 1).min();
        self.safe_ts.ts = self.safe_ts.ts.max(ts.min(earliest.unwrap_or(u64::MAX)));
    }
}
