//! The one reader of the servers' logs in a run directory.
//!
//! Only the samples of the cluster relate the logs' wall clock to the run's, so without samples no
//! line has a time.

mod facts;
mod files;
mod line;
mod messages;
mod region_text;
mod repetition;

pub(crate) use facts::facts;
pub use facts::visit_logged_events;
pub use line::{Line, format_line};
pub use repetition::{Repetition, repetitions};

use crate::timeline::samples;
use line::Times;
use run_directory::RunDirectory;
use std::ops::RangeInclusive;

/// A line of a server's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogEntry<'a> {
    /// Nanoseconds since the run's start by the server's clock, or 0 before the start.
    pub at_ns: u64,
    /// The server's name, such as `store-4` or `pd1`.
    pub server: &'a str,
    /// The server's id, if it is a store.
    pub store: Option<u64>,
    /// The region that the line is about.
    pub region: Option<u64>,
    /// The level, such as `INFO`.
    pub level: &'a str,
    /// The path below the run directory.
    pub file: &'a str,
    /// The line's number, from 1.
    pub line: u64,
    /// The beginning of the message.
    pub message: &'a str,
    /// The whole line.
    pub raw: &'a str,
}

/// Visits every line, server by server.
pub fn visit_logs(run: &RunDirectory, mut visitor: impl FnMut(LogEntry<'_>)) {
    visit_logs_during(run, &(0..=u64::MAX), &mut visitor);
}

/// Visits the lines of a time span, and does not parse the others.
pub fn visit_logs_during(
    run: &RunDirectory,
    during: &RangeInclusive<u64>,
    visitor: &mut dyn FnMut(LogEntry<'_>),
) {
    let (clock, mut times) = (samples::clock(run), Times::default());
    for log in files::list(run) {
        // A timeline's gaps name the logs that cannot be read.
        let _ = log.read(|number, head, text| {
            let at_ns =
                times.of(head).and_then(|it| log.run_ns(&clock, it)).map(|it| it.max(0) as u64);
            if let Some(at_ns) = at_ns.filter(|it| during.contains(it))
                && let raw = String::from_utf8_lossy(text)
                && let Some(line) = Line::parse(&raw)
            {
                visitor(LogEntry {
                    at_ns,
                    server: &log.server,
                    store: log.store,
                    region: line.region(),
                    level: &line.level,
                    file: &log.name,
                    line: number,
                    message: line.message(),
                    raw: &raw,
                });
            }
            clock.is_known()
        });
    }
}

/// Visits the fatal lines up to their backtraces, each with its file's name. This needs no samples.
pub fn visit_fatal_lines(run: &RunDirectory, visitor: &mut dyn FnMut(&str, &str)) {
    for log in files::list(run) {
        let _ = log.read(|_, head, text| {
            if head.is_fatal {
                let text = String::from_utf8_lossy(text);
                let end = text.find(" [backtrace=").or_else(|| text.find(r#","backtrace":"#));
                visitor(log.name.trim_start_matches("logs/"), &text[..end.unwrap_or(text.len())]);
            }
            true
        });
    }
}
