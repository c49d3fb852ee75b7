//! Generates episodes. Each is a few operations, with faults that concern those operations.
//!
//! Filters and delays mostly name the messages and code paths of the episode's own operations,
//! because others would seldom meet anything. Nothing here refers to a particular bug.

use crate::failpoints::Path;
use plan::raft::{FilterAction, MessageFilter, MessageTag, RaftStep, Role};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;

/// From a few messages to more than an election.
const WAITS_MS: [u32; 8] = [10, 50, 100, 200, 400, 800, 1_400, 2_400];
/// Long enough to hibernate.
const IDLE_MS: u32 = 3_000;
/// Longer bursts would take the CPU from the other ranges.
const BURSTS_MS: [u32; 3] = [50, 150, 400];
const DELAYS_MS: [u32; 4] = [40, 100, 250, 600];
const REPLICAS: [Role; 3] = [Role::Leader, Role::Follower, Role::OtherFollower];
const ROLES: [Role; 5] =
    [Role::Leader, Role::Follower, Role::Follower, Role::OtherFollower, Role::Spare];

pub(crate) struct Grammar<'a>(pub &'a mut ChaCha8Rng);

impl Grammar<'_> {
    fn one<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.0.random_range(0..choices.len())]
    }

    fn percent(&mut self, percent: u32) -> bool {
        self.0.random_ratio(percent, 100)
    }

    pub fn episode(&mut self) -> Vec<RaftStep> {
        let mut steps = Vec::new();
        if self.percent(10) {
            steps.extend([RaftStep::Idle, RaftStep::Wait(IDLE_MS)]);
        }
        for _ in 0..self.0.random_range(1..=3) {
            steps.extend(self.phrase());
        }
        steps
    }

    /// An operation with the faults around it.
    pub fn phrase(&mut self) -> Vec<RaftStep> {
        let operations = self.operations();
        let (tags, paths) = concerns(&operations[0]);
        let mut steps = Vec::new();
        for _ in 0..self.one(&[0, 1, 2, 2]) {
            steps.push(self.delay(paths));
        }
        for _ in 0..self.one(&[0, 1, 1, 1, 2]) {
            steps.push(self.filter(tags));
        }
        if self.percent(35) {
            steps.push(RaftStep::Wait(self.one(&WAITS_MS)));
        }
        for operation in operations {
            steps.push(operation);
            let is_awaited = self.percent(60);
            steps.push(if is_awaited {
                RaftStep::Await(self.one(tags))
            } else {
                RaftStep::Wait(self.one(&WAITS_MS))
            });
            // A steady load seldom has a request in flight at the moment of a change.
            if is_awaited && self.percent(50) {
                steps.push(RaftStep::Burst(self.one(&BURSTS_MS)));
            }
        }
        steps.extend(match self.0.random_range(0..100) {
            0..4 => Some(RaftStep::Kill(self.one(&ROLES))),
            4..7 => Some(RaftStep::Stop(self.one(&ROLES))),
            7..25 => Some(self.filter(tags)),
            25..30 => Some(RaftStep::Work),
            _ => None,
        });
        steps.push(RaftStep::Wait(self.one(&WAITS_MS)));
        steps.extend(self.percent(30).then_some(RaftStep::Heal));
        steps
    }

    /// One operation, or one and its reversal.
    fn operations(&mut self) -> Vec<RaftStep> {
        let (replica, follower) = (self.one(&REPLICAS), self.one(&REPLICAS[1..]));
        let (first, reversal) = match self.0.random_range(0..12) {
            0 | 1 => (RaftStep::Split, RaftStep::MergeIn),
            2 | 3 => (RaftStep::MergeAway, RaftStep::Split),
            4 => (RaftStep::MergeIn, RaftStep::Split),
            5 | 6 => (RaftStep::Transfer(follower), RaftStep::Transfer(Role::Leader)),
            7 => (RaftStep::Add(Role::Spare), RaftStep::Remove(Role::Spare)),
            8 | 9 => (RaftStep::Remove(replica), RaftStep::Add(replica)),
            _ => (RaftStep::Move(replica, Role::Spare), RaftStep::Move(Role::Spare, replica)),
        };
        std::iter::once(first).chain(self.percent(35).then_some(reversal)).collect()
    }

    /// A single step of any kind.
    pub fn step(&mut self) -> RaftStep {
        let mut phrase = self.phrase();
        phrase.swap_remove(self.0.random_range(0..phrase.len()))
    }

    fn delay(&mut self, paths: &[Path]) -> RaftStep {
        let path = if self.percent(70) { self.one(paths) } else { self.one(&Path::ALL) };
        let points: Vec<&str> = path.points().collect();
        RaftStep::Delay(self.one(&points).to_owned(), self.one(&DELAYS_MS))
    }

    fn filter(&mut self, tags: &[MessageTag]) -> RaftStep {
        use FilterAction::{Drop, Hold, Reorder, Replay};
        use MessageTag::{
            Append, AppendResponse, Heartbeat, HeartbeatResponse, Snapshot, Tombstone, Vote,
            VoteResponse,
        };
        let mut filter = MessageFilter::default();
        filter.action = self.one(&[Drop, Drop, Drop, Hold, Hold, Hold, Reorder, Replay]);
        let common = [
            Append,
            Append,
            AppendResponse,
            Heartbeat,
            HeartbeatResponse,
            Vote,
            VoteResponse,
            Snapshot,
            Tombstone,
        ];
        filter.messages = match self.0.random_range(0..10) {
            0..4 => Vec::new(),
            4..7 => vec![self.one(tags)],
            _ => common.sample(self.0, 2).copied().collect(),
        };
        let role = Some(self.one(&ROLES));
        match self.0.random_range(0..10) {
            0..4 => filter.to = role,
            4..6 => filter.from = role,
            6..8 => (filter.from, filter.both_ways) = (role, true),
            _ if filter.messages.is_empty() => {
                (filter.from, filter.to) = (Some(Role::Leader), Some(Role::Follower));
            }
            _ => {}
        }
        filter.main_region = self.one(&[None, None, None, Some(true), Some(false)]);
        filter.after = self.percent(35).then(|| self.one(tags));
        RaftStep::Filter(filter)
    }
}

/// The messages and code paths of an operation.
fn concerns(operation: &RaftStep) -> (&'static [MessageTag], &'static [Path]) {
    use MessageTag::{
        CommitMerge, CompactLog, ConfChange, PrepareMerge, Snapshot, SnapshotPrecheck, Split,
        TimeoutNow, Tombstone, TransferLeader, Vote, VoteResponse,
    };
    match operation {
        RaftStep::Split => (
            &[Split, Split, Vote, Snapshot],
            &[Path::Split, Path::Split, Path::Snapshot, Path::Apply, Path::Request, Path::Scan],
        ),
        RaftStep::MergeAway | RaftStep::MergeIn => (
            &[PrepareMerge, PrepareMerge, CommitMerge, CommitMerge, Snapshot],
            &[Path::Merge, Path::Merge, Path::Membership, Path::Apply, Path::Request],
        ),
        RaftStep::Transfer(_) => (
            &[TransferLeader, TimeoutNow, Vote, VoteResponse],
            &[Path::Transfer, Path::Log, Path::Apply, Path::Read, Path::Request, Path::Scan],
        ),
        _ => (
            &[ConfChange, ConfChange, Snapshot, Snapshot, SnapshotPrecheck, Tombstone, CompactLog],
            &[Path::Membership, Path::Membership, Path::Snapshot, Path::Apply],
        ),
    }
}
