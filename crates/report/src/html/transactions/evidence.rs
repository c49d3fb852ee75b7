//! The tables of a transaction anomaly: its transactions, and the MVCC records of its keys.
//!
//! In: the evidence. Out: HTML, escaped.

use crate::{
    pages::parts::{self, TableColumn::Prose},
    terminal::{frame::JOINT, transactions::tables},
};
use judge::measurements::transaction_evidence::{Evidence, Excerpt};
use maud::{Html, html};

/// The most transactions in the table.
const ROWS_MAX: usize = 50;

/// Returns the table of transactions.
pub fn transactions(evidence: &Evidence, anomaly: usize) -> Html {
    let more = ["client", "served by"];
    let columns: Vec<_> = tables::TRANSACTION_COLUMNS.into_iter().chain(more).map(Prose).collect();
    let rows = evidence.transactions.iter().take(ROWS_MAX).enumerate().map(|(at, txn)| {
        let served = txn.served_by.iter();
        let served = served.map(|it| format!("store-{} (region{JOINT}{})", it.store, it.region));
        let more = [txn.client.to_string(), served.collect::<Vec<_>>().join(", ")];
        tables::transaction(at + 1, txn).into_iter().chain(more).collect()
    });
    html! { h3 { "Transactions" } (parts::cards(&format!("Transactions of anomaly {anomaly}"), &columns, rows)) }
}

/// Returns a table for each key that has records. `anomaly` tells their names apart on the page.
pub fn records(evidence: &Evidence, anomaly: usize) -> Html {
    html! { @for excerpt in &evidence.mvcc {
        @let name = format!("MVCC records of {} in anomaly {anomaly}", excerpt.key);
        h3 { "MVCC records of " (tables::caption(excerpt)) }
        @for sentence in tables::missing(excerpt) { p.word-invalid { (sentence) "." } }
        @if !excerpt.rows.is_empty() {
            (parts::table(&name, &tables::RECORD_COLUMNS.map(Prose), &rows(excerpt)))
        }
    } }
}

fn rows(excerpt: &Excerpt) -> Html {
    html! { @for (gap, row) in tables::with_gaps(excerpt) {
        @if let Some(gap) = gap { tr { td.dim colspan=(tables::RECORD_COLUMNS.len()) { (gap) } } }
        tr class=[(!tables::relations(row).is_empty()).then_some("drawn")] {
            @for cell in tables::record(row) { td { (cell) } }
        }
    } }
}
