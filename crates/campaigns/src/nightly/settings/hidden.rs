//! Keeps credentials and the arguments of commands out of what a nightly run stores and prints.
//!
//! A journal's header has the settings without them, and every summary and page is made from that.
//! Only plans are made from the user's own settings.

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

    /// Returns the stored form of the user's settings with their commands again.
    pub(crate) fn with_commands_of(&self, given: &Self) -> Self {
        Self { sweep: self.sweep, ..given.clone() }
    }
}
