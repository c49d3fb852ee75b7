//! Finds the messages that a server kept repeating during a span of time, but not before.
//!
//! Lines are alike if their region and their message agree, apart from numbers. A *burst* is a
//! series of such lines without a long silence. It may begin before the span, since a stall is often
//! noticed late, but one that was there when the run began is the server's routine.

use super::{
    files::{self, LogFile},
    line::{Head, Line, Times},
};
use crate::timeline::{LogRef, clock::WallClock, samples, units::SECOND};
use memchr::{memchr2, memmem};
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::{collections::HashMap, ops::RangeInclusive};

/// The fewest lines within the span.
const TIMES_MIN: u64 = 5;
/// A burst has this many times the lines that preceded it.
const GROWTH_MIN: u64 = 4;
/// The number of bytes that tell messages apart, and of messages that are followed for one server.
const MESSAGE_BYTES_MAX: usize = 100;
const MESSAGES_MAX: usize = 30_000;
/// Longer lines are ignored. With the limit above, this bounds the memory.
const LINE_BYTES_MAX: usize = 8 << 10;
/// The number of results for each server.
const KEPT_MAX: usize = 50;

/// A message that a server kept repeating.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Repetition {
    /// The server's name, such as `store-4` or `pd1`.
    pub server: String,
    /// The server's id, if it is a store.
    pub store: Option<u64>,
    /// The region that the lines are about.
    pub region: Option<u64>,
    /// True if their level is above INFO.
    pub(crate) is_warning: bool,
    /// The number of lines.
    pub times: u64,
    /// The time of the first.
    pub since_ns: u64,
    /// The first.
    pub log: LogRef,
}

#[derive(Default)]
struct Burst {
    /// The lines of earlier bursts.
    earlier: u64,
    times: u64,
    first_ns: u64,
    last_ns: u64,
    within: u64,
    /// The file, number and text of the first line.
    first: (usize, u64, Vec<u8>),
}

/// Returns each server's repeated messages, the most frequent first. It reads every log once.
pub fn repetitions(run: &RunDirectory, span: &RangeInclusive<u64>) -> Vec<Repetition> {
    let (clock, logs) = (samples::clock(run), files::list(run));
    let servers = logs.chunk_by(|a, b| a.server == b.server).filter(|_| clock.is_known());
    servers.flat_map(|files| of_server(files, &clock, span)).collect()
}

fn of_server(files: &[LogFile], clock: &WallClock, span: &RangeInclusive<u64>) -> Vec<Repetition> {
    let length_ns = span.end().saturating_sub(*span.start());
    let silence_ns = (length_ns / 4).max(SECOND);
    let mut bursts: HashMap<Vec<u8>, Burst> = HashMap::new();
    let (mut times, mut key) = (Times::default(), Vec::new());
    let finder = memmem::FinderRev::new("region_id");
    for (file, log) in files.iter().enumerate() {
        // A timeline's gaps name the logs that cannot be read.
        let _ = log.read(|number, head, text| {
            let Some(at_ns) = times.of(head).and_then(|it| log.run_ns(clock, it)) else {
                return true;
            };
            let at_ns = at_ns.max(0) as u64;
            identify(head, &finder, &mut key);
            if !bursts.contains_key(&key) && bursts.len() < MESSAGES_MAX {
                bursts.insert(key.clone(), Burst::default());
            }
            let burst = bursts.get_mut(&key).filter(|_| text.len() <= LINE_BYTES_MAX);
            let Some(burst) = burst else { return true };
            let is_new = burst.times == 0 || at_ns > burst.last_ns.saturating_add(silence_ns);
            if is_new && at_ns > *span.end() {
                return true;
            }
            if is_new {
                let (earlier, first) = (burst.earlier + burst.times, (file, number, text.to_vec()));
                *burst = Burst { earlier, first, first_ns: at_ns, ..Burst::default() };
            }
            (burst.times, burst.last_ns) = (burst.times + 1, at_ns);
            burst.within += u64::from(span.contains(&at_ns));
            true
        });
    }
    let stands_out = |it: &Burst| {
        let covered_ns = it.last_ns.min(*span.end()).saturating_sub(it.first_ns.max(*span.start()));
        it.within >= TIMES_MIN
            && covered_ns >= length_ns / 3
            && it.first_ns > SECOND
            && it.times >= it.earlier * GROWTH_MIN
    };
    let mut all: Vec<Burst> = bursts.into_values().filter(stands_out).collect();
    all.sort_by_key(|it| (std::cmp::Reverse(it.times), it.first.0, it.first.1));
    all.iter().take(KEPT_MAX).filter_map(|it| described(files, it)).collect()
}

/// Makes the key of a line: its message without digits, and the number after its last `region_id`.
fn identify(head: &Head<'_>, finder: &memmem::FinderRev<'_>, key: &mut Vec<u8>) {
    let message = &head.message[..head.message.len().min(MESSAGE_BYTES_MAX)];
    let message = &message[..memchr2(b'"', b';', message).unwrap_or(message.len())];
    let end = memmem::find(message, b"] [").filter(|_| !head.message.starts_with(b"["));
    key.clear();
    key.extend(message[..end.unwrap_or(message.len())].iter().filter(|it| !it.is_ascii_digit()));
    if let Some(at) = finder.rfind(head.message) {
        let value = head.message[at + finder.needle().len()..].iter();
        key.extend(
            value.skip_while(|it| b"\"=: ".contains(it)).take_while(|it| it.is_ascii_digit()),
        );
    }
}

fn described(files: &[LogFile], burst: &Burst) -> Option<Repetition> {
    let (log, text) = (&files[burst.first.0], String::from_utf8_lossy(&burst.first.2));
    let line = Line::parse(&text)?;
    Some(Repetition {
        server: log.server.clone(),
        store: log.store,
        region: line.region(),
        is_warning: !matches!(&*line.level, "INFO" | "DEBUG" | "TRACE"),
        times: burst.times,
        since_ns: burst.first_ns,
        log: LogRef { file: log.name.clone(), line: burst.first.1, text: line.quote() },
    })
}
