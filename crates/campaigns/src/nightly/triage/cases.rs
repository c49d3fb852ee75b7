//! Lists the [`Case`]s of a nightly run: the bugs that its tests have shown, and those of earlier
//! nights that have a plan for one of its targets.

use super::{Case, searches};
use crate::{
    ledger::{Record, RunOutcome},
    nightly::{
        records::{
            bugs::{Bug, OnTarget, TestedBuild},
            folders::name_of,
            results::Results,
        },
        settings::{Origin, targets::Targets},
    },
};
use findings::Severity;
use parking_lot::Mutex;
use plan::Plan;
use std::{collections::BTreeMap, path::Path};

/// Finds cases.
#[derive(Debug, Default)]
pub struct Cases {
    /// Tonight's build for each plan and target, if it has one. Surveying a build starts programs.
    builds: Mutex<BTreeMap<(String, usize), Option<TestedBuild>>>,
}

impl Cases {
    pub fn all(&self, results: &Results, targets: &Targets) -> Vec<Case> {
        let bugs = results.store.bugs.0.values();
        bugs.flat_map(|bug| self.of_bug(bug, results, targets)).collect()
    }

    /// Returns the cases of one bug, the main one first.
    pub fn of_bug(&self, bug: &Bug, results: &Results, targets: &Targets) -> Vec<Case> {
        let header = &results.journal.header;
        if !bug.is_followed() {
            return Vec::new();
        }
        let search = bug.search.as_ref();
        let search_folder = search.and_then(|search| searches::folder(search, &results.folder));
        let has_earlier_work = !bug.plans.is_empty() && header.shard.has_name(bug.key.as_bytes());
        let of_target = |on_target: &OnTarget| {
            let origin = targets.successor(&on_target.origin)?;
            let target = header.settings.target_name(origin.number);
            let rows = failed_rows(bug, &origin, results, targets);
            if rows.is_empty() && !has_earlier_work {
                return None;
            }
            let build = match rows.first().filter(|_| bug.plan().is_none()) {
                Some(row) => TestedBuild::of(&row.builds, &row.defects),
                None => self.build(bug, search_folder.as_deref(), on_target, targets)?,
            };
            let steps = results.journal.triaged.iter();
            let steps = steps.filter(|step| step.key == bug.key && step.target == target);
            Some(Case {
                bug: bug.clone(),
                origin,
                steps: steps.cloned().collect(),
                target,
                build,
                night: name_of(&results.folder),
                rows,
                has_search_files: search_folder.is_some(),
                is_main: false,
            })
        };
        let unfixed = bug.targets.iter().filter(|target| target.fixed.is_none());
        let mut all: Vec<_> = unfixed.filter_map(of_target).collect();
        all.sort_by_key(|case| case.rows.is_empty());
        if let Some(first) = all.first_mut() {
            first.is_main = true;
        }
        all
    }

    /// Returns tonight's build for a bug's reproducer, or else for the plan of its search.
    fn build(
        &self,
        bug: &Bug,
        search_folder: Option<&Path>,
        target: &OnTarget,
        targets: &Targets,
    ) -> Option<TestedBuild> {
        let number = targets.successor(&target.origin)?.number;
        let plan_name = match bug.plan() {
            Some(stored) => stored.id.clone(),
            None => search_folder?.display().to_string(),
        };
        let survey = || {
            let plan = match bug.plan() {
                Some(stored) => stored.parsed().ok()?.0,
                None => Plan::read(&search_folder?.join("plan.json")).ok()?,
            };
            let build = targets.build_for(&plan.config, Some(&target.origin)).ok()?;
            let builds = targets.builds_on(Some(number), &build, "");
            Some(TestedBuild::of(&builds, &build.cluster.defects_shown()))
        };
        self.builds.lock().entry((plan_name, number)).or_insert_with(survey).clone()
    }
}

/// Returns tonight's runs that showed a bug on a target and can be repeated, the quickest first.
fn failed_rows(bug: &Bug, origin: &Origin, results: &Results, targets: &Targets) -> Vec<Record> {
    let is_failure = bug.shown.found.severity.is_some_and(Severity::is_failure);
    if !is_failure || bug.shown.last.night != name_of(&results.folder) {
        return Vec::new();
    }
    let journal = &results.journal;
    let is_own = |row: &&Record| {
        bug.shown.last_labels.contains(&row.label)
            && Origin::named(&journal.header.settings, &row.step.target).number == origin.number
    };
    // Repeating a failure dozens of times is nothing that the owner of a cluster has agreed to.
    // A run without recorded builds may not have had tonight's.
    let can_be_repeated = |row: &&Record| {
        (row.outcome == RunOutcome::Invalid || row.shows_declared_bug())
            && row.archive.is_some()
            && !row.builds.is_empty()
            && !targets.is_shared(&row.step.target)
    };
    let mut rows: Vec<_> =
        journal.rows.iter().filter(is_own).filter(can_be_repeated).cloned().collect();
    rows.sort_by(|one, other| worked_seconds(one).total_cmp(&worked_seconds(other)));
    rows
}

/// Returns how long the clients of a run worked.
pub fn worked_seconds(row: &Record) -> f64 {
    row.measured.map_or(row.seconds, |measured| measured.under_test_s)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{Build, Found, StepReason},
        nightly::{
            ParsedSettings,
            records::summary::tests::{results_of, row},
        },
    };

    #[test]
    fn each_new_bug_is_taken_once_from_the_run_that_showed_it_soonest() {
        let failed = |label, seconds, identity: &str, severity, known| {
            let severity = Some(severity);
            let bug = Found { identity: identity.into(), severity, known, ..Found::default() };
            let row = row(label, StepReason::Matrix, RunOutcome::Invalid, Some(1));
            let builds = vec![Build::default()];
            Record { seconds, measured: None, findings: vec![bug], builds, ..row }
        };
        let released = failed("released", 1.0, "no-order", Severity::WrongData, false);
        let (_folder, results) = results_of(vec![
            failed("crash", 1.0, "crash/a", Severity::Crash, false),
            failed("slow", 60.0, "old-value", Severity::WrongData, false),
            failed("fast", 5.0, "old-value", Severity::WrongData, false),
            failed("known", 1.0, "bug", Severity::WrongData, true),
            failed("leak", 1.0, "leak", Severity::Leak, false),
            Record { builds: Vec::new(), ..released },
        ]);
        let targets = Targets::of(&results.journal.header.settings, &ParsedSettings::default());
        let cases = Cases::default().all(&results, &targets);
        let first_rows: Vec<_> = cases.iter().map(|case| &case.rows[0].label).collect();
        assert_eq!(first_rows, ["crash", "fast"]);
    }
}
