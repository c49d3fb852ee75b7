//! The inputs and outputs of the node, and the state that its peers share during one step.
//!
//! Everything here is data. A driver turns outputs into writes, sends and answers, and their
//! results into inputs. The driver decides about time, sockets, disks and threads.

use super::{
    command::SplitPart,
    data::RegionData,
    deviations::Deviation,
    disk::Batch,
    requests::{StoreRequest, StoreResponse},
};
use cluster_settings::{
    api_version::ApiVersion, defects::Defects, profile::Timing, read_mode::ReadMode,
};
use proto::{metapb, pdpb, raft_serverpb::RaftMessage};
use std::collections::BTreeMap;

/// A moment, as the driver reports it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Now {
    /// Milliseconds since any fixed moment, never running backwards.
    pub(crate) monotonic_ms: u64,
    /// The wall clock, for expiries.
    pub(crate) unix_ms: u64,
}

impl Now {
    /// Whole seconds since the epoch, TiKV's unit for expiries.
    pub(crate) fn unix_s(self) -> u64 {
        self.unix_ms / 1_000
    }
}

/// The fixed configuration of a node.
#[derive(Debug, Clone)]
pub struct NodeConfig {
    /// Our store's id.
    pub store_id: u64,
    /// Intervals.
    pub(crate) timing: Timing,
    /// The way in which a leader ensures that it still leads before it answers a read.
    pub read: ReadMode,
    /// The node's defects.
    pub defects: Defects,
    /// True if the disk itself can lose what was not synced.
    pub(crate) loses_power: bool,
    /// The seed that fixes the election timeouts, together with peer, term and attempt.
    pub seed: u64,
    /// The number of applied entries that stay in a log for peers that lag. The log is cut when it
    /// has twice as many.
    pub log_entries_kept: u64,
    /// The number of keys above which a region is split (TiKV's `coprocessor.region-max-keys`).
    pub region_max_keys: Option<u64>,
    /// True if values may have a time to live; otherwise a put with one is refused, as TiKV does by
    /// default.
    pub(crate) enable_ttl: bool,
    /// The API that clients must speak; with version 2, `enable_ttl` is true.
    pub api_version: ApiVersion,
    /// The largest number of proposals, and likewise of reads, that may wait in one region.
    pub(crate) waiting_max: usize,
}

/// An input of a node.
#[derive(Debug)]
pub enum Input {
    /// A client's request; `id` comes back with the answer.
    Request {
        /// The request's id.
        id: u64,
        /// The request.
        request: StoreRequest,
    },
    /// A message from another store; a snapshot's data are beside it.
    Raft {
        /// The message.
        message: RaftMessage,
        /// The snapshot's data, if the message is one.
        snapshot: Option<Vec<u8>>,
    },
    /// All batches up to this one are on disk, and synced if they asked for it.
    Persisted {
        /// The batch's number.
        seq: u64,
    },
    /// Messages to a store were lost.
    Unreachable {
        /// The store.
        store_id: u64,
    },
    /// A snapshot's transfer has ended.
    SnapshotSent {
        /// The region.
        region_id: u64,
        /// The receiving peer.
        peer_id: u64,
        /// True if it arrived.
        ok: bool,
    },
    /// PD's request to a leader, or only the acknowledgement of its heartbeat.
    Operator(Box<pdpb::RegionHeartbeatResponse>),
    /// PD allotted ids for a split.
    SplitIds {
        /// The region as it was when PD was asked.
        region: metapb::Region,
        /// The new regions, from left to right.
        parts: Vec<SplitPart>,
    },
    /// PD's answer about a region whose leader is missing.
    RegionFromPd {
        /// The region.
        region: metapb::Region,
    },
    /// PD's answer to a question for a timestamp.
    Timestamp {
        /// The question's number.
        question: u64,
        /// The timestamp.
        ts: u64,
    },
    /// Versions that nobody reads at or after this timestamp may go.
    SafePoint(u64),
    /// True if there is too little room on the disk for writes.
    DiskFull(bool),
    /// PD has lost earlier reports, or has a new connection: leaders report their regions again.
    PdConnected,
}

/// A message to another store.
#[derive(Debug, Clone, PartialEq)]
pub struct Outgoing {
    /// The message.
    pub message: RaftMessage,
    /// A snapshot's data, sent beside the message.
    pub snapshot: Option<Vec<u8>>,
}

/// A batch for the disk.
#[derive(Debug, PartialEq, Eq)]
pub struct Persist {
    /// The batch's number; [`Input::Persisted`] returns it.
    pub seq: u64,
    /// The changes.
    pub batch: Batch,
}

