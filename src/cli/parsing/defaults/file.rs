//! The file of `--config`, which has a table of flags for each command:
//!
//! ```toml
//! [test]
//! stores = 3
//! nemesis = ["pause-leader", "kill-all"]
//! ```

use super::{Running, Setting, is_settable};
use crate::{
    cli::flags::kubernetes,
    failure::{Exit, Failure},
};
use clap::{Arg, Command};
use run_directory::plain_file::read_text;
use std::{collections::BTreeMap, ffi::OsString, path::Path};
use text::escaped;
use toml::{Spanned, Value};

type Table = BTreeMap<Spanned<String>, Value>;

pub(super) fn read(path: &Path) -> Result<String, Failure> {
    let moved = targets::remote::kubernetes::is_in_pod().then(|| kubernetes::in_pod(path));
    let path = moved.as_deref().unwrap_or(path);
    read_text(path).map_err(|error| {
        let sentence = format!("cannot read --config {}: {error}", path.display());
        Failure::new(Exit::of_unread(&error), sentence)
    })
}

/// Checks all tables of a file, and returns the settings of the command that runs.
pub(super) fn settings(
    root: &Command,
    running: &Running<'_>,
    path: &Path,
    text: &str,
) -> Result<Vec<Setting>, Failure> {
    let rejected = |reason: String| Failure::usage(format!("{}: {reason}", path.display()));
    let mut tables = tables(root, path, text).map_err(rejected)?;
    // `plan draw` prints the plan that `test` would run.
    let name = if running.path == "plan draw" { "test" } else { &running.path };
    match tables.remove(name) {
        Some(settings) => Ok(settings),
        // Other commands often share a file without needing it.
        None if tables.is_empty() || !running.chooses_cluster() => Ok(Vec::new()),
        None if name.contains(' ') => Err(rejected(format!("{name} reads no file: omit --config"))),
        None => Err(rejected(format!(
            "it has no table [{name}], so none of it would be tested: add one, or omit --config"
        ))),
    }
}

/// Returns the settings of each table, in the order of their lines.
fn tables(
    root: &Command,
    path: &Path,
    text: &str,
) -> Result<BTreeMap<String, Vec<Setting>>, String> {
    let line_at = |offset: usize| text[..offset].matches('\n').count() + 1;
    let syntax = |error: toml::de::Error| {
        format!("line {}: {}", line_at(error.span().map_or(0, |it| it.start)), error.message())
    };
    let find = |name: &str| root.find_subcommand(name).filter(|found| !found.is_hide_set());
    for (name, value) in toml::from_str::<Table>(text).map_err(syntax)? {
        let line = line_at(name.span().start);
        if !value.is_table() {
            return Err(format!(
                "line {line}: {name} is outside any table: put it under a command, as in [test]"
            ));
        }
        if find(name.get_ref()).is_none() {
            return Err(format!(
                "line {line}: [{name}] is not a command: a table is named after a command, as in [test]"
            ));
        }
    }
    let mut tables: BTreeMap<String, Vec<Setting>> = BTreeMap::new();
    for (name, table) in toml::from_str::<BTreeMap<String, Table>>(text).map_err(syntax)? {
        let Some(command) = find(&name) else { continue };
        let settings = tables.entry(command.get_name().to_owned()).or_default();
        let mut entries = Vec::from_iter(table);
        entries.sort_by_key(|(flag, _)| flag.span().start);
        for (flag, value) in entries {
            let line = line_at(flag.span().start);
            let arg = command.get_arguments().find(|arg| is_named(arg, flag.get_ref()));
            let arg = arg.ok_or_else(|| format!("line {line}: {name} has no flag --{flag}"))?;
            let values = values(arg, value)
                .map_err(|why| format!("line {line}: {flag} in [{name}] {why}"))?;
            let source = format!("line {line} of {}", path.display());
            settings.push(Setting { source, arg: arg.clone(), values });
        }
    }
    Ok(tables)
}

fn is_named(arg: &Arg, name: &str) -> bool {
    let is_alias = arg.get_all_aliases().is_some_and(|all| all.contains(&name));
    is_settable(arg) && (arg.get_long() == Some(name) || is_alias)
}

fn values(arg: &Arg, value: Value) -> Result<Vec<OsString>, &'static str> {
    let words = words(value).filter(|words| words.iter().all(|word| escaped(word) == *word));
    let words = words.ok_or(
        "must be text without control characters, a number, true, false, or a list of them",
    )?;
    if words.is_empty() && !arg.get_default_values().is_empty() {
        return Err("is empty: give it a value, or remove it");
    }
    Ok(words.into_iter().map(OsString::from).collect())
}

/// Returns a value as a person would type it.
fn words(value: Value) -> Option<Vec<String>> {
    match value {
        Value::String(text) => Some(vec![text]),
        Value::Integer(number) => Some(vec![number.to_string()]),
        Value::Float(number) => Some(vec![number.to_string()]),
        Value::Boolean(is) => Some(vec![is.to_string()]),
        Value::Array(values) => {
            values.into_iter().map(words).collect::<Option<Vec<_>>>().map(|all| all.concat())
        }
        Value::Datetime(_) | Value::Table(_) => None,
    }
}
