//! Keeps credentials and the arguments of commands out of what a nightly run stores and prints.
//!
//! The journal's header stores redacted settings, and every summary and page is built from that
//! header. The unredacted settings are used only to build plans.

use super::NightSettings;
use plan::config::{UserCommand, hidden_line};

impl NightSettings {
    /// Returns the settings as they may be stored and printed.
    pub(crate) fn hidden(&self) -> Self {
        let mut hidden = self.clone();
        let Self { workloads, nemeses, targets, profiles, clients, known_issues, .. } = &mut hidden;
        let values = [workloads, nemeses, targets, profiles, clients].into_iter().flatten();
        for line in values.chain(known_issues.iter_mut().flat_map(|issue| &mut issue.shown_by)) {
            *line = hidden_line(line);
        }
        hidden.client_command = self.client_program().map(|command| command.to_string());
        hidden
    }

    pub(crate) fn client_program(&self) -> Option<UserCommand> {
        self.client_command.as_ref().map(UserCommand::from)
    }

    /// Returns the user's current settings, `given`, in place of these stored ones. Only `sweep`
    /// keeps its stored value, so that a resumed run continues with the same kind of tests.
    ///
    /// This undoes `hidden` only if `given` has the settings that were stored.
    pub(crate) fn replaced_except_sweep(&self, given: &Self) -> Self {
        Self { sweep: self.sweep, ..given.clone() }
    }
}
