//! The goals of a nightly run as a whole, and the rows that have tested each.
//!
//! A shard answers only for its declared fixes, and leaves the other goals to the merge.

use crate::{
    fuzz::{Fix, UPGRADE},
    ledger::{
        Gap, Ledger, Objection, Record, Role, RunOutcome, Skip, Skipped, Step, StepReason, Tally,
        request_name,
    },
    nightly::{
        records::{header::NightHeader, trust},
        settings::{
            NightSettings,
            flag_text::{flag_names, label},
            swept,
        },
    },
};
use findings::{Requested, Status, Topic};
use std::collections::BTreeSet;

/// Returns the ledger of a nightly run's steps, and the goals that its runs must test.
pub fn ledger(
    header: &NightHeader,
    all: &[Record],
    skipped: &[Skipped],
) -> (Ledger, BTreeSet<String>) {
    let rows = all.iter().filter(|it| it.kind.is_run());
    let mut named = fixes(&header.fixed, &header.settings);
    let mut required = BTreeSet::new();
    if header.shard.is_whole() && rows.clone().any(|it| it.kind == StepReason::Matrix) {
        named.extend(values(&header.settings));
        named.extend(upgrades(&header.settings));
        // What left a cell unknown needs another cell. Probes choose their own goals.
        let unknown = rows.clone().filter(|it| it.outcome == RunOutcome::Unknown);
        required.extend(unknown.flat_map(|row| of_cell(row, |_| true)));
    }
    required.extend(named.iter().map(|it| it.name.clone()));
    let record = |row: &Record| {
        let named = named.iter().filter(|it| it.is_tested_by(row)).map(|it| it.name.clone());
        let tested = named.chain(of_cell(row, |it| it.result != Status::NotTested)).collect();
        let gap = row.gap.filter(|_| row.is_tolerated()).unwrap_or(Gap::Unexplained);
        Record { tested, gap: (!row.outcome.is_verdict()).then_some(gap), ..row.clone() }
    };
    let missing = all.iter().filter(|it| it.step.role == Role::Missing).map(Record::reason);
    let missing = missing.chain(trust::last(all).and(trust::distrust(all)));
    let others = missing
        .map(|why| Record::missing(String::new(), StepReason::NotTested, why.into()))
        .chain(skipped.iter().cloned().map(Record::from));
    (rows.map(record).chain(others).collect(), required)
}

/// Returns a row for each reason why the nightly run has tested too little.
pub fn untested_rows<'a>(
    tally: &'a Tally,
    skipped: &[Skipped],
) -> impl Iterator<Item = Record> + 'a {
    // These have their own rows, which also explain a lack of verdicts.
    let has_row =
        |it: &Objection| matches!(it, Objection::MayHideFailure { .. } | Objection::Missing(_));
    let is_explained = tally.objections.iter().any(has_row);
    let lacked_time = skipped.iter().any(|it| it.reason == Skip::NoTime);
    let advice = if lacked_time { ": use a longer --time-limit" } else { "" };
    tally.objections.iter().filter_map(move |objection| {
        let (label, reason) = match objection {
            Objection::NotTested(goal) => (goal.clone(), objection.to_string()),
            Objection::MixedBuilds(_) => ("builds".into(), objection.to_string()),
            Objection::Undecided(it) => {
                let advice = if it.all == 0 && !is_explained { advice } else { "" };
                (format!("the {} on {}", it.part.name(), it.target), format!("{it}{advice}"))
            }
            Objection::MayHideFailure { .. } | Objection::Missing(_) => return None,
            Objection::TooFewVerdicts { .. } if is_explained => return None,
            Objection::TooFewVerdicts { all: 0, .. } if lacked_time => {
                ("too few verdicts".into(), format!("no new plan fitted in the time limit{advice}"))
            }
            Objection::TooFewVerdicts { .. } => ("too few verdicts".into(), objection.to_string()),
        };
        Some(Record::missing(label, StepReason::NotTested, reason))
    })
}

/// Something that the user named.
pub struct Named {
    pub name: String,
    tested_by: TestedBy,
}

/// The runs that test something.
enum TestedBy {
    Step(Step),
    /// Any new test on the target of this name.
    Target(String),
    /// Any run that has upgraded the target of this name.
    Upgrade(String),
    /// Any cell with this short name on this axis.
    Value {
        axis: usize,
        name: String,
    },
}

impl Named {
    pub fn is_tested_by(&self, row: &Record) -> bool {
        let is_meant = match (&self.tested_by, &row.step.role) {
            (TestedBy::Step(step), _) => row.step == *step,
            (TestedBy::Target(name), _) => row.step.is_new_test() && row.step.target == *name,
            (TestedBy::Upgrade(name), _) => {
                let upgraded =
                    |it: &Requested| it.name == UPGRADE && it.result != Status::NotTested;
                row.step.target == *name && row.requests.iter().any(upgraded)
            }
            (TestedBy::Value { axis, name }, Role::Cell { values }) => {
                values.get(*axis) == Some(name)
            }
            (TestedBy::Value { .. }, _) => false,
        };
        is_meant && !row.is_tolerated()
    }
}

