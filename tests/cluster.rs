//! The life of a user's own cluster, on the built binary: started, shown, disturbed, ended,
//! removed. However it ends, it leaves no process.

use crate::{
    excerpt,
    place::{Place, cluster::port_offset},
    transcript::Transcript,
};
use insta::assert_snapshot;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use serde_json::Value;
use std::{
    io::{BufRead, BufReader, Read, Write},
    net::TcpListener,
    path::Path,
    process::{Child, Command, Output, Stdio},
    time::{Duration, Instant},
};

const USAGE: i32 = 64;
const TARGET_OR_DISK: i32 = 74;

/// The longest wait for anything here before it counts as hanging.
const PATIENCE: Duration = Duration::from_mins(1);

/// A runs directory whose clusters end with the test, and the port offset of its clusters.
struct Runs {
    place: Place,
    offset: String,
}

impl Runs {
    fn new() -> Self {
        Self { place: Place::new(), offset: port_offset().to_string() }
    }

    fn path(&self) -> &Path {
        self.place.path()
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = self.place.command("");
        command.arg("cluster").args(arguments).arg("--runs-dir").arg(self.path());
        command
    }

    /// Runs a command. Returns its exit code, and its stdout and stderr.
    fn run(&self, arguments: &[&str]) -> (Option<i32>, String) {
        let Output { status, stdout, stderr } =
            self.command(arguments).stdin(Stdio::null()).output().expect("the binary runs");
        let said =
            [stdout, stderr].map(|text| String::from_utf8_lossy(&text).into_owned()).concat();
        assert!(!said.contains("panicked"), "{arguments:?}: {said}");
        (status.code(), said)
    }

    /// Runs a command that must succeed. Returns its output.
    fn ok(&self, arguments: &[&str]) -> String {
        let (code, said) = self.run(arguments);
        assert_eq!(code, Some(0), "{arguments:?}: {said}");
        said
    }

    /// Runs a command that must be refused in one sentence, which is returned.
    fn refused(&self, arguments: &[&str], code: i32) -> String {
        let (found, said) = self.run(arguments);
        assert_eq!(found, Some(code), "{arguments:?}: {said}");
        said
    }

    /// Starts a small detached cluster.
    fn up(&self, more: &[&str]) -> String {
        let small = ["up", "--kv", "3", "--detach", "--without-monitor"];
        self.ok(&[&small[..], &["--port-offset", &self.offset], more].concat())
    }

    /// Runs a go-ycsb-like command against a cluster. Returns its output.
    fn keys(&self, tag: &str, arguments: &[&str]) -> String {
        let output = self
            .place
            .command("")
            .args(arguments)
            .args(["--tag", tag, "--runs-dir"])
            .arg(self.path())
            .output()
            .expect("the binary runs");
        assert!(output.status.success(), "{arguments:?}: {output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    fn status(&self, tag: &str) -> Value {
        let text = self.ok(&["status", "--json", "--tag", tag]);
        serde_json::from_str(&text).expect("JSON")
    }

    /// Returns the PIDs of processes that work in this directory.
    fn processes(&self) -> Vec<u32> {
        let needle = self.path().to_string_lossy().into_owned();
        let processes = std::fs::read_dir("/proc").expect("/proc").flatten();
        processes
            .filter_map(|entry| {
                let command_line = std::fs::read(entry.path().join("cmdline")).ok()?;
                let command_line = String::from_utf8_lossy(&command_line).into_owned();
                let ours = command_line.contains("internal-") && command_line.contains(&needle);
                ours.then(|| entry.file_name().to_string_lossy().parse().ok()).flatten()
            })
            .collect()
    }
}

impl Drop for Runs {
    fn drop(&mut self) {
        let _ = self.command(&["down", "--all"]).stdout(Stdio::null()).status();
    }
}

/// Returns a field of the process of that name.
fn of<'a>(status: &'a Value, name: &str, field: &str) -> &'a Value {
    let instances = status["instances"].as_array().expect("instances");
    let instance = instances.iter().find(|it| it["name"] == name).expect(name);
    &instance[field]
}

