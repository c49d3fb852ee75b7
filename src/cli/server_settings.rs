//! The flags that configure real TiKV and PD (docs/server-settings.md).

use crate::failure::{Exit, Failure};
use clap::Args;
use plan::{
    config::{ServerSetting, Servers},
    stress::Stress,
};
use run_directory::plain_file::{SMALL_BYTES_MAX, read_named};
use std::path::{Path, PathBuf};

/// The flags that configure real TiKV and PD.
#[derive(Debug, Args)]
pub struct ServerSettingsArgs {
    /// binaries: a TiKV configuration file to merge over the tester's; N:FILE for the N-th store
    #[arg(long, value_name = "[N:]FILE", hide_short_help = true)]
    tikv_config: Vec<String>,
    /// binaries: a PD configuration file to merge over the tester's
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    pd_config: Option<PathBuf>,
    /// binaries: a TiKV setting, which overrides files; N:KEY=VALUE for the N-th store,
    /// pd:KEY=VALUE for PD (may be repeated)
    #[arg(long, value_name = "[N:|pd:]KEY=VALUE", hide_short_help = true)]
    set: Vec<String>,
    /// binaries: use extreme TiKV settings derived from the seed, so that a short run sends
    /// snapshots, compacts and splits
    #[arg(long, hide_short_help = true)]
    stress: bool,
}

impl ServerSettingsArgs {
    /// Returns the first of these flags that was given.
    pub fn first_given(&self) -> Option<&'static str> {
        let flags = [
            ("--tikv-config", !self.tikv_config.is_empty()),
            ("--pd-config", self.pd_config.is_some()),
            ("--set", !self.set.is_empty()),
            ("--stress", self.stress),
        ];
        flags.into_iter().find_map(|(flag, is_given)| is_given.then_some(flag))
    }

    /// Returns the request for stress settings. The plan draws them.
    pub fn stress(&self) -> Option<Stress> {
        self.stress.then(Stress::default)
    }

    /// Returns the settings of the files, then those of `--set`.
    pub fn settings(&self) -> Result<Vec<ServerSetting>, Failure> {
        let mut settings = Vec::new();
        for (servers, file) in self.tikv_config.iter().map(|it| Servers::split(it)) {
            if servers == Servers::Pd {
                return Err(Failure::usage("--tikv-config is for stores: use --pd-config for PD"));
            }
            settings.extend(of_file(servers, Path::new(file))?);
        }
        if let Some(file) = &self.pd_config {
            settings.extend(of_file(Servers::Pd, file)?);
        }
        for text in &self.set {
            let setting = text.parse();
            settings.push(setting.map_err(|why| Failure::usage(format!("--set {text}: {why}")))?);
        }
        Ok(settings)
    }
}

fn of_file(servers: Servers, path: &Path) -> Result<Vec<ServerSetting>, Failure> {
    let name = path.display();
    let bytes = read_named(path, SMALL_BYTES_MAX).map_err(|error| {
        Failure::new(Exit::of_unread(&error), format!("cannot read {name}: {error}"))
    })?;
    let malformed = |why: String| Failure::new(Exit::Malformed, format!("{name}{why}"));
    if matches!(*bytes, [0xff, 0xfe, ..] | [0xfe, 0xff, ..]) {
        return Err(malformed(" is UTF-16: save it as UTF-8".into()));
    }
    // Keys and values must be ASCII, so only comments can lose anything here.
    let text = String::from_utf8_lossy(&bytes);
    let table = text.parse::<toml::Table>().map_err(|error| {
        let before = text.bytes().take(error.span().map_or(0, |span| span.start));
        let line = before.filter(|byte| *byte == b'\n').count() + 1;
        malformed(format!(", line {line}: {}", error.message()))
    })?;
    let (settings, left_out) =
        ServerSetting::of_file(servers, &table).map_err(|error| malformed(format!(": {error}")))?;
    if !left_out.is_empty() {
        let keys = left_out.join(", ");
        terminal::note(format_args!("{name}: ignored, because the tester sets them: {keys}"));
    }
    Ok(settings)
}
