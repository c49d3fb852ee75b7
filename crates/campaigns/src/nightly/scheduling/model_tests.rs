//! Whole nightly runs with bugs, in virtual time. The agenda and the sweep are real. The results of
//! the runs, and the questions that triage asks, are made up.

use super::{
    agenda_tests::{Nightly, agenda, past},
    questions::{self, MadeStep, PATIENCE_MS},
};
use crate::{
    agenda::{Ended, Next, Test},
    ledger::{Found, Measurements, Record, Role, RunOutcome},
    nightly::{
        settings::{Origin, fixtures::on_binaries},
        triage::{Question, QuestionKind},
    },
};
use QuestionKind::{CanBeSmaller, InBaseline, IsFixed, Recurs};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{collections::VecDeque, path::Path};

/// A failing round ends after this time.
const FAILURE_MS: u64 = 25_000;
/// More steps than any night has.
const ENDLESS: u32 = 100_000;

#[derive(Debug, Clone)]
struct Bug {
    name: String,
    is_new: bool,
    /// The number of the first round that shows it. All later ones do too.
    from_round: Option<usize>,
    step_s: u64,
    /// Its questions in their order, each with the number of steps that it takes.
    questions: VecDeque<(QuestionKind, u32)>,
}

/// A step of a night.
#[derive(Debug)]
struct Event {
    work: Work,
    began_s: u64,
    took_s: u64,
}

#[derive(Debug, PartialEq)]
enum Work {
    Test(Role),
    Question(String, QuestionKind),
}

/// What a night meets.
struct World {
    bugs: Vec<Bug>,
    /// The time of a test beyond its plan's. A round has twice that.
    overhead_s: u64,
}

struct Played {
    events: Vec<Event>,
    /// The labels of the probes that did not run.
    left_out: Vec<String>,
}

fn new_bug(name: &str, from_round: usize, step_s: u64, counts: [u32; 3]) -> Bug {
    let questions = [Recurs, InBaseline, CanBeSmaller].into_iter().zip(counts).collect();
    Bug { name: name.into(), is_new: true, from_round: Some(from_round), step_s, questions }
}

fn old_bug(name: &str, step_s: u64, kind: QuestionKind, count: u32) -> Bug {
    let questions = [(kind, count)].into();
    Bug { name: name.into(), is_new: false, from_round: None, step_s, questions }
}

fn world(bugs: Vec<Bug>) -> World {
    World { bugs, overhead_s: 10 }
}

impl Bug {
    fn has_shown(&self, rounds: usize) -> bool {
        self.from_round.is_some_and(|first| first <= rounds)
    }

    /// Triage expects no question to take more than 35 steps.
    fn question(&self, rounds: usize) -> Option<Question> {
        let (kind, steps) = *self.questions.front()?;
        (!self.is_new || self.has_shown(rounds)).then(|| Question {
            bug: self.name.clone(),
            title: self.name.clone(),
            target: Origin::default(),
            kind,
            is_new_bug: self.is_new,
            is_declared: false,
            step_seconds: self.step_s as f64,
            steps_left: steps.min(35).into(),
        })
    }

    fn make_step(&mut self) {
        self.questions[0].1 -= 1;
        self.questions.retain(|(_, steps)| *steps > 0);
    }
}

impl World {
    fn play(mut self, Nightly { header, matrix, .. }: &Nightly) -> Played {
        let mut agenda = agenda((header, &[]), matrix, (&[], Path::new("none")), on_binaries);
        let mut events = Vec::new();
        let mut steps = Vec::new();
        let mut rounds = 0;
        let mut now_ms = 0;
        loop {
            let open = self.bugs.iter().filter_map(|bug| bug.question(rounds)).collect();
            let (open, candidates) =
                questions::candidates(open, &steps, &[], agenda.left_ms(now_ms));
            let (work, took_ms) = match agenda.choose(0, now_ms, &candidates).expect("planned") {
                None => break,
                Some(Next::Question(index)) => {
                    let step = self.advance(&open[index]);
                    agenda.begin_question(0, now_ms, &candidates[index]);
                    steps.push(step.clone());
                    (Work::Question(step.bug, step.kind), step.took_ms)
                }
                Some(Next::Test(chosen)) => {
                    let test = agenda.begin(0, now_ms, &chosen).expect("a test");
                    rounds += usize::from(test.step.is_round());
                    let ended = self.run(&test, rounds);
                    let took_ms = ended.took_ms;
                    agenda.learn(ended, Some(&test.cell));
                    (Work::Test(test.step.role), took_ms)
                }
            };
            events.push(Event { work, began_s: now_ms / 1_000, took_s: took_ms / 1_000 });
            now_ms += took_ms;
        }
        let probes = agenda.left_out().into_iter().filter(|skipped| skipped.step.is_new_test());
        Played { events, left_out: probes.map(|probe| probe.label).collect() }
    }

    fn advance(&mut self, question: &Question) -> MadeStep {
        let bug = self.bugs.iter_mut().find(|bug| bug.name == question.bug).expect("its bug");
        bug.make_step();
        questions::expected_step(question)
    }

