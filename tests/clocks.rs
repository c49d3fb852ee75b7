//! Clocks of real processes bent by faults, on the built binary. A correct cluster stays correct,
//! also with lease reads, and the processes themselves say what their clocks showed.
//! `every_fault.rs` ends the tester in other ways.

use crate::{excerpt, needs, place::Place};
use insta::assert_snapshot;
use serde_json::{Value, json};
use std::{
    io::{BufRead, BufReader, Write},
    net::TcpStream,
    path::Path,
    time::Duration,
};

fn fault(begin_ms: u64, kind: &str, what: &Value) -> Value {
    json!({"begin-ms": begin_ms, "kind": kind, "what": what, "overlaps": begin_ms > 2_000,
           "required": false, "draw": 7})
}

#[test]
#[ignore = "long: runs real clusters"]
fn lease_reads_stay_correct_while_clocks_drift_and_jump() {
    let place = Place::new();
    let (code, said) = place.run(
        "test --nemesis clock-skew,clock-jump --read lease --stores 3 --time 40 --keys 20 \
         --rate 100 --op-timeout 5 --pause-ms-min 1500 --pause-ms-max 2500 --nemesis-interval 1 \
         --workload register --seed 1",
    );
    assert_eq!(code, Some(0), "{said}");
    for (kind, effect) in [("clock-skew", " ended "), ("clock-jump", "'s wall clock was ")] {
        let confirmed = place.confirmed(kind);
        assert!(confirmed.iter().any(|it| it.contains(effect)), "{confirmed:?}\n{said}");
    }
    assert!(said.contains("restored the clock: store-"), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

/// The slow clock is the leader's, whose lease it makes longest, and the leader is paused
/// meanwhile, so that it wakes with an old lease while another one leads.
#[test]
#[ignore = "long: runs real clusters"]
fn a_slow_leader_that_was_paused_serves_nothing_stale() {
    let place = Place::new();
    let skew = json!({"action": "clock-skew", "whom": "leader", "drift_ppm": -40_000,
                      "wall_offset_ms": -60_000, "length_ms": 9_000});
    let pause = json!({"action": "pause", "whom": "leader", "length_ms": 3_000});
    let schedule = json!([fault(1_000, "clock-skew", &skew), fault(3_000, "pause-leader", &pause)]);
    let arguments =
        "--read lease --stores 3 --regions 1 --idle-clients 10 --keys 20 --rate 200 --time 25";
    let (code, said) = place.replay(arguments, &schedule);
    assert_eq!(code, Some(0), "{said}");
    let confirmed = place.confirmed("clock-skew");
    assert!(
        confirmed.iter().any(|it| it.contains(" behind, its wall clock")),
        "{confirmed:?}\n{said}"
    );
    assert!(!place.confirmed("pause-leader").is_empty(), "{said}");
}

/// PD's wall clock jumps back and forth, and a store that is killed meanwhile serves again.
#[test]
#[ignore = "long: runs real clusters"]
fn a_jump_of_pds_wall_clock_is_seen_and_a_killed_store_keeps_its_wrong_clock() {
    let place = Place::new();
    let jump = |ms: i64| json!({"action": "clock-jump", "wall_offset_ms": ms, "length_ms": 2_000});
    let of_store = json!({"action": "clock-jump", "whom": "leader", "wall_offset_ms": 7_000_000,
                          "length_ms": 7_000});
    let kill = json!({"action": "kill", "whom": "all", "length_ms": 500});
    let schedule = json!([
        fault(1_000, "clock-jump", &jump(3_600_000)),
        fault(1_500, "clock-jump", &jump(-3_600_000)),
        fault(1_900, "clock-jump", &of_store),
        fault(7_000, "kill-all", &kill),
    ]);
    let arguments = "--stores 3 --regions 1 --keys 20 --rate 200 --time 25";
    let (code, said) = place.replay(arguments, &schedule);
    assert_eq!(code, Some(0), "{said}");
    for line in [
        "set the wall clock of PD 60 min ahead",
        "set the wall clock of PD 60 min behind",
        "restored the wall clock: PD's wall clock was 60 min",
    ] {
        assert!(said.contains(line), "{line}: {said}");
    }
    let confirmed = place.confirmed("clock-jump");
    assert_eq!(confirmed.len(), 3, "{confirmed:?}\n{said}");
    assert!(!place.confirmed("kill-all").is_empty(), "{said}");
}

/// Returns the lead of each store's wall clock over this machine's, in seconds. Their status pages
/// tell the second, which may have begun a moment ago.
#[expect(clippy::disallowed_methods, reason = "wall clocks are compared")]
fn leads_s(place: &Place) -> Vec<i64> {
    let lead = |(_, line): (String, String)| {
        let addr = line.split_once("--status-addr=")?.1.split(' ').next()?;
        let mut page = TcpStream::connect(addr).ok()?;
        page.set_read_timeout(Some(Duration::from_secs(5))).ok()?;
        page.write_all(b"GET /metrics HTTP/1.1\r\nHost: store\r\nConnection: close\r\n\r\n")
            .ok()?;
        let mut lines = BufReader::new(page).lines().map_while(Result::ok);
        let date = lines.find_map(|it| it.strip_prefix("date: ").map(str::to_owned))?;
        let date = jiff::fmt::rfc2822::parse(&date).expect("a date").timestamp();
        Some(date.as_second() - jiff::Timestamp::now().as_second())
    };
    place.processes().into_iter().filter_map(lead).collect()
}

/// Returns true if one of these clocks is far behind and the others are right.
fn only_one_is_behind(leads_s: &[i64]) -> bool {
    let behind = leads_s.iter().filter(|lead_s| **lead_s <= -4).count();
    behind == 1 && leads_s.iter().filter(|lead_s| lead_s.abs() <= 1).count() == leads_s.len() - 1
}

/// It runs at half its rate, so that it is behind by more than the seconds that pages tell.
#[test]
#[ignore = "needs libfaketime"]
fn a_real_stores_wall_clock_runs_slow_and_is_right_again_whatever_way_the_tester_ends() {
    let place = Place::new();
    let programs = place.programs();
    needs::support_for("--nemesis clock-skew");
    let skew = json!({"action": "clock-skew", "whom": "leader", "drift_ppm": -500_000,
                      "wall_offset_ms": 0, "length_ms": 14_000});
    let arguments = format!("{programs} --stores 3 --regions 1 --keys 20 --rate 100 --time 30");
    place.plan(&arguments, &json!([fault(1_000, "clock-skew", &skew)]));
    let replay = format!("replay plan.json {}", programs.trim_start_matches("--target binaries"));

    let mut tester = place.start(&replay);
    place.await_that("a clock that is behind", || only_one_is_behind(&leads_s(&place)));
    place.await_that("the end of the fault", || place.said().contains("restored the clock"));
    place.await_that("three correct clocks", || {
        let healed_s = leads_s(&place);
        healed_s.len() == 3 && healed_s.iter().all(|lead_s| lead_s.abs() <= 1)
    });
    let status = tester.wait().expect("it ends");
    assert_eq!(status.code(), Some(0), "{}", place.said());
    let confirmed = place.confirmed("clock-skew");
    assert!(confirmed[0].contains("'s wall clock was 50.0 % slow, and "), "{confirmed:?}");

    let mut tester = place.start(&replay);
    place.await_that("a clock that is behind", || only_one_is_behind(&leads_s(&place)));
    let pids: Vec<String> = place.processes().into_iter().map(|(pid, _)| pid).collect();
    tester.kill().expect("it runs");
    tester.wait().expect("it can be waited for");
    assert_eq!(place.run("heal").0, Some(0));
    assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()));
    assert_eq!(place.servers(), Vec::<String>::new());
    let is_left = |pid: &String| Path::new(&format!("/dev/shm/faketime_shm_{pid}")).exists();
    assert!(!pids.iter().any(is_left), "shared memory of the library");
}

