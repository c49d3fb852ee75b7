//! Decides from a few runs whether a build has a failure that shows only now and then.
//!
//! One run with the failure makes a build bad, because a correct cluster is never called invalid.
//! A build is good after so many valid runs that a cautious estimate of a bad one's rate would hardly
//! have given them all.

use checker::Validity;
use serde::{Deserialize, Serialize};

/// The chance of a wrong answer.
pub const ERROR_PROBABILITY_MAX: f64 = 0.05;
/// The failures on a bad build from which its rate is estimated.
pub const FAILURES: u32 = 3;
/// A build is given up once so many of its runs have no verdict, unless any has one.
const UNDECIDED_MAX: u32 = 5;

/// A bug that stays has a chance to be called fixed on every build, so that chance must be smaller.
const WRONG_FIX_PROBABILITY_MAX: f64 = 0.0025;
/// The failures that chose a reproducer flatter its rate, so a regression needs more passes too.
const WRONG_REGRESSION_PROBABILITY_MAX: f64 = 0.01;
/// A reproducer that would need more passes cannot prove a fix.
const PASSES_MAX: u32 = 300;
/// A rate changes with the code, so older runs count less once there are so many.
const RECENT_RUNS_MAX: u32 = 60;

/// The runs on one build.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runs {
    pub valid: u32,
    pub failed: u32,
    pub unknown: u32,
}

/// What a build that is thought good says about a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Comparison {
    Regression,
    AlsoInBaseline,
    Undecided,
}

impl Runs {
    pub fn all(self) -> u32 {
        self.valid.saturating_add(self.failed).saturating_add(self.unknown)
    }

    pub(crate) fn add(&mut self, run: Validity) {
        match run {
            Validity::Valid => self.valid += 1,
            Validity::Invalid => self.failed += 1,
            Validity::Unknown => self.unknown += 1,
        }
    }

    /// Returns true if more runs would hardly tell whether the build is bad.
    pub(crate) fn cannot_be_judged(self, runs_max: u32) -> bool {
        let needed = if self.valid == 0 { UNDECIDED_MAX.min(runs_max) } else { runs_max };
        self.failed == 0 && self.all() >= needed && self.unknown > self.valid
    }

    /// Returns the number of valid runs that clear another build of this one's failure. Each of
    /// the `decisions` may be wrong, and all of them together as often as is allowed.
    pub(crate) fn valid_needed(self, decisions: u32) -> u32 {
        let rate = f64::from(self.failed) / f64::from(self.valid + self.failed) / 2.0;
        ((ERROR_PROBABILITY_MAX / f64::from(decisions)).ln() / (1.0 - rate).ln()).ceil() as u32
    }

    /// Returns these runs and later ones, of which those with a verdict count.
    #[must_use]
    pub(crate) fn followed_by(self, later: Self) -> Self {
        let is_old = self.all() > RECENT_RUNS_MAX && self.failed >= 2 * FAILURES;
        let weight = if is_old { 2 } else { 1 };
        Self {
            valid: self.valid.div_ceil(weight).saturating_add(later.valid),
            failed: (self.failed / weight).saturating_add(later.failed),
            unknown: 0,
        }
    }

    /// Returns the number of passes that prove a fix, unless that is too large.
    pub(crate) fn passes_for_fix(self) -> Option<u32> {
        Some(self.passes_against(WRONG_FIX_PROBABILITY_MAX)).filter(|passes| *passes <= PASSES_MAX)
    }

    /// Returns the number of passes in a row that the failure gives with this probability at most.
    fn passes_against(self, probability: f64) -> u32 {
        // A partial repair, or other timing, can make a failure several times rarer.
        let third =
            f64::from(self.failed) / f64::from(self.valid.saturating_add(self.failed)) / 3.0;
        let rate = self.lowest_rate().min(third);
        if rate > 0.0 { (probability.ln() / (1.0 - rate).ln()).ceil() as u32 } else { u32::MAX }
    }

