//! Faults of background work. A region of this cluster must serve within half a minute.

use super::*;

fn stall(history: History, pool: &str, store: u64, seconds: [u64; 2]) -> History {
    let steps = ["start-cpu-pressure", "stop-cpu-pressure"];
    history.fault("stall", steps, seconds, json!({ "pool": pool, "stores": [{ "id": store }] }))
}

#[test]
fn a_region_must_serve_during_every_fault_of_a_log_backup() {
    let steps = ["start-backup-fault", "stop-backup-fault"];
    let paused = plain().fault("pause-log-backup", steps, [10, 90], json!({ "stores": [] }));
    assert_eq!(paused.outage([10, 90], |_| {}).stuck(), [Check::Service]);
}

#[test]
fn a_background_stall_explains_an_outage_of_its_own_length_on_its_own_store() {
    let stuck =
        |store, end_s| stall(plain(), "gc", store, [10, 70]).outage([10, end_s], |_| {}).stuck();
    assert_eq!(stuck(1, 72), []);
    assert_eq!(stuck(1, 130), [Check::Service]);
    assert_eq!(stuck(9, 72), [Check::Service]);
}

#[test]
fn only_foreground_stalls_start_a_bound_again() {
    let stuck = |pool| {
        let begins = (10..90).step_by(5);
        let stalled = begins.fold(plain(), |all, at_s| stall(all, pool, 1, [at_s, at_s + 4]));
        stalled.outage([10, 90], |_| {}).stuck()
    };
    assert_eq!(stuck("apply"), []);
    assert_eq!(stuck("resolved-ts"), [Check::Service]);
}
