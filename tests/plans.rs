//! Plans as a user meets them, tried on the built binary: drawn, edited, executed again, shrunk, in
//! virtual time and on real processes. Errors are one sentence, and no file is lost.

use crate::{
    excerpt,
    place::{history_lines, latest_verdict, run_in, tester},
    transcript::Transcript,
};
use insta::assert_snapshot;
use serde_json::{Value, json};
use std::{
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

/// The longest wait for anything here before it counts as hanging.
const PATIENCE: Duration = Duration::from_mins(5);

/// Runs a command that must end with this code, and returns its stdout.
fn said(dir: &Path, arguments: &[&str], code: i32) -> String {
    let output = run_in(dir, arguments);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {said}\n{errors}");
    said
}

/// Runs a command that must end with this code, and returns its stderr.
fn refused(dir: &Path, arguments: &[&str], code: i32) -> String {
    let output = run_in(dir, arguments);
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {said}");
    assert!(!said.contains("panicked"), "{arguments:?}: {said}");
    said
}

/// Draws a plan on a small cluster, with these flags in addition.
fn draw(dir: &Path, file: &str, more: &str) -> PathBuf {
    let flags =
        "plan draw --workload register --keys 3 --rate 100 --seed 1 --nemesis transfer-leader";
    let arguments: Vec<&str> = flags.split(' ').chain(more.split(' ')).collect();
    let path = dir.join(file);
    std::fs::write(&path, said(dir, &arguments, 0)).expect("written");
    path
}

fn edited(path: &Path, edit: impl FnOnce(&mut Value)) {
    let text = std::fs::read(path).expect("a plan");
    let mut plan: Value = serde_json::from_slice(&text).expect("JSON");
    edit(&mut plan);
    std::fs::write(path, serde_json::to_vec(&plan).expect("written")).expect("written");
}

#[test]
fn a_plan_is_drawn_edited_and_carried_out_as_it_is_written() {
    let mut transcript = Transcript::new();
    let dir = transcript.place.0.path().to_owned();
    let path = draw(&dir, "plan.json", "--stores 3 --concurrency 4 --time 9");
    transcript.run("plan check plan.json", 0);
    // One fault that no flags would draw.
    let fault = json!({"begin-ms": 1_500, "fault": "kill-one", "length-ms": 777, "draw": 7});
    edited(&path, |plan| plan["faults"] = json!([fault]));
    let output = said(&dir, &["simulate", "plan.json"], 0);
    let faults = transcript.place.faults();
    assert_eq!(faults.iter().map(|fault| &fault["name"]).collect::<Vec<_>>(), ["kill-one"]);
    // The plan's flags would draw another schedule.
    assert_snapshot!("repeat_an_edited_plan", excerpt::message(&output, "repeat "));
    let history = history_lines(&dir.join("runs/latest"));
    assert!(history.iter().any(|event| event["f"] == "kill" && event["value"]["length_ms"] == 777));

    edited(&path, |plan| plan["config"]["cluster"]["stores"] = json!("three"));
    transcript.run("replay plan.json", 65);
    transcript.run("plan check none.json", 66);
    transcript.run("simulate plan.json --keys 5", 64);
    assert_snapshot!(transcript);
}

#[test]
#[ignore = "long: many simulations"]
fn a_simulated_run_fails_again_every_time_and_shrinks_to_next_to_nothing() {
    let dir = tempfile::tempdir().expect("a directory");
    draw(dir.path(), "plan.json", "--stores 3 --concurrency 4 --time 4 --defect failed-cas-writes");
    said(dir.path(), &["simulate", "plan.json"], 1);
    assert_eq!(latest_verdict(dir.path())["checked"]["findings"][0]["kind"], "dirty");
    let run = std::fs::canonicalize(dir.path().join("runs/latest")).expect("a run");
    let run = run.display().to_string();
    let again = said(dir.path(), &["replay", &run, "--times", "3"], 1);
    assert_snapshot!(
        "simulated_replays",
        excerpt::messages(&again, &["of 3 runs", "all histories"])
    );

    let steps = refused(dir.path(), &["shrink", &run], 1);
    assert!(steps.contains(": did not fail in 10 runs\n"), "{steps}");
    let shrunk = said(dir.path(), &["shrink", &run], 1);
    assert_snapshot!("smallest_plan_confirmed", excerpt::message(&shrunk, "smallest plan failed"));
    let smallest = format!("{run}-shrink/smallest-plan.json");
    let plan: Value =
        serde_json::from_slice(&std::fs::read(&smallest).expect("a plan")).expect("JSON");
    assert_eq!(plan["faults"], json!([]));
    let size = ["/workload/concurrency", "/workload/idle-clients", "/cluster/stores"];
    assert_eq!(
        size.map(|field| plan["config"].pointer(field).and_then(Value::as_u64)),
        [2, 0, 1].map(Some)
    );
    said(dir.path(), &["replay", &smallest, "--times", "1"], 1);
    let journal = std::fs::read_to_string(format!("{run}-shrink/journal.jsonl")).expect("there");
    // All results are in the journal now, so nothing is tried again.
    said(dir.path(), &["shrink", &run], 1);
    let after = std::fs::read_to_string(format!("{run}-shrink/journal.jsonl")).expect("there");
    assert_eq!(journal, after);
    let other = refused(dir.path(), &["shrink", &run, "--attempts-per-step", "2"], 64);
    assert_snapshot!("shrink_with_other_attempts", excerpt::error(&other));
}

#[test]
#[ignore = "long: many simulations"]
fn a_race_shrinks_to_the_two_clients_that_it_needs() {
    let dir = tempfile::tempdir().expect("a directory");
    let flags = "plan draw --workload register --keys 1 --rate 400 --seed 1 --nemesis none --stores 3 \
                 --operations get=1,cas=4 --concurrency 6 --idle-clients 0 --time 3 --defect cas-race";
    let drawn = said(dir.path(), &flags.split_whitespace().collect::<Vec<_>>(), 0);
    std::fs::write(dir.path().join("plan.json"), drawn).expect("written");
    said(dir.path(), &["simulate", "plan.json"], 1);
    let verdict = latest_verdict(dir.path());
    let findings = verdict["checked"]["findings"].as_array().expect("findings");
    let race = findings.iter().find(|it| it["kind"] == "lost-update").expect("two winners");
    let roles: Vec<&Value> =
        race["participants"].as_array().expect("two").iter().map(|it| &it["role"]).collect();
    assert_eq!(roles[..2], ["observer", "other-cas"], "{race}");
    assert_ne!(race["participants"][0]["client"], race["participants"][1]["client"], "{race}");

    let run = std::fs::canonicalize(dir.path().join("runs/latest")).expect("a run");
    let run = run.display().to_string();
    said(dir.path(), &["shrink", &run, "--attempts-per-step", "2"], 1);
    let smallest = std::fs::read(format!("{run}-shrink/smallest-plan.json")).expect("a plan");
    let smallest: Value = serde_json::from_slice(&smallest).expect("JSON");
    assert_eq!(smallest["faults"], json!([]));
    assert_eq!(smallest["config"]["workload"]["concurrency"], 2);
    assert_eq!(smallest["config"]["workload"]["idle-clients"], 0);
}

#[test]
#[ignore = "long: many simulations"]
fn an_interrupted_shrink_goes_on_where_it_was_and_ends_with_the_same_plan() {
    const SHRINK: [&str; 5] = ["shrink", "plan.json", "--simulate", "--attempts-per-step", "2"];
    let dir = tempfile::tempdir().expect("a directory");
    let flags = "--stores 3 --concurrency 6 --time 4 --defect failed-cas-writes";
    for name in ["one", "other"] {
        std::fs::create_dir(dir.path().join(name)).expect("made");
        draw(&dir.path().join(name), "plan.json", flags);
    }
    let (whole, parts) = (dir.path().join("one"), dir.path().join("other"));
    said(&whole, &SHRINK, 1);
    // The search is ended by Ctrl-C after three steps, and then ends by itself.
    let mut shrink = tester()
        .args(SHRINK)
        .current_dir(&parts)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("the binary starts");
    let journal = parts.join("plan-shrink/journal.jsonl");
    let steps = || std::fs::read_to_string(&journal).map_or(0, |text| text.lines().count());
    let until = Instant::now() + PATIENCE;
    while steps() < 4 && shrink.try_wait().expect("it runs").is_none() {
        assert!(Instant::now() < until, "no steps");
        std::thread::sleep(Duration::from_millis(10));
    }
    let pid = nix::unistd::Pid::from_raw(shrink.id().cast_signed());
    let _ = nix::sys::signal::kill(pid, nix::sys::signal::Signal::SIGINT);
    let code = shrink.wait().expect("it ends").code();
    assert_eq!(code, Some(130));
    assert!(parts.join("plan-shrink/smallest-plan.json").is_file());
    said(&parts, &SHRINK, 1);
    let smallest = |dir: &Path| std::fs::read(dir.join("plan-shrink/smallest-plan.json"));
    assert_eq!(smallest(&whole).expect("there"), smallest(&parts).expect("there"));
}

#[test]
fn what_cannot_be_shrunk_or_fuzzed_is_refused_in_one_sentence() {
    let mut transcript = Transcript::new();
    let dir = transcript.place.0.path().to_owned();
    draw(&dir, "sound.json", "--stores 3 --time 1");
    transcript.run("-q shrink sound.json --simulate", 2);
    transcript.run("shrink none.json", 66);
    transcript.write("profile.toml", "stores = [5, 3]\n");
    transcript.run("fuzz --fuzz-profile profile.toml", 65);
    transcript.run("fuzz --simulate --target embedded", 64);
    std::fs::create_dir_all(dir.join("runs")).expect("made");
    let seeds = dir.join("runs/fuzz-regressions.jsonl");
    let old = "{\"format\":\"jepsen-tikv fuzz regressions\",\"version\":1}\n";
    std::fs::write(&seeds, old).expect("written");
    transcript.run("fuzz --simulate --seed 1", 65);
    assert_snapshot!(transcript);
    assert_eq!(std::fs::read_to_string(&seeds).expect("there"), old);
}

#[test]
#[ignore = "long: runs real clusters"]
fn real_processes_are_fuzzed_replayed_and_shrunk() {
    let dir = tempfile::tempdir().expect("a directory");
    let profile = "stores = [3, 3]\nreplicas = [3, 3]\nregions = [1, 1]\nclients = [4, 6]\nkeys = [1, 3]\n\
                   rate = [200, 400]\ntime-ms = [2000, 3000]\nworkloads = [\"register\"]\n\
                   operations = [\"get\", \"cas\"]\nfaults = [\"transfer-leader\"]\n";
    std::fs::write(dir.path().join("profile.toml"), profile).expect("written");
    let arguments =
        "fuzz --runs 3 --seed 1 --fuzz-profile profile.toml --defect failed-cas-writes".split(' ');
    let found = said(dir.path(), &arguments.collect::<Vec<_>>(), 1);
    assert!(found.contains("embedded cluster"), "{found}");
    let run = std::fs::canonicalize(dir.path().join("runs/latest")).expect("a run");
    assert!(run.join("verdict.json").is_file() && run.join("report.html").is_file());
    let run = run.display().to_string();
    let again = said(dir.path(), &["replay", &run, "--times", "2"], 1);
    assert_snapshot!("real_replays", excerpt::message(&again, "interleaving"));
    assert!(again.contains(" of 2 runs: "), "{again}");
    let arguments = ["shrink", &run, "--attempts-per-step", "1", "--for", "1", "--times", "1"];
    let shrunk = said(dir.path(), &arguments, 1);
    assert!(shrunk.contains("rerun the same command to resume"), "{shrunk}");
    assert!(Path::new(&format!("{run}-shrink/smallest-plan.json")).is_file());
}

#[test]
fn input_beyond_a_limit_is_malformed_and_the_limit_is_named() {
    let dir = tempfile::tempdir().expect("a directory");
    let axis = json!(vec!["a"; 500]);
    let stores =
        (1_000..7_000).map(|it| json!({"host": "127.0.0.1", "port": it})).collect::<Value>();
    for (arguments, text, limit) in [
        ("plan check input", format!("[{}0]", "0,".repeat(4_000_000)), "4000000 elements"),
        (
            "nightly --config input",
            format!("workloads = {axis}\nnemeses = {axis}\nclients = {axis}"),
            "5000 cells",
        ),
        (
            "plan draw --target attach --topology input",
            format!("pd_servers: [{{host: 127.0.0.1, client_port: 1}}]\ntikv_servers: {stores}"),
            "5000 servers",
        ),
    ] {
        std::fs::write(dir.path().join("input"), text).expect("written");
        let said = refused(dir.path(), &arguments.split(' ').collect::<Vec<_>>(), 65);
        assert!(said.split_whitespace().collect::<Vec<_>>().join(" ").contains(limit), "{said}");
    }
}
