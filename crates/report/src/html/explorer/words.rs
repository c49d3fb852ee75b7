//! Splits an operation by key as its client saw it, and puts requests and responses into words.

use histories::{Answer, AnswerRef, Key, Operation, OperationRef, Seen, Step, jsonl::Text};
use std::{
    borrow::Cow,
    collections::BTreeSet,
    fmt::Write,
    hash::{DefaultHasher, Hash, Hasher},
    ops::Index,
};
use text::words::counted;

const KEY_CHARS_MAX: usize = 300;
const VALUE_CHARS_MAX: usize = 40;
/// The number of last elements that are shown of a list.
const ELEMENTS_MAX: usize = 6;

/// What was read or written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Content<T> {
    Absent,
    Present,
    Value(T),
}

/// The part of an operation on one key.
#[derive(Default)]
pub struct Part<'a> {
    pub key: &'a [u8],
    /// Its number in a transaction, from 1, and its name.
    step: (usize, &'static str),
    found: Option<Content<&'a [u8]>>,
    wrote: Option<Content<&'a [u8]>>,
    list: Option<&'a [Vec<u8>]>,
}

/// A [`Part`] in words.
#[derive(Debug)]
pub struct Touch {
    pub step: (usize, &'static str),
    pub found: Option<Content<Span>>,
    pub wrote: Option<Content<Span>>,
    /// The last element, if it found a list.
    pub last: Option<Span>,
}

/// An operation in words.
pub struct Note {
    pub request: Span,
    pub response: Span,
}

/// Millions of short texts in one allocation.
#[derive(Default)]
pub struct Texts(String);

/// One of the [`Texts`].
#[derive(Debug, Clone, Copy)]
pub struct Span {
    start: usize,
    end: usize,
}

impl Texts {
    fn add(&mut self, write: impl FnOnce(&mut String)) -> Span {
        let start = self.0.len();
        write(&mut self.0);
        Span { start, end: self.0.len() }
    }

    fn add_value(&mut self, bytes: &[u8]) -> Span {
        self.add(|text| text.push_str(&value(bytes)))
    }
}

impl Index<Span> for Texts {
    type Output = str;

    fn index(&self, span: Span) -> &str {
        &self.0[span.start..span.end]
    }
}

impl Part<'_> {
    pub fn written_bytes(&self) -> u64 {
        if let Some(Content::Value(bytes)) = self.wrote { bytes.len() as u64 } else { 0 }
    }

    pub fn touch(self, texts: &mut Texts) -> Touch {
        let [found, wrote] = [self.found, self.wrote].map(|content| {
            Some(match content? {
                Content::Absent => Content::Absent,
                Content::Present => Content::Present,
                Content::Value(bytes) => Content::Value(texts.add_value(bytes)),
            })
        });
        let elements = self.list.map(|all| Content::Value(texts.add(|text| write_list(text, all))));
        let last = self.list.and_then(<[_]>::last).map(|last| texts.add_value(last));
        Touch { step: self.step, found: elements.or(found), wrote, last }
    }
}

fn write_list(text: &mut String, all: &[Vec<u8>]) {
    let skipped = all.len().saturating_sub(ELEMENTS_MAX);
    text.push('[');
    if skipped > 0 {
        _ = write!(text, "{skipped} more, ");
    }
    for (number, element) in all[skipped..].iter().enumerate() {
        if number > 0 {
            text.push(' ');
        }
        text.push_str(&value(element));
    }
    text.push(']');
}

fn content(value: Option<&[u8]>) -> Content<&[u8]> {
    value.map_or(Content::Absent, Content::Value)
}

fn asked(key: &[u8]) -> Part<'_> {
    Part { key, ..Part::default() }
}

fn read<'a>(key: &'a [u8], value: Option<&'a [u8]>) -> Part<'a> {
    Part { found: Some(content(value)), ..asked(key) }
}

fn write<'a>(key: &'a [u8], value: Option<&'a [u8]>) -> Part<'a> {
    Part { wrote: Some(content(value)), ..asked(key) }
}

