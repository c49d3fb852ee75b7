//! Every operation on one key, not only those that clash.
//!
//! In: a history's events, and the event about which the operations are wanted. Out: the operations
//! in the order of their invocation, each with its effect on this key. Of a key with very many
//! operations only those around that event are kept. They are shown as a table, and as a panel for
//! `panels.js`.

use super::{
    facts::{OperationEnd, shown},
    panels::seconds,
};
use histories::{Answer, AnswerRef, Operation, OperationRef, OutcomeRef};
use maud::{Markup, html};
use pages::parts::{
    self,
    TableColumn::{Numbers, Prose},
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The maximal number of operations kept before the event that matters, and also after it.
const KEPT_MAX: usize = 300;
/// The maximal number of clients with a lane.
const LANES_MAX: usize = 30;

/// One operation, reduced to its effect on the key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRow {
    /// The client.
    pub client: i64,
    /// The request and the answer in words: `get → v41`, `put v42`.
    pub label: String,
    /// True if the operation changes nothing.
    pub is_read: bool,
    /// The time of the invocation, nanoseconds.
    pub invoked_ns: u64,
    /// The outcome and the time of the completion, nanoseconds; none if it never completed.
    pub ended: Option<(OperationEnd, u64)>,
}

/// The operations on a key.
#[derive(Debug, Clone, Default)]
pub struct WholeKey {
    /// The event that matters most, by index.
    around: u64,
    /// The operations, by the event that invoked them.
    pub operations: BTreeMap<u64, KeyRow>,
    /// The number of operations that were left out.
    pub left_out: u64,
}

impl WholeKey {
    /// Returns an empty record of a key whose operations around this event are wanted.
    pub fn around(event: u64) -> Self {
        Self { around: event, ..Self::default() }
    }

    /// Takes the invocation of an operation, if it concerns the key.
    pub fn invoked(
        &mut self,
        key: &[u8],
        client: i64,
        operation: OperationRef<'_>,
        at: (u64, u64),
    ) {
        let Some((label, is_read)) = label(key, operation) else { return };
        let (index, invoked_ns) = at;
        if index > self.around && self.operations.range(self.around + 1..).count() >= KEPT_MAX {
            self.left_out += 1;
            return;
        }
        let kept = KeyRow { client, label, is_read, invoked_ns, ended: None };
        self.operations.insert(index, kept);
        if index < self.around && self.operations.len() > KEPT_MAX {
            self.operations.pop_first();
            self.left_out += 1;
        }
    }

    /// Takes the completion of the operation that this event invoked.
    pub fn completed(&mut self, key: &[u8], invocation: u64, outcome: OutcomeRef<'_>, at_ns: u64) {
        let Some(kept) = self.operations.get_mut(&invocation) else { return };
        let ended = match outcome {
            OutcomeRef::Ok(answer) => {
                match answered(key, answer) {
                    Some(answered) => kept.label += &answered,
                    // A scan that ended before the key's place has no information about the key.
                    None if kept.label == "scan" => kept.label += " (not among its keys)",
                    None => {}
                }
                OperationEnd::Ok
            }
            OutcomeRef::Fail => OperationEnd::Fail,
            OutcomeRef::Info => OperationEnd::Info,
        };
        kept.ended = Some((ended, at_ns));
    }

    /// Returns the operations as rows of a table; those in `clash` and `drawn` are marked.
    pub fn table(&self, clash: &[u64], drawn: &[u64]) -> Markup {
        let numbers = parts::heads(&["Invoked (s)", "Latency (ms)", "Client"].map(Numbers));
        let texts = parts::heads(&["Operation", "Outcome"].map(Prose));
        let dot = html! { span title="in the diagram" { "•" span.hidden { "in the diagram" } } };
        html! {
            div.scroll.tall tabindex="0" role="region" aria-label="Every operation on the key" {
                table {
                    thead { tr { th scope="col" { span.hidden { "Part" } } (numbers) (texts) } }
                    tbody { @for (index, it) in &self.operations {
                        @if clash.contains(index) { tr.clash { td { "✗" } (it.cells()) } }
                        @else if drawn.contains(index) { tr.drawn { td { (dot) } (it.cells()) } }
                        @else { tr { td {} (it.cells()) } }
                    } }
                }
            }
        }
    }

