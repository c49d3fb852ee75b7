//! [`Costs`]: what runs have taken beyond the length of their plans. Pure.
//!
//! That *overhead* starts a cluster, heals it, and checks the history. The cost of a test is its
//! length plus its own last overhead, or else the usual one, or else an assumed one.

use super::usage::Ended;
use crate::ledger::Step;
use std::collections::{BTreeMap, VecDeque};

const ASSUMED_MS: u64 = 8_000;
/// A round ends with an audit.
const ASSUMED_OF_ROUND_MS: u64 = 20_000;
/// A stalled cluster can take minutes. Its test would then never fit, nor be measured again.
const MEASURED_MS_MAX: u64 = 120_000;
/// The usual overhead is the median of so many runs.
const RECENT_RUNS: usize = 15;

/// The measured overheads, of this search and of earlier ones.
#[derive(Debug, Clone, Default)]
pub struct Costs {
    by_label: BTreeMap<String, u64>,
    tests: Recent,
    rounds: Recent,
}

/// The last overheads, and their median.
#[derive(Debug, Clone, Default)]
struct Recent {
    all_ms: VecDeque<u64>,
    median_ms: Option<u64>,
}

impl Costs {
    /// Notes the overhead of a run that is later than all before, if it was measured.
    pub fn add(&mut self, ended: &Ended) {
        let Some(worked_ms) = ended.worked_ms else { return };
        let overhead_ms = ended.took_ms.saturating_sub(worked_ms).min(MEASURED_MS_MAX);
        // Rounds of one label have nothing in common.
        if ended.step.is_round() {
            self.rounds.add(overhead_ms);
            return;
        }
        self.by_label.insert(ended.label.clone(), overhead_ms);
        if ended.step.is_new_test() {
            self.tests.add(overhead_ms);
        }
    }

    pub fn overhead_ms(&self, label: &str, step: &Step) -> u64 {
        if step.is_round() {
            return self.rounds.median_ms.unwrap_or(ASSUMED_OF_ROUND_MS);
        }
        self.by_label.get(label).copied().or(self.tests.median_ms).unwrap_or(ASSUMED_MS)
    }
}

impl Recent {
    fn add(&mut self, overhead_ms: u64) {
        if self.all_ms.len() == RECENT_RUNS {
            self.all_ms.pop_front();
        }
        self.all_ms.push_back(overhead_ms);
        let mut sorted = Vec::from_iter(self.all_ms.iter().copied());
        sorted.sort_unstable();
        self.median_ms = Some(sorted[(sorted.len() - 1) / 2]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::{Record, Role};

    #[test]
    fn a_test_has_its_own_overhead_or_else_the_usual_one() {
        let step = Step::from(Role::StandardTest);
        let mut costs = Costs::default();
        assert_eq!(costs.overhead_ms("a", &step), ASSUMED_MS);
        for (label, took_ms) in [("a", 15_000), ("b", 30_000), ("stalled", u64::MAX)] {
            let ended = Ended::of(&Record::new(label.into(), step.clone()));
            costs.add(&Ended { took_ms, worked_ms: Some(10_000), ..ended });
        }
        let overheads = ["a", "new", "stalled"].map(|label| costs.overhead_ms(label, &step));
        assert_eq!(overheads, [5_000, 20_000, MEASURED_MS_MAX]);
        assert_eq!(costs.overhead_ms("a", &Role::Round { number: 1 }.into()), ASSUMED_OF_ROUND_MS);
    }
}
