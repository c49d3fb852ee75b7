//! [`UserCommand`]: a command line that the user gave, whose arguments may be secret.
//!
//! It is printed, stored and compared only in its hidden form, such as `env <hidden-a3f1>`: the
//! program, and 16 bits of a checksum, which tell two commands apart and are too few to recover
//! one. So a command that was read from a file cannot run if it had arguments.

use super::shell_word;
use crate::PlanError;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::{cmp::Reverse, fmt};

/// The flags whose values are commands.
pub const COMMAND_FLAGS: [&str; 4] =
    ["--client-command", "--kill-command", "--ssh-command", "--start-command"];
/// The beginning of the word that stands for the arguments.
const MARK: &str = "<hidden-";
/// What stands for an argument in a program's output.
const HIDDEN: &str = "<hidden>";
/// Shorter parts of arguments occur in any output by chance.
const PART_BYTES_MIN: usize = 4;

/// A program with its arguments.
#[derive(Clone)]
pub struct UserCommand {
    text: String,
}

impl UserCommand {
    /// Returns true if the arguments are missing, as they are in a file.
    pub fn is_hidden(&self) -> bool {
        let last = self.text.split_whitespace().next_back();
        last.is_some_and(|word| word.starts_with(MARK) && word.ends_with('>'))
    }

    /// The command as it was given. It is only for a subprocess, or to be searched for.
    pub fn reveal(&self) -> &str {
        &self.text
    }

    /// The words to execute; empty if a quote is open.
    pub fn words(&self) -> Vec<String> {
        shlex::split(&self.text).unwrap_or_default()
    }

    /// Returns the program's output without the arguments that it repeats.
    pub fn hide_in(&self, output: &str) -> String {
        hide_arguments(&self.words(), output)
    }

    /// Rejects a command whose arguments are missing.
    pub fn require_arguments(&self, flag: &str) -> Result<(), PlanError> {
        if !self.is_hidden() {
            return Ok(());
        }
        Err(PlanError::Config(format!(
            "{flag} {} lacks its arguments, which are never stored or printed: pass the whole command",
            shell_word(&self.text)
        )))
    }
}

/// Returns the output of a command without its arguments and their parts, such as the value of
/// `--token=VALUE`.
pub fn hide_arguments(words: &[String], output: &str) -> String {
    let is_separator =
        |character: char| character.is_whitespace() || "'\"=:@,;&?".contains(character);
    let mut parts = Vec::new();
    for argument in words.iter().skip(1) {
        parts.push(argument.as_str());
        parts.extend(argument.split(is_separator));
        // `-pVALUE`
        let is_short_option = argument.starts_with('-') && !argument.starts_with("--");
        parts.extend(argument.get(2..).filter(|_| is_short_option));
    }
    parts.retain(|part| part.len() >= PART_BYTES_MIN && output.contains(part));
    parts.sort_by_key(|part| Reverse(part.len()));

    let mut hidden = String::new();
    let mut rest = output;
    while let Some(next) = rest.chars().next() {
        let is_whole_word = |part: &&&str| {
            rest.strip_prefix(**part).is_some_and(|after| !after.starts_with(char::is_alphanumeric))
        };
        match parts.iter().find(is_whole_word) {
            Some(part) if !hidden.ends_with(char::is_alphanumeric) && !hidden.ends_with('<') => {
                hidden.push_str(HIDDEN);
                rest = &rest[part.len()..];
            }
            _ => {
                hidden.push(next);
                rest = &rest[next.len_utf8()..];
            }
        }
    }
    hidden
}

impl<T: Into<String>> From<T> for UserCommand {
    fn from(text: T) -> Self {
        Self { text: text.into() }
    }
}

impl fmt::Display for UserCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = shlex::split(&self.text);
        // Without a shell, `NAME=VALUE` is no assignment, but the user has meant one.
        let program = words.iter().flatten().next().filter(|word| !word.contains('='));
        let has_arguments = words.as_ref().is_none_or(|words| words.len() > 1);
        if self.is_hidden() || self.text.trim().is_empty() || program.is_some() && !has_arguments {
            return f.write_str(&self.text);
        }
        if let Some(program) = program {
            write!(f, "{} ", shell_word(program))?;
        }
        let spaced = self.text.split_whitespace().collect::<Vec<_>>().join(" ");
        write!(f, "{MARK}{:04x}>", crc32fast::hash(spaced.as_bytes()) >> 16)
    }
}

impl fmt::Debug for UserCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.to_string(), f)
    }
}

/// A command equals its hidden form, so that a plan equals its file.
impl PartialEq for UserCommand {
    fn eq(&self, other: &Self) -> bool {
        let [own, other] = [self, other].map(Self::to_string);
        own == other
    }
}

impl Eq for UserCommand {}

impl Serialize for UserCommand {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Drops the arguments that earlier releases stored.
impl<'de> Deserialize<'de> for UserCommand {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let stored = Self::from(String::deserialize(deserializer)?);
        Ok(stored.to_string().into())
    }
}

/// Stores a command as a list of words.
pub(super) mod as_words {
    use super::{Deserialize, Deserializer, Serializer, UserCommand};

    pub fn serialize<S: Serializer>(command: &UserCommand, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(command.to_string().split_whitespace())
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<UserCommand, D::Error> {
        let stored = UserCommand::from(Vec::<String>::deserialize(from)?.join(" "));
        Ok(stored.to_string().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Plan, config::Config};

    #[test]
    fn no_form_of_a_command_has_its_arguments() {
        for text in
            ["env T=secret kill", "T=secret kill", "T=secret", "sh -c 'secret", "'a b' secret"]
        {
            let command = UserCommand::from(text);
            let stored = serde_json::to_string(&command).expect("JSON");
            assert!(!format!("{command} {command:?} {stored}").contains("secret"), "{text}");
            for file in [stored, serde_json::json!(text).to_string()] {
                let read: UserCommand = serde_json::from_str(&file).expect("a command");
                assert!(read.is_hidden() && read == command && !read.reveal().contains("secret"));
            }
        }
        assert_ne!(UserCommand::from("python3 a.py"), UserCommand::from("python3 b.py"));
        assert_eq!(UserCommand::from("./worker").to_string(), "./worker");
    }

    #[test]
    fn an_output_loses_the_arguments_that_it_repeats() {
        let command = UserCommand::from("kill --token=abc123 -psecret 'user:pass word' kill");
        assert_eq!(
            command.hide_in("bad abc123, secret or user:pass word; not killed by --token=abc123"),
            "bad <hidden>, <hidden> or <hidden>; not killed by <hidden>"
        );
    }

    #[test]
    fn a_stored_plan_runs_only_with_the_command_that_it_had() {
        let mut config = Config::default();
        config.workload.client = crate::config::ClientName::Command;
        config.workload.client_command = Some("worker secret".into());
        let plan = Plan::draw(config).expect("a plan");
        let mut read = Plan::parse(&plan.to_json().expect("JSON")).expect("a plan").config;
        let command = UserCommand::from("worker other");
        read.restore_commands(&[("--client-command", &command)]);
        assert!(read.require_arguments().is_err());
        read.restore_commands(&plan.config.user_commands());
        assert_eq!(read.workload.client_words(), ["worker", "secret"]);
    }
}
