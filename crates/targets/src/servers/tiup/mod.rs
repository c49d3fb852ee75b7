//! tiup, the package manager of TiKV and PD: [`server`] takes a binary from it, and `process` runs
//! one of its commands.
//!
//! In: the path of tiup and a version. Out: the path of an installed binary. The mirror and the
//! home directory are whatever the user configured for tiup.

pub(crate) mod process;

use crate::{UnderTestError, process::programs};
use parking_lot::Mutex;
use process::{TiupProcess, last_line};
use std::{
    collections::BTreeMap,
    fs::{self, File},
    path::{Path, PathBuf},
    time::Duration,
};

/// The deadline of one command, which may download several hundred megabytes.
const COMMAND_WITHIN: Duration = Duration::from_mins(30);
/// The age up to which a download of `nightly` serves further commands.
const NIGHTLY_KEPT: Duration = Duration::from_hours(1);

/// The binaries found so far, by tiup and package. `nightly` asks for each cell of its matrix.
static FOUND: Mutex<BTreeMap<(PathBuf, String), PathBuf>> = Mutex::new(BTreeMap::new());

/// A server that tiup distributes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Component {
    /// `tikv-server`.
    Tikv,
    /// `pd-server`.
    Pd,
}

/// Returns the binary of a version (`v8.5.4`, `nightly` or `latest`), and installs it if needed. An
/// installed release needs no network; `nightly` and `latest` are updated, or else it is an error.
/// For `nightly` that is a new download, unless the last one was within the hour.
pub fn server(tiup: &Path, component: Component, version: &str) -> Result<PathBuf, UnderTestError> {
    plan::config::TargetConfig::check_version(version)?;
    let name = match component {
        Component::Tikv => "tikv",
        Component::Pd => "pd",
    };
    let package = match version {
        "latest" => name.to_owned(),
        _ if version.starts_with(|c: char| c.is_ascii_digit()) => format!("{name}:v{version}"),
        _ => format!("{name}:{version}"),
    };
    let key = (tiup.to_owned(), package);
    let mut found = FOUND.lock();
    if let Some(path) = found.get(&key) {
        return Ok(path.clone());
    }
    let path = install(tiup, &key.1, version)?;
    found.insert(key, path.clone());
    Ok(path)
}

/// Updates the servers of a playground's version. `tiup playground nightly` itself keeps the first
/// build that it has downloaded.
pub fn update_for_playground(tiup: &Path, version: Option<&str>) -> Result<(), UnderTestError> {
    if version == Some("nightly") {
        server(tiup, Component::Tikv, "nightly")?;
        server(tiup, Component::Pd, "nightly")?;
    }
    Ok(())
}

fn install(tiup: &Path, package: &str, version: &str) -> Result<PathBuf, UnderTestError> {
    let updates = matches!(version, "latest" | "nightly");
    let locate = || run(tiup, &["--binary", package]).map(PathBuf::from);
    match locate() {
        // All runs of a search test the build that it began with.
        Ok(path) if programs::is_held(&path) => return Ok(path),
        Ok(path) if path.is_file() && !updates => return Ok(path),
        Ok(path) if path.is_file() => {
            let result = if version == "nightly" {
                update_nightly(tiup, package, &path)
            } else {
                run(tiup, &["install", package]).map(drop)
            };
            result.map_err(|error| {
                UnderTestError::Process(format!(
                    "cannot update {package}, so the installed build may be out of date: {error}; \
                     retry, or pass its path or a release's number instead"
                ))
            })?;
        }
        _ => {
            text::note(format_args!("installing {package} with tiup"));
            // Without --force tiup takes the directory of an interrupted download for installed.
            run(tiup, &["install", "--force", package])?;
        }
    }
    let path = locate()?;
    if !path.is_file() {
        let path = path.display();
        return Err(UnderTestError::Process(format!(
            "tiup installed {package}, but {path} is missing"
        )));
    }
    Ok(path)
}

/// Updates a nightly build. Successive ones have the same name, so only `--force` replaces one.
#[expect(clippy::disallowed_methods, reason = "the age of a file")]
fn update_nightly(tiup: &Path, package: &str, binary: &Path) -> Result<(), UnderTestError> {
    let folder = binary.parent().unwrap_or(binary);
    let component = folder.parent().unwrap_or(folder);
    // A concurrent command waits for this download. Not every file system can lock a directory.
    let _lock = File::open(component).and_then(|it| it.lock().map(|()| it));
    let downloaded = binary.symlink_metadata().and_then(|it| it.modified());
    if downloaded.is_ok_and(|it| it.elapsed().is_ok_and(|age| age < NIGHTLY_KEPT)) {
        return run(tiup, &["install", package]).map(drop);
    }
    text::note(format_args!("updating {package} with tiup"));
    // tiup would overwrite the file in place, which another command may be testing, and it deletes
    // the whole folder if the download fails.
    let previous = component.join(".previous-nightly");
    fs::rename(binary, &previous).map_err(UnderTestError::Io)?;
    let installed = run(tiup, &["install", "--force", package]);
    if installed.is_ok() && binary.is_file() {
        return fs::remove_file(previous).map_err(UnderTestError::Io);
    }
    let restored = fs::create_dir_all(folder).and_then(|()| fs::rename(previous, binary));
    installed.and(restored.map_err(UnderTestError::Io))
}

/// Runs a command of tiup to its end. Returns the last line of its standard output.
pub(crate) fn run(tiup: &Path, arguments: &[&str]) -> Result<String, UnderTestError> {
    let folder = tempfile::tempdir().map_err(UnderTestError::Io)?;
    let (stdout, stderr) = (folder.path().join("stdout"), folder.path().join("stderr"));
    let mut process = TiupProcess::spawn(tiup, arguments, None, &stdout, &stderr)?;
    let last = |file| last_line(&fs::read_to_string(file).unwrap_or_default());
    let outcome = match process.wait(COMMAND_WITHIN) {
        Some(status) if status.success() => return Ok(last(&stdout)),
        Some(_) => "failed",
        None => "timed out",
    };
    let command = arguments.join(" ");
    Err(UnderTestError::Process(format!("`tiup {command}` {outcome}: {}", last(&stderr))))
}

/// Returns tiup's own directory. To tiup, an empty variable is unset.
#[expect(clippy::disallowed_methods, reason = "tiup's own variable")]
pub(crate) fn home() -> PathBuf {
    match std::env::var_os("TIUP_HOME") {
        Some(home) if !home.is_empty() => home.into(),
        _ => std::env::home_dir().unwrap_or_default().join(".tiup"),
    }
}
