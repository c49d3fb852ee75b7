//! No excuse hides another failure: an independent one that is added to an excused run still fails
//! the search. `limits` has the failures that come as close to each excuse as they can.

mod lagging;
mod limits;
mod runs;

use crate::{
    Verdict,
    checks::tests::samples::{self, Run},
};
use findings::{
    Finding, Gap, Standing,
    excuse::Ground,
    known::{self, REGISTRY},
    known_names, standing,
};
use proptest::{collection::vec, prelude::*, sample::Index, test_runner::RngSeed};
use runs::{Excused, excused, failures};
use std::collections::BTreeSet;

/// The ledger's rule for one run of a search.
fn passes(findings: &[Finding]) -> bool {
    match standing(findings) {
        Standing::Failed => false,
        Standing::Undecided => Gap::of(findings).0.is_tolerated(),
        _ => true,
    }
}

/// Assesses a run as a nightly run does, which knows what it was started to show.
fn assess(run: &Run, case: &Excused) -> Verdict {
    let mut assessed = run.assess();
    let mut circumstances = assessed.circumstances();
    circumstances.client = run.header.get("client").and_then(|it| it.as_str()).unwrap_or("").into();
    circumstances.reproducer_of = Some(case.name.into());
    known::mark(&mut assessed.findings, REGISTRY, &circumstances);
    assessed
}

#[test]
fn every_ground_and_every_known_bug_has_an_excused_run_with_its_evidence() {
    let (mut grounds, mut bugs) = (BTreeSet::new(), BTreeSet::new());
    for case in excused() {
        let verdict = assess(&case.run, case);
        assert!(!verdict.findings.iter().any(Finding::is_new_failure), "{}", case.name);
        let all = verdict.findings.iter().chain(&verdict.excused);
        let excuses: Vec<_> = all.flat_map(|it| &it.excuses).collect();
        assert!(!excuses.is_empty(), "{}", case.name);
        assert!(excuses.iter().all(|it| !it.evidence.is_empty()), "{}", case.name);
        grounds.extend(excuses.iter().map(|it| it.ground));
        bugs.extend(known_names(&verdict.findings).into_iter().map(str::to_owned));
    }
    assert_eq!(grounds, Ground::ALL.into());
    for bug in REGISTRY {
        let matcher = bug.matcher;
        let can_excuse = matcher.traced || matcher.crash.is_some() || !matcher.kinds.is_empty();
        assert_eq!(bugs.contains(bug.name), can_excuse, "{}", bug.name);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(105),
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(1)
    })]

    #[test]
    fn an_independent_failure_still_fails_the_search(
        draws in vec((10..230_u64, any::<Index>()), excused().len()),
    ) {
        let samples = samples::all().iter().filter(|it| !it.violation.is_empty());
        // These have a failure above, or their sample is a known bug.
        let own = ["operations", "liveness", "interleavings"];
        let samples: Vec<_> = samples.filter(|it| !own.contains(&it.check)).collect();
        let majority = samples.iter().find(|it| it.check == "majority");
        for (case, (at_s, drawn)) in excused().iter().zip(draws) {
            let mut failures = failures(at_s);
            let others = majority.into_iter().chain([drawn.get(&samples)]);
            failures.extend(others.copied().map(runs::of_sample));
            for failure in failures.iter().filter(|it| !case.cannot_tell.contains(&it.name)) {
                let mut run = case.run.clone().with(&failure.run.events);
                run.header.extend(failure.run.header.clone());
                let findings = assess(&run, case).findings;
                let is_found = |it: &Finding| it.check == failure.check && it.is_new_failure();
                prop_assert!(
                    findings.iter().any(is_found) && !passes(&findings),
                    "{} hides {}: {:#?}", case.name, failure.name, findings
                );
            }
        }
    }
}
