//! The summary's tables `txns` and `mvcc`: the timestamps and records of a transaction anomaly.

use super::tables;
use crate::terminal::frame::{EndingRow, cut};
use explain::Timestamps;
use judge::measurements::transaction_evidence::{Evidence, Excerpt};

/// The most transactions in the table.
const TRANSACTIONS_MAX: usize = 8;
/// The most keys whose records are shown, and the most records of each; the report has more.
const MVCC_KEYS_MAX: usize = 2;
const RECORDS_MAX: usize = 10;
/// The most characters of a value.
const VALUE_MAX: usize = 20;

/// Returns the MVCC records, and the timestamps if the example lacks them, as in an old verdict.
pub fn tables(evidence: &Evidence, names: &Timestamps) -> Vec<EndingRow> {
    let mut rows = Vec::new();
    if names.0.is_empty() && evidence.transactions.iter().any(|it| it.start_ts.is_some()) {
        let numbered = (1..).zip(&evidence.transactions).take(TRANSACTIONS_MAX);
        let cells = numbered.map(|(number, it)| tables::transaction(number, it));
        let mut lines = aligned(tables::TRANSACTION_COLUMNS, cells).into_iter();
        rows.extend(lines.next().map(|header| EndingRow::drawn(header).labelled("txns")));
        rows.extend(lines.map(EndingRow::drawn));
    }
    rows.extend(evidence.mvcc.iter().take(MVCC_KEYS_MAX).flat_map(|it| records(it, names)));
    rows
}

/// Returns an excerpt as a table. A note has a line of its own, so that no terminal cuts it.
fn records(excerpt: &Excerpt, names: &Timestamps) -> Vec<EndingRow> {
    let shown = || tables::with_gaps(excerpt).take(RECORDS_MAX);
    let [commit, start, kind, value, tag, _] = tables::RECORD_COLUMNS;
    let has_tags = shown().any(|(_, row)| !tables::record(row)[4].is_empty());
    let cells = shown().map(|(_, row)| {
        let [commit, _, kind, value, tag, _] = tables::record(row);
        let commit = row.record.commit_ts.map_or(commit, |it| names.name(it.0));
        [commit, names.name(row.record.start_ts.0), kind, end_of(&value), tag]
    });
    let header = [commit, start, kind, value, if has_tags { tag } else { "" }];
    let mut lines = aligned(header, cells).into_iter();
    let mut rows = vec![EndingRow::prose("mvcc", tables::caption(excerpt))];
    rows.extend(tables::missing(excerpt).map(|it| EndingRow::prose("", it)));
    rows.extend(lines.next().filter(|_| !excerpt.rows.is_empty()).map(EndingRow::drawn));
    for ((gap, row), line) in shown().zip(lines) {
        let [.., note] = tables::record(row);
        let note = (!note.is_empty()).then(|| format!("  └ {note}"));
        rows.extend(gap.into_iter().chain([line]).chain(note).map(EndingRow::drawn));
    }
    let more = excerpt.rows.len().saturating_sub(RECORDS_MAX);
    rows.extend((more > 0).then(|| EndingRow::drawn(format!("… {more} more in report.html"))));
    rows
}

/// Cuts a value at its beginning: the end of a list is what changed.
fn end_of(value: &str) -> String {
    cut(&value.chars().rev().collect::<String>(), VALUE_MAX).chars().rev().collect()
}

/// Returns a header and rows as lines with aligned columns.
pub(super) fn aligned<const N: usize>(
    header: [&str; N],
    rows: impl Iterator<Item = [String; N]>,
) -> Vec<String> {
    let rows: Vec<[String; N]> = std::iter::once(header.map(str::to_owned)).chain(rows).collect();
    let width = |column: usize| rows.iter().map(|it| it[column].chars().count()).max().unwrap_or(0);
    let line = |row: &[String; N]| {
        let cells =
            row.iter().enumerate().map(|(at, cell)| format!("{cell:<width$}", width = width(at)));
        cells.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    rows.iter().map(line).collect()
}
