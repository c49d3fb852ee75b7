//! Where the files of the nights are for the reader of a page.

use crate::nightly::records::folders;
use std::path::{Path, PathBuf};

/// What a reader has, and where the commands run.
#[derive(Debug, Clone, Copy)]
pub enum Reader<'a> {
    /// Perhaps only the page's own night, as in the artifact of a CI job.
    OfArtifact,
    /// All nights. Commands run in the page's folder.
    OfFolder,
    /// All nights. Commands run where this path leads to the page's night.
    At(&'a Path),
}

/// The night of a page.
pub struct Places<'a> {
    pub name: &'a str,
    pub folder: &'a Path,
    pub reader: Reader<'a>,
}

impl Places<'_> {
    /// Returns true if the reader has the night of this name.
    pub fn reaches(&self, night: &str) -> bool {
        night == self.name || !matches!(self.reader, Reader::OfArtifact)
    }

    /// Returns the link to a file of a night, if it exists. Both names come from a file, and must
    /// not lead elsewhere.
    pub fn link(&self, night: &str, file: &str) -> Option<String> {
        let (folder, link) = if night == self.name {
            (self.folder.to_owned(), file.to_owned())
        } else {
            (folders::inside(self.folder.parent()?, night)?, format!("../{night}/{file}"))
        };
        let is_plain = link.chars().all(|it| it.is_ascii_alphanumeric() || "-_.+=@/".contains(it));
        (self.reaches(night) && is_plain && folders::inside(&folder, file)?.is_file())
            .then_some(link)
    }

    /// Returns the folder of a night as a command names it.
    pub fn in_commands(&self, night: &str) -> PathBuf {
        let own = if let Reader::At(path) = self.reader { path } else { Path::new("") };
        if night == self.name { own.to_owned() } else { own.join("..").join(night) }
    }

    pub fn where_to_run(&self) -> &'static str {
        if matches!(self.reader, Reader::At(_)) { "" } else { "(in this page's folder)" }
    }
}
