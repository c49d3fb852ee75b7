//! The temporary directory into which local stores write their backups.

use crate::read_paths::Error;
use std::{fs, io};
use tempfile::TempDir;

/// More than an episode makes. A store may still flush a log backup that has just been stopped.
const DIRECTORIES_KEPT: u64 = 200;

/// Numbered directories, of which the newest are kept. Dropping it removes all.
#[derive(Debug)]
pub struct Scratch {
    root: TempDir,
    count: u64,
}

impl Scratch {
    /// Creates it in the system's temporary directory.
    pub fn new() -> Result<Self, Error> {
        let root = TempDir::with_prefix("jepsen-tikv-backups-")
            .map_err(|error| Error::Unavailable(format!("no directory for backups: {error}")))?;
        Ok(Self { root, count: 0 })
    }

    /// See [`crate::read_paths::Servers::new_directory`].
    pub fn new_directory(&mut self) -> Result<String, Error> {
        self.count += 1;
        let path = |number: u64| self.root.path().join(number.to_string());
        let _ = fs::remove_dir_all(path(self.count.saturating_sub(DIRECTORIES_KEPT)));
        fs::create_dir(path(self.count)).map_err(Error::unavailable)?;
        Ok(path(self.count).to_string_lossy().into_owned())
    }

    /// See [`crate::read_paths::Servers::files`].
    pub fn files(directory: &str, extension: &str) -> Result<Vec<Vec<u8>>, Error> {
        let entries = match fs::read_dir(directory) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.and_then(|it| it.map(|entry| Ok(entry?.path())).collect()),
        };
        let mut paths: Vec<_> = entries.map_err(Error::unavailable)?;
        paths.retain(|path| path.extension().is_some_and(|it| it == extension));
        paths.sort();
        paths.iter().map(|path| fs::read(path).map_err(Error::unavailable)).collect()
    }
}