    /// Returns the one-sided Clopper-Pearson bound of the rate, at 95 % confidence.
    fn lowest_rate(self) -> f64 {
        let runs = f64::from(self.valid.saturating_add(self.failed));
        let chance_of_fewer = |rate: f64| {
            let mut exactly = (1.0 - rate).powf(runs);
            let mut sum = 0.0;
            for failed in (0..self.failed.min(PASSES_MAX)).map(f64::from) {
                sum += exactly;
                exactly *= (runs - failed) / (failed + 1.0) * rate / (1.0 - rate);
            }
            sum
        };
        let mut bounds = 0.0..1.0;
        for _ in 0..20 {
            let middle = f64::midpoint(bounds.start, bounds.end);
            if chance_of_fewer(middle) > 1.0 - ERROR_PROBABILITY_MAX {
                bounds.start = middle;
            } else {
                bounds.end = middle;
            }
        }
        bounds.start
    }

    /// Compares a baseline's runs with these of a bad build. `None` if it needs more runs.
    pub fn compare(self, baseline: Self, runs_max: u32) -> Option<Comparison> {
        match baseline {
            it if it.failed > 0 => Some(Comparison::AlsoInBaseline),
            it if self.failed >= FAILURES
                && it.valid >= self.passes_against(WRONG_REGRESSION_PROBABILITY_MAX) =>
            {
                Some(Comparison::Regression)
            }
            it if it.all() >= runs_max || it.cannot_be_judged(runs_max) => {
                Some(Comparison::Undecided)
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng, rngs::StdRng};

    /// Compares builds that fail at these rates. One run in ten has no verdict, and the baseline has
    /// the runs of two nights.
    fn compared(tonight: f64, baseline: f64, seed: u64) -> Comparison {
        let mut random = StdRng::seed_from_u64(seed);
        let mut run = |rate| match (random.random_bool(0.1), random.random_bool(rate)) {
            (true, _) => Validity::Unknown,
            (false, true) => Validity::Invalid,
            (false, false) => Validity::Valid,
        };
        let (mut own, mut other) = (Runs::default(), Runs::default());
        while own.failed < FAILURES && own.all() < 10 {
            own.add(run(tonight));
        }
        loop {
            match own.compare(other, 80) {
                Some(answer) => return answer,
                None => other.add(run(baseline)),
            }
        }
    }

    #[test]
    fn under_five_percent_of_regressions_are_wrong_if_half_of_the_bugs_are_old() {
        for rate in [0.15, 0.3, 0.5, 0.8, 1.0] {
            let count = |baseline, answer| {
                (0..1_000).filter(|seed| compared(rate, baseline, *seed) == answer).count()
            };
            assert_eq!(count(0.0, Comparison::AlsoInBaseline), 0);
            assert!(rate < 0.5 || count(0.0, Comparison::Regression) > 850, "{rate}");
            for baseline in [rate, 0.7 * rate] {
                let wrong = count(baseline, Comparison::Regression);
                let right = count(0.0, Comparison::Regression);
                assert!(20 * wrong < wrong + right, "{rate}, {baseline}: {wrong} and {right}");
            }
        }
    }

    #[test]
    fn the_fewer_failures_were_seen_the_more_passes_prove_a_fix() {
        let runs = |(failed, valid)| Runs { valid, failed, unknown: 9 };
        assert!((runs((3, 7)).lowest_rate() - 0.0873).abs() < 1e-4, "as in the tables");
        let passes = [(3, 0), (2, 0), (3, 3), (3, 7), (1, 0), (1, 9), (0, 0)].map(runs);
        assert_eq!(
            passes.map(Runs::passes_for_fix),
            [Some(15), Some(24), Some(37), Some(66), Some(117), None, None]
        );
    }

    #[test]
    fn runs_without_a_verdict_and_an_unmeasured_rate_decide_nothing() {
        let runs = |valid, failed, unknown| Runs { valid, failed, unknown };
        assert_eq!(runs(0, 3, 0).compare(runs(11, 0, 6), 40), None);
        assert_eq!(runs(0, 3, 0).compare(runs(12, 0, 0), 40), Some(Comparison::Regression));
        assert_eq!(runs(0, 3, 0).compare(runs(0, 0, 5), 40), Some(Comparison::Undecided));
        assert_eq!(runs(0, 2, 0).compare(runs(40, 0, 0), 40), Some(Comparison::Undecided));
    }
}
