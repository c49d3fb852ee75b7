//! [`FollowUp`]: what a record remembers of a bug until its reproducer decides. Pure.
//!
//! A *candidate* is a plan that may become the bug's reproducer. A *quiet night* is a nightly run
//! that has tested something since the bug last showed. After enough of those the bug is *closed*,
//! as in syzbot: it is no longer looked for, but nothing has proved a fix.

use super::{Moment, Search};
use crate::statistics::Runs;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A bug is closed once it has not shown for so many days, and in so many nightly runs.
pub const QUIET_DAYS: i64 = 30;
pub const QUIET_NIGHTS: usize = 10;
/// The most candidates of one bug. The oldest give way.
const CANDIDATES_MAX: usize = 12;

/// The runs and nights of a bug that its reproducer's counts do not have.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct FollowUp {
    pub candidates: Vec<Candidate>,
    /// True if one of its plans has passed in a night after the last that showed it.
    pub has_passed: bool,
    /// When its first quiet nights began.
    quiet_nights: BTreeSet<String>,
    /// The night that closed it.
    pub closed: Option<Moment>,
}

/// A plan that is derived from a failed run, and its runs.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Candidate {
    /// The search that begins with the failed run's plan.
    pub search: Search,
    /// That run, as `NIGHT/LABEL`. It is empty if only the search is known.
    pub source: String,
    pub form: CandidateForm,
    pub runs: Runs,
    /// The estimated time of one run.
    pub seconds: f64,
}

/// How a candidate differs from the plan that failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CandidateForm {
    /// It ends soon after the failure, so the failed run counts as its first.
    Cut,
    /// Its only faults cause the event that the evidence blames.
    Trigger,
    /// It begins with the faults that were active at the failure, and has no later ones.
    LastFaults,
}

impl Candidate {
    pub fn is_same_plan(&self, other: &Self) -> bool {
        self.search.folder == other.search.folder && self.form == other.form
    }

    /// Returns the expected time until it fails. Without a run, one in two is taken to fail. That is
    /// hopeful, because a reproducer runs about twenty times, so a short one repays a few misses.
    pub fn seconds_per_failure(&self) -> f64 {
        self.seconds * (f64::from(self.runs.all()) + 1.0) / (f64::from(self.runs.failed) + 0.5)
    }
}

impl FollowUp {
    /// Adds candidates, or their runs to those that it has.
    pub fn add_candidates(&mut self, candidates: &[Candidate]) {
        for candidate in candidates {
            match self.candidates.iter_mut().find(|own| own.is_same_plan(candidate)) {
                Some(own) => own.runs = own.runs.merge(candidate.runs),
                None => self.candidates.push(candidate.clone()),
            }
        }
        let surplus = self.candidates.len().saturating_sub(CANDIDATES_MAX);
        self.candidates.drain(..surplus);
    }

    /// Adds what another record of the same bug has. A night is quiet only if it was for both.
    pub fn merge(&mut self, other: Self) {
        self.add_candidates(&other.candidates);
        self.has_passed &= other.has_passed;
        self.quiet_nights.retain(|began| other.quiet_nights.contains(began));
        self.closed = other.closed.filter(|_| self.closed.is_some());
    }

    /// Notes that the bug has shown, which reopens it.
    pub(super) fn showed(&mut self) {
        self.has_passed = false;
        self.quiet_nights.clear();
        self.closed = None;
    }

    /// Counts a quiet night, and closes the bug if it is due. It `last` showed in an earlier night.
    pub(super) fn add_quiet_night(&mut self, night: &Moment, last: &Moment) {
        if self.quiet_nights.len() < QUIET_NIGHTS {
            self.quiet_nights.insert(night.began.clone());
        }
        let began = |moment: &Moment| moment.began.parse::<Timestamp>().ok();
        let quiet = began(night).zip(began(last)).map(|(now, then)| now.duration_since(then));
        let is_long_ago = quiet >= Some(SignedDuration::from_hours(24 * QUIET_DAYS));
        if is_long_ago && self.quiet_nights.len() >= QUIET_NIGHTS {
            self.closed = Some(night.clone());
            self.candidates.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: u32) -> Moment {
        let began = format!("2027-{:02}-{:02}T02:00:00Z", 1 + number / 31, 1 + number % 31);
        Moment { began, ..Moment::default() }
    }

    fn after(days: impl IntoIterator<Item = u32>) -> FollowUp {
        let mut follow_up = FollowUp::default();
        for number in days {
            follow_up.add_quiet_night(&day(number), &day(0));
        }
        follow_up
    }

    #[test]
    fn a_bug_is_closed_only_after_enough_days_and_enough_nights() {
        assert_eq!(after(1..=30).closed, Some(day(30)));
        assert_eq!(after(1..=29).closed, None);
        assert_eq!(after(40..49).closed, None);
        assert_eq!(after([40; 20]).closed, None, "a night counts once");
    }

    #[test]
    fn a_merged_record_is_closed_only_if_both_were() {
        for (other, is_closed) in [(after(1..=30), true), (after(1..=5), false)] {
            let mut merged = after(1..=30);
            merged.merge(other);
            assert_eq!(merged.closed.is_some(), is_closed);
        }
    }
}
