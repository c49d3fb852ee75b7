//! Every kind of target, on the built binary: embedded, stand-ins for real binaries, and a cluster
//! that somebody else started, here and behind ssh. `tiup.rs` has the targets that need tiup.

use crate::{
    excerpt,
    interleavings::replay_episodes,
    place::{Place, STAND_IN, cluster::Cluster, tested::is_tested, tester},
};
use insta::assert_snapshot;
use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::{Child, Command, Output, Stdio},
    time::{Duration, Instant},
};
use tempfile::TempDir;

fn run(runs: &Path, arguments: &[&str]) -> Output {
    let mut command = tester();
    command.args(arguments).arg("--runs-dir").arg(runs).stdin(Stdio::null());
    command.output().expect("the binary starts")
}

fn said(output: &Output) -> String {
    let text = [output.stdout.as_slice(), &output.stderr].concat();
    String::from_utf8_lossy(&text).into_owned()
}

fn code(output: &Output) -> i32 {
    output.status.code().expect("it ended by itself")
}

/// Returns a folder in which the stand-in has the names of the real programs.
fn stand_ins() -> TempDir {
    let folder = tempfile::tempdir().expect("a directory");
    for name in ["tikv-server", "pd-server"] {
        symlink(STAND_IN, folder.path().join(name)).expect("a link");
    }
    folder
}

fn path(folder: &TempDir, name: &str) -> String {
    folder.path().join(name).display().to_string()
}

