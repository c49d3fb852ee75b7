//! The target flags of `test` as one line of text, which is how nightly settings hold a target.

use super::target::TargetArgs;
use clap::{ArgMatches, Args, Command, Error, FromArgMatches, parser::ValueSource};
use terminal::shell::shell_command;

/// The flags of [`TargetArgs`], not yet interpreted.
#[derive(Debug, Default)]
pub struct TargetWords {
    /// What follows `--target`, if a flag was typed or the environment names a kind of target.
    pub text: Option<String>,
    /// True if one of the flags is on the command line.
    pub is_typed: bool,
}

impl FromArgMatches for TargetWords {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let values = |id: &str| {
            matches.get_raw(id).into_iter().flatten().map(|it| it.to_string_lossy().into_owned())
        };
        let is_set = |id: &str| matches.value_source(id) > Some(ValueSource::DefaultValue);
        let (mut words, mut is_typed) = (values("target").collect::<Vec<_>>(), false);
        for arg in Self::augment_args(Command::new("")).get_arguments() {
            let id = arg.get_id().as_str();
            is_typed |= matches.value_source(id) == Some(ValueSource::CommandLine);
            let Some(flag) = arg.get_long().filter(|_| is_set(id) && id != "target") else {
                continue;
            };
            if arg.get_action().takes_values() {
                words.extend(values(id).map(|value| format!("--{flag}={value}")));
            } else if matches.get_flag(id) {
                words.push(format!("--{flag}"));
            }
        }
        Ok(Self { text: (is_typed || is_set("target")).then(|| shell_command(words)), is_typed })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        Self::from_arg_matches(matches).map(|parsed| *self = parsed)
    }
}

impl Args for TargetWords {
    fn augment_args(command: Command) -> Command {
        TargetArgs::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        TargetArgs::augment_args_for_update(command)
    }
}

#[cfg(test)]
mod tests {
    use crate::cli::{Command, nightly::read_test_flags, parse_from};

    #[test]
    fn the_flags_mean_what_they_mean_to_test() {
        let words = |text: String| shlex::split(&text).expect("closed quotes");
        let plan =
            |flags: &str| read_test_flags(&words(format!("test --nemesis none --seed 1 {flags}")));
        for flags in [
            "--pd 3 --prefix=-a",
            "--target binaries --tikv-server /bin/false --pd-server /bin/false --stress \
             --set gc.batch-keys=1 --set 2:gc.batch-keys=2",
            "--target attach --pd 127.0.0.1:1,127.0.0.1:2 --keep-keys \
             --kill-command 'a \"{store}\"' --start-command 'b {store}'",
        ] {
            let parsed = parse_from(words(format!("jepsen-tikv nightly {flags}"))).expect(flags);
            let Command::Nightly(args) = parsed.command else { panic!("another command") };
            let text = args.target.text.expect("a target");
            assert_eq!(plan(&format!("--target {text}")).expect(&text), plan(flags).expect(flags));
        }
    }
}
