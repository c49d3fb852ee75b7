//! Text logs of Jepsen and its history.txt: process, type, f and value, one event a line.
//!
//! ```text
//! INFO  jepsen.util - 3 <tab> :invoke <tab> :cas <tab> [1 2]
//! INFO [2018-02-04 22:14:17,146] jepsen worker 4 - jepsen.util 4 <tab> :fail <tab> :cas <tab> [1 2] <tab> :timeout
//! 2021-02-26 23:39:01,300{GMT} <tab> INFO <tab> [jepsen worker 1] jepsen.util: 1 <tab> :ok <tab> :write <tab> 2
//! :nemesis <tab> :info <tab> :start <tab> nil
//! ```
//!
//! In: text, and the user's word on the kind of values. Out: events. An event is recognised by its
//! columns: a process, then its type. Columns are separated by tabs, or by blanks if the logger's
//! name or the beginning of the line precedes them. Other lines of a log are skipped. A file whose
//! first event begins its line is a history.txt: only the continuation of an error may stand
//! between its events, or a comment. A value without quotes extends to the end of its column.

use std::borrow::Cow;
use std::io::Read;

use super::Imported;
use super::importer::{Importer, Syntax};
use super::raw::{EventType, RawEvent, RawProcess, Reading};
use super::time_fields;
use crate::edn::{Dialect, Edn, EdnError, Kind, Parser};
use crate::error::{MalformedReason, ReadError, excerpt};
use crate::limits::{EVENT_BYTES_MAX, Limit};
use crate::window::Window;

const KINDS: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];
/// Jepsen's namespaces that log operations, the newer one last.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

/// Reads a text log. `independent` is true if values are `[key value]`, false if they are not;
/// `None` lets the file decide.
pub fn read_text_log(text: &str, independent: Option<bool>) -> Imported {
    importer(Window::new(text.as_bytes()), independent).collect()
}

pub(crate) fn importer(window: Window<'_>, independent: Option<bool>) -> Importer<'_> {
    let reading = Reading::LOG;
    Importer::new(Box::new(Log { window, lines: Lines::default() }), reading, independent)
}

/// Returns true if this line of a text is an event.
pub(crate) fn is_event_line(line: &str) -> bool {
    Columns::of(line).is_some()
}

struct Log<'a> {
    window: Window<'a>,
    lines: Lines,
}

/// What the next line's meaning depends on.
#[derive(Default)]
struct Lines {
    /// True if the first event began its line; `None` before it.
    is_bare: Option<bool>,
    /// True if the last event had an error, whose text may continue.
    had_error: bool,
    /// The written numbers, keywords and symbols, each after a newline.
    written: Vec<u8>,
    /// True once a value of several words without quotes was written.
    has_phrases: bool,
}

impl Syntax for Log<'_> {
    fn read(&mut self, raw: &mut RawEvent) -> Result<bool, ReadError> {
        let (first_line, mut skipped) = (self.window.line_at(0), 0);
        while skipped < EVENT_BYTES_MAX {
            let rest = self.window.rest();
            let blank = rest.len() - rest.trim_ascii_start().len();
            let newline = memchr::memchr(self.window.newline(), &rest[blank..]);
            if newline.is_none() && self.window.extend()? {
                continue;
            }
            let rest = self.window.rest();
            let end = newline.map_or(rest.len(), |newline| blank + newline + 1);
            if blank == end {
                return Ok(false);
            }
            raw.reset(self.window.line_at(blank));
            let is_event = match (self.lines.parse(&rest[blank..end], raw), newline) {
                (Ok(is_event), _) => is_event,
                (Err(reason), Some(_)) => return Err(raw.malformed(reason)),
                (Err(_), None) => return Err(ReadError::TornTail { line: raw.line }),
            };
            self.window.consume(end);
            if is_event && newline.is_none() {
                if self.lines.may_be_cut(raw) {
                    return Err(ReadError::TornTail { line: raw.line });
                }
                // The column of an error may be missing.
                raw.has_error |= raw.kind == EventType::Fail;
            }
            if is_event {
                return Ok(true);
            }
            skipped += end;
        }
        Err(Limit::EventSize.at(first_line))
    }

    fn source(&mut self) -> &mut dyn Read {
        &mut self.window.source
    }
}

