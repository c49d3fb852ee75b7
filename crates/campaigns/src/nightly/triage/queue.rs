//! The bugs that a nightly run has yet to triage, in their order, and the time that each gets. Pure.

use super::result::Triaged;
use crate::{
    ledger::{Found, Role, RunOutcome},
    nightly::outcome::NightRow,
};
use findings::{Kind, Severity};

/// Triage takes a third of the time limit at most.
const LIMIT_DIVISOR: u64 = 3;
/// No attempt fits into less.
pub const TIME_MS_MIN: u64 = 20_000;
/// With a shorter time limit, nothing is triaged.
pub const LIMIT_MS_MIN: u64 = LIMIT_DIVISOR * TIME_MS_MIN;
/// A bug gets this much before the next gets any, because one reproducer helps more than several
/// beginnings.
const CASE_MS: u64 = 600_000;

/// A bug that showed tonight, and the run that is the best to start from.
#[derive(Debug, Clone, Copy)]
pub struct Shown<'a> {
    pub bug: &'a Found,
    pub row: &'a NightRow,
}

/// Returns the time that is left for triage.
pub fn left_ms(limit_ms: u64, done: &[Triaged]) -> u64 {
    let spent_s: f64 = done.iter().map(|it| it.seconds).sum();
    let left_ms = (limit_ms / LIMIT_DIVISOR).saturating_sub((spent_s * 1e3) as u64);
    if left_ms < TIME_MS_MIN { 0 } else { left_ms }
}

/// Returns the time of the first of some bugs. What it does not use goes to the others.
pub fn first_ms(left_ms: u64, bugs: usize) -> u64 {
    (left_ms / bugs.max(1) as u64).max(left_ms.min(CASE_MS))
}

/// Returns the bugs that failed these runs. Episodes come first, because they are small already.
pub fn shown<'a>(rows: impl Iterator<Item = &'a NightRow>) -> Vec<Shown<'a>> {
    // Earlier releases recorded no builds, so their runs may have had others.
    let rows = rows.filter(|it| {
        it.outcome == RunOutcome::Invalid && it.archive.is_some() && !it.builds.is_empty()
    });
    let fails = |it: &&Found| !it.known && it.severity.is_some_and(Severity::is_failure);
    let mut all: Vec<_> = rows
        .flat_map(|row| row.findings.iter().filter(fails).map(move |bug| Shown { bug, row }))
        .collect();
    let is_small = |Shown { bug, row }: &Shown<'_>| {
        bug.identity.starts_with(&Kind::Episode.id()) || matches!(row.step.role, Role::Fix { .. })
    };
    let worked_s = |it: &Shown<'_>| it.row.measured.map_or(it.row.seconds, |it| it.under_test_s);
    all.sort_by(|one, other| {
        let rank = |it: &Shown<'_>| (!is_small(it), it.bug.severity);
        rank(one).cmp(&rank(other)).then(worked_s(one).total_cmp(&worked_s(other)))
    });
    let mut distinct: Vec<Shown<'_>> = Vec::new();
    for it in all {
        if distinct.iter().all(|own| own.bug.identity != it.bug.identity) {
            distinct.push(it);
        }
    }
    distinct
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::Build,
        nightly::{outcome::StepReason, summary::tests::row},
    };

    #[test]
    fn each_new_bug_is_taken_once_from_the_run_that_showed_it_soonest() {
        let failed = |label, seconds, identity: &str, severity, known| {
            let bug = Found { identity: identity.into(), severity, known, ..Found::default() };
            let row = row(label, StepReason::Matrix, RunOutcome::Invalid, Some(1));
            let builds = vec![Build::default()];
            NightRow { seconds, measured: None, findings: vec![bug], builds, ..row }
        };
        let [wrong, crash, leak] = [Severity::WrongData, Severity::Crash, Severity::Leak].map(Some);
        let rows = [
            failed("crash", 1.0, "crash/a", crash, false),
            failed("slow", 60.0, "old-value", wrong, false),
            failed("fast", 5.0, "old-value", wrong, false),
            failed("episode", 90.0, "episode/a", wrong, false),
            failed("known", 1.0, "bug", wrong, true),
            failed("leak", 1.0, "leak", leak, false),
            NightRow { builds: Vec::new(), ..failed("released", 1.0, "no-order", wrong, false) },
        ];
        let labels: Vec<_> = shown(rows.iter()).iter().map(|it| &*it.row.label).collect();
        assert_eq!(labels, ["episode", "fast", "crash"]);
    }

    #[test]
    fn all_bugs_share_a_third_of_the_limit() {
        let spent = |seconds| [Triaged { seconds, ..Triaged::default() }];
        assert_eq!([400.0, 590.0, 700.0].map(|it| left_ms(1_800_000, &spent(it))), [200_000, 0, 0]);
        assert_eq!([1, 2, 9].map(|bugs| first_ms(1_800_000, bugs)), [1_800_000, 900_000, 600_000]);
        assert_eq!(first_ms(60_000, 3), 60_000);
    }
}
