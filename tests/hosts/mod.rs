//! Faults on a cluster of several hosts, each with its own systemd and sshd.

mod testbed;

use crate::place::{Place, assert_confirmed, end_by, history_lines, tested::is_tested};
use nix::sys::signal::Signal;
use serde_json::{Value, json};
use std::{fs, io::Write, process::Child};
use testbed::{HOSTS, TOPOLOGY, Testbed, with_testbed};

/// Longer than any test.
const FOR_GOOD_MS: u64 = 3_000_000;
/// Four times the longest interval between two heartbeats on any link.
const LENGTH_MS: u64 = 2_000;

/// Returns a plan's entry for a fault, without its name and its start.
fn entry(length_ms: u64, mut fields: Value) -> Value {
    fields["length-ms"] = length_ms.into();
    fields
}

/// Waits until the latest run has completed each of these steps for the fault at this place.
fn await_steps(testbed: &Testbed, tester: &mut Child, steps: &[(usize, &str)]) {
    testbed.place.await_that(&format!("{steps:?}"), || has_steps(&testbed.place, tester, steps));
}

fn has_steps(place: &Place, tester: &mut Child, steps: &[(usize, &str)]) -> bool {
    assert_eq!(tester.try_wait().expect("a status"), None, "{}", place.said());
    let history = history_lines(&place.latest());
    let count = |(fault, step): &(usize, &str)| {
        history.iter().filter(|it| it["f"] == *step && it["value"]["fault"] == *fault).count()
    };
    place.said().contains("clients and faults") && steps.iter().all(|it| count(it) == 2)
}

/// Injects each of these faults once, and asserts that it shows an effect with these words.
fn assert_effects(testbed: &Testbed, faults: &[(&str, Value, &str)]) {
    let mut schedule: Vec<_> = faults.iter().map(|it| (it.0, it.1.clone(), false)).collect();
    // It begins when all others are healed.
    schedule.push(("pause-one", entry(500, json!({})), false));
    let mut tester = testbed.replay("mix", &schedule);
    await_steps(testbed, &mut tester, &[(faults.len(), "resume")]);
    let (code, said) = testbed.place.interrupt_when(tester, is_tested);
    assert_eq!(code, Some(0), "{said}");
    let recorded = |name| nemesis::Fault::named(name).expect(name).recorded_name(&[]);
    let effects: Vec<_> = faults.iter().map(|it| (recorded(it.0), it.2)).collect();
    assert_confirmed(&testbed.place, &effects, &said);
    assert!(said.contains("  198.18.50.4: tikv-20160, tikv-20161"), "{said}");
    assert!(said.contains("replicas of 1 region agree"), "{said}");
}

#[test]
#[ignore = "needs root, systemd, sshd and nftables"]
fn network_and_disk_faults_show_their_effects() {
    let cut = |name| (name, entry(LENGTH_MS, json!({})), "dropped");
    let loss = json!({"with": {"lost-per-mille": 300, "twice-per-mille": 0, "late-per-mille": 0,
                               "late-ms-max": 1}});
    let leader = json!({"victim": "leader"});
    let slow = json!({"victim": "leader", "with": {"times": 400}});
    // Those that need the clients' writes come before the partitions, which break connections.
    let faults = [
        ("slow-disk", entry(LENGTH_MS, slow), "2 IOPS, was blocked"),
        ("hung-disk", entry(LENGTH_MS, leader), "without I/O"),
        ("slow-network", entry(LENGTH_MS, json!({"with": {"kib-per-s": 4}})), "above 4 KiB/s"),
        ("lose-messages", entry(LENGTH_MS, loss), "dropped"),
        cut("partition-leader"),
        cut("partition-halves"),
        cut("partition-ring"),
        cut("partition-bridge"),
        cut("partition-one-way"),
        cut("partition-pd"),
        cut("partition-pd-leader"),
    ];
    with_testbed(|testbed| {
        testbed.replicate_everywhere();
        assert_effects(testbed, &faults);
    });
}

#[test]
#[ignore = "needs root, systemd, sshd and nftables"]
fn process_faults_show_their_effects_and_crashes_are_diagnosed() {
    let faults = [
        ("pause-one", entry(500, json!({})), ""),
        ("kill-host", entry(500, json!({})), "killed host 198.18.50."),
        ("kill-zone", entry(500, json!({})), "killed zone "),
        ("kill-pd-leader", entry(500, json!({})), "was down"),
        ("pause-pd-leader", entry(500, json!({})), "was paused"),
    ];
    with_testbed(|testbed| {
        let check = testbed.command(&format!("target-check --target attach {TOPOLOGY}")).output();
        let check = check.expect("it runs");
        let rows = String::from_utf8_lossy(&check.stdout);
        assert!(check.status.success(), "{check:?}");
        assert_eq!(rows.matches(": pause, kill, network, disk, log").count(), 4, "{rows}");
        assert_wrong_host_is_rejected(testbed);
        assert_effects(testbed, &faults);
        assert_crash_is_diagnosed(testbed);
        assert_failed_restart_is_diagnosed(testbed);
    });
}

