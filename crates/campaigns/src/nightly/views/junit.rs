//! Writes `junit.xml`: a night for CI systems, a case for each run.
//!
//! In: a [`Summary`]. Out: JUnit XML. Invalid and unknown runs are failures, server crashes among
//! them. Runs without a verdict are errors, known issues are skipped, and
//! runs that were not begun are left out, and counted in the matrix's output. No run that is not
//! valid looks as if it had passed.
//!
//! Runs that were too short or starved are skipped, as are an earlier failure that was not repeated
//! and a try of the self-test that a later one made up for. Each run also has a suite with a case for each
//! of its requests. The suite `bugs` has a case for each bug, which passes once that is fixed.
//!
//! All text goes through [`escaped`], which leaves only characters that XML allows.

use super::card::{Card, cards};
use crate::{
    CampaignError,
    ledger::{Record, Role, RunOutcome, Skipped, StepReason, request_name},
    nightly::records::{summary::Summary, trust},
};
use findings::Status;
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};
use std::{path::Path, time::Duration};
use text::escaped;

const INTERRUPTED: &str = "the nightly run was interrupted; rerun the same command to resume";

/// Returns the file's contents.
pub fn xml(summary: &Summary) -> Result<String, CampaignError> {
    let mut report = Report::new(format!("jepsen-tikv nightly, seed {}", summary.seed));
    let mut bugs = TestSuite::new("bugs");
    bugs.add_test_cases(cards(summary, Path::new("")).map(|card| of_bug(&card)));
    report.add_test_suites(Some(bugs).filter(|suite| !suite.test_cases.is_empty()));
    for kind in StepReason::ALL {
        let mut suite = TestSuite::new(kind.to_string());
        let rows = summary.rows.iter().filter(|row| row.kind == kind);
        suite.add_test_cases(rows.map(|row| case(row, summary)));
        if kind == StepReason::EarlierFailure {
            let saved = summary
                .skipped
                .iter()
                .filter(|it| matches!(it.step.role, Role::EarlierFailure { .. }));
            suite.add_test_cases(saved.map(not_repeated));
        }
        if kind == StepReason::Matrix
            && let Some(sentence) = summary.cells_ran()
        {
            suite.set_system_out(sentence);
        }
        if !suite.test_cases.is_empty() {
            report.add_test_suite(suite);
        }
    }
    report
        .add_test_suites(summary.rows.iter().filter(|row| !row.requests.is_empty()).map(requests));
    if summary.over.is_none() {
        let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
        status.set_type("interrupted").set_message(INTERRUPTED);
        let mut suite = TestSuite::new("nightly");
        suite.add_test_case(TestCase::new("interrupted", status));
        report.add_test_suite(suite);
    }
    report.to_string().map_err(|error| CampaignError::Unexpected(error.to_string()))
}

/// An open bug is skipped, because the cases of its runs report its failures.
fn of_bug(Card { bug, lines, .. }: &Card<'_>) -> TestCase {
    let mut status =
        if bug.is_open() { TestCaseStatus::skipped() } else { TestCaseStatus::success() };
    status.set_message(escaped(format!("{}: {}", bug.state.word(), bug.found.title)));
    let lines: Vec<_> =
        lines.iter().map(|it| escaped(format!("{}: {}", it.label, it.text))).collect();
    let mut case = TestCase::new(escaped(&bug.key), status);
    case.set_classname("jepsen-tikv.bugs").set_system_out(lines.join("\n"));
    case
}

/// A failed request is skipped, because its run's own case reports the failure.
fn requests(row: &Record) -> TestSuite {
    let mut suite = TestSuite::new(format!("requests of {}", escaped(&row.label)));
    for it in &row.requests {
        let (mut status, word) = match it.result {
            Status::Passed => (TestCaseStatus::success(), "passed"),
            Status::NotTested => (TestCaseStatus::skipped(), "not tested"),
            Status::Failed if row.outcome < RunOutcome::Invalid => {
                (TestCaseStatus::skipped(), "failed by a known bug")
            }
            Status::Failed => (TestCaseStatus::skipped(), "the run failed"),
        };
        // How often something took effect is not the reason why it failed.
        let has_own_reason = it.result != Status::Failed || it.topic == findings::Topic::Bound;
        let result =
            format!("{word}: {}", escaped(if has_own_reason { &it.detail } else { row.reason() }));
        status.set_message(&*result);
        let mut case = TestCase::new(escaped(request_name(it.topic, &it.name)), status);
        case.set_classname(format!("jepsen-tikv.{}", escaped(&row.label))).set_system_out(result);
        suite.add_test_case(case);
    }
    suite
}

fn not_repeated(Skipped { label, reason, .. }: &Skipped) -> TestCase {
    let mut status = TestCaseStatus::skipped();
    status.set_message(escaped(reason.to_string()));
    let mut case = TestCase::new(escaped(label), status);
    case.set_classname("jepsen-tikv.earlier-failure");
    case
}

