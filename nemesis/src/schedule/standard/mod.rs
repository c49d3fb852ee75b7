//! The schedule of the standard test: single and double pauses, with replica changes.
//!
//! It opens with the experiment of TiKV's guide. Rounds follow, each a pause during or just after
//! a change of the region. Pauses and changes come from two shuffled decks, so every form occurs
//! before any is repeated. Forms that the cluster is too small for are left out. Between
//! these rounds come short ones, the `races`, and now and then one of the `held_changes`.

mod held_changes;
mod races;

pub use races::Stalls;

use super::{FAULTS_MAX, Pace, STEP_MS_MIN};
use crate::{
    Fault, FaultSpec, Possible, Scheduled, Verb, Who, fault::ELECTION_MS_MIN, schedule::draw::Draw,
};
use held_changes::HeldChanges;
use races::Races;
use rand::{RngExt, SeedableRng, seq::SliceRandom};
use rand_chacha::ChaCha8Rng;

/// A pause that begins this soon after a change meets it in progress.
const DURING_MS_MAX: u64 = 200;
/// A run of so many of its longest pauses has time to wait for a bound, which takes about five.
const PAUSES_FOR_BOUNDS: u64 = 15;
/// A run of this length tests the bounds whatever its timers are.
const FULL_TEST_MS: u64 = 300_000;

/// The stores that a round pauses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Pause {
    /// The store whose turn it is to lead, until it is deposed.
    NextLeader,
    /// The present leader, until it is deposed.
    Leader,
    /// The leader, for about an election timeout, so that it resumes as its successor begins.
    LeaderUntilElection,
    /// The leader, for less than a lease.
    LeaderBriefly,
    One,
    Two,
    TwoFollowers,
    /// One voter, and another before the first resumes.
    Staggered,
    /// The leader, which then resumes as the others stop.
    HandOver,
}

const PAUSES: [Pause; 15] = [
    Pause::NextLeader,
    Pause::NextLeader,
    Pause::NextLeader,
    Pause::NextLeader,
    Pause::Leader,
    Pause::LeaderUntilElection,
    Pause::LeaderUntilElection,
    Pause::LeaderUntilElection,
    Pause::LeaderBriefly,
    Pause::One,
    Pause::Two,
    Pause::TwoFollowers,
    Pause::Staggered,
    Pause::HandOver,
    Pause::HandOver,
];

const REPLICAS: Verb = Verb::MaxReplicas { to: 0 };
const CHANGES: [Option<Verb>; 5] = [
    Some(Verb::MoveReplica),
    Some(Verb::MoveReplica),
    Some(Verb::MoveReplica),
    Some(REPLICAS),
    None,
];

/// Draws the schedule. With `has_experiment`, its first pause leaves a majority, if the cluster has
/// one to spare.
pub fn standard_schedule(
    config: &Pace,
    possible: &Possible,
    has_experiment: bool,
) -> Vec<Scheduled> {
    draw(config, possible, has_experiment, None, None)
}

/// Like [`standard_schedule`], with races on this many regions and held replica changes.
pub fn schedule_with_races(
    config: &Pace,
    possible: &Possible,
    has_experiment: bool,
    (regions, stalls): (u32, Stalls),
    has_joint_consensus: bool,
) -> Vec<Scheduled> {
    let with = |races| {
        draw(config, possible, has_experiment, races, Some(HeldChanges::new(has_joint_consensus)))
    };
    let faults = with(Some(Races::new(regions, stalls)));
    if faults.len() <= FAULTS_MAX { faults } else { with(None) }
}

