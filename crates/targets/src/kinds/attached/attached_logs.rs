//! The logs of stores that somebody else started on this machine. Their lines of the run are copied
//! into its directory, where the judge finds those of our own stores.
//!
//! In: processes. Out: `logs/store-ID.log`. A store whose command line names no log file, or whose
//! log this user may not read, has none.

use crate::{
    observe::exits::{Circumstances, IncarnationLog, ProcessExit},
    process::ProcessIdentity,
    redaction::OwnKeys,
};
use nemesis::StoreId;
use std::{
    ffi::OsStr,
    fs::File,
    io::{Read, Seek, SeekFrom, Write},
    os::unix::ffi::OsStrExt,
    path::{Path, PathBuf},
};

/// The largest part of a log that is copied.
const BYTES_MAX: u64 = 64 << 20;

/// A store's log, and its length when the run began.
#[derive(Debug)]
pub struct AttachedLog {
    /// The store that writes it.
    pub store: StoreId,
    /// The only keys that may be quoted, if others use the store too.
    pub own_keys: Option<OwnKeys>,
    path: PathBuf,
    begun_at: u64,
}

impl AttachedLog {
    /// Finds the log of a process on this machine.
    pub fn of(store: StoreId, process: &ProcessIdentity) -> Option<Self> {
        let folder = PathBuf::from(format!("/proc/{}", process.pid));
        let command = std::fs::read(folder.join("cmdline")).ok()?;
        let directory = std::fs::read_link(folder.join("cwd")).ok()?;
        let path = directory.join(OsStr::from_bytes(log_file(&command)?));
        let begun_at = std::fs::metadata(&path).ok()?.len();
        Some(Self { store, own_keys: None, path, begun_at })
    }

    /// Diagnoses the exit of the process from the lines of the run.
    pub fn exit(&self) -> Option<ProcessExit> {
        let log = IncarnationLog::from_offset(&self.path, self.begun_at);
        let mut exit = log.diagnose(Circumstances::default())?;
        exit.log_tail = self.redacted(&exit.log_tail);
        exit.diagnosis.message = exit.diagnosis.message.map(|message| self.redacted(&message));
        Some(exit)
    }

    fn redacted(&self, lines: &str) -> String {
        self.own_keys.as_ref().map_or_else(|| lines.to_owned(), |keys| keys.redact_log(lines))
    }

    /// Copies what was written since the run began, the end of it if it is much.
    pub fn keep(&self, logs: &Path) -> std::io::Result<()> {
        let mut log = File::open(&self.path)?;
        let length = log.metadata()?.len();
        // A shorter file is a new one: the old one was rotated away.
        let begun_at = if length < self.begun_at { 0 } else { self.begun_at };
        let from = begun_at.max(length.saturating_sub(BYTES_MAX));
        log.seek(SeekFrom::Start(from.saturating_sub(1)))?;
        let mut bytes = Vec::new();
        log.take(BYTES_MAX + 1).read_to_end(&mut bytes)?;
        let text = String::from_utf8_lossy(&bytes);
        // The rest of a line has no labels by which its keys could be found.
        let lines = if from == 0 { &*text } else { text.split_once('\n').unwrap_or_default().1 };
        let mut copy = File::create_new(logs.join(format!("store-{}.log", self.store)))?;
        copy.write_all(self.redacted(lines).as_bytes())
    }
}

/// Returns the log file that a command line of TiKV names.
fn log_file(command: &[u8]) -> Option<&[u8]> {
    let mut words = command.split(|byte| *byte == 0);
    while let Some(word) = words.next() {
        if word == b"--log-file" || word == b"-f" {
            return words.next();
        }
        if let Some(path) = word.strip_prefix(b"--log-file=") {
            return Some(path);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_is_found_in_the_command_line() {
        for (command, named) in [
            ("tikv-server\0--addr=a\0--log-file=a/tikv.log\0", Some("a/tikv.log")),
            ("tikv-server\0--log-file\0/b.log\0", Some("/b.log")),
            ("tikv-server\0-f\0c.log\0", Some("c.log")),
            ("tikv-server\0--addr=a\0", None),
        ] {
            assert_eq!(log_file(command.as_bytes()), named.map(str::as_bytes));
        }
    }

    #[test]
    fn only_the_lines_of_the_run_are_copied_without_foreign_keys() {
        let place = tempfile::tempdir().expect("a folder");
        let path = place.path().join("tikv.log");
        std::fs::write(&path, "before\nduring key: alice\n").expect("written");
        let own_keys = Some(crate::redaction::tests::own_keys());
        let log = AttachedLog { store: 4, own_keys, path, begun_at: 7 };
        log.keep(place.path()).expect("copied");
        let copy = std::fs::read_to_string(place.path().join("store-4.log")).expect("a copy");
        assert_eq!(copy, "during key: ?\n");
    }
}
