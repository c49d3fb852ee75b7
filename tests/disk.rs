//! Faults of disks on real processes, on the built binary. Each has its effect, and is healed after
//! a normal end, Ctrl-C and kill -9; a correct cluster is valid under all of them.

use crate::{
    excerpt, needs,
    place::{
        Place,
        tested::{LONG_TIME, is_tested},
    },
    transcript::Transcript,
};
use insta::assert_snapshot;
use nemesis::{Family, FaultSpec};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::{Value, json};
use std::{fs, process::Child, time::Duration};

/// Few keys, which are loaded quickly, and faults long enough to be noticed.
const SMALL: &str = "--keys 20 --rate 30 --concurrency 4 --op-timeout 5 --pause-ms-min 1000 --pause-ms-max 2000 \
                     --nemesis-interval 1 --stores 3 --seed 1";
/// Values that soon fill the memory of a store, which then writes them to sorted files.
const LARGE_VALUES: &str = "--value-bytes 20000 --workload register";
/// One fault that lasts until somebody ends the run.
const LONG: &str = "--keys 20 --rate 30 --concurrency 4 --pause-ms-min 60000 --pause-ms-max 90000 \
                    --nemesis-interval 1 --time 120 --stores 3 --seed 1";

/// A place on a machine with FUSE.
fn with_mounts() -> Place {
    needs::fuse();
    Place::new()
}

/// Returns the number of servers whose data lie on a disk of the tester's.
fn with_disk(place: &Place) -> usize {
    let mounts = |pid: &i32| fs::read_to_string(format!("/proc/{pid}/mounts"));
    let has = |pid: &i32| mounts(pid).is_ok_and(|it| it.contains("jepsen-tikv "));
    place.processes().iter().filter(|(pid, _)| has(pid)).count()
}

/// Asserts that nothing is mounted here, and that nothing is left of a place's processes.
fn assert_nothing_left(place: &Place, what: &str) {
    assert_eq!(place.servers(), Vec::<String>::new(), "{what}");
    let mounts = fs::read_to_string("/proc/mounts").expect("read");
    let needle = place.0.path().to_string_lossy().into_owned();
    assert!(!mounts.contains(&needle), "{what}: {mounts}");
}

#[test]
#[ignore = "needs FUSE"]
fn a_correct_cluster_is_valid_under_every_fault_of_disks() {
    let place = with_mounts();
    let kinds = "power-failure,slow-disk,hung-disk,disk-full,disk-error";
    let test = format!("test --nemesis {kinds} {SMALL} --workload register");
    let effects = [
        ("power-failure", "lost "),
        ("slow-disk", " times as long"),
        ("hung-disk", " waited"),
        ("disk-full", " failed with ENOSPC"),
        ("disk-error", " failed"),
    ];
    let said = place.valid_under(&test, &effects);
    for line in ["cut the power of ", "injected disk errors on ", " responds again: "] {
        assert!(said.contains(line), "{line}: {said}");
    }
    assert_nothing_left(&place, "after the run");
}

#[test]
#[ignore = "needs root and FUSE"]
fn a_store_notices_an_almost_full_disk_and_serves_again_afterwards() {
    for (mode, place) in [("fuse", with_mounts()), ("system", with_disks_in_memory())] {
        // With an even seed the first disk is almost full.
        let (target, small) = (place.programs(), SMALL.replace("--seed 1", "--seed 2"));
        let faults = format!("--nemesis disk-full --disk-faults {mode}");
        let said = place
            .valid_under(&format!("test {target} {faults} {small}"), &[("disk-full", "usage ")]);
        let effects = place.confirmed("disk-full").remove(0);
        assert!(
            effects.contains("usage AlmostFull")
                && !effects.contains("no space")
                && !effects.contains("ENOSPC"),
            "{said}"
        );
        assert!(said.contains(" is almost full"), "{said}");
    }
}

#[test]
#[ignore = "needs FUSE"]
fn reads_writes_and_syncs_fail_in_turn() {
    let place = with_mounts();
    let small = SMALL.replace("--seed 1", "--seed 6");
    let effects = ["1 sync failed", "read", "write"].map(|effect| ("disk-error", effect));
    place.valid_under(&format!("test --nemesis disk-error {small}"), &effects);
    assert_nothing_left(&place, "after the run");
}

/// A place on a machine where a tmpfs can be mounted.
fn with_disks_in_memory() -> Place {
    needs::root();
    Place::new()
}

