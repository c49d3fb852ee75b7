//! Which flags can matter to a command, and so appear in its help.
//!
//! Commands share whole groups of flags, and scripts pass the same flags to several commands. The
//! other flags are therefore still parsed, also from the environment and from `--config`.

use super::{
    EndingArgs,
    kubernetes::KubernetesArgs,
    simulate,
    target::{TargetName, targets_of},
    watching::WatchingArgs,
};
use clap::{Arg, Args, Command, Id};

/// Flags about the execution of a plan, besides those for watching it and for its summary.
const OF_EXECUTION: [&str; 4] =
    ["--fail-fast", "--runs-dir", "--history-segment", "--counterexamples-max"];
/// Flags that only say how to kill or restart a store.
const OF_FAULTS: [&str; 3] = ["--kill-command", "--start-command", "--upgrade-to"];

/// Removes the flags that cannot matter from a command's short and long help.
pub fn hide_others(command: Command, command_path: &str) -> Command {
    let unused = unused_groups(command_path);
    command.mut_args(|arg| {
        if unused.contains(arg.get_id()) || is_unused(&arg, command_path) {
            // With `hide`, it would lose its variable and its key in a file.
            arg.hide_short_help(true).hide_long_help(true)
        } else {
            arg
        }
    })
}

/// Returns the flags of the groups that a command has no use for.
fn unused_groups(command_path: &str) -> Vec<Id> {
    match command_path {
        // They do not run in a pod.
        "simulate" | "fuzz" | "nightly" | "self-test" | "monitor" | "when" => {
            ids::<KubernetesArgs>()
        }
        "plan draw" => {
            [ids::<KubernetesArgs>(), ids::<WatchingArgs>(), ids::<EndingArgs>()].concat()
        }
        _ => Vec::new(),
    }
}

fn is_unused(arg: &Arg, command_path: &str) -> bool {
    let flag = &*format!("--{}", arg.get_long().unwrap_or_default());
    let applies_to = |target| targets_of(flag).contains(&target);
    match command_path {
        "simulate" => !applies_to(TargetName::Embedded) || simulate::lacks(arg),
        "monitor" => !applies_to(TargetName::Attach) || OF_FAULTS.contains(&flag),
        "plan draw" => OF_EXECUTION.contains(&flag),
        "scenario" | "target-check" => flag == "--upgrade-to",
        "self-test" => OF_FAULTS.contains(&flag) || flag == "--prefix",
        _ => false,
    }
}

fn ids<Group: Args>() -> Vec<Id> {
    Group::augment_args(Command::new("")).get_arguments().map(Arg::get_id).cloned().collect()
}

#[cfg(test)]
pub(super) mod tests {
    use crate::cli::defaults;

    /// The flags that a command's short or long help has a row for, with their visible aliases.
    pub fn listed(command_path: &[&str], is_long: bool) -> Vec<String> {
        let mut root = defaults::command();
        root.build();
        let command =
            command_path.iter().fold(&root, |it, name| it.find_subcommand(name).expect(name));
        let is_hidden = if is_long {
            clap::Arg::is_hide_long_help_set
        } else {
            clap::Arg::is_hide_short_help_set
        };
        let shown = command.get_arguments().filter(|it| !it.is_hide_set() && !is_hidden(it));
        let names = shown.filter_map(clap::Arg::get_long_and_visible_aliases).flatten();
        names.map(|it| format!("--{it}")).collect()
    }

    #[test]
    fn a_flag_that_the_help_omits_keeps_its_variable_and_its_key() {
        for (name, omitted, kept) in [
            ("simulate", "ssh", "pd-count"),
            ("simulate", "client", "fail-fast"),
            ("monitor", "tikv-server", "tiup-cluster"),
            ("fuzz", "kubernetes", "ssh"),
        ] {
            let listed = listed(&[name], true);
            let has = |flag: &str| listed.contains(&format!("--{flag}"));
            assert!(has(kept) && !has(omitted), "{name}: {listed:?}");
            let file = format!("[{name}]\n{omitted} = 'direct'");
            let root = defaults::with_text(defaults::command(), &file).expect(&file);
            let mut args = root.find_subcommand(name).expect(name).get_arguments();
            assert!(args.any(|it| it.get_long() == Some(omitted) && it.get_env().is_some()));
        }
    }
}
