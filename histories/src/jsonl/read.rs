//! Reads `history.jsonl` line by line; [`crate::jsonl`] specifies the format.
//!
//! In: bytes. Out: the header, then an iterator of events, each checked against the format and
//! against the [rules between events](crate::order). After the first error the iterator ends. It
//! keeps one line and one small entry per client.
//!
//! A torn tail is an outcome of its own, [`ReadError::TornTail`], after all events before it. A
//! judge of the history refuses it; a rescuer takes the events that are there and says so.

use std::fmt;
use std::io::{self, BufRead, Read};

use serde_json::{Map, Value as Json};

use crate::compressed;
use crate::error::{MalformedReason, ReadError};
use crate::event::{Event, Header};
use crate::jsonl::line::{self, LineError};
use crate::jsonl::{FORMAT, VERSION, segments};
use crate::limits::{EVENT_BYTES_MAX, Limit, has_too_many_elements, is_too_deep};
use crate::order::EventOrder;

/// Reads one history.
pub struct Reader<R> {
    source: R,
    header: Header,
    line: Vec<u8>,
    line_number: u64,
    order: EventOrder,
    ended: bool,
    is_compressed: bool,
}

impl<R: BufRead> Reader<R> {
    /// Reads the header.
    pub fn new(source: R) -> Result<Self, ReadError> {
        Self::behind(source, 0, false)
    }

    /// Reads the header after this many lines that were skipped. Errors in a compressed source may
    /// be damage of it.
    pub(crate) fn behind(source: R, lines: u64, is_compressed: bool) -> Result<Self, ReadError> {
        let mut reader = Self {
            source,
            header: Header::default(),
            line: Vec::new(),
            line_number: lines,
            order: EventOrder::new(),
            ended: false,
            is_compressed,
        };
        match reader.read_header() {
            Ok(()) => Ok(reader),
            Err(error) if is_compressed => Err(compressed::cause(error, &mut reader.source)),
            Err(error) => Err(error),
        }
    }

    fn read_header(&mut self) -> Result<(), ReadError> {
        if !self.next_line()? {
            return Err(ReadError::Foreign { reason: "the file is empty".to_owned() });
        }
        self.header = parse_header(&self.line)?;
        if segments::follows(&self.line).is_some_and(|before| before > 0) {
            return Err(ReadError::Foreign {
                reason: "it is a later segment of a history: the ones before it (history.jsonl.000001.zst and so on) \
                         come first"
                    .to_owned(),
            });
        }
        Ok(())
    }

    /// The header's free fields.
    pub fn header(&self) -> &Header {
        &self.header
    }

    /// True if the source is uncompressed on the way.
    pub(super) fn is_compressed(&self) -> bool {
        self.is_compressed
    }

    /// The source after the line read last, the state of the rules, and that line's number.
    pub(super) fn into_parts(self) -> (R, EventOrder, u64) {
        (self.source, self.order, self.line_number)
    }

    /// Reads the next line into `self.line`, without its newline; `false` at the end of the file.
    fn next_line(&mut self) -> Result<bool, ReadError> {
        self.line.clear();
        self.line_number += 1;
        let line = self.line_number;
        let read =
            (&mut self.source).take(EVENT_BYTES_MAX as u64).read_until(b'\n', &mut self.line);
        match read {
            Ok(0) => Ok(false),
            Ok(EVENT_BYTES_MAX) if !self.line.ends_with(b"\n") => Err(Limit::EventSize.at(line)),
            Ok(_) => Ok(true),
            // The end of a compressed file is missing.
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                Err(ReadError::TornTail { line })
            }
            Err(error) => Err(error.into()),
        }
    }

    fn next_event(&mut self) -> Result<Option<Event>, ReadError> {
        let mut gap = Gap::default();
        loop {
            if !self.next_line()? {
                return Ok(None);
            }
            if !says_nothing(&self.line) {
                break;
            }
            gap.widen(self.line_number, self.line.len())?;
        }
        let line = self.line_number;
        let whole = self.line.last() == Some(&b'\n');
        line::event(&self.line, &mut self.order)
            .map(Some)
            .map_err(|error| refusal(line, whole, error))
    }
}

/// The lines since the last event.
#[derive(Default)]
pub(super) struct Gap {
    first_line: Option<u64>,
    bytes: usize,
}

impl Gap {
    /// Adds bytes that begin on a line.
    pub(super) fn widen(&mut self, line: u64, bytes: usize) -> Result<(), ReadError> {
        let first_line = *self.first_line.get_or_insert(line);
        self.bytes += bytes;
        if self.bytes > EVENT_BYTES_MAX { Err(Limit::EventSize.at(first_line)) } else { Ok(()) }
    }
}

/// Returns true for the lines between events: empty ones, and the header of a further segment.
pub(super) fn says_nothing(line: &[u8]) -> bool {
    line.trim_ascii().is_empty() || segments::follows(line).is_some()
}

/// The error of a line. A line that does not end and does not parse was cut off.
pub(super) fn refusal(line: u64, whole: bool, error: LineError) -> ReadError {
    match error {
        LineError::Unparsable(_) if !whole => ReadError::TornTail { line },
        LineError::Unparsable(reason) => {
            ReadError::Malformed { line, reason: MalformedReason::Shape(reason) }
        }
        LineError::Malformed(reason) => ReadError::Malformed { line, reason },
    }
}

impl<R: BufRead> Iterator for Reader<R> {
    type Item = Result<Event, ReadError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.ended {
            return None;
        }
        let next = self.next_event().transpose();
        self.ended = !matches!(next, Some(Ok(_)));
        match next {
            Some(Err(error)) if self.is_compressed => {
                Some(Err(compressed::cause(error, &mut self.source)))
            }
            next => next,
        }
    }
}

impl<R> fmt::Debug for Reader<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Reader")
            .field("header", &self.header)
            .field("line_number", &self.line_number)
            .finish_non_exhaustive()
    }
}

pub(super) fn parse_header(line: &[u8]) -> Result<Header, ReadError> {
    let foreign = |reason: &str| ReadError::Foreign { reason: reason.to_owned() };
    if has_too_many_elements(line) {
        return Err(Limit::Elements.at(1));
    }
    if is_too_deep(line) {
        return Err(Limit::Depth.at(1));
    }
    let Ok(mut fields) = serde_json::from_slice::<Map<String, Json>>(line) else {
        return Err(foreign("the first line is not a JSON object"));
    };
    if fields.shift_remove("format") != Some(Json::from(FORMAT)) {
        return Err(foreign("the first line does not contain \"format\":\"jepsen-tikv history\""));
    }
    let Some(version) = fields.shift_remove("version") else {
        return Err(foreign("the first line has no \"version\""));
    };
    match version.as_u64() {
        Some(1..=VERSION) => Ok(Header { fields }),
        Some(found) => Err(ReadError::Version { found }),
        None => Err(foreign("the first line's \"version\" is not a version number")),
    }
}