impl Lines {
    /// Parses a line into `raw`. Returns false if it is not an event.
    fn parse(&mut self, bytes: &[u8], raw: &mut RawEvent) -> Result<bool, MalformedReason> {
        let line = std::str::from_utf8(bytes);
        let line = line.map_or_else(|_| String::from_utf8_lossy(bytes), Cow::Borrowed);
        let Some(columns) = Columns::of(&line) else {
            if self.is_bare == Some(true) && !self.had_error && !is_blank_or_comment(&line) {
                let line = excerpt(bytes.trim_ascii());
                let reason = format!("not an event (process, type, f and value): {line}");
                return Err(MalformedReason::Shape(reason));
            }
            return unknown_kind(&line)
                .map_or(Ok(false), |kind| Err(MalformedReason::UnknownType(kind.to_owned())));
        };
        self.is_bare.get_or_insert(columns.is_bare);
        let parsed = columns.event(raw, &mut self.has_phrases)?;
        // Different bytes would become the same replacement character.
        if matches!(line, Cow::Owned(_)) && parsed.contains(char::REPLACEMENT_CHARACTER) {
            return Err(MalformedReason::Shape("the event's value is not UTF-8 text".to_owned()));
        }
        self.had_error = raw.has_error;
        if raw.kind == EventType::Invoke {
            let pair = raw.value().tuple().filter(|_| raw.f == "cas");
            for value in pair.as_ref().map_or(&[raw.value()][..], |pair: &[_; 2]| pair) {
                if is_unterminated(*value) {
                    self.written.push(b'\n');
                    value.write(&mut self.written);
                }
            }
        }
        Ok(true)
    }

    /// Returns true if a last line without a newline may end inside its value, because a longer
    /// value with the same beginning was written.
    fn may_be_cut(&self, raw: &RawEvent) -> bool {
        let seen = raw.value().text();
        let is_longer = |written: &[u8]| written.len() > seen.len() && written.starts_with(&seen);
        raw.kind == EventType::Ok
            && !raw.has_error
            && is_unterminated(raw.value())
            && self.written.split(|byte| *byte == b'\n').any(is_longer)
    }
}

fn is_blank_or_comment(line: &str) -> bool {
    let line = line.trim_start();
    line.is_empty() || line.starts_with(['#', ';']) || line.starts_with("//")
}

/// Returns true if nothing in a value's text marks its end.
fn is_unterminated(value: Edn<'_>) -> bool {
    matches!(value.kind(), Kind::Number | Kind::Keyword | Kind::Symbol | Kind::Literal)
}

/// The columns of an event.
#[derive(Debug)]
struct Columns<'a> {
    process: &'a str,
    kind: &'a str,
    /// The text after the columns.
    rest: &'a str,
    /// True if nothing precedes the columns.
    is_bare: bool,
    /// The text before the columns.
    prefix: &'a str,
}

impl<'a> Columns<'a> {
    fn of(line: &'a str) -> Option<Self> {
        let ends_word = |rest: &str| rest.chars().next().is_none_or(char::is_whitespace);
        let (at, kind) = line.match_indices(':').find_map(|(at, _)| {
            let kind = KINDS.into_iter().find(|kind| line[at..].starts_with(kind))?;
            ends_word(&line[at + kind.len()..]).then_some((at, kind))
        })?;
        let before = line[..at].trim_end();
        let is_tabbed = line[before.len()..at].contains('\t');
        let is_parted = before.len() < at;
        let begin = before.trim_end_matches(|c: char| !c.is_whitespace()).len();
        let process = &before[begin..];
        let logger = line[..begin].trim();
        let is_bare = logger.is_empty();
        let is_name = process.starts_with(char::is_alphabetic)
            && !LOGGERS.iter().any(|it| process.starts_with(it));
        let is_process = process.parse::<i128>().is_ok()
            || process.len() > 1 && process.starts_with(':')
            || process == "nemesis"
            || is_name && (is_bare || is_logger(logger));
        let is_event = is_parted && is_process && (is_tabbed || is_bare || is_logger(logger));
        let rest = &line[at + kind.len()..];
        is_event.then(|| Self { process, kind: &kind[1..], rest, is_bare, prefix: logger })
    }

