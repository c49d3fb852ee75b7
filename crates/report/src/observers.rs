//! The rows of the summary about the Raft proxy and the change feed.

use crate::{
    figures::count,
    frame::{EndingRow, JOINT},
};
use checker::Validity;
use judge::{
    Details, Judgement,
    observers::{FEED_NOT_CHECKED, ObserverFinding, ObserverFindingKind, RAFT_FAULTS},
};

/// The number of findings that are listed; `verdict.json` has all.
const LISTED_MAX: usize = 5;

/// The worst finding of each observer with its evidence, and the others in a row each.
pub(crate) fn findings(judgement: &Judgement, details: &Details) -> Vec<EndingRow> {
    let mut rows = Vec::new();
    for (_, report) in details.observers().filter(|_| judgement.validity != Validity::Valid) {
        let mut findings: Vec<&ObserverFinding> = report.findings.iter().collect();
        findings.sort_by_key(|it| it.kind);
        for (at, it) in findings.into_iter().take(LISTED_MAX).enumerate() {
            let label = match it.kind {
                _ if at > 0 => "also",
                ObserverFindingKind::Violation => "what",
                ObserverFindingKind::Stall => "stuck",
                _ => "context",
            };
            rows.push(EndingRow::prose(label, format!("{}: {}", it.name, it.sentence)));
            rows.extend(
                it.evidence.iter().filter(|_| at == 0).map(|line| EndingRow::prose("", line)),
            );
        }
    }
    rows
}

/// Returns true if the file of the change feed is missing or damaged.
pub(crate) fn lacks_feed(judgement: &Judgement) -> bool {
    judgement.reasons.iter().any(|it| it.contains(FEED_NOT_CHECKED))
}

/// What each observer saw.
pub(crate) fn totals(details: &Details) -> impl Iterator<Item = EndingRow> {
    details.observers().filter(|(_, report)| !report.counts.is_empty()).map(|(observer, report)| {
        let counts = report
            .counts
            .iter()
            .map(|(name, times)| format!("{}{JOINT}{}", name.replace(' ', "-"), count(*times)));
        let label = if observer == RAFT_FAULTS { "raft" } else { "feed" };
        EndingRow::prose(label, counts.collect::<Vec<_>>().join(" · "))
    })
}
