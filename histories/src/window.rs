//! A sliding buffer over a source, which grows to hold one event and counts lines.

use std::io::Read;

use crate::error::ReadError;
use crate::limits::{EVENT_BYTES_MAX, Limit};

/// Small enough to stay in the CPU's cache.
const BYTES_MIN: usize = 256 << 10;

pub(crate) struct Window<'a> {
    pub(crate) source: Box<dyn Read + Send + 'a>,
    bytes: Vec<u8>,
    consumed: usize,
    /// The line of the first byte that is not consumed.
    line: u64,
    newline: u8,
    bytes_min: usize,
    is_ended: bool,
}

impl<'a> Window<'a> {
    pub(crate) fn new(source: impl Read + Send + 'a) -> Self {
        Self::of_size(source, BYTES_MIN)
    }

    pub(crate) fn of_size(source: impl Read + Send + 'a, bytes_min: usize) -> Self {
        let (source, bytes) = (Box::new(source), Vec::new());
        Self { source, bytes, consumed: 0, line: 1, newline: b'\n', bytes_min, is_ended: false }
    }

    /// The buffered bytes that are not consumed.
    pub(crate) fn rest(&self) -> &[u8] {
        &self.bytes[self.consumed..]
    }

    /// The byte that ends lines: a carriage return if the file's beginning has no line feed.
    pub(crate) fn newline(&self) -> u8 {
        self.newline
    }

    /// The line of a byte of [`Self::rest`], counted from 1.
    #[inline]
    pub(crate) fn line_at(&self, offset: usize) -> u64 {
        self.line
            + match &self.rest()[..offset] {
                [] => 0,
                [byte] => u64::from(*byte == self.newline),
                // Usually one line after its predecessor's newline; a search beats a count there.
                [first, rest @ ..] if memchr::memchr(self.newline, rest).is_none() => {
                    u64::from(*first == self.newline)
                }
                bytes => memchr::memchr_iter(self.newline, bytes).count() as u64,
            }
    }

    pub(crate) fn consume(&mut self, bytes: usize) {
        self.line = self.line_at(bytes);
        self.consumed += bytes;
    }

    /// Reads at least as much again as is buffered. Returns false if the source has ended.
    pub(crate) fn extend(&mut self) -> Result<bool, ReadError> {
        if self.is_ended {
            return Ok(false);
        }
        let is_first = self.bytes.is_empty();
        self.bytes.drain(..std::mem::take(&mut self.consumed));
        let held = self.bytes.len();
        if held >= EVENT_BYTES_MAX {
            let blank = held - self.bytes.trim_ascii_start().len();
            return Err(Limit::EventSize.at(self.line_at(if blank < held { blank } else { 0 })));
        }
        let wanted = held.max(self.bytes_min).min(EVENT_BYTES_MAX - held);
        self.bytes.reserve_exact(wanted);
        let read = (&mut self.source).take(wanted as u64).read_to_end(&mut self.bytes)?;
        self.is_ended = read < wanted;
        if is_first && !self.bytes.contains(&b'\n') && self.bytes.trim_ascii_end().contains(&b'\r')
        {
            self.newline = b'\r';
        }
        Ok(read > 0)
    }
}
