use super::*;
use crate::nightly::{outcome::StepReason, summary::tests::row, triage::Reproducer};

/// A night with a run for each of these failures, and one that passed.
pub fn night(number: u32, failures: &[&str], triage: Vec<Triaged>) -> PastNight {
    let failed = |it: &&str| {
        let bug = Found { identity: (*it).into(), title: (*it).into(), ..Found::default() };
        NightRow {
            findings: vec![bug],
            ..row(it, StepReason::Matrix, RunOutcome::Invalid, Some(1))
        }
    };
    let passed = row("good", StepReason::Matrix, RunOutcome::Valid, Some(0));
    let rows = failures.iter().map(failed).chain([passed]).collect();
    let name = format!("night-{number:04}");
    PastNight { began: name.clone(), name, rows, triage, ..PastNight::default() }
}

fn reproduced(identity: &str, symptoms: &[&str]) -> Triaged {
    let symptoms = symptoms.iter().map(|it| (*it).into()).collect();
    let (identity, title) = (identity.into(), identity.into());
    Triaged {
        identity,
        title,
        symptoms,
        reproducer: Some(Reproducer::default()),
        ..Triaged::default()
    }
}

fn passed(identity: &str, fixed: bool) -> Triaged {
    Triaged {
        identity: identity.into(),
        passed: Some(Runs::default()),
        fixed,
        ..Triaged::default()
    }
}

fn states(nights: &[PastNight]) -> Vec<String> {
    of(nights).iter().map(|it| format!("{} {}", it.found.identity, it.state.word())).collect()
}

#[test]
fn a_bug_is_fixed_only_by_its_reproducer_and_can_come_back() {
    let nights = [
        night(0, &[], vec![]),
        night(1, &["a"], vec![reproduced("a", &[])]),
        night(2, &["a"], vec![]),
        night(3, &[], vec![]),
        night(4, &[], vec![passed("a", false)]),
        night(5, &[], vec![reproduced("a", &[])]),
        night(6, &[], vec![passed("a", true)]),
        night(7, &[], vec![]),
        night(8, &["a"], vec![]),
        night(9, &["a"], vec![passed("a", true)]),
    ];
    let seen: Vec<_> = (1..=nights.len()).map(|count| states(&nights[..count]).concat()).collect();
    let expected =
        "|a new|a ongoing|a not seen|a not seen|a ongoing|a fixed|a fixed|a back|a ongoing";
    assert_eq!(seen.join("|"), expected);
    let life = &of(&nights)[0];
    assert_eq!((&*life.first.night, life.nights, life.runs), ("night-0001", 5, 4));
    assert_eq!(life.key, of(&nights[..2])[0].key);
}

#[test]
fn failures_that_one_reproducer_shows_are_one_bug() {
    let apart = [night(1, &["a"], vec![]), night(2, &["b", "c"], vec![])];
    assert_eq!(states(&apart), ["b new", "c new", "a not seen"]);
    let mut joined = apart.to_vec();
    joined[1].triage = vec![reproduced("b", &["b", "a"])];
    assert_eq!(states(&joined), ["c new", "a ongoing"]);
    joined.push(night(3, &[], vec![passed("b", true)]));
    assert_eq!(states(&joined), ["c not seen", "a fixed"]);
    assert_eq!(of(&joined)[1].symptoms.keys().collect::<Vec<_>>(), ["b"]);
}

#[test]
fn a_failure_that_the_old_reproducer_does_not_show_is_another_bug() {
    let another = Triaged { is_another_bug: true, ..reproduced("a", &[]) };
    let nights = [
        night(1, &["a"], vec![reproduced("a", &[])]),
        night(2, &[], vec![passed("a", true)]),
        night(3, &["a"], vec![another]),
    ];
    assert_eq!(states(&nights), ["a new", "a fixed"]);
    assert_ne!(of(&nights)[0].key, of(&nights)[1].key);
}
