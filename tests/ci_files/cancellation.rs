//! Jobs that GitHub cancels, or that time out, after a run has failed.
//!
//! The runner signals only the process of the step: SIGINT, then SIGTERM, and at last SIGKILL.

use super::{
    EMBEDDED, position,
    runner::{Runner, source},
    runner_with, steps,
};

/// Begins a nightly run with a failure, and cancels the job. `finish` writes the summaries.
const BEGINS: &str = "mkdir -p nights/2/failing; ln -sfn 2 nights/latest; touch cancelled
    touch -d tomorrow nights/2/journal.jsonl nights/2/failing/a.zip
    finish() {
        echo '# Interrupted' >nights/2/summary.md
        touch -d tomorrow nights/2/summary.md nights/2/summary.json nights/2/junit.xml
    }
    linger() { for _ in $(seq 600); do sleep 0.1; done; }";
const SAVED: [&str; 2] = ["failing/a.zip", "journal.jsonl"];
const SUMMARIES: [&str; 3] = ["junit.xml", "summary.json", "summary.md"];

/// Runs the action and each job that tests, with a tester that goes on with this script.
fn cancelled_jobs(script: &str) -> Vec<Runner> {
    let tester = format!("{BEGINS}\n{script}");
    let mut action = runner_with(&tester);
    action.action(&[EMBEDDED]);
    let jobs = [("nightly", "night"), ("shards", "shard")].map(|(file, job)| {
        let steps = steps(&source(&format!(".github/workflows/{file}.yml")), job);
        let mut runner = runner_with(&tester);
        runner.steps(&steps[position(&steps, "actions/cache/restore@")..]);
        runner
    });
    jobs.into_iter().chain([action]).collect()
}

#[track_caller]
fn assert_uploaded(runner: &Runner, files: &[&str]) {
    let mut uploaded: Vec<_> =
        runner.uploaded.iter().map(|it| it.trim_start_matches("nights/latest/")).collect();
    uploaded.sort_unstable();
    assert_eq!(uploaded, files, "{}", runner.log);
}

#[test]
fn the_tester_gets_both_signals_and_its_results_are_uploaded() {
    let script = "trap 'trap \"finish; exit 1\" INT TERM; kill -TERM $STEP' INT TERM
        kill -INT $STEP; linger";
    for runner in cancelled_jobs(script) {
        assert_uploaded(&runner, &[&SAVED[..], &SUMMARIES].concat());
    }
}

#[test]
fn the_action_waits_for_the_exit_code_and_shows_the_summary() {
    let ends = "trap 'sleep 0.3; finish; exit 3' INT TERM; kill -INT $STEP; linger";
    let mut runner = runner_with(&format!("{BEGINS}\n{ends}"));
    runner.action(&[EMBEDDED]);
    assert_eq!(runner.value("steps.night.outputs.code"), "3", "{}", runner.log);
    assert_eq!(runner.read("summary"), "# Interrupted\n");
}

#[test]
fn a_killed_step_uploads_what_was_saved() {
    for runner in cancelled_jobs("finish; kill -KILL $STEP") {
        assert_uploaded(&runner, &[&SAVED[..], &SUMMARIES].concat());
    }
    // Older releases write their summaries only at the end.
    for runner in cancelled_jobs("kill -KILL $STEP") {
        assert_uploaded(&runner, &SAVED);
        assert_eq!(runner.read("summary"), "");
    }
}