/// Another host has a store on the same port, which must not be taken for this one.
fn assert_wrong_host_is_rejected(testbed: &Testbed) {
    let cluster = testbed.path("bed/tiup/storage/cluster/clusters/testbed/meta.yaml");
    let right = fs::read_to_string(&cluster).expect("a topology");
    let store = "- host: 198.18.50.1\n      port: 20160\n";
    let wrong = right.replace(store, &format!("{store}      manage_host: 198.18.50.2\n"));
    assert_ne!(wrong, right);
    fs::write(&cluster, wrong).expect("written");
    let check = testbed.command(&format!("target-check --target attach {TOPOLOGY}")).output();
    fs::write(&cluster, right).expect("written");
    let check = check.expect("it runs");
    assert!(!check.status.success() && format!("{check:?}").contains("manage_host"), "{check:?}");
}

fn assert_failed_restart_is_diagnosed(testbed: &Testbed) {
    let (place, script) = (&testbed.place, testbed.path("bed/host1/tikv-20160/run.sh"));
    let intact = fs::read_to_string(&script).expect("a script");
    fs::write(&script, intact.replace("/mnt/tikv-20160", "/dev/null")).expect("written");
    let kill = ("kill@host-198.18.50.1", entry(500, json!({})), false);
    let mut tester = testbed.replay("kill@host-198.18.50.1", &[kill]);
    await_steps(testbed, &mut tester, &[(0, "start")]);
    assert_eq!(end_by(Signal::SIGINT, &mut tester), Some(3), "{}", place.said());
    assert!(place.said().contains("CRASHED"), "{}", place.said());
    fs::write(&script, intact).expect("written");
    testbed.on(1, "systemctl restart tikv-20160");
}

fn assert_crash_is_diagnosed(testbed: &Testbed) {
    let (mut tester, place) = (testbed.replay("none", &[]), &testbed.place);
    await_steps(testbed, &mut tester, &[]);
    let log =
        fs::File::options().append(true).open(testbed.path("bed/host4/tikv-20161/log/tikv.log"));
    let record = "[2026/01/01 00:00:00.000 +00:00] [FATAL] [lib.rs:1] [\"index out of range\"]";
    writeln!(log.expect("a log"), "{record}").expect("written");
    testbed.on(4, "systemctl kill -s ABRT tikv-20161");
    place.await_that("the crash", || place.said().contains("index out of range"));
    testbed.on(4, "systemctl restart tikv-20161");
    assert_eq!(end_by(Signal::SIGINT, &mut tester), Some(3), "{}", place.said());
}

/// Kills a tester while it has a fault of every mechanism active.
fn abandon_faults(testbed: &Testbed) {
    let lasting = |name, fields| (name, entry(FOR_GOOD_MS, fields), true);
    // A fault waits until PD names the region's leader. So that leader keeps its majority, PD's own
    // is spared, and the stores are cut off from PD last.
    let faults = [
        lasting("pause@follower", json!({})),
        lasting("kill@follower", json!({})),
        lasting("slow-disk", json!({"victim": "leader", "with": {"times": 10}})),
        lasting("kill@pd-follower", json!({})),
        lasting("partition-pd", json!({})),
    ];
    let nemesis = "pause@follower,kill@follower,slow-disk,kill@pd-follower,partition-pd";
    let steps = ["pause", "kill", "start-slow-disk", "kill-pd", "start-partition"];
    let mut tester = testbed.replay(nemesis, &faults);
    await_steps(testbed, &mut tester, &steps.into_iter().enumerate().collect::<Vec<_>>());
    // The stores of host 4 are cut off from PD, but other programs there reach its live members.
    assert!(HOSTS.iter().all(|host| testbed.on(*host, "nft list tables").contains("jepsen_tikv")));
    let reach =
        "for pd in 1 2 3; do timeout 20 bash -c \": </dev/tcp/198.18.50.$pd/2379\" && echo; done";
    assert_eq!(testbed.on(4, reach), "\n\n", "{}", testbed.place.said());
    tester.kill().expect("killed");
    tester.wait().expect("a status");
}

#[test]
#[ignore = "needs root, systemd, sshd and nftables"]
fn hosts_recover_from_a_killed_tester_by_heal_and_by_themselves() {
    with_testbed(|testbed| {
        let place = &testbed.place;
        testbed.replicate_everywhere();
        abandon_faults(testbed);
        let (code, said) = place.run("heal");
        assert_eq!(code, Some(0), "{said}");
        for undone in
            ["resumed store-", "restarted store-", "restarted pd", "I/O limit", "rules of"]
        {
            assert!(said.contains(undone), "{undone}: {said}");
        }
        assert!(testbed.is_clean(), "{said}");

        abandon_faults(testbed);
        assert!(!testbed.is_clean());
        place.await_that("the hosts' timers", || testbed.is_clean());
        let (code, said) = place.run("heal");
        assert!(code == Some(0) && !said.contains(" on 198.18.50."), "{said}");
    });
}

#[test]
fn a_plan_cannot_name_a_topology() {
    let place = Place::new();
    let (_, drawn) = place.run("plan draw --nemesis none");
    let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
    plan["config"]["target"] = json!({"kind": "attach", "pd": ["127.0.0.1:1"], "keep-keys": false,
        "ssh": ["topology=hosts.yaml"], "ssh-command": ["ssh"]});
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    for flags in ["", "--pd 127.0.0.1:1 --allow-faults"] {
        let (code, said) = place.run(&format!("replay plan.json {flags}"));
        assert!(code == Some(64) && said.contains("--topology hosts.yaml"), "{said}");
    }
}
