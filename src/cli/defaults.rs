//! The sources of flags that the command line does not give: `JEPSEN_TIKV_*`, then what the flag
//! of a kind of run implies, then a file (`--config`). [`plan::Request`] adds the defaults.
//!
//! In: this process' environment and perhaps `jepsen-tikv.toml`. Out: a [`clap::Command`] that has
//! them as environment variables and defaults, so that their values are checked like those of
//! flags. Every flag `--some-flag` of every command is `JEPSEN_TIKV_SOME_FLAG`. The file has a
//! table for each command:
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

use super::{Cli, help};
use crate::failure::{Exit, Failure};
use campaigns::attempts::children::SETTINGS_PREFIX as PREFIX;
use clap::{Arg, CommandFactory};
use run_directory::plain_file::SMALL_BYTES_MAX;
use run_directory::plain_file::read_settings;
use std::{collections::BTreeMap, path::Path};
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
    let command = command.mut_args(|arg| match arg.get_long() {
        // The file is named on the command line only: `nightly` has another file under that flag.
        Some(long) if is_settable(&arg) && long != "config" => {
            // clap reads one variable for a flag: that of a visible alias, if it is set.
            let aliases = arg.get_visible_aliases().unwrap_or_default();
            let set = aliases.into_iter().map(variable).find(|it| std::env::var_os(it).is_some());
            let name = set.unwrap_or_else(|| variable(long));
            arg.env(leaked(name)).hide_env(true)
        }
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
    plan::kind::ALL.iter().fold(arg, |arg, kind| {
        let implied = kind.implies.iter().find(|(flag, _)| arg.get_long() == Some(flag));
        let Some((flag, (_, value))) = kind.flag.zip(implied) else { return arg };
        arg.default_value_if(leaked(flag.replace('-', "_")), "true", *value)
    })
}

fn variable(flag: &str) -> String {
    format!("{PREFIX}{}", flag.to_uppercase().replace(['-', '.'], "_"))
}

fn is_settable(arg: &Arg) -> bool {
    !arg.is_hide_set() && !matches!(arg.get_id().as_str(), "help" | "version")
}

/// Takes a file's values as defaults, and passes the command line to `parse`.
pub fn with_file(
    command: impl Fn() -> clap::Command,
    path: &Path,
    parse: impl Fn(clap::Command) -> Result<Cli, Failure>,
) -> Result<Cli, Failure> {
    let text = read_settings(path, SMALL_BYTES_MAX).map_err(|error| {
        Failure::new(
            Exit::of_unread(&error),
            format!("cannot read --config {}: {error}", path.display()),
        )
    })?;
    let rejected = |reason: String| Failure::usage(format!("{}: {reason}", path.display()));
    let settings = settings(&command(), &text).map_err(rejected)?;
    // The arguments parse without the file, so an error is in the first setting that causes one.
    parse(applied(command(), &settings)).map_err(|failure| {
        let fails = |end: &usize| parse(applied(command(), &settings[..=*end])).is_err();
        let line = (0..settings.len()).find(fails).map_or(1, |first| settings[first].line);
        let sentence = format!("--config {}: line {line}: {failure}", path.display());
        Failure { has_lines: failure.has_lines, ..Failure::usage(sentence) }
    })
}

/// Takes the values of a file's text as defaults; the error says what is wrong with the text.
pub fn with_text(command: clap::Command, text: &str) -> Result<clap::Command, String> {
    let settings = settings(&command, text)?;
    Ok(applied(command, &settings))
}

/// A flag's default in the file.
struct Setting {
    line: usize,
    command: String,
    flag: clap::Id,
    values: Vec<&'static str>,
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
            let values = words(value).filter(|it| it.iter().all(|it| escaped(it) == *it)).ok_or_else(|| {
                format!(
                    "line {line}: {flag} in [{name}] must be text without control characters, a number, true, false, \
                     or a list of them"
                )
            })?;
            settings.push(Setting {
                line,
                command: name.clone(),
                flag: arg.get_id().clone(),
                values,
            });
        }
    }
    settings.sort_by_key(|setting| setting.line);
    Ok(settings)
}

fn is_named(arg: &Arg, name: &str) -> bool {
    arg.get_long() == Some(name) || arg.get_all_aliases().is_some_and(|all| all.contains(&name))
}

