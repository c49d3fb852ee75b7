//! Reads the records that earlier releases wrote into their histories only as sentences.

use super::{audit::FailedSnapshot, named::Named};
use histories::{ClientId, Header, fault::ReplicaComparison};

/// The time of an observer's finding without `at-ns`, whose sentence begins with `at 12.3 s, `.
pub(crate) fn time_in_sentence(sentence: &str) -> Option<u64> {
    let (seconds, _) = sentence.strip_prefix("at ")?.split_once(" s, ")?;
    Some((seconds.parse::<f64>().ok()? * 1e9) as u64)
}

/// Reads `client 1 used backup, client 2 used coprocessor` in a report that has no `paths`.
pub(crate) fn clients_of_paths(sentence: &str) -> impl Iterator<Item = (&str, ClientId)> {
    sentence.split(", ").filter_map(|clause| {
        let (client, path) = clause.strip_prefix("client ")?.split_once(" used ")?;
        Some((path, client.parse().ok()?))
    })
}

/// Returns true for a run with one replica of each region. Earlier releases recorded a comparison
/// of it, which skipped every region.
pub(crate) fn had_nothing_to_compare(header: &Header, comparison: &ReplicaComparison) -> bool {
    let target = header.fields.get("target").and_then(serde_json::Value::as_str);
    target.unwrap_or_default().split(", ").any(|part| part == "1 replica")
        && comparison.not_compared.iter().all(|range| range.store.is_none())
}

/// Reads the sentence of an audit's `damage` record.
pub(crate) fn failed_snapshot(sentence: &str) -> FailedSnapshot {
    let named = Named::of(sentence);
    FailedSnapshot {
        store: named.stores.first().copied().unwrap_or_default(),
        region: named.region.unwrap_or_default(),
        error: sentence.split_once(": ").map_or(sentence, |(_, error)| error).to_owned(),
        ..FailedSnapshot::default()
    }
}
