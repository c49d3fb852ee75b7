//! The paths of a step's files in the directory of a nightly run.
//!
//! A label is a user's text, and the directory may come from another machine. So labels become
//! [file names](run_directory::file_name), and links are not followed: nothing outside the
//! directory is created, deleted or copied.

use crate::CampaignError;
use run_directory::{
    file_name,
    plain_file::{self, Fresh, VERDICT_BYTES_MAX},
    write_whole,
};
use std::{
    fs, io,
    path::{Component, Path, PathBuf},
};

/// The name of a night's journal.
pub const JOURNAL: &str = "journal.jsonl";
/// Its name in a merge that a later one has replaced.
pub const REPLACED_JOURNAL: &str = "journal-replaced.jsonl";
const ISSUES: &str = "issues";

/// The files of a run that a browser can open, each with the extension that it gets beside the archive.
pub const PAGES: [(&str, &str); 2] = [("html", "report.html"), ("md", "bug-report.md")];

/// Puts those beside a run's archive, as far as the run has them.
pub fn copy_pages(run: &Path, archive: &Path) {
    for (extension, name) in PAGES {
        if let Ok(text) = plain_file::read_to_string(&run.join(name), VERDICT_BYTES_MAX) {
            let text = report::html::without_links_to_files(&text);
            let _ = write_whole(&archive.with_extension(extension), text.as_bytes());
        }
    }
}

/// Writes a file whole or not at all.
pub fn copy(mut source: fs::File, to: &Path) -> io::Result<()> {
    let mut copied = Fresh::next_to(to)?;
    io::copy(&mut source, &mut copied)?;
    copied.keep(to)
}

/// Replaces a folder by a copy of another, without its links and its stores' data.
pub fn copy_tree(from: &Path, to: &Path) -> Result<(), CampaignError> {
    fn copy_below(from: &Path, to: &Path) -> io::Result<()> {
        fs::create_dir(to)?;
        for entry in fs::read_dir(from)? {
            let entry = entry?;
            let kind = entry.file_type()?;
            if kind.is_file() {
                fs::copy(entry.path(), to.join(entry.file_name()))?;
            } else if kind.is_dir() && entry.file_name() != "data" {
                copy_below(&entry.path(), &to.join(entry.file_name()))?;
            }
        }
        Ok(())
    }
    let _ = fs::remove_dir_all(to);
    copy_below(from, to).map_err(|error| CampaignError::File("create", to.into(), error))
}

/// Returns the folder of all runs, and creates it.
pub fn runs(night: &Path) -> Result<PathBuf, CampaignError> {
    subfolder(night, "runs")
}

/// Returns the folder for the run of a step, and creates its parent.
pub fn run(night: &Path, label: &str) -> Result<PathBuf, CampaignError> {
    Ok(runs(night)?.join(file_name::of(label)))
}

/// Returns the path for the archive of a step, and creates its parent.
pub fn archive(night: &Path, label: &str) -> Result<PathBuf, CampaignError> {
    Ok(failing(night)?.join(format!("{}.zip", file_name::of(label))))
}

/// Returns the path for the text of a bug's issue, and creates its parent.
pub fn issue(night: &Path, key: &str) -> Result<PathBuf, CampaignError> {
    subfolder(night, ISSUES)?;
    Ok(issue_path(night, key))
}

/// Returns the path for the text of a bug's issue, which may not exist.
pub fn issue_path(night: &Path, key: &str) -> PathBuf {
    night.join(ISSUES).join(format!("{}.md", file_name::of(key)))
}

/// Removes the texts of all issues. A link is removed, and not followed.
pub fn remove_issues(night: &Path) {
    let _ = fs::remove_dir_all(night.join(ISSUES));
}

/// Returns the folder of the files that CI keeps, and creates it.
pub fn failing(night: &Path) -> Result<PathBuf, CampaignError> {
    subfolder(night, "failing")
}

/// Resolves a relative path from a journal, unless it leaves the directory or passes a link.
pub fn inside(night: &Path, path: impl AsRef<Path>) -> Option<PathBuf> {
    path.as_ref().components().try_fold(night.to_owned(), |above, part| {
        let Component::Normal(name) = part else { return None };
        Some(above.join(name)).filter(|path| !path.is_symlink())
    })
}

/// Returns a folder in another, and creates it.
pub fn subfolder(night: &Path, name: &str) -> Result<PathBuf, CampaignError> {
    let folder = night.join(name);
    let created = if folder.is_symlink() {
        Err(io::Error::other("it is a link, which is not followed here"))
    } else {
        fs::create_dir_all(&folder)
    };
    created.map_err(|error| CampaignError::File("create", folder.clone(), error))?;
    Ok(folder)
}

/// Returns the name of a night's directory.
pub fn name_of(night: &Path) -> String {
    night.file_name().unwrap_or_default().display().to_string()
}

/// Formats a path as a person would type it.
pub fn shown(path: &Path) -> String {
    let here = std::env::current_dir().unwrap_or_default();
    path.strip_prefix(here).unwrap_or(path).display().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_label_leads_out_of_its_folder() {
        let night = tempfile::tempdir().expect("a directory");
        for label in ["known.a/../../../../mine", "/mine", "..", "", &"x".repeat(260)] {
            for (path, parent) in [(run as fn(_, _) -> _, "runs"), (archive, "failing")] {
                let path = path(night.path(), label).expect("a path");
                assert_eq!(path.parent(), Some(&*night.path().join(parent)));
                fs::create_dir(path).expect("a new name");
            }
        }
    }

    #[test]
    fn links_and_paths_of_other_machines_are_not_followed() {
        let [night, mine] = [(); 2].map(|()| tempfile::tempdir().expect("a directory"));
        let night = night.path();
        assert_eq!(inside(night, "failing/a.zip"), Some(night.join("failing/a.zip")));
        for path in ["/mine/a.zip", "../other/a.zip", "failing/../../a.zip"] {
            assert_eq!(inside(night, path), None);
        }
        for name in ["runs", "failing"] {
            std::os::unix::fs::symlink(mine.path(), night.join(name)).expect("linked");
        }
        assert_eq!(inside(night, "failing/a.zip"), None);
        assert!(run(night, "a").is_err() && archive(night, "a").is_err());
    }
}
