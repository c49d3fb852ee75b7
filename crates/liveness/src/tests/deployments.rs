//! Clusters with settings of their own.

use super::{History, fast, plain};
use crate::{Check, Eviction, Observation, Timing, Unchecked};
use serde_json::{Value, json};

#[test]
fn a_store_that_avoids_elections_lengthens_bounds_but_not_faults() {
    let remote = json!({"raftstore": {"raft-max-election-timeout-ticks": 1_020}});
    let timing = Timing::read(&[json!({}), remote, json!({})], &Value::Null);
    assert_eq!((timing.election_max_ms, timing.outlasts_election_ms()), (1_020_000, 30_000));
}

#[test]
fn the_first_store_to_exit_on_a_hung_disk_counts() {
    let read = |timeouts: &[&str]| {
        let stores = timeouts.iter().map(|it| json!({"raftstore": {"disk-hang-timeout": it}}));
        Timing::read(&stores.collect::<Vec<_>>(), &Value::Null).disk_hang_ms
    };
    assert_eq!(read(&["1m", "0s", "30s"]), Some(30_000));
    assert_eq!((read(&["0s"]), fast().disk_hang_ms), (None, None));
}

#[test]
fn under_dr_auto_sync_a_region_must_serve_only_with_both_sites() {
    let history = |sites: &[&str]| {
        let sites = (1..).zip(sites.iter().map(ToString::to_string)).collect();
        History::new(|it| it.timing.dr_sites = Some(sites))
    };
    let stuck = |sites, paused| {
        history(sites).pause("pause-one", paused, [10, 40]).outage([10, 41], |_| {}).stuck()
    };
    let sites: &[&str] = &["east", "east", "west"];
    assert_eq!(stuck(sites, 3), []);
    assert_eq!(stuck(sites, 2), [Check::Isolation]);
    assert_eq!(stuck(sites, 1), [Check::Failover]);
    assert_eq!(stuck(&[], 2), []);
    assert_eq!(history(&[]).outage([10, 41], |_| {}).stuck(), [Check::Service]);
}

#[test]
fn an_evicted_store_has_no_recovery_time() {
    let eviction = Eviction::new(2, "evict-slow-store-scheduler".into(), 1_800);
    let history = plain().pause("pause-one", 2, [10, 20]).pause("pause-one", 3, [30, 40]);
    let checked = history.seen(50, &Observation::Evicted(eviction.clone())).checked();
    let times: Vec<_> = checked.faults.iter().map(|it| it.recovery_ms).collect();
    assert_eq!((times, checked.evictions), (vec![None, Some(0)], vec![eviction]));
    assert_eq!(checked.violations, []);
}

#[test]
fn a_check_that_does_not_apply_neither_passes_nor_is_missing() {
    let history = || History::new(|it| it.required = Some(vec![Check::SafeTs]));
    assert_eq!(history().checked().gaps.len(), 1);
    let skipped = Unchecked::new(Check::SafeTs, "shared".into());
    let checked = history().seen(9, &Observation::Skipped(skipped.clone())).checked();
    assert_eq!((checked.gaps, checked.passed, checked.skipped), (vec![], vec![], vec![skipped]));
}
