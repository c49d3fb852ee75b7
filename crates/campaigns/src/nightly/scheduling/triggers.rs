//! Leaves the triggers of a bug that rounds keep showing out of the later rounds, so that those can
//! show other bugs. A *trigger* is the event that a bug's failures share, such as a split. Pure.

use crate::{
    agenda::Test,
    ledger::Record,
    nightly::records::{bugs::Bug, results::Results},
    triggers,
};

/// So many of tonight's rounds must have shown the bug.
const ROUNDS_MIN: usize = 3;

/// Takes the triggers of repeated bugs out of a round. Returns a sentence for each.
pub fn avoid(test: &mut Test, results: &Results) -> Vec<String> {
    if !test.step.is_round() {
        return Vec::new();
    }
    let bugs = results.store.bugs.0.values();
    let mut sentences = Vec::new();
    for bug in bugs.filter(|bug| is_repeated(bug, &results.journal.rows)) {
        if let Some(trigger) = bug.trigger()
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

fn is_repeated(bug: &Bug, rows: &[Record]) -> bool {
    let rounds = rows.iter().filter(|row| row.step.is_round());
    let own = rounds.filter(|row| row.findings.iter().any(|found| bug.goes_by(found)));
    bug.is_open() && own.count() >= ROUNDS_MIN
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Role, Step},
        nightly::records::{bugs::tests::failed, summary::tests::results_of},
    };

    #[test]
    fn three_rounds_must_have_shown_a_bug() {
        let round = Record { step: Step::from(Role::Round { number: 1 }), ..failed("a") };
        for (rounds, expected) in [(0, false), (2, false), (3, true)] {
            let (_folder, results) = results_of(vec![failed("a")]);
            let bug = results.store.bugs.0.values().next().expect("a bug");
            let rows = [vec![failed("a")], vec![round.clone(); rounds]].concat();
            assert_eq!(is_repeated(bug, &rows), expected, "{rounds}");
        }
    }
}
