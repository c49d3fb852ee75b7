//! Makes records of the bugs that only summaries have: those of earlier releases, and those whose
//! files were lost. A bug keeps the key that its last summary gave it.

use super::AGAIN;
use crate::{
    earlier_rounds::{EarlierRounds, SMALLEST_PLAN},
    ledger::{Found, Record, RunOutcome},
    nightly::{
        bugs::{Bug, BugView, Bugs, Observation, Reproducer, Shown, stem},
        earlier::PastNight,
        failing_plans::FailingPlans,
        folders,
        triage::{Search, StoredPlan},
    },
    shrink::Wanted,
    statistics::Runs,
};
use findings::Kind;
use plan::Plan;
use run_directory::plain_file::{self, SMALL_BYTES_MAX};
use serde::Deserialize;
use std::{collections::BTreeSet, path::Path};

/// `failing-plans/triage/STEM/case.json`, version 1. The folder goes on as that of the bug's search.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Case {
    wanted: Wanted,
    saved: Vec<String>,
    has_reproducer: bool,
    #[serde(default)]
    runs: Runs,
    is_searched: bool,
    is_finished: bool,
}

/// Adds the missing records, and counts the nights that no summary with bugs has counted.
pub fn restore_bugs(bugs: &mut Bugs, nights: &Path, past: &[PastNight]) {
    let saved: BTreeSet<_> = FailingPlans::of(nights).all().into_iter().map(|it| it.name).collect();
    let listing = past.iter().rposition(|night| night.history.is_some() || !night.bugs.is_empty());
    if let Some(place) = listing {
        let night = &past[place];
        let missing: Vec<_> =
            night.bugs.iter().filter(|it| !bugs.0.contains_key(&it.key)).collect();
        for view in missing.into_iter().filter(|it| run_directory::file_name::of(&it.key) == it.key)
        {
            let mut bug = of_view(view, &past[..=place], &saved);
            let is_later = |other: &BugView| {
                other.found.is_same_bug(&view.found) && other.last.began > view.last.began
            };
            if night.history.is_none() && !night.bugs.iter().any(is_later) {
                add_case(&mut bug, view, nights, &saved);
            } else if saved.contains(&view.key) {
                // The saved plan of its key is its reproducer.
                bug.search = view.triage.as_ref().and_then(|triage| triage.result.search.clone());
                let file = FailingPlans::of(nights).file(&view.key);
                add_reproducer(&mut bug, view, &file, view.rate.unwrap_or_default());
            }
            bugs.0.insert(bug.key.clone(), bug);
        }
    }
    let unlisted = &past[listing.map_or(0, |place| place + 1)..];
    // A kill can come between a line of the journal and the record. A merge has counted its shards.
    let killed = listing.map(|place| &past[place]).filter(|it| it.history.is_some() && !it.is_over);
    for night in killed.into_iter().chain(unlisted) {
        let rows: Vec<_> = night.rows.iter().map(|row| with_saved_plan(row, &saved)).collect();
        bugs.count(Observation::of_runs(&night.header(), &rows, &night.name));
    }
}

/// The summary has the counts, and the nights that showed the bug have its builds and plans.
fn of_view(view: &BugView, past: &[PastNight], saved: &BTreeSet<String>) -> Bug {
    let mut bug = Bug { key: view.key.clone(), ..Bug::default() };
    let is_own =
        |night: &&PastNight| (&view.first.began..=&view.last.began).contains(&&night.began);
    for night in past.iter().filter(is_own) {
        let shows = |row: &&Record| row.findings.iter().any(|it| it.is_same_bug(&view.found));
        let mut rows: Vec<_> =
            night.rows.iter().filter(shows).map(|it| with_saved_plan(it, saved)).collect();
        if rows.is_empty() && night.name == view.last.night {
            // Only its reproducer failed, on the builds of that night.
            let tests = night.rows.iter().filter(|row| row.step.is_new_test());
            rows.extend(tests.take(1).map(|row| Record { saved: None, ..row.clone() }));
        }
        for row in &mut rows {
            row.findings = vec![view.found.clone()];
        }
        for observation in Observation::of_runs(&night.header(), &rows, &night.name) {
            bug = bug.next(&observation);
        }
    }
    if bug.targets.is_empty() {
        bug.targets.push(past.last().map_or_default(PastNight::first_target));
    }
    for target in &mut bug.targets {
        target.fixed.clone_from(&view.fixed);
    }
    bug.plans.extend(saved.get(&view.key).cloned());
    let view = view.clone();
    // Earlier releases joined all failures that one run had shown.
    let is_other_bug = |(identity, _): &(String, String)| {
        let found = Found { identity: identity.clone(), ..Found::default() };
        found.names_cause() || view.found.names_cause() || found.has_kind(Kind::ReplicaDivergence)
    };
    let (beside, symptoms) = view.symptoms.into_iter().chain(view.beside).partition(is_other_bug);
    if let Some(night) = past.last()
        && let Some(last) = Observation::of_runs(&night.header(), &night.rows, &night.name).pop()
    {
        bug.note_counted(&last);
    }
    Bug {
        first: view.first,
        shown: Shown {
            failures: explain::bug::Failures::default(),
            found: view.found,
            last: view.last,
            previous: None,
            nights: view.nights,
            runs: view.runs,
            last_runs: view.last_runs,
            last_labels: view.last_labels,
            evidence: view.evidence,
        },
        symptoms,
        beside,
        ..bug
    }
}

/// Gives a bug the search and the reproducer of its case, as far as those can be read.
fn add_case(bug: &mut Bug, view: &BugView, nights: &Path, saved: &BTreeSet<String>) -> Option<()> {
    let name = stem(&view.found.identity);
    let folder = folders::inside(FailingPlans::of(nights).path(), format!("triage/{name}"));
    let folder = folder.filter(|_| !view.found.known)?;
    let mut case: Case = plain_file::json(&folder.join("case.json"), SMALL_BYTES_MAX).ok()?;
    let sought = &mut case.wanted.sought;
    sought.failure = findings::migrate::failure(sought.failure.clone());
    bug.plans.extend(case.saved.into_iter().filter(|name| saved.contains(name)));
    let is_over = case.is_searched || case.is_finished;
    bug.search = Some(Search { folder: name, wanted: case.wanted, is_over });
    if case.has_reproducer {
        add_reproducer(bug, view, &folder.join(SMALLEST_PLAN), case.runs);
    }
    Some(())
}

fn add_reproducer(bug: &mut Bug, view: &BugView, file: &Path, runs: Runs) -> Option<()> {
    let plan = Plan::read(file).ok()?;
    let earlier = EarlierRounds::read(file, &plan).ok()?;
    let plan = Some(StoredPlan::of(&plan, &earlier, bug.search.as_ref()?).ok()?);
    let (triage, shown) = (view.triage.clone(), bug.shown.clone());
    bug.reproducer = Some(Reproducer { plan, runs, triage, shown });
    for target in &mut bug.targets {
        target.reproduced_on.clone_from(&target.shown_on);
    }
    Some(())
}

/// Earlier releases did not store which saved plan repeats a run.
fn with_saved_plan(row: &Record, saved: &BTreeSet<String>) -> Record {
    let names =
        [row.saved.clone(), row.label.strip_prefix(AGAIN).map(Into::into), Some(row.plan_name())];
    let name = names.into_iter().flatten().find(|name| saved.contains(name));
    Record { saved: name.filter(|_| row.outcome >= RunOutcome::Invalid), ..row.clone() }
}
