//! Reads a history fast: batches of lines, parsed on all threads while the batch before them is
//! delivered.
//!
//! In: a [`Reader`] behind its header. Out: every event, in order, to one listener or two. The
//! events, errors and line numbers are exactly those of the reader's iterator.
//!
//! Parsing needs no order, so rayon's current pool parses pieces of a batch. One thread then checks
//! the [rules between events](crate::order). Meanwhile, each listener goes through the batch before.
//! Three batches are in memory: one delivered, one parsed, one read from the file. No thread waits
//! for another one, so a pool of one thread works as well.

use std::io::{self, BufRead};

use rayon::prelude::*;

use crate::borrowed::{EventRef, OperationRef, OutcomeRef, WhatRef};
use crate::compressed;
use crate::error::{MalformedReason, ReadError};
use crate::event::{Attempt, Event, Process};
use crate::jsonl::line;
use crate::jsonl::plain_line::{F, Kind, PlainLine};
use crate::jsonl::read::{Gap, Reader, refusal, says_nothing};
use crate::limits::{EVENT_BYTES_MAX, Limit};
use crate::order::EventOrder;

/// The number of bytes read at once, unless a line is longer.
const BATCH_BYTES: usize = 1 << 20;
/// The smallest piece in which a batch is parsed, in bytes.
const PIECE_BYTES: usize = 64 << 10;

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
    /// A line is no event.
    Malformed(ReadError),
}

/// Takes events with their attempts.
pub(crate) type Listener<'a, E> =
    &'a mut (dyn FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E> + Send);

/// What the lines so far mean for the next one.
struct Sequence {
    order: EventOrder,
    /// The number of the last line.
    line: u64,
    gap: Gap,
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
    /// A line that has been read in order, because its meaning depends on the lines before it.
    Event(Box<Event>),
}

