//! Reads a host's entry in the undo records of earlier releases, which paused without a timer.

use super::{Process, Shell};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The servers that may be paused, by name. The host's own list of faults does not have them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct UntimedPauses(BTreeMap<String, Process>);

impl UntimedPauses {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Resumes the servers, and returns their names.
    pub(super) fn resume(&self, shell: &Shell) -> Result<impl Iterator<Item = &str>, String> {
        if !self.is_empty() {
            shell.signal("resume", &self.0)?;
        }
        Ok(self.0.keys().map(String::as_str))
    }
}
