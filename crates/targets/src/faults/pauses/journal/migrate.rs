//! Reads the journals of earlier releases, which also listed processes that were paused over ssh.
//!
//! Such a process has a field `host`. Its PID means nothing on this machine, so it is kept apart
//! from the local ones, and is resumed with the scripts of [`shell`].

use super::{HealReport, Line};
use crate::{process::ProcessIdentity, remote::shell};
use nemesis::ProcessState;
use serde::Deserialize;
use std::{collections::BTreeSet, time::Duration};

/// The longest time that one `ssh` may take.
const SSH_TIMEOUT: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(50);
const POLLS_MAX: u32 = 5;

/// The processes of other hosts that a journal lists as paused.
#[derive(Default)]
pub(super) struct RemotePauses(BTreeSet<(Host, ProcessIdentity)>);

#[derive(Deserialize)]
struct StoredProcess {
    #[serde(flatten)]
    identity: ProcessIdentity,
    host: Option<Host>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
struct Host {
    /// The ssh program and its options.
    ssh: Vec<String>,
    destination: String,
    /// The boot of the host to which the process belongs.
    boot_id: String,
}

impl RemotePauses {
    /// Parses a line, and returns it unless its process is on another host.
    pub(super) fn read_line(&mut self, line: &[u8]) -> serde_json::Result<Option<Line>> {
        match serde_json::from_slice::<Line<StoredProcess>>(line)? {
            Line::Pausing(StoredProcess { identity, host: None }) => {
                return Ok(Some(Line::Pausing(identity)));
            }
            Line::Resumed(StoredProcess { identity, host: None }) => {
                return Ok(Some(Line::Resumed(identity)));
            }
            Line::Pausing(StoredProcess { identity, host: Some(host) }) => {
                self.0.insert((host, identity));
            }
            Line::Resumed(StoredProcess { identity, host: Some(host) }) => {
                self.0.remove(&(host, identity));
            }
        }
        Ok(None)
    }

    /// Resumes the processes, and adds the results to a report.
    pub(super) fn resume(self, report: &mut HealReport) {
        for (host, mut process) in self.0 {
            process.command = format!("{} on {}", process.command, host.destination);
            match host.resume(&process) {
                Ok(true) => report.resumed.push(process),
                Ok(false) => {}
                Err(reason) => report.failed.push((process, reason)),
            }
        }
    }
}

impl Host {
    /// Sends SIGCONT, and returns true if the process was paused.
    fn resume(&self, process: &ProcessIdentity) -> Result<bool, String> {
        let is_paused = || {
            let output = self.call(&["state"], process)?;
            Ok::<_, String>(shell::states(&output).pop() == Some(ProcessState::Paused))
        };
        let was_paused = is_paused()?;
        self.call(&["send", "CONT"], process)?;
        for _ in 0..POLLS_MAX {
            if !is_paused()? {
                return Ok(was_paused);
            }
            std::thread::sleep(POLL);
        }
        Err("it is still stopped after SIGCONT".into())
    }

    /// Calls a function of the scripts on a process. They ignore one of another boot or start time.
    fn call(&self, function: &[&str], process: &ProcessIdentity) -> Result<String, String> {
        let pid = process.pid.to_string();
        let start = format!("{}/{}", self.boot_id, process.start_ticks);
        let script = shell::script(&shell::new_run(), &[function, &[&pid, &start]].concat())?;
        let command = shell::command(&shell::ssh(&self.ssh, &self.destination), &["sh", "-s"]);
        match shell::output(command, script.as_bytes(), SSH_TIMEOUT) {
            Ok(output) => Ok(String::from_utf8_lossy(&output).into_owned()),
            Err(reason) => Err(format!("ssh {}: {reason}", self.destination)),
        }
    }
}
