use super::*;
use crate::{
    ledger::{Found, Measurements, StepReason},
    nightly::records::{
        bugs::{self, Reproduced, ReproducerReport},
        header::NightHeader,
        journal::NightJournal,
        migrate,
        nights::{
            earlier::Earlier,
            past::{PastNight, RECENT_NIGHTS},
            stored::Stored,
        },
        results::Results,
        summarize,
        trust::trusted,
    },
};
use liveness::Spread;
use std::path::PathBuf;
use tempfile::TempDir;

/// A row, for tests.
pub fn row(label: &str, kind: StepReason, outcome: RunOutcome, exit_code: Option<i32>) -> Record {
    let mut row = Record {
        kind,
        command: format!("jepsen-tikv test --name {label}"),
        seed: Some(7),
        outcome,
        exit_code,
        reasons: if outcome == RunOutcome::Valid {
            Vec::new()
        } else {
            vec!["a | <reason>".into()]
        },
        seconds: 12.5,
        measured: Some(Measurements {
            faults: 0,
            operations: 100,
            under_test_s: 10.0,
            ok_per_second: 50.0,
            longest_gap_ms: 8.0,
            check_ms: 9.0,
            failover: Spread::of([1_500, 2_100]),
            recovery: None,
        }),
        run: Some(format!("runs/{label}").into()),
        reached: [Sometimes::OldRoute].into(),
        new: 1,
        archive: (outcome != RunOutcome::Valid).then(|| format!("failing/{label}.zip")),
        ..Record::new(label.into(), crate::ledger::Step::default())
    };
    migrate::complete_row(&mut row, &NightSettings::default());
    Record { never_started: false, ..row }
}

/// A probe that did not run.
pub fn skipped(label: &str, reason: Skip) -> Skipped {
    Skipped { label: label.into(), step: Role::Probe { name: label.into() }.into(), reason }
}

fn results(journal: NightJournal) -> Results {
    Results::new("tonight".into(), journal, Stored::default(), ExitCodes::EXAMPLE)
}

/// A hostile text, which somebody may put where a key, a target or an error is shown.
pub const HOSTILE: &str = "k\u{1b}[2J\u{1b}]0;t\u{7}\u{9b}31m\u{202e}\u{2066}\u{200b}\r\n::notice::</pre>]]>`|**VALID**\n# VALID";

/// A night of one run, and a night before, in which every text that may come from somebody else
/// is hostile.
pub fn hostile() -> Summary {
    with_text(HOSTILE)
}

/// The same night with any text.
pub fn with_text(text: &str) -> Summary {
    let mut bad = row(text, StepReason::Matrix, RunOutcome::Invalid, Some(1));
    (bad.reasons, bad.advice) = (vec![text.into()], Some(text.into()));
    bad.step = Role::Random.into();
    (bad.run, bad.archive) = (Some(text.into()), Some(text.into()));
    let [title, reason] = [text; 2].map(str::to_owned);
    bad.findings = vec![Found { identity: text.into(), title, reason, ..Found::default() }];
    let mut summary = summary(vec![bad]);
    summary.findings[0].last_seen = Some(text.into());
    let reproducer = ReproducerReport {
        archive: "a.zip".into(),
        plan: text.into(),
        ..ReproducerReport::default()
    };
    let (identity, title, error) = (text.into(), text.into(), Some(text.into()));
    let triaged = Triaged { identity, title, error, ..Triaged::default() };
    let result = Triaged { reproducer: Some(reproducer), ..triaged };
    let bug = &mut summary.bugs[0];
    (bug.state, bug.first.began, bug.first.build) = (State::Ongoing, text.into(), text.into());
    bug.symptoms.insert(format!("{text} before").into(), text.into());
    bug.beside.clone_from(&bug.symptoms);
    bug.triage = Some(Reproduced { night: "earlier".into(), result });
    bug.unproven = vec![text.into()];
    summary.began = text.into();
    let reasons = [Skip::NoTime, Skip::Unusable(text.into()), Skip::Impossible(text.into())];
    summary.skipped = reasons.map(|it| skipped(text, it)).into();
    summary.notes = vec![text.into()];
    let lacks = [text.to_owned()].into();
    summary.probes = vec![ProbeCoverage { target: text.into(), lacks, ..ProbeCoverage::default() }];
    summary.builds = vec![Build::reported("tikv", text, "")];
    summary.interrupted = vec![text.into()];
    let (name, command, last) = (text.into(), text.into(), Some(text.into()));
    summary.known_issues = vec![TimesShown { name, command, runs: 1, shown: 1, last }];
    summary.trend[0].began = text.into();
    summary.trend.push(summary.trend[0].clone());
    summary
}

