//! The bugs that a nightly run has yet to triage, in their order, and the time that each gets.

use super::repeats;
use crate::{
    ledger::{Record, Role, RunOutcome},
    nightly::{
        records::{
            bugs::{Bug, OnTarget, Search, TestedBuild, Triaged},
            folders::name_of,
            journal::NightJournal,
            results::Results,
        },
        settings::{Origin, targets::Targets},
        triage::{Due, searches},
    },
};
use findings::{Kind, Severity};
use std::{path::Path, time::Duration};

/// Triage takes a third of the time limit at most, until rounds only repeat their bugs.
const LIMIT_DIVISOR: u64 = 3;
/// No attempt fits into less.
const TIME_MS_MIN: u64 = 20_000;
/// With a shorter time limit, nothing is triaged.
pub const LIMIT_MS_MIN: u64 = LIMIT_DIVISOR * TIME_MS_MIN;
/// A search gets this much before the next gets any, because one reproducer helps more than several
/// beginnings. Passes add up, so a proof needs only the time of a few.
const SEARCH_MS: u64 = 600_000;
const PROOF_MS: u64 = 120_000;

/// Chooses the bugs that are triaged.
#[derive(Debug)]
pub struct TriageQueue {
    /// The work that earlier nightly runs have left for tonight's builds.
    waiting: Vec<Waiting>,
}

impl TriageQueue {
    pub fn new(results: &Results, targets: &Targets) -> Self {
        let shard = results.journal.header.shard;
        let has_work = |bug: &&Bug| {
            bug.is_followed() && !bug.plans.is_empty() && shard.has_name(bug.key.as_bytes())
        };
        let bugs = results.store.bugs.0.values().filter(has_work);
        Self { waiting: bugs.flat_map(|bug| Waiting::of(bug, &results.folder, targets)).collect() }
    }

    /// Returns the time that the tests should leave. A matrix may need all of its own to pass.
    pub fn reserved_ms(&self, results: &Results, targets: &Targets) -> u64 {
        let is_needed = if results.journal.header.settings.sweep == Some(true) {
            !all(&self.waiting, results, targets).is_empty()
        } else {
            all(&[], results, targets).iter().any(|due| due.bug.is_open())
        };
        if is_needed { left_ms(&results.journal) } else { 0 }
    }

    /// Returns the next bug. One that a test has shown is due even if no time is left, so that its
    /// search is begun.
    pub fn next(&self, results: &Results, targets: &Targets, night_left_ms: u64) -> Option<Due> {
        first(all(&self.waiting, results, targets), &results.journal, night_left_ms)
    }
}

/// A bug of an earlier night that has work on one of tonight's targets, even if no test shows it.
#[derive(Debug)]
struct Waiting {
    key: String,
    origin: Origin,
}

impl Waiting {
    /// Returns the targets on which a fix can be proved, or on which a search can go on.
    fn of(bug: &Bug, night: &Path, targets: &Targets) -> Vec<Self> {
        let can_go_on =
            |search: &Search| !search.is_over && searches::folder(search, night).is_some();
        let is_searching = bug.search.as_ref().is_some_and(can_go_on);
        let config =
            bug.plan().and_then(|stored| stored.parsed().ok()).map(|(plan, _)| plan.config);
        let on = |target: &OnTarget| {
            let origin = targets.successor(&target.origin)?;
            let is_later = || {
                let build = targets.build_for(config.as_ref()?, Some(&target.origin)).ok()?;
                let builds = targets.builds_on(Some(origin.number), &build, "");
                let tested = TestedBuild::of(&builds, &build.cluster.defects_shown());
                Some(target.showed_before(&tested))
            };
            let has_work =
                is_searching || bug.passes_needed(target).is_some() && is_later() == Some(true);
            has_work.then(|| Self { key: bug.key.clone(), origin })
        };
        bug.targets.iter().filter(|target| target.fixed.is_none()).filter_map(on).collect()
    }
}

/// Declared bugs can wait. Otherwise proofs come first, and then episodes, which are small already.
fn rank(due: &Due) -> impl Ord + use<> {
    let found = &due.bug.shown.found;
    let is_fix = due.row().is_some_and(|row| matches!(row.step.role, Role::Fix { .. }));
    let is_small = is_fix || found.identity.has_kind(Kind::Episode);
    let worked_ms = due.row().map(worked_ms);
    (
        found.is_declared(),
        !due.is_proof(),
        due.rows.is_empty(),
        !is_small,
        found.severity,
        worked_ms,
    )
}

/// Returns true if a run showed a bug together with one that has had its turn. They may be one bug,
/// so unrelated ones come first.
fn is_companion(due: &Due, done: &[Triaged]) -> bool {
    !due.is_proof() && done.iter().any(|result| due.bug.beside.contains_key(&result.identity))
}

fn is_done(Due { bug, target, .. }: &Due, done: &[Triaged]) -> bool {
    let is_own = |result: &&Triaged| {
        result.key == bug.key
            || result.is_another_bug && result.identity == bug.shown.found.identity
    };
    // A bug has one search, whatever the number of its targets.
    done.iter().filter(is_own).any(|result| result.target == *target || bug.plan().is_none())
}

fn worked_ms(row: &Record) -> u64 {
    (row.measured.map_or(row.seconds, |measured| measured.under_test_s) * 1e3) as u64
}

