//! The rows of `target-check` for the hosts of a topology. They come before anything that needs PD
//! or consent.

use crate::{
    commands::preflight::check_list::{Check, CheckResult},
    failure::Failure,
};
use plan::config::TargetConfig;

/// Prints what works on each host, and fails if a host or server was not reached. Returns false if
/// a server cannot be killed.
pub fn print(target: &TargetConfig) -> Result<bool, Failure> {
    let TargetConfig::Attach(attach) = target else { return Ok(true) };
    let hosts = targets::kinds::hosts::check(attach)?;
    for host in &hosts {
        let row = |what: String, result| {
            Check { what, result }.print(32, ["works", "not supported", "FAILED"]);
        };
        let name = &host.host;
        host.works.iter().for_each(|it| row(name.clone(), CheckResult::Good(it.clone())));
        for (what, why) in &host.missing {
            row(format!("{name}: {what}"), CheckResult::Limits(why.clone()));
        }
        host.failures.iter().for_each(|it| row(name.clone(), CheckResult::Bad(it.clone())));
    }
    let failed = hosts.iter().filter(|host| !host.failures.is_empty());
    let failed: Vec<&str> = failed.map(|host| &*host.host).collect();
    if !failed.is_empty() {
        let (count, all, names) = (failed.len(), hosts.len(), failed.join(", "));
        return Err(Failure::target_or_disk(format!("{count} of {all} hosts failed: {names}")));
    }
    Ok(hosts.iter().flat_map(|host| &host.missing).all(|(what, _)| *what != "kill"))
}
