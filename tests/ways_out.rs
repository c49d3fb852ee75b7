//! In whatever way the tester ends while a store is stopped, no process of its cluster stays
//! running or stopped.

use crate::{
    excerpt,
    place::{
        history_lines,
        tested::{await_assessment, is_tested_once_healed},
    },
};
use insta::assert_snapshot;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use std::{
    io::{BufRead, BufReader, Read},
    path::Path,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

/// The longest wait for anything here before it counts as hanging.
const PATIENCE: Duration = Duration::from_mins(1);

/// Starts a run and waits until a store is paused.
fn run_with_a_store_paused(dir: &Path) -> Child {
    let mut tester = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"))
        .args(["test", "--time", "120", "--nemesis", "pause-one", "--seed", "1"])
        .args(["--stores", "3", "--keys", "100", "--rate", "200", "--pause-ms-min", "20000"])
        .args(["--pause-ms-max", "30000", "--nemesis-interval", "1", "--json"])
        .current_dir(dir)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary starts");
    let stderr = tester.stderr.take().expect("it is piped");
    let mut lines = BufReader::new(stderr).lines();
    let seen = lines.by_ref().map_while(Result::ok).any(|line| line.contains(" s  paused "));
    assert!(seen, "the run ended before its first fault");
    // The output is read further, so that the tester never waits for us.
    std::thread::spawn(move || lines.for_each(drop));
    let paused = || states(dir).iter().any(|state| state == "T");
    assert!(within_patience(paused), "no store is seen stopped");
    tester
}

/// Returns the states of the cluster's processes that work in this directory.
fn states(dir: &Path) -> Vec<String> {
    let needle = dir.to_string_lossy().into_owned();
    let processes = std::fs::read_dir("/proc").expect("/proc").flatten();
    processes
        .filter_map(|entry| {
            let command_line = std::fs::read(entry.path().join("cmdline")).ok()?;
            let command_line = String::from_utf8_lossy(&command_line).into_owned();
            let ours = command_line.contains("internal-") && command_line.contains(&needle);
            let status = std::fs::read_to_string(entry.path().join("stat")).ok()?;
            let state = status.rsplit(')').next()?.split_whitespace().next()?.to_owned();
            ours.then_some(state)
        })
        .collect()
}

fn within_patience(mut holds: impl FnMut() -> bool) -> bool {
    let until = Instant::now() + PATIENCE;
    while Instant::now() < until {
        if holds() {
            return true;
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    false
}

fn send(tester: &Child, signal: Signal) {
    kill(Pid::from_raw(tester.id().cast_signed()), signal).expect("the tester runs");
}

/// Waits until the tester has ended. Returns its exit code and stdout.
fn end(tester: &mut Child) -> (Option<i32>, String) {
    let mut code = None;
    let ended = within_patience(|| {
        code = tester.try_wait().expect("it can be waited for");
        code.is_some()
    });
    if !ended {
        tester.kill().expect("it can be killed");
    }
    assert!(ended, "the tester hangs");
    let mut said = String::new();
    tester.stdout.take().expect("it is piped").read_to_string(&mut said).expect("text");
    (code.and_then(|status| status.code()), said)
}

/// Returns the validity in the output of `--json`.
fn validity(stdout: &str) -> Value {
    serde_json::from_str::<Value>(stdout).expect("JSON")["validity"].take()
}

#[test]
fn one_interrupt_heals_and_judges_what_there_is() {
    let dir = tempfile::tempdir().expect("a directory");
    let mut tester = run_with_a_store_paused(dir.path());
    await_assessment(&dir.path().join("runs/latest"), &mut tester, is_tested_once_healed)
        .expect("the clients work");
    send(&tester, Signal::SIGINT);
    let (code, said) = end(&mut tester);
    assert_eq!(code, Some(0), "{said}");
    assert_eq!(validity(&said), "valid");
    assert!(dir.path().join("runs/latest/verdict.json").is_file());
    assert_eq!(states(dir.path()), Vec::<String>::new());
}

#[test]
fn two_signals_heal_and_leave() {
    let dir = tempfile::tempdir().expect("a directory");
    let mut tester = run_with_a_store_paused(dir.path());
    send(&tester, Signal::SIGTERM);
    send(&tester, Signal::SIGINT);
    let (code, said) = end(&mut tester);
    assert_eq!(code, Some(130), "{said}");
    assert_eq!(states(dir.path()), Vec::<String>::new());
}

#[test]
fn one_signal_before_anything_could_be_judged_is_enough() {
    for signal in [Signal::SIGTERM, Signal::SIGINT] {
        let dir = tempfile::tempdir().expect("a directory");
        let mut tester = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"))
            .args(["test", "--time", "120", "--nemesis", "none", "--seed", "1", "--stores", "3"])
            .current_dir(dir.path())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the binary starts");
        let stderr = tester.stderr.take().expect("it is piped");
        let mut lines = BufReader::new(stderr).lines().map_while(Result::ok);
        assert!(lines.any(|line| line.contains("starting the cluster")), "it says that it starts");
        send(&tester, signal);
        let (code, said) = end(&mut tester);
        assert_eq!(code, Some(130), "{said}");
        let rest = lines.collect::<Vec<_>>().join("\n");
        assert_snapshot!("interrupted_at_the_start", excerpt::error(&rest));
        assert_eq!(states(dir.path()), Vec::<String>::new());
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn one_signal_after_the_clients_is_enough_while_pd_does_not_answer() {
    let dir = tempfile::tempdir().expect("a directory");
    let mut tester = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"))
        .args(["test", "--time", "2", "--nemesis", "none", "--stores", "1", "--replicas", "1"])
        .args(["--keys", "10", "--json"])
        .current_dir(dir.path())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary starts");
    let mut lines = BufReader::new(tester.stderr.take().expect("it is piped")).lines();
    let begun =
        lines.by_ref().map_while(Result::ok).any(|line| line.contains("clients and faults"));
    assert!(begun, "the run ended before its clients");
    let rest = std::thread::spawn(move || lines.map_while(Result::ok).collect::<Vec<_>>());
    let pd = pd_of(dir.path()).expect("a PD");
    kill(pd, Signal::SIGSTOP).expect("PD runs");
    // After the clients the tester waits for PD for more than a minute.
    let clients_ended = || {
        let history = history_lines(&dir.path().join("runs/latest"));
        history.iter().any(|event| event["f"] == "clients-work" && event["type"] == "info")
    };
    assert!(within_patience(clients_ended), "the clients do not end");
    send(&tester, Signal::SIGTERM);
    let (code, said) = end(&mut tester);
    let rest = rest.join().expect("text").join("\n");
    assert_snapshot!("interrupted_after_the_clients", excerpt::message(&rest, "interrupted:"));
    assert_eq!(code, Some(2), "{said}");
    assert_eq!(validity(&said), "unknown");
    assert_eq!(states(dir.path()), Vec::<String>::new());
}

/// Returns the process of the PD that works in this directory.
fn pd_of(dir: &Path) -> Option<Pid> {
    let needle = dir.to_string_lossy().into_owned();
    std::fs::read_dir("/proc").ok()?.flatten().find_map(|entry| {
        let command_line = std::fs::read(entry.path().join("cmdline")).ok()?;
        let command_line = String::from_utf8_lossy(&command_line).into_owned();
        let is_pd = command_line.contains("internal-pd") && command_line.contains(&needle);
        let pid = entry.file_name().to_str()?.parse().ok()?;
        is_pd.then(|| Pid::from_raw(pid))
    })
}

#[test]
fn a_killed_tester_takes_its_cluster_along() {
    let dir = tempfile::tempdir().expect("a directory");
    let mut tester = run_with_a_store_paused(dir.path());
    send(&tester, Signal::SIGKILL);
    tester.wait().expect("it can be waited for");
    assert!(within_patience(|| states(dir.path()).is_empty()), "left: {:?}", states(dir.path()));
    let heal = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"))
        .arg("heal")
        .current_dir(dir.path())
        .output()
        .expect("the binary runs");
    assert_eq!(heal.status.code(), Some(0), "{heal:?}");
}

#[test]
#[ignore = "long: a large simulation"]
fn a_signal_ends_the_judging_too_and_the_history_stays() {
    let dir = tempfile::tempdir().expect("a directory");
    let mut tester = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"))
        .args(["simulate", "--nemesis", "none", "--time", "20", "--seed", "1", "--stores", "3"])
        .current_dir(dir.path())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary starts");
    let stderr = tester.stderr.take().expect("it is piped");
    let mut lines = BufReader::new(stderr).lines().map_while(Result::ok);
    assert!(lines.any(|line| line.contains("checking the history")), "it says that it checks");
    send(&tester, Signal::SIGINT);
    let (code, said) = end(&mut tester);
    let rest = lines.collect::<Vec<_>>().join("\n");
    assert_eq!(code, Some(130), "{said}{rest}");
    assert_snapshot!("interrupted_while_checking", excerpt::error(&rest));
    let judged = Command::new(env!("CARGO_BIN_EXE_jepsen-tikv"))
        .args(["check", "runs/latest"])
        .current_dir(dir.path())
        .output()
        .expect("the binary runs");
    assert_eq!(judged.status.code(), Some(0), "{}", String::from_utf8_lossy(&judged.stdout));
}
