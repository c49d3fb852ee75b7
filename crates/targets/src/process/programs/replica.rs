//! A temporary place for an earlier build of a program, with the same name and neighbours.
//!
//! The replica of `/opt/bin/tikv-server` is `TMP/opt/bin/tikv-server`. Every other entry of the
//! directories on that path is a link to the real one, so `$(dirname "$0")/../lib` and `$ORIGIN`
//! keep working, and nothing is written to the user's directories.

use std::{
    fs::{self, Permissions},
    io,
    os::unix::fs::{PermissionsExt, symlink},
    path::{Path, PathBuf},
};
use tempfile::TempDir;

/// The directories, which are removed when this is dropped. The removal follows no link.
pub struct Replica {
    /// The path at which the caller puts the program.
    pub program: PathBuf,
    _root: TempDir,
}

impl Replica {
    /// Mirrors the surroundings of an absolute path that has no `..` in it.
    pub fn around(location: &Path) -> io::Result<Self> {
        let private = Permissions::from_mode(0o700);
        let root = tempfile::Builder::new().permissions(private).tempdir()?;
        let (mut real, mut mirrored) = (PathBuf::from("/"), root.path().canonicalize()?);
        for name in location.iter().skip(1) {
            fs::create_dir_all(&mirrored)?;
            // The directory may have been deleted along with the program.
            let entries = fs::read_dir(&real).into_iter().flatten().flatten();
            for entry in entries.filter(|it| it.file_name() != name) {
                symlink(entry.path(), mirrored.join(entry.file_name()))?;
            }
            real.push(name);
            mirrored.push(name);
        }
        Ok(Self { program: mirrored, _root: root })
    }
}
