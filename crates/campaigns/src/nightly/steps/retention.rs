//! Decides which runs of a nightly run keep their files and their plans.
//!
//! There can be any number of rounds, and one bug can fail them all. So only the first rounds that
//! show something are kept: disk use grows with the distinct findings, and not with the time limit.

use crate::{
    ledger::{Doubt, Record, Role, RunOutcome},
    warnings::EXAMPLES_MAX,
};
use std::collections::BTreeMap;

/// So many rounds keep their files for one failure. Different bugs can look alike.
const FAILURES_MAX: usize = 10;

/// The number of rounds that showed each bug, warning, or lack of a verdict.
#[derive(Debug, Default)]
pub struct Retention(BTreeMap<String, usize>);

/// What stays of a run besides its plan and verdict.
#[derive(Debug, Clone, Copy)]
pub struct Kept {
    /// True for all of its files, and an archive of them.
    pub files: bool,
    /// True if later nightly runs repeat its plan.
    pub is_repeated: bool,
}

impl Retention {
    pub fn after(rows: &[Record]) -> Self {
        let mut it = Self::default();
        for row in rows {
            it.add(row);
        }
        it
    }

    /// Counts a run, and returns what stays of it.
    pub fn add(&mut self, row: &Record) -> Kept {
        let has_failed = row.outcome >= RunOutcome::Invalid && !row.never_started;
        let doubts: Vec<_> = row.doubts().into_iter().filter(Doubt::needs_files).collect();
        if !row.step.is_round() {
            let files = row.outcome != RunOutcome::Valid || !doubts.is_empty();
            // The plan of a fix runs for as long as it is declared.
            let runs_anyway =
                matches!(row.step.role, Role::Fix { .. } | Role::EarlierFailure { .. });
            return Kept { files, is_repeated: has_failed && !runs_anyway };
        }
        let target = &row.step.target;
        let mut kept = Kept { files: false, is_repeated: false };
        let mut count = |what: String, is_serious: bool| {
            let rounds = self.0.entry(format!("{target} {is_serious} {what}")).or_default();
            *rounds += 1;
            kept.files |= *rounds <= if is_serious { FAILURES_MAX } else { EXAMPLES_MAX };
            kept.is_repeated |= has_failed && is_serious && *rounds == 1;
        };
        for bug in &row.findings {
            count(format!("{} {:?}", bug.identity, bug.severity), has_failed && !bug.known);
        }
        for warning in doubts.iter().map(Doubt::warning) {
            count(warning.name, false);
        }
        if row.outcome > RunOutcome::Known {
            count(
                format!("{} {:?} {}", row.outcome, row.gap, row.never_started),
                !row.is_tolerated(),
            );
        }
        kept
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Found, StepReason, Warning},
        nightly::records::summary::tests::row,
    };

    fn round(outcome: RunOutcome, bug: Option<&str>) -> Record {
        let known = outcome == RunOutcome::Known;
        let found = bug.map(|it| Found { identity: it.into(), known, ..Found::default() });
        let row = row("round-1.binaries", StepReason::Matrix, outcome, None);
        Record { findings: Vec::from_iter(found), ..row }
    }

    #[test]
    fn only_the_first_rounds_with_a_finding_are_kept() {
        let warnings = vec![Warning::new("w", "")];
        let warned = Record { warnings, ..round(RunOutcome::Valid, None) };
        let mut retention = Retention::default();
        for (row, files, plans) in [
            (round(RunOutcome::Valid, None), 0, 0),
            (warned.clone(), 3, 0),
            (Record { step: Role::StandardTest.into(), ..warned }, 50, 0),
            (round(RunOutcome::Known, Some("a")), 3, 0),
            (round(RunOutcome::Invalid, Some("a")), 10, 1),
            (round(RunOutcome::Invalid, Some("b")), 10, 1),
            (round(RunOutcome::Unknown, None), 10, 0),
            (Record { never_started: true, ..round(RunOutcome::Crash, None) }, 10, 0),
            (round(RunOutcome::Crash, None), 10, 1),
        ] {
            let kept: Vec<Kept> = (0..50).map(|_| retention.add(&row)).collect();
            assert_eq!(kept.iter().filter(|it| it.files).count(), files, "{row:?}");
            assert_eq!(kept.iter().filter(|it| it.is_repeated).count(), plans, "{row:?}");
        }
    }
}
