//! The short rounds between the standard test's pauses.
//!
//! In a race, a stage of one store stops just before or after regions begin to change. In most, the
//! other side of the change stops at about the moment when the first goes on, so that it misses the
//! outcome. `crate::injection::round` makes these faults meet on the same stores.
//!
//! ```text
//! one side     ├──────── stall ────────┤
//! regions             ├─ transfers, move ─┤
//! other side                        ├─ stall or pause ─┤
//! ```
//!
//! In lockstep, the two sides take turns to step Raft. The change then advances by one message in each
//! turn, and clients see every state on the way, however briefly it exists on a fast machine.

use super::{Rounds, deal};
use crate::{
    Fault,
    Pool::{self, Apply, Grpc, PdWorker, Raftstore, Read, Scheduler, Snapshot, StoreWriter},
    Verb,
    Who::{self, Follower, Leader},
};
use rand::RngExt;

/// The stalls that a target has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stalls {
    /// No thread can be stopped.
    None,
    /// The embedded store has one thread besides its main one.
    OfWriter,
    /// Each of TiKV's pools can be stopped.
    OfAllPools,
}

/// A pool to stall, or `None` for a pause of the whole store.
type Part = Option<Pool>;

/// What stops first. The stages through which every entry passes come most often.
const FIRST: [(Who, Part); 19] = [
    (Leader, Some(Apply)),
    (Leader, Some(Apply)),
    (Leader, Some(StoreWriter)),
    (Leader, Some(StoreWriter)),
    (Leader, Some(Raftstore)),
    (Leader, Some(Raftstore)),
    (Leader, Some(Scheduler)),
    (Leader, Some(Read)),
    (Leader, Some(Grpc)),
    (Leader, Some(PdWorker)),
    (Leader, None),
    (Follower, Some(Apply)),
    (Follower, Some(Apply)),
    (Follower, Some(StoreWriter)),
    (Follower, Some(StoreWriter)),
    (Follower, Some(Raftstore)),
    (Follower, Some(Snapshot)),
    (Follower, Some(Grpc)),
    (Follower, None),
];
const SECOND: [Part; 6] =
    [Some(Raftstore), Some(Raftstore), Some(Raftstore), Some(Apply), Some(Grpc), None];
/// What stops in a leader until another is elected, while clients can still reach it.
const DEPOSING: [Pool; 3] = [Raftstore, Grpc, Grpc];

/// The time for a backlog to form before the changes, and the length of a stop after they begin.
/// Together they are less than the shortest election timeout.
const LEAD_MS: (u64, u64) = (60, 200);
const HOLD_MS: (u64, u64) = (250, 600);
/// A stop that begins this long after the changes interrupts their exchange of messages.
const AFTER_MS: (u64, u64) = (5, 80);
/// The second stop begins at most this long before or after the end of the first.
const HAND_OVER_MS: u64 = 40;
/// The time for the changes to finish once all threads run.
const TRANSFER_MS: u64 = 400;
const MOVE_MS: u64 = 1_000;
/// One race in so many is in lockstep. Three round trips complete a transfer under load.
const LOCKSTEP_ONE_IN: u32 = 6;
const LOCKSTEP_TURNS: usize = 6;
const TURN_MS: (u64, u64) = (200, 400);
/// A long run spreads this many races over its time, so that its plan stays small.
const RACES_MAX: u64 = 6_000;
const CHANGES_MAX: u32 = 3;

/// The decks from which races are dealt.
pub(super) struct Races {
    regions: u32,
    stalls: Stalls,
    first: Vec<(Who, Part)>,
    second: Vec<Part>,
    deposing: Vec<Pool>,
    rests: u32,
    count: u32,
}

impl Races {
    pub fn new(regions: u32, stalls: Stalls) -> Self {
        let (first, second, deposing) = Default::default();
        Self { regions, stalls, first, second, deposing, rests: 0, count: 0 }
    }

    /// Fills the time after a pause with races, none of which ends after `end_ms`.
    pub fn fill(&mut self, rounds: &mut Rounds<'_>, rest_ms: u64, end_ms: u64) {
        let is_ahead = u64::from(self.count) > RACES_MAX * rounds.at_ms / end_ms.max(1);
        if is_ahead || !rounds.allows(Verb::TransferLeader) {
            rounds.at_ms += rest_ms;
            return;
        }
        let recovery_ms = rest_ms / 6;
        self.rests += 1;
        let deposes = self.stalls == Stalls::OfAllPools && self.rests % 2 == 1;
        for is_second_half in [false].into_iter().chain(deposes.then_some(true)) {
            if is_second_half {
                rounds.if_it_fits(end_ms, |it| self.depose(it));
            }
            rounds.at_ms += recovery_ms;
            let until_ms = rounds.at_ms + rest_ms;
            while rounds.at_ms < until_ms.min(end_ms) {
                self.count += 1;
                if self.stalls == Stalls::OfAllPools && self.count.is_multiple_of(LOCKSTEP_ONE_IN) {
                    rounds.if_it_fits(end_ms, |it| self.lockstep(it));
                } else {
                    rounds.if_it_fits(end_ms, |it| self.race(it));
                }
            }
        }
    }

