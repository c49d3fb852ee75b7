//! Completes the records of runs that earlier releases stored, in nightly journals and in shards.

use super::{Builds, Found, Record, RunOutcome};

/// Adds a placeholder bug with this title to a failed run that lists no unexcused bug, because the
/// release that wrote the record stored none.
pub fn add_missing_bug(record: &mut Record, title: &str) {
    if record.outcome == RunOutcome::Invalid && record.findings.iter().all(|found| found.known) {
        record.findings.push(Found {
            identity: record.label.as_str().into(),
            title: title.into(),
            reason: record.reason().into(),
            ..Found::default()
        });
    }
}

/// Completes each bug of which only the title was stored, from another record with that title.
pub fn complete_bugs(records: &mut [Record]) {
    let all = records.iter_mut().flat_map(|record| &mut record.findings);
    let (title_only, complete): (Vec<_>, Vec<_>) = all.partition(|found| found.severity.is_none());
    for bug in title_only {
        if let Some(same) = complete.iter().find(|found| found.title == bug.title) {
            bug.clone_from(same);
        }
    }
}

/// Returns a sentence about the mismatch if exactly one of two sets of builds is empty. An empty
/// set comes from a release that did not record builds.
pub fn unrecorded_builds(one: &Builds, other: &Builds) -> Option<String> {
    (one.is_empty() != other.is_empty())
        .then(|| "an earlier release of jepsen-tikv ran one, and not the other".into())
}
