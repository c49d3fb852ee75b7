//! The flags of `bisect`, and the file that lists versions.

use crate::{
    cli::flags::{
        named::NamedArgs,
        target::{on_path, program},
    },
    failure::{Exit, Failure},
};
use campaigns::{
    bisect::{Version, search},
    replay::{aim, failure_of},
};
use clap::Args;
use plan::{
    Plan,
    config::{BinariesConfig, PlaygroundConfig, TargetConfig},
};
use run_directory::plain_file::read_text;
use std::path::{Path, PathBuf};

/// The flags of `bisect`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct BisectArgs {
    /// The directory of a failed run, or its plan.json
    pub run: PathBuf,
    /// File with one version per line, oldest first: a directory with tikv-server and pd-server, a
    /// tiup version (v8.5.7), or `embedded` followed by defects
    #[arg(long, value_name = "FILE")]
    pub versions: PathBuf,
    /// Maximum number of runs per version
    #[arg(long, default_value_t = 40, value_parser = clap::value_parser!(u32).range(3..=10_000))]
    #[arg(value_name = "N")]
    pub runs: u32,
    /// External client program, if the plan uses one
    #[arg(long, value_name = "COMMAND")]
    pub client_command: Option<String>,
    /// Directory for runs
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

impl BisectArgs {
    /// Searches for the first bad version.
    pub fn run(&self) -> Result<Exit, Failure> {
        let (mut plan, mut versions) = (Plan::named(&self.run)?, self.versions()?);
        let original_target = plan.config.target.clone();
        // Only the versions say what is started.
        if !plan.config.target.capabilities().virtual_time {
            plan.config.target = TargetConfig::Embedded;
        }
        NamedArgs::of_client(self.client_command.clone()).name_in(&mut plan)?;
        for version in &mut versions {
            keep_settings(version, &original_target)?;
        }
        aim(&mut plan, &self.run);
        let original = failure_of(&self.run);
        Ok(search(&plan, original, &versions, self.runs, &self.runs_dir)?.into())
    }

    fn versions(&self) -> Result<Vec<Version>, Failure> {
        let file = self.versions.display();
        let text = read_text(&self.versions).map_err(|error| {
            Failure::new(Exit::of_unread(&error), format!("cannot read {file}: {error}"))
        })?;
        let lines = text.split(['\n', '\r']).map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        let versions = lines.map(version).collect::<Result<Vec<Version>, Failure>>()?;
        if versions.is_empty() {
            return Err(Failure::usage(format!("{file} lists no versions: write one per line")));
        }
        Ok(versions)
    }
}

/// Gives a version all of the plan's target but its programs, since the failure may need any of it.
fn keep_settings(version: &mut Version, original: &TargetConfig) -> Result<(), Failure> {
    let split_size = original.region_split_size().map(str::to_owned);
    let needs_binaries = !original.settings().is_empty()
        || !original.failpoints().is_empty()
        || !original.stress_groups().is_empty();
    match (&mut version.target, original) {
        (TargetConfig::Binaries(binaries), TargetConfig::Binaries(planned)) => {
            *binaries = BinariesConfig {
                tikv_server: binaries.tikv_server.clone(),
                pd_server: binaries.pd_server.clone(),
                // No version names a second program, so a plan with an upgrade is rejected later.
                upgrades: false,
                ..planned.clone()
            };
        }
        (TargetConfig::Binaries(binaries), _) => binaries.region_split_size = split_size,
        (TargetConfig::Playground(playground), _) if !needs_binaries => {
            playground.region_split_size = split_size;
        }
        _ if !needs_binaries && split_size.is_none() => {}
        _ => {
            return Err(Failure::usage(format!(
                "the plan has server settings, so {} must be a directory with tikv-server and \
                 pd-server",
                version.name
            )));
        }
    }
    Ok(())
}

fn version(line: &str) -> Result<Version, Failure> {
    let of = |target, defects| Version { name: line.to_owned(), target, defects };
    let (first, others) = line.split_once(' ').unwrap_or((line, ""));
    if first == "embedded" {
        let defects = others.split([',', ' ']).filter(|name| !name.is_empty());
        return Ok(of(TargetConfig::Embedded, defects.map(str::parse).collect::<Result<_, _>>()?));
    }
    let folder = Path::new(line);
    if folder.is_dir() {
        let named = |name: &str| program(Some(&folder.join(name)), name, "--versions");
        let binaries = BinariesConfig {
            tikv_server: named("tikv-server")?,
            pd_server: named("pd-server")?,
            ..BinariesConfig::default()
        };
        return Ok(of(TargetConfig::Binaries(binaries), Vec::new()));
    }
    let is_version =
        line.strip_prefix('v').is_some_and(|it| it.starts_with(|c: char| c.is_ascii_digit()));
    match on_path("tiup") {
        Some(tiup) if is_version => {
            let version = Some(line.to_owned());
            let playground = PlaygroundConfig { tiup, version, region_split_size: None };
            Ok(of(TargetConfig::Playground(playground), Vec::new()))
        }
        None if is_version => Err(Failure::usage(format!(
            "{line} needs tiup, which is not on PATH: use a directory with tikv-server and \
             pd-server"
        ))),
        _ => Err(Failure::usage(format!(
            "{line:?} is not a valid version: expected a directory with tikv-server and \
             pd-server, a tiup version such as v8.5.7, or embedded"
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn binaries(program: &str, split_size: Option<&str>, settings: &[&str]) -> TargetConfig {
        TargetConfig::Binaries(BinariesConfig {
            tikv_server: program.into(),
            pd_server: program.into(),
            region_split_size: split_size.map(Into::into),
            settings: settings.iter().map(|text| text.parse().expect("a setting")).collect(),
            ..BinariesConfig::default()
        })
    }

    fn playground(split_size: Option<&str>) -> TargetConfig {
        let region_split_size = split_size.map(Into::into);
        TargetConfig::Playground(PlaygroundConfig {
            tiup: "tiup".into(),
            version: None,
            region_split_size,
        })
    }

    #[test]
    fn a_version_replaces_only_the_programs_or_is_rejected() {
        let size = Some("1MB");
        let new = || binaries("new", None, &[]);
        for (planned, target, expected) in [
            (binaries("old", size, &["a=1"]), new(), Some(binaries("new", size, &["a=1"]))),
            (playground(size), new(), Some(binaries("new", size, &[]))),
            (binaries("old", size, &[]), playground(None), Some(playground(size))),
            (binaries("old", None, &["a=1"]), playground(None), None),
            (binaries("old", size, &[]), TargetConfig::Embedded, None),
            (binaries("old", None, &[]), TargetConfig::Embedded, Some(TargetConfig::Embedded)),
        ] {
            let mut version = Version { name: "v".into(), target, defects: Vec::new() };
            let kept = keep_settings(&mut version, &planned).ok().map(|()| version.target);
            assert_eq!(kept, expected, "{planned:?}");
        }
    }
}
