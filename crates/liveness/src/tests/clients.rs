//! Clients that keep failing while a store is down.

use super::*;
use crate::FailureStreak;

/// A request fails in each of these seconds.
fn streak(seconds: impl IntoIterator<Item = u64>) -> FailureStreak {
    let sent_ns = seconds.into_iter().map(|at_s| at_s * SECOND).collect();
    FailureStreak { sent_ns, timeout_ms: 2_000, ..FailureStreak::default() }
}

fn misses(history: History, streak: FailureStreak) -> bool {
    !history.checker().missed_failovers(&[streak]).is_empty()
}

/// The leader is paused from 10 to 70 s, and another serves from this time on.
fn failing_over(history: History, served_s: u64) -> History {
    let paused = history.pause("pause-leader", 1, [10, 70]);
    paused.outage([10, served_s], |outage| outage.leader_after = Some(2))
}

#[test]
fn a_client_must_follow_the_new_leader_within_the_bound() {
    assert!(!misses(failing_over(plain(), 12), streak(10..22)));
    assert!(misses(failing_over(plain(), 12), streak(10..23)));
    let strict = || History::new(|setup| setup.failover_max_ms = Some(5_000));
    assert!(!misses(failing_over(strict(), 12), streak(10..16)));
    assert!(misses(failing_over(strict(), 12), streak(10..17)));
}

#[test]
fn a_stale_route_a_backoff_and_leftover_locks_are_no_missed_failover() {
    assert!(!misses(failing_over(plain(), 12), streak([40, 60])));
    assert!(!misses(failing_over(plain(), 30), streak(10..50)));
    assert!(misses(failing_over(plain(), 30), streak(10..52)));
    let of_transactions = |end_s| FailureStreak { is_transactional: true, ..streak(10..end_s) };
    assert!(!misses(failing_over(plain(), 12), of_transactions(42)));
    assert!(misses(failing_over(plain(), 12), of_transactions(43)));
}

#[test]
fn a_client_is_not_blamed_without_evidence_that_the_cluster_served() {
    let slow_disk = json!({ "stores": [{ "id": 2 }] });
    let steps = ["start-slow-disk", "stop-slow-disk"];
    for history in [
        plain(),
        History(Vec::new()).pause("pause-leader", 1, [10, 70]),
        failing_over(plain(), 71),
        failing_over(plain(), 12).fault("slow-disk", steps, [5, 75], slow_disk),
        failing_over(plain(), 12).outage([13, 69], |outage| outage.region = 8),
    ] {
        assert!(!misses(history, streak(10..70)));
    }
    assert!(!misses(failing_over(plain(), 12), streak([60, 40, 20])));
}
