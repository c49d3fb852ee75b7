//! The tester's disk is full or unwritable: the operations recorded until then stay, and are a
//! valid history file.

use super::tester::{end, judged};
use crate::{
    excerpt,
    place::{BINARY, Place},
};
use insta::assert_snapshot;
use serde_json::Value;

const TROUBLE: i32 = 74;
const UNKNOWN: i32 = 2;

/// A shell script that becomes the tester, with files of 200 KiB at most. The kernel's signal is
/// ignored, so that the tester's own exit code is tested.
const LIMITED: &str = "trap '' XFSZ; ulimit -f 400; exec \"$0\" simulate --workload register --nemesis none --time 60 \
     --rate 100 --stores 3 --seed 1";

#[test]
#[ignore = "long: a large simulation"]
fn a_history_that_cannot_grow_is_whole_up_to_its_last_line() {
    let place = Place::new();
    let ended = end(&place, place.spawn(place.wrapper("sh").args(["-c", LIMITED, BINARY])));
    assert_eq!(ended.code, Some(TROUBLE), "{}", ended.said);
    assert_snapshot!("history_too_large", excerpt::error(&ended.said));
    let run = place.latest();
    let history = std::fs::read(run.join("history.jsonl")).expect("it stays");
    assert!(history.len() > 100_000, "{} bytes", history.len());
    let checked = place.command("check --json").arg(&run).output().expect("it runs");
    assert_eq!(checked.status.code(), Some(UNKNOWN), "{checked:?}");
    let verdict: Value = serde_json::from_slice(&checked.stdout).expect("JSON");
    assert_eq!(verdict["vacuous"], true, "{verdict}");
    assert_eq!(verdict["key-counts"].get("after"), Some(&Value::Null), "{verdict}");
}

/// A shell script that makes a private tmpfs, which vanishes with its last process. On it are a
/// run, and another file that takes the rest of its room. The run's files are copied out for
/// inspection.
const FILLED: &str = "mkdir full && mount -t tmpfs -o size=48m none full || exit 99
here=$PWD; cd full
{ until grep -q 'clients and faults' ../said.txt; do sleep 0.1; done
  until [ $(wc -l < runs/latest/history.jsonl) -gt 500 ]; do sleep 0.1; done
  dd if=/dev/zero of=filler bs=64k 2> /dev/null; } &
\"$0\" test --runs-dir \"$here/full/runs\" --nemesis pause-one --time 60 --keys 100 --rate 100 --stores 3 --seed 1
code=$?
cp -rL runs/latest \"$here/left\"
exit $code";

#[test]
#[ignore = "needs root"]
fn a_full_disk_ends_the_run_and_its_cluster() {
    crate::needs::root();
    let place = Place::new();
    let mut command = place.wrapper("unshare");
    command.args(["-m", "sh", "-c", FILLED, BINARY]);
    let ended = end(&place, place.spawn(&mut command));
    assert_eq!(ended.code, Some(TROUBLE), "{}", ended.said);
    assert!(ended.said.contains("No space left"), "{}", ended.said);
    assert!(ended.said.contains("free "), "{}", ended.said);
    judged(&place.path().join("left"), UNKNOWN);
}

/// Starts a run of a minute, and removes all runs while clients work.
fn removed_meanwhile(snapshot: &str, line: &str) {
    let place = Place::new();
    let mut tester = place.start(line);
    place.await_output(&mut tester, "clients and faults");
    // The run's processes write there, so a removal may fail.
    while std::fs::remove_dir_all(place.path().join("runs")).is_err() {}
    let ended = end(&place, tester);
    assert_eq!(ended.code, Some(TROUBLE), "{line}: {}", ended.said);
    assert_snapshot!(snapshot, excerpt::error(&ended.said));
    assert!(!place.path().join("runs").exists(), "{line}: nothing is made anew");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_run_whose_directory_vanishes_says_that_its_history_is_lost() {
    removed_meanwhile(
        "lost_history",
        "test --nemesis none --time 60 --keys 50 --stores 3 --rate 20 --seed 3",
    );
    removed_meanwhile(
        "lost_history_of_a_part",
        "test --nemesis none --time 60 --rotate-keys 20 --keys 50 --stores 3 --rate 20 --seed 3",
    );
    removed_meanwhile("lost_history_of_a_scenario", "scenario one-store --keys 50 --seed 3");
}
