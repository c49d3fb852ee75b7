//! Decides from a few runs whether a build has a failure that shows only now and then.
//!
//! One sequential test serves the baseline, the proof of a fix and `bisect`. It compares the runs of
//! a plan on a *bad* build, which has the failure, with its runs on another build.
//!
//! One failure on the other build makes that bad too, because a correct cluster is never called
//! invalid. Its passes are weighed by a Bayes factor: they are certain if the build is good, and
//! have some probability if it is bad. The test stops once that probability is small enough. By
//! Ville's inequality, looking after every run does not make a wrong answer more likely than this
//! bound, on average over the rates that the bad build's runs leave plausible.
//!
//! The probability allows for two things:
//!
//! - The first failure of a plan is the reason why it was chosen, so it says nothing about its rate.
//!   With a uniform prior, the rate then has the distribution Beta(failed, valid + 1).
//! - A partial repair, or other timing, makes a failure rarer. So the other build, if it is bad, is
//!   as likely to fail at half of the rate as at the whole.

use checker::Validity;
use serde::{Deserialize, Serialize};

/// The chance of a wrong answer of `bisect`.
pub const ERROR_PROBABILITY_MAX: f64 = 0.05;
/// A plan with so many failures has failed again after it was chosen, so it has a rate.
pub const CONFIRMING_FAILURES: u32 = 2;
/// A plan runs on a bad build until it has so many failures. More would save few passes.
pub const FAILURES: u32 = 3;
/// A build is given up once so many of its runs have no verdict, unless any has one.
const UNDECIDED_MAX: u32 = 5;

/// It leaves room below 5 % for rare failures, whose rates a few lucky runs overstate.
const WRONG_REGRESSION_PROBABILITY_MAX: f64 = 0.04;
/// A bug that stays has a chance to be called fixed on every build, so that chance must be smaller.
const WRONG_FIX_PROBABILITY_MAX: f64 = 0.02;
/// A build on which tests show the symptom probably has the bug, so clearing it takes more still.
const WRONG_STALE_PROBABILITY_MAX: f64 = 0.006;
/// Passes that a bad build gives with at most this probability make a regression probable.
const PROBABLE_MAX: f64 = 0.25;
/// A plan that would need more passes decides nothing.
const PASSES_MAX: u32 = 300;
/// Runs on one cluster share its luck, so an answer takes passes on at least so many.
const CLUSTERS_MIN: u32 = 3;
/// A rate changes with the code, so older runs count less once there are so many.
const RECENT_RUNS_MAX: u32 = 60;

/// The runs of one plan on one build, or on builds that are alike.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runs {
    pub valid: u32,
    pub failed: u32,
    pub unknown: u32,
}

/// What a build that is thought good says about a failure.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Comparison {
    Regression,
    AlsoInBaseline,
    #[default]
    Undecided,
}

impl Runs {
    pub(crate) const ONE_PASS: Self = Self { valid: 1, failed: 0, unknown: 0 };
    pub(crate) const ONE_FAILURE: Self = Self { valid: 0, failed: 1, unknown: 0 };

    pub fn all(self) -> u32 {
        self.decided().saturating_add(self.unknown)
    }

    /// Returns the number of runs that have a verdict.
    pub fn decided(self) -> u32 {
        self.valid.saturating_add(self.failed)
    }

    pub(crate) fn add(&mut self, run: Validity) {
        match run {
            Validity::Valid => self.valid += 1,
            Validity::Invalid => self.failed += 1,
            Validity::Unknown => self.unknown += 1,
        }
    }

    /// Returns these and other runs of the same plan together.
    #[must_use]
    pub fn merge(self, other: Self) -> Self {
        Self {
            valid: self.valid.saturating_add(other.valid),
            failed: self.failed.saturating_add(other.failed),
            unknown: self.unknown.saturating_add(other.unknown),
        }
    }

