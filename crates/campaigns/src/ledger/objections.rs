//! The rule by which the doubts of a search keep it from passing.
//!
//! A search without a failure passes if it lacks nothing, all its runs had the same builds, no
//! unknown run may hide a failure, and everything that the user named was tested. Half of its runs
//! must have a verdict, and on each target so must the standard test, each test that the user's
//! client supports, half of the rounds, and half of their audits.

use super::{Builds, Record, Role, RunOutcome, Scope, Step};
use std::{collections::BTreeSet, fmt};
use text::words::counted;

/// A reason why a campaign without a failure does not pass.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Objection {
    MayHideFailure {
        runs: u64,
    },
    Missing(String),
    /// How the builds of two runs differ.
    MixedBuilds(String),
    Undecided(Undecided),
    TooFewVerdicts {
        decided: u64,
        all: u64,
    },
    NotTested(String),
}

/// A part of a search that decided too little on one target.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Undecided {
    pub(crate) part: Part,
    pub target: String,
    /// The number of undecided steps, and that of all.
    pub steps: u64,
    pub all: u64,
    /// The reason of the last undecided step.
    pub why: String,
}

/// The parts of a search that other runs cannot make up for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Part {
    /// The standard test or a client's test, with its name.
    Test(String),
    Rounds,
    Audits,
}

/// Returns the objections, the gravest first. `not_tested` are the required goals without a run.
pub(super) fn all(
    records: &[Record],
    scope: &Scope,
    not_tested: &BTreeSet<String>,
) -> Vec<Objection> {
    let mut all = Vec::new();
    let runs = count(records.iter().filter(|it| it.may_hide_failure()));
    all.extend((runs > 0).then_some(Objection::MayHideFailure { runs }));
    let missing = records.iter().filter(|record| record.step.role == Role::Missing);
    all.extend(missing.map(|record| Objection::Missing(record.reason().into())));
    all.extend(change_of_build(records).map(Objection::MixedBuilds));
    for target in records.iter().map(|it| &it.step.target).collect::<BTreeSet<_>>() {
        let parts = required_tests(records, target).into_iter().chain(rounds(records, target));
        all.extend(parts.map(Objection::Undecided));
    }
    let tests = || records.iter().filter(|it| it.step.is_new_test() || !scope.needs_new_tests);
    let (decided, of) = (count(tests().filter(|it| it.outcome.is_verdict())), count(tests()));
    if decided == 0 || decided < of.div_ceil(2) {
        all.push(Objection::TooFewVerdicts { decided, all: of });
    }
    all.extend(not_tested.iter().filter(|_| !scope.is_shard).cloned().map(Objection::NotTested));
    all
}

/// The sum saturates, because the numbers may come from another machine's file.
fn count<'a>(records: impl IntoIterator<Item = &'a Record>) -> u64 {
    records.into_iter().map(|it| it.runs).fold(0, u64::saturating_add)
}

fn change_of_build(records: &[Record]) -> Option<String> {
    let mut earlier = Builds::default();
    records.iter().find_map(|record| {
        let own = Builds::of(&record.builds);
        let change = earlier.change_in(&own);
        earlier.add(&own);
        change
    })
}

/// Returns the steps on a target that need a verdict, and have none.
fn required_tests(records: &[Record], target: &str) -> Vec<Undecided> {
    let mut steps: Vec<&Step> = Vec::new();
    for step in records.iter().map(|record| &record.step) {
        if step.needs_verdict() && step.target == target && !steps.contains(&step) {
            steps.push(step);
        }
    }
    steps.into_iter().filter_map(|step| required_test(records, step)).collect()
}

/// One verdict suffices, since a test without one gets a second try.
fn required_test(records: &[Record], step: &Step) -> Option<Undecided> {
    let is_due = |record: &&Record| {
        record.step == *step && !record.skip.as_ref().is_some_and(super::Skip::is_impossible)
    };
    let tries: Vec<&Record> = records.iter().filter(is_due).collect();
    if tries.iter().any(|record| record.outcome.is_verdict()) {
        return None;
    }
    let last = tries.iter().max_by_key(|record| record.runs > 0)?;
    let all = count(tries.iter().copied());
    let why = last.skip.as_ref().map_or_else(|| last.why_undecided(), ToString::to_string);
    let part = Part::Test(step.name_in_sentence());
    Some(Undecided { part, target: step.target.clone(), steps: all, all, why })
}

fn rounds(records: &[Record], target: &str) -> Option<Undecided> {
    let rounds = || records.iter().filter(|it| it.step.is_round() && it.step.target == target);
    let all = count(rounds());
    let most = |part, reason: fn(&Record) -> Option<String>| {
        let steps = count(rounds().filter(|it| reason(it).is_some()));
        let why = rounds().filter(|it| it.runs > 0).filter_map(reason).next_back()?;
        (steps > all / 2).then(|| Undecided { part, target: target.into(), steps, all, why })
    };
    most(Part::Rounds, |it| (!it.outcome.is_verdict()).then(|| it.why_undecided())).or_else(|| {
        most(Part::Audits, |it| {
            it.undecided_audit.clone().filter(|_| it.outcome != RunOutcome::Invalid)
        })
    })
}

