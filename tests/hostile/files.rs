//! Links, FIFOs, devices and files with giant holes under the names of a run's files.

use super::{LOST_WRITE, PRECIOUS, assert_ended_well, assert_untouched, run, users_place};
use crate::{
    pages::processes::Server,
    place::{BINARY, Place, tester, wrapper},
};
use std::{
    fs::{self, File},
    io::{Read, Write},
    net::TcpStream,
    os::unix::fs::{MetadataExt, symlink},
    path::{Path, PathBuf},
    time::Duration,
};

/// The names of files that a run directory may hold.
const FILES: [&str; 10] = [
    "history.jsonl",
    "requests.jsonl",
    "plan.json",
    "verdict.json",
    "report.html",
    "report.part",
    "cluster-samples.jsonl",
    "counterexample-k.jsonl",
    "versions.json",
    "parts.jsonl",
];

/// The obstacles that may stand under a file's name.
#[derive(Debug, Clone, Copy)]
pub enum Obstacle {
    Link,
    Device,
    Fifo,
    Hole,
    HoleBehindABeginning,
}

/// Every obstacle.
pub const OBSTACLES: [Obstacle; 5] = [
    Obstacle::Link,
    Obstacle::Device,
    Obstacle::Fifo,
    Obstacle::Hole,
    Obstacle::HoleBehindABeginning,
];

impl Obstacle {
    /// Puts the obstacle at this path; a link leads to `precious`.
    pub fn put(self, path: &Path, precious: &Path) {
        let _ = fs::remove_file(path);
        let hole = |beginning: &str| {
            let mut file = File::create(path)?;
            file.write_all(beginning.as_bytes())?;
            file.set_len(1 << 40)
        };
        match self {
            Self::Link => symlink(precious, path),
            Self::Device => symlink("/dev/zero", path),
            Self::Fifo => {
                nix::unistd::mkfifo(path, nix::sys::stat::Mode::S_IRWXU).map_err(Into::into)
            }
            Self::Hole => hole(""),
            Self::HoleBehindABeginning => {
                hole("{\"format\":\"jepsen-tikv history\",\"version\":1}\n{\"")
            }
        }
        .expect("made");
    }
}

/// Makes a run that lost a write, with a plan.
fn make_run(run: &Path) {
    fs::create_dir_all(run.join("logs")).expect("made");
    fs::write(run.join("history.jsonl"), LOST_WRITE.replace("KEY", "k")).expect("written");
    let drawn = tester().args(["plan", "draw", "--seed", "1"]).output().expect("runs");
    fs::write(run.join("plan.json"), drawn.stdout).expect("written");
}

/// Makes a run for each file and each obstacle in its place.
fn runs(place: &Place) -> Vec<(String, PathBuf)> {
    let mut runs = Vec::new();
    let whole = place.path().join("whole");
    make_run(&whole);
    for file in FILES {
        for obstacle in OBSTACLES {
            let name = format!("{obstacle:?}-{file}");
            let run = place.path().join("runs/t").join(&name);
            fs::create_dir_all(&run).expect("made");
            for file in ["history.jsonl", "plan.json"] {
                fs::copy(whole.join(file), run.join(file)).expect("copied");
            }
            obstacle.put(&run.join(file), &place.at(PRECIOUS));
            runs.push((name, run));
        }
    }
    runs
}

/// Returns the exit code for a run's obstacle: a file with a hole is malformed, and the others are
/// not opened.
fn rejection(name: &str) -> i32 {
    if name.starts_with("Hole") { 65 } else { 66 }
}

#[test]
fn what_reads_and_writes_a_run_waits_for_nothing_and_overwrites_nothing_outside() {
    let place = users_place();
    for (name, run_dir) in runs(&place) {
        let path = run_dir.to_str().expect("text");
        for command in ["check", "report"] {
            let output = run(place.path(), &[command, path]);
            let what = format!("{command} {name}");
            assert_ended_well(&output, &what);
            assert_untouched(&place, &what);
            if name.contains("history.jsonl") {
                assert_eq!(output.status.code(), Some(rejection(&name)), "{what}: {output:?}");
            }
        }
    }
}

