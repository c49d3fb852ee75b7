//! Aimed faults on real TiKV, for each kind of victim, while subscribers follow the change feed.

use super::execution::{kept_on_failure, programs};
use crate::place::tested::{has_confirmed, is_tested};

#[test]
#[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
fn faults_hit_their_victims_and_the_change_feed_misses_nothing() {
    // Each with a part of its effects, and the number of stores that it hits.
    let faults = [
        ("isolate@leader", "held back", 1),
        ("kill@zone-a", "", 1),
        ("restart@follower", "", 1),
        ("pause@pd-leader", "was paused", 0),
        ("partition@store-1/pd", "held back", 1),
        ("delay@store-1=400ms", "ms longer on average", 1),
    ];
    let test = format!(
        "test --target binaries {} --nemesis {} --stores 3 --zones 3 --workload txn-register \
         --change-feed --keys 50 --rate 20 --concurrency 4 --nemesis-interval 2 \
         --pause-ms-min 2500 --pause-ms-max 3000 --seed 1",
        programs(),
        faults.map(|it| it.0).join(",")
    );
    kept_on_failure(|place| {
        let (code, said) = place.run_until(&test, |it| {
            is_tested(it) && faults.iter().all(|(name, effect, _)| has_confirmed(it, name, effect))
        });
        println!("{said}");
        assert_eq!(code, Some(0));
        let verdict = place.judgement();
        for (name, _, stores) in faults {
            let mut seen = verdict.nemesis.faults.iter().map(|it| &it.seen);
            let seen = seen.find(|it| it.name == name && it.confirmed).expect(name);
            assert_eq!(seen.stores.len(), stores, "{name}");
        }
        assert!(verdict.reports.change_feed.expect("a feed").observed.counts["versions"] > 0);
    });
}
