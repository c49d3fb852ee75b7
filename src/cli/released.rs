//! Checks that the command line still has every command, flag and value of every release.
//!
//! `tests/releases/COMMIT/commands.txt` has a line for each: `COMMAND`, `COMMAND --switch`, or
//! `COMMAND --flag=` followed by the values that the release offered for it.

use super::defaults;
use clap::{Arg, Command};
use std::{fs, path::Path};

/// Checks one line of a snapshot; the error names what is missing.
fn check(root: &Command, line: &str) -> Result<(), String> {
    let mut words = line.split(' ').skip(1).peekable();
    let mut command = root;
    while let Some(name) = words.next_if(|word| !word.starts_with('-')) {
        command = command.find_subcommand(name).ok_or(format!("no command {name}"))?;
    }
    let Some(flag) = words.next() else { return Ok(()) };
    let (name, takes_value) = flag.strip_suffix('=').map_or((flag, false), |name| (name, true));
    let arg = command.get_arguments().find(|arg| spellings(arg).any(|it| it == name));
    let arg = arg.ok_or(format!("no flag {name}"))?;
    let counts = arg.get_num_args().expect("the command is built");
    let fits = if takes_value { counts.takes_values() } else { counts.min_values() == 0 };
    if !fits {
        return Err(format!("{name} takes another number of values"));
    }
    let values = arg.get_possible_values();
    match words.find(|word| !values.iter().any(|value| value.matches(word, false))) {
        Some(value) => Err(format!("no value {value}")),
        None => Ok(()),
    }
}

fn spellings(arg: &Arg) -> impl Iterator<Item = String> {
    let long = arg.get_long().into_iter().chain(arg.get_all_aliases().unwrap_or_default());
    let short = arg.get_short().into_iter().chain(arg.get_all_short_aliases().unwrap_or_default());
    long.map(|name| format!("--{name}")).chain(short.map(|name| format!("-{name}")))
}

fn built() -> Command {
    let mut command = defaults::command();
    command.build();
    command
}

#[test]
fn every_released_command_flag_and_value_is_still_there() {
    let command = built();
    let releases = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases"));
    let releases = releases.expect("a folder").flatten().map(|entry| entry.path());
    let snapshots: Vec<String> = releases
        .filter(|path| path.is_dir())
        .map(|release| fs::read_to_string(release.join("commands.txt")).expect("a snapshot"))
        .collect();
    assert!(!snapshots.is_empty());
    let missing = |line| check(&command, line).err().map(|reason| format!("{line}: {reason}"));
    let missing: Vec<_> = snapshots.iter().flat_map(|it| it.lines()).filter_map(missing).collect();
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn a_removal_is_noticed() {
    let command = built();
    for line in [
        "jepsen-tikv removed",
        "jepsen-tikv cluster removed",
        "jepsen-tikv test --removed",
        "jepsen-tikv test --seed",
        "jepsen-tikv test --fail-fast=",
        "jepsen-tikv test --client= direct removed",
        "jepsen-tikv test --nemesis= mix removed",
    ] {
        assert!(check(&command, line).is_err(), "{line}");
    }
}