fn applied(command: clap::Command, settings: &[Setting]) -> clap::Command {
    settings.iter().fold(command, |command, Setting { command: name, flag, values, .. }| {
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

#[cfg(test)]
mod tests {
    use super::{super::Command, *};
    use clap::FromArgMatches;

    fn parsed(text: &str, arguments: &[&str]) -> Result<Cli, Failure> {
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(file.path(), text).expect("written");
        with_file(Cli::command, file.path(), |command| {
            let matches = command
                .try_get_matches_from([&["jepsen-tikv"], arguments].concat())
                .map_err(Failure::usage)?;
            Cli::from_arg_matches(&matches).map_err(Failure::usage)
        })
    }

    #[test]
    fn the_command_line_is_well_formed_with_its_variables() {
        command().debug_assert();
        let command = command();
        let test = command.find_subcommand("test").expect("test");
        let of = |flag| test.get_arguments().find(|arg| arg.get_long() == Some(flag));
        let name = of("pause-ms-min").and_then(Arg::get_env).expect("a variable");
        assert_eq!(name, "JEPSEN_TIKV_PAUSE_MS_MIN");
        let store = command.find_subcommand("internal-store").expect("there");
        assert!(store.get_arguments().all(|arg| arg.get_env().is_none()));
    }

    #[test]
    fn a_file_gives_defaults_and_the_command_line_wins() {
        let text = "[test]\nstores = 3\nnemesis = [\"pause-leader\", \"kill-all\"]\nkeys = 7\n\
                    [self-test]\nquick = true\n";
        let cli = parsed(text, &["test", "--keys", "9"]).expect("usable");
        let Command::Test(args) = cli.command else { panic!("not a test") };
        assert_eq!((args.shape.stores, args.keys), (3, Some(9)));
        assert_eq!(args.nemesis, ["pause-leader", "kill-all"]);
        let Command::SelfTest(args) = parsed(text, &["self-test"]).expect("usable").command else {
            panic!("not a self-test")
        };
        assert!(args.quick);
    }

    #[test]
    fn a_file_ranks_below_what_a_kind_implies_and_above_its_defaults() {
        let text = "[test]\nstores = 9\nnemesis = 'kill-one'\nkeys = 77\n";
        let cli = parsed(text, &["test", "--raft-faults", "--regions", "2"]).expect("usable");
        let Command::Test(args) = cli.command else { panic!("not a test") };
        let it = args.config().expect("usable");
        assert_eq!((it.cluster.regions, it.cluster.stores, it.nemesis.faults.len()), (2, 4, 0));
        assert_eq!((it.workload.keys, it.workload.rate), (77, Some(16)));
    }

    #[test]
    fn plan_draw_takes_the_table_of_test() {
        let cli = parsed("[test]\nstores = 7\n", &["plan", "draw"]).expect("usable");
        let Command::Plan(plan) = cli.command else { panic!("not a plan") };
        let super::super::plan::PlanCommand::Draw(args) = plan.command else { panic!("no draw") };
        assert_eq!(args.shape.stores, 7);
    }

    #[test]
    fn a_flag_and_its_alias_are_interchangeable() {
        for (command, names, value) in [
            ("test", ["pd", "pd-count"], "3"),
            ("fuzz", ["profile", "fuzz-profile"], "small.toml"),
            ("nightly", ["budget", "time-limit"], "10m"),
        ] {
            let shown = |text: &str, arguments: &[&str]| {
                format!("{:?}", parsed(text, arguments).expect("usable"))
            };
            let expected = shown("", &[command, &format!("--{}={value}", names[0])]);
            assert_ne!(shown("", &[command]), expected);
            for name in names {
                assert_eq!(shown("", &[command, &format!("--{name}={value}")]), expected);
                let text = format!("[{command}]\n{name} = \"{value}\"");
                assert_eq!(shown(&text, &[command]), expected);
            }
        }
    }

    #[test]
    fn a_slip_in_the_file_is_named() {
        for (text, named) in [
            ("[tset]\nstores = 3", "[tset]"),
            ("stores = 3", "stores is outside any table"),
            ("[test]\nstore = 3", "--store"),
            ("[test]\nstores = \"many\"", "--stores"),
            ("[internal-pd]\nname = \"x\"", "[internal-pd]"),
            ("[test]\nkeys = 5\n\n[test", ""),
        ] {
            let refused = parsed(text, &["test"]).expect_err("refused");
            let line = if named.starts_with('[') { 1 } else { text.lines().count() };
            assert!(refused.sentence.contains(&format!("line {line}: ")), "{text}: {refused}");
            assert_eq!(refused.exit, Exit::Usage);
            assert!(refused.sentence.contains(named), "{text}: {refused}");
        }
    }
}