    fn race(&mut self, rounds: &mut Rounds<'_>) {
        let (side, part) = deal(&mut self.first, &FIRST, &mut rounds.random);
        let moves = (part == Some(Snapshot) || rounds.random.random_bool(0.2))
            && rounds.allows(Verb::MoveReplica);
        let [lead_ms, hold_ms, after_ms, second_ms] =
            [LEAD_MS, HOLD_MS, AFTER_MS, HOLD_MS].map(|it| rounds.between(it.0, it.1));
        let (part, begin_ms) = (self.nearest(part), rounds.at_ms);
        // No change can begin on a paused store, or on a leader that does not step Raft.
        let must_follow = part.is_none() || (side, part) == (Leader, Some(Raftstore));
        if !must_follow && rounds.random.random_bool(0.8) {
            rounds.stop(side, part, lead_ms + hold_ms, false);
            rounds.at_ms = begin_ms + lead_ms;
            self.change(rounds, moves, true);
            rounds.at_ms += hold_ms;
        } else {
            self.change(rounds, moves, false);
            // A move has several steps.
            rounds.at_ms += after_ms * if moves { 5 } else { 1 };
            rounds.stop(side, part, hold_ms, true);
        }
        if rounds.random.random_ratio(2, 3) {
            let part = deal(&mut self.second, &SECOND, &mut rounds.random);
            rounds.at_ms = rounds.at_ms - HAND_OVER_MS + rounds.between(0, 2 * HAND_OVER_MS);
            let other = if side == Leader { Follower } else { Leader };
            rounds.stop(other, self.nearest(part), second_ms, true);
        }
        rounds.at_ms += if moves { MOVE_MS } else { TRANSFER_MS };
    }

    fn lockstep(&self, rounds: &mut Rounds<'_>) {
        let moves = rounds.random.random_bool(0.2) && rounds.allows(Verb::MoveReplica);
        for (turn, side) in (0..LOCKSTEP_TURNS).zip([Follower, Leader].into_iter().cycle()) {
            let (begin_ms, turn_ms) = (rounds.at_ms, rounds.between(TURN_MS.0, TURN_MS.1));
            rounds.stop(side, Some(Raftstore), turn_ms + HAND_OVER_MS, turn > 0);
            if turn == 0 {
                rounds.at_ms = begin_ms + LEAD_MS.0;
                self.change(rounds, moves, true);
            }
            rounds.at_ms = begin_ms + turn_ms;
        }
        rounds.at_ms += TRANSFER_MS;
    }

    /// Changes several regions at the same moment.
    fn change(&self, rounds: &mut Rounds<'_>, moves: bool, overlaps: bool) {
        let at_ms = rounds.at_ms;
        for number in 0..self.regions.clamp(1, CHANGES_MAX) {
            let action =
                if moves && number == 0 { Verb::MoveReplica } else { Verb::TransferLeader };
            rounds.add((action, Who::Cluster), 0, overlaps || number > 0);
            rounds.at_ms = at_ms;
        }
    }

    fn depose(&mut self, rounds: &mut Rounds<'_>) {
        let pool = deal(&mut self.deposing, &DEPOSING, &mut rounds.random);
        // The longest pause is about twice the longest election timeout.
        rounds.stop(Leader, Some(pool), rounds.config.pause_ms_max * 3 / 5, false);
    }

    fn nearest(&self, part: Part) -> Part {
        match self.stalls {
            Stalls::None => None,
            Stalls::OfWriter => {
                matches!(part?, Apply | StoreWriter | Snapshot).then_some(StoreWriter)
            }
            Stalls::OfAllPools => part,
        }
    }
}

impl Rounds<'_> {
    /// Adds a stall or pause, which is no longer than the user allows.
    fn stop(&mut self, side: Who, part: Part, length_ms: u64, overlaps: bool) {
        let end_ms = self.at_ms + length_ms;
        let length_ms = length_ms.min(self.config.pause_ms_max).max(1);
        match part {
            Some(pool) => self.push(Fault::stall(side, pool, length_ms), overlaps),
            None => self.pause(if side == Leader { Leader } else { Who::One }, length_ms, overlaps),
        }
        self.at_ms = end_ms;
    }

    pub(super) fn if_it_fits(&mut self, end_ms: u64, add: impl FnOnce(&mut Self)) {
        let fitting = self.planned.len();
        add(self);
        if self.at_ms > end_ms {
            self.planned.truncate(fitting);
        }
    }
}
