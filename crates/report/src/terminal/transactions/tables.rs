//! The cells of a transaction anomaly's tables, for the terminal and for `report.html`.
//!
//! In: the evidence. Out: texts, in the order of the column names here.

use crate::terminal::figures::counted;
use checker::split_tag;
use evidence::records::mvcc::{ColumnFamily, Ts};
use histories::Mode;
use judge::measurements::transaction_evidence::{
    Excerpt, ExcerptRow, Involved, TransactionOutcome,
};
use text::words::listed;

/// The columns of [`transaction`].
pub const TRANSACTION_COLUMNS: [&str; 5] =
    ["txn", "start-ts", "for-update-ts", "commit-ts", "mode"];
/// The columns of [`record`].
pub const RECORD_COLUMNS: [&str; 6] = ["commit-ts", "start-ts", "type", "value", "tag", "note"];

/// Returns the cells of the transaction with this number.
pub fn transaction(number: usize, txn: &Involved) -> [String; 5] {
    let mode = match txn.mode {
        Mode::Optimistic => "optimistic",
        Mode::Pessimistic => "pessimistic",
        Mode::Stale(_) => "historical read",
        Mode::Latest => "read at max-ts",
    };
    let outcome = match txn.outcome {
        TransactionOutcome::Ok => "",
        TransactionOutcome::Fail => ", failed",
        TransactionOutcome::Info => ", unknown",
    };
    let [start, for_update, commit] = [txn.start_ts, txn.for_update_ts, txn.commit_ts].map(ts);
    [format!("T{number}"), start, for_update, commit, format!("{mode}{outcome}")]
}

/// Returns the cells of a record.
pub fn record(row: &ExcerptRow) -> [String; 6] {
    let record = &row.record;
    let kind = match record.cf {
        ColumnFamily::Lock => format!("lock: {}", record.kind),
        ColumnFamily::Write => record.kind.clone(),
        ColumnFamily::Default => "value".to_owned(),
    };
    let text = record.value.as_ref().map_or_default(ToString::to_string);
    let (value, tag) = split_tag(&text);
    let notes: Vec<String> = relations(row).into_iter().chain(record.notes.clone()).collect();
    let (commit, start) = (ts(record.commit_ts), ts(Some(record.start_ts)));
    [commit, start, kind, value.to_owned(), tag.unwrap_or_default().to_owned(), notes.join("; ")]
}

/// Returns how a record relates to the counterexample's transactions.
pub fn relations(row: &ExcerptRow) -> Vec<String> {
    let newest = |numbers: &[usize], ts: &str| {
        let names: Vec<String> = numbers.iter().map(|it| format!("T{it}")).collect();
        (!names.is_empty()).then(|| format!("newest at {ts} of {}", listed(&names)))
    };
    let written = row.written_by.map(|it| format!("written by T{it}"));
    let (start, for_update) = (&row.newest_at_start, &row.newest_at_for_update);
    [written, newest(start, "start-ts"), newest(for_update, "for-update-ts")]
        .into_iter()
        .flatten()
        .collect()
}

/// Returns each row of an excerpt, after a note on the records omitted before it, if there are any.
pub fn with_gaps(excerpt: &Excerpt) -> impl Iterator<Item = (Option<String>, &ExcerptRow)> {
    let before = std::iter::once(None).chain(excerpt.rows.iter().map(Some));
    before.zip(&excerpt.rows).map(|(before, row)| {
        let omitted = before.map_or(0, |it| row.position.saturating_sub(it.position + 1));
        ((omitted > 0).then(|| format!("… {}", counted(omitted as u64, "record"))), row)
    })
}

/// Returns the origin and the size of an excerpt.
pub fn caption(excerpt: &Excerpt) -> String {
    let Excerpt { key, region, store, saved, rows, .. } = excerpt;
    let (shown, saved) = (rows.len(), counted(*saved as u64, "record"));
    format!("{key} at the end of the run, on store-{store} in region {region}: {shown} of {saved}")
}

/// Returns a sentence for each committed write without a record.
pub fn missing(excerpt: &Excerpt) -> impl Iterator<Item = String> {
    let sentence =
        |it| format!("T{it} committed, but its write has no commit record: lost, or removed by GC");
    excerpt.missing.iter().map(sentence)
}

fn ts(ts: Option<Ts>) -> String {
    ts.map_or_else(|| "–".to_owned(), |ts| ts.to_string())
}
