//! Tests: however an agent ends, the process that it paused runs again.

use crate::{
    process::ProcessIdentity,
    remote::shell::{self, script},
};
use nemesis::ProcessState;
use nix::sys::signal::Signal;
use std::{
    path::Path,
    process::{Child, Command},
    time::Duration,
};

const PATIENCE: Duration = Duration::from_mins(2);

struct Running(Child);

impl Running {
    fn identity(&self) -> ProcessIdentity {
        ProcessIdentity::of(self.0.id()).expect("it runs")
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

/// Code in an agent's container. Its lease is too long to be what resumes a process.
fn in_container(node: &Path, container: &str, code: &str) -> Command {
    let script = script("a.b", &["eval", &format!("lease=600; {code}")]).expect("a script");
    let mut command = shell::command(&[], &["sh", "-c", &script]);
    command.env("AGENT_RECORDS", node).env("AGENT_READY", node.join(container));
    command
}

fn start_agent(node: &Path, container: &str) -> Running {
    let agent = Running(in_container(node, container, "agent").spawn().expect("it starts"));
    let ready = in_container(node, container, "within 1200 test -e \"$AGENT_READY\"");
    shell::output(ready, &[], PATIENCE).expect("it gets ready");
    agent
}

#[test]
fn a_pause_ends_with_its_agent_or_with_the_start_of_the_next() {
    for signal in [Signal::SIGTERM, Signal::SIGKILL] {
        let node = tempfile::tempdir().expect("a directory");
        let server = Running(Command::new("sleep").arg("600").spawn().expect("it starts"));
        let pause = format!("identify {0}; pause store-1 {0} $start", server.0.id());
        let pause = || shell::output(in_container(node.path(), "first", &pause), &[], PATIENCE);
        let mut agent = start_agent(node.path(), "first");
        pause().expect("paused");
        assert_eq!(server.identity().state(), ProcessState::Paused);
        agent.identity().signal(signal).expect("sent");
        agent.0.wait().expect("it ends");
        if signal == Signal::SIGKILL {
            assert_eq!(server.identity().state(), ProcessState::Paused);
            drop(start_agent(node.path(), "second"));
        }
        assert!(!node.path().join("jepsen-tikv-a.b").exists());
        if signal == Signal::SIGTERM {
            assert!(pause().expect_err("too late").to_string().contains("stopping"));
        }
        assert_eq!(server.identity().state(), ProcessState::Running);
    }
}

/// Under CRI-O the first process is the monitor, for which `ss` succeeds without a match.
#[test]
fn the_server_is_found_among_processes_in_other_network_namespaces() {
    let code = r#"nsenter() { echo State; [ $2 = 7 ] || echo 'users:(("tikv",pid=81,fd=3))'; }
        container_listeners 20160 '7 8 81 90'; true"#;
    assert_eq!(super::Shell::local().call(&["eval", code]).expect("a reply").0, "81\n");
}
