//! A history whose JSON no longer has one event a line: `jq .` has laid it out over several lines,
//! or `jq -s .` as an array.
//!
//! In: a source. Out: the header and the events, checked against the rules for a file of lines. A
//! refusal names the line on which an event begins.

use crate::borrowed::EventRef;
use crate::compressed;
use crate::error::ReadError;
use crate::event::{Attempt, Header};
use crate::json_values::JsonValues;
use crate::jsonl::line;
use crate::jsonl::read::{parse_header, refusal, says_nothing};
use crate::order::EventOrder;
use crate::window::Window;

/// Reads a history of values, each over any number of lines.
pub(crate) struct ValueReader {
    values: JsonValues<'static>,
    is_compressed: bool,
}

impl ValueReader {
    /// Reads the header.
    pub(crate) fn new(
        window: Window<'static>,
        is_compressed: bool,
    ) -> Result<(Header, Self), ReadError> {
        let mut reader = Self { values: JsonValues::new(window), is_compressed };
        match reader.values.next(|first| parse_header(first.text)) {
            Ok(header) => Ok((header.map_or_else(|| parse_header(b""), Ok)?, reader)),
            Err(error) => Err(reader.cause(error)),
        }
    }

    /// Passes every event to the listener, up to the first error.
    pub(crate) fn visit<E: From<ReadError>>(
        mut self,
        mut listener: impl FnMut(EventRef<'_>, &[Attempt]) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut order = EventOrder::new();
        loop {
            let next = self.values.next(|value| {
                if is_segment_header(value.text) {
                    return Ok(None);
                }
                let event = line::event(value.text, &mut order);
                event.map(Some).map_err(|error| refusal(value.line, true, error))
            });
            match next {
                Ok(Some(event)) => {
                    event.map_or(Ok(()), |it| listener(it.borrowed(), &it.attempts))?;
                }
                Ok(None) => return Ok(()),
                Err(error) => return Err(self.cause(error).into()),
            }
        }
    }

    fn cause(mut self, error: ReadError) -> ReadError {
        let source = &mut self.values.0.window.source;
        if self.is_compressed { compressed::cause(error, source) } else { error }
    }
}

/// Returns true for the header of a further segment, however it is laid out.
fn is_segment_header(value: &[u8]) -> bool {
    let fields = value.strip_prefix(b"{").map(<[u8]>::trim_ascii_start);
    fields.is_some_and(|it| it.starts_with(b"\"format\"") && says_nothing(&[b"{", it].concat()))
}