#[test]
fn plans_histories_and_exports_are_held_to_the_same() {
    let place = users_place();
    let obstacle_runs = runs(&place);
    for (name, run_dir) in &obstacle_runs {
        let path = run_dir.to_str().expect("text");
        if name.ends_with("plan.json") {
            // A refused plan starts nothing.
            let output = run(place.path(), &["replay", path]);
            assert_eq!(output.status.code(), Some(rejection(name)), "replay {name}: {output:?}");
        }
        if name.ends_with("history.jsonl") {
            let output = run(place.path(), &["export", path, "--key", "k"]);
            assert_eq!(output.status.code(), Some(rejection(name)), "export {name}: {output:?}");
        }
    }
    let run_dir = place.path().join("whole");
    let out = run_dir.join("edn");
    for obstacle in [Obstacle::Link, Obstacle::Device, Obstacle::Fifo] {
        fs::create_dir_all(&out).expect("made");
        obstacle.put(&out.join("0-k.edn"), &place.at(PRECIOUS));
        let (path, out) = (run_dir.to_str().expect("text"), out.to_str().expect("text"));
        let output = run(place.path(), &["export", path, "--out", out]);
        assert_eq!(output.status.code(), Some(64), "{output:?}");
        assert_untouched(&place, "export");
    }
}

#[test]
fn an_output_replaces_an_earlier_one_of_its_kind_and_nothing_else() {
    let dir = tempfile::tempdir().expect("a directory");
    make_run(&dir.path().join("run"));
    let transactions = "{:process 0 :type :invoke :f :txn :value [[:append 1 1]]}\n\
                        {:process 0 :type :ok :f :txn :value [[:append 1 1]]}\n";
    fs::write(dir.path().join("txn.edn"), transactions).expect("written");
    let code = |command: &str| {
        let words: Vec<_> = command.split(' ').collect();
        run(dir.path(), &words).status.code()
    };
    for (command, output, as_usual, if_foreign) in [
        ("export run --out run.zip", "run.zip", 0, 64),
        ("export run --out keys", "keys/0-k.edn", 0, 64),
        ("export txn.edn --out store", "store/history.edn", 0, 64),
        ("check run --proof proof", "proof", 1, 64),
        ("check txn.edn --proof txn-proof", "txn-proof", 0, 64),
        ("check run --counterexamples found", "found/counterexample-k.jsonl", 1, 1),
        ("report run", "run/report.html", 0, 64),
        ("report txn.edn", "txn.edn.report.html", 0, 64),
        ("man --out man", "man/jepsen-tikv-check.1", 0, 64),
    ] {
        let output = dir.path().join(output);
        assert_eq!(code(command), Some(as_usual), "{command}");
        let first = fs::metadata(&output).expect("written").ino();
        assert_eq!(code(command), Some(as_usual), "{command}, again");
        assert_ne!(fs::metadata(&output).expect("written").ino(), first, "{command}, again");
        let ours = fs::read(&output).expect("read");
        fs::write(&output, "mine").expect("written");
        assert_eq!(code(command), Some(if_foreign), "{command}");
        assert_eq!(fs::read(&output).expect("read"), b"mine", "{command}");
        fs::write(&output, ours).expect("written");
    }
    for (command, input) in [
        ("export run.zip --out run.zip", "run.zip"),
        ("export store --out store", "store/history.edn"),
        (
            "check found/counterexample-k.jsonl --counterexamples found",
            "found/counterexample-k.jsonl",
        ),
    ] {
        let file = || fs::metadata(dir.path().join(input)).expect("there").ino();
        let before = file();
        assert_ne!(code(command), Some(0), "{command}");
        assert_eq!(file(), before, "{command}");
    }
}

#[test]
fn what_the_user_names_may_be_a_pipe_or_a_link() {
    let dir = tempfile::tempdir().expect("a directory");
    let history = dir.path().join("history.jsonl");
    fs::write(&history, LOST_WRITE.replace("KEY", "k")).expect("written");
    symlink(&history, dir.path().join("link.jsonl")).expect("made");
    assert_eq!(run(dir.path(), &["check", "link.jsonl"]).status.code(), Some(1));
    let piped = wrapper("bash")
        .args(["-c", "\"$0\" check <(cat history.jsonl)", BINARY])
        .current_dir(dir.path())
        .output()
        .expect("bash runs");
    assert_eq!(piped.status.code(), Some(1), "{piped:?}");
    // Endless files are refused.
    symlink("/dev/zero", dir.path().join("endless")).expect("made");
    for arguments in [
        &["check", "endless"][..],
        &["replay", "endless"],
        &["plan", "check", "endless"],
        &["--config", "endless", "plan", "draw"],
        &["nightly", "--config", "endless"],
        &["fuzz", "--simulate", "--runs", "1", "--fuzz-profile", "endless"],
        &["load", "-P", "endless"],
    ] {
        let output = run(dir.path(), arguments);
        assert_ended_well(&output, &format!("{arguments:?}"));
        assert_eq!(output.status.code(), Some(65), "{arguments:?}: {output:?}");
    }
}

