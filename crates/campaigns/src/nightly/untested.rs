//! What a nightly run was asked to test and did not, by the rule of [`crate::gaps`].
//!
//! In: the journal and the matrix of a finished nightly run. Out: an unknown row for each such
//! thing. A shard answers only for its own runs, and leaves the settings' values to the merge.

use super::{
    journal::NightJournal,
    matrix::{Matrix, label},
    outcome::{NightRow, RunOutcome, StepReason},
    settings::NightSettings,
    swept,
};
use crate::{fuzz::Fix, gaps};
use findings::{Status, Topic};
use std::collections::BTreeSet;

/// Returns a row for each reason why the nightly run has tested too little.
pub fn rows(journal: &NightJournal, matrix: &Matrix) -> Vec<NightRow> {
    let (header, rows) = (&journal.header, &journal.rows);
    if journal.over.is_none() {
        return Vec::new();
    }
    let row = |label: String, reason: String| {
        let command = format!("jepsen-tikv nightly --seed {} …", header.seed);
        NightRow::new(label, StepReason::NotTested, command, vec![reason])
    };
    let cells: Vec<&NightRow> = rows.iter().filter(|it| it.kind == StepReason::Matrix).collect();
    let mut missed = fixes(&header.fixed, &header.settings, rows);
    if header.shard.is_whole() && !cells.is_empty() {
        missed.extend(values(&header.settings, &cells));
        missed.extend(requests(matrix, &cells));
    }
    // Any other row without a verdict has its own reason, and already prevents a pass.
    let unknown = cells.iter().filter(|it| it.is_tolerated()).count() as u64;
    let too_few = match cells.len() as u64 {
        0 => Some("no new test fitted in the time limit: use a longer --time-limit".into()),
        all => gaps::too_few(all - unknown, unknown),
    };
    let missed = missed.into_iter().map(|it| row(it.clone(), format!("no run tested {it}")));
    too_few.map(|reason| row("too few verdicts".into(), reason)).into_iter().chain(missed).collect()
}

fn fixes(fixed: &[String], settings: &NightSettings, rows: &[NightRow]) -> Vec<String> {
    let is_tested = |bug: &str| {
        swept::fix_labels(settings, bug)
            .all(|(label, _)| rows.iter().any(|row| row.label == label && !row.is_tolerated()))
    };
    fixed.iter().filter(|bug| !is_tested(bug)).map(|bug| Fix::name(bug)).collect()
}

/// Returns the values that the user listed, and that no cell has tested.
pub fn values(settings: &NightSettings, cells: &[&NightRow]) -> Vec<String> {
    let (defaults, mut missed) = (NightSettings::default(), Vec::new());
    let axes = settings.axes().into_iter().zip(defaults.axes()).enumerate();
    for (axis, ((flag, values), _)) in axes.filter(|(_, (own, default))| own != default) {
        for (number, value) in values.iter().enumerate() {
            let (place, part) = match settings.sweep {
                Some(true) if flag == "target" => (1, swept::target_name(settings, number)),
                Some(true) => continue,
                _ => (axis, label(&[(flag, value)])),
            };
            let has_it = |row: &NightRow| row.label.split('.').nth(place) == Some(&part);
            if !cells.iter().any(|row| has_it(row) && !row.is_tolerated()) {
                missed.push(format!("the {flag} {value:?}"));
            }
        }
    }
    missed
}

/// Returns the requests that left a cell unknown, unless another cell tested them with the same
/// target and client.
fn requests(matrix: &Matrix, cells: &[&NightRow]) -> BTreeSet<String> {
    let (mut missed, mut tested) = (BTreeSet::new(), BTreeSet::new());
    if matrix.cells.iter().any(super::matrix::Cell::is_probe) {
        return missed;
    }
    for row in cells {
        let part = |axis| row.label.split('.').nth(axis).unwrap_or_default();
        for it in row.requests.iter().filter(|it| it.topic != Topic::Bound) {
            let name = gaps::request_name(it.topic, &it.name);
            let name = format!("{name} on {} with {}", part(2), part(4));
            if it.result != Status::NotTested {
                tested.insert(name);
            } else if row.outcome == RunOutcome::Unknown {
                missed.insert(name);
            }
        }
    }
    &missed - &tested
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        gaps::Gap,
        nightly::{
            journal::NightHeader,
            summary::tests::{row, summary_of},
        },
    };
    use findings::Requested;

    fn cell(label: &str, gap: Option<Gap>) -> NightRow {
        let outcome = gap.map_or(RunOutcome::Valid, |_| RunOutcome::Unknown);
        NightRow { gap, ..row(label, StepReason::Matrix, outcome, None) }
    }

    fn exit_code(settings: &str, fixed: &[&str], rows: &[&NightRow]) -> u8 {
        let mut header = NightHeader::now(1, NightSettings::parse(settings).expect("settings"));
        header.fixed = fixed.iter().map(|it| (*it).to_owned()).collect();
        summary_of(header, rows.iter().copied().cloned().collect()).exit_code
    }

    #[test]
    fn a_few_short_runs_pass_unless_they_leave_a_named_value_untested() {
        let (valid, short) = (cell("w.a.t.p.c", None), cell("w.b.t.p.c", Some(Gap::TooShort)));
        let hung = cell("w.a.t.p.c", Some(Gap::Unexplained));
        assert_eq!(exit_code("nemeses = ['a']", &[], &[&valid, &short]), 0);
        assert_eq!(exit_code("", &[], &[&valid, &short, &short]), 2);
        assert_eq!(exit_code("", &[], &[&valid, &valid, &hung]), 2);
        assert_eq!(exit_code("nemeses = ['a', 'b']", &[], &[&valid, &short]), 2);
        assert_eq!(exit_code("nemeses = ['a', 'b']", &[], &[&valid]), 2);
    }

    #[test]
    fn an_operation_must_work_with_each_client() {
        let with = |label, gap, result| {
            let requests = vec![Requested::new(Topic::Operation, "batch-put", result, "")];
            NightRow { requests, ..cell(label, gap) }
        };
        let short = with("w.a.t.p.own", Some(Gap::TooShort), Status::NotTested);
        for (other, code) in [("w.b.t.p.own", 0), ("w.a.t.p.direct", 2)] {
            assert_eq!(exit_code("", &[], &[&short, &with(other, None, Status::Passed)]), code);
        }
    }

    #[test]
    fn a_declared_fix_needs_a_verdict_of_its_own_plan() {
        let (settings, valid) = ("sweep = true\ntargets = ['binaries']", cell("p.binaries", None));
        assert_eq!(exit_code(settings, &["x"], &[&valid]), 2);
        for (gap, code) in [(None, 0), (Some(Gap::TooShort), 2)] {
            let own = NightRow { kind: StepReason::DeclaredFix, ..cell("fixed.x", gap) };
            assert_eq!(exit_code(settings, &["x"], &[&own, &valid]), code);
        }
    }
}
