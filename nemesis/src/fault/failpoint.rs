//! The failpoints of TiKV that the nemesis uses, as data.
//!
//! A correct store tolerates a delay or a crash anywhere, so no row can make it wrong. `return`,
//! which skips work, is never used. The names were checked against TiKV 8e964719. A version that
//! lacks one accepts it all the same, and the fault is then not confirmed.

use crate::Who;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// One of the curated failpoints. A plan has its name, and cannot name any other.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Failpoint {
    #[serde(skip)] // Serde would otherwise try to borrow it from the input.
    name: &'static str,
    pub(crate) trigger: Trigger,
    needs: Needs,
    /// True if a crash here leaves a state on disk that an ordinary kill rarely does.
    pub(crate) crashes: bool,
}

/// The kinds of request that a workload sends, on which some failpoints depend.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "a workload can have any combination")]
pub struct Requests {
    /// Raw compare-and-swap.
    pub compare_and_swap: bool,
    /// Transactions.
    pub transactions: bool,
    /// Prewrites of async commit or 1PC.
    pub async_commit: bool,
    /// Pessimistic locks.
    pub pessimistic_locks: bool,
}

/// What makes a store pass through a failpoint.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trigger {
    /// The workload's requests, on a store of this role.
    Load(Who),
    Split,
    Merge,
    /// A peer is removed from the store and created again from a snapshot.
    Snapshot,
    /// The store hands its leadership over.
    Transfer,
}

/// The requests without which a failpoint is never reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Needs {
    Nothing,
    CompareAndSwap,
    Transactions,
    AsyncCommit,
    PessimisticLocks,
}

const LEADER: Trigger = Trigger::Load(Who::Leader);
const VOTER: Trigger = Trigger::Load(Who::One);

const fn delay(name: &'static str, trigger: Trigger, needs: Needs) -> Failpoint {
    Failpoint { name, trigger, needs, crashes: false }
}

const fn delay_or_crash(name: &'static str, trigger: Trigger) -> Failpoint {
    Failpoint { name, trigger, needs: Needs::Nothing, crashes: true }
}

impl Failpoint {
    /// Every point. The order is part of what a seed means.
    pub(crate) const ALL: &[Self] = &[
        // Before the Raft log is written, between the two engines' writes, and before the
        // acknowledgement.
        delay_or_crash("raft_before_save", VOTER),
        delay_or_crash("raft_between_save", VOTER),
        delay_or_crash("raft_after_save", VOTER),
        delay("raft_before_follower_send", VOTER, Needs::Nothing),
        // Committed but not applied; applied but not yet known to the peer.
        delay_or_crash("on_handle_apply", VOTER),
        delay_or_crash("on_apply_res", VOTER),
        // A read holds old region state; it has passed the lease check.
        delay("localreader_on_find_delegate", LEADER, Needs::Nothing),
        delay("after_pass_lease_check", LEADER, Needs::Nothing),
        // A write is checked but not proposed; it is applied but not acknowledged.
        delay("raftkv_async_write", LEADER, Needs::Nothing),
        delay_or_crash("raftkv_async_write_finish", LEADER),
        delay("txn_commands_compare_and_swap", LEADER, Needs::CompareAndSwap),
        // A command holds an old snapshot; its write is done and it still holds its latches.
        delay("scheduler_async_snapshot_finish", LEADER, Needs::Transactions),
        delay("scheduler_async_write_finish", LEADER, Needs::Transactions),
        // The race between a reader's max_ts and a writer's lock in memory, from both sides.
        delay("before-storage-check-memory-locks", LEADER, Needs::Transactions),
        delay("before-set-lock-in-memory", LEADER, Needs::AsyncCommit),
        delay("after_calculate_min_commit_ts", LEADER, Needs::AsyncCommit),
        delay(
            "invalidate_locks_before_transfer_leader",
            Trigger::Transfer,
            Needs::PessimisticLocks,
        ),
        // The Raft thread falls behind, while reads go on under the lease.
        delay("begin_raft_poller", Trigger::Transfer, Needs::Nothing),
        delay_or_crash("apply_before_split", Trigger::Split),
        // The steps of a merge, in order.
        delay_or_crash("apply_before_prepare_merge", Trigger::Merge),
        delay_or_crash("apply_after_prepare_merge", Trigger::Merge),
        delay_or_crash("apply_before_commit_merge", Trigger::Merge),
        delay_or_crash("before_handle_catch_up_logs_for_merge", Trigger::Merge),
        delay_or_crash("after_handle_catch_up_logs_for_merge", Trigger::Merge),
        // A snapshot is accepted; the range is emptied; it is filled but the state is not written.
        delay_or_crash("region_apply_snap", Trigger::Snapshot),
        delay_or_crash("apply_snap_cleanup_range", Trigger::Snapshot),
        delay_or_crash("region_apply_snap_before_write", Trigger::Snapshot),
        delay_or_crash("destroy_peer", Trigger::Snapshot),
    ];

    /// Returns the name in TiKV's source.
    pub fn name(self) -> &'static str {
        self.name
    }

    /// Returns true if a workload with these requests can reach the point.
    pub(crate) fn is_reached_by(self, requests: Requests) -> bool {
        match self.needs {
            Needs::Nothing => true,
            Needs::CompareAndSwap => requests.compare_and_swap,
            Needs::Transactions => requests.transactions,
            Needs::AsyncCommit => requests.async_commit,
            Needs::PessimisticLocks => requests.pessimistic_locks,
        }
    }

    /// Returns true if the workload passes through the point all the time.
    pub fn is_hot(self) -> bool {
        matches!(self.trigger, Trigger::Load(_))
    }
}

impl TryFrom<String> for Failpoint {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let known = Self::ALL.iter().copied().find(|point| point.name == name);
        known.ok_or_else(|| format!("{name:?} is not a curated failpoint: set it with --failpoint"))
    }
}

impl From<Failpoint> for String {
    fn from(point: Failpoint) -> Self {
        point.name.to_owned()
    }
}

impl JsonSchema for Failpoint {
    fn schema_name() -> Cow<'static, str> {
        "Failpoint".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let names: Vec<&str> = Self::ALL.iter().map(|point| point.name).collect();
        json_schema!({ "description": "A curated failpoint of TiKV.", "enum": names })
    }
}
