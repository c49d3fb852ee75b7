//! Churn moves, merges and splits the regions of raw and transactional keys, while servers are killed.

use super::execution::{kept_on_failure, programs};

fn churns(flags: &str) {
    let test = format!(
        "test --target binaries {} --stores 4 --keys 30 --rate 30 --time 45 --seed 1 {flags}",
        programs()
    );
    kept_on_failure(|place| {
        let (code, output) = place.run(&test);
        assert_eq!(code, Some(0), "{output}");
        let run = place.judgement();
        let [churn, next, ..] = &run.nemesis.faults[..] else { panic!("{output}") };
        assert!(churn.seen.confirmed && next.seen.end_ns < churn.seen.end_ns, "{output}");
        let counts = churn.seen.effects[0].split(", ").filter(|it| !it.starts_with("0 "));
        assert_eq!(counts.count(), 4, "{output}");
    });
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn raw_keys_churn_while_stores_are_killed() {
    churns("--nemesis churn,kill-one");
}

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn transactional_keys_churn_across_elections_of_pd() {
    // A new leader of PD needs several seconds before it schedules anything.
    churns(
        "--nemesis churn,kill-pd-leader --nemesis-interval 10 --pd-count 3 --workload txn-register \
         --api-version 2",
    );
}
