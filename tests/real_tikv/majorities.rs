//! Each state of a replica change can be held on real TiKV, and puts its majority to the test.

use super::execution::{kept_on_failure, programs};
use crate::place::tested::{has_confirmed, is_tested};
use findings::Status;

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn every_state_is_held_and_no_transaction_commits_without_a_majority() {
    let faults = [
        ("pause-with-learner", "and a learner"),
        ("pause-even-voters", "has voters on"),
        ("pause-in-joint", "outgoing voters"),
        ("pause-after-demotion", "and a learner"),
        ("pause-after-removal", "has voters on"),
        ("pause-until-failover", "moved from"),
    ];
    let test = format!(
        "test --target binaries {} --nemesis {} --stores 4 --workload txn-register --keys 50 \
         --rate 20 --nemesis-interval 1 --fault-length 2s --seed 1",
        programs(),
        faults.map(|(name, _)| name).join(",")
    );
    kept_on_failure(|place| {
        let (code, output) = place.run_until(&test, |it| {
            is_tested(it) && faults.iter().all(|(name, effect)| has_confirmed(it, name, effect))
        });
        assert_eq!(code, Some(0), "{output}");
        let goals = place.judgement().requests;
        let majority = goals.iter().find(|it| it.name == "majority").map(|it| it.result);
        assert_eq!(majority, Some(Status::Passed), "{output}");
    });
}