fn draw(
    config: &Pace,
    possible: &Possible,
    has_experiment: bool,
    mut races: Option<Races>,
    mut held_changes: Option<HeldChanges>,
) -> Vec<Scheduled> {
    let mut random = ChaCha8Rng::seed_from_u64(config.seed);
    random.set_stream(1);
    let margin_ms = config.interval_ms.min(config.duration_ms / 5);
    let mut rounds = Rounds {
        config,
        possible,
        random,
        voters: config.replicas,
        tests_bounds: held_changes.is_some(),
        at_ms: margin_ms / 2,
        planned: Vec::new(),
    };
    // Faults wait for the cluster, so a long schedule is often a little late.
    let end_ms = config.duration_ms - margin_ms.max(config.duration_ms / 40);
    if has_experiment {
        rounds.experiment();
    }
    // Even a short run deposes a leader.
    let (mut pauses, mut changes) = (vec![Pause::NextLeader], Vec::new());
    while rounds.planned.len() <= FAULTS_MAX {
        let fitting = rounds.planned.len();
        let pause = deal(&mut pauses, &PAUSES, &mut rounds.random);
        let change = match pause {
            // Races are faster, and depend more on each replica, if there are few.
            Pause::NextLeader if races.is_some() && rounds.voters != config.replicas => {
                Some(REPLICAS)
            }
            Pause::NextLeader => Some(Verb::TransferLeader),
            _ => deal(&mut changes, &CHANGES, &mut rounds.random),
        };
        rounds.round(change, pause);
        if rounds.at_ms > end_ms {
            rounds.planned.truncate(fitting);
            break;
        }
        let rest_ms = rounds.rest_ms(pause);
        match &mut races {
            Some(races) => races.fill(&mut rounds, rest_ms, end_ms),
            None => rounds.at_ms += rest_ms,
        }
        if let Some(held_changes) = &mut held_changes {
            held_changes.add_if_due(&mut rounds, end_ms);
        }
    }
    if rounds.planned.is_empty() {
        rounds.at_ms = margin_ms / 2;
        rounds.pause(Who::One, config.pause_ms_min.min(config.duration_ms / 4).max(1), false);
    }
    rounds.planned
}

fn deal<T: Copy>(deck: &mut Vec<T>, cards: &[T], random: &mut ChaCha8Rng) -> T {
    if deck.is_empty() {
        deck.extend(cards);
        deck.shuffle(random);
    }
    deck.swap_remove(0)
}

struct Rounds<'a> {
    config: &'a Pace,
    possible: &'a Possible,
    random: ChaCha8Rng,
    /// The voters of a region after the faults so far.
    voters: u32,
    /// False for the schedules of earlier releases.
    tests_bounds: bool,
    /// The start of the next fault.
    at_ms: u64,
    planned: Vec<Scheduled>,
}

