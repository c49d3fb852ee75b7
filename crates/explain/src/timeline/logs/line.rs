//! A line of the log format that TiKV, PD and the embedded servers share, as text or JSON:
//!
//! ```text
//! [2026/12/21 07:47:47.611 +00:00] [INFO] [raft.rs:1228] ["became leader at term 6"] [region_id=48]
//! {"time":"2026/12/21 07:47:47.611 +00:00","level":"INFO","message":"…","region_id":48}
//! ```

use histories::log_fields::{group, unquoted};
use jiff::Timestamp;
use memchr::{memchr, memchr_iter, memmem};
use serde_json::{Map, Value};
use std::borrow::Cow;

/// The embedded stores have no fields, so they describe a region after this in the message.
const REGION_FOLLOWS: &str = "; region ";

/// A parsed line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line<'a> {
    time: Cow<'a, str>,
    pub(crate) level: Cow<'a, str>,
    message: Cow<'a, str>,
    fields: Fields<'a>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Fields<'a> {
    Text(&'a str),
    Json(Map<String, Value>),
}

impl<'a> Line<'a> {
    /// Returns None if the text has neither format.
    pub fn parse(mut text: &'a str) -> Option<Self> {
        if text.starts_with('{') {
            let fields: Map<String, Value> = serde_json::from_str(text).ok()?;
            let field = |name| Some(Cow::Owned(fields.get(name)?.as_str()?.to_owned()));
            let (time, level, message) = (field("time")?, field("level")?, field("message")?);
            return Some(Self { time, level, message, fields: Fields::Json(fields) });
        }
        let (time, level) = (group(&mut text)?.into(), group(&mut text)?.into());
        let (_caller, message) = (group(&mut text)?, plain(group(&mut text)?));
        Some(Self { time, level, message, fields: Fields::Text(text) })
    }

    /// The time in milliseconds since 1970.
    pub fn at_ms(&self) -> Option<u64> {
        parse_time(&self.time)
    }

    /// The beginning of the message.
    pub fn message(&self) -> &str {
        crate::timeline::units::cut(self.whole_message())
    }

    /// The message, visibly shortened if it is long.
    pub(crate) fn quote(&self) -> String {
        crate::timeline::units::quoted(self.whole_message())
    }

    fn whole_message(&self) -> &str {
        self.described_in_message().map_or(&self.message, |it| it.0)
    }

    /// The region that the line is about.
    pub fn region(&self) -> Option<u64> {
        self.number("region_id").or_else(|| self.number("region-id"))
    }

    /// The id of the store that writes the log, if this is the line that begins its work.
    pub fn own_store(&self) -> Option<u64> {
        self.number("store_id").filter(|_| self.message == super::messages::STARTED)
    }

    pub(crate) fn number(&self, name: &str) -> Option<u64> {
        self.field(name)?.parse().ok()
    }

    /// The description of a region, in the first of these fields or else in the message.
    pub(crate) fn description(&self, names: &[&str]) -> Option<Cow<'_, str>> {
        let field = names.iter().find_map(|it| self.field(it));
        field.or_else(|| Some(self.described_in_message()?.1.into()))
    }

    fn described_in_message(&self) -> Option<(&str, &str)> {
        self.message.split_once(REGION_FOLLOWS).filter(|it| it.1.starts_with("id: "))
    }

    /// The value of a field.
    pub fn field(&self, name: &str) -> Option<Cow<'_, str>> {
        match self.fields {
            Fields::Text(mut rest) => std::iter::from_fn(|| group(&mut rest)).find_map(|field| {
                let after = field.trim_start_matches('"').strip_prefix(name)?;
                after.trim_start_matches('"').strip_prefix('=').map(plain)
            }),
            Fields::Json(ref fields) => {
                let value = fields.get(name)?;
                Some(value.as_str().map_or_else(|| value.to_string().into(), Cow::Borrowed))
            }
        }
    }
}

fn plain(text: &str) -> Cow<'_, str> {
    if text.contains('\\') { unquoted(text).into() } else { text.trim_matches('"').into() }
}

/// Returns a line of the text format, with its newline. `at_ms` counts from 1970.
pub fn format_line(at_ms: u64, message: &str, region: Option<u64>) -> String {
    let at = Timestamp::from_millisecond(at_ms as i64).unwrap_or_default();
    let (at, message) = (at.strftime("%Y/%m/%d %H:%M:%S%.3f"), Value::from(message));
    let region = region.map_or_else(String::new, |id| format!(" [region_id={id}]"));
    format!("[{at} +00:00] [INFO] [<unknown>] [{message}]{region}\n")
}

/// The parts of a line that decide whether it is worth parsing.
pub(super) struct Head<'a> {
    time: &'a [u8],
    pub is_fatal: bool,
    /// The line from the first character of its message on.
    pub message: &'a [u8],
}

impl<'a> Head<'a> {
    pub fn of(line: &'a [u8]) -> Option<Self> {
        let (time, level, message) = match line.first()? {
            b'[' => {
                let mut ends = memchr_iter(b']', line);
                let (time, level, caller) = (ends.next()?, ends.next()?, ends.next()?);
                let message = line.get(caller + 3..)?;
                let message = message.strip_prefix(b"\"").unwrap_or(message);
                (&line[1..time], line.get(time + 3..level)?, message)
            }
            b'{' => {
                let after = |name: &[u8]| Some(&line[memmem::find(line, name)? + name.len()..]);
                let time = after(br#""time":""#)?;
                (&time[..memchr(b'"', time)?], after(br#""level":""#)?, after(br#""message":""#)?)
            }
            _ => return None,
        };
        Some(Self { time, is_fatal: level.starts_with(b"FATAL"), message })
    }
}

/// Reads the times of successive lines, and parses a date only once a minute.
#[derive(Default)]
pub(super) struct Times {
    minute: String,
    zone: String,
    minute_ms: u64,
}

impl Times {
    /// Returns milliseconds since 1970.
    pub fn of(&mut self, head: &Head<'_>) -> Option<u64> {
        let time = std::str::from_utf8(head.time).ok()?;
        let (minute, zone) = (time.get(..17)?, time.get(23..)?);
        let number = |range| time.get::<std::ops::Range<usize>>(range)?.parse::<u64>().ok();
        let within_ms = number(17..19)? * 1_000 + number(20..23)?;
        if minute != self.minute || zone != self.zone {
            let minute_ms = parse_time(time)?.checked_sub(within_ms)?;
            *self = Self { minute: minute.to_owned(), zone: zone.to_owned(), minute_ms };
        }
        Some(self.minute_ms + within_ms)
    }
}

fn parse_time(time: &str) -> Option<u64> {
    let at = Timestamp::strptime("%Y/%m/%d %H:%M:%S%.f %:z", time).ok()?;
    u64::try_from(at.as_millisecond()).ok()
}
