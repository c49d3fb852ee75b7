//! The rows of checks that have no file of their own here, such as the Raft proxy and the change
//! feed. A new check gets its row from its coverage alone.

use crate::terminal::frame::{EndingRow, JOINT};
use checker::Validity;
use evidence::records::observers::{CHANGE_FEED, ObserverFindingKind, RAFT_FAULTS, READ_PATHS};
use findings::Kind;
use judge::{
    Verdict,
    checks::{change_feed::UNREADABLE_FEED, progress::LIVENESS},
};
use std::collections::BTreeMap;
use text::words::count;

/// The number of findings that are listed; `verdict.json` has all.
const LISTED_MAX: usize = 5;
/// The checks whose coverage other rows show.
const SHOWN_ELSEWHERE: [&str; 25] = [
    judge::checks::former_leaders::NAME,
    evidence::records::audit::NAME,
    judge::checks::majority::NAME,
    "operations",
    "scenario",
    "recovery",
    "timestamps",
    "traffic",
    "faults",
    "key-count",
    "paused-count",
    "transactions",
    "modes",
    "replicas",
    "interleavings",
    "raw-sequences",
    "workload-admin",
    "client",
    "expiry",
    "requests",
    "end",
    LIVENESS,
    RAFT_FAULTS,
    CHANGE_FEED,
    READ_PATHS,
];

/// What an observer saw around a failure that another check found: the first in full.
pub(crate) fn context(judged: &Verdict) -> Vec<EndingRow> {
    let all = judged.observers().flat_map(|(_, report)| &report.findings);
    let all = all.filter(|it| it.kind == ObserverFindingKind::Context);
    let mut rows = Vec::new();
    for (at, it) in all.take(LISTED_MAX).enumerate().filter(|_| judged.validity != Validity::Valid)
    {
        let label = if at == 0 { "context" } else { "also" };
        rows.push(EndingRow::prose(label, format!("{}: {}", it.name, it.sentence)));
        rows.extend(it.evidence.iter().filter(|_| at == 0).map(|line| EndingRow::prose("", line)));
    }
    rows
}

/// Returns true if the file of the change feed is missing or damaged.
pub(crate) fn lacks_feed(judged: &Verdict) -> bool {
    judged.of_kind(Kind::MissingEvidence).any(|it| it.name == UNREADABLE_FEED)
}

/// What each of these checks saw.
pub(crate) fn totals(judged: &Verdict) -> impl Iterator<Item = EndingRow> {
    let observers = judged.observers().filter(|(_, report)| !report.counts.is_empty());
    let observers = observers.map(|(observer, report)| {
        let label = match observer {
            RAFT_FAULTS => "raft",
            READ_PATHS => "paths",
            _ => "feed",
        };
        EndingRow::prose(label, counts(&report.counts))
    });
    let others = judged.checks.iter().filter(|it| !SHOWN_ELSEWHERE.contains(&&*it.check));
    observers.chain(
        others.map(|it| {
            EndingRow::prose("checked", format!("{}: {}", it.check, counts(&it.covered)))
        }),
    )
}

/// Returns counts by kind, such as `messages 1,200 · filters 3`.
pub(crate) fn counts(counts: &BTreeMap<String, u64>) -> String {
    let each = |(name, times): (&String, &u64)| {
        format!("{}{JOINT}{}", name.replace(' ', "-"), count(*times))
    };
    counts.iter().map(each).collect::<Vec<_>>().join(" · ")
}
