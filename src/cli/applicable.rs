//! The flags that a command has no use for. Its help omits them, and it refuses them from every
//! source. Only flags about output get a warning instead.
//!
//! Commands share whole groups of flags, so clap alone would accept these. The options that a drawn
//! plan cannot use are refused later, by [`Untested`].

use super::running::Running;
use crate::{
    cli::flags::target::{TargetName, targets_of},
    failure::Failure,
};
use clap::{Arg, Command, parser::ValueSource};
use plan::options::Untested;

const OF_PODS: [&str; 3] = ["--kubernetes", "--image", "--pod-overrides"];
/// Flags that only say how to kill or restart a store.
const OF_RESTARTS: [&str; 3] = ["--kill-command", "--start-command", "--upgrade-to"];
/// Flags for what a simulation lacks: other clients, sockets, mounts, real TiKV and real time.
const OF_REAL_RUNS: [&str; 24] = [
    "--target",
    "--client",
    "--client-retries",
    "--client-command",
    "--lie",
    "--transport",
    "--pd-port",
    "--store-port",
    "--disk-faults",
    "--zones",
    "--keep-operators",
    "--change-feed",
    "--read-paths",
    "--gc",
    "--throughput-min",
    "--p99-max",
    "--recovery-max",
    "--interleave",
    "--raft-faults",
    "--rotate-keys",
    "--history-segment",
    "--live",
    "--metrics",
    "--tui",
];
/// The flags of `simulate` that are not about the plan's contents, besides those about output.
const BESIDE_A_PLAN: [&str; 4] = ["--seed", "--runs", "--shard", "--fail-fast"];
/// Values that ask for what a command does anyway, although clap has no default for their flags.
const IMPLIED: [(&str, &str); 5] = [
    ("--client", "direct"),
    ("--pd-count", "1"),
    ("--zones", "0"),
    ("--regions", "1"),
    ("--jobs", "1"),
];

/// Removes the flags that a command never uses from its short and long help.
pub fn hide_others(command: Command, command_path: &str) -> Command {
    command.mut_args(|arg| {
        if why_never_used(command_path, &flag_of(&arg)).is_some()
            || command_path == "plan draw" && is_about_execution(&arg)
        {
            // With `hide`, it would lose its variable and its key in a file.
            arg.hide_short_help(true).hide_long_help(true)
        } else {
            arg
        }
    })
}

/// Refuses a flag that asks for something that the command would not do.
pub fn refuse_others(running: &Running<'_>) -> Result<(), Failure> {
    let is_given = |arg: &&Arg| {
        arg.get_long().is_some()
            && running.matches.value_source(arg.get_id().as_str()) == Some(ValueSource::CommandLine)
    };
    let own = running.command.get_arguments().filter(|arg| !arg.is_global_set());
    for arg in own.filter(is_given) {
        let flag = flag_of(arg);
        let why = why_never_used(&running.path, &flag).or_else(|| why_unused(running, &flag));
        let why = why.filter(|_| !is_at_default(running, arg));
        let Some(why) = why.or_else(|| why_overridden_by_plan(running, arg)) else { continue };
        if !is_about_output(arg) {
            return Err(Untested::new(flag, why).into());
        }
        if running.value("quiet") != Some("true") {
            text::note(format_args!("warning: {flag} does nothing here: {why}"));
        }
    }
    Ok(())
}

/// Says why a command has no use for a flag, and what to do.
fn why_never_used(command_path: &str, flag: &str) -> Option<&'static str> {
    let applies_to = |target| targets_of(flag).contains(&target);
    Some(match (command_path, flag) {
        ("simulate", _)
            if !applies_to(TargetName::Embedded)
                || OF_REAL_RUNS.contains(&flag)
                || OF_PODS.contains(&flag) =>
        {
            "it cannot be simulated; omit it, or use jepsen-tikv test"
        }
        ("fuzz" | "nightly" | "self-test" | "monitor" | "when", _) if OF_PODS.contains(&flag) => {
            "this command does not run in a pod; use jepsen-tikv test or replay"
        }
        ("monitor", _) if !applies_to(TargetName::Attach) => {
            "monitor starts no server, and needs --target attach; omit it"
        }
        ("monitor" | "self-test", _) if OF_RESTARTS.contains(&flag) => {
            "this command restarts no store; omit it"
        }
        ("scenario" | "target-check", "--upgrade-to") => {
            "this command upgrades no store; use test --nemesis rolling-upgrade"
        }
        ("target-check", "--failpoint" | "--regions") => {
            "target-check runs no workload; use jepsen-tikv test"
        }
        ("self-test", "--prefix") => "the self-test chooses its own keys; omit it",
        _ => return None,
    })
}

