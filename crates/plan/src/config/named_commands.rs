//! The commands that a configuration has from the user: the client program, ssh, and those that kill
//! and restart a store.

use super::{AttachConfig, Config, TargetConfig, UserCommand};
use crate::PlanError;

impl AttachConfig {
    /// The words that run ssh. Quotes have no meaning in them.
    pub fn ssh_words(&self) -> Vec<String> {
        self.ssh_command.reveal().split_whitespace().map(str::to_owned).collect()
    }
}

impl TargetConfig {
    /// The user's commands, each with its flag.
    pub(crate) fn user_commands(&self) -> Vec<(&'static str, &UserCommand)> {
        let Self::Attach(attach) = self else { return Vec::new() };
        let mut commands = vec![("--ssh-command", &attach.ssh_command)];
        commands.extend(attach.kill_command.iter().map(|command| ("--kill-command", command)));
        commands.extend(attach.start_command.iter().map(|command| ("--start-command", command)));
        commands
    }

    /// Removes the commands that kill and restart a store.
    pub fn remove_kill_commands(&mut self) {
        if let Self::Attach(attach) = self {
            attach.kill_command = None;
            attach.start_command = None;
        }
    }

    /// Returns this target's flags with the arguments of its commands, for a subprocess.
    pub fn reveal_in(&self, mut words: Vec<String>) -> Vec<String> {
        for (flag, command) in self.user_commands() {
            let after_flag = words.iter_mut().skip_while(|word| *word != flag).nth(1);
            if let Some(value) = after_flag {
                command.reveal().clone_into(value);
            }
        }
        words
    }
}

impl Config {
    /// The user's commands, each with its flag.
    pub fn user_commands(&self) -> Vec<(&'static str, &UserCommand)> {
        let mut commands = self.target.user_commands();
        let client = self.workload.client_command.iter();
        commands.extend(client.map(|command| ("--client-command", command)));
        commands
    }

    /// Rejects a configuration with a command whose arguments are missing.
    pub fn require_arguments(&self) -> Result<(), PlanError> {
        let commands = self.user_commands();
        commands.into_iter().try_for_each(|(flag, command)| command.require_arguments(flag))
    }

    /// Gives each command its arguments back, if it is the hidden form of one that the user gave.
    pub fn restore_commands(&mut self, given: &[(&str, &UserCommand)]) {
        let mut own = vec![("--client-command", self.workload.client_command.as_mut())];
        if let TargetConfig::Attach(attach) = &mut self.target {
            own.push(("--ssh-command", Some(&mut attach.ssh_command)));
            own.push(("--kill-command", attach.kill_command.as_mut()));
            own.push(("--start-command", attach.start_command.as_mut()));
        }
        for (flag, command) in own {
            if let Some(command) = command.filter(|command| command.is_hidden())
                && let Some((_, whole)) = given.iter().find(|other| **other == (flag, &*command))
            {
                command.clone_from(whole);
            }
        }
    }
}
