//! `--kubernetes` with a mock kubectl: what is checked, created, fetched and removed.

mod connection;
mod pods;
mod testbed;

use crate::place::{BINARY, Place};
use serde_json::json;
use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::Command,
};

const TEST: &str = "test --target attach --kubernetes ns/basic";

struct Mock(Place);

impl Mock {
    /// A cluster in whose pod `jepsen-tikv` runs this script.
    fn new(tester: &str) -> Self {
        let mock = Self(Place::new());
        for directory in ["bin", "work", "state"] {
            fs::create_dir_all(mock.path(directory)).expect("a directory");
        }
        for (program, script) in [("kubectl", "kubectl.sh"), ("jepsen-tikv", "tester.sh")] {
            let script =
                Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/kubernetes").join(script);
            symlink(script, mock.path("bin").join(program)).expect("a link");
        }
        let pod = |component| {
            let labels = json!({"app.kubernetes.io/instance": "basic", "app.kubernetes.io/component": component});
            json!({"metadata": {"name": component, "labels": labels}, "spec": {"nodeName": "node"}})
        };
        mock.write("servers", &json!({"items": [pod("pd"), pod("tikv")]}).to_string());
        mock.write("allowed", &"true ".repeat(100));
        mock.write("container", r#""ready": true"#);
        mock.write("tester", tester);
        mock.write("version", &mock.0.expect("--version", 0));
        for name in ["created", "applied", "log", "cordoned"] {
            mock.write(name, "");
        }
        mock
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.0.path().join("mock").join(name)
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).expect("written");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    fn command(&self, arguments: &str) -> Command {
        let mut command = self.0.command(arguments);
        self.with_kubectl(&mut command);
        command
    }

    fn with_kubectl<'a>(&self, command: &'a mut Command) -> &'a mut Command {
        command.env("PATH", format!("{}:/usr/bin:/bin", self.path("bin").display()));
        command.env("MOCK", self.path(""))
    }

    #[track_caller]
    fn assert_run(&self, arguments: &str, code: i32, words: &str) {
        let status = self.0.spawn(&mut self.command(arguments)).wait().expect("a status");
        let said = self.0.said();
        assert!(status.code() == Some(code) && said.contains(words), "{status}: {said}");
        assert!(!self.path("job").exists(), "{said}");
    }
}

#[test]
fn the_output_files_and_exit_code_come_back() {
    let mock = Mock::new(
        "echo \"got $*\"; mkdir -p runs/a/1; cp my.toml runs/a/1; ln -s a/1 runs/latest
         ln -s ../.. runs/outside; exit 3",
    );
    mock.write("../my.toml", "[test]\n");
    mock.assert_run(&format!("{TEST} --config my.toml --prefix $(a)'"), 3, "--prefix $(a)'\n");
    assert_eq!(mock.read("../runs/latest/my.toml"), "[test]\n");
    assert!(!mock.path("../runs/outside").exists());
}

#[test]
fn privileged_pods_need_consent_and_admission() {
    for (flag, is_restricted, reason) in [
        ("", false, Some("pass --allow-faults")),
        ("--allow-faults", true, Some("does not admit privileged pods")),
        ("--allow-faults", false, None),
    ] {
        let mock = Mock::new("");
        if is_restricted {
            mock.write("rejected", "hostPID");
        }
        mock.assert_run(&format!("{TEST} {flag}"), 0, "in the context mock");
        let created = mock.read("created");
        assert_eq!(created.contains("hostPID"), reason.is_none());
        assert!(created.contains(reason.unwrap_or("pods/exec")));
    }
}

