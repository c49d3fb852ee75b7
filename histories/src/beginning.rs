//! Detects a history's format by parsing its beginning.
//!
//! In: a source, and the format if the user named it. Out: the format and the layout of its JSON,
//! or the reason that it is no history. It reads on until the format is clear, however few bytes
//! arrive at once, and however many lines a log has before its first event.

use std::borrow::Cow;
use std::io::{self, BufRead};

use crate::compressed;
use crate::edn::{Dialect, EdnError, Parser, is_comment};
use crate::error::{ReadError, excerpt};
use crate::import::text_log::is_event_line;
use crate::limits::{EVENT_BYTES_MAX, Limit};
use crate::peeked::Peeked;
use crate::source::Format;

/// The number of bytes read first.
const FIRST_BYTES: usize = 64 << 10;
/// The number of fields of a JSON object that are looked at.
const FIELDS_MAX: usize = 1_000;
/// The number of comments and markers that may precede the first event of EDN or JSON.
const PREAMBLE_MAX: usize = 200;

/// The format of a history, and its layout.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Beginning {
    pub(crate) format: Format,
    /// True if every event is one line, in our own format. Otherwise the JSON is laid out in
    /// another way.
    pub(crate) is_lines: bool,
}

/// Examines the beginning of a source.
pub(crate) fn look(
    source: &mut Peeked<impl BufRead>,
    named: Option<Format>,
) -> Result<Beginning, ReadError> {
    let mut bytes = FIRST_BYTES;
    hold(source, bytes)?;
    if let Some(what) = compressed::archive(source.held()) {
        return Err(ReadError::Foreign { reason: format!("it is {what}") });
    }
    if let Some(reason) = no_text(source.held()) {
        return Err(ReadError::Foreign { reason: reason.to_owned() });
    }
    // Its line break stays, and with it the numbers of all lines.
    source.advance(banner_length(source.held()));
    loop {
        let is_all = hold(source, bytes)?;
        let text = std::str::from_utf8(source.held());
        let text = text.map_or_else(|_| String::from_utf8_lossy(source.held()), Cow::Borrowed);
        let text = text.trim_start();
        let recognised = match named {
            _ if text.is_empty() => Recognised::More,
            Some(Format::Log) if !has_event(text, is_all) => Recognised::More,
            // Only the layout is unknown.
            Some(format) => match json(text, is_all) {
                _ if format != Format::Jsonl => Recognised::Is(format, true),
                Recognised::Is(Format::Jsonl, is_lines)
                | Recognised::Perhaps(Format::Jsonl, is_lines) => Recognised::Is(format, is_lines),
                Recognised::More => Recognised::More,
                _ => Recognised::Is(format, true),
            },
            None => guess(text, is_all),
        };
        match recognised {
            Recognised::Is(format, is_lines) => return Ok(Beginning { format, is_lines }),
            Recognised::Foreign(reason) => return Err(ReadError::Foreign { reason }),
            _ if is_all => return Err(ReadError::Foreign { reason: nothing_found(text, named) }),
            _ if bytes >= EVENT_BYTES_MAX => return Err(Limit::EventSize.at(1)),
            _ => bytes *= 2,
        }
    }
}

/// Returns the length of a first line such as `=== history ===`, or 0 if there is none.
fn banner_length(text: &[u8]) -> usize {
    let is_banner = [b"==", b"--", b"**"].iter().any(|start| text.starts_with(*start));
    let end = memchr::memchr2(b'\n', b'\r', text).filter(|_| is_banner);
    end.filter(|end| !is_event_line(&String::from_utf8_lossy(&text[..*end]))).unwrap_or(0)
}

/// Buffers this many bytes. A compressed file whose end is missing ends there.
fn hold(source: &mut Peeked<impl BufRead>, bytes: usize) -> io::Result<bool> {
    match source.hold(bytes) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof && !source.held().is_empty() => {
            Ok(true)
        }
        held => held,
    }
}

/// The result of examining a beginning.
enum Recognised {
    /// The format, and true if every event is one line.
    Is(Format, bool),
    /// The format, and true if every event is one line, unless the file is a log that only begins
    /// like it.
    Perhaps(Format, bool),
    /// The file is something else.
    Foreign(String),
    /// The file is not of the tried kind.
    No,
    /// The beginning is too short to decide.
    More,
}