#[test]
#[ignore = "needs root and cgroups"]
fn without_fuse_a_disk_can_be_full_or_slow() {
    for (kind, effect) in [("disk-full", "no space was left"), ("slow-disk", " were throttled to ")]
    {
        let place = with_disks_in_memory();
        let arguments = format!("test --disk-faults system --nemesis {kind} {SMALL}");
        place.valid_under(&arguments, &[(kind, effect)]);
        assert_nothing_left(&place, kind);
    }
}

#[test]
#[ignore = "needs root"]
fn disks_in_memory_are_unmounted_after_ctrl_c_and_by_heal_after_kill_9() {
    for signal in [Signal::SIGINT, Signal::SIGKILL] {
        let place = with_disks_in_memory();
        let mounts = || {
            let mounts = fs::read_to_string("/proc/mounts").expect("read");
            let needle = place.0.path().to_string_lossy().into_owned();
            mounts.lines().filter(|line| line.contains(&needle)).count()
        };
        let arguments = format!("test --disk-faults system --nemesis disk-full {LONG}");
        let mut tester = place.start(&arguments);
        place.await_that("a full disk", || place.said().contains(" is full"));
        assert_eq!(mounts(), 3, "one for each store");
        kill(Pid::from_raw(tester.id().cast_signed()), signal).expect("it runs");
        tester.wait().expect("it ends");
        if signal == Signal::SIGKILL {
            place.await_that("the end of its processes", || place.servers().is_empty());
            assert_eq!(mounts(), 3, "nobody was left to unmount them");
            let (code, said) = place.run("heal");
            assert_eq!(code, Some(0), "{said}");
            assert_eq!(said.matches("unmounted ").count(), 3, "{said}");
        }
        assert_nothing_left(&place, signal.as_str());
        assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()));
    }
}

#[test]
#[ignore = "needs FUSE"]
fn a_correct_cluster_is_valid_with_flipped_bits_and_a_bad_disk_under_pd() {
    for pds in [1, 3] {
        let place = with_mounts();
        let kinds = "flip-bit,slow-pd-disk,hung-pd-disk";
        // PD writes every few seconds, so a short fault would meet nothing.
        let arguments = format!(
            "test --nemesis {kinds} --pd-count {pds} --keys 20 --rate 30 --concurrency 4 --op-timeout 5 \
             --pause-ms-min 5500 --pause-ms-max 6500 --nemesis-interval 1 --stores 3 --seed 1 \
             {LARGE_VALUES}"
        );
        let effects = [
            ("flip-bit", " returned a flipped bit"),
            ("slow-pd-disk", " times as long"),
            ("hung-pd-disk", " waited"),
        ];
        place.valid_under(&arguments, &effects);
        assert_nothing_left(&place, "after the run");
    }
}

#[test]
#[ignore = "needs FUSE"]
fn real_programs_have_such_disks_too() {
    let place = with_mounts();
    let target = place.programs();
    let kinds = "power-failure,hung-disk,flip-bit";
    let arguments = format!("test {target} --nemesis {kinds} {LONG_TIME} {SMALL} {LARGE_VALUES}");
    let tester = place.start(&arguments);
    place.await_that("the stores", || with_disk(&place) >= 3);
    let effects =
        [("power-failure", ""), ("hung-disk", " waited"), ("flip-bit", " returned a flipped bit")];
    place.ends_valid(tester, &effects);
    assert_nothing_left(&place, "after the run");
}

/// Starts a run with two short pauses, and then a fault of this kind that lasts until the run is
/// interrupted. That fault may stop every store or have no effect, so the pauses are what keeps the
/// run from being vacuous.
fn start_after_pauses(place: &Place, kind: &str) -> Child {
    let (code, drawn) = place.run(&format!("plan draw --nemesis {kind} --op-timeout 5 {LONG}"));
    assert_eq!(code, Some(0), "{drawn}");
    let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
    let pause = |begin_ms: u64| json!({"begin-ms": begin_ms, "fault": "pause-one", "length-ms": 300, "draw": begin_ms});
    let mut fault = plan["faults"][0].take();
    fault["begin-ms"] = json!(4_000);
    plan["faults"] = json!([pause(1_000), pause(2_000), fault]);
    plan["config"]["nemesis"]["faults"] = json!(["pause-one", kind]);
    fs::write(place.0.path().join("plan.json"), plan.to_string()).expect("written");
    place.start("replay plan.json")
}

