//! The append-only file in which `nightly`, `shrink` and `fuzz` record their progress.
//!
//! A journal is JSON lines: a header object that begins with `format` and `version`, then one line
//! for each record. The callers define the other fields.
//!
//! - A record is on disk when [`Journal::append`] returns.
//! - A file that is cut at any byte loses only the record that the cut falls in. If that is the
//!   header, the journal has not begun.
//! - Reading never changes the file. Appending first removes an incomplete last line, under a lock,
//!   so several processes can append to one journal.
//! - A file of another format or version is rejected, not overwritten.

use crate::CampaignError;
use run_directory::plain_file;
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};
use std::{
    fs::{File, OpenOptions},
    io::{self, Read, Write},
    marker::PhantomData,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

/// The longest line. Parsed JSON can take several times the memory of its text.
const LINE_BYTES_MAX: usize = 16 << 20;

/// A kind of journal, whose header is an `H` and whose records are `R`s.
#[derive(Debug)]
pub struct Format<H, R> {
    /// The header's `format`.
    pub name: &'static str,
    /// The header's `version`.
    pub version: u32,
    /// The first version that can still be read.
    pub oldest_version: u32,
    /// The size of the largest file.
    pub bytes_max: u64,
    /// What messages call such a file.
    pub noun: &'static str,
    /// What a user can do about a file that is rejected.
    pub advice: &'static str,
    pub types: PhantomData<(H, R)>,
}

/// The complete lines of a journal.
#[derive(Debug, PartialEq)]
pub struct Contents<H, R> {
    pub header: H,
    pub records: Vec<R>,
}

/// The writing end of a journal.
#[derive(Debug)]
pub struct Journal<R> {
    path: PathBuf,
    /// The line that a file gets if it has none.
    header: Vec<u8>,
    records: PhantomData<R>,
}

/// The fields that every header has.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Kind {
    pub format: String,
    pub version: u32,
}

impl<H: DeserializeOwned, R: DeserializeOwned> Format<H, R> {
    /// Reads a journal; `None` if it is missing or has not begun.
    pub fn read(&self, path: &Path) -> Result<Option<Contents<H, R>>, CampaignError> {
        let rejected = |reason: String| {
            CampaignError::Malformed(format!("{}: {reason}; {}", path.display(), self.advice))
        };
        if path.symlink_metadata().is_ok_and(|it| it.is_file() && it.len() > self.bytes_max) {
            return Err(rejected(format!("it exceeds the limit of {} MiB", self.bytes_max >> 20)));
        }
        let bytes = match plain_file::read(path, self.bytes_max) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            read => read.map_err(|error| CampaignError::Unreadable(path.into(), error))?,
        };
        let contents = self.parse(&bytes).map_err(rejected)?;
        if complete(&bytes).len() < bytes.len() {
            let path = path.display();
            text::note(format_args!("{path}: ignoring the last line, which a crash truncated"));
        }
        Ok(contents)
    }

    /// Parses a journal; `None` if it has not begun. The error is the reason for rejecting it.
    pub fn parse(&self, bytes: &[u8]) -> Result<Option<Contents<H, R>>, String> {
        let foreign = || format!("not a {} of this version", self.noun);
        let mut lines = (1..).zip(complete(bytes).split_inclusive(|byte| *byte == b'\n'));
        let Some(first) = lines.next() else {
            let ours = format!(r#"{{"format":"{}""#, self.name);
            // A file system may fill in zeros for data that a power failure lost.
            let is_ours = ours.bytes().zip(bytes).all(|(ours, &byte)| byte == ours || byte == 0);
            return if is_ours { Ok(None) } else { Err(foreign()) };
        };
        let kind: Kind = serde_json::from_slice(first.1).map_err(|_| foreign())?;
        if kind.format != self.name || !(self.oldest_version..=self.version).contains(&kind.version)
        {
            return Err(foreign());
        }
        let header = parsed(first)?;
        Ok(Some(Contents { header, records: lines.map(parsed).collect::<Result<_, _>>()? }))
    }
}

