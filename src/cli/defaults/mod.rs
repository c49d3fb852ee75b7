//! The sources of flags that the command line does not give: `JEPSEN_TIKV_*`, then a file
//! (`--config`), then what the flag of a kind of run implies. [`plan::Request`] adds the defaults.
//!
//! All of them pass through clap, so their values are checked like those of flags. Every flag
//! `--some-flag` of every command is `JEPSEN_TIKV_SOME_FLAG`. The file has a table for each command:
//!
//! ```toml
//! [test]
//! stores = 3
//! nemesis = ["pause-leader", "kill-all"]
//! ```
//!
//! Only commands that a person starts are affected. Those that `nightly` and `self-test` start get
//! neither ([`without_settings`](campaigns::attempts::children::without_settings)), because their
//! results must not depend on a shell's settings.

mod as_flags;
pub mod environment;
#[cfg(test)]
mod tests;

use super::{Cli, help, parse_with};
use crate::failure::{Exit, Failure};
use campaigns::attempts::children::SETTINGS_PREFIX as PREFIX;
use clap::{Arg, ArgAction, ArgMatches, CommandFactory, parser::ValueSource};
use run_directory::plain_file::SMALL_BYTES_MAX;
use run_directory::plain_file::read_settings;
use std::{collections::BTreeMap, ffi::OsString, path::Path};
use terminal::escaped;
use toml::Spanned;

/// Returns the command line with the environment's values.
pub fn command() -> clap::Command {
    with_environment(help::added_to(Cli::command()))
}

/// Returns the values that the environment gives to flags.
pub fn of_environment() -> impl Iterator<Item = String> {
    let ours = std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with(PREFIX));
    ours.map(|(_, value)| value.to_string_lossy().into_owned())
}

fn with_environment(command: clap::Command) -> clap::Command {
    let command = command.mut_args(|arg| match variable_of(&arg) {
        Some(name) if !environment::is_switched_off(&arg) => arg.env(leaked(name)).hide_env(true),
        _ => arg,
    });
    command.mut_subcommands(
        |command| {
            if command.is_hide_set() { command } else { with_environment(command) }
        },
    )
}

/// Gives a flag of `test` the values that the kinds of run imply for it.
pub fn with_implied(arg: Arg) -> Arg {
    plan::kind::all().fold(arg, |arg, kind| {
        let names = arg.get_long_and_visible_aliases().unwrap_or_default();
        let implied = kind.implies.iter().find(|(flag, _)| names.contains(flag));
        let Some((flag, (_, value))) = kind.flag.zip(implied) else { return arg };
        let (flag, given) = flag.split_once(' ').unwrap_or((flag, "true"));
        arg.default_value_if(leaked(flag.replace('-', "_")), given, *value)
    })
}

/// Releases read these variables only for the commands whose help lists the name. A script that sets
/// one for `nightly` or `test` must not change its other commands.
const TAKEN: [&str; 2] = ["time-limit", "stores"];

/// Returns the one variable that is read for a flag: the first that is set, of all its names.
fn variable_of(arg: &Arg) -> Option<String> {
    // The file is named on the command line only: `nightly` has another file under that flag.
    let long = arg.get_long().filter(|long| is_settable(arg) && *long != "config")?;
    let hidden = arg.get_aliases().into_iter().flatten().filter(|it| !TAKEN.contains(it));
    let names = arg.get_visible_aliases().into_iter().flatten().chain([long]).chain(hidden);
    let set = names.map(variable).find(|it| std::env::var_os(it).is_some());
    Some(set.unwrap_or_else(|| variable(long)))
}

/// Warns of each variable of [`TAKEN`] that is set, while the flag of that name has no value.
pub fn warn_of_unread_variables(command: &clap::Command, given: &ArgMatches) {
    for arg in command.get_arguments() {
        let taken = arg.get_aliases().into_iter().flatten().find(|it| TAKEN.contains(it));
        if let Some(name) = taken.map(variable).filter(|it| std::env::var_os(it).is_some())
            && given.value_source(arg.get_id().as_str()) <= Some(ValueSource::DefaultValue)
            && given.get_one("quiet") != Some(&true)
            && let Some(own) = variable_of(arg)
        {
            terminal::note(format_args!("warning: this command ignores {name}; it reads {own}"));
        }
    }
    if let Some((name, given)) = given.subcommand()
        && let Some(below) = command.find_subcommand(name)
    {
        warn_of_unread_variables(below, given);
    }
}

fn variable(flag: &str) -> String {
    format!("{PREFIX}{}", flag.to_uppercase().replace(['-', '.'], "_"))
}

fn is_settable(arg: &Arg) -> bool {
    !arg.is_hide_set() && !matches!(arg.get_id().as_str(), "help" | "version")
}

/// Parses the arguments together with a file's settings. `given` is the arguments parsed alone.
pub fn with_file(
    command: &clap::Command,
    path: &Path,
    arguments: &[OsString],
    given: &ArgMatches,
) -> Result<Cli, Failure> {
    let text = read_settings(path, SMALL_BYTES_MAX).map_err(|error| {
        Failure::new(
            Exit::of_unread(&error),
            format!("cannot read --config {}: {error}", path.display()),
        )
    })?;
    let rejected = |reason: String| Failure::usage(format!("{}: {reason}", path.display()));
    let settings = settings(command, &text).map_err(rejected)?;
    let parse =
        |it: as_flags::Merged| parse_with(applied(command.clone(), &it.defaults), it.arguments);
    let merge = |count: usize| as_flags::merge(command, arguments, given, &settings[..count]);
    let merged = merge(settings.len());
    for warning in &merged.warnings {
        terminal::note(format_args!("warning: {}: {warning}", path.display()));
    }
    parse(merged).map_err(|failure| {
        let fails =
            |count: &usize| parse(merge(*count)).is_err_and(|it| it.sentence == failure.sentence);
        // With no setting at all, the error is in the arguments.
        let Some(count @ 1..) = (0..=settings.len()).find(fails) else { return failure };
        let line = settings[count - 1].line;
        let sentence = format!("--config {}: line {line}: {failure}", path.display());
        Failure { has_lines: failure.has_lines, ..Failure::usage(sentence) }
    })
}

