//! Histories of tipocket: JSON objects `{"action":…,"proc":…,"time":…,"data":…}`, usually one a
//! line.
//!
//! In: text. Out: events. Its three models of registers are known, and told apart by the shape of
//! `data`:
//!
//! | model | `data` of a `call` | `data` of a `return` |
//! |---|---|---|
//! | register | `{"Op":false}` reads, `{"Op":true,"Value":n}` writes | `{"Unknown":bool,"Value":n}` |
//! | CAS register | `{"Op":0}` reads, `{"Op":1,"Arg1":n}` writes, `{"Op":2,"Arg1":from,"Arg2":to}` | `{"Ok":bool,"Exists":bool,"Value":n,"Unknown":bool}` |
//! | rawkv-linearizability | `{"Op":0,"Key":k}` reads, `{"Op":1,"Key":k,"Val":n}` writes, `{"Op":2,"Key":k}` deletes; 0 is absence | `{"Val":n,"Unknown":bool}` |
//!
//! A `dump` before the first call holds the first value, or that of each key (`[{"K":k,"V":n}]`).
//! Without one a register holds 0, and the keys of other models are absent. Later dumps do not
//! state the time at which they were read, and are left out. Other actions are faults. As with
//! other imports, time is the order of the lines.

use super::importer::{Importer, Syntax};
use super::raw::{EventType, RawEvent, RawProcess, Reading};
use super::{INITIAL_CLIENT, Imported};
use crate::edn::Kind;
use crate::error::ReadError;
use crate::json_values::{JsonValue, JsonValues};
use crate::window::Window;
use rustc_hash::FxBuildHasher;
use serde::Deserialize;
use std::collections::{HashMap, VecDeque};

#[derive(Debug, Deserialize)]
struct Line {
    action: String,
    proc: i64,
    #[serde(default)]
    time: serde_json::Value,
    data: serde_json::Value,
}

/// Reads a history of tipocket.
pub fn read_tipocket(text: &str) -> Imported {
    importer(Window::new(text.as_bytes())).collect()
}

