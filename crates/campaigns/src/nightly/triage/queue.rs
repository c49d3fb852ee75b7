//! The bugs that a nightly run has yet to triage, in their order, and the time that each gets.

use crate::{CampaignError, ledger::{Record, Role, RunOutcome}, nightly::{records::{bugs::{Bug, OnTarget, TestedBuild}, folders, journal::NightJournal, nights::earlier::name_of, results::Results}, scheduling::repeats, settings::{Origin, targets::Targets}}};
use findings::{Kind, Severity};
use run_directory::RunDirectory;
use std::{path::Path, time::Duration};
use super::{Search, Triaged};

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

/// A bug of an earlier night that has work on one of tonight's targets, even if no test shows it.
#[derive(Debug)]
pub struct Waiting {
    key: String,
    origin: Origin,
}

/// A bug whose turn it is on one target.
#[derive(Debug)]
pub struct Due {
    pub bug: Bug,
    /// Tonight's target, and its name.
    pub origin: Origin,
    pub target: String,
    /// The runs that showed it there tonight, the soonest first.
    pub rows: Vec<Record>,
    pub time: Duration,
}

impl Waiting {
    /// Returns the targets on which a fix can be proved, or on which a search can go on.
    pub fn of(bug: &Bug, night: &Path, targets: &Targets) -> Vec<Self> {
        let is_searching =
            bug.search.as_ref().is_some_and(|it| !it.is_over && it.path(night).is_some());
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

impl Due {
    fn new(bug: &Bug, origin: Origin, rows: Vec<Record>, journal: &NightJournal) -> Self {
        let target = journal.header.settings.target_name(origin.number);
        Self { bug: bug.clone(), origin, target, rows, time: Duration::ZERO }
    }

    /// Returns its result before the first attempt.
    pub fn first_result(&self) -> Triaged {
        let Self { bug, target, .. } = self;
        let suffix = if bug.targets.len() > 1 { format!(".{target}") } else { String::new() };
        Triaged {
            label: format!("triage.{}{suffix}", bug.key),
            key: bug.key.clone(),
            target: target.clone(),
            identity: bug.shown.found.undeclared_identity().into(),
            title: bug.shown.found.title.clone(),
            rechecked_plan: bug.plan().map(|plan| plan.id.clone()),
            ..Triaged::default()
        }
    }

    /// Returns the run that showed it soonest tonight.
    pub fn row(&self) -> Option<&Record> {
        self.rows.first()
    }

    /// Returns the search of an earlier night, if it can go on without the reproducer.
    pub(super) fn earlier_search(&self, night: &Path) -> Option<Search> {
        let found_by = self.bug.plan().map(|plan| &plan.search);
        let can_go_on = |search: &Search| {
            !search.is_over && Some(&search.folder) != found_by && search.path(night).is_some()
        };
        self.bug.search.clone().filter(can_go_on)
    }

    /// Begins a search from one of tonight's runs, with the triggers that all failures suggest.
    pub(super) fn search_from(&self, row: &Record, night: &Path) -> Result<Search, CampaignError> {
        let run = row.run.as_ref().and_then(|run| folders::inside(night, run));
        let found = row.findings.iter().find(|found| self.bug.goes_by(found));
        let (run, found) =
            run.zip(found).ok_or_else(|| CampaignError::Unsuited("its run is gone".into()))?;
        let mut search = Search::begin(found.undeclared_identity(), &RunDirectory::at(run), night)?;
        if let Some(clue) = &mut search.wanted.clue {
            clue.trigger = self.bug.diagnosis(&[]).trigger.or(clue.trigger);
            clue.preceded_by = self.bug.shown.failures.suspects();
        }
        Ok(search)
    }

    fn is_proof(&self) -> bool {
        self.rows.is_empty() && self.bug.plan().is_some()
    }

    /// Declared bugs can wait. Otherwise proofs come first, and then episodes, which are small already.
    fn rank(&self) -> impl Ord + use<> {
        let found = &self.bug.shown.found;
        let is_fix = self.row().is_some_and(|row| matches!(row.step.role, Role::Fix { .. }));
        let is_small = is_fix || found.has_kind(Kind::Episode);
        let worked_ms = self.row().map(worked_ms);
        (
            found.is_declared(),
            !self.is_proof(),
            self.rows.is_empty(),
            !is_small,
            found.severity,
            worked_ms,
        )
    }

    /// Returns true if a run showed it together with a bug that has had its turn. They may be one
    /// bug, so unrelated ones come first.
    fn is_companion(&self, done: &[Triaged]) -> bool {
        !self.is_proof() && done.iter().any(|result| self.bug.beside.contains_key(&result.identity))
    }

    fn is_done(&self, done: &[Triaged]) -> bool {
        let is_own = |result: &&Triaged| {
            result.key == self.bug.key
                || result.is_another_bug && result.identity == self.bug.shown.found.identity
        };
        // A bug has one search, whatever the number of its targets.
        let mut own = done.iter().filter(is_own);
        own.any(|result| result.target == self.target || self.bug.plan().is_none())
    }
}

fn worked_ms(row: &Record) -> u64 {
    (row.measured.map_or(row.seconds, |measured| measured.under_test_s) * 1e3) as u64
}

/// Returns all that is due, in its order.
pub fn all(waiting: &[Waiting], results: &Results, targets: &Targets) -> Vec<Due> {
    let (journal, bugs) = (&results.journal, &results.store.bugs.0);
    let night = name_of(&results.folder);
    let fails = |bug: &&Bug| {
        bug.is_followed() && bug.shown.found.severity.is_some_and(Severity::is_failure)
    };
    // Repeating a failure dozens of times is nothing that the owner of a cluster has agreed to.
    // Earlier releases recorded no builds, so their runs may have had others.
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
            let origin = Origin::named(&journal.header.settings, &rows[0].step.target);
            all.push(Due::new(bug, origin, rows.iter().copied().cloned().collect(), journal));
        }
    }
    for Waiting { key, origin } in waiting {
        let is_listed = all.iter().any(|due| due.bug.key == *key && due.origin == *origin);
        if let Some(bug) = bugs.get(key).filter(|bug| bug.is_followed() && !is_listed) {
            all.push(Due::new(bug, origin.clone(), Vec::new(), journal));
        }
    }
    all.retain(|due| !due.is_done(&journal.triaged));
    all.sort_by_cached_key(|due| (due.is_companion(&journal.triaged), due.rank()));
    all
}