#[test]
#[ignore = "needs FUSE"]
fn ctrl_c_heals_disks() {
    for (kind, begun, healed) in [
        ("hung-disk", " hangs", "stop-hung-disk"),
        ("disk-full", " is full", "stop-disk-full"),
        ("hung-pd-disk", "the disk of PD hangs", "stop-hung-disk"),
        ("slow-pd-disk", "slowed the disk of PD", "stop-slow-disk"),
        ("flip-bit", "flipped a bit", "stop-flip-bit"),
        ("power-failure", "cut the power", "start"),
        ("disk-error", "injected disk errors on ", "start"),
    ] {
        let place = with_mounts();
        let tester = start_after_pauses(&place, kind);
        place.await_that(kind, || place.said().contains(begun));
        place.await_history_time(Duration::from_secs(2));
        let (code, said) = place.interrupt_when(tester, is_tested);
        assert_eq!(code, Some(0), "{kind}: {said}");
        let history = fs::read_to_string(place.latest().join("history.jsonl")).expect("read");
        let step = format!("\"f\":\"{healed}\"");
        assert!(history.contains(&step), "{kind}: no {healed}: {}", place.said());
        assert_nothing_left(&place, kind);
    }
}

#[test]
#[ignore = "needs FUSE"]
fn kill_9_of_the_tester_leaves_no_mount_and_no_process() {
    for (kind, begun) in [
        ("hung-disk", " hangs"),
        ("power-failure", "cut the power"),
        ("hung-pd-disk", " hangs"),
        ("slow-pd-disk", "slowed the disk"),
        ("flip-bit", "flipped a bit"),
    ] {
        let place = with_mounts();
        let mut tester = place.start(&format!("test --nemesis {kind} {LONG}"));
        place.await_that(kind, || place.said().contains(begun));
        kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGKILL).expect("it runs");
        tester.wait().expect("it can be waited for");
        place.await_that("the end of its processes", || place.servers().is_empty());
        assert_nothing_left(&place, kind);
        let (code, said) = place.run("heal");
        assert_eq!(code, Some(0), "{kind}: {said}");
        assert_eq!(place.run("heal"), (Some(0), "nothing to heal\n".into()), "{kind}");
    }
}

#[test]
fn disks_that_cannot_be_hurt_are_told_before_anything_starts() {
    assert_snapshot!(Transcript::of_usage_errors(&[
        "test --nemesis power-failure --disk-faults off",
        "test --nemesis power-failure --disk-faults system",
        "test --nemesis none --disk-faults fuse --target attach --pd 127.0.0.1:1 --allow-faults",
    ]));
}

#[test]
#[ignore = "needs root and FUSE"]
fn without_the_fuse_device_faults_use_the_system_or_are_rejected() {
    let place = with_disks_in_memory();
    let run = |arguments| place.run_with_mount("--bind /etc/hostname /dev/fuse", arguments);
    let (_, drawn) = run("plan draw --nemesis disk-full");
    let plan: Value = serde_json::from_str(&drawn).expect("a plan");
    assert_eq!(plan["config"]["cluster"]["disk-faults"], "system", "{drawn}");
    let (code, output) = run("test --nemesis power-failure");
    assert_eq!(code, Some(64), "{output}");
    assert_snapshot!("no_fuse_device", excerpt::error(&output));
}

#[test]
#[ignore = "needs FUSE"]
fn a_mix_has_faults_of_disks_only_where_they_are_asked_for() {
    let place = with_mounts();
    let kinds = |arguments: &str| {
        let (code, said) = place.run(&format!("plan draw --nemesis mix --time 300 {arguments}"));
        assert_eq!(code, Some(0), "{said}");
        let of_disks = FaultSpec::all().iter().filter(|spec| spec.family == Family::Disk);
        of_disks.filter(|spec| said.contains(&format!("\"fault\":\"{}\"", spec.name))).count()
    };
    assert_eq!((kinds(""), kinds("--disk-faults fuse")), (0, 8));
}

#[test]
#[ignore = "needs FUSE"]
fn writes_acknowledged_before_their_sync_are_caught_by_a_power_failure() {
    let place = with_mounts();
    let arguments = "test --stores 3 --keys 200 --nemesis-interval 1 --pause-ms-max 1500 \
                 --op-timeout 10 --client direct --rate 80 \
                 --disk-faults fuse --defect ack-before-fsync";
    // A kill leaves to the disk what the system had, so the loss is no imitation.
    let (code, said) = place
        .run_until(&format!("{arguments} --nemesis kill-all,slow-disk --seed 1"), |it| {
            is_tested(it) && it.confirmed_faults().count() >= 2
        });
    assert_eq!(code, Some(0), "{said}");
    let said = place.catches(&format!("{arguments} --nemesis power-failure@stores --seed 1"));
    assert!(said.contains("lost power (power-failure@stores)"), "{said}");
}
