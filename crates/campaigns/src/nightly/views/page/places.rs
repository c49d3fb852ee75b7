//! Where the files of the nights are for the reader of a page.

use crate::{
    ledger::{Found, Record},
    nightly::records::{
        folders::{self, JOURNAL},
        summary,
    },
};
use maud::{Html, html};
use report::html::link::escaped;
use std::path::{Path, PathBuf};

/// The name of a night's page.
pub const FILE: &str = "index.html";

/// How a page reaches its reader.
#[derive(Debug, Clone, Copy)]
pub enum Reader<'a> {
    /// It is stored in its night's folder, where its commands run.
    OfFolder,
    /// `serve` draws it for the night at `path`. Without `has_others`, it serves only that night.
    Served { path: &'a Path, has_others: bool },
    /// It is stored apart from the night at this path, so it has no links.
    Elsewhere(&'a Path),
}

/// The night of a page.
pub struct Places<'a> {
    pub name: &'a str,
    pub folder: &'a Path,
    pub reader: Reader<'a>,
}

impl Places<'_> {
    /// Returns a file of a night, if it exists. Both names come from a file, and must not lead
    /// elsewhere.
    pub fn file(&self, night: &str, file: impl AsRef<Path>) -> Option<PathBuf> {
        let folder = if night == self.name {
            self.folder.to_owned()
        } else {
            folders::inside(self.folder.parent()?, night)?
        };
        folders::inside(&folder, file).filter(|file| file.is_file())
    }

    /// Returns the link to such a file, if the reader can follow it.
    pub fn link(&self, night: &str, file: impl AsRef<Path>) -> Option<String> {
        let file = file.as_ref().to_str()?;
        let link = match self.reader {
            Reader::Elsewhere(_) => return None,
            _ if night == self.name => file.to_owned(),
            Reader::Served { has_others: false, .. } => return None,
            _ => format!("../{night}/{file}"),
        };
        let is_plain = link.chars().all(|it| it.is_ascii_alphanumeric() || "-_.+=@/".contains(it));
        (is_plain && self.file(night, file).is_some()).then_some(link)
    }

    /// Returns the link to the page of another night.
    pub fn page(&self, night: &str) -> Option<String> {
        if night == self.name {
            return None;
        }
        if let Reader::Served { .. } = self.reader {
            // It is drawn from these, which are all that a CI cache has.
            self.link(night, JOURNAL).and(self.link(night, summary::FILE))?;
            return Some(format!("../{night}/{FILE}"));
        }
        self.link(night, FILE)
    }

    /// Returns the link to the report of an archived run, which opens at the failure if one is given.
    /// Only some reports have a copy beside the archive, which is the one that CI keeps.
    pub fn report(
        &self,
        night: &str,
        run: RunFiles<'_>,
        failure: Option<&Found>,
    ) -> Option<String> {
        let copy = self.link(night, Path::new(run.archive?).with_extension("html"));
        let link = copy.or_else(|| self.link(night, run.directory?.join("report.html")))?;
        let identity =
            failure.map(|found| escaped(found.undeclared_identity().as_str().as_bytes()));
        Some(link + &identity.map_or_default(|identity| format!("#bug={identity}")))
    }

    /// Returns the name of one of tonight's runs, with links to its report and its archive.
    pub fn run(&self, name: &str, row: &Record, failure: Option<&Found>) -> Html {
        let archive = row.archive.as_ref().and_then(|archive| self.link(self.name, archive));
        html! {
            (linked(name, self.report(self.name, row.into(), failure)))
            @if let Some(href) = archive { " (" a href=(href) aria-label={ "zip of " (name) } { "zip" } ")" }
        }
    }

    /// Returns the folder of a night as a command names it.
    pub fn in_commands(&self, night: &str) -> PathBuf {
        let own = match self.reader {
            Reader::OfFolder => Path::new(""),
            Reader::Served { path, .. } | Reader::Elsewhere(path) => path,
        };
        if night == self.name { own.to_owned() } else { own.join("..").join(night) }
    }

    pub fn where_to_run(&self) -> &'static str {
        if matches!(self.reader, Reader::OfFolder) { "(in this page's folder)" } else { "" }
    }
}

/// The files of a run, relative to the folder of its night.
#[derive(Debug, Clone, Copy)]
pub struct RunFiles<'a> {
    pub archive: Option<&'a str>,
    pub directory: Option<&'a Path>,
}

impl<'a> From<&'a Record> for RunFiles<'a> {
    fn from(row: &'a Record) -> Self {
        Self { archive: row.archive.as_deref(), directory: row.run.as_deref() }
    }
}

/// Returns a text, as a link if it has a target.
pub fn linked(text: &str, href: Option<String>) -> Html {
    html! { @if let Some(href) = href { a href=(href) { (text) } } @else { (text) } }
}