#[test]
#[ignore = "long: runs real clusters"]
fn everything_that_the_embedded_cluster_offers_works() {
    let runs = tempfile::tempdir().expect("a directory");
    let output = run(runs.path(), &["target-check", "--enable-ttl"]);
    let text = said(&output);
    assert_eq!(code(&output), 0, "{text}");
    assert!(text.lines().count() > 37, "{text}");
    // TiKV takes no transactions where values may expire, but with the second version of its API.
    let not_offered = text.lines().filter(|line| line.contains("not supported"));
    let not_offered: Vec<&str> = not_offered.filter_map(|line| line.split("  ").next()).collect();
    assert_eq!(not_offered, ["direct: transactions", "tikv-client: transactions"], "{text}");
    let output = run(runs.path(), &["target-check", "--enable-ttl", "--api-version", "2"]);
    let text = said(&output);
    assert_eq!(code(&output), 0, "{text}");
    assert!(text.contains("a conflict was rejected") && !text.contains("not supported"), "{text}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn stand_ins_that_take_the_real_flags_and_files_are_a_target() {
    let (runs, programs) = (tempfile::tempdir().expect("a directory"), stand_ins());
    let (tikv, pd) = (path(&programs, "tikv-server"), path(&programs, "pd-server"));
    let target = ["--target", "binaries", "--tikv-server", &tikv, "--pd-server", &pd];
    let check = [&["target-check", "--region-split-size", "1MB"], &target[..]].concat();
    let output = run(runs.path(), &check);
    assert_eq!(code(&output), 0, "{}", said(&output));
    let defect = [&["test", "--defect", "stale-read"], &target[..]].concat();
    let refused = run(runs.path(), &defect);
    assert_eq!(code(&refused), 64);
    assert_snapshot!("defect_of_binaries", excerpt::error(&said(&refused)));
}

/// Like TiKV 7.1.0, the stand-ins lack `GetRegionReadProgress`.
#[test]
#[ignore = "long: runs real clusters"]
fn safe_ts_is_untested_on_a_build_that_does_not_report_it() {
    let folder = stand_ins();
    let (tikv, pd) = (path(&folder, "tikv-server"), path(&folder, "pd-server"));
    let programs = format!("--tikv-server {tikv} --pd-server {pd}");
    let plan: serde_json::Value =
        include_str!("../docs/plans/foreign-rollback.json").parse().expect("JSON");
    let mut episode = plan["kind"]["interleavings"]["episodes"][0].clone();
    for client in episode["clients"].as_array_mut().expect("clients") {
        client.as_object_mut().expect("a client").remove("options");
    }
    for (steps, expected, words) in [
        ("[]", 0, "safe-ts (this build does not report it)"),
        (r#"[{"step": "safe-ts", "always": false}]"#, 2, "an episode looks at safe-ts"),
    ] {
        episode["steps"] = steps.parse().expect("JSON");
        let (code, said) = replay_episodes(&Place::new(), &programs, "", &[episode.clone()]);
        assert_eq!(code, Some(expected), "{said}");
        assert!(said.contains(words), "{said}");
    }
}

#[test]
fn what_the_real_ones_would_refuse_is_refused() {
    let programs = stand_ins();
    let misspelt = "[raftstore]\nraft-base-tick-intervall = \"1s\"\n";
    fs::write(programs.path().join("c.toml"), misspelt).expect("written");
    let pd = "--name=pd1 --client-urls=http://127.0.0.1:1";
    let tikv = "--pd=127.0.0.1:1 --addr=127.0.0.1:2 --status-addr=127.0.0.1:3";
    for (name, flags, slip, named) in [
        ("pd-server", pd, "--no-such", "--no-such"),
        ("pd-server", pd, "--config=c.toml", "unknown configuration options"),
        ("tikv-server", tikv, "--config=c.toml", "raftstore.raft-base-tick-intervall"),
    ] {
        let mut command = Command::new(path(&programs, name));
        command.args(flags.split(' ')).args(["--data-dir=d", slip]).current_dir(programs.path());
        let output = command.output().expect("it starts");
        assert!(code(&output) == 1 && said(&output).contains(named), "{}", said(&output));
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_foreign_cluster_is_hurt_only_with_leave_and_left_as_it_was() {
    let cluster = Cluster::up("--kv 3");
    let place = Place::new();
    let test = format!("test --target attach --pd {} --keys 50 --rate 40", cluster.pd);
    let rejection = |more: &str| {
        let (code, said) = place.run(&format!("{test} {more}"));
        assert_eq!(code, Some(64), "{said}");
        excerpt::error(&said)
    };
    let valid = |more: &str| {
        let (code, said) = place.run_until(&format!("{test} {more}"), is_tested);
        assert_eq!(code, Some(0), "{said}");
        said
    };
    assert_snapshot!("faults_not_allowed", rejection("--nemesis pause-one"));
    assert_snapshot!("kill_without_commands", rejection("--nemesis kill-one --allow-faults"));

    let kept = valid("--nemesis none --keep-keys");
    assert_snapshot!("keys_announced", excerpt::message(&kept, "will write"));
    place.expect(&format!("load --pd {} -p recordcount=1 --table jepsen-tikv/x", cluster.pd), 0);
    assert_snapshot!("prefix_taken", excerpt::without_numbers(&rejection("--nemesis none")));

    let hurt = valid("--prefix other/ --allow-faults --nemesis pause-one");
    let deleted = excerpt::message(&hurt, "deleted the keys");
    assert_snapshot!("keys_deleted", excerpt::without_numbers(&deleted));
    // The cluster was started by somebody else, and the run does not stop it.
    for (phase, is_said) in [
        ("attaching to the cluster", true),
        ("detaching from the cluster", true),
        ("starting the cluster", false),
        ("terminating the cluster", false),
    ] {
        assert_eq!(hurt.contains(phase), is_said, "{phase}: {hurt}");
    }
    // The cluster's own timers set the lengths of faults.
    assert!(hurt.contains("elections after 1–2 s"), "{hurt}");
    assert_eq!(place.expect(&format!("count --pd {} --prefix other/", cluster.pd), 0).trim(), "0");
}

/// An sshd of the test's own on a free port, with keys of its own.
struct Sshd {
    folder: TempDir,
    child: Child,
}

impl Sshd {
    fn start() -> Self {
        let sshd = PathBuf::from("/usr/sbin/sshd");
        assert!(sshd.is_file(), "this test needs {}", sshd.display());
        let folder = tempfile::tempdir().expect("a directory");
        let at = |name: &str| folder.path().join(name);
        for name in ["host", "user"] {
            let mut keygen = Command::new("ssh-keygen");
            keygen.args(["-q", "-t", "ed25519", "-N", "", "-f"]).arg(at(name));
            assert!(keygen.status().expect("ssh-keygen starts").success());
        }
        let free = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = free.local_addr().expect("bound").port();
        drop(free);
        fs::copy(at("user.pub"), at("authorized")).expect("copied");
        let show = |name: &str| at(name).display().to_string();
        let config = format!(
            "Port {port}\nListenAddress 127.0.0.1\nHostKey {}\nPidFile none\nStrictModes no\nUsePAM no\n\
             AuthorizedKeysFile {}\nPermitRootLogin prohibit-password\n",
            show("host"),
            show("authorized")
        );
        fs::write(at("sshd_config"), config).expect("written");
        let client = format!(
            "Host *\n  Port {port}\n  IdentityFile {}\n  IdentitiesOnly yes\n  StrictHostKeyChecking no\n  \
             UserKnownHostsFile /dev/null\n  LogLevel ERROR\n",
            show("user")
        );
        fs::write(at("ssh_config"), client).expect("written");
        // With privilege separation sshd needs this directory. If it cannot be made, it exists
        // already.
        let _ = fs::create_dir_all("/run/sshd");
        let mut command = Command::new(&sshd);
        command.args(["-D", "-e", "-f"]).arg(at("sshd_config"));
        let child = command.stdin(Stdio::null()).stderr(Stdio::null()).spawn().expect("it starts");
        let sshd = Self { folder, child };
        let deadline = Instant::now() + Duration::from_mins(1);
        while !sshd.ssh(&["true"]) {
            assert!(Instant::now() < deadline, "this sshd lets nobody in");
            std::thread::sleep(Duration::from_millis(100));
        }
        sshd
    }

    fn command(&self) -> String {
        format!("ssh -F {}", self.folder.path().join("ssh_config").display())
    }

    fn ssh(&self, arguments: &[&str]) -> bool {
        let mut ssh = Command::new("ssh");
        ssh.arg("-F").arg(self.folder.path().join("ssh_config"));
        ssh.args(["-o", "BatchMode=yes", "127.0.0.1"]).args(arguments);
        ssh.stdin(Stdio::null()).stderr(Stdio::null()).status().is_ok_and(|it| it.success())
    }
}

impl Drop for Sshd {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
#[ignore = "needs sshd and ssh"]
fn stores_behind_ssh_are_stopped_and_resumed_there() {
    let sshd = Sshd::start();
    let cluster = Cluster::up("--kv 3");
    let runs = tempfile::tempdir().expect("a directory");
    let ssh = sshd.command();
    let attach = ["--target", "attach", "--pd", &cluster.pd, "--ssh", "127.0.0.1"];
    let check = [&["target-check", "--allow-faults", "--ssh-command", &ssh], &attach[..]].concat();
    let output = run(runs.path(), &check);
    let text = said(&output);
    assert_eq!(code(&output), 0, "{text}");
    assert!(text.contains("seen stopped, then running"), "{text}");
    let nowhere =
        [&["target-check", "--allow-faults", "--ssh-command", "false"], &attach[..]].concat();
    assert_eq!(code(&run(runs.path(), &nowhere)), 74);
}
