//! Gives each flag one spelling in the help and the manual pages. The others are still accepted.
//!
//! The command line that is parsed keeps its released names, on which variables, error messages and
//! completions depend.

use super::defaults::leaked;
use clap::{Arg, Command};

/// The aliases that the help shows in place of their flags' names.
const SHOWN: [&str; 2] = ["time-limit", "fuzz-profile"];
/// The value of the `--pd` that is an address for one target, and a number for the others.
const OF_BOTH: &str = "N|HOST:PORT";

/// Returns the command line as its help shows it.
pub fn one_each(command: Command) -> Command {
    with_pd_count(command).mut_subcommands(one_each).mut_args(|arg| {
        let Some(names) = arg.get_long_and_visible_aliases().filter(|it| it.len() > 1) else {
            return arg;
        };
        let shown = *names.iter().find(|it| SHOWN.contains(it)).unwrap_or(&names[0]);
        let all = arg.get_all_aliases().into_iter().flatten().chain([names[0]]);
        let others: Vec<_> = all.filter(|it| *it != shown).map(|it| leaked(it.into())).collect();
        let shown = leaked(shown.into());
        arg.alias(None).long(shown).aliases(others)
    })
}

/// Gives each meaning of `--pd` a row of its own.
fn with_pd_count(command: Command) -> Command {
    let is_both = |it: &&Arg| it.get_value_names().is_some_and(|it| it == [OF_BOTH]);
    let Some(pd) = command.get_arguments().find(is_both).cloned() else { return command };
    let can_attach =
        command.get_arguments().any(|it| it.get_id() == "ssh" && !it.is_hide_long_help_set());
    let row = |help| pd.clone().alias(None).long_help(None).help(help);
    let address = row("attach: PD's address; one is enough").value_name("HOST:PORT");
    let address =
        if can_attach { address } else { address.hide_short_help(true).hide_long_help(true) };
    let count = row("Number of PDs to start; 3 tolerate a failure [default: 1]");
    let count = count.id("pd_count").long("pd-count").value_name("N").hide_short_help(true);
    command.mut_arg("pd", |_| address).arg(count)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::defaults;

    #[test]
    fn no_help_shows_an_alias_and_each_spelling_still_leads_to_the_help() {
        fn shows_alias(command: &mut Command) -> bool {
            command.render_long_help().to_string().contains("[alias")
                || command.get_subcommands_mut().any(shows_alias)
        }
        assert!(shows_alias(&mut defaults::command()));
        assert!(!shows_alias(&mut one_each(defaults::command())));
        for (line, shown, hidden) in [
            ("nightly --budget 1h", "--time-limit <TIME>", "--budget"),
            ("fuzz --profile file", "--fuzz-profile <FILE>", "--profile <"),
            ("test --pd-count 3", "--pd <HOST:PORT>", OF_BOTH),
            ("simulate --pd 3", "--pd-count <N>", "--pd <"),
            ("cluster up --background", "--detach", "--background"),
        ] {
            let words = format!("jepsen-tikv {line} --help");
            let parsed = one_each(defaults::command()).try_get_matches_from(words.split(' '));
            let help = parsed.expect_err("the help").to_string();
            assert!(help.contains(shown) && !help.contains(hidden), "{help}");
        }
    }
}
