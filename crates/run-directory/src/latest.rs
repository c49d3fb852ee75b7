//! The entry `latest` of a folder of runs or nightly runs.
//!
//! It is a symbolic link. On a file system without links it is a text file whose only line is the
//! link's relative target. Anything else of that name may be the only copy of a run, so it is
//! renamed to `latest.copy-N` and never deleted.

use crate::{plain_file, run_files::is_plain};
use std::{
    fs, io,
    path::{Path, PathBuf},
};

const NAME: &str = "latest";
const COPY_PREFIX: &str = "latest.copy-";
const TARGET_BYTES_MAX: u64 = 1024;

/// Points a folder's `latest` at a directory, whose path is relative to the folder.
pub fn point(folder: &Path, target: &Path) -> io::Result<()> {
    // It is made under another name first, so that readers always find a complete one.
    let scratch = tempfile::tempdir_in(folder)?;
    let fresh = scratch.path().join(NAME);
    std::os::unix::fs::symlink(target, &fresh)
        .or_else(|_| fs::write(&fresh, format!("{}\n", target.display())))?;
    set_copy_aside(folder)?;
    fs::rename(fresh, folder.join(NAME))
}

/// Leaves a folder without a `latest`.
pub fn clear(folder: &Path) -> io::Result<()> {
    set_copy_aside(folder)?;
    unless_gone(fs::remove_file(folder.join(NAME)))
}

/// Replaces each `latest` in a path that is a text file by its target.
pub fn follow(path: &Path) -> PathBuf {
    let followed = path.ancestors().find_map(|it| {
        let mut followed = it.with_file_name(written_target(it)?);
        followed.extend(path.strip_prefix(it).ok()?);
        Some(follow(&followed))
    });
    followed.unwrap_or_else(|| path.to_owned())
}

/// Returns true if a directory's name marks it as a copy of what `latest` pointed at.
pub fn is_copy(directory: &Path) -> bool {
    let name = directory.file_name().unwrap_or_default().to_string_lossy();
    name == NAME || name.starts_with(COPY_PREFIX)
}

fn written_target(path: &Path) -> Option<String> {
    path.ends_with(NAME).then_some(())?;
    let text = plain_file::read_to_string(path, TARGET_BYTES_MAX).ok()?;
    let target = text.trim_end();
    jiff::fmt::strtime::parse("%Y%m%dT%H%M%S%.3fZ", target.rsplit('/').next()?).ok()?;
    let is_below = target.split('/').all(|it| is_plain(it) && it != NAME && !it.contains('\n'));
    is_below.then(|| target.to_owned())
}

fn set_copy_aside(folder: &Path) -> io::Result<()> {
    let latest = folder.join(NAME);
    if !latest.symlink_metadata().is_ok_and(|it| !it.is_symlink())
        || written_target(&latest).is_some()
    {
        return Ok(());
    }
    // A concurrent run must not rename its new link over the copy. Not every file system can lock.
    let lock = fs::File::open(folder)?;
    let _ = lock.lock();
    let names = (1..u32::MAX).map(|number| folder.join(format!("{COPY_PREFIX}{number}")));
    let mut free = names.filter(|it| it.symlink_metadata().is_err());
    unless_gone(fs::rename(latest, free.next().ok_or(io::ErrorKind::AlreadyExists)?))
}

fn unless_gone(result: io::Result<()>) -> io::Result<()> {
    result
        .or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = "a/20260102T030405.678Z";

    #[test]
    fn a_directory_or_file_of_the_user_is_kept() {
        let folder = tempfile::tempdir().expect("a directory");
        let at = |name| folder.path().join(name);
        fs::create_dir(at(NAME)).expect("created");
        for (file, kept) in [("latest/notes", "latest.copy-1/notes"), (NAME, "latest.copy-2")] {
            fs::write(at(file), "mine").expect("written");
            point(folder.path(), RUN.as_ref()).expect("linked");
            assert_eq!(fs::read_link(at(NAME)).expect("a link"), Path::new(RUN));
            assert_eq!(fs::read(at(kept)).expect("kept"), b"mine");
            clear(folder.path()).expect("removed");
        }
    }

    #[test]
    fn a_text_file_stands_for_a_link_only_to_a_run_below_it() {
        let folder = tempfile::tempdir().expect("a directory");
        let latest = folder.path().join(NAME);
        for prefix in ["../", "/", "latest/"] {
            fs::write(&latest, format!("{prefix}{RUN}")).expect("written");
            assert_eq!(follow(&latest), latest);
        }
        fs::write(&latest, format!("{RUN}\n")).expect("written");
        assert_eq!(follow(&latest.join("plan.json")), folder.path().join(RUN).join("plan.json"));
        clear(folder.path()).expect("removed");
        assert_eq!(fs::read_dir(folder.path()).expect("a directory").count(), 0);
    }
}
