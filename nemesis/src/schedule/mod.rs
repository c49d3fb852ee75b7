//! The fault schedule: the kinds of faults, their times and lengths. Pure and seeded, so that a
//! plan can be repeated.
//!
//! In: a [`Deck`] and a [`Pace`]. Out: faults in the order of their beginnings.
//! Every schedule has this shape:
//! - only enabled kinds occur, and each occurs once before any occurs twice (a shuffled deck, dealt
//!   again and again);
//! - the first fault begins early and the last ends before the run does, so that load is seen
//!   before and after;
//! - faults follow one another with a gap; in `mix` every other one, by chance, begins while the
//!   one before it is in force;
//! - `replicas` in a combination is raised first, waited for, and lowered last;
//! - a fault of the background, such as `churn`, occurs once and spans all others.

mod draw;
mod standard;

pub use standard::{Stalls, schedule_with_races, standard_schedule};

use crate::{Deck, Fault, FaultSpec, Requests, Scheduled, Verb, schedule::draw::Draw};
use rand::{RngExt, SeedableRng, seq::SliceRandom};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;

/// The largest number of faults drawn: a week of them, one every three seconds.
pub const FAULTS_MAX: usize = 200_000;
/// The shortest time between two beginnings, so that there is load between them even for an
/// interval of zero.
const STEP_MS_MIN: u64 = 100;
/// The shortest length of a choreography's step when lengths are cut: clients must notice the step.
const STEP_OF_CHOREOGRAPHY_MS_MIN: u64 = 1_000;
/// The time at the end of a run in which a fault of the background winds down.
const BACKGROUND_TAIL_MS: u64 = 3_000;

/// What determines a schedule, besides its faults.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Pace {
    /// The number of replicas of a region when no fault is in force.
    pub replicas: u32,
    /// The average time from one fault's end to the next one's beginning, in milliseconds.
    pub interval_ms: u64,
    /// The shortest pause, milliseconds.
    pub pause_ms_min: u64,
    /// The longest pause, milliseconds.
    pub pause_ms_max: u64,
    /// The largest drift of a clock, fast or slow, in parts per million.
    pub drift_ppm_max: u32,
    /// True if PD's wall clock can be set too.
    pub all_clocks: bool,
    /// The kinds of request that the workload sends.
    pub requests: Requests,
    /// The length of the run, milliseconds.
    pub duration_ms: u64,
    /// The seed of everything drawn here.
    pub seed: u64,
}

impl Deck {
    /// Draws a schedule.
    pub fn deal(&self, config: &Pace) -> Vec<Scheduled> {
        // A stream of its own, so that the workload's draws from the same seed do not shift it.
        let mut random = ChaCha8Rng::seed_from_u64(config.seed);
        random.set_stream(1);
        let (deck, turns) = Default::default();
        let others = Dealer {
            faults: self,
            cards: self.cards(),
            config,
            random,
            deck,
            replicas_raised: false,
            turns,
        }
        .deal();
        let length_ms = config.duration_ms - BACKGROUND_TAIL_MS.min(config.duration_ms / 10);
        let background = self.specs.iter().filter(|it| it.fault.is_background()).map(|it| {
            let whole_run = Scheduled::new(0, it.fault.lasting(length_ms), config.seed as u32);
            Scheduled { overlaps: true, ..whole_run }
        });
        background.chain(others).collect()
    }

    /// Faults with one basis share a card, and take its turns. Aimed faults add copies of it.
    fn cards(&self) -> Vec<&[FaultSpec]> {
        let mut cards: Vec<_> = self.specs.chunk_by(|a, b| a.basis() == b.basis()).collect();
        for card in cards.clone() {
            if card.iter().any(FaultSpec::is_aimed) || card.first() == card.last() {
                cards.extend(vec![card; card.len() - 1]);
            }
        }
        cards.retain(|it| Some(&it[0]) != self.raised_first() && !it[0].fault.is_background());
        cards
    }
}

struct Dealer<'a> {
    faults: &'a Deck,
    cards: Vec<&'a [FaultSpec]>,
    config: &'a Pace,
    random: ChaCha8Rng,
    deck: Vec<&'a [FaultSpec]>,
    replicas_raised: bool,
    /// The number of times that each card was dealt, by its first name.
    turns: BTreeMap<&'static str, usize>,
}

