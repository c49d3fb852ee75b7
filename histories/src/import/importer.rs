//! Streams an imported history: surveys its first events, then converts them and all others.

use std::io::Read;

use super::convert::{Converter, Stop};
use super::initial_state::InitialState;
use super::raw::{EventType, RawEvent, Reading};
use super::survey::{Operations, Survey};
use super::{Assumed, Conventions, FilePosition, FilePositions, Imported, elle};
use crate::borrowed::{EventRef, WhatRef};
use crate::compressed;
use crate::edn::{Dialect, Kind, Parser, Tape};
use crate::error::ReadError;
use crate::operation::Value;

/// The survey covers this many events.
const SURVEYED_MIN: usize = 4_096;
/// It goes on until the first read or transaction, up to this many.
const SURVEYED_MAX: usize = 100_000;
const SURVEYED_BYTES_MAX: usize = 32 << 20;

/// A parser of one file format.
pub(super) trait Syntax {
    /// Overwrites `raw` with the next event. Returns false at the end.
    fn read(&mut self, raw: &mut RawEvent) -> Result<bool, ReadError>;

    /// The bytes that are not buffered yet.
    fn source(&mut self) -> &mut dyn Read;
}

pub(crate) struct Importer<'a> {
    syntax: Box<dyn Syntax + Send + 'a>,
    surveyed: Vec<RawEvent>,
    /// The error that follows the surveyed events.
    error: Option<ReadError>,
    reading: Reading,
    converter: Converter,
    /// `None` if the user or the format gives the initial state.
    initial_state: Option<InitialState>,
    /// If true, an error may be a symptom of damage that a later checksum reveals.
    pub(crate) is_compressed: bool,
}

impl<'a> Importer<'a> {
    pub(super) fn new(
        mut syntax: Box<dyn Syntax + Send + 'a>,
        reading: Reading,
        independent: Option<bool>,
    ) -> Self {
        let (mut surveyed, mut error) = (Vec::new(), None);
        let (mut wanted, mut bytes) = (SURVEYED_MAX, 0);
        while surveyed.len() < wanted && bytes < SURVEYED_BYTES_MAX {
            let mut raw = RawEvent::default();
            match syntax.read(&mut raw) {
                Ok(true) => {}
                end => {
                    error = end.err();
                    break;
                }
            }
            if raw.is_read() && raw.kind == EventType::Invoke || raw.f == elle::TXN {
                wanted = SURVEYED_MIN;
            }
            bytes += raw.tape.bytes();
            surveyed.push(raw);
        }
        let survey = Survey::of(&surveyed, reading, independent).unwrap_or_else(|rejection| {
            (surveyed, error) = (Vec::new(), Some(rejection));
            Survey::default()
        });
        let converter = Converter::new(reading, survey, Conventions::default());
        let initial_state = (!reading.is_fixed).then(InitialState::default);
        Self { syntax, surveyed, error, reading, converter, initial_state, is_compressed: false }
    }

    /// Reads the file by these conventions.
    pub(crate) fn assume(&mut self, conventions: Conventions) {
        self.converter = Converter::new(self.reading, self.converter.survey, conventions);
    }

    /// Returns true if only the operations of each client are ordered.
    pub(crate) fn lacks_real_time(&self) -> bool {
        self.converter.lacks_real_time()
    }

    /// Returns true if the events have the file's own times, and not only its order.
    pub(crate) fn has_times(&self) -> bool {
        self.converter.clock.has_times()
    }

    /// The bytes of the value that every key has at first; `None` for nil. A shell removes quotes,
    /// so a symbol means a string.
    pub(crate) fn initial(&mut self, text: &str) -> Option<Value> {
        let (mut parser, mut tape) = (Parser::new(text.as_bytes(), Dialect::Edn), Tape::default());
        let id = match (parser.value(&mut tape), parser.peek()) {
            (Ok(id), Ok(None)) if tape.get(id).kind() != Kind::Symbol => id,
            _ => tape.atom(Kind::Text, text.as_bytes()),
        };
        let (value, mut bytes) = (tape.get(id), Vec::new());
        self.converter.registers.is_confirmed |= value.is_collection();
        self.converter.registers.values.empty_is_nil &= value.is_nil();
        self.initial_state = None;
        let spelling = match self.converter.survey.operations {
            Operations::Transactions(_) => &mut self.converter.transactions.values,
            _ => &mut self.converter.registers.values,
        };
        spelling.write(value, &mut bytes).then_some(bytes)
    }

    /// Passes every event to the listener, and notes the positions of invocations in `positions`.
    pub(crate) fn visit<E: From<ReadError>>(
        self,
        mut positions: Option<&mut FilePositions>,
        mut listener: impl FnMut(EventRef<'_>) -> Result<(), E>,
    ) -> Result<Assumed, E> {
        self.each(|event, raw| {
            // Line 0 stands for an event that the format implies.
            if let (Some(positions), WhatRef::Invoke(_), 1..) =
                (&mut positions, event.what, raw.line)
            {
                let [index, time] = [raw.index, raw.time].map(|id| raw.tape.get(id).atom());
                positions.push(event.index, raw.line, index, time);
            }
            listener(event)
        })
    }

    /// Reads all events into memory.
    pub(crate) fn collect(self) -> Imported {
        let mut imported = Imported::default();
        let end = self.each(|event, raw| {
            let [index, time] = [raw.index, raw.time].map(|id| raw.tape.get(id).atom());
            imported.places.push(FilePosition::of(raw.line, index, time));
            imported.events.push(Ok(event.to_event()));
            Ok::<(), ReadError>(())
        });
        imported.events.extend(end.err().map(Err));
        imported
    }

    fn each<E: From<ReadError>>(
        self,
        mut listener: impl FnMut(EventRef<'_>, &RawEvent) -> Result<(), E>,
    ) -> Result<Assumed, E> {
        let Self {
            mut syntax,
            surveyed,
            mut error,
            mut converter,
            mut initial_state,
            is_compressed,
            ..
        } = self;
        let (mut surveyed, mut raw) = (surveyed.into_iter(), RawEvent::default());
        let error = loop {
            if let Some(next) = surveyed.next() {
                raw = next;
            } else {
                match error.take().map_or_else(|| syntax.read(&mut raw), Err) {
                    Ok(true) => {}
                    Ok(false) => return Ok(converter.assumed(initial_state.as_ref())),
                    Err(error) => break error,
                }
            }
            let mut listener = |event: EventRef<'_>, raw: &RawEvent| {
                if let Some(initial_state) = &mut initial_state {
                    initial_state.observe(event);
                }
                listener(event, raw)
            };
            match converter.convert(&raw, &mut listener) {
                Ok(()) => {}
                Err(Stop::Listener(error)) => return Err(error),
                Err(Stop::Malformed(reason)) => break raw.malformed(reason),
            }
        };
        Err(if is_compressed { compressed::cause(error, &mut syntax.source()) } else { error }
            .into())
    }
}
