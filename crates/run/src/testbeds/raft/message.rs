//! Decodes as much of a Raft message as filters and checks need. The proxy forwards the original bytes.

use bytes::Bytes;
use plan::episodes::raft::MessageTag;
use prost::Message as _;
use proto::raft_serverpb::RaftMessage;
use std::fmt;

/// `eraftpb.MessageType`.
pub(crate) mod kind {
    pub const APPEND: i32 = 3;
    pub const APPEND_RESPONSE: i32 = 4;
    pub const VOTE: i32 = 5;
    pub const VOTE_RESPONSE: i32 = 6;
    pub const SNAPSHOT: i32 = 7;
    pub const HEARTBEAT: i32 = 8;
    pub const HEARTBEAT_RESPONSE: i32 = 9;
    pub const TRANSFER_LEADER: i32 = 13;
    pub const TIMEOUT_NOW: i32 = 14;
    pub const READ_INDEX: i32 = 15;
    pub const READ_INDEX_RESPONSE: i32 = 16;
    pub const PRE_VOTE: i32 = 17;
    pub const PRE_VOTE_RESPONSE: i32 = 18;
}

/// `eraftpb.Message`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Raft {
    #[prost(int32, tag = "1")]
    pub kind: i32,
    #[prost(uint64, tag = "4")]
    pub term: u64,
    #[prost(uint64, tag = "6")]
    pub index: u64,
    #[prost(message, repeated, tag = "7")]
    pub entries: Vec<Entry>,
    #[prost(uint64, tag = "8")]
    pub commit: u64,
    #[prost(bool, tag = "10")]
    pub reject: bool,
    #[prost(uint64, tag = "13")]
    pub request_snapshot: u64,
}

/// `eraftpb.Entry`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Entry {
    /// Zero unless it changes the membership.
    #[prost(int32, tag = "1")]
    pub kind: i32,
    #[prost(uint64, tag = "2")]
    pub term: u64,
    #[prost(uint64, tag = "3")]
    pub index: u64,
    #[prost(bytes = "bytes", tag = "4")]
    pub data: Bytes,
}