impl<R: Serialize> Journal<R> {
    /// Prepares to append to a file that [`Format::read`] accepted, or to a new one. It writes
    /// nothing yet.
    pub fn at(path: &Path, header: &impl Serialize) -> Result<Self, CampaignError> {
        Ok(Self { path: path.to_owned(), header: line(header)?, records: PhantomData })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Writes the header, unless the file has one.
    pub fn begin(&self) -> io::Result<()> {
        self.write(&[])
    }

    /// Appends a record, after the header if the file has none.
    pub fn append(&self, record: &R) -> io::Result<()> {
        self.write(&line(record)?)
    }

    fn write(&self, line: &[u8]) -> io::Result<()> {
        let mut options = OpenOptions::new();
        let options = options.create(true).read(true).append(true);
        let mut file = plain_file::open_with(&self.path, options)?;
        // A file system without locks still serves a single writer.
        let _ = file.lock();
        let header = if repair(&mut file)? == 0 { &self.header[..] } else { &[] };
        file.write_all(&[header, line].concat())?;
        file.sync_data()
    }
}

/// Returns a journal's bytes without an incomplete last line. A line that lacks only its line
/// break is complete, since no other prefix of an object is JSON.
fn complete(bytes: &[u8]) -> &[u8] {
    let last = bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
    if serde_json::from_slice::<IgnoredAny>(&bytes[last..]).is_ok() {
        bytes
    } else {
        &bytes[..last]
    }
}

/// Makes a file end with a complete line and its line break. Returns the length of what it kept.
fn repair(file: &mut File) -> io::Result<u64> {
    let length = file.metadata()?.len();
    let mut last = *b"\n";
    if let Some(at) = length.checked_sub(1) {
        file.read_exact_at(&mut last, at)?;
    }
    if last == *b"\n" {
        return Ok(length);
    }
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes)?;
    let kept = complete(&bytes).len();
    if kept == bytes.len() {
        file.write_all(b"\n")?;
    } else {
        file.set_len(kept as u64)?;
    }
    Ok(kept as u64)
}

fn line(value: &impl Serialize) -> serde_json::Result<Vec<u8>> {
    let mut line = serde_json::to_vec(value)?;
    line.push(b'\n');
    Ok(line)
}

fn parsed<T: DeserializeOwned>((number, line): (usize, &[u8])) -> Result<T, String> {
    if line.len() > LINE_BYTES_MAX {
        return Err(format!("line {number} exceeds the limit of {} MiB", LINE_BYTES_MAX >> 20));
    }
    serde_json::from_slice(line).map_err(|error| format!("line {number}: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use std::fs;

    const FORMAT: Format<Kind, Value> = Format {
        name: "test",
        version: 1,
        oldest_version: 1,
        bytes_max: 32 << 20,
        noun: "test journal",
        advice: "remove it",
        types: PhantomData,
    };

    fn journal(directory: &Path) -> Journal<Value> {
        let header = Kind { format: FORMAT.name.into(), version: FORMAT.version };
        Journal::at(&directory.join("journal.jsonl"), &header).expect("JSON")
    }

    fn records(path: &Path) -> Vec<Value> {
        let bytes = fs::read(path).expect("readable");
        FORMAT.parse(&bytes).expect("accepted").map_or_default(|it| it.records)
    }

    #[test]
    fn a_cut_at_any_byte_loses_only_its_record_and_the_journal_continues() {
        let directory = tempfile::tempdir().expect("a directory");
        let journal = journal(directory.path());
        let written = [json!({ "a": "1 → 2 👍\n" }), json!({ "b": { "c": [12] } }), json!({})];
        let mut ends = Vec::new();
        for record in &written {
            journal.append(record).expect("appended");
            ends.push(fs::read(journal.path()).expect("readable").len() - 1);
        }
        let whole = fs::read(journal.path()).expect("readable");
        for cut in 0..=whole.len() {
            fs::write(journal.path(), &whole[..cut]).expect("written");
            let mut kept = written[..ends.partition_point(|end| *end <= cut)].to_vec();
            assert_eq!(records(journal.path()), kept, "cut at {cut}");
            kept.push(json!({ "next": cut }));
            journal.append(&json!({ "next": cut })).expect("appended");
            assert_eq!(records(journal.path()), kept, "cut at {cut}");
        }
    }

    #[test]
    fn concurrent_writers_share_one_header_and_lose_nothing() {
        let directory = tempfile::tempdir().expect("a directory");
        std::thread::scope(|scope| {
            for writer in 0..8 {
                let journal = journal(directory.path());
                scope
                    .spawn(move || journal.append(&json!({ "writer": writer })).expect("appended"));
            }
        });
        assert_eq!(records(journal(directory.path()).path()).len(), 8);
    }

    #[test]
    fn other_files_damage_and_excess_are_rejected_with_the_cause() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let rejected = |cause: &str| {
            let error = FORMAT.read(file.path()).expect_err(cause);
            assert!(
                matches!(&error, CampaignError::Malformed(it) if it.contains(cause)),
                "{error}"
            );
        };
        let after_header = |rest: &str| format!("{{\"format\":\"test\",\"version\":1}}\n{rest}\n");
        for (text, cause) in [
            ("my notes".to_owned(), "not a test journal"),
            (after_header("{}").replace('1', "2"), "not a test journal"),
            (after_header("{}").replace("test", "other"), "not a test journal"),
            (after_header("{}\n{\"a\n{}"), "line 3: "),
            (after_header(&"[".repeat(200)), "recursion limit"),
            (after_header(&" ".repeat(LINE_BYTES_MAX)), "line 2 exceeds the limit of 16 MiB"),
        ] {
            fs::write(file.path(), text).expect("written");
            rejected(cause);
        }
        file.as_file().set_len(FORMAT.bytes_max + 1).expect("extended");
        rejected("it exceeds the limit of 32 MiB");
    }
}
