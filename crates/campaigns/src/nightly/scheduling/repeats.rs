//! Notices that rounds only repeat bugs which tonight has shown already. Their time then goes to
//! triage, and the later rounds leave out those bugs' triggers, so that they can show others. Pure.

use crate::{
    agenda::Test,
    ledger::{Record, RunOutcome},
    nightly::records::{bugs::Bug, results::Results},
    triggers,
};

/// So many rounds in a row must have shown nothing else.
const ROUNDS_MIN: usize = 2;

/// Returns the first rounds in a row that only repeated earlier failures, or none.
fn repeating_rounds(rows: &[Record]) -> Vec<&Record> {
    let mut streak = Vec::new();
    for (place, row) in rows.iter().enumerate().filter(|(_, row)| row.step.is_round()) {
        let earlier = || rows[..place].iter().flat_map(|row| &row.findings);
        let mut bugs = row.findings.iter().filter(|bug| !bug.known);
        if row.outcome == RunOutcome::Invalid
            && bugs.all(|bug| earlier().any(|other| other.is_like(bug)))
        {
            streak.push(row);
        } else if row.outcome != RunOutcome::Unknown {
            streak.clear();
        }
        if streak.len() == ROUNDS_MIN {
            return streak;
        }
    }
    Vec::new()
}

/// Returns true once rounds have only repeated earlier failures.
pub fn have_begun(rows: &[Record]) -> bool {
    !repeating_rounds(rows).is_empty()
}

/// Takes the triggers of repeated bugs out of a round. Returns a sentence for each.
pub fn avoid(test: &mut Test, results: &Results) -> Vec<String> {
    let rows = &results.journal.rows;
    if !test.step.is_round() || !have_begun(rows) {
        return Vec::new();
    }
    let is_repeated = |bug: &&Bug| {
        let rounds = rows.iter().filter(|row| row.step.is_round());
        let own = rounds.filter(|row| row.findings.iter().any(|found| bug.goes_by(found)));
        bug.is_open() && own.count() >= ROUNDS_MIN
    };
    let mut sentences = Vec::new();
    for bug in results.store.bugs.0.values().filter(is_repeated) {
        if let Some(trigger) = bug.diagnosis(&[]).trigger
            && let Some(plan) = triggers::without(&test.cell.plan, trigger)
        {
            test.cell.plan = plan;
            let title = &bug.shown.found.title;
            sentences.push(format!(
                "rounds kept showing {title}, so the later ones had no faults that cause {trigger}"
            ));
        }
    }
    sentences
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Role, Step},
        nightly::records::bugs::tests::failed,
    };

    fn repeat(shown: &[&str]) -> bool {
        let round = |identity: &&str| {
            let row = Record { step: Step::from(Role::Round { number: 1 }), ..failed(identity) };
            match *identity {
                "valid" => Record { outcome: RunOutcome::Valid, findings: Vec::new(), ..row },
                _ => row,
            }
        };
        have_begun(&shown.iter().map(round).collect::<Vec<_>>())
    }

    #[test]
    fn two_rounds_in_a_row_must_have_shown_only_earlier_bugs() {
        assert!(repeat(&["a", "a", "a"]) && repeat(&["a", "b", "a", "b", "valid"]));
        assert!(!repeat(&["a", "a"]) && !repeat(&["a", "a", "b"]) && !repeat(&["valid"; 3]));
        assert!(!repeat(&["a", "a", "valid", "a"]));
    }
}
