//! The rows that only the failures of transactions and feeds have.

use crate::terminal::{
    context::Extent,
    frame::{EndingRow, MARK, labelled},
};
use explain::Protocol;
use judge::Verdict;

/// The feed's steps, the meaning of the timestamps' names, the broken rule, and the requests.
pub(crate) fn rows(it: &Protocol, extent: Extent) -> Vec<EndingRow> {
    let mut steps = it.feed.clone();
    if let Some(last) = steps.last_mut() {
        *last = format!("{MARK} {last}");
    }
    let mut rows: Vec<_> = labelled("feed", steps).collect();
    let hint = extent.hint("; `check --details` prints their values");
    let legend = format!("ts1 is the lowest timestamp, and so on{hint}");
    rows.extend(it.timestamps.named().next().map(|_| EndingRow::prose("", legend)));
    let rule = it.rule.iter().map(|it| format!("{}: {}", it.statement, it.evidence));
    rows.extend(labelled("rule", rule.collect()));
    rows.extend(it.missing_commit.iter().map(|sentence| EndingRow::prose("write", sentence)));
    rows.extend(it.requests.iter().flat_map(super::transactions::requests::rows));
    rows
}

/// The values of the timestamps that the summary shows by their order.
pub(crate) fn timestamp_lines(judged: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    for failure in judged.explained().iter() {
        let mut all = failure.protocol.timestamps.named().peekable();
        if all.peek().is_some() {
            lines.extend([String::new(), format!("timestamps of \"{}\":", failure.headline)]);
        }
        lines.extend(all.map(|it| format!("  {:4} {}  {}", it.name, it.value, it.of.join(", "))));
    }
    lines
}
