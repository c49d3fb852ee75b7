//! Plans with faults on Raft messages: each key range runs episodes of a few steps.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The setting with which a removed replica soon asks PD whether it is still a member.
pub const PROMPT_STALE_CHECK: &str = "raftstore.max-leader-missing-duration=4s";

/// Episodes of message faults and region operations. They replace the schedule, and each of the
/// cluster's initial regions is a range that runs them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct RaftFaults {
    /// The episodes that all ranges repeat. If there are none, the seed generates them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub episodes: Vec<Vec<RaftStep>>,
    /// Episodes of earlier runs that reached new coverage. A search mutates them like its own.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub corpus: Vec<Vec<RaftStep>>,
    /// True to mutate no episodes even with a `corpus`. Without one, a run never mutates them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unguided: bool,
    /// True to generate no steps that hold threads.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub without_holds: bool,
    /// True if generated episodes stall thread pools.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stalls: bool,
}

/// One step of an episode. Operations are requests to PD, and the next step does not wait for them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum RaftStep {
    /// Adds a filter on the range's messages.
    Filter(MessageFilter),
    /// Removes all filters, and delivers the messages that they kept.
    Heal,
    /// Splits the main region.
    Split,
    /// Merges the main region into a neighbour.
    MergeAway,
    /// Merges a neighbour into the main region.
    MergeIn,
    /// Transfers the main region's leadership to a store.
    Transfer(Role),
    /// Adds a replica of the main region on a store.
    Add(Role),
    /// Removes the main region's replica from a store.
    Remove(Role),
    /// Moves the main region's replica from one store to another.
    Move(Role, Role),
    /// Pauses the range's clients.
    Idle,
    /// Resumes the range's clients.
    Work,
    /// Waits so many milliseconds.
    Wait(u32),
    /// Waits so many milliseconds while further clients send requests without a pause.
    Burst(u32),
    /// Waits, for two seconds at most, for such a message since the last operation.
    Await(MessageTag),
    /// Makes every store sleep so many milliseconds at its next few passes of a failpoint.
    Delay(String, u32),
    /// Kills and restarts a store, unless one was restarted just before.
    Kill(Role),
    /// The same with SIGTERM.
    Stop(Role),
    /// Holds the threads of one store that reach a failpoint, for six seconds at most. It is skipped
    /// if the store has a hold already.
    HoldThreads(String, Role),
    /// Waits, for two seconds at most, until the latest hold has caught a thread.
    AwaitHold,
    /// Ends the episode's holds, as its end does.
    ReleaseThreads,
    /// Stalls a thread pool of one store for so many milliseconds. It needs no failpoint, and is
    /// otherwise like a hold.
    Stall(String, Role, u32),
}

/// A store, by its role in the main region at the episode's start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// The leader's store.
    Leader,
    /// The first follower's store.
    Follower,
    /// The second follower's store.
    OtherFollower,
    /// A store without a replica.
    Spare,
}

/// A rule for the messages of a range.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct MessageFilter {
    /// What happens to a matching message.
    pub action: FilterAction,
    /// The messages; empty = all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<MessageTag>,
    /// The sender; absent = any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Role>,
    /// The receiver; absent = any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Role>,
    /// True if it also matches the opposite direction.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub both_ways: bool,
    /// True for only the main region, false for only the others; absent = all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub main_region: Option<bool>,
    /// The message after which it begins to apply; absent = at once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<MessageTag>,
}

/// What a filter does. No message is forged or altered.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FilterAction {
    /// Loses the message.
    #[default]
    Drop,
    /// Delivers it at healing.
    Hold,
    /// Delivers it at healing, the last one first.
    Reorder,
    /// Delivers it now, and again at healing.
    Replay,
}

/// The type of a message, or a command among its entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "they are Raft's and TiKV's names")]
pub enum MessageTag {
    Append,
    AppendResponse,
    Heartbeat,
    HeartbeatResponse,
    Vote,
    VoteResponse,
    Snapshot,
    SnapshotPrecheck,
    TransferLeader,
    TimeoutNow,
    ReadIndex,
    ReadIndexResponse,
    Tombstone,
    Hibernate,
    Other,
    Split,
    PrepareMerge,
    CommitMerge,
    RollbackMerge,
    ConfChange,
    CompactLog,
}
