//! Links, FIFOs, devices and files with giant holes in the user's own state directory, and in the
//! directories of clusters: no command waits for them, follows them, or reads them to their end.

use super::{
    PRECIOUS, assert_ended_well, assert_untouched,
    files::{OBSTACLES, Obstacle},
    run, users_place,
};
use crate::{
    excerpt,
    place::{Place, cluster::port_offset, tester},
};
use insta::assert_snapshot;
use std::{
    fs,
    os::unix::fs::{PermissionsExt, symlink},
    path::{Path, PathBuf},
    process::Stdio,
};

const UNKNOWN: i32 = 2;
const TROUBLE: i32 = 74;
const RUN: [&str; 14] = [
    "test",
    "--nemesis",
    "none",
    "--time",
    "1",
    "--stores",
    "1",
    "--replicas",
    "1",
    "--keys",
    "20",
    "--rate=50",
    "--concurrency=2",
    "--seed=1",
];

/// Runs a command with any outcome. Returns its exit code and output.
fn ends(place: &Place, arguments: &[&str]) -> (Option<i32>, String) {
    let output = run(place.path(), arguments);
    assert_ended_well(&output, &format!("{arguments:?}"));
    assert_untouched(place, &format!("{arguments:?}"));
    let said = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8_lossy(&said).into_owned())
}

/// Returns the folder of a record that a killed tester left.
fn record(place: &Place) -> PathBuf {
    let mut tester = tester()
        .args(["test", "--nemesis", "none", "--time", "1200", "--stores", "1"])
        .args(["--replicas", "1", "--keys", "5", "--rate", "5"])
        .current_dir(place.path())
        .env("XDG_STATE_HOME", place.at("state"))
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("it starts");
    let state = place.at("state/jepsen-tikv");
    let found = || {
        let folders = fs::read_dir(&state).ok()?.flatten().map(|it| it.path());
        folders.into_iter().find(|it| {
            let text = fs::read_to_string(it.join("record.json")).unwrap_or_default();
            text.contains("store-1")
        })
    };
    let folder = loop {
        assert!(tester.try_wait().expect("a child").is_none(), "it ended by itself");
        if let Some(folder) = found() {
            break folder;
        }
        std::thread::sleep(std::time::Duration::from_millis(20));
    };
    tester.kill().expect("it runs");
    tester.wait().expect("it can be waited for");
    folder
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir(to).expect("made");
    for entry in fs::read_dir(from).expect("there").flatten() {
        fs::copy(entry.path(), to.join(entry.file_name())).expect("copied");
    }
}

#[test]
fn records_that_are_no_plain_files_hold_up_neither_heal_nor_a_run() {
    let place = users_place();
    let whole = record(&place);
    let mut obstacles = 0;
    for file in ["record.json", "lock", "nemesis.journal"] {
        for obstacle in OBSTACLES {
            let folder = whole.with_file_name(format!("{obstacle:?}-{file}"));
            copy(&whole, &folder);
            obstacle.put(&folder.join(file), &place.at(PRECIOUS));
            obstacles += 1;
        }
    }
    symlink(place.at(PRECIOUS), whole.with_file_name("a-link")).expect("made");
    Obstacle::Fifo.put(&whole.with_file_name("a-fifo"), &place.at(PRECIOUS));
    let (code, said) = ends(&place, &RUN);
    assert_eq!(code, Some(0), "{said}");
    let (code, said) = ends(&place, &["heal"]);
    assert_eq!(code, Some(TROUBLE), "{said}");
    for obstacle in OBSTACLES {
        let file = whole.with_file_name(format!("{obstacle:?}-record.json")).join("record.json");
        let line = said.lines().find(|line| line.contains(file.to_str().expect("text")));
        let why = match obstacle {
            Obstacle::Link => "a link",
            Obstacle::Fifo => "not a regular file",
            _ => "cannot be read as a record: it ",
        };
        assert!(line.is_some_and(|line| line.contains(why)), "{obstacle:?} of {obstacles}: {said}");
    }
    assert!(!said.contains("not a record of this version"), "{said}");
    assert!(!whole.exists(), "what can be healed is");
    for file in ["lock", "nemesis.journal"] {
        let link = whole.with_file_name(format!("Link-{file}"));
        assert!(said.contains(link.to_str().expect("text")), "{said}");
    }
}

#[test]
fn a_record_that_was_cut_is_named_once_by_every_command_that_looks_there() {
    let place = users_place();
    let record = record(&place);
    let file = record.join("record.json");
    let text = fs::read(&file).expect("there");
    fs::write(&file, &text[..text.len() / 2]).expect("written");
    fs::create_dir_all(place.at("runs/clusters/some")).expect("made");
    fs::write(place.at("runs/clusters/some/spec.json"), "{}").expect("written");
    let folder = record.display().to_string();
    for command in [&["heal"][..], &RUN, &["cluster", "status"], &["cluster", "down", "--all"]] {
        let (_, said) = ends(&place, command);
        let lines: Vec<&str> = said.lines().filter(|line| line.contains(&folder)).collect();
        assert_eq!(lines.len(), 1, "{command:?}: {said}");
        // The parser's error in parentheses depends on where the file was cut.
        let (_, message) = lines[0].split_once(&folder).expect("the folder");
        let (before, rest) = message.split_once('(').expect("the parser's error");
        let (_, after) = rest.rsplit_once(')').expect("its end");
        assert_snapshot!("damaged_record", format!("[record]{before}([error]){after}"));
    }
}

