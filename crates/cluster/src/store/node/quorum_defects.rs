//! The defects commit-without-majority and no-failover, which override decisions of the Raft library.
//!
//! Neither may show as wrong data, because each is there to test another check. Half of an even
//! number of voters intersect every majority of them, and elections still need a majority. So no
//! leader can be elected without an entry that half have, or unnoticed by all of that half.

use super::{deviations::Act, effects::Shared, peer::Peer};
use cluster_settings::defects::Defect;
use raft::{
    INVALID_ID, StateRole,
    eraftpb::{Message, MessageType},
};

impl Peer {
    /// The defect commit-without-majority: commits the entries that half of the voters have.
    pub(super) fn commit_with_half(&mut self, shared: &mut Shared) {
        let Some(voters) = self.voters_if_half_suffice(shared) else { return };
        let raft = &mut self.raw.raft;
        let mut matched: Vec<u64> =
            voters.iter().map(|id| raft.prs().get(*id).map_or(0, |it| it.matched)).collect();
        matched.sort_unstable();
        let (index, term, id) = (matched[voters.len() / 2], raft.term, raft.id);
        if raft.raft_log.maybe_commit(index, term) {
            if let Some(own) = raft.mut_prs().get_mut(id) {
                own.update_committed(index);
            }
            raft.bcast_append();
            shared.out.deviate(Act::Response, self.region());
        }
    }

    /// The defect commit-without-majority: once half of the voters have confirmed a read, one more
    /// is counted. Otherwise all clients would soon wait for reads, and send no writes.
    pub(super) fn confirm_with_half(&mut self, message: &Message, shared: &Shared) {
        if message.get_msg_type() != MessageType::MsgHeartbeatResponse
            || message.term != self.term()
        {
            return;
        }
        let Some(voters) = self.voters_if_half_suffice(shared) else { return };
        let rounds = &mut self.raw.raft.read_only;
        let Some(confirmed) = rounds.recv_ack(message.from, &message.context) else { return };
        let silent: Vec<u64> =
            voters.iter().copied().filter(|id| !confirmed.contains(id)).collect();
        if silent.len() == voters.len() / 2 {
            rounds.recv_ack(silent[0], &message.context);
        }
    }

    /// Half of the voters need not intersect a majority of the previous or the next membership. So
    /// no change may be pending, and a true majority must have an entry that was appended after the
    /// last change was applied: with that entry, they learned that the change is committed.
    fn voters_if_half_suffice(&self, shared: &Shared) -> Option<Vec<u64>> {
        let raft = &self.raw.raft;
        let applies = shared.config.defects.has(Defect::CommitWithoutMajority)
            && self.is_leader()
            && !self.gone
            && !raft.has_pending_conf()
            && raft.commit_to_current_term()
            && raft.raft_log.committed > self.last_index_at_conf_change;
        if !applies {
            return None;
        }
        let mut voters: Vec<u64> = raft.prs().conf().voters().ids().iter().collect();
        voters.sort_unstable();
        voters.len().is_multiple_of(2).then_some(voters)
    }

    /// The defect no-failover: returns true if this follower waits for its leader without a timeout.
    pub(super) fn waits_for_ever(&self, shared: &Shared) -> bool {
        shared.config.defects.has(Defect::NoFailover)
            && self.raw.raft.state == StateRole::Follower
            && self.raw.raft.leader_id != INVALID_ID
    }

    /// The defect no-failover: the wait ends when the leader itself asks for votes. After a restart
    /// its log may be too short to win, and the region would never recover.
    pub(super) fn notice_resignation(&mut self, message: &Message, shared: &Shared) {
        if self.waits_for_ever(shared)
            && message.get_msg_type() == MessageType::MsgRequestPreVote
            && message.from == self.raw.raft.leader_id
            && message.term > self.term()
        {
            self.raw.raft.leader_id = INVALID_ID;
        }
    }
}
