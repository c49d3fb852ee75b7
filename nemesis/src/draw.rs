//! The inputs from which a fault's specification draws its parameters.
//!
//! The order of draws is part of what a seed means, so a specification must not reorder its own.

use crate::{action::Whom, schedule::ScheduleConfig};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The context in which one fault of a schedule is drawn.
pub(crate) struct Draw<'a> {
    pub(crate) config: &'a ScheduleConfig,
    pub(crate) random: &'a mut ChaCha8Rng,
    /// The length that the schedule has drawn for the fault.
    pub(crate) length_ms: u64,
    /// The seed plus the number of earlier faults of this kind, for forms that take turns.
    pub(crate) turn: u64,
    /// True if an earlier fault has raised the number of replicas and none has lowered it.
    pub(crate) replicas_raised: bool,
}

impl Draw<'_> {
    /// Draws a number with both bounds included; `low` if the range is empty.
    pub(crate) fn between(&mut self, low: u64, high: u64) -> u64 {
        self.random.random_range(low..=high.max(low))
    }

    pub(crate) fn chance(&mut self, probability: f64) -> bool {
        self.random.random_bool(probability)
    }

    /// Draws the leader half of the time, and any voter otherwise.
    pub(crate) fn leader_or_one(&mut self) -> Whom {
        if self.chance(0.5) { Whom::Leader } else { Whom::One }
    }

    /// Returns the longest wait for an election.
    pub(crate) fn election_wait_ms_max(&self) -> u64 {
        (self.config.pause_ms_max * 2).max(10_000)
    }
}