fn case(row: &Record, summary: &Summary) -> TestCase {
    let was_retried = trust::was_retried(row, &summary.rows);
    let command = escaped(summary.reproducer(row, Path::new("")));
    let status = match row.outcome {
        RunOutcome::Valid => TestCaseStatus::success(),
        outcome if outcome == RunOutcome::Known || row.is_tolerated() || was_retried => {
            let mut status = TestCaseStatus::skipped();
            status.set_message(escaped(row.reason()));
            status
        }
        worse => {
            let kind = if worse == RunOutcome::Crash {
                NonSuccessKind::Error
            } else {
                NonSuccessKind::Failure
            };
            let mut status = TestCaseStatus::non_success(kind);
            // Programs read the type, so it keeps its released name.
            let name = if worse == RunOutcome::Invalid { "invalid" } else { worse.word() };
            status.set_type(name).set_message(escaped(row.reason()));
            status.set_description(format!(
                "{}\n\n{command}\n",
                row.reasons.iter().map(escaped).collect::<Vec<_>>().join("\n"),
            ));
            status
        }
    };
    let mut case = TestCase::new(escaped(&row.label), status);
    case.set_classname(format!("jepsen-tikv.{}", row.kind.to_string().replace(' ', "-")));
    case.set_time(Duration::from_secs_f64(row.seconds.max(0.0)));
    case.set_system_out(command);
    if !row.warnings.is_empty() {
        let lines: Vec<_> =
            row.warnings.iter().map(|it| escaped(format!("warning: {it}"))).collect();
        case.set_system_err(lines.join("\n"));
    }
    case
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::Skip,
        markdown_text::tests::{any_text, seeded},
        nightly::records::summary::tests::{assert_shows_everything, row, summary, with_text},
    };
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(seeded(128))]

        #[test]
        fn an_xml_parser_finds_any_text_unchanged_or_visibly_escaped(text in any_text()) {
            let night = with_text(&text);
            let xml = xml(&night).expect("XML");
            assert_shows_everything(&xml);
            let document = roxmltree::Document::parse(&xml).expect("well-formed");
            let element = |name| document.descendants().rfind(|it| it.has_tag_name(name)).expect(name);
            let (text, command) = (escaped(text), escaped(&night.rows[0].command));
            prop_assert_eq!(element("testcase").attribute("name"), Some(&*text));
            prop_assert_eq!(element("failure").attribute("message"), Some(&*text));
            let description = format!("{text}\n\n{command}\n");
            prop_assert_eq!(element("failure").text(), Some(&*description));
            let output = element("testcase").children().find(|it| it.has_tag_name("system-out"));
            prop_assert_eq!(output.and_then(|it| it.text()), Some(&*command));
        }
    }

    #[test]
    fn an_interrupted_night_is_an_error_even_without_runs() {
        let mut night = summary(Vec::new());
        (night.over, night.rows) = (None, Vec::new());
        let report = Report::deserialize_from_str(&xml(&night).expect("XML")).expect("JUnit");
        assert_eq!((report.tests, report.errors), (1, 1));
    }

    #[test]
    fn each_request_is_a_case_and_a_run_fails_only_once() {
        for (outcome, failures) in [(RunOutcome::Invalid, 1), (RunOutcome::Known, 0)] {
            let mut run = row("a", StepReason::Matrix, outcome, Some(1));
            let request =
                |it| findings::Requested::new(findings::Topic::Fault, "f\u{1b}", it, "d\u{7}");
            run.requests = [Status::Passed, Status::Failed, Status::NotTested].map(request).into();
            let xml = xml(&summary(vec![run])).expect("XML");
            assert_shows_everything(&xml);
            let report = Report::deserialize_from_str(&xml).expect("JUnit");
            assert_eq!(
                (report.tests, report.failures),
                (4 + failures, failures),
                "a failure has its bug"
            );
            assert!(xml.contains("<skipped message=\"not tested: d"), "{xml}");
        }
    }

    #[test]
    fn a_retried_self_test_and_a_plan_that_was_not_repeated_are_skipped() {
        let mut night = summary(vec![
            row("self-test-1", StepReason::SelfTest, RunOutcome::Unknown, Some(1)),
            row("self-test-2", StepReason::SelfTest, RunOutcome::Valid, Some(0)),
            row("fine", StepReason::Matrix, RunOutcome::Valid, Some(0)),
        ]);
        let (step, reason) =
            (Role::EarlierFailure { issue: None }.into(), Skip::Unusable("cut".into()));
        night.skipped.push(Skipped { label: "again.a".into(), step, reason });
        let xml = xml(&night).expect("XML");
        let report = Report::deserialize_from_str(&xml).expect("JUnit");
        assert_eq!((night.exit_code, report.tests, report.failures), (0, 4, 0));
        assert!(xml.contains("could not be repeated: cut"), "{xml}");
    }

    #[test]
    fn only_what_is_valid_has_passed() {
        let xml = xml(&summary(vec![
            row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0)),
            row("fine", StepReason::Matrix, RunOutcome::Valid, Some(0)),
            row("odd", StepReason::Matrix, RunOutcome::Unknown, Some(2)),
            row("bad", StepReason::Matrix, RunOutcome::Invalid, Some(1)),
            row("broken", StepReason::Matrix, RunOutcome::Crash, None),
        ]))
        .expect("XML");
        let report = Report::deserialize_from_str(&xml).expect("JUnit");
        assert_eq!(report.tests, 6);
        assert!(xml.contains("<skipped message=\"new: failed run"), "{xml}");
        assert_eq!((report.failures, report.errors), (2, 1));
        assert!(xml.contains("a | &lt;reason&gt;") && !xml.contains("later"), "{xml}");
        assert!(xml.contains("4 of 5 plans ran"), "{xml}");
    }
}
