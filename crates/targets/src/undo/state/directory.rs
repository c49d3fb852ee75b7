//! The state directory: `$XDG_STATE_HOME/jepsen-tikv`, by default `~/.local/state/jepsen-tikv`, of
//! this user alone.
//!
//! In: the environment. Out: a directory of mode 0700 that belongs to this user and is no link, or
//! an error of one sentence.

use crate::UnderTestError;
use std::{
    fs::{self, DirBuilder, File, TryLockError},
    io::{self, ErrorKind},
    os::unix::fs::{DirBuilderExt, MetadataExt},
    path::{Path, PathBuf},
    time::Duration,
};

use nemesis::polling::poll_until_blocking;

/// The time for another tester to remove the folders that dead ones left.
const TIDIED_WITHIN: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(10);
/// The shape of the stamp that a record's name begins with; 0 stands for a digit.
const STAMP: &str = "00000000T000000.000Z";

/// The state directory.
#[derive(Debug, Clone)]
pub struct StateDirectory {
    path: PathBuf,
}

impl StateDirectory {
    /// The directory, created if missing.
    pub fn make() -> Result<Self, UnderTestError> {
        Self::make_at(wanted()?)
    }

    /// The directory, if it exists.
    pub fn find() -> Result<Option<Self>, UnderTestError> {
        Self::find_at(wanted()?)
    }

    /// Creates the directory at a path, if it is missing.
    pub(super) fn make_at(path: PathBuf) -> Result<Self, UnderTestError> {
        let cannot = |error: std::io::Error| {
            UnderTestError::StateDirectory(format!(
                "cannot create the state directory {}: {error}; set XDG_STATE_HOME to a directory \
                 that you own",
                path.display()
            ))
        };
        fs::create_dir_all(path.parent().unwrap_or(&path)).map_err(cannot)?;
        match DirBuilder::new().mode(0o700).create(&path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            made => made.map_err(cannot)?,
        }
        check(&path)?;
        Ok(Self { path })
    }

    pub(super) fn find_at(path: PathBuf) -> Result<Option<Self>, UnderTestError> {
        match fs::symlink_metadata(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            _ => check(&path).map(|()| Some(Self { path })),
        }
    }

    /// The directory's path.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Removes records that a killed tester left half made or half removed. Does nothing while a
    /// living one makes or removes a record: see `changing`.
    pub fn tidy(&self) {
        let unfinished: Vec<PathBuf> = self.unfinished().collect();
        if unfinished.is_empty() {
            return;
        }
        let Ok(directory) = File::open(&self.path) else { return };
        if directory.try_lock().is_err() {
            return;
        }
        // Held until the end: no living tester has an unfinished record, or can begin one.
        for folder in self.unfinished() {
            // A leftover does no harm.
            let _ = fs::remove_dir_all(folder);
        }
    }

    /// The hidden folders that bear the name of a record which is being made or removed.
    fn unfinished(&self) -> impl Iterator<Item = PathBuf> {
        let entries = fs::read_dir(&self.path).into_iter().flatten().flatten();
        let is_unfinished = |entry: &fs::DirEntry| {
            let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
            is_folder && is_unfinished(&entry.file_name().to_string_lossy())
        };
        entries.filter(is_unfinished).map(|entry| entry.path())
    }
}

/// Allows to make or remove records as long as the result lives.
///
/// Every tester that has a hidden folder holds a shared lock on the state directory, and
/// [`StateDirectory::tidy`] holds it alone. The kernel releases the lock of a killed tester. So a
/// hidden folder that is seen under the lock of `tidy` belongs to a dead one, whatever its name and
/// its age.
pub(super) fn changing(state: &Path) -> io::Result<File> {
    let directory = File::open(state)?;
    let attempt = || match directory.try_lock_shared() {
        Ok(()) => Some(Ok(())),
        Err(TryLockError::WouldBlock) => None,
        Err(TryLockError::Error(error)) => Some(Err(error)),
    };
    let Some(locked) = poll_until_blocking(TIDIED_WITHIN, POLL, attempt) else {
        let why = "another jepsen-tikv process still holds the lock on that directory";
        return Err(io::Error::new(ErrorKind::WouldBlock, why));
    };
    locked.map(|()| directory)
}