impl Part {
    pub fn name(&self) -> &str {
        match self {
            Self::Test(name) => name,
            Self::Rounds => "rounds",
            Self::Audits => "audits",
        }
    }
}

impl fmt::Display for Undecided {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { part, target, steps, all, why } = self;
        let on = if target.is_empty() { String::new() } else { format!(" on {target}") };
        let most = format!("{steps} of {}{on}", counted(all, "round"));
        match part {
            Part::Test(name) if *all == 0 => write!(f, "the {name}{on} {why}"),
            Part::Test(name) => write!(f, "the {name}{on} came to no verdict ({why})"),
            Part::Rounds => write!(f, "{most} came to no verdict (the last: {why})"),
            Part::Audits => write!(f, "the audit of {most} decided nothing (the last: {why})"),
        }
    }
}

impl fmt::Display for Objection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::MayHideFailure { runs } => {
                write!(f, "{} may hide a failure", counted(*runs, "unknown run"))
            }
            Self::Missing(sentence) => f.write_str(sentence),
            Self::MixedBuilds(change) => write!(f, "two runs had different builds: {change}"),
            Self::Undecided(it) => it.fmt(f),
            Self::TooFewVerdicts { decided: 0, .. } => f.write_str("no run came to a verdict"),
            Self::TooFewVerdicts { decided, all } => {
                write!(f, "only {decided} of {all} runs came to a verdict")
            }
            Self::NotTested(goal) => write!(f, "no run tested {goal}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::{Skip, Skipped, Tally, builds::tests::tikv, tests::record};
    use findings::{Finding, Kind, RunVerdict};

    /// Each letter is a run on a target `a`: `s` the standard test, `c` and `d` two tests of a
    /// client, and `r` a round, in capitals if it was too short, and `u` a round with an undecided
    /// audit. Many valid probes follow.
    fn records(runs: &str) -> Vec<Record> {
        let of_letter = |letter: char| {
            let role = match letter.to_ascii_lowercase() {
                's' => Role::StandardTest,
                name @ ('c' | 'd') => Role::ClientTest { name: name.into() },
                'r' | 'u' => Role::Round { number: 1 },
                _ => Role::Probe { name: "p".into() },
            };
            let short = letter.is_uppercase().then(|| Finding::new(Kind::Vacuous, "", "why"));
            let mut it = Record { step: Step::new(role, "a"), ..record(Vec::from_iter(short)) };
            it.undecided_audit = (letter == 'u').then(|| "no route".into());
            it
        };
        runs.chars().chain(['p'; 20]).map(of_letter).collect()
    }

    fn objections(records: &[Record]) -> String {
        let tally = Tally::of(records, &Scope::default());
        assert_eq!(tally.verdict == RunVerdict::Valid, tally.objections.is_empty());
        tally.objections.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn no_number_of_probes_makes_up_for_a_required_test_the_rounds_or_their_audits() {
        for (runs, expected) in [
            ("", ""),
            ("srRu", ""),
            ("SsrR", ""),
            ("SSr", "the standard test on a came to no verdict (too short: why)"),
            ("sCcd", ""),
            ("sCCd", "the test c on a came to no verdict (too short: why)"),
            ("srRR", "2 of 3 rounds on a came to no verdict (the last: too short: why)"),
            ("suur", "the audit of 2 of 3 rounds on a decided nothing (the last: no route)"),
        ] {
            assert_eq!(objections(&records(runs)), expected, "{runs}");
        }
    }

    #[test]
    fn one_target_does_not_make_up_for_another() {
        for runs in ["Ss", "Rrr", "urr"] {
            let mut all = records(runs);
            all[0].step.target = "b".into();
            assert!(objections(&all).contains(" on b "), "{runs}");
        }
    }

    #[test]
    fn a_standard_test_must_run_unless_it_is_impossible() {
        let late = "the standard test did not fit in the time limit";
        for (reason, expected) in [(Skip::NoTime, late), (Skip::Impossible(String::new()), "")] {
            let skipped = Skipped { label: String::new(), step: Role::StandardTest.into(), reason };
            assert_eq!(objections(&[records("r"), vec![skipped.into()]].concat()), expected);
        }
    }

    #[test]
    fn a_test_of_a_client_must_run_unless_the_client_does_not_support_it() {
        let lost = "the test c did not start, because a shard is missing or unfinished";
        for (reason, expected) in [(Skip::NoShard, lost), (Skip::Impossible(String::new()), "")] {
            let step = Role::ClientTest { name: "c".into() }.into();
            let skipped = Skipped { label: String::new(), step, reason };
            assert_eq!(objections(&[records("sd"), vec![skipped.into()]].concat()), expected);
        }
    }

    #[test]
    fn runs_of_different_builds_do_not_pass_together() {
        let mut all = records("sr");
        (all[0].builds, all[1].builds) = (vec![tikv("a", "1")], vec![tikv("a", "1")]);
        assert_eq!(objections(&all), "");
        all[5].builds = vec![tikv("a", "2")];
        assert!(objections(&all).starts_with("two runs had different builds: TiKV of a was"));
    }
}
