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

/// The number of builds among which a fix shares the chance of a wrong answer.
const LATER_BUILDS: u32 = 20;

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

    /// Compares the runs on a later build with these. A bug that stays has a chance to be called
    /// fixed on every build, so that takes more runs. `None` if it needs more.
    pub fn is_fixed(self, later: Self, runs_max: u32) -> Option<bool> {
        let is_proven = self.failed >= FAILURES && later.valid >= self.valid_needed(LATER_BUILDS);
        let is_over = later.all() >= runs_max || later.cannot_be_judged(runs_max);
        (later.failed > 0 || is_proven || is_over).then_some(is_proven && later.failed == 0)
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

    /// Each bug lives for up to twenty builds, and a fifth of all builds do not start.
    #[test]
    fn under_five_percent_of_the_fixes_are_wrong() {
        let mut random = StdRng::seed_from_u64(1);
        let (mut right, mut wrong) = (0, 0);
        for _ in 0..2_000 {
            let (rate, builds) = (random.random_range(0.15..1.0), random.random_range(1..20));
            let mut own = Runs::default();
            while own.failed < FAILURES && own.all() < 10 {
                own.add(if random.random_bool(rate) { Validity::Invalid } else { Validity::Valid });
            }
            let fixed_on = (0..builds + 5).find(|build| {
                let (starts, mut later) = (random.random_bool(0.8), Runs::default());
                while own.is_fixed(later, 60).is_none() {
                    later.add(match *build < builds && random.random_bool(rate) {
                        _ if !starts || random.random_bool(0.1) => Validity::Unknown,
                        true => Validity::Invalid,
                        false => Validity::Valid,
                    });
                }
                own.is_fixed(later, 60) == Some(true)
            });
            *if fixed_on >= Some(builds) { &mut right } else { &mut wrong } +=
                u32::from(fixed_on.is_some());
        }
        assert!(right > 1_400 && 20 * wrong < right + wrong, "{wrong} and {right}");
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
