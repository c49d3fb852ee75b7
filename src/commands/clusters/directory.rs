//! A cluster's directory, `RUNS/clusters/TAG/`: its file names, and the lock that says who owns it.
//!
//! `spec.json` (the options), `cluster.json` (the processes and addresses), `data/`, `logs/`,
//! `control.sock` (the supervisor's, mode 0600), `lock` (held by the supervisor as long as it
//! lives; the kernel releases it, however the supervisor ends). Nothing here follows a symbolic
//! link.

use crate::failure::Failure;
use run_directory::plain_file;
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, DirBuilder, File, TryLockError},
    io,
    os::unix::fs::{DirBuilderExt, MetadataExt},
    path::{Path, PathBuf},
    time::{Duration, Instant},
};
use targets::undo::state;

/// The folder of the clusters in the runs directory; no test may have this name.
const FOLDER: &str = "clusters";
/// Longest tag, bytes.
const TAG_MAX: usize = 64;

/// The time to wait for a lock whose holder only reads or removes the directory.
const LOCK_TIMEOUT: Duration = Duration::from_secs(1);
const LOCK_POLL: Duration = Duration::from_millis(20);

/// A cluster's directory.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ClusterDirectory {
    path: PathBuf,
    tag: String,
}

/// The lock of a directory; its holder may start processes there or remove it.
#[derive(Debug)]
pub struct Lock {
    _file: File,
}

/// Returns a random tag for a cluster without one.
pub fn drawn_tag() -> String {
    format!("unnamed-{:08x}", rand::random::<u32>())
}

impl ClusterDirectory {
    /// Returns the directory of a tag, existing or not; refuses a tag that is unsafe as its name.
    pub fn of(runs_dir: &Path, tag: &str) -> Result<Self, Failure> {
        let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
        let begins_well = tag.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '_');
        if !begins_well || tag.len() > TAG_MAX || !tag.chars().all(plain) {
            return Err(Failure::usage(format!(
                "--tag {tag:?} is not a valid directory name: use up to {TAG_MAX} letters, \
                 digits, '-', '_' and '.', beginning with a letter, a digit or '_'"
            )));
        }
        let runs_dir = std::path::absolute(runs_dir).map_err(Failure::usage)?;
        Ok(Self { path: runs_dir.join(FOLDER).join(tag), tag: tag.to_owned() })
    }

    /// Returns every cluster's directory in the runs directory, by tag.
    pub fn all(runs_dir: &Path) -> Result<Vec<Self>, Failure> {
        let clusters = runs_dir.join(FOLDER);
        if !is_folder(&clusters) {
            return Ok(Vec::new());
        }
        let entries = fs::read_dir(&clusters).map_err(|error| {
            Failure::target_or_disk(format!("cannot read {}: {error}", clusters.display()))
        })?;
        let named = |entry: fs::DirEntry| Self::of(runs_dir, entry.file_name().to_str()?).ok();
        let mut all: Vec<Self> = entries.flatten().filter_map(named).filter(Self::exists).collect();
        all.sort_by(|a, b| a.tag.cmp(&b.tag));
        Ok(all)
    }

    /// Creates the directory, readable for its owner only, if it does not exist.
    pub(crate) fn make(&self) -> Result<(), Failure> {
        self.check_no_link()?;
        let made = fs::create_dir_all(self.path.parent().unwrap_or(&self.path))
            .and_then(|()| DirBuilder::new().mode(0o700).recursive(true).create(self.logs()));
        made.map_err(|error| {
            Failure::target_or_disk(format!(
                "cannot create the cluster's directory {}: {error}; pass a writable --runs-dir",
                self.path.display()
            ))
        })
    }

    /// Refuses a directory that is a link or lies behind one: its contents are not ours.
    pub(crate) fn check_no_link(&self) -> Result<(), Failure> {
        let folders = [self.path.parent().unwrap_or(&self.path), &self.path];
        match folders.into_iter().find(|folder| folder.is_symlink()) {
            None => Ok(()),
            Some(link) => Err(Failure::usage(format!(
                "{} is a symbolic link, which is not followed: remove the link or use another \
                 --tag",
                link.display()
            ))),
        }
    }

    /// Takes the lock; `None` if another process holds it.
    pub(crate) fn lock(&self) -> Result<Option<Lock>, Failure> {
        let path = self.path.join("lock");
        let failed = |error: io::Error| {
            Failure::target_or_disk(format!("cannot lock {}: {error}", path.display()))
        };
        let deadline = Instant::now() + LOCK_TIMEOUT;
        loop {
            let file = plain_file::open_with(&path, File::options().create(true).append(true));
            let file = file.map_err(failed)?;
            let inode = file.metadata().map_err(failed)?.ino();
            match file.try_lock() {
                // The process that removed the directory has removed this very file: the next try
                // creates another.
                Ok(()) if fs::metadata(&path).is_ok_and(|there| there.ino() == inode) => {
                    return Ok(Some(Lock { _file: file }));
                }
                Ok(()) => {}
                Err(TryLockError::WouldBlock) if Instant::now() >= deadline => return Ok(None),
                Err(TryLockError::WouldBlock) => std::thread::sleep(LOCK_POLL),
                Err(TryLockError::Error(error)) => return Err(failed(error)),
            }
        }
    }

    /// Returns true if a process holds the lock. Unlike [`Self::lock`], it creates no file.
    pub(crate) fn is_locked(&self) -> bool {
        let file = plain_file::open_with(&self.path.join("lock"), File::options().read(true));
        file.is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
    }

    /// Returns true if the directory exists.
    pub fn exists(&self) -> bool {
        is_folder(&self.path)
    }

    /// Removes the directory and its contents, `spec.json` last, so that the remains of a failed
    /// removal are still recognised as a cluster's. Links are removed, never followed.
    pub(crate) fn remove(&self, _held: &Lock) -> Result<(), Failure> {
        let remove = || {
            let mut entries = fs::read_dir(&self.path)?.collect::<io::Result<Vec<_>>>()?;
            entries.sort_by_key(|it| (it.file_name() == "lock", it.path() == self.spec()));
            for path in entries.iter().map(fs::DirEntry::path) {
                if is_folder(&path) { fs::remove_dir_all(path) } else { fs::remove_file(path) }?;
            }
            fs::remove_dir(&self.path)
        };
        self.check_no_link()?;
        remove().map_err(|error: io::Error| {
            Failure::target_or_disk(format!("cannot remove {}: {error}", self.path.display()))
        })?;
        state::forget(&self.path);
        Ok(())
    }

    /// The cluster's tag.
    pub fn tag(&self) -> &str {
        &self.tag
    }

    /// The directory itself.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The runs directory, as an absolute path.
    pub(crate) fn runs_dir(&self) -> Option<&Path> {
        self.path.parent()?.parent()
    }

    /// The file of the options.
    pub(crate) fn spec(&self) -> PathBuf {
        self.path.join("spec.json")
    }

    /// The file of the processes and addresses.
    pub fn cluster(&self) -> PathBuf {
        self.path.join("cluster.json")
    }

    /// The folder of the processes' data.
    pub fn data(&self) -> PathBuf {
        self.path.join("data")
    }

    /// The folder of the processes' logs.
    pub(crate) fn logs(&self) -> PathBuf {
        self.path.join("logs")
    }
}

