//! Copies and measures folders. Neither follows a symbolic link.

use std::{fs, io, os::unix::fs::MetadataExt, path::Path};

/// Copies a folder. Where the file system allows, the copy shares its files and takes no space.
pub(super) fn link(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (from, to, kind) = (entry.path(), to.join(entry.file_name()), entry.file_type()?);
        if kind.is_dir() {
            link(&from, &to)?;
        } else if kind.is_symlink() {
            std::os::unix::fs::symlink(fs::read_link(from)?, to)?;
        } else if fs::hard_link(&from, &to).is_err() && !to.exists() {
            fs::copy(from, to)?;
        }
    }
    Ok(())
}

/// The space that a folder takes on its disk.
pub(crate) fn bytes(folder: &Path) -> u64 {
    let of_entry = |entry: fs::DirEntry| match entry.metadata() {
        Ok(it) if it.is_dir() => bytes(&entry.path()),
        Ok(it) => it.blocks() * 512,
        Err(_) => 0,
    };
    fs::read_dir(folder).into_iter().flatten().flatten().map(of_entry).sum()
}
