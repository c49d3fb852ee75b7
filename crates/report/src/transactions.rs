//! The part of the ending about transactions.
//!
//! In: an assessment. Out: the reason for a verdict on them, and rows with the gravest anomaly.

mod evidence;
pub mod tables;

use super::{
    figures::{counted, listed},
    frame::{EndingRow, JOINT, MARK, cut},
};
use checker::{Anomalous, TransactionsVerdict};
use judge::{
    Assessment,
    counterexamples::{cycle_line_with, places, size_note},
};
use std::collections::BTreeSet;

/// The maximal number of characters shown of a sentence.
const SENTENCE_MAX: usize = 400;
/// The labels of the anomalies that are named beside the first.
const LABELS: [&str; 2] = ["also", ""];

/// Returns the reason for a valid verdict.
pub fn valid(judged: &Assessment, transactions: &TransactionsVerdict) -> String {
    let number = transactions.committed.saturating_sub(judged.load_total().ok);
    let keep = if number == 1 { "satisfies" } else { "satisfy" };
    let seen = if transactions.real_time { " and real-time order" } else { "" };
    let keys = counted(transactions.keys, "key");
    let of =
        format!("{} on {keys} {keep} snapshot isolation{seen}", counted(number, "transaction"));
    match judged.keys_judged().total {
        0 => of,
        others => {
            format!(
                "{of}; non-transactional operations on {} are linearizable",
                counted(others, "key")
            )
        }
    }
}

/// Returns the row on the promise of the workload, if it has one and keeps it.
pub fn promise(judged: &Assessment) -> Option<EndingRow> {
    let promise = judged.transactions()?.promise.as_ref()?;
    let label = match &*promise.workload {
        "bank" => "bank",
        "counter" => "counter",
        "set" => "set",
        _ => return None,
    };
    (promise.broken == 0 && promise.looks > 0).then(|| EndingRow::prose(label, &promise.said))
}

/// Returns the names of the anomalies; `None` if there are none.
pub fn headline(transactions: &TransactionsVerdict) -> Option<String> {
    let mut kinds: Vec<String> = Vec::new();
    for anomaly in transactions.ranked() {
        let kind = transactions.title(anomaly.kind);
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    let of = counted(transactions.committed, "transaction");
    (!kinds.is_empty()).then(|| format!("{} among {of}", listed(&kinds)))
}

/// Returns the first anomaly in full, and a line for each of a few other kinds.
pub fn rows(judged: &Assessment, room: usize, label: &'static str) -> Vec<EndingRow> {
    let Some(transactions) = &judged.checked().transactions else { return Vec::new() };
    let mut rows = Vec::new();
    let mut anomalies = transactions.ranked();
    let mut kinds = BTreeSet::new();
    anomalies.retain(|anomaly| kinds.insert(anomaly.kind));
    let repeated = transactions.anomalies.len() - anomalies.len();
    let mut anomalies = anomalies.into_iter();
    if let Some(anomaly) = anomalies.next() {
        let (found, known) = (&anomaly.counterexample, judged.evidence_for(anomaly));
        rows.push(EndingRow::prose(label, cut(&found.sentence, SENTENCE_MAX)));
        rows.extend(places(found, judged.places()).map(|it| EndingRow::prose("", it)));
        rows.extend(size_note(found).map(|note| EndingRow::prose("", note)));
        rows.extend(known.into_iter().flat_map(|it| evidence::context(judged, found, it)));
        rows.extend(found.drawing.iter().map(|line| EndingRow::drawn(narrowed(line, room))));
        if !anomaly.cycle.is_empty() {
            // Lines break only between edges.
            let involved = known.map_or(&[][..], |it| &it.transactions);
            let line = cycle_line_with(&anomaly.cycle, involved).replace(' ', &JOINT.to_string());
            let line = line.replace(&format!("{JOINT}─["), " ─[");
            rows.push(EndingRow::prose("cycle", cut(&line, SENTENCE_MAX)));
        }
        rows.extend(known.into_iter().flat_map(evidence::tables));
    }
    for (label, Anomalous { kind, counterexample, .. }) in LABELS.into_iter().zip(&mut anomalies) {
        let sentence = cut(&counterexample.sentence, SENTENCE_MAX);
        rows.push(EndingRow::prose(label, format!("{}: {sentence}", transactions.title(*kind))));
    }
    match (anomalies.count() + repeated) as u64 + transactions.more {
        0 => {}
        more => rows.push(EndingRow::prose("", format!("and {more} more, with --details"))),
    }
    rows
}

/// Returns the note on an anomaly that breaks no promise.
pub fn allowed(anomaly: &Anomalous) -> String {
    let sentence = cut(&anomaly.counterexample.sentence, SENTENCE_MAX);
    format!("allowed {}: {sentence}", anomaly.kind)
}

/// Returns a line of a drawing that fits the room; its mark stays.
fn narrowed(line: &str, room: usize) -> String {
    match line.strip_suffix(MARK) {
        Some(rest) if line.chars().count() > room => {
            format!("{}{MARK}", cut(rest, room.saturating_sub(1)))
        }
        _ => cut(line, room),
    }
}
