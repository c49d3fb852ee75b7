//! A `--config` file gives the same plan as its flags, and is refused where they would be.

use crate::place::tester;
use std::fs;

/// Runs a command next to `file`, which has this text. Returns the exit code and both outputs.
fn run(file: &str, line: &str) -> (Option<i32>, String, String) {
    let dir = tempfile::tempdir().expect("a directory");
    fs::write(dir.path().join("file"), file).expect("written");
    let output =
        tester().args(line.split_whitespace()).current_dir(&dir).output().expect("it runs");
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

/// Returns the plan and the notes of `plan draw`, whose flags can name the text as `file`.
pub fn drawn(file: &str, flags: &str) -> (String, String) {
    let (code, plan, notes) = run(file, &format!("plan draw --seed 1 {flags}"));
    assert_eq!(code, Some(0), "{file}: {flags}: {notes}");
    (plan, notes)
}

/// Returns the usage error of `plan draw`, whose flags can name the text as `file`.
pub fn refused(file: &str, flags: &str) -> String {
    let (code, _, error) = run(file, &format!("plan draw --seed 1 {flags}"));
    assert_eq!(code, Some(64), "{file}: {flags}: {error}");
    error
}

#[test]
fn a_file_gives_the_plan_of_its_flags() {
    let raft = "--raft-faults";
    // The file, the command line, and the flags that the file stands for.
    for (file, flags, same) in [
        ("raft-faults = true\nstores = 5", "", "--raft-faults --stores 5"),
        ("interleave = false", "", ""),
        ("stores = 5\nregions = 2", raft, "--stores 5 --regions 2"),
        ("time = '1m 30s'\nvalue-bytes = '1 KB'", "", "--time 90 --value-bytes 1024"),
        ("nemesis = ['kill-one']", "--nemesis pause-one", ""),
        ("workload = 'register'", "--interleave", "--workload register"),
    ] {
        let of_file = drawn(&format!("[test]\n{file}"), &format!("--config file {flags}"));
        assert_eq!(of_file, drawn("", &format!("{same} {flags}")), "{file}");
    }
}

#[test]
fn a_setting_that_would_not_be_tested_is_refused_with_its_line() {
    for (flag, value, others) in [
        ("stores", "2", "--raft-faults"),
        ("nemesis", "'kill-one'", "--interleave"),
        ("p99-max", "'200ms'", "--rotate-keys 20"),
        ("fault-length", "'5s'", "--pause-ms-max 900"),
        ("failover-max", "'1ms'", "--nemesis none"),
        ("version", "'v8.5.7'", ""),
    ] {
        let error =
            refused(&format!("[test]\n{flag} = {value}"), &format!("--config file {others}"));
        assert!(error.contains(&format!("(line 2 of file sets --{flag})")), "{error}");
    }
}

#[test]
fn a_file_can_have_the_flag_that_another_requires() {
    let file =
        "[simulate]\nruns = 1\nnemesis = 'none'\ntime = 2\nkeys = 5\nstores = 3\nrate = 99\n";
    assert_eq!(run(&format!("{file}seed = 1"), "simulate --config file --shard 1/1").0, Some(0));
    let (code, _, error) = run(&format!("{file}shard = '1/1'"), "simulate --config file");
    assert!(code == Some(64) && error.contains("--seed"), "{error}");
}

#[test]
fn a_variable_has_every_name_of_its_flag() {
    let output = tester().arg("simulate").env("JEPSEN_TIKV_TEST_COUNT", "many").output();
    let output = output.expect("it runs");
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(error.contains("JEPSEN_TIKV_TEST_COUNT sets --runs"), "{error}");
    assert_eq!(output.status.code(), Some(64));
}
