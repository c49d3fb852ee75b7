//! The outcome of a run, and the [`Policy`] by which its campaign decides it.

use crate::{CommandEnd, ExitCodes};
use findings::{Finding, RunVerdict, Standing, standing};
use serde::{Deserialize, Serialize};
use std::fmt;

/// What fails a run of a campaign.
#[derive(Debug, Clone, Default)]
pub struct Policy {
    pub(crate) tolerated: Tolerated,
    /// The known bugs that were declared fixed. Each fails a run, even if it is only a leak.
    pub(crate) fixed: Vec<String>,
}

/// The failures that do not fail a campaign.
#[derive(Debug, Clone, Copy, Default)]
pub enum Tolerated {
    #[default]
    Nothing,
    KnownBugs,
}

/// The outcome of a run, in order of weight.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RunOutcome {
    Valid,
    /// Every check finished, and the policy tolerates all that is wrong.
    Known,
    /// The run could not be decided.
    #[default]
    Unknown,
    /// The system under test failed: a wrong response, a server crash, or no recovery.
    Invalid,
    /// The run has no verdict: the target, a disk or the tester failed.
    Crash,
}

impl Policy {
    /// Returns a sentence if these findings have a bug that was declared fixed.
    pub(crate) fn unfixed(&self, findings: &[Finding]) -> Option<String> {
        let mut names = findings.iter().flat_map(|it| [&it.known, &it.cause]).flatten();
        let bug = names.find(|it| self.fixed.contains(it))?;
        Some(format!("{bug} was declared fixed, but appeared"))
    }

    pub(super) fn outcome(&self, findings: &[Finding]) -> RunOutcome {
        let is_excused = match self.tolerated {
            Tolerated::Nothing => false,
            Tolerated::KnownBugs => standing(findings) != Standing::Failed,
        };
        let has_failed = !is_excused && findings.iter().any(|it| it.severity.is_failure());
        match standing(findings) {
            _ if has_failed || self.unfixed(findings).is_some() => RunOutcome::Invalid,
            Standing::Valid => RunOutcome::Valid,
            Standing::Undecided => RunOutcome::Unknown,
            _ => RunOutcome::Known,
        }
    }
}

impl RunOutcome {
    pub(crate) const ALL: [Self; 5] =
        [Self::Valid, Self::Known, Self::Unknown, Self::Invalid, Self::Crash];

    /// Returns the outcome of an exit code; `None` = the run ended by a signal.
    pub(crate) fn of_code(code: Option<i32>, codes: ExitCodes) -> Self {
        let is = |verdict| codes.means(code, CommandEnd::Judged(verdict));
        if is(RunVerdict::Valid) {
            Self::Valid
        } else if is(RunVerdict::Invalid) || is(RunVerdict::Stuck) {
            Self::Invalid
        } else if is(RunVerdict::Unknown) {
            Self::Unknown
        } else {
            Self::Crash
        }
    }

    /// Its name in every summary.
    pub fn word(self) -> &'static str {
        match self {
            Self::Valid => "valid",
            Self::Known => "known",
            Self::Unknown => "unknown",
            Self::Invalid => "failed",
            Self::Crash => "error",
        }
    }

    /// Returns true if the run says whether the system under test is correct.
    pub(crate) fn is_verdict(self) -> bool {
        !matches!(self, Self::Unknown | Self::Crash)
    }
}

impl fmt::Display for RunOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.word())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_is_that_of_weight_and_a_signal_is_a_crash() {
        let codes = [Some(0), Some(2), Some(1), None, Some(74), Some(101)];
        let outcomes = codes.map(|code| RunOutcome::of_code(code, ExitCodes::EXAMPLE));
        assert!(outcomes.is_sorted());
        assert_eq!(RunOutcome::of_code(Some(3), ExitCodes::EXAMPLE), RunOutcome::Invalid);
        assert_eq!(outcomes[3..], [RunOutcome::Crash; 3]);
    }
}