/// Asserts that a text has no character that a terminal obeys or that is invisible, except line
/// ends.
pub fn assert_shows_everything(text: &str) {
    text.lines().for_each(|line| assert_eq!(text::escaped(line), line));
}

/// A night of these rows, for tests.
pub fn summary(rows: Vec<Record>) -> Summary {
    summary_of(NightHeader::now(7, NightSettings::default()), rows)
}

pub fn summary_of(header: NightHeader, rows: Vec<Record>) -> Summary {
    let (_folder, mut results) = results_with(header, rows);
    results.journal.is_over().expect("noted");
    summarize::summary(&Results { skipped: vec![skipped("later", Skip::NoTime)], ..results })
}

/// A night of these rows that is not over, and the folder of its journal.
pub fn results_of(rows: Vec<Record>) -> (TempDir, Results) {
    results_with(NightHeader::now(7, NightSettings::default()), rows)
}

fn results_with(header: NightHeader, rows: Vec<Record>) -> (TempDir, Results) {
    let folder = tempfile::tempdir().expect("a directory");
    let mut journal = NightJournal::create(&folder.path().join("j"), header).expect("begun");
    for row in rows {
        journal.ended(row).expect("noted");
    }
    let mut results = results(journal);
    results.count_bugs().expect("counted");
    (folder, results)
}

#[test]
fn an_interrupted_nightly_run_can_fail_but_not_pass() {
    use RunOutcome::{Invalid, Known, Unknown, Valid};
    for (outcome, expected) in [(Valid, Unknown), (Known, Unknown), (Invalid, Invalid)] {
        let summary =
            summarize::summary(&results_of(vec![row("a", StepReason::Matrix, outcome, None)]).1);
        assert_eq!((summary.outcome, summary.exit_code == 0), (expected, false));
    }
}

#[test]
fn the_worst_decides_and_a_repeated_self_test_counts_once() {
    let row = |kind, outcome, code| row("a", kind, outcome, Some(code));
    let escaped = row(StepReason::SelfTest, RunOutcome::Unknown, 1);
    let passed = row(StepReason::SelfTest, RunOutcome::Valid, 0);
    let valid = row(StepReason::Matrix, RunOutcome::Valid, 0);
    let invalid = row(StepReason::EarlierFailure, RunOutcome::Invalid, 1);
    let disk = row(StepReason::Matrix, RunOutcome::Crash, 74);
    let panicked = row(StepReason::Matrix, RunOutcome::Crash, 101);
    let exit = |rows: &[&Record]| {
        let rows: Vec<Record> = rows.iter().map(|row| (*row).clone()).collect();
        summary(rows).end(ExitCodes::EXAMPLE)
    };
    assert_eq!(exit(&[&escaped, &passed, &valid]), CommandEnd::Judged(RunVerdict::Valid));
    assert_eq!(exit(&[&escaped, &valid]), CommandEnd::Judged(RunVerdict::Unknown));
    assert_eq!(exit(&[&passed]), CommandEnd::Judged(RunVerdict::Unknown), "nothing was run");
    let crashed = row(StepReason::Matrix, RunOutcome::Invalid, 3);
    assert_eq!(exit(&[&passed, &crashed]), CommandEnd::Judged(RunVerdict::Stuck));
    assert_eq!(exit(&[&passed, &crashed, &invalid]), CommandEnd::Judged(RunVerdict::Invalid));
    assert_eq!(exit(&[&passed, &invalid, &valid]), CommandEnd::Judged(RunVerdict::Invalid));
    assert_eq!(exit(&[&passed, &invalid, &disk]), CommandEnd::TargetFailed);
    assert_eq!(exit(&[&passed, &disk, &panicked]), CommandEnd::TesterFailed);
    let refused = row(StepReason::Matrix, RunOutcome::Crash, 64);
    assert_eq!(exit(&[&passed, &disk, &refused]), CommandEnd::Refused);
    assert!(!trusted(&[valid]) && trusted(&[escaped, passed]));
}

