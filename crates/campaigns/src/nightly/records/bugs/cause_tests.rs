//! Which failures share a record, given their causes.

use super::{
    tests::{Folder, failed, with_plan},
    *,
};
use crate::{
    ledger::{Record, Role, Step},
    nightly::{
        records::{results::Results, summarize, summary::tests::results_of},
        steps::recorder,
        views::card::Card,
    },
    statistics::{Comparison, Runs},
};
use explain::{
    Cause,
    Mechanism::{self, AfterMerge, AfterSnapshot, WriteDuringSplit},
    bug::{Lead, Shrunk},
};
use std::{fs, path::Path};

const SPLIT: Cause = Cause::Decided(WriteDuringSplit);
const SNAPSHOT: Cause = Cause::Decided(AfterSnapshot);

fn either(suspects: [Mechanism; 2]) -> Cause {
    Cause::Undecided(suspects.into())
}

/// A run whose label is also the title of its failure.
fn caused(label: &str, identity: &str, cause: Cause) -> Record {
    let mut row = Record { label: label.into(), ..failed(identity) };
    row.archive = Some(format!("failing/{label}.zip"));
    row.findings[0].title = label.into();
    row.findings[0].lead = Some(Lead { cause: Some(cause), ..Lead::default() });
    row
}

/// Each bug's title, its state and its runs in its last night.
fn listed(results: &Results) -> Vec<String> {
    let line = |bug: &BugView| {
        format!("{} {}: {}", bug.found.title, bug.state.word(), bug.last_labels.join(" "))
    };
    let mut lines: Vec<String> = summarize::summary(results).bugs.iter().map(line).collect();
    lines.sort();
    lines
}

fn key_of(results: &Results, title: &str) -> String {
    let mut bugs = results.store.bugs.0.values();
    bugs.find(|bug| bug.shown.found.title == title).expect("a record").key.clone()
}

/// Gives a bug a reproducer with so many faults, which fails like a run.
fn reproduce(results: &mut Results, title: &str, faults: usize, run: &Record) {
    let first = Triaged {
        key: key_of(results, title),
        target: "embedded-1".into(),
        symptoms: run.findings.iter().map(|found| found.identity.clone()).collect(),
        ..Triaged::default()
    };
    let mut result = with_plan(first, title, Runs { valid: 0, failed: 3, unknown: 0 });
    let report = result.reproducer.as_mut().expect("a reproducer");
    report.faults = faults;
    report.archive = format!("failing/reproducer.{title}.zip");
    report.found = run.findings.first().cloned();
    report.shrunk = (faults == 0).then(Shrunk::default);
    recorder::triaged(results, result).expect("noted");
}

#[test]
fn one_cause_is_one_bug_whatever_its_symptoms_and_another_cause_is_another() {
    let mut folder = Folder::new();
    let monday = folder.night(vec![
        caused("a", "episode/old value", SPLIT),
        caused("b", "old-value", SPLIT),
        caused("c", "isolation/missed-commit", SPLIT),
    ]);
    assert_eq!(listed(&monday), ["a new: a b c"]);
    let tuesday = folder.night(vec![caused("d", "isolation/missed-commit", SNAPSHOT)]);
    assert_eq!(listed(&tuesday), ["a not seen: a b c", "d new: d"]);
    assert!(summarize::summary(&tuesday).bugs.iter().all(|bug| bug.see_also.is_empty()));
}

#[test]
fn an_undecided_failure_stays_apart_and_is_linked() {
    let results = Folder::new().night(vec![
        caused("a", "old-value", SPLIT),
        caused("b", "old-value", either([WriteDuringSplit, AfterMerge])),
        caused("c", "old-value", either([WriteDuringSplit, AfterSnapshot])),
    ]);
    assert_eq!(listed(&results), ["a new: a", "b new: b c"]);
    let summary = summarize::summary(&results);
    let card = Card::of(&summary.bugs[0], &summary, Path::new(""));
    let row = |label| &card.lines.iter().find(|line| line.label == label).expect("a row").text;
    assert_eq!(row("cause"), "the write was in flight during a split of its region");
    assert_eq!(*row("see also"), format!("{}, which may be the same bug", key_of(&results, "b")));
}

