//! The released operations on a [`RemoteHost`], each as one call of the hosts' scripts.

use crate::{ProcessIdentity, ProcessState, RemoteHost, shell};
use nix::sys::signal::Signal;
use std::time::Duration;

/// The longest time that one `ssh` may take.
const PATIENCE: Duration = Duration::from_secs(20);

impl RemoteHost {
    /// Connects to a host and reads its boot, which also proves that it can be reached.
    pub fn reach(ssh: &[String], destination: &str) -> Result<Self, String> {
        let host =
            Self { ssh: ssh.to_vec(), destination: destination.to_owned(), boot_id: String::new() };
        let boot_id = host.call(&["cat", "/proc/sys/kernel/random/boot_id"])?.trim().into();
        Ok(Self { boot_id, ..host })
    }

    /// See [`shell::hostname`].
    pub fn hostname(ssh: &[String], destination: &str) -> Option<String> {
        shell::hostname(ssh, destination)
    }

    /// The processes that listen on a TCP port of the host, as far as this user may see them.
    pub fn listeners(&self, port: u16) -> Result<Vec<ProcessIdentity>, String> {
        let text = self.call(&["find_by_port", &port.to_string()])?;
        let values = |key: &'static str| text.lines().filter_map(move |it| it.strip_prefix(key));
        let identity = |(process, command): (&str, &str)| {
            Some(ProcessIdentity {
                pid: process.split_once(' ')?.0.parse().ok()?,
                start_ticks: process.rsplit_once('/')?.1.parse().ok()?,
                command: command.split_whitespace().take(4).collect::<Vec<_>>().join(" "),
                executable: None,
                host: Some(Box::new(self.clone())),
            })
        };
        Ok(values("process ").zip(values("command ")).filter_map(identity).collect())
    }

    /// Returns `None` if the host does not respond.
    pub(crate) fn state(&self, process: &ProcessIdentity) -> Option<ProcessState> {
        shell::states(&self.call_on(&["state"], process).ok()?).pop()
    }

    /// Returns true if the process was still there.
    pub(crate) fn signal(&self, signal: Signal, process: &ProcessIdentity) -> Result<bool, String> {
        let text = self.call_on(&["send", signal.as_str().trim_start_matches("SIG")], process)?;
        Ok(text.lines().any(|line| line == "sent"))
    }

    fn call_on(&self, words: &[&str], process: &ProcessIdentity) -> Result<String, String> {
        let start = format!("{}/{}", self.boot_id, process.start_ticks);
        self.call(&[words, &[&process.pid.to_string(), &start]].concat())
    }

    fn call(&self, words: &[&str]) -> Result<String, String> {
        let command = shell::command(&shell::ssh(&self.ssh, &self.destination), &["sh", "-s"]);
        let script = shell::script(&shell::new_run(), words)?;
        let output = shell::output(command, script.as_bytes(), PATIENCE);
        Ok(String::from_utf8_lossy(&output.map_err(|why| format!("ssh {self}: {why}"))?).into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A host whose ssh is this script.
    fn host(script: &str) -> RemoteHost {
        let ssh = ["sh", "-c", script].map(str::to_owned).to_vec();
        RemoteHost { ssh, destination: "there".into(), boot_id: String::new() }
    }

    #[test]
    fn a_listener_is_found_with_its_identity() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let host = RemoteHost::reach(&host("exec sh -s").ssh, "there").expect("reached");
        let found = host.listeners(listener.local_addr().expect("bound").port()).expect("a reply");
        let own = ProcessIdentity::own().expect("we are");
        let own = ProcessIdentity { executable: None, host: Some(Box::new(host)), ..own };
        assert!(found.contains(&own), "{found:?}");
        assert_eq!(own.state(), ProcessState::Running);
    }

    #[test]
    fn answer_longer_than_a_pipe_holds_is_heard_to_its_end() {
        // Six stores of a hundred threads each produce this much output.
        let long = host("cat > /dev/null; head -c 300000 /dev/zero | tr '\\0' x; echo over >&2");
        assert_eq!(long.call(&["true"]).expect("an answer").len(), 300_000);
    }

    #[test]
    fn last_complaint_says_why_it_failed() {
        let failing = host("cat > /dev/null; echo first >&2; echo refused >&2; exit 255");
        assert_eq!(failing.call(&["true"]).expect_err("no answer"), "ssh there: refused");
    }
}