/// Visits each key that a request or its response names.
pub fn visit_parts<'a>(
    request: OperationRef<'a>,
    answer: Option<AnswerRef<'a>>,
    visit: &mut dyn FnMut(Part<'a>),
) {
    use OperationRef::{Cas, Delete, Get, Other, Put};
    match (request, answer) {
        (Get { key }, Some(AnswerRef::Got(it)))
        | (Cas { key, .. }, Some(AnswerRef::Cas { swapped: false, previous: it })) => {
            visit(read(key, it));
        }
        (Get { key }, _) | (Cas { key, .. }, Some(AnswerRef::Other(Answer::CasFailed))) => {
            visit(asked(key));
        }
        (Cas { key, expected, new }, _) => {
            visit(Part { found: Some(content(expected)), ..write(key, Some(new)) });
        }
        (Put { key, value }, _) => visit(write(key, Some(value))),
        (Delete { key }, _) => visit(write(key, None)),
        (Other(request), Some(AnswerRef::Other(answer))) => {
            visit_parts_of_other(request, Some(answer), visit);
        }
        (Other(request), _) => visit_parts_of_other(request, None, visit),
    }
}

fn visit_parts_of_other<'a>(
    request: &'a Operation,
    answer: Option<&'a Answer>,
    visit: &mut dyn FnMut(Part<'a>),
) {
    use Operation as O;
    match (request, answer) {
        (O::Put { key, value, .. }, _) => visit(write(key, Some(value))),
        (O::BatchPut { pairs }, _) => pairs.iter().for_each(|it| visit(write(&it.0, Some(&it.1)))),
        (O::BatchDelete { keys }, _) => keys.iter().for_each(|key| visit(write(key, None))),
        (_, Some(Answer::GotBatch(all))) => {
            all.iter().map(|it| read(&it.0, it.1.as_deref())).for_each(visit);
        }
        (O::BatchGet { keys }, _) => keys.iter().for_each(|key| visit(asked(key))),
        (_, Some(Answer::Scanned(all))) => {
            for it in all {
                visit(read(&it.0, Some(&it.1)));
            }
        }
        (_, Some(Answer::ScannedKeys(keys))) => {
            for key in keys {
                visit(Part { found: Some(Content::Present), ..asked(key) });
            }
        }
        (O::Transaction(it), _) => {
            let committed =
                if let Some(Answer::Committed(it)) = answer { Some(&**it) } else { None };
            for (number, (step, seen)) in (1..).zip(it.steps_seen(committed)) {
                visit_step(step, seen, |part| visit(Part { step: (number, step.name()), ..part }));
            }
        }
        // A get, a delete or a CAS is never among the other operations.
        (
            O::Scan { .. }
            | O::DeleteRange { .. }
            | O::Get { .. }
            | O::Delete { .. }
            | O::Cas { .. },
            _,
        ) => {}
    }
}

fn visit_step<'a>(step: &'a Step, seen: Option<&'a Seen>, mut visit: impl FnMut(Part<'a>)) {
    let key = step.key();
    match seen {
        Some(Seen::Value(it)) => visit(read(key, it.as_deref())),
        Some(Seen::List(all)) => visit(Part { list: Some(all), ..asked(key) }),
        Some(Seen::Pairs(all)) if all.is_empty() => visit(read(key, None)),
        Some(Seen::Pairs(all)) => {
            for it in all {
                visit(read(&it.0, Some(&it.1)));
            }
        }
        None if step.is_write() => visit(write(key, step.value().map(Vec::as_slice))),
        None => visit(asked(key)),
    }
}

/// Returns true if a request may read or write one of these keys.
pub fn concerns(request: OperationRef<'_>, keys: &BTreeSet<Key>) -> bool {
    use OperationRef::{Cas, Delete, Get, Other, Put};
    match request {
        Get { key } | Put { key, .. } | Delete { key } | Cas { key, .. } => keys.contains(key),
        Other(Operation::Scan { .. } | Operation::DeleteRange { .. }) => !keys.is_empty(),
        Other(_) => {
            let mut is_found = false;
            visit_parts(request, None, &mut |part| is_found |= keys.contains(part.key));
            is_found
        }
    }
}

/// The request and the response, unless the operation is a plain get, put or delete.
pub fn note(
    request: OperationRef<'_>,
    answer: Option<AnswerRef<'_>>,
    texts: &mut Texts,
) -> Option<Note> {
    let name = request.name();
    let request = match request {
        OperationRef::Get { .. } | OperationRef::Delete { .. } | OperationRef::Put { .. } => {
            return None;
        }
        OperationRef::Cas { expected, new, .. } => texts
            .add(|text| text.extend([name, " from ", &or_nothing(expected), " to ", &value(new)])),
        OperationRef::Other(request) => texts.add(|text| write_request(text, request)),
    };
    Some(Note { request, response: texts.add(|text| write_response(text, answer)) })
}

