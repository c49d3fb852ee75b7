//! Adds the settings of a `--config` file to the arguments, so that they behave like flags.
//!
//! Unlike flags, they are never rejected for what they are combined with, because one file serves
//! many command lines. A setting that does not fit gets a warning instead.

use super::{
    super::{Cli, Command, simulate},
    Setting,
};
use clap::{
    ArgMatches, FromArgMatches,
    error::{ContextKind, ErrorKind},
    parser::ValueSource,
};
use std::ffi::OsString;

/// What becomes of a file's settings.
#[derive(Default)]
pub(super) struct Merged {
    /// The user's arguments, and the settings that became flags.
    pub arguments: Vec<OsString>,
    /// The settings that remain only defaults, which clap does not check against other flags.
    pub defaults: Vec<Setting>,
    pub warnings: Vec<String>,
}

/// Merges the settings into the arguments, whose own flags and variables are in `given`.
pub(super) fn merge(
    command: &clap::Command,
    arguments: &[OsString],
    given: &ArgMatches,
    settings: &[Setting],
) -> Merged {
    let (table, given) = running(given);
    let is_switched_off = |it: &Setting| {
        let mut args =
            command.find_subcommand(table).into_iter().flat_map(clap::Command::get_arguments);
        args.any(|arg| *arg.get_id() == it.flag && super::environment::is_switched_off(arg))
    };
    let is_open = |it: &&Setting| {
        it.command == table
            && !is_switched_off(it)
            && given.value_source(it.flag.as_str()).is_none_or(|it| it == ValueSource::DefaultValue)
    };
    let mut open: Vec<&Setting> = settings.iter().filter(is_open).collect();
    // The kind of run wins a conflict within the file.
    open.sort_by_key(|it| plan::kind::ALL.iter().all(|kind| kind.flag != Some(it.name.as_str())));
    let line = Line { command, arguments };
    let (mut merged, mut flags) = (Merged::default(), Vec::new());
    let has_table = settings.iter().any(|it| it.command == table);
    // Other commands often share a file without needing it.
    if !has_table && ["test", "simulate"].contains(&table) {
        merged.warnings.push(format!("it has no settings under [{table}]"));
    }
    let is_given =
        |flag: &str| matches!(given.try_get_one::<bool>(&flag.replace('-', "_")), Ok(Some(true)));
    for setting in open {
        let with_others = [&flags[..], &[setting]].concat();
        if setting.words.is_empty() {
            merged.defaults.push(setting.clone());
        } else if setting.name == "workload" && is_given("interleave") {
            // A file's workload is for its concurrent runs, and must not select another search.
            merged.warn(setting, "is ignored: --interleave takes --workload only as a flag");
        } else if let Some(why) = line.conflict(&with_others) {
            if let Some(why) = line.conflict(&[setting]) {
                merged.warn(setting, &format!("is ignored: {why}"));
            } else {
                merged.warn(setting, &format!("may have no effect: {why}"));
                merged.defaults.push(setting.clone());
            }
        } else {
            flags = with_others;
        }
    }
    if let Some(why) = line.misfit(&flags) {
        if let Some(kind) = plan::kind::ALL.iter().find(|it| it.flag.is_some_and(is_given)) {
            let is_implied =
                |it: &mut &Setting| kind.implies.iter().any(|(flag, _)| *flag == it.name);
            for setting in flags.extract_if(.., is_implied).collect::<Vec<_>>() {
                match line.misfit(&[&flags[..], &[setting]].concat()) {
                    Some(why) => merged.warn(setting, &format!("is ignored: {why}")),
                    None => flags.push(setting),
                }
            }
        } else if line.fits_as_defaults(&flags) {
            merged.warnings.push(format!("as flags, its settings would be rejected: {why}"));
            merged.defaults.extend(flags.drain(..).cloned());
        }
    }
    merged.arguments = line.with(&flags);
    merged
}

impl Merged {
    fn warn(&mut self, Setting { line, name, values, .. }: &Setting, what: &str) {
        self.warnings.push(format!("line {line}: {name} = {} {what}", values.join(",")));
    }
}

/// Returns the table of the command that runs, and its flags. `plan draw` takes that of `test`.
fn running(matches: &ArgMatches) -> (&str, &ArgMatches) {
    match matches.subcommand() {
        Some(("plan", plan)) if let Some(draw) = plan.subcommand_matches("draw") => ("test", draw),
        other => other.unwrap_or(("", matches)),
    }
}

/// A command line, to try settings on.
struct Line<'a> {
    command: &'a clap::Command,
    arguments: &'a [OsString],
}

impl Line<'_> {
    fn with(&self, settings: &[&Setting]) -> Vec<OsString> {
        let mut all = self.arguments.to_vec();
        let end = all.iter().position(|it| it == "--").unwrap_or(all.len());
        all.splice(end..end, settings.iter().flat_map(|it| &it.words).map(OsString::from));
        all
    }

    /// Names two flags that exclude each other.
    fn conflict(&self, settings: &[&Setting]) -> Option<String> {
        let mut command = self.command.clone();
        match command.try_get_matches_from_mut(self.with(settings)) {
            Ok(matches) => {
                let flags = matches.subcommand_matches("simulate")?;
                let fit =
                    simulate::refuse_flags_with_a_plan(command.find_subcommand("simulate")?, flags);
                fit.err().map(|_| "it cannot be used with a plan".into())
            }
            Err(error) if error.kind() == ErrorKind::ArgumentConflict => {
                let [one, other] =
                    [ContextKind::InvalidArg, ContextKind::PriorArg].map(|it| flags_in(&error, it));
                Some(format!("{one} cannot be used with {other}"))
            }
            Err(_) => None,
        }
    }

    /// Explains which flag is missing, or why the values do not suit the kind of run.
    fn misfit(&self, settings: &[&Setting]) -> Option<String> {
        let matches = match self.command.clone().try_get_matches_from(self.with(settings)) {
            Ok(matches) => matches,
            Err(error) if error.kind() == ErrorKind::MissingRequiredArgument => {
                return Some(format!("they need {}", flags_in(&error, ContextKind::InvalidArg)));
            }
            Err(error) => return Some(error.kind().to_string()),
        };
        let test = match Cli::from_arg_matches(&matches).ok()?.command {
            Command::Test(test) => test,
            Command::Plan(plan) => match plan.command {
                super::super::plan::PlanCommand::Draw(test) => test,
                _ => return None,
            },
            _ => return None,
        };
        test.check_kind().err().map(|it| it.sentence)
    }

    fn fits_as_defaults(&self, settings: &[&Setting]) -> bool {
        let command = super::applied(self.command.clone(), settings.iter().copied());
        Line { command: &command, arguments: self.arguments }.misfit(&[]).is_none()
    }
}

/// Returns the flags in a part of clap's error, without the names of their values.
fn flags_in(error: &clap::Error, part: ContextKind) -> String {
    let text = error.get(part).map(ToString::to_string).unwrap_or_default();
    text.split([' ', ',']).filter(|it| it.starts_with("--")).collect::<Vec<_>>().join(", ")
}
