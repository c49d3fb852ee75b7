//! What must hold for every check, on its sample.

mod cases;
mod explained;
mod figures;
pub(crate) mod samples;
mod verdicts;

use crate::{RunVerdict, Verdict};
use proptest::{collection::vec, prelude::*, test_runner::RngSeed};
use samples::{Run, Sample, traffic};
use std::{collections::BTreeSet, path::Path};

/// The checks that find what happens, and have no evidence to demand.
const WITHOUT_EVIDENCE: [&str; 7] = [
    "operations",
    "majority",
    "former-leaders",
    "processes",
    "client-calls",
    "suspensions",
    "fail-fast",
];

pub(super) fn complete(sample: &Sample) -> Run {
    sample.complete.clone().with(&sample.others)
}

fn failures(assessed: &Verdict) -> BTreeSet<String> {
    let failures = assessed.findings.iter().filter(|it| it.severity.is_failure());
    failures.map(|it| format!("{} {} {:?}", it.check, it.identity, it.known)).collect()
}

#[test]
fn every_check_has_a_sample_and_says_what_it_is_obliged_to_see() {
    let (samples, nothing) = (samples::all(), evidence::Header::default());
    let checks = super::all(&nothing, Path::new("history.jsonl"));
    let names: BTreeSet<&str> = checks.iter().map(|it| it.name()).collect();
    assert_eq!(names, samples.iter().map(|it| it.check).collect());
    assert_eq!(names.len(), checks.len());
    for check in checks {
        let sample = samples.iter().find(|it| it.check == check.name()).expect("a sample");
        let stored = histories::Header { fields: sample.complete.header.clone() };
        let obliged = check.obliged(&evidence::Header::read(&stored));
        assert_eq!(obliged.is_none(), WITHOUT_EVIDENCE.contains(&check.name()), "{}", check.name());
        // An empty header promises nothing.
        assert_eq!(
            check.obliged(&nothing).is_some(),
            check.name() == "traffic",
            "{}",
            check.name()
        );
    }
}

#[test]
fn complete_evidence_is_valid_and_covered() {
    for sample in samples::all().iter().filter(|it| it.check != "scenario") {
        let assessed = complete(sample).assess();
        assert_eq!(assessed.findings, [], "{}", sample.check);
        assert!(assessed.reasons.is_empty() && !assessed.has_gap(), "{}", sample.check);
        let covered = assessed.checks.iter().find(|it| it.check == sample.check);
        let is_covered = covered.is_some_and(|it| it.obliged.is_some() && !it.covered.is_empty());
        assert_eq!(is_covered, !WITHOUT_EVIDENCE.contains(&sample.check), "{}", sample.check);
    }
}

#[test]
fn a_check_without_its_evidence_makes_the_run_unknown_and_is_named() {
    for sample in samples::all().iter().filter(|it| !WITHOUT_EVIDENCE.contains(&it.check)) {
        let empty = Run { header: sample.complete.header.clone(), ..Run::default() };
        let assessed = empty.with(&sample.others).assess();
        assert_eq!(assessed.result(), RunVerdict::Unknown, "{}", sample.check);
        let own = assessed.findings.iter().find(|it| it.check == sample.check).expect(sample.check);
        assert!(assessed.reasons.contains(&own.reason()), "{}", sample.check);
        let gaps = assessed.of_kind(findings::Kind::MissingEvidence);
        assert!(gaps.filter(|it| it.check == sample.check).count() <= 1, "{}", sample.check);
        let coverage = assessed.checks.iter().find(|it| it.check == sample.check);
        // An unplayed scenario is recorded as a result that says so.
        let may_count = sample.check == "scenario";
        assert!(coverage.is_some_and(|it| it.covered.is_empty() || may_count), "{coverage:?}");
    }
}

#[test]
fn a_violation_is_a_failure_of_its_check() {
    for sample in samples::all().iter().filter(|it| !it.violation.is_empty()) {
        let assessed = complete(sample).with(&sample.violation).assess();
        let first = assessed.findings.first().expect(sample.check);
        assert!(first.check == sample.check && first.severity.is_failure(), "{first:?}");
        assert!(assessed.failure().is_some(), "{}", sample.check);
    }
}

#[test]
fn a_crash_explains_only_its_own_stores_unread_replicas() {
    for (store, is_missing) in [(3, false), (2, true)] {
        let unread = [3, store].map(|it| serde_json::json!({ "store": it, "reason": "refused" }));
        let compared = serde_json::json!({ "comparison": {
            "regions": 1, "replicas": 2, "keys": 1, "differing-keys": 0, "not-compared": unread
        } });
        let run = Run::default()
            .with(&traffic())
            .with(&samples::exit(5, "crash", "boom"))
            .with(&samples::nemesis(9, "replica-comparison", compared));
        assert_eq!(run.assess().has(findings::Kind::MissingEvidence), is_missing);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(59),
        failure_persistence: None,
        ..ProptestConfig::with_cases(24)
    })]

    #[test]
    fn removing_or_truncating_evidence_never_gives_valid(
        removed in vec(any::<prop::sample::Index>(), 1..3), truncates in any::<bool>(),
    ) {
        for sample in samples::all().iter().filter(|it| !WITHOUT_EVIDENCE.contains(&it.check)) {
            let mut run = sample.complete.clone();
            for at in &removed {
                // An operation or observation is two events.
                let Some(at) = (!run.events.is_empty()).then(|| at.index(run.events.len() / 2) * 2) else { break };
                let end = if truncates { run.events.len() } else { at + 2 };
                run.events.drain(at..end);
            }
            // Subscriptions overlap, so only the feed's end is needed for certain.
            run.feed.truncate(removed[0].index(run.feed.len().max(1)));
            let verdict = run.with(&sample.others).assess().result();
            prop_assert_ne!(verdict, RunVerdict::Valid, "{}", sample.check);
        }
    }

    #[test]
    fn a_violation_hides_no_other(chosen in vec(any::<bool>(), 32), lacks in vec(any::<bool>(), 32)) {
        let samples = samples::all();
        let (mut all, mut expected) = (Run::default().with(&traffic()), BTreeSet::new());
        let failing = samples.iter().filter(|it| !it.violation.is_empty());
        for (sample, _) in failing.zip(chosen).filter(|it| it.1) {
            expected.extend(failures(&complete(sample).with(&sample.violation).assess()));
            all.header.extend(sample.complete.header.clone());
            all = all.with(&sample.complete.events).with(&sample.violation);
        }
        // Nor does missing evidence, and no failure hides that.
        let promising = ["key-count", "modes", "end", "change-feed"].into_iter().zip(lacks);
        let lacking: Vec<&str> = promising.filter(|it| it.1).map(|it| it.0).collect();
        for sample in samples.iter().filter(|it| lacking.contains(&it.check)) {
            all.header.extend(sample.complete.header.clone());
        }
        let assessed = all.assess();
        prop_assert_eq!(failures(&assessed), expected);
        for check in lacking {
            prop_assert!(assessed.findings.iter().any(|it| it.check == check), "{}", check);
        }
    }
}
