//! Decides from a few attempts whether a smaller plan still fails well enough to be kept.
//!
//! What counts is the expected time until the failure shows: the time of all attempts, divided by
//! the failures among them. It is compared with that of one reference plan and not of the last step,
//! so that lucky steps cannot add up to a plan that hardly fails. Pure.

/// The time that an attempt takes beyond its clients' work. It is a constant, so that a resumed
/// search decides as before.
const OVERHEAD_MS: u64 = 3_000;
/// A plan that is expected to fail within this time is good enough, however fast the reference is.
const SOON_MS: u64 = 12_000;
/// Up to this time a plan may take twice as long as the reference, and beyond it a quarter longer.
const SLOW_MS: u64 = 30_000;

/// The attempts at one plan.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    pub attempts: u32,
    pub failed: u32,
    /// The number of those that ended at their failure, before the plan's end.
    pub stopped_early: u32,
    /// The time in which their clients worked; 0 if it is unknown.
    pub worked_ms: u64,
}

/// The attempts at the plan that smaller ones are compared with. Without one, any failure counts.
#[derive(Debug, Clone, Copy, Default)]
pub struct Reference(Option<Counts>);

impl Counts {
    pub(crate) fn add(&mut self, other: Self) {
        self.attempts = self.attempts.saturating_add(other.attempts);
        self.failed = self.failed.saturating_add(other.failed);
        self.stopped_early = self.stopped_early.saturating_add(other.stopped_early);
        self.worked_ms = self.worked_ms.saturating_add(other.worked_ms);
    }

    pub(crate) fn passed(self) -> u32 {
        self.attempts.saturating_sub(self.failed)
    }

    fn cost_ms(self) -> u64 {
        self.worked_ms.saturating_add(u64::from(self.attempts) * OVERHEAD_MS)
    }

    /// Returns the expected time until the failure shows, if it has shown.
    pub(crate) fn expected_ms(self) -> Option<u64> {
        self.cost_ms().checked_div(self.failed.into())
    }
}

impl Reference {
    pub fn of(counts: Counts) -> Self {
        Self(Some(counts).filter(|it| it.failed > 0))
    }

    pub(crate) fn counts(self) -> Option<Counts> {
        self.0
    }

    /// Returns the longest expected time of a plan that is kept.
    pub(crate) fn expected_ms_max(self) -> Option<u64> {
        let own = self.0.filter(|it| it.worked_ms > 0)?.expected_ms()?;
        Some(own.saturating_mul(2).min(SLOW_MS).max(own.saturating_add(own / 4)).max(SOON_MS))
    }

    /// Returns true if every second attempt fails, or half as many as a reference below that shows.
    pub(crate) fn is_often(self, Counts { attempts, failed, .. }: Counts) -> bool {
        let [attempts, failed] = [attempts, failed].map(u128::from);
        failed > 0
            && self.0.is_none_or(|own| {
                let [of, f] = [own.attempts, own.failed].map(u128::from);
                2 * failed >= attempts || 2 * f < of && 2 * failed * of >= f * attempts
            })
    }

    /// Returns true if the attempts that remain of `most` could still make it often.
    pub(crate) fn can_be_often(self, so_far: Counts, most: u32) -> bool {
        let failed = most.saturating_sub(so_far.passed());
        self.is_often(Counts { attempts: most, failed, ..so_far })
    }

    /// Returns whether a plan is kept, or `None` if that takes another of `most` attempts.
    pub(crate) fn keeps(self, so_far: Counts, most: u32) -> Option<bool> {
        let (is_last, is_often) = (so_far.attempts >= most, self.is_often(so_far));
        let Some(max_ms) = self.expected_ms_max() else {
            let is_enough = self.is_often(Counts { attempts: most, ..so_far });
            return (is_enough || is_last || !self.can_be_often(so_far, most)).then_some(is_enough);
        };
        let (cost_ms, failed) = (so_far.cost_ms(), u64::from(so_far.failed));
        // One failure may be luck, unless it came early.
        let is_sure = failed > 1 || cost_ms <= max_ms / 2 || is_last;
        if is_often && is_sure && cost_ms <= max_ms.saturating_mul(failed) {
            return Some(true);
        }
        let is_hopeless =
            cost_ms > max_ms.saturating_mul(failed + 1) || !self.can_be_often(so_far, most);
        (is_last || is_hopeless).then_some(false)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng, rngs::StdRng};

    fn counts(failed: u32, attempts: u32, worked_s: u64) -> Counts {
        Counts { attempts, failed, stopped_early: failed, worked_ms: worked_s * 1_000 }
    }

    #[test]
    fn often_is_every_second_attempt_unless_the_reference_is_rare() {
        let is_often = |own, failed, of| Reference::of(own).is_often(counts(failed, of, 0));
        let (always, rare) = (counts(3, 3, 0), counts(1, 5, 0));
        assert!(!is_often(always, 1, 3) && is_often(always, 2, 3) && is_often(always, 5, 10));
        assert!(is_often(rare, 1, 10) && !is_often(rare, 1, 11));
        assert!(is_often(counts(0, 3, 0), 1, 10) && !is_often(counts(0, 3, 0), 0, 10));
    }

    #[test]
    fn one_attempt_decides_a_clear_case() {
        let reference = Reference::of(counts(2, 2, 10));
        assert_eq!(reference.keeps(counts(1, 1, 4), 3), Some(true));
        assert_eq!(reference.keeps(counts(0, 1, 16), 3), Some(false));
        assert_eq!(reference.keeps(counts(1, 1, 12), 3), None);
        assert_eq!(Reference::default().keeps(counts(0, 9, 0), 10), None);
        assert_eq!(Reference::default().keeps(counts(1, 9, 0), 10), Some(true));
    }

    #[test]
    fn a_plan_as_fast_as_the_reference_is_kept_and_a_much_rarer_one_is_not() {
        let reference = Reference::of(counts(2, 2, 12));
        let length_ms = reference.expected_ms_max().expect("a limit");
        let mut random = StdRng::seed_from_u64(1);
        let mut is_kept = |mean_ms: f64| {
            let mut so_far = Counts::default();
            loop {
                if let Some(answer) = reference.keeps(so_far, 3) {
                    return answer;
                }
                let at_ms = (-mean_ms * random.random::<f64>().ln()) as u64;
                let failed = (at_ms < length_ms).into();
                so_far.add(Counts { worked_ms: at_ms.min(length_ms), ..counts(failed, 1, 0) });
            }
        };
        let [alike, rarer] = [6e3, 6e4].map(|it| (0..1_000).filter(|_| is_kept(it)).count());
        assert!(alike > 880 && rarer < 200, "{alike} and {rarer} of 1000");
    }
}
