//! Decides from a few runs whether a build has a failure that shows only now and then.
//!
//! One run with the failure makes a build bad, because a correct cluster is never called invalid.
//! A build is good after so many valid runs that half the rate of a bad one would hardly have given
//! them all. `bisect` and the baseline of `nightly` both use this.

use checker::Validity;
use serde::{Deserialize, Serialize};

/// The chance of a wrong answer.
pub const ERROR_PROBABILITY_MAX: f64 = 0.05;
/// The failures on a bad build from which its rate is estimated.
pub const FAILURES: u32 = 3;
/// A build is given up once so many of its runs have no verdict, unless any has one.
const UNDECIDED_MAX: u32 = 5;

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

    pub fn add(&mut self, run: Validity) {
        match run {
            Validity::Valid => self.valid += 1,
            Validity::Invalid => self.failed += 1,
            Validity::Unknown => self.unknown += 1,
        }
    }

    /// Returns true if more runs would hardly tell whether the build is bad.
    pub fn cannot_be_judged(self, runs_max: u32) -> bool {
        let needed = if self.valid == 0 { UNDECIDED_MAX.min(runs_max) } else { runs_max };
        self.failed == 0 && self.all() >= needed && self.unknown > self.valid
    }

    /// Returns the number of valid runs that clear another build of this one's failure. Each of
    /// the `decisions` may be wrong, and all of them together as often as is allowed.
    pub fn valid_needed(self, decisions: u32) -> u32 {
        let rate = f64::from(self.failed) / f64::from(self.valid + self.failed) / 2.0;
        ((ERROR_PROBABILITY_MAX / f64::from(decisions)).ln() / (1.0 - rate).ln()).ceil() as u32
    }

    /// Compares a baseline's runs with these of a bad build. `None` if it needs more runs.
    pub fn compare(self, baseline: Self, runs_max: u32) -> Option<Comparison> {
        match baseline {
            it if it.failed > 0 => Some(Comparison::AlsoInBaseline),
            it if self.failed >= FAILURES && it.valid >= self.valid_needed(1) => {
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

    /// Compares builds that fail at these rates. One run in ten has no verdict.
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
            match own.compare(other, 40) {
                Some(answer) => return answer,
                None => other.add(run(baseline)),
            }
        }
    }

    #[test]
    fn under_five_percent_of_the_decided_answers_are_wrong() {
        for rate in [0.15, 0.3, 0.5, 0.8, 1.0] {
            let count = |baseline, answer| {
                (0..1_000).filter(|seed| compared(rate, baseline, *seed) == answer).count()
            };
            assert_eq!(count(0.0, Comparison::AlsoInBaseline), 0);
            assert!(rate < 0.5 || count(0.0, Comparison::Regression) > 850, "{rate}");
            for baseline in [rate, 0.7 * rate] {
                let [wrong, right] = [Comparison::Regression, Comparison::AlsoInBaseline]
                    .map(|it| count(baseline, it));
                assert!(20 * wrong < wrong + right, "{rate}, {baseline}: {wrong} and {right}");
            }
        }
    }

    #[test]
    fn runs_without_a_verdict_and_an_unmeasured_rate_decide_nothing() {
        let runs = |valid, failed, unknown| Runs { valid, failed, unknown };
        assert_eq!(runs(0, 3, 0).compare(runs(4, 0, 9), 40), None);
        assert_eq!(runs(0, 3, 0).compare(runs(5, 0, 0), 40), Some(Comparison::Regression));
        assert_eq!(runs(0, 3, 0).compare(runs(0, 0, 5), 40), Some(Comparison::Undecided));
        assert_eq!(runs(0, 2, 0).compare(runs(40, 0, 0), 40), Some(Comparison::Undecided));
    }
}
