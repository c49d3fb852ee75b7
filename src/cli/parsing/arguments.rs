//! Parses a list of arguments, and words its errors so that they repeat no secret and no control
//! character.

use super::private;
use crate::{
    cli::{Cli, applicable, help, running::Running, values::equivalents},
    failure::Failure,
};
use clap::{
    FromArgMatches,
    error::{ContextKind, ErrorKind},
};
use plan::config::bounds;
use std::{error::Error, ffi::OsString};
use text::escaped;

/// Why a list of arguments was rejected.
#[derive(Debug)]
pub enum UsageError {
    /// clap rejected it. `is_printable` is false if the error may quote a control character.
    Parser { error: clap::Error, is_printable: bool },
    /// The value of a flag such as `--client-command` has several words, but no quotes.
    UnquotedCommand(Failure),
    /// One of our own rules rejected it.
    Rule(Failure),
}

/// Parses only the given arguments, the program's name first, without variables and files.
#[cfg(test)]
pub fn parse_from<T: Into<OsString>>(
    arguments: impl IntoIterator<Item = T>,
) -> Result<Cli, Failure> {
    Ok(parse_with(<Cli as clap::CommandFactory>::command(), arguments)?)
}

/// Parses arguments, the program's name first. Help and version are printed, and end the program
/// with success.
pub fn parse_with<T: Into<OsString>>(
    mut command: clap::Command,
    arguments: impl IntoIterator<Item = T>,
) -> Result<Cli, UsageError> {
    let mut arguments: Vec<OsString> = arguments.into_iter().map(Into::into).collect();
    // Reject arguments that may hold secrets first, because clap's errors would quote them.
    private::reject_credentials(&arguments).map_err(UsageError::Rule)?;
    private::reject_assignments(&arguments).map_err(UsageError::Rule)?;
    // clap's own `help` command takes no flags.
    if arguments.get(1..).is_some_and(|words| words == ["help", "--all"]) {
        command = help::of_all_commands(command);
        arguments.pop();
    }
    let fresh_command = command.clone();
    // clap returns `--help` and `--version` as errors too. Only real errors use stderr.
    let reject_or_exit = |error: clap::Error| {
        if error.use_stderr() {
            return UsageError::of(&fresh_command, &arguments, error);
        }
        error.exit()
    };
    let matches = command.try_get_matches_from_mut(&arguments).map_err(reject_or_exit)?;
    // Apply our own rules: no flag that the command would ignore, and no value out of bounds.
    applicable::refuse_others(&Running::of(&command, &matches)).map_err(UsageError::of_rule)?;
    bounds::command_line(&matches).map_err(UsageError::of_rule)?;
    Cli::from_arg_matches(&matches).map_err(reject_or_exit)
}

impl UsageError {
    /// Classifies an error of clap, and prefers one of our own hints if any applies.
    ///
    /// clap's errors quote arguments. If an argument has control characters or line breaks, the
    /// arguments are escaped and parsed again, to get an error that is safe to print.
    fn of(command: &clap::Command, arguments: &[OsString], error: clap::Error) -> Self {
        if let Some(failure) = private::forgotten_quotes(arguments, &error) {
            return Self::UnquotedCommand(failure);
        }
        if let Some(hint) = equivalents::hint(&error) {
            return Self::Rule(Failure::usage(hint));
        }
        let words: Vec<_> = arguments.iter().map(|word| word.to_string_lossy()).collect();
        if words.iter().all(|word| escaped(word) == *word) {
            return Self::Parser { error, is_printable: true };
        }
        match command.clone().try_get_matches_from(words.iter().map(escaped)) {
            Err(error) if error.use_stderr() => Self::Parser { error, is_printable: true },
            _ => Self::Parser { error, is_printable: false },
        }
    }

    fn of_rule(error: impl Into<Failure>) -> Self {
        Self::Rule(error.into())
    }

    /// Returns true if some word is neither a flag nor a flag's value.
    pub fn has_unexpected_word(&self) -> bool {
        match self {
            Self::Parser { error, .. } => error.kind() == ErrorKind::UnknownArgument,
            Self::UnquotedCommand(_) => true,
            Self::Rule(_) => false,
        }
    }

    /// Returns the reason in one line, without clap's tips and usage, which are about a command line.
    pub fn reason(&self) -> String {
        let error = match self {
            Self::Parser { error, .. } => error,
            Self::UnquotedCommand(failure) | Self::Rule(failure) => return failure.to_string(),
        };
        let mut bare = clap::Error::new(error.kind());
        for (kind, value) in error.context() {
            if !is_advice(kind) {
                bare.insert(kind, value.clone());
            }
        }
        let reason = message(&bare).lines().map(str::trim).collect::<Vec<_>>().join(" ");
        match error.source() {
            Some(cause) => format!("{reason}: {cause}"),
            None => reason,
        }
    }
}

impl From<UsageError> for Failure {
    fn from(error: UsageError) -> Self {
        match error {
            UsageError::Parser { error, is_printable } => {
                Self { has_lines: is_printable, ..Self::usage(message(&error)) }
            }
            UsageError::UnquotedCommand(failure) | UsageError::Rule(failure) => failure,
        }
    }
}

fn is_advice(kind: ContextKind) -> bool {
    matches!(
        kind,
        ContextKind::Usage
            | ContextKind::Suggested
            | ContextKind::SuggestedArg
            | ContextKind::SuggestedCommand
            | ContextKind::SuggestedSubcommand
            | ContextKind::SuggestedValue
    )
}

/// Returns an error's text without its label, since every failure gets ours.
fn message(error: &clap::Error) -> String {
    error.to_string().trim_start_matches("error: ").trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn the_reason_is_the_first_paragraph_of_the_whole_message() {
        for (flags, has_unexpected_word) in [
            ("--nemesus none", true),
            ("stray", true),
            ("--client-command env T=secret x", true),
            ("--nodes 3", false),
            ("--profile fist", false),
            ("--time soon", false),
            ("--keys", false),
            ("--seed 1 --seed 2", false),
            ("--json --details", false),
            ("--json=1", false),
        ] {
            let line = format!("jepsen-tikv test {flags}");
            let error = parse_with(Cli::command(), line.split(' ')).expect_err(flags);
            assert_eq!(error.has_unexpected_word(), has_unexpected_word, "{flags}");
            let reason = error.reason();
            let whole = Failure::from(error).sentence;
            let lines = whole.lines().map(str::trim).take_while(|line| !line.is_empty());
            assert_eq!(reason, lines.collect::<Vec<_>>().join(" "));
        }
    }
}
