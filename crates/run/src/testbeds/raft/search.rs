//! Chooses the next episode: one of the plan's, a fresh one, or a mutation of one with new coverage.

use crate::testbeds::raft::grammar::Grammar;
use plan::episodes::raft::{RaftFaults, RaftStep};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;

const CORPUS_MAX: usize = 64;
const STEPS_MAX: usize = 30;
/// The share of episodes that are mutations, in percent.
const MUTATED: u32 = 40;
/// The share of stalls among delays and holds on a build with failpoints, in percent.
const STALLED: u32 = 25;
/// The gain assumed of an episode of an earlier run.
const INHERITED_GAIN: u32 = 16;

/// The source of a run's episodes, which all ranges share.
#[derive(Debug)]
pub struct Search {
    plan: RaftFaults,
    random: ChaCha8Rng,
    taken: usize,
    /// See [`Grammar::stalled`].
    stalled: u32,
    /// Episodes with the number of new sequences that each reached, halved at every use.
    corpus: Vec<(u32, Vec<RaftStep>)>,
    /// The episodes that reached a new sequence, the latest last.
    kept: Vec<Vec<RaftStep>>,
}

impl Search {
    /// A seed fixes the choices. Timing still decides which episodes are mutated.
    pub fn new(plan: RaftFaults, seed: u64) -> Self {
        let mut kept = plan.corpus.clone();
        kept.retain(|it| !(plan.without_holds && it.iter().any(is_hold)));
        let corpus = kept.iter().map(|it| (INHERITED_GAIN, it.clone())).collect();
        Self { plan, random: ChaCha8Rng::seed_from_u64(seed), taken: 0, stalled: 0, corpus, kept }
    }

    /// Lets stalls replace some delays and holds, or all of them on a build without failpoints.
    pub fn use_stalls(&mut self, has_failpoints: bool) {
        self.stalled = if has_failpoints { STALLED } else { 100 };
    }

    /// Returns the episodes for the next run: the last to reach new sequences, which are the rarest.
    pub fn corpus(&self) -> &[Vec<RaftStep>] {
        &self.kept[self.kept.len().saturating_sub(CORPUS_MAX / 2)..]
    }

    /// Returns the next episode.
    pub fn episode(&mut self) -> Vec<RaftStep> {
        self.taken += 1;
        if let Some(at) = self.taken.checked_rem(self.plan.episodes.len()) {
            return self.plan.episodes[at].clone();
        }
        let is_mutated = self.random.random_ratio(MUTATED, 100);
        let best = self.corpus.iter_mut().max_by_key(|(gain, _)| *gain).filter(|_| is_mutated);
        let Some((gain, steps)) = best else { return self.grammar().episode() };
        *gain /= 2;
        let steps = steps.clone();
        self.mutated(steps)
    }

    /// Notes the number of new sequences that an episode reached.
    pub fn learn(&mut self, episode: Vec<RaftStep>, new_coverage: u32) {
        if new_coverage > 0 && !self.plan.unguided && self.plan.episodes.is_empty() {
            self.kept = [self.corpus(), std::slice::from_ref(&episode)].concat();
            self.corpus.push((new_coverage, episode));
            self.corpus.sort_by_key(|(gain, _)| std::cmp::Reverse(*gain));
            self.corpus.truncate(CORPUS_MAX);
        }
    }

    fn grammar(&mut self) -> Grammar<'_> {
        Grammar {
            random: &mut self.random,
            has_holds: !self.plan.without_holds,
            stalled: self.stalled,
        }
    }

    fn mutated(&mut self, mut steps: Vec<RaftStep>) -> Vec<RaftStep> {
        for _ in 0..self.random.random_range(1..=3) {
            let at = self.random.random_range(0..=steps.len());
            let until = steps.len().min(at + 1);
            let (replaced, new) = match self.random.random_range(0..6) {
                0 => (at..until, Vec::new()),
                1 | 2 => (at..until, vec![self.grammar().step()]),
                3 => (at..at, vec![self.grammar().step()]),
                4 => (at..steps.len(), self.grammar().phrase()),
                _ => {
                    let other = self.corpus.choose(&mut self.random).map_or(&[][..], |it| &it.1);
                    (at..steps.len(), other[other.len() / 2..].to_vec())
                }
            };
            steps.splice(replaced, new);
        }
        steps.truncate(STEPS_MAX);
        steps
    }
}

