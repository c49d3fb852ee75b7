//! Foreign programs that some targets need: TiKV, PD, tiup, ssh.
//!
//! In: `PATH`. Out: findings. Each program found is asked for its version, with a deadline of a few
//! seconds.

use crate::{
    cli::on_path,
    commands::preflight::check_list::CheckResult::{self, Good, Limits},
};
use std::{process::Stdio, time::Duration};
use tokio::{process::Command, runtime::Runtime, time::timeout};

/// The time that a program may take to print its version.
const PATIENCE: Duration = Duration::from_secs(10);

/// A program, the flag that prints its version, and the features that need it.
const PROGRAMS: [(&str, &str, &str); 4] = [
    ("tikv-server", "--version", "--target binaries needs --tikv-server PATH"),
    ("pd-server", "--version", "--target binaries needs --pd-server PATH"),
    ("tiup", "--version", "--version and --target playground are unavailable"),
    ("ssh", "-V", "--target attach cannot reach stores on other hosts"),
];

/// Looks for the programs.
pub fn look() -> Vec<(&'static str, CheckResult)> {
    let look_for = |(name, flag, without): (&'static str, &str, &str)| match on_path(name) {
        None => Limits(format!("not on PATH: {without}")),
        Some(path) => match version(&path, flag) {
            Some(version) => Good(format!("{}: {version}", path.display())),
            None => Limits(format!(
                "{} does not report its version: it may not run here",
                path.display()
            )),
        },
    };
    PROGRAMS.map(|program| (program.0, look_for(program))).into()
}

/// Returns the first line with a version; many programs begin with "Release Version: …".
fn version(program: &std::path::Path, flag: &str) -> Option<String> {
    let mut command = Command::new(program);
    command.arg(flag).stdin(Stdio::null()).kill_on_drop(true);
    let ended = async { timeout(PATIENCE, command.output()).await.ok()?.ok() };
    let output = Runtime::new().ok()?.block_on(ended)?;
    let said = [output.stdout, output.stderr].concat();
    let said = String::from_utf8_lossy(&said).into_owned();
    let lines = || said.lines().map(str::trim).filter(|line| !line.is_empty());
    let named = lines().find(|line| line.starts_with("Release Version"));
    named.or_else(|| lines().next()).map(str::to_owned)
}