#[test]
fn pods_that_would_not_be_recreated_cannot_be_deleted() {
    for (rejected, deletes) in [("nothing at all", true), ("tikv-copy", false)] {
        let mock = Mock::new("");
        mock.write("rejected", rejected);
        mock.assert_run(TEST, 0, "in the context mock");
        let created = mock.read("created");
        assert_eq!(created.contains(r#""verbs":["delete"]"#), deletes);
        assert_ne!(created.contains("would not recreate tikv"), deletes);
    }
}

#[test]
fn only_a_cordoned_node_of_a_server_rules_out_deletions() {
    for (cordoned, deletes) in [("node/other\n", true), ("node/other\nnode/node\n", false)] {
        let mock = Mock::new("");
        mock.write("cordoned", cordoned);
        mock.assert_run(TEST, 0, "in the context mock");
        let created = mock.read("created");
        assert_eq!(created.contains(r#""verbs":["delete"]"#), deletes);
        assert_ne!(created.contains("is cordoned"), deletes);
    }
}

#[test]
fn nodes_that_cannot_be_listed_rule_out_deletions() {
    let mock = Mock::new("");
    fs::remove_file(mock.path("cordoned")).expect("removed");
    mock.assert_run(TEST, 0, "in the context mock");
    let created = mock.read("created");
    assert!(!created.contains(r#""verbs":["delete"]"#) && created.contains("to list nodes"));
}

#[test]
fn a_paused_operator_v2_rules_out_deletions() {
    for paused in [false, true] {
        let mock = Mock::new("");
        let owned = r#""ownerReferences":[{"kind":"PD","controller":true}],"labels""#;
        mock.write("servers", &mock.read("servers").replace(r#""labels""#, owned));
        mock.write("cluster", &json!({"spec": {"paused": paused}}).to_string());
        mock.assert_run(TEST, 0, "in the context mock");
        let created = mock.read("created");
        assert_eq!(created.contains("has spec.paused"), paused);
        assert_eq!(created.contains("core.pingcap.com"), !paused);
    }
}

#[test]
fn a_missing_permission_cluster_or_image_is_named() {
    let (mock, check) = (Mock::new(""), "target-check --target attach --kubernetes");
    mock.assert_run(&format!("{check} basic"), 64, "NAMESPACE/CLUSTER");
    mock.assert_run(&format!("{check} ns/other"), 64, "its clusters are basic");
    assert_eq!(mock.read("created"), "");
    mock.write("container", r#""state": {"waiting": {"reason": "ErrImagePull"}}"#);
    mock.assert_run(&format!("{check} ns/basic --image a:1"), 74, "cannot pull the image a:1");
    mock.write("allowed", &format!("true false {}", "true ".repeat(100)));
    mock.assert_run(&format!("{check} ns/basic"), 64, "namespace ns: list pods.");
}

#[test]
fn a_killed_tester_has_no_verdict_and_is_healed_from_a_new_pod() {
    let mock =
        Mock::new(r#"[ "$1" = heal ] && exec rm ../configmap; echo {} >../configmap; kill -9 $$"#);
    mock.assert_run(TEST, 74, "exit status 137");
    assert!(!mock.path("configmap").exists());
}

#[test]
fn a_run_that_was_cut_short_can_fail_but_not_pass() {
    Mock::new(": >../state/cut-short").assert_run(TEST, 74, "cut short");
    Mock::new(": >../state/cut-short; echo INVALID; exit 1").assert_run(TEST, 1, "INVALID");
}

#[test]
fn heal_saves_the_files_of_an_abandoned_pod_and_removes_it() {
    let mock = Mock::new("");
    mock.assert_run("heal --kubernetes ns/basic", 0, "nothing to heal");
    mock.assert_run("heal --kubernetes ns/other", 64, "no cluster other");
    for (name, text) in [("job", ""), ("state/lease", "-100"), ("work/history", "kept")] {
        mock.write(name, text);
    }
    mock.assert_run("heal --kubernetes ns/basic", 0, "removed");
    assert_eq!(mock.read("../runs/recovered/history"), "kept");
}

#[test]
fn an_unreadable_undo_record_is_reported_and_kept() {
    let mock = Mock::new(&format!("JEPSEN_POD_CLUSTER=ns/basic exec '{BINARY}' \"$@\""));
    mock.write("configmap", r#"{"data": {"undo": "{"}}"#);
    mock.assert_run("heal --kubernetes ns/basic", 74, "delete the ConfigMap jepsen-tikv-basic");
    assert!(mock.path("configmap").exists());
}
