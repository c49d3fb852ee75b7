//! [`OnBaseline`]: the runs of a bug's reproducer on the *baseline*, a build that is thought good,
//! and what they say. Pure.

use crate::{
    ledger::{Build, Program},
    statistics::{Comparison, Runs},
};
use serde::{Deserialize, Serialize};
use text::words::counted;

/// The runs of a reproducer on one baseline, in all nights so far.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct OnBaseline {
    pub answer: Comparison,
    pub runs: Runs,
    /// The runs on builds with the bug to which those were compared.
    #[serde(default)]
    pub rate: Runs,
    /// Why it is undecided, unless it only needs more runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// True if no number of runs would decide it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_final: bool,
    /// The servers on which it ran.
    #[serde(default)]
    pub builds: Vec<Build>,
    /// The defects of an embedded one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub defects: String,
}

impl OnBaseline {
    pub(crate) fn has_build_of(&self, other: &Self) -> bool {
        self.builds == other.builds && self.defects == other.defects
    }

    /// Returns it after more runs. `rate` has the runs on builds with the bug.
    #[must_use]
    pub(crate) fn with_runs(self, more: Runs, rate: Runs) -> Self {
        let runs = self.runs.merge(more);
        let answer = rate.compare(runs);
        let is_too_rare = answer == Comparison::Undecided && rate.passes_for_regression().is_none();
        let reason = is_too_rare.then(|| "the reproducer fails too rarely to tell".into());
        Self { answer, runs, rate, reason, ..self }
    }

    /// Returns it as undecided for good.
    #[must_use]
    pub(crate) fn without_answer(self, reason: &str) -> Self {
        Self { answer: Comparison::Undecided, reason: Some(reason.into()), is_final: true, ..self }
    }

    /// Returns true if the runs so far point to a regression, and more may decide it.
    pub(crate) fn is_probable_regression(&self) -> bool {
        !self.is_final && self.rate.is_probably_absent_from(self.runs)
    }

    pub(crate) fn sentence(&self) -> String {
        let answer = match self.answer {
            Comparison::Regression => "regression",
            Comparison::AlsoInBaseline => "also in the baseline",
            Comparison::Undecided if self.is_probable_regression() => "probably a regression",
            Comparison::Undecided => "undecided",
        };
        let mut parts = vec![self.counts()];
        if self.runs.unknown > 0 {
            parts.push(format!("{} there had no verdict", counted(self.runs.unknown, "more run")));
        }
        parts.extend(self.reason.clone());
        let tikv = self.builds.iter().find(|build| build.program == Program::Tikv);
        let build = tikv.map_or_default(|tikv| format!(" · TiKV {}", tikv.version));
        format!("{answer}: {}{build}", parts.join("; "))
    }

    fn counts(&self) -> String {
        let Self { runs, rate, .. } = self;
        if runs.all() == 0 {
            return "it did not run there".into();
        }
        let there = format!("{} of {}", runs.failed, runs.decided());
        if rate.all() == 0 {
            return format!("{there} failed there");
        }
        format!("{} of {} failed here, {there} there", rate.failed, rate.decided())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_counts_are_printed_before_and_with_the_answer() {
        let rate = Runs { valid: 5, failed: 3, unknown: 0 };
        let after = |valid, failed, unknown| {
            OnBaseline::default().with_runs(Runs { valid, failed, unknown }, rate).sentence()
        };
        assert_eq!(after(0, 0, 0), "undecided: it did not run there");
        assert_eq!(
            after(1, 0, 2),
            "undecided: 3 of 8 failed here, 0 of 1 there; 2 more runs there had no verdict"
        );
        assert_eq!(after(12, 0, 0), "probably a regression: 3 of 8 failed here, 0 of 12 there");
        assert_eq!(after(22, 0, 0), "regression: 3 of 8 failed here, 0 of 22 there");
        assert_eq!(after(3, 1, 0), "also in the baseline: 3 of 8 failed here, 1 of 4 there");
    }
}
