//! The order of the questions about one bug, over nights whose runs are made up.

use super::*;
use crate::{
    attempts::sought,
    ledger::{Build, Record},
    nightly::{
        records::{
            bugs::{
                Bugs, Candidate, CandidateForm, Search, TestedBuild,
                tests::{failed, with_plan},
            },
            header::NightHeader,
        },
        settings::{NightSettings, Origin},
    },
    shrink::SoughtWithClue,
    statistics::{Comparison, Runs},
};
use QuestionKind::{CanBeSmaller, InBaseline, IsFixed, Recurs};

const NO_VERDICT: Runs = Runs { valid: 0, failed: 0, unknown: 1 };

fn search(is_over: bool) -> Search {
    let wanted = SoughtWithClue { sought: sought::tests::any(), clue: None };
    Search { folder: String::new(), wanted, is_over }
}

fn header() -> NightHeader {
    NightHeader::now(7, NightSettings::default())
}

/// Returns the case of a bug that a test has just shown on the commit `a`.
fn new_bug() -> Case {
    let header = header();
    let builds = vec![Build::reported("tikv", "8.5.7", "a")];
    let build = TestedBuild::of(&builds, "");
    let rows = vec![Record { builds, ..failed("old-value") }];
    let mut bugs = Bugs::default();
    bugs.count(Observation::of_runs(&header, &rows, "1"));
    Case {
        bug: bugs.0.into_values().next().expect("a record"),
        origin: Origin::named(&header.settings, ""),
        target: String::new(),
        build,
        night: "1".into(),
        rows,
        steps: Vec::new(),
        has_search_files: true,
        is_main: true,
    }
}

/// Returns the case in a later night, whose tests pass on this commit.
fn next_night(case: Case, commit: &str) -> Case {
    let build = TestedBuild::of(&[Build::reported("tikv", "8.5.7", commit)], "");
    Case { build, night: format!("{}0", case.night), rows: Vec::new(), steps: Vec::new(), ..case }
}

/// Makes at most so many steps, and returns their questions. Every run on tonight's build has the
/// result `here`, and the baseline passes.
fn work(case: &mut Case, here: Runs, steps_max: usize) -> Vec<QuestionKind> {
    let baseline = OnBaseline::default();
    let mut asked = Vec::new();
    while let Some(&open) = case.open(Some(&baseline)).first()
        && asked.len() < steps_max
    {
        let mut step = Triaged { tries: 1, ..case.first_result(Some(open.kind)) };
        match open.work {
            Work::RunCandidate if here.failed > 0 => {
                step = with_plan(step, "cut", here.merge(Runs::ONE_FAILURE));
                step.search = Some(search(false));
            }
            Work::RunCandidate => {
                step.search = case.bug.search.clone().or(Some(search(false)));
                step.undecided = (here.unknown > 0).then(String::new);
                step.candidates = vec![Candidate {
                    search: search(false),
                    source: String::new(),
                    form: CandidateForm::Cut,
                    runs: here,
                    seconds: 1.0,
                }];
            }
            Work::RunReproducer => step.rechecked = here,
            Work::RunOnBaseline => {
                let so_far = case.on_baseline(&baseline);
                step.baseline = Some(so_far.with_runs(Runs::ONE_PASS, case.bug.rate()));
            }
            Work::Search => step.search = Some(search(true)),
        }
        case.bug = case.bug.clone().next(&Observation::of_triage(&header(), &step, &case.night));
        case.steps.push(step);
        asked.push(open.kind);
    }
    asked
}

#[test]
fn a_bug_is_confirmed_then_compared_then_shrunk_and_later_proved_fixed() {
    let mut case = new_bug();
    let expected = [&[Recurs; 2][..], &[InBaseline; 7], &[CanBeSmaller]].concat();
    assert_eq!(work(&mut case, Runs::ONE_FAILURE, 99), expected);
    let total = &Triaged::totals(&case.steps)[0];
    assert_eq!(total.baseline.as_ref().map(|own| own.answer), Some(Comparison::Regression));
    assert!(total.recurred && total.reproducer.is_some() && total.plan.is_none());

    let mut case = next_night(case, "b");
    assert_eq!(work(&mut case, Runs::ONE_PASS, 99), [&[Recurs][..], &[IsFixed; 9]].concat());
    assert!(case.bug.fixed().is_some());
}

#[test]
fn a_run_without_a_verdict_lowers_the_rate_only_on_a_build_with_the_bug() {
    let mut case = new_bug();
    work(&mut case, Runs::ONE_FAILURE, 1);
    work(&mut case, NO_VERDICT, 2);
    work(&mut case, Runs::ONE_FAILURE, 1);
    let rate = Runs { valid: 2, failed: 3, unknown: 0 };
    assert_eq!(case.bug.rate(), rate);
    let mut case = next_night(case, "b");
    work(&mut case, NO_VERDICT, 2);
    assert_eq!(case.bug.rate(), rate);
}

#[test]
fn the_baseline_waits_while_a_fix_is_being_proved() {
    let mut case = new_bug();
    work(&mut case, Runs::ONE_FAILURE, 3);
    let mut case = next_night(case, "b");
    work(&mut case, Runs::ONE_PASS, 1);
    let open = case.open(Some(&OnBaseline::default()));
    assert_eq!(Vec::from_iter(open.iter().map(|open| open.kind)), [IsFixed]);
}

#[test]
fn the_runs_on_the_baseline_go_on_in_the_next_night() {
    let mut case = new_bug();
    work(&mut case, Runs::ONE_FAILURE, 6);
    let mut case = next_night(case, "a");
    let expected = [Recurs, InBaseline, InBaseline, CanBeSmaller];
    assert_eq!(work(&mut case, Runs::ONE_FAILURE, 99), expected);
    let expected = "regression: 4 of 4 failed here, 0 of 6 there";
    assert_eq!(case.bug.on_baseline().map(OnBaseline::sentence).as_deref(), Some(expected));
}

#[test]
fn a_bug_that_does_not_recur_gets_a_search_and_then_one_run_in_each_night() {
    let mut case = new_bug();
    assert_eq!(work(&mut case, Runs::ONE_PASS, 99), [Recurs; 7]);
    let mut case = next_night(case, "b");
    assert_eq!(work(&mut case, Runs::ONE_PASS, 99), [Recurs]);
    assert!(case.bug.is_open() && case.bug.plan().is_none());
}

#[test]
fn runs_without_a_verdict_and_steps_that_do_not_fit_end_a_question_but_answer_none() {
    let mut case = new_bug();
    work(&mut case, Runs::ONE_FAILURE, 99);
    let mut case = next_night(case, "b");
    assert_eq!(work(&mut case, NO_VERDICT, 99), [Recurs; 5]);
    assert!(case.bug.is_open());

    let mut case = next_night(case, "b");
    case.steps.push(Triaged { lacks_time: true, ..case.first_result(Some(Recurs)) });
    assert!(case.open(None).is_empty() && !case.unanswered(None).is_empty());
}
