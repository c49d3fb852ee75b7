//! What the tries of a nightly run's self-test mean for its other rows.

use crate::ledger::{Record, Role, RunOutcome};

pub fn is_try(row: &Record) -> bool {
    row.step.role == Role::SelfTest
}

/// Returns the try that counts.
pub fn last(rows: &[Record]) -> Option<&Record> {
    rows.iter().rfind(|row| is_try(row))
}

/// Returns true if the tester showed tonight that it catches defects.
pub fn trusted(rows: &[Record]) -> bool {
    last(rows).is_some_and(|row| row.outcome == RunOutcome::Valid)
}

/// Returns true for a try that a later one has made up for.
pub fn was_retried(row: &Record, rows: &[Record]) -> bool {
    is_try(row) && row.outcome != RunOutcome::Valid && trusted(rows)
}

/// Returns the sentence about a tester that is not trusted; `None` if it is trusted.
pub fn distrust(rows: &[Record]) -> Option<&'static str> {
    match last(rows) {
        _ if trusted(rows) => None,
        Some(_) => Some("the self-test did not pass, so no run is reported as valid"),
        None => Some("the self-test did not finish, so no run is reported as valid"),
    }
}

/// Returns a row with its outcome lowered from valid to unknown if the tester is not trusted.
pub fn believed(mut row: Record, is_trusted: bool) -> Record {
    if !is_trusted && !is_try(&row) && row.outcome == RunOutcome::Valid {
        row.outcome = RunOutcome::Unknown;
        row.reasons.push(
            "no violation was found, but the self-test did not pass, so the result cannot be trusted".into(),
        );
    }
    row
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ledger::StepReason, nightly::records::summary};

    #[test]
    fn without_trust_nothing_is_valid_and_nothing_else_changes() {
        let row = |kind, outcome| summary::tests::row("a", kind, outcome, Some(0));
        for kind in [StepReason::Matrix, StepReason::EarlierFailure] {
            let doubted = believed(row(kind, RunOutcome::Valid), false);
            assert_eq!(doubted.outcome, RunOutcome::Unknown);
            assert!(doubted.reason().contains("self-test"), "{}", doubted.reason());
            assert_eq!(believed(row(kind, RunOutcome::Valid), true).outcome, RunOutcome::Valid);
            assert_eq!(
                believed(row(kind, RunOutcome::Invalid), false).outcome,
                RunOutcome::Invalid
            );
        }
        let passed = believed(row(StepReason::SelfTest, RunOutcome::Valid), false);
        assert_eq!(passed.outcome, RunOutcome::Valid);
    }
}