fn is_hold(step: &RaftStep) -> bool {
    matches!(step, RaftStep::HoldThreads(..))
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::{Plan, config::Config};

    fn episodes(plan: RaftFaults, seed: u64) -> Vec<Vec<RaftStep>> {
        let mut search = Search::new(plan, seed);
        let next = |number: u32| {
            let episode = search.episode();
            search.learn(episode.clone(), number % 7);
            episode
        };
        (0..200).map(next).collect()
    }

    #[test]
    fn the_seed_decides_and_every_episode_can_be_saved_in_a_plan() {
        let all = episodes(RaftFaults::default(), 1);
        assert_eq!(all, episodes(RaftFaults::default(), 1));
        assert_ne!(all, episodes(RaftFaults::default(), 2));
        let mut config = Config::default();
        config.nemesis.faults.clear();
        let plan = Plan::draw(config).expect("a plan").with_raft_episodes(all);
        assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan));
    }

    #[test]
    fn an_inherited_episode_is_mutated_and_passed_on_with_the_new_ones() {
        let (mut plan, inherited) = (RaftFaults::default(), vec![RaftStep::Wait(7); 5]);
        plan.without_holds = true;
        plan.corpus = vec![inherited.clone()];
        let mut search = Search::new(plan, 1);
        assert!((0..20).any(|_| search.episode().contains(&RaftStep::Wait(7))));
        search.learn(vec![RaftStep::Heal], 0);
        search.learn(vec![RaftStep::Split], 1);
        assert_eq!(search.corpus(), [inherited, vec![RaftStep::Split]]);
    }

    #[test]
    fn a_generated_hold_is_awaited_and_released() {
        let plan = RaftFaults { unguided: true, ..RaftFaults::default() };
        let steps = episodes(plan, 1).concat();
        assert!(steps.iter().any(is_hold));
        for after in steps.split(is_hold).skip(1) {
            assert_eq!(after[1], RaftStep::AwaitHold);
            assert!(after.contains(&RaftStep::ReleaseThreads));
        }
    }

    #[test]
    fn stalls_replace_every_failpoint_only_on_a_build_without_them() {
        for has_failpoints in [false, true] {
            let mut search = Search::new(RaftFaults::default(), 1);
            search.use_stalls(has_failpoints);
            let steps: Vec<_> = (0..200).flat_map(|_| search.episode()).collect();
            let needs_point = |it| is_hold(it) || matches!(it, RaftStep::Delay(..));
            assert_eq!(steps.iter().any(needs_point), has_failpoints);
            for pool in ["apply", "raftstore", "snapshot", "scheduler"] {
                assert!(
                    steps.iter().any(|it| matches!(it, RaftStep::Stall(own, ..) if own == pool))
                );
            }
        }
    }

    #[test]
    fn a_search_without_holds_neither_generates_nor_inherits_any() {
        let mut plan = RaftFaults::default();
        (plan.without_holds, plan.corpus) = (true, episodes(RaftFaults::default(), 1));
        assert!(!episodes(plan, 1).concat().iter().any(is_hold));
    }

    #[test]
    fn the_episodes_of_a_plan_are_repeated_unchanged() {
        let listed = vec![vec![RaftStep::Split], vec![RaftStep::Heal]];
        let plan = RaftFaults { episodes: listed, ..RaftFaults::default() };
        let all = episodes(plan.clone(), 1);
        assert!(plan.episodes.iter().all(|one| all.iter().filter(|it| *it == one).count() == 100));
    }
}
