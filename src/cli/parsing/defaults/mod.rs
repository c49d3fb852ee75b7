//! The sources of flags that the user does not type: `JEPSEN_TIKV_*`, then a file (`--config`), then
//! what the flag of a kind of run implies. [`plan::Request`] adds the defaults.
//!
//! Variables and a file's settings become arguments before clap sees them, so they are checked and
//! refused exactly as flags are. An error then names their source.
//!
//! Only commands that a person starts are affected. Those that `nightly` and `self-test` start get
//! neither, because their results must not depend on a shell's settings.

pub mod environment;
mod file;
#[cfg(test)]
pub mod tests;

use super::arguments::parse_with;
use crate::{
    cli::{Cli, help, running::Running},
    failure::{Exit, Failure},
};
use clap::{
    Arg, ArgAction, ArgMatches, CommandFactory,
    builder::{BoolishValueParser, TypedValueParser},
    parser::ValueSource,
};
use environment::Variables;
use std::{
    ffi::{OsStr, OsString},
    path::{Path, PathBuf},
    sync::LazyLock,
};

/// The typed arguments, and the settings that add to them.
pub struct CommandLine {
    typed: Vec<OsString>,
    settings: Vec<Setting>,
}

/// A flag's values in a variable or a file.
struct Setting {
    /// The variable's name, or the file and the line.
    source: String,
    arg: Arg,
    values: Vec<OsString>,
}

impl CommandLine {
    /// Returns the command line of this process.
    pub fn of_process() -> Result<Self, Failure> {
        environment::check_those_of_libraries()?;
        Self::new(std::env::args_os().collect(), &environment::variables(), file::read)
    }

    /// Adds variables and the file of `--config` to the arguments, of which the program's name is
    /// the first. The first source that has a flag gives all its values.
    pub(crate) fn new(
        typed: Vec<OsString>,
        variables: &Variables,
        read_file: impl Fn(&Path) -> Result<String, Failure>,
    ) -> Result<Self, Failure> {
        let mut line = Self { typed, settings: Vec::new() };
        let names_file =
            line.typed.iter().any(|word| word.to_string_lossy().starts_with("--config"));
        if variables.is_empty() && !names_file {
            return Ok(line);
        }
        let root = command();
        // A setting may supply a flag that is required. Other errors come up again later.
        let parsed = root.clone().ignore_errors(true).try_get_matches_from(&line.typed);
        let Some(matches) = parsed.ok().filter(|matches| matches.subcommand().is_some()) else {
            return Ok(line);
        };
        let running = Running::of(&root, &matches);
        line.add(environment::settings(&root, variables), &matches);
        if !running.command.is_hide_set() {
            environment::refuse_unread(&root, &running, variables)?;
            line.add(environment::settings(running.command, variables), running.matches);
        }
        // The file of `nightly` has settings of a night, not flags.
        if matches.subcommand_name() != Some("nightly")
            && let Some(path) = matches.get_one::<PathBuf>("config")
        {
            line.add(file::settings(&root, &running, path, &read_file(path)?)?, running.matches);
        }
        Ok(line)
    }

    fn add(&mut self, mut settings: Vec<Setting>, typed: &ArgMatches) {
        settings.retain(|setting| {
            let id = setting.arg.get_id();
            typed.value_source(id.as_str()) != Some(ValueSource::CommandLine)
                && self.settings.iter().all(|earlier| earlier.arg.get_id() != id)
        });
        self.settings.extend(settings);
    }

    /// Parses it. Help and version are printed and end the program with success.
    pub fn parse(&self) -> Result<Cli, Failure> {
        let (global, own): (Vec<_>, Vec<_>) =
            self.settings.iter().partition(|setting| setting.arg.is_global_set());
        let mut arguments = self.typed.clone();
        let end = arguments.iter().position(|word| word == "--").unwrap_or(arguments.len());
        arguments.splice(end..end, own.into_iter().flat_map(Setting::words));
        let start = end.min(1);
        arguments.splice(start..start, global.into_iter().flat_map(Setting::words));
        super::private::require_arguments(&arguments)?;
        Ok(parse_with(command(), arguments)?)
    }

    /// Adds the variables and lines that a failure is about to its message.
    pub fn explain(&self, mut failure: Failure) -> Failure {
        // clap's usage line repeats flags that are not at fault.
        let message = failure.sentence.split("\n\n").next().unwrap_or_default();
        let is_usage = failure.exit == Exit::Usage;
        let active = || self.settings.iter().filter(|setting| !setting.words().is_empty());
        let mut meant: Vec<_> = active().filter(|it| it.is_in(message, is_usage)).collect();
        if meant.is_empty() && is_usage && !failure.has_lines && !message.contains("--") {
            meant.extend(active());
        }
        let mut notes: Vec<_> =
            meant.iter().map(|it| format!("{} sets {}", it.source, it.flag())).collect();
        notes.extend(environment::advice_on_tmpdir(message));
        if !notes.is_empty() {
            let end = message.len();
            let space = if failure.has_lines { "\n  " } else { " " };
            failure.sentence.insert_str(end, &format!("{space}({})", notes.join(", ")));
        }
        failure
    }
}

impl Setting {
    fn flag(&self) -> String {
        format!("--{}", self.arg.get_long().unwrap_or_default())
    }

    /// Returns the arguments that it stands for. A switch that is off has none.
    fn words(&self) -> Vec<OsString> {
        self.values.iter().flat_map(|value| self.words_of(value)).collect()
    }

    fn words_of(&self, value: &OsStr) -> Vec<OsString> {
        if let Some(times) = self.times_switched_on(value) {
            return vec![self.flag().into(); times.into()];
        }
        let mut word = OsString::from(self.flag() + "=");
        word.push(value);
        vec![word]
    }

    /// Returns how often a value gives a flag that needs none, as `live = true` or `verbose = 2` do.
    fn times_switched_on(&self, value: &OsStr) -> Option<u8> {
        let action = self.arg.get_action();
        let may_stand_alone = self.arg.get_num_args().is_some_and(|count| count.min_values() == 0)
            && self.arg.get_possible_values().is_empty();
        if action.takes_values() && !may_stand_alone {
            return None;
        }
        match BoolishValueParser::new().parse_ref(&clap::Command::default(), None, value) {
            Ok(is_on) => Some(is_on.into()),
            Err(_) if matches!(action, ArgAction::Count) => value.to_str()?.parse().ok(),
            Err(_) => None,
        }
    }

    /// Returns true if a message names its flag or its value.
    fn is_in(&self, message: &str, is_usage: bool) -> bool {
        let has_value = |value: &OsString| match value.to_str() {
            None => message.contains("UTF-8"),
            Some(text) => {
                (is_usage || text.contains(['/', ':', '.']))
                    && text.parse::<u64>().is_err()
                    && !text.is_empty()
                    && has_word(message, text)
            }
        };
        has_word(message, &self.flag()) || self.values.iter().any(has_value)
    }
}

/// Returns the command line with its help.
pub fn command() -> clap::Command {
    static COMMAND: LazyLock<clap::Command> = LazyLock::new(|| help::added_to(Cli::command()));
    COMMAND.clone()
}

fn is_settable(arg: &Arg) -> bool {
    // The file is named on the command line only: `nightly` has another file under that flag.
    arg.get_long().is_some_and(|long| !matches!(long, "help" | "config")) && !arg.is_hide_set()
}

fn has_word(text: &str, word: &str) -> bool {
    let is_inner = |it: char| it.is_alphanumeric() || it == '-';
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(is_inner) && !text[at + word.len()..].starts_with(is_inner)
    })
}
