//! The tester on machines as people have them: with a proxy, rebuilds during a run, loosely written
//! variables, copied runs and a limit on processes.

use crate::place::{BINARY, Place, STAND_IN, outcome, tested::LONG_TIME};
use std::{
    ffi::OsStr,
    fs::{self, Permissions},
    os::unix::{ffi::OsStrExt, fs::PermissionsExt, process::CommandExt},
};

const SMALL: &str = "--stores 3 --keys 20 --concurrency 4 --rate 40 --seed 1";

/// Writes an executable script.
fn script(place: &Place, name: &str, body: &str) {
    fs::write(place.at(name), format!("#!/bin/sh\n{body}\n")).expect("written");
    fs::set_permissions(place.at(name), Permissions::from_mode(0o755)).expect("executable");
}

/// Puts a program into the place. Another process writes it, so that no thread of this one holds
/// it open when it is executed.
fn install(place: &Place, program: &str, name: &str) {
    let copy = r#"ln "$0" "$1" || cp "$0" "$1""#;
    assert_eq!(outcome(place.wrapper("sh").args(["-c", copy, program, name])).0, Some(0));
}

#[test]
fn servers_and_tiup_keep_the_proxy_only_for_other_hosts() {
    for target in ["binaries --tikv-server ./tiup --pd-server ./tiup", "playground"] {
        let place = Place::new();
        script(
            &place,
            "tiup",
            r#"echo "$https_proxy|${grpc_proxy-unset}|$NO_PROXY" >seen; exit 1"#,
        );
        let mut test = place.command(&format!("test {SMALL} --nemesis none --target {target}"));
        test.env("https_proxy", "http://127.0.0.1:0").env("NO_PROXY", "corp");
        let (code, said) = outcome(test.env("PATH", place.path()));
        assert_eq!(code, Some(74), "{said}");
        let seen = fs::read_to_string(place.at("seen")).expect("it was started");
        assert!(seen.starts_with("http://127.0.0.1:0||corp,127.0.0.1,"), "{seen}");
    }
}

#[test]
fn a_store_restarts_after_the_tester_and_the_server_were_replaced() {
    let place = Place::new();
    for (program, name) in [(BINARY, "tester"), (STAND_IN, "tikv-server"), (STAND_IN, "pd-server")]
    {
        install(&place, program, name);
    }
    let test = format!(
        "test {SMALL} {LONG_TIME} --nemesis kill-one --fault-length 1s --target binaries \
         --tikv-server tikv-server --pd-server pd-server"
    );
    let mut tester = place.spawn(place.wrapper(place.at("tester")).args(test.split_whitespace()));
    place.await_during(&mut tester, "the cluster", || place.latest().join("cluster.json").exists());
    for name in ["tester", "tikv-server"] {
        script(&place, "new", "exit 1");
        fs::rename(place.at("new"), place.at(name)).expect("replaced");
    }
    place.await_output(&mut tester, "tikv-server has changed");
    place.ends_valid(tester, &[("kill-one", "")]);
}

#[test]
fn every_run_of_a_campaign_starts_the_same_build() {
    let place = Place::new();
    let rebuilds = "echo old >>starts; rm -f tester; echo 'echo new >>starts' >server; exit 1";
    script(&place, "server", &format!("case $* in *--data-dir*) {rebuilds};; esac"));
    install(&place, BINARY, "tester");
    let programs = "--tikv-server server --pd-server server";
    place.plan(
        &format!("{SMALL} --nemesis none --target binaries {programs}"),
        &serde_json::json!([]),
    );
    let replay = format!("replay plan.json --times 2 {programs}");
    let (_, said) = outcome(place.wrapper(place.at("tester")).args(replay.split(' ')));
    assert_eq!(fs::read_to_string(place.at("starts")).expect(&said), "old\n".repeat(5), "{said}");
}

#[test]
fn a_variable_means_what_its_flag_means() {
    let place = Place::new();
    fs::write(place.at("on.toml"), "[test]\nenable-ttl = true").expect("written");
    for (name, value, others, flags) in [
        ("STORES", "", "", ""),
        ("ENABLE_TTL", "1", "", "--enable-ttl"),
        ("ENABLE_TTL", "Off", "--config on.toml", ""),
        ("INTERLEAVE", "yes", "", "--interleave"),
        ("QUIET", "0", "-v", ""),
        ("LIVE", "on", "", "--live"),
        ("CONCURRENCY", "1", "", "--concurrency 1"),
    ] {
        let mut draw = place.command(&format!("plan draw --seed 1 {others}"));
        let expected = (Some(0), place.expect(&format!("plan draw --seed 1 {flags}"), 0));
        assert_eq!(outcome(draw.env(format!("JEPSEN_TIKV_{name}"), value)), expected, "{name}");
    }
}

#[test]
fn an_error_names_only_the_variable_at_fault() {
    let place = Place::new();
    for (name, value) in [("STORES", "three"), ("STORES", "0"), ("NEMESIS", "gremlins")] {
        let name = format!("JEPSEN_TIKV_{name}");
        let mut draw = place.command("plan draw");
        let (code, said) = outcome(draw.env(&name, value).env("JEPSEN_TIKV_SEED", "1"));
        assert_eq!(code, Some(64), "{said}");
        assert!(said.contains(&name) && !said.contains("JEPSEN_TIKV_SEED"), "{said}");
    }
}

