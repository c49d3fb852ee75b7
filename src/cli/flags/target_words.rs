//! The target flags of `test` as words, which is how nightly settings hold a target.

use super::target::TargetArgs;
use campaigns::nightly::GivenTarget;
use clap::{ArgMatches, Args, Command, Error, FromArgMatches, parser::ValueSource};

/// The flags of [`TargetArgs`], not yet interpreted.
#[derive(Debug, Default)]
pub struct TargetWords(pub GivenTarget);

const KIND_VARIABLE: &str = "JEPSEN_TIKV_TARGET";

impl FromArgMatches for TargetWords {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let values = |id: &str| {
            matches.get_raw(id).into_iter().flatten().map(|it| it.to_string_lossy().into_owned())
        };
        let is_set = |id: &str| matches.value_source(id) > Some(ValueSource::DefaultValue);
        let mut words = Vec::new();
        for arg in Self::augment_args(Command::new("")).get_arguments() {
            let id = arg.get_id().as_str();
            let Some(flag) = arg.get_long().filter(|_| is_set(id) && id != "target") else {
                continue;
            };
            if arg.get_action().takes_values() {
                words.extend(values(id).map(|value| format!("--{flag}={value}")));
            } else if matches.get_flag(id) {
                words.push(format!("--{flag}"));
            }
        }
        let kind = if is_set("target") { values("target").next() } else { None };
        let is_from_variable = kind.is_some() && std::env::var(KIND_VARIABLE).ok() == kind;
        let kind_variable = is_from_variable.then(|| KIND_VARIABLE.to_owned());
        Ok(Self(GivenTarget { kind, kind_variable, flags: words }))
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
    use crate::cli::{Command, parse_from, tests::night_matrix::plan_of_command};
    use campaigns::nightly::NightSettings;

    #[test]
    fn the_flags_mean_what_they_mean_to_test() {
        let words = |text: String| shlex::split(&text).expect("closed quotes");
        let plan =
            |flags: &str| plan_of_command(&words(format!("test --nemesis none --seed 1 {flags}")));
        for flags in [
            "--pd-count 3 --prefix=-a",
            "--target binaries --tikv-server /bin/false --pd-server /bin/false --stress \
             --set gc.batch-keys=1 --set 2:gc.batch-keys=2",
            "--target attach --pd 127.0.0.1:1,127.0.0.1:2 --keep-keys \
             --kill-command 'a \"{store}\"' --start-command 'b {store}'",
        ] {
            let parsed = parse_from(words(format!("jepsen-tikv nightly {flags}"))).expect(flags);
            let Command::Nightly(args) = parsed.command else { panic!("another command") };
            let chosen = NightSettings::chosen(None, &args.target.0).expect(flags);
            let text = &chosen.settings.targets[0];
            assert_eq!(plan(&format!("--target {text}")), plan(flags));
        }
    }
}
