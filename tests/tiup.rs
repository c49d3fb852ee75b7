//! The targets that use tiup, on the built binary and a stand-in for tiup: `playground`, and
//! `binaries` with a version.

use crate::{excerpt, place::Place};
use insta::assert_snapshot;
use serde_json::Value;
use std::{
    fs,
    os::unix::fs::{PermissionsExt, symlink},
    path::PathBuf,
    time::{Duration, SystemTime},
};

/// A place with stand-ins for tiup and the servers.
struct WithTiup(Place);

impl WithTiup {
    fn new() -> Self {
        let it = Self(Place::new());
        it.0.programs();
        fs::create_dir(it.at("bin")).expect("made");
        let tiup = it.at("bin/tiup");
        fs::write(&tiup, include_str!("stand_ins/tiup")).expect("written");
        fs::set_permissions(tiup, fs::Permissions::from_mode(0o755)).expect("executable");
        it
    }

    fn at(&self, name: &str) -> PathBuf {
        self.0.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.at(name)).unwrap_or_default()
    }

    /// Runs a command, asserts its exit code, and returns its output.
    fn run(&self, arguments: &str, code: i32) -> String {
        let inherited = std::env::var("PATH").unwrap_or_default();
        let mut command = self.0.command(arguments);
        command.env("PATH", format!("{}:{inherited}", self.at("bin").display()));
        command.env("BIN", self.at("")).env("TIUP_HOME", self.at("home"));
        let output = command.output().expect("it runs");
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert_eq!(output.status.code(), Some(code), "{arguments}: {text}");
        text
    }

    fn installations(&self) -> usize {
        self.read("home/commands").lines().filter(|line| line.starts_with("install")).count()
    }

    fn assert_torn_down(&self) {
        let output = self.read("runs/latest/logs/tiup.log");
        assert!(output.contains("playground interrupted"), "{output}");
        assert_eq!(self.0.servers(), Vec::<String>::new());
        assert!(self.at("runs/latest/logs/pd-0.log").is_file());
        assert_eq!(fs::read_dir(self.at("home/data")).expect("a folder").count(), 0);
        assert_eq!(self.run("heal", 0), "nothing to heal\n");
    }
}

/// Returns the path of a server in the plan that begins this text.
fn program(text: &str, name: &str) -> PathBuf {
    let plan = serde_json::Deserializer::from_str(text).into_iter::<Value>().next();
    let plan = plan.expect("a plan").expect("JSON");
    plan["config"]["target"][name].as_str().expect("a path").into()
}

