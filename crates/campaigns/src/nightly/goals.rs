//! The goals of a nightly run as a whole, and the rows that have tested each.
//!
//! A shard answers only for its declared fixes, and leaves the other goals to the merge.

use super::{
    journal::NightJournal,
    matrix::{Cell, Matrix, label},
    outcome::{NightRow, RunOutcome, StepReason},
    settings::NightSettings,
    swept,
};
use crate::{
    ExitCodes,
    fuzz::Fix,
    ledger::{Ledger, Objection, Record, Tally, request_name},
};
use findings::{Requested, Status, Topic};
use std::collections::BTreeSet;

/// Returns the ledger that a journal stores, and the goals that its runs must test.
pub fn ledger(
    journal: &NightJournal,
    matrix: &Matrix,
    codes: ExitCodes,
) -> (Ledger, BTreeSet<String>) {
    let (header, rows) = (&journal.header, journal.rows.iter().filter(|it| it.kind.is_run()));
    let mut named = fixes(&header.fixed, &header.settings);
    let mut required = BTreeSet::new();
    if header.shard.is_whole() && rows.clone().any(|it| it.kind == StepReason::Matrix) {
        named.extend(values(&header.settings));
        // What left a cell unknown needs another cell. Probes choose their own goals.
        if !matrix.cells.iter().any(Cell::is_probe) {
            let unknown = rows.clone().filter(|it| it.outcome == RunOutcome::Unknown);
            required.extend(unknown.flat_map(|row| of_cell(row, |_| true)));
        }
    }
    required.extend(named.iter().map(|it| it.name.clone()));
    let record = |row: &NightRow| {
        let named = named.iter().filter(|it| it.is_tested_by(row)).map(|it| it.name.clone());
        let tested = named.chain(of_cell(row, |it| it.result != Status::NotTested)).collect();
        Record { tested, ..row.record(codes) }
    };
    (rows.map(record).collect(), required)
}

/// Returns a row for each reason why the nightly run has tested too little.
pub fn untested_rows(tally: &Tally, seed: u64) -> impl Iterator<Item = NightRow> {
    // Such runs have their own rows.
    let has_reason = matches!(tally.objections.first(), Some(Objection::MayHideFailure { .. }));
    tally.objections.iter().filter_map(move |it| {
        let (label, reason) = match it {
            Objection::NotTested(goal) => (goal.as_str(), it.to_string()),
            Objection::TooFewVerdicts { all: 0, .. } => {
                let reason = "no new plan fitted in the time limit: use a longer --time-limit";
                ("too few verdicts", reason.into())
            }
            Objection::TooFewVerdicts { .. } if !has_reason => ("too few verdicts", it.to_string()),
            _ => return None,
        };
        let command = format!("jepsen-tikv nightly --seed {seed} …");
        Some(NightRow::new(label.into(), StepReason::NotTested, command, vec![reason]))
    })
}

/// Something that the user named, and the labels of the runs that test it.
pub struct Named {
    pub name: String,
    /// The place of `label` in the label of a cell; `None` if it is a whole label.
    place: Option<usize>,
    label: String,
}

impl Named {
    pub fn is_tested_by(&self, row: &NightRow) -> bool {
        let own = match self.place {
            Some(at) => row.label.split('.').nth(at).filter(|_| row.kind == StepReason::Matrix),
            None => Some(&*row.label),
        };
        own == Some(&self.label) && !row.is_tolerated()
    }
}

fn fixes(fixed: &[String], settings: &NightSettings) -> Vec<Named> {
    let mut all = Vec::new();
    for bug in fixed {
        let targets: Vec<_> = swept::fix_labels(settings, bug).collect();
        for (label, target) in &targets {
            let on = if targets.len() > 1 { format!(" on {target:?}") } else { String::new() };
            all.push(Named { name: Fix::name(bug) + &on, place: None, label: label.clone() });
        }
    }
    all
}

/// Returns the values that the user listed.
pub fn values(settings: &NightSettings) -> Vec<Named> {
    let (defaults, mut all) = (NightSettings::default(), Vec::new());
    let axes = settings.axes().into_iter().zip(defaults.axes()).enumerate();
    for (axis, ((flag, values), _)) in axes.filter(|(_, (own, default))| own != default) {
        for (number, value) in values.iter().enumerate() {
            let (place, label) = match settings.sweep {
                Some(true) if flag == "target" => (1, swept::target_name(settings, number)),
                Some(true) => continue,
                _ => (axis, label(&[(flag, value)])),
            };
            all.push(Named { name: format!("the {flag} {value:?}"), place: Some(place), label });
        }
    }
    all
}

/// Returns some of a cell's own goals, each for its target and client.
fn of_cell(row: &NightRow, is_meant: fn(&&Requested) -> bool) -> impl Iterator<Item = String> {
    let [target, client] = [2, 4].map(|axis| row.label.split('.').nth(axis).unwrap_or_default());
    let all =
        row.requests.iter().filter(|it| row.kind == StepReason::Matrix && it.topic != Topic::Bound);
    // No other cell could test what the build lacks.
    all.filter(is_meant)
        .filter(|it| row.lacks.iter().all(|lack| lack.name != it.name))
        .map(move |it| format!("{} on {target} with {client}", request_name(it.topic, &it.name)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::Gap,
        nightly::{
            journal::NightHeader,
            summary::tests::{row, summary_of},
        },
    };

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
