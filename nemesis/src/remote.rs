//! The host of a process in the journals of earlier releases, and in programs written for them.

mod compat;

use serde::{Deserialize, Serialize};
use std::fmt;

/// A host that is reached by ssh.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RemoteHost {
    /// The ssh program and its options.
    pub ssh: Vec<String>,
    /// The destination as ssh takes it: `user@host`, `ssh://user@host:port`, or an alias.
    pub destination: String,
    /// The boot of that host to which its processes belong; empty = not read yet.
    pub boot_id: String,
}

impl fmt::Display for RemoteHost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.destination)
    }
}
