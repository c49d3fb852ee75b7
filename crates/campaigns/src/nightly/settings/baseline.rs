//! Reads the baseline of a nightly run: a build that is thought good, on which each reproducer also runs.

use super::{flag_text::words, matrix::ReadPlan};
use crate::ledger::{Build, Program};
use plan::config::{Config, TargetConfig};
use std::path::Path;
use targets::preflight::survey::surveyed;
use text::shell::shell_word;

/// Returns the programs of a baseline, or says why it cannot be used. It is a target as in the
/// settings, or a version as `bisect` takes it: a directory of programs, or a release for tiup.
/// A file or `--client-command` names an older client program instead.
pub fn read(text: &str, read: ReadPlan<'_>) -> Result<Config, String> {
    let (text, folder) = (text.trim(), Path::new(text.trim()));
    let is_kind = ["embedded", "binaries", "playground", "attach", "simulated"]
        .contains(&text.split_whitespace().next().unwrap_or_default());
    let is_release = text.strip_prefix('v').is_some_and(|it| it.starts_with(char::is_numeric));
    let target = match () {
        () if is_kind => words(text).map_err(|it| it.to_string())?,
        () if is_client(text) => {
            [vec!["embedded".into()], words(text).map_err(|it| it.to_string())?].concat()
        }
        () if folder.is_file() => {
            vec!["embedded".into(), "--client-command".into(), shell_word(text)]
        }
        () if folder.is_dir() => {
            let flag = |name| format!("--{name}={}", folder.join(name).display());
            vec!["binaries".into(), flag("tikv-server"), flag("pd-server")]
        }
        () if is_release => vec!["binaries".into(), format!("--version={text}")],
        () => return Err("it is neither a target, a directory nor a release such as v8.5.7".into()),
    };
    let command = ["test", "--nemesis=none", "--target"].map(String::from);
    let config = read(&[&command[..], &target].concat())?.config;
    if !config.target.is_ours() {
        return Err("it must be a cluster that the tester starts".into());
    }
    let config = surveyed(config).map_err(|it| it.to_string())?;
    if let TargetConfig::Binaries(_) = config.target
        && let Some(mute) = programs(&config).find(|it| it.version.is_empty())
    {
        return Err(format!("{} does not start: it prints no version", mute.name()));
    }
    Ok(config)
}

fn is_client(text: &str) -> bool {
    text.starts_with("--client-command")
}

/// Returns the builds of the programs that a baseline names.
pub fn programs(baseline: &Config) -> impl Iterator<Item = Build> {
    let named: &[Program] = match baseline.workload.client_command {
        Some(_) => &[Program::Client],
        None => &[Program::Tikv, Program::Pd],
    };
    Build::all_of(baseline, "the baseline").into_iter().filter(|it| named.contains(&it.program))
}
