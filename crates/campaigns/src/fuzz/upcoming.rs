//! The order in which fuzzing tries its plans: that of their seeds, but those that fit the cluster
//! of the last one come first.
//!
//! In: seeds. Out: their plans, each once. Every plan waits for a bounded number of others.

use crate::CampaignError;
use plan::{
    Plan,
    config::{ClusterShape, TargetConfig},
};
use std::collections::VecDeque;

/// The number of plans that are looked at.
const AHEAD: usize = 64;
/// The number of plans that may come before the one whose turn it is.
const PASSED_MAX: u32 = 9;

/// A plan with the number of its run and its seed.
pub type Drawn = (u64, u64, Plan);

/// Plans to come.
pub struct Upcoming<S> {
    seeds: S,
    waiting: VecDeque<Drawn>,
    last: Option<(TargetConfig, ClusterShape)>,
    passed: u32,
}

impl<S: Iterator<Item = Result<Drawn, CampaignError>>> Upcoming<S> {
    /// All plans of these seeds.
    pub fn new(seeds: S) -> Self {
        Self { seeds, waiting: VecDeque::new(), last: None, passed: 0 }
    }

    /// Returns the next plan.
    pub fn take_next(&mut self) -> Result<Option<Drawn>, CampaignError> {
        while self.waiting.len() < AHEAD {
            let Some(drawn) = self.seeds.next().transpose()? else { break };
            let is_ours = drawn.2.config.target.is_ours();
            self.waiting.push_back(drawn);
            // Other clusters are not started, so there is nothing to look for.
            if !is_ours {
                break;
            }
        }
        let fits = |(_, _, plan): &Drawn| Some(plan.cluster_needed()) == self.last;
        let place =
            if self.passed < PASSED_MAX { self.waiting.iter().position(fits) } else { None };
        self.passed = if place.unwrap_or_default() == 0 { 0 } else { self.passed + 1 };
        let next = self.waiting.remove(place.unwrap_or_default());
        self.last = next.as_ref().map(|(_, _, plan)| plan.cluster_needed());
        Ok(next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    #[test]
    fn plans_of_one_cluster_follow_each_other_and_none_waits_for_long() {
        let drawn = |run: u64| {
            let mut config = Config { seed: run, ..Config::default() };
            config.cluster.stores = if run.is_multiple_of(2) { 6 } else { 7 };
            Ok((run, run, Plan::draw(config)?))
        };
        let mut upcoming = Upcoming::new((0..30).map(drawn));
        let mut runs = Vec::new();
        while let Some((run, _, _)) = upcoming.take_next().expect("drawn") {
            runs.push(run);
        }
        assert_eq!(runs[..4], [0, 2, 4, 6]);
        assert!(runs.iter().position(|run| *run == 1) <= Some(10), "{runs:?}");
        runs.sort_unstable();
        assert!(runs.into_iter().eq(0..30), "each once");
    }
}
