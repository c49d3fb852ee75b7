//! The one rule that divides the time of a search: [`choose`] takes the candidate with the highest
//! value among those that fit. Pure.
//!
//! A *candidate* is an open question: a test ("is there a bug here?"), or one of triage's questions
//! about a bug. Its *value* is what it would tell the user for its cost:
//!
//! ```text
//! value = worth of its purpose / (a minute + the time already spent on it + its cost)
//! ```
//!
//! Returns diminish, so everything that is open begins early and nothing starves. In the long run,
//! purposes get time in proportion to their worth.
//!
//! A candidate *fits* if it ends within the limit, and leaves enough time for those with a greater
//! [`Need`].

use std::collections::BTreeSet;

/// Added to every cost, so that a few seconds more or less do not decide.
const BASE_MS: u64 = 60_000;
/// A round is worth this much more on the cluster of the last one. Other work ends that cluster,
/// and some bugs need one that has lived long.
const SAME_CLUSTER_FACTOR: f64 = 1.5;
/// The costs of dozens of probes are estimates, so this much more time is kept for them.
const COVERAGE_MARGIN_MS: u64 = 300_000;

/// What a candidate is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Purpose {
    /// A test that a pass requires. Any candidate that needs a verdict has this worth.
    Required,
    /// Whether a new bug recurs, or whether the baseline has it.
    NewBug,
    /// The same about an earlier bug, or whether it is fixed.
    OldBug,
    Round,
    /// A cell of a matrix, which stands in for both rounds and probes.
    Cell,
    /// Whether a reproducer can be smaller.
    Shrinking,
    /// A probe that this build has not had.
    MissingProbe,
    /// A probe that it has had, or a random combination.
    OtherProbe,
    /// The plan of a known issue, or an earlier failure that has passed since.
    Repetition,
    /// Any question about a bug that the user has declared as a known issue.
    DeclaredBug,
}

/// How much a search depends on a candidate, in ascending order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Optional,
    /// It is among the probes that would complete the coverage of the build.
    Coverage,
    /// The search cannot pass without its verdict.
    Verdict,
    /// It runs even if that exceeds the limit.
    Always,
}

/// An open question. All times include the start of a cluster and the checks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Candidate {
    pub purpose: Purpose,
    pub need: Need,
    /// The time that its [queue](Purpose::queue) has had in this search, or else its own.
    pub spent_ms: u64,
    /// The expected time until it tells the user something.
    pub cost_ms: u64,
    /// The time of its next step, and the least to which that can be cut.
    pub step_ms: u64,
    pub step_ms_min: u64,
    /// True for a round that would have the cluster of the job's last one.
    pub has_same_cluster: bool,
}

/// The time until the limit.
#[derive(Debug, Clone, Copy)]
pub struct TimeLeft {
    /// By the clock.
    pub clock_ms: u64,
    /// Summed over all jobs, without what their running steps will take.
    pub free_ms: u64,
}

/// The index of the best candidate, and the time that its step gets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Chosen {
    pub index: usize,
    pub step_ms: u64,
}

/// Returns the best candidate that fits. The first wins among equals.
pub fn choose(candidates: &[Candidate], left: TimeLeft) -> Option<Chosen> {
    let kept_ms = [Need::Optional, Need::Coverage, Need::Verdict, Need::Always]
        .map(|need| kept_from_ms(need, candidates, left));
    let mut seen_queues = BTreeSet::new();
    let mut best: Option<(f64, Chosen)> = None;
    for (index, candidate) in candidates.iter().enumerate() {
        let Some(step_ms) = candidate.fitted_ms(left, kept_ms[candidate.need as usize]) else {
            continue;
        };
        let is_first = candidate.purpose.queue().is_none_or(|queue| seen_queues.insert(queue));
        let value = candidate.value();
        if is_first && best.is_none_or(|(highest, _)| value > highest) {
            best = Some((value, Chosen { index, step_ms }));
        }
    }
    best.map(|(_, chosen)| chosen)
}

/// Returns the time that a candidate with this need must leave to others.
fn kept_from_ms(need: Need, candidates: &[Candidate], left: TimeLeft) -> u64 {
    let mut steps_ms = 0_u64;
    let mut margin_ms = 0;
    for other in candidates.iter().filter(|other| other.need > need) {
        if other.fitted_ms(left, 0).is_some() {
            steps_ms = steps_ms.saturating_add(other.step_ms);
            if other.need == Need::Coverage {
                margin_ms = COVERAGE_MARGIN_MS;
            }
        }
    }
    steps_ms.saturating_add(margin_ms)
}

