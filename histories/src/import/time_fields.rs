//! The times of home-made histories: under other names than `:time`, as dates, or as the start and
//! end of a whole operation.

use super::raw::{EventType, RawEvent};
use crate::edn::{Kind, NodeId};
use jiff::{Timestamp, civil::DateTime, tz::Offset};

/// The fields of an event that may hold a time.
#[derive(Debug, Default)]
pub(super) struct TimeFields {
    other: NodeId,
    start: NodeId,
    end: NodeId,
}

/// Where a file has its times. Its first operation decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TimeSource {
    /// In `:time`, or nowhere.
    Usual,
    OtherName,
    StartAndEnd,
}

impl TimeFields {
    /// Returns the place for a field of this name, which may end in a unit.
    pub(super) fn slot(&mut self, name: &[u8]) -> Option<&mut NodeId> {
        let mut words = name.split(|byte| matches!(byte, b'_' | b'-'));
        let slot = match words.next()? {
            b"time" | b"timestamp" | b"ts" | b"t" => &mut self.other,
            b"start" | b"begin" | b"call" | b"invoke" => &mut self.start,
            b"end" | b"finish" | b"return" | b"complete" => &mut self.end,
            _ => return None,
        };
        // `start-ts` is a transaction's timestamp, not a time.
        words.all(|it| matches!(it, b"time" | b"ns" | b"us" | b"ms" | b"s")).then_some(slot)
    }

    /// A time that only a completion has may be the database's timestamp, so it is not used.
    pub(super) fn source(&self, first: &RawEvent) -> TimeSource {
        let has = |id| {
            let field = first.tape.get(id);
            field.kind() == Kind::Number || date_ns(field.atom()).is_some()
        };
        match first.kind {
            _ if !first.time().is_nil() => TimeSource::Usual,
            EventType::Invoke if has(self.other) => TimeSource::OtherName,
            EventType::Invoke => TimeSource::Usual,
            _ if has(self.start) && (has(self.end) || first.kind != EventType::Ok) => {
                TimeSource::StartAndEnd
            }
            _ => TimeSource::Usual,
        }
    }

    /// Gives the event its time. If it is a whole operation, it becomes the invocation, and the
    /// completion is returned.
    pub(super) fn apply(&self, source: TimeSource, raw: &mut RawEvent) -> Option<RawEvent> {
        let is_whole =
            source == TimeSource::StartAndEnd && raw.is_known() && raw.kind != EventType::Invoke;
        let time = match source {
            TimeSource::Usual => raw.time,
            TimeSource::OtherName => self.other,
            TimeSource::StartAndEnd => self.start,
        };
        raw.time = as_number(raw, time);
        is_whole.then(|| {
            let mut completion = raw.clone();
            completion.time = as_number(&mut completion, self.end);
            raw.kind = EventType::Invoke;
            completion
        })
    }
}

/// Replaces a date by its nanoseconds.
fn as_number(raw: &mut RawEvent, id: NodeId) -> NodeId {
    let time = raw.tape.get(id);
    match (time.kind() == Kind::Text).then(|| date_ns(time.atom())).flatten() {
        Some(ns) => raw.tape.atom(Kind::Number, ns.to_string().as_bytes()),
        None => id,
    }
}

/// Parses an ISO 8601 date and time. One without an offset is taken as UTC.
fn date_ns(text: &[u8]) -> Option<i128> {
    let text = std::str::from_utf8(text).ok().filter(|it| it.contains(':'))?;
    let civil = || Offset::UTC.to_timestamp(text.parse::<DateTime>().ok()?).ok();
    text.parse::<Timestamp>().ok().or_else(civil).map(Timestamp::as_nanosecond)
}

/// Finds the date and time in the prefix of a log's line.
pub(super) fn logged_ns(prefix: &str) -> Option<i128> {
    let date = &prefix[prefix.find(|it: char| it.is_ascii_digit())?..];
    let length = date.find(|it: char| !it.is_ascii_digit() && !"-:.,T ".contains(it));
    date_ns(date[..length.unwrap_or(date.len())].trim_end_matches([' ', '-', ':']).as_bytes())
}
