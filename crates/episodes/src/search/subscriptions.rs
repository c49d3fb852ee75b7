//! Chooses when episodes subscribe to the change feed.
//!
//! A store that loses track of a lock in one place is likely to do so in others. So an episode that
//! shows this is repeated with a held subscription at each of its steps.

use crate::{
    episode::{Episode, KeyName, Step},
    scheduler::Executed,
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The number of episodes that are repeated so, and the most repetitions of each.
const REPEATED_MAX: u32 = 8;
const POSITIONS_MAX: usize = 30;

#[derive(Debug, Default)]
pub(super) struct FollowUps {
    waiting: Vec<Episode>,
    repeated: u32,
    /// True while the last episode was one of them.
    is_running: bool,
}

impl FollowUps {
    pub(super) fn next(&mut self) -> Option<Episode> {
        self.is_running = !self.waiting.is_empty();
        self.waiting.pop()
    }

    pub(super) fn learn(&mut self, Executed { episode, trace, .. }: &Executed) {
        if trace.crash.is_some() {
            self.waiting.clear();
        }
        let has_lost_track = !trace.tracked.is_empty() || trace.feed.iter().any(|it| it.is_stall);
        if !has_lost_track || self.is_running || self.repeated == REPEATED_MAX {
            return;
        }
        self.repeated += 1;
        let mut plain = episode.clone();
        plain.steps.retain(|step| !matches!(step, Step::Subscribe { .. }));
        for at in (0..=plain.steps.len()).step_by(plain.steps.len() / POSITIONS_MAX + 1) {
            let mut held = plain.clone();
            held.steps.insert(at, Step::Subscribe { key: None, held: true });
            self.waiting.push(held);
        }
    }
}

/// Draws an episode's subscriptions, each with the number of steps before it, the last one first.
pub(super) fn draw(keys: usize, can_hold: bool, rng: &mut ChaCha8Rng) -> Vec<(usize, Step)> {
    let first = if rng.random_bool(0.4) { 0 } else { rng.random_range(0..20) };
    let whole = Step::Subscribe { key: None, held: can_hold && rng.random_bool(0.3) };
    if rng.random_bool(0.7) {
        return vec![(first, whole)];
    }
    let key = Some(KeyName::at(rng.random_range(0..keys)));
    vec![(first + rng.random_range(0..6), whole), (first, Step::Subscribe { key, held: false })]
}
