//! The summary's rows on the evidence for a transaction anomaly.
//!
//! In: an assessment, an anomaly and its evidence. Out: the rows `where`, `when`, `why?` and
//! `servers`, worded as for raw findings, and the tables `txns` and `mvcc`.

use super::tables;
use crate::{
    cause::{self, Span},
    figures::{about, listed, moments},
    frame::{EndingRow, JOINT, cut},
};
use checker::Counterexample;
use judge::{
    Assessment,
    transaction_evidence::{Evidence, Excerpt, Involved, ServedBy},
};

/// The most keys named, and the most regions.
const NAMED_MAX: usize = 4;
/// The most transactions in the table.
const TRANSACTIONS_MAX: usize = 8;
/// The most keys whose records are shown, and the most records of each; the report has more.
const MVCC_KEYS_MAX: usize = 2;
const RECORDS_MAX: usize = 10;
/// The most characters of a value.
const VALUE_MAX: usize = 20;

/// Returns the rows `where`, `when`, `why?` and `servers`.
pub fn context(judged: &Assessment, found: &Counterexample, evidence: &Evidence) -> Vec<EndingRow> {
    let mut rows = Vec::from_iter(keys(evidence).map(|it| EndingRow::prose("where", it)));
    let observer = evidence.observer(found).filter(|_| cause::has_clock(judged));
    let Some((number, txn)) = observer else { return rows };
    rows.push(EndingRow::prose("when", when(judged, number, txn)));
    // A write can be lost long before a transaction observes that.
    let others = evidence.transactions.iter().enumerate().rev().map(|(at, it)| (at + 1, it));
    let mut all = std::iter::once((number, txn)).chain(others);
    let why = match all.find(|(_, it)| cause::fault_near(judged, span(it)).is_some()) {
        Some((other, it)) if other != number => {
            format!("around T{other}: {}", cause::why(judged, span(it)))
        }
        _ => cause::why(judged, span(txn)),
    };
    rows.push(EndingRow::prose("why?", why));
    let servers = servers(judged, evidence).into_iter().enumerate();
    rows.extend(servers.map(|(at, it)| EndingRow::prose(if at == 0 { "servers" } else { "" }, it)));
    rows
}

/// Returns the tables of timestamps and MVCC records.
pub fn tables(evidence: &Evidence) -> Vec<EndingRow> {
    let mut rows = Vec::new();
    if evidence.transactions.iter().any(|it| it.start_ts.is_some()) {
        let numbered = (1..).zip(&evidence.transactions).take(TRANSACTIONS_MAX);
        let cells = numbered.map(|(number, it)| tables::transaction(number, it));
        let mut lines = aligned(tables::TRANSACTION_COLUMNS, cells).into_iter();
        rows.extend(lines.next().map(|header| EndingRow::drawn(header).labelled("txns")));
        rows.extend(lines.map(EndingRow::drawn));
    }
    rows.extend(evidence.mvcc.iter().take(MVCC_KEYS_MAX).flat_map(records));
    rows
}

fn keys(evidence: &Evidence) -> Option<String> {
    let mut keys: Vec<String> =
        evidence.keys.iter().take(NAMED_MAX).map(ToString::to_string).collect();
    let more = evidence.keys.len() - keys.len();
    keys.extend((more > 0).then(|| format!("{more} more")));
    let noun = if keys.len() == 1 { "key" } else { "keys" };
    (!keys.is_empty()).then(|| format!("{noun} {}", listed(&keys)))
}

fn span(txn: &Involved) -> Span {
    Span { invoked_ns: txn.invoke_ns, answered_ns: txn.finish_ns.unwrap_or(txn.invoke_ns) }
}

fn when(judged: &Assessment, number: usize, txn: &Involved) -> String {
    let [from, to] = moments(txn.invoke_ns, span(txn).answered_ns);
    let ran = match txn.finish_ns {
        Some(_) => format!("T{number} ran from {from} to {to}{JOINT}s"),
        None => format!("T{number} began at {from}{JOINT}s"),
    };
    let after = cause::after_steps(judged, [txn.finish_ns].into_iter());
    let after = after.map(|it| format!(", {it}")).unwrap_or_default();
    let is_idle = judged.idle_clients().contains(&txn.client.cast_unsigned());
    format!("{ran}{after}, by client {}{}", txn.client, if is_idle { " (idle)" } else { "" })
}

/// Returns a sentence for each region: the stores that served the transactions, and its leaders.
fn servers(judged: &Assessment, evidence: &Evidence) -> Vec<String> {
    let numbered = || (1..).zip(&evidence.transactions).take(TRANSACTIONS_MAX);
    let mut served: Vec<ServedBy> = numbered().flat_map(|(_, it)| it.served_by.clone()).collect();
    // Requests are recorded without their keys. The keys' regions are known only from the records.
    let is_of_key = |it: &ServedBy| evidence.mvcc.iter().any(|key| key.region == it.region);
    let shared = |it: &ServedBy| {
        numbered().filter(|(_, txn)| txn.served_by.iter().any(|by| by.region == it.region)).count()
    };
    if served.iter().any(is_of_key) {
        served.retain(is_of_key);
    }
    served.sort_by_key(|it| (std::cmp::Reverse(shared(it)), *it));
    served.dedup();
    // Otherwise they are likely those that most transactions used, at most one for each key.
    let regions = || served.chunk_by(|a, b| a.region == b.region);
    let least = regions().take(evidence.keys.len().max(1)).map(|it| shared(&it[0])).min();
    let of_region = |stores: &[ServedBy]| {
        let by_store = stores.iter().map(|by| {
            let served = numbered().filter(|(_, it)| it.served_by.contains(by));
            let names: Vec<String> = served.map(|(number, _)| format!("T{number}")).collect();
            format!("store-{} served {}", by.store, listed(&names))
        });
        let region = stores[0].region;
        let last_ns = numbered().map(|(_, it)| span(it).answered_ns).max().unwrap_or(0);
        let (now, before) = judged.servers().leaders_at(region, last_ns);
        let leads = now.map(|it| {
            format!("store-{} has led it since {} (term {})", it.store, about(it.at_ns), it.term)
        });
        let led =
            before.map(|it| format!("previously store-{} led it in term {}", it.store, it.term));
        let parts: Vec<String> = by_store.chain(leads).chain(led).collect();
        format!("region {region}: {}", parts.join("; "))
    };
    regions().filter(|it| Some(shared(&it[0])) >= least).take(NAMED_MAX).map(of_region).collect()
}

/// Returns an excerpt as a table. A note has a line of its own, so that no terminal cuts it.
fn records(excerpt: &Excerpt) -> Vec<EndingRow> {
    let shown = || tables::with_gaps(excerpt).take(RECORDS_MAX);
    let [commit, start, kind, value, tag, _] = tables::RECORD_COLUMNS;
    let has_tags = shown().any(|(_, row)| !tables::record(row)[4].is_empty());
    let cells = shown().map(|(_, row)| {
        let [commit, start, kind, value, tag, _] = tables::record(row);
        [commit, start, kind, end_of(&value), tag]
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
fn aligned<const N: usize>(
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