    /// Parses the event of the columns, and returns the text of its function and value. A failed or
    /// unknown operation may have anything as its value.
    fn event(
        &self,
        raw: &mut RawEvent,
        has_phrases: &mut bool,
    ) -> Result<&'a str, MalformedReason> {
        raw.kind = EventType::named(self.kind.as_bytes())?;
        raw.logged_ns = time_fields::logged_ns(self.prefix);
        raw.process = self.process.parse().map_or(RawProcess::Named, RawProcess::Number);
        if raw.process == RawProcess::Named {
            let name = raw.tape.atom(Kind::Symbol, self.process.trim_start_matches(':').as_bytes());
            raw.set_name(name);
        }
        let mut parser = Parser::new(self.rest.trim_end().as_bytes(), Dialect::Edn);
        let field = |parser: &mut Parser<'_>, raw: &mut RawEvent| {
            parser.value(&mut raw.tape).map_err(|error| {
                MalformedReason::Shape(match error {
                    EdnError::Torn => "the line lacks a field".to_owned(),
                    EdnError::Exceeds(limit) => limit.to_string(),
                    EdnError::Unexpected(reason) => reason,
                })
            })
        };
        let f = field(&mut parser, raw);
        if raw.process == RawProcess::Named {
            raw.set_f(f.clone().unwrap_or_default());
            if !raw.is_client_s() {
                // The text of a fault may go on on the next lines.
                raw.has_error = true;
                return Ok("");
            }
        }
        let f = f?;
        if !matches!(raw.tape.get(f).kind(), Kind::Keyword | Kind::Symbol) {
            return Err(MalformedReason::Shape(format!("expected a keyword: {}", raw.tape.get(f))));
        }
        let has_meaning = matches!(raw.kind, EventType::Invoke | EventType::Ok);
        let start = parser.offset();
        match field(&mut parser, raw) {
            Ok(value) => raw.value = value,
            Err(reason) if has_meaning => return Err(reason),
            Err(_) => raw.has_error = true,
        }
        raw.set_f(f);
        let mut end = parser.offset();
        let more = self.rest.get(end..).and_then(|it| it.split('\t').next()).unwrap_or_default();
        let is_phrase = has_meaning
            && is_unterminated(raw.value())
            && !more.trim_end().trim_end_matches(',').is_empty();
        if is_phrase {
            end += more.len();
            let phrase = self.rest.get(start..end).unwrap_or_default().trim();
            *has_phrases |= raw.kind == EventType::Invoke && !raw.is_read();
            if !*has_phrases && raw.kind == EventType::Ok {
                return Err(MalformedReason::Shape(format!(
                    "{} may be one value, or a value and a remark: quote the value, or put a tab \
                     before the remark",
                    excerpt(phrase.as_bytes())
                )));
            }
            raw.value = raw.tape.atom(Kind::Symbol, phrase.as_bytes());
        }
        let error = self.rest.get(end..).unwrap_or_default().trim();
        raw.error = (!error.is_empty()).then(|| excerpt(error.as_bytes()));
        raw.has_error |= raw.error.is_some();
        raw.is_denied = error == "false";
        Ok(self.rest.get(..end).filter(|_| has_meaning).unwrap_or_default())
    }
}

fn is_logger(before: &str) -> bool {
    let name = before.trim_end_matches(|c: char| c == '-' || c == ':' || c.is_whitespace());
    LOGGERS.iter().any(|logger| name.ends_with(logger))
}

/// The type of a line that is logged as an event and has an unknown type.
fn unknown_kind(line: &str) -> Option<&str> {
    let (process, rest) = line.split_once("\t:")?;
    let begin = process.rfind(char::is_whitespace)?;
    let is_number = process[begin..].trim().parse::<i128>().is_ok();
    (is_number && is_logger(&process[..begin])).then(|| rest.split_whitespace().next())?
}
