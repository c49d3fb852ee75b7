//! The search of interleavings, with the requests that only real TiKV serves.

use super::execution::{kept_on_failure, programs};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_search_completes_its_episodes_and_finds_only_known_bugs() {
    kept_on_failure(|place| {
        let flags = format!("--target binaries --interleave --time 20 --seed 1 {}", programs());
        let (_, said) = place.run(&format!("test {flags}"));
        let verdict = place.judgement();
        assert_eq!(verdict.findings.iter().find(|it| it.is_new_failure()), None, "{said}");
        let totals = verdict.reports.interleavings.expect("totals").totals;
        assert!(totals.episodes > 0 && totals.incomplete == 0, "{said}");
    });
}