fn fixes(fixed: &[String], settings: &NightSettings) -> Vec<Named> {
    let (targets, mut all) = (swept::fix_targets(settings), Vec::new());
    for bug in fixed {
        for &number in &targets {
            let on = if targets.len() > 1 {
                format!(" on {:?}", settings.targets[number])
            } else {
                String::new()
            };
            let step = Step::new(Role::Fix { bug: bug.clone() }, &settings.target_name(number));
            all.push(Named { name: Fix::name(bug) + &on, tested_by: TestedBy::Step(step) });
        }
    }
    all
}

fn upgrades(settings: &NightSettings) -> Vec<Named> {
    let mut all = Vec::new();
    for (number, text) in settings.targets.iter().enumerate() {
        if flag_names(text).iter().any(|flag| flag == "--upgrade-to") {
            let target = settings.target_name(number);
            let name = format!("--upgrade-to on {target}");
            all.push(Named { name, tested_by: TestedBy::Upgrade(target) });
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
            let tested_by = match settings.sweep {
                Some(true) if flag == "target" => TestedBy::Target(settings.target_name(number)),
                Some(true) => continue,
                _ => TestedBy::Value { axis, name: label(&[(flag, value)]) },
            };
            all.push(Named { name: format!("the {flag} {value:?}"), tested_by });
        }
    }
    all
}

/// Returns some of a cell's own goals, each for its target and client.
fn of_cell(row: &Record, is_meant: fn(&&Requested) -> bool) -> impl Iterator<Item = String> {
    let values: &[String] = if let Role::Cell { values } = &row.step.role { values } else { &[] };
    let [target, client] = [2, 4].map(|axis| values.get(axis).map_or("", String::as_str));
    let all = row.requests.iter().filter(|it| !values.is_empty() && it.topic != Topic::Bound);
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
        nightly::records::summary::tests::{row, summary_of},
    };

    fn cell(label: &str, gap: Option<Gap>) -> Record {
        let outcome = gap.map_or(RunOutcome::Valid, |_| RunOutcome::Unknown);
        Record { gap, ..row(label, StepReason::Matrix, outcome, None) }
    }

    fn exit_code(settings: &str, fixed: &[&str], rows: &[&Record]) -> u8 {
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
            Record { requests, ..cell(label, gap) }
        };
        let short = with("w.a.t.p.own", Some(Gap::TooShort), Status::NotTested);
        for (other, code) in [("w.b.t.p.own", 0), ("w.a.t.p.direct", 2)] {
            assert_eq!(exit_code("", &[], &[&short, &with(other, None, Status::Passed)]), code);
        }
    }

    #[test]
    fn the_program_of_an_upgrade_must_have_run() {
        let settings = "sweep = true\ntargets = ['binaries --upgrade-to new']";
        let valid = cell("p.binaries", None);
        assert_eq!(exit_code(settings, &[], &[&valid]), 2);
        for (result, code) in [(Status::Passed, 0), (Status::NotTested, 2)] {
            let requests = vec![Requested::new(Topic::Fault, UPGRADE, result, "")];
            assert_eq!(exit_code(settings, &[], &[&Record { requests, ..valid.clone() }]), code);
        }
    }

    #[test]
    fn a_declared_fix_needs_a_verdict_of_its_own_plan() {
        let (settings, valid) = ("sweep = true\ntargets = ['binaries']", cell("p.binaries", None));
        assert_eq!(exit_code(settings, &["x"], &[&valid]), 2);
        for (gap, code) in [(None, 0), (Some(Gap::TooShort), 2)] {
            let step = Step::new(Role::Fix { bug: "x".into() }, "binaries");
            let own = Record { kind: StepReason::DeclaredFix, step, ..cell("fixed.x", gap) };
            assert_eq!(exit_code(settings, &["x"], &[&own, &valid]), code);
        }
    }

    #[test]
    fn a_rejected_plan_is_an_error_only_if_its_fix_was_declared() {
        let step = Step::new(Role::Fix { bug: "x".into() }, "binaries");
        let rejected = Record {
            kind: StepReason::DeclaredFix,
            step,
            outcome: RunOutcome::Crash,
            exit_code: Some(64),
            ..cell("fixed.x", None)
        };
        let settings = "sweep = true\ntargets = ['binaries']";
        let rows = [&rejected, &cell("p.binaries", None)];
        assert_eq!(exit_code(settings, &[], &rows), 0);
        assert_eq!(exit_code(settings, &["x"], &rows), 64);
    }
}
