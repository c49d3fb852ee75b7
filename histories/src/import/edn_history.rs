//! Jepsen's events in EDN, or in JSON as elle-cli reads them: one vector (or list) of maps, or one
//! map after another.
//!
//! A map has `:process`, `:type`, `:f`, `:value` and perhaps `:key`, `:error`, `:index` and `:time`.
//! Other fields are skipped without being stored.

use super::Imported;
use super::importer::{Importer, Syntax};
use super::raw::{self, EventType, RawEvent, RawProcess, Reading};
use crate::edn::{Dialect, EdnError, Forms, Kind, NodeId, Parser};
use crate::error::{MalformedReason, ReadError, excerpt};
use crate::window::Window;

const RESULTS: &str = "this is the result of a Jepsen test (results.edn): check history.edn in the same directory instead";

/// Reads a history in EDN. `independent` is true if values are `[key value]`, false if they are
/// not; `None` lets the file decide.
pub fn read_edn(text: &str, independent: Option<bool>) -> Imported {
    importer(Window::new(text.as_bytes()), Dialect::Edn, independent).collect()
}

/// Reads the same events in JSON.
pub fn read_json(text: &str, independent: Option<bool>) -> Imported {
    importer(Window::new(text.as_bytes()), Dialect::Json, independent).collect()
}

pub(crate) fn importer(
    window: Window<'_>,
    dialect: Dialect,
    independent: Option<bool>,
) -> Importer<'_> {
    let reading =
        Reading { nil_is_absence: false, failed_cas_observes: false, may_lack_invocations: true };
    Importer::new(Box::new(Forms::new(window, dialect)), reading, independent)
}

impl Syntax for Forms<'_> {
    fn read(&mut self, raw: &mut RawEvent) -> Result<bool, ReadError> {
        let event = self.next(|parser, line| {
            raw.reset(line);
            let text = parser.rest();
            let fields = Fields::parse(parser, raw)?;
            let text = &text[..text.len() - parser.rest().len()];
            Ok(fields.interpret(raw, text).map_err(|reason| raw.malformed(reason)))
        })?;
        Ok(event.transpose()?.is_some())
    }

    fn source(&mut self) -> &mut dyn std::io::Read {
        &mut self.window.source
    }
}

/// The fields of a map that need a closer look.
#[derive(Default)]
struct Fields {
    process: Option<NodeId>,
    kind: NodeId,
    f: NodeId,
    time: NodeId,
    /// True if the map has `:valid?`.
    is_result: bool,
}

impl Fields {
    fn parse(parser: &mut Parser<'_>, raw: &mut RawEvent) -> Result<Self, EdnError> {
        if !parser.enter_map()? {
            let text = excerpt(parser.skip()?);
            return Err(EdnError::Unexpected(format!("an event must be a map: {text}")));
        }
        let mut fields = Self::default();
        while let Some(name) = parser.field()? {
            let slot = match name {
                b"process" => fields.process.get_or_insert_default(),
                b"type" => &mut fields.kind,
                b"f" => &mut fields.f,
                b"time" => &mut fields.time,
                b"key" => &mut raw.key,
                b"value" => &mut raw.value,
                b"index" => &mut raw.index,
                _ => {
                    let is_nil = matches!(parser.skip()?, b"nil" | b"null");
                    raw.has_error |= name == b"error" && !is_nil;
                    fields.is_result |= name == b"valid?";
                    continue;
                }
            };
            if *slot != NodeId::default() {
                parser.skip()?;
                continue;
            }
            *slot = parser.value(&mut raw.tape)?;
        }
        Ok(fields)
    }

    /// Completes the event, whose text is for error messages.
    fn interpret(self, raw: &mut RawEvent, text: &[u8]) -> Result<(), MalformedReason> {
        let shape = |reason: String| Err(MalformedReason::Shape(reason));
        let Some(kind) = raw.tape.get(self.kind).word() else {
            if self.is_result {
                return shape(RESULTS.to_owned());
            }
            return shape(format!("an event needs a keyword as its :type: {}", excerpt(text)));
        };
        raw.kind = EventType::named(kind)?;
        raw.process = match self.process.map(|process| raw.tape.get(process)) {
            None => RawProcess::Missing,
            Some(number) if number.kind() == Kind::Number => {
                let negative = || std::str::from_utf8(number.atom()).ok()?.parse().ok();
                match raw::unsigned(number.atom()).map(i128::from).or_else(negative) {
                    Some(process) => RawProcess::Number(process),
                    None => return shape(format!("{number} is not a client ID")),
                }
            }
            Some(_) => RawProcess::Named,
        };
        match raw.tape.get(self.time) {
            time if time.is_nil() => {}
            time if time.kind() == Kind::Number => raw.set_time(self.time)?,
            time => {
                return shape(format!("the :time {time} is not an integer number of nanoseconds"));
            }
        }
        if raw.tape.get(raw.index).kind() != Kind::Number {
            raw.index = NodeId::default();
        }
        raw.set_f(self.f);
        if raw.process != RawProcess::Named {
            // Only operations must have a name.
            if raw.f.is_empty() && raw.kind != EventType::Info {
                return shape(format!("an event needs a keyword as its :f: {}", excerpt(text)));
            }
        } else if let Some(name) = self.process.map(|process| raw.tape.get(process))
            && raw.is_known()
            && name.word() != Some(b"nemesis")
        {
            return shape(format!("the :process of a {} is {name}: {}", raw.f, raw::NO_CLIENT));
        }
        Ok(())
    }
}
