//! Decides which episode runs next: a new one, or a variation of one that reached a rare situation.
//!
//! A variation repeats its parent's steps up to that situation, and lets the explorer go on from
//! there. Slow cluster events get a fixed share of the time, counted in episodes and not by a
//! clock, so that a seed gives the same search on a faster machine.

use super::{
    aims::Aims,
    coverage::{self, Coverage, Situation},
    error_aims::ErrorAims,
    explorer::{self, Explorer, Extra},
    generate,
    tables::{self, Focus},
};
use crate::{
    episode::{Episode, Fate, Step},
    scheduler::Executed,
    testbed::Abilities,
    trace::Event,
};
use proptest::{
    strategy::{BoxedStrategy, Strategy, ValueTree},
    test_runner::{Config, RngAlgorithm, TestRng, TestRunner},
};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeSet;

/// The share of episodes that are variations.
const VARIATIONS: f64 = 0.3;
/// The share of changes of regions that are aimed at a request.
const AIMED: f64 = 0.7;
const AIMED_TRANSFERS: f64 = 0.9;
/// The share of the other episodes in which a chosen request times out.
const AIMED_WITHOUT_EVENT: f64 = 0.15;
/// The share of episodes in which a chosen request gets errors. They test a client far more than
/// the servers.
const ERRORS_FOR_PROGRAMS: f64 = 0.5;
const ERRORS_FOR_MODEL: f64 = 0.08;
/// The share of episodes in which a resolver may take over from stalled clients.
const WITH_RESOLVER: f64 = 0.5;
/// The number of parents that are kept, and the number that compete for each variation.
const PARENTS_MAX: usize = 20_000;
const TOURNAMENT: usize = 6;
/// What a crash costs in episodes, and the share of the time that known crashes may take.
const CRASH_COST: f64 = 200.0;
const CRASH_SHARE: f64 = 0.03;
/// While crashes are over their share, this many of their rarest ingredients may not come together.
const AVOIDED_INGREDIENTS: usize = 3;

/// For each slow event, its cost in episodes and its share of the time.
const BUDGETS: [(Extra, f64, f64); 7] = [
    (Extra::Transfer, 1.0, 0.8),
    (Extra::Split, 1.0, 0.08),
    (Extra::Merge, 1.0, 0.03),
    (Extra::Hold, 1.0, 0.05),
    (Extra::Restart, 20.0, 0.04),
    (Extra::SafeTs, 10.0, 0.02),
    (Extra::Collect, 300.0, 0.03),
];

/// An episode that was the first to reach a situation.
struct Parent {
    /// With its steps up to that situation.
    episode: Episode,
    situation: Situation,
    variations: u32,
}

pub(super) struct Guide {
    abilities: Abilities,
    strategy: BoxedStrategy<Episode>,
    runner: TestRunner,
    rng: ChaCha8Rng,
    coverage: Coverage,
    moments: Coverage,
    aims: Aims,
    error_aims: ErrorAims,
    follow_ups: super::subscriptions::FollowUps,
    /// The combinations of locks that an episode has left to be resolved.
    resolved: BTreeSet<Situation>,
    /// The last episode with the other kind of lock resolution, if it left new combinations.
    twin: Option<Episode>,
    parents: Vec<Parent>,
    /// The unspent budget of each of `BUDGETS`, and that of crashes.
    credits: [f64; BUDGETS.len()],
    crash_credit: f64,
    /// For each crash, the ingredients that all its episodes had.
    crashes: Vec<(String, BTreeSet<Situation>)>,
    ingredients: Coverage,
    avoided: Vec<BTreeSet<Situation>>,
}