    /// Returns the operations as a panel with a lane for each client. The clients of `drawn` come
    /// first. If there are too many clients, those that asked nearest to them have a lane.
    pub fn panel(&self, clash: &[u64], drawn: &[u64], end_ns: u64) -> Value {
        let distance = |index: u64| (!drawn.contains(&index), index.abs_diff(self.around));
        let mut nearest: BTreeMap<i64, (bool, u64)> = BTreeMap::new();
        for (index, it) in &self.operations {
            let near = nearest.entry(it.client).or_insert((true, u64::MAX));
            *near = distance(*index).min(*near);
        }
        let mut clients: Vec<i64> = nearest.keys().copied().collect();
        clients.sort_by_key(|client| nearest[client]);
        clients.truncate(LANES_MAX);
        let clients: BTreeSet<i64> = clients.into_iter().collect();
        let lanes: BTreeMap<i64, usize> = clients.into_iter().zip(0..).collect();
        let shown = self
            .operations
            .iter()
            .filter_map(|(index, it)| Some((index, it, lanes.get(&it.client)?)));
        let segments: Vec<Value> = shown
            .map(|(index, it, lane)| {
                let clashes = clash.contains(index);
                let tone = match (clashes, it.is_read) {
                    (true, _) => json!("bad"),
                    (false, is_read) => json!(u8::from(!is_read)),
                };
                let label = if clashes { format!("✗ {}", it.label) } else { it.label.clone() };
                let is_sure = matches!(it.ended, Some((OperationEnd::Ok, _)));
                let to = it.ended.filter(|(ended, _)| *ended != OperationEnd::Info).map_or(end_ns, |(_, at)| at);
                json!({ "lane": lane, "from": seconds_fine(it.invoked_ns), "to": seconds_fine(to), "tone": tone,
                    "label": label, "faint": !is_sure })
            })
            .collect();
        let lanes: Vec<String> = lanes.keys().map(|client| format!("client {client}")).collect();
        json!({ "id": "key", "title": "Every operation on the key", "lanes": lanes, "segments": segments,
            "legend": [{ "name": "read", "tone": 0, "kind": "lane" }, { "name": "write", "tone": 1, "kind": "lane" },
                { "name": "✗ conflicts", "tone": "bad", "kind": "lane" }] })
    }

    /// Returns the start and the end of a view of the drawn operations, in seconds, with some room.
    pub fn view(&self, drawn: &[u64]) -> Option<[f64; 2]> {
        let drawn = || drawn.iter().filter_map(|index| self.operations.get(index));
        let from = drawn().map(|it| it.invoked_ns).min()?;
        let end = |it: &KeyRow| it.ended.map_or(it.invoked_ns, |(_, at)| at);
        let to = drawn().map(end).max()?;
        let room = (to - from.min(to)) / 4 + 1_000_000;
        Some([seconds(from.saturating_sub(room)), seconds(to + room)])
    }
}

/// Converts nanoseconds to seconds, rounded to a microsecond.
fn seconds_fine(ns: u64) -> f64 {
    (ns as f64 / 1e3).round() / 1e6
}

impl KeyRow {
    fn cells(&self) -> Markup {
        let at = format!("{:.3}", self.invoked_ns as f64 / 1e9);
        let took = self.ended.map_or_else(
            || "–".to_owned(),
            |(_, at)| format!("{:.1}", at.saturating_sub(self.invoked_ns) as f64 / 1e6),
        );
        html! {
            td.n { (at) } td.n { (took) } td.n { (self.client) }
            td { (self.label) } td { (self.outcome()) }
        }
    }

    fn outcome(&self) -> &'static str {
        match self.ended {
            Some((OperationEnd::Ok, _)) => "ok",
            Some((OperationEnd::Fail, _)) => "failed: not applied",
            Some((OperationEnd::Info, _)) => "unknown",
            None => "no response",
        }
    }
}

/// Returns an operation's request in words, reduced to the key, and true if it only reads. Returns
/// none if it is about other keys.
fn label(key: &[u8], operation: OperationRef<'_>) -> Option<(String, bool)> {
    let if_touched = |is_it: bool, label: String, is_read: bool| is_it.then_some((label, is_read));
    let inside = |start: &Vec<u8>, end: &Option<Vec<u8>>| {
        start.as_slice() <= key && end.as_ref().is_none_or(|end| key < end.as_slice())
    };
    match operation {
        OperationRef::Get { key: of } => if_touched(of == key, "get".into(), true),
        OperationRef::Delete { key: of } => if_touched(of == key, "delete".into(), false),
        OperationRef::Put { key: of, value } if of == key => {
            Some((format!("put {}", shown(value)), false))
        }
        OperationRef::Cas { key: of, expected, new } if of == key => {
            let expected = expected.map_or_else(|| "nothing".to_owned(), shown);
            Some((format!("cas {expected} → {}", shown(new)), false))
        }
        OperationRef::Put { .. } | OperationRef::Cas { .. } => None,
        OperationRef::Other(operation) => match operation {
            Operation::Put { key: of, value, ttl_s } if of == key => {
                let ttl = ttl_s.map_or_else(String::new, |s| format!(" for {s} s"));
                Some((format!("put {}{ttl}", shown(value)), false))
            }
            Operation::BatchPut { pairs } => {
                let (_, value) = pairs.iter().rev().find(|(of, _)| of == key)?;
                Some((format!("batch-put {}", shown(value)), false))
            }
            Operation::BatchGet { keys } => {
                if_touched(keys.iter().any(|of| of == key), "batch-get".into(), true)
            }
            Operation::BatchDelete { keys } => {
                if_touched(keys.iter().any(|of| of == key), "batch-delete".into(), false)
            }
            Operation::Scan { start, end, .. } => {
                if_touched(inside(start, end), "scan".into(), true)
            }
            Operation::DeleteRange { start, end } => {
                if_touched(inside(start, end), "delete-range".into(), false)
            }
            _ => None,
        },
    }
}