/// Takes the values of a file's text as defaults; the error says what is wrong with the text.
pub fn with_text(command: clap::Command, text: &str) -> Result<clap::Command, String> {
    let settings = settings(&command, text)?;
    Ok(applied(command, &settings))
}

/// A flag's value in the file.
#[derive(Clone)]
struct Setting {
    line: usize,
    command: String,
    flag: clap::Id,
    name: String,
    values: Vec<&'static str>,
    /// The same as arguments; empty if no flag says it, as for a switch that is off.
    words: Vec<String>,
}

/// The settings of a text, in the order of their lines.
fn settings(command: &clap::Command, text: &str) -> Result<Vec<Setting>, String> {
    let line_at = |offset: usize| text[..offset].matches('\n').count() + 1;
    let syntax = |error: toml::de::Error| {
        format!("line {}: {}", line_at(error.span().map_or(0, |it| it.start)), error.message())
    };
    let names: BTreeMap<Spanned<String>, toml::Value> = toml::from_str(text).map_err(syntax)?;
    let find = |name: &str| command.find_subcommand(name).filter(|found| !found.is_hide_set());
    if let Some((name, value)) =
        names.iter().find(|it| !it.1.is_table() || find(it.0.get_ref()).is_none())
    {
        let line = line_at(name.span().start);
        if !value.is_table() {
            return Err(format!(
                "line {line}: {name} is outside any table: put it under a command, as in [test]"
            ));
        }
        return Err(format!(
            "line {line}: [{name}] is not a command: a table is named after a command, as in [test]"
        ));
    }
    let tables: BTreeMap<String, BTreeMap<Spanned<String>, toml::Value>> =
        toml::from_str(text).map_err(syntax)?;
    let mut settings = Vec::new();
    for (name, table) in tables {
        for (flag, value) in table {
            let line = line_at(flag.span().start);
            let mut args = find(&name).into_iter().flat_map(clap::Command::get_arguments);
            let arg = args.find(|arg| is_named(arg, flag.get_ref()) && is_settable(arg));
            let arg = arg.ok_or_else(|| format!("line {line}: {name} has no flag --{flag}"))?;
            let switch = value.as_bool();
            let mut values = words(value).filter(|it| it.iter().all(|it| escaped(it) == *it)).ok_or_else(|| {
                format!(
                    "line {line}: {flag} in [{name}] must be text without control characters, a number, true, false, \
                     or a list of them"
                )
            })?;
            let long = arg.get_long().unwrap_or_default();
            let bare = |is_on: bool| is_on.then(|| format!("--{long}")).into_iter().collect();
            let words = match (arg.get_action(), switch) {
                (ArgAction::SetTrue, _) => bare(values == ["true"]),
                // As in `live = true`.
                (_, Some(is_on)) if has_optional_value(arg) => {
                    values.clear();
                    bare(is_on)
                }
                (ArgAction::Set, _) if values.len() > 1 => Vec::new(),
                _ => values.iter().map(|value| format!("--{long}={value}")).collect(),
            };
            settings.push(Setting {
                line,
                name: long.to_owned(),
                words,
                command: name.clone(),
                flag: arg.get_id().clone(),
                values,
            });
        }
    }
    settings.sort_by_key(|setting| setting.line);
    Ok(settings)
}

fn has_optional_value(arg: &Arg) -> bool {
    arg.get_num_args().is_some_and(|it| it.min_values() == 0)
        && arg.get_possible_values().is_empty()
}

fn is_named(arg: &Arg, name: &str) -> bool {
    arg.get_long() == Some(name) || arg.get_all_aliases().is_some_and(|all| all.contains(&name))
}

fn applied<'a>(
    command: clap::Command,
    settings: impl IntoIterator<Item = &'a Setting>,
) -> clap::Command {
    settings.into_iter().fold(command, |command, Setting { command: name, flag, values, .. }| {
        let set = |it: clap::Command| it.mut_arg(flag, |arg| arg.default_values(values.clone()));
        let command = command.mut_subcommand(name, set);
        // `plan draw` prints the plan that `test` would run.
        match name.as_str() {
            "test" => command.mut_subcommand("plan", |plan| plan.mut_subcommand("draw", set)),
            _ => command,
        }
    })
}

/// Returns a value as a person would type it.
fn words(value: toml::Value) -> Option<Vec<&'static str>> {
    match value {
        toml::Value::String(text) => Some(vec![leaked(text)]),
        toml::Value::Integer(number) => Some(vec![leaked(number.to_string())]),
        toml::Value::Float(number) => Some(vec![leaked(number.to_string())]),
        toml::Value::Boolean(is) => Some(vec![leaked(is.to_string())]),
        toml::Value::Array(values) => {
            values.into_iter().map(words).collect::<Option<Vec<_>>>().map(|all| all.concat())
        }
        toml::Value::Datetime(_) | toml::Value::Table(_) => None,
    }
}

/// Leaks a text, since the command line lives as long as the process and is made once or twice in
/// it.
pub(super) fn leaked(text: String) -> &'static str {
    Box::leak(text.into_boxed_str())
}
