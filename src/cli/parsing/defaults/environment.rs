//! The variables of flags: every `--some-flag` of every command is `JEPSEN_TIKV_SOME_FLAG`.
//!
//! An empty variable counts as unset.

use super::{Running, Setting, is_settable};
use crate::failure::Failure;
use campaigns::attempts::children::SETTINGS_PREFIX as PREFIX;
use clap::{Arg, Command};
use plan::options::Untested;
use std::{collections::BTreeMap, env, ffi::OsString, num::NonZeroUsize, path::Path};

/// The values of the tester's variables, by their whole names.
pub type Variables = BTreeMap<String, OsString>;

/// These flags name a program, a cluster, a fault or a bound. A command that gives a verdict
/// without them refuses their variables. Other variables may be meant for other commands.
const UNDER_TEST: [&str; 9] = [
    "client-command",
    "pd",
    "nemesis",
    "defect",
    "lie",
    "failover-max",
    "throughput-min",
    "p99-max",
    "recovery-max",
];

/// The commands that test a stored plan.
const OF_PLANS: [&str; 4] = ["replay", "shrink", "bisect", "when"];
/// Those commands also refuse the variables of these flags, unless they have the flag.
const CHOSEN_BY_PLAN: [&str; 7] =
    ["target", "workload", "client", "tikv-server", "pd-server", "upgrade-to", "version"];

/// Checks the variables that libraries read themselves. Call it before they do.
pub(super) fn check_those_of_libraries() -> Result<(), Failure> {
    // An empty TMPDIR would mean the current directory.
    if env::temp_dir().as_os_str().is_empty() {
        let _ = tempfile::env::override_temp_dir(Path::new("/tmp"));
    }
    match env::var_os("TOKIO_WORKER_THREADS") {
        // tokio would panic.
        Some(value) if value.to_string_lossy().parse::<NonZeroUsize>().is_err() => {
            let sentence = "TOKIO_WORKER_THREADS is not a positive number: correct it, or unset it";
            Err(Failure::usage(sentence))
        }
        _ => Ok(()),
    }
}

/// Returns the tester's variables in this process.
pub(super) fn variables() -> Variables {
    let all = env::vars_os().map(|(name, value)| (name.to_string_lossy().into_owned(), value));
    all.filter(|(name, value)| name.starts_with(PREFIX) && !value.is_empty()).collect()
}

/// Returns the settings that the variables give to a command.
pub(super) fn settings(command: &Command, variables: &Variables) -> Vec<Setting> {
    let setting = |arg: &Arg| {
        let (name, value) = names_of(arg).find_map(|name| variables.get_key_value(&name))?;
        Some(Setting { source: name.clone(), arg: arg.clone(), values: vec![value.clone()] })
    };
    command.get_arguments().filter(|arg| is_settable(arg)).filter_map(setting).collect()
}

/// Refuses a variable that is meant to choose what a command tests, and that it would not read.
pub(super) fn refuse_unread(
    root: &Command,
    running: &Running<'_>,
    variables: &Variables,
) -> Result<(), Failure> {
    let path = &*running.path;
    let mut under_test = UNDER_TEST.to_vec();
    if OF_PLANS.contains(&path) {
        under_test.extend(CHOSEN_BY_PLAN);
    } else if !running.chooses_cluster() {
        return Ok(());
    }
    let read = settings(running.command, variables);
    for name in variables.keys().filter(|name| read.iter().all(|it| it.source != **name)) {
        if *name == variable("config") {
            return Err(Failure::usage(format!("{name} is not read: unset it, and pass --config")));
        }
        if let Some(flag) = under_test.iter().find(|flag| variable(flag) == *name)
            // These test the tester or the setup, and give no verdict on a cluster.
            && !matches!(path, "self-test" | "target-check" | "cluster up")
        {
            let reason = format!("{name} sets it, but {path} does not read that; unset it");
            return Err(Untested::new(flag, reason).into());
        }
        let own = running.command.get_arguments().flat_map(names_of);
        let mut known = own.chain(under_test.iter().copied().map(variable));
        if let Some(meant) = known.find(|known| is_slip(name, known))
            && !is_of_any_command(root, name)
        {
            return Err(Failure::usage(format!("{name} sets no flag: did you mean {meant}?")));
        }
    }
    Ok(())
}

/// Advises on a message that names a temporary directory which does not exist.
pub(super) fn advice_on_tmpdir(message: &str) -> Option<String> {
    let temporary = env::temp_dir();
    let is_at_fault = !temporary.is_dir() && message.contains(&*temporary.to_string_lossy());
    is_at_fault.then(|| "set TMPDIR to a directory that exists".into())
}

/// Returns a flag's variables. The first one that is set counts.
fn names_of(arg: &Arg) -> impl Iterator<Item = String> {
    arg.get_long().into_iter().chain(arg.get_all_aliases().into_iter().flatten()).map(variable)
}

fn is_of_any_command(command: &Command, name: &str) -> bool {
    command.get_arguments().flat_map(names_of).any(|own| own == name)
        || command.get_subcommands().any(|below| is_of_any_command(below, name))
}

/// Returns true if a name has one wrong letter, or lacks the `TIKV_` of a flag like `--tikv-server`.
/// Short names are too alike, and scripts have variables of their own with our prefix.
fn is_slip(name: &str, meant: &str) -> bool {
    let is_long = meant.len() >= PREFIX.len() + 6;
    let same_start = name.bytes().zip(meant.bytes()).take_while(|(a, b)| a == b).count();
    let same_end = name.bytes().rev().zip(meant.bytes().rev()).take_while(|(a, b)| a == b).count();
    is_long
        && same_start + same_end + 1 >= name.len().max(meant.len())
        && name.len().abs_diff(meant.len()) <= 1
        || meant.replacen("TIKV_TIKV_", "TIKV_", 1) == name
}

pub(crate) fn variable(flag: &str) -> String {
    format!("{PREFIX}{}", flag.to_uppercase().replace(['-', '.'], "_"))
}