#[test]
fn a_reproducer_that_decides_the_cause_merges_two_records_and_loses_nothing() {
    let mut folder = Folder::new();
    let mut monday = folder.night(vec![caused("a", "old-value", SPLIT)]);
    reproduce(&mut monday, "a", 1, &caused("", "old-value", SPLIT));
    let keeper = key_of(&monday, "a");
    drop(monday);
    let undecided = |label| caused(label, "isolation/x", either([WriteDuringSplit, AfterMerge]));
    let mut tuesday = folder.night(vec![undecided("b")]);
    let duplicate = key_of(&tuesday, "b");
    reproduce(&mut tuesday, "b", 1, &caused("", "isolation/x", SPLIT));
    assert_eq!(listed(&tuesday), ["a ongoing: b"]);
    drop(tuesday);

    let bugs = folder.bugs();
    let bug = bugs.with_key(&duplicate).expect("the key stays");
    assert_eq!((bugs.0.len(), &bug.key, bug.shown.runs, bug.shown.nights), (1, &keeper, 2, 2));
    let merged = &bug.duplicates[&duplicate];
    let plans = [bug.plan(), merged.plan.as_ref()].map(|plan| &*plan.expect("a plan").id);
    assert_eq!(plans, ["a", "b"]);
    assert_eq!(bug.archives().len() + merged.archives.len(), 4);

    assert_eq!(listed(&folder.night(vec![undecided("c")])), ["a ongoing: c"], "it is settled");
    fs::remove_dir_all(folder.path().join("failing-plans/bugs")).expect("removed");
    let restored = folder.bugs();
    assert!(restored.0.len() == 1 && restored.with_key(&duplicate).is_some(), "{restored:?}");
}

#[test]
fn a_merged_record_keeps_the_reproducer_that_the_baseline_has_answered() {
    let undecided = caused("b", "isolation/x", either([WriteDuringSplit, AfterMerge]));
    let mut folder = Folder::new();
    let mut night = folder.night(vec![caused("a", "old-value", SPLIT), undecided.clone()]);
    reproduce(&mut night, "a", 9, &caused("", "old-value", SPLIT));
    let baseline = OnBaseline { answer: Comparison::Regression, ..OnBaseline::default() };
    let compared = Triaged {
        label: "triage.a".into(),
        key: key_of(&night, "a"),
        target: "embedded-1".into(),
        rechecked_plan: Some("a".into()),
        baseline: Some(baseline),
        ..Triaged::default()
    };
    recorder::triaged(&mut night, compared).expect("noted");
    reproduce(&mut night, "b", 9, &caused("", "isolation/x", SPLIT));

    let summary = summarize::summary(&night);
    let [bug] = &summary.bugs[..] else { panic!("not merged: {:?}", listed(&night)) };
    assert_eq!(bug.key, key_of(&night, "b"));
    let lines = Card::of(bug, &summary, Path::new("")).lines;
    let line = lines.iter().find(|line| line.label == "baseline").expect("an answer");
    assert!(line.text.starts_with("regression"), "{}", line.text);
}

#[test]
fn only_a_small_reproducer_settles_a_symptom_and_only_one_that_its_cause_can_explain() {
    for (faults, cause, records) in [
        (1, either([AfterSnapshot, AfterMerge]), 1),
        (40, either([AfterSnapshot, AfterMerge]), 2),
        (1, either([WriteDuringSplit, AfterMerge]), 2),
        (1, Cause::UNKNOWN, 2),
    ] {
        let diverged = caused("a", "replica-divergence", SNAPSHOT);
        let skew = caused("b", "isolation/x", cause.clone());
        let findings = [diverged.findings.clone(), skew.findings.clone()].concat();
        let mut folder = Folder::new();
        let mut results = folder.night(vec![diverged, skew]);
        reproduce(&mut results, "a", faults, &Record { findings, ..failed("both") });
        assert_eq!(results.store.bugs.0.len(), records, "{faults} faults, {cause}");
    }
}

#[test]
fn a_reproducer_without_the_event_refutes_a_cause() {
    let mut folder = Folder::new();
    let mut results = folder
        .night(vec![caused("a", "old-value", SNAPSHOT), caused("b", "old-value", Cause::UNKNOWN)]);
    reproduce(&mut results, "a", 0, &caused("", "old-value", Cause::UNKNOWN));
    assert_eq!(listed(&results), ["a new: a b"]);
    assert!(results.store.bugs.0.values().all(|bug| bug.cause == Some(Cause::UNKNOWN)));
}

#[test]
fn a_failure_without_suspects_joins_no_cause_by_the_chance_of_one_run() {
    let mut folder = Folder::new();
    let mut results = folder
        .night(vec![caused("a", "old-value", SNAPSHOT), caused("b", "old-value", Cause::UNKNOWN)]);
    reproduce(&mut results, "b", 1, &caused("", "old-value", SNAPSHOT));
    reproduce(&mut results, "a", 1, &caused("", "old-value", Cause::UNKNOWN));
    assert_eq!(listed(&results), ["a new: a", "b new: b"]);
}

#[test]
fn a_saved_plan_shows_its_own_bug_unless_the_cause_is_another() {
    let of_plan = |row| Record { saved: Some("plan".into()), ..row };
    for (cause, records) in [(Cause::UNKNOWN, 1), (SNAPSHOT, 2)] {
        let mut folder = Folder::new();
        fs::create_dir(folder.path().join("failing-plans")).expect("created");
        fs::write(folder.path().join("failing-plans/plan.plan.json"), "").expect("written");
        folder.night(vec![of_plan(caused("a", "old-value", SPLIT))]);
        let step = Step::from(Role::EarlierFailure { issue: None });
        folder.night(vec![Record { step, ..of_plan(caused("b", "old-value", cause)) }]);
        assert_eq!(folder.bugs().0.len(), records);
    }
}

