//! A search and a replay of administration on real servers.

use super::execution::{kept_on_failure, programs};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_search_that_is_too_short_for_orders_finds_only_known_bugs_and_lacks_no_evidence() {
    kept_on_failure(|place| {
        let (_, said) = place.run(&format!(
            "test --workload admin --time 60 --seed 1 --target binaries {}",
            programs()
        ));
        let verdict = place.judgement();
        assert_eq!(
            verdict
                .findings
                .iter()
                .find(|it| it.cause.is_none() && it.severity != findings::Severity::Leak),
            None,
            "{said}"
        );
        assert_eq!(verdict.reports.audit.expect("an audit").notes.len(), 4, "{said}");
    });
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_replay_whose_change_stays_is_valid() {
    kept_on_failure(|place| {
        let plan = include_str!("../../docs/plans/pd-stale-controller-config.json")
            .replace("controller.ltb-max-wait-duration", "schedule.max-store-down-time");
        std::fs::write(place.0.path().join("plan.json"), plan).expect("written");
        let (code, said) = place.run(&format!("replay plan.json {}", programs()));
        assert_eq!(code, Some(0), "{said}");
    });
}
