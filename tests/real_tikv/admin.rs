//! A search of administration on real servers.

use super::execution::{kept_on_failure, programs};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn a_search_that_is_too_short_for_orders_finds_only_known_bugs_and_lacks_no_evidence() {
    kept_on_failure(|place| {
        let (_, said) = place.run(&format!(
            "test --workload admin --time 60 --seed 1 --target binaries {}",
            programs()
        ));
        let details = place.judgement().details;
        assert_eq!(
            details
                .findings
                .iter()
                .find(|it| it.cause.is_none() && it.severity != findings::Severity::Leak),
            None,
            "{said}"
        );
        assert_eq!(details.audit.expect("an audit").notes.len(), 4, "{said}");
    });
}