    fn run(&self, test: &Test, rounds: usize) -> Ended {
        let is_round = test.step.is_round();
        let shown = self.bugs.iter().filter(|bug| is_round && bug.has_shown(rounds));
        let found = |bug: &Bug| Found { identity: bug.name.as_str().into(), ..Found::default() };
        let failures: Vec<Found> = shown.map(found).collect();
        let (outcome, worked_ms) = if failures.is_empty() {
            (RunOutcome::Valid, test.cell.time_ms)
        } else {
            (RunOutcome::Invalid, test.cell.time_ms.min(FAILURE_MS))
        };
        let took_ms = worked_ms + self.overhead_s * if is_round { 2_000 } else { 1_000 };
        let worked_ms = Some(worked_ms);
        Ended { outcome, failures, took_ms, worked_ms, ..Record::of_test(test).ended() }
    }
}

fn is_round(work: &Work) -> bool {
    matches!(work, Work::Test(Role::Round { .. }))
}

fn is_standard_test(work: &Work) -> bool {
    *work == Work::Test(Role::StandardTest)
}

fn is_about(name: &str) -> impl Fn(&Work) -> bool {
    move |work| matches!(work, Work::Question(bug, _) if bug == name)
}

fn asks(kinds: &[QuestionKind]) -> impl Fn(&Work) -> bool {
    move |work| matches!(work, Work::Question(_, kind) if kinds.contains(kind))
}

impl Played {
    fn starts_s(&self, is_meant: impl Fn(&Work) -> bool) -> Vec<u64> {
        let meant = self.events.iter().filter(|event| is_meant(&event.work));
        meant.map(|event| event.began_s).collect()
    }

    fn sum_s(&self, is_meant: impl Fn(&Work) -> bool) -> u64 {
        self.events.iter().filter(|event| is_meant(&event.work)).map(|event| event.took_s).sum()
    }
}

#[test]
fn rounds_and_the_standard_test_both_begin_early() {
    for (minutes, by_s) in [(10, 120), (30, 180), (60, 330)] {
        let night = world(Vec::new()).play(&Nightly::new(minutes, 1));
        let starts_s = [is_round, is_standard_test].map(|is_meant| night.starts_s(is_meant)[0]);
        assert!(starts_s.iter().all(|start_s| *start_s <= by_s), "{minutes} min: {starts_s:?}");
    }
}

#[test]
fn the_default_hour_runs_every_probe_and_gives_the_rest_to_rounds() {
    let hour = Nightly::new(60, 1);
    for (overhead_s, rounds_s) in [(5, 600), (10, 600), (20, 500)] {
        let night = World { bugs: Vec::new(), overhead_s }.play(&hour);
        assert!(night.left_out.is_empty(), "{overhead_s} s: {:?}", night.left_out);
        assert!(night.sum_s(is_round) >= rounds_s, "{overhead_s} s: {}", night.sum_s(is_round));
    }
}

#[test]
fn a_slow_machine_runs_most_probes_in_an_hour_and_still_has_rounds() {
    let night = World { bugs: Vec::new(), overhead_s: 30 }.play(&Nightly::new(60, 1));
    assert!((1..=10).contains(&night.left_out.len()), "{:?}", night.left_out);
    assert!(night.sum_s(is_round) >= 450, "{}", night.sum_s(is_round));
}

#[test]
fn the_overheads_of_earlier_nights_count_from_the_first_test() {
    let nightly = Nightly::new(10, 1);
    let standard = nightly.matrix.tests().find(|test| test.step.role == Role::StandardTest);
    let standard = standard.expect("a standard test");
    let measured = Some(Measurements { under_test_s: 300.0, ..Measurements::default() });
    let rows = vec![Record { seconds: 345.0, measured, ..Record::of_test(&standard) }];
    let past = past(&[rows]);
    let Nightly { header, matrix, .. } = &nightly;
    let agenda = agenda((header, &[]), matrix, (&past, Path::new("none")), on_binaries);
    assert_eq!(agenda.cost_ms(&standard), 105_000);
}

#[test]
fn every_bug_has_a_reproducer_and_the_baselines_answer_before_any_is_made_smaller() {
    let bugs =
        [("a", 1), ("b", 1), ("c", 2)].map(|(name, round)| new_bug(name, round, 25, [3, 8, 4]));
    let night = world(bugs.into()).play(&Nightly::new(30, 1));
    let basic = night.starts_s(asks(&[Recurs, InBaseline]));
    assert_eq!(basic.len(), 3 * (3 + 8));
    assert!(night.starts_s(asks(&[CanBeSmaller])).first() > basic.last(), "{:?}", night.events);
}

