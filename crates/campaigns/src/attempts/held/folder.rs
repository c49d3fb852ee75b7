//! The hidden folder of a job's clusters, and the removal of those that killed jobs have left.
//!
//! A job locks a file in its folder. The kernel releases the lock however the job ends, so a folder
//! whose file can be locked has no owner.

use run_directory::plain_file;
use std::{
    fs::{self, File},
    io,
    path::Path,
};
use tempfile::TempDir;

const PREFIX: &str = ".clusters-";
const LOCK: &str = "lock";

/// The folder of one job, which is removed with this value.
#[derive(Debug)]
pub(crate) struct ClustersFolder {
    folder: TempDir,
    _lock: File,
}

impl ClustersFolder {
    /// Creates one, and removes those next to it that have no owner.
    pub fn create(parent: &Path) -> io::Result<Self> {
        for path in fs::read_dir(parent)?.flatten().map(|it| it.path()).filter(|it| is_one(it)) {
            if plain_file::open(&path.join(LOCK)).is_ok_and(|it| it.try_lock().is_ok()) {
                let _ = fs::remove_dir_all(path);
            }
        }
        let folder = tempfile::Builder::new().prefix(PREFIX).tempdir_in(parent)?;
        // The file has its name only once it is locked, and never on a file system without locks.
        let unnamed = folder.path().join("unlocked");
        let lock = File::create_new(&unnamed)?;
        if lock.try_lock().is_ok() {
            fs::rename(unnamed, folder.path().join(LOCK))?;
        }
        Ok(Self { folder, _lock: lock })
    }

    pub fn path(&self) -> &Path {
        self.folder.path()
    }
}

/// Returns true for such a folder, of this release or an earlier one.
pub fn is_one(path: &Path) -> bool {
    !path.is_symlink()
        && path.file_name().is_some_and(|it| it.to_string_lossy().starts_with(PREFIX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_folder_whose_owner_has_died_is_removed() {
        let parent = tempfile::tempdir().expect("a folder");
        let living = ClustersFolder::create(parent.path()).expect("created");
        let [dead, unknown] = [".clusters-dead", ".clusters-old"].map(|it| parent.path().join(it));
        for it in [&dead, &unknown] {
            fs::create_dir(it).expect("created");
        }
        fs::write(dead.join(LOCK), "").expect("written");
        let _next = ClustersFolder::create(parent.path()).expect("created");
        assert_eq!([living.path(), &dead, &unknown].map(Path::exists), [true, false, true]);
    }
}