/// `raft_cmdpb.RaftCmdRequest`.
#[derive(Clone, PartialEq, prost::Message)]
struct Command {
    #[prost(message, optional, tag = "3")]
    admin: Option<Admin>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Admin {
    #[prost(int32, tag = "1")]
    kind: i32,
    #[prost(message, optional, tag = "10")]
    splits: Option<Splits>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Splits {
    #[prost(message, repeated, tag = "1")]
    requests: Vec<Split>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Split {
    #[prost(uint64, tag = "2")]
    new_region: u64,
}

/// A set of [`MessageTag`]s.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(crate) struct Tags(u32);

impl Tags {
    pub fn of(tags: &[MessageTag]) -> Self {
        Self(tags.iter().fold(0, |all, tag| all | 1 << *tag as u32))
    }

    pub fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub fn has_any(self, tags: &[MessageTag]) -> bool {
        self.0 & Self::of(tags).0 != 0
    }
}

/// A replica.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Peer {
    pub id: u64,
    pub store: u64,
    pub is_learner: bool,
}

/// A message between two replicas of a region.
#[derive(Debug, Clone, Default)]
pub(crate) struct Message {
    pub region: u64,
    pub from: Peer,
    pub to: Peer,
    /// The sender's version and membership version; zeros if it has no data yet.
    pub epoch: (u64, u64),
    pub raft: Raft,
    /// Its type, and then the commands among its entries.
    pub tags: Vec<MessageTag>,
    /// The regions that its entries split off.
    pub new_regions: Vec<u64>,
    /// The number of its gRPC stream. Only messages of one stream are in the order of sending.
    pub stream: u64,
}

impl Message {
    pub fn decode(bytes: Bytes, stream: u64) -> Option<Self> {
        let outer = RaftMessage::decode(bytes).ok()?;
        let raft = Raft::decode(&*outer.message).ok()?;
        let peer = |it: proto::metapb::Peer| Peer {
            id: it.id,
            store: it.store_id,
            is_learner: it.role == 1,
        };
        let (mut tags, mut new_regions) = (vec![type_of(&outer, &raft)], Vec::new());
        for entry in &raft.entries {
            let admin = Command::decode(entry.data.clone()).ok().and_then(|it| it.admin);
            let command = match admin.as_ref().map(|it| it.kind) {
                _ if entry.kind != 0 => MessageTag::ConfChange,
                Some(3) => MessageTag::CompactLog,
                Some(4) => MessageTag::TransferLeader,
                Some(7) => MessageTag::PrepareMerge,
                Some(8) => MessageTag::CommitMerge,
                Some(9) => MessageTag::RollbackMerge,
                Some(10) => MessageTag::Split,
                _ => continue,
            };
            let splits = admin.into_iter().filter_map(|it| it.splits).flat_map(|it| it.requests);
            new_regions.extend(splits.map(|it| it.new_region));
            if !tags.contains(&command) {
                tags.push(command);
            }
        }
        Some(Self {
            region: outer.region_id,
            from: peer(outer.from_peer?),
            to: peer(outer.to_peer?),
            epoch: outer.region_epoch.map_or((0, 0), |it| (it.version, it.conf_ver)),
            raft,
            tags,
            new_regions,
            stream,
        })
    }

    /// Returns true for the heartbeats and plain appends of a region that is merely serving.
    pub fn is_routine(&self) -> bool {
        use MessageTag::{Append, AppendResponse, Heartbeat, HeartbeatResponse};
        !self.raft.reject
            && matches!(self.tags[..], [Append | AppendResponse | Heartbeat | HeartbeatResponse])
    }
}

fn type_of(outer: &RaftMessage, raft: &Raft) -> MessageTag {
    match (outer.extra_msg.as_ref().map(|it| it.r#type), raft.kind) {
        _ if outer.is_tombstone || outer.merge_target.is_some() => MessageTag::Tombstone,
        (Some(0 | 4 | 5), _) => MessageTag::Hibernate,
        (Some(15 | 16), _) => MessageTag::SnapshotPrecheck,
        (None, kind::APPEND) => MessageTag::Append,
        (None, kind::APPEND_RESPONSE) => MessageTag::AppendResponse,
        (None, kind::VOTE | kind::PRE_VOTE) => MessageTag::Vote,
        (None, kind::VOTE_RESPONSE | kind::PRE_VOTE_RESPONSE) => MessageTag::VoteResponse,
        (None, kind::SNAPSHOT) => MessageTag::Snapshot,
        (None, kind::HEARTBEAT) => MessageTag::Heartbeat,
        (None, kind::HEARTBEAT_RESPONSE) => MessageTag::HeartbeatResponse,
        (None, kind::TRANSFER_LEADER) => MessageTag::TransferLeader,
        (None, kind::TIMEOUT_NOW) => MessageTag::TimeoutNow,
        (None, kind::READ_INDEX) => MessageTag::ReadIndex,
        (None, kind::READ_INDEX_RESPONSE) => MessageTag::ReadIndexResponse,
        _ => MessageTag::Other,
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { region, from, to, raft, tags, .. } = self;
        let is_pre_vote = matches!(raft.kind, kind::PRE_VOTE | kind::PRE_VOTE_RESPONSE);
        let tags: Vec<String> = tags.iter().map(|tag| format!("{tag:?}")).collect();
        let pre = if is_pre_vote { "Pre" } else { "" };
        write!(f, "region {region}, store-{} → {}: {pre}{}", from.store, to.store, tags.join("+"))?;
        if raft.term > 0 {
            write!(f, " term {}", raft.term)?;
        }
        // The entry of a read index request has no index.
        match raft.entries.last().filter(|last| last.index > 0) {
            Some(last) => write!(f, " entries {}–{}", raft.index + 1, last.index)?,
            None if raft.index > 0 => write!(f, " index {}", raft.index)?,
            None => {}
        }
        f.write_str(if raft.reject { " rejected" } else { "" })
    }
}
