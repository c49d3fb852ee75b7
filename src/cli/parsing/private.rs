//! Rejects flags that have credentials, or a command that cannot run, without repeating a secret.

use crate::failure::Failure;
use clap::error::{ContextKind, ContextValue};
use plan::config::{self, COMMAND_FLAGS, UserCommand, flag_values};
use std::ffi::OsString;

/// Rejects credentials in any address.
pub fn reject_credentials(arguments: &[OsString]) -> Result<(), Failure> {
    for (flag, value) in flag_values(&words(arguments)) {
        config::reject_credentials(flag, value)?;
    }
    Ok(())
}

/// Rejects a command that begins with `NAME=VALUE`, which only a shell understands.
pub fn reject_assignments(arguments: &[OsString]) -> Result<(), Failure> {
    for (flag, value) in flag_values(&words(arguments)) {
        let command = value.trim_start().trim_start_matches(['\'', '"']);
        let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
        if COMMAND_FLAGS.contains(&flag)
            && command.split_once('=').is_some_and(|(name, _)| is_name(name))
        {
            return Err(Failure::usage(format!(
                "{flag} runs without a shell, so it cannot begin with NAME=VALUE: write 'env \
                 NAME=VALUE PROGRAM'"
            )));
        }
    }
    Ok(())
}

/// Replaces the parser's error if it would quote a word that was probably meant for a command.
pub fn forgotten_quotes(arguments: &[OsString], error: &clap::Error) -> Option<Failure> {
    let quoted = error.get(ContextKind::InvalidSubcommand).or(error.get(ContextKind::InvalidArg));
    let Some(ContextValue::String(quoted)) = quoted else { return None };
    let words = words(arguments);
    let mut last_command = None;
    for (word, (flag, _)) in words.iter().zip(flag_values(&words)) {
        if COMMAND_FLAGS.contains(&flag) {
            last_command = Some(flag);
        } else if let Some(flag) = last_command
            && word == quoted
            && !word.starts_with("--")
        {
            return Some(Failure::usage(format!(
                "unexpected argument after {flag}: put the whole command in quotes"
            )));
        }
    }
    None
}

/// Rejects a command that was pasted without its arguments.
pub fn require_arguments(arguments: &[OsString]) -> Result<(), Failure> {
    for (flag, value) in flag_values(&words(arguments)) {
        if COMMAND_FLAGS.contains(&flag) {
            UserCommand::from(value).require_arguments(flag)?;
        }
    }
    Ok(())
}

fn words(arguments: &[OsString]) -> Vec<String> {
    arguments.iter().map(|word| word.to_string_lossy().into_owned()).collect()
}

#[cfg(test)]
mod tests {
    use crate::{cli::parse_from, failure::Exit};

    #[test]
    fn a_miswritten_command_is_refused_and_not_repeated() {
        for (line, advice) in [
            ("test --client-command 'T=secret python3 x.py'", "env NAME=VALUE"),
            ("replay run --kill-command=T=secret", "env NAME=VALUE"),
            ("test --client-command env T=secret x", "in quotes"),
            ("replay run --ssh-command=env T=secret ssh", "in quotes"),
            ("nightly --kill-command env T=secret x", "in quotes"),
        ] {
            let words = shlex::split(&format!("jepsen-tikv {line}")).expect("closed quotes");
            let Err(failure) = parse_from(words) else { panic!("{line}") };
            assert!(failure.exit == Exit::Usage && failure.sentence.contains(advice), "{failure}");
            assert!(!failure.sentence.contains("secret"), "{failure}");
        }
        let line = ["jepsen-tikv", "replay", "--client-command", "env T=secret x", "run"];
        assert!(parse_from(line).is_ok());
    }
}
