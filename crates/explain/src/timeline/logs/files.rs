//! Finds the logs of a run and their servers, and reads their lines within limits.
//!
//! A link is never followed. Its name only shows that two names belong to one server.

use super::{
    line::{Head, Line, Times},
    messages::STARTED,
};
use crate::timeline::{clock::WallClock, offsets::Offsets};
use run_directory::{RunDirectory, plain_file};
use std::{
    collections::BTreeMap,
    io::{self, BufRead, BufReader, Read},
    path::PathBuf,
};

pub(super) const FILES_MAX: usize = 1_000;
/// The number of bytes that are read of all logs together.
const BYTES_MAX: u64 = 4_000_000_000;
const LINE_BYTES_MAX: u64 = 16 << 20;
/// A store logs its id within this many bytes of its first start.
const STARTUP_BYTES_MAX: u64 = 256 << 10;

#[derive(Debug)]
pub(super) struct LogFile {
    path: PathBuf,
    /// The path below the run directory.
    pub name: String,
    /// `store-4`, `pd1`, or the stem of any other log.
    pub server: String,
    pub store: Option<u64>,
    /// The time of its first line.
    pub first_ms: Option<u64>,
    pub length: u64,
    /// How far its server's clock was ahead of the tester's.
    ahead_ns: i64,
    bytes_max: u64,
}

/// How the reading of a log ended.
#[derive(Debug)]
pub(super) enum End {
    Whole,
    /// The file ends within a line.
    Torn,
    /// A limit was reached after this many bytes.
    Limit(u64),
}

/// Returns the logs by server, with the rotated files of each in order of time.
pub(super) fn list(run: &RunDirectory) -> Vec<LogFile> {
    let folder = run.path().join("logs");
    if !folder.symlink_metadata().is_ok_and(|it| it.is_dir()) {
        return Vec::new();
    }
    let (mut logs, mut stores) = (Vec::new(), BTreeMap::new());
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        let (Some(server), Ok(metadata)) = (server_of(&name), entry.metadata()) else { continue };
        if let Ok(target) = path.read_link() {
            let store = target.to_str().and_then(server_of).and_then(store_named);
            stores.extend(store.map(|it| (server.to_owned(), it)));
        } else if metadata.is_file() && logs.len() < FILES_MAX {
            let (server, name, length) =
                (server.to_owned(), format!("logs/{name}"), metadata.len());
            let bytes_max = STARTUP_BYTES_MAX;
            let mut log = LogFile {
                path,
                name,
                server,
                store: None,
                first_ms: None,
                length,
                ahead_ns: 0,
                bytes_max,
            };
            (log.first_ms, log.store) = log.startup();
            stores.extend(log.store.map(|it| (log.server.clone(), it)));
            logs.push(log);
        }
    }
    let offsets = Offsets::read(run);
    for log in &mut logs {
        log.store = log.store.or(stores.get(&log.server).copied()).or(store_named(&log.server));
        if let Some(store) = log.store {
            log.server = format!("store-{store}");
        }
        log.ahead_ns = offsets.ahead_ns(&log.server);
    }
    logs.sort_by(|a, b| (&a.server, a.first_ms, &a.name).cmp(&(&b.server, b.first_ms, &b.name)));
    // A copy of the run directory may have turned a link into a second file.
    logs.dedup_by(|a, b| (&a.server, a.first_ms, a.length) == (&b.server, b.first_ms, b.length));
    share(&mut logs);
    logs
}

/// Divides the bytes to read, so that a huge log costs only its own lines.
fn share(logs: &mut [LogFile]) {
    let mut by_length: Vec<&mut LogFile> = logs.iter_mut().collect();
    by_length.sort_by_key(|it| it.length);
    let (mut left, count) = (BYTES_MAX, by_length.len());
    for (done, log) in by_length.into_iter().enumerate() {
        log.bytes_max = log.length.min(left / (count - done) as u64);
        left -= log.bytes_max;
    }
}

/// Returns `tikv` for `tikv.log`, `tikv.output.log`, `tikv.log.1` and
/// `tikv-2026-12-21T07-47-47.611.log`.
fn server_of(file_name: &str) -> Option<&str> {
    const STAMP: &str = "-0000-00-00T00-00-00.000";
    let stem = file_name.split_once(".log")?.0.trim_end_matches(".output");
    let is_stamp = |it: &str| it.replace(|digit: char| digit.is_ascii_digit(), "0") == STAMP;
    let rotated = stem.split_at_checked(stem.len().saturating_sub(STAMP.len()));
    Some(rotated.filter(|it| is_stamp(it.1)).map_or(stem, |it| it.0))
}

fn store_named(server: &str) -> Option<u64> {
    server.strip_prefix("store-")?.parse().ok()
}

impl LogFile {
    /// Converts a time in this log to the run's clock.
    pub fn run_ns(&self, clock: &WallClock, at_ms: u64) -> Option<i64> {
        clock.run_ns(at_ms.saturating_add_signed(-(self.ahead_ns / 1_000_000)))
    }

    /// Visits each line in a known format with its number, while the visitor returns true.
    pub fn read(&self, mut visitor: impl FnMut(u64, &Head<'_>, &[u8]) -> bool) -> io::Result<End> {
        let file = plain_file::open(&self.path)?.take(self.bytes_max);
        let mut source = BufReader::with_capacity(64 << 10, file);
        let (mut line, mut number, mut read) = (Vec::new(), 0, 0);
        loop {
            line.clear();
            source.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut line)?;
            (number, read) = (number + 1, read + line.len() as u64);
            let is_whole = line.pop_if(|it| *it == b'\n').is_some();
            // A field of a torn line may be missing, but a crash is worth knowing anyway.
            let head = Head::of(&line).filter(|it| is_whole || it.is_fatal);
            if !head.is_none_or(|it| visitor(number, &it, &line)) || !is_whole {
                let end = if is_whole || line.is_empty() { End::Whole } else { End::Torn };
                return Ok(if read < self.length { End::Limit(read) } else { end });
            }
        }
    }

    /// Returns the time of the first line, and the store's id if the log states it.
    fn startup(&self) -> (Option<u64>, Option<u64>) {
        let (mut first_ms, mut store) = (None, None);
        // An error is reported when the log is read for its facts.
        let _ = self.read(|_, head, text| {
            first_ms = first_ms.or_else(|| Times::default().of(head));
            if head.message.starts_with(STARTED.as_bytes()) {
                store = Line::parse(&String::from_utf8_lossy(text)).and_then(|it| it.own_store());
            }
            store.is_none()
        });
        (first_ms, store)
    }
}