/// Returns the whole answer, and panics if none comes.
fn get(server: &Server, path: &str) -> String {
    let mut stream = TcpStream::connect(&server.addr).expect("it listens");
    stream.set_read_timeout(Some(Duration::from_mins(2))).expect("set");
    write!(stream, "GET {path} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n\r\n", server.addr)
        .expect("sent");
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap_or_else(|error| panic!("{path}: {error}"));
    String::from_utf8_lossy(&answer).into_owned()
}

#[test]
fn the_list_of_runs_is_there_whatever_they_hold() {
    let place = users_place();
    let runs = runs(&place);
    let server = Server::start(&place.path().join("runs"));
    assert!(get(&server, "/").starts_with("HTTP/1.1 200"));
    let list = get(&server, "/runs.json");
    for (name, _) in &runs {
        let lists_it = !name.contains("history.jsonl") && !name.contains("plan.json");
        assert!(!lists_it || list.contains(name.as_str()), "{name} is not in {list}");
        let page = get(&server, &format!("/runs/t/{name}/"));
        assert!(page.starts_with("HTTP/1.1 200") || page.starts_with("HTTP/1.1 404"), "{name}");
        let archive = get(&server, &format!("/archive/t/{name}"));
        assert!(archive.len() < 10 << 20, "{name}: {} bytes", archive.len());
        assert!(!archive.contains("mine") && !page.contains("mine"), "{name}");
    }
    assert_untouched(&place, "serve");
    let status =
        fs::read_to_string(format!("/proc/{}/status", server.child.id())).expect("it lives");
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).expect("a peak");
    let peak_kib: u64 = peak.trim().trim_end_matches(" kB").parse().expect("a number");
    assert!(peak_kib < 1 << 20, "{peak_kib} KiB");
}

#[test]
fn a_cluster_that_cannot_be_read_is_not_removed() {
    let dir = tempfile::tempdir().expect("a directory");
    let clusters = dir.path().join("runs/clusters");
    for tag in ["broken", "linked"] {
        fs::create_dir_all(clusters.join(tag)).expect("made");
        fs::write(clusters.join(tag).join("spec.json"), "{}").expect("written");
    }
    fs::write(clusters.join("broken/cluster.json"), "{").expect("written");
    symlink("/dev/zero", clusters.join("linked/cluster.json")).expect("made");
    let output = run(dir.path(), &["cluster", "clean", "--all"]);
    assert_eq!(output.status.code(), Some(2), "{output:?}");
    for tag in ["broken", "linked"] {
        assert!(clusters.join(tag).join("spec.json").is_file(), "{tag}");
        assert!(String::from_utf8_lossy(&output.stderr).contains(tag), "{output:?}");
    }
}

#[test]
fn a_simulation_warns_of_flags_about_output_and_refuses_others_that_it_lacks() {
    let dir = tempfile::tempdir().expect("a directory");
    let small = "simulate --nemesis none --stores 3 --keys 3 --concurrency 4 --rate 100 --time 1";
    for (flag, code, message) in [
        ("--history-segment=1", 0, "warning: --history-segment does nothing"),
        ("--live", 0, "warning: --live does nothing"),
        ("--rotate-keys=1s", 64, "--rotate-keys would not be tested"),
    ] {
        let output = run(dir.path(), &small.split(' ').chain([flag]).collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(code), "{flag}: {output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains(message), "{output:?}");
    }
}

#[test]
fn a_history_that_is_none_ends_check_and_report_alike() {
    let dir = tempfile::tempdir().expect("a directory");
    let line = "simulate --workload register --keys 3 --stores 3 --time 3 --nemesis none --seed 1 \
                --rate 100 --concurrency 4";
    let output = run(dir.path(), &line.split(' ').collect::<Vec<_>>());
    assert_eq!(output.status.code(), Some(0), "{output:?}");
    let latest = dir.path().join("runs/latest");
    assert!(latest.join("verdict.json").exists());
    fs::write(latest.join("history.jsonl"), [0, 159, 146, 150].repeat(500)).expect("written");
    // First with the verdict on the earlier history, then without.
    for _ in 0..2 {
        for command in ["check", "report", "export"] {
            let output = run(dir.path(), &[command, "runs/latest"]);
            assert_eq!(output.status.code(), Some(65), "{command}: {output:?}");
        }
        let _ = fs::remove_file(latest.join("verdict.json"));
    }
}
