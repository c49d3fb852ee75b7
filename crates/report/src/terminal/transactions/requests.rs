//! The requests that touched the key of a transaction anomaly, as a table.

use crate::terminal::{figures::counted, frame::EndingRow};
use explain::{KeyRequests, ListedRequest};
use judge::Verdict;
use text::words::decimal_seconds;

/// The columns of [`cells`].
pub const COLUMNS: [&str; 6] = ["time (s)", "from", "txn", "request", "to", "result"];

/// Returns the cells of a request.
pub fn cells(request: &ListedRequest) -> [String; 6] {
    let [sent, ended] = [request.sent_ns, request.ended_ns].map(|ns| decimal_seconds(ns, 4));
    [
        format!("{sent}–{ended}"),
        request.client.map_or_else(|| "tester".into(), |client| format!("client {client}")),
        request.transaction.clone(),
        request.action.clone(),
        format!("store-{}", request.store),
        request.result.clone(),
    ]
}

/// Says what a table of so many requests has.
pub fn caption(requests: &KeyRequests, shown: usize) -> String {
    let all = (requests.listed.len() as u64).saturating_add(requests.more);
    let part = if (shown as u64) < all { format!("{shown} of ") } else { String::new() };
    let has_others = requests.listed.iter().any(|request| request.transaction.starts_with('U'));
    let legend = if has_others { "; U1 and so on are other transactions" } else { "" };
    format!("{part}{} around the failure on {}{legend}", counted(all, "request"), requests.key)
}

/// The summary's rows: the most telling requests, and what became of the lock.
pub fn rows(requests: &KeyRequests) -> Vec<EndingRow> {
    let brief: Vec<&ListedRequest> = requests.listed.iter().filter(|it| it.is_brief).collect();
    let mut caption = caption(requests, brief.len());
    if brief.len() < requests.listed.len() {
        caption += "; `check --details` lists more";
    }
    let mut rows = vec![EndingRow::prose("requests", caption)];
    rows.extend(table(&brief).into_iter().map(EndingRow::drawn));
    rows.extend(requests.lock.iter().map(|sentence| EndingRow::prose("lock", sentence)));
    rows
}

/// All stored requests of a verdict's failures, each table after its caption.
pub fn request_lines(judged: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    for requests in judged.explanations.iter().filter_map(|it| it.protocol.requests.as_ref()) {
        lines.push(format!("{}:", caption(requests, requests.listed.len())));
        lines.extend(table(&Vec::from_iter(&requests.listed)));
    }
    lines.iter().map(text::escaped).collect()
}

fn table(requests: &[&ListedRequest]) -> Vec<String> {
    let mut lines = super::evidence::aligned(COLUMNS, requests.iter().map(|it| cells(it)));
    let marks = requests.iter().map(|request| if request.is_suspect { "▸ " } else { "  " });
    for (line, mark) in lines.iter_mut().zip(std::iter::once("  ").chain(marks)) {
        line.insert_str(0, mark);
    }
    lines
}
