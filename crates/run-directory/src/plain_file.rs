//! Writes files atomically, and bounds the size of files read whole from a run directory.
//!
//! In: a path, and the file's contents. Out: the file. A run directory may be somebody else's and
//! hold links under our files' names. So the contents go into a new file beside it, under a free
//! name, which takes the final name once it is whole. Nothing is ever written through a link. The
//! reading side is [`histories::plain_file`].

pub use histories::plain_file::{open, open_with, read, read_named, read_to_string};

use crate::RunDirectoryError;
use serde::de::DeserializeOwned;
use std::{
    borrow::Cow,
    fs::{File, Permissions},
    io::{self, BufRead, BufReader, Read, Write},
    os::unix::fs::PermissionsExt,
    path::Path,
};
use tempfile::NamedTempFile;

/// The largest plan: it has at most `nemesis::FAULTS_MAX` faults, a few hundred bytes each.
pub const PLAN_BYTES_MAX: u64 = 128 << 20;
/// The largest verdict: it has a few hundred bytes for each key, and there may be millions.
pub const VERDICT_BYTES_MAX: u64 = 2 << 30;
/// The largest `cluster.json` and the like: a few hundred bytes for each process.
pub const CLUSTER_BYTES_MAX: u64 = 4 << 20;
/// The largest journal: two lines for each fault, of a few hundred bytes for each process.
pub const JOURNAL_BYTES_MAX: u64 = 256 << 20;
/// The longest line: an operation on a few hundred keys, or a sample of a few thousand regions.
const LINE_BYTES_MAX: u64 = 16 << 20;
/// The largest file that a person writes, and the largest list that grows by a few runs a day.
pub const SMALL_BYTES_MAX: u64 = 16 << 20;

/// A file that takes its name only when it is whole; without [`Fresh::keep`] it is removed.
#[derive(Debug)]
pub struct Fresh(NamedTempFile);

impl Fresh {
    /// An empty file beside the one that it will become.
    pub fn next_to(path: &Path) -> io::Result<Self> {
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
        tempfile::Builder::new()
            .prefix(".")
            .suffix(".part")
            // The mode of any new file; the umask restricts it as the user wishes.
            .permissions(Permissions::from_mode(0o666))
            .tempfile_in(folder.unwrap_or(Path::new(".")))
            .map(Self)
    }

    /// Gives the file its name, and replaces any other file of that name.
    pub fn keep(self, path: &Path) -> io::Result<()> {
        self.0.as_file().sync_all()?;
        self.rename(path)
    }

    fn rename(self, path: &Path) -> io::Result<()> {
        self.0.persist(path).map(|_| ()).map_err(|error| error.error)
    }
}

impl Write for Fresh {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Reads a small text file that the user wrote and names. It may be a link or a pipe.
pub fn read_text(path: &Path) -> io::Result<String> {
    Ok(decode(&read_named(path, SMALL_BYTES_MAX)?)?.into_owned())
}

/// Decodes a file that a person may have saved: UTF-8, or UTF-16 with a byte order mark.
pub fn decode(bytes: &[u8]) -> io::Result<Cow<'_, str>> {
    let (text, encoding, is_malformed) = encoding_rs::UTF_8.decode(bytes);
    // No text has a NUL, but it is valid in both encodings.
    let invalid = if is_malformed { char::REPLACEMENT_CHARACTER } else { '\0' };
    let Some(offset) = text.find(invalid) else { return Ok(text) };
    let line = text[..offset].matches('\n').count() + 1;
    let reason = format!("line {line} is not {} text: save the file as UTF-8", encoding.name());
    Err(io::Error::new(io::ErrorKind::InvalidInput, reason))
}

/// Writes a file atomically.
pub fn write(path: &Path, contents: &[u8]) -> io::Result<()> {
    let mut fresh = Fresh::next_to(path)?;
    fresh.write_all(contents)?;
    fresh.keep(path)
}

/// Writes a file of a run directory atomically.
pub fn write_whole(path: &Path, contents: &[u8]) -> Result<(), RunDirectoryError> {
    write(path, contents).map_err(|error| RunDirectoryError::Write(path.into(), error))
}

/// Like [`write_whole`], but does not wait for the disk. That is for outputs of many files, which a
/// user can write again after a power failure.
pub fn write_unsynced(path: &Path, contents: &[u8]) -> Result<(), RunDirectoryError> {
    let written = Fresh::next_to(path).and_then(|mut fresh| {
        fresh.write_all(contents)?;
        fresh.rename(path)
    });
    written.map_err(|error| RunDirectoryError::Write(path.into(), error))
}

/// Reads JSON that is too large to be held as text; `bytes_max` bounds it all the same.
pub fn json<T: DeserializeOwned>(path: &Path, bytes_max: u64) -> io::Result<T> {
    let file: File = open(path)?;
    Ok(serde_json::from_reader(BufReader::with_capacity(1 << 16, file.take(bytes_max)))?)
}

/// Passes on one line after the other, without its end, up to the first that exceeds our longest.
pub fn each_line(mut source: impl BufRead, mut visit: impl FnMut(&[u8])) {
    let mut line = Vec::new();
    loop {
        line.clear();
        match source.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut line) {
            Ok(1..) if line.ends_with(b"\n") => visit(&line[..line.len() - 1]),
            // A torn last line and a line that is too long look alike: neither is whole.
            _ => return,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::symlink;

    #[test]
    fn nothing_is_written_through_a_link() {
        let folder = tempfile::tempdir().expect("a directory");
        let at = |name: &str| folder.path().join(name);
        std::fs::write(at("precious"), "mine").expect("written");
        for name in ["report.html", "report.part", ".part"] {
            symlink(at("precious"), at(name)).expect("made");
        }
        write_whole(&at("report.html"), b"new").expect("written");
        assert_eq!(std::fs::read_to_string(at("precious")).expect("there"), "mine");
        assert_eq!(read(&at("report.html"), 9).expect("a plain file"), b"new");
        let left = std::fs::read_dir(folder.path()).expect("there").count();
        assert_eq!(left, 4, "no temporary file is left");
    }

    #[test]
    fn what_is_not_kept_is_gone() {
        let folder = tempfile::tempdir().expect("a directory");
        let mut fresh = Fresh::next_to(&folder.path().join("a.zip")).expect("made");
        fresh.write_all(b"half").expect("written");
        drop(fresh);
        assert_eq!(std::fs::read_dir(folder.path()).expect("there").count(), 0);
    }

    #[test]
    fn text_is_decoded_by_its_byte_order_mark_or_rejected_with_its_line() {
        for bytes in [
            &b"a\xc3\xa9"[..],
            b"\xef\xbb\xbfa\xc3\xa9",
            b"\xff\xfea\0\xe9\0",
            b"\xfe\xff\0a\0\xe9",
        ] {
            assert_eq!(decode(bytes).expect("text"), "aé", "{bytes:?}");
        }
        for (bytes, cause) in [
            (&b"a\n# \xe9\n"[..], "line 2 is not UTF-8"),
            (b"a\0b\0", "line 1 is not UTF-8"),
            (b"\xff\xfea\0b", "line 1 is not UTF-16LE"),
        ] {
            assert!(decode(bytes).expect_err(cause).to_string().contains(cause), "{cause}");
        }
    }
}
