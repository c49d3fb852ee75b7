//! Diagnoses the exit of a server from the log of its last incarnation.
//!
//! In: a log, marked when the process starts, and the circumstances of the exit. Out: a
//! [`ProcessExit`]. Restarts append to one log, so lines before the mark are never read. `record`
//! finds the FATAL or panic record, `cause` decides who is responsible.

mod cause;
mod record;

pub use cause::Circumstances;
pub(crate) use record::IN_METHOD;

use histories::fault::ExitDiagnosis;
use run_directory::plain_file;
use std::{
    io::{Read, Seek, SeekFrom},
    path::{Path, PathBuf},
    time::Instant,
};

/// The number of bytes searched at the end of a file.
const SEARCHED_BYTES: u64 = 8 << 20;
/// The number of lines quoted from the end of a file.
const TAIL_LINES: usize = 5;
/// The number of characters quoted of a line, which may go on with a backtrace.
const LINE_MAX: usize = 400;

/// An exit that no injected fault excuses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProcessExit {
    /// The cause, and the server's record of it.
    pub diagnosis: ExitDiagnosis,
    /// The file with that record.
    pub recorded_in: Option<PathBuf>,
    /// The last lines of the incarnation.
    pub(crate) log_tail: String,
    /// The time when the exit was detected.
    pub(crate) detected: Instant,
}

/// The files that one incarnation of a server writes, each with the offset of its first line.
#[derive(Debug, Clone, Default)]
pub struct IncarnationLog(Vec<(PathBuf, u64)>);

impl IncarnationLog {
    /// A log from an offset on, and all of the output file next to it.
    pub fn from_offset(log: &Path, offset: u64) -> Self {
        Self(vec![(log.to_owned(), offset), (log.with_extension("output.log"), 0)])
    }

    /// Marks the current end of a log and of the output file next to it.
    pub fn from_now(log: &Path) -> Self {
        let mut marked = Self::from_offset(log, 0);
        for (file, offset) in &mut marked.0 {
            *offset = file.metadata().map_or(0, |it| it.len());
        }
        marked
    }

    /// Follows a file to its new name. The server reuses the old name when it rotates the log.
    pub fn renamed(&mut self, old: &Path, new: &Path) {
        if let Some(at) = self.0.iter().position(|(file, _)| file == old) {
            self.0.insert(at, (new.to_owned(), self.0[at].1));
        }
    }

    /// Returns the first FATAL or panic record, not yet classified, and its file.
    pub fn record(&self) -> Option<(ExitDiagnosis, PathBuf)> {
        self.texts().find_map(|(file, text)| Some((record::first(&text)?, file.to_owned())))
    }

    pub(crate) fn has_line(&self, line: &str) -> bool {
        self.texts().any(|(_, text)| text.lines().any(|it| it == line))
    }

    /// Returns the last lines of the log, then those of the output.
    pub fn tail(&self) -> String {
        let mut tail = String::new();
        for (_, text) in self.texts() {
            let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
            for line in &lines[lines.len().saturating_sub(TAIL_LINES)..] {
                tail.extend(line.chars().take(LINE_MAX).chain(['\n']));
            }
        }
        tail
    }

    /// Diagnoses the exit of the process; `None` if an injected fault excuses it.
    pub fn diagnose(&self, circumstances: Circumstances) -> Option<ProcessExit> {
        let detected = Instant::now();
        let (record, recorded_in) = self.record().unzip();
        let mut diagnosis = record.unwrap_or_default();
        diagnosis.kind = cause::of(diagnosis.message.as_deref(), circumstances)?;
        if diagnosis.kind.is_finding() && diagnosis.message.is_none() {
            diagnosis.message = circumstances.signal.map(|it| format!("terminated by {it}"));
        }
        Some(ProcessExit { diagnosis, recorded_in, log_tail: self.tail(), detected })
    }

    fn texts(&self) -> impl Iterator<Item = (&Path, String)> {
        self.0.iter().filter_map(|(file, offset)| Some((&**file, read_from(file, *offset).ok()?)))
    }
}

fn read_from(file: &Path, offset: u64) -> std::io::Result<String> {
    let mut file = plain_file::open(file)?;
    let length = file.metadata()?.len();
    // A shorter file is a new one: the old one was rotated away.
    let offset = if length < offset { 0 } else { offset };
    file.seek(SeekFrom::Start(offset.max(length.saturating_sub(SEARCHED_BYTES))))?;
    let mut bytes = Vec::new();
    file.take(SEARCHED_BYTES).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_older_incarnation_is_neither_quoted_nor_blamed() {
        let dir = tempfile::tempdir().expect("a directory");
        let (path, old) = (dir.path().join("store-4.log"), "[t] [FATAL] [a.rs:1] [old]\n");
        std::fs::write(&path, old).expect("written");
        std::fs::write(path.with_extension("output.log"), "panic: old\n").expect("written");
        let log = IncarnationLog::from_now(&path);
        std::fs::write(&path, format!("{old}new\n")).expect("written");
        let exit = log.diagnose(Circumstances::default()).expect("no excuse");
        assert_eq!((exit.diagnosis, &*exit.log_tail), (ExitDiagnosis::default(), "new\n"));
    }
}