/// The actions that a node wants done after a step. The order between the kinds does not matter;
/// within one it does.
#[derive(Debug, Default)]
pub struct Outputs {
    /// A batch to write.
    pub(crate) persist: Option<Persist>,
    /// Messages to send.
    pub(crate) messages: Vec<Outgoing>,
    /// Answers to requests, by id.
    pub(crate) replies: Vec<(u64, StoreResponse)>,
    /// Heartbeats to PD for regions that this store leads. The driver fills in the header.
    pub(crate) heartbeats: Vec<pdpb::RegionHeartbeatRequest>,
    /// Requests to PD for the ids of a split at these keys.
    pub(crate) ask_split: Vec<(metapb::Region, Vec<Vec<u8>>)>,
    /// Reports to PD of completed splits: all of their regions, from left to right.
    pub(crate) splits_done: Vec<Vec<metapb::Region>>,
    /// Regions to ask PD about.
    pub(crate) ask_region: Vec<u64>,
    /// The number of a question to PD for a timestamp.
    pub(crate) ask_timestamp: Option<u64>,
    /// Lines for the log.
    pub(crate) notes: Vec<Note>,
    /// What defects did.
    pub(crate) deviations: Vec<Deviation>,
}

/// A line for the log. Events that TiKV also logs use TiKV's wording, so one parser reads both
/// logs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Note {
    /// The region that it is about.
    pub region: u64,
    /// The event.
    pub text: String,
}

impl Outputs {
    /// Adds a line for the log.
    pub fn note(&mut self, region: u64, text: impl Into<String>) {
        self.notes.push(Note { region, text: text.into() });
    }

    /// Adds a line that ends with the region's bounds, epoch and peers, as TiKV prints them.
    pub(super) fn note_with_region(&mut self, region: &metapb::Region, text: &str) {
        let mut parts = vec![format!("{text}; region id: {}", region.id)];
        for (name, key) in [("start_key", &region.start_key), ("end_key", &region.end_key)] {
            parts.extend((!key.is_empty()).then(|| format!("{name}: {}", hex::encode_upper(key))));
        }
        let metapb::RegionEpoch { conf_ver, version } = region.region_epoch.unwrap_or_default();
        parts.push(format!("region_epoch {{ conf_ver: {conf_ver} version: {version} }}"));
        parts.extend(region.peers.iter().map(|it| {
            format!("peers {{ id: {} store_id: {} role: {:?} }}", it.id, it.store_id, it.role())
        }));
        self.note(region.id, parts.join(" "));
    }
}

/// An action that a peer cannot do alone: the node does it when the peer's turn is over.
#[derive(Debug)]
pub enum Effect {
    /// New regions came out of a split.
    Split {
        /// The new regions with their data, from left to right.
        parts: Vec<(metapb::Region, RegionData)>,
        /// True if our peer of the old region leads.
        leads: bool,
        /// The old region after the split.
        parent: metapb::Region,
    },
    /// Our peer of the region is no longer a member.
    Destroy {
        /// The region without the peer.
        region: metapb::Region,
    },
    /// A region that is to be merged waits for its neighbour to take it in.
    CheckMerge {
        /// The source.
        source_id: u64,
    },
    /// A region has committed a merge, and goes on when its source is here as a whole.
    CompleteMerge {
        /// The target.
        target_id: u64,
    },
    /// A snapshot has put the region into this state, in which it may cover regions that it took
    /// in.
    Covered {
        /// The region.
        region: metapb::Region,
    },
}

/// The work that waits until a batch is on disk.
#[derive(Debug)]
pub struct Waiter {
    /// The region.
    pub region_id: u64,
    /// The incarnation of the peer.
    pub(crate) peer_id: u64,
    /// Raft's number of the ready that was persisted.
    pub ready: u64,
    /// The index of the snapshot that was persisted with it; 0 = none.
    pub(crate) snapshot_index: u64,
    /// Messages whose promises may only be made once the batch is on disk.
    pub(crate) messages: Vec<Outgoing>,
}

/// The state that the peers of a node share during a step.
#[derive(Debug)]
pub struct Shared {
    /// The node's configuration.
    pub config: NodeConfig,
    /// The moment of the step.
    pub now: Now,
    /// The next batch for the disk.
    pub batch: Batch,
    /// That batch's number.
    pub seq: u64,
    /// The last batch known to be on disk.
    pub persisted_seq: u64,
    /// The waiting work, by batch.
    pub waiting: BTreeMap<u64, Vec<Waiter>>,
    /// The outputs of the step so far.
    pub out: Outputs,
    /// The actions that the node still has to do for its peers.
    pub effects: Vec<Effect>,
    /// True if writes are refused for lack of room.
    pub disk_full: bool,
    /// The largest timestamp at which a transaction may have read on this store.
    pub max_ts: u64,
    /// The number of the last question to PD for a timestamp.
    pub timestamps_requested: u64,
    /// The time at which it is taken for lost.
    pub ask_again_ms: u64,
    /// True if a region needs another one.
    pub wants_timestamp: bool,
    /// Transactions that wait here, each with the one that it waits for.
    pub waits_for: BTreeMap<u64, u64>,
    /// The safe point up to which garbage was collected.
    pub safe_point: u64,
}

impl Shared {
    /// Answers a request.
    pub(crate) fn reply(&mut self, id: u64, response: StoreResponse) {
        self.out.replies.push((id, response));
    }

    /// Sends a message that promises nothing and carries no snapshot.
    pub fn send(&mut self, message: RaftMessage) {
        self.out.messages.push(Outgoing { message, snapshot: None });
    }
}