#[test]
fn latest_may_be_a_directory_or_a_text_file() {
    let place = Place::new();
    fs::create_dir_all(place.latest().join("mine")).expect("created");
    place.expect(&format!("simulate {SMALL} --nemesis none --time 5"), 0);
    assert!(place.at("runs/latest.copy-1/mine").is_dir());
    let target = fs::read_link(place.latest()).expect("a link");
    fs::remove_file(place.latest()).expect("removed");
    fs::write(place.latest(), target.display().to_string()).expect("written");
    place.expect("check runs/latest", 0);
    place.expect("plan check runs/latest", 0);
}

#[test]
fn a_limit_on_processes_is_named() {
    let place = Place::new();
    install(&place, BINARY, "tester");
    fs::set_permissions(place.path(), Permissions::from_mode(0o777)).expect("opened");
    fs::write(place.at("history.edn"), "").expect("written");
    let test = format!("test {SMALL} --nemesis none");
    for (limit, command) in [(1, "check history.edn"), (1, "simulate"), (2, &test), (12, &test)] {
        let mut limited = place.wrapper("bash");
        limited.args(["-c", &format!("ulimit -u {limit}; exec ./tester {command}")]);
        // The limit does not apply to root.
        if nix::unistd::getuid().is_root() {
            limited.uid(54_321);
        }
        let (code, said) = outcome(&mut limited);
        assert_eq!(code, Some(74), "{limit}, {command}: {said}");
        assert!(said.contains("ulimit -u") && !said.contains("panicked"), "{said}");
    }
}

#[test]
fn a_search_reports_why_its_subprocess_could_not_begin() {
    let place = Place::new();
    install(&place, BINARY, "tester");
    fs::set_permissions(place.path(), Permissions::from_mode(0o777)).expect("opened");
    let is_root = nix::unistd::getuid().is_root();
    let mut reasons = 0;
    // One of these limits lets the subprocess start, but not its runtime.
    for limit in 6..=12 {
        let fuzz = format!("ulimit -u {limit}; exec ./tester fuzz --runs 1 --seed 1");
        let mut limited = place.wrapper("bash");
        limited.args(["-c", &fuzz]).env("XDG_STATE_HOME", place.at("state"));
        if is_root {
            limited.uid(54_320);
        }
        let (_, said) = outcome(&mut limited);
        assert!(said.contains("ulimit") && !said.contains("failed to run: \n"), "{limit}: {said}");
        reasons += said.matches("failed to run: ").count();
    }
    // An ordinary user's other processes count too, and stop the search itself.
    assert!(reasons > 0 || !is_root);
}

#[test]
fn a_variable_that_is_not_text_is_named() {
    let place = Place::new();
    let mut draw = place.command("plan draw");
    let (code, said) = outcome(draw.env("JEPSEN_TIKV_SEED", OsStr::from_bytes(b"\xff")));
    assert!(code == Some(64) && said.contains("JEPSEN_TIKV_SEED"), "{said}");
}

#[test]
fn an_unusable_number_of_worker_threads_is_named() {
    let place = Place::new();
    for (value, expected) in [("", 64), ("0", 64), ("2", 0), ("auto", 64)] {
        let (code, said) = outcome(place.command("plan draw").env("TOKIO_WORKER_THREADS", value));
        assert_eq!(code, Some(expected), "{said}");
        assert_eq!(said.contains("TOKIO_WORKER_THREADS"), expected == 64, "{said}");
    }
}

#[test]
fn real_servers_get_a_share_of_the_cores_unless_the_user_has_chosen_one() {
    let binaries = "--target binaries --tikv-server ./tiup --pd-server ./tiup";
    for (command, chosen, seen) in [
        (format!("test {SMALL} --nemesis none {binaries}"), "", "48 16 16"),
        (format!("test {SMALL} --nemesis none {binaries}"), "7", "48 7 16"),
        (format!("test {SMALL} --nemesis none --target playground"), "", "48 16 16"),
        (format!("fuzz --runs 1 --seed 1 --jobs 24 {binaries}"), "", "2 2 2"),
    ] {
        let place = Place::new();
        let variables = "$JEPSEN_JOB_CORES $TIKV_CPU_CORES_QUOTA $GOMAXPROCS";
        let check = "case $3 in *settings.toml) echo config check successful; exit; esac";
        script(&place, "tiup", &format!("{check}; echo {variables} >>seen; exit 1"));
        let mut test = place.command(&command);
        test.env("PATH", place.path()).env("JEPSEN_JOB_CORES", "48").env_remove("GOMAXPROCS");
        let (_, said) = outcome(test.env("TIKV_CPU_CORES_QUOTA", chosen));
        let lines = fs::read_to_string(place.at("seen")).expect(&said);
        assert!(lines.lines().any(|it| it == seen), "{command}: {lines}{said}");
    }
}

#[test]
fn a_truncated_archive_is_called_truncated() {
    let place = Place::new();
    fs::write(place.at("run.zip"), format!("PK\x03\x04{:100}", "")).expect("written");
    let said = place.expect("check run.zip", 65);
    assert!(said.contains("truncated") && !said.contains("unzip"), "{said}");
}