impl Purpose {
    /// The table of values. Only the ratios matter.
    fn worth(self) -> f64 {
        match self {
            Self::Required | Self::NewBug => 16.0,
            Self::OldBug | Self::Round | Self::Cell => 8.0,
            Self::Shrinking | Self::MissingProbe => 4.0,
            Self::OtherProbe => 2.0,
            Self::Repetition | Self::DeclaredBug => 1.0,
        }
    }

    /// Names the queue of its candidates. Those of one queue run in the order of the list, and share
    /// their diminishing returns, so that their number does not crowd out others. Each question
    /// about a new bug stands alone, as do the rounds of each target.
    pub fn queue(self) -> Option<Self> {
        match self {
            Self::NewBug | Self::Round => None,
            Self::OtherProbe => Some(Self::MissingProbe),
            other => Some(other),
        }
    }
}

impl Candidate {
    /// Returns an optional candidate with one step that cannot be cut.
    pub fn new(purpose: Purpose, spent_ms: u64, step_ms: u64) -> Self {
        Self {
            purpose,
            need: Need::Optional,
            spent_ms,
            cost_ms: step_ms,
            step_ms,
            step_ms_min: step_ms,
            has_same_cluster: false,
        }
    }

    fn value(&self) -> f64 {
        let factor = if self.has_same_cluster { SAME_CLUSTER_FACTOR } else { 1.0 };
        let time_ms = BASE_MS.saturating_add(self.spent_ms).saturating_add(self.cost_ms);
        let purpose = if self.need >= Need::Verdict { Purpose::Required } else { self.purpose };
        factor * purpose.worth() / time_ms as f64
    }

    /// Returns the time of its step, or `None` if it does not fit. Only the limit cuts a step. If
    /// time is kept for others, they can run first.
    fn fitted_ms(&self, left: TimeLeft, kept_ms: u64) -> Option<u64> {
        let room_ms = left.free_ms.saturating_sub(kept_ms).min(left.clock_ms);
        if self.need == Need::Always || self.step_ms <= room_ms {
            return Some(self.step_ms);
        }
        (kept_ms == 0 && self.step_ms_min <= room_ms).then_some(room_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidate(purpose: Purpose, spent_s: u64, step_s: u64) -> Candidate {
        Candidate::new(purpose, spent_s * 1_000, step_s * 1_000)
    }

    /// Returns the index and the seconds of the choice of a single job.
    fn chosen(candidates: &[Candidate], left_s: u64) -> Option<(usize, u64)> {
        let left = TimeLeft { clock_ms: left_s * 1_000, free_ms: left_s * 1_000 };
        choose(candidates, left).map(|chosen| (chosen.index, chosen.step_ms / 1_000))
    }

    #[test]
    fn a_candidate_loses_value_with_its_cost_and_with_the_time_that_it_has_had() {
        let probe = candidate(Purpose::MissingProbe, 0, 30);
        for (spent_s, step_s, best) in [(0, 80, 1), (300, 80, 0), (0, 380, 0)] {
            let all = [probe, candidate(Purpose::Round, spent_s, step_s)];
            assert_eq!(chosen(&all, 3_600).map(|(index, _)| index), Some(best));
        }
        assert_eq!(chosen(&[], 3_600), None);
    }

    #[test]
    fn a_probe_that_the_build_has_had_is_worth_less() {
        let round = candidate(Purpose::Round, 160, 80);
        assert_eq!(chosen(&[round, candidate(Purpose::MissingProbe, 0, 30)], 600), Some((1, 30)));
        assert_eq!(chosen(&[round, candidate(Purpose::OtherProbe, 0, 30)], 600), Some((0, 80)));
    }

    #[test]
    fn the_first_of_a_queue_that_fits_stands_for_it() {
        let all = [200, 10].map(|step_s| candidate(Purpose::MissingProbe, 0, step_s));
        assert_eq!(chosen(&all, 600), Some((0, 200)));
        assert_eq!(chosen(&all, 100), Some((1, 10)));
        assert_eq!(chosen(&all, 9), None);
    }

    #[test]
    fn time_is_kept_for_a_greater_need_that_can_still_be_met() {
        let round = Candidate { step_ms_min: 40_000, ..candidate(Purpose::Round, 0, 80) };
        let needed = |need| Candidate { need, ..candidate(Purpose::Repetition, 900, 100) };
        assert_eq!(chosen(&[round, needed(Need::Verdict)], 180), Some((0, 80)));
        assert_eq!(chosen(&[round, needed(Need::Verdict)], 179), Some((1, 100)));
        assert_eq!(chosen(&[round, needed(Need::Verdict)], 50), Some((0, 50)));
        assert_eq!(chosen(&[round, needed(Need::Always)], 0), Some((1, 100)));
        assert_eq!(chosen(&[round, needed(Need::Coverage)], 400), Some((1, 100)));
    }
}