impl Rounds<'_> {
    /// Raises the replicas and pauses two followers. A smaller cluster loses one voter.
    fn experiment(&mut self) {
        let length_ms = self.config.pause_ms_max.min(self.config.duration_ms / 10).max(1);
        if self.change(REPLICAS) {
            // The new replicas catch up meanwhile.
            self.at_ms += self.config.interval_ms.min(self.config.duration_ms / 10);
            self.pause(Who::TwoFollowers, length_ms, false);
        } else {
            self.pause(Who::One, length_ms, false);
        }
        self.at_ms += self.config.interval_ms / 2;
    }

    fn round(&mut self, change: Option<Verb>, pause: Pause) {
        let (begin_ms, voters) = (self.at_ms, self.voters);
        let has_changed = change.is_some_and(|kind| self.change(kind));
        // These choose their leader, and that request to PD would replace the change.
        let may_overlap = has_changed && !matches!(pause, Pause::NextLeader | Pause::HandOver);
        let overlaps = may_overlap && self.random.random_bool(0.5);
        if overlaps {
            self.at_ms = begin_ms + self.between(0, DURING_MS_MAX);
        }
        let Pace { pause_ms_min: short_ms, pause_ms_max: long_ms, .. } = *self.config;
        let any_ms = self.between(short_ms, long_ms);
        match pause {
            Pause::NextLeader if self.may_await_service() => {
                self.add((Verb::PauseUntilFailover, Who::Leader), long_ms, false);
            }
            Pause::NextLeader | Pause::Leader => self.pause(Who::Leader, long_ms, overlaps),
            Pause::LeaderUntilElection => {
                // The longest pause is about twice the longest election timeout.
                let length_ms = self.between(long_ms * 3 / 10, long_ms * 9 / 20).max(short_ms);
                self.pause(Who::Leader, length_ms, overlaps);
            }
            Pause::LeaderBriefly => {
                self.pause(Who::Leader, short_ms + (any_ms - short_ms) / 10, overlaps);
            }
            Pause::Two if voters > 1 => self.pause(Who::Two, any_ms, overlaps),
            Pause::TwoFollowers if voters > 2 => self.pause(Who::TwoFollowers, any_ms, overlaps),
            Pause::Staggered if voters > 2 => {
                self.pause(Who::One, any_ms, overlaps);
                self.at_ms -= self.between(0, any_ms / 2);
                self.pause(Who::One, any_ms, true);
            }
            Pause::HandOver if voters > 2 => {
                // The old leader stays alone for longer than an election timeout.
                let action = Verb::PauseOverlap { election_ms: 0, serve_ms: 0 };
                self.add((action, Who::Cluster), any_ms.midpoint(long_ms), false);
            }
            _ => self.pause(Who::One, any_ms, overlaps),
        }
    }

    /// Returns true if a pause may last until its region serves. Users who ask for pauses that end
    /// before an election get none of those.
    fn may_await_service(&self) -> bool {
        let Pace { pause_ms_max, duration_ms, .. } = *self.config;
        self.tests_bounds
            && self.voters > 2
            && pause_ms_max >= 2 * ELECTION_MS_MIN
            && duration_ms >= (PAUSES_FOR_BOUNDS * pause_ms_max).min(FULL_TEST_MS)
    }

    /// The time until the next round, which is longer if the cluster could not serve in this one.
    fn rest_ms(&mut self, pause: Pause) -> u64 {
        let intervals_halved = match pause {
            Pause::HandOver => 4,
            Pause::Two | Pause::TwoFollowers | Pause::Staggered if self.voters < 5 => 4,
            Pause::NextLeader | Pause::Leader | Pause::LeaderUntilElection => 3,
            _ => 1,
        };
        let mean_ms = self.config.interval_ms * intervals_halved / 2;
        self.between(mean_ms * 3 / 4, mean_ms * 5 / 4).max(STEP_MS_MIN)
    }

    /// Adds a change of the region, and returns false if the cluster does not allow it.
    fn change(&mut self, action: Verb) -> bool {
        let fits = self.allows(action);
        if fits {
            self.add((action, Who::Cluster), 0, false);
        }
        fits
    }

    fn allows(&self, change: Verb) -> bool {
        let voters = if change == REPLICAS { self.config.replicas } else { self.voters };
        FaultSpec::of(change, Who::Cluster).is_some_and(|it| it.fits(self.possible, voters).is_ok())
    }

    fn pause(&mut self, victim: Who, length_ms: u64, overlaps: bool) {
        self.add((Verb::Pause, victim), length_ms, overlaps);
    }

    fn add(&mut self, (action, victim): (Verb, Who), length_ms: u64, overlaps: bool) {
        let spec = FaultSpec::of(action, victim).expect("the table names every standard fault");
        let (config, random) = (self.config, &mut self.random);
        let replicas_raised = self.voters != config.replicas;
        let fault = Draw { config, random, length_ms, turn: 0, replicas_raised }.fault(spec);
        if let Verb::MaxReplicas { to } = fault.action {
            self.voters = to;
        }
        self.push(fault, overlaps);
    }

    fn push(&mut self, fault: Fault, overlaps: bool) {
        self.planned.push(Scheduled {
            overlaps,
            ..Scheduled::new(self.at_ms, fault, self.random.random())
        });
        self.at_ms += fault.expected_ms();
    }

    fn between(&mut self, low: u64, high: u64) -> u64 {
        self.random.random_range(low..=high.max(low))
    }
}
