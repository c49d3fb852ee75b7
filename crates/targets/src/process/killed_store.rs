//! [`KilledStore`]: a store that the user's command killed, and the one way to start it again.
//!
//! The tester and `heal` both use it. Neither starts a store that is up, or that a command of a
//! dead tester is still starting.

use super::user_commands::{self, POLL, SERVES_WITHIN};
use nemesis::{StoreId, polling::poll_until_blocking};
use serde::{Deserialize, Serialize};
use std::{
    io::ErrorKind,
    net::{TcpStream, ToSocketAddrs},
    path::Path,
    time::Duration,
};

/// The time in which a killed store must be gone.
pub const GONE_WITHIN: Duration = Duration::from_secs(30);
const CONNECT_WITHIN: Duration = Duration::from_secs(2);
/// The time in which a tunnel to a dead store closes a connection that it has accepted.
const CLOSED_WITHIN: Duration = Duration::from_secs(1);

/// A store's entry in the undo record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct KilledStore {
    /// The store's id.
    pub store: StoreId,
    /// The store's address, `host:port`.
    pub address: String,
    /// The words of the command that starts it, without placeholders.
    pub start: Vec<String>,
    /// The command that may be running. It outlives a tester that dies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending: Option<PendingCommand>,
}

/// A command whose effect has not been seen yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PendingCommand {
    /// `--kill-command`.
    Kill,
    /// `--start-command`.
    Start,
}

impl KilledStore {
    /// Starts the store unless it is up, and waits until it listens. The command runs in
    /// `directory`, or else in the current one. Returns true if it was run.
    pub fn start(&self, directory: Option<&Path>) -> Result<bool, String> {
        let is_up = match self.pending {
            Some(PendingCommand::Kill) => !poll_until_blocking(GONE_WITHIN, POLL, || !self.is_up()),
            Some(PendingCommand::Start) => {
                poll_until_blocking(SERVES_WITHIN, POLL, || self.is_up())
            }
            None => self.is_up(),
        };
        if is_up {
            return Ok(false);
        }
        let address = &self.address;
        match user_commands::carry_out(&self.start, directory) {
            // Its supervisor may have been faster.
            Err(_) if self.is_up() => Ok(false),
            Err(why) => Err(why),
            Ok(()) if user_commands::await_serving(address, true, SERVES_WITHIN) => Ok(true),
            Ok(()) => Err(format!(
                "store-{} is not serving at {address} after --start-command",
                self.store
            )),
        }
    }

    /// Returns true if the address accepts a connection, and keeps it open.
    fn is_up(&self) -> bool {
        let stays_open = |stream: TcpStream| {
            let first_byte =
                stream.set_read_timeout(Some(CLOSED_WITHIN)).and_then(|()| stream.peek(&mut [0]));
            match first_byte {
                Ok(length) => length > 0,
                Err(error) => {
                    matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted)
                }
            }
        };
        let addresses = self.address.to_socket_addrs().into_iter().flatten();
        addresses
            .filter_map(|address| TcpStream::connect_timeout(&address, CONNECT_WITHIN).ok())
            .any(stays_open)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{net::TcpListener, thread};

    /// Returns the result of starting a store, and true if `./ctl` ran in the given directory.
    fn started(listener: &TcpListener, pending: Option<PendingCommand>) -> (bool, bool) {
        let directory = tempfile::tempdir().expect("a directory");
        let program = directory.path().join("ctl");
        std::os::unix::fs::symlink("/bin/sh", program).expect("a link");
        let killed = KilledStore {
            store: 1,
            address: listener.local_addr().expect("bound").to_string(),
            start: ["./ctl", "-c", ": >started"].map(String::from).into(),
            pending,
        };
        let has_run = killed.start(Some(directory.path())).expect("it serves");
        (has_run, directory.path().join("started").exists())
    }

    #[test]
    fn a_store_that_is_up_is_not_started_again() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        for pending in [None, Some(PendingCommand::Start)] {
            assert_eq!(started(&listener, pending), (false, false));
        }
    }

    #[test]
    fn a_dead_store_behind_a_tunnel_is_started_in_the_recorded_directory() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        for pending in [None, Some(PendingCommand::Kill)] {
            thread::scope(|scope| {
                // One connection finds the store dead, and one follows the command.
                scope.spawn(|| listener.incoming().take(2).for_each(drop));
                assert_eq!(started(&listener, pending), (true, true));
            });
        }
    }
}
