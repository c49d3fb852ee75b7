//! The flags that configure real TiKV and PD (docs/server-settings.md).

mod given;
pub mod of_run;
mod shape;

pub use shape::{ShapeSetting, ShapeSettings};

use crate::failure::{Exit, Failure};
use clap::Args;
use given::Given;
use parking_lot::Mutex;
use plan::{
    config::{ServerSetting, Servers, SettingError},
    stress::Stress,
};
use run_directory::plain_file::read_text;
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    sync::OnceLock,
};

/// The flags that configure real TiKV and PD.
#[derive(Debug, Args)]
pub struct ServerSettingsArgs {
    /// binaries: a TiKV configuration file to merge over the tester's; N:FILE for store-N
    #[arg(long, value_name = "[N:]FILE", hide_short_help = true)]
    tikv_config: Vec<String>,
    /// binaries: a PD configuration file to merge over the tester's
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    pd_config: Option<PathBuf>,
    /// binaries: a TiKV setting, which overrides files; N:KEY=VALUE for store-N,
    /// pd:KEY=VALUE for PD (may be repeated)
    #[arg(long, value_name = "[N:|pd:]KEY=VALUE", hide_short_help = true)]
    set: Vec<String>,
    /// binaries: use extreme TiKV settings derived from the seed, so that a short run sends
    /// snapshots, compacts and splits
    #[arg(long, hide_short_help = true)]
    stress: bool,
    /// The files are read once, because they may be pipes.
    #[arg(skip)]
    given: OnceLock<Given>,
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

    /// Returns the settings of the files, then those of `--set`. `--region-split-size` ranks between.
    pub fn given(&self, split_size: Option<&str>) -> Result<&Given, Failure> {
        if let Some(given) = self.given.get() {
            return Ok(given);
        }
        let mut given = Given::default();
        for (servers, file) in self.tikv_config.iter().map(|it| Servers::split(it)) {
            if servers == Servers::Pd {
                return Err(Failure::usage("--tikv-config is for stores: use --pd-config for PD"));
            }
            add_file(&mut given, servers, Path::new(file))?;
        }
        if let Some(file) = &self.pd_config {
            add_file(&mut given, Servers::Pd, file)?;
        }
        if let Some(size) = split_size {
            given.override_split_size(size);
        }
        for text in &self.set {
            add_flag(&mut given, text).map_err(|why| {
                Failure::usage(match why {
                    SettingError::SetByFlag(_, flag) => format!(
                        "--set {text} is not valid for this server: correct it, or pass {flag}"
                    ),
                    why => format!("--set {text}: {why}"),
                })
            })?;
        }
        if split_size.is_some() {
            given.refuse_second_split_size()?;
        }
        given.fit_tick_to_lease();
        given.notes.drain(..).for_each(note_once);
        Ok(self.given.get_or_init(|| given))
    }
}

/// Prints warnings about settings.
pub fn warn(warnings: impl IntoIterator<Item = String>) {
    for warning in warnings {
        note_once(format!("warning: {warning}"));
    }
}

/// A nightly run reads the same settings for each of its cells.
fn note_once(line: String) {
    static PRINTED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    if PRINTED.lock().insert(line.clone()) {
        text::note(line);
    }
}

fn add_flag(given: &mut Given, text: &str) -> Result<(), SettingError> {
    let (servers, key, value) = ServerSetting::split(text)?;
    let table = toml::Table::from_iter([(key, value)]);
    let entries = ServerSetting::entries(&table);
    entries.iter().try_for_each(|(key, value)| given.add("--set", servers, (key, value)))
}

fn add_file(given: &mut Given, servers: Servers, path: &Path) -> Result<(), Failure> {
    let name = path.display();
    let text = read_text(path).map_err(|error| {
        Failure::new(Exit::of_unread(&error), format!("cannot read {name}: {error}"))
    })?;
    let malformed = |why: String| Failure::new(Exit::Malformed, format!("{name}{why}"));
    let table = text.parse::<toml::Table>().map_err(|error| {
        let before = text.bytes().take(error.span().map_or(0, |span| span.start));
        let line = before.filter(|byte| *byte == b'\n').count() + 1;
        malformed(format!(", line {line}: {}", error.message()))
    })?;
    given.add_file(&name.to_string(), servers, &table).map_err(|error| match error {
        SettingError::SetByFlag(key, flag) => Failure::usage(format!(
            "{name}: {key} is not valid for this server: correct it, or pass {flag}"
        )),
        error => malformed(format!(": {error}")),
    })
}
