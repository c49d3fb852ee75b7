//! The work that waits in a peer: writes for the log, reads for a confirmation or a safe timestamp,
//! and a merge for its source. The modules that take up such requests advance it.

use std::collections::VecDeque;

use super::command::CommitMerge;
use super::requests::{RequestKind, StoreRequest, StoreResponse};

/// A write that is in the log, but may still be replaced.
#[derive(Debug)]
pub(super) struct Proposal {
    pub index: u64,
    pub term: u64,
    pub request_id: u64,
    pub kind: RequestKind,
    /// The answer of a transactional command, which is good once its changes are applied.
    pub response: Option<StoreResponse>,
}

/// A write of this step, on its way into the log.
pub(super) struct FreshWrite {
    pub(super) request_id: u64,
    pub(super) kind: RequestKind,
    pub(super) data: Vec<u8>,
    pub(super) response: Option<StoreResponse>,
}

/// One read.
#[derive(Debug)]
pub struct Read {
    pub(super) id: u64,
    pub(super) request: StoreRequest,
}

/// Reads that await the confirmation of a quorum together.
#[derive(Debug)]
pub(super) struct Round {
    pub(super) name: Vec<u8>,
    pub(super) term: u64,
    pub(super) requested_ms: u64,
    /// True if this peer led when it asked.
    pub(super) led: bool,
    pub(super) reads: Vec<Read>,
    /// The timestamp that is safe once the round's index is applied; 0 = none.
    pub(super) safe_ts: u64,
}

/// Confirmed reads.
#[derive(Debug)]
pub(super) struct Confirmed {
    /// The index that must be applied first.
    pub(super) index: u64,
    pub(super) reads: Vec<Read>,
    pub(super) safe_ts: u64,
}

/// The reads of one region.
#[derive(Debug, Default)]
pub struct ReadQueue {
    /// Reads that are not yet in a round.
    pub(super) waiting: Vec<Read>,
    /// Rounds that await confirmation.
    pub(super) confirming: VecDeque<Round>,
    pub(super) applying: VecDeque<Confirmed>,
    pub(super) rounds: u64,
    pub(super) len: usize,
}

impl ReadQueue {
    /// Queues a request that reads.
    pub(super) fn push(&mut self, id: u64, request: StoreRequest) {
        self.len += 1;
        self.waiting.push(Read { id, request });
    }

    pub(super) fn confirm(&mut self, index: u64, reads: Vec<Read>, safe_ts: u64) {
        self.applying.push_back(Confirmed { index, reads, safe_ts });
    }
}

/// The safe timestamp of a replica.
#[derive(Debug, Default)]
pub(super) struct SafeTs {
    pub(super) ts: u64,
    /// True if PD's next timestamp shall become it.
    pub(super) is_wanted: bool,
    pub(super) next_question_ms: u64,
}

/// A committed merge for which the target's peer holds back all later entries.
#[derive(Debug)]
pub struct AwaitedMerge {
    /// The merge.
    pub merge: CommitMerge,
    /// The index of its entry.
    pub index: u64,
    /// The term of its entry.
    pub term: u64,
}
