//! Splits an operation by key as its client saw it, and puts requests and responses into words.

use histories::{Answer, Key, Operation, OperationRef, Seen, Step, jsonl::Text};
use std::{
    collections::BTreeSet,
    hash::{DefaultHasher, Hash, Hasher},
};
use text::words::counted;

const KEY_CHARS_MAX: usize = 300;
const VALUE_CHARS_MAX: usize = 40;
/// The number of last elements that are shown of a list.
const ELEMENTS_MAX: usize = 6;

/// What was read or written.
#[derive(Debug, Clone, PartialEq, Eq)]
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
    pub found: Option<Content<Box<str>>>,
    pub wrote: Option<Content<Box<str>>>,
    /// The last element, if it found a list.
    pub last: Option<Box<str>>,
}

impl Part<'_> {
    pub fn written_bytes(&self) -> u64 {
        if let Some(Content::Value(bytes)) = self.wrote { bytes.len() as u64 } else { 0 }
    }

    pub fn touch(self) -> Touch {
        let named = |it| match it {
            Content::Absent => Content::Absent,
            Content::Present => Content::Present,
            Content::Value(bytes) => Content::Value(value(bytes).into()),
        };
        let list = self.list.map(|all| {
            let skipped = all.len().saturating_sub(ELEMENTS_MAX);
            let shown: Vec<String> = all[skipped..].iter().map(|it| value(it)).collect();
            let more = if skipped > 0 { format!("{skipped} more, ") } else { String::new() };
            Content::Value(format!("[{more}{}]", shown.join(" ")).into())
        });
        Touch {
            step: self.step,
            found: list.or(self.found.map(named)),
            wrote: self.wrote.map(named),
            last: self.list.and_then(<[_]>::last).map(|it| value(it).into()),
        }
    }
}

fn content(value: Option<&Vec<u8>>) -> Content<&[u8]> {
    value.map_or(Content::Absent, |it| Content::Value(it))
}

fn asked(key: &[u8]) -> Part<'_> {
    Part { key, ..Part::default() }
}

fn read<'a>(key: &'a [u8], value: Option<&'a Vec<u8>>) -> Part<'a> {
    Part { found: Some(content(value)), ..asked(key) }
}

fn write<'a>(key: &'a [u8], value: Option<&'a Vec<u8>>) -> Part<'a> {
    Part { wrote: Some(content(value)), ..asked(key) }
}

/// Visits each key that a request or its response names.
pub fn visit_parts<'a>(
    request: &'a Operation,
    answer: Option<&'a Answer>,
    visit: &mut dyn FnMut(Part<'a>),
) {
    use Operation as O;
    match (request, answer) {
        (O::Get { key }, Some(Answer::Got(it)))
        | (O::Cas { key, .. }, Some(Answer::Cas { swapped: false, previous: it })) => {
            visit(read(key, it.as_ref()));
        }
        (O::Get { key }, _) | (O::Cas { key, .. }, Some(Answer::CasFailed)) => visit(asked(key)),
        (O::Cas { key, expected, new }, _) => {
            visit(Part { found: Some(content(expected.as_ref())), ..write(key, Some(new)) });
        }
        (O::Put { key, value, .. }, _) => visit(write(key, Some(value))),
        (O::Delete { key }, _) => visit(write(key, None)),
        (O::BatchPut { pairs }, _) => pairs.iter().for_each(|it| visit(write(&it.0, Some(&it.1)))),
        (O::BatchDelete { keys }, _) => keys.iter().for_each(|key| visit(write(key, None))),
        (_, Some(Answer::GotBatch(all))) => {
            all.iter().map(|it| read(&it.0, it.1.as_ref())).for_each(visit);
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
        (O::Scan { .. } | O::DeleteRange { .. }, _) => {}
    }
}

fn visit_step<'a>(step: &'a Step, seen: Option<&'a Seen>, mut visit: impl FnMut(Part<'a>)) {
    let key = step.key();
    match seen {
        Some(Seen::Value(it)) => visit(read(key, it.as_ref())),
        Some(Seen::List(all)) => visit(Part { list: Some(all), ..asked(key) }),
        Some(Seen::Pairs(all)) if all.is_empty() => visit(read(key, None)),
        Some(Seen::Pairs(all)) => {
            for it in all {
                visit(read(&it.0, Some(&it.1)));
            }
        }
        None if step.is_write() => visit(write(key, step.value())),
        None => visit(asked(key)),
    }
}

