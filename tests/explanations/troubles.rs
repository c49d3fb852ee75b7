//! Failures without a wrong read, and the evidence around anomalies of transactions.

use super::{step, stored, text, trigger, unwrapped};
use crate::place::Place;

/// Runs the first command of a summary's row `next`.
fn next(place: &Place, summary: &str) -> String {
    let joined = summary.replace("\\\n", " ");
    let mut lines = joined.lines().skip_while(|it| !it.starts_with("next"));
    let command = lines.find_map(|it| it.trim().strip_prefix("jepsen-tikv ")).expect(summary);
    unwrapped(&place.expect(&unwrapped(command), 0))
}

#[test]
fn an_outage_has_one_length_its_beginning_and_the_voters_that_held_no_election() {
    let place = Place::new();
    let flags = "--stores 3 --keys 30 --rate 40 --nemesis pause-until-failover --time 20 --seed 1";
    let summary = place.expect(&format!("simulate --defect no-failover {flags} --fail-fast"), 3);
    let it = &stored(&place)[0];
    let pause = trigger(it).expect("the leader's pause");
    assert_eq!((text(&it["plain-name"]), text(&pause["kind"])), ("no failover", "paused"));
    let suspects = it["suspects"].as_array().expect("the followers");
    assert!(suspects.len() == 2 && !suspects.contains(&pause["store"]), "{summary}");
    assert!(text(&it["conclusion"]).contains("no election began"), "{summary}");
    let [since, paused] = [&it["since-ns"], &pause["at-ns"]].map(|it| it.as_u64().expect("a time"));
    assert!(
        since.abs_diff(paused) < 2_000_000_000 && !summary.contains("longest gap"),
        "{summary}"
    );
    let listing = next(&place, &summary);
    assert!(listing.contains(&format!("pause store-{}", pause["store"])), "{listing}");
}

#[test]
fn a_write_without_a_majority_is_marked_with_the_running_voters() {
    let place = Place::new();
    let flags = "--stores 4 --replicas 4 --keys 30 --rate 40 --nemesis pause-two --pause-ms-min 1500 \
                 --pause-ms-max 1500 --nemesis-interval 1 --time 10 --seed 1 --client direct";
    let summary = place.expect(&format!("simulate --defect commit-without-majority {flags}"), 1);
    let it = &stored(&place)[0];
    assert_eq!(step(it, "first-wrong").expect("the write")["server"]["store"], it["store"]);
    assert!(summary.contains("2 of 4 voters were running"), "{summary}");
    let listing = next(&place, &summary);
    assert!(listing.contains("WRONG write without a majority: 2 of 4 voters"), "{listing}");
}

#[test]
fn an_anomaly_after_a_failover_lists_the_kill_and_the_election() {
    let place = Place::new();
    let flags = "--workload bank --nemesis kill-one --stores 3 --rate 30 --time 15 --seed 5214";
    let summary = place.expect(&format!("simulate --defect secondary-commits-early {flags}"), 1);
    let it = &stored(&place)[0];
    let kinds: Vec<_> =
        it["events"].as_array().expect("events").iter().map(|it| &it["kind"]).collect();
    assert_eq!(kinds, ["killed", "elected"], "{summary}");
}

#[test]
fn the_drawing_and_the_listing_have_every_transaction_of_the_rule() {
    let place = Place::new();
    let flags = "--workload bank --txn-mode optimistic --nemesis abandon-transaction \
                 --nemesis-interval 1 --stores 3 --concurrency 8 --rate 40 --time 10 --seed 5216";
    let summary = place.expect(&format!("simulate --defect rollback-commits {flags}"), 1);
    assert!(text(&stored(&place)[0]["rule"]["evidence"]).contains("T4"), "{summary}");
    assert!(summary.contains("├ T4 ") && summary.contains("T4: read bank:"), "{summary}");
    let listing = next(&place, &summary);
    assert!(
        listing.contains("note T4: start") && listing.contains("more on other keys"),
        "{listing}"
    );
}
