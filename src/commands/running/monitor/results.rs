//! The exit code of a monitor, from the findings of its parts.

use crate::failure::Exit;
use findings::{Finding, Gap, RunVerdict};

/// The results of some parts.
#[derive(Debug, Default)]
pub(super) struct Results {
    /// The exit code of the worst failure.
    failure: Option<Exit>,
    /// True if a part could not run, or is unknown for a reason that no search would tolerate.
    has_gap: bool,
    has_valid: bool,
}

impl Results {
    /// Adds the findings of a part, or `None` for one that could not run.
    pub fn add(&mut self, part: Option<&[Finding]>) {
        let Some(findings) = part else {
            self.has_gap = true;
            return;
        };
        match findings::verdict(findings) {
            RunVerdict::Invalid => self.failure = Some(Exit::Invalid),
            RunVerdict::Stuck => self.failure = self.failure.or(Some(Exit::Stuck)),
            RunVerdict::Unknown => self.has_gap |= !Gap::of(findings).0.is_tolerated(),
            RunVerdict::Valid => self.has_valid = true,
        }
    }

    pub fn keep_only_failures(&mut self) {
        self.has_gap = false;
        self.has_valid = false;
    }

    pub fn exit(&self) -> Exit {
        let passes = self.has_valid && !self.has_gap;
        self.failure.unwrap_or(if passes { Exit::Valid } else { Exit::Unknown })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use findings::Kind;

    #[test]
    fn a_valid_part_outweighs_only_one_that_was_too_short_or_starved() {
        for (other, expected) in [
            (None, Exit::Unknown),
            (Some(Kind::Unhealthy), Exit::Unknown),
            (Some(Kind::Inconclusive), Exit::Unknown),
            (Some(Kind::Vacuous), Exit::Valid),
            (Some(Kind::DoubtfulStall), Exit::Valid),
            (Some(Kind::Stall), Exit::Stuck),
            (Some(Kind::OldValue), Exit::Invalid),
        ] {
            let findings = other.map(|kind| vec![Finding::new(kind, "", "")]);
            let mut results = Results::default();
            results.add(findings.as_deref());
            assert_ne!(results.exit(), Exit::Valid);
            results.add(Some(&[]));
            assert_eq!(results.exit(), expected, "{other:?}");
        }
    }
}