#[test]
fn a_record_without_a_cause_keeps_its_key_and_takes_the_cause_of_its_next_failure() {
    let mut folder = Folder::new();
    folder.night(vec![failed("old-value")]);
    folder.night(vec![caused("a", "old-value", SPLIT), caused("b", "old-value", SNAPSHOT)]);
    let bugs = folder.bugs().0;
    let old = &bugs[&stem(&"old-value".into())];
    assert_eq!((bugs.len(), &old.cause, old.shown.runs), (2, &Some(SPLIT), 2));
}

/// Failed runs on TiKV 8.5.7 with three planted bugs. `tests/README.md` says where they are.
mod external_suites {
    use super::*;
    use crate::{attempts::Attempt, ledger::Policy};
    use run_directory::RunDirectory;
    use std::process::Command;

    fn checked(name: &str, scratch: &Path) -> Record {
        let suites = std::env::var_os("JEPSEN_TIKV_HISTORY_SUITES").expect("it is set");
        let archive = Path::new(&suites).join(format!("../causes-2/{name}.tar.xz"));
        let unpacked = Command::new("tar").arg("-xf").arg(archive).arg("-C").arg(scratch).status();
        assert!(unpacked.expect("tar runs").success(), "{name}");
        let run = RunDirectory::at(scratch.join(name));
        let verdict =
            judge::check_history(&run.history(), &judge::Judging::default()).expect("well formed");
        let findings = verdict.findings.clone();
        let attempt = Attempt { run, judged: Ok(verdict), troubles: Vec::new() };
        let mut findings = Record::of(&attempt, None, findings, &Policy::default()).findings;
        findings.retain(|found| !found.known);
        for found in &findings {
            println!("{name}: {} {:?}: {:?}", found.title, found.cause(), found.why);
        }
        Record { label: name.into(), findings, ..failed(name) }
    }

    #[test]
    #[ignore = "needs JEPSEN_TIKV_HISTORY_SUITES"]
    fn seven_recorded_runs_show_three_bugs() {
        let scratch = tempfile::tempdir().expect("a directory");
        let runs =
            |names: &[&str]| names.iter().map(|name| checked(name, scratch.path())).collect();
        let monday: Vec<Record> =
            runs(&["raw-sequences", "round-1", "round-2", "round-3", "round-4"]);
        let tuesday: Vec<Record> = runs(&["round-25", "round-26"]);
        let mut folder = Folder::new();
        folder.night(monday);
        let results = folder.night(tuesday);
        let bugs = summarize::summary(&results).bugs;
        let line = |bug: &BugView| {
            let mut labels = bug.last_labels.clone();
            labels.sort();
            let component = bug.diagnosis.component.map_or("unknown".into(), |own| own.to_string());
            let links = bug.see_also.len();
            let state = bug.state.word();
            format!("{state}, {component}, {} runs, {links} links: {}", bug.runs, labels.join(" "))
        };
        assert_eq!(
            bugs.iter().map(line).collect::<Vec<_>>(),
            [
                "new, recovery, 2 runs, 1 links: round-25 round-26",
                "ongoing, snapshots, 3 runs, 2 links: round-25",
                "not seen, splits and merges, 5 runs, 1 links: \
                 raw-sequences round-1 round-2 round-3 round-4",
            ]
        );
        let crash = &bugs[0].found;
        assert!(crash.title.contains("to_commit N is out of range [last_index N]"), "{crash:?}");
        let of_round_25 = results.journal.rows.iter().find(|row| row.label == "round-25");
        let crash = &of_round_25.expect("a row").findings[1];
        assert!(crash.why.as_ref().is_some_and(|why| why.contains("after it was restarted")));
        assert!(crash.example.iter().any(|line| line.contains("store-1 was killed")), "{crash:?}");
    }
}

#[test]
fn a_bug_links_only_a_few_of_many_with_a_common_suspect_but_those_of_its_runs() {
    let run = |number: u32| {
        let name = format!("symptom-{number}");
        caused(&name, &name, either([AfterMerge, AfterSnapshot]))
    };
    let mut rows: Vec<Record> = (10..24).map(run).collect();
    rows[0].findings.extend(failed("z").findings);
    let (_folder, results) = results_of(rows);
    let bugs = summarize::summary(&results).bugs;
    let links = |title| &bugs.iter().find(|bug| bug.found.title == title).expect(title).see_also;
    assert_eq!(bugs.len(), 15);
    assert_eq!([links("symptom-10").len(), links("symptom-23").len()], [causes::LINKS_MAX; 2]);
    assert!(links("symptom-10").iter().any(|link| link.title == "z" && link.shares_run));
}
