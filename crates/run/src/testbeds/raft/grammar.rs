//! Generates episodes. Each is a few operations, with faults that concern those operations.
//!
//! Filters, delays and holds mostly name the messages and code paths of the episode's operations,
//! because others would seldom meet anything. Nothing here refers to a particular bug.

use crate::testbeds::raft::failpoints::Path;
use plan::{
    Pool,
    episodes::raft::{FilterAction, MessageFilter, MessageTag, RaftStep, Role},
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;

/// From a few messages to more than an election.
const WAITS_MS: [u32; 8] = [10, 50, 100, 200, 400, 800, 1_400, 2_400];
/// Long enough to hibernate.
const IDLE_MS: u32 = 3_000;
/// Longer bursts would take the CPU from the other ranges.
const BURSTS_MS: [u32; 3] = [50, 150, 400];
const DELAYS_MS: [u32; 4] = [40, 100, 250, 600];
/// The share of phrases that hold threads, in percent. A hold stalls the other ranges too.
const HELD: u32 = 25;
/// A stall in place of a hold stops more threads, so it ends sooner.
const HELD_STALL_MS: u32 = 1_500;
const REPLICAS: [Role; 3] = [Role::Leader, Role::Follower, Role::OtherFollower];
const ROLES: [Role; 5] =
    [Role::Leader, Role::Follower, Role::Follower, Role::OtherFollower, Role::Spare];

pub(crate) struct Grammar<'a> {
    pub random: &'a mut ChaCha8Rng,
    pub has_holds: bool,
    /// The share of delays and holds that become stalls, in percent.
    pub stalled: u32,
}

impl Grammar<'_> {
    fn one<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random.random_range(0..choices.len())]
    }

    fn percent(&mut self, percent: u32) -> bool {
        self.random.random_ratio(percent, 100)
    }

    pub fn episode(&mut self) -> Vec<RaftStep> {
        let mut steps = Vec::new();
        if self.percent(10) {
            steps.extend([RaftStep::Idle, RaftStep::Wait(IDLE_MS)]);
        }
        for _ in 0..self.random.random_range(1..=3) {
            steps.extend(self.phrase());
        }
        steps
    }

    /// Operations with the faults around them.
    pub fn phrase(&mut self) -> Vec<RaftStep> {
        let is_held = self.has_holds && self.percent(HELD);
        let steps = if is_held { self.held_phrase() } else { self.plain_phrase() };
        steps.into_iter().map(|step| self.perhaps_as_stall(step)).collect()
    }

    fn perhaps_as_stall(&mut self, step: RaftStep) -> RaftStep {
        let pool = |point: &str| Pool::of_failpoint(point).name().to_owned();
        match step {
            _ if self.stalled == 0 || !self.percent(self.stalled) => step,
            RaftStep::Delay(point, ms) => RaftStep::Stall(pool(&point), self.one(&REPLICAS), ms),
            RaftStep::HoldThreads(point, role) => {
                RaftStep::Stall(pool(&point), role, HELD_STALL_MS)
            }
            _ => step,
        }
    }

    /// An operation that one store leaves half done, while further operations overtake it.
    fn held_phrase(&mut self) -> Vec<RaftStep> {
        let mut operations = self.operations();
        let first = operations.remove(0);
        let (tags, paths) = concerns(&first);
        let path = self.one(paths);
        let role = match first {
            _ if self.percent(30) => self.one(&REPLICAS),
            RaftStep::Move(_, to) if path == Path::Snapshot => to,
            RaftStep::Move(role, _) | RaftStep::Add(role) | RaftStep::Remove(role) => role,
            _ => self.one(&REPLICAS),
        };
        let mut steps =
            vec![RaftStep::HoldThreads(self.point(path), role), first, RaftStep::AwaitHold];
        if operations.is_empty() {
            operations = self.operations();
        }
        // Another range may have caused the hit, and the next operator would cancel this one.
        steps.extend([RaftStep::Await(self.one(tags)), RaftStep::Wait(self.one(&WAITS_MS[..5]))]);
        for operation in operations {
            let (tags, _) = concerns(&operation);
            steps.extend(self.percent(40).then(|| self.filter(tags)));
            steps.extend([operation, RaftStep::Wait(self.one(&WAITS_MS[3..]))]);
        }
        steps.extend(match self.random.random_range(0..100) {
            0..10 => Some(RaftStep::Kill(role)),
            10..40 => Some(RaftStep::Burst(self.one(&BURSTS_MS))),
            40..60 => Some(RaftStep::Heal),
            _ => None,
        });
        steps.extend([RaftStep::ReleaseThreads, RaftStep::Wait(self.one(&WAITS_MS[..5]))]);
        steps
    }

    fn plain_phrase(&mut self) -> Vec<RaftStep> {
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
        steps.extend(match self.random.random_range(0..100) {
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
        let (first, reversal) = match self.random.random_range(0..12) {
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
        phrase.swap_remove(self.random.random_range(0..phrase.len()))
    }

    fn delay(&mut self, paths: &[Path]) -> RaftStep {
        let path = if self.percent(70) { self.one(paths) } else { self.one(&Path::ALL) };
        RaftStep::Delay(self.point(path), self.one(&DELAYS_MS))
    }

    fn point(&mut self, path: Path) -> String {
        self.one(&path.points().collect::<Vec<_>>()).to_owned()
    }

    fn filter(&mut self, tags: &[MessageTag]) -> RaftStep {
        use FilterAction::{Drop, Hold, Reorder, Replay};
        use MessageTag::{
            Append, AppendResponse, Heartbeat, HeartbeatResponse, Snapshot, Tombstone, Vote,
            VoteResponse,
        };
        let action = self.one(&[Drop, Drop, Drop, Hold, Hold, Hold, Reorder, Replay]);
        let mut filter = MessageFilter { action, ..MessageFilter::default() };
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
        filter.messages = match self.random.random_range(0..10) {
            0..4 => Vec::new(),
            4..7 => vec![self.one(tags)],
            _ => common.sample(self.random, 2).copied().collect(),
        };
        let role = Some(self.one(&ROLES));
        match self.random.random_range(0..10) {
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