impl<R: BufRead + Send> Reader<R> {
    /// Passes every remaining event to the listener, up to the first error, the listener's or our
    /// own.
    pub fn visit<E: From<ReadError> + Send>(
        self,
        mut listener: impl FnMut(EventRef<'_>) -> Result<(), E> + Send,
    ) -> Result<(), E> {
        self.deliver(&mut |event, _| listener(event), None)
    }

    /// Like [`Self::visit`], for listeners that run in parallel. The error is that of the earliest
    /// event, and the first listener's if both refuse it.
    pub(crate) fn deliver<E: From<ReadError> + Send>(
        self,
        first: Listener<'_, E>,
        mut second: Option<Listener<'_, E>>,
    ) -> Result<(), E> {
        let is_compressed = self.is_compressed();
        let (mut source, order, line) = self.into_parts();
        let (mut left_over, mut sequence) =
            (Vec::new(), Sequence { order, line, gap: Gap::default() });
        let [mut visited, mut parsed, mut read] = [(); 3].map(|()| Batch::default());
        parsed.read(&mut source, &mut left_over);
        loop {
            let prepare = || {
                if visited.end.is_none() {
                    let has_more = parsed.end.is_none();
                    rayon::join(
                        || parsed.parse(&mut sequence),
                        || has_more.then(|| read.read(&mut source, &mut left_over)),
                    );
                }
            };
            // The listeners begin first, because only parsing can be divided among idle threads.
            let ((one, ()), other) = rayon::join(
                || rayon::join(|| visited.refusal(first), prepare),
                || visited.refusal(second.as_deref_mut()?),
            );
            if let Some((_, error)) = one.into_iter().chain(other).min_by_key(|it| it.0) {
                return Err(error);
            }
            let line = sequence.line;
            match visited.end.take() {
                None => {}
                Some(End::File) => return Ok(()),
                Some(End::Malformed(error)) if is_compressed => {
                    return Err(compressed::cause(error, &mut source).into());
                }
                Some(End::Malformed(error)) => return Err(error.into()),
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

    /// Parses the lines in parallel, and checks them in order. It ends before a malformed one.
    fn parse(&mut self, sequence: &mut Sequence) {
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
        for (number, piece) in self.pieces.iter_mut().enumerate() {
            for (at, parsed) in piece.lines.iter_mut().enumerate() {
                if let Err(error) = sequence.take(parsed, bytes, &piece.attempts) {
                    piece.lines.truncate(at);
                    self.pieces.truncate(number + 1);
                    self.end = Some(End::Malformed(error));
                    return;
                }
            }
        }
    }

    /// Passes the events to a listener. Returns the index of one that it refuses, and its error.
    fn refusal<E>(&self, listener: Listener<'_, E>) -> Option<(u64, E)> {
        for piece in &self.pieces {
            for line in &piece.lines {
                let Some((event, attempts)) = piece.event(line, &self.bytes) else { continue };
                if let Err(error) = listener(event, attempts) {
                    return Some((event.index, error));
                }
            }
        }
        None
    }
}

impl Sequence {
    /// Checks the next line, and replaces it by its event unless it can be read on its own.
    fn take(
        &mut self,
        parsed: &mut Parsed,
        bytes: &[u8],
        attempts: &[Attempt],
    ) -> Result<(), ReadError> {
        self.line += 1;
        let line = self.line;
        match *parsed {
            Parsed::Plain(ref plain) => {
                let operation = operation_of(plain, bytes, &mut self.order)
                    .map_err(|reason| ReadError::Malformed { line, reason })?;
                // The response to a CAS need not repeat its values.
                if plain.f == F::Cas && plain.operation(bytes) != Some(operation) {
                    let mut event = plain_event(plain, operation, bytes).to_event();
                    event.attempts = plain.attempts.of(attempts).to_vec();
                    *parsed = Parsed::Event(Box::new(event));
                }
            }
            Parsed::Blank(lines, bytes) => {
                self.line += u64::from(lines) - 1;
                return self.gap.widen(line, bytes as usize);
            }
            Parsed::Other(start, end) => {
                let text = &bytes[start as usize..end as usize];
                if says_nothing(text) {
                    return self.gap.widen(line, text.len());
                }
                let whole = text.last() == Some(&b'\n');
                let event =
                    line::event(text, &mut self.order).map_err(|it| refusal(line, whole, it))?;
                *parsed = Parsed::Event(Box::new(event));
            }
            Parsed::Event(_) => {}
        }
        self.gap = Gap::default();
        Ok(())
    }
}

impl Piece {
    /// The event of one of its lines, after that has been checked.
    #[inline(always)]
    #[expect(clippy::inline_always, reason = "the event is built where the listener reads it")]
    fn event<'a>(
        &'a self,
        line: &'a Parsed,
        bytes: &'a [u8],
    ) -> Option<(EventRef<'a>, &'a [Attempt])> {
        match line {
            Parsed::Plain(it) => {
                let operation = it.operation(bytes).expect("a checked line names its operation");
                Some((plain_event(it, operation, bytes), it.attempts.of(&self.attempts)))
            }
            Parsed::Event(it) => Some((it.borrowed(), &it.attempts)),
            Parsed::Other(..) | Parsed::Blank(..) => None,
        }
    }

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

/// Checks a plain line against the rules between events, and returns its operation.
fn operation_of<'a>(
    line: &PlainLine,
    bytes: &'a [u8],
    order: &'a mut EventOrder,
) -> Result<OperationRef<'a>, MalformedReason> {
    let PlainLine { index, time, client, kind, .. } = *line;
    order.index(index)?;
    if kind == Kind::Invoke {
        // A plain invocation has every part of its operation.
        let operation =
            line.operation(bytes).ok_or_else(|| MalformedReason::Shape("no value".to_owned()))?;
        order.invoke(client, time, operation)?;
        return Ok(operation);
    }
    let open = order.complete(client, time)?;
    if !line.names(open, bytes) {
        return Err(MalformedReason::OtherOperation {
            client,
            returned: line.described(bytes),
            open: open.described(),
        });
    }
    Ok(open)
}

#[inline]
fn plain_event<'a>(line: &PlainLine, operation: OperationRef<'a>, bytes: &'a [u8]) -> EventRef<'a> {
    let what = match line.kind {
        Kind::Invoke => WhatRef::Invoke(operation),
        Kind::Fail => WhatRef::Complete(operation, OutcomeRef::Fail),
        Kind::Info => WhatRef::Complete(operation, OutcomeRef::Info),
        Kind::Ok => WhatRef::Complete(operation, OutcomeRef::Ok(line.answer(bytes))),
    };
    let (process, error) = (Process::Client(line.client), line.error.text(bytes));
    EventRef { index: line.index, time_ns: line.time, process, what, error }
}
