//! The contents of a region's log entry: one write, one split, or one step of a merge, with
//! everything that replicas need to apply it alike.
//!
//! In: a checked client request and the leader's clock. Out: bytes for the Raft log. Replicas
//! compare the epoch's version and expiries with the entry's values, never with their own clock, so
//! that they cannot differ.

use proto::metapb;

/// The contents of a normal log entry.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Command {
    /// The version of the region's epoch that the leader checked the keys against.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The leader's wall clock at the proposal, in seconds since the epoch.
    #[prost(uint64, tag = "2")]
    pub unix_s: u64,
    /// The action.
    #[prost(oneof = "Action", tags = "3, 4, 5, 6, 7, 8, 9")]
    pub action: Option<Action>,
}

/// The action of an entry.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Puts and deletes, in order, all or nothing.
    #[prost(message, tag = "3")]
    Write(Write),
    /// Deletes every key of a range.
    #[prost(message, tag = "4")]
    DeleteRange(DeleteRange),
    /// Compares, then swaps.
    #[prost(message, tag = "5")]
    CompareAndSwap(CompareAndSwap),
    /// Splits the region.
    #[prost(message, tag = "6")]
    Split(Split),
    /// Ends the region's writes, since it is to become part of its neighbour.
    #[prost(message, tag = "7")]
    PrepareMerge(PrepareMerge),
    /// Takes a neighbour into the region.
    #[prost(message, tag = "8")]
    CommitMerge(CommitMerge),
    /// Lets the region go on as it was, since its neighbour has changed.
    #[prost(message, tag = "9")]
    RollbackMerge(RollbackMerge),
}

/// Puts and deletes.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Write {
    /// The changes, in the order of the request.
    #[prost(message, repeated, tag = "1")]
    pub mutations: Vec<Mutation>,
}

/// One key's change.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Mutation {
    /// The key.
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    /// The new value; `None` deletes.
    #[prost(bytes = "vec", optional, tag = "2")]
    pub value: Option<Vec<u8>>,
    /// The time at which the value expires, in seconds since the epoch; 0 = never.
    #[prost(uint64, tag = "3")]
    pub expires_unix_s: u64,
    /// The key's column family.
    #[prost(enumeration = "ColumnFamily", tag = "4")]
    pub family: i32,
}

/// TiKV's column families.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration)]
#[repr(i32)]
pub enum ColumnFamily {
    /// Raw keys, and long values of transactions.
    Default = 0,
    /// The locks of transactions under way.
    Lock = 1,
    /// Commits and rollbacks.
    Write = 2,
}

impl ColumnFamily {
    /// Every family.
    pub(crate) const ALL: [Self; 3] = [Self::Default, Self::Lock, Self::Write];
}

/// A range whose keys are deleted.
#[derive(Clone, PartialEq, prost::Message)]
pub struct DeleteRange {
    /// The lower bound, inclusive.
    #[prost(bytes = "vec", tag = "1")]
    pub start: Vec<u8>,
    /// The upper bound, exclusive; empty = the region's end.
    #[prost(bytes = "vec", tag = "2")]
    pub end: Vec<u8>,
}

/// A compare-and-swap.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CompareAndSwap {
    /// The key.
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    /// The value that must be there; `None` = absent.
    #[prost(bytes = "vec", optional, tag = "2")]
    pub expected: Option<Vec<u8>>,
    /// The new value.
    #[prost(bytes = "vec", tag = "3")]
    pub value: Vec<u8>,
    /// The time at which the new value expires, in seconds since the epoch; 0 = never.
    #[prost(uint64, tag = "4")]
    pub(crate) expires_unix_s: u64,
    /// True if the value was compared when this was proposed and is not compared again: the defect
    /// cas-race.
    #[prost(bool, tag = "5")]
    pub compared: bool,
}