#[test]
fn a_new_bug_comes_before_more_work_on_an_old_one() {
    let bugs = vec![old_bug("old", 20, InBaseline, 30), new_bug("new", 1, 40, [3, 6, 1])];
    let night = world(bugs).play(&Nightly::new(30, 1));
    let shown_s = night.starts_s(is_round)[0];
    let basic = night.starts_s(|work| is_about("new")(work) && !asks(&[CanBeSmaller])(work));
    let answered_s = *basic.last().expect("steps");
    let old = night.starts_s(is_about("old"));
    assert_eq!(basic.len(), 3 + 6);
    assert!(old.iter().all(|start_s| !(shown_s..answered_s).contains(start_s)), "{old:?}");
    assert!(old.last() > Some(&answered_s), "the old one goes on afterwards");
}

#[test]
fn a_second_job_takes_another_bug_or_else_a_test() {
    let Nightly { header, matrix, .. } = &Nightly::new(30, 1);
    let question = |name, kind| Question {
        kind,
        ..new_bug(name, 0, 20, [2; 3]).question(0).expect("a question")
    };
    let running = question("a", Recurs);
    for (other, expected) in [
        (question("b", InBaseline), Some("b")),
        (question("a", InBaseline), None),
        (question("b", CanBeSmaller), None),
    ] {
        let mut agenda = agenda((header, &[]), matrix, (&[], Path::new("none")), on_binaries);
        agenda.set_jobs(2);
        let open = vec![running.clone(), other];
        let (open, candidates) = questions::candidates(open, &[], &[&running], agenda.left_ms(0));
        let bug = match agenda.choose(1, 0, &candidates).expect("planned").expect("work") {
            Next::Question(index) => Some(&*open[index].bug),
            Next::Test(_) => None,
        };
        assert_eq!(bug, expected);
    }
}

#[test]
fn a_question_without_an_end_starves_no_other() {
    let bugs = vec![
        new_bug("rare", 1, 14, [ENDLESS, 1, 1]),
        new_bug("plain", 2, 30, [3, 6, 2]),
        old_bug("old", 20, IsFixed, 5),
    ];
    let night = world(bugs).play(&Nightly::new(40, 1));
    assert_eq!(night.starts_s(is_about("plain")).len(), 3 + 6 + 2);
    assert_eq!(night.starts_s(is_about("old")).len(), 5);
    assert!(night.sum_s(is_about("rare")) >= PATIENCE_MS / 1_000);
    assert!(night.starts_s(is_round).len() >= 4);
}

#[test]
fn rounds_that_only_repeat_a_failure_lose_value() {
    let nightly = Nightly::new(30, 1);
    let triaged =
        |name: &str, round| Bug { questions: VecDeque::new(), ..new_bug(name, round, 1, [1; 3]) };
    let rounds_s = |bugs| world(bugs).play(&nightly).sum_s(is_round);
    let passing_s = rounds_s(Vec::new());
    let repeating_s = rounds_s(vec![triaged("a", 1)]);
    let finding_s =
        rounds_s((1..=12).map(|round| triaged(&format!("bug{round}"), round)).collect());
    assert!(4 * repeating_s < 3 * passing_s, "{repeating_s} s against {passing_s} s");
    assert!(finding_s > repeating_s, "{finding_s} s against {repeating_s} s");
}

#[test]
fn a_night_on_a_repaired_build_gives_a_third_of_its_time_to_rounds() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    for minutes in [10, 30, 60] {
        let nightly = Nightly::new(minutes, 1);
        for _ in 0..10 {
            let count = random.random_range(1..=minutes / 5 + 1);
            let mut repaired = |number: u64| {
                let step_s = random.random_range(10..=60);
                old_bug(&number.to_string(), step_s, IsFixed, random.random_range(15..=35))
            };
            let bugs: Vec<Bug> = (0..count).map(&mut repaired).collect();
            let needed_s: u64 =
                bugs.iter().map(|bug| bug.step_s * u64::from(bug.questions[0].1)).sum();
            let night = world(bugs.clone()).play(&nightly);
            let [rounds_s, proofs_s] = [night.sum_s(is_round), night.sum_s(asks(&[IsFixed]))];
            assert!(3 * rounds_s >= minutes * 60, "{rounds_s} s of {minutes} min: {bugs:?}");
            assert!(proofs_s >= needed_s.min(minutes * 60 / 8), "{proofs_s} s: {bugs:?}");
        }
    }
}

#[test]
fn any_night_ends_in_time_with_the_verdicts_that_a_pass_requires() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    for minutes in [10, 30] {
        let nightly = Nightly::new(minutes, 1);
        for _ in 0..20 {
            let old = (0..random.random_range(0..=6_u32)).map(|number| number.to_string());
            let old: Vec<String> = old.collect();
            let repaired =
                |name: &String| old_bug(name, random.random_range(5..=80), IsFixed, ENDLESS);
            let night = world(old.iter().map(repaired).collect()).play(&nightly);
            assert_eq!(night.starts_s(is_standard_test).len(), 1);
            assert!(old.iter().all(|name| night.sum_s(is_about(name)) > 0), "{:?}", night.events);
            let lasted_s = night.sum_s(|_| true);
            assert!(lasted_s.abs_diff(minutes * 60) <= 40, "{lasted_s} s of {minutes} min");
        }
    }
}