/// The reason that bytes are no text; `None` if they are text.
fn no_text(beginning: &[u8]) -> Option<&'static str> {
    match beginning {
        [] => Some("the file is empty"),
        _ if beginning.contains(&0) => Some("it is binary data, or text that is not UTF-8"),
        _ => None,
    }
}

fn nothing_found(text: &str, named: Option<Format>) -> String {
    if text.is_empty() {
        return "the file contains only whitespace".to_owned();
    }
    let no_log = "no line is an event (such as \"0 :invoke :read nil\" in a Jepsen log)";
    if named == Some(Format::Log) {
        return no_log.to_owned();
    }
    format!(
        "{no_log}, and it does not start like history.jsonl, EDN, or an etcd or tipocket history"
    )
}

/// Returns true if a line of a text is an event of a log. The last line may be cut.
fn has_event(text: &str, is_all: bool) -> bool {
    let whole = if is_all { text.len() } else { text.rfind('\n').unwrap_or(0) };
    text[..whole].lines().any(is_event_line)
}

fn guess(text: &str, is_all: bool) -> Recognised {
    let recognised = match json(text, is_all) {
        Recognised::No => edn(text, is_all),
        recognised => recognised,
    };
    if matches!(recognised, Recognised::Is(..) | Recognised::More) {
        return recognised;
    }
    // A log may begin with lines of JSON or EDN that are no events.
    if has_event(text, is_all) {
        return Recognised::Is(Format::Log, true);
    }
    if let Some(format) = after_preamble(text, is_all) {
        return Recognised::Is(format, true);
    }
    match recognised {
        Recognised::Perhaps(format, is_lines) if is_all => Recognised::Is(format, is_lines),
        Recognised::Foreign(reason) if is_all => Recognised::Foreign(reason),
        _ => Recognised::More,
    }
}

/// Detects Jepsen's events in JSON or EDN behind comments, and behind maps that are no events.
fn after_preamble(mut text: &str, is_all: bool) -> Option<Format> {
    for _ in 0..PREAMBLE_MAX {
        text = if text.starts_with(';') || is_comment(text.as_bytes(), Dialect::Json) {
            text.split_once(['\n', '\r'])?.1
        } else {
            let map = text.strip_prefix('[').unwrap_or(text).trim_start();
            &map[map.starts_with('{').then(|| Object::of(map).end)??..]
        };
        text = text.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
        match (json(text, is_all), edn(text, is_all)) {
            (Recognised::Is(Format::Json, _), _) => return Some(Format::Json),
            (Recognised::No, Recognised::Is(format, _)) => return Some(format),
            _ => {}
        }
    }
    None
}

/// Detects a format of JSON objects by the fields of the first object.
fn json(text: &str, is_all: bool) -> Recognised {
    let more = if is_all { Recognised::No } else { Recognised::More };
    let in_array = text.strip_prefix('[');
    let object = in_array.unwrap_or(text).trim_start();
    let Some(inner) = object.strip_prefix('{') else {
        return if object.is_empty() { more } else { Recognised::No };
    };
    match inner.trim_start().chars().next() {
        Some('"') => {}
        None => return more,
        Some(_) => return Recognised::No,
    }
    let first = Object::of(object);
    let known = first.fields.iter().find_map(|field| match *field {
        "format" | "index" => Some(Format::Jsonl),
        "action" => Some(Format::Tipocket),
        "ClientId" | "ClientID" | "Input" | "Call" | "Output" | "Return" => Some(Format::Etcd),
        _ => None,
    });
    let has = |names: &[&str]| names.iter().all(|name| first.fields.contains(name));
    // Our own events without their header are not ordered by their lines, as Jepsen's are.
    let is_ours = has(&["format"]) || has(&["index", "time", "key"]);
    if first.end.is_some() && !is_ours && (has(&["type", "process"]) || has(&["type", "value"])) {
        return Recognised::Is(Format::Json, true);
    }
    let recognised = |format: Format, is_lines: bool| {
        let is_event = match (format, first.end) {
            (_, None) => true,
            (Format::Tipocket, _) => has(&["action", "proc"]),
            (Format::Etcd, _) => has(&["Input", "Call"]),
            (_, Some(end)) => {
                has(&["format"]) && object[..end].contains("jepsen-tikv")
                    || has(&["index", "process", "type"])
            }
        };
        if is_event {
            Recognised::Is(format, is_lines)
        } else {
            Recognised::Perhaps(format, is_lines)
        }
    };
    match (known, first.end) {
        (Some(Format::Jsonl), Some(end)) => {
            let rest = &object[end..];
            let line = rest.find('\n').map_or(rest, |newline| &rest[..newline]);
            if line.len() == rest.len() && line.trim().is_empty() && !is_all {
                return Recognised::More;
            }
            let is_lines =
                in_array.is_none() && line.trim().is_empty() && !object[..end].contains('\n');
            recognised(Format::Jsonl, is_lines)
        }
        (Some(Format::Jsonl), None) if !is_all => Recognised::More,
        (Some(format), _) => recognised(format, true),
        (None, Some(_)) if first.fields.is_empty() => Recognised::No,
        (None, Some(_)) if first.fields.contains(&"Responses") => Recognised::Foreign(
            "it contains etcd's watches: check operations.json instead".to_owned(),
        ),
        (None, Some(_)) => Recognised::Foreign(format!(
            "its JSON has the fields {}, which match neither history.jsonl nor Jepsen, etcd or \
             tipocket events",
            excerpt(first.fields.join(", ").as_bytes())
        )),
        (None, None) => more,
    }
}

