//! Resolves a path below a folder and refuses one that leads out of it.
//!
//! In: a folder and a relative path as a browser sent it, decoded. Out: the path, if each part of
//! it is a plain name and no link. `..`, an absolute path, a hidden name or a symbolic link counts
//! as missing. The check precedes every access; someone who can change the folder meanwhile can
//! read the files anyway.

use run_directory::run_files::is_plain;
use std::path::{Path, PathBuf};

/// Resolves a relative path to a folder or a plain file; `None` if it does not stay inside.
pub fn inside(folder: &Path, relative: &str) -> Option<PathBuf> {
    relative.split('/').try_fold(folder.to_owned(), |above, name| {
        let path = is_plain(name).then(|| above.join(name))?;
        let kind = path.symlink_metadata().ok()?;
        (kind.is_dir() || kind.is_file()).then_some(path)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn nothing_leads_out() {
        let place = tempfile::tempdir().expect("a directory");
        let runs = place.path().join("runs");
        std::fs::create_dir_all(runs.join("a/b")).expect("made");
        std::fs::write(runs.join("a/b/file"), "x").expect("written");
        std::fs::write(place.path().join("secret"), "x").expect("written");
        symlink(place.path().join("secret"), runs.join("a/link")).expect("made");
        symlink(place.path(), runs.join("out")).expect("made");
        assert_eq!(inside(&runs, "a/b/file"), Some(runs.join("a/b/file")));
        assert_eq!(inside(&runs, "a/b"), Some(runs.join("a/b")));
        let secret = place.path().join("secret").display().to_string();
        for path in [
            "..",
            "../secret",
            "a/../../secret",
            "a/./b",
            "a//b",
            "/",
            "",
            &secret,
            "a/link",
            "out",
            "out/secret",
            "a/b/file/x",
            "a/b/file/..",
            "a\\..\\..\\secret",
            "a/b/\0",
            ".hidden",
        ] {
            assert_eq!(inside(&runs, path), None, "{path:?}");
        }
    }
}