/// Says why a command has no use for a flag alongside its other flags, and what to do.
fn why_unused(running: &Running<'_>, flag: &str) -> Option<&'static str> {
    let target = running.value("target").unwrap_or_default();
    let is_simulated = running.value("simulate") == Some("true");
    let names_hosts = ["ssh", "topology", "tiup_cluster"]
        .into_iter()
        .any(|id| running.matches.try_contains_id(id).unwrap_or_default());
    Some(match (&*running.path, flag) {
        // Nothing may keep a user from cleaning up.
        ("heal", _) => return None,
        (_, "--image" | "--pod-overrides") if running.value("kubernetes").is_none() => {
            "only the pod of --kubernetes has it; add that flag, or omit this one"
        }
        (_, "--ssh-command") if target == "attach" && !names_hosts => {
            "no host is reached by ssh without --ssh, --topology or --tiup-cluster; omit it"
        }
        ("fuzz" | "self-test", "--pd-count") if target != "attach" => {
            "each run chooses its number of PDs; omit it"
        }
        ("fuzz", _) if is_simulated && !targets_of(flag).contains(&TargetName::Embedded) => {
            "it cannot be simulated; omit it, or --simulate"
        }
        ("fuzz", "--read")
            if target != "embedded" && running.value("read") != Some("read-index") =>
        {
            "only the embedded cluster has a choice of how leaders read; omit it"
        }
        ("self-test", "--jobs") if target == "attach" => {
            "runs on an attached cluster take turns; omit it"
        }
        ("replay", "--details" | "--json" | "--per-key") if running.value("times").is_some() => {
            "--times prints one line for each run; omit it"
        }
        _ => return None,
    })
}

fn why_overridden_by_plan(running: &Running<'_>, arg: &Arg) -> Option<&'static str> {
    let flag = flag_of(arg);
    let is_used = BESIDE_A_PLAN.contains(&&*flag) || is_about_output(arg) && flag != "--name";
    (running.path == "simulate" && running.matches.contains_id("plan") && !is_used)
        .then_some("it cannot be used with a plan; edit the plan, or omit it")
}

fn is_at_default(running: &Running<'_>, arg: &Arg) -> bool {
    let values: Vec<_> =
        running.matches.get_raw(arg.get_id().as_str()).into_iter().flatten().collect();
    let [value] = values[..] else { return false };
    arg.get_default_values().iter().any(|default| **default == *value)
        || IMPLIED.iter().any(|(flag, implied)| *flag == flag_of(arg) && value == *implied)
}

/// Returns true for a flag that only chooses what is printed, shown or stored.
pub fn is_about_output(arg: &Arg) -> bool {
    arg.get_help_heading() == Some("Output")
}

/// Returns true for a flag of `test` that `plan draw` accepts, although it is no part of a plan.
pub fn is_about_execution(arg: &Arg) -> bool {
    let flag = flag_of(arg);
    is_about_output(arg) && flag != "--name" || flag == "--fail-fast" || OF_PODS.contains(&&*flag)
}

fn flag_of(arg: &Arg) -> String {
    format!("--{}", arg.get_long().unwrap_or_default())
}

#[cfg(test)]
pub mod tests {
    use crate::cli::parsing::defaults;

    /// The flags that a command's short or long help has a row for.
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
        let names = shown.filter_map(clap::Arg::get_long);
        names.map(|it| format!("--{it}")).collect()
    }

    #[test]
    fn the_help_omits_the_flags_that_a_command_refuses() {
        for (name, omitted, kept) in [
            ("simulate", "--ssh", "--pd-count"),
            ("simulate", "--client", "--fail-fast"),
            ("monitor", "--tikv-server", "--tiup-cluster"),
            ("fuzz", "--kubernetes", "--ssh"),
        ] {
            let listed = listed(&[name], true);
            let has = |flag: &str| listed.iter().any(|own| own == flag);
            assert!(has(kept) && !has(omitted), "{name}: {listed:?}");
        }
    }
}
