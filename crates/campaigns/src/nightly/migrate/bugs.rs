//! Makes records of the bugs that only summaries have: those of earlier releases, and those whose
//! files were lost. A bug keeps the key that the last summary which lists it gave it.

use super::{
    add_earlier_builds,
    reproducers::{add_case, add_listed},
};
use crate::{
    ledger::{Found, Record, RunOutcome},
    nightly::records::{
        bugs::{Bug, BugView, Bugs, Observation, Shown},
        failing_plans::FailingPlans,
        folders,
        migrate::{AGAIN, complete_bug},
        nights::{earlier::Earlier, past::PastNight},
        summarize,
        summary::Summary,
    },
};
use findings::{BugId, Kind};
use run_directory::file_name;
use std::{collections::BTreeSet, path::Path, sync::Arc};

/// Adds the missing records, and counts the nights that no summary with bugs has counted.
pub fn restore_bugs(bugs: &mut Bugs, nights: &Path, past: &[PastNight]) {
    let saved = FailingPlans::of(nights).names();
    let recorded: BTreeSet<String> = bugs.0.keys().cloned().collect();
    let listed = last_listings(past);
    let listing = past.iter().rposition(|night| night.history.is_some() || !night.bugs.is_empty());
    let end = listing.map_or(0, |place| place + 1);
    for (place, view) in listed.iter().filter(|(_, view)| !recorded.contains(&view.key)) {
        let mut bug = of_view(view, &past[..=*place], &saved);
        for night in past[place + 1..end].iter().filter(|night| night.history.is_none()) {
            bug = with_runs_of(night, bug, &saved);
        }
        let is_later = |other: &BugView| {
            other.found.is_same_bug(&view.found) && other.last.began > view.last.began
        };
        // A user who deletes the whole folder of saved plans gives up on all bugs.
        let is_lost = view.plans.contains(&view.key) && !recorded.is_empty();
        if past[*place].history.is_none() && !listed.iter().any(|(_, other)| is_later(other)) {
            add_case(&mut bug, view.triage.clone(), nights, &saved);
        } else if saved.contains(&view.key) || is_lost {
            add_listed(&mut bug, view, nights, past);
        }
        start_counting_after(&past[end - 1], &mut bug);
        bugs.0.insert(bug.key.clone(), bug);
    }
    bugs.drop_duplicates();
    add_earlier_builds(bugs, past);
    // A kill can come between a line of the journal and the record. A merge has counted its shards.
    let killed = listing.filter(|place| past[*place].history.is_some() && !past[*place].is_over);
    for (place, night) in past.iter().enumerate().skip(killed.unwrap_or(end)) {
        let rows: Vec<_> = night.rows.iter().map(|row| with_saved_plan(row, &saved)).collect();
        let known = Arc::new(Earlier::of(&past[..place]).history.builds);
        let observations = Observation::of_runs(&night.header(), &rows, &night.name);
        bugs.count(observations.into_iter().map(|own| own.after(&known)));
    }
    // The summary that listed a case may be gone.
    let listed: BTreeSet<&String> = listed.iter().map(|(_, view)| &view.key).collect();
    for bug in
        bugs.0.values_mut().filter(|bug| !recorded.contains(&bug.key) && !listed.contains(&bug.key))
    {
        add_case(bug, None, nights, &saved);
    }
}

/// Gives a summary its name and its bugs, if its release stored neither. `folder` is that of its
/// night, and `past` has the nights before it.
pub fn list_bugs(summary: &mut Summary, folder: &Path, past: &[PastNight]) {
    if !summary.name.is_empty() {
        return;
    }
    let mut bugs = Bugs::default();
    let all = [past, &[PastNight::of_summary(summary.clone(), folder)]].concat();
    restore_bugs(&mut bugs, folder.parent().unwrap_or(folder), &all);
    summary.name = folders::name_of(folder);
    summary.bugs = bugs.views(&summarize::tonight(summary, past)).0;
}

