//! Which tests a client program gets, and when they run.

use super::*;
use crate::{
    ledger::{Record, RunOutcome},
    nightly::{
        records::header::NightHeader,
        scheduling::{agenda_tests::agenda, forecast::Forecast},
        settings::{NightSettings, Span, fixtures::on_embedded, swept},
    },
};
use HandshakeError::{Failed, Rejected, Unsupported};
use nemesis::Verb;

const ALL: [&str; 4] =
    ["client-raw-faults", "client-transactions-faults", "client-transactions", "client-raw"];

fn settings(limit_s: u64) -> NightSettings {
    NightSettings {
        budget: Span { ms: limit_s * 1_000 },
        targets: vec!["embedded".into()],
        client_command: Some("/bin/true secret".into()),
        sweep: Some(true),
        ..NightSettings::default()
    }
}

fn tests_of(matrix: &Matrix) -> Vec<Test> {
    by_target(matrix).into_values().flatten().collect()
}

fn names(tests: &[Test]) -> Vec<&str> {
    tests.iter().filter_map(|test| test.cell.label.strip_suffix(".embedded")).collect()
}

/// Each letter is the response for a candidate: yes, unsupported, rejected or failed.
fn fitted(responses: &str, past: &[PastNight]) -> Matrix {
    let response = |letter| match letter {
        'y' => Ok(()),
        'u' => Err(Unsupported("it lacks that".into())),
        'r' => Err(Rejected("no".into())),
        _ => Err(Failed("it exited".into())),
    };
    let mut matrix = swept::of(&settings(900), 1, &on_embedded(&settings(900))).expect("a sweep");
    let tests = tests_of(&matrix);
    assert_eq!(candidates(&tests).len(), responses.len());
    keep_supported(&mut matrix, &tests, responses.chars().map(response).collect(), past);
    matrix
}

#[test]
fn a_test_is_left_out_only_if_the_program_declines_it_and_accepts_another() {
    for (responses, kept) in [
        ("yyyyy", &ALL[..]),
        ("yuuuu", &ALL[..1]),
        ("yrrrr", &ALL[..1]),
        ("uyyyu", &ALL[1..3]),
        ("yffff", &ALL[..]),
        ("uuuuu", &ALL[..]),
        ("rrrrr", &ALL[..]),
    ] {
        let matrix = fitted(responses, &[]);
        assert_eq!(names(&tests_of(&matrix)), kept, "{responses}");
        let listed = matrix.skipped().filter(|skipped| skipped.step.needs_verdict());
        assert_eq!(listed.count(), ALL.len() - kept.len(), "{responses}");
    }
}

#[test]
fn an_error_does_not_decline_a_test_that_has_worked() {
    let label = "client-raw.embedded".to_owned();
    let rows = vec![Record { label, outcome: RunOutcome::Valid, ..Record::default() }];
    let past = [PastNight { rows, ..PastNight::default() }];
    assert_eq!(names(&tests_of(&fitted("yrrrr", &past))), [ALL[0], ALL[3]]);
    assert_eq!(names(&tests_of(&fitted("yuuuu", &past))), [ALL[0]]);
}

#[test]
fn a_program_without_pessimistic_transactions_gets_optimistic_ones() {
    for (responses, mode) in
        [("yyyuu", TransactionMode::Both), ("yuyuu", TransactionMode::Optimistic)]
    {
        let plan = &tests_of(&fitted(responses, &[]))[1].cell.plan;
        assert_eq!(plan.config.workload.transactions.mode, mode);
        assert_eq!(plan.check(), Ok(()));
    }
}

#[test]
fn even_the_shortest_run_under_faults_requires_a_whole_pause_and_a_whole_kill() {
    for seed in 0..8 {
        let matrix = swept::of(&settings(20), seed, &on_embedded(&settings(20))).expect("a sweep");
        for Test { cell, .. } in &tests_of(&matrix)[..2] {
            assert!(cell.plan.strict);
            for action in [Verb::Pause, Verb::Kill] {
                let is_whole =
                    |fault: &plan::Fault| fault.action == action && fault.length_ms >= 20_000;
                assert!(cell.plan.has_fault(is_whole), "{:?}", cell.plan.faults);
            }
        }
    }
}

#[test]
fn they_run_whatever_the_limit() {
    for limit_s in [20, 150, 900] {
        let settings = settings(limit_s);
        let mut matrix = swept::of(&settings, 1, &on_embedded(&settings)).expect("a sweep");
        matrix.longest_waiting_first(|label| Some(usize::from(label.starts_with("client-"))));
        let header = NightHeader::now(1, settings.clone());
        let mut agenda = agenda((&header, &[]), &matrix, (&[], Path::new("none")), on_embedded);
        let forecast = Forecast::of(&mut agenda, &header, Vec::new()).expect("a forecast");
        let tests = forecast.turns.into_iter().map(|turn| turn.test);
        let tests: Vec<Test> =
            tests.filter(|test| matches!(test.step.role, Role::ClientTest { .. })).collect();
        assert_eq!(names(&tests), ALL, "{limit_s} s");
        for test in &tests {
            assert_eq!(test.cell.plan.config.workload.client_command, settings.client_program());
        }
        assert!(!format!("{:?}", settings.hidden()).contains("secret"));
    }
}