/// A split. The region keeps its id for the part right of the last key, as TiKV's does by default.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Split {
    /// The new regions, from left to right.
    #[prost(message, repeated, tag = "1")]
    pub parts: Vec<SplitPart>,
    /// The membership for which the new peers' ids were allotted.
    #[prost(uint64, tag = "2")]
    pub conf_ver: u64,
}

/// One new region: the part left of a key.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SplitPart {
    /// The region's exclusive end.
    #[prost(bytes = "vec", tag = "1")]
    pub end: Vec<u8>,
    /// The region's id.
    #[prost(uint64, tag = "2")]
    pub region_id: u64,
    /// The ids of the region's peers, in the order of the old region's peers.
    #[prost(uint64, repeated, tag = "3")]
    pub(crate) peer_ids: Vec<u64>,
}

/// The first step of a merge, in the log of the source.
#[derive(Clone, PartialEq, prost::Message)]
pub struct PrepareMerge {
    /// The first index that some peer may lack.
    #[prost(uint64, tag = "1")]
    pub(crate) min_index: u64,
    /// The region that shall take the source in, in the only state in which it may.
    #[prost(message, required, tag = "2")]
    pub target: metapb::Region,
    /// The source's membership that this was checked for.
    #[prost(uint64, tag = "3")]
    pub conf_ver: u64,
}

/// The second step of a merge, in the log of the target.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CommitMerge {
    /// The source, as it is since its `PrepareMerge`.
    #[prost(message, required, tag = "1")]
    pub source: metapb::Region,
    /// The index of that `PrepareMerge`.
    #[prost(uint64, tag = "2")]
    pub commit: u64,
    /// The source's log entries up to that index, as far as some peer may lack them.
    #[prost(bytes = "vec", repeated, tag = "3")]
    pub entries: Vec<Vec<u8>>,
    /// The target's membership that this was checked for.
    #[prost(uint64, tag = "4")]
    pub conf_ver: u64,
}

/// The end of a merge that cannot be committed, in the log of the source.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RollbackMerge {
    /// The index of the `PrepareMerge` that is taken back.
    #[prost(uint64, tag = "1")]
    pub commit: u64,
}

/// The state of a region between `PrepareMerge` and the end of the merge.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Merging {
    /// The first index that some peer may lack.
    #[prost(uint64, tag = "1")]
    pub min_index: u64,
    /// The index of the `PrepareMerge`.
    #[prost(uint64, tag = "2")]
    pub commit: u64,
    /// The region that shall take this one in, in the only state in which it may.
    #[prost(message, required, tag = "3")]
    pub target: metapb::Region,
}

/// A store's record of a region of which it has, or had, a peer.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RegionRecord {
    /// The region as of the applied index.
    #[prost(message, optional, tag = "1")]
    pub region: Option<metapb::Region>,
    /// Our peer's id.
    #[prost(uint64, tag = "2")]
    pub peer_id: u64,
    /// True if our peer is gone for good: then only the epoch and the peer's id matter.
    #[prost(bool, tag = "3")]
    pub tombstone: bool,
    /// The merge in which the region is the source.
    #[prost(message, optional, tag = "4")]
    pub merging: Option<Merging>,
    /// For a tombstone: the region that took this one in, as it was just before.
    #[prost(message, optional, tag = "5")]
    pub merged_into: Option<metapb::Region>,
}

/// The progress of a peer.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AppliedRecord {
    /// The last applied entry's index.
    #[prost(uint64, tag = "1")]
    pub applied: u64,
    /// The index of the last entry that is no longer in the log.
    #[prost(uint64, tag = "2")]
    pub truncated_index: u64,
    /// The term of that entry.
    #[prost(uint64, tag = "3")]
    pub truncated_term: u64,
}

/// A region's contents on their way to another store.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SnapshotRecord {
    /// The region.
    #[prost(message, optional, tag = "1")]
    pub region: Option<metapb::Region>,
    /// The region's keys, as mutations with values.
    #[prost(message, repeated, tag = "2")]
    pub keys: Vec<Mutation>,
}
