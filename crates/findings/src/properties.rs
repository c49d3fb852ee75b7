//! Seeded properties of the verdict: adding a finding never hides another.

use crate::{
    Failure, Finding, Kind, RunVerdict, Severity, Standing,
    known::{self, Circumstances},
    standing, verdict,
};
use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};

fn finding() -> impl Strategy<Value = Finding> {
    use Kind::{
        AfterExit, Crash, Episode, Exit, Isolation, MissingEvidence, OldValue, Stall, Unhealthy,
        Vacuous, Violation,
    };
    let kinds = vec![
        OldValue,
        Isolation,
        Violation,
        Episode,
        Crash,
        Stall,
        Vacuous,
        MissingEvidence,
        Exit,
        AfterExit,
        Unhealthy,
    ];
    let of_episodes = vec![Severity::WrongData, Severity::Crash, Severity::Stall, Severity::Leak];
    let details = vec!["a", "b", "left: MiniLock"];
    let causes = vec![None, Some("foreign-rollback"), Some("no-such-bug")];
    (select(kinds), select(of_episodes), select(details), select(causes)).prop_map(
        |(kind, severity, detail, cause)| {
            let mut finding = Finding::new(kind, detail, "").distinguished_by(detail);
            if kind == Episode {
                (finding.severity, finding.cause) = (severity, cause.map(str::to_owned));
            }
            finding
        },
    )
}

fn marked(mut findings: Vec<Finding>) -> Vec<Finding> {
    known::mark(&mut findings, known::REGISTRY, &Circumstances::default());
    findings
}

fn badness(verdict: RunVerdict) -> Option<usize> {
    let order = [RunVerdict::Valid, RunVerdict::Unknown, RunVerdict::Stuck, RunVerdict::Invalid];
    order.iter().position(|it| *it == verdict)
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(59),
        failure_persistence: None,
        ..ProptestConfig::with_cases(2_000)
    })]

    #[test]
    fn adding_a_finding_hides_no_other(
        others in vec(finding(), 0..5), added in finding(), place in 0..5_usize,
    ) {
        let (mut all, place) = (others.clone(), place.min(others.len()));
        all.insert(place, added);
        let (before, mut after) = (marked(others), marked(all));
        prop_assert!(badness(verdict(&after)) >= badness(verdict(&before)));
        prop_assert!(standing(&after) >= standing(&before));
        prop_assert!(Failure::of(&before).is_none_or(|it| it.recurs_in(&after)));
        after.remove(place);
        prop_assert_eq!(after, before);
    }

    #[test]
    fn the_verdict_the_standing_and_the_failure_agree(findings in vec(finding(), 0..5)) {
        let findings = marked(findings);
        let verdict = verdict(&findings);
        prop_assert_eq!(verdict == RunVerdict::Valid, standing(&findings) == Standing::Valid);
        let has_failed = matches!(verdict, RunVerdict::Invalid | RunVerdict::Stuck);
        prop_assert_eq!(Failure::of(&findings).is_some(), has_failed);
    }
}