/// Returns each bug as the last night that lists it has it, with the place of that night.
///
/// A summary leaves out quiet bugs, and an earlier release dropped a bug once a run had shown it
/// together with another. Only a bug that a later summary has under a new key is left out here.
fn last_listings(past: &[PastNight]) -> Vec<(usize, &BugView)> {
    let mut all: Vec<(usize, &BugView)> = Vec::new();
    let mut keys = BTreeSet::new();
    for (place, night) in past.iter().enumerate().rev() {
        let later = all.len();
        for view in night.bugs.iter().filter(|view| file_name::of(&view.key) == view.key) {
            let has_new_key = || {
                night.history.is_none()
                    && all[..later].iter().any(|(_, other)| other.found.is_same_bug(&view.found))
            };
            if keys.insert(&view.key) && !has_new_key() {
                all.push((place, view));
            }
        }
    }
    all
}

/// Counts the runs of a night that showed a bug which its summary does not list.
fn with_runs_of(night: &PastNight, mut bug: Bug, saved: &BTreeSet<String>) -> Bug {
    let mut rows: Vec<_> = night.rows.iter().map(|row| with_saved_plan(row, saved)).collect();
    for row in &mut rows {
        row.findings.retain(|found| found.is_same_bug(&bug.shown.found));
    }
    rows.retain(|row| !row.findings.is_empty());
    for observation in Observation::of_runs(&night.header(), &rows, &night.name) {
        bug = bug.next(&observation);
    }
    bug
}

/// Notes that a restored record has all up to this night, apart from the order of the builds.
fn start_counting_after(night: &PastNight, bug: &mut Bug) {
    bug.counted.clear();
    bug.sources_of(&night.name);
    if let Some(last) = Observation::of_runs(&night.header(), &night.rows, &night.name).pop() {
        bug.note_counted(&last);
    }
    for target in &mut bug.targets {
        target.earlier = None;
    }
}

/// The summary has the counts, and the nights that showed the bug have its builds and plans.
fn of_view(view: &BugView, past: &[PastNight], saved: &BTreeSet<String>) -> Bug {
    let mut bug = Bug { key: view.key.clone(), ..Bug::default() };
    let is_own =
        |night: &&PastNight| (&view.first.began..=&view.last.began).contains(&&night.began);
    for night in past.iter().filter(is_own) {
        let shows = |row: &&Record| {
            let is_own = |found: &Found| {
                let has_cause = found.mechanism().is_some() && found.cause() == view.cause.as_ref();
                has_cause || found.is_same_bug(&view.found)
            };
            row.findings.iter().any(is_own)
        };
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
    bug.follow_up.closed.clone_from(&view.closed);
    bug.plans
        .extend(view.plans.iter().chain([&view.key]).filter_map(|name| saved.get(name)).cloned());
    let view = view.clone();
    // Earlier releases joined all failures that one run had shown.
    let is_other_bug = |(identity, _): &(BugId, String)| {
        let found = Found { identity: identity.clone(), ..Found::default() };
        found.names_cause()
            || view.found.names_cause()
            || found.identity.has_kind(Kind::ReplicaDivergence)
    };
    let (beside, symptoms) = if view.cause.is_some() {
        (view.beside, view.symptoms)
    } else {
        view.symptoms.into_iter().chain(view.beside).partition(is_other_bug)
    };
    let mut bug = Bug {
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
        cause: view.cause,
        duplicates: view.duplicates,
        ..bug
    };
    complete_bug(&mut bug);
    bug
}

/// Earlier releases did not store which saved plan repeats a run.
fn with_saved_plan(row: &Record, saved: &BTreeSet<String>) -> Record {
    let names =
        [row.saved.clone(), row.label.strip_prefix(AGAIN).map(Into::into), Some(row.plan_name())];
    let name = names.into_iter().flatten().find(|name| saved.contains(name));
    let has_failed = row.outcome >= RunOutcome::Invalid || row.shows_declared_bug();
    Record { saved: name.filter(|_| has_failed), ..row.clone() }
}