/// Returns all that is due, in its order.
fn all(waiting: &[Waiting], results: &Results, targets: &Targets) -> Vec<Due> {
    let journal = &results.journal;
    let settings = &journal.header.settings;
    let bugs = &results.store.bugs.0;
    let night = name_of(&results.folder);
    let fails = |bug: &&Bug| {
        bug.is_followed() && bug.shown.found.severity.is_some_and(Severity::is_failure)
    };
    // Repeating a failure dozens of times is nothing that the owner of a cluster has agreed to.
    // A run without recorded builds may not have had tonight's.
    let can_be_repeated = |row: &&Record| {
        (row.outcome == RunOutcome::Invalid || row.shows_declared_bug())
            && row.archive.is_some()
            && !row.builds.is_empty()
            && !targets.is_shared(&row.step.target)
    };
    let mut all: Vec<Due> = Vec::new();
    for bug in bugs.values().filter(fails).filter(|bug| bug.shown.last.night == night) {
        let rows = journal.rows.iter().filter(|row| bug.shown.last_labels.contains(&row.label));
        let mut rows: Vec<_> = rows.filter(can_be_repeated).collect();
        rows.sort_by_key(|row| (&row.step.target, worked_ms(row)));
        for rows in rows.chunk_by(|a, b| a.step.target == b.step.target) {
            let origin = Origin::named(settings, &rows[0].step.target);
            all.push(Due::new(bug, origin, rows.iter().copied().cloned().collect(), settings));
        }
    }
    for Waiting { key, origin } in waiting {
        let is_listed = all.iter().any(|due| due.bug.key == *key && due.origin == *origin);
        if let Some(bug) = bugs.get(key).filter(|bug| bug.is_followed() && !is_listed) {
            all.push(Due::new(bug, origin.clone(), Vec::new(), settings));
        }
    }
    all.retain(|due| !is_done(due, &journal.triaged));
    all.sort_by_cached_key(|due| (is_companion(due, &journal.triaged), rank(due)));
    all
}

/// Returns the first of these with its time. What it does not use goes to the others.
fn first(mut all: Vec<Due>, journal: &NightJournal, night_left_ms: u64) -> Option<Due> {
    let limit_ms = journal.header.settings.budget.ms;
    let left_ms = night_left_ms.min(left_ms(journal));
    if left_ms < TIME_MS_MIN {
        all.retain(|due| due.row().is_some() && limit_ms >= LIMIT_MS_MIN);
        return all.into_iter().next();
    }
    let unrelated = all.iter().filter(|due| !is_companion(due, &journal.triaged)).count();
    let count = if unrelated > 0 { unrelated } else { all.len() };
    let due = all.into_iter().next()?;
    let least_ms = if due.is_proof() { PROOF_MS } else { SEARCH_MS };
    Some(Due { time: Duration::from_millis(share_ms(left_ms, count, least_ms)), ..due })
}

/// Returns the time that is left for triage.
fn left_ms(journal: &NightJournal) -> u64 {
    let limit_ms = journal.header.settings.budget.ms;
    let divisor = if repeats::have_begun(&journal.rows) { 1 } else { LIMIT_DIVISOR };
    unspent_ms(limit_ms / divisor, &journal.triaged)
}

fn unspent_ms(allowed_ms: u64, done: &[Triaged]) -> u64 {
    let spent_s: f64 = done.iter().map(|result| result.seconds).sum();
    let left_ms = allowed_ms.saturating_sub((spent_s * 1e3) as u64);
    if left_ms < TIME_MS_MIN { 0 } else { left_ms }
}

fn share_ms(left_ms: u64, bugs: usize, least_ms: u64) -> u64 {
    (left_ms / bugs as u64).max(left_ms.min(least_ms))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Build, Found, StepReason},
        nightly::records::summary::tests::{results_of, row},
    };

    #[test]
    fn each_new_bug_is_taken_once_from_the_run_that_showed_it_soonest() {
        let failed = |label, seconds, identity: &str, severity, known| {
            let bug = Found { identity: identity.into(), severity, known, ..Found::default() };
            let row = row(label, StepReason::Matrix, RunOutcome::Invalid, Some(1));
            let builds = vec![Build::default()];
            Record { seconds, measured: None, findings: vec![bug], builds, ..row }
        };
        let [wrong, crash, leak] = [Severity::WrongData, Severity::Crash, Severity::Leak].map(Some);
        let mut episodes = failed("episode", 90.0, "episode/a", wrong, false);
        episodes.findings.extend(failed("", 0.0, "episode/b", wrong, false).findings);
        let (_folder, mut results) = results_of(vec![
            failed("crash", 1.0, "crash/a", crash, false),
            failed("slow", 60.0, "old-value", wrong, false),
            failed("fast", 5.0, "old-value", wrong, false),
            episodes,
            failed("known", 1.0, "bug", wrong, true),
            failed("leak", 1.0, "leak", leak, false),
            Record { builds: Vec::new(), ..failed("released", 1.0, "no-order", wrong, false) },
        ]);
        let targets = Targets::of(
            &results.journal.header.settings,
            &crate::nightly::ParsedSettings::default(),
        );
        let labels = |results: &Results| {
            let due = all(&[], results, &targets);
            due.iter().filter_map(|due| Some(due.row()?.label.clone())).collect::<Vec<_>>()
        };
        assert_eq!(labels(&results), ["episode", "episode", "fast", "crash"]);
        let first = all(&[], &results, &targets)[0].first_result();
        results.journal.triaged.push(first);
        assert_eq!(labels(&results), ["fast", "crash", "episode"], "its companion can wait");
    }

    #[test]
    fn all_bugs_share_the_time_for_triage() {
        let spent = |seconds| [Triaged { seconds, ..Triaged::default() }];
        assert_eq!(
            [400.0, 590.0, 700.0].map(|seconds| unspent_ms(600_000, &spent(seconds))),
            [200_000, 0, 0]
        );
        let shares = [1, 2, 9].map(|bugs| share_ms(1_800_000, bugs, SEARCH_MS));
        assert_eq!(shares, [1_800_000, 900_000, 600_000]);
        assert_eq!(share_ms(60_000, 3, SEARCH_MS), 60_000);
    }
}