/// Returns the part of an answer that is about the key, to be appended to the request's words.
fn answered(key: &[u8], answer: AnswerRef<'_>) -> Option<String> {
    let found = |value: Option<&[u8]>| value.map_or_else(|| "nothing".to_owned(), shown);
    match answer {
        AnswerRef::Got(value) => Some(format!(" → {}", found(value))),
        AnswerRef::Cas { swapped: false, previous } => {
            Some(format!(": not swapped, found {}", found(previous)))
        }
        AnswerRef::Done | AnswerRef::Cas { .. } => None,
        AnswerRef::Other(answer) => match answer {
            Answer::CasFailed => Some(": not swapped".to_owned()),
            Answer::GotBatch(pairs) => {
                let (_, value) = pairs.iter().find(|(of, _)| of == key)?;
                Some(format!(" → {}", found(value.as_deref())))
            }
            Answer::Scanned(pairs) => {
                let (_, value) = pairs.iter().find(|(of, _)| of == key)?;
                Some(format!(" → {}", shown(value)))
            }
            Answer::ScannedKeys(keys) => {
                keys.iter().any(|of| of == key).then(|| " → present".to_owned())
            }
            _ => None,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn get(whole: &mut WholeKey, index: u64, client: i64, value: &[u8]) {
        whole.invoked(b"k", client, OperationRef::Get { key: b"k" }, (index, index * 1_000));
        let answer = OutcomeRef::Ok(AnswerRef::Got(Some(value)));
        whole.completed(b"k", index, answer, index * 1_000 + 500);
    }

    #[test]
    fn operations_of_every_kind_are_told_as_the_key_sees_them() {
        let pairs = vec![(b"a".to_vec(), b"1".to_vec()), (b"k".to_vec(), b"2".to_vec())];
        let scan = |start: &[u8]| Operation::Scan {
            start: start.to_vec(),
            end: Some(b"z".to_vec()),
            limit: 9,
            reverse: false,
            key_only: true,
        };
        for (operation, answer, expected) in [
            (Operation::BatchPut { pairs: pairs.clone() }, Answer::Done, Some("batch-put 2")),
            (Operation::BatchPut { pairs: pairs[..1].to_vec() }, Answer::Done, None),
            (scan(b"b"), Answer::ScannedKeys(vec![b"k".to_vec()]), Some("scan → present")),
            (scan(b"b"), Answer::ScannedKeys(vec![]), Some("scan (not among its keys)")),
            (scan(b"l"), Answer::ScannedKeys(vec![]), None),
            (
                Operation::Cas { key: b"k".to_vec(), expected: None, new: b"2".to_vec() },
                Answer::Cas { swapped: false, previous: Some(b"1".to_vec()) },
                Some("cas nothing → 2: not swapped, found 1"),
            ),
            (Operation::Get { key: b"other".to_vec() }, Answer::Got(None), None),
            (
                Operation::DeleteRange { start: b"a".to_vec(), end: None },
                Answer::Done,
                Some("delete-range"),
            ),
        ] {
            let mut whole = WholeKey::around(7);
            whole.invoked(b"k", 3, operation.borrowed(), (1, 10));
            whole.completed(b"k", 1, OutcomeRef::Ok(answer.borrowed()), 20);
            let label = whole.operations.get(&1).map(|it| it.label.as_str());
            assert_eq!(label, expected, "{operation:?}");
        }
    }

    #[test]
    fn of_very_many_operations_those_around_the_clash_are_kept_and_the_rest_is_counted() {
        let mut whole = WholeKey::around(5_000);
        (0..10_000).for_each(|index| {
            get(&mut whole, index, (index % 64).cast_signed(), b"<v>");
        });
        assert_eq!(whole.operations.len() as u64 + whole.left_out, 10_000);
        let kept: Vec<u64> = whole.operations.keys().copied().collect();
        let most = KEPT_MAX as u64;
        assert_eq!((kept[0], kept[kept.len() - 1]), (5_000 - most, 5_000 + most));
        let panel = whole.panel(&[5_000], &[4_999, 5_000], 10_000_000);
        let lanes = panel["lanes"].as_array().expect("lanes");
        assert_eq!(lanes.len(), LANES_MAX);
        assert!(lanes.contains(&json!(format!("client {}", 5_000 % 64))), "{lanes:?}");
        let table = whole.table(&[5_000], &[4_999]).into_string();
        assert!(table.contains("get → &lt;v&gt;") && !table.contains("<v>"), "{table}");
        assert_eq!(table.matches("class=\"clash\"").count(), 1);
    }
}