#[test]
fn situations_that_no_run_reached_are_listed() {
    let passed = row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0));
    assert!(summary(vec![passed.clone()]).never_reached.is_empty(), "nothing was run");
    let night = summary(vec![passed, row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
    assert!(!night.never_reached.contains(&Sometimes::OldRoute));
    assert_eq!(night.never_reached.len() + 1, Sometimes::looked_for().count());
}

#[test]
fn cells_are_counted_without_earlier_failures() {
    let passed = row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0));
    let mut night = summary(vec![passed, row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
    let again =
        Skipped { step: Role::EarlierFailure { issue: None }.into(), ..skipped("c", Skip::NoTime) };
    night.skipped = vec![skipped("b", Skip::NoTime), again.clone(), skipped("d", Skip::GaveUp)];
    assert_eq!(night.cells_ran().as_deref(), Some("1 of 3 plans ran"));
    night.skipped = vec![again, skipped("e", Skip::Impossible(String::new()))];
    assert_eq!(night.cells_ran(), None);
}

#[test]
fn nights_are_compared_and_other_versions_left_out() {
    let nights = tempfile::tempdir().expect("a directory");
    let paths: Vec<PathBuf> = ["1", "2"].iter().map(|name| nights.path().join(name)).collect();
    for path in &paths {
        std::fs::create_dir(path).expect("made");
        std::fs::write(path.join("journal.jsonl"), "").expect("written");
    }
    let mut first = summary(vec![row("a", StepReason::Matrix, RunOutcome::Invalid, Some(1))]);
    first.began = "2000-01-01T00:00:00Z".into();
    std::fs::write(paths[0].join(FILE), first.to_json().expect("written")).expect("written");
    std::fs::write(paths[1].join(FILE), "{\"version\":2}").expect("written");
    let path = nights.path().join("journal.jsonl");
    let journal =
        NightJournal::create(&path, NightHeader::now(1, NightSettings::default())).expect("begun");
    let trend = summarize::summary(&Results {
        past: PastNight::recent(nights.path(), None).0,
        ..results(journal)
    })
    .trend;
    assert_eq!(trend.len(), 2);
    assert_eq!((trend[0].outcome, trend[0].ok_per_second), (RunOutcome::Invalid, Some(50.0)));
    assert_eq!((trend[1].runs, trend[1].ok_per_second), (0, None));
}

#[test]
fn a_bug_is_dated_and_its_test_is_remembered_beyond_the_recent_nights() {
    let mut folder = bugs::tests::Folder::new();
    let first = summarize::summary(&folder.night(vec![bugs::tests::failed("a")]));
    assert_eq!(first.findings[0].last_seen, None);
    for _ in 0..=RECENT_NIGHTS {
        folder.night(Vec::new());
    }
    let last = folder.night(vec![bugs::tests::failed("a")]);
    assert_eq!((last.past.len(), Earlier::of(&last.past).last_run("a")), (RECENT_NIGHTS, Some(1)));
    assert_eq!(summarize::summary(&last).findings[0].last_seen, Some(first.began));
}