fn is_folder(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok_and(|there| there.is_dir())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn directory(runs: &Path) -> ClusterDirectory {
        ClusterDirectory::of(runs, "a").expect("a directory")
    }

    #[test]
    fn a_tag_never_leaves_its_folder() {
        let of = |tag: &str| ClusterDirectory::of(Path::new("runs"), tag);
        for bad in
            ["", ".", "..", "../x", "a/b", "/etc", ".hidden", "-f", "a b", "ä", &"a".repeat(65)]
        {
            assert!(of(bad).is_err(), "{bad:?}");
        }
        for good in ["walk", "v8.5.4", "_1", "A-b_c.d", &drawn_tag()] {
            assert_eq!(of(good).expect(good).tag(), good);
        }
    }

    #[test]
    fn one_holds_the_lock_and_the_next_gets_it_after() {
        let runs = tempfile::tempdir().expect("a directory");
        let directory = directory(runs.path());
        directory.make().expect("made");
        let held = directory.lock().expect("works").expect("free");
        assert!(directory.lock().expect("works").is_none());
        drop(held);
        assert!(directory.lock().expect("works").is_some());
    }

    #[test]
    fn removing_ends_at_links() {
        let runs = tempfile::tempdir().expect("a directory");
        let elsewhere = tempfile::tempdir().expect("a directory");
        fs::write(elsewhere.path().join("precious"), "x").expect("written");
        let directory = directory(runs.path());
        directory.make().expect("made");
        std::os::unix::fs::symlink(elsewhere.path(), directory.data()).expect("linked");
        let held = directory.lock().expect("works").expect("free");
        directory.remove(&held).expect("removed");
        assert!(!directory.exists() && elsewhere.path().join("precious").exists());

        std::os::unix::fs::symlink(elsewhere.path(), directory.path()).expect("linked");
        assert!(directory.remove(&held).is_err());
        assert!(directory.make().is_err());
        assert!(elsewhere.path().join("precious").exists());
    }
}