/// Files that earlier versions and other programs write, and that `heal` reports.
#[test]
fn run_directories_of_no_plain_files_hold_up_neither_heal_nor_a_run() {
    let place = users_place();
    for file in ["nemesis.journal", "attached.json", "cluster.json", "record.json", "history.jsonl"]
    {
        for obstacle in OBSTACLES {
            let folder = place.at("runs/t").join(format!("{obstacle:?}-{file}"));
            fs::create_dir_all(&folder).expect("made");
            obstacle.put(&folder.join(file), &place.at(PRECIOUS));
        }
    }
    symlink("/", place.at("runs/everything")).expect("made");
    symlink(place.at("runs"), place.at("runs/t/itself")).expect("made");
    for arguments in [&["heal"][..], &["heal", "runs"], &["heal", "runs/t"]] {
        let (code, said) = ends(&place, arguments);
        assert_eq!(code, Some(0), "{arguments:?}: {said}");
        assert!(said.starts_with("nothing to heal"), "{arguments:?}: {said}");
    }
    let (code, said) = ends(&place, &RUN);
    assert_eq!(code, Some(0), "{said}");
}

#[test]
fn a_state_directory_that_is_something_else_is_one_sentence() {
    for obstacle in OBSTACLES {
        let place = users_place();
        fs::create_dir(place.at("state")).expect("made");
        obstacle.put(&place.at("state/jepsen-tikv"), &place.at(PRECIOUS));
        for command in [&["heal"][..], &RUN] {
            let (code, said) = ends(&place, command);
            assert_eq!(code, Some(TROUBLE), "{obstacle:?}, {command:?}: {said}");
            assert_snapshot!(format!("state_directory_{obstacle:?}"), excerpt::error(&said));
        }
    }
}

#[test]
fn clusters_of_others_are_neither_waited_for_nor_started() {
    let place = users_place();
    for file in ["spec.json", "cluster.json", "lock", "control.sock", "data", "logs"] {
        for obstacle in OBSTACLES {
            let tag = format!("{obstacle:?}-{file}").to_lowercase().replace('.', "-");
            let cluster = place.at("runs/clusters").join(tag);
            fs::create_dir_all(&cluster).expect("made");
            fs::write(cluster.join("spec.json"), "{}").expect("written");
            obstacle.put(&cluster.join(file), &place.at(PRECIOUS));
        }
    }
    ends(&place, &["cluster", "status"]);
    ends(&place, &["cluster", "down", "--all"]);
    ends(&place, &["count"]);
    for entry in fs::read_dir(place.at("runs/clusters")).expect("there").flatten() {
        let tag = entry.file_name().into_string().expect("text");
        for command in ["status", "down"] {
            ends(&place, &["cluster", command, "--tag", &tag]);
        }
        let (code, said) = ends(&place, &["cluster", "up", "--kv", "1", "-d", "--tag", &tag]);
        assert_eq!(code, Some(UNKNOWN), "{said}");
        assert!(said.contains("cannot start "), "{said}");
    }
    let (code, said) = ends(&place, &["cluster", "clean", "--all"]);
    assert_eq!(code, Some(TROUBLE), "{said}");
}

#[test]
fn an_own_cluster_writes_no_log_through_a_link() {
    let place = users_place();
    let up = ["cluster", "up", "--kv", "1", "-d", "--without-monitor", "--tag", "own"];
    let offset = port_offset().to_string();
    let up = [&up[..], &["--port-offset", &offset]].concat();
    let (code, said) = ends(&place, &up);
    assert_eq!(code, Some(0), "{said}");
    assert_eq!(ends(&place, &["cluster", "down"]).0, Some(0));
    for (log, obstacle) in [
        ("supervisor.log", Obstacle::Link),
        ("supervisor.log", Obstacle::Fifo),
        ("pd1.log", Obstacle::Link),
        ("pd1.log", Obstacle::Fifo),
    ] {
        let log = place.at("runs/clusters/own/logs").join(log);
        obstacle.put(&log, &place.at(PRECIOUS));
        let (code, said) = ends(&place, &up);
        assert_eq!(code, Some(TROUBLE), "{obstacle:?} {}: {said}", log.display());
        fs::remove_file(log).expect("there");
    }
    assert_eq!(ends(&place, &up).0, Some(0));
    assert_eq!(ends(&place, &["cluster", "down"]).0, Some(0));
    let mode = fs::metadata(place.at("state/jepsen-tikv")).expect("there").permissions().mode();
    assert_eq!(mode & 0o777, 0o700);
}

#[test]
fn the_lock_of_nights_is_no_way_to_another_file() {
    for obstacle in [Obstacle::Link, Obstacle::Device, Obstacle::Fifo] {
        let place = users_place();
        fs::write(place.at("nightly.toml"), "budget = \"1\"\n").expect("written");
        fs::create_dir(place.at("nights")).expect("made");
        obstacle.put(&place.at("nights/lock"), &place.at(PRECIOUS));
        let night = ["nightly", "--config", "nightly.toml", "--out", "nights"];
        let (code, said) = ends(&place, &night);
        assert_eq!(code, Some(TROUBLE), "{obstacle:?}: {said}");
    }
}
