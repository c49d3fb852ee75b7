//! Reads a history fast: batches of lines, parsed on all threads while the batch before them is
//! delivered.
//!
//! In: a [`Reader`] behind its header. Out: every event, in order, to one listener. The events,
//! errors and line numbers are exactly those of the reader's iterator.
//!
//! Parsing needs no order, so rayon's current pool parses pieces of a batch. The [rules between
//! events](crate::order) and the listener need the order, so one thread at a time goes through the
//! batch before. Three batches are in memory: one delivered, one parsed, one read from the file. No
//! thread waits for another one, so a pool of one thread works as well.

use std::io::{self, BufRead};

use rayon::prelude::*;

use crate::borrowed::{EventRef, OutcomeRef, WhatRef};
use crate::compressed;
use crate::error::{MalformedReason, ReadError};
use crate::event::{Attempt, Process};
use crate::jsonl::line;
use crate::jsonl::plain_line::{Kind, PlainLine};
use crate::jsonl::read::{Gap, Reader, refusal, says_nothing};
use crate::limits::{EVENT_BYTES_MAX, Limit};
use crate::order::EventOrder;

/// The number of bytes read at once, unless a line is longer.
const BATCH_BYTES: usize = 4 << 20;
/// The smallest piece in which a batch is parsed, in bytes.
const PIECE_BYTES: usize = 256 << 10;

/// A batch of complete lines, unchanged from the file.
#[derive(Default)]
struct Batch {
    bytes: Vec<u8>,
    /// The number of bytes that are lines; the bytes after them are old.
    filled: usize,
    pieces: Vec<Piece>,
    /// The reason that there is nothing after these lines.
    end: Option<End>,
}

enum End {
    File,
    Error(io::Error),
    LongLine,
}

/// The reason that the lines of a batch are not passed on.
enum Stop<E> {
    /// A line is no event.
    Line(ReadError),
    /// The listener refused an event.
    Listener(E),
}

/// Some lines of a batch, parsed.
#[derive(Default)]
struct Piece {
    start: usize,
    end: usize,
    lines: Vec<Parsed>,
    /// Those of its plain lines.
    attempts: Vec<Attempt>,
}

enum Parsed {
    Plain(PlainLine),
    /// The offsets of its beginning and end, its newline included.
    Other(u32, u32),
    /// The numbers of blank lines and of their bytes.
    Blank(u32, u32),
}

impl<R: BufRead + Send> Reader<R> {
    /// Passes every remaining event to the listener, up to the first error, the listener's or our
    /// own.
    pub fn visit<E: From<ReadError> + Send>(
        self,
        mut listener: impl FnMut(EventRef<'_>) -> Result<(), E> + Send,
    ) -> Result<(), E> {
        self.visit_with_attempts(|event, _| listener(event))
    }

    /// Like [`Self::visit`], with the attempts of each event.
    pub(crate) fn visit_with_attempts<E: From<ReadError> + Send>(
        self,
        mut listener: impl FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E> + Send,
    ) -> Result<(), E> {
        let is_compressed = self.is_compressed();
        let (mut source, mut order, mut line) = self.into_parts();
        let (mut left_over, mut gap) = (Vec::new(), Gap::default());
        let [mut visited, mut parsed, mut read] = [(); 3].map(|()| Batch::default());
        visited.read(&mut source, &mut left_over);
        visited.parse();
        if visited.end.is_none() {
            parsed.read(&mut source, &mut left_over);
        }
        loop {
            let is_last = visited.end.is_some();
            let (result, ()) = rayon::join(
                || visited.visit(&mut order, &mut line, &mut gap, &mut listener),
                || {
                    if !is_last {
                        let has_more = parsed.end.is_none();
                        rayon::join(
                            || parsed.parse(),
                            || {
                                if has_more {
                                    read.read(&mut source, &mut left_over);
                                }
                            },
                        );
                    }
                },
            );
            match result {
                Ok(()) => {}
                Err(Stop::Listener(error)) => return Err(error),
                Err(Stop::Line(error)) if is_compressed => {
                    return Err(compressed::cause(error, &mut source).into());
                }
                Err(Stop::Line(error)) => return Err(error.into()),
            }
            match visited.end.take() {
                None => {}
                Some(End::File) => return Ok(()),
                Some(End::LongLine) => return Err(Limit::EventSize.at(line + 1).into()),
                Some(End::Error(error)) if error.kind() == io::ErrorKind::UnexpectedEof => {
                    // The end of a compressed file is missing.
                    return Err(ReadError::TornTail { line: line + 1 }.into());
                }
                Some(End::Error(error)) => return Err(ReadError::from(error).into()),
            }
            std::mem::swap(&mut visited, &mut parsed);
            std::mem::swap(&mut parsed, &mut read);
        }
    }
}

impl Batch {
    /// Fills the batch with whole lines. The bytes after the last line are left over for the next
    /// batch.
    fn read(&mut self, source: &mut impl BufRead, left_over: &mut Vec<u8>) {
        let wanted = BATCH_BYTES.max(left_over.len() * 2).min(EVENT_BYTES_MAX);
        if self.bytes.len() < wanted {
            self.bytes.resize(wanted, 0);
        }
        self.bytes[..left_over.len()].copy_from_slice(left_over);
        self.filled = left_over.len();
        left_over.clear();
        self.end = None;
        loop {
            while self.filled < self.bytes.len() && self.end.is_none() {
                match source.read(&mut self.bytes[self.filled..]) {
                    Ok(0) => self.end = Some(End::File),
                    Ok(bytes) => self.filled += bytes,
                    Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                    Err(error) => self.end = Some(End::Error(error)),
                }
            }
            if matches!(self.end, Some(End::File)) {
                return;
            }
            let last = memchr::memrchr(b'\n', &self.bytes[..self.filled]);
            let is_cut_short = matches!(self.end, Some(End::Error(_)));
            let lines = match last {
                Some(newline) => newline + 1,
                None if is_cut_short => 0,
                None if self.filled >= EVENT_BYTES_MAX => {
                    (self.filled, self.end) = (0, Some(End::LongLine));
                    return;
                }
                None => {
                    let longer = (self.bytes.len() * 2).min(EVENT_BYTES_MAX);
                    self.bytes.resize(longer, 0);
                    continue;
                }
            };
            left_over.extend_from_slice(&self.bytes[lines..self.filled]);
            self.filled = lines;
            return;
        }
    }

