//! A `--config` file gives the same plan as its flags, and warns where flags would be rejected.

use crate::place::tester;
use std::fs;

/// Runs a command next to `file`, which has this text. Asserts success, and returns both outputs.
fn run(file: &str, line: &str) -> (String, String) {
    let dir = tempfile::tempdir().expect("a directory");
    fs::write(dir.path().join("file"), file).expect("written");
    let output =
        tester().args(line.split_whitespace()).current_dir(&dir).output().expect("it runs");
    assert!(output.status.success(), "{file}: {line}: {output:?}");
    [output.stdout, output.stderr].map(|it| String::from_utf8(it).expect("UTF-8")).into()
}

/// Returns the plan and the notes of `plan draw`, whose flags can name the text as `file`.
pub fn drawn(file: &str, flags: &str) -> (String, String) {
    run(file, &format!("plan draw --seed 1 {flags}"))
}

#[test]
fn a_file_gives_the_plan_of_its_flags_or_a_warning() {
    let (raft, length) = ("--raft-faults", "--nemesis kill-one --pause-ms-max 900");
    // The file, the command line, the flags that the file stands for, and its warning.
    for (file, flags, same, warning) in [
        ("interleave = true", "", "--interleave", ""),
        ("raft-faults = true\nstores = 5", "", "--raft-faults --stores 5", ""),
        ("[simulate]\nstores = 5", "", "", "no settings under [test]"),
        ("interleave = false", "", "", ""),
        ("stores = 5\nregions = 2", raft, "--stores 5 --regions 2", ""),
        ("workload = 'append'", raft, "--workload append", ""),
        ("stores = 3", "--interleave", "--stores 3", ""),
        ("time = '1m 30s'\nvalue-bytes = '1 KB'", "", "--time 90 --value-bytes 1024", ""),
        ("nemesis = ['kill-one']", "--nemesis pause-one", "", ""),
        ("stores = 2\nregions = 2", raft, "--regions 2", "line 2: stores = 2 is ignored"),
        ("workload = 'bank'", raft, "", "workload = bank is ignored"),
        ("workload = 'register'", "--interleave", "", "workload = register is ignored"),
        ("workload = 'register'\ninterleave = true", "", "--interleave --workload register", ""),
        ("nemesis = 'kill-one'", "--interleave", "", "nemesis = kill-one is ignored"),
        (
            "p99-max = '200ms'",
            "--rotate-keys 20",
            "",
            "--rotate-keys cannot be used with --p99-max",
        ),
        ("fault-length = '5s'", length, "", "fault-length = 5s is ignored"),
        ("replicas = 3\ninterleave = true", "", "--interleave", "replicas = 3 may have no effect"),
    ] {
        let (plan, notes) = drawn(&format!("[test]\n{file}"), &format!("--config file {flags}"));
        let (expected, usual) = drawn("", &format!("{same} {flags}"));
        assert_eq!(plan, expected, "{file}");
        assert!(
            notes.contains(warning) && (notes == usual) == warning.is_empty(),
            "{file}: {notes}"
        );
    }
}

#[test]
fn a_file_can_have_the_flag_that_another_requires() {
    let file =
        "[simulate]\nruns = 1\nnemesis = 'none'\ntime = 2\nkeys = 5\nstores = 3\nrate = 99\n";
    run(&format!("{file}seed = 1"), "simulate --config file --shard 1/1");
    let (_, notes) = run(&format!("{file}shard = '1/1'"), "simulate --config file");
    assert!(notes.contains("they need --seed"), "{notes}");
}

#[test]
fn a_variable_has_every_name_of_its_flag_unless_another_command_has_taken_it() {
    let said = |line: &str, name: &str| {
        let output = tester().args(line.split(' ')).env(name, "many").output().expect("it runs");
        (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    let (code, error) = said("simulate", "JEPSEN_TIKV_TEST_COUNT");
    assert!(code == Some(64) && error.contains("JEPSEN_TIKV_TEST_COUNT sets --runs"), "{error}");
    for (line, warns) in [("plan draw", true), ("plan draw --time 60", false)] {
        let (code, notes) = said(line, "JEPSEN_TIKV_TIME_LIMIT");
        assert_eq!((code, notes.contains("it reads JEPSEN_TIKV_TIME\n")), (Some(0), warns));
    }
}