/// Returns true if a request may read or write one of these keys.
pub fn concerns(request: OperationRef<'_>, keys: &BTreeSet<Key>) -> bool {
    use OperationRef::{Cas, Delete, Get, Other, Put};
    match request {
        Get { key } | Put { key, .. } | Delete { key } | Cas { key, .. } => keys.contains(key),
        Other(Operation::Scan { .. } | Operation::DeleteRange { .. }) => !keys.is_empty(),
        Other(request) => {
            let mut is_found = false;
            visit_parts(request, None, &mut |part| is_found |= keys.contains(part.key));
            is_found
        }
    }
}

/// The request and the response, unless the operation is a plain get, put or delete.
pub fn note(request: &Operation, answer: Option<&Answer>) -> Option<(String, String)> {
    use Operation as O;
    let or_nothing = |it: &Option<Vec<u8>>| it.as_deref().map_or_else(|| "nothing".into(), value);
    let range = |start: &Key, end: Option<&[u8]>| {
        format!("{}..{}", key(start), key(end.unwrap_or_default()))
    };
    let arguments = match request {
        O::Get { .. } | O::Delete { .. } | O::Put { ttl_s: None, .. } => return None,
        O::Put { value: it, ttl_s: Some(ttl), .. } => {
            format!("{} with a TTL of {ttl} s", value(it))
        }
        O::Cas { expected, new, .. } => format!("from {} to {}", or_nothing(expected), value(new)),
        O::BatchGet { keys } | O::BatchDelete { keys } => counted(keys.len(), "key"),
        O::BatchPut { pairs } => counted(pairs.len(), "key"),
        O::Scan { start, end, limit, reverse, .. } => {
            let direction = if *reverse { " in reverse" } else { "" };
            format!("{} limit {limit}{direction}", range(start, end.as_deref()))
        }
        O::DeleteRange { start, end } => range(start, end.as_deref()),
        O::Transaction(it) => {
            let scans = it.steps.iter().filter_map(|step| match step {
                Step::Scan(it) => Some(format!(", scans {}", range(&it.start, Some(&it.end)))),
                _ => None,
            });
            [format!("{:?}", it.mode).to_lowercase()].into_iter().chain(scans).collect()
        }
    };
    let response = match answer {
        None | Some(Answer::Done | Answer::Got(_)) => String::new(),
        Some(Answer::Cas { swapped: true, .. }) => "swapped".into(),
        Some(Answer::Cas { previous, .. }) => {
            format!("not swapped, found {}", or_nothing(previous))
        }
        Some(Answer::CasFailed) => "not swapped".into(),
        Some(Answer::GotBatch(all)) => counted(all.iter().flat_map(|it| &it.1).count(), "value"),
        Some(Answer::Scanned(all)) => counted(all.len(), "key"),
        Some(Answer::ScannedKeys(all)) => counted(all.len(), "key"),
        Some(Answer::Committed(it)) => {
            let all = [
                ("start", it.start_ts),
                ("for-update", it.for_update_ts),
                ("commit", it.commit_ts),
            ];
            let known =
                all.into_iter().filter_map(|(name, ts)| Some(format!(", {name}-ts {}", ts?)));
            ["committed".to_owned()].into_iter().chain(known).collect()
        }
    };
    Some((format!("{} {arguments}", request.name()), response))
}

/// A key as a page names it.
pub fn key(bytes: &[u8]) -> String {
    abbreviated(&Text(bytes.to_vec()).to_string(), KEY_CHARS_MAX)
}

/// A value without the dots that workloads pad it with.
fn value(bytes: &[u8]) -> String {
    let mut length = bytes.len();
    while length > 0 && bytes[length - 1] == b'.' {
        length -= 1;
    }
    let bytes = if length > 0 && bytes.ends_with(b"....") { &bytes[..length] } else { bytes };
    abbreviated(&Text(bytes.to_vec()).to_string(), VALUE_CHARS_MAX)
}

/// A long text ends with its hash, so that different texts stay different.
fn abbreviated(text: &str, chars_max: usize) -> String {
    if text.len() <= chars_max || text.chars().count() <= chars_max {
        return text.to_owned();
    }
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    format!("{text:.chars_max$}…#{:08x}", hasher.finish() as u32)
}