    /// Parses every line, in parallel.
    fn parse(&mut self) {
        let bytes = &self.bytes[..self.filled];
        let mut pieces = 0;
        let mut start = 0;
        while start < bytes.len() {
            let from = (start + PIECE_BYTES).min(bytes.len());
            let newline = memchr::memchr(b'\n', &bytes[from..]);
            let end = newline.map_or(bytes.len(), |newline| from + newline + 1);
            if self.pieces.len() == pieces {
                self.pieces.push(Piece::default());
            }
            let piece = &mut self.pieces[pieces];
            (piece.start, piece.end) = (start, end);
            pieces += 1;
            start = end;
        }
        self.pieces.truncate(pieces);
        self.pieces.par_iter_mut().for_each(|piece| piece.parse(bytes));
    }

    /// Passes every line in order to the listener. `line` is the number of the line before the
    /// first.
    fn visit<E>(
        &self,
        order: &mut EventOrder,
        line: &mut u64,
        gap: &mut Gap,
        listener: &mut impl FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        let bytes = &self.bytes[..self.filled];
        for (piece, parsed) in
            self.pieces.iter().flat_map(|it| std::iter::repeat(it).zip(&it.lines))
        {
            *line += 1;
            match parsed {
                Parsed::Plain(plain) => {
                    let malformed =
                        |reason| Stop::Line(ReadError::Malformed { line: *line, reason });
                    let event = plain_event(plain, bytes, order).map_err(malformed)?;
                    listener(event, plain.attempts.of(&piece.attempts)).map_err(Stop::Listener)?;
                    *gap = Gap::default();
                }
                Parsed::Blank(lines, bytes) => {
                    gap.widen(*line, *bytes as usize).map_err(Stop::Line)?;
                    *line += u64::from(*lines) - 1;
                }
                Parsed::Other(start, end) => {
                    let text = &bytes[*start as usize..*end as usize];
                    if says_nothing(text) {
                        gap.widen(*line, text.len()).map_err(Stop::Line)?;
                        continue;
                    }
                    *gap = Gap::default();
                    let whole = text.last() == Some(&b'\n');
                    let event = line::event(text, order);
                    let malformed = |error| Stop::Line(refusal(*line, whole, error));
                    let event = event.map_err(malformed)?;
                    listener(event.borrowed(), &event.attempts).map_err(Stop::Listener)?;
                }
            }
        }
        Ok(())
    }
}

impl Piece {
    fn parse(&mut self, bytes: &[u8]) {
        self.lines.clear();
        self.attempts.clear();
        let bytes = &bytes[..self.end];
        let mut at = self.start;
        while at < bytes.len() {
            if let Some((plain, next)) = PlainLine::read(bytes, at, &mut self.attempts) {
                self.lines.push(Parsed::Plain(plain));
                at = next;
            } else if let Some(blank) = blank_lines(&bytes[at..]) {
                let lines = memchr::memchr_iter(b'\n', blank).count();
                self.lines.push(Parsed::Blank(lines as u32, blank.len() as u32));
                at += blank.len();
            } else {
                let newline = memchr::memchr(b'\n', &bytes[at..]);
                let end = newline.map_or(bytes.len(), |newline| at + newline + 1);
                self.lines.push(Parsed::Other(at as u32, end as u32));
                at = end;
            }
        }
    }
}

/// The whole blank lines that a text begins with.
fn blank_lines(text: &[u8]) -> Option<&[u8]> {
    let blank = &text[..text.len() - text.trim_ascii_start().len()];
    memchr::memrchr(b'\n', blank).map(|last| &blank[..=last])
}

/// A plain line's event, checked against the rules between events.
fn plain_event<'a>(
    line: &PlainLine,
    bytes: &'a [u8],
    order: &'a mut EventOrder,
) -> Result<EventRef<'a>, MalformedReason> {
    let PlainLine { index, time, client, kind, .. } = *line;
    order.index(index)?;
    let named = line.operation(bytes);
    let what = if kind == Kind::Invoke {
        // A plain invocation has every part of its operation.
        let operation = named.ok_or_else(|| MalformedReason::Shape("no value".to_owned()))?;
        order.invoke(client, time, operation)?;
        WhatRef::Invoke(operation)
    } else {
        let open = order.complete(client, time)?;
        if !line.names(open, bytes) {
            return Err(MalformedReason::OtherOperation {
                client,
                returned: line.described(bytes),
                open: open.described(),
            });
        }
        let outcome = match kind {
            Kind::Fail => OutcomeRef::Fail,
            Kind::Info | Kind::Invoke => OutcomeRef::Info,
            Kind::Ok => OutcomeRef::Ok(line.answer(bytes)),
        };
        WhatRef::Complete(open, outcome)
    };
    let error = line.error.text(bytes);
    Ok(EventRef { index, time_ns: time, process: Process::Client(client), what, error })
}
