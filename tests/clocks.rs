//! Clocks of real processes bent by faults, on the built binary. A correct cluster stays correct,
//! also with lease reads, and the processes themselves say what their clocks showed.
//! `every_fault.rs` ends the tester in other ways.

use crate::{
    needs,
    place::{
        Place,
        tested::{LONG_TIME, is_tested},
    },
};
use serde_json::{Value, json};
use std::{
    io::{BufRead, BufReader, Write},
    net::TcpStream,
    time::Duration,
};

fn fault(begin_ms: u64, mut entry: Value) -> Value {
    entry["begin-ms"] = json!(begin_ms);
    entry["overlaps"] = json!(begin_ms > 2_000);
    entry["draw"] = json!(7);
    entry
}

fn jump(victim: &str, offset_ms: i64, length_ms: u64) -> Value {
    json!({"fault": "clock-jump", "victim": victim, "with": {"wall-offset-ms": offset_ms},
           "length-ms": length_ms})
}

/// Replays this schedule until all of its faults are confirmed.
fn replay(place: &Place, arguments: &str, schedule: &Value) -> (Option<i32>, String) {
    place.plan(&format!("--nemesis clock-jump {arguments} {LONG_TIME}"), schedule);
    let faults = schedule.as_array().expect("faults").len();
    let tester = place.start("replay plan.json");
    place.interrupt_when(tester, |it| is_tested(it) && it.confirmed_faults().count() == faults)
}

#[test]
#[ignore = "long: runs real clusters"]
fn lease_reads_stay_correct_while_clocks_drift_and_jump() {
    let place = Place::new();
    let said = place.valid_under(
        "test --nemesis clock-skew,clock-jump --read lease --stores 3 --keys 20 \
         --rate 40 --op-timeout 5 --pause-ms-min 1500 --pause-ms-max 2500 --nemesis-interval 1 \
         --workload register --seed 1",
        &[("clock-skew", " ended "), ("clock-jump", "'s wall clock was ")],
    );
    assert!(said.contains("restored the clock: store-"), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

/// The slow clock is the leader's, whose lease it makes longest, and the leader is paused
/// meanwhile, so that it wakes with an old lease while another one leads.
#[test]
#[ignore = "long: runs real clusters"]
fn a_slow_leader_that_was_paused_serves_nothing_stale() {
    let place = Place::new();
    let skew = json!({"fault": "clock-skew", "victim": "leader", "length-ms": 9_000,
                      "with": {"drift-ppm": -40_000, "wall-offset-ms": -60_000}});
    let pause = json!({"fault": "pause-leader", "length-ms": 3_000});
    let schedule = json!([fault(1_000, skew), fault(3_000, pause)]);
    let arguments = "--read lease --stores 3 --regions 1 --idle-clients 10 --keys 20 --rate 40";
    let (code, said) = replay(&place, arguments, &schedule);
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
    let schedule = json!([
        fault(1_000, jump("pd-leader", 3_600_000, 2_000)),
        fault(1_500, jump("pd-leader", -3_600_000, 2_000)),
        fault(1_900, jump("leader", 7_000_000, 7_000)),
        fault(7_000, json!({"fault": "kill-all", "length-ms": 500})),
    ]);
    let arguments = "--stores 3 --regions 1 --keys 20 --rate 40";
    let (code, said) = replay(&place, arguments, &schedule);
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
    let lead = |(_, line): (i32, String)| {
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

/// Returns how many of three stores are nearer to a day ahead than to the true time.
fn stores_ahead(place: &Place) -> Option<usize> {
    let leads_s = leads_s(place);
    (leads_s.len() == 3).then(|| leads_s.iter().filter(|it| **it > DAY_S / 2).count())
}

const DAY_S: i64 = 86_400;

#[test]
#[ignore = "long: runs real clusters"]
fn only_the_victim_has_a_wrong_clock_and_a_killed_tester_leaves_nothing() {
    let place = Place::new();
    let programs = place.programs();
    let arguments = format!(
        "{programs} --nemesis clock-jump --stores 3 --regions 1 --keys 20 --rate 40 --time 600"
    );
    place.plan(&arguments, &json!([fault(1_000, jump("leader", DAY_S * 1_000, 500_000))]));
    let replay = format!("replay plan.json {}", programs.trim_start_matches("--target binaries"));
    let mut tester = place.start(&replay);
    place.await_that("a clock that is ahead", || stores_ahead(&place) == Some(1));
    tester.kill().expect("it runs");
    tester.wait().expect("it can be waited for");
    assert_eq!(place.run("heal").0, Some(0));
    assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()));
    assert_eq!(place.servers(), Vec::<String>::new());
}

/// Draws a plan for programs that only print their version.
const DRAW: &str =
    "plan draw --time 600 --target binaries --tikv-server /bin/true --pd-server /bin/true";

#[test]
fn a_mix_on_real_binaries_has_clock_faults_only_if_they_are_named() {
    for (nemesis, expected) in [("mix", false), ("mix,clock-skew", true)] {
        let (code, plan) = Place::new().run(&format!("{DRAW} --seed 1 --nemesis {nemesis}"));
        assert_eq!((code, plan.contains("drift-ppm")), (Some(0), expected), "{plan}");
    }
}

#[test]
#[ignore = "needs root"]
fn the_library_loads_from_a_directory_that_is_mounted_noexec() {
    needs::root();
    let (code, output) = Place::new().run_with_mount(
        "-t tmpfs -o noexec none \"$PWD\" && cd \"$PWD\" && export TMPDIR=\"$PWD\"",
        &format!("{DRAW} --nemesis clock-skew"),
    );
    assert_eq!(code, Some(0), "{output}");
}

#[test]
fn the_summary_reports_excessive_drift() {
    for (flag, expected) in [("", false), ("--clock-drift 90", true)] {
        let (_, output) = Place::new().run(&format!(
            "simulate --nemesis clock-skew --read lease --stores 3 --keys 5 --rate 20 --time 10 \
             --seed 1 {flag}"
        ));
        assert!(output.contains("VALID"), "{output}");
        assert_eq!(output.contains("exceeded TiKV's assumption"), expected, "{output}");
    }
}