impl Dealer<'_> {
    fn deal(&mut self) -> Vec<Scheduled> {
        let config = self.config;
        let mut planned = Vec::new();
        if self.cards.is_empty() {
            return planned;
        }
        let raised = self.faults.raised_first().is_some();
        let mut begin_ms = (config.interval_ms / 2).min(config.duration_ms / 5);
        let end_ms_max = config.duration_ms - config.interval_ms.min(config.duration_ms / 5);
        if raised {
            planned.extend(self.replicas(begin_ms, config.replicas + 2, true));
            begin_ms += (self.config.interval_ms / 2).min(config.duration_ms / 10);
        }
        let share_ms = self.share_ms(begin_ms, end_ms_max);
        let mut overlaps = false;
        loop {
            let first = planned.len() == usize::from(raised);
            let next = self.next(begin_ms, end_ms_max, first, share_ms);
            let Some(fault) = next else { break };
            let expected_ms = fault.fault.expected_ms();
            planned.push(Scheduled { overlaps, ..fault });
            if planned.len() > FAULTS_MAX {
                break;
            }
            overlaps = self.faults.overlap && self.random.random_bool(0.5);
            let gap_ms = self.between(config.interval_ms / 2, config.interval_ms * 3 / 2);
            let gap_ms = share_ms.map_or(gap_ms, |share_ms| gap_ms.min(share_ms / 4));
            let step_ms = if overlaps { gap_ms / 3 } else { expected_ms + gap_ms };
            begin_ms += step_ms.max(STEP_MS_MIN);
        }
        if raised || self.replicas_raised {
            let begin_ms = planned.last().map_or(0, |last| last.begin_ms).max(end_ms_max);
            planned.extend(self.replicas(begin_ms, config.replicas, false));
        }
        planned
    }

    /// The time that each choreography may take, its gap included, so that every voter of a region
    /// can be hurt as a leader before the run ends. `None` if there are other faults too.
    fn share_ms(&self, begin_ms: u64, end_ms_max: u64) -> Option<u64> {
        let faults = self.faults;
        let only =
            !faults.overlap && faults.taking_turns().all(|it| it.fault.action.is_choreography());
        only.then(|| end_ms_max.saturating_sub(begin_ms) / u64::from(self.config.replicas.max(1)))
    }

    /// Draws the next fault, cut to end in time; `None` if none fits any more. The first one always
    /// fits.
    fn next(
        &mut self,
        begin_ms: u64,
        end_ms_max: u64,
        first: bool,
        share_ms: Option<u64>,
    ) -> Option<Scheduled> {
        if self.deck.is_empty() {
            self.deck.clone_from(&self.cards);
            self.deck.shuffle(&mut self.random);
            // A mix has more faults than most runs have time for, so aimed ones are dealt first.
            self.deck.sort_by_key(|it| self.faults.overlap && it.iter().any(FaultSpec::is_aimed));
        }
        let card = self.deck.pop()?;
        let length_ms = self.between(self.config.pause_ms_min, self.config.pause_ms_max);
        let mut what = self.fault(card, length_ms);
        if begin_ms > end_ms_max && !first {
            return None;
        }
        if let Some(share_ms) = share_ms.filter(|share_ms| what.expected_ms() > share_ms * 3 / 4) {
            let shortest_ms = STEP_OF_CHOREOGRAPHY_MS_MIN.max(self.config.pause_ms_min);
            what = what.no_longer_than((share_ms / 4).max(shortest_ms));
        }
        let room_ms = end_ms_max.saturating_sub(begin_ms);
        let fixed_ms = what.lasting(0).expected_ms();
        let can_be_cut = fixed_ms < what.expected_ms();
        let what = if what.expected_ms() <= room_ms {
            what
        } else if first {
            what.lasting(room_ms.max(1).min(length_ms))
        } else if can_be_cut && fixed_ms + self.config.pause_ms_min <= room_ms {
            what.lasting(room_ms - fixed_ms)
        } else {
            return None;
        };
        if let Verb::MaxReplicas { to } = what.action {
            self.replicas_raised = to != self.config.replicas;
        }
        Some(Scheduled::new(begin_ms, what, self.random.random()))
    }

    fn fault(&mut self, card: &[FaultSpec], length_ms: u64) -> Fault {
        let dealt = self.turns.entry(card[0].name).or_default();
        let (spec, turn) =
            (&card[*dealt % card.len()], self.config.seed.wrapping_add(*dealt as u64));
        *dealt += 1;
        let (config, random) = (self.config, &mut self.random);
        Draw { config, random, length_ms, turn, replicas_raised: self.replicas_raised }.fault(spec)
    }

    fn replicas(&mut self, begin_ms: u64, to: u32, required: bool) -> Option<Scheduled> {
        let fault = Fault { action: Verb::MaxReplicas { to }, ..self.faults.replicas()?.fault };
        Some(Scheduled { required, ..Scheduled::new(begin_ms, fault, self.random.random()) })
    }

    fn between(&mut self, low: u64, high: u64) -> u64 {
        self.random.random_range(low..=high.max(low))
    }
}

#[cfg(test)]
mod tests;