#[test]
fn a_missing_tiup_is_reported_with_the_way_to_install_it() {
    for (name, target) in [
        ("no_tiup_for_playground", "playground"),
        ("no_tiup_for_binaries", "binaries --version v8.5.4"),
    ] {
        let place = Place::new();
        let output = place.command(&format!("test --target {target}")).env("PATH", "").output();
        let output = output.expect("it runs");
        assert_eq!(output.status.code(), Some(64));
        assert_snapshot!(name, excerpt::error(&String::from_utf8_lossy(&output.stderr)));
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_playground_is_a_target_and_gets_sigint_at_the_end() {
    let tiup = WithTiup::new();
    let text = tiup.run("target-check --target playground --version v8.5.4 --stores 3", 0);
    assert_snapshot!("playground_cannot_kill", excerpt::message(&text, "kill and start a store"));
    tiup.assert_torn_down();
}

#[test]
fn a_playground_whose_stores_cannot_start_is_torn_down() {
    let tiup = WithTiup::new();
    fs::remove_file(tiup.at("tikv-server")).expect("removed");
    symlink("/bin/false", tiup.at("tikv-server")).expect("a link");
    let text = tiup.run("test --target playground --stores 3 --nemesis none", 74);
    assert!(text.contains("tikv-0 quit: exit status 1"), "{text}");
    tiup.assert_torn_down();
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_release_is_installed_once_and_then_works_offline() {
    let tiup = WithTiup::new();
    // An interrupted download leaves this.
    fs::create_dir_all(tiup.at("home/components/pd/v8.5.4")).expect("made");
    let flags =
        "--nemesis none --stores 1 --replicas 1 --keys 50 --concurrency 4 --rate 100 --time 2";
    tiup.run(&format!("test --target binaries --version v8.5.4 {flags}"), 0);
    let tikv = program(&tiup.read("runs/latest/plan.json"), "tikv-server");
    assert!(tikv.ends_with("components/tikv/v8.5.4/tikv-server"), "{tikv:?}");
    fs::write(tiup.at("home/offline"), "").expect("written");
    tiup.run("replay runs/latest", 64);
    tiup.run("replay runs/latest --version 8.5.4", 0);
    assert_eq!(tiup.installations(), 2);
}

#[test]
fn a_moving_version_is_updated_or_not_tested() {
    for target in
        ["binaries --version latest", "binaries --version nightly", "playground --version nightly"]
    {
        let tiup = WithTiup::new();
        let draw = format!("plan draw --target {target}");
        tiup.run(&draw, 0);
        tiup.run(&draw, 0);
        assert_eq!(tiup.installations(), 4, "{target}");
        fs::write(tiup.at("home/offline"), "").expect("written");
        let output = tiup.run(&draw, 74);
        assert!(output.contains("cannot update tikv"), "{output}");
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the age of a file")]
fn an_old_nightly_build_is_replaced_and_survives_a_failed_download() {
    let tiup = WithTiup::new();
    let draw = "plan draw --target binaries --version nightly";
    let binary = program(&tiup.run(draw, 0), "pd-server");
    let is_old = || fs::read(&binary).expect("a binary") == b"old";
    let install_old = |hours: u64| {
        fs::remove_file(&binary).expect("removed");
        fs::write(&binary, "old").expect("written");
        fs::set_permissions(&binary, fs::Permissions::from_mode(0o755)).expect("executable");
        let file = fs::File::open(&binary).expect("opened");
        file.set_modified(SystemTime::now() - Duration::from_hours(hours)).expect("dated");
    };
    install_old(0);
    tiup.run(draw, 0);
    assert!(is_old(), "a recent download is kept");

    install_old(24);
    for trouble in ["offline", "flaky"] {
        fs::write(tiup.at("home").join(trouble), "").expect("written");
        let output = tiup.run(draw, 74);
        assert!(output.contains("cannot update") && is_old(), "{output}");
        fs::remove_file(tiup.at("home").join(trouble)).expect("removed");
    }
    tiup.run("plan draw --target playground --version nightly", 0);
    assert!(!is_old());
    assert_eq!(fs::read_dir(tiup.at("home/components/pd")).expect("a folder").count(), 1);
}

/// Runs a nightly matrix of one short test on this target.
fn run_nightly(tiup: &WithTiup, target: &str) {
    let settings = r#"
        self-test = "short"
        must-reach = []
        time = "3"
        workloads = ["register --stores 3 --concurrency 4 --rate 100"]
        nemeses = ["none"]
        profiles = ["fast"]
        clients = ["direct"]"#;
    fs::write(tiup.at("nightly.toml"), settings).expect("written");
    tiup.run(&format!("nightly --config nightly.toml --target {target} --budget 10m"), 0);
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_runs_of_a_search_do_not_update_its_servers() {
    let tiup = WithTiup::new();
    run_nightly(&tiup, "binaries --version nightly");
    assert_eq!(tiup.installations(), 2, "{}", tiup.read("home/commands"));
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_nightly_playground_is_identified_by_its_programs() {
    let tiup = WithTiup::new();
    // The real tiup installs files, where its stand-in installs symbolic links.
    for component in ["tikv", "pd"] {
        let folder = tiup.at(&format!("home/components/{component}/nightly"));
        let name = format!("{component}-server");
        fs::create_dir_all(&folder).expect("made");
        fs::copy(tiup.at(&name), folder.join(name)).expect("copied");
    }
    run_nightly(&tiup, "playground --version nightly");
    let summary: Value =
        serde_json::from_str(&tiup.read("nights/latest/summary.json")).expect("JSON");
    let builds = summary["builds"].as_array().expect("builds");
    for program in ["tikv", "pd"] {
        let is_identified =
            |build: &Value| build["program"] == program && build["sha256"].is_string();
        assert!(builds.iter().any(is_identified), "{builds:?}");
    }
}

#[test]
fn a_version_supplies_only_the_missing_binary_and_must_exist() {
    let tiup = WithTiup::new();
    let draw = "plan draw --target binaries --tikv-server tikv-server";
    tiup.run(&format!("{draw} --version=--force"), 64);
    tiup.run(&format!("{draw} --pd-server pd-server --version v8.5.4"), 64);
    assert_eq!(tiup.read("home/commands"), "");
    let plan = tiup.run(&format!("{draw} --version v8.5.4"), 0);
    assert!(program(&plan, "pd-server").ends_with("components/pd/v8.5.4/pd-server"), "{plan}");
    assert!(!program(&plan, "tikv-server").starts_with(tiup.at("home")), "{plan}");
    assert!(tiup.run(&format!("{draw} --version v0.0.1"), 74).contains("unknown version v0.0.1"));
}
