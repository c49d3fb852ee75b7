//! The part of the ending about transactions.
//!
//! In: an assessment. Out: the reason for a verdict on them, and rows with the gravest anomaly.

mod evidence;
pub mod requests;
pub mod tables;

use super::{
    context::Extent,
    figures::counted,
    frame::{EndingRow, JOINT, MARK, cut},
};
use checker::{Anomalous, AnomalyKind, TransactionsVerdict};
use explain::Protocol;
use judge::{Verdict, diagnosis::counterexamples::cycle_line};
use text::words::{listed, shortened, wrapped};

/// The maximal number of characters shown of a sentence.
const SENTENCE_MAX: usize = 400;

/// Returns the reason for a valid verdict.
pub fn valid(judged: &Verdict, transactions: &TransactionsVerdict) -> String {
    let number = transactions.committed.saturating_sub(judged.load_total().ok);
    let keep = if number == 1 { "satisfies" } else { "satisfy" };
    let seen = if transactions.real_time { " and real-time order" } else { "" };
    let keys = counted(transactions.keys, "key");
    let of =
        format!("{} on {keys} {keep} snapshot isolation{seen}", counted(number, "transaction"));
    match judged.keys_judged.total {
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
pub fn promise(judged: &Verdict) -> Option<EndingRow> {
    let promise = judged.reports.transactions.as_ref()?.promise.as_ref()?;
    let label = match &*promise.workload {
        "bank" => "bank",
        "counter" => "counter",
        "set" => "set",
        _ => return None,
    };
    (promise.broken == 0 && promise.looks > 0).then(|| EndingRow::prose(label, &promise.said))
}

/// The anomaly that is a failure's example.
pub fn example<'a>(judged: &'a Verdict, of: &Protocol) -> Option<&'a Anomalous> {
    judged.checked.transactions.as_ref()?.ranked().get(of.anomaly.unwrap_or(0)).copied()
}

/// Draws the transactions of the example, and their cycle.
pub fn drawing(judged: &Verdict, of: &Protocol, room: usize) -> Vec<EndingRow> {
    let Some(anomaly) = example(judged, of) else { return Vec::new() };
    let lines = anomaly.counterexample.drawing.iter().map(|it| with_names(it, of));
    let mut rows: Vec<_> =
        lines.flat_map(|line| fitted(&line, room)).map(EndingRow::drawn).collect();
    if !anomaly.cycle.is_empty() {
        // Lines break only between edges.
        let involved = judged.evidence_for(anomaly).map_or(&[][..], |it| &it.transactions);
        let line = cycle_line(&anomaly.cycle, involved).replace(' ', &JOINT.to_string());
        let line = line.replace(&format!("{JOINT}─["), " ─[");
        rows.push(EndingRow::prose("cycle", shortened(&line, SENTENCE_MAX)));
    }
    rows
}

/// Returns a line of a drawing with the names of its timestamps. The lanes keep their lengths.
fn with_names(line: &str, of: &Protocol) -> String {
    let lanes = line.split_inclusive('┤').map(|lane| {
        let short = of.timestamps.shorten(lane);
        short.replace('┤', &format!("{}┤", "─".repeat(lane.len().saturating_sub(short.len()))))
    });
    lanes.collect()
}

/// Returns the MVCC records of the example.
pub fn records(judged: &Verdict, of: &Protocol) -> Vec<EndingRow> {
    let known = example(judged, of).and_then(|it| judged.evidence_for(it));
    known.map_or_default(|it| evidence::tables(it, &of.timestamps))
}

/// Returns the row on the kinds of anomaly that occurred, and break no promise.
pub(crate) fn allowed_note(kinds: Vec<AnomalyKind>, extent: Extent) -> Option<EndingRow> {
    let why =
        match kinds.iter().find(|it| matches!(it, AnomalyKind::ReadSkew | AnomalyKind::LostUpdate))
        {
            Some(_) => " because a pessimistic lock sees the latest value instead of the snapshot",
            None => "",
        };
    let names: Vec<String> = kinds.into_iter().map(|it| it.to_string()).collect();
    let hint = extent.hint("; --details shows it");
    let text = format!("{} occurred, which is allowed{why}{hint}", listed(&names));
    (!names.is_empty()).then(|| EndingRow::prose("note", text))
}

/// Returns the note on an anomaly that breaks no promise.
pub fn allowed(anomaly: &Anomalous) -> String {
    let sentence = shortened(&anomaly.counterexample.sentence, SENTENCE_MAX);
    format!("allowed {}: {sentence}", anomaly.kind)
}

/// Fits a line of a drawing into the room. A transaction's steps are wrapped, to keep its keys whole.
fn fitted(line: &str, room: usize) -> Vec<String> {
    const INDENT: &str = "    ";
    if line.contains('├') || line.chars().count() <= room {
        return vec![narrowed(line, room)];
    }
    let width = room.saturating_sub(INDENT.len());
    let indents = std::iter::once("").chain(std::iter::repeat(INDENT));
    let parts = wrapped(&shortened(line, SENTENCE_MAX), width).into_iter().zip(indents);
    parts.map(|(part, indent)| format!("{indent}{}", shortened(&part, width))).collect()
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
