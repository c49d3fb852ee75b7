//! The standard test's pauses in the middle of a replica change.

use super::{Rounds, deal};
use crate::{
    ChangeState::{self, Demoted, EvenVoters, Joint, Learner, Removed},
    Verb, Who,
};

/// The start of the first, and the time between two, in multiples of the longest pause. Five minutes
/// at the default pace then have every state, even if the run is a quarter late.
const FIRST_AFTER: u64 = 5;
const EVERY: u64 = 10;
/// Later ones come half as often, which leaves more time to the other faults.
const FREQUENT: u64 = 4;

/// The deck from which the states are dealt.
pub(super) struct HeldChanges {
    states: Vec<ChangeState>,
    deck: Vec<ChangeState>,
    count: u64,
}

impl HeldChanges {
    pub fn new(has_joint_consensus: bool) -> Self {
        let mut states = vec![Learner, EvenVoters, Joint, Demoted, Removed];
        states.retain(|it| has_joint_consensus || !it.needs_joint_consensus());
        Self { states, deck: Vec::new(), count: 0 }
    }

    /// Adds the next one if it is due, and ends before `end_ms`.
    pub fn add_if_due(&mut self, rounds: &mut Rounds<'_>, end_ms: u64) {
        let longest_ms = rounds.config.pause_ms_max;
        let periods = self.count + self.count.saturating_sub(FREQUENT);
        let is_due = rounds.at_ms >= (FIRST_AFTER + EVERY * periods) * longest_ms;
        if !is_due || !rounds.may_await_service() || !rounds.allows(Verb::MoveReplica) {
            return;
        }
        self.count += 1;
        let action = Verb::PauseInChange(deal(&mut self.deck, &self.states, &mut rounds.random));
        // Half of the longest pause outlasts a lease, and is about the longest election timeout.
        rounds.if_it_fits(end_ms, |it| it.add((action, Who::Cluster), longest_ms / 2, false));
        rounds.at_ms += rounds.config.interval_ms / 4;
    }
}