/// Returns the first of these with its time. What it does not use goes to the others.
pub fn first(mut all: Vec<Due>, journal: &NightJournal, night_left_ms: u64) -> Option<Due> {
    let limit_ms = journal.header.settings.budget.ms;
    let left_ms = night_left_ms.min(left_ms(journal));
    if left_ms < TIME_MS_MIN {
        all.retain(|due| due.row().is_some() && limit_ms >= LIMIT_MS_MIN);
        return all.into_iter().next();
    }
    let unrelated = all.iter().filter(|due| !due.is_companion(&journal.triaged)).count();
    let count = if unrelated > 0 { unrelated } else { all.len() };
    let due = all.into_iter().next()?;
    let least_ms = if due.is_proof() { PROOF_MS } else { SEARCH_MS };
    Some(Due { time: Duration::from_millis(share_ms(left_ms, count, least_ms)), ..due })
}

/// Returns the time that is left for triage.
pub fn left_ms(journal: &NightJournal) -> u64 {
    let limit_ms = journal.header.settings.budget.ms;
    let divisor = if repeats::have_begun(&journal.rows) { 1 } else { LIMIT_DIVISOR };
    unspent_ms(limit_ms / divisor, &journal.triaged)
}

fn unspent_ms(allowed_ms: u64, done: &[Triaged]) -> u64 {
    let spent_s: f64 = done.iter().map(|it| it.seconds).sum();
    let left_ms = allowed_ms.saturating_sub((spent_s * 1e3) as u64);
    if left_ms < TIME_MS_MIN { 0 } else { left_ms }
}

fn share_ms(left_ms: u64, bugs: usize, least_ms: u64) -> u64 {
    (left_ms / bugs as u64).max(left_ms.min(least_ms))
}

#[cfg(test)]
mod tests {
    use crate::{ledger::{Build, Found, StepReason}, nightly::records::summary::tests::{results_of, row}};
    use super::*;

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
        let targets = Targets::of(&results.journal.header.settings, &|_| Err(String::new()));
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
            [400.0, 590.0, 700.0].map(|it| unspent_ms(600_000, &spent(it))),
            [200_000, 0, 0]
        );
        let shares = [1, 2, 9].map(|bugs| share_ms(1_800_000, bugs, SEARCH_MS));
        assert_eq!(shares, [1_800_000, 900_000, 600_000]);
        assert_eq!(share_ms(60_000, 3, SEARCH_MS), 60_000);
    }
}