pub(crate) fn importer(window: Window<'_>) -> Importer<'_> {
    let reading = Reading { is_fixed: true, ..Reading::LOG };
    Importer::new(Box::new((JsonValues::new(window), Tipocket::default())), reading, Some(false))
}

impl Syntax for (JsonValues<'_>, Tipocket) {
    fn read(&mut self, raw: &mut RawEvent) -> Result<bool, ReadError> {
        let (values, tipocket) = self;
        while tipocket.raws.is_empty() && values.next(|value| tipocket.take(value))?.is_some() {}
        Ok(tipocket.raws.pop_front().map(|next| *raw = next).is_some())
    }

    fn source(&mut self) -> &mut dyn std::io::Read {
        &mut self.0.0.window.source
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Model {
    Register,
    CasRegister,
    RawKv,
}

/// The operation of a request.
#[derive(Debug, Clone)]
struct Request {
    model: Model,
    f: &'static str,
    key: Option<String>,
    /// No number for nil, one for a value, two for a CAS.
    value: Vec<String>,
}

impl Request {
    fn event(&self, line: u64, process: i128, kind: EventType) -> RawEvent {
        let (process, f) = (RawProcess::Number(process), self.f.into());
        let mut raw = RawEvent { line, process, kind, f, ..RawEvent::default() };
        if let Some(key) = &self.key {
            raw.key = raw.tape.atom(Kind::Number, key.as_bytes());
        }
        let pair = (self.value.len() == 2).then(|| raw.tape.open(Kind::Sequence));
        for number in &self.value {
            raw.value = raw.tape.atom(Kind::Number, number.as_bytes());
        }
        if let Some(pair) = pair {
            raw.tape.close(pair, 2);
            raw.value = pair;
        }
        raw
    }
}

#[derive(Debug, Default)]
struct Tipocket {
    raws: VecDeque<RawEvent>,
    model: Option<Model>,
    /// The data of a dump before the first call.
    first: Option<serde_json::Value>,
    /// The line of that dump; 0 without one.
    first_line: u64,
    /// The open request of each process.
    open: HashMap<i64, Request, FxBuildHasher>,
}

impl Tipocket {
    fn take(&mut self, value: JsonValue<'_>) -> Result<(), ReadError> {
        let number = value.line;
        let line: Line = value.parse("not a tipocket record")?;
        let malformed = |reason: String| ReadError::shape(number, reason);
        let event = |kind: EventType, request: &Request| {
            let mut raw = request.event(number, line.proc.into(), kind);
            if let Some(time) = line.time.as_str() {
                raw.time = raw.tape.atom(Kind::Text, time.as_bytes());
            }
            raw
        };
        match line.action.as_str() {
            "call" => {
                let request = request(&line.data)
                    .ok_or_else(|| malformed(format!("not a register request: {}", line.data)))?;
                match self.model {
                    None => {
                        self.model = Some(request.model);
                        self.set_first(request.model).map_err(malformed)?;
                    }
                    Some(model) if model != request.model => {
                        return Err(malformed(format!(
                            "a request for another model: {}",
                            line.data
                        )));
                    }
                    Some(_) => {}
                }
                self.open.insert(line.proc, request.clone());
                self.raws.push_back(event(EventType::Invoke, &request));
            }
            "return" => {
                // A return without a call: the rules of order refuse it in any case.
                let model = self.model.unwrap_or(Model::Register);
                let nothing = || Request { model, f: "read", key: None, value: Vec::new() };
                let mut request = self.open.remove(&line.proc).unwrap_or_else(nothing);
                let kind = response(&mut request, &line.data)
                    .ok_or_else(|| malformed(format!("not a register response: {}", line.data)))?;
                self.raws.push_back(event(kind, &request));
            }
            "dump" if self.model.is_none() => {
                (self.first, self.first_line) = (Some(line.data), number);
            }
            "dump" => {}
            fault => self.raws.push_back(RawEvent {
                line: number,
                f: fault.to_owned().into(),
                ..RawEvent::default()
            }),
        }
        Ok(())
    }

    /// Adds writes of the registers' first values.
    fn set_first(&mut self, model: Model) -> Result<(), String> {
        let (first, line) = (self.first.take(), self.first_line);
        let shape = |first: &serde_json::Value| format!("not an initial register state: {first}");
        let values: Vec<(Option<String>, String)> = match (first, model) {
            (None | Some(serde_json::Value::Null), Model::Register) => vec![(None, "0".into())],
            (None | Some(serde_json::Value::Null), _) => Vec::new(),
            (Some(first), Model::RawKv) => {
                let pair = |pair: &serde_json::Value| {
                    Some((number_of(pair.get("K")?), number_of(pair.get("V")?)?))
                };
                let pairs = first.as_array().map(|pairs| pairs.iter().map(pair).collect());
                pairs.flatten().ok_or_else(|| shape(&first))?
            }
            (Some(first), _) => {
                let first = number_of(&first).ok_or_else(|| shape(&first))?;
                if first == "-1" { Vec::new() } else { vec![(None, first)] }
            }
        };
        for (key, value) in values {
            let write = Request { model, f: "write", key, value: vec![value] };
            let kinds = [EventType::Invoke, EventType::Ok];
            self.raws.extend(kinds.map(|kind| write.event(line, INITIAL_CLIENT.into(), kind)));
        }
        Ok(())
    }
}

fn number_of(value: &serde_json::Value) -> Option<String> {
    value.as_i64().map(|number| number.to_string())
}

/// A value of rawkv-linearizability.
fn value_or_absence(number: String) -> Vec<String> {
    if number == "0" { Vec::new() } else { vec![number] }
}

fn request(data: &serde_json::Value) -> Option<Request> {
    let number = |name: &str| number_of(data.get(name)?);
    let value = |name: &str| number(name).map(|number| vec![number]);
    let op = data.get("Op")?;
    if let Some(writes) = op.as_bool() {
        let (f, value) = if writes { ("write", value("Value")?) } else { ("read", Vec::new()) };
        return Some(Request { model: Model::Register, f, key: None, value });
    }
    if data.get("Key").is_some() {
        let (f, value) = match op.as_i64()? {
            0 => ("read", Vec::new()),
            1 => ("write", value_or_absence(number("Val")?)),
            2 => ("delete", Vec::new()),
            _ => return None,
        };
        return Some(Request { model: Model::RawKv, f, key: Some(number("Key")?), value });
    }
    let (f, value) = match op.as_i64()? {
        0 => ("read", Vec::new()),
        1 => ("write", value("Arg1")?),
        2 => ("cas", vec![number("Arg1")?, number("Arg2")?]),
        _ => return None,
    };
    Some(Request { model: Model::CasRegister, f, key: None, value })
}

/// The type of a response to a request; the request's value becomes the value read.
fn response(request: &mut Request, data: &serde_json::Value) -> Option<EventType> {
    let is = |name: &str| data.get(name).and_then(serde_json::Value::as_bool);
    if is("Unknown")? {
        return Some(EventType::Info);
    }
    match (request.f, request.model) {
        ("read", Model::RawKv) => request.value = value_or_absence(number_of(data.get("Val")?)?),
        ("read", Model::CasRegister) if !is("Exists")? => request.value = Vec::new(),
        ("read", _) => request.value = vec![number_of(data.get("Value")?)?],
        ("cas", _) if !is("Ok")? => return Some(EventType::Fail),
        _ => {}
    }
    Some(EventType::Ok)
}
