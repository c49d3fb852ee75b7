//! Failpoints on real TiKV: a delay and a crash for each kind of trigger, the user's own, holds
//! among Raft faults, and the published plans that need one.

use super::{case::Case, execution, plans};
use crate::place::{
    Place, history_lines,
    tested::{LONG_TIME, is_tested},
};
use serde_json::{Value, json};

pub const DELAYS: Case = Case {
    name: "failpoint_delays",
    flags: "--workload bank --keys 8 --async-commit",
    faults: &[
        (
            "failpoint",
            "point=before-set-lock-in-memory victim=leader delay-ms=50",
            "delayed by 50 ms",
        ),
        ("failpoint", "point=apply_before_commit_merge delay-ms=300", "delayed by 300 ms"),
        ("failpoint", "point=apply_snap_cleanup_range delay-ms=300", "delayed by 300 ms"),
    ],
};

const CRASHES: Case = Case {
    name: "failpoint_crashes",
    flags: "--workload register",
    faults: &[
        ("failpoint", "point=raft_between_save delay-ms=null", "crashed at raft_between_save"),
        ("failpoint", "point=apply_before_split delay-ms=null", "crashed at apply_before_split"),
        ("failpoint", "point=apply_snap_cleanup_range delay-ms=null", "crashed at apply_snap_"),
    ],
};

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn delays_are_hit() {
    execution::run(&DELAYS);
}

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn crashes_are_hit_and_are_no_findings() {
    execution::run(&CRASHES);
}

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn own_points_are_set_again_after_their_crash_and_a_misspelt_one_is_not_valid() {
    let place = Place::new();
    let (tikv, pd) = (execution::binary("TIKV_SERVER"), execution::binary("PD_SERVER"));
    let (code, said) = place.run(&format!(
        "test --target binaries --tikv-server {tikv} --pd-server {pd} --stores 3 --keys 20 \
         --rate 60 --time 60 --nemesis none --failpoint raftkv_async_write=300*off->panic \
         --failpoint no_such_point=sleep(1)"
    ));
    assert_eq!(code, Some(2), "{said}");
    let verdict = place.verdict_json();
    let (crashing, misspelt) = (&verdict["modes"][0], &verdict["modes"][1]);
    assert!(crashing["times"].as_u64() > Some(0) && crashing["tries"].as_u64() > Some(3), "{said}");
    assert_eq!(misspelt["times"], 0);
    assert_eq!(verdict["reasons"].as_array().map(Vec::len), Some(1), "{said}");
}

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn raft_messages_are_filtered_while_threads_are_held() {
    execution::kept_on_failure(|place| {
        let programs = execution::programs();
        let (_, drawn) = place.run(&format!(
            "plan draw --target binaries {programs} --raft-faults --regions 2 --rate 60 --seed 1 \
             {LONG_TIME}"
        ));
        let mut plan: Value = serde_json::from_str(&drawn).expect(&drawn);
        // Every write passes this failpoint.
        plan["kind"]["raft-faults"]["episodes"] = json!([[
            {"hold-threads": ["on_handle_apply", "follower"]}, "await-hold", {"stall": ["apply", "leader", 300]},
            {"filter": {"action": "reorder", "to": "follower"}}, "split", {"wait": 800}, "heal", "release-threads"
        ]]);
        std::fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
        let begun = || {
            let history = history_lines(&place.latest());
            history.iter().filter(|it| it["f"] == "raft-episode" && it["type"] == "invoke").count()
        };
        let tester = place.start(&format!("replay plan.json {programs}"));
        let (code, said) = place.interrupt_when(tester, |it| is_tested(it) && begun() >= 8);
        println!("{said}");
        assert_eq!(code, Some(0));
        let counts = place.judgement().reports.raft_faults.expect("a report").counts;
        for counted in ["messages", "episodes", "filters", "holds", "stalls"] {
            assert!(counts.get(counted) > Some(&0), "{counted}: {counts:?}");
        }
    });
}

#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn plan_feed_lock_panic() {
    plans::replay("feed-lock-panic", |_| ());
}

/// The bug is a race with the removal of the locks in memory, so the test delays that removal.
#[test]
#[ignore = "needs real binaries with failpoints in TIKV_SERVER and PD_SERVER"]
fn plan_flashback_stays_closed() {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let delay = |place: &Place| {
        let servers = place.servers().concat();
        let address = servers.split(' ').find_map(|it| it.strip_prefix("--status-addr="))?;
        let url = format!("http://{address}/fail/keep_peer_fsm_flashback_state_false");
        let request = client::http_client(None).build().ok()?.put(url).body("20*sleep(200)");
        runtime.block_on(async { request.send().await.ok()?.error_for_status().ok() })
    };
    plans::replay("flashback-stays-closed", |place| {
        place.await_that("the failpoint", || delay(place).is_some());
    });
}
