//! Accepts environment variables as shells and CI systems write them, and names them in errors.
//!
//! An empty variable counts as unset, and a switch takes `1`, `yes` or `on` and their opposites.
//! clap, tokio and tiup read the environment themselves, and safe Rust cannot change it. So a process
//! with such a variable executes itself once more, with the usual spelling.

use super::{PREFIX, has_optional_value, help, variable_of};
use crate::{
    cli::Cli,
    failure::{Exit, Failure},
};
use clap::{Arg, ArgAction, CommandFactory, parser::ValueSource};
use std::{env, ffi::OsString, num::NonZeroUsize, os::unix::process::CommandExt};

/// The other variables that the tester or one of its libraries would misread if they were empty.
const NOT_EMPTY: [&str; 3] = ["HOME", "TIUP_HOME", "TMPDIR"];
/// tokio panics unless this variable is a positive number, so any other value counts as unset.
const WORKERS: &str = "TOKIO_WORKER_THREADS";
const ON: [&str; 5] = ["true", "on", "yes", "y", "1"];
const OFF: [&str; 5] = ["false", "off", "no", "n", "0"];
/// The value of `--live` and `--metrics` without an address.
const ANY_PORT: &str = "127.0.0.1:0";

/// Replaces this process if a variable needs another spelling. Call it before any thread starts.
pub fn normalize() {
    let mut again = targets::own_program::command();
    for (name, value) in env::vars_os() {
        let text = name.to_string_lossy();
        if value.is_empty() && (text.starts_with(PREFIX) || NOT_EMPTY.contains(&&*text))
            || name == WORKERS && value.to_string_lossy().parse::<NonZeroUsize>().is_err()
        {
            again.env_remove(&name);
        }
    }
    for (arg, name, value) in in_effect() {
        if let Some(usual) = usual_spelling(&arg, &value).filter(|it| *it != value) {
            again.env(name, usual);
        }
    }
    if again.get_envs().next().is_some() {
        let mut arguments = env::args_os();
        // If this fails, the parser rejects the variable, and `explain` names it.
        let _ = again.arg0(arguments.next().unwrap_or_default()).args(arguments).exec();
    }
}

/// Adds the variables that a failure is about to its message.
pub fn explain(mut failure: Failure) -> Failure {
    // clap's usage line repeats flags that are not at fault.
    let message = failure.sentence.split("\n\n").next().unwrap_or_default();
    let (is_usage, all) = (failure.exit == Exit::Usage, in_effect());
    let flag = |arg: &Arg| format!("--{}", arg.get_long().unwrap_or_default());
    let is_meant = |(arg, _, value): &&(Arg, String, String)| {
        has_word(message, &flag(arg))
            || message.contains("UTF-8") && value.contains(char::REPLACEMENT_CHARACTER)
            || (is_usage || value.contains(['/', ':', '.']))
                && value.parse::<u64>().is_err()
                && has_word(message, value)
    };
    let mut meant: Vec<_> = all.iter().filter(is_meant).collect();
    if meant.is_empty() && is_usage && !failure.has_lines {
        meant.extend(&all);
    }
    let mut notes: Vec<_> =
        meant.iter().map(|(arg, name, _)| format!("{name} sets {}", flag(arg))).collect();
    let temporary = env::temp_dir();
    if !temporary.is_dir() && message.contains(&*temporary.to_string_lossy()) {
        notes.push("set TMPDIR to a directory that exists".into());
    }
    if !notes.is_empty() {
        let end = message.len();
        let space = if failure.has_lines { "\n  " } else { " " };
        failure.sentence.insert_str(end, &format!("{space}({})", notes.join(", ")));
    }
    failure
}

/// Returns true if a flag's variable says to leave the flag out. clap must not see such a variable,
/// because it would count as the flag in a conflict.
pub(super) fn is_switched_off(arg: &Arg) -> bool {
    let mut implied = plan::kind::ALL.iter().flat_map(|kind| kind.implies);
    let value = variable_of(arg).and_then(|name| env::var(name).ok());
    value.is_some_and(|it| is_among(OFF, &it))
        && (!arg.get_action().takes_values() || has_optional_value(arg))
        && !implied.any(|(flag, _)| arg.get_long() == Some(flag))
}

/// Returns the flags that this command takes from variables, each with the name and the value.
fn in_effect() -> Vec<(Arg, String, String)> {
    if super::of_environment().next().is_none() {
        return Vec::new();
    }
    let root = help::added_to(Cli::command());
    let arguments: Vec<OsString> = env::args_os().collect();
    let typed = root.clone().ignore_errors(true).try_get_matches_from(&arguments).ok();
    let (mut level, mut found) = (typed.as_ref().map(|it| (&root, it)), Vec::new());
    while let Some((command, typed)) = level.filter(|it| !it.0.is_hide_set()) {
        for arg in command.get_arguments().filter(|it| !is_switched_off(it)) {
            if let Some(name) = variable_of(arg)
                && let Some(value) = env::var_os(&name).filter(|it| !it.is_empty())
                && typed.value_source(arg.get_id().as_str()) != Some(ValueSource::CommandLine)
            {
                found.push((arg.clone(), name, value.to_string_lossy().into_owned()));
            }
        }
        level =
            typed.subcommand().and_then(|(name, it)| Some((command.find_subcommand(name)?, it)));
    }
    found
}

/// Translates a word for on or off into the one that the flag takes, if it takes one.
fn usual_spelling(arg: &Arg, value: &str) -> Option<&'static str> {
    let words = [ON, OFF].into_iter().find(|words| is_among(*words, value))?;
    let possible = arg.get_possible_values();
    let takes = |word: &str| possible.iter().any(|it| it.matches(word, false));
    match arg.get_action() {
        ArgAction::SetTrue => Some(words[0]),
        ArgAction::Count => Some("1"),
        _ if has_optional_value(arg) => Some(ANY_PORT),
        _ if takes(value) => None,
        _ => words.into_iter().take(2).find(|word| takes(word)),
    }
}

fn is_among(words: [&str; 5], value: &str) -> bool {
    words.iter().any(|word| word.eq_ignore_ascii_case(value.trim()))
}

fn has_word(text: &str, word: &str) -> bool {
    let is_inner = |it: char| it.is_alphanumeric() || it == '-';
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(is_inner) && !text[at + word.len()..].starts_with(is_inner)
    })
}
