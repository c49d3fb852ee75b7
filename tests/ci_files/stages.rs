//! `.ci/run` with mock stages, and the list of the tests that only the nightly workflow runs.

use super::{
    runner::{Runner, source},
    steps,
};
use std::process::Command;

/// Runs the real `.ci/run` with the stages `api` and `quick` replaced by these commands.
fn run_stages(runner: &mut Runner, api: &str, quick: &str, arguments: &str) -> i32 {
    let mocks = format!("stage_api() {{ {api}; }}; stage_quick() {{ {quick}; }}");
    let script = format!(
        "cp -r \"$ROOT/.ci\" . && echo \"$MOCKS\" >>.ci/stages.sh && timeout 240 .ci/run {arguments}"
    );
    runner.shell(&script, &[("ROOT", env!("CARGO_MANIFEST_DIR").into()), ("MOCKS", mocks)])
}

#[test]
fn a_background_stage_runs_once_during_the_tests_and_its_result_counts() {
    for (result, code) in [("true", 0), ("false", 1)] {
        let mut runner = Runner::new();
        let api = format!("echo ran | tee -a api; {result}; true");
        let quick = "until [ -e api ]; do sleep 0.1; done";
        assert_eq!(run_stages(&mut runner, &api, quick, "quick api"), code, "{}", runner.log);
        assert_eq!(runner.read("api"), "ran\n");
        assert!(runner.log.contains("== api\nran\n"), "{}", runner.log);
    }
}

#[test]
fn a_failed_test_terminates_the_background_stages() {
    let mut runner = Runner::new();
    let api = "flock lock sh -c 'touch api; sleep 200'";
    let quick = "until [ -e api ]; do sleep 0.1; done; false";
    assert_eq!(run_stages(&mut runner, api, quick, "quick api"), 1, "{}", runner.log);
    assert!(runner.log.contains("To continue: .ci/run quick api"), "{}", runner.log);
    assert_eq!(runner.shell("flock --timeout 60 lock true", &[]), 0);
}

#[test]
fn some_workflow_runs_each_optional_stage() {
    let (script, workflow) = (source(".ci/run"), source(".github/workflows/nightly.yml"));
    let optional = script.lines().find_map(|it| it.strip_prefix("OPTIONAL=(")?.strip_suffix(')'));
    // `lints` only stands for two required stages.
    for stage in optional.expect("a list").split(' ').filter(|it| *it != "lints") {
        assert!(workflow.contains(&format!(" .ci/run {stage}\n")), "{stage}");
    }
    for filter in ["'test(failpoints::)'", "'not test(failpoints::)'"] {
        assert!(workflow.contains(&format!("TESTS={filter} .ci/run real-tikv")), "{filter}");
    }
}

#[test]
fn the_nightly_workflow_runs_the_listed_tests_and_none_is_of_a_release() {
    let steps = steps(&source(".github/workflows/nightly.yml"), "slow-tests");
    let mut scripts = steps.iter().filter_map(|it| it["run"].as_str());
    assert!(scripts.any(|it| it.ends_with(".ci/run nightly")));

    let this = std::env::current_exe().expect("a path");
    let tests = Command::new(this).args(["--list", "releases::"]).output().expect("it runs");
    let tests = String::from_utf8_lossy(&tests.stdout);
    assert!(tests.contains("releases::runs::"), "{tests}");
    for prefix in source(".ci/nightly-tests.txt").lines().filter(|it| !it.is_empty()) {
        assert!(!tests.lines().any(|it| it.starts_with(prefix)), "{prefix}");
    }
}
