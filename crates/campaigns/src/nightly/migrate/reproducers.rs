//! Finds the reproducer of a bug that has no record: in the case of an earlier release, among the
//! saved plans, or in a journal.

use crate::{
    earlier_rounds::{EarlierRounds, SMALLEST_PLAN},
    nightly::records::{
        bugs::{Bug, BugView, Reproduced, Reproducer, Search, StoredPlan, stem},
        failing_plans::FailingPlans,
        folders::{self, JOURNAL},
        journal::NightJournal,
        nights::past::PastNight,
    },
    shrink::SoughtWithClue,
    statistics::Runs,
};
use plan::Plan;
use run_directory::plain_file::{self, SMALL_BYTES_MAX};
use serde::Deserialize;
use std::{collections::BTreeSet, path::Path};

/// The file of a [`Case`].
const CASE: &str = "case.json";

/// `failing-plans/triage/STEM/case.json`, version 1. The folder goes on as that of the bug's search.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Case {
    wanted: SoughtWithClue,
    saved: Vec<String>,
    has_reproducer: bool,
    #[serde(default)]
    runs: Runs,
    is_searched: bool,
    is_finished: bool,
}

/// Returns true if the folder of a search has a case, which may be all that is left of a reproducer.
pub fn has_case(folder: &Path) -> bool {
    folder.join(CASE).exists()
}

/// Gives a bug the search and the reproducer of its case, as far as those can be read.
pub fn add_case(
    bug: &mut Bug,
    triage: Option<Reproduced>,
    nights: &Path,
    saved: &BTreeSet<String>,
) -> Option<()> {
    let name = stem(&bug.shown.found.identity);
    let folder = folders::inside(FailingPlans::of(nights).path(), format!("triage/{name}"));
    let folder = folder.filter(|_| !bug.shown.found.known)?;
    let mut case: Case = plain_file::json(&folder.join(CASE), SMALL_BYTES_MAX).ok()?;
    let sought = &mut case.wanted.sought;
    sought.failure = findings::migrate::failure(sought.failure.clone());
    bug.plans.extend(case.saved.into_iter().filter(|name| saved.contains(name)));
    let is_over = case.is_searched || case.is_finished;
    bug.search = Some(Search { folder: name, wanted: case.wanted, is_over });
    if case.has_reproducer {
        let plan = read(&folder.join(SMALLEST_PLAN), bug)?;
        add(bug, plan, case.runs, triage);
    }
    Some(())
}

/// Gives a bug the reproducer that its summary names. A journal has it with its earlier rounds, and
/// the saved plan of its key has it once that night is gone.
pub fn add_listed(bug: &mut Bug, view: &BugView, nights: &Path, past: &[PastNight]) -> Option<()> {
    bug.search = view.triage.as_ref().and_then(|triage| triage.result.search.clone());
    let mut triaged = past.iter().rev().filter(|night| night.triaged.contains(&view.key));
    let recorded = triaged.find_map(|night| {
        let journal = NightJournal::open_quietly(&nights.join(&night.name).join(JOURNAL))?;
        let id = &view.triage.as_ref()?.result.rechecked_plan;
        let is_last = |plan: &StoredPlan| {
            view.triage.iter().any(|own| own.night == night.name) || Some(&plan.id) == id.as_ref()
        };
        let own = journal.triaged.into_iter().filter(|result| result.key == view.key);
        own.filter_map(|result| result.plan).rfind(is_last)
    });
    let plan = recorded.or_else(|| read(&FailingPlans::of(nights).file(&view.key), bug))?;
    add(bug, plan, view.rate.unwrap_or_default(), view.triage.clone());
    bug.plans.insert(view.key.clone());
    bug.issue = bug.declared_as().or(bug.issue.take());
    Some(())
}

fn read(file: &Path, bug: &Bug) -> Option<StoredPlan> {
    let plan = Plan::read(file).ok()?;
    let earlier = EarlierRounds::read(file, &plan).ok()?;
    StoredPlan::of(&plan, &earlier, bug.search.as_ref()?).ok()
}

fn add(bug: &mut Bug, plan: StoredPlan, runs: Runs, triage: Option<Reproduced>) {
    bug.reproducer = Some(Reproducer { plan: Some(plan), runs, triage, shown: bug.shown.clone() });
    for target in &mut bug.targets {
        target.reproduced_on.clone_from(&target.shown_on);
    }
}