fn write_request(text: &mut String, request: &Operation) {
    use Operation as O;
    let write_range = |text: &mut String, start: &Key, end: Option<&Key>| {
        text.extend([
            &shown(start, KEY_CHARS_MAX),
            "..",
            &shown(end.map_or(&[], |it| it), KEY_CHARS_MAX),
        ]);
    };
    text.extend([request.name(), " "]);
    match request {
        O::Put { value: it, ttl_s: Some(ttl), .. } => {
            _ = write!(text, "{} with a TTL of {ttl} s", value(it));
        }
        O::BatchGet { keys } | O::BatchDelete { keys } => *text += &counted(keys.len(), "key"),
        O::BatchPut { pairs } => *text += &counted(pairs.len(), "key"),
        O::Scan { start, end, limit, reverse, .. } => {
            write_range(text, start, end.as_ref());
            _ = write!(text, " limit {limit}{}", if *reverse { " in reverse" } else { "" });
        }
        O::DeleteRange { start, end } => write_range(text, start, end.as_ref()),
        O::Transaction(it) => {
            let mode_at = text.len();
            _ = write!(text, "{:?}", it.mode);
            text[mode_at..].make_ascii_lowercase();
            for step in &it.steps {
                if let Step::Scan(scan) = step {
                    *text += ", scans ";
                    write_range(text, &scan.start, Some(&scan.end));
                }
            }
        }
        O::Get { .. } | O::Delete { .. } | O::Cas { .. } | O::Put { ttl_s: None, .. } => {}
    }
}

fn write_response(text: &mut String, answer: Option<AnswerRef<'_>>) {
    let answer = match answer {
        None | Some(AnswerRef::Done | AnswerRef::Got(_)) => return,
        Some(AnswerRef::Cas { swapped: true, .. }) => return text.push_str("swapped"),
        Some(AnswerRef::Cas { previous, .. }) => {
            return text.extend(["not swapped, found ", &or_nothing(previous)]);
        }
        Some(AnswerRef::Other(answer)) => answer,
    };
    match answer {
        Answer::CasFailed => *text += "not swapped",
        Answer::GotBatch(all) => {
            *text += &counted(all.iter().flat_map(|it| &it.1).count(), "value");
        }
        Answer::Scanned(all) => *text += &counted(all.len(), "key"),
        Answer::ScannedKeys(all) => *text += &counted(all.len(), "key"),
        Answer::Committed(it) => {
            *text += "committed";
            let all = [
                (", start-ts ", it.start_ts),
                (", for-update-ts ", it.for_update_ts),
                (", commit-ts ", it.commit_ts),
            ];
            for (name, ts) in all {
                if let Some(ts) = ts {
                    text.extend([name, ts.format_into(&mut core::fmt::NumBuffer::new())]);
                }
            }
        }
        Answer::Done | Answer::Got(_) | Answer::Cas { .. } => {}
    }
}

/// A key as a page names it.
pub fn key(bytes: &[u8]) -> String {
    shown(bytes, KEY_CHARS_MAX).into_owned()
}

fn or_nothing(bytes: Option<&[u8]>) -> Cow<'_, str> {
    bytes.map_or(Cow::Borrowed("nothing"), value)
}

/// A value without the dots that workloads pad it with.
fn value(bytes: &[u8]) -> Cow<'_, str> {
    let last = bytes.iter().rposition(|byte| *byte != b'.').filter(|_| bytes.ends_with(b"...."));
    shown(last.map_or(bytes, |last| &bytes[..=last]), VALUE_CHARS_MAX)
}

/// A long text ends with its hash, so that different texts stay different.
fn shown(bytes: &[u8], chars_max: usize) -> Cow<'_, str> {
    let text = str::from_utf8(bytes)
        .map_or_else(|_| Text(bytes.to_vec()).to_string().into(), Cow::Borrowed);
    if text.len() <= chars_max || text.chars().count() <= chars_max {
        return text;
    }
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    format!("{text:.chars_max$}…#{:08x}", hasher.finish() as u32).into()
}
