//! Decides whether an output may be written to a path that the user chose.
//!
//! An output replaces only an empty file or an earlier output of its kind, and never an input of
//! the same command. Kinds are recognised by their contents, because a name proves nothing.

use crate::{RunDirectoryError, plain_file};
use std::{
    fs::{self, Metadata},
    io::{self, Read, Seek, SeekFrom},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

/// The comment of a run's archive.
pub(crate) const ARCHIVE_MARK: &str = "a run of jepsen-tikv";
/// The words in the first line of an exported EDN file.
pub const EDN_MARK: &str = "exported by jepsen-tikv";
/// The beginning of `created_by` in the footer of a Parquet file.
pub const PARQUET_MARK: &str = "jepsen-tikv version";
/// The end of the content security policy in the pages of every release.
const PAGE_MARK: &str = "img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'";
const COVERAGE_TITLE: &str = "<title>Coverage</title>";
/// The number of bytes at the beginning or the end of a file in which its mark must be.
const MARK_WITHIN_BYTES: u64 = 4096;

/// A kind of file that a command writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OutputKind {
    /// A run as a `.zip`.
    Archive,
    /// The history of a key, or of all transactions, for Knossos or Elle.
    Edn,
    /// A history as a table.
    Parquet,
    /// The page of a run or a history.
    Report,
    /// The page of `coverage`.
    Coverage,
    /// The proof of a verdict.
    Proof,
    /// A minimized history.
    Counterexample,
    /// A page for `man`.
    ManualPage,
}

impl OutputKind {
    /// Fails if an output of this kind at `path` would replace one of `inputs`, or anything but an
    /// earlier output of this kind.
    pub fn check_path(self, path: &Path, inputs: &[PathBuf]) -> Result<(), RunDirectoryError> {
        // If the path cannot be examined, writing fails too, and reports the cause.
        let Ok(existing) = path.symlink_metadata() else { return Ok(()) };
        let is_same =
            |input: Metadata| (input.dev(), input.ino()) == (existing.dev(), existing.ino());
        if inputs.iter().any(|input| fs::metadata(input).is_ok_and(is_same)) {
            return Err(RunDirectoryError::OutputIsInput(path.into()));
        }
        if existing.is_file() && (existing.len() == 0 || self.is_in(path).unwrap_or(false)) {
            return Ok(());
        }
        Err(RunDirectoryError::OutputIsForeign(path.into(), self.name()))
    }

    /// Writes an output atomically, if [`Self::check_path`] allows it.
    pub fn write(
        self,
        path: &Path,
        contents: &[u8],
        inputs: &[PathBuf],
    ) -> Result<(), RunDirectoryError> {
        self.check_path(path, inputs)?;
        plain_file::write_whole(path, contents)
    }

    fn name(self) -> &'static str {
        match self {
            Self::Archive => "an archive",
            Self::Edn => "an EDN export",
            Self::Parquet => "a Parquet export",
            Self::Report => "a report",
            Self::Coverage => "a coverage page",
            Self::Proof => "a proof",
            Self::Counterexample => "a counterexample",
            Self::ManualPage => "a manual page",
        }
    }

    /// Returns true if a file is an output of this kind.
    fn is_in(self, path: &Path) -> io::Result<bool> {
        let mut file = plain_file::open(path)?;
        if matches!(self, Self::Archive | Self::Parquet) {
            let length = file.metadata()?.len();
            file.seek(SeekFrom::Start(length.saturating_sub(MARK_WITHIN_BYTES)))?;
        }
        let mut bytes = Vec::new();
        file.take(MARK_WITHIN_BYTES).read_to_end(&mut bytes)?;
        let text = String::from_utf8_lossy(&bytes);
        let first_line = text.lines().next().unwrap_or_default();
        Ok(match self {
            Self::Archive => text.ends_with(ARCHIVE_MARK),
            Self::Edn => first_line.starts_with("; ") && first_line.contains(EDN_MARK),
            Self::Parquet => text.ends_with("PAR1") && text.contains(PARQUET_MARK),
            Self::Report => text.contains(PAGE_MARK) && !text.contains(COVERAGE_TITLE),
            Self::Coverage => text.contains(PAGE_MARK) && text.contains(COVERAGE_TITLE),
            Self::Proof => is_proof(first_line),
            Self::Counterexample => {
                first_line.contains("\"jepsen-tikv history\"")
                    && first_line.contains("\"counterexample-of\":")
            }
            Self::ManualPage => text.lines().any(|line| line.starts_with(".TH jepsen-tikv")),
        })
    }
}

/// Recognises the beginning of a proof's line, which may be far longer than what was read.
fn is_proof(line: &str) -> bool {
    let has_any = |fields: &[&str]| fields.iter().any(|field| line.contains(field));
    if line.starts_with("{\"key\":") {
        return has_any(&[",\"order\":[", ",\"no-order\":[", ",\"unproved\":\""]);
    }
    PROOF_STARTS.iter().any(|start| line.starts_with(start))
}

/// The beginnings of the lines that are about no single key.
const PROOF_STARTS: [&str; 2] = ["{\"transactions\":{\"", "{\"contradiction\":"];

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn only_an_empty_file_or_an_earlier_output_of_the_kind_is_replaced() {
        let folder = tempfile::tempdir().expect("a directory");
        let path = folder.path().join("output");
        let proof = b"{\"key\":\"a\",\"order\":[0]}\n";
        OutputKind::Proof.write(&path, b"", &[]).expect("a new file");
        OutputKind::Proof.write(&path, proof, &[]).expect("an empty file");
        OutputKind::Proof.write(&path, proof, &[]).expect("an earlier proof");
        let other_kind = OutputKind::Edn.write(&path, b"[]", &[]);
        assert!(matches!(other_kind, Err(RunDirectoryError::OutputIsForeign(..))));
        assert_eq!(fs::read(&path).expect("there"), proof);

        fs::write(&path, "{\"key\":\"a\",\"type\":\"invoke\"}\n").expect("written");
        assert!(OutputKind::Proof.check_path(&path, &[]).is_err());
    }

    #[test]
    fn an_input_is_not_replaced_under_any_name_and_neither_is_a_link() {
        let folder = tempfile::tempdir().expect("a directory");
        let file = folder.path().join("file");
        let link = folder.path().join("link");
        fs::write(&file, format!("; {EDN_MARK}\n[]\n")).expect("written");
        symlink(&file, &link).expect("linked");
        OutputKind::Edn.check_path(&file, &[]).expect("an earlier export");
        assert!(OutputKind::Edn.check_path(&link, &[]).is_err());
        let input = OutputKind::Edn.check_path(&file, &[link]);
        assert!(matches!(input, Err(RunDirectoryError::OutputIsInput(_))));
    }
}