/// The fields of a JSON object's beginning.
struct Object<'a> {
    fields: Vec<&'a str>,
    /// The offset of the object's end, if it is there.
    end: Option<usize>,
}

impl<'a> Object<'a> {
    fn of(text: &'a str) -> Self {
        let mut object = Self { fields: Vec::new(), end: None };
        let (mut depth, mut string_from, mut is_escaped) = (0_u64, None, false);
        let mut last_string = "";
        for (at, byte) in text.bytes().enumerate() {
            if let Some(from) = string_from {
                match byte {
                    _ if is_escaped => is_escaped = false,
                    b'\\' => is_escaped = true,
                    b'"' => {
                        last_string = &text[from..at];
                        string_from = None;
                    }
                    _ => {}
                }
                continue;
            }
            match byte {
                b'"' => string_from = Some(at + 1),
                b':' if depth == 1 && object.fields.len() < FIELDS_MAX => {
                    object.fields.push(last_string);
                }
                b'{' | b'[' => depth += 1,
                b'}' | b']' => {
                    depth = depth.saturating_sub(1);
                    if depth == 0 {
                        object.end = Some(at + 1);
                        break;
                    }
                }
                _ => {}
            }
        }
        object
    }
}

/// Detects EDN: a map, or a vector or list of maps.
fn edn(text: &str, is_all: bool) -> Recognised {
    let text = text.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
    if !text.starts_with(['[', '(', '{', '#', ';']) {
        return Recognised::No;
    }
    let mut parser = Parser::new(text.as_bytes(), Dialect::Edn);
    let mut is_map = false;
    // True for an event, false for an empty history or another map; `None` for any other value.
    let mut first = || {
        if matches!(parser.peek()?, Some(b'[' | b'(')) {
            parser.bracket();
            if matches!(parser.peek()?, Some(b']' | b')')) {
                return Ok(Some(false));
            }
        }
        let is_enclosed = text[..parser.offset()].contains(['[', '(']);
        if !parser.enter_map()? {
            return parser.skip().map(|_| None);
        }
        is_map = is_enclosed || parser.rest().starts_with(b":");
        let mut is_event = false;
        while let Some(name) = parser.field()? {
            let is_type = matches!(parser.skip()?, b":invoke" | b":ok" | b":fail" | b":info");
            is_event |= name == b"process" || name == b"type" && is_type;
        }
        Ok(Some(is_event))
    };
    match first() {
        Err(EdnError::Torn) if !is_all => Recognised::More,
        Ok(Some(true)) => Recognised::Is(Format::Edn, true),
        // The reader of EDN reports these errors with their line.
        Ok(Some(false)) | Err(EdnError::Exceeds(_) | EdnError::Torn) => {
            Recognised::Perhaps(Format::Edn, true)
        }
        Err(EdnError::Unexpected(_)) if is_map => Recognised::Perhaps(Format::Edn, true),
        Ok(None) | Err(EdnError::Unexpected(_)) => Recognised::No,
    }
}