impl Guide {
    pub(super) fn new(abilities: &Abilities, seed: u64) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let of_runner = TestRng::from_seed(RngAlgorithm::ChaCha, &rng.random::<[u8; 32]>());
        let config = Config { failure_persistence: None, ..Config::default() };
        Self {
            abilities: abilities.clone(),
            strategy: generate::episodes(abilities).boxed(),
            runner: TestRunner::new_with_rng(config, of_runner),
            rng,
            coverage: Coverage::default(),
            moments: Coverage::default(),
            aims: Aims::default(),
            error_aims: ErrorAims::default(),
            follow_ups: super::subscriptions::FollowUps::default(),
            resolved: BTreeSet::new(),
            twin: None,
            parents: Vec::new(),
            credits: [0.0; BUDGETS.len()],
            crash_credit: 0.0,
            crashes: Vec::new(),
            ingredients: Coverage::default(),
            avoided: Vec::new(),
        }
    }

    pub(super) fn situations(&self) -> usize {
        self.coverage.len()
    }

    /// Returns the beginning of the next episode, and the explorer that continues it.
    pub(super) fn propose(&mut self) -> (Episode, Explorer<'_>) {
        let tree = self.strategy.new_tree(&mut self.runner);
        let mut episode = tree.expect("the strategy rejects nothing").current();
        if self.rng.random_bool(VARIATIONS)
            && let Some(mut variation) = self.choose_parent()
        {
            // The step that reached the situation may meet another fate.
            let dropped = *[0, 0, 1, 2].choose(&mut self.rng).unwrap_or(&0);
            variation.steps.truncate(variation.steps.len().saturating_sub(dropped));
            for _ in 0..self.rng.random_range(0..=2) {
                generate::mutate(&mut variation, &episode, &mut self.rng);
            }
            episode = variation;
        }
        let is_due =
            |at: &usize| self.credits[*at] >= BUDGETS[*at].1 && self.allows(BUDGETS[*at].0);
        let due = (0..BUDGETS.len()).rfind(is_due).map(|at| BUDGETS[at].0);
        let with_errors = self.aim_errors();
        let extra = if with_errors.is_some() { None } else { due };
        let share = match extra {
            None => AIMED_WITHOUT_EVENT,
            Some(Extra::Transfer) => AIMED_TRANSFERS,
            Some(_) => AIMED,
        };
        let aimed = with_errors.or_else(|| {
            self.rng.random_bool(share).then(|| self.aims.next(extra, &mut self.rng)).flatten()
        });
        let is_aimed = aimed.is_some();
        let mut episode = aimed.unwrap_or(episode);
        let wants_resolver = is_aimed && extra.is_none() || self.rng.random_bool(WITH_RESOLVER);
        if wants_resolver && !episode.clients.last().is_some_and(|it| it.is_spare) {
            generate::add_resolver(&mut episode, &mut self.rng);
        }
        let mut episode = self.follow_ups.next().or_else(|| self.twin.take()).unwrap_or(episode);
        if !self.abilities.read_paths.is_empty() {
            tables::renew(&mut episode, &mut self.rng);
        }
        let avoided = if self.crash_credit < 0.0 { &self.avoided[..] } else { &[] };
        let explorer = Explorer::new(
            &episode,
            (&self.abilities, extra, is_aimed),
            (&self.coverage, &mut self.moments, avoided),
            &mut self.rng,
        );
        (episode, explorer)
    }

    /// The beginning of an episode with errors, if it is their turn.
    fn aim_errors(&mut self) -> Option<Episode> {
        let share =
            if self.abilities.has_client_program { ERRORS_FOR_PROGRAMS } else { ERRORS_FOR_MODEL };
        // A waiting twin would replace it.
        let is_due = self.twin.is_none() && self.rng.random_bool(share);
        if is_due { self.error_aims.next(&mut self.rng) } else { None }
    }

    fn allows(&self, extra: Extra) -> bool {
        match extra {
            Extra::Transfer => self.abilities.has_followers,
            Extra::Hold => self.abilities.has_failpoints,
            Extra::SafeTs => self.abilities.shows_safe_ts(),
            Extra::Collect => self.abilities.has_gc(),
            Extra::Split | Extra::Merge | Extra::Restart => true,
        }
    }

    /// Prefers a parent whose situation is still rare, and that has had few variations.
    fn choose_parent(&mut self) -> Option<Episode> {
        let count = self.parents.len();
        let drawn: Vec<usize> =
            (0..TOURNAMENT.min(count)).map(|_| self.rng.random_range(0..count)).collect();
        let is_affordable = |at: &usize| {
            costs(&self.parents[*at].episode)
                .iter()
                .zip(self.credits)
                .all(|(cost, credit)| *cost == 0.0 || credit >= 0.0)
        };
        let best = drawn.into_iter().filter(is_affordable).min_by_key(|at| {
            let parent = &self.parents[*at];
            self.coverage.count(parent.situation) + 2 * parent.variations
        })?;
        self.parents[best].variations += 1;
        Some(self.parents[best].episode.clone())
    }

    /// Learns from an episode. One that failed gets no variations, which would mostly repeat it.
    pub(super) fn learn(&mut self, executed: &Executed, has_failed: bool) {
        let Executed { episode, trace, positions, .. } = executed;
        if self.abilities.has_change_feed && self.abilities.has_failpoints {
            self.follow_ups.learn(executed);
        }
        for ((credit, cost), (_, most, share)) in
            self.credits.iter_mut().zip(costs(episode)).zip(BUDGETS)
        {
            *credit = (*credit + share - cost).min(2.0 * most);
        }
        self.crash_credit += CRASH_SHARE;
        let ingredients = coverage::ingredients(trace);
        if let Some(message) = &trace.crash {
            let unanswered = trace.calls().next_back().filter(|(_, it)| it.response.is_none());
            return match unanswered.and_then(|(_, it)| Focus::of(it.request.method)) {
                Some(focus) => {
                    self.moments.add(explorer::risks(
                        trace,
                        focus,
                        tables::is_large(episode.table),
                    ));
                }
                None => self.learn_crash(message, &ingredients),
            };
        }
        self.ingredients.add(ingredients);
        if !has_failed && trace.trouble.is_none() {
            self.aims.learn(executed);
            self.error_aims.learn(executed);
            let died = trace.events.iter().position(|it| *it == Event::AllDied);
            let left = died.into_iter().flat_map(|at| coverage::of_lock_types(trace, at));
            if left.filter(|it| self.resolved.insert(*it)).count() > 0 {
                self.twin =
                    Some(Episode { ends_with_gc: !episode.ends_with_gc, ..episode.clone() });
            }
        }
        let reached = coverage::of_trace(trace);
        let new = reached.iter().rfind(|(_, situation)| self.coverage.count(*situation) == 0);
        if let Some((event, situation)) = new.filter(|_| !has_failed && trace.trouble.is_none()) {
            let mut episode = episode.clone();
            episode.steps.truncate(positions.partition_point(|position| position <= event));
            episode.steps.retain(|step| *step != Step::SafeTs { always: false });
            if episode.clients.last().is_some_and(|it| it.is_spare)
                && !episode.steps.iter().cloned().any(|mut it| {
                    it.client_mut().is_some_and(|it| usize::from(*it) == episode.clients.len())
                })
            {
                episode.clients.pop();
            }
            episode.clients.iter_mut().for_each(|client| client.is_spare = false);
            if self.parents.len() == PARENTS_MAX {
                self.parents.swap_remove(self.rng.random_range(0..PARENTS_MAX));
            }
            self.parents.push(Parent { episode, situation: *situation, variations: 0 });
        }
        self.coverage.add(reached.into_iter().map(|(_, situation)| situation));
    }

    fn learn_crash(&mut self, message: &str, ingredients: &BTreeSet<Situation>) {
        self.crash_credit = self.crash_credit.min(0.0) - CRASH_COST;
        match self.crashes.iter_mut().find(|(known, _)| known == message) {
            Some((_, common)) => common.retain(|it| ingredients.contains(it)),
            None => self.crashes.push((message.to_owned(), ingredients.clone())),
        }
        let rarest = |(_, common): &(String, BTreeSet<Situation>)| {
            let mut common: Vec<Situation> = common.iter().copied().collect();
            common.sort_by_key(|it| self.ingredients.count(*it));
            common.into_iter().take(AVOIDED_INGREDIENTS).collect()
        };
        self.avoided = self.crashes.iter().map(rarest).collect();
    }
}

/// What an episode's steps cost of each budget.
fn costs(episode: &Episode) -> [f64; BUDGETS.len()] {
    let extra = |step: &Step| match step {
        Step::Transfer { .. } => Some(Extra::Transfer),
        Step::Split { .. } => Some(Extra::Split),
        Step::Merge { .. } => Some(Extra::Merge),
        Step::Send { fate: Fate::Held(_), .. } => Some(Extra::Hold),
        Step::Restart { .. } => Some(Extra::Restart),
        Step::SafeTs { always: true } => Some(Extra::SafeTs),
        Step::Collect => Some(Extra::Collect),
        _ => None,
    };
    let count = |kind| episode.steps.iter().filter(|step| extra(step) == Some(kind)).count();
    BUDGETS.map(|(kind, cost, _)| count(kind) as f64 * cost)
}
