//! Jepsen's events in EDN, or in JSON as elle-cli reads them: one vector (or list) of maps, or one
//! map after another.
//!
//! A map has `:process`, `:type`, `:f`, `:value` and perhaps `:key`, `:error`, `:index` and `:time`.
//! Other fields are skipped without being stored, except for `time_fields`. Maps before the first event that have none of
//! `:process`, `:f` and `:value` are markers, and are skipped.

use super::Imported;
use super::importer::{Importer, Syntax};
use super::raw::{self, EventType, RawEvent, RawProcess, Reading};
use super::time_fields::{TimeFields, TimeSource};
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
    let reading = Reading {
        nil_is_absence: true,
        failed_cas_observes: false,
        may_lack_invocations: true,
        has_times: true,
        dialect: Some(dialect),
        is_fixed: false,
    };
    let maps = Maps {
        forms: Forms::new(window, dialect),
        has_begun: false,
        times: None,
        completion: None,
    };
    Importer::new(Box::new(maps), reading, independent)
}

struct Maps<'a> {
    forms: Forms<'a>,
    /// True after the first event.
    has_begun: bool,
    /// `None` before the first operation.
    times: Option<TimeSource>,
    /// The second half of a map that has a whole operation.
    completion: Option<RawEvent>,
}

impl Syntax for Maps<'_> {
    fn read(&mut self, raw: &mut RawEvent) -> Result<bool, ReadError> {
        if let Some(completion) = self.completion.take() {
            *raw = completion;
            return Ok(true);
        }
        // A file of markers alone is rejected for the first one.
        let mut first_marker = None;
        loop {
            let event = self.forms.next(|parser, line| {
                raw.reset(line);
                let text = parser.rest();
                let fields = Fields::parse(parser, raw)?;
                let text = &text[..text.len() - parser.rest().len()];
                let is_marker = fields.is_marker(raw);
                Ok((fields.interpret(raw, text).map_err(|reason| raw.malformed(reason)), is_marker))
            })?;
            match event {
                Some((Err(error), true)) if !self.has_begun => {
                    first_marker.get_or_insert(error);
                }
                Some((event, is_marker)) => {
                    self.has_begun |= !is_marker;
                    let times = event?;
                    if self.times.is_none() && raw.is_known() {
                        self.times = Some(times.source(raw));
                    }
                    self.completion = times.apply(self.times.unwrap_or(TimeSource::Usual), raw);
                    return Ok(true);
                }
                None => return first_marker.map_or(Ok(false), Err),
            }
        }
    }

    fn source(&mut self) -> &mut dyn std::io::Read {
        &mut self.forms.window.source
    }
}

/// The fields of a map that need a closer look.
#[derive(Default)]
struct Fields {
    process: Option<NodeId>,
    kind: NodeId,
    f: NodeId,
    /// True if the map has `:valid?`.
    is_result: bool,
    times: TimeFields,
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
                b"time" => &mut raw.time,
                b"key" => &mut raw.key,
                b"value" => &mut raw.value,
                b"index" => &mut raw.index,
                _ => {
                    if let Some(slot) = fields.times.slot(name) {
                        *slot = parser.value(&mut raw.tape)?;
                        continue;
                    }
                    match (name, parser.skip()?) {
                        (_, b"nil" | b"null") => {}
                        (b"error", error) => {
                            (raw.has_error, raw.error) = (true, Some(excerpt(error)));
                        }
                        (_, b"false") => raw.is_denied |= is_flag_of_success(name),
                        _ => {}
                    }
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

    fn is_marker(&self, raw: &RawEvent) -> bool {
        self.process.is_none() && [self.f, raw.value] == [NodeId::default(); 2] && !self.is_result
    }

    /// Completes the event but for its time. The text is for error messages.
    fn interpret(self, raw: &mut RawEvent, text: &[u8]) -> Result<TimeFields, MalformedReason> {
        let shape = |reason: String| Err(MalformedReason::Shape(reason));
        let Some(kind) = raw.tape.get(self.kind).word() else {
            if self.is_result {
                return shape(RESULTS.to_owned());
            }
            return shape(format!("an event needs a keyword as its :type: {}", excerpt(text)));
        };
        raw.kind = EventType::named(kind)?;
        raw.process =
            match self.process.map(|process| raw.tape.get(process)).filter(|it| !it.is_nil()) {
                None => RawProcess::Missing,
                Some(number) if number.kind() == Kind::Number => {
                    // Data frames write whole numbers with a point.
                    let digits = number.atom().strip_suffix(b".0").unwrap_or(number.atom());
                    let negative = || std::str::from_utf8(digits).ok()?.parse().ok();
                    match raw::unsigned(digits).map(i128::from).or_else(negative) {
                        Some(process) => RawProcess::Number(process),
                        None => return shape(format!("{number} is not a client ID")),
                    }
                }
                Some(_) => RawProcess::Named,
            };
        if raw.process == RawProcess::Named {
            raw.set_name(self.process.unwrap_or_default());
        }
        if raw.tape.get(raw.index).kind() != Kind::Number {
            raw.index = NodeId::default();
        }
        raw.set_f(self.f);
        // Only operations must have a name.
        if raw.process != RawProcess::Named && raw.f.is_empty() && raw.kind != EventType::Info {
            return shape(format!("an event needs a keyword as its :f: {}", excerpt(text)));
        }
        Ok(self.times)
    }
}

/// Returns true for the names under which recorders note whether a CAS swapped.
fn is_flag_of_success(name: &[u8]) -> bool {
    matches!(
        name.strip_suffix(b"?").unwrap_or(name),
        b"swapped" | b"success" | b"succeeded" | b"applied" | b"result" | b"ok"
    )
}