/// The programs end at once, so nothing is tested but what comes before.
const NO_SERVERS: &str = "--target binaries --tikv-server /bin/false --pd-server /bin/false";

#[test]
#[ignore = "needs libfaketime"]
fn of_other_programs_only_wall_clocks_are_bent() {
    for nemesis in ["clock-skew", "clock-jump"] {
        needs::support_for(&format!("--nemesis {nemesis}"));
    }
    let draw = format!("plan draw --time 600 {NO_SERVERS} --nemesis");
    let schedule = |nemesis: &str| {
        let (code, drawn) = Place::new().run(&format!("{draw} {nemesis}"));
        assert_eq!(code, Some(0), "{drawn}");
        let plan: Value = serde_json::from_str(&drawn).expect("a plan");
        plan["schedule"].as_array().expect("faults").clone()
    };
    let mix = schedule("mix");
    let has =
        |family| mix.iter().any(|it| it["kind"].as_str().expect("a kind").starts_with(family));
    assert!(has("partition-") && !has("clock-"), "{mix:?}");
    let skews = schedule("clock-skew");
    assert!(skews.iter().any(|fault| fault["what"]["wall_offset_ms"] == 0), "{skews:?}");
}

#[test]
#[ignore = "needs root and libfaketime"]
fn clock_faults_of_other_programs_are_rejected_without_the_library() {
    needs::root();
    let library = targets::clocks::find_library().expect("this test needs libfaketime");
    let folder = library.parent().expect("a folder").display();
    for command in ["test", "plan draw"] {
        for nemesis in ["clock-skew", "clock-jump"] {
            let (code, output) = Place::new().run_with_mount(
                &format!("-t tmpfs none {folder}"),
                &format!("{command} {NO_SERVERS} --nemesis {nemesis}"),
            );
            assert_eq!(code, Some(64), "{output}");
            assert_snapshot!(format!("{nemesis}_without_libfaketime"), excerpt::error(&output));
        }
    }
}

#[test]
#[ignore = "needs libfaketime"]
fn a_server_that_hangs_with_the_library_is_rejected_before_it_starts() {
    let place = Place::new();
    let folder = tempfile::tempdir().expect("a directory");
    let server = folder.path().join("tikv-server");
    std::fs::write(&server, "#!/bin/sh\n[ -z \"$LD_PRELOAD\" ] || exec sleep 60\n")
        .expect("written");
    let executable = std::os::unix::fs::PermissionsExt::from_mode(0o755);
    std::fs::set_permissions(&server, executable).expect("executable");
    let programs = format!("--tikv-server {0} --pd-server {0}", server.display());
    let (code, output) =
        place.run(&format!("test --target binaries {programs} --nemesis clock-jump"));
    assert_eq!(code, Some(64), "{output}");
    assert!(output.contains("hangs with libfaketime"), "{output}");
}
