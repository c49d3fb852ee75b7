//! Validates the *baseline* of a nightly run: a build that is thought to be good. Each bug's
//! reproducer also runs on it, to tell whether the bug is a regression.

use crate::{
    Rejection,
    ledger::{Build, Program},
};
use plan::config::{Config, TargetConfig};
use targets::preflight::survey::surveyed;

/// Returns the configuration with the programs of a baseline, or says why it cannot be used.
pub fn checked(parsed: &Result<Config, Rejection>) -> Result<Config, Rejection> {
    let config = parsed.clone()?;
    if !config.target.is_ours() {
        return Err(Rejection::because("it must be a cluster that the tester starts"));
    }
    let config = surveyed(config).map_err(Rejection::because)?;
    if let TargetConfig::Binaries(_) = config.target
        && let Some(broken) = programs(&config).find(|build| build.version.is_empty())
    {
        let name = broken.name();
        return Err(Rejection::because(format!("{name} does not start: it prints no version")));
    }
    Ok(config)
}

/// Returns the builds of the programs that a baseline names.
pub fn programs(baseline: &Config) -> impl Iterator<Item = Build> {
    let named: &[Program] = match baseline.workload.client_command {
        Some(_) => &[Program::Client],
        None => &[Program::Tikv, Program::Pd],
    };
    Build::all_of(baseline, "the baseline")
        .into_iter()
        .filter(|build| named.contains(&build.program))
}