    /// Returns these runs of a bad build as a rate. A run without a verdict counts as a miss: if
    /// another bug ends all runs that this one spares, the rest would suggest that it always shows.
    #[must_use]
    pub(crate) fn as_rate(self) -> Self {
        Self { valid: self.valid.saturating_add(self.unknown), failed: self.failed, unknown: 0 }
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

    /// Returns those of one cluster's runs that count towards an answer which takes `needed` passes.
    #[must_use]
    pub(crate) fn of_one_cluster(self, needed: Option<u32>) -> Self {
        if self.failed > 0 {
            return self;
        }
        let passes_max = (needed.unwrap_or(PASSES_MAX) / CLUSTERS_MIN).max(1);
        Self { valid: self.valid.min(passes_max), ..self }
    }

    /// Returns the expected number of runs until the next failure.
    pub(crate) fn per_failure(self) -> f64 {
        (f64::from(self.all()) + 1.0) / f64::from(self.failed.max(1))
    }

    /// Returns true if more runs would hardly tell whether the build is bad.
    pub(crate) fn cannot_be_judged(self, runs_max: u32) -> bool {
        let needed = if self.valid == 0 { UNDECIDED_MAX.min(runs_max) } else { runs_max };
        self.failed == 0 && self.all() >= needed && self.unknown > self.valid
    }

    /// Returns the number of passes that prove a fix, unless no feasible number does.
    pub(crate) fn passes_for_fix(self) -> Option<u32> {
        self.passes_against(WRONG_FIX_PROBABILITY_MAX)
    }

    /// Returns the number of passes which show that this plan no longer fails on a build, although
    /// other plans have the same symptom there.
    pub(crate) fn passes_for_stale(self) -> Option<u32> {
        self.passes_against(WRONG_STALE_PROBABILITY_MAX)
    }

    /// Returns the number of passes on the baseline that make this failure a regression.
    pub(crate) fn passes_for_regression(self) -> Option<u32> {
        self.passes_against(WRONG_REGRESSION_PROBABILITY_MAX)
    }

    /// Returns the number of passes that clear a version in a search with so many `decisions`, which
    /// share the chance of a wrong answer.
    pub(crate) fn passes_for_bisection(self, decisions: u32) -> Option<u32> {
        self.passes_against(ERROR_PROBABILITY_MAX / f64::from(decisions.max(1)))
    }

    /// Compares a baseline's runs with these of a bad build.
    pub fn compare(self, baseline: Self) -> Comparison {
        if baseline.failed > 0 {
            Comparison::AlsoInBaseline
        } else if self.probability_of(baseline.valid) <= WRONG_REGRESSION_PROBABILITY_MAX {
            Comparison::Regression
        } else {
            Comparison::Undecided
        }
    }

    /// Returns true if a baseline's runs point to a regression, whether or not they decide.
    pub(crate) fn is_probably_absent_from(self, baseline: Self) -> bool {
        baseline.failed == 0 && self.probability_of(baseline.valid) <= PROBABLE_MAX
    }

    /// Returns the fewest passes that a bad build gives with this probability at most.
    fn passes_against(self, probability_max: f64) -> Option<u32> {
        let is_enough = |passes| self.probability_of(passes) <= probability_max;
        let mut too_few = 0;
        let mut enough = 8;
        while !is_enough(enough) {
            if enough == PASSES_MAX {
                return None;
            }
            too_few = enough;
            enough = PASSES_MAX.min(2 * enough);
        }
        while enough - too_few > 1 {
            let middle = u32::midpoint(too_few, enough);
            if is_enough(middle) {
                enough = middle;
            } else {
                too_few = middle;
            }
        }
        Some(enough)
    }

    /// Returns the probability that another bad build passes so many runs in a row. Its inverse is
    /// the Bayes factor for a good build.
    fn probability_of(self, passes: u32) -> f64 {
        if self.failed < CONFIRMING_FAILURES {
            return 1.0;
        }
        let passes = passes.min(PASSES_MAX);
        let failed = f64::from(self.failed);
        let valid = f64::from(self.valid);
        // Half of the rate is the whole rate in a random half of the runs. So its probability is
        // that of the whole rate, averaged over a binomial number of runs.
        let mut at_whole_rate = 1.0;
        let mut binomial = 0.5_f64.powf(f64::from(passes));
        let mut at_half_rate = binomial;
        for before in (0..passes).map(f64::from) {
            at_whole_rate *= (valid + 1.0 + before) / (failed + valid + 1.0 + before);
            binomial *= (f64::from(passes) - before) / (before + 1.0);
            at_half_rate += binomial * at_whole_rate;
        }
        f64::midpoint(at_whole_rate, at_half_rate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng, rngs::StdRng};

    fn runs(failed: u32, valid: u32) -> Runs {
        Runs { valid, failed, unknown: 9 }
    }

    /// Compares builds that fail at these rates, and looks after every run. A failure has chosen
    /// the plan, and one run in ten has no verdict.
    fn compared(tonight: f64, baseline: f64, seed: u64) -> Comparison {
        let mut random = StdRng::seed_from_u64(seed);
        let mut run = |rate| match (random.random_bool(0.1), random.random_bool(rate)) {
            (true, _) => Validity::Unknown,
            (false, true) => Validity::Invalid,
            (false, false) => Validity::Valid,
        };
        let mut own = Runs::ONE_FAILURE;
        while own.failed < FAILURES && own.all() < 12 {
            own.add(run(tonight));
        }
        let mut other = Runs::default();
        while own.compare(other) == Comparison::Undecided && other.all() < 80 {
            other.add(run(baseline));
        }
        own.compare(other)
    }

    /// The bound holds on average over the rates. The rarest failure has twice the share, because
    /// the few runs that make it look frequent decide soonest.
    #[test]
    fn under_five_percent_of_regressions_are_wrong_if_half_of_the_bugs_are_old() {
        let mut all_wrong = 0;
        let mut all_right = 0;
        for (rate, percent_max) in [(0.15, 10), (0.3, 5), (0.5, 5), (0.8, 5), (1.0, 5)] {
            let count = |baseline, answer| {
                (0..1_000).filter(|seed| compared(rate, baseline, *seed) == answer).count()
            };
            assert_eq!(count(0.0, Comparison::AlsoInBaseline), 0);
            let right = count(0.0, Comparison::Regression);
            assert!(rate < 0.5 || right > 850, "{rate}");
            for baseline in [rate, 0.7 * rate] {
                let wrong = count(baseline, Comparison::Regression);
                println!("rates {rate} and {baseline}: {wrong} wrong, {right} right");
                assert!(100 * wrong < percent_max * (wrong + right), "{rate}, {baseline}");
                all_wrong += wrong;
                all_right += right;
            }
        }
        assert!(20 * all_wrong < all_wrong + all_right, "{all_wrong} and {all_right}");
    }

    #[test]
    fn one_cluster_gives_a_third_of_the_passes_at_most_but_all_runs_before_a_failure() {
        assert_eq!(runs(0, 20).of_one_cluster(Some(22)), runs(0, 7));
        assert_eq!(runs(0, 1).of_one_cluster(Some(2)), runs(0, 1));
        assert_eq!(runs(1, 19).of_one_cluster(Some(22)), runs(1, 19));
    }

    #[test]
    fn the_probability_is_that_of_an_integral_over_the_rate() {
        let rates = || (0..10_000).map(|step| (f64::from(step) + 0.5) / 10_000.0);
        // Of three failures in eight runs, the first does not count.
        let weight = |rate: f64| rate.powi(2) * (1.0 - rate).powi(5);
        let passes = |rate: f64| f64::midpoint((1.0 - rate).powi(12), (1.0 - rate / 2.0).powi(12));
        let weighted: f64 = rates().map(|rate| weight(rate) * passes(rate)).sum();
        let expected = weighted / rates().map(weight).sum::<f64>();
        assert!((runs(3, 5).probability_of(12) - expected).abs() < 1e-6);
    }

    #[test]
    fn the_rarer_a_failure_is_the_more_passes_decide() {
        for (own, regression, fix) in [
            (runs(10, 0), Some(5), Some(6)),
            (runs(4, 0), Some(6), Some(8)),
            (runs(3, 0), Some(7), Some(10)),
            (runs(2, 0), Some(10), Some(15)),
            (runs(3, 3), Some(16), Some(23)),
            (runs(3, 5), Some(22), Some(31)),
            (runs(2, 200), None, None),
            (runs(1, 0), None, None),
            (runs(0, 0), None, None),
        ] {
            assert_eq!((own.passes_for_regression(), own.passes_for_fix()), (regression, fix));
        }
        assert_eq!(runs(3, 0).passes_for_stale(), Some(15));
    }

    #[test]
    fn only_enough_passes_make_a_regression_and_one_failure_refutes_it() {
        let own = runs(3, 5);
        assert_eq!(own.compare(runs(0, 22)), Comparison::Regression);
        assert_eq!(own.compare(runs(1, 99)), Comparison::AlsoInBaseline);
        assert_eq!(own.compare(runs(0, 12)), Comparison::Undecided);
        assert!(own.is_probably_absent_from(runs(0, 12)));
        assert!(!own.is_probably_absent_from(runs(0, 2)));
        assert_eq!(runs(1, 0).compare(runs(0, 999)), Comparison::Undecided);
    }
}