fn pid(value: &Value) -> Pid {
    Pid::from_raw(i32::try_from(value.as_u64().expect("a PID")).expect("a PID"))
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

/// Waits until the process has ended. Returns its exit code.
fn end(process: &mut Child) -> Option<i32> {
    let mut code = None;
    let ended = within_patience(|| {
        code = process.try_wait().expect("it can be waited for");
        code.is_some()
    });
    if !ended {
        process.kill().expect("it can be killed");
    }
    assert!(ended, "it hangs");
    code.and_then(|status| status.code())
}

#[test]
fn a_cluster_is_started_looked_at_hurt_ended_and_removed() {
    let runs = Runs::new();
    let said = runs.up(&["--tag", "walk"]);
    assert_snapshot!(
        "up",
        excerpt::messages(&said, &["instance: pd1", "instance: store-3", "endpoints"])
    );

    // Everything runs, and PD knows it.
    let status = runs.status("walk");
    assert_eq!((&status["life"], &status["version"]), (&"up".into(), &1.into()), "{status}");
    assert_eq!(status["instances"].as_array().map(Vec::len), Some(4), "{status}");
    assert_eq!(of(&status, "pd1", "pd_state"), "healthy");
    for name in ["store-1", "store-2", "store-3"] {
        assert_eq!(
            (of(&status, name, "process"), of(&status, name, "pd_state")),
            (&"running".into(), &"Up".into())
        );
        assert_eq!(of(&status, name, "regions"), 5, "{status}");
    }
    let table = runs.ok(&["status"]);
    assert_snapshot!("status_headings", excerpt::messages(&table, &["walk", "NAME"]));
    let foreign = runs.ok(&["status", "--pd", status["pd"].as_str().expect("an address")]);
    // The processes of a foreign cluster that run on this machine are found by the ports on which
    // they listen.
    for name in ["pd1", "store-1", "store-2", "store-3"] {
        let pid = of(&status, name, "pid").to_string();
        let state = of(&status, name, "pd_state").as_str().expect("a state");
        let is_its_row =
            |row: &str| row.contains(&format!(" {pid}  running")) && row.ends_with(state);
        assert!(foreign.lines().any(is_its_row), "{pid}: {foreign}");
    }

    // `--watch` ends when nobody reads any more, or at Ctrl-C.
    for ends_by_signal in [false, true] {
        let mut watch = runs.command(&["status", "--watch", "--json"]);
        let mut watch = watch.stdout(Stdio::piped()).spawn().expect("the binary starts");
        let mut lines = BufReader::new(watch.stdout.take().expect("it is piped")).lines();
        for _ in 0..2 {
            let line = lines.next().expect("a line each second").expect("text");
            let seen: Value = serde_json::from_str(&line).expect("JSON");
            assert_eq!(of(&seen, "store-1", "process"), "running");
        }
        if ends_by_signal {
            kill(Pid::from_raw(watch.id().cast_signed()), Signal::SIGINT).expect("it runs");
        } else {
            drop(lines);
        }
        assert_eq!(end(&mut watch), Some(0), "by signal: {ends_by_signal}");
    }

    // A second start with the same tag is refused, and so is the removal of a running cluster's
    // data.
    let said = runs.refused(&["up", "--tag", "walk", "--detach"], USAGE);
    assert_snapshot!("up_twice", excerpt::error(&said));
    assert_snapshot!(
        "clean_while_up",
        excerpt::error(&runs.refused(&["clean", "--tag", "walk"], USAGE))
    );

    // Stores are killed by name and address, and started by id.
    let address = of(&status, "store-2", "address").as_str().expect("an address").to_owned();
    runs.ok(&["kill", "store-1", &address]);
    let killed = runs.status("walk");
    assert_eq!(
        (of(&killed, "store-1", "process"), of(&killed, "store-2", "process")),
        (&"killed".into(), &"killed".into())
    );
    assert!(of(&killed, "store-1", "pid").is_null());
    runs.refused(&["kill", "store-1"], USAGE);
    assert_snapshot!("unknown_store", excerpt::error(&runs.refused(&["kill", "nonsense"], USAGE)));
    let ids: Vec<String> =
        ["store-1", "store-2"].map(|name| of(&status, name, "store_id").to_string()).into();
    runs.ok(&["start", &ids[0], &ids[1]]);
    let started = runs.status("walk");
    assert_eq!(of(&started, "store-1", "process"), "running");
    assert_eq!(of(&started, "store-1", "address"), of(&status, "store-1", "address"));
    assert_ne!(of(&started, "store-1", "pid"), of(&status, "store-1", "pid"));

    // A store and PD are paused and resumed.
    runs.ok(&["pause", "store-3", "--pd"]);
    let paused = runs.status("walk");
    assert_eq!(
        (of(&paused, "store-3", "process"), of(&paused, "pd1", "process")),
        (&"stopped".into(), &"stopped".into())
    );
    assert!(paused["pd_error"].is_string(), "{paused}");
    runs.ok(&["resume", "store-3", "--pd"]);
    assert_eq!(of(&runs.status("walk"), "store-3", "process"), "running");
    assert_snapshot!("stop", excerpt::error(&runs.refused(&["stop", "store-3"], USAGE)));

    // The cluster ends while a store is paused. Its data stays, and is removed on request.
    runs.ok(&["pause", "store-2"]);
    let said = runs.ok(&["down"]);
    assert_snapshot!("down", excerpt::messages(&said, &["terminated store-2", "data"]));
    assert_eq!(runs.processes(), Vec::<u32>::new());
    assert_eq!(runs.status("walk")["life"], "down");
    runs.refused(&["status"], TARGET_OR_DISK);
    runs.ok(&["clean", "--tag", "walk"]);
    assert!(!runs.path().join("clusters/walk").exists());
}

#[test]
#[ignore = "long: runs real clusters"]
fn what_was_written_outlives_down_and_up_and_a_taken_port_gives_way() {
    let runs = Runs::new();
    runs.up(&["--tag", "kept"]);
    let first = runs.status("kept");
    let count = |runs: &Runs| {
        let pd = runs.status("kept")["pd"].as_str().expect("an address").to_owned();
        let config = http_get(&pd, "/pd/api/v1/config/replicate");
        config["max-replicas"].clone()
    };
    assert_eq!(count(&runs), 3);
    let pd = first["pd"].as_str().expect("an address").to_owned();
    http_post(&pd, "/pd/api/v1/config", r#"{"max-replicas":2}"#);
    runs.ok(&["down"]);
    let taken = TcpListener::bind(&pd).expect("the port is free again");
    let said = runs.ok(&["up", "--tag", "kept", "--detach", "--without-monitor"]);
    drop(taken);
    assert_snapshot!("port_taken", excerpt::without_numbers(&excerpt::message(&said, "pd1 uses")));
    let second = runs.status("kept");
    assert_ne!(second["pd"], first["pd"]);
    // Ids and addresses of stores and PD's settings are those of the earlier life.
    for name in ["store-1", "store-2", "store-3"] {
        for field in ["store_id", "address"] {
            assert_eq!(of(&second, name, field), of(&first, name, field));
        }
    }
    assert_eq!(count(&runs), 2);
    runs.ok(&["down", "--all"]);
    let said = runs.refused(&["up", "--tag", "kept", "--kv", "2", "--detach"], USAGE);
    assert_snapshot!("up_with_another_shape", excerpt::error(&said));
    assert!(runs.ok(&["clean", "--all"]).contains("kept"));
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_killed_supervisor_takes_everything_along_and_is_told_of() {
    let runs = Runs::new();
    runs.up(&["--tag", "a"]);
    runs.up(&["--tag", "b"]);
    runs.refused(&["status"], USAGE);
    runs.keys("a", &["load", "-p", "recordcount=200", "-p", "threadcount=8"]);
    runs.ok(&["pause", "store-1", "--tag", "a"]);
    let status = runs.status("a");
    kill(pid(&status["supervisor_pid"]), Signal::SIGKILL).expect("it runs");
    let gone = || {
        let status = runs.status("a");
        let instances = status["instances"].as_array().expect("instances");
        status["life"] == "supervisor-gone" && instances.iter().all(|it| it["process"] == "ended")
    };
    assert!(within_patience(gone), "{}", runs.status("a"));
    // The other cluster is unaffected.
    assert_eq!(of(&runs.status("b"), "store-1", "process"), "running");
    let said = runs.ok(&["down", "--tag", "a"]);
    assert_snapshot!("supervisor_killed", excerpt::message(&said, "supervisor"));
    assert_eq!(runs.status("a")["life"], "down");
    // Writes that were acknowledged before all processes were killed at once are still there.
    runs.ok(&["up", "--tag", "a", "--detach", "--without-monitor"]);
    assert_eq!(runs.keys("a", &["count"]).trim(), "200");
    assert_eq!(of(&runs.status("a"), "store-3", "pd_state"), "Up");
    runs.ok(&["down", "--all"]);
    assert_eq!(runs.processes(), Vec::<u32>::new());
}

#[test]
fn a_store_that_ends_by_itself_is_told_of_and_started_again() {
    let runs = Runs::new();
    runs.up(&["--tag", "a"]);
    kill(pid(of(&runs.status("a"), "store-2", "pid")), Signal::SIGKILL).expect("it runs");
    let reported = || {
        let status = runs.status("a");
        let how = of(&status, "store-2", "ended").as_str().unwrap_or_default().to_owned();
        of(&status, "store-2", "process") == "ended" && how.contains("signal: 9")
    };
    assert!(within_patience(reported), "{}", runs.status("a"));
    runs.ok(&["start", "store-2"]);
    assert_eq!(of(&runs.status("a"), "store-2", "process"), "running");
}

/// In the foreground and without a tag, each of these signals ends a cluster and removes its data.
#[test]
#[ignore = "long: runs real clusters"]
fn every_signal_ends_a_cluster_in_the_foreground() {
    let runs = Runs::new();
    for signal in [Signal::SIGINT, Signal::SIGTERM, Signal::SIGHUP] {
        let mut up = runs
            .command(&["up", "--kv", "1", "--port-offset", &runs.offset])
            .stdout(Stdio::null())
            .spawn()
            .expect("the binary starts");
        let tag = || {
            let clusters = std::fs::read_dir(runs.path().join("clusters")).ok()?;
            let tag = clusters.flatten().next()?.file_name().to_string_lossy().into_owned();
            let (code, said) = runs.run(&["status", "--json", "--tag", &tag]);
            let status: Value = serde_json::from_str(&said).unwrap_or_default();
            (code == Some(0) && status["dashboard"].is_string()).then_some(tag)
        };
        let mut serving = None;
        let serves = within_patience(|| {
            serving = tag();
            serving.is_some()
        });
        assert!(serves && serving.is_some_and(|tag| tag.starts_with("unnamed-")));
        kill(Pid::from_raw(up.id().cast_signed()), signal).expect("it runs");
        assert_eq!(end(&mut up), Some(0), "{signal}");
        assert_eq!(runs.processes(), Vec::<u32>::new(), "{signal}");
        assert_eq!(std::fs::read_dir(runs.path().join("clusters")).expect("there").count(), 0);
    }
}

#[test]
fn wrong_usage_and_bad_places_are_refused_and_leave_nothing() {
    assert_snapshot!(Transcript::of_usage_errors(&[
        "cluster up --pd 9",
        "cluster up --kv 0",
        "cluster up --tag ../up",
        "cluster up --host 0.0.0.0 --detach",
        "cluster down --tag ..",
        "cluster clean --tag a/b",
        "cluster clean",
        "cluster clean --tag nowhere",
        "cluster status --tag nowhere",
        "cluster kill",
    ]));
    let runs = Runs::new();
    assert!(runs.refused(&[], USAGE).contains("Usage"));
    let foreign_host = ["up", "--host", "192.0.2.1", "--detach", "--tag", "far"];
    assert!(runs.refused(&foreign_host, TARGET_OR_DISK).contains("--host"));
    assert!(!runs.path().join("clusters/far").exists());
    let said = runs.refused(&["status", "--pd", "127.0.0.1:1"], TARGET_OR_DISK);
    assert!(said.contains("--pd"), "{said}");
    runs.ok(&["down", "--all"]);
    runs.ok(&["clean", "--all"]);
    assert_eq!(runs.processes(), Vec::<u32>::new());
}

#[test]
fn what_a_link_points_at_is_never_touched() {
    let runs = Runs::new();
    let elsewhere = tempfile::tempdir().expect("a directory");
    std::fs::write(elsewhere.path().join("spec.json"), "precious").expect("written");
    std::fs::create_dir(runs.path().join("clusters")).expect("made");
    let link = runs.path().join("clusters/link");
    std::os::unix::fs::symlink(elsewhere.path(), &link).expect("linked");
    for arguments in
        [["clean", "--tag", "link"], ["down", "--tag", "link"], ["up", "--tag", "link"]]
    {
        assert_snapshot!("link", excerpt::error(&runs.refused(&arguments, USAGE)));
    }
    runs.ok(&["clean", "--all"]);
    assert!(elsewhere.path().join("spec.json").exists() && link.is_symlink());
}

/// The folder's path is too long for a socket's path.
#[test]
fn the_control_socket_does_not_mind_a_long_path() {
    let outer = Runs::new();
    let deep = outer.path().join("x".repeat(100)).join("y".repeat(100));
    let said = |arguments: &[&str]| {
        let mut command = outer.place.command("");
        let output = command.arg("cluster").args(arguments).arg("--runs-dir").arg(&deep).output();
        let output = output.expect("the binary runs");
        assert!(output.status.success(), "{arguments:?}: {output:?}");
    };
    said(&["up", "--kv", "1", "-d", "--without-monitor", "--port-offset", &outer.offset]);
    said(&["pause", "store-1"]);
    said(&["down"]);
    assert_eq!(outer.processes(), Vec::<u32>::new());
}

fn http_get(address: &str, path: &str) -> Value {
    let answer = http(address, &format!("GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n"));
    serde_json::from_str(&answer).expect("JSON")
}

fn http_post(address: &str, path: &str, body: &str) {
    let length = body.len();
    let head =
        format!("POST {path} HTTP/1.0\r\nHost: {address}\r\nContent-Length: {length}\r\n\r\n");
    http(address, &(head + body));
}

/// Returns the body of an answer, which must be a success.
fn http(address: &str, request: &str) -> String {
    use std::io::{Read, Write};
    let mut stream = std::net::TcpStream::connect(address).expect("PD listens");
    stream.write_all(request.as_bytes()).expect("it hears");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("it answers");
    let (head, body) = answer.split_once("\r\n\r\n").expect("an answer");
    assert!(head.contains(" 200 "), "{head}");
    body.to_owned()
}

/// Returns an HTTP server's answer to this request, up to the end of the connection.
fn answer(address: &str, request: &str) -> String {
    let mut stream = std::net::TcpStream::connect(address).expect("it listens");
    stream.write_all(request.as_bytes()).expect("sent");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    answer
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_playground_users_words_and_processes_are_what_they_are_used_to() {
    let runs = Runs::new();
    let typed = "--mode tikv-slim --db 0 --tiflash 0 --pd 1 --host 127.0.0.1 --tag slim";
    runs.up(&typed.split(' ').collect::<Vec<_>>());

    // Processes have the names of TiKV's programs. A store has one more name: its id in PD.
    let status = runs.status("slim");
    let comm = |pid: &Value| {
        let comm = std::fs::read_to_string(format!("/proc/{pid}/comm")).expect("it runs");
        comm.trim_end().to_owned()
    };
    assert_eq!(comm(of(&status, "pd1", "pid")), "pd-server");
    for id in 1..=3 {
        let name = format!("store-{id}");
        assert_eq!(comm(of(&status, &name, "pid")), "tikv-server");
        assert_eq!(of(&status, &name, "store_id"), id, "{status}");
    }
    assert!(!comm(&status["supervisor_pid"]).contains("tikv"));

    // The regions show the place of the data.
    let regions = status["regions"].as_array().expect("a list");
    assert_eq!(regions.len(), 5, "{status}");
    for region in regions {
        let leader = region["leader"].as_str().unwrap_or_default();
        let replicas = region["replicas"].as_array().expect("a list");
        assert!(replicas.iter().any(|it| it == leader) && region["keys"].is_u64(), "{region}");
    }
    let table = runs.ok(&["status"]);
    assert_snapshot!("region_headings", excerpt::message(&table, "RANGE"));
    assert!(table.contains("(first) .. "), "{table}");

    // A foreign web page cannot change a setting through a browser.
    let pd = status["pd"].as_str().expect("an address");
    http_post(pd, "/pd/api/v1/config", r#"{"max-replicas":1}"#);
    let status_port = of(&status, "store-1", "status_address").as_str().expect("an address");
    let post = |headers: &str| {
        let body = r#"{"max-replicas":2}"#;
        format!(
            "POST /pd/api/v1/config HTTP/1.1\r\n{headers}Content-Length: {}\r\nConnection: close\r\n\r\n{body}",
            body.len()
        )
    };
    for foreign in [
        "Host: evil.example\r\n".to_owned(),
        format!("Host: {pd}\r\nOrigin: http://evil.example\r\n"),
        format!("Host: {pd}\r\nOrigin: null\r\n"),
        format!("Host: {pd}\r\nOrigin: http://127.0.0.1.evil.example\r\n"),
    ] {
        let refused = answer(pd, &post(&foreign));
        assert!(refused.starts_with("HTTP/1.1 403"), "{foreign}: {refused}");
        let get = format!("GET /status HTTP/1.1\r\n{foreign}Connection: close\r\n\r\n");
        let refused = answer(status_port, &get);
        assert!(refused.starts_with("HTTP/1.1 403"), "{foreign}: {refused}");
    }
    for foreign in [
        "Referer: http://evil.example/page\r\n",
        "Sec-Fetch-Site: cross-site\r\n",
        "Sec-Fetch-Site: same-site\r\n",
    ] {
        for (addr, path) in [(pd, "/pd/api/v1/config"), (status_port, "/config")] {
            let post = post(&format!("Host: {addr}\r\n{foreign}"));
            let refused = answer(addr, &post.replacen("/pd/api/v1/config", path, 1));
            assert!(refused.starts_with("HTTP/1.1 403"), "{path}, {foreign}: {refused}");
        }
        // A link on a foreign page may lead here.
        let get = format!(
            "GET /status HTTP/1.1\r\nHost: {status_port}\r\n{foreign}Connection: close\r\n\r\n"
        );
        let shown = answer(status_port, &get);
        assert!(shown.starts_with("HTTP/1.1 200"), "{foreign}: {shown}");
    }
    let replicas = || http_get(pd, "/pd/api/v1/config/replicate")["max-replicas"].clone();
    assert_eq!(replicas(), 1, "nothing of it was done");
    for ours in [
        "Host: localhost:1\r\n",
        "Host: 127.0.0.1\r\nOrigin: http://localhost:3000\r\nSec-Fetch-Site: same-site\r\n",
        "Host: 127.0.0.1\r\nReferer: http://localhost:3000/page\r\n",
    ] {
        let done = answer(pd, &post(ours));
        assert!(done.starts_with("HTTP/1.1 200"), "{ours}: {done}");
    }
    assert_eq!(replicas(), 2);
}
