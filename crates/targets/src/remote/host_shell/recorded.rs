//! A host's entry in the undo record, and the undoing of what a run left there.

use super::{Login, Shell, Transport, migrate::UntimedPauses, waiting::retried};
use crate::process::user_commands;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, path::Path};

/// The name of the tester's machine in messages and in the undo record.
pub const THIS_MACHINE: &str = "this machine";

/// A host on which a run may have left faults. Its undo timer knows which.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct RecordedHost {
    pub login: Login,
    /// The addresses of its servers, by name.
    pub servers: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "UntimedPauses::is_empty")]
    paused: UntimedPauses,
}

impl RecordedHost {
    /// The entry of a host with these servers.
    pub fn new(login: Login, servers: BTreeMap<String, String>) -> Self {
        Self { login, servers, paused: UntimedPauses::default() }
    }

    /// Undoes the faults that are left, and returns them in words. The command that reaches the
    /// host runs in `directory`, or else in the current one.
    pub fn undo(&self, directory: Option<&Path>) -> Result<Vec<String>, String> {
        let mut shell = Shell::new(self.login.clone())?;
        shell.directory = directory.map(Path::to_owned);
        let undone = self.undo_through(&shell)?;
        self.login.remove_socket_directory();
        self.await_servers(&undone).map(|()| undone)
    }

    /// Like [`Self::undo`] over an open connection, and without waiting for servers.
    pub fn undo_through(&self, shell: &Shell) -> Result<Vec<String>, String> {
        if !shell.exists() {
            return Ok(Vec::new());
        }
        let resumed = self.paused.resume(shell)?.map(|name| ("pause", name));
        let undo = || shell.call(&["undo_all"]);
        // An agent is reached through the API server, which may be restarting.
        let is_agent = matches!(self.login.transport, Transport::Exec(_)) && super::is_in_pod();
        let (undone, host) = (if is_agent { retried(undo) } else { undo() }?, &self.login.host);
        let describe = |(kind, name): (&str, &str)| match kind {
            "pause" => Some(format!("resumed {name} on {host}")),
            "kill" => Some(format!("restarted {name} on {host}")),
            "disk" => Some(format!("removed the I/O limit of {name} on {host}")),
            "network" => Some(format!("removed the rules of a network fault on {host}")),
            _ => None,
        };
        let undone = undone.0.lines().filter_map(|line| line.split_once('-'));
        Ok(resumed.chain(undone).filter_map(describe).collect())
    }

    /// Waits until the servers that were reported as restarted listen.
    pub fn await_servers(&self, undone: &[String]) -> Result<(), String> {
        let host = &self.login.host;
        self.servers.iter().try_for_each(|(name, address)| {
            let serves = !undone.contains(&format!("restarted {name} on {host}"))
                || user_commands::await_serving(address, true, user_commands::SERVES_WITHIN);
            serves
                .then_some(())
                .ok_or_else(|| format!("{host}: {name} does not listen at {address}"))
        })
    }
}