/// Returns true for `.20260102T030405.678Z-PID`, with a number for another try and `.gone` at the
/// end, or without.
fn is_unfinished(name: &str) -> bool {
    let Some(name) = name.strip_prefix('.') else { return false };
    let name = name.strip_suffix(".gone").unwrap_or(name);
    let mut parts = name.split('-');
    let is_digit = |byte: u8| byte.is_ascii_digit();
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(is_digit);
    let is_stamp = parts.next().is_some_and(|stamp| {
        let fits = |(byte, shape)| if shape == b'0' { is_digit(byte) } else { byte == shape };
        stamp.len() == STAMP.len() && stamp.bytes().zip(STAMP.bytes()).all(fits)
    });
    let numbers: Vec<&str> = parts.collect();
    is_stamp && matches!(numbers.len(), 1 | 2) && numbers.iter().all(|it| is_number(it))
}

#[expect(clippy::disallowed_methods, reason = "the user's state directory")]
fn wanted() -> Result<PathBuf, UnderTestError> {
    let home = || std::env::home_dir().map(|home| home.join(".local").join("state"));
    let given = std::env::var_os("XDG_STATE_HOME").filter(|it| !it.is_empty());
    let state = given.map(PathBuf::from).or_else(home).filter(|path| path.is_absolute());
    state.map(|state| state.join("jepsen-tikv")).ok_or_else(|| UnderTestError::NoStateDirectory)
}

/// Refuses a directory that others could write.
fn check(path: &Path) -> Result<(), UnderTestError> {
    let refuse = |why: String| {
        Err(UnderTestError::StateDirectory(format!(
            "the state directory {} {why}, so its contents cannot be trusted: fix that, or set \
             XDG_STATE_HOME to another directory",
            path.display()
        )))
    };
    let found = match fs::symlink_metadata(path) {
        Ok(found) => found,
        Err(error) => return refuse(format!("cannot be accessed ({error})")),
    };
    let us = nix::unistd::geteuid().as_raw();
    if found.file_type().is_symlink() {
        return refuse("is a symbolic link".into());
    }
    if !found.is_dir() {
        return refuse("is not a directory".into());
    }
    if found.uid() != us {
        return refuse(format!("belongs to user {}, not {us}", found.uid()));
    }
    if found.mode() & 0o077 != 0 {
        let mode = found.mode() & 0o777;
        return refuse(format!("is accessible to other users (mode {mode:o}; it must be 700)"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::{PermissionsExt, symlink};

    #[test]
    fn a_directory_that_others_could_write_is_refused() {
        let place = tempfile::tempdir().expect("a directory");
        let path = place.path().join("a/b/jepsen-tikv");
        assert!(StateDirectory::find_at(path.clone()).expect("looked").is_none());
        let made = StateDirectory::make_at(path.clone()).expect("made");
        assert_eq!(made.path().metadata().expect("there").mode() & 0o777, 0o700);
        StateDirectory::make_at(path.clone()).expect("there already");

        fs::set_permissions(&path, fs::Permissions::from_mode(0o750)).expect("set");
        let refused = StateDirectory::find_at(path.clone()).expect_err("refused");
        assert!(refused.to_string().contains("mode 750"), "{refused}");

        let link = place.path().join("link");
        symlink(&path, &link).expect("linked");
        let refused = StateDirectory::make_at(link).expect_err("refused");
        assert!(refused.to_string().contains("symbolic link"), "{refused}");

        let file = place.path().join("file");
        fs::write(&file, "").expect("written");
        let refused = StateDirectory::find_at(file).expect_err("refused");
        assert!(refused.to_string().contains("not a directory"), "{refused}");
    }
}
